package auth

import (
	"fmt"

	"github.com/gin-gonic/gin"
)

// Secret names something that an issuer's owners are told about when the node hands it out. Its value
// is the alert's headline.
type Secret string

// The secrets.
const (
	NewAPIKey     Secret = "An API key was created"          //nolint:gosec // a headline
	SubjectSecret Secret = "The subject secret was exported" //nolint:gosec // a headline
	EventKey      Secret = "The key for events was exported"
)

const alertText = `%s.

Signer: %s
Requested by: %s

If you did not expect this, review your audit log and API keys:

%s/portal?issuer=%[2]s
`

// HandsOut wraps a handler for [Authenticator.Own] whose answer has a secret. The owners' alert is
// stored before that answer is sent.
func (a *Authenticator) HandsOut(
	secret Secret, do func(c *gin.Context, id string) (any, error),
) func(c *gin.Context, id string) (any, error) {
	return func(c *gin.Context, id string) (any, error) {
		answer, err := do(c, id)
		if err == nil {
			a.AlertOfHandout(c, secret, id)
		}
		return answer, err
	}
}

// AlertOfHandout tells an issuer's owners that the sender of a request receives a secret. A handler
// calls it instead of using [Authenticator.HandsOut] if only some of its answers have one.
func (a *Authenticator) AlertOfHandout(c *gin.Context, secret Secret, issuer string) {
	a.AlertOwners(secret, issuer, a.senderName(RowOf(c)))
}

func (a *Authenticator) senderName(row *Row) string {
	if row.Account == "" {
		return "the API key " + row.Key
	}
	if person, err := a.Accounts.Find(row.Account); err == nil {
		return person.Email
	}
	return row.Account
}

// AlertOwners tells the owners of an issuer's team, if it has one, who has received a secret. A failure
// is only logged, because a rotated key has already replaced the old one.
func (a *Authenticator) AlertOwners(secret Secret, issuer, receiver string) {
	if a.Accounts == nil {
		return
	}
	team := a.Organisations.Hosted.OrganisationOf(issuer)
	if team == "" {
		return
	}
	subject := string(secret) + " at " + a.Domain
	text := fmt.Sprintf(alertText, subject, issuer, receiver, a.Accounts.URL())
	if err := a.Accounts.MailOwners(team, subject, text); err != nil {
		a.Wire.Logger.Error("cannot store a security alert", "issuer", issuer, "error", err)
	}
}
