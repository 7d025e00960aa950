package testnet_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"net/netip"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"

	"mirnode/internal/base/patience"
	"mirnode/internal/stage/testnet"
)

func start(t *testing.T, suffix string) *testnet.Network {
	t.Helper()
	n, err := testnet.Start(testnet.Options{Suffix: suffix})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := n.Close(); err != nil {
			t.Error(err)
		}
	})
	return n
}

func publish(t *testing.T, n *testnet.Network, name string, d testnet.Domain) {
	t.Helper()
	if err := n.Publish(name, d); err != nil {
		t.Fatal(err)
	}
}

// ask sends one question.
func ask(t *testing.T, n *testnet.Network, network, name string, rrtype uint16) (*dns.Msg, error) {
	t.Helper()
	question := new(dns.Msg).SetQuestion(dns.Fqdn(name), rrtype)
	answer, _, err := (&dns.Client{Net: network, Timeout: patience.Scale(2 * time.Second)}).ExchangeContext(t.Context(), question, n.DNS().String())
	return answer, err
}

// texts are the TXT values of an answer, each record's strings joined.
func texts(answer *dns.Msg) []string {
	var found []string
	for _, r := range answer.Answer {
		if txt, ok := r.(*dns.TXT); ok {
			found = append(found, strings.Join(txt.Txt, "|"))
		}
	}
	return found
}

// browser is a client that trusts the networks' authorities and finds every host at n.
func browser(t *testing.T, n *testnet.Network, trusted ...*testnet.Network) *http.Client {
	t.Helper()
	roots := x509.NewCertPool()
	for _, m := range append(trusted, n) {
		roots.AppendCertsFromPEM(m.Authority().PEM())
	}
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12},
		DialContext: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, network, n.HTTPS().String())
		}}
	t.Cleanup(transport.CloseIdleConnections)
	return &http.Client{Transport: transport, Timeout: patience.Scale(5 * time.Second), CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
}

func get(t *testing.T, client *http.Client, url string) (*http.Response, string, error) {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	answer, err := client.Do(request)
	if err != nil {
		return nil, "", err
	}
	defer func() { _ = answer.Body.Close() }()
	body, err := io.ReadAll(answer.Body)
	return answer, string(body), err
}

