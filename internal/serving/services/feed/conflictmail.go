package feed

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/base/untrusted"
	"mirnode/internal/format/lookalike"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/store/kv"
)

// Anybody can contest a file, so mails about conflicts are rationed. Of what a stranger has chosen,
// they quote only the registrable domain, which costs money. Each class of challengers has its own
// ration: issuers without a domain cannot use up the mails about those with one. What exceeds a ration
// is owed, and one mail makes up for all of it a day after the last.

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
func (c *change) reportConflict(issuer string, about *conflict) {
	by := about.challenger()
	class := by[0]
	r := c.watch(issuer).Conflicts[class]
	recent := r.recent(c.now)
	repeated := slices.ContainsFunc(recent, func(m conflictMail) bool { return bytes.Equal(m.Challenger, by[:]) })
	switch {
	case !repeated && len(recent) < maxConflictMails[class]:
		c.edit(issuer).Conflicts[class] = ration{Mailed: append(recent, conflictMail{c.now, by[:]})}
		c.mailConflict(issuer, about)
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
				if key, stored := tx.Bucket(openBucket).Cursor().Seek(prefix); bytes.HasPrefix(key, prefix) {
					var first conflict
					if err := json.Unmarshal(stored, &first); err != nil {
						return err
					}
					next.Mailed = []conflictMail{{Time: c.now}}
					c.mailConflict(issuer, &first)
				}
				c.edit(issuer).Conflicts[class] = next
			}
		}
		return nil
	})
}

const conflictAdvice = `
People who look up a contested file see both statements. You get only a few of
these emails a day, however many files are contested. "Needs attention" in the
portal lists all of them.
`

// maxMailedName bounds the bytes of a file's name in a mail.
const maxMailedName = 200

// mailConflict tells an issuer who has contested which of its files.
func (c *change) mailConflict(issuer string, about *conflict) {
	subject := "A signer with a verified domain has contested your files"
	who := lookalike.Zone(about.Domain)
	switch {
	case about.Domain == "":
		subject = "A signer without a verified domain has contested your files"
		who = "A signer without a verified domain"
	case about.Domain != who:
		who = "A subdomain of " + who
	}
	says := "disputes your statement about this file"
	switch {
	case about.Type == protocol.NotIssuedBy:
		says = "says this file is not theirs"
	case about.Type == protocol.IssuedBy && about.YourType == protocol.IssuedBy:
		says = "also says this file is theirs"
	case about.Type == protocol.IssuedBy:
		says = "says this file is theirs"
	}
	text := fmt.Sprintf("%s %s:\n%s\n", who, says, c.f.fileName(about))
	c.mailNews(issuer, subject, text+c.f.whereStatementIs(issuer, about.Yours), conflictAdvice)
}

// fileName returns what the contested issuer itself calls a file, or else the file's hash.
func (f *Feed) fileName(about *conflict) string {
	id, err := protocol.ParseAssertionID(about.Yours)
	if err != nil {
		return about.Artifact
	}
	own, err := f.o.Store.Assertion(f.ctx, id)
	if err != nil {
		return about.Artifact
	}
	return cmp.Or(nameOfFile(&own), about.Artifact)
}

// nameOfFile returns what an assertion calls its file, or "".
func nameOfFile(a *store.AssertionState) string {
	var names client.Metadata
	if json.Unmarshal(a.Metadata, &names) != nil {
		return ""
	}
	return untrusted.Printable(cmp.Or(names.DisplayName, names.OriginalFilename), maxMailedName)
}
