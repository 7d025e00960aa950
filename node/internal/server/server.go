package server

import (
	"context"
	"log"
	"net"
	"net/http"
	"time"
)

// Limits of every connection. The API sets shorter times for bodies, and longer ones for batches.
const (
	headerTime = 5 * time.Second // for a request's headers
	// For a whole request. It is longer than the API's deadline, which therefore ends the request
	// first, and shorter than writeTime.
	readTime       = 25 * time.Second
	writeTime      = 30 * time.Second // from a request's headers to the end of its answer
	idleTime       = 30 * time.Second // between two requests
	profileTime    = 10 * time.Minute // for the operator's answers, since profiles can take long
	maxHeaderBytes = 16 << 10
	maxStreams     = 100 // concurrent requests on one HTTP/2 connection

	// proxiedIdleTime replaces idleTime behind a proxy. Load balancers reuse a connection for up to 600
	// seconds, and answer 502 if the node closes it just then.
	proxiedIdleTime = 11 * time.Minute

	// operatorConnections bounds the connections on the operator's listener.
	operatorConnections = 64
)

// server is a listener and its HTTP server.
type server struct {
	http     *http.Server
	listener net.Listener
	tls      bool
}

func (s *server) useTLS(c *Certificates) {
	s.tls, s.http.TLSConfig = true, c.config()
}

func (s *server) serve() error {
	if s.tls {
		return s.http.ServeTLS(s.listener, "", "")
	}
	return s.http.Serve(s.listener)
}

// shutdown waits for running requests until ctx ends. It then aborts them, and returns an error.
func (s *server) shutdown(ctx context.Context) error {
	err := s.http.Shutdown(ctx)
	if err != nil {
		_ = s.http.Close() // what remains open is closed with the process
	}
	return err
}

func newHTTPServer(handler http.Handler, errorLog *log.Logger) *http.Server {
	return &http.Server{
		Handler:           handler,
		ReadHeaderTimeout: headerTime,
		ReadTimeout:       readTime,
		WriteTimeout:      writeTime,
		IdleTimeout:       idleTime,
		MaxHeaderBytes:    maxHeaderBytes,
		HTTP2: &http.HTTP2Config{
			MaxConcurrentStreams: maxStreams, SendPingTimeout: idleTime, PingTimeout: headerTime,
			WriteByteTimeout: writeTime,
		},
		ErrorLog: errorLog,
	}
}
