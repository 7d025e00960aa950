package feed

import (
	"bytes"
	"fmt"
	"slices"
	"time"

	"mirnode/store/kv"
)

// Anybody can contest a file, so mails about conflicts are rationed, and quote nothing that a stranger
// has chosen, not even a domain. Each class of challengers has its own ration: issuers without a
// domain cannot use up the mails about those with one. What exceeds a ration is owed, and one mail
// makes up for all of it a day after the last.

const mailPeriod = 24 * time.Hour

// maxConflictMails bounds the mails about each class that an issuer gets within mailPeriod.
var maxConflictMails = [...]int{withDomain: 3, withoutDomain: 1}

// ration is what an issuer has been mailed about one class. Mailed is never changed, only replaced.
type ration struct {
	Mailed []conflictMail `json:"mailed,omitzero"`
	Owed   bool           `json:"owed,omitzero"`
}

type conflictMail struct {
	Time       time.Time `json:"time"`
	Challenger []byte    `json:"challenger,omitzero"` // nil for a mail that was owed
}

func (r ration) recent(now time.Time) []conflictMail {
	return slices.DeleteFunc(slices.Clone(r.Mailed), func(m conflictMail) bool { return now.Sub(m.Time) >= mailPeriod })
}

// reportConflict mails an issuer about a new conflict, or notes that a mail is owed.
func (c *change) reportConflict(issuer string, by challenger) {
	class := by[0]
	r := c.watch(issuer).Conflicts[class]
	recent := r.recent(c.now)
	repeated := slices.ContainsFunc(recent, func(m conflictMail) bool { return bytes.Equal(m.Challenger, by[:]) })
	switch {
	case !repeated && len(recent) < maxConflictMails[class]:
		c.edit(issuer).Conflicts[class] = ration{Mailed: append(recent, conflictMail{c.now, by[:]})}
		c.mailConflict(issuer, class)
	case !r.Owed:
		c.edit(issuer).Conflicts[class].Owed = true
	}
}

// mailOwed sends the mails that are owed and due, unless the conflicts have been dismissed or have
// ended in the meantime.
func (c *change) mailOwed() error {
	return c.f.db.View(func(tx kv.Tx) error {
		for issuer := range c.f.watches {
			for _, class := range []byte{withDomain, withoutDomain} {
				if r := c.watch(issuer).Conflicts[class]; !r.Owed || len(r.recent(c.now)) > 0 {
					continue
				}
				var next ration
				prefix := append([]byte(issuer), class)
				if key, _ := tx.Bucket(openBucket).Cursor().Seek(prefix); bytes.HasPrefix(key, prefix) {
					next.Mailed = []conflictMail{{Time: c.now}}
					c.mailConflict(issuer, class)
				}
				c.edit(issuer).Conflicts[class] = next
			}
		}
		return nil
	})
}

const conflictText = `At least one issuer %s has contested a file that
you have signed. It disputes your assertion, denies a file that you call your
own, or claims a file that you have claimed or denied. People who look up the
file see both statements.

Your issuer: %s
`

const conflictAdvice = `
You get only a few of these emails a day, however many files are contested.
`

func (c *change) mailConflict(issuer string, class byte) {
	who := "with a verified domain"
	if class == withoutDomain {
		who = "without a verified domain"
	}
	subject := "An issuer " + who + " has contested your files"
	if !slices.ContainsFunc(c.mails, func(m mail) bool { return m.issuer == issuer && m.subject == subject }) {
		c.mail(issuer, subject, fmt.Sprintf(conflictText, who, issuer), conflictAdvice+c.f.whereToLook(issuer))
	}
}

// whereToLook ends a mail whose details are under "Needs attention".
func (f *Feed) whereToLook(issuer string) string {
	if f.o.PortalURL == "" {
		return "\nRun \"mir watch attention\" to see the details.\n"
	}
	return "\nSee the details under \"Needs attention\" in the portal:\n\n" + f.o.PortalURL + "?issuer=" + issuer + "\n"
}