func TestDNS(t *testing.T) {
	n := start(t, "a.test")
	publish(t, n, "Shop.a.test", testnet.Domain{TTL: 7, Keys: []testnet.Key{{Public: "AAA"}, {Public: "BBB", Channels: []string{testnet.WellKnown}}},
		Records: []string{`_mir-key TXT "mir-key=" "CCC"`, `@ AAAA ::1`, `*.wild TXT "w"`, `other.wild TXT "o"`, `alias CNAME _mir-key`, `loop CNAME loop2`, `loop2 CNAME loop`}})
	publish(t, n, "broken.a.test", testnet.Domain{Rcode: "SERVFAIL"})
	publish(t, n, "half.a.test", testnet.Domain{RcodeOf: map[string]string{"_mir-key": "REFUSED"}})
	publish(t, n, "none.a.test", testnet.Domain{Addresses: []netip.Addr{}})
	for _, c := range []struct {
		name  string
		kind  uint16
		rcode int
		want  []string // TXT values, or the number of answers for other kinds
		count int
	}{
		{"_mir-key.shop.a.test", dns.TypeTXT, dns.RcodeSuccess, []string{"mir-key=AAA", "mir-key=|CCC"}, 2},
		{"_MIR-key.SHOP.a.test", dns.TypeTXT, dns.RcodeSuccess, []string{"mir-key=AAA", "mir-key=|CCC"}, 2},
		{"shop.a.test", dns.TypeA, dns.RcodeSuccess, nil, 1},
		{"shop.a.test", dns.TypeAAAA, dns.RcodeSuccess, nil, 1},
		{"shop.a.test", dns.TypeTXT, dns.RcodeSuccess, nil, 0},
		{"x.y.wild.shop.a.test", dns.TypeTXT, dns.RcodeSuccess, []string{"w"}, 1},
		{"other.wild.shop.a.test", dns.TypeTXT, dns.RcodeSuccess, []string{"o"}, 1},
		{"x.other.wild.shop.a.test", dns.TypeTXT, dns.RcodeNameError, nil, 0},
		{"wild.shop.a.test", dns.TypeTXT, dns.RcodeSuccess, nil, 0},
		{"alias.shop.a.test", dns.TypeTXT, dns.RcodeSuccess, []string{"mir-key=AAA", "mir-key=|CCC"}, 3},
		{"loop.shop.a.test", dns.TypeTXT, dns.RcodeServerFailure, nil, -1},
		{"no.shop.a.test", dns.TypeTXT, dns.RcodeNameError, nil, 0},
		{"unknown.a.test", dns.TypeA, dns.RcodeNameError, nil, 0},
		{"_mir-key.broken.a.test", dns.TypeTXT, dns.RcodeServerFailure, nil, 0},
		{"_mir-key.half.a.test", dns.TypeTXT, dns.RcodeRefused, nil, 0},
		{"half.a.test", dns.TypeA, dns.RcodeSuccess, nil, 1},
		{"none.a.test", dns.TypeA, dns.RcodeSuccess, nil, 0},
		{"outside.example", dns.TypeA, dns.RcodeNameError, nil, 0},
	} {
		for _, network := range []string{"udp", "tcp"} {
			answer, err := ask(t, n, network, c.name, c.kind)
			if err != nil {
				t.Fatalf("asking over %s for %s fails with %v, want an answer", network, c.name, err)
			}
			if answer.Rcode != c.rcode || c.count >= 0 && len(answer.Answer) != c.count || !slices.Equal(texts(answer), c.want) {
				t.Errorf("%s %s: got %v", network, c.name, answer)
			}
			if len(answer.Answer) > 0 && answer.Answer[0].Header().Ttl != 7 && c.name != "half.a.test" {
				t.Errorf("%s: TTL %d", c.name, answer.Answer[0].Header().Ttl)
			}
		}
	}
	if got := n.Queries("shop.a.test"); got.DNS != 4 || got.HTTPS != 0 {
		t.Errorf("counted %+v", got)
	}
	n.Remove("shop.a.test")
	if answer, err := ask(t, n, "udp", "_mir-key.shop.a.test", dns.TypeTXT); err != nil || answer.Rcode != dns.RcodeNameError {
		t.Errorf("a domain that was removed: %v, %v", answer, err)
	}
}

// A resolver repeats a datagram whose answer is late, which is not another look-up.
func TestARepeatedQuestionCountsOnce(t *testing.T) {
	n := start(t, "a.test")
	publish(t, n, "shop.a.test", testnet.Domain{})
	client := &dns.Client{Timeout: patience.Scale(10 * time.Second)}
	connection, err := client.DialContext(t.Context(), n.DNS().String())
	if err != nil {
		t.Fatal(err)
	}
	defer connection.Close()
	question := new(dns.Msg).SetQuestion("_mir-key.shop.a.test.", dns.TypeTXT)
	for _, question.Id = range []uint16{1, 1, 2, 1} {
		if _, _, err := client.ExchangeWithConnContext(t.Context(), question, connection); err != nil {
			t.Fatal(err)
		}
	}
	if got := n.Queries("shop.a.test"); got.DNS != 2 {
		t.Errorf("counted %+v, want 2 questions", got)
	}
}

func TestDNSFaults(t *testing.T) {
	n := start(t, "a.test")
	publish(t, n, "cut.a.test", testnet.Domain{Truncate: true, Keys: []testnet.Key{{Public: "AAA"}}})
	publish(t, n, "dead.a.test", testnet.Domain{DropDNS: true})
	publish(t, n, "slow.a.test", testnet.Domain{DNSDelay: time.Hour})
	if answer, err := ask(t, n, "udp", "_mir-key.cut.a.test", dns.TypeTXT); err != nil || !answer.Truncated || len(answer.Answer) > 0 {
		t.Errorf("over UDP: %v, %v", answer, err)
	}
	if answer, err := ask(t, n, "tcp", "_mir-key.cut.a.test", dns.TypeTXT); err != nil || answer.Truncated || len(answer.Answer) != 1 {
		t.Errorf("over TCP: %v, %v", answer, err)
	}
	for _, name := range []string{"_mir-key.dead.a.test", "slow.a.test"} {
		ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
		question := new(dns.Msg).SetQuestion(dns.Fqdn(name), dns.TypeTXT)
		if answer, _, err := new(dns.Client).ExchangeContext(ctx, question, n.DNS().String()); err == nil {
			t.Errorf("%s: answered %v", name, answer)
		}
		cancel()
	}
	if answer, err := ask(t, n, "udp", "dead.a.test", dns.TypeA); err != nil || len(answer.Answer) != 1 {
		t.Errorf("the address of a domain whose keys are not answered: %v, %v", answer, err)
	}
}

