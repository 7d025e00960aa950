package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"mirnode/internal/format/reply"
)

// maxSilence is how long a stream may send nothing. A node sends an empty line every 20 seconds.
const maxSilence = 90 * time.Second

var errSilent = errors.New("the node has sent nothing for 90 seconds")

// Stream is [Client.Do] for answers of any length: it returns the body of a success as it arrives, which
// the caller closes. What the node refuses is an *[Error]. Reading fails after 90 seconds of silence.
//
// The feed, a backup and the access log must have their media type, or the error wraps
// [ErrAnswer]. Reading an export that ends within a row fails with [io.ErrUnexpectedEOF].
func (c *Client) Stream(ctx context.Context, r Request) (io.ReadCloser, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	s := &stream{cancel: cancel, silence: time.AfterFunc(maxSilence, func() { cancel(errSilent) })}
	defer s.silence.Stop()
	unbounded := *c.http
	unbounded.Timeout = 0
	response, err := c.open(ctx, &unbounded, &r)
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
	s.connection = response.Body
	if s.body, err = reply.Stream(r.sent(), response.Header.Get("Content-Type"), response.Body); err != nil {
		_ = s.Close()
		return nil, fmt.Errorf("%w: %w", ErrAnswer, err)
	}
	return s, nil
}

type stream struct {
	body       io.Reader
	connection io.Closer
	silence    *time.Timer
	cancel     context.CancelCauseFunc
}

func (s *stream) Read(p []byte) (int, error) {
	s.silence.Reset(maxSilence)
	defer s.silence.Stop()
	return s.body.Read(p)
}

func (s *stream) Close() error {
	defer s.cancel(nil)
	return s.connection.Close()
}
