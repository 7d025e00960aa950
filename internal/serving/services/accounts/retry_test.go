package accounts_test

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"net"
	"net/textproto"
	"strings"
	"sync"
	"testing"
	"time"

	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/stage/testnet"
)

// Besides replies, a script can have the server do these.
const (
	hangUp     = "(hang up)"
	staySilent = "(stay silent)"
)

// scriptedServer is a mail server that accepts everything unless its script has another reply. The script's
// keys are a command, "AUTH" with its mechanism, "greeting", or "." for the end of the mail.
type scriptedServer struct {
	script  map[string]string
	offered string // mechanisms

	mu    sync.Mutex
	tried []string // mechanisms
}

func (s *scriptedServer) converse(conn *textproto.Conn) {
	defer conn.Close()
	usual := map[string]string{
		"greeting": "220 ready", "EHLO": "250-hello\r\n250-ENHANCEDSTATUSCODES\r\n250 AUTH " + s.offered,
		"AUTH": "235 welcome", "*": "501 cancelled", "DATA": "354 go on", "QUIT": "221 bye",
	}
	for step := "greeting"; ; {
		command, _, _ := strings.Cut(step, " ")
		reply := cmp.Or(s.script[step], usual[command], "250 ok")
		if reply == hangUp || reply != staySilent && conn.PrintfLine("%s", reply) != nil {
			return
		}
		if strings.HasPrefix(reply, "354") {
			if _, err := conn.ReadDotBytes(); err != nil {
				return
			}
			step = "."
			continue
		}
		line, err := conn.ReadLine()
		if err != nil {
			return
		}
		words := strings.Fields(line)
		if step = words[0]; step == "AUTH" {
			step += " " + words[1]
			s.mu.Lock()
			s.tried = append(s.tried, words[1])
			s.mu.Unlock()
		}
	}
}

// start returns a Mailer that uses the server. The test ends only when the Mailer has closed every connection.
func (s *scriptedServer) start(t *testing.T, mechanism string) accounts.Mailer {
	t.Helper()
	ca, err := testnet.NewAuthority("post", time.Now)
	if err != nil {
		t.Fatal(err)
	}
	certificate, err := ca.Certificate("localhost")
	if err != nil {
		t.Fatal(err)
	}
	listener, err := tls.Listen("tcp", "127.0.0.1:0", &tls.Config{Certificates: []tls.Certificate{*certificate}})
	if err != nil {
		t.Fatal(err)
	}
	var running sync.WaitGroup
	running.Go(func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			running.Go(func() { s.converse(textproto.NewConn(conn)) })
		}
	})
	t.Cleanup(func() {
		_ = listener.Close()
		running.Wait()
	})
	known := x509.NewCertPool()
	known.AppendCertsFromPEM(ca.PEM())
	mailer, err := accounts.NewSMTP(accounts.SMTPOptions{
		Host: "127.0.0.1", Port: listener.Addr().(*net.TCPAddr).Port, TLS: true, From: "node@node.test",
		Username: "node", Password: "secret", Mechanism: mechanism,
		Config: &tls.Config{RootCAs: known, ServerName: "localhost"},
	})
	if err != nil {
		t.Fatal(err)
	}
	return mailer
}

func sendOne(ctx context.Context, mailer accounts.Mailer) error {
	return mailer.Send(ctx, &accounts.Mail{To: "anna@example.org", Subject: "Hello", Text: "Hello.\n"})
}

