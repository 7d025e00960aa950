package dnsclient_test

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"log/slog"
	"net"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/miekg/dns"

	"mirnode/discovery/internal/dnsclient"
	"mirnode/internal/base/patience"
	"mirnode/internal/testkit/dnstest"
)

// client returns a Client. Unless the options set time limits, they are long enough for a busy machine.
func client(t testing.TB, options dnsclient.Options) *dnsclient.Client {
	t.Helper()
	options.TryTimeout = cmp.Or(options.TryTimeout, patience.Scale(30*time.Second))
	options.Timeout = cmp.Or(options.Timeout, patience.Scale(30*time.Second))
	c, err := dnsclient.New(options)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func reply(query *dns.Msg, answers ...string) *dns.Msg {
	m := new(dns.Msg)
	m.SetReply(query)
	for _, text := range answers {
		rr, err := dns.NewRR(text)
		if err != nil {
			panic(err)
		}
		m.Answer = append(m.Answer, rr)
	}
	return m
}

const good = `x.example. 60 IN TXT "good"`

// TestOddServers queries servers with unusual and invalid answers. If want is "", an error is
// expected.
func TestOddServers(t *testing.T) {
	cases := map[string]struct {
		want    string
		says    string
		handler dnstest.Handler
	}{
		"wrong ID": {"", "no answer in time", func(q *dns.Msg, _ string) []byte {
			m := reply(q, good)
			m.Id++
			return dnstest.Pack(m)
		}},
		"wrong question": {"", "no answer in time", func(q *dns.Msg, _ string) []byte {
			m := reply(q, good)
			m.Question[0].Name = "y.example."
			return dnstest.Pack(m)
		}},
		"wrong question over TCP": {"", "does not match", func(q *dns.Msg, network string) []byte {
			m := reply(q, good)
			m.Truncated = network == "udp"
			if network == "tcp" {
				m.Question[0].Qtype = dns.TypeA
			}
			return dnstest.Pack(m)
		}},
		"question in another case": {"good", "", func(q *dns.Msg, _ string) []byte {
			m := reply(q, `X.EXAMPLE. 60 IN TXT "good"`)
			m.Question[0].Name = "X.eXample."
			return dnstest.Pack(m)
		}},
		"a query, not an answer": {"", "no answer in time", func(q *dns.Msg, _ string) []byte { return dnstest.Pack(q) }},
		"truncated for ever": {"", "even over TCP", func(q *dns.Msg, _ string) []byte {
			m := reply(q, good)
			m.Truncated = true
			return dnstest.Pack(m)
		}},
		"truncated in the middle of a record": {"good", "", func(q *dns.Msg, network string) []byte {
			m := reply(q, good)
			if network == "tcp" {
				return dnstest.Pack(m)
			}
			m.Truncated = true
			packed := dnstest.Pack(m)
			return packed[:len(packed)-3]
		}},
		"garbage":   {"", "no answer in time", func(q *dns.Msg, _ string) []byte { return []byte("no DNS at all, but long enough") }},
		"cut short": {"", "cannot be read", func(q *dns.Msg, _ string) []byte { p := dnstest.Pack(reply(q, good)); return p[:len(p)-3] }},
		"silent":    {"", "no answer in time", func(q *dns.Msg, _ string) []byte { return nil }},
		"NXDOMAIN with records": {"", "reports as missing", func(q *dns.Msg, _ string) []byte {
			m := reply(q, good)
			m.Rcode = dns.RcodeNameError
			return dnstest.Pack(m)
		}},
		"records of another name": {"", "gives no SOA", func(q *dns.Msg, _ string) []byte {
			return dnstest.Pack(reply(q, `y.example. 60 IN TXT "bad"`))
		}},
		"records of another class": {"", "gives no SOA", func(q *dns.Msg, _ string) []byte {
			return dnstest.Pack(reply(q, `x.example. 60 CH TXT "bad"`))
		}},
		"a referral": {"", "not a resolver", func(q *dns.Msg, _ string) []byte {
			m := reply(q)
			m.Ns = reply(q, "example. 60 IN NS ns.example.").Answer
			return dnstest.Pack(m)
		}},
		"two CNAMEs": {"", "several CNAME", func(q *dns.Msg, _ string) []byte {
			return dnstest.Pack(reply(q, "x.example. 60 IN CNAME a.example.", "x.example. 60 IN CNAME b.example."))
		}},
		"a CNAME loop over several answers": {"", "loops", func(q *dns.Msg, _ string) []byte {
			if q.Question[0].Name == "x.example." {
				return dnstest.Pack(reply(q, "x.example. 60 IN CNAME z.example."))
			}
			return dnstest.Pack(reply(q, "z.example. 60 IN CNAME X.example."))
		}},
		"a chain without end": {"", "longer than 8", func(q *dns.Msg, _ string) []byte {
			return dnstest.Pack(reply(q, q.Question[0].Name+" 60 IN CNAME a."+q.Question[0].Name))
		}},
		"a chain in steps": {"good", "", func(q *dns.Msg, _ string) []byte {
			if q.Question[0].Name == "x.example." {
				return dnstest.Pack(reply(q, "x.example. 60 IN CNAME z.example."))
			}
			return dnstest.Pack(reply(q, `z.example. 60 IN TXT "good"`))
		}},
		"EDNS is refused": {"good", "", func(q *dns.Msg, _ string) []byte {
			m := reply(q, good)
			if q.IsEdns0() != nil {
				m = reply(q)
				m.Rcode = dns.RcodeFormatError
			}
			return dnstest.Pack(m)
		}},
		"extended error": {"", "Prohibited: not for you?", func(q *dns.Msg, _ string) []byte {
			m := reply(q)
			m.Rcode = dns.RcodeRefused
			m.SetEdns0(1232, false)
			m.IsEdns0().Option = append(m.IsEdns0().Option, &dns.EDNS0_EDE{InfoCode: dns.ExtendedErrorCodeProhibited, ExtraText: "not for you\n"})
			return dnstest.Pack(m)
		}},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			resolver := "udp://" + dnstest.Serve(t, c.handler)
			options := dnsclient.Options{Resolvers: []string{resolver}}
			if c.says == "no answer in time" {
				options.TryTimeout = 300 * time.Millisecond
			}
			answer, err := client(t, options).TXT(t.Context(), "x.example")
			var fault *dnsclient.Error
			switch {
			case c.want == "" && (!errors.As(err, &fault) || !strings.Contains(err.Error(), c.says)):
				t.Errorf("got %+v, %v; want an error about %q", answer, err, c.says)
			case c.want == "absent" && (err != nil || len(answer.TXT) > 0):
				t.Errorf("got %+v, %v; want no records", answer, err)
			case c.want == "good" && (err != nil || !slices.Equal(answer.TXT, []string{"good"})):
				t.Errorf("got %+v, %v", answer, err)
			}
		})
	}
}

