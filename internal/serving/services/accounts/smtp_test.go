package accounts_test

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/emersion/go-sasl"
	"github.com/emersion/go-smtp"

	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/stage/testnet"
)

// post is a mail server that asks for a password, and keeps what it gets.
type post struct{ got chan string }

func (p post) NewSession(*smtp.Conn) (smtp.Session, error) { return &postSession{post: p}, nil }

type postSession struct {
	post
	in bool
	to string
}

func (s *postSession) AuthMechanisms() []string { return []string{sasl.Plain} }
func (s *postSession) Auth(string) (sasl.Server, error) {
	return sasl.NewPlainServer(func(_, user, password string) error {
		if s.in = user == "node" && password == "secret"; !s.in {
			return errors.New("wrong password")
		}
		return nil
	}), nil
}
func (s *postSession) Mail(string, *smtp.MailOptions) error {
	if !s.in {
		return smtp.ErrAuthRequired
	}
	return nil
}
func (s *postSession) Rcpt(to string, _ *smtp.RcptOptions) error { s.to = to; return nil }
func (s *postSession) Data(r io.Reader) error {
	text, err := io.ReadAll(r)
	s.got <- s.to + "\n" + string(text)
	return err
}
func (s *postSession) Reset()        {}
func (s *postSession) Logout() error { return nil }

// TestSMTP sends by both kinds of TLS, and never with a wrong password. Only a relay on loopback
// may lack TLS or a valid certificate.
func TestSMTP(t *testing.T) {
	ca, err := testnet.NewAuthority("post", time.Now)
	if err != nil {
		t.Fatal(err)
	}
	certificate, err := ca.Certificate("localhost")
	if err != nil {
		t.Fatal(err)
	}
	known := x509.NewCertPool()
	known.AppendCertsFromPEM(ca.PEM())
	for _, c := range []struct {
		name          string
		direct, plain bool // TLS from the beginning, or not at all
		password      string
		known         *x509.CertPool
		sent          bool
		loopback      string // the name of a relay on loopback
		wrongScheme   bool   // the client expects TLS from the beginning, but the server does not
		advice        string // part of the error
	}{
		{name: "TLS", direct: true, password: "secret", known: known, sent: true},
		{name: "STARTTLS", password: "secret", known: known, sent: true},
		{name: "a server without TLS", plain: true, password: "secret", known: known},
		{name: "a wrong password", password: "guess", known: known},
		{name: "an unknown certificate", password: "secret", known: x509.NewCertPool(), advice: "extra_ca_file"},
		{name: "a relay without TLS", loopback: "localhost", plain: true, password: "secret", sent: true},
		{name: "a relay with another certificate", loopback: "127.0.0.1", password: "secret", sent: true},
		{name: "a relay at an IPv6 address", loopback: "::ffff:127.0.0.1", plain: true, password: "secret", sent: true},
		{name: "a relay with smtps and another certificate", loopback: "localhost", direct: true, password: "secret", sent: true},
		{name: "smtps at a STARTTLS port", wrongScheme: true, known: known, advice: "try smtp://"},
	} {
		t.Run(c.name, func(t *testing.T) {
			backend := post{make(chan string, 1)}
			server := smtp.NewServer(backend)
			server.Domain, server.AllowInsecureAuth = "localhost", c.plain
			listener, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			port := listener.Addr().(*net.TCPAddr).Port
			config := &tls.Config{Certificates: []tls.Certificate{*certificate}}
			if c.direct {
				listener = tls.NewListener(listener, config)
			} else if !c.plain {
				server.TLSConfig = config
			}
			ended := make(chan error, 1)
			go func() { ended <- server.Serve(listener) }()
			defer func() {
				if err := server.Close(); err != nil {
					t.Error(err)
				}
				<-ended
			}()
			mailer, err := accounts.NewSMTP(accounts.SMTPOptions{
				// The unspecified address reaches the test's server too, but does not count as loopback.
				Host: cmp.Or(c.loopback, "0.0.0.0"), Port: port, TLS: c.direct || c.wrongScheme,
				From: "node@node.test", Username: "node", Password: c.password,
				Config: &tls.Config{RootCAs: c.known, ServerName: "localhost"},
			})
			if err != nil {
				t.Fatal(err)
			}
			err = mailer.Send(t.Context(), &accounts.Mail{To: "anna@example.org", Subject: "Grüße", Text: "a link\n"})
			if (err == nil) != c.sent || len(backend.got) > 0 != c.sent {
				t.Fatalf("%v, and the server got %d mails", err, len(backend.got))
			}
			if err != nil && !strings.Contains(err.Error(), c.advice) {
				t.Errorf("Send() = %v, want an error with %q", err, c.advice)
			}
			if c.sent {
				if got := <-backend.got; !strings.HasPrefix(got, "anna@example.org\n") || !strings.Contains(got, "a link") {
					t.Error(got)
				}
			}
		})
	}
}

