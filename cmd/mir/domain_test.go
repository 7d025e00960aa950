package main

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mirnode/cluster"
	"mirnode/cmd/mir/command"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/internal/stage/testnet"
	"mirnode/protocol"
)

// names is a test network for `mir domain check`.
type names struct {
	t    *testing.T
	dir  string
	args []string // the flags that make the program use it
}

func newNames(t *testing.T) *names {
	t.Helper()
	dir := t.TempDir()
	served, err := cluster.StartNames(dir, time.Now, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := served.Close(); err != nil {
			t.Error(err)
		}
	})
	return &names{t: t, dir: dir, args: []string{"--resolver", "udp://" + served.DNS().String(), "--ca-file", served.CAFile(),
		"--allow-range", "127.0.0.0/9", "--well-known-port", fmt.Sprint(served.WellKnown().Port())}}
}

func (n *names) publish(domain string, change func(*cluster.Domain)) {
	n.t.Helper()
	err := cluster.UpdatePublished(n.dir, func(p *cluster.Published) error {
		change(p.Domain(domain))
		return nil
	})
	if err != nil {
		n.t.Fatal(err)
	}
}

// check runs `mir domain check` and returns its exit code and its output.
func (n *names) check(args ...string) (code int, output string) {
	var out bytes.Buffer
	code = command.Run(context.Background(), append(append([]string{"domain", "check"}, args...), n.args...), cli.Streams{In: strings.NewReader(""), Out: &out, Err: &out})
	return code, out.String()
}

func seededKey(n byte) ed25519.PrivateKey {
	return ed25519.NewKeyFromSeed(bytes.Repeat([]byte{n}, ed25519.SeedSize))
}

func publicOf(key ed25519.PrivateKey) ed25519.PublicKey { return key.Public().(ed25519.PublicKey) }

func everywhere(key ed25519.PrivateKey) cluster.Key {
	return cluster.Key{Public: protocol.EncodePublicKey(publicOf(key)), Channels: []protocol.Channel{protocol.DNS, protocol.WellKnown}}
}

