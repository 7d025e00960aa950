package node

import (
	"context"
	"net/http"
	"time"

	"mirnode/internal/serving/view"
	"mirnode/node/internal/bulletin"
)

// The leader finds some things out in memory first: what domains publish, and how current the logs
// are. It saves them before it begins any answer, so a client that has had an answer from the leader
// gets no older one from a follower.

// How long an answer waits for that. If the database is slower, the answer goes out all the same,
// and followers learn the news with the commit.
const (
	shareBeforeRead  = 250 * time.Millisecond
	shareBeforeWrite = 2 * time.Second
)

// openBulletin prepares the bulletin of a leader on a database.
func (p *parts) openBulletin(context.Context) (view.Part, error) {
	writer, err := bulletin.NewWriter(p.store, p.federation, func() bulletin.Trust {
		return bulletin.Trust{Electorate: p.observers.current.Get().Describe(), Settings: p.readerSettings()}
	})
	return writer.Part(), err
}

// share saves what only the leader's memory has, within a time.
func (p *parts) share(within time.Duration) {
	if p.sharing.db.Silent() || p.sharing.db.Unsafe() != nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), within)
	defer cancel()
	if err := p.runtime.Share(ctx); err != nil {
		p.logger.Debug("an answer goes out before the other processes can give it", "error", err)
	}
}

// sharingWriter calls [parts.share] before the first byte of a leader's answer.
type sharingWriter struct {
	http.ResponseWriter
	parts  *parts // nil if there is nothing more to share
	within time.Duration
}

func (w *sharingWriter) share() {
	if w.parts != nil {
		w.parts.share(w.within)
		w.parts = nil
	}
}

// WriteHeader implements [http.ResponseWriter].
func (w *sharingWriter) WriteHeader(status int) {
	w.share()
	w.ResponseWriter.WriteHeader(status)
}

// Write implements [http.ResponseWriter].
func (w *sharingWriter) Write(data []byte) (int, error) {
	w.share()
	return w.ResponseWriter.Write(data)
}

// Flush implements [http.Flusher].
func (w *sharingWriter) Flush() {
	w.share()
	_ = http.NewResponseController(w.ResponseWriter).Flush() // the next write fails too
}

// Unwrap is for [http.ResponseController].
func (w *sharingWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
