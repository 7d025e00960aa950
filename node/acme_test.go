package node_test

import (
	"crypto/tls"
	"crypto/x509"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirnode/discovery"
	"mirnode/internal/base/proxied"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
)

// relay stands between a node and its certificate authority.
type relay func(w http.ResponseWriter, r *http.Request, authority http.Handler)

// start returns the relay's URL. Pebble builds its links from the Host header, so they lead there too.
func (front relay) start(t *testing.T, pair tls.Certificate, pebble string, roots *x509.CertPool) string {
	authority := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "https", Host: pebble})
	authority.Transport = &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, DisableKeepAlives: true}
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		front(w, r, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { proxied.Serve(authority, w, r) }))
	}))
	server.TLS = &tls.Config{Certificates: []tls.Certificate{pair}}
	server.StartTLS()
	t.Cleanup(server.Close)
	return server.URL
}

// runUntilOrdered starts a node, and returns the log line about its first attempt to get a certificate.
func (network *testNetwork) runUntilOrdered(t *testing.T) (running, string) {
	outcome := make(chan string, 10)
	n := network.runWatched(t, func(line string) {
		if strings.Contains(line, "cannot get a certificate") || strings.Contains(line, "got a certificate") {
			outcome <- line
		}
	})
	return n, <-outcome
}

func TestANodeWaitsForASlowAuthority(t *testing.T) {
	testtier.Scenario(t)
	t.Parallel()
	network, o := newTestNetwork(t), &operated{t: t}
	network.config.Listen = proctest.FreeAddress(t).String()
	network.startPebble(t, o, func(w http.ResponseWriter, r *http.Request, authority http.Handler) {
		if strings.HasPrefix(r.URL.Path, "/finalize-order/") { //nolint:misspell // ACME's word
			<-time.After(discovery.DefaultPeerHeaderTimeout + time.Second)
		}
		authority.ServeHTTP(w, r)
	})
	_, outcome := network.runUntilOrdered(t)
	o.says(outcome, "got a certificate")
}

func TestALostAnswerCostsNoSecondOrder(t *testing.T) {
	t.Parallel()
	for _, step := range []string{"authZ", "finalize-order", "certZ"} { //nolint:misspell // ACME's word
		t.Run(step, func(t *testing.T) {
			t.Parallel()
			network, o := newTestNetwork(t), &operated{t: t}
			network.config.Listen = proctest.FreeAddress(t).String()
			var orders atomic.Int32
			var lost atomic.Bool
			network.startPebble(t, o, func(w http.ResponseWriter, r *http.Request, authority http.Handler) {
				if r.URL.Path == "/order-plz" {
					orders.Add(1)
				}
				if strings.HasPrefix(r.URL.Path, "/"+step) && !lost.Swap(true) {
					authority.ServeHTTP(httptest.NewRecorder(), r)
					panic(http.ErrAbortHandler)
				}
				authority.ServeHTTP(w, r)
			})
			n, outcome := network.runUntilOrdered(t)
			o.says(outcome, "cannot get a certificate")
			o.must(n.stop())
			_, outcome = network.runUntilOrdered(t)
			o.says(outcome, "got a certificate")
			if got := orders.Load(); got != 1 {
				t.Errorf("after a lost answer and a restart, the node has placed %d orders, want 1", got)
			}
		})
	}
}