func TestDomainCheckFindsWhatIsWrong(t *testing.T) {
	internet := newNames(t)
	key := seededKey(7)
	public := publicOf(key)
	text := protocol.EncodePublicKey(public)
	record := protocol.KeyRecord(public)
	spki, err := x509.MarshalPKIXPublicKey(public)
	if err != nil {
		t.Fatal(err)
	}
	pkcs8, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	identity := make([]byte, 32)
	identity[0] = 1
	right := `_mir-key TXT "%s"`
	fix := fmt.Sprintf("_mir-key.DOMAIN. 300 IN TXT %q", record)

	for i, test := range []struct {
		name   string
		record string // with %s for the value
		value  string
		want   []string
	}{
		{"nothing at all", "", "", []string{"no key was found", "mir key new", "mir key publish DOMAIN"}},
		{"at the bare domain", `@ TXT "%s"`, record, []string{"fail  there is a key at DOMAIN (the bare domain)", fix}},
		{"without the underscore", `mir-key TXT "%s"`, record, []string{"fail  there is a key at mir-key.DOMAIN", fix}},
		{"an underscore for the hyphen", `_mir_key TXT "%s"`, record, []string{"fail  there is a key at _mir_key.DOMAIN", fix}},
		{"the zone doubled", `_mir-key.DOMAIN TXT "%s"`, record, []string{"fail  there is a key at _mir-key.DOMAIN.DOMAIN", "by itself", fix}},
		{"quotes inside", right, `\"` + record + `\"`, []string{"quotes", fix}},
		{"no prefix", right, text, []string{"does not start with exactly mir-key=", fix}},
		{"another prefix", right, "MIR-KEY: " + text, []string{"does not start with exactly mir-key=", fix}},
		{"standard base64", right, "mir-key=" + base64.StdEncoding.EncodeToString(public), []string{"base64", fix}},
		{"padding", right, record + "=", []string{"padding", fix}},
		{"hexadecimal", right, "mir-key=" + hex.EncodeToString(public), []string{"hexadecimal", fix}},
		{"two keys in one", right, record + "," + protocol.KeyRecord(publicOf(seededKey(8))), []string{"several keys", fix}},
		{"DER", right, "mir-key=" + base64.StdEncoding.EncodeToString(spki), []string{"DER form", fix}},
		{"PEM", right, "-----BEGIN PUBLIC KEY-----" + base64.StdEncoding.EncodeToString(spki) + "-----END PUBLIC KEY-----", []string{"DER form", fix}},
		{"a small-order key", right, "mir-key=" + base64.RawURLEncoding.EncodeToString(identity), []string{"small order"}},
		{"the private key, 64 bytes", right, "mir-key=" + base64.RawURLEncoding.EncodeToString(key), []string{"reveals a PRIVATE KEY", "never sign"}},
		{"the private key, hex", right, "mir-key=" + hex.EncodeToString(key), []string{"reveals a PRIVATE KEY"}},
		{"the private key, DER", right, "mir-key=" + base64.StdEncoding.EncodeToString(pkcs8), []string{"reveals a PRIVATE KEY"}},
		{"the private key, PEM", right, string(bytes.ReplaceAll(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: pkcs8}), []byte("\n"), nil)), []string{"reveals a PRIVATE KEY"}},
		{"cut off", right, record[:len(record)-1], []string{"has 42 characters, and a key has 43: some were cut off", "fix: copy the whole record again", "mir key publish --format dns DOMAIN"}},
		{"garbled", right, "mir-key=?", []string{"is not a key: ", "fix: copy the whole record again"}},
		{"something else", right, "hello", []string{"warn  the TXT record \"hello\" has nothing to do with keys"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			domain := fmt.Sprintf("d%d.test", i)
			internet.publish(domain, func(d *cluster.Domain) {
				if test.record != "" {
					d.Records = []string{strings.ReplaceAll(fmt.Sprintf(test.record, test.value), "DOMAIN", domain)}
				}
			})
			code, output := internet.check(domain)
			if code != cli.ExitRejected {
				t.Errorf("exit code %d", code)
			}
			for _, want := range test.want {
				if want = strings.ReplaceAll(want, "DOMAIN", domain); !strings.Contains(output, want) {
					t.Errorf("lacks %q:\n%s", want, output)
				}
			}
			if strings.Contains(output, "fix: copy") && strings.Contains(output, "mir key new") {
				t.Errorf("speaks of a new key where the old one is good:\n%s", output)
			}
			if strings.Contains(output, "reveals a PRIVATE KEY") && strings.Contains(output, base64.RawURLEncoding.EncodeToString(key)) {
				t.Errorf("shows the private key once more:\n%s", output)
			}
		})
	}
}

func TestDomainCheckOfDocuments(t *testing.T) {
	internet := newNames(t)
	key := seededKey(7)
	public := publicOf(key)
	good := string(protocol.KeyDocument{Keys: []protocol.DomainKey{{Public: public, Fingerprint: protocol.Fingerprint(public)}}}.JSON())
	for i, test := range []struct {
		name     string
		document cluster.Document
		code     int
		want     string
	}{
		{"not JSON's type", cluster.Document{Status: 200, ContentType: "text/plain", Body: good}, 1, "with Content-Type: application/json"},
		{"cut off", cluster.Document{Status: 200, ContentType: "application/json", Body: good[:30]}, 3, "is cut off after 30 bytes; is the whole file there?"},
		{"a typing error", cluster.Document{Status: 200, ContentType: "application/json", Body: good + ","}, 1, "mir key publish --format well-known"},
		{"a redirect to plain HTTP", cluster.Document{Status: 302, ContentType: "text/plain", Location: "http://b.test/"}, 1, "only https"},
		{"another key's fingerprint", cluster.Document{Status: 200, ContentType: "application/json",
			Body: strings.ReplaceAll(good, protocol.Fingerprint(public), strings.Repeat("0", 64))}, 1, `"fingerprint": "` + protocol.Fingerprint(public)},
		{"hexadecimal", cluster.Document{Status: 200, ContentType: "application/json",
			Body: strings.ReplaceAll(good, protocol.EncodePublicKey(public), hex.EncodeToString(public))}, 1, `"pub": "` + protocol.EncodePublicKey(public)},
		{"the private key", cluster.Document{Status: 200, ContentType: "application/json",
			Body: strings.ReplaceAll(good, protocol.EncodePublicKey(public), base64.RawURLEncoding.EncodeToString(key))}, 1, "reveals a PRIVATE KEY"},
		{"a check for robots", cluster.Document{Status: 403, ContentType: "text/html", Body: "<p>"}, 3, "answer 404 if there is no document"},
		{"an outage", cluster.Document{Status: 503, ContentType: "text/plain"}, 3, "on the website, repair the web server"},
		{"a key that was cut off", cluster.Document{Status: 200, ContentType: "application/json",
			Body: strings.ReplaceAll(good, protocol.EncodePublicKey(public), protocol.EncodePublicKey(public)[1:])}, 1, "fix: copy the whole document again"},
	} {
		t.Run(test.name, func(t *testing.T) {
			domain := fmt.Sprintf("d%d.test", i)
			internet.publish(domain, func(d *cluster.Domain) { d.Document = &test.document })
			code, output := internet.check(domain)
			if code != test.code || !strings.Contains(output, test.want) {
				t.Errorf("exit code %d; lacks %q:\n%s", code, test.want, output)
			}
			if strings.Contains(output, "mir key new") != strings.Contains(output, "reveals a PRIVATE KEY") {
				t.Errorf("speaks of a new key where the old one is good:\n%s", output)
			}
		})
	}
}

