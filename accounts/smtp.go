package accounts

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/wneessen/go-mail"
)

// SMTP hands mails over to a mail server. The connection is encrypted, from its beginning or by
// STARTTLS: mails have links to log in.
type SMTP struct {
	client *mail.Client
	from   string
}

// SMTPOptions are for NewSMTP.
type SMTPOptions struct {
	Host     string
	Port     int         // default 465 with TLS, 587 with STARTTLS
	TLS      bool        // from the beginning, not by STARTTLS
	From     string      // the sender's address
	Username string      // "": the server asks for none
	Password string      //
	Config   *tls.Config // default: the system's certificates
}

// NewSMTP returns a Mailer. It does not connect yet.
func NewSMTP(o SMTPOptions) (*SMTP, error) {
	if _, err := parseAddress(o.From); err != nil {
		return nil, fmt.Errorf("the sender's address: %w", err)
	}
	options := []mail.Option{mail.WithHELO(domainOf(o.From)), mail.WithTimeout(mailDeadline)}
	if o.TLS {
		options = append(options, mail.WithSSLPort(false))
	} else {
		options = append(options, mail.WithTLSPortPolicy(mail.TLSMandatory))
	}
	if o.Port != 0 {
		options = append(options, mail.WithPort(o.Port))
	}
	if o.Config != nil {
		options = append(options, mail.WithTLSConfig(o.Config))
	}
	if o.Username != "" {
		options = append(options, mail.WithSMTPAuth(mail.SMTPAuthAutoDiscover), mail.WithUsername(o.Username),
			mail.WithPassword(o.Password))
	}
	client, err := mail.NewClient(o.Host, options...)
	return &SMTP{client: client, from: o.From}, err
}

// Send implements Mailer.
func (s *SMTP) Send(ctx context.Context, m *Mail) error {
	message, err := newMessage(s.from, m)
	if err != nil {
		return err
	}
	return s.client.DialAndSendWithContext(ctx, message)
}

// domainOf returns what stands behind an address's @, so that the machine's name is in no mail.
func domainOf(address string) string { return address[strings.LastIndexByte(address, '@')+1:] }

func newMessage(from string, m *Mail) (*mail.Msg, error) {
	message := mail.NewMsg(mail.WithNoDefaultUserAgent())
	if err := errors.Join(message.From(from), message.To(m.To)); err != nil {
		return nil, err
	}
	message.Subject(m.Subject)
	message.SetDate()
	message.SetMessageIDWithValue(encode(random(accountBytes)) + "@" + domainOf(from))
	message.SetBulk() // no automatic answers
	message.SetBodyString(mail.TypeTextPlain, m.Text)
	return message, nil
}

// Mailbox writes mails into a folder, one file each, for development: nothing is sent.
type Mailbox struct{ Folder string }

// Send implements Mailer.
func (b Mailbox) Send(_ context.Context, m *Mail) error {
	message, err := newMessage("node@localhost", m)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(b.Folder, 0o700); err != nil {
		return err
	}
	// Readers see whole files only, in the order in which they came.
	name := filepath.Join(b.Folder, time.Now().UTC().Format("20060102T150405.000000000")+".eml")
	if err := message.WriteToFile(name + ".new"); err != nil {
		return err
	}
	return os.Rename(name+".new", name)
}
