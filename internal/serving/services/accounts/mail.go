package accounts

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"mirnode/internal/base/refusal"
	"mirnode/internal/format/language"
)

// Mail is a mail in plain text.
type Mail struct{ To, Subject, Text string }

// Mailer hands mails over to those who deliver them.
type Mailer interface {
	Send(ctx context.Context, m *Mail) error
}

// SendsMail reports whether the node has a way to send email. Without one, it refuses requests for
// links, and sends no invitations or security alerts.
func (a *Accounts) SendsMail() bool { return a.o.Mailer != nil }

var errNoMail = refusal.New(refusal.Forbidden, "use a passkey, or ask the server's operator for help",
	"this server does not send email")

// linkMail has the link in a line of its own, so that every program makes it one.
func (a *Accounts) linkMail(l *link, token, code string, r LinkRequest) (*Mail, error) {
	key := "mail.login"
	switch {
	case l.Session != nil:
		key = "mail.confirm"
	case l.Account == nil:
		key = "mail.signup"
	}
	return language.Whole(language.Match(r.Language), func(in *language.Language) (*Mail, error) {
		address := a.o.URL + "/auth/link?token=" + token
		if !in.IsEnglish() { // a mail app may open another browser
			address += "&" + language.Parameter + "=" + in.Tag
		}
		paragraphs := []string{
			in.Text(key, a.host()) + "\n" + in.Text("mail.open", r.Device.describe(in)),
			address,
			in.Text("mail.once"),
		}
		if l.Session == nil && !r.LinkOnly {
			paragraphs = append(paragraphs, codeParagraphs(in, code)...)
		}
		text := strings.Join(append(paragraphs, in.Text("mail.ignore")), "\n\n") + "\n"
		return &Mail{To: l.Email, Subject: in.Text(key+".subject", a.host()), Text: text}, nil
	})
}

// codeParagraphs presents the code in a log-in email, or explains why there is none.
func codeParagraphs(in *language.Language, code string) []string {
	if code == "" {
		return []string{in.Text("mail.code.none")}
	}
	if !in.RightToLeft() { // there, two groups of digits would change places
		code = code[:4] + " " + code[4:]
	}
	return []string{in.Text("mail.code"), code, in.Text("mail.code.secret")}
}

// interceptionAlert tells an account's owner that a link was opened in the wrong place.
func (a *Accounts) interceptionAlert(d Device, belongs string) (subject, text string) {
	return "A link to your account at " + a.host() + " was refused",
		fmt.Sprintf(`Somebody opened a link to your account at %s in %s,
but the link belongs to %s. It was refused and no longer works.

If that was you, ask for a new link in the browser where you want to log in.
If it was not you, somebody may be reading your email. Change the password of
your mailbox, and add a passkey to your account.
`, a.host(), d, belongs)
}

// SendTestMail sends a test mail to an address and waits for the mail server's answer. It makes a single
// attempt, which counts in [Accounts.MailStatus]. The error is a refusal for an invalid address, and
// otherwise describes the failure without any address.
func (a *Accounts) SendTestMail(ctx context.Context, to string) error {
	if !a.SendsMail() {
		return refusal.New(refusal.Forbidden, "set accounts.smtp and accounts.from", "this node has no mail server")
	}
	to, err := parseAddress(to)
	if err != nil {
		return err
	}
	err = a.courier.send(ctx, &Mail{
		To:      to,
		Subject: "Test email from " + a.host(),
		Text: fmt.Sprintf(`The operator of %s sent this email to test the node's mail settings.
Since it has arrived, log-in links and security alerts can reach you too.
`, a.host()),
	})
	if err != nil {
		return errors.New(withoutAddresses(err))
	}
	return nil
}
