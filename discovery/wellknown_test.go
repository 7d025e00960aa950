package discovery_test

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/miekg/dns"

	"mirnode/discovery"
	"mirnode/internal/testkit/dnstest"
	"mirnode/internal/testkit/tlstest"
	"mirnode/protocol"
)

func discard() *log.Logger { return log.New(io.Discard, "", 0) }

// TestWellKnownStatuses checks the status for each kind of response.
func TestWellKnownStatuses(t *testing.T) {
	w := newFixture(t)
	key, stop := newKey(t), make(chan struct{})
	t.Cleanup(func() { close(stop) }) // before the web server stops: cleanups run in reverse order
	good := document(key)
	status := func(code int) http.HandlerFunc {
		return func(rw http.ResponseWriter, _ *http.Request) { rw.WriteHeader(code) }
	}
	typed := func(contentType, body string) http.HandlerFunc {
		return func(rw http.ResponseWriter, _ *http.Request) {
			rw.Header().Set("Content-Type", contentType)
			_, _ = io.WriteString(rw, body)
		}
	}
	redirect := func(format string, args ...any) http.HandlerFunc {
		return http.RedirectHandler(fmt.Sprintf(format, args...), http.StatusFound).ServeHTTP
	}
	encoded := func(encoding string, body []byte) http.HandlerFunc {
		return func(rw http.ResponseWriter, _ *http.Request) {
			rw.Header().Set("Content-Type", "application/json")
			rw.Header().Set("Content-Encoding", encoding)
			_, _ = rw.Write(body)
		}
	}
	closing := func(answer string) http.HandlerFunc { // ends the body by closing the connection, as in HTTP/1.0
		return func(rw http.ResponseWriter, _ *http.Request) {
			connection, _, err := http.NewResponseController(rw).Hijack()
			if err != nil {
				panic(err)
			}
			_, _ = io.WriteString(connection, answer)
			_ = connection.Close()
		}
	}
	w.publishDocument("target.example", key)
	w.web.handle("pages.example", typed("text/html; charset=utf-8", "<p>Who are you?"))
	w.Set("pages.example", "60 IN A 127.0.0.1")
	w.Set("no-address.example")
	at := func(host string) string { return fmt.Sprintf("https://%s:%d/.well-known/mir.json", host, w.web.port) }
	for i := range 5 {
		host := fmt.Sprintf("hop%d.example", i)
		w.Set(host, "60 IN A 127.0.0.1")
		w.web.handle(host, redirect("%s", at(fmt.Sprintf("hop%d.example", i+1))))
	}
	w.web.handle("hop4.example", serveJSON(good))

	cases := []struct {
		name    string
		handler http.HandlerFunc
		want    discovery.Status
		says    string
	}{
		{"good", serveJSON(good), discovery.StatusOK, "1 key"},
		{"type-with-parameter", typed("Application/JSON; charset=utf-8", good), discovery.StatusOK, "1 key"},
		{"unknown-members", serveJSON(strings.Replace(good, "{", `{"more":[{}],`, 1)), discovery.StatusOK, "1 key"},
		{"wrong-type", typed("text/html", good), discovery.StatusInvalid, "text/html"},
		{"no-type", func(rw http.ResponseWriter, _ *http.Request) {
			rw.Header()["Content-Type"] = nil
			_, _ = io.WriteString(rw, good)
		}, discovery.StatusInvalid, "Content-Type"},
		{"gzip", encoded("gzip", gzipped(t, good)), discovery.StatusOK, "1 key"},
		{"x-gzip", encoded("X-GZip", gzipped(t, good)), discovery.StatusOK, "1 key"},
		{"gzip-at-the-bound", encoded("gzip", gzipped(t, strings.Repeat(" ", discovery.MaxBody-len(good))+good)), discovery.StatusOK, "1 key"},
		{"gzip-bomb", encoded("gzip", gzipped(t, strings.Repeat(" ", 50<<20)+good)), discovery.StatusInvalid, "larger than 65536"},
		{"gzip-endless", encoded("gzip", bytes.Repeat(gzipped(t, ""), 5000)), discovery.StatusInvalid, "larger than 65536"},
		{"gzip-cut-short", encoded("gzip", gzipped(t, good)[:20]), discovery.StatusUnreachable, ""},
		{"gzip-in-name-alone", encoded("gzip", []byte(good)), discovery.StatusUnreachable, "cannot be decompressed"},
		{"identity", encoded("identity", []byte(good)), discovery.StatusOK, "1 key"},
		{"other-encoding", encoded("br", []byte("?")), discovery.StatusUnreachable, `"br"`},
		{"byte-order-mark", serveJSON("\ufeff" + good), discovery.StatusOK, "1 key"},
		{"utf-16", typed("application/json; charset=utf-16", "\xff\xfe{\x00"), discovery.StatusInvalid, "UTF-16 instead of UTF-8"},
		{"wrong-charset", typed("application/json; charset=iso-8859-1", good), discovery.StatusOK, "1 key"},
		{"not-json", serveJSON("<html>"), discovery.StatusInvalid, "cannot be read"},
		{"not-keys", serveJSON(`{"Keys":[]}`), discovery.StatusInvalid, "no array named keys"},
		{"empty", serveJSON(`{"keys":[]}`), discovery.StatusOK, "0 keys"},
		{"no-bytes", serveJSON(""), discovery.StatusUnreachable, "is empty"},
		{"no-bytes-no-type", typed("", ""), discovery.StatusUnreachable, "is empty"},
		{"no-bytes-html", typed("text/html", ""), discovery.StatusUnreachable, "is empty"},
		{"white-space-alone", serveJSON("\ufeff \r\n"), discovery.StatusUnreachable, "is empty"},
		{"gzip-of-nothing", encoded("gzip", nil), discovery.StatusUnreachable, "is empty"},
		{"cut-after-1", serveJSON(good[:1]), discovery.StatusUnreachable, "is cut off"},
		{"cut-after-30", serveJSON(good[:30]), discovery.StatusUnreachable, "is cut off after 30 bytes"},
		{"cut-before-the-last", serveJSON("\ufeff" + good[:strings.LastIndex(good, "}")]),
			discovery.StatusUnreachable, "is cut off"},
		{"cut-by-closing", closing("HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n\r\n" + good[:30]),
			discovery.StatusUnreachable, "is cut off"},
		{"cut-before-its-length", closing("HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: 300\r\n\r\n" + good[:30]),
			discovery.StatusUnreachable, "the server's answer is cut off"},
		{"broken-in-the-middle", serveJSON(`{"keys":[}`), discovery.StatusInvalid, "cannot be read"},
		{"status-404", status(404), discovery.StatusAbsent, "404"},
		{"status-410", status(410), discovery.StatusAbsent, "410"},
		{"status-400", status(400), discovery.StatusUnreachable, "400"},
		{"status-401", status(401), discovery.StatusUnreachable, "401"},
		{"status-403", status(403), discovery.StatusUnreachable, "answer 404 if there is no document"},
		{"status-405", status(405), discovery.StatusUnreachable, "405"},
		{"status-202", status(202), discovery.StatusUnreachable, "202"},
		{"status-408", status(408), discovery.StatusUnreachable, "408"},
		{"status-429", status(429), discovery.StatusUnreachable, "429"},
		{"status-500", status(500), discovery.StatusUnreachable, "500"},
		{"status-503", status(503), discovery.StatusUnreachable, "503"},
		{"status-204", status(204), discovery.StatusInvalid, "204"},
		{"status-304", status(304), discovery.StatusUnreachable, "304"},
		{"endless", func(rw http.ResponseWriter, _ *http.Request) {
			rw.Header().Set("Content-Type", "application/json")
			for {
				if _, err := rw.Write(make([]byte, 4096)); err != nil {
					return
				}
			}
		}, discovery.StatusInvalid, "larger than"},
		{"large-announced", serveJSON(strings.Repeat(" ", discovery.MaxBody) + good), discovery.StatusInvalid, "larger than"},
		{"exactly-at-the-bound", serveJSON(strings.Repeat(" ", discovery.MaxBody-len(good)) + good), discovery.StatusOK, "1 key"},
		{"large-headers", func(rw http.ResponseWriter, r *http.Request) {
			rw.Header().Set("X", strings.Repeat("x", 20<<10))
			serveJSON(good)(rw, r)
		}, discovery.StatusUnreachable, ""},
		{"slow-headers", func(_ http.ResponseWriter, r *http.Request) { wait(r, stop) }, discovery.StatusUnreachable, "in time"},
		{"slow-body", func(rw http.ResponseWriter, r *http.Request) {
			rw.Header().Set("Content-Type", "application/json")
			_, _ = io.WriteString(rw, "{")
			_ = http.NewResponseController(rw).Flush()
			wait(r, stop)
		}, discovery.StatusUnreachable, ""},
		{"hang-up", func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }, discovery.StatusUnreachable, ""},
		{"redirect", redirect("%s", at("target.example")), discovery.StatusOK, "1 key"},
		{"redirects-3", redirect("%s", at("hop2.example")), discovery.StatusOK, "1 key"},
		{"redirects-4", redirect("%s", at("hop1.example")), discovery.StatusInvalid, "more than 3 redirects"},
		{"redirect-to-itself", redirect("%s", at("redirect-to-itself.example")), discovery.StatusInvalid, "more than 3 redirects"},
		{"redirect-to-log-in", redirect("https://pages.example:%d/login?back=/", w.web.port), discovery.StatusUnreachable, "pages.example"},
		{"redirect-to-www", redirect("%s", at("pages.example")), discovery.StatusAbsent, "web page"},
		{"page-for-every-path", typed("text/html", "\n<!doctype html>"), discovery.StatusAbsent, "web page"},
		{"redirect-to-http", redirect("http://target.example:%d/", w.web.port), discovery.StatusInvalid, "only https://"},
		{"redirect-to-port", redirect("https://target.example:1/"), discovery.StatusInvalid, "port 1 is not allowed"},
		{"redirect-to-user", redirect("https://me@target.example:%d/", w.web.port), discovery.StatusInvalid, "user name"},
		{"redirect-to-nobody", redirect("%s", at("no-address.example")), discovery.StatusInvalid, "no address"},
		{"redirect-to-file", redirect("file:///etc/passwd"), discovery.StatusInvalid, "only https://"},
	}
	patient := w.discoverer(t, nil)
	hasty := w.discoverer(t, func(c *discovery.Config) { c.HTTPTimeout = 2 * time.Second })
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			d, domain := patient, c.name+".example"
			if strings.HasPrefix(c.name, "slow-") {
				d = hasty
			}
			w.Set(domain, "300 IN A 127.0.0.1")
			w.web.handle(domain, c.handler)
			report, err := d.Keys(t.Context(), domain)
			if err != nil {
				t.Fatal(err)
			}
			if got := report.WellKnown; got.Status != c.want || !strings.Contains(got.Detail, c.says) {
				t.Errorf("%s (%s), want %s (%s)", got.Status, got.Detail, c.want, c.says)
			}
			_, err = d.FindKey(t.Context(), domain, protocol.Fingerprint(newKey(t)))
			if want := map[bool]string{true: "unreachable", false: "KEY_NOT_FOUND"}[c.want == discovery.StatusUnreachable]; outcome(err) != want {
				t.Errorf("another key: %v, want %s", err, want)
			}
			var fault *discovery.WebServerError
			if says := "the server"; strings.HasPrefix(report.WellKnown.Detail, says) && c.want == discovery.StatusUnreachable &&
				(!errors.As(err, &fault) || !strings.HasPrefix(fault.Cause, says) || strings.Contains(fault.Cause, "://")) {
				t.Errorf("the cause %+v must not be published: %v", fault, err)
			}
		})
	}
}