// TestQuestion checks the query that is sent.
func TestQuestion(t *testing.T) {
	questions := make(chan *dns.Msg, 1)
	resolver := dnstest.Serve(t, func(q *dns.Msg, _ string) []byte {
		select {
		case questions <- q:
		default: // the question was repeated
		}
		return dnstest.Pack(reply(q, good))
	})
	if _, err := client(t, dnsclient.Options{Resolvers: []string{resolver}}).TXT(t.Context(), "x.example"); err != nil {
		t.Fatal(err)
	}
	asked := <-questions
	if opt := asked.IsEdns0(); opt == nil || opt.UDPSize() != 1232 || opt.Do() || !asked.AuthenticatedData || !asked.RecursionDesired {
		t.Errorf("asked %v, want EDNS of 1232 without DO, with AD and RD", asked)
	}
}

func TestTTLWithTopBitIsZero(t *testing.T) {
	resolver := dnstest.Serve(t, func(q *dns.Msg, _ string) []byte {
		m := reply(q, good)
		m.Answer[0].Header().Ttl = 1 << 31
		return dnstest.Pack(m)
	})
	answer, err := client(t, dnsclient.Options{Resolvers: []string{resolver}}).TXT(t.Context(), "x.example")
	if err != nil || !answer.HasTTL || answer.TTL != 0 {
		t.Errorf("TXT() = %+v, %v, want a TTL of 0", answer, err)
	}
}

