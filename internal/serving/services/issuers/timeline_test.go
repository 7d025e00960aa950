package issuers_test

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/services/issuers"
	"mirnode/internal/serving/trust/anchors"
	"mirnode/protocol"
	"mirnode/store"
)

const aDay = 24 * time.Hour

// chronicle is a node whose store keeps all records of an issuer, in the order of their arrival.
type chronicle struct {
	*fakes
	t         *testing.T
	d         *issuers.Directory
	anchors   *anchors.Registry
	stop      func()
	arrivals  []*protocol.Issuer // by Seq; nil stands for an assertion
	received  map[*protocol.Issuer]time.Time
	lost      []string
	sightings []store.LoggedDeclaration // of all nodes
	warned    []string                  // "issuer ← domain"
	logClosed bool                      // the node's own log takes no entries
}

func newChronicle(t *testing.T) *chronicle {
	c := &chronicle{fakes: newFakes(), t: t, arrivals: make([]*protocol.Issuer, 1), stop: func() {}}
	c.received = map[*protocol.Issuer]time.Time{}
	c.restart()
	t.Cleanup(func() { c.stop() })
	return c
}

// shutDown stops the directory once it is idle. Until the next restart, a test may change its saved state.
func (c *chronicle) shutDown() {
	synctest.Wait()
	c.stop()
}

