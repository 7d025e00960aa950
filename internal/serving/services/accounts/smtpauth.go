package accounts

import (
	"slices"
	"strings"

	"github.com/wneessen/go-mail/smtp"
)

// AutoMechanism is the [SMTPOptions.Mechanism] that uses whichever mechanism works.
const AutoMechanism = "auto"

// mechanism is a way to log in at a mail server (RFC 4954).
type mechanism struct {
	name string // in lower case
	auth func(o *SMTPOptions) smtp.Auth
}

// mechanisms are in the order of preference. PLAIN and LOGIN come first: the connection is encrypted
// or on loopback, and many servers advertise challenge mechanisms that their stored passwords cannot serve.
var mechanisms = []mechanism{
	{"plain", func(o *SMTPOptions) smtp.Auth {
		return smtp.PlainAuth("", o.Username, o.Password, o.Host, isLoopback(o.Host))
	}},
	{"login", func(o *SMTPOptions) smtp.Auth {
		return smtp.LoginAuth(o.Username, o.Password, o.Host, isLoopback(o.Host))
	}},
	{"scram-sha-256", func(o *SMTPOptions) smtp.Auth { return smtp.ScramSHA256Auth(o.Username, o.Password) }},
	{"scram-sha-1", func(o *SMTPOptions) smtp.Auth { return smtp.ScramSHA1Auth(o.Username, o.Password) }},
	{"cram-md5", func(o *SMTPOptions) smtp.Auth { return smtp.CRAMMD5Auth(o.Username, o.Password) }},
	{"ntlm", func(o *SMTPOptions) smtp.Auth { return smtp.NTLMAuth(o.Username, o.Password, "") }},
}

// Mechanisms returns the values that [SMTPOptions.Mechanism] accepts, beginning with the default.
func Mechanisms() []string {
	names := []string{AutoMechanism}
	for _, m := range mechanisms {
		names = append(names, m.name)
	}
	return names
}

// usableMechanisms returns the mechanisms that the server offers and the settings allow, in the order
// in which to try them. The one that worked last comes first.
func (s *SMTP) usableMechanisms(offered string) (usable []*mechanism) {
	names, worked := strings.Fields(strings.ToLower(offered)), s.worked.Load()
	for i := range mechanisms {
		switch m := &mechanisms[i]; {
		case !slices.Contains(names, m.name), s.o.Mechanism != AutoMechanism && s.o.Mechanism != m.name:
		case m == worked:
			usable = slices.Insert(usable, 0, m)
		default:
			usable = append(usable, m)
		}
	}
	return usable
}