func gzipped(t *testing.T, text string) []byte {
	t.Helper()
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	if _, err := io.WriteString(w, text); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return packed.Bytes()
}

// TestPageInsteadOfDocument replaces a document by a web page. Its keys stay valid until they
// expire, and until then other keys are not reported as missing. After that the page counts as a
// missing document.
func TestPageInsteadOfDocument(t *testing.T) {
	w := newFixture(t)
	key, other := newKey(t), newKey(t)
	w.publishDocument("shop.example", key)
	d := w.discoverer(t, nil)
	find := func(want, wantOther string) {
		t.Helper()
		_, err := d.FindKey(t.Context(), "shop.example", protocol.Fingerprint(key))
		_, otherErr := d.FindKey(t.Context(), "shop.example", protocol.Fingerprint(other))
		if outcome(err) != want || outcome(otherErr) != wantOther {
			t.Errorf("%v and %v, want %s and %s", err, otherErr, want, wantOther)
		}
	}
	find("found", "KEY_NOT_FOUND")
	w.web.handle("shop.example", func(rw http.ResponseWriter, _ *http.Request) {
		rw.Header().Set("Content-Type", "text/html")
		_, _ = io.WriteString(rw, "<p>Are you a robot?")
	})
	w.clock.Advance(time.Minute)
	find("found", "unreachable")
	find("found", "unreachable")
	w.clock.Advance(discovery.DefaultTTL)
	find("KEY_NOT_FOUND", "KEY_NOT_FOUND")
}

