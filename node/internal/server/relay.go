package server

import (
	"context"
	"crypto/ed25519"
	"crypto/hkdf"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"math/big"
	"net"
	"net/http"
	"net/http/httputil"
	"net/netip"
	"strings"
	"time"

	"golang.org/x/net/netutil"

	"mirnode/internal/base/proxied"
	"mirnode/internal/base/seam"
)

// These headers describe the connection on which a forwarded request first arrived.
const (
	clientHeader   = "Mir-Client"
	schemeHeader   = "Mir-Scheme"
	operatorHeader = "Mir-Operator" // network and address of the operator's listener; "" for the public one
)

// Relay carries requests between the processes of a node. Both ends prove by TLS that they have the
// node's key. The receiver sees a request as if the client had sent it there directly.
type Relay struct {
	tls    *tls.Config
	proxy  *httputil.ReverseProxy
	logger *slog.Logger
}

// NewRelay returns a relay for the processes that have this key.
func NewRelay(nodeKey ed25519.PrivateKey, logger *slog.Logger) (*Relay, error) {
	config, err := processTLS(nodeKey)
	if err != nil {
		return nil, err
	}
	proxy := &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) { // restores what the proxy removes by default
			r.Out.URL.RawQuery = r.In.URL.RawQuery
			for _, name := range []string{"X-Forwarded-For", "X-Forwarded-Proto", clientHeader, schemeHeader,
				operatorHeader} {
				r.Out.Header[name] = r.In.Header[name]
			}
		},
		Transport: &http.Transport{
			DialContext: dialProcess, TLSClientConfig: config,
			TLSHandshakeTimeout: headerTime, ResponseHeaderTimeout: writeTime, IdleConnTimeout: idleTime / 2,
			MaxIdleConnsPerHost: 256, DisableCompression: true,
			// If the body were sent at once, a leader that refuses it unread would reset the connection.
			ExpectContinueTimeout: headerTime,
		},
		ErrorLog: connectionLog(logger, false),
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) {
			TryAgain(w, "the process that leads this node does not answer at its store.listen")
		},
	}
	return &Relay{tls: config, proxy: proxy, logger: logger}, nil
}

// processTLS derives one certificate from the node's key, and trusts no other.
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

func dialProcess(ctx context.Context, network, address string) (net.Conn, error) {
	return seam.Dial(ctx, &net.Dialer{Timeout: time.Second}, network, address)
}

// Listener names the listener at which a forwarded request first arrived.
type Listener int

// The listeners whose requests can be forwarded.
const (
	PublicListener Listener = iota
	OperatorListener
)

// Forward passes a request to the process whose relay listens at address. It copies the answer
// until the request's context ends.
func (relay *Relay) Forward(w http.ResponseWriter, r *http.Request, from Listener, address string) {
	scheme, operator := "http", ""
	if r.TLS != nil {
		scheme = "https"
	}
	if from == OperatorListener {
		local := r.Context().Value(http.LocalAddrContextKey).(net.Addr)
		operator = local.Network() + " " + local.String()
	}
	r = r.Clone(r.Context())
	r.URL.Scheme, r.URL.Host = "https", address
	r.Header.Set(clientHeader, r.RemoteAddr)
	r.Header.Set(schemeHeader, scheme)
	r.Header.Set(operatorHeader, operator)
	if r.ContentLength == 0 {
		_ = http.NewResponseController(w).SetReadDeadline(time.Time{}) // it would end a stream
	}
	proxied.Serve(relay.proxy, streamWriter{w}, r)
}

// Visit sends a GET request for a public path to the process whose relay listens at address, and
// drops the answer. It reports whether that process has served the request.
func (relay *Relay) Visit(ctx context.Context, address, path string) bool {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://"+address+path, nil)
	if err != nil {
		return false
	}
	r.Header.Set(clientHeader, visitor)
	answer, err := relay.proxy.Transport.RoundTrip(r)
	if err != nil {
		return false
	}
	defer answer.Body.Close()               //nolint:errcheck // it is only read
	_, _ = io.Copy(io.Discard, answer.Body) // so that the connection can be used again
	return answer.StatusCode != http.StatusServiceUnavailable && answer.StatusCode != http.StatusTooManyRequests
}

// visitor is the address from which a visit comes. No client has it, so none pays for the request.
const visitor = "0.0.0.0:0"

// IsVisit reports whether a received request comes from [Relay.Visit], and not from a client.
func IsVisit(r *http.Request) bool { return r.RemoteAddr == visitor }

// streamWriter bounds each write instead of the whole answer, which the leader bounds.
type streamWriter struct{ http.ResponseWriter }

// Unwrap lets http.ResponseController flush the underlying writer.
func (s streamWriter) Unwrap() http.ResponseWriter { return s.ResponseWriter }

// Write fails if the client does not accept the data within writeTime.
func (s streamWriter) Write(data []byte) (int, error) {
	_ = http.NewResponseController(s.ResponseWriter).SetWriteDeadline(time.Now().Add(writeTime))
	return s.ResponseWriter.Write(data)
}

// Receiver says where a process receives forwarded requests, and what answers them.
type Receiver struct {
	Address          string // ADDR:PORT
	Connections      int    // the limit of open connections
	Public, Operator http.Handler
}

// BindRelay binds the listener for the node's other processes, and returns its address.
func (l *Listeners) BindRelay(ctx context.Context, relay *Relay, receiver Receiver) (string, error) {
	listener, err := seam.Listen(ctx, receiver.Address)
	if err != nil {
		return "", fmt.Errorf("store.listen: %w", err)
	}
	listener = tls.NewListener(netutil.LimitListener(listener, receiver.Connections), relay.tls)
	l.add(listener, http.HandlerFunc(receiver.serve), Options{Logger: relay.logger})
	return listener.Addr().String(), nil
}

// serve restores what Forward wrote into the headers.
func (receiver Receiver) serve(w http.ResponseWriter, r *http.Request) {
	handler, ctx := receiver.Public, r.Context()
	if network, address, operator := strings.Cut(r.Header.Get(operatorHeader), " "); operator {
		var local net.Addr = &net.UnixAddr{Net: network, Name: address}
		if at, err := netip.ParseAddrPort(address); err == nil {
			local = net.TCPAddrFromAddrPort(at)
		}
		handler, ctx = receiver.Operator, context.WithValue(ctx, http.LocalAddrContextKey, local)
	}
	r = r.WithContext(ctx)
	r.RemoteAddr = r.Header.Get(clientHeader)
	if r.Header.Get(schemeHeader) == "http" {
		r.TLS = nil
	}
	handler.ServeHTTP(w, r)
}

// TryAgain answers 503, and asks the client to repeat the request in a second.
func TryAgain(w http.ResponseWriter, why string) {
	w.Header().Set("Retry-After", "1")
	WriteJSON(w, http.StatusServiceUnavailable, map[string]string{"error": why, "hint": "send the same request again"})
}

// WriteJSON writes an answer that a process gives without its API. No cache keeps it.
func WriteJSON(w http.ResponseWriter, status int, value any) {
	maps.Copy(w.Header(), http.Header{
		"Content-Type": {"application/json"}, "Cache-Control": {"private, no-store, max-age=0"},
		"Access-Control-Allow-Origin": {"*"},
	})
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(value) // an error means that the client is gone
}
