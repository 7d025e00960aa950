package issuers_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/protocol"
	"mirnode/store"
)

// deferredDomain is the domain whose sightings a chronicle's node lists in confirmations.
const deferredDomain = "deferred.test"

func (c *chronicle) deferSighting(_ context.Context, d protocol.DomainSightingDraft) (bool, error) {
	if d.Domain != deferredDomain {
		return false, nil
	}
	return true, c.confirm(ownDomain, d)
}

// confirm lets an observer's confirmation arrive, which lists a sighting.
func (c *chronicle) confirm(observer string, d protocol.DomainSightingDraft) error {
	signed, err := protocol.ConfirmationDraft{
		Log:    protocol.Origin{Domain: observer, Network: protocol.Development, Epoch: 1},
		Roster: time.Now(), SeenAt: time.Now(), Sightings: []protocol.DomainSightingDraft{d},
	}.Sign(nodeKey)
	if err == nil {
		c.set(func() {
			c.sightings = append(c.sightings, store.LoggedDeclaration{Declaration: signed, IngestedAt: time.Now()})
		})
		c.d.Learned(signed)
	}
	return err
}

func TestSightingsInConfirmations(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChronicle(t)
		start, old := time.Now(), draft("home.test", 1, deferredDomain)
		time.Sleep(400 * aDay) // before this node joined
		r := c.verify(old)
		seen := protocol.DomainSightingDraft{IssuerID: r.ID, Domain: r.Domain, Since: start, Until: start.Add(aDay)}
		for _, observer := range []string{"a.test", "b.test"} {
			if since := stateOf(t, c.d, r.ID).Since; since.Equal(start) {
				t.Errorf("before the word of %s, the issuer is already verified since %v", observer, since)
			}
			if err := c.confirm(observer, seen); err != nil {
				t.Fatal(err)
			}
		}
		if since := stateOf(t, c.d, r.ID).Since; !since.Equal(start) {
			t.Errorf("with a quorum of confirmations, the issuer is verified since %v, want %v", since, start)
		}

		time.Sleep(3 * aDay)
		c.removeTokens(r.Domain)
		c.log(withDomain(r, ""))
		own, _ := c.declarations(t.Context(), "", protocol.SightingTerm(ownDomain, r.ID), 0, 0)
		if len(own) != 2 || own[0].Kind() != protocol.KindConfirmation || own[1].Kind() != protocol.KindDomainSighting {
			t.Errorf("this node logged %+v, want a listed sighting, and one that older nodes can read at its end", own)
		}
	})
}
