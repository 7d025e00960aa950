package federation_test

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"mirnode/cluster"
	"mirnode/internal/testkit/dnstest"
	"mirnode/internal/testkit/testtier"
	"mirnode/internal/testkit/tlstest"
)

const wildcards = `www 3600 A 127.0.0.1
*.alias 3600 CNAME www
*.text 3600 TXT "v=spf1 -all"`

// startBehindUnbound starts a node that asks a real unbound about two zones whose negative TTL is
// half an hour, as at many DNS providers. Two subdomains of news.example have wildcards.
func startBehindUnbound(t *testing.T, settings string) (_ desk, provider *dnstest.Bind, resolver string) {
	testtier.Scenario(t)
	t.Parallel()
	provider = dnstest.StartBind(t,
		dnstest.Zone{Name: "news.example", NegativeTTL: 1800, Records: wildcards},
		dnstest.Zone{Name: "node.example", NegativeTTL: 1800})
	resolver = "udp://" + dnstest.StartUnboundWith(t, provider, tlstest.NewCA(t), settings).Address()
	w := startWorld(t, cluster.Options{Idle: []int{0}})
	w.Must(w.SetFlags(0, "--resolver="+resolver))
	w.restart(0)
	return desk{w, t.TempDir()}, provider, resolver
}

var keyRecord = regexp.MustCompile(`mir-key=[\w-]+`)

// setUp runs `mir setup` for node.example, and returns what it prints. The node never becomes live.
func (d desk) setUp(resolver string) string {
	// The cluster's variables are left out, because they name its own resolver.
	output, _ := program{dir: d.dir}.output(d.t.Context(),
		"setup", "--dir", "server", "--domain", "node.example", "--proxy", "--resolver", resolver)
	return output
}

func TestThePackagedResolverForgetsAMissingRecord(t *testing.T) {
	settings, err := os.ReadFile("../../configs/unbound.conf")
	if err != nil {
		t.Fatal(err)
	}
	d, provider, resolver := startBehindUnbound(t, string(settings))
	d.setUp(resolver)
	early := d.setUp(resolver)
	d.assert(0)
	token := d.says(0, true, `mir-verify=\w+`, "issuer", "verify-domain", "news.example")
	d.says(0, false, "within a minute", "issuer", "verify-domain", "news.example", "--check")

	provider.AddTXT(t, "node.example", "_mir-key.node.example", keyRecord.FindString(early))
	provider.AddTXT(t, "news.example", "_mir-verify.news.example", token)
	d.says(0, true, "news.example: verified", "issuer", "verify-domain", "news.example", "--wait", "1m")
	d.says(0, true, "(?s)already verified.*"+token, "issuer", "verify-domain", "news.example")
	d.Await("mir setup finds the key", func(context.Context) error {
		if output := d.setUp(resolver); !strings.Contains(output, "done: DNS has its key") {
			return fmt.Errorf("it prints:\n%s", output)
		}
		return nil
	})
}

func TestAnotherResolverIsNotAskedEarly(t *testing.T) {
	d, provider, resolver := startBehindUnbound(t, "")
	first := d.setUp(resolver)
	if !strings.Contains(first, "Now: it has not been checked yet") {
		t.Errorf("the first mir setup prints:\n%s\nwant it to say that it has not checked the key document", first)
	}
	provider.AddTXT(t, "node.example", "_mir-key.node.example", keyRecord.FindString(first))
	if output := d.setUp(resolver); !strings.Contains(output, "done: DNS has its key") {
		t.Fatalf("after the record was added, mir setup prints:\n%s\nwant it to find the key", output)
	}

	d.assert(0)
	d.says(0, true, "mir-verify=", "issuer", "verify-domain", "news.example")
	d.says(0, false, "for another 30 minutes", "issuer", "verify-domain", "news.example", "--check")
	d.says(0, true, "mir-verify=", "issuer", "verify-domain", "alias.news.example")
	d.says(0, false, "for another 60 minutes", "issuer", "verify-domain", "alias.news.example", "--check")
}

func TestAWildcardDoesNotHideANewRecord(t *testing.T) {
	settings, err := os.ReadFile("../../configs/unbound.conf")
	if err != nil {
		t.Fatal(err)
	}
	d, provider, _ := startBehindUnbound(t, string(settings))
	desks := map[string]desk{}
	for domain, finding := range map[string]string{"alias.news.example": "no TXT record", "text.news.example": "wildcard"} {
		own := desk{d.world, t.TempDir()}
		own.assert(0)
		token := own.says(0, true, `mir-verify=\w+`, "issuer", "verify-domain", domain)
		own.says(0, false, "(?s)"+finding+".*within a minute", "issuer", "verify-domain", domain, "--check")
		provider.AddTXT(t, "news.example", "_mir-verify."+domain, token)
		desks[domain] = own
	}
	for domain, own := range desks {
		own.says(0, true, domain+": verified", "issuer", "verify-domain", domain, "--wait", "1m")
	}
}
