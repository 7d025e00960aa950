package wire

import (
	"context"
	"net/http"
	"sync"
	"time"

	"mirnode/internal/base/progress"
)

// heartbeat is the longest silence of a stream. Proxies end idle connections after a minute.
const heartbeat = 20 * time.Second

// streams counts the answers that stay open.
type streams struct {
	ending context.Context
	end    context.CancelFunc

	mu   sync.Mutex
	open int
	of   map[string]int // by payer
}

// EndStreams ends the answers that stay open, so that a server can shut down.
func (srv *Server) EndStreams() { srv.streams.end() }

// Stream is an answer that is sent piece by piece.
type Stream struct {
	w      http.ResponseWriter
	Ctx    context.Context
	ending <-chan struct{}
	beat   *time.Ticker
	Close  func()

	takesFiller bool      // see KeepAlive
	sent        time.Time // when the client last got something
}

// OpenStream begins an answer, unless the payer or the node has too many open. The caller calls
// close.
func (srv *Server) OpenStream(w http.ResponseWriter, r *http.Request, payer, contentType string) (*Stream, error) {
	all := &srv.streams
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.of[payer] >= srv.Limit.Work.PayerStreams {
		return nil, &Problem{Status: http.StatusTooManyRequests, RetryAfter: heartbeat,
			Message: "the organisation has reached its limit of open streams", Hint: "close one, or use a webhook"}
	}
	if all.open >= srv.Limit.Work.Streams {
		return nil, Unavailable(heartbeat, "try again later, or use a webhook",
			"the node has reached its limit of open streams")
	}
	if err := ignoreUnsupported(http.NewResponseController(w).SetReadDeadline(time.Time{})); err != nil {
		return nil, err
	}
	all.open++
	all.of[payer]++
	s := &Stream{w: w, Ctx: r.Context(), ending: all.ending.Done(), beat: time.NewTicker(heartbeat)}
	s.takesFiller, s.sent = progress.Asked(r), time.Now()
	s.Close = func() {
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

// Send reports whether the client took a piece in time.
func (s *Stream) Send(piece []byte) bool {
	control := http.NewResponseController(s.w)
	_ = control.SetWriteDeadline(time.Now().Add(chunkTime * time.Duration(1+len(piece)/answerChunk)))
	_, err := s.w.Write(piece)
	if err == nil {
		err = control.Flush()
	}
	_ = control.SetWriteDeadline(time.Time{}) // HTTP/2 would end an idle stream
	if len(piece) > 0 {
		s.sent = time.Now()
	}
	return err == nil
}

// KeepAlive sends a [progress.Filler] if the stream has been silent for a heartbeat, and the client has asked for that.
// Call it while you search for the next piece. It reports whether the stream goes on.
func (s *Stream) KeepAlive() bool {
	return !s.takesFiller || time.Since(s.sent) < heartbeat || s.Send([]byte{progress.Filler})
}

// Await waits for ready, or sends idle once the next heartbeat is due. It reports whether the stream goes
// on. Since it returns after each heartbeat, the caller also notices on a quiet stream that access has ended.
func (s *Stream) Await(ready <-chan struct{}, idle string) bool {
	select {
	case <-ready:
		return true
	case <-s.beat.C:
		return s.Send([]byte(idle))
	case <-s.Ctx.Done():
		return false
	case <-s.ending:
		return false
	}
}
