package federation_test

import (
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
)

func TestMain(m *testing.M) {
	if os.Getenv(variantVariable) == "" {
		os.Exit(clustertest.Tests{M: m}.Run())
	}
	if err := runVariant(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(0)
}

// world is a cluster, and domains that sign claims.
type world struct {
	*clustertest.Cluster
	t       *testing.T
	signers []signer
	made    atomic.Int64 // claims
}

// signer is a domain that signs claims.
type signer struct {
	domain string
	key    ed25519.PrivateKey
}

// longKeys lets nodes keep the keys that they found for an hour, as on the internet. Else those of
// a cluster forget them after a second.
var longKeys = []string{"--discovery-max-ttl", "1h", "--discovery-default-ttl", "1h", "--discovery-min-ttl", "1h"}

// startWorld starts a cluster. o.Flags win over longKeys.
func startWorld(t *testing.T, o cluster.Options) *world {
	t.Helper()
	testtier.Scenario(t)
	return startQuickWorld(t, o)
}

// startQuickWorld starts a federation for one of the few tests here that are short enough for the first tier.
func startQuickWorld(t *testing.T, o cluster.Options) *world {
	t.Helper()
	flags := o.Flags
	o.Flags = func(i int) []string {
		if flags == nil {
			return longKeys
		}
		return append(slices.Clip(longKeys), flags(i)...)
	}
	w := &world{Cluster: clustertest.Start(t, o), t: t}
	for i := range 4 {
		w.signers = append(w.signers, w.newSigner(fmt.Sprintf("shop%d.example", i+1)))
	}
	return w
}

// playStep plays one step of a story, and ends the test if the step fails. A bubble cannot have subtests.
func playStep(t *testing.T, name string, play func()) {
	t.Helper()
	defer func() {
		if t.Failed() {
			t.Fatalf("FAIL step %q", name)
		}
	}()
	play()
}

// nextMillisecond waits until everything that has been logged has an earlier time, and returns the time.
// A log counts whole milliseconds, and a theft includes the one in which it begins.
func nextMillisecond() time.Time {
	time.Sleep(time.Millisecond)
	return time.Now()
}

// newSigner makes a domain with a key that it publishes.
func (w *world) newSigner(domain string) signer {
	w.t.Helper()
	public, key, err := ed25519.GenerateKey(nil)
	w.Must(err)
	w.Publish(domain, public)
	return signer{domain, key}
}

// claimOf makes a new claim of a domain.
func (w *world) claimOf(s signer) *protocol.Claim {
	w.t.Helper()
	n := w.made.Add(1)
	draft := protocol.Draft{
		Type: "mir.transaction.completed", Domain: s.domain, Subject: protocol.Subject(s.domain, fmt.Sprint(n%97)),
		Timestamp: time.Now().UTC().Truncate(time.Second).Add(-time.Duration(n) * time.Second).Format(time.RFC3339),
		Metadata:  json.RawMessage(fmt.Sprintf(`{"order":"o-%d"}`, n)),
	}
	claim, err := draft.Sign(s.key)
	w.Must(err)
	return claim
}

// claims makes n new claims, of all domains in turn.
func (w *world) claims(n int) []*protocol.Claim {
	w.t.Helper()
	all := make([]*protocol.Claim, n)
	for i := range all {
		all[i] = w.claimOf(w.signers[i%len(w.signers)])
	}
	return all
}

// kept is a claim that a node took, and the receipt in which it promises to keep it.
type kept struct {
	node    int
	claim   *protocol.Claim
	origin  string
	index   uint64
	receipt string
}

// submit sends claims to the i-th node, which must take each as new.
func (w *world) submit(i int, claims ...*protocol.Claim) []kept {
	w.t.Helper()
	documents := func(yield func([]byte) bool) {
		for _, claim := range claims {
			if !yield(claim.Raw()) {
				return
			}
		}
	}
	var all []kept
	for r, err := range w.Client(i).SubmitClaims(w.t.Context(), documents, client.SubmitOptions{}) {
		w.Must(err)
		if err := r.Err(); err != nil || r.Duplicate {
			w.t.Fatalf("%s did not take a claim as new: %+v %v", w.Node(i).Name, r.Kept, err)
		}
		all = append(all, kept{i, claims[r.Index], r.Origin, r.LogIndex, r.Receipt})
	}
	return all
}

// status returns the HTTP status of an error; 0 where no node answered.
func status(err error) int {
	if refusal, ok := errors.AsType[*client.Error](err); ok {
		return refusal.Status
	}
	return 0
}

// missingClaims returns an error for the first claim that the i-th node does not hold byte for
// byte, or that it has not verified in one of these ways.
func (w *world) missingClaims(ctx context.Context, i int, claims []*protocol.Claim, ways ...string) error {
	for _, claim := range claims {
		held, err := w.Client(i).Claim(ctx, claim.ID())
		switch {
		case err != nil:
			return fmt.Errorf("%s: %s: %w", w.Node(i).Name, claim.ID(), err)
		case string(held.Claim) != string(claim.Raw()):
			return fmt.Errorf("%s holds %s as %s", w.Node(i).Name, claim.Raw(), held.Claim)
		case !slices.Contains(ways, held.Verified.By):
			return fmt.Errorf("%s has verified %s by %q", w.Node(i).Name, claim.ID(), held.Verified.By)
		}
	}
	return nil
}

// awaitClaims waits until each of the nodes holds the claims, verified under keys that it found
// itself.
func (w *world) awaitClaims(nodes []int, claims ...*protocol.Claim) {
	w.t.Helper()
	for _, i := range nodes {
		w.Await("claims reach "+w.Node(i).Name, func(ctx context.Context) error {
			return w.missingClaims(ctx, i, claims, "discovery")
		})
	}
}

// peer returns what the i-th node reports of a peer.
func (w *world) peer(ctx context.Context, i int, domain string) (client.Peer, error) {
	all, err := w.Client(i).Peers(ctx)
	if err != nil {
		return client.Peer{}, err
	}
	at := slices.IndexFunc(all.Peers, func(p client.Peer) bool { return p.Domain == domain })
	if at < 0 {
		return client.Peer{}, fmt.Errorf("%s does not know %s", w.Node(i).Name, domain)
	}
	return all.Peers[at], nil
}

// restart starts the i-th node again and waits until it takes claims.
func (w *world) restart(i int) {
	w.t.Helper()
	w.Must(w.Start(w.t.Context(), i))
	w.AwaitReady(i)
}

// origin names the i-th node's log.
func (w *world) origin(i int) protocol.Origin {
	return protocol.Origin{Domain: w.Node(i).Domain, Network: protocol.Development, Epoch: 1}
}

// metrics reads the i-th node's metrics, by their series as they are written: name{label="value"}.
func (w *world) metrics(ctx context.Context, i int) (map[string]float64, error) {
	text, err := w.Operator(i).Metrics(ctx)
	values := make(map[string]float64)
	for line := range strings.Lines(string(text)) {
		var value float64
		at := strings.LastIndexByte(line, ' ')
		if at < 0 || line[0] == '#' {
			continue
		}
		if _, err := fmt.Sscan(line[at+1:], &value); err == nil {
			values[line[:at]] = value
		}
	}
	return values, err
}
