package node

import (
	"context"
	"crypto/ed25519"
	"crypto/hkdf"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"maps"
	"math/big"
	"net"
	"net/http"
	"net/http/httputil"
	"net/netip"
	"strings"
	"time"

	"golang.org/x/net/netutil"

	"mirnode/api"
)

// Each process takes and finds claims by itself. It forwards all else to the leader, so that API keys, sessions, quotas
// and the access log are in one memory, and a revocation counts from the next request on.

// What a forwarded request says of its connection.
const (
	clientHeader   = "Mir-Client"
	schemeHeader   = "Mir-Scheme"
	operatorHeader = "Mir-Operator" // network and address of the operator's listener; "" for the public one
)

// listen opens the listener for the other processes. Both ends prove by TLS that they have the node's key.
func (p *process) listen(ctx context.Context, nodeKey ed25519.PrivateKey) error {
	config, err := processTLS(nodeKey)
	if err != nil {
		return err
	}
	n := p.node
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", n.config.Store.Listen)
	if err != nil {
		return fmt.Errorf("store.listen: %w", err)
	}
	n.internal = &server{
		http:     newHTTPServer(http.HandlerFunc(p.serveForwarded), n.logger),
		listener: tls.NewListener(netutil.LimitListener(listener, n.config.Limits.Connections), config),
	}
	p.proxy = &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.Out.URL.Scheme, r.Out.URL.Host, r.Out.URL.RawQuery = "https", p.lease.Load().Address, r.In.URL.RawQuery
			for _, name := range []string{"X-Forwarded-For", "X-Forwarded-Proto", clientHeader, schemeHeader,
				operatorHeader} {
				r.Out.Header[name] = r.In.Header[name]
			}
		},
		Transport: &http.Transport{
			DialContext: (&net.Dialer{Timeout: time.Second}).DialContext, TLSClientConfig: config,
			TLSHandshakeTimeout: headerTime, ResponseHeaderTimeout: writeTime, IdleConnTimeout: idleTime / 2,
			MaxIdleConnsPerHost: 256, DisableCompression: true,
		},
		ErrorLog: n.internal.http.ErrorLog,
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) {
			tryAgain(w, "the process that leads this node does not answer at its store.listen")
		},
	}
	return nil
}

func processTLS(nodeKey ed25519.PrivateKey) (*tls.Config, error) {
	const name = "process.invalid"
	seed, err := hkdf.Key(sha256.New, nodeKey.Seed(), nil, "mirnode processes", ed25519.SeedSize)
	if err != nil {
		return nil, err
	}
	key := ed25519.NewKeyFromSeed(seed)
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), DNSNames: []string{name}, NotAfter: time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC),
	}
	der, err := x509.CreateCertificate(nil, template, template, key.Public(), key) // the same bytes in each process
	if err != nil {
		return nil, err
	}
	leaf, err := x509.ParseCertificate(der)
	if err != nil {
		return nil, err
	}
	pool := x509.NewCertPool()
	pool.AddCert(leaf)
	return &tls.Config{
		Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}, MinVersion: tls.VersionTLS13,
		RootCAs: pool, ServerName: name, ClientCAs: pool, ClientAuth: tls.RequireAndVerifyClientCert,
	}, nil
}

// Handler serves claims and probes in this process, and all else at the leader.
func (p *process) Handler() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		path := r.URL.Path
		claims := (path == "/claims" || strings.HasPrefix(path, "/claims/")) && r.Header["X-Api-Key"] == nil &&
			!r.URL.Query().Has("fresh")
		switch {
		case path == "/readyz" && (p.db.Silent() || p.db.Unsafe() != nil): // its checks say which
			p.serve(w, r, (*api.API).Handler, nil)
		case path == "/healthz", claims && r.Method == http.MethodPost &&
			p.node.config.Submission != submissionPartners:
			p.serve(w, r, (*api.API).Handler, nil) // a commit catches up by itself
		case path == "/readyz", claims && r.Method == http.MethodGet:
			p.serve(w, r, (*api.API).Handler, func(r *role) error { return r.store.Refresh() })
		case p.epoch.Load() != 0:
			p.serve(w, r, (*api.API).Handler, (*role).leads)
		default:
			p.forward(w, r, "")
		}
	})
}

// Operator serves this process's metrics and cached keys, and all else at the leader.
func (p *process) Operator() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch path := r.URL.Path; {
		case !strings.HasPrefix(path, "/admin/"), strings.HasPrefix(path, "/admin/domains/"): // metrics, cached keys
			p.serve(w, r, (*api.API).Operator, nil)
		case p.epoch.Load() != 0:
			p.serve(w, r, (*api.API).Operator, (*role).leads)
		default:
			local := r.Context().Value(http.LocalAddrContextKey).(net.Addr)
			p.forward(w, r, local.Network()+" "+local.String())
		}
	})
}

