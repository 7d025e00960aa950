package feed

import (
	"encoding/hex"
	"errors"
	"iter"
	"math"
	"slices"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/internal/base/wait"
	"mirnode/internal/reading/position"
	"mirnode/protocol"
	"mirnode/store"
)

const (
	followRecords = 4_096 // in one transaction
	// followPause lets records gather, so that the feed's syncs take little from those of the store.
	followPause = 50 * time.Millisecond
	// saveEvery bounds the records without events that are read again after a restart.
	saveEvery   = 1 << 16
	retryPause  = 5 * time.Second
	expireEvery = time.Minute
)

// follow makes events of new records and forks, and deletes old events.
func (f *Feed) follow() {
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	var expired time.Time
	for f.ctx.Err() == nil {
		more := false
		err := f.change(func(c *change) (err error) {
			more, err = c.follow()
			return err
		})
		if err != nil {
			f.warn("the feed is held up", err)
			wait.For(f.ctx, retryPause)
		}
		if more || err != nil || !wait.For(f.ctx, followPause) {
			continue
		}
		select {
		case <-f.ctx.Done():
		case <-f.o.Store.Committed():
		case <-tick.C:
			f.warn("the feed cannot be brought up to date", f.change((*change).newForks))
			if now := f.o.Now(); now.Sub(expired).Abs() >= expireEvery {
				more, err := f.expire()
				if f.warn("old events are not deleted yet", err); !more {
					expired = now
				}
			}
		}
	}
}

// watchedKinds are the kinds of records that may concern a watched domain, although the store does not say so.
var watchedKinds = []protocol.Kind{
	protocol.KindAssertion, protocol.KindObservation, protocol.KindKeyCompromise, protocol.KindErasure,
	protocol.KindKeyRevocation,
}

// follow takes the next records, and reports whether more wait.
func (c *change) follow() (more bool, err error) {
	f := c.f
	records, last, err := f.o.Store.Follow(f.ctx, c.read, followRecords, func(kind protocol.Kind, domain []byte) bool {
		if own := slices.Contains(ownKinds, kind); own || len(f.watches) == 0 {
			return own
		}
		for range f.watching(strings.ToLower(string(domain))) {
			return true
		}
		return slices.Contains(watchedKinds, kind)
	})
	for i := 0; err == nil && i < len(records) && records[i].Seq <= last; i++ {
		r := &records[i]
		parsed, _ := protocol.ParseRecord(r.Kind, r.Raw) // it was parsed before
		c.noteSignature(parsed, r)
		switch of := parsed.(type) {
		case *protocol.Claim:
			c.claim(of)
		case *protocol.Observation:
			c.observation(of)
		case *protocol.Assertion:
			err = c.assertion(of, r.Seq)
		case *protocol.Issuer:
			if c.issuer(of) {
				last = r.Seq // later records were chosen for the domains before
			}
			err = c.keyChanges(of, r)
		case *protocol.Endorsement:
			c.endorsement(of, r.IngestedAt)
		case *protocol.Predecessor:
			c.predecessor(of, r.IngestedAt)
		case *protocol.DomainChange:
			c.signedChange(of)
		case *protocol.Revocation:
			err = c.revocation(of, r.Seq)
		case *protocol.DirectRevocation:
			err = c.revocation(&of.Revocation, r.Seq)
		case *protocol.Erasure:
			c.erasureNotice(of, r.IngestedAt)
		case *protocol.KeyCompromise:
			c.keyReported(of, r.IngestedAt)
			err = c.theft(of)
		case *protocol.KeyRevocation:
			c.domainKeyRevoked(of, r.IngestedAt)
		}
	}
	if err != nil {
		return false, err
	}
	behind := c.assessed < c.read
	c.save, c.read = last/saveEvery != c.read/saveEvery, last
	if !behind {
		c.assessed = last
	} else if more, err = c.catchUp(); err != nil {
		return false, err
	}
	return more || last < f.o.Store.Stats().LastSeq, c.assessTouched()
}

