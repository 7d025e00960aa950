package teamapi

import (
	"strings"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/serving/rules/organisation"
	"mirnode/internal/serving/services/accounts"
)

// maxLost bounds each list in the report of a lost device.
const maxLost = 100

func fingerprintOf(c *gin.Context) string { return strings.ToLower(c.Param("fingerprint")) }

// listKeys is GET /issuers/{issuerId}/signing-keys.
func (a *API) listKeys(c *gin.Context, actor *organisation.Actor) (any, error) {
	keys, err := a.Organisations.SigningKeys(c.Request.Context(), actor)
	return client.TeamKeys{Keys: keys}, err
}

// takeOptional sets a pointer if the member is there, so that "" differs from no change.
func takeOptional(to **string) func(strictjson.Value, string) error {
	return func(v strictjson.Value, where string) error {
		*to = new(string)
		return wire.TakeText(*to)(v, where)
	}
}

// noteKey is PATCH /issuers/{issuerId}/signing-keys/{fingerprint}.
func (a *API) noteKey(c *gin.Context, actor *organisation.Actor) (any, error) {
	var change accounts.KeyChange
	var rejectDate bool
	err := a.Wire.ReadMembers(c, `{"label":"Picture desk laptop","owner":"acc_…"}`, wire.Shape{
		{Name: "label", Take: takeOptional(&change.Label)},
		{Name: "owner", Take: takeOptional(&change.Owner)},
		{Name: "rejectReportedDate", Take: wire.TakeBool(&rejectDate)},
	})
	if err == nil && rejectDate {
		err = a.Organisations.RejectReportedDate(actor, fingerprintOf(c))
	}
	if err != nil {
		return nil, err
	}
	return a.Organisations.NoteKey(c.Request.Context(), actor, fingerprintOf(c), change)
}

// requestKey is POST /issuers/{issuerId}/key-requests.
func (a *API) requestKey(c *gin.Context, actor *organisation.Actor) (any, error) {
	var request organisation.KeyRequest
	err := a.Wire.ReadMembers(c, `{"publicKey":"…","signature":"…","label":"My laptop"}`, wire.Shape{
		{Name: "algorithm", Take: wire.TakeText(&request.Algorithm)},
		{Name: "publicKey", Required: true, Take: wire.TakeText(&request.PublicKey)},
		{Name: "signature", Required: true, Take: wire.TakeText(&request.Signature)},
		{Name: "label", Take: wire.TakeText(&request.Label)},
	})
	if err != nil {
		return nil, err
	}
	key, err := a.Organisations.RequestKey(c.Request.Context(), actor, request)
	if err == nil {
		auth.RowOf(c).Target = key.Fingerprint
	}
	return key, err
}

// approveKey is POST /issuers/{issuerId}/key-requests/{fingerprint}/approve.
func (a *API) approveKey(c *gin.Context, actor *organisation.Actor) (any, error) {
	if err := a.Wire.NoBody(c); err != nil {
		return nil, err
	}
	return a.Organisations.ApproveKey(c.Request.Context(), actor, fingerprintOf(c))
}

// declineKey is DELETE /issuers/{issuerId}/key-requests/{fingerprint}.
func (a *API) declineKey(c *gin.Context, actor *organisation.Actor) (any, error) {
	fingerprint := fingerprintOf(c)
	return client.Removed{ID: fingerprint}, a.Organisations.DeclineKey(c.Request.Context(), actor, fingerprint)
}

// loseDevice is POST /auth/lost-device.
func (a *API) loseDevice(c *gin.Context, s *accounts.Session) (any, error) {
	var loss organisation.Loss
	err := a.Wire.ReadMembers(c, `{"since":"2026-02-16T15:30:00Z","sessions":["…"]}`, wire.Shape{
		{Name: "since", Required: true, Take: wire.TakeTime(&loss.Since)},
		{Name: "sessions", Take: wire.TakeTexts(&loss.Sessions, maxLost)},
		{Name: "passkeys", Take: wire.TakeTexts(&loss.Passkeys, maxLost)},
		{Name: "keys", Take: func(v strictjson.Value, where string) error {
			err := wire.TakeTexts(&loss.Keys, maxLost)(v, where)
			loss.Keys = append([]string{}, loss.Keys...) // an empty list names no key, and is not the default
			return err
		}},
	})
	if err != nil {
		return nil, err
	}
	answer, err := a.Organisations.LoseDevice(c.Request.Context(), s, loss)
	if err != nil {
		return nil, err
	}
	// The request can reach several teams, and each has to find its revocations in its access log.
	for i := range answer.Keys {
		a.logRevocation(c, &answer.Keys[i])
	}
	return answer, nil
}

func (a *API) logRevocation(c *gin.Context, key *client.TeamKey) {
	if a.Auth.Audit == nil {
		return
	}
	row := a.Auth.FinishRow(c, c.Writer.Status())
	row.Organisation = a.Organisations.Hosted.OrganisationOf(key.Issuer)
	row.Issuer, row.Target = key.Issuer, key.Fingerprint
	a.Auth.WriteRow(c.Request.Context(), row)
}
