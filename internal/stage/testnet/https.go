package testnet

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"mirnode/internal/base/seam"
	"mirnode/internal/base/wait"
)

// Bounds of the HTTPS server.
const (
	headerTimeout  = 5 * time.Second
	answerTimeout  = 40 * time.Second // longer than any delay
	maxHeaderBytes = 32 << 10
)

// anyPort is where a server listens that was given no address.
const anyPort = "127.0.0.1:0"

// wellKnownPath is where a domain publishes its keys.
const wellKnownPath = "/.well-known/mir.json"

// httpsServer serves the documents of the network's hosts.
type httpsServer struct {
	network  *Network
	address  netip.AddrPort
	listener *listener
	server   *http.Server
	running  errgroup.Group
}

func startHTTPS(n *Network, at string) (*httpsServer, error) {
	l, err := seam.Listen(context.Background(), cmp.Or(at, anyPort))
	if err != nil {
		return nil, fmt.Errorf("listen for HTTPS: %w", err)
	}
	s := &httpsServer{
		network: n, address: l.Addr().(*net.TCPAddr).AddrPort(),
	}
	s.server = s.newServer(answerTimeout)
	s.listener = newListener(n, l, s.server.TLSConfig)
	s.running.Go(func() error { return s.server.Serve(s.listener) })
	return s, nil
}

func (s *httpsServer) newServer(timeout time.Duration) *http.Server {
	return &http.Server{
		Handler:     s,
		BaseContext: func(net.Listener) context.Context { return s.network.running },
		TLSConfig: &tls.Config{
			GetCertificate: s.certificate, MinVersion: tls.VersionTLS12, NextProtos: []string{"h2", "http/1.1"},
		},
		ReadHeaderTimeout: headerTimeout,
		ReadTimeout:       timeout,
		WriteTimeout:      timeout,
		IdleTimeout:       headerTimeout,
		MaxHeaderBytes:    maxHeaderBytes,
		ErrorLog:          slog.NewLogLogger(s.network.log.Handler(), slog.LevelDebug),
	}
}

func (s *httpsServer) Close() error {
	ctx, cancel := context.WithTimeout(context.Background(), stopTimeout)
	defer cancel()
	err := s.server.Shutdown(ctx)
	if err != nil {
		err = s.server.Close() // a client that stays is disconnected
	}
	s.listener.wait()
	if served := s.running.Wait(); !errors.Is(served, http.ErrServerClosed) {
		err = errors.Join(err, served)
	}
	return err
}

// certificate chooses by SNI. A name that is not published gets none, so that the handshake fails
// as it does at a host that does not know the name.
func (s *httpsServer) certificate(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
	s.network.callRefresh()
	name := plainName(hello.ServerName)
	found := s.network.covering(name)
	if len(found) == 0 {
		return nil, fmt.Errorf("%q is not published", name)
	}
	return s.network.authority.certificateFor(found[0].domain.Certificate, name)
}

// ServeHTTP implements http.Handler.
func (s *httpsServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.network.callRefresh()
	host := plainName(r.Host)
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	if r.TLS != nil && !strings.EqualFold(host, r.TLS.ServerName) {
		http.Error(w, "this connection is for another host", http.StatusMisdirectedRequest)
		return
	}
	if found := s.network.covering(host); len(found) > 0 {
		p := found[0]
		s.network.count(p, func(c *Counts) {
			if r.TLS != nil {
				c.HTTPS++
			} else {
				c.Plain++
			}
		})
		if document := p.documentAt(host, r.URL.Path); document != nil {
			s.serve(w, r, p, document)
			return
		}
	}
	if handler := s.network.handler(host); handler != nil {
		handler.ServeHTTP(w, r)
		return
	}
	http.NotFound(w, r)
}

// documentAt is what a host answers at a path: what was set for the path, or the keys; nil: nothing.
func (p *published) documentAt(host, path string) *Document {
	if host != p.name {
		path = "//" + strings.TrimSuffix(host, "."+p.name) + path
	}
	if d, ok := p.domain.Documents[path]; ok {
		return &d
	}
	switch {
	case path != wellKnownPath:
		return nil
	case p.domain.Document != nil:
		return p.domain.Document
	}
	return keyDocument(p.domain.Keys)
}

// keyDocument makes the document of the keys that are published in it; nil if there are none.
func keyDocument(keys []Key) *Document {
	type entry struct {
		Public      string          `json:"pub"`
		Fingerprint string          `json:"fingerprint"`
		Algorithm   string          `json:"alg"`
		Created     json.RawMessage `json:"created,omitempty"`
		Expires     json.RawMessage `json:"expires,omitempty"`
	}
	entries := []entry{}
	for _, k := range keys {
		if k.Channels != nil && !slices.Contains(k.Channels, WellKnown) {
			continue
		}
		entries = append(entries, entry{k.Public, k.Fingerprint, cmp.Or(k.Algorithm, "Ed25519"), k.Created, k.Expires})
	}
	if len(entries) == 0 {
		return nil
	}
	body, err := json.Marshal(map[string]any{"keys": entries})
	if err != nil {
		return &Document{Status: http.StatusInternalServerError, Body: err.Error()} // Created or Expires is no JSON
	}
	return &Document{Body: string(body)}
}

// serve writes a document, with its faults.
func (s *httpsServer) serve(w http.ResponseWriter, r *http.Request, p *published, d *Document) {
	if r.Method != http.MethodGet && r.Method != http.MethodHead {
		w.Header().Set("Allow", "GET, HEAD")
		http.Error(w, "only GET and HEAD", http.StatusMethodNotAllowed)
		return
	}
	if d.Hang {
		wait.For(r.Context(), maxDelay)
	}
	if d.Hang || d.Close || d.Delay > 0 && !wait.For(r.Context(), min(d.Delay, maxDelay)) {
		panic(http.ErrAbortHandler)
	}
	header := w.Header()
	header.Set("Cache-Control", fmt.Sprintf("max-age=%d", max(p.domain.TTL, 0)))
	header.Set("Content-Type", cmp.Or(d.ContentType, "application/json"))
	if d.ContentType == "none" {
		header["Content-Type"] = nil
	}
	if d.Location != "" {
		header.Set("Location", strings.ReplaceAll(d.Location, "HTTPS_PORT", strconv.Itoa(int(s.address.Port()))))
	}
	for name, value := range d.Headers {
		header.Set(name, value)
	}
	w.WriteHeader(cmp.Or(d.Status, http.StatusOK))
	if d.DripEvery <= 0 {
		_, _ = w.Write([]byte(d.Body)) // the client may be gone
		return
	}
	// Byte by byte. A client that stops waiting sees the connection break, and never a document that
	// seems complete where it was cut.
	flush := http.NewResponseController(w)
	for i := range len(d.Body) {
		if _, err := w.Write([]byte{d.Body[i]}); err != nil || flush.Flush() != nil ||
			!wait.For(r.Context(), min(d.DripEvery, maxDelay)) {
			panic(http.ErrAbortHandler)
		}
	}
}