func (c *chronicle) restart() {
	c.shutDown()
	var err error
	if c.anchors, err = anchors.New(anchors.Options{Home: ownDomain, Now: time.Now}); err != nil {
		c.t.Fatal(err)
	}
	d, err := issuers.New(issuers.Options{
		Store: c, DNS: c, Keys: c, Home: ownDomain, Anchors: c.anchors,
		Attestations: &issuers.Attestations{
			Log: c.logSighting, Read: c.declarations, Defer: c.deferSighting,
			Observers: func() []string {
				return []string{"a.test", "www.a.test", "b.test", "a.github.io", "b.github.io", ownDomain}
			},
		},
		Lost: func(id string) { c.set(func() { c.lost = append(c.lost, id) }) },
		Namesake: func(id string, later client.Namesake) {
			c.set(func() { c.warned = append(c.warned, c.records[id].Domain+" ← "+later.Domain) })
		},
	})
	if err != nil {
		c.t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(c.t.Context())
	var running sync.WaitGroup
	c.d, c.stop = d, func() { cancel(); running.Wait() }
	running.Go(func() { _ = d.Run(ctx) }) // it always returns nil
}

func (c *chronicle) VisitIssuerRecords(
	_ context.Context, id string, limit int, visit func(*protocol.Issuer, uint64),
) (more bool, err error) {
	var arrivals []*protocol.Issuer
	c.set(func() { arrivals = c.arrivals })
	for seq, r := range slices.Backward(arrivals) {
		if r != nil && r.ID == id {
			if limit--; limit < 0 {
				return true, nil
			}
			visit(r, uint64(seq))
		}
	}
	return false, nil
}

// attest lets an observer's sighting arrive.
func (c *chronicle) attest(observer string, d protocol.DomainSightingDraft) error {
	d.Observer, d.Network, d.Issued = observer, protocol.Development, time.Now()
	sighting, err := d.Sign(nodeKey)
	if err == nil {
		c.set(func() {
			c.sightings = append(c.sightings, store.LoggedDeclaration{Declaration: sighting, IngestedAt: time.Now()})
		})
		c.d.Learned(sighting)
	}
	return err
}

func (c *chronicle) declarations(
	_ context.Context, _ protocol.Kind, term string, _ uint64, _ int,
) (found []store.LoggedDeclaration, err error) {
	c.set(func() {
		found = slices.DeleteFunc(slices.Clone(c.sightings), func(d store.LoggedDeclaration) bool {
			return !slices.Contains(d.Terms(), term)
		})
	})
	return found, nil
}

// log lets a record arrive, and a minute pass.
func (c *chronicle) log(d protocol.IssuerDraft) *protocol.Issuer {
	r := c.store(d)
	c.d.Learned(r)
	time.Sleep(time.Minute)
	synctest.Wait()
	return r
}

func (c *chronicle) store(d protocol.IssuerDraft) *protocol.Issuer {
	r := c.add(c.t, d)
	c.set(func() {
		c.arrivals = append(c.arrivals, r)
		c.received[r] = time.Now()
		c.seqs[r.ID] = uint64(len(c.arrivals) - 1)
	})
	return r
}

// verify adds a draft's token to those of its domain, and logs the record.
func (c *chronicle) verify(d protocol.IssuerDraft) *protocol.Issuer {
	c.addToken(d)
	return c.log(d)
}

func (c *chronicle) addToken(d protocol.IssuerDraft) {
	name := protocol.VerifyLabel + d.Domain
	token := protocol.DomainToken(protocol.IssuerID(d.Home, d.Nonce), d.Domain, d.DomainNonce)
	c.set(func() { c.txt[name] = append(c.txt[name], token) })
}

func (c *chronicle) removeTokens(domain string) {
	c.set(func() { delete(c.txt, protocol.VerifyLabel+domain) })
}

// assertion lets an assertion arrive that its home dates to the given time.
func (c *chronicle) assertion(at time.Time) issuers.Logged {
	c.set(func() { c.arrivals = append(c.arrivals, nil) })
	logged := issuers.Logged{Seq: uint64(len(c.arrivals) - 1), At: at, SeenAt: time.Now()}
	time.Sleep(time.Second)
	return logged
}

// want checks what answers state about an assertion's domain; "" stands for nothing.
func (c *chronicle) want(r *protocol.Issuer, l issuers.Logged, want string) {
	c.t.Helper()
	s, got := stateAfterCheck(c.t, c.d, r.ID), ""
	if d := s.DomainWhenLogged(l); d != nil {
		if got = d.Domain + " " + d.Change; d.Unconfirmed {
			got += " unconfirmed"
		}
		if held := s.HeldAt(l); held.Domain != d.Domain || held.Confirmed != (d.Domain != "" && !d.Unconfirmed) {
			c.t.Errorf("HeldAt gives %+v, and DomainWhenLogged %+v", held, d)
		}
	}
	if got != want {
		c.t.Errorf("the domain when logged is %q, want %q", got, want)
	}
}

// withDomain returns the next record of an issuer, verified by a domain or by none.
func withDomain(r *protocol.Issuer, domain string) protocol.IssuerDraft {
	d := r.Draft()
	d.Sequence, d.Issued = d.Sequence+1, time.Now()
	d.Status, d.VerifiedBy, d.VerifiedAt = protocol.IssuerVerified, protocol.ByDomain, d.Issued
	d.Domain, d.DomainNonce = domain, nonce(int(d.Sequence))
	if domain == "" {
		d.Status, d.VerifiedBy, d.VerifiedAt, d.DomainNonce = protocol.IssuerUnverified, "", time.Time{}, ""
	}
	return d
}

func unverified(home string, n int) protocol.IssuerDraft {
	d := draft(home, n, "")
	d.Status, d.VerifiedBy, d.VerifiedAt, d.DomainNonce = protocol.IssuerUnverified, "", time.Time{}, ""
	return d
}

func TestANewDomainRelabelsNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChronicle(t)
		r := c.log(unverified("home.test", 1))
		before := c.assertion(time.Now())
		r = c.verify(withDomain(r, "cheap.test"))
		cheap := c.assertion(time.Now())
		c.want(r, before, " added")
		c.want(r, cheap, "")

		backdated := withDomain(r, "herald.test")
		backdated.Issued, backdated.VerifiedAt = r.Issued, r.Issued
		r = c.verify(backdated)
		c.removeTokens("cheap.test")
		c.restart()
		c.want(r, cheap, "cheap.test replaced")
		c.want(r, c.assertion(time.Now()), "")

		renamed := r.Draft() // more records than are read
		for range 300 {
			renamed.Sequence, renamed.Issued = renamed.Sequence+1, time.Now()
			c.store(renamed)
		}
		c.restart()
		c.want(r, before, " added")
	})
}

