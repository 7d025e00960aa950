package operator

import (
	"net/http"

	"mirnode/api/internal/wire"
	"mirnode/client"
)

// mailStatus returns nil for a node that sends no mail.
func (a *API) mailStatus() *client.MailStatus {
	if a.Accounts == nil || !a.Accounts.SendsMail() {
		return nil
	}
	return a.mail.Get(func() *client.MailStatus { return new(client.MailStatus(a.Accounts.MailStatus())) })
}

// adminTestMail is POST /admin/mail/test.
func (a *API) adminTestMail(r *http.Request) (any, error) {
	email, err := readEmail(r)
	if err != nil {
		return nil, err
	}
	err = a.Accounts.SendTestMail(r.Context(), email)
	if err != nil && wire.RefusalOf(err) == nil {
		return nil, wire.Refuse(http.StatusBadGateway,
			"check the address, the mail server, and the settings accounts.smtp, accounts.from and accounts.smtp_*",
			"the test email was not sent: %v", err)
	}
	return client.TestMail{SentTo: email}, err
}
