package api_test

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"mirnode/api"
)

func TestBudgetOfAClient(t *testing.T) {
	f := newFixture(t, with(func(o *api.Options) { o.Limits = api.Limits{Read: api.Rate{PerSecond: 0.5, Burst: 2}} }))
	for _, want := range []struct {
		status       int
		state, retry string
	}{
		{200, `"read";r=1;t=2`, ""},
		{200, `"read";r=0;t=2`, ""},
		{429, `"read";r=0;t=2`, "2"},
	} {
		w := f.get(t, "/node")
		h := w.Header()
		if w.Code != want.status || h.Get("RateLimit") != want.state || h.Get("RateLimit-Policy") != `"read";q=2;w=4` || h.Get("Retry-After") != want.retry {
			t.Errorf("%d %v, want %+v", w.Code, h, want)
		}
	}
	if w := f.get(t, "/healthz"); w.Code != 200 || w.Header().Get("RateLimit") != "" {
		t.Errorf("GET /healthz = %d %v, want 200 without a RateLimit", w.Code, w.Header())
	}
	f.clock.advance(2 * time.Second)
	if w := f.get(t, "/node"); w.Code != 200 {
		t.Errorf("after the time that Retry-After named: %d", w.Code)
	}
}

// TestRateLimitHeaders: after t seconds there is more than r, and not a second before. A request that
// was charged twice shows what is left after both.
func TestRateLimitHeaders(t *testing.T) {
	f := newFixture(t, with(func(o *api.Options) {
		o.Limits = api.Limits{Read: api.Rate{PerSecond: 0.1, Burst: 6}, AssertionWrite: api.Rate{PerSecond: 0.5, Burst: 60}}
	}))
	news := f.publisher(t, "Harbour News")
	want := func(target, apiKey, state string) {
		t.Helper()
		if got := f.get(t, target, "x-api-key", apiKey).Header().Get("RateLimit"); got != state {
			t.Errorf("%s: %s, want %s", target, got, state)
		}
	}
	want("/node", "", `"read";r=5;t=10`)
	f.clock.advance(9 * time.Second)
	want("/node", "", `"read";r=4;t=1`)
	f.clock.advance(time.Second)
	want("/node", "", `"read";r=4;t=10`)
	want("/issuers/"+news.id+"/api-keys", "wrong", `"read";r=2;t=10`) // for the request, and for the wrong key
	want("/issuers/"+news.id+"/api-keys", news.apiKey, `"assertion-write";r=60`)
}

func TestClientAddresses(t *testing.T) {
	for _, test := range []struct {
		name, first, second string
		one                 bool
	}{
		{"one IPv4 address", "192.0.2.1:1", "192.0.2.1:2", true},
		{"two IPv4 addresses", "192.0.2.1:1", "192.0.2.2:1", false},
		{"a mapped form", "192.0.2.1:1", "[::ffff:192.0.2.1]:1", true},
		{"one /64", "[2001:db8::1]:1", "[2001:db8::ffff:1]:1", true},
		{"two /64", "[2001:db8::1]:1", "[2001:db8:0:1::1]:1", false},
	} {
		f := newFixture(t, with(func(o *api.Options) { o.Limits = api.Limits{Read: api.Rate{PerSecond: 1, Burst: 1}} }))
		status := 0
		for _, address := range []string{test.first, test.second} {
			// anybody can write this header, so it does not count
			r := request("GET", "/node", "", "X-Forwarded-For", "198.51.100.7")
			r.RemoteAddr = address
			status = f.do(t, r).Code
		}
		if (status == 429) != test.one {
			t.Errorf("%s: the second request gets %d, want 429: %t", test.name, status, test.one)
		}
	}
}

func TestTrustedProxies(t *testing.T) {
	for _, test := range []struct{ name, peer, forwarded, want string }{
		{"through the proxy", "10.0.0.1:1", "198.51.100.7", "198.51.100.7"},
		{"through two", "10.0.0.1:1", "198.51.100.7, 10.0.0.2", "198.51.100.7"},
		{"with a forged address in front", "10.0.0.1:1", "203.0.113.9, 198.51.100.7", "198.51.100.7"},
		{"not through the proxy", "192.0.2.1:1", "198.51.100.7", "192.0.2.1"},
		{"the proxy itself", "10.0.0.1:1", "", "10.0.0.1"},
		{"garbage", "10.0.0.1:1", "198.51.100.7, x", "10.0.0.1"},
		{"with a port", "10.0.0.1:1", "198.51.100.7:51234", "198.51.100.7"},
		{"with a port, through two", "10.0.0.1:1", "198.51.100.7:51234, 10.0.0.2:443", "198.51.100.7"},
		{"in quotes", "10.0.0.1:1", `"[2001:db8::7]:51234"`, "2001:db8::7"},
		{"in brackets", "10.0.0.1:1", "[2001:db8::7]", "2001:db8::7"},
		{"mapped into IPv6", "[::ffff:10.0.0.1]:1", "::ffff:198.51.100.7", "198.51.100.7"},
		{"with a zone", "10.0.0.1:1", "fe80::7%eth0", "fe80::7"},
		{"with empty places in the list", "10.0.0.1:1", ", 198.51.100.7,, ", "198.51.100.7"},
		{"endless", "10.0.0.1:1", strings.Repeat("10.0.0.2,", 1000) + "10.0.0.2", "10.0.0.2"},
	} {
		f := newFixture(t, with(func(o *api.Options) {
			o.TrustedProxies, o.LogClients = []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")}, true
		}))
		r := request("GET", "/node", "", "X-Forwarded-For", test.forwarded)
		r.RemoteAddr = test.peer
		f.do(t, r)
		if !strings.Contains(f.log.String(), "client="+test.want+"\n") {
			t.Errorf("%s: the log is %s, want the client %s", test.name, f.log, test.want)
		}
	}
}