func TestOneFamilyFails(t *testing.T) {
	for name, c := range map[string]struct {
		fails, answers uint16
		record, want   string
	}{
		"IPv6 fails": {dns.TypeAAAA, dns.TypeA, "x.example. 60 IN A 192.0.2.1", "192.0.2.1"},
		"IPv4 fails": {dns.TypeA, dns.TypeAAAA, "x.example. 60 IN AAAA 2001:db8::1", "2001:db8::1"},
		"no address": {dns.TypeA, dns.TypeAAAA, "", ""},
		"none else":  {dns.TypeAAAA, dns.TypeA, "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			resolver := dnstest.Serve(t, func(q *dns.Msg, _ string) []byte {
				m := reply(q)
				if q.Question[0].Qtype == c.fails {
					m.Rcode = dns.RcodeServerFailure
				} else if c.record != "" {
					m = reply(q, c.record)
				}
				return dnstest.Pack(m)
			})
			answer, err := client(t, dnsclient.Options{Resolvers: []string{resolver}}).Addresses(t.Context(), "x.example", nil)
			if c.want == "" {
				if err == nil {
					t.Errorf("a negative answer for only one family became one for both: %+v", answer)
				}
				return
			}
			if err != nil || len(answer.Addresses) != 1 || answer.Addresses[0].String() != c.want {
				t.Errorf("the answer is %+v, %v, want only %s", answer, err, c.want)
			}
		})
	}
}

// TestUnansweredFamily has a server that answers only one of the two address queries.
func TestUnansweredFamily(t *testing.T) {
	for record, silent := range map[string]uint16{"x.example. 60 IN A 192.0.2.1": dns.TypeAAAA, "x.example. 60 IN AAAA 2001:db8::1": dns.TypeA} {
		resolver := dnstest.Serve(t, func(q *dns.Msg, _ string) []byte {
			if q.Question[0].Qtype == silent {
				return nil
			}
			return dnstest.Pack(reply(q, record))
		})
		c := client(t, dnsclient.Options{Resolvers: []string{resolver}, TryTimeout: time.Hour, Timeout: time.Hour})
		answer, err := c.Addresses(t.Context(), "x.example", func(found []netip.Addr) bool { return len(found) > 0 })
		if err != nil || len(answer.Addresses) != 1 || !answer.Partial {
			t.Errorf("%s: %+v, %v; want its address, and that the answer is partial", record, answer, err)
		}
	}
}

// TestLostDatagrams drops the first datagrams of each query.
func TestLostDatagrams(t *testing.T) {
	var sent atomic.Int32
	resolver := dnstest.Serve(t, func(q *dns.Msg, _ string) []byte {
		if sent.Add(1) < 3 {
			return nil
		}
		return dnstest.Pack(reply(q, good))
	})
	answer, err := client(t, dnsclient.Options{Resolvers: []string{resolver}}).TXT(t.Context(), "x.example")
	if err != nil || !slices.Equal(answer.TXT, []string{"good"}) {
		t.Errorf("TXT() = %+v, %v, want the record despite the lost datagrams", answer, err)
	}
}

