package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"mirnode/internal/base/progress"
	"mirnode/internal/format/reply"
)

// maxSilence is how long a stream may send nothing. A node that is working sends something every 20 seconds:
// an empty line, or one of the signs in package progress.
const maxSilence = 90 * time.Second

var errSilent = errors.New("the node has sent nothing for 90 seconds")

// Stream is [Client.Do] for answers of any length: it returns the body of a success as it arrives, which
// the caller closes. What the node refuses is an *[Error]. Waiting and reading fail after 90 seconds of silence,
// but not while the node reports that it is still preparing the answer.
//
// The feed, a backup and the access log must have their media type, or the error wraps
// [ErrAnswer]. Reading an export that ends within a row fails with [io.ErrUnexpectedEOF].
func (c *Client) Stream(ctx context.Context, r Request) (io.ReadCloser, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	s := &stream{cancel: cancel, silence: time.AfterFunc(maxSilence, func() { cancel(errSilent) })}
	defer s.silence.Stop()
	unbounded := *c.http
	unbounded.Timeout = 0
	r.listens = true
	response, err := c.open(progress.Listen(ctx, func() { s.silence.Reset(maxSilence) }), &unbounded, &r)
	if err == nil && response.StatusCode != http.StatusOK {
		body, _ := io.ReadAll(io.LimitReader(response.Body, MaxAnswerBytes)) // the status says enough
		_ = response.Body.Close()
		if err = (&Answer{Status: response.StatusCode, Header: response.Header, Body: body}).Err(); err == nil {
			err = ErrAnswer
		}
	}
	if err != nil {
		cancel(nil)
		return nil, err
	}
	s.body = response.Body
	checked, err := reply.Stream(r.sent(), response.Header.Get("Content-Type"), s)
	if err != nil {
		_ = s.Close()
		return nil, fmt.Errorf("%w: %w", ErrAnswer, err)
	}
	return struct {
		io.Reader
		io.Closer
	}{checked, s}, nil
}

// stream is the body of an answer, which it ends after too long a silence.
type stream struct {
	body    io.ReadCloser
	silence *time.Timer
	cancel  context.CancelCauseFunc
}

func (s *stream) Read(p []byte) (int, error) {
	s.silence.Reset(maxSilence)
	defer s.silence.Stop()
	return s.body.Read(p)
}

func (s *stream) Close() error {
	defer s.cancel(nil)
	return s.body.Close()
}
