package accounts

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/wneessen/go-mail"
	"github.com/wneessen/go-mail/smtp"
)

// quitDeadline is how long the server has to answer QUIT. The outcome is known by then.
const quitDeadline = time.Second

// SMTP hands mails over to a mail server. The connection is encrypted, from its beginning or by STARTTLS,
// because mails contain log-in links. Only a relay on loopback needs neither TLS nor a valid certificate,
// since that connection never leaves the machine. It is safe for concurrent use.
type SMTP struct {
	o      SMTPOptions
	worked atomic.Pointer[mechanism] // with which the last log-in succeeded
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
	// Mechanism is one of [Mechanisms]. The default, [AutoMechanism], prefers PLAIN and LOGIN, and tries
	// the other mechanisms that the server offers if it refuses those.
	Mechanism string
	// TokenCommand is a line for /bin/sh that prints an OAuth 2.0 access token. If it is set, it runs before
	// each mail, and the log-in uses XOAUTH2 instead of Password and Mechanism.
	TokenCommand string
	// PasswordFile replaces Password, and TokenFile replaces TokenCommand. The file is read before each
	// mail, so its content may change, and a file that cannot be read only delays mail.
	PasswordFile, TokenFile string
}

// NewSMTP returns a Mailer. It does not connect yet.
func NewSMTP(o SMTPOptions) (*SMTP, error) {
	if _, err := parseAddress(o.From); err != nil {
		return nil, fmt.Errorf("the sender's address: %w", err)
	}
	if o.Mechanism = cmp.Or(o.Mechanism, AutoMechanism); !slices.Contains(Mechanisms(), o.Mechanism) {
		return nil, fmt.Errorf("%q is not a supported SMTP authentication mechanism", o.Mechanism)
	}
	if o.Config == nil {
		o.Config = &tls.Config{ServerName: o.Host, MinVersion: tls.VersionTLS12}
	}
	if isLoopback(o.Host) {
		o.Config = o.Config.Clone()
		o.Config.InsecureSkipVerify = true
	}
	s := &SMTP{o: o}
	_, err := s.newClient(context.Background())
	return s, err
}

// newClient returns a client whose connections are closed when ctx ends. The library alone would leave
// them open after most errors.
func (s *SMTP) newClient(ctx context.Context) (*mail.Client, error) {
	dialer := new(net.Dialer)
	port := mail.DefaultPortTLS
	security := mail.WithTLSPolicy(mail.TLSMandatory)
	if isLoopback(s.o.Host) {
		dialer.Control = requireLoopback
		security = mail.WithTLSPolicy(mail.TLSOpportunistic)
	}
	dial := dialer.DialContext
	if s.o.TLS {
		dial = (&tls.Dialer{NetDialer: dialer, Config: s.o.Config}).DialContext
		port = mail.DefaultPortSSL
		security = mail.WithSSL()
	}
	port = cmp.Or(s.o.Port, port)
	address := net.JoinHostPort(s.o.Host, strconv.Itoa(port)) // the library omits the brackets of an IPv6 address
	options := []mail.Option{
		mail.WithPort(port),
		security, mail.WithTLSConfig(s.o.Config), mail.WithHELO(domainOf(s.o.From)), mail.WithTimeout(mailDeadline),
		mail.WithoutNoop(), mail.WithoutRset(), // a connection carries one mail
		mail.WithDialContextFunc(func(dialling context.Context, network, _ string) (net.Conn, error) {
			conn, err := dial(dialling, network, address)
			if err == nil {
				context.AfterFunc(ctx, func() { _ = conn.Close() })
			}
			return conn, err
		}),
	}
	return mail.NewClient(s.o.Host, options...)
}

// isLoopback reports whether a host is localhost or a loopback address.
func isLoopback(host string) bool {
	ip, _ := netip.ParseAddr(host) // a name gives the zero address
	return ip.IsLoopback() || strings.EqualFold(strings.TrimSuffix(host, "."), "localhost")
}

// requireLoopback stops a connection to localhost if a resolver has given that name another address.
func requireLoopback(_, address string, _ syscall.RawConn) error {
	if to, _ := netip.ParseAddrPort(address); !to.Addr().IsLoopback() {
		return fmt.Errorf("%s is not a loopback address", address)
	}
	return nil
}

