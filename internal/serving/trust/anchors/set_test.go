package anchors

import (
	"strconv"
	"testing"
	"time"

	"mirnode/internal/reading/position"
	"mirnode/internal/serving/trust/timeline"
	"mirnode/protocol"
)

// day returns a day of January in the form that facts have.
func day(n int) int64    { return at(n).UnixMilli() }
func at(n int) time.Time { return time.Date(2026, 1, n, 0, 0, 0, 0, time.UTC) }

func news(keys map[string]int64) []publisher { return []publisher{{Domain: "news.test", Keys: keys}} }

// TestWhoMayEndAnAssertion has the key "signer" sign an assertion on day 10, and another key revoke
// it on day 20.
func TestWhoMayEndAnAssertion(t *testing.T) {
	published := news(map[string]int64{"signer": 0})
	endorsed := []endorsement{{By: "signer", Key: "other", Logged: day(12)}}
	evil := publisher{Domain: "evil.test", Keys: map[string]int64{"signer": day(15), "other": 0}}
	for _, c := range []struct {
		name    string
		facts   facts
		revoker string
		want    bool
	}{
		{name: "the same key", facts: facts{Domains: published}, revoker: "signer", want: true},
		{name: "an unanchored key", facts: facts{Domains: published}, revoker: "other"},
		{name: "the assertion is not anchored", facts: facts{Domains: news(map[string]int64{"third": 0})},
			revoker: "other", want: true},
		{name: "another published key", facts: facts{Domains: news(map[string]int64{"signer": day(15), "other": 0})},
			revoker: "other", want: true},
		{name: "the signer was removed afterwards", facts: facts{Domains: news(map[string]int64{"signer": day(15)})},
			revoker: "other"},
		{name: "a removed key", facts: facts{Domains: news(map[string]int64{"signer": day(15), "other": 0})},
			revoker: "signer"},
		{name: "the domain is gone", facts: facts{Domains: news(map[string]int64{"signer": day(15)})},
			revoker: "signer", want: true},
		{name: "a key that was removed later", facts: facts{Domains: news(map[string]int64{"signer": 0, "other": day(21)})},
			revoker: "other", want: true},
		{name: "a key that was removed while this node was away", revoker: "other", facts: facts{Domains: []publisher{{
			Domain: "news.test", Keys: map[string]int64{"signer": 0, "other": day(25)}, Ended: map[string]int64{"other": day(15)}}}}},
		{name: "an endorsed key", facts: facts{Domains: published, Endorsements: endorsed}, revoker: "other", want: true},
		{name: "a chain with a cycle", revoker: "third", want: true, facts: facts{Domains: published, Endorsements: []endorsement{
			{By: "other", Key: "third"}, {By: "third", Key: "other"}, {By: "signer", Key: "other"}}}},
		{name: "the endorser was removed", revoker: "other", facts: facts{
			Domains: news(map[string]int64{"signer": day(15), "third": 0}), Endorsements: endorsed}},
		{name: "the endorser was revoked afterwards", revoker: "other", want: true, facts: facts{
			Domains: published, Endorsements: endorsed, Revoked: map[string]revocation{"signer": {At: day(13)}}}},
		{name: "the endorser was revoked before", revoker: "other", facts: facts{
			Domains: published, Endorsements: endorsed, Revoked: map[string]revocation{"signer": {At: day(11)}}}},
		{name: "the endorser was compromised", revoker: "other", facts: facts{Domains: published, Endorsements: endorsed,
			Revoked: map[string]revocation{"signer": {At: day(13), Compromised: day(11)}}}},
		{name: "a later report undoes no revocation", revoker: "other", want: true, facts: facts{
			Domains: published, Endorsements: endorsed, Revoked: map[string]revocation{"signer": {At: day(21), Compromised: day(1)}}}},
		{name: "the home calls the signer's endorser compromised", revoker: "other", facts: facts{
			Domains: news(map[string]int64{"root": 0}), Endorsements: []endorsement{{By: "root", Key: "signer", Logged: day(5)}},
			Revoked: map[string]revocation{"root": {At: day(6), Compromised: day(1)}}}},
		{name: "a replaced key, at a node that came late", revoker: "signer", want: true, facts: facts{
			Domains: news(map[string]int64{"next": 0}), Predecessors: []predecessor{vouching("next", "signer", 21)}}},
		{name: "a key after its replacement", revoker: "signer", facts: facts{
			Domains: news(map[string]int64{"next": 0}), Predecessors: []predecessor{vouching("next", "signer", 15)}}},
		{name: "a key of the next domain", revoker: "other", want: true, facts: facts{
			Domains: []publisher{published[0], evil}, Changes: []domainChange{{"signer", "news.test", "evil.test", day(12)}}}},
		{name: "the home has signed the change", revoker: "other", facts: facts{
			Domains: []publisher{published[0], evil}, Changes: []domainChange{{"other", "news.test", "evil.test", day(12)}}}},
		{name: "the home's own domain", facts: facts{Domains: []publisher{evil, published[0]}}, revoker: "other"},
		{name: "the home's own domain blocks nothing", facts: facts{Domains: []publisher{evil, published[0]}},
			revoker: "signer", want: true},
	} {
		ending := Signature{Key: c.revoker, Logged: at(20)}
		if got := newSet(c.facts, nil).MayEnd(Signature{Key: "signer", Logged: at(10)}, ending); got != c.want {
			t.Errorf("%s: the revocation counts: %v, want %v", c.name, got, c.want)
		}
	}
}

