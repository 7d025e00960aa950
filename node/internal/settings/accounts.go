package settings

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"net/url"
	"path/filepath"
	"strings"

	"mirnode/internal/base/secret"
	"mirnode/internal/serving/services/accounts"
)

// Accounts has the settings for people who log in. Without a URL there are no accounts.
type Accounts struct {
	URL, Signup, KeyFile               string
	SMTP, From, Username, PasswordFile string
	MailDir                            string
	// Mechanism is how the node logs in at the mail server. Empty means "auto".
	Mechanism string
	// TokenCommand prints an access token with which the node logs in instead of a password.
	TokenCommand string
	// TokenFile holds such a token, which another program keeps fresh.
	TokenFile string
}

// accountSettings returns the settings of accounts.
func (c *Config) accountSettings() []Setting {
	a := &c.Accounts
	return []Setting{
		text("accounts.url", "URL", "the URL at which people log in, as in https://node.example; passkeys only work "+
			"for this host; without it, the node has no accounts", &a.URL),
		text("accounts.signup", "closed|invited|open", "who can create an account: closed (nobody), invited (people "+
			"whom the operator or an organisation's owner has invited) or open (everybody)", &a.Signup),
		path("accounts.key_file", "FILE", "the file with the master key that encrypts accounts and the keys that "+
			"sign events; it must be outside data_dir; by default it is beside data_dir", &a.KeyFile),
		text("accounts.smtp", "URL",
			"the mail server that sends log-in links: smtps://HOST:465, or smtp://HOST:587 with STARTTLS",
			&a.SMTP),
		text("accounts.from", "ADDRESS", "the sender's address for emails", &a.From),
		text("accounts.smtp_username", "NAME",
			"the user name for the mail server; leave it empty if the server needs no log-in", &a.Username),
		path("accounts.smtp_password_file", "FILE", "a file with the password for the mail server", &a.PasswordFile),
		text("accounts.smtp_token_command", "COMMAND", "a shell command that prints an OAuth 2.0 access token, with "+
			"which the node logs in to the mail server by XOAUTH2 instead of a password", &a.TokenCommand),
		path("accounts.smtp_token_file", "FILE", "a file with an OAuth 2.0 access token for the mail server, which "+
			"another program keeps fresh; unlike the command, it needs no shell", &a.TokenFile),
		text("accounts.smtp_auth", "MECHANISM", "how the node logs in to the mail server: "+
			strings.Join(accounts.Mechanisms(), ", ")+"; auto tries those that the server offers, in this order",
			&a.Mechanism),
		path("accounts.mail_dir", "DIR", "a folder to which emails are written instead of being sent, for development",
			&a.MailDir),
	}
}

func defaultAccounts() Accounts {
	return Accounts{Signup: string(accounts.SignupClosed), Mechanism: accounts.AutoMechanism}
}

