package dnsclient

import (
	"log/slog"
	"sync"
	"time"
)

// rereadAfter is how long the system's list of resolvers is used, as in Go's own resolver.
const rereadAfter = 5 * time.Second

// systemList follows the system's resolvers, which change when a laptop joins another network.
type systemList struct {
	path string // of a resolv.conf; "" for the system's own settings

	mu        sync.Mutex
	readAt    time.Time
	resolvers []resolver
	err       error
}

// followSystem reads the list for the first time. Only that reading warns of unusable lines.
func followSystem(path string, logger *slog.Logger) *systemList {
	s := &systemList{path: path}
	s.read(logger)
	return s
}

func (s *systemList) read(logger *slog.Logger) {
	s.readAt = time.Now()
	if s.path == "" {
		s.resolvers, s.err = systemResolvers(logger)
	} else {
		s.resolvers, s.err = readResolvConf(s.path, logger)
	}
}

// current returns at least one resolver, or says why there is none. A failure is not remembered,
// because the file may have been half written.
func (s *systemList) current() ([]resolver, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.err != nil || time.Since(s.readAt) >= rereadAfter {
		s.read(nil)
	}
	return s.resolvers, s.err
}