// watching yields the issuers that verified a domain, or one above it. The caller holds writing.
func (f *Feed) watching(domain string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for ; domain != ""; _, domain, _ = strings.Cut(domain, ".") {
			for _, issuer := range f.domains[domain] {
				if !yield(issuer) {
					return
				}
			}
		}
	}
}

func (c *change) claim(claim *protocol.Claim) {
	for issuer := range c.f.watching(claim.Host()) {
		data := client.FeedData{Domain: claim.Host(), Fingerprint: claim.KeyFingerprint, ClaimID: claim.ID()}
		describeClaim(&data, claim, c.watch(issuer).Domain)
		c.add(issuer, client.FeedClaim, c.noteClaim(issuer, claim), data)
	}
}

// describeClaim adds what an erasure removes. Somebody else may run a domain below the issuer's own.
func describeClaim(data *client.FeedData, claim *protocol.Claim, own string) {
	if data.Type = claim.Type; claim.Host() == own {
		data.Subject = claim.Subject
	}
}

// assertion tells the other issuers of this node that asserted something about the file before.
func (c *change) assertion(a *protocol.Assertion, seq uint64) error {
	f, p := c.f, &a.Payload
	concerned := map[string]string{} // an assertion of each issuer
	contradicted := map[string]bool{}
	note := func(s *store.AssertionState) {
		if issuer := string(s.Issuer); s.Seq < seq && issuer != p.IssuerID && c.watch(issuer).Sequence > 0 {
			concerned[issuer] = "assertion_" + hex.EncodeToString(s.IDHash[:])
			if s.Revocation == nil && position.Opposite(p.Type, protocol.AssertionType(s.Type)) {
				contradicted[issuer] = true
			}
			c.touched[p.Artifact] = true
		}
	}
	query := store.ArtifactQuery{
		Home: f.o.Node, Limit: store.MaxKeptOfHome, PerHome: store.MaxKeptOfHome, Scan: math.MaxInt,
		Damaged: func(uint64) {},
	}
	if _, err := f.o.Store.VisitArtifact(f.ctx, p.Artifact, query, note); err != nil {
		return err
	}
	if id, err := protocol.ParseAssertionID(p.Disputes); err == nil {
		if disputed, err := f.o.Store.Assertion(f.ctx, id); err == nil {
			note(&disputed)
		} else if !errors.Is(err, store.ErrNotFound) && !store.RecordDamaged(err) {
			return err
		}
	}
	for issuer, own := range concerned {
		typ := client.FeedAssertion
		if p.Disputes == own || p.Disputes == "" && p.Type == protocol.Dispute {
			typ = client.FeedDispute
		}
		c.add(issuer, typ, typ == client.FeedDispute || contradicted[issuer], client.FeedData{
			AssertionID: p.ID(), Type: string(p.Type), Issuer: p.IssuerID, Artifact: hex.EncodeToString(p.Artifact[:]),
			Yours: own,
		})
	}
	return nil
}

// newForks tells all issuers of each log that forked, once.
func (c *change) newForks() error {
	forks, err := c.f.o.Store.Forks(c.f.ctx)
	for i, fork := range forks {
		origin := fork.Proof.Origin
		if c.f.forks[origin] || i > 0 && forks[i-1].Proof.Origin == origin {
			continue
		}
		c.forks = append(c.forks, origin)
		for issuer := range c.f.watches {
			c.add(issuer, client.FeedFork, true, client.FeedData{Origin: origin, SeenBy: fork.FoundBy})
		}
	}
	return err
}

// Test adds a test event to an issuer's feed, and has its webhooks that failed tried again at once.
func (f *Feed) Test(issuer string) (event client.FeedEvent, err error) {
	f.retryHooks(issuer) // first, or a webhook that the event wakes would take this for a second try
	err = f.change(func(c *change) error {
		event = c.add(issuer, client.FeedTest, false, client.FeedData{})
		return nil
	})
	return event, err
}