// TestSMTPMechanisms sends two mails, and looks at the mechanisms that were tried for them.
func TestSMTPMechanisms(t *testing.T) {
	for _, c := range []struct {
		name, offered, setting string
		script                 map[string]string
		tried, failure         string
	}{
		{name: "PLAIN before CRAM-MD5", offered: "CRAM-MD5 LOGIN PLAIN", tried: "PLAIN PLAIN"},
		{name: "LOGIN before CRAM-MD5", offered: "CRAM-MD5 LOGIN", tried: "LOGIN LOGIN"},
		{name: "the setting decides", offered: "CRAM-MD5 PLAIN", setting: "cram-md5", tried: "CRAM-MD5 CRAM-MD5"},
		{name: "the setting is not offered", offered: "PLAIN", setting: "login", failure: `mechanisms "PLAIN"`},
		{
			name: "it falls back and remembers", offered: "CRAM-MD5 PLAIN",
			script: map[string]string{"AUTH PLAIN": "535 no"}, tried: "PLAIN CRAM-MD5 CRAM-MD5",
		},
		{
			name: "a temporary failure needs no fallback", offered: "LOGIN PLAIN",
			script: map[string]string{"AUTH PLAIN": "454 later"}, tried: "PLAIN PLAIN", failure: "with PLAIN: 454",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			server := &scriptedServer{script: c.script, offered: c.offered}
			mailer := server.start(t, c.setting)
			for range 2 {
				err := sendOne(t.Context(), mailer)
				if (err == nil) != (c.failure == "") || err != nil && !strings.Contains(err.Error(), c.failure) {
					t.Errorf("got %v, want %q", err, c.failure)
				}
			}
			server.mu.Lock()
			defer server.mu.Unlock()
			if tried := strings.Join(server.tried, " "); tried != c.tried {
				t.Errorf("tried %q, want %q", tried, c.tried)
			}
		})
	}
}

// TestWhichFailuresAreRetried takes each error from a real conversation, and then has a node meet that error
// under a fake clock.
func TestWhichFailuresAreRetried(t *testing.T) {
	for _, c := range []struct {
		step, reply                string
		sent, link, alert, failing bool // link and alert: they are retried
	}{
		{step: "QUIT", reply: hangUp, sent: true},
		{step: "QUIT", reply: staySilent, sent: true},
		{step: "greeting", reply: hangUp, link: true, alert: true, failing: true},
		{step: "greeting", reply: "421 busy", link: true, alert: true, failing: true},
		{step: "MAIL", reply: hangUp, link: true, alert: true, failing: true},
		{step: ".", reply: hangUp, link: true, alert: true, failing: true},
		{step: ".", reply: "451 4.3.0 later", link: true, alert: true, failing: true},
		{step: "RCPT", reply: "452 4.2.2 the mailbox is full", link: true, alert: true},
		{step: "AUTH PLAIN", reply: "535 5.7.8 wrong password", alert: true, failing: true},
		{step: "RCPT", reply: "554 5.7.1 relay access denied", alert: true, failing: true},
		{step: "RCPT", reply: "550 5.1.8 unknown sender", alert: true, failing: true},
		{step: "RCPT", reply: "550 5.1.1 no such mailbox"},
		{step: "RCPT", reply: "550 no such mailbox"},
	} {
		t.Run(c.step+" "+c.reply, func(t *testing.T) {
			server := &scriptedServer{script: map[string]string{c.step: c.reply}, offered: "PLAIN"}
			fault := sendOne(t.Context(), server.start(t, ""))
			if (fault == nil) != c.sent {
				t.Fatal(fault)
			}
			inOffice(t, func(t *testing.T, o *office) {
				o.failWith(fault)
				o.must(o.RequestLink(accounts.LinkRequest{Email: "anna@example.org", Nonce: accounts.NewNonce()}))
				o.after(accounts.LinkLifetime)
				link := o.failWith(fault) > 1
				o.must(o.MailManagers(o.shop, "A new key", "Somebody added a key."))
				o.after(time.Minute)
				alert, failing := o.failWith(fault) > 1, o.MailStatus().Error != ""
				if link != c.link || alert != c.alert || failing != c.failing {
					t.Errorf("%v: link retried %v, alert retried %v, failing %v", fault, link, alert, failing)
				}
			})
		})
	}
}

// TestAServerThatRejectsEverybodyIsFailing covers servers whose refusal to relay looks like an unknown mailbox.
func TestAServerThatRejectsEverybodyIsFailing(t *testing.T) {
	server := &scriptedServer{script: map[string]string{"RCPT": "550 <anna@example.org>: no such user"}, offered: "PLAIN"}
	fault := sendOne(t.Context(), server.start(t, ""))
	inOffice(t, func(t *testing.T, o *office) {
		o.failWith(fault)
		for range 5 {
			if err := o.SendTestMail(t.Context(), "anna@example.org"); err == nil {
				t.Fatal("the test mail was sent")
			}
		}
		if s := o.MailStatus(); !strings.Contains(s.Error, "no such user") || strings.Contains(s.Error, "anna") {
			t.Errorf("MailStatus() = %+v, want the server's error without the address", s)
		}
	})
}