// wait blocks until the client disconnects or the test ends.
func wait(r *http.Request, stop chan struct{}) {
	select {
	case <-r.Context().Done():
	case <-stop:
	}
}

// TestLateAddress delays the answer for a domain's IPv6 address, and has no server at the IPv4
// address.
func TestLateAddress(t *testing.T) {
	w := newFixture(t)
	key := newKey(t)
	six := newWeb(t, w.ca, "[::1]:0")
	six.handle("shop.example", serveJSON(document(key)))
	w.Set("shop.example", "60 IN A 127.0.9.9", "60 IN AAAA ::1")
	var asked atomic.Int32
	resolver := dnstest.Serve(t, func(q *dns.Msg, network string) []byte {
		if q.Question[0].Qtype == dns.TypeAAAA && asked.Add(1) == 1 {
			return nil
		}
		return w.Answer(q, network)
	})
	d := w.discoverer(t, func(c *discovery.Config) { c.Resolvers, c.WellKnownPort = []string{resolver}, six.port })
	if _, err := d.FindKey(t.Context(), "shop.example", protocol.Fingerprint(key)); err != nil {
		t.Error(err)
	}
}

func TestCertificates(t *testing.T) {
	w := newFixture(t)
	key := newKey(t)
	other := tlstest.NewCA(t)
	cases := []struct {
		domain string
		ca     *tlstest.CA
		leaf   tlstest.Leaf
		want   discovery.Status
		says   string
	}{
		{"good.example", w.ca, tlstest.Leaf{Names: []string{"good.example"}}, discovery.StatusOK, "1 key"},
		{"wildcard.good.example", w.ca, tlstest.Leaf{Names: []string{"*.good.example"}}, discovery.StatusOK, "1 key"},
		{"expired.example", w.ca, tlstest.Leaf{Names: []string{"expired.example"}, Expired: true}, discovery.StatusUnreachable, "expired"},
		{"wrong.example", w.ca, tlstest.Leaf{Names: []string{"other.example"}}, discovery.StatusUnreachable, "another name"},
		{"self.example", w.ca, tlstest.Leaf{Names: []string{"self.example"}, SelfSigned: true}, discovery.StatusUnreachable, "unknown authority"},
		{"foreign.example", other, tlstest.Leaf{Names: []string{"foreign.example"}}, discovery.StatusUnreachable, "unknown authority"},
	}
	d := w.discoverer(t, nil)
	for _, c := range cases {
		w.publishDocument(c.domain, key)
		w.web.present(c.domain, c.ca.Issue(t, c.leaf))
		report, err := d.Keys(t.Context(), c.domain)
		if err != nil {
			t.Fatal(err)
		}
		if got := report.WellKnown; got.Status != c.want || !strings.Contains(got.Detail, c.says) {
			t.Errorf("%s: %s (%s), want %s (%s)", c.domain, got.Status, got.Detail, c.want, c.says)
		}
	}
}