// checkAccounts checks the settings of accountSettings.
func (c *Config) checkAccounts() error {
	a := &c.Accounts
	var faults []error
	fault := func(format string, args ...any) { faults = append(faults, fmt.Errorf(format, args...)) }
	if inside, err := c.inDataDir(a.KeyFile); err != nil {
		faults = append(faults, err)
	} else if a.KeyFile != "" && inside {
		fault("accounts.key_file: it is in data_dir, so a copy of that folder could decrypt the accounts: name a " +
			"file elsewhere")
	}
	if a.Mechanism != "" && a.Mechanism != accounts.AutoMechanism {
		faults = append(faults, oneOf("accounts.smtp_auth", a.Mechanism, accounts.Mechanisms()...))
		if a.Username == "" {
			fault("accounts.smtp_auth: the node logs in to the mail server only if accounts.smtp_username is set")
		}
	}
	describesSender := a.From+a.Username+a.PasswordFile+a.TokenCommand+a.TokenFile != ""
	if a.URL == "" {
		if a.SMTP+a.MailDir != "" || describesSender || a.Signup != string(accounts.SignupClosed) {
			fault("accounts.url: nobody can log in without it: set it, as in https://node.example, or leave the other settings out")
		}
		return errors.Join(faults...)
	}
	if err := checkLogInURL(a.URL); err != nil {
		fault("accounts.url: %w", err)
	} else if accounts.CheckURL(a.URL) != nil {
		fault("accounts.url: %q: passkeys need a full host name in ASCII, as in https://node.example", a.URL)
	}
	faults = append(faults, oneOf("accounts.signup", a.Signup, string(accounts.SignupClosed),
		string(accounts.SignupInvited),
		string(accounts.SignupOpen)))
	switch {
	case a.MailDir != "" && a.SMTP != "":
		fault("accounts.mail_dir: emails are written there and never sent: remove either this setting or accounts.smtp")
	case a.MailDir != "" && c.Network == Production:
		fault("accounts.mail_dir: it is only for development: set accounts.smtp instead")
	case a.MailDir == "" && a.SMTP == "" && (describesSender || a.Signup == string(accounts.SignupOpen)):
		fault("accounts.smtp: open sign-up and the other mail settings need a mail server: name one, as in " +
			"smtps://mail.example:465")
	case a.SMTP != "":
		if _, err := readSMTP(a.SMTP); err != nil {
			fault("accounts.smtp: %w", err)
		}
		if a.From == "" {
			fault("accounts.from: name the sender of the emails, as in node@%s", cmp.Or(c.Domain, "example.org"))
		}
		if a.Username == "" && a.PasswordFile != "" {
			fault("accounts.smtp_username: name the user whose password is in accounts.smtp_password_file")
		}
		if a.Username != "" && a.PasswordFile+a.TokenCommand+a.TokenFile == "" {
			fault("accounts.smtp_password_file: name the file with the password of accounts.smtp_username")
		}
		chosen := cmp.Or(a.Mechanism, accounts.AutoMechanism) != accounts.AutoMechanism
		if a.TokenCommand != "" && (a.Username == "" || a.PasswordFile != "" || chosen) {
			fault("accounts.smtp_token_command: set accounts.smtp_username with it, and leave out " +
				"accounts.smtp_password_file and accounts.smtp_auth")
		}
		if a.TokenFile != "" && (a.Username == "" || a.PasswordFile+a.TokenCommand != "" || chosen) {
			fault("accounts.smtp_token_file: set accounts.smtp_username with it, and leave out " +
				"accounts.smtp_password_file, accounts.smtp_token_command and accounts.smtp_auth")
		}
	}
	return errors.Join(faults...)
}

// checkLogInURL checks that browsers make passkeys and keep cookies for an address.
func checkLogInURL(text string) error {
	u, err := url.Parse(text)
	switch {
	case err == nil && u.Host != "" && strings.Trim(u.Path, "/") != "":
		return fmt.Errorf("%q: leave the path out: the pages are at /login and /account of the host", text)
	case err != nil || u.Host == "" || u.User != nil || u.RawQuery+u.Fragment != "":
		return fmt.Errorf("%q: write https:// and a host, as in https://node.example", text)
	case u.Scheme == "https":
		return checkPasskeyHost(u.Hostname())
	case u.Scheme == "http" && (u.Hostname() == "localhost" || strings.HasSuffix(u.Hostname(), ".localhost")):
		return nil
	}
	return fmt.Errorf("%q: people must log in over https://, except on localhost", text)
}

func checkPasskeyHost(host string) error {
	if strings.Trim(host, "0123456789.:") == "" || strings.Contains(host, ":") {
		return fmt.Errorf("%s: browsers do not create passkeys for an IP address: use a host name", host)
	}
	return nil
}

// MasterKeyFile returns the file, the pipe or the env:NAME with the master key of the accounts.
func (c Effective) MasterKeyFile() (string, error) {
	if secret.Fixed(c.Accounts.KeyFile) {
		return c.Accounts.KeyFile, nil
	}
	if c.Accounts.KeyFile != "" {
		return filepath.Abs(c.Accounts.KeyFile)
	}
	dir, err := filepath.Abs(c.DataDir)
	return dir + ".accounts-key", err
}

// readSMTP returns the host, the port and whether TLS is used from the beginning.
func readSMTP(text string) (o accounts.SMTPOptions, err error) {
	if strings.Contains(text, "@") { // the error must not show a password
		return o, errors.New(
			"leave the user name and the password out: set accounts.smtp_username and accounts.smtp_password_file")
	}
	u, err := url.Parse(text)
	if err != nil || u.Host == "" || u.Path+u.RawQuery != "" || u.Scheme != "smtp" && u.Scheme != "smtps" {
		return o, fmt.Errorf("%q: write smtps://HOST:465, or smtp://HOST:587", text)
	}
	o.Host, o.TLS = u.Hostname(), u.Scheme == "smtps"
	if u.Port() != "" {
		_, err = fmt.Sscan(u.Port(), &o.Port)
	}
	if o.Port > math.MaxUint16 {
		return o, fmt.Errorf("%q: %d is not a port", text, o.Port)
	}
	return o, err
}
