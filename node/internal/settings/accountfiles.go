package settings

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"mirnode/internal/base/masterkey"
	"mirnode/internal/base/pemfile"
	"mirnode/internal/base/rootcerts"
	"mirnode/internal/base/secret"
	"mirnode/internal/serving/services/accounts"
	"mirnode/store/kv"
)

// AccountsFile returns the file that holds the accounts of a node without a database.
func (c Effective) AccountsFile() string { return filepath.Join(c.DataDir, "accounts.db") }

// HasAccountsFile reports whether that file exists, or may exist.
func (c Effective) HasAccountsFile() bool {
	_, err := os.Lstat(c.AccountsFile())
	return !errors.Is(err, fs.ErrNotExist)
}

// checkAccountFiles checks the files that accountSettings names.
func (c *Config) checkAccountFiles() error {
	var err error
	switch {
	case c.Accounts.URL != "":
		err = c.checkMailer()
	case c.Accounts.KeyFile == "": // made beside data_dir once an issuer has events signed
		return nil
	}
	keyErr := c.checkAccountKey()
	if _, isDamage := errors.AsType[*kv.CorruptError](keyErr); keyErr != nil && !isDamage {
		keyErr = fmt.Errorf("accounts.key_file: %w", keyErr)
	}
	return errors.Join(err, keyErr)
}

// checkMailer also reads the password or the token, without which a node starts but sends no mail.
func (c *Config) checkMailer() error {
	mailer, err := c.effective().Mailer()
	server, ok := mailer.(*accounts.SMTP)
	if !ok {
		return err
	}
	switch err := server.CheckSecret(); {
	case err == nil:
		return nil
	case c.Accounts.TokenFile != "":
		return fmt.Errorf("accounts.smtp_token_file: %w", err)
	default:
		return fmt.Errorf("accounts.smtp_password_file: %w", err)
	}
}

// checkAccountKey checks that the master key is there, or that the first start can write it.
func (c *Config) checkAccountKey() error {
	key, err := c.effective().MasterKeyFile()
	if err != nil {
		return err
	}
	_, missing := os.Stat(key)
	if missing == nil || secret.Fixed(key) {
		_, err := masterkey.Read(key, false)
		if err == nil && c.Accounts.URL != "" && c.effective().HasAccountsFile() {
			err = accounts.CheckKey(c.effective().AccountsFile(), key)
		}
		return err
	}
	if !errors.Is(missing, fs.ErrNotExist) {
		return missing
	}
	if err := c.checkKeyNotLost(); err != nil {
		return err
	}
	folder := filepath.Dir(key)
	if _, err := os.Stat(folder); err != nil {
		return err
	}
	return checkDataDir(folder)
}

// checkKeyNotLost fails if there are accounts, but the file with their master key does not exist.
func (c *Config) checkKeyNotLost() error {
	key, err := c.effective().MasterKeyFile()
	if err != nil || secret.Fixed(key) {
		return err
	}
	_, missing := os.Stat(key)
	if _, err := os.Stat(c.effective().AccountsFile()); err == nil && errors.Is(missing, fs.ErrNotExist) {
		return fmt.Errorf("%w, and the accounts in data_dir are sealed under this key", missing)
	}
	return nil
}

// Mailer returns what sends the mails to people who log in, or nil if the node sends none.
func (c Effective) Mailer() (accounts.Mailer, error) {
	a := &c.Accounts
	if info, err := os.Stat(a.MailDir); err == nil && !info.IsDir() {
		return nil, fmt.Errorf("accounts.mail_dir: %s is not a folder", a.MailDir)
	}
	if a.MailDir != "" {
		return accounts.Mailbox{Folder: a.MailDir}, nil
	}
	if a.SMTP == "" {
		return nil, nil
	}
	o, err := readSMTP(a.SMTP)
	if err != nil {
		return nil, fmt.Errorf("accounts.smtp: %w", err)
	}
	o.From, o.Username = a.From, a.Username
	o.Mechanism, o.TokenCommand = a.Mechanism, a.TokenCommand
	o.PasswordFile, o.TokenFile = a.PasswordFile, a.TokenFile
	authorities, err := pemfile.ReadCertificates(c.Discovery.ExtraCAFile)
	if err != nil {
		return nil, fmt.Errorf("discovery.extra_ca_file: %w", err)
	}
	if len(authorities) > 0 {
		o.Config = &tls.Config{RootCAs: rootcerts.With(authorities), ServerName: o.Host, MinVersion: tls.VersionTLS12}
	}
	mailer, err := accounts.NewSMTP(o)
	if err != nil {
		return nil, fmt.Errorf("accounts.from: %w", err)
	}
	return mailer, nil
}
