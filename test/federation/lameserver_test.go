package federation_test

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/miekg/dns"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/dnstest"
	"mirnode/internal/testkit/testtier"
	"mirnode/internal/testkit/tlstest"
	"mirnode/protocol"
)

const lameDomain = "shop.example"

// lameZone is a zone, and a node that asks about it through a real unbound. Unbound would pick one of two
// name servers at random, so a single server plays the sound one and the lame one in turn.
type lameZone struct {
	desk
	records dnstest.Records
	isLame  atomic.Bool
	claims  int
}

func startLameZone(t *testing.T) *lameZone {
	z := new(lameZone)
	z.records.Set(lameDomain)
	settings := "stub-zone:\n  name: " + lameDomain + "\n"
	address := dnstest.Serve(t, dnstest.Distorted(z.records.Answer, func(m *dns.Msg) {
		m.Authoritative = true
		for _, soa := range m.Ns {
			soa.Header().Name = dns.Fqdn(lameDomain)
		}
		if z.isLame.Load() {
			dnstest.Emptying(lameDomain)(m)
		}
	}))
	settings += "  stub-addr: " + strings.Replace(address, ":", "@", 1) + "\n"
	settings += "server:\n  cache-max-ttl: 0\n  cache-max-negative-ttl: 0\n"
	parent := dnstest.StartBind(t, dnstest.Zone{Name: "example"})
	resolver := dnstest.StartUnboundWith(t, parent, tlstest.NewCA(t), settings)
	flags := []string{"--resolver=udp://" + resolver.Address()}
	for name := range strings.FieldsSeq("min-ttl max-ttl default-ttl negative-ttl failure-ttl refetch-age refetch-every") {
		flags = append(flags, "--discovery-"+name+"=1s")
	}
	z.desk = desk{startWorld(t, cluster.Options{Idle: []int{0}}), t.TempDir()}
	z.Must(z.SetFlags(0, flags...))
	z.restart(0)
	return z
}

// awaitStatus submits new claims until one gets a status. Those before it may get only the other status.
func (z *lameZone) awaitStatus(key ed25519.PrivateKey, want, meanwhile int) {
	z.t.Helper()
	z.Await(fmt.Sprint("a claim gets ", want), func(ctx context.Context) error {
		z.claims++
		draft := protocol.Draft{
			Type: "mir.account.created", Domain: lameDomain, Timestamp: time.Now().UTC().Format(time.RFC3339),
			Subject: protocol.Subject(lameDomain, fmt.Sprint(z.claims)),
		}
		claim, err := draft.Sign(key)
		z.Must(err)
		status := http.StatusCreated
		_, err = z.Client(0).SubmitClaim(ctx, claim.Raw())
		if refusal, ok := errors.AsType[*client.Error](err); ok {
			status = refusal.Status
		} else if err != nil {
			return err
		}
		if status == want {
			return nil
		}
		if status != meanwhile {
			z.t.Fatalf("a claim got %d (%v), want %d or %d", status, err, want, meanwhile)
		}
		return fmt.Errorf("it gets %d", status)
	})
}

func (z *lameZone) observations() string {
	answer, err := z.Client(0).Do(z.t.Context(), client.Request{Method: "GET", Path: "/domains/" + lameDomain + "/keys"})
	z.Must(err)
	return string(answer.Body)
}

func TestALameServerEndsNothingButARemovalDoes(t *testing.T) {
	testtier.Scenario(t)
	t.Parallel()
	z := startLameZone(t)
	public, key, _ := ed25519.GenerateKey(nil)
	leakedPublic, leaked, _ := ed25519.GenerateKey(nil)
	txt := func(value string) string { return `1 IN TXT "` + value + `"` }
	z.records.Set("_mir-key."+lameDomain, txt(protocol.KeyRecord(public)), txt(protocol.KeyRecord(leakedPublic)))
	z.assert(0)
	token := z.says(0, true, `mir-verify=\w+`, "issuer", "verify-domain", lameDomain)
	z.records.Set(protocol.VerifyLabel+lameDomain, txt(token))
	z.says(0, true, ": verified", "issuer", "verify-domain", lameDomain, "--wait", "1m")
	z.awaitStatus(key, 201, 503)
	z.Await("both keys are logged", func(context.Context) error {
		if logged := z.observations(); strings.Count(logged, `"gone":false`) < 2 {
			return errors.New(logged)
		}
		return nil
	})

	z.isLame.Store(true)
	z.awaitStatus(key, 503, 201)
	z.Must(z.Stop(0))
	z.restart(0)
	z.awaitStatus(key, 503, 201)
	z.says(0, false, "nothing was decided", "issuer", "verify-domain", lameDomain, "--check")
	revocation, err := protocol.NewKeyRevocation(lameDomain, protocol.Development, leaked)
	z.Must(err)
	_, err = z.Client(0).Declare(t.Context(), revocation)
	z.Must(err)
	z.awaitStatus(leaked, 400, 400)

	z.isLame.Store(false)
	z.awaitStatus(key, 201, 503)
	if logged := z.observations(); strings.Contains(logged, `"gone":true`) {
		t.Errorf("the observations are %s, want none of a key that is gone", logged)
	}

	z.isLame.Store(true)
	z.awaitStatus(key, 503, 201)
	z.records.Set("_mir-key." + lameDomain)
	z.isLame.Store(false)
	z.awaitStatus(key, 400, 503)
}
