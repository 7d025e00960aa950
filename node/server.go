package node

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"net/http"
	"os"
	"strings"
	"syscall"
	"time"

	"golang.org/x/net/netutil"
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

	// operatorConnections bounds the connections on the operator's listener.
	operatorConnections = 64
)

// server is a listener and its HTTP server.
type server struct {
	http     *http.Server
	listener net.Listener
	tls      bool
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

// listen binds the listeners.
func (n *Node) listen(ctx context.Context, handlers routes) error {
	proxies, err := prefixes(n.config.TrustedProxies)
	if err != nil {
		return fmt.Errorf("trusted_proxies: %w", err)
	}
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", n.config.Listen)
	if err != nil {
		return fmt.Errorf("listen: %w", err)
	}
	// The limit for each client comes first, so that closed connections take no shared slot.
	listener = limitPerClient(listener, n.config.Limits.ConnectionsPerClient, proxies)
	n.public = &server{
		http:     newHTTPServer(n.withNodeTime(handlers.Handler()), n.logger),
		listener: netutil.LimitListener(listener, n.config.Limits.Connections),
	}
	n.public.http.RegisterOnShutdown(handlers.EndStreams)
	if n.tls != nil {
		n.public.tls, n.public.http.TLSConfig = true, n.tls.config()
	}
	if err := n.listenMetrics(ctx, handlers); err != nil || n.config.OperatorListen == "" {
		return err
	}
	if listener, err = listenOperator(ctx, n.config.OperatorListen); err != nil {
		return fmt.Errorf("operator_listen: %w", err)
	}
	n.operator = &server{
		http:     newHTTPServer(handlers.Operator(), n.logger),
		listener: netutil.LimitListener(listener, operatorConnections),
	}
	n.operator.http.WriteTimeout = profileTime
	return nil
}

// withNodeTime sets the Date header to the node's time if clock_offset shifts it, since peers
// compare it with theirs.
func (n *Node) withNodeTime(handler http.Handler) http.Handler {
	if n.config.ClockOffset == 0 {
		return handler
	}
	return http.HandlerFunc(func(network http.ResponseWriter, r *http.Request) {
		network.Header().Set("Date", n.now().UTC().Format(http.TimeFormat))
		handler.ServeHTTP(network, r)
	})
}

func newHTTPServer(handler http.Handler, logger *slog.Logger) *http.Server {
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
		// These errors are about clients that disconnect, and nothing that an operator can correct.
		ErrorLog: slog.NewLogLogger(logger.Handler(), slog.LevelDebug),
	}
}

// listenOperator binds a TCP address, or a Unix socket that only this user can connect to.
func listenOperator(ctx context.Context, where string) (net.Listener, error) {
	path, ok := strings.CutPrefix(where, unixPrefix)
	if !ok {
		return new(net.ListenConfig).Listen(ctx, "tcp", where)
	}
	if err := removeStaleSocket(ctx, path); err != nil {
		return nil, err
	}
	mask := syscall.Umask(0o177) // so that others can never connect
	defer syscall.Umask(mask)
	return new(net.ListenConfig).Listen(ctx, "unix", path)
}

// removeStaleSocket removes a socket that a killed process left. It returns an error for a socket
// in use and for any other file.
func removeStaleSocket(ctx context.Context, path string) error {
	info, err := os.Lstat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	if info.Mode().Type() != fs.ModeSocket {
		return fmt.Errorf("%s exists and is not a socket: name another path", path)
	}
	if connection, err := (&net.Dialer{Timeout: time.Second}).DialContext(ctx, "unix", path); err == nil {
		_ = connection.Close()
		return fmt.Errorf("another process listens on %s", path)
	}
	return os.Remove(path)
}

// routes is what the listeners serve: an *api.API, or a *process.
type routes interface {
	Handler() http.Handler
	Operator() http.Handler
	Metrics(token string) http.Handler
	EndStreams()
}
