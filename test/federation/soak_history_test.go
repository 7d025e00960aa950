package federation_test

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	"golang.org/x/mod/sumdb/note"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/protocol"
	"mirnode/translog"
)

// soakEvents are the faults that happen to keys, homes and domains over the years, whatever the storage.
var soakEvents = []soakFault{
	{"a planned change of its key", (*soak).changeKey},
	{"its key and its disk are lost", (*soak).loseKeyAndDisk},
	{"its key is stolen", (*soak).stealNodeKey},
	{"a shop's key is stolen", (*soak).stealShopKey},
	{"a shop's domain is sold", (*soak).sellShop},
	{"one of its issuers moves away", (*soak).moveIssuer},
}

// fact returns an error unless the i-th node knows the outcome of an event.
type fact func(ctx context.Context, i int) error

// options returns the options of the round's cluster. Several nodes have an idle one beside them, which
// joins at the end.
func (s *soak) options() cluster.Options {
	if n := len(s.epochs); n > 1 {
		flags := func(i int) []string { return s.flags(min(i, n-1)) }
		return cluster.Options{Nodes: n + 1, Idle: []int{n}, Flags: flags}
	}
	return cluster.Options{Nodes: 1, Flags: s.flags}
}

// nameNodes returns the flag that names the first n nodes as peers. A node ignores its own name.
func nameNodes(n int) string {
	domains := make([]string, n)
	for i := range domains {
		domains[i] = fmt.Sprintf("node%d.test", i+1)
	}
	return "--peers-domains=" + strings.Join(domains, ",")
}

// establish waits until all nodes know a fact. They must still know it at the end of the round, unless a
// node is alone and may lose the only copy.
func (s *soak) establish(f fact) {
	s.t.Helper()
	s.awaitFacts(f)
	if len(s.epochs) > 1 {
		s.awaitMirrors()
		s.facts = append(s.facts, f)
	}
}

func (s *soak) awaitFacts(facts ...fact) {
	s.t.Helper()
	for _, i := range s.Running() {
		for _, f := range facts {
			s.Await(s.Node(i).Name+" knows what has happened", func(ctx context.Context) error { return f(ctx, i) })
		}
	}
}

// verifier returns the verifier of a log, whose node may have changed its key since.
func (s *soak) verifier(origin string) (note.Verifier, error) {
	if key, retired := s.retiredKeys[origin]; retired {
		return translog.NewVerifier(origin, key)
	}
	return s.world.verifier(origin)
}

// replaceKey stops the i-th node, lets something happen, and starts the node's next log under a new key.
// It returns the old key.
func (s *soak) replaceKey(i int, meanwhile func(old signer)) signer {
	s.t.Helper()
	s.revealDamage(i)
	s.awaitMirrors() // peers vouch only for what they hold
	old := s.nodeSigner(i)
	for origin := s.origin(i); origin.Epoch > 0; origin.Epoch-- {
		if s.retiredKeys[origin.String()] == nil {
			s.retiredKeys[origin.String()] = old.key.Public().(ed25519.PublicKey)
		}
	}
	s.awaitVouchers()
	s.loseKey(i)
	s.backups[i] = backup{} // it has the old key
	meanwhile(old)
	s.epochs[i]++
	s.nextLog(i, s.epochs[i], s.flags(i)...)
	return old
}

// awaitVouchers waits until each node holds the claims of the logs whose key is gone. One copy of such a
// log is no quorum, so it does not survive if two of the three nodes lose their data at the same time.
func (s *soak) awaitVouchers() {
	s.t.Helper()
	if len(s.epochs) == 1 {
		return
	}
	var claims []*protocol.Claim
	for _, p := range s.promises {
		if p.gone == "" && s.retiredKeys[p.origin] != nil {
			claims = append(claims, p.claim)
		}
	}
	for i := range s.epochs {
		s.Await(s.Node(i).Name+" holds the logs whose key is gone", func(ctx context.Context) error {
			return s.missingClaims(ctx, i, claims, "discovery", "quorum")
		})
	}
}

func (s *soak) changeKey(i int) *regexp.Regexp {
	// The old key is withdrawn before it is linked, and it may be only seconds old.
	s.awaitObservedAt(i, s.nodeSigner(i), false, time.Now)
	old := s.replaceKey(i, func(signer) {})
	s.link(i, old, s.nodeSigner(i), time.Now())
	return nil
}

func (s *soak) loseKeyAndDisk(i int) *regexp.Regexp {
	s.replaceKey(i, func(signer) { s.restore(i, "the key and the disk were lost") })
	return nil
}

// stealNodeKey revokes a node's key at a peer. All peers must drop the node until it has a new key.
func (s *soak) stealNodeKey(i int) *regexp.Regexp {
	// Peers refuse to revoke a key that is neither published nor in any log, and this one may be only seconds old.
	s.awaitObservedAt(i, s.nodeSigner(i), false, time.Now)
	s.replaceKey(i, func(stolen signer) {
		if len(s.epochs) == 1 {
			return
		}
		revocation, err := protocol.NewKeyRevocation(stolen.domain, protocol.Development, stolen.key)
		s.declare((i+1)%len(s.epochs), revocation, err)
		s.awaitFacts(func(ctx context.Context, other int) error {
			p, err := s.peer(ctx, other, stolen.domain)
			if err == nil && (p.Admitted || !strings.Contains(p.State, "revoked")) {
				err = fmt.Errorf("its peer is %s", asJSON(p))
			}
			return err
		})
	})
	return nil
}

