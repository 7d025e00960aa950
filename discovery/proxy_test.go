package discovery_test

import (
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/miekg/dns"

	"mirnode/discovery"
	"mirnode/internal/testkit/dnstest"
	"mirnode/protocol"
)

// officeProxy leads every address to the fixture's web server. It sends each address that it is asked for
// to the channel.
func officeProxy(t *testing.T, w *fixture, password string) (func(*discovery.Config), chan string) {
	asked := make(chan string, 16)
	server := httptest.NewServer(http.HandlerFunc(func(answer http.ResponseWriter, r *http.Request) {
		asked <- r.Host
		r.Header.Set("Authorization", r.Header.Get("Proxy-Authorization"))
		if _, given, _ := r.BasicAuth(); given != "secret" {
			answer.WriteHeader(http.StatusProxyAuthRequired)
			return
		}
		far, err := net.Dial("tcp", "127.0.0.1:"+strconv.Itoa(w.web.port))
		if err != nil {
			t.Error(err)
			return
		}
		near, _, _ := http.NewResponseController(answer).Hijack()
		_, _ = io.WriteString(near, "HTTP/1.1 200 OK\r\n\r\n")
		var copying sync.WaitGroup
		copying.Go(func() { _, _ = io.Copy(far, near); _ = far.Close() })
		_, _ = io.Copy(near, far)
		_ = near.Close()
		copying.Wait()
	}))
	t.Cleanup(server.Close)
	proxy := &url.URL{Scheme: "http", Host: server.Listener.Addr().String(), User: url.UserPassword("ann", password)}
	return func(cfg *discovery.Config) { cfg.Proxy = http.ProxyURL(proxy) }, asked
}

// wantNoVerdict checks that a key cannot be looked up, and that the error names the cause.
func wantNoVerdict(t *testing.T, d *discovery.Discoverer, domain, cause string) {
	t.Helper()
	_, err := d.FindKey(t.Context(), domain, strings.Repeat("0", 64))
	if !errors.As(err, new(*protocol.UnreachableError)) || !strings.Contains(err.Error(), cause) {
		t.Errorf("FindKey(%s) = %v, want no verdict because of %q", domain, err, cause)
	}
}

func wantNotFound(t *testing.T, d *discovery.Discoverer, domain, hint string) {
	t.Helper()
	_, err := d.FindKey(t.Context(), domain, strings.Repeat("0", 64))
	if e, ok := errors.AsType[*protocol.Error](err); !ok || e.Code != protocol.KeyNotFound || !strings.Contains(e.Hint, hint) {
		t.Errorf("FindKey(%s) = %v, want KEY_NOT_FOUND with the hint %q", domain, err, hint)
	}
}

func TestAProxyOnlyGetsCheckedAddresses(t *testing.T) {
	w, key := newFixture(t), newKey(t)
	w.publishDocument("shop.example", key)
	w.Set("shop.example", "300 IN AAAA ::1") // the web server does not listen there
	w.Set("inside.example", "300 IN A 127.200.0.1")
	useProxy, asked := officeProxy(t, w, "secret")
	d := w.discoverer(t, useProxy)

	wantNotFound(t, d, "inside.example", "discovery.allow_ranges")
	if len(asked) > 0 {
		t.Fatalf("the proxy was asked for %s, want no request for a forbidden address", <-asked)
	}
	if _, err := d.FindKey(t.Context(), "shop.example", protocol.Fingerprint(key)); err != nil {
		t.Fatalf("FindKey through the proxy: %v", err)
	}
	if got, want := <-asked, "[::1]:"+strconv.Itoa(w.web.port); got != want {
		t.Errorf("the proxy was asked for %s, want %s", got, want)
	}
	wrongPassword, _ := officeProxy(t, w, "guess")
	wantNoVerdict(t, w.discoverer(t, wrongPassword), "shop.example", "(HTTPS_PROXY): it answered 407")
}

func TestAnOfficesResolverGivesNoVerdict(t *testing.T) {
	w := newFixture(t)
	useProxy, asked := officeProxy(t, w, "secret")
	for _, code := range []int{dns.RcodeNameError, dns.RcodeSuccess, dns.RcodeRefused} {
		office := dnstest.Serve(t, func(query *dns.Msg, _ string) []byte {
			return dnstest.Pack(new(dns.Msg).SetRcode(query, code))
		})
		d := w.discoverer(t, func(cfg *discovery.Config) {
			useProxy(cfg)
			cfg.Resolvers = []string{"tcp://" + office}
		})
		wantNoVerdict(t, d, "shop.example", "HTTPS_PROXY")
	}
	wantNoVerdict(t, w.discoverer(t, useProxy), "shop.example", "HTTPS_PROXY") // it has a root zone of its own
	w.Set("example", `300 IN TXT "this top-level domain exists"`)
	wantNotFound(t, w.discoverer(t, useProxy), "nobody.example", "publish this key")
	if len(asked) > 0 {
		t.Errorf("the proxy was asked for %s, want no request for a name that was not resolved", <-asked)
	}
}

func TestANodeThatCannotReachItself(t *testing.T) {
	w := newFixture(t)
	w.Set("split.example", "300 IN A 127.200.0.1")
	w.Set("nat.example", "300 IN AAAA ::1") // the web server does not listen there
	own := []string{"split.example", "nat.example"}
	d := w.discoverer(t, func(cfg *discovery.Config) { cfg.OwnDomains = own })
	for _, domain := range own {
		_, err := d.FindKey(t.Context(), domain, strings.Repeat("0", 64))
		fault, ok := errors.AsType[*discovery.WebServerError](err)
		for _, want := range []string{"split DNS", "hairpin NAT", "discovery.allow_ranges"} {
			if !ok || !strings.Contains(fault.Cause, want) {
				t.Errorf("FindKey(%s) = %v, want no verdict, with a cause that names %s", domain, err, want)
			}
		}
	}
}