// A domain above can have records at a published domain's names, which then exist; so do the names
// between the suffix and a domain.
func TestDomainsBelowDomains(t *testing.T) {
	n := start(t, "a.test")
	publish(t, n, "up.a.test", testnet.Domain{Texts: map[string][]string{"_x.child.up.a.test": {"above"}}})
	publish(t, n, "child.up.a.test", testnet.Domain{Texts: map[string][]string{"_x.child.up.a.test": {"own"}}})
	publish(t, n, "deep.between.a.test", testnet.Domain{})
	if answer, err := ask(t, n, "udp", "_x.child.up.a.test", dns.TypeTXT); err != nil || !slices.Equal(texts(answer), []string{"own", "above"}) {
		t.Errorf("DNS answers %v, %v, want the records own and above", answer, err)
	}
	for name, want := range map[string]int{"between.a.test": dns.RcodeSuccess, "a.test": dns.RcodeSuccess, "_y.child.up.a.test": dns.RcodeNameError, "other.a.test": dns.RcodeNameError} {
		if answer, err := ask(t, n, "udp", name, dns.TypeTXT); err != nil || answer.Rcode != want || len(answer.Answer) > 0 {
			t.Errorf("%s: DNS answers %v, %v, want the code %d without records", name, answer, err, want)
		}
	}
}

func TestPublishRefuses(t *testing.T) {
	n := start(t, "a.test")
	for name, d := range map[string]testnet.Domain{
		"":         {},
		"b.a.test": {Records: []string{"x.example. TXT \"outside\""}},
		"c.a.test": {Records: []string{"_mir-key NONSENSE 1"}},
		"d.a.test": {Rcode: "SORRY"},
		"e.a.test": {RcodeOf: map[string]string{"_mir-key": "SORRY"}},
		"f.a.test": {Records: []string{"$INCLUDE /etc/passwd"}},
	} {
		if err := n.Publish(name, d); err == nil {
			t.Errorf("%q: published %+v", name, d)
		}
	}
}

func TestDocuments(t *testing.T) {
	n := start(t, "a.test")
	client := browser(t, n)
	publish(t, n, "shop.a.test", testnet.Domain{TTL: 9, Keys: []testnet.Key{{Public: "AAA", Fingerprint: "f", Expires: json.RawMessage("null")},
		{Public: "BBB", Channels: []string{testnet.DNS}}},
		Documents: map[string]testnet.Document{"/moved": {Status: 302, Location: "https://x.test:HTTPS_PORT/y", ContentType: "none"}, "//www/there": {Body: "www", DripEvery: time.Microsecond}}})
	answer, body, err := get(t, client, "https://shop.a.test/.well-known/mir.json")
	const want = `{"keys":[{"pub":"AAA","fingerprint":"f","alg":"Ed25519","expires":null}]}`
	if err != nil || body != want || answer.Header.Get("Content-Type") != "application/json" || answer.Header.Get("Cache-Control") != "max-age=9" {
		t.Errorf("the document: %v, %q, %v", answer, body, err)
	}
	if answer, _, err = get(t, client, "https://shop.a.test/moved"); err != nil || answer.StatusCode != http.StatusFound || len(answer.Header["Content-Type"]) > 0 ||
		!strings.HasSuffix(answer.Header.Get("Location"), netip.AddrPortFrom(n.HTTPS().Addr(), n.HTTPS().Port()).String()[len("127.0.0.1"):]+"/y") {
		t.Errorf("the redirect: %v, %v", answer, err)
	}
	if _, body, err = get(t, client, "https://www.shop.a.test/there"); err != nil || body != "www" {
		t.Errorf("below: %q, %v", body, err)
	}
	if answer, _, err = get(t, client, "https://www.shop.a.test/.well-known/mir.json"); err != nil || answer.StatusCode != http.StatusNotFound {
		t.Errorf("a name below has the domain's document: %v, %v", answer, err)
	}
	if got := n.Queries("shop.a.test"); got.HTTPS != 4 {
		t.Errorf("counted %+v", got)
	}
	publish(t, n, "close.a.test", testnet.Domain{Document: &testnet.Document{Close: true}})
	publish(t, n, "late.a.test", testnet.Domain{Document: &testnet.Document{Hang: true}})
	publish(t, n, "drip.a.test", testnet.Domain{Document: &testnet.Document{Body: "{}", DripEvery: time.Hour}})
	client.Timeout = 200 * time.Millisecond
	for _, host := range []string{"close", "late", "drip", "unknown"} {
		if answer, _, err = get(t, client, "https://"+host+".a.test/.well-known/mir.json"); err == nil {
			t.Errorf("%s: answered %v", host, answer)
		}
	}
}