// TestLifetimeOfDocument expects a warning for a document without a cache lifetime.
func TestLifetimeOfDocument(t *testing.T) {
	w := newFixture(t)
	key := newKey(t)
	d := w.discoverer(t, nil)
	in5Minutes := w.clock.Now().Add(5 * time.Minute).Format(http.TimeFormat)
	for _, c := range []struct{ domain, header, value string }{
		{"silent.example", "Vary", "Accept"},
		{"aged.example", "Cache-Control", "max-age=300"},
		{"ending.example", "Expires", in5Minutes},
	} {
		w.publishDocument(c.domain, key)
		w.web.handle(c.domain, func(rw http.ResponseWriter, r *http.Request) {
			rw.Header().Set("Date", w.clock.Now().Format(http.TimeFormat))
			rw.Header().Set(c.header, c.value)
			serveJSON(document(key))(rw, r)
		})
		report, err := d.Keys(t.Context(), c.domain)
		if err != nil {
			t.Fatal(err)
		}
		silent := c.header == "Vary"
		if reported(report, discovery.Warn, "has no max-age") != silent || (report.WellKnown.TTL == 5*time.Minute) == silent {
			t.Errorf("%s: kept for %v, %+v", c.domain, report.WellKnown.TTL, report.Findings)
		}
	}
}