func TestDomainCheckFindsServedKeys(t *testing.T) {
	internet, err := testnet.Start(testnet.Options{Suffix: "test"})
	if err != nil {
		t.Fatal(err)
	}
	defer internet.Close()
	caFile := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(caFile, internet.Authority().PEM(), 0o600); err != nil {
		t.Fatal(err)
	}
	checker := &names{t: t, args: []string{"--resolver", "udp://" + internet.DNS().String(), "--ca-file", caFile,
		"--allow-range", "127.0.0.0/9", "--well-known-port", fmt.Sprint(internet.HTTPS().Port())}}
	key := seededKey(7)
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	private := string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}))
	apiKey := "mir_" + strings.Repeat("z", 40)
	record := fmt.Sprintf("_mir-key TXT %q", protocol.KeyRecord(publicOf(key)))
	for i, test := range []struct {
		name, file, body string
		want             string // "" if the check must pass
	}{
		{"a domain's key", "key.pem", private, "/.mir/key.pem serves a private key"},
		{"an issuer's key", "issuer-key.pem", private, "/.mir/issuer-key.pem serves a private key"},
		{"a spare key", "spare.pem", private, "/.mir/spare.pem serves a private key"},
		{"an API key", "issuer-api-key", apiKey + "\n", "/.mir/issuer-api-key serves an API key"},
		{"a page for every path", "key.pem", "<pre>\n" + private + apiKey + "</pre>", ""},
		{"a public key", "key.pem", strings.ReplaceAll(private[:28], "PRIVATE", "PUBLIC") + "MCowBQYDK2VwAyEA", ""},
		{"a huge file", "key.pem", strings.Repeat("x", 4<<20), ""},
	} {
		domain := fmt.Sprintf("d%d.test", i)
		served := map[string]testnet.Document{
			"/.mir/" + test.file: {Body: test.body}, "/.well-known/mir.json": {Status: 404},
		}
		if err := internet.Publish(domain, testnet.Domain{TTL: 300, Records: []string{record}, Documents: served}); err != nil {
			t.Fatal(err)
		}
		for _, format := range []string{"--json=false", "--json"} {
			code, output := checker.check(domain, format)
			if (code == 0) != (test.want == "") || code > 1 || !strings.Contains(output, test.want) {
				t.Errorf("%s: got exit code %d, want the failure %q:\n%s", test.name, code, test.want, output)
			}
			if strings.Contains(output, private[28:70]) || strings.Contains(output, apiKey) {
				t.Errorf("%s: the output reveals the key:\n%s", test.name, output)
			}
		}
	}
}

