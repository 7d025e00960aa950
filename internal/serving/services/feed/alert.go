package feed

import (
	"slices"
	"strings"

	"mirnode/client"
)

// Alert is something that an issuer should look at. It becomes an event in the issuer's feed, which
// its webhooks deliver, and a mail to those who manage it.
type Alert struct {
	Type string // of the event
	Data client.FeedData
	// Subject and Text make the mail. Alerts that are raised together and have the same Subject
	// share one mail, which has each Text as a paragraph and ends with the Advice. Without a
	// Subject, there is no mail.
	Subject, Text, Advice string
}

// Alert alerts an issuer, unless its home is another node. The event is on disk when it returns.
func (f *Feed) Alert(issuer string, a Alert) error {
	record, _, err := f.o.Store.Issuer(f.ctx, issuer) // it may not have been followed yet
	if err != nil || record.Home != f.o.Node {
		return err
	}
	return f.change(func(c *change) error {
		c.issuer(record)
		c.alert(issuer, a)
		return nil
	})
}

// alert is [Feed.Alert] within a change.
func (c *change) alert(issuer string, a Alert) {
	if c.watch(issuer).Sequence == 0 {
		return
	}
	c.add(issuer, a.Type, true, a.Data)
	switch {
	case a.Subject == "":
	case a.Type == client.FeedAssertionRevoked, a.Type == client.FeedNamesake:
		c.mailNews(issuer, a.Subject, a.Text, a.Advice)
	default:
		c.mail(issuer, a.Subject, a.Text, a.Advice)
	}
}

// mail is a message to the managers of an issuer.
type mail struct {
	issuer, subject string
	paragraphs      []string
	omitted         bool // there were more than maxParagraphs
	advice          string
	routine         bool // it is not about access or keys
}

// maxParagraphs keeps a mail short enough for its advice to be read.
const maxParagraphs = 10

// mail adds a paragraph to the change's mail with this subject, and returns that mail.
func (c *change) mail(issuer, subject, text, advice string) *mail {
	i := slices.IndexFunc(c.mails, func(m mail) bool { return m.issuer == issuer && m.subject == subject })
	if i < 0 {
		i, c.mails = len(c.mails), append(c.mails, mail{issuer: issuer, subject: subject, advice: advice})
	}
	if m := &c.mails[i]; len(m.paragraphs) < maxParagraphs {
		m.paragraphs = append(m.paragraphs, text)
	} else {
		m.omitted = true
	}
	return &c.mails[i]
}

// mailNews adds a paragraph to a mail about routine work.
func (c *change) mailNews(issuer, subject, text, advice string) {
	c.mail(issuer, subject, text, advice).routine = true
}

// checkAt returns the paragraph with a mail's link to a page of the portal. rest follows the issuer in
// the link's query. A node without a portal names a command instead.
func (f *Feed) checkAt(page, issuer, rest, command string) string {
	if f.o.PortalURL == "" {
		return "\nTo check this, run \"" + command + "\".\n"
	}
	return "\nCheck this in the portal:\n" + f.o.PortalURL + page + "?issuer=" + issuer + rest + "\n"
}

func (m *mail) text() string {
	text := strings.Join(m.paragraphs, "\n")
	if m.omitted {
		text += "\nThere are more. \"mir watch --alerts --cursor 0\" lists all of them.\n"
	}
	return text + m.advice
}

// whereToLook ends a mail whose details are under "Needs attention".
func (f *Feed) whereToLook(issuer string) string {
	return f.checkAt("", issuer, "", "mir watch attention")
}
