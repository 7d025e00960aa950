package accounts

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"

	"mirnode/store/kv"
)

// news is the content of a security alert about an account.
type news struct {
	headline string
	details  []string // lines such as "Device: Firefox on Linux"
	advice   string
}

const unexpectedAdvice = `If you did not expect this, ask the server's operator to reset the account.
A reset ends all its sessions and passkeys.`

var (
	passkeyAdded    = news{headline: "A passkey was added to your account", advice: unexpectedAdvice}
	passkeyRemoved  = news{headline: "A passkey was removed from your account", advice: unexpectedAdvice}
	passkeyReported = news{
		headline: "A passkey was reported as lost",
		advice: `The passkey can no longer log in. It will be removed in a week, unless
somebody objects. If you made the report by mistake, cancel it under
"Passkeys" in your account, in the same browser. If somebody else made it,
try to log in with the passkey, and then choose "Object to the report".`,
	}
	reportCancelled = news{headline: "A passkey that was reported as lost works again", advice: unexpectedAdvice}
	reportDisputed  = news{
		headline: "Somebody objected to the report of a lost passkey",
		advice: `Two different people may have the passkey and the mailbox. All sessions of
the account have ended, and emailed links cannot confirm anything. Ask the
server's operator to reset the account.`,
	}
	accountReset = news{
		headline: "The operator has reset an account",
		advice: `All sessions and passkeys of the account have ended, and the operator has
a link that opens it once. If you did not expect this, contact the server's
operator.`,
	}
	accountDeleted = news{
		headline: "An account was deleted",
		advice:   "If you did not expect this, contact the server's operator.",
	}
	ownerAdded = news{
		headline: "Your team has a new owner",
		advice:   "If you did not expect this, review the team's members in the portal.",
	}
)

// about returns the news with further lines of details.
func (n news) about(details ...string) news {
	n.details = slices.Concat(n.details, details)
	return n
}

// passkeyDetails describes a passkey, and the device that has acted unless that is "".
func passkeyDetails(id string, k *passkey, device string) []string {
	details := []string{"Passkey: " + mailedName(k.Name, id)}
	if device != "" {
		details = append(details, "Device: "+device)
	}
	return details
}

// word returns the email for some news about a person, without a recipient.
func (a *Accounts) word(n news, about *account) Mail {
	subject := n.headline + " at " + a.host()
	details := append([]string{"Account: " + asciiDomain(about.Email)}, n.details...)
	return Mail{
		Subject: subject,
		Text:    fmt.Sprintf("%s.\n\n%s\n\n%s\n\n%s/login\n", subject, strings.Join(details, "\n"), n.advice, a.o.URL),
	}
}

// alertPerson tells a person some news about their account. The alert goes to their present address,
// even if the account is deleted or gets another address in the same transaction.
func (a *Accounts) alertPerson(tx kv.Tx, id []byte, person *account, n news) error {
	m := a.word(n, person)
	m.To = person.Email
	return a.storeAlert(tx, id, m)
}

// alertWithOwners tells a person, and each owner of the person's teams once.
func (a *Accounts) alertWithOwners(tx kv.Tx, id []byte, person *account, n news) error {
	told := map[string]bool{string(id): true}
	for _, team := range person.Organisations {
		o, err := organisationsTable.get(a.keys, tx, team)
		if err != nil {
			return err
		}
		if o == nil {
			continue
		}
		mail := a.word(n.about(teamDetail(team, o)), person)
		for _, m := range o.Members {
			if m.Role != RoleOwner || told[string(m.Account)] {
				continue
			}
			told[string(m.Account)] = true
			if err := a.storeAlert(tx, m.Account, mail); err != nil {
				return err
			}
		}
	}
	return a.alertPerson(tx, id, person, n)
}

func teamDetail(id []byte, o *organisation) string {
	return "Team: " + mailedName(o.Name, organisationID(id))
}

// alertNewOwner tells a team's owners, including the new one, that a member is becoming an owner.
func (a *Accounts) alertNewOwner(tx kv.Tx, team []byte, o *organisation, promoted []byte) error {
	person, err := accountsTable.get(a.keys, tx, promoted)
	if person == nil || err != nil {
		return err
	}
	mail := a.word(ownerAdded.about(teamDetail(team, o)), person)
	for _, m := range o.Members {
		if m.Role == RoleOwner || bytes.Equal(m.Account, promoted) {
			err = errors.Join(err, a.storeAlert(tx, m.Account, mail))
		}
	}
	return err
}

// removeAndAlert deletes an account. If the account has a team or has had a passkey, the person and
// the teams' owners are told, and the address stays in the outbox until then.
func (a *Accounts) removeAndAlert(tx kv.Tx, id []byte) error {
	person, err := accountsTable.get(a.keys, tx, id)
	if person == nil || err != nil {
		return err
	}
	hadPasskey := len(keysOf(tx.Bucket([]byte(passkeysTable)), id)) > 0
	// The deletion also drops the alert about a passkey that was removed a moment ago.
	err = eventsTable.each(a.keys, tx, id, func(_ []byte, e *Event) error {
		hadPasskey = hadPasskey || e.Kind == EventPasskeyRemoved
		return nil
	})
	if err != nil {
		return err
	}
	if err := a.remove(tx, id); err != nil {
		return err
	}
	if !hadPasskey && len(person.Organisations) == 0 {
		return nil
	}
	return a.alertWithOwners(tx, id, person, accountDeleted)
}
