package accounts

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"mirnode/internal/base/secret"
	"mirnode/internal/base/textfile"
)

// CheckSecret returns why [SMTPOptions.PasswordFile] or [SMTPOptions.TokenFile] cannot be used now, or
// nil. It does not connect to the server, and its error never contains the secret.
func (s *SMTP) CheckSecret() error {
	if s.o.TokenFile != "" {
		_, err := readTokenFile(s.o.TokenFile)
		return err
	}
	_, err := s.password()
	return err
}

// password returns the password for the next connection.
func (s *SMTP) password() (string, error) {
	if s.o.PasswordFile == "" {
		return s.o.Password, nil
	}
	text, err := textfile.Read(s.o.PasswordFile, textfile.MaxSmall)
	if err != nil {
		return "", fmt.Errorf("the mail server's password cannot be read: %w", unreadSecret(s.o.PasswordFile, err))
	}
	password := strings.TrimRight(string(text), "\r\n")
	if password == "" {
		return "", fmt.Errorf("the mail server's password is missing: %s is empty", s.o.PasswordFile)
	}
	return password, nil
}

// token returns the access token for the next connection.
func (s *SMTP) token(ctx context.Context) (string, error) {
	if s.o.TokenFile != "" {
		return readTokenFile(s.o.TokenFile)
	}
	token, err := runTokenCommand(ctx, s.o.TokenCommand)
	if err != nil {
		return "", fmt.Errorf("the command for the mail server's token %w", err)
	}
	return token, nil
}

func readTokenFile(path string) (string, error) {
	text, err := textfile.Read(path, maxTokenBytes)
	if err != nil {
		return "", fmt.Errorf("the mail server's token cannot be read: %w", unreadSecret(path, err))
	}
	token := strings.TrimSpace(string(text))
	if !bearerToken.MatchString(token) {
		return "", fmt.Errorf("%s must contain only the mail server's access token", path)
	}
	return token, nil
}

// unreadSecret returns the error from reading a path. It names a missing file only if the path has a
// folder that exists, because anything else may be the password itself.
func unreadSecret(path string, err error) error {
	folder := filepath.Dir(path)
	if _, missing := os.Stat(folder); missing == nil && len(folder) > 1 {
		return err
	}
	return secret.File(err)
}
