package dnstest

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/miekg/dns"

	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
)

// NegativeTTL is the negative TTL in the zones' SOA records, in seconds.
const NegativeTTL = 120

// Zone is a zone of an authoritative server.
type Zone struct {
	Name    string // without trailing dot
	Records string // lines of a zone file; SOA and NS are added
	Sign    bool   // with ECDSAP256SHA256
	// NegativeTTL is in seconds. Zero means the constant [NegativeTTL].
	NegativeTTL int
	// Spoil changes the signed zone's text, so that signatures are not valid.
	Spoil func(string) string
}

// Bind is a running bind9.
type Bind struct {
	Port    int      // on 127.0.0.1, UDP and TCP
	Zones   []Zone   // as given
	Anchors []string // the signed zones' DNSKEY records, for a validator
}

// Address returns host:port.
func (b *Bind) Address() string { return fmt.Sprintf("127.0.0.1:%d", b.Port) }

// StartBind serves the zones with BIND's named, without recursion, until the test ends.
func StartBind(t testing.TB, zones ...Zone) *Bind {
	t.Helper()
	return startBind(t, "recursion no;", zones)
}

// StartResolver is StartBind for a server that also asks upstream, a port on 127.0.0.1, for all other
// names.
func StartResolver(t testing.TB, upstream uint16, zones ...Zone) *Bind {
	t.Helper()
	return startBind(t, fmt.Sprintf("recursion yes; forward only; forwarders { 127.0.0.1 port %d; };", upstream), zones)
}

// AddTXT adds a TXT record to a zone, as its owner does: by an update that the server takes (RFC 2136).
func (b *Bind) AddTXT(t testing.TB, zone, name, value string) {
	t.Helper()
	record, err := dns.NewRR(fmt.Sprintf("%s 60 IN TXT %q", dns.Fqdn(name), value))
	if err != nil {
		t.Fatal(err)
	}
	update := new(dns.Msg).SetUpdate(dns.Fqdn(zone))
	update.Insert([]dns.RR{record})
	b.apply(t, update)
}

// RemoveTXT removes all of a name's TXT records from a zone, by a dynamic update.
func (b *Bind) RemoveTXT(t testing.TB, zone, name string) {
	t.Helper()
	update := new(dns.Msg).SetUpdate(dns.Fqdn(zone))
	update.RemoveRRset([]dns.RR{&dns.TXT{Hdr: header(dns.Fqdn(name), dns.TypeTXT)}})
	b.apply(t, update)
}

func (b *Bind) apply(t testing.TB, update *dns.Msg) {
	t.Helper()
	answer, _, err := new(dns.Client).ExchangeContext(t.Context(), update, b.Address())
	if err != nil || answer.Rcode != dns.RcodeSuccess {
		t.Fatalf("the update %v got %v, %v, want success", update.Ns, answer, err)
	}
}

func startBind(t testing.TB, options string, zones []Zone) *Bind {
	t.Helper()
	named := serverProgram(t, "named")
	dir := t.TempDir()
	b := &Bind{Zones: zones}
	var conf strings.Builder
	for _, z := range zones {
		file := filepath.Join(dir, z.Name+".zone")
		negative := cmp.Or(z.NegativeTTL, NegativeTTL)
		text := fmt.Sprintf("$TTL 300\n@ %d IN SOA ns hostmaster 1 3600 600 86400 %d\n@ IN NS ns\nns IN A "+
			"127.0.0.1\n%s\n", negative, negative, z.Records)
		write(t, file, text)
		if z.Sign {
			b.Anchors = append(b.Anchors, sign(t, file, z))
		}
		fmt.Fprintf(&conf, "zone %q { type primary; file %q; check-names ignore; allow-update { 127.0.0.1; }; };\n",
			z.Name, file)
	}
	start(t, "all zones loaded", named, func() []string {
		b.Port = int(proctest.FreeAddress(t).Port())
		write(t, filepath.Join(dir, "named.conf"), fmt.Sprintf(`options {
	directory %q; pid-file none; session-keyfile none; lock-file none;
	listen-on port %d { 127.0.0.1; }; listen-on-v6 { none; };
	%s dnssec-validation no; notify no; minimal-responses yes; check-integrity no;
};
controls { };
%s`, dir, b.Port, options, conf.String()))
		return []string{"-g", "-n", "1", "-c", filepath.Join(dir, "named.conf")}
	})
	return b
}

// sign signs the zone file, and returns the zone's key.
func sign(t testing.TB, file string, z Zone) (anchor string) {
	t.Helper()
	keys := t.TempDir()
	name := run(t, testtier.Program(t, "dnssec-keygen"), "-q", "-K", keys, "-a", "ECDSAP256SHA256", "-f",
		"KSK", z.Name)
	run(t, testtier.Program(t, "dnssec-signzone"), "-q", "-S", "-z", "-O", "full", "-K", keys, "-d", keys,
		"-o", z.Name, "-f", file, file)
	if z.Spoil != nil {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		spoiled := z.Spoil(string(text))
		if spoiled == string(text) {
			t.Fatalf("the zone %s was not altered:\n%s", z.Name, text)
		}
		write(t, file, spoiled)
	}
	key, err := os.ReadFile(filepath.Join(keys, strings.TrimSpace(name)+".key"))
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(key)) {
		if !strings.HasPrefix(line, ";") {
			anchor = strings.TrimSpace(line)
		}
	}
	return anchor
}

func write(t testing.TB, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}