// Some proxies add a second header instead of extending the first.
func TestForwardedInSeveralHeaders(t *testing.T) {
	f := newFixture(t, with(func(o *api.Options) {
		o.TrustedProxies, o.LogClients = []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")}, true
	}))
	r := request("GET", "/node", "")
	r.Header["X-Forwarded-For"] = []string{"203.0.113.9", "198.51.100.7:51234", "10.0.0.2"}
	r.RemoteAddr = "10.0.0.1:1"
	if f.do(t, r); !strings.Contains(f.log.String(), "client=198.51.100.7\n") {
		t.Error(f.log)
	}
}

// If a proxy does not name its clients, they share one budget. The operator is warned once a
// minute, without addresses.
func TestUnreadableForwarded(t *testing.T) {
	const warning = "X-Forwarded-For"
	for _, clients := range []bool{false, true} {
		f := newFixture(t, with(func(o *api.Options) {
			o.TrustedProxies, o.LogClients, o.Requests = []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")}, clients, api.LogNone
			o.Limits = api.DefaultLimits()
		}))
		ask := func(peer, forwarded string, warnings int) {
			t.Helper()
			r := request("GET", "/node", "", "X-Forwarded-For", forwarded)
			r.RemoteAddr = peer
			f.do(t, r)
			if n := strings.Count(f.log.String(), warning); n != warnings {
				t.Errorf("%q: %d warnings, want %d: %s", forwarded, n, warnings, f.log)
			}
		}
		ask("192.0.2.1:1", "198.51.100.7;x", 0) // a client can send anything
		ask("10.0.0.1:1", "", 0)
		ask("10.0.0.1:1", "198.51.100.7;x", 1)
		ask("10.0.0.1:1", "198.51.100.7;x", 1)
		f.clock.advance(time.Minute)
		ask("10.0.0.1:1", "198.51.100.7;x", 2)
		if strings.Contains(f.log.String(), "198.51.100.7") != clients {
			t.Errorf("log.clients is %v: %s", clients, f.log)
		}
	}
}

// Nobody can use up a domain's budget for it: only claims that it signed count, each once.
func TestDomainBudget(t *testing.T) {
	f := newFixture(t, with(func(o *api.Options) { o.Limits = api.Limits{Domain: api.Rate{PerSecond: 1, Burst: 2}} }))
	good := string(f.shop.claim(t).Raw())
	for range 5 {
		f.post(t, "/claims", strings.Replace(good, "EUR", "USD", 1)) // forged
	}
	for range 5 {
		f.post(t, "/claims", good) // new at first, then known
	}
	if w := f.post(t, "/claims", string(f.shop.claim(t).Raw())); w.Code != 201 {
		t.Fatalf("the second claim: %d %s", w.Code, w.Body)
	}
	w := f.post(t, "/claims", string(f.shop.claim(t).Raw()))
	if w.Code != 429 || w.Header().Get("Retry-After") != "1" {
		t.Errorf("the third: %d %v", w.Code, w.Header())
	}
}

// Invented domains and fingerprints use up the client's look-ups and nothing else.
func TestLookupBudget(t *testing.T) {
	f := newFixture(t, with(func(o *api.Options) { o.Limits = api.Limits{Lookup: api.Rate{PerSecond: 1, Burst: 3}} }))
	for i := range 10 {
		domain := fmt.Sprintf("made-up-%d.example", i)
		f.domains.cold[domain] = true
		want := 400
		if i >= 3 {
			want = 429
		}
		if w := f.post(t, "/claims", string(newSigner(domain).claim(t).Raw())); w.Code != want {
			t.Errorf("claim %d: %d %s", i, w.Code, w.Body)
		}
	}
	if f.domains.lookups != 3 {
		t.Errorf("%d look-ups", f.domains.lookups)
	}
	if w := f.post(t, "/claims", string(f.shop.claim(t).Raw())); w.Code != 201 {
		t.Errorf("a claim whose key is in the cache: %d", w.Code)
	}
}

// Look-ups of slow domains have a semaphore of their own. Claims with known keys go on, and further
// look-ups get 503.
func TestSlowDomainsHoldUpNobody(t *testing.T) {
	f := newFixture(t, unlimited, with(func(o *api.Options) { o.Work = api.Work{Lookups: 1, Waiting: 1, Patience: time.Millisecond} }))
	f.domains.block, f.domains.blocked = make(chan struct{}), make(chan string, 1)
	f.domains.cold["slow.example"] = true
	slow := newSigner("slow.example")
	done := make(chan int)
	go func() { done <- f.post(t, "/claims", string(slow.claim(t).Raw())).Code }()
	<-f.domains.blocked
	if w := f.post(t, "/verify", string(newSigner("slow.example").claim(t).Raw())); w.Code != 503 || w.Header().Get("Retry-After") != "1" {
		t.Errorf("past the limit: %d %s", w.Code, w.Body)
	}
	f.domains.mu.Lock()
	block := f.domains.block
	f.domains.block = nil
	f.domains.mu.Unlock()
	if w := f.post(t, "/claims", string(f.shop.claim(t).Raw())); w.Code != 201 {
		t.Errorf("a claim with a known key: %d %s", w.Code, w.Body)
	}
	close(block)
	if status := <-done; status != 400 {
		t.Errorf("the slow one: %d", status)
	}
}
