// Package clusterpage serves the page of `mir cluster`, on which a visitor signs claims, watches
// them spread, and breaks the federation.
//
// The page's script (web) cannot reach the nodes or the cluster's folder, so this package acts for
// it. It signs as a shop (shop.go), runs the cluster's commands, and passes the answers of the nodes'
// public API on unchanged (nodes.go). It also reads the mailbox (mailbox.go), and logs the visitor in
// as one of the demo's people (enter.go).
//
// # Who may use it
//
// The server listens on loopback, and every path begins with a secret that is new at each start.
// It refuses other Host names, so that no website can reach it by rebinding its own name, and
// requests from other origins. The address is in the file page.url of the cluster's folder.
package clusterpage

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"mirnode/api/pages"
	"mirnode/cluster"
	"mirnode/internal/base/atomicfile"
)

const (
	maxRequests    = 32       // that are served at one time
	maxHeaderBytes = 64 << 10 // browsers send the cookies of every server on the same host
	maxBodyBytes   = 16 << 10
	readTimeout    = 10 * time.Second
	// workTimeout bounds a request and its answer. Starting a node of a large cluster takes longest.
	workTimeout = 2 * time.Minute
)

// Cluster is the running cluster that the page shows. *cluster.Cluster implements it.
type Cluster interface {
	State() cluster.State
	Execute(ctx context.Context, command cluster.Command) error
}

// Options describe what the demo has prepared in the cluster.
type Options struct {
	Program string // how a shell calls this program, already quoted
	// WarnsAfter is roughly how long a node must be cut off before it warns its readers.
	WarnsAfter time.Duration
	Newsroom   Newsroom
	Customer   string // the email address of the customer who shares a history; "" if there is none
}

// Newsroom is an issuer at the first node, whose portal the visitor may open.
type Newsroom struct {
	Name   string
	Editor string // the email address with which the visitor is logged in
	APIKey string // lets the editor's team adopt the issuer
}

// Page is a running server of the page. It is safe for concurrent use.
type Page struct {
	cluster Cluster
	options Options
	dir     string
	secret  string
	host    string // the listener's address, which is the page's own Host
	// accountsHost is the listener under the name at which the first node sets its cookies.
	accountsHost string

	shop     *shop
	mailbox  *mailbox
	sessions sessions
	sender   *http.Client // of all requests to nodes

	routes  http.Handler
	slots   chan struct{}
	server  *http.Server
	serving sync.WaitGroup
}

// Start publishes the key of the page's shop, and serves the page on a free port of 127.0.0.1. The
// cluster must have accounts. The caller must call Close.
func Start(c Cluster, o Options) (_ *Page, err error) {
	state := c.State()
	p := &Page{
		cluster: c, options: o, dir: state.Dir, secret: rand.Text(), slots: make(chan struct{}, maxRequests),
		sender:   &http.Client{Transport: new(http.Transport)},
		sessions: sessions{byEmail: map[string]*browser{}},
	}
	if p.shop, err = openShop(p.dir); err != nil {
		return nil, err
	}
	if p.mailbox, err = openMailbox(cluster.MailDir(p.dir)); err != nil {
		return nil, err
	}
	accounts, err := url.Parse(state.Nodes[0].AccountsURL)
	if err != nil {
		return nil, err
	}
	listener, err := new(net.ListenConfig).Listen(context.Background(), "tcp", "127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("listen for the cluster's page: %w", err)
	}
	p.host = listener.Addr().String()
	p.accountsHost = accounts.Hostname() + strings.TrimPrefix(p.host, "127.0.0.1")
	if err := atomicfile.WriteFile(addressFile(p.dir), []byte(p.URL()+"\n"), 0o600); err != nil {
		return nil, errors.Join(err, listener.Close())
	}
	p.routes = http.StripPrefix("/"+p.secret, p.newRoutes())
	p.server = &http.Server{
		Handler: http.HandlerFunc(p.guard), MaxHeaderBytes: maxHeaderBytes,
		ReadHeaderTimeout: readTimeout, ReadTimeout: workTimeout, WriteTimeout: workTimeout,
	}
	p.serving.Go(func() { _ = p.server.Serve(listener) }) // it ends with Close
	return p, nil
}

// URL returns the page's address, which contains its secret.
func (p *Page) URL() string { return p.urlAt(p.host) }

func (p *Page) urlAt(host string) string { return "http://" + host + "/" + p.secret + "/" }

// Close stops the server, and removes page.url.
func (p *Page) Close() error {
	err := p.server.Close()
	p.serving.Wait()
	p.sender.CloseIdleConnections()
	return errors.Join(err, Forget(p.dir))
}

func addressFile(dir string) string { return filepath.Join(dir, "page.url") }

// Address returns the address of the page of the cluster in a folder, or "" if it serves none.
func Address(dir string) string {
	address, _ := os.ReadFile(addressFile(dir)) // a cluster works without a page
	return strings.TrimSpace(string(address))
}

// Forget removes the page's address from a folder, where a killed cluster may have left it.
func Forget(dir string) error {
	if err := os.Remove(addressFile(dir)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// guard is the one way to the routes.
func (p *Page) guard(w http.ResponseWriter, r *http.Request) {
	header := w.Header()
	header.Set("Content-Security-Policy", pages.Policy)
	header.Set("Referrer-Policy", "same-origin") // the address has the secret
	header.Set("X-Content-Type-Options", "nosniff")
	header.Set("Cache-Control", "no-store")

	origin := r.Header.Get("Origin")
	secret, path, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/"), "/")
	// The first node's own pages share the second name, so it serves nothing but the log-in.
	entering := r.Host == p.accountsHost && strings.HasPrefix(path, "enter/")
	switch {
	case r.Host != p.host && !entering:
		http.Error(w, "This page is not served under that name.", http.StatusForbidden)
	case origin != "" && origin != "http://"+p.host:
		http.Error(w, "Other websites cannot use this page.", http.StatusForbidden)
	case subtle.ConstantTimeCompare([]byte(secret), []byte(p.secret)) != 1:
		http.Error(w, "Open the whole address that `mir cluster` has printed. It is new at each start.",
			http.StatusForbidden)
	case r.URL.Path == "/"+p.secret:
		http.Redirect(w, r, p.URL(), http.StatusFound)
	default:
		p.serveBounded(w, r)
	}
}

func (p *Page) serveBounded(w http.ResponseWriter, r *http.Request) {
	select {
	case p.slots <- struct{}{}:
		defer func() { <-p.slots }()
	default:
		http.Error(w, "The page is busy. Try again in a moment.", http.StatusServiceUnavailable)
		return
	}
	r.Body = http.MaxBytesReader(w, r.Body, maxBodyBytes)
	p.routes.ServeHTTP(w, r)
}