func TestBadEntriesAreReported(t *testing.T) {
	w := newFixture(t)
	key, other := newKey(t), newKey(t)
	entry := func(pub, fingerprint string) string {
		return fmt.Sprintf(`{"pub":%q,"fingerprint":%q,"alg":"Ed25519","created":"2026-01-01T00:00:00Z","expires":null}`, pub, fingerprint)
	}
	good := entry(protocol.EncodePublicKey(key), protocol.Fingerprint(key))
	// of small order: anybody can make signatures
	identity := protocol.EncodePublicKey(append([]byte{1}, make([]byte, 31)...))
	w.Set("shop.example", "300 IN A 127.0.0.1")
	w.web.handle("shop.example", serveJSON(`{"keys":[`+strings.Join([]string{
		good, good, entry(protocol.EncodePublicKey(other), protocol.Fingerprint(key)), entry(identity, "00"), "17"}, ",")+`]}`))
	w.Set("_mir-key.shop.example", `60 IN TXT "mir-key=tooshort"`, `60 IN TXT "mir-key=`+identity+`"`, `60 IN TXT "MIR-KEY = x"`,
		`60 IN TXT "v=spf1 -all"`, `60 IN TXT "`+protocol.KeyRecord(key)+`"`, `61 IN TXT "mir-key=" "`+protocol.EncodePublicKey(key)+`"`)
	report, err := w.discoverer(t, nil).Keys(t.Context(), "SHOP.example")
	if err != nil {
		t.Fatal(err)
	}
	if len(report.Keys) != 1 || len(report.Keys[0].Channels) != 2 || report.Agreement != discovery.Agree {
		t.Errorf("keys %+v, agreement %s", report.Keys, report.Agreement)
	}
	if len(report.WellKnown.Problems) != 4 || len(report.DNS.Problems) != 4 {
		t.Errorf("problems %q and %q, want 4 and 4", report.WellKnown.Problems, report.DNS.Problems)
	}
	for _, says := range []string{"tooshort", "small order", "more than once", "fingerprint"} {
		if !reported(report, discovery.Fail, says) {
			t.Errorf("no finding about %q in %+v", says, report.Findings)
		}
	}
}

func reported(r *discovery.Report, level discovery.Level, says string) bool {
	for _, f := range r.Findings {
		if f.Level == level && strings.Contains(f.Message, says) {
			return true
		}
	}
	return false
}