// Metrics serves those of this process.
func (p *process) Metrics(token string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		p.serve(w, r, func(a *api.API) http.Handler { return a.Metrics(token) }, nil)
	})
}

// EndStreams ends the feeds that this process serves or forwards.
func (p *process) EndStreams() {
	p.endStreams()
	if r := p.role.Load(); r != nil {
		r.handlers.EndStreams()
	}
}

// leads asks the database, since a leader that was frozen has missed what its successor revoked.
func (r *role) leads() error {
	if err := r.db.Holds(r.epoch); err != nil {
		return err
	}
	return r.store.Refresh()
}

func (p *process) serve(w http.ResponseWriter, r *http.Request, handler func(*api.API) http.Handler, first func(*role) error) {
	current := p.role.Load()
	if current == nil && p.failed.Load() {
		tryAgain(w, "this process cannot open the node's data; its log says why")
		return
	}
	if current == nil || !current.requests.TryRLock() {
		tryAgain(w, "this process of the node is changing its role")
		return
	}
	defer current.requests.RUnlock()
	if first != nil && first(current) != nil {
		why := "the node cannot use its database, or another process has taken the lead; its log says which"
		if err := p.db.Unsafe(); err != nil && !p.db.Silent() {
			why = err.Error()
		}
		tryAgain(w, why)
		return
	}
	handler(current.handlers).ServeHTTP(w, r)
}

// term is the time during which one process leads.
type term struct {
	ctx context.Context
	end context.CancelFunc
}

// endForwarded ends the requests that wait for the last leader, which may be frozen, and begins the next term.
func (p *process) endForwarded() {
	next := &term{}
	next.ctx, next.end = context.WithCancel(context.Background())
	if last := p.forwarded.Swap(next); last != nil {
		last.end()
	}
}

func (p *process) forward(w http.ResponseWriter, r *http.Request, operator string) {
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	defer context.AfterFunc(p.forwarded.Load().ctx, cancel)()
	if r.URL.Path == "/feed" || r.URL.Query().Has("follow") {
		defer context.AfterFunc(p.streams, cancel)()
	}
	r = r.Clone(ctx)
	r.Header.Set(clientHeader, r.RemoteAddr)
	r.Header.Set(schemeHeader, map[bool]string{false: "http", true: "https"}[r.TLS != nil])
	r.Header.Set(operatorHeader, operator)
	if r.ContentLength == 0 {
		_ = http.NewResponseController(w).SetReadDeadline(time.Time{}) // it would end a stream
	}
	p.proxy.ServeHTTP(streamWriter{w}, r)
}

// streamWriter bounds each write instead of the whole answer, which the leader bounds.
type streamWriter struct{ http.ResponseWriter }

func (s streamWriter) Unwrap() http.ResponseWriter { return s.ResponseWriter }

func (s streamWriter) Write(data []byte) (int, error) {
	_ = http.NewResponseController(s.ResponseWriter).SetWriteDeadline(time.Now().Add(writeTime))
	return s.ResponseWriter.Write(data)
}

func (p *process) serveForwarded(w http.ResponseWriter, r *http.Request) {
	handler, ctx := (*api.API).Handler, r.Context()
	if network, address, operator := strings.Cut(r.Header.Get(operatorHeader), " "); operator {
		var local net.Addr = &net.UnixAddr{Net: network, Name: address}
		if at, err := netip.ParseAddrPort(address); err == nil {
			local = net.TCPAddrFromAddrPort(at)
		}
		handler, ctx = (*api.API).Operator, context.WithValue(ctx, http.LocalAddrContextKey, local)
	}
	r = r.WithContext(ctx)
	if r.RemoteAddr = r.Header.Get(clientHeader); r.Header.Get(schemeHeader) == "http" {
		r.TLS = nil
	}
	p.serve(w, r, handler, (*role).leads)
}

func tryAgain(w http.ResponseWriter, why string) {
	maps.Copy(w.Header(), http.Header{
		"Content-Type": {"application/json"}, "Retry-After": {"1"}, "Cache-Control": {"no-store"},
		"Access-Control-Allow-Origin": {"*"},
	})
	w.WriteHeader(http.StatusServiceUnavailable)
	_ = json.NewEncoder(w).Encode(map[string]string{"error": why, "hint": "send the same request again"})
}
