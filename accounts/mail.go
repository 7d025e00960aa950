package accounts

import (
	"context"
	"errors"
	"fmt"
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

var errNoMail = refuse(Forbidden, "use a passkey, or ask the node's operator for help", "this node does not send email")

// linkMail has the link in a line of its own, so that every program makes it one.
func (a *Accounts) linkMail(l *link, token, aboutCode string, d Device) *Mail {
	use := "log in"
	switch {
	case l.Session != nil:
		use = "confirm your identity"
	case l.Account == nil:
		use = "sign up"
	}
	return &Mail{
		To:      l.Email,
		Subject: fmt.Sprintf("Your link to %s at %s", use, a.host()),
		Text: fmt.Sprintf(`Use this link to %s at %s.
Open it in the browser where you asked for it (%s):

%s/auth/link?token=%s

The link works once, only in that browser, and expires after ten minutes.
%s
If you did not ask for it, you can ignore this email.
`, use, a.host(), d, a.o.URL, token, aboutCode),
	}
}

// codeParagraph presents the code in a log-in email, or explains why there is none.
func codeParagraph(code string) string {
	if code == "" {
		return `
This email has no code, because five wrong codes were entered for your address.
Copy the link into your browser, or ask for a new email in an hour.
`
	}
	return fmt.Sprintf(`
To see or share your history, you can instead enter this code on the page where
you asked for this email:

%s %s

Never tell anybody the code, not even a shop or its support team.
`, code[:4], code[4:])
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
// attempt, which counts in [Accounts.MailStatus]. The error is a [*Refusal] for an invalid address, and
// otherwise describes the failure without any address.
func (a *Accounts) SendTestMail(ctx context.Context, to string) error {
	if !a.SendsMail() {
		return refuse(Forbidden, "set accounts.smtp and accounts.from", "this node has no mail server")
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