func TestOldAssertionsKeepTheirDomain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChronicle(t)
		r := c.verify(draft("home.test", 1, "herald.test"))
		genuine := c.assertion(time.Now())
		c.removeTokens("herald.test")
		time.Sleep(2 * aDay)
		c.restart()
		c.want(r, genuine, "herald.test lapsed") // although the home still names the domain
		backdated := c.assertion(genuine.At)
		if s := stateOf(t, c.d, r.ID); s.Verified || s.HeldAt(backdated).Confirmed {
			t.Error("the domain counts for what arrived after its token had gone")
		}
		r = c.log(withDomain(r, ""))
		c.want(r, genuine, "herald.test lapsed")
		c.want(r, backdated, "herald.test lapsed unconfirmed")
		c.want(r, c.assertion(time.Now()), "")

		renamed := r.Draft() // more records than are read
		for range 300 {
			renamed.Sequence++
			c.store(renamed)
		}
		c.restart()
		c.want(r, genuine, "herald.test lapsed")
	})
}

func TestAHomeCannotClaimADomainForThePast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChronicle(t)
		liar := c.log(draft("evil.test", 1, "herald.test"))
		forged := c.assertion(time.Now())
		liar = c.verify(withDomain(liar, "cheap.test"))
		c.want(liar, forged, "herald.test replaced unconfirmed")

		patient := draft("evil.test", 2, "expiring.test")
		r := c.log(patient)
		early := c.assertion(time.Now())
		time.Sleep(10 * aDay)
		c.addToken(patient) // it has bought the domain at last
		time.Sleep(2 * aDay)
		c.want(r, early, "expiring.test added unconfirmed")
		c.want(r, c.assertion(time.Now()), "")
	})
}

func TestALateNodeConfirmsWhatDNSStillShows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChronicle(t)
		first := draft("home.test", 1, "old.test")
		c.addToken(first)
		r := c.store(first)
		old := c.assertion(time.Now())
		second := withDomain(r, "new.test")
		c.addToken(second)
		r = c.store(second)
		time.Sleep(30 * aDay) // the directory has not heard of either record
		c.want(r, old, "old.test replaced")
		time.Sleep(3 * aDay)
		if asked := c.count(protocol.VerifyLabel + "old.test"); asked != 1 {
			t.Errorf("the earlier domain was asked %d times, want once", asked)
		}
	})
}

func TestALateNodeBelievesAQuorumOfNamedPeers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChronicle(t)
		start := time.Now()
		lapsed, lasting := draft("home.test", 1, "lapsed.test"), draft("home.test", 2, "herald.test")
		time.Sleep(400 * aDay) // before this node joined
		attest := func(r *protocol.Issuer, since time.Time, observers ...string) {
			for _, observer := range observers {
				seen := protocol.DomainSightingDraft{
					IssuerID: r.ID, Domain: r.Domain, Since: since, Until: start.Add(100 * aDay),
				}
				if err := c.attest(observer, seen); err != nil {
					t.Fatal(err)
				}
			}
		}
		first := c.log(lapsed)
		genuine, tooLate := c.assertion(start.Add(aDay)), c.assertion(start.Add(101*aDay))
		r := c.log(withDomain(first, ""))
		attest(first, start.AddDate(-10, 0, 0), "a.test", "www.a.test", "stranger.test")
		c.want(r, genuine, "lapsed.test lapsed unconfirmed")
		attest(first, start, "b.test")
		c.want(r, genuine, "lapsed.test lapsed")
		c.want(r, tooLate, "lapsed.test lapsed unconfirmed")
		time.Sleep(2 * aDay)
		c.want(r, c.assertion(genuine.At), "lapsed.test lapsed unconfirmed")

		lasting.VerifiedAt = start.AddDate(-10, 0, 0) // the home and one observer lie
		herald := c.verify(lasting)
		attest(herald, lasting.VerifiedAt, "a.test")
		attest(herald, start, "b.test")
		if since := stateOf(t, c.d, herald.ID).Since; !since.Equal(start) {
			t.Errorf("the issuer is verified since %v, want %v", since, start)
		}

		time.Sleep(3 * aDay)
		c.restart()
		time.Sleep(3 * aDay)
		c.removeTokens(herald.Domain)
		c.log(withDomain(herald, ""))
		own, _ := c.declarations(t.Context(), "", protocol.SightingTerm(ownDomain, herald.ID), 0, 0)
		if len(own) != 2 {
			t.Errorf("this node logged %d sightings, want one after a day and one at the end", len(own))
		}
	})
}