// Send implements Mailer. It succeeds once the server has accepted the mail, whatever happens to the
// connection afterwards.
func (s *SMTP) Send(ctx context.Context, m *Mail) error {
	message, err := newMessage(s.o.From, m)
	if err != nil {
		return &mailError{error: err, permanent: true, recipient: true}
	}
	ctx, hangUp := context.WithCancel(ctx)
	defer hangUp()
	client, err := s.newClient(ctx)
	if err != nil {
		return err
	}
	conn, err := s.connect(ctx, client)
	if err != nil {
		return classify(err)
	}
	err = client.SendWithSMTPClient(conn, message)
	defer time.AfterFunc(quitDeadline, hangUp).Stop()
	_ = conn.Quit()
	return classify(err)
}

// connect returns a connection that is logged in. Each mechanism gets a new connection,
// because the library ends one whose log-in was refused.
func (s *SMTP) connect(ctx context.Context, client *mail.Client) (*smtp.Client, error) {
	if s.o.TokenCommand != "" || s.o.TokenFile != "" {
		return s.connectWithToken(ctx, client)
	}
	password, err := s.password()
	if err != nil {
		return nil, err
	}
	credentials := s.o
	credentials.Password = password
	conn, err := client.DialToSMTPClientWithContext(ctx)
	if err != nil {
		return nil, s.connectionError(ctx, err)
	}
	if s.o.Username == "" {
		return conn, nil
	}
	_, offered := conn.Extension("AUTH")
	var refusal error
	for i, m := range s.usableMechanisms(offered) {
		if i > 0 {
			if conn, err = client.DialToSMTPClientWithContext(ctx); err != nil {
				break
			}
		}
		if err = conn.Auth(m.auth(&credentials)); err == nil {
			s.worked.Store(m)
			return conn, nil
		}
		err = fmt.Errorf("logging in to the mail server with %s: %w", strings.ToUpper(m.name), err)
		if refusal = cmp.Or(refusal, err); isTemporary(classify(err)) {
			break
		}
	}
	if refusal == nil {
		refusal = &mailError{permanent: true, error: fmt.Errorf(
			"the mail server offers the log-in mechanisms %q, and none of them matches %q", offered, s.o.Mechanism)}
	}
	return nil, refusal
}

// connectionError explains why connecting failed, with advice for the usual mistakes in the settings.
func (s *SMTP) connectionError(ctx context.Context, err error) error {
	timedOut := errors.Is(ctx.Err(), context.DeadlineExceeded) ||
		errors.Is(err, context.DeadlineExceeded) || errors.Is(err, os.ErrDeadlineExceeded)
	switch {
	case timedOut:
		// The deadline closes the connection, so err may only say that it was closed.
		err = errors.New("it did not answer in time; your hosting provider or a firewall may block the port")
		if !s.o.TLS {
			err = fmt.Errorf("%w; if its port expects TLS from the start, as 465 does, use smtps://", err)
		}
	case s.o.TLS && errors.As(err, new(tls.RecordHeaderError)):
		err = fmt.Errorf("%w; try smtp:// instead of smtps://, because this port may expect STARTTLS", err)
	case errors.As(err, new(x509.UnknownAuthorityError)):
		err = fmt.Errorf("%w; if you use a private authority, add it to discovery.extra_ca_file", err)
	}
	return fmt.Errorf("connecting to the mail server: %w", err)
}

// domainOf returns what stands behind an address's @, so that the machine's name is in no mail.
func domainOf(address string) string {
	address = asciiDomain(address)
	return address[strings.LastIndexByte(address, '@')+1:]
}

func newMessage(from string, m *Mail) (*mail.Msg, error) {
	message := mail.NewMsg(mail.WithNoDefaultUserAgent())
	if err := errors.Join(message.From(asciiDomain(from)), message.To(asciiDomain(m.To))); err != nil {
		return nil, err
	}
	message.Subject(m.Subject)
	message.SetDate()
	message.SetMessageIDWithValue(encode(random(accountBytes)) + "@" + domainOf(from))
	// These prevent automatic replies. "Precedence: bulk" would too, but some filters drop such mail.
	message.SetGenHeader("Auto-Submitted", "auto-generated") // RFC 3834
	message.SetGenHeader(mail.HeaderXAutoResponseSuppress, "All")
	message.SetBodyString(mail.TypeTextPlain, m.Text)
	return message, nil
}

// Mailbox writes mails into a folder, one file each, for development: nothing is sent.
type Mailbox struct{ Folder string }

// mailsWritten keeps the files of mails apart that are written at the same instant.
var mailsWritten atomic.Uint64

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
	stamp := time.Now().UTC().Format("20060102T150405.000000000")
	name := filepath.Join(b.Folder, fmt.Sprintf("%s-%06d.eml", stamp, mailsWritten.Add(1)%1_000_000))
	if err := message.WriteToFile(name + ".new"); err != nil {
		return err
	}
	return os.Rename(name+".new", name)
}