// The first of these keys is still a valid key in lower case, and the second is not.
func TestDomainCheckOfChangedCapitals(t *testing.T) {
	internet := newNames(t)
	for i, key := range []string{
		"WmQxTGw2zAkhE7O5gUcT82DhEADybtkIDrxR9-rf9Zk", "Hx9dWgtpyokb901ojYlVyJsBguMpOMHVw_MDKDeiluI",
	} {
		domain, lower := fmt.Sprintf("d%d.test", i), strings.ToLower(key)
		internet.publish(domain, func(d *cluster.Domain) { d.Records = []string{`_mir-key TXT "mir-key=` + lower + `"`} })
		for fix, args := range map[string][]string{"copy the whole record again": nil, key: {"--key", key}} {
			code, output := internet.check(append([]string{domain}, args...)...)
			if code != 1 || !strings.Contains(output, "it has lost its capitals") || !strings.Contains(output, fix) {
				t.Errorf("exit code %d; want 1, the lost capitals and %q:\n%s", code, fix, output)
			}
			if strings.Count(output, lower[:40]) != 1 || strings.Contains(output, "1 key") {
				t.Errorf("counts or proposes a key that nobody holds:\n%s", output)
			}
		}
	}
}

func TestDomainCheckOfTimesAndKeys(t *testing.T) {
	internet := newNames(t)
	path := filepath.Join(t.TempDir(), "key.pem")
	if err := keyfile.Write(path, seededKey(7)); err != nil {
		t.Fatal(err)
	}
	at := func(d time.Duration) *time.Time { t := time.Now().Add(d); return &t }
	const day = 24 * time.Hour
	expiring := func(d time.Duration) func(*cluster.Domain) {
		return func(domain *cluster.Domain) {
			k := everywhere(seededKey(7))
			k.Expires = at(d)
			domain.SetKey(k)
		}
	}
	onlyIn := func(channel protocol.Channel) func(*cluster.Domain) {
		return func(d *cluster.Domain) {
			k := everywhere(seededKey(7))
			k.Channels = []protocol.Channel{channel}
			d.SetKey(k)
		}
	}
	for i, test := range []struct {
		name   string
		change func(*cluster.Domain)
		args   []string
		code   int
		want   []string
	}{
		{"a good one", func(d *cluster.Domain) { d.SetKey(everywhere(seededKey(7))) }, []string{"--key", path}, 0,
			[]string{"pass  your key is in DNS", "pass  your key is in the well-known document", ".test: pass\n"}},
		{"another's key", func(d *cluster.Domain) { d.SetKey(everywhere(seededKey(8))) }, []string{"--key", path}, 1,
			[]string{"fail  your key is not in DNS", "fail  your key is not in the well-known document",
				"fix: serve at https://d1.test/.well-known/mir.json, as application/json:", `"created": "20`}},
		{"in DNS alone", onlyIn(protocol.DNS), []string{"--key", path}, 0, []string{"pass  your key is in DNS", "DNS alone is enough", ".test: pass"}},
		{"in the document alone", onlyIn(protocol.WellKnown), nil, 0, []string{"warn  _mir-key.d", "fix: _mir-key.d"}},
		{"retired", func(d *cluster.Domain) { expiring(-10 * day)(d); d.SetKey(everywhere(seededKey(8))) }, nil, 0, []string{"was retired on"}},
		{"one's own key, retired", func(d *cluster.Domain) {
			k := everywhere(seededKey(7))
			k.Channels = []protocol.Channel{protocol.WellKnown}
			k.Expires = at(-10 * day)
			d.SetKey(k)
			d.SetKey(everywhere(seededKey(8)))
		}, []string{"--key", path}, 0, []string{"warn  your key has expired, so it belongs only in"}},
		{"all retired", expiring(-10 * day), nil, 1, []string{"every key has expired"}},
		{"long retired", expiring(-400 * day), nil, 1, []string{"over a year"}},
		{"soon over", expiring(10 * day), nil, 0, []string{"warn", "expires soon"}},
		{"an alias", func(d *cluster.Domain) {
			d.Records = []string{"_mir-key CNAME keys", `keys TXT "` + protocol.KeyRecord(publicOf(seededKey(7))) + `"`}
		}, nil, 0, []string{"an alias (CNAME)"}},
		{"an alias without the key", func(d *cluster.Domain) {
			onlyIn(protocol.WellKnown)(d)
			d.Records = []string{"_mir-key CNAME keys"}
		}, nil, 0, []string{"fix: keys.d", "no record beside a CNAME"}},
		{"a long life", func(d *cluster.Domain) {
			d.Records = []string{`_mir-key 604800 TXT "` + protocol.KeyRecord(publicOf(seededKey(7))) + `"`}
		}, nil, 0, []string{"the TTL of the TXT records is 168h0m0s"}},
		{"the seed as the key", func(d *cluster.Domain) {
			d.Records = []string{`_mir-key TXT "mir-key=` + base64.RawURLEncoding.EncodeToString(seededKey(7).Seed()) + `"`}
		}, []string{"--key", path}, 1, []string{"reveals a PRIVATE KEY"}},
		{"the fingerprint as the key", func(d *cluster.Domain) {
			d.Records = []string{`_mir-key TXT "mir-key=` + protocol.Fingerprint(publicOf(seededKey(7))) + `"`}
		}, []string{"--key", path}, 1, []string{"is not a key but the key's fingerprint", `"` + protocol.KeyRecord(publicOf(seededKey(7))) + `"`}},
		{"a server that fails, beside a good record", func(d *cluster.Domain) {
			onlyIn(protocol.DNS)(d)
			d.Document = &cluster.Document{Status: 503}
		}, []string{"--key", path}, 0, []string{"warn  https://", "503", "claims verify by DNS alone", "--wait 5m", ".test: warn"}},
		{"a page for every path, beside a good record", func(d *cluster.Domain) {
			onlyIn(protocol.DNS)(d)
			d.Document = &cluster.Document{Status: 200, ContentType: "text/html", Body: "<!doctype html>"}
		}, nil, 0, []string{"was not found: the server shows a web page instead", ".test: pass"}},
		{"a server that fails, beside another's record", func(d *cluster.Domain) {
			d.SetKey(everywhere(seededKey(8)))
			d.Document = &cluster.Document{Status: 503}
		}, []string{"--key", path}, 1, []string{"fail  https://", "your key is not in DNS"}},
		{"a private address", func(d *cluster.Domain) {
			onlyIn(protocol.DNS)(d)
			d.Addresses = []netip.Addr{netip.MustParseAddr("127.200.0.1")} // outside the allowed range
		}, nil, 1, []string{"--allow-range 10.0.0.0/8"}},
		{"a short life", func(d *cluster.Domain) {
			d.Records = []string{`_mir-key 1 TXT "` + protocol.KeyRecord(publicOf(seededKey(7))) + `"`}
		}, nil, 0, []string{"the TTL of the TXT records is 1s", "fix: _mir-key.d", " 300 IN TXT "}},
		{"a wildcard", func(d *cluster.Domain) {
			d.Records = []string{`* TXT "v=spf1 -all"`}
		}, nil, 1, []string{"has no TXT record of its own", "wildcard"}},
		{"a DNS that fails", func(d *cluster.Domain) { d.Rcode = "SERVFAIL" }, nil, 3, []string{"SERVFAIL", "fix: repair", ": unreachable"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			domain := fmt.Sprintf("d%d.test", i)
			internet.publish(domain, test.change)
			code, output := internet.check(append([]string{domain}, test.args...)...)
			if code != test.code {
				t.Errorf("exit code %d, want %d", code, test.code)
			}
			for _, want := range test.want {
				if !strings.Contains(output, want) {
					t.Errorf("lacks %q:\n%s", want, output)
				}
			}
		})
	}
}