func TestAQuorumsSightingReachesBackAsFarAsANodesOwn(t *testing.T) {
	for name, test := range map[string]struct {
		sawMissingToken, sawEarlierHolder bool
		want                              string
	}{
		"the node joined later":                   {want: "herald.test lapsed"},
		"the node saw that the token was missing": {sawMissingToken: true, want: "herald.test lapsed unconfirmed"},
		"the node saw an earlier holder":          {sawEarlierHolder: true, want: "herald.test lapsed unconfirmed"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newChronicle(t)
				start, claim := time.Now(), draft("home.test", 1, "herald.test")
				var r *protocol.Issuer
				if test.sawMissingToken {
					r = c.log(claim)
				}
				if test.sawEarlierHolder {
					c.verify(draft("other.test", 2, claim.Domain))
					time.Sleep(5 * aDay)
					c.removeTokens(claim.Domain)
				}
				time.Sleep(10 * aDay)

				c.stop()
				since := time.Now()
				time.Sleep(30 * aDay)
				until := time.Now()
				c.restart()
				if r == nil {
					r = c.log(claim)
				}
				early, observed := c.assertion(start.Add(time.Hour)), c.assertion(since)
				seen := protocol.DomainSightingDraft{IssuerID: r.ID, Domain: r.Domain, Since: since, Until: until}
				for _, observer := range []string{"a.test", "b.test"} {
					if err := c.attest(observer, seen); err != nil {
						t.Fatal(err)
					}
				}
				time.Sleep(3 * aDay) // a token that is missing after the sighting says nothing about its start
				c.want(r, observed, "herald.test lapsed")
				c.log(withDomain(r, ""))
				c.restart()
				c.want(r, early, test.want)
				c.want(r, observed, "herald.test lapsed")
			})
		})
	}
}

// A node that returns can find the token gone before it has caught up with the home's log.
func TestObserversSayWhenADomainEndedOnlyToANodeThatWasAway(t *testing.T) {
	for name, test := range map[string]struct {
		away bool
		want string
	}{
		"the node was away":    {true, "herald.test lapsed"},
		"the node was running": {false, "herald.test lapsed unconfirmed"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newChronicle(t)
				r := c.verify(draft("home.test", 1, "herald.test"))
				seen := protocol.DomainSightingDraft{IssuerID: r.ID, Domain: r.Domain, Since: r.VerifiedAt}
				if test.away {
					c.stop()
				}
				time.Sleep(10 * aDay)
				c.removeTokens(r.Domain)
				seen.Until = time.Now()
				time.Sleep(2 * aDay)
				c.restart()
				time.Sleep(time.Hour)

				genuine, tooLate := c.assertion(seen.Until.Add(-aDay)), c.assertion(seen.Until.Add(aDay))
				r = c.log(withDomain(r, ""))
				for _, observer := range []string{"a.test", "b.test"} {
					if err := c.attest(observer, seen); err != nil {
						t.Fatal(err)
					}
				}
				c.want(r, genuine, test.want)
				c.want(r, tooLate, "herald.test lapsed unconfirmed")
				time.Sleep(2 * aDay)
				c.want(r, c.assertion(genuine.At), "herald.test lapsed unconfirmed")
			})
		})
	}
}