// TestFloodDisplacesNoAnchor has a home fill its share of the registry, and an issuer's domains.
func TestFloodDisplacesNoAnchor(t *testing.T) {
	r, err := New(Options{Home: "own.test"})
	if err != nil {
		t.Fatal(err)
	}
	r.Answered("victim", "home.test", "news.test", Answer{Published: []string{"signer"}})
	for n := range maxIssuersPerHome + 10 {
		name := strconv.Itoa(n)
		r.Answered(name, "home.test", "evil.test", Answer{Published: []string{"key"}})
		r.Answered("victim", "home.test", name+".evil.test", Answer{Published: []string{"signer", "rogue"}})
	}
	r.Answered("victim", "home.test", "news.test", Answer{Undecided: []string{"signer"}})
	now := time.Now().Add(time.Hour)
	if r.Of("victim").MayEnd(Signature{Key: "signer", Logged: now}, Signature{Key: "rogue", Logged: now}) {
		t.Error("the flood has switched the protection off")
	}
	if len(r.sets) != maxIssuersPerHome || len(r.Of("victim").Domains()) != maxDomains {
		t.Errorf("the registry has %d issuers, and %d domains of one", len(r.sets), len(r.Of("victim").Domains()))
	}
	if r.Answered("other", "other.test", "paper.test", Answer{Published: []string{"key"}}); r.Of("other") == nil {
		t.Error("another home's issuer found no room")
	}
}

// TestRevokedDomainKeyAnchorsNothingNew revokes a key that the domain still publishes.
func TestRevokedDomainKeyAnchorsNothingNew(t *testing.T) {
	revoked := map[string]time.Time{}
	r, err := New(Options{Declared: func(domain, _ string) timeline.Key { return timeline.Key{Revoked: revoked[domain]} }})
	if err != nil {
		t.Fatal(err)
	}
	r.Answered("issuer", "home.test", "news.test", Answer{Published: []string{"stolen"}})
	anchored := func(day int) bool {
		return r.Of("issuer").Anchor("news.test", Signature{Key: "stolen", Logged: at(day)}).Anchored()
	}
	revoked["other.test"] = at(15)
	if !anchored(20) {
		t.Error("a revocation for another domain has ended the anchor")
	}
	revoked["news.test"] = at(15)
	if !anchored(10) || anchored(20) {
		t.Errorf("anchored before the revocation: %v, and after it: %v", anchored(10), anchored(20))
	}
}

// vouching has a key vouch for another on a day.
func vouching(by, key string, on int) predecessor {
	return predecessor{endorsement{By: by, Key: key, Logged: day(on)}, day(on)}
}