// TestDomainCheckOfMissingDomains distinguishes a name that does not exist from one without keys.
func TestDomainCheckOfMissingDomains(t *testing.T) {
	internet := newNames(t)
	code, output := internet.check("nobody.test")
	if code != cli.ExitRejected || !strings.Contains(output, "the domain does not exist in DNS") || strings.Contains(output, "cluster env") {
		t.Errorf("exit code %d:\n%s", code, output)
	}
}

func TestDomainCheckJSON(t *testing.T) {
	internet := newNames(t)
	internet.publish("a.test", func(d *cluster.Domain) { d.SetKey(everywhere(seededKey(7))) })
	code, output := internet.check("a.test", "--json")
	var result struct {
		Result   string
		Findings []struct{ Channel, Level, Message string }
		Report   struct {
			Agreement string
			Findings  []any
			FetchedAt string
		}
	}
	if err := json.Unmarshal([]byte(output), &result); err != nil || code != 0 || result.Result != "pass" || len(result.Findings) == 0 || result.Report.Agreement != "agree" {
		t.Errorf("exit code %d, %v:\n%s", code, err, output)
	}
	if at := result.Report.FetchedAt; len(result.Report.Findings) > 0 || len(at) > len("2026-01-01T00:00:00.000Z") {
		t.Errorf("findings twice, or parts of milliseconds:\n%s", output)
	}
}

