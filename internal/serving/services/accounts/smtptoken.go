package accounts

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"time"

	"github.com/wneessen/go-mail"
	"github.com/wneessen/go-mail/smtp"

	"mirnode/internal/base/lazyregexp"
)

const (
	// tokenDeadline bounds one run of SMTPOptions.TokenCommand.
	tokenDeadline = 15 * time.Second
	// maxTokenBytes bounds its output, and maxComplaintBytes what an error repeats of its standard error.
	maxTokenBytes, maxComplaintBytes = 16 << 10, 200
)

// bearerToken matches the form of an access token (RFC 6750, section 2.1).
var bearerToken = lazyregexp.New(`^[\w.~+/-]+=*$`)

// connectWithToken connects to the mail server and logs in with XOAUTH2. It gets the token anew for
// every connection, because access tokens expire. No error contains the token.
func (s *SMTP) connectWithToken(ctx context.Context, client *mail.Client) (*smtp.Client, error) {
	token, err := s.token(ctx)
	if err != nil {
		return nil, err
	}
	conn, err := client.DialToSMTPClientWithContext(ctx)
	if err != nil {
		return nil, s.connectionError(ctx, err)
	}
	if err := conn.Auth(smtp.XOAuth2Auth(s.o.Username, token)); err != nil {
		return nil, fmt.Errorf("logging in to the mail server with XOAUTH2: %w", err)
	}
	return conn, nil
}

// runTokenCommand returns what a command prints. Its error continues a sentence about the command, and
// never contains that output.
func runTokenCommand(ctx context.Context, line string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, tokenDeadline)
	defer cancel()
	output, complaint := &firstBytes{room: maxTokenBytes + 1}, &firstBytes{room: maxComplaintBytes}
	command := exec.CommandContext(ctx, "/bin/sh", "-c", line) //nolint:gosec // the operator's own command
	command.Stdout, command.Stderr, command.WaitDelay = output, complaint, time.Second
	err := command.Run()
	token := string(bytes.TrimSpace(output.kept))
	switch {
	case ctx.Err() != nil:
		return "", errors.New("did not finish in time")
	case err != nil && !errors.Is(err, exec.ErrWaitDelay):
		return "", fmt.Errorf("failed: %w: %q", err, strings.TrimSpace(string(complaint.kept)))
	case output.room == 0 || !bearerToken.MatchString(token):
		return "", errors.New("must print only the access token")
	}
	return token, nil
}

// firstBytes is a writer that keeps as much as it has room for, and drops the rest.
type firstBytes struct {
	kept []byte
	room int // how many more bytes it keeps
}

// Write implements io.Writer. It never fails, so that the command is not stopped by a broken pipe.
func (w *firstBytes) Write(p []byte) (int, error) {
	n := min(len(p), w.room)
	w.kept, w.room = append(w.kept, p[:n]...), w.room-n
	return len(p), nil
}
