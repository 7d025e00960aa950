package federation_test

import (
	"strings"
	"testing"
	"time"

	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
)

func TestAListSaysThatItLacksUnverifiableClaims(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		d := desk{startWorld(t, cluster.Options{Nodes: 2}), t.TempDir()}
		closed, open := d.claimOf(d.newSigner("closed.test")), d.claimOf(d.newSigner("open.test"))
		d.Must(d.Stop(1))
		d.submit(0, closed, open)
		d.expire("closed.test")
		d.restart(1)
		d.awaitClaims([]int{1}, open)
		d.says(1, true, "Some claims may be left out", "claim", "list", "--domain", "closed.test")
		d.says(1, true, "Some claims may be left out", "claim", "list", "--subject", closed.Subject)
		if out, err := d.run(1, "claim", "list", "--domain", "open.test"); err != nil || strings.Contains(out, "left out") {
			t.Errorf("another domain's list is %q (%v), want no warning", out, err)
		}
		d.says(1, false, "Nobody has said anything", "lookup", strings.Repeat("ab", 32))
	})
}

func TestALoneNodeSaysWhatItHasSearched(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		d := desk{startWorld(t, cluster.Options{Nodes: 1}), t.TempDir()}
		d.says(0, false, `(?s)No statement about this.*follows no other`, "lookup", strings.Repeat("ab", 32))
	})
}

func TestAClaimSaysWhenItsKeyWasLastSeen(t *testing.T) {
	options := bubble.Seeded(t)
	options.Longest = 9 * 24 * time.Hour
	bubble.Run(t, options, func(t *testing.T, _ *bubble.Network) {
		d := desk{startWorld(t, cluster.Options{Nodes: 1}), t.TempDir()}
		bakery := d.newSigner("bakery.test")
		claim := d.claimOf(bakery)
		d.submit(0, claim)
		d.awaitObserved(bakery, false, time.Now)
		answerWith := func(rcode string) error {
			return cluster.UpdatePublished(d.State().Dir, func(p *cluster.Published) error {
				p.Domain(bakery.domain).Rcode = rcode
				return nil
			})
		}
		d.Must(d.Stop(0), answerWith("SERVFAIL"))
		time.Sleep(8 * 24 * time.Hour)
		d.restart(0)
		d.says(0, false, `(?s)Key status: Last seen on.*may\s+have\s+closed`, "claim", "get", "--verify", claim.ID())
		d.Must(answerWith(""))
		d.says(0, true, "Key status: Published", "claim", "get", "--verify", claim.ID())
	})
}