func TestDomainCheckMisuse(t *testing.T) {
	internet := newNames(t)
	if err := os.WriteFile(filepath.Join(internet.dir, "x.pem"), []byte("x"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, args := range [][]string{{}, {"a.test", "--key", "nope"}, {"a.test", "--key", filepath.Join(internet.dir, "x.pem")}, {"a.test", "--wait", "-1s"}, {"a.test", "--wait", "999h"}} {
		if code, output := internet.check(args...); code != cli.ExitMisuse {
			t.Errorf("%q: exit code %d: %s", args, code, output)
		}
	}
}

// TestDomainTextsAreHarmless publishes escape sequences wherever a domain can.
func TestDomainTextsAreHarmless(t *testing.T) {
	internet := newNames(t)
	// as a zone file writes ESC, CSI in UTF-8, RLO and a line break
	const escapes = `x\027[2J\194\155\049m\226\128\174\010ACCEPT`
	document := `{"keys":[{"pub":"x\u001b[2J\nACCEPT\u009b1m` + "\u202e" + `","fingerprint":"\u009b","alg":"\u001b[31m"},{"\u001b":1}]}`
	var output string
	for _, contentType := range []string{"application/json", "text/\u009b1m"} {
		internet.publish("bad.test", func(d *cluster.Domain) {
			d.Records = []string{`_mir-key TXT "mir-key=` + escapes + `"`, `_mir-key TXT "` + escapes + `"`, `@ TXT "mir-key=` + escapes + `"`}
			d.Document = &cluster.Document{Status: 200, ContentType: contentType, Body: document}
		})
		_, got := internet.check("bad.test")
		output += got
	}
	if !strings.Contains(output, "mir-key=x") || !strings.Contains(output, "text/") {
		t.Errorf("nothing of it was shown:\n%s", output)
	}
	for line := range strings.Lines(output) {
		if line = strings.TrimSuffix(line, "\n"); cli.Printable(line) != line || strings.HasPrefix(line, "ACCEPT") {
			t.Errorf("the command prints %q, want neither control characters nor a verdict", line)
		}
	}
}

func TestDomainCheckGivesEachKeyOneLine(t *testing.T) {
	internet := newNames(t)
	internet.publish("news.test", func(d *cluster.Domain) {
		d.SetKey(everywhere(seededKey(1)))
		for seed := byte(2); seed <= 3; seed++ {
			editors := everywhere(seededKey(seed))
			editors.Channels = []protocol.Channel{protocol.DNS}
			d.SetKey(editors)
		}
	})
	code, output := internet.check("news.test")
	if lines := strings.Count(output, "\n"); code != 0 || lines > 30 || !strings.HasSuffix(output, "news.test: pass\n") {
		t.Errorf("the check exits with %d after %d lines, want a pass within 30:\n%s", code, lines, output)
	}
	once := []string{"mir key compromised"}
	for seed := byte(1); seed <= 3; seed++ {
		once = append(once, protocol.Fingerprint(publicOf(seededKey(seed)))[:16])
	}
	for _, text := range once {
		if count := strings.Count(output, text); count != 1 {
			t.Errorf("the check says %q %d times, want once:\n%s", text, count, output)
		}
	}
}