// TestATheftNeedsASuccessor has a thief of the key "lost" report the key "old" as stolen.
func TestATheftNeedsASuccessor(t *testing.T) {
	notice := func(signer string, since, on int) []timeline.Declaration {
		return []timeline.Declaration{{Kind: protocol.KindKeyCompromise, Other: signer, Since: at(since), Logged: at(on)}}
	}
	declared := timeline.Declarations{
		"old": notice("lost", 1, 11), "lost": notice("new", 10, 12), "new": notice("the domain's buyer", 1, 25),
	}
	var r *Registry
	r, err := New(Options{Declared: func(domain, key string) timeline.Key {
		return timeline.Key{Verdict: timeline.Verdicts(declared, r.Vouches(domain), timeline.Circumstances{})[key]}
	}})
	if err != nil {
		t.Fatal(err)
	}
	r.put("issuer", facts{
		Domains:      news(map[string]int64{"old": 0, "lost": 0, "new": 0}),
		Predecessors: []predecessor{vouching("lost", "old", 11), vouching("new", "lost", 12)},
	})
	keys := r.Keyring(r.Of("issuer"), "news.test")
	for key, want := range map[string]bool{"old": false, "lost": true, "new": false} {
		if got := keys.Stolen(position.Signature{Key: key, Logged: at(20)}); got != want {
			t.Errorf("Stolen(%s) = %v, want %v", key, got, want)
		}
	}
}

// TestWhatVoidsAWithdrawalAtAnotherNode has one key sign an assertion on day 10, and withdraw it on day 20.
func TestWhatVoidsAWithdrawalAtAnotherNode(t *testing.T) {
	domain := func(name string, named int, gone int64) publisher {
		return publisher{Domain: name, Named: day(named), Keys: map[string]int64{"signer": gone}}
	}
	published := []publisher{domain("news.test", 1, 0)}
	withLater := []publisher{domain("later.test", 12, 0), published[0]}
	for _, c := range []struct {
		name   string
		facts  facts
		stolen map[string]time.Time // by domain
		want   bool
	}{
		{name: "nothing", facts: facts{Domains: published}},
		{name: "no evidence about the key", facts: facts{Domains: news(map[string]int64{"other": 0})}},
		{name: "an earlier theft", facts: facts{Domains: published}, stolen: map[string]time.Time{"news.test": at(15)}, want: true},
		{name: "a later theft", facts: facts{Domains: published}, stolen: map[string]time.Time{"news.test": at(21)}},
		{name: "the thief's own assertion", facts: facts{Domains: published}, stolen: map[string]time.Time{"news.test": at(5)}},
		{name: "an earlier removal", facts: facts{Domains: news(map[string]int64{"signer": day(15)})}, want: true},
		{name: "a later removal", facts: facts{Domains: news(map[string]int64{"signer": day(21)})}},
		{name: "the sightings of others stop", facts: facts{Domains: []publisher{{
			Domain: "news.test", Keys: map[string]int64{"signer": day(15)}, Heard: []string{"signer"}}}}},
		{name: "the home's report", facts: facts{
			Domains: published, Revoked: map[string]revocation{"signer": {At: day(15), Compromised: day(15)}}}},
		{name: "the issuer's signed revocation", want: true, facts: facts{
			Domains: published, Revoked: map[string]revocation{"signer": {At: day(15), Signed: day(15)}}}},
		{name: "a signed revocation of the same time", facts: facts{
			Domains: published, Revoked: map[string]revocation{"signer": {At: day(20), Signed: day(20)}}}},
		{name: "the report of a later domain", facts: facts{Domains: withLater}, stolen: map[string]time.Time{"later.test": at(15)}},
		{name: "a theft that a later domain ignores", facts: facts{Domains: withLater},
			stolen: map[string]time.Time{"news.test": at(15)}, want: true},
		{name: "the key has moved to a later domain", facts: facts{Domains: []publisher{withLater[0], domain("news.test", 1, day(15))}}},
	} {
		set := newSet(c.facts, func(domain, _ string) timeline.Key { return timeline.Key{Stolen: c.stolen[domain]} })
		if got := set.Voids(Signature{Key: "signer", Logged: at(10)}, Signature{Key: "signer", Logged: at(20)}); got != c.want {
			t.Errorf("%s: Voids() = %v, want %v", c.name, got, c.want)
		}
	}
}