// TestSystemResolvers reads different files resolv.conf.
func TestSystemResolvers(t *testing.T) {
	resolver := dnstest.Serve(t, func(q *dns.Msg, _ string) []byte {
		m := reply(q, good)
		m.AuthenticatedData = true
		return dnstest.Pack(m)
	})
	host, port, err := net.SplitHostPort(resolver)
	if err != nil {
		t.Fatal(err)
	}
	server := "nameserver [" + host + "]:" + port
	for name, c := range map[string]struct {
		file    string
		trusted bool   // to report DNSSEC validation
		warns   string // about a line
		err     string
	}{
		"as it is":             {file: "search example\noptions ndots:2\n" + server + "\n"},
		"edited on Windows":    {file: "\ufeff" + server + "\r\noptions trust-ad\r\n", trusted: true},
		"comments":             {file: "# nameserver x\n;nameserver x\n" + server + " # here\n"},
		"trust-ad first":       {file: "options edns0 trust-ad\n" + server, trusted: true},
		"a name":               {file: "nameserver dns.example\n" + server, warns: "dns.example"},
		"a bad port":           {file: "nameserver [::1]:x\n" + server, warns: "[::1]:x"},
		"nothing that serves":  {file: "nameserver dns.example\n", warns: "dns.example", err: "has no usable one"},
		"nothing":              {err: "has no usable one"},
		"a zone":               {file: server + "\nnameserver fe80::1%eth0\n"},
		"more than three":      {file: strings.Repeat(server+"\n", 9)},
		"a word without value": {file: "nameserver\n" + server},
	} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "resolv.conf")
			if err := os.WriteFile(path, []byte(c.file), 0o600); err != nil {
				t.Fatal(err)
			}
			var log bytes.Buffer
			var answer dnsclient.Answer
			system, err := dnsclient.New(dnsclient.Options{ResolvConf: path, Logger: slog.New(slog.NewTextHandler(&log, nil))})
			if err == nil {
				answer, err = system.TXT(t.Context(), "x.example")
			}
			if c.err == "" && (err != nil || len(answer.TXT) != 1 || answer.Authenticated != c.trusted || answer.TrustsAD != c.trusted) {
				t.Errorf("%+v, %v; want an answer, with a trusted AD bit: %v", answer, err, c.trusted)
			}
			if c.err != "" && (err == nil || !strings.Contains(err.Error(), c.err)) {
				t.Errorf("%v, want %q", err, c.err)
			}
			if warned := strings.Contains(log.String(), "WARN"); warned != (c.warns != "") || !strings.Contains(log.String(), c.warns) {
				t.Errorf("logged %q, want a warning about %q", log.String(), c.warns)
			}
		})
	}
}

func TestCancelEndsWaiting(t *testing.T) {
	asked := make(chan struct{}, 8)
	resolver := dnstest.Serve(t, func(*dns.Msg, string) []byte {
		asked <- struct{}{}
		return nil
	})
	for _, scheme := range []string{"udp://", "tcp://"} {
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error, 1)
		go func() {
			_, err := client(t, dnsclient.Options{Resolvers: []string{scheme + resolver}, TryTimeout: time.Hour, Timeout: time.Hour}).TXT(ctx, "x.example")
			done <- err
		}()
		<-asked
		cancel()
		if err := <-done; err == nil {
			t.Error("answered after cancel")
		}
	}
}