// TestSilentMailServer uses STARTTLS at a port that sends no greeting, as one that expects TLS does.
func TestSilentMailServer(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	mailer, err := accounts.NewSMTP(accounts.SMTPOptions{
		Host: "127.0.0.1", Port: listener.Addr().(*net.TCPAddr).Port, From: "node@node.test",
	})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	err = mailer.Send(ctx, &accounts.Mail{To: "anna@example.org"})
	for _, want := range []string{"did not answer in time", "may block the port", "smtps://"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Send() = %v, want an error with %q", err, want)
		}
	}
}

// refusing is a mail server that knows nobody.
type refusing struct{ postSession }

func (r *refusing) NewSession(*smtp.Conn) (smtp.Session, error) { return r, nil }
func (r *refusing) Mail(string, *smtp.MailOptions) error        { return nil }
func (r *refusing) Rcpt(to string, _ *smtp.RcptOptions) error {
	return &smtp.SMTPError{Code: 550, EnhancedCode: smtp.EnhancedCode{5, 1, 1}, Message: "<" + to + ">: no such mailbox"}
}

// TestNoAddressInTheLog has a mail server refuse an address, which its answer repeats.
func TestNoAddressInTheLog(t *testing.T) {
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
	server := smtp.NewServer(&refusing{})
	ended := make(chan error, 1)
	go func() { ended <- server.Serve(listener) }()
	defer func() { _ = server.Close(); <-ended }()
	known := x509.NewCertPool()
	known.AppendCertsFromPEM(ca.PEM())
	mailer, err := accounts.NewSMTP(accounts.SMTPOptions{
		Host: "localhost", Port: listener.Addr().(*net.TCPAddr).Port, TLS: true, From: "node@node.test",
		Config: &tls.Config{RootCAs: known, ServerName: "localhost"},
	})
	if err != nil {
		t.Fatal(err)
	}
	dir, log := t.TempDir(), new(bytes.Buffer)
	a, err := accounts.Open(accounts.Options{
		Path: filepath.Join(dir, "accounts.db"), KeyFile: filepath.Join(dir, "key"), Signup: accounts.SignupOpen, URL: "https://node.test",
		Mailer: mailer, Logger: slog.New(slog.NewTextHandler(log, nil)),
	})
	if err != nil {
		t.Fatal(err)
	}
	request := accounts.LinkRequest{Email: "anna@example.org", Nonce: accounts.NewNonce(), Device: accounts.DeviceOf(firefox)}
	if err := errors.Join(a.RequestLink(request), a.Close()); err != nil {
		t.Fatal(err)
	}
	if text := log.String(); !strings.Contains(text, "no such mailbox") || strings.Contains(text, "anna") || strings.Contains(text, "example.org") {
		t.Error(text)
	}
}

// TestMailbox writes mails into a folder.
func TestMailbox(t *testing.T) {
	folder := filepath.Join(t.TempDir(), "mail")
	for range 2 {
		if err := (accounts.Mailbox{Folder: folder}).Send(t.Context(), &accounts.Mail{To: "anna@example.org", Subject: "Your link", Text: "a link\n"}); err != nil {
			t.Fatal(err)
		}
	}
	files, err := os.ReadDir(folder)
	if err != nil || len(files) != 2 {
		t.Fatalf("the mailbox has %v, %v, want two files", files, err)
	}
	text, err := os.ReadFile(filepath.Join(folder, files[0].Name()))
	if err != nil {
		t.Fatal(err)
	}
	for header, want := range map[string]bool{
		"Auto-Submitted: auto-generated": true, "X-Auto-Response-Suppress: All": true, "Precedence:": false,
	} {
		if got := strings.Contains(string(text), header); got != want {
			t.Errorf("the mail has the header %q: %t, want %t", header, got, want)
		}
	}
}

