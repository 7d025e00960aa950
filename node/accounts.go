package node

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"mirnode/accounts"
	"mirnode/events"
	"mirnode/internal/masterkey"
	"mirnode/internal/pemfile"
	"mirnode/internal/textfile"
)

// openAccounts opens the accounts of people who log in, if the node has any. Without their master key
// the node does all else.
func (n *Node) openAccounts() error {
	c := &n.config
	if c.Accounts.URL == "" {
		return nil
	}
	mailer, err := c.mailer()
	if err != nil {
		return err
	}
	key, err := c.accountKeyFile()
	if err != nil {
		return err
	}
	n.accounts, err = accounts.Open(accounts.Options{
		DB: n.role.open("accounts"), Path: c.accountsFile(), KeyFile: key, Signup: accounts.Signup(c.Accounts.Signup),
		URL: c.Accounts.URL, Mailer: mailer, Now: n.now, Logger: n.logger.With("package", "accounts"),
		Revocations: n.revoking.journal,
	})
	if sealed, ok := errors.AsType[*accounts.KeyError](err); ok {
		n.logger.Error("nobody can log in", "why", sealed)
		n.accountsSealed = sealed
		return nil
	}
	return err
}

// openEvents opens what signs events for hosted issuers. Its master key is that of the accounts, which
// are opened first: they make a missing one.
func (n *Node) openEvents() error {
	if n.issuing.hosted == nil {
		return nil
	}
	key, err := n.config.accountKeyFile()
	if err != nil {
		return err
	}
	n.events, err = events.Open(events.Options{
		Store: n.store, KeyFile: key, Now: n.now, Logger: n.logger.With("package", "events"),
		Revocations: n.revoking.journal,
		MayCreate:   func() bool { return !n.config.hasAccountsFile() && (n.feed == nil || !n.feed.HasSealed()) },
	})
	return err
}

// masterKeyDoubt returns what does not work for want of the master key, or "".
func (n *Node) masterKeyDoubt() string {
	const why = ": the master key is missing, or another one; the node's log names its file"
	switch {
	case n.accountsSealed != nil:
		return "nobody can log in" + why
	case n.events != nil && n.events.TryKey() != nil:
		return "no events can be signed" + why
	}
	return ""
}

func (c *Config) accountsFile() string { return filepath.Join(c.DataDir, "accounts.db") }

func (c *Config) hasAccountsFile() bool {
	_, err := os.Stat(c.accountsFile())
	return !errors.Is(err, fs.ErrNotExist)
}

// checkAccountFiles checks the files that accountSettings names.
func (c *Config) checkAccountFiles() error {
	var err error
	switch {
	case c.Accounts.URL != "":
		_, err = c.mailer()
	case c.Accounts.KeyFile == "": // made beside data_dir once an issuer has events signed
		return nil
	}
	if keyErr := c.checkAccountKey(); keyErr != nil {
		err = errors.Join(err, fmt.Errorf("accounts.key_file: %w", keyErr))
	}
	return err
}

// checkAccountKey checks that the master key is there, or that the first start can write it.
func (c *Config) checkAccountKey() error {
	key, err := c.accountKeyFile()
	if err != nil {
		return err
	}
	_, missing := os.Stat(key)
	if missing == nil {
		_, err := masterkey.Read(key, false)
		if err == nil && c.Accounts.URL != "" && c.hasAccountsFile() {
			err = accounts.CheckKey(c.accountsFile(), key)
		}
		return err
	}
	if !errors.Is(missing, fs.ErrNotExist) {
		return missing
	}
	if _, err := os.Stat(c.accountsFile()); err == nil {
		return fmt.Errorf("%w, and the accounts in data_dir are sealed under this key", missing)
	}
	folder := filepath.Dir(key)
	if _, err := os.Stat(folder); err != nil {
		return err
	}
	return checkDataDir(folder)
}

// mailer returns what sends the mails to people who log in.
func (c *Config) mailer() (accounts.Mailer, error) {
	a := &c.Accounts
	if info, err := os.Stat(a.MailDir); err == nil && !info.IsDir() {
		return nil, fmt.Errorf("accounts.mail_dir: %s is no folder", a.MailDir)
	}
	if a.MailDir != "" {
		return accounts.Mailbox{Folder: a.MailDir}, nil
	}
	o, err := readSMTP(a.SMTP)
	if err != nil {
		return nil, fmt.Errorf("accounts.smtp: %w", err)
	}
	o.From, o.Username, o.Mechanism = a.From, a.Username, a.Mechanism
	if a.PasswordFile != "" {
		password, err := textfile.Read(a.PasswordFile, textfile.MaxSmall)
		if err != nil {
			return nil, fmt.Errorf("accounts.smtp_password_file: %w", err)
		}
		o.Password = string(bytes.TrimRight(password, "\r\n"))
		if o.Password == "" {
			return nil, fmt.Errorf("accounts.smtp_password_file: %s is empty", a.PasswordFile)
		}
	}
	authorities, err := pemfile.ReadCertificates(c.Discovery.ExtraCAFile)
	if err != nil {
		return nil, fmt.Errorf("discovery.extra_ca_file: %w", err)
	}
	if len(authorities) > 0 {
		trusted, err := x509.SystemCertPool()
		if err != nil {
			trusted = x509.NewCertPool()
		}
		for _, authority := range authorities {
			trusted.AddCert(authority)
		}
		o.Config = &tls.Config{RootCAs: trusted, ServerName: o.Host, MinVersion: tls.VersionTLS12}
	}
	mailer, err := accounts.NewSMTP(o)
	if err != nil {
		return nil, fmt.Errorf("accounts.from: %w", err)
	}
	return mailer, nil
}