// openShop makes a domain, and a claim that the i-th node has logged and whose key all nodes have seen.
func (s *soak) openShop(i int, domain string) (signer, *protocol.Claim) {
	s.t.Helper()
	shop := s.newSigner(domain)
	claim := s.claimOf(shop)
	s.awaitTaken(i, claim)
	s.awaitHeld(claim)
	s.awaitObserved(shop, false, time.Now)
	return shop, claim
}

// keyFact is the fact that a claim's key is as wanted.
func (s *soak) keyFact(claim *protocol.Claim, wanted func(*client.ClaimKey) bool) fact {
	return func(ctx context.Context, i int) error {
		held, err := s.Client(i).Claim(ctx, claim.ID())
		if err == nil && !wanted(held.Key) {
			err = fmt.Errorf("a claim of %s has the key %s", claim.Domain, asJSON(held.Key))
		}
		return err
	}
}

func (s *soak) stealShopKey(i int) *regexp.Regexp {
	stolen, honest := s.openShop(i, "robbed.example")
	s.replaceStolen(i, stolen, time.Now(), time.Now)
	s.establish(s.keyFact(honest, func(k *client.ClaimKey) bool {
		return k.Status == client.KeyRevoked && !k.CompromisedSince.IsZero() && !k.LoggedAfterEnd
	}))
	s.establish(func(ctx context.Context, i int) error {
		if _, err := s.Client(i).SubmitClaim(ctx, s.claimOf(stolen).Raw()); status(err) != http.StatusBadRequest {
			return fmt.Errorf("it answers the thief with %w", err)
		}
		return nil
	})
	return nil
}

func (s *soak) sellShop(i int) *regexp.Regexp {
	seller, sellers := s.openShop(i, "sold.example")
	s.expire(seller.domain)
	buyer := s.newSigner(seller.domain)
	draft := protocol.Draft{
		Type: sellers.Type, Domain: buyer.domain, Subject: sellers.Subject, Timestamp: "2020-01-01T00:00:00Z",
	}
	backdated, err := draft.Sign(buyer.key)
	s.Must(err)
	s.awaitTaken(i, backdated)
	s.awaitObserved(buyer, false, time.Now)
	s.establish(s.keyFact(sellers, func(k *client.ClaimKey) bool {
		return k.Status == client.KeyWithdrawn && !k.LoggedAfterEnd
	}))
	s.establish(s.keyFact(backdated, func(k *client.ClaimKey) bool {
		return k.PredatesKey && k.ContinuesSince.IsZero()
	}))
	return nil
}

func (s *soak) moveIssuer(i int) *regexp.Regexp {
	old := s.newPublisher(i, "The Post", "post.example", newIssuerKey("post"))
	s.moveAway(old, s.origin(i), (i+1)%len(s.epochs))
	return nil
}

// moveAway moves an issuer to a node without the help of its home, which has this log.
func (s *soak) moveAway(old *publisher, log protocol.Origin, to int) {
	s.t.Helper()
	if len(s.epochs) == 1 {
		return // there is nowhere to go
	}
	next := s.move(old, log, to, time.Now)
	s.establish(func(ctx context.Context, i int) error {
		r, err := s.Client(i).Issuer(ctx, old.id)
		if err == nil && (r.Issuer.Party() != next.id || r.Issuer.Verification == nil) {
			err = fmt.Errorf("the issuer that has moved is %s", asJSON(r.Issuer))
		}
		return err
	})
}

// closeAndJoin ends a round of several nodes: the last one closes, and its issuer moves. A new node that
// names only the others must then get all that was promised, and know all facts.
func (s *soak) closeAndJoin() {
	s.t.Helper()
	last, joining := len(s.epochs)-1, len(s.epochs)
	s.happened("%s closes, and %s joins", s.Node(last).Name, s.Node(joining).Name)
	old, log := s.newPublisher(last, "The Herald", "herald.example", newIssuerKey("herald")), s.origin(last)
	s.awaitMirrors()
	s.Must(s.Stop(last))
	s.expire(s.Node(last).Domain)
	s.epochs = s.epochs[:last]
	s.markStranded(last, func(p *promise) bool {
		return s.retiredKeys[p.origin] != nil || strings.HasPrefix(p.origin, log.Domain+"/")
	})
	s.moveAway(old, log, 0)

	s.Must(s.SetFlags(joining, slices.Concat(longKeys, s.storeFlags(joining), []string{nameNodes(last)})...))
	s.restart(joining)
	s.Await("the new node holds what was promised", func(ctx context.Context) error { return s.missing(ctx, joining) })
	s.awaitFacts(s.facts...)
}

// markStranded marks the claims that the nodes other than the i-th cannot pass on: their log has ended in the
// future, and too few copies have a checkpoint for them. docs/spec/federation.md states that limit. It applies
// only to the claims that need a quorum, because their log's key is gone.
func (s *soak) markStranded(i int, needsQuorum func(*promise) bool) {
	s.t.Helper()
	const quorum = 2
	copies := make(map[*promise]int)
	for other := range s.epochs {
		if other == i {
			continue
		}
		for p, isProven := range s.provenBy(other) {
			if isProven {
				copies[p]++
			}
		}
	}
	for _, p := range s.promises {
		if p.gone == "" && slices.Contains(s.futureLogs, p.origin) && needsQuorum(p) && copies[p] < quorum {
			p.gone = "its log has ended in the future, and no quorum has a checkpoint for it"
			s.t.Logf("entry %d of %s cannot be passed on", p.index, p.origin)
		}
	}
}
