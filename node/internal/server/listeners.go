// Package server has the listeners of a node: their limits and time-outs, their certificates, and
// the [Relay] over which one process passes a request to another. It does not know what it serves.
package server

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"time"

	"golang.org/x/net/netutil"

	"mirnode/internal/base/seam"
)

// Routes is what the listeners serve.
type Routes interface {
	Handler() http.Handler             // the public API
	Operator() http.Handler            // metrics, profiles and administration
	Metrics(token string) http.Handler // metrics alone, for callers with the bearer token
	EndStreams()                       // is called at the shutdown, which would wait for open streams
}

// Options say where a node listens, and how many connections it takes.
type Options struct {
	Public   string // ADDR:PORT
	Operator string // ADDR:PORT, unix:PATH, or "" for none
	Metrics  string // ADDR:PORT, or "" for none

	MetricsToken   func() string // returns the present token
	MetricsInClear bool          // serve metrics over plain HTTP even with Certificates
	Certificates   *Certificates // nil for plain HTTP

	Connections          int            // the limit for the public listener
	ConnectionsPerClient int            // 0 for no limit
	Proxies              []netip.Prefix // are exempt from ConnectionsPerClient; with any, idle connections last longer

	ClockOffset time.Duration // shifts the Date header of public answers
	Logger      *slog.Logger
	LogClients  bool // log the addresses of failed connections
}

// Listeners are the listeners of one process. The zero value has none. Connections wait from the
// moment that a listener is bound until Serve is called.
type Listeners struct {
	all      []*server
	public   *server
	operator *server // nil without Options.Operator
}

// Bind binds the listeners that the options name. After an error, the caller must call Close.
func (l *Listeners) Bind(ctx context.Context, o Options, routes Routes) error {
	if err := l.bindPublic(ctx, o, routes); err != nil {
		return fmt.Errorf("listen: %w", err)
	}
	if err := l.bindMetrics(ctx, o, routes); err != nil {
		return fmt.Errorf("metrics.listen: %w", err)
	}
	if err := l.bindOperator(ctx, o, routes); err != nil {
		return fmt.Errorf("operator_listen: %w", err)
	}
	return nil
}

func (l *Listeners) bindPublic(ctx context.Context, o Options, routes Routes) error {
	listener, err := seam.Listen(ctx, o.Public)
	if err != nil {
		return err
	}
	// The limit for each client comes first, so that closed connections take no shared slot.
	listener = netutil.LimitListener(limitPerClient(listener, o.ConnectionsPerClient, o.Proxies), o.Connections)
	l.public = l.add(listener, withShiftedDate(routes.Handler(), o.ClockOffset), o)
	if len(o.Proxies) > 0 {
		l.public.http.IdleTimeout = proxiedIdleTime
	}
	l.public.http.RegisterOnShutdown(routes.EndStreams)
	if o.Certificates != nil {
		l.public.useTLS(o.Certificates)
	}
	return nil
}

func (l *Listeners) bindMetrics(ctx context.Context, o Options, routes Routes) error {
	if o.Metrics == "" {
		return nil
	}
	listener, err := seam.Listen(ctx, o.Metrics)
	if err != nil {
		return err
	}
	handler := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		routes.Metrics(o.MetricsToken()).ServeHTTP(w, r)
	})
	metrics := l.add(netutil.LimitListener(listener, operatorConnections), handler, o)
	if o.Certificates != nil && !o.MetricsInClear {
		metrics.useTLS(o.Certificates)
	}
	return nil
}

func (l *Listeners) bindOperator(ctx context.Context, o Options, routes Routes) error {
	if o.Operator == "" {
		return nil
	}
	listener, err := listenOperator(ctx, o.Operator)
	if err != nil {
		return err
	}
	l.operator = l.add(netutil.LimitListener(listener, operatorConnections), routes.Operator(), o)
	l.operator.http.WriteTimeout = profileTime
	return nil
}

func (l *Listeners) add(listener net.Listener, handler http.Handler, o Options) *server {
	s := &server{http: newHTTPServer(handler, connectionLog(o.Logger, o.LogClients)), listener: listener}
	l.all = append(l.all, s)
	return s
}

// withShiftedDate sets the Date header to the node's time if clock_offset shifts it, since peers
// compare it with theirs.
func withShiftedDate(handler http.Handler, offset time.Duration) http.Handler {
	if offset == 0 {
		return handler
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Date", time.Now().Add(offset).UTC().Format(http.TimeFormat))
		handler.ServeHTTP(w, r)
	})
}

// Serve starts to answer requests. The channel receives the error of each listener that fails.
func (l *Listeners) Serve() <-chan error {
	failed := make(chan error, len(l.all))
	for _, s := range l.all {
		go func() {
			if err := s.serve(); !errors.Is(err, http.ErrServerClosed) {
				failed <- err
			}
		}()
	}
	return failed
}

// Shutdown stops all listeners at the same time, and waits for running requests until ctx ends. It
// returns an error for each listener whose requests it had to abort.
func (l *Listeners) Shutdown(ctx context.Context) (aborted []error) {
	done := make(chan error, len(l.all))
	for _, s := range l.all {
		go func() { done <- s.shutdown(ctx) }()
	}
	for range l.all {
		if err := <-done; err != nil {
			aborted = append(aborted, err)
		}
	}
	return aborted
}

// Close releases the addresses. It does nothing after Shutdown.
func (l *Listeners) Close() {
	for _, s := range l.all {
		_ = s.listener.Close()
	}
}

// Public returns the HTTP server of the public listener. Bind must have succeeded.
func (l *Listeners) Public() *http.Server { return l.public.http }

// URL returns the URL of the public listener on this machine. Bind must have succeeded.
func (l *Listeners) URL() string {
	scheme := "http"
	if l.public.tls {
		scheme = "https"
	}
	return scheme + "://" + reachable(l.public.listener.Addr())
}

// Operator returns the address of the operator's listener: http://ADDR:PORT, unix:PATH, or "" if
// there is none.
func (l *Listeners) Operator() string {
	if l.operator == nil {
		return ""
	}
	at := l.operator.listener.Addr()
	if at.Network() == "unix" {
		return UnixPrefix + at.String()
	}
	return "http://" + reachable(at)
}

// reachable returns an address that clients on this machine can use.
func reachable(a net.Addr) string {
	tcp, ok := a.(*net.TCPAddr)
	if !ok || !tcp.IP.IsUnspecified() {
		return a.String()
	}
	loopback := net.IPv4(127, 0, 0, 1)
	return (&net.TCPAddr{IP: loopback, Port: tcp.Port}).String()
}