// tokenSession is a mail server's session that accepts only XOAUTH2.
type tokenSession struct{ postSession }

func (s *tokenSession) NewSession(*smtp.Conn) (smtp.Session, error) {
	return &tokenSession{postSession{post: s.post}}, nil
}
func (s *tokenSession) AuthMechanisms() []string         { return []string{"XOAUTH2"} }
func (s *tokenSession) Auth(string) (sasl.Server, error) { return s, nil }

// Next refuses a wrong token as Gmail does: with a challenge first, and then with an error.
func (s *tokenSession) Next(response []byte) (challenge []byte, done bool, _ error) {
	if len(response) == 0 {
		return nil, true, smtp.ErrAuthFailed
	}
	if s.in = string(response) == "user=node\x01auth=Bearer eyJ0.good-token\x01\x01"; s.in {
		return nil, true, nil
	}
	return []byte(`{"status":"401"}`), false, nil
}

func TestLoggingInWithAToken(t *testing.T) {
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
	backend := &tokenSession{postSession{post: post{make(chan string, 1)}}}
	server, ended := smtp.NewServer(backend), make(chan error, 1)
	go func() { ended <- server.Serve(listener) }()
	defer func() { _ = server.Close(); <-ended }()
	known := x509.NewCertPool()
	known.AppendCertsFromPEM(ca.PEM())
	for command, want := range map[string]string{
		"echo eyJ0.good-token":                       "",
		"echo eyJ0.expired":                          "with XOAUTH2",
		`echo '{"access_token": "eyJ0.good-token"}'`: "must print only the access token",
		"true": "must print only the access token",
		"echo eyJ0.half; echo log in again >&2; false": "log in again",
	} {
		mailer, err := accounts.NewSMTP(accounts.SMTPOptions{
			Host: "localhost", Port: listener.Addr().(*net.TCPAddr).Port, TLS: true, From: "node@node.test",
			Username: "node", TokenCommand: command, Config: &tls.Config{RootCAs: known, ServerName: "localhost"},
		})
		if err != nil {
			t.Fatal(err)
		}
		err = mailer.Send(t.Context(), &accounts.Mail{To: "anna@example.org", Subject: "Your link", Text: "a link\n"})
		switch {
		case want == "" && err == nil:
			<-backend.got
		case want == "" || err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "eyJ0"):
			t.Errorf("%s: the error is %v, want %q and no token", command, err, want)
		}
	}

	file := filepath.Join(t.TempDir(), "token")
	mailer, err := accounts.NewSMTP(accounts.SMTPOptions{
		Host: "localhost", Port: listener.Addr().(*net.TCPAddr).Port, TLS: true, From: "node@node.test",
		Username: "node", TokenFile: file, Config: &tls.Config{RootCAs: known, ServerName: "localhost"},
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{"eyJ0.expired", `{"access_token": "eyJ0.good-token"}`, "eyJ0.good-token\r\n"} {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		err = mailer.Send(t.Context(), &accounts.Mail{To: "anna@example.org", Subject: "Your link", Text: "a link\n"})
		good := strings.HasPrefix(text, "eyJ0.good")
		if (err == nil) != good || err != nil && strings.Contains(err.Error(), "eyJ0") {
			t.Errorf("with %q in the token file, Send returned %v; want success: %t, and no token", text, err, good)
		}
	}
}

func TestMailboxKeepsMailsOfTheSameInstant(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		box := accounts.Mailbox{Folder: t.TempDir()}
		for range 2 {
			if err := box.Send(t.Context(), &accounts.Mail{To: "ann@example.org", Subject: "Hello", Text: "Hello"}); err != nil {
				t.Fatal(err)
			}
		}
		if files, err := os.ReadDir(box.Folder); len(files) != 2 {
			t.Errorf("after two mails, the folder has %v (%v), want two files", files, err)
		}
	})
}
