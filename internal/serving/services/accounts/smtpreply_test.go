package accounts_test

import (
	"testing"
	"time"
)

// TestOnlyABadAddressDropsAnAlert uses a server that does not advertise enhanced status codes, since
// many send them anyway.
func TestOnlyABadAddressDropsAnAlert(t *testing.T) {
	for reply, badAddress := range map[string]bool{
		"550 5.7.1 Relaying denied":          false,
		"550 5.7.1 This user may not send":   false,
		"550 5.1.8 Domain does not exist":    false,
		"550 relay not permitted":            false,
		"550 Sender verify failed":           false,
		"550 Unknown user: not relaying":     false,
		"550 Administrative prohibition":     false,
		"550 SMTP AUTH is required":          false,
		"550 Host 5.1.1.9 is blocked":        false,
		"550 <no-such-user@x.test> refused":  false,
		"553 not in my rcpthosts (#5.7.1)":   false,
		"550 5.1.0 Sender address rejected":  false,
		"550 5.1.1 <sender@x.test>: unknown": true,
		"550 5.2.1 Disabled":                 true,
		"550 5.0.0 User unknown":             true,
		"550 No such user here":              true,
		"550 Unrouteable address":            true,

		"550 Requested action not taken: mailbox unavailable":                         true,
		"550 5.1.1 Recipient address rejected: User unknown in relay recipient table": true,
	} {
		t.Run(reply, func(t *testing.T) {
			server := &scriptedServer{script: map[string]string{"EHLO": "250-hello\r\n250 AUTH PLAIN", "RCPT": reply}}
			fault := sendOne(t.Context(), server.start(t, ""))
			inOffice(t, func(t *testing.T, o *office) {
				o.failWith(fault)
				err := o.SendTestMail(t.Context(), "anna@example.org")
				if s := o.MailStatus(); err == nil || s.FailingSince.IsZero() != badAddress {
					t.Errorf("the test mail returned %v, and the status is %+v", err, s)
				}
				o.must(o.MailManagers(o.shop, "A new key", "Somebody added a key."))
				o.after(time.Minute)
				o.failWith(nil)
				if mails := o.after(time.Hour); (len(mails) == 0) != badAddress {
					t.Errorf("%d alerts arrived after the server was repaired", len(mails))
				}
			})
		})
	}
}
