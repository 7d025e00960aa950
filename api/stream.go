package api

import (
	"context"
	"net/http"
	"sync"
	"time"

	"github.com/gin-gonic/gin"
)

const (
	// heartbeat is the longest silence of a stream. Proxies end idle connections after a minute.
	heartbeat = 20 * time.Second
	// sessionStream ends the stream of a session, which is checked only when the client connects again.
	sessionStream = time.Minute
)

// streams counts the answers that stay open.
type streams struct {
	ending context.Context
	end    context.CancelFunc

	mu   sync.Mutex
	open int
	of   map[string]int // by payer
}

// EndStreams ends the answers that stay open, so that a server can shut down.
func (a *API) EndStreams() { a.streams.end() }

// stream is an answer that is sent piece by piece.
type stream struct {
	w       http.ResponseWriter
	ctx     context.Context
	ending  <-chan struct{}
	allowed func() bool // the client may still read
	beat    *time.Ticker
	close   func()
}

// openStream begins an answer, unless the payer or the node has too many open. The caller calls close.
func (a *API) openStream(w http.ResponseWriter, r *http.Request, payer, contentType string) (*stream, error) {
	all := &a.streams
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.of[payer] >= a.work.PayerStreams {
		return nil, &problem{status: http.StatusTooManyRequests, retryAfter: heartbeat,
			message: "the organisation has as many streams open as it may", hint: "close one, or use a webhook"}
	}
	if all.open >= a.work.Streams {
		return nil, unavailable(heartbeat, "try again later, or use a webhook",
			"the node has as many streams open as it may")
	}
	if err := ignoreUnsupported(http.NewResponseController(w).SetReadDeadline(time.Time{})); err != nil {
		return nil, err
	}
	all.open++
	all.of[payer]++
	s := &stream{
		w: w, ctx: r.Context(), ending: all.ending.Done(), allowed: func() bool { return true }, beat: time.NewTicker(heartbeat),
	}
	s.close = func() {
		s.beat.Stop()
		all.mu.Lock()
		defer all.mu.Unlock()
		all.open--
		if all.of[payer]--; all.of[payer] == 0 {
			delete(all.of, payer)
		}
	}
	w.Header().Set("Content-Type", contentType)
	w.Header().Set("X-Accel-Buffering", "no") // for nginx
	return s, nil
}

// openOwnStream is openStream for the public API. The request is logged now, and not when it ends.
func (a *API) openOwnStream(c *gin.Context, payer, contentType string) (*stream, error) {
	s, err := a.openStream(c.Writer, c.Request, payer, contentType)
	if err != nil {
		return nil, err
	}
	key, began := c.GetHeader(apiKeyHeader), time.Now()
	s.allowed = func() bool {
		if key == "" {
			return time.Since(began) < sessionStream
		}
		caller, err := a.Hosted.Authenticate(key)
		return err == nil && caller.Payer == payer
	}
	if a.Audit != nil {
		a.Audit.Add(a.finishRow(c, http.StatusOK))
	}
	return s, nil
}

// send reports whether the client took a piece in time.
func (s *stream) send(piece []byte) bool {
	control := http.NewResponseController(s.w)
	_ = control.SetWriteDeadline(time.Now().Add(chunkTime * time.Duration(1+len(piece)/answerChunk)))
	_, err := s.w.Write(piece)
	if err == nil {
		err = control.Flush()
	}
	_ = control.SetWriteDeadline(time.Time{}) // HTTP/2 would end an idle stream
	return err == nil
}

// await waits for ready, and sends idle from time to time. It reports whether the stream goes on.
func (s *stream) await(ready <-chan struct{}, idle string) bool {
	for {
		select {
		case <-ready:
			return s.allowed()
		case <-s.beat.C:
			if !s.allowed() || !s.send([]byte(idle)) {
				return false
			}
		case <-s.ctx.Done():
			return false
		case <-s.ending:
			return false
		}
	}
}