func TestResolverNotation(t *testing.T) {
	for _, good := range []string{"udp://127.0.0.1:53", "127.0.0.1", "127.0.0.1:5353", "::1", "udp://[::1]:53",
		"fe80::1%eth0", "[fe80::1%eth0]:53", "udp://[fe80::1%eth0]:53", "udp://[fe80::1%25eth0]:53", "[::1]:53", "tcp://192.0.2.1", "tls://192.0.2.1:853#dns.example", "tls://192.0.2.1"} {
		if _, err := dnsclient.New(dnsclient.Options{Resolvers: []string{good}}); err != nil {
			t.Errorf("New() with the resolver %s fails with %v, want no error", good, err)
		}
	}
	for _, bad := range []string{"", "dns.example", "udp://dns.example:53", "https://192.0.2.1", "udp://127.0.0.1:0", "udp://127.0.0.1:70000",
		"udp://127.0.0.1#name", "udp://user@127.0.0.1", "udp://127.0.0.1/path", "udp://127.0.0.1?x=1", "udp://", "::1:53:53:53:53:53:53:53:53:53"} {
		if _, err := dnsclient.New(dnsclient.Options{Resolvers: []string{bad}}); err == nil {
			t.Errorf("%q was accepted", bad)
		}
	}
	if _, err := dnsclient.New(dnsclient.Options{Resolvers: slices.Repeat([]string{"127.0.0.1"}, 9)}); err == nil {
		t.Error("9 resolvers were accepted")
	}
}

// FuzzAnswer sends arbitrary bytes as a server's answer, with the query's ID, and over TCP, where
// the client ignores no message.
func FuzzAnswer(f *testing.F) {
	query := new(dns.Msg).SetQuestion("x.example.", dns.TypeTXT)
	for _, m := range []*dns.Msg{
		reply(query, good), reply(query), reply(query, "x.example. 60 IN CNAME y.example.", `y.example. 9 IN TXT "a" "b\"\\\200"`),
		reply(query, "x.example. 60 IN CNAME x.example."),
	} {
		f.Add(dnstest.Pack(m)[2:])
	}
	bogus := reply(query)
	bogus.Rcode = dns.RcodeServerFailure
	bogus.SetEdns0(1232, false)
	bogus.IsEdns0().Option = append(bogus.IsEdns0().Option, &dns.EDNS0_EDE{InfoCode: 6, ExtraText: "bogus"})
	f.Add(dnstest.Pack(bogus)[2:])
	f.Fuzz(func(t *testing.T, message []byte) {
		answer, err := dnsclient.Read(query, append([]byte{byte(query.Id >> 8), byte(query.Id)}, message...))
		if err != nil {
			return
		}
		if len(answer.Chain) > dnsclient.MaxChain || answer.TTL < 0 || answer.TTL > (1<<31-1)*time.Second {
			t.Errorf("out of bounds: %+v", answer)
		}
		for _, text := range answer.TXT {
			if len(text) > len(message) {
				t.Errorf("a record is too long: %q", text)
			}
		}
		for _, note := range answer.Notes {
			if bytes.ContainsAny([]byte(note), "\n\x00\x1b") {
				t.Errorf("a note is not printable: %q", note)
			}
		}
	})
}

func TestTLSConnections(t *testing.T) {
	web := httptest.NewTLSServer(nil) // for its certificate
	web.Close()
	roots := x509.NewCertPool()
	roots.AddCert(web.Certificate())
	for answers, want := range map[int]int{1: 3, 100: 1} { // after which the server closes a connection
		listener, err := tls.Listen("tcp", "127.0.0.1:0", &tls.Config{Certificates: web.TLS.Certificates})
		if err != nil {
			t.Fatal(err)
		}
		from := make(chan string, 10)
		server := &dns.Server{Listener: listener, MaxTCPQueries: answers, Handler: dns.HandlerFunc(func(w dns.ResponseWriter, q *dns.Msg) {
			from <- w.RemoteAddr().String()
			_ = w.WriteMsg(reply(q, good))
		})}
		go func() { _ = server.ActivateAndServe() }()
		c, seen := client(t, dnsclient.Options{Resolvers: []string{"tls://" + listener.Addr().String()}, Roots: roots}), map[string]bool{}
		for range 3 {
			if _, err := c.TXT(t.Context(), "x.example"); err != nil {
				t.Fatal(err)
			}
			seen[<-from] = true
		}
		if _ = server.Shutdown(); len(seen) != want {
			t.Errorf("%d connections, want %d", len(seen), want)
		}
	}
}