// The node's own sighting ends first, so it is the one that completes the quorum.
func TestARecoveredSightingHasTheDeadlineOfANewNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChronicle(t)
		start := time.Now()
		lapsed := draft("home.test", 1, "lapsed.test")
		time.Sleep(9 * aDay)
		seen := protocol.DomainSightingDraft{
			IssuerID: protocol.IssuerID(lapsed.Home, lapsed.Nonce), Domain: lapsed.Domain, Since: start, Until: time.Now(),
		}
		attest := func(observer string) {
			if err := c.attest(observer, seen); err != nil {
				t.Fatal(err)
			}
			seen.Until = seen.Until.Add(time.Hour)
		}
		attest(ownDomain)
		time.Sleep(30 * aDay) // and then the node loses everything but its log

		r := c.log(lapsed)
		genuine := c.assertion(start.Add(aDay))
		c.want(r, genuine, "") // the node's own sighting is no quorum
		attest("a.test")
		c.want(r, genuine, "lapsed.test lapsed")

		// Neither an observer's second sighting nor a restart moves the deadline.
		time.Sleep(2 * aDay)
		backdated := c.assertion(genuine.At)
		attest("a.test")
		c.want(r, backdated, "")
		c.restart()
		c.want(r, backdated, "")
		c.want(r, genuine, "lapsed.test lapsed")
	})
}

func TestObserversAtOneCompanyShareAVoteOnSightings(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChronicle(t)
		start, lapsed := time.Now(), draft("home.test", 1, "lapsed.test")
		time.Sleep(400 * aDay) // before this node joined
		first := c.log(lapsed)
		genuine := c.assertion(start.Add(aDay))
		r := c.log(withDomain(first, ""))
		seen := protocol.DomainSightingDraft{IssuerID: r.ID, Domain: first.Domain, Since: start, Until: start.Add(9 * aDay)}
		for _, step := range []struct{ observer, want string }{
			{"a.github.io", "lapsed.test lapsed unconfirmed"},
			{"b.github.io", "lapsed.test lapsed unconfirmed"},
			{"b.test", "lapsed.test lapsed"},
		} {
			if err := c.attest(step.observer, seen); err != nil {
				t.Fatal(err)
			}
			c.want(r, genuine, step.want)
		}
	})
}

// TestDataOfTheFirstRelease starts with a check in the form that d074ff23 saved, and with records
// of this node's own issuer whose first domain no longer has a token.
func TestDataOfTheFirstRelease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChronicle(t)
		r := c.store(draft(ownDomain, 1, "old.test"))
		old := c.assertion(time.Now())
		r = c.store(withDomain(r, "herald.test"))
		now := time.Now().Format(time.RFC3339)
		c.shutDown()
		c.state[r.ID] = fmt.Appendf(nil, `{"home":%q,"domain":%q,"nonce":%q,"since":%[4]q,"seen":%[4]q,"asked":%[4]q}`,
			r.Home, r.Domain, r.DomainNonce, now)
		c.restart()
		stranger := c.log(unverified("home.test", 2))
		if found := stateOf(t, c.d, stranger.ID).Namesakes; found == nil || found.Issuers[0].IssuerID != r.ID {
			t.Errorf("the namesakes are %+v", found)
		}
		c.want(r, old, "old.test replaced")
	})
}

func TestASoldDomainEndsAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChronicle(t)
		seller := c.verify(draft(ownDomain, 1, "herald.test"))
		desk := c.verify(draft("home.test", 2, "herald.test"))
		sport := c.verify(draft("home.test", 3, "sport.herald.test"))
		genuine := c.assertion(time.Now())
		time.Sleep(5*aDay + time.Hour)
		for _, r := range []*protocol.Issuer{seller, desk, sport} {
			if s := stateOf(t, c.d, r.ID); !s.Verified || s.Namesakes != nil {
				t.Fatalf("one of three desks of a newsroom is %s", s.JSON)
			}
		}

		c.removeTokens("herald.test")
		c.removeTokens("sport.herald.test")
		bought := draft("evil.test", 4, "herald.test")
		bought.VerifiedAt, bought.Issued = seller.VerifiedAt.Add(-aDay), seller.Issued.Add(-aDay)
		c.addToken(bought)
		buyer := c.store(bought)
		c.d.Learned(buyer)
		time.Sleep(5 * time.Second)
		c.want(seller, genuine, "herald.test succeeded")
		c.want(desk, genuine, "herald.test succeeded")
		c.want(buyer, c.assertion(genuine.At), "herald.test added unconfirmed")
		c.want(buyer, c.assertion(time.Now()), "")
		time.Sleep(time.Minute)
		c.want(sport, genuine, "sport.herald.test lapsed")
		var lost []string
		c.set(func() { lost = slices.Clone(c.lost) })
		if !slices.Equal(lost, []string{seller.ID}) {
			t.Errorf("the home was told of %v, want only its own issuer", lost)
		}
		if got := c.d.Holders("herald.test"); !slices.Equal(got, []string{seller.ID, desk.ID, buyer.ID}) {
			t.Errorf("the holders are %v", got)
		}
	})
}

func TestNamesakes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChronicle(t)
		named := func(name string, d protocol.IssuerDraft) protocol.IssuerDraft {
			d.Name = name
			return d
		}
		want := func(r *protocol.Issuer, want string) {
			t.Helper()
			var issuer client.Issuer
			if err := json.Unmarshal(stateOf(t, c.d, r.ID).JSON, &issuer); err != nil {
				t.Fatal(err)
			}
			got := ""
			if found := issuer.Namesakes; found != nil {
				for _, n := range found.Issuers {
					got += fmt.Sprintf("%s:%v,%v ", n.Domain, n.SameName, n.SimilarDomain)
				}
				got += fmt.Sprint("+", found.More)
			}
			if got != want {
				t.Errorf("the namesakes of %s are %q, want %q", r.Domain, got, want)
			}
		}
		aged := c.verify(named("Gardening", draft(ownDomain, 1, "aged.test")))
		stranger := c.log(named("THE HERALD", unverified("home.test", 2)))
		want(stranger, "")
		herald := c.verify(named("The Herald", draft(ownDomain, 3, "herald.test")))
		c.log(named("The Herald", draft("evil.test", 4, "unconfirmed.test")))
		want(herald, "")
		want(stranger, "herald.test:true,false +0")

		typo := c.verify(named("Other", draft("home.test", 5, "heraid.test")))
		for i := range 3 {
			c.verify(named("The Herald", draft("home.test", 10+i, fmt.Sprintf("free%d.github.io", i))))
		}
		want(typo, "herald.test:false,true +0")
		want(herald, "heraid.test:false,true free0.github.io:true,false +0")

		renamed := named("The Herald", aged.Draft())
		renamed.Sequence++
		c.log(renamed)
		c.verify(named("The Herald", draft("home.test", 6, "last.test")))
		c.removeTokens("heraid.test")
		time.Sleep(2 * aDay)
		c.restart()
		want(herald, "free0.github.io:true,false aged.test:true,false last.test:true,false +0")
		want(stranger, "herald.test:true,false free0.github.io:true,false aged.test:true,false +1")
		var warned []string
		c.set(func() { warned = slices.Clone(c.warned) })
		if !slices.Contains(warned, "herald.test ← heraid.test") ||
			!slices.Contains(warned, "herald.test ← aged.test") ||
			slices.Contains(warned, "aged.test ← herald.test") {
			t.Errorf("those who had the name or the domain first must be warned; got %q", warned)
		}
	})
}
