package problems

import (
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"mirnode/client"
)

// Log writes one line when a problem begins, and one when it ends. A process on a database gets a new [Watch]
// with each of its roles, often just as a problem ends, so the Log outlives them. It is safe for concurrent use.
type Log struct {
	logger *slog.Logger
	writer atomic.Pointer[Watch] // the one that was started last

	mu   sync.Mutex
	open map[key]client.Problem // the problems whose end is still to be logged
}

// NewLog returns a Log that writes to a logger.
func NewLog(logger *slog.Logger) *Log {
	return &Log{logger: logger, open: make(map[key]client.Problem)}
}

// write logs what has changed. A problem that is merely hidden has not ended.
func (l *Log) write(found, listed []trouble) {
	l.mu.Lock()
	defer l.mu.Unlock()
	maps.DeleteFunc(l.open, func(k key, p client.Problem) bool {
		hasEnded := !slices.ContainsFunc(found, func(t trouble) bool { return t.key() == k })
		if hasEnded {
			l.logger.Info("a problem has ended", "problem", p.Name, "was", p.Message)
		}
		return hasEnded
	})
	for _, t := range listed {
		if _, isOpen := l.open[t.key()]; !isOpen {
			l.open[t.key()] = t.Problem
			l.logger.Warn("a problem has begun, and `mir status` says what to do", "problem", t.Name, "why", t.Message)
		}
	}
}
