package settings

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
	"mirnode/internal/base/masterkey"
	"mirnode/internal/base/pemfile"
	"mirnode/internal/base/textfile"
)

// AccountsFile returns the file that holds the accounts of a node without a database.
func (c Effective) AccountsFile() string { return filepath.Join(c.DataDir, "accounts.db") }

// HasAccountsFile reports whether that file exists, or may exist.
func (c Effective) HasAccountsFile() bool {
	_, err := os.Stat(c.AccountsFile())
	return !errors.Is(err, fs.ErrNotExist)
}

// checkAccountFiles checks the files that accountSettings names.
func (c *Config) checkAccountFiles() error {
	var err error
	switch {
	case c.Accounts.URL != "":
		_, err = c.effective().Mailer()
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
	key, err := c.effective().MasterKeyFile()
	if err != nil {
		return err
	}
	_, missing := os.Stat(key)
	if missing == nil {
		_, err := masterkey.Read(key, false)
		if err == nil && c.Accounts.URL != "" && c.effective().HasAccountsFile() {
			err = accounts.CheckKey(c.effective().AccountsFile(), key)
		}
		return err
	}
	if !errors.Is(missing, fs.ErrNotExist) {
		return missing
	}
	if _, err := os.Stat(c.effective().AccountsFile()); err == nil {
		return fmt.Errorf("%w, and the accounts in data_dir are sealed under this key", missing)
	}
	folder := filepath.Dir(key)
	if _, err := os.Stat(folder); err != nil {
		return err
	}
	return checkDataDir(folder)
}

// Mailer returns what sends the mails to people who log in.
func (c Effective) Mailer() (accounts.Mailer, error) {
	a := &c.Accounts
	if info, err := os.Stat(a.MailDir); err == nil && !info.IsDir() {
		return nil, fmt.Errorf("accounts.mail_dir: %s is not a folder", a.MailDir)
	}
	if a.MailDir != "" {
		return accounts.Mailbox{Folder: a.MailDir}, nil
	}
	o, err := readSMTP(a.SMTP)
	if err != nil {
		return nil, fmt.Errorf("accounts.smtp: %w", err)
	}
	o.From, o.Username = a.From, a.Username
	o.Mechanism, o.TokenCommand = a.Mechanism, a.TokenCommand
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