func TestCertificates(t *testing.T) {
	n := start(t, "a.test")
	client := browser(t, n)
	for _, kind := range []string{"self-signed", "other-name", "expired"} {
		publish(t, n, kind+".a.test", testnet.Domain{Certificate: kind})
		_, _, err := get(t, client, "https://"+kind+".a.test/")
		if fault := new(tls.CertificateVerificationError); !errors.As(err, &fault) {
			t.Errorf("%s: the request gives %v, want a fault of the certificate", kind, err)
		}
	}
}

// A client that trusts the authority does so for the suite's own names alone.
func TestAuthorityIsLimitedToItsNames(t *testing.T) {
	n := start(t, "a.example")
	client := browser(t, n)
	for host, good := range map[string]bool{"shop.a.example": true, "www.shop.a.example": true, "shop.test": true, "a.example.com": false, "bank.example": false} {
		publish(t, n, host, testnet.Domain{})
		_, _, err := get(t, client, "https://"+host+"/")
		fault := new(tls.CertificateVerificationError)
		if refused := errors.As(err, &fault); refused == good || good && err != nil {
			t.Errorf("%s: the request gives %v, want success: %t", host, err, good)
		}
	}
}

// The number of delayed answers is limited, and other questions are answered meanwhile.
func TestDelayedAnswersAreLimited(t *testing.T) {
	n := start(t, "a.test")
	publish(t, n, "slow.a.test", testnet.Domain{DNSDelay: time.Hour})
	publish(t, n, "quick.a.test", testnet.Domain{})
	connection, err := new(net.Dialer).DialContext(t.Context(), "udp", n.DNS().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = connection.Close() })
	before := runtime.NumGoroutine()
	question, err := new(dns.Msg).SetQuestion("_mir-key.slow.a.test.", dns.TypeTXT).Pack()
	if err != nil {
		t.Fatal(err)
	}
	for i := range 4000 {
		if _, err := connection.Write(question); err != nil {
			t.Fatal(err)
		}
		if i%100 != 99 {
			continue
		}
		// its answer means that the questions before were read
		if answer, err := ask(t, n, "udp", "quick.a.test", dns.TypeA); err != nil || len(answer.Answer) != 1 {
			t.Fatalf("DNS answers %v, %v, want one address", answer, err)
		}
	}
	if more := runtime.NumGoroutine() - before; more > 1000 || more < 100 {
		t.Errorf("%d goroutines delay answers", more)
	}
}

func TestHandleAndPlain(t *testing.T) {
	n := start(t, "a.test")
	publish(t, n, "peer.a.test", testnet.Domain{})
	n.Handle("peer.a.test", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "here") }))
	if _, body, err := get(t, browser(t, n), "https://peer.a.test/log"); err != nil || body != "here" {
		t.Errorf("GET gives %q, %v, want the handler's body", body, err)
	}
	if _, body, err := get(t, browser(t, n), "http://peer.a.test/log"); err != nil || body != "here" {
		t.Errorf("in clear text: %q, %v", body, err)
	}
	if got := n.Queries("peer.a.test"); got.Plain != 1 || got.HTTPS != 1 {
		t.Errorf("counted %+v", got)
	}
	n.Handle("peer.a.test", nil)
	if answer, _, err := get(t, browser(t, n), "https://peer.a.test/log"); err != nil || answer.StatusCode != http.StatusNotFound {
		t.Errorf("GET gives %v, %v, want 404", answer, err)
	}
}
