package timeline_test

import (
	"cmp"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/trust/quorum"
	"mirnode/internal/serving/trust/timeline"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
)

// past is the evidence about a domain on one day.
type past struct {
	seen      map[string][]timeline.Sighting
	declared  timeline.Declarations
	issued    timeline.Issued
	vouches   []timeline.Vouch
	partial   bool
	today     int
	mirrorOf  []string           // nil for a node
	observers *quorum.Electorate // nil for the usual ones
}

func until(today int) *past {
	return &past{seen: map[string][]timeline.Sighting{}, declared: timeline.Declarations{}, today: today}
}

// intrusion has the key "owner" from day 2, and "stray" from day 10 to 11. On day 12, the first reports the second.
func intrusion() *past {
	return until(31).saw("owner", 2, 0, self).saw("stray", 10, 11, self).report("stray", "owner", 9, 12)
}

// saw adds that some observers saw a key from one day until another, or until today for 0.
func (p *past) saw(key string, from, gone int, by ...string) *past {
	for _, observer := range by {
		s := timeline.Sighting{Observer: observer, First: day(from), Last: day(from)}
		p.seen[key] = append(p.seen[key], s)
		s.Last, s.Gone = day(p.today), day(gone)
		if gone != 0 {
			s.Last = s.Gone.Add(-time.Hour)
		}
		p.seen[key] = append(p.seen[key], s)
	}
	return p
}

// only replaces the sightings of a key.
func (p *past) only(key string, from, gone int, by ...string) *past {
	delete(p.seen, key)
	return p.saw(key, from, gone, by...)
}

func (p *past) declare(key string, d timeline.Declaration) *past {
	p.declared[key] = append(p.declared[key], d)
	return p
}

func (p *past) report(key, signer string, since, on int) *past {
	return p.declare(key,
		timeline.Declaration{Kind: protocol.KindKeyCompromise, Other: signer, Since: day(since), Logged: day(on)})
}

func (p *past) link(from, to string) *past {
	return p.declare(to, timeline.Declaration{Kind: protocol.KindKeySuccession, Other: from, Logged: day(3)})
}

func (p *past) revoke(key string, on int) *past {
	return p.declare(key, timeline.Declaration{Kind: protocol.KindKeyRevocation, Logged: day(on)})
}

func (p *past) vouch(from, to string) *past {
	p.issued.Vouched = append(p.issued.Vouched, timeline.Handover{From: from, To: to})
	return p.vouchIn("desk", from, to)
}

// vouchIn has a key vouch within an issuer for which the earlier key need not have signed.
func (p *past) vouchIn(issuer, from, to string) *past {
	handover := timeline.Handover{From: from, To: to}
	p.vouches = append(p.vouches, timeline.Vouch{Handover: handover, Issuers: []string{issuer}})
	return p
}

func (p *past) atMirror(of ...string) *past {
	p.mirrorOf = of
	return p
}

func (p *past) endorse(from, to string) *past {
	p.issued.Endorsed = append(p.issued.Endorsed, timeline.Handover{From: from, To: to})
	return p
}

func (p *past) renounce(key string, on int) *past {
	p.issued.Renounced = map[string]time.Time{key: day(on)}
	return p
}

func (p *past) catchingUp() *past {
	p.partial = true
	return p
}

func (p *past) domain() *timeline.Domain {
	e := timeline.DomainEvidence{
		Node: self, Observers: evidence().Observers, Declared: p.declared, Issued: p.issued, Now: day(p.today),
		Domain: "c.test", Sightings: func(key string) []timeline.Sighting { return p.seen[key] },
		Keys: func() []string { return slices.Collect(maps.Keys(p.seen)) },
	}
	e.Observers = cmp.Or(p.observers, e.Observers)
	if p.mirrorOf != nil {
		e.Node, e.Observers = "", quorum.New(2, quorum.ByRegistrableDomain, p.mirrorOf...)
	}
	return timeline.OfDomain(e)
}

func (p *past) stray(r *rand.Rand) timeline.Key { return p.key("stray", r) }

// key returns the timeline of a key, from evidence in a random order.
func (p *past) key(name string, r *rand.Rand) timeline.Key {
	for key := range p.seen {
		p.seen[key] = shuffled(r, p.seen[key])
	}
	for key := range p.declared {
		p.declared[key] = shuffled(r, p.declared[key])
	}
	verdicts := timeline.Verdicts(p.declared, shuffled(r, p.vouches), p.domain().Circumstances(p.vouches))
	return timeline.Of(timeline.Evidence{Key: name, Declared: p.declared, Verdict: verdicts[name]})
}

func TestWhenAnOlderKeyDisownsAYoungerOne(t *testing.T) {
	const a, b = "a.test", "b.test"
	replaced := func() *past { return intrusion().only("owner", 2, 20, self).saw("next", 19, 0, self) }
	young := func() *past { return intrusion().only("owner", 11, 0, self).saw("old", 2, 11, self) }
	absent := func(back int, by ...string) *past {
		return intrusion().only("owner", 2, 3, by...).saw("owner", back, 0, by...)
	}
	r := rand.New(rand.NewPCG(testtier.Seed(t), 0))
	for want, cases := range map[string]map[string]*past{
		"": {
			"this node saw both keys":         intrusion(),
			"a mirror's only node saw both":   intrusion().atMirror(self),
			"only a quorum saw the owner":     intrusion().only("owner", 2, 0, a, b),
			"one resolver was wrong":          intrusion().only("stray", 10, 11, a),
			"nobody logged the stray key":     intrusion().only("stray", 0, 0),
			"a stranger saw it earlier":       intrusion().saw("stray", 1, 0, "x.test"),
			"the domain's node backdates it":  intrusion().saw("stray", 1, 0, "c.test"),
			"it has a made-up predecessor":    intrusion().link("fake", "stray"),
			"it has endorsed the owner":       intrusion().endorse("stray", "owner"),
			"the signer is linked to its age": young().link("old", "owner"),
			"the signer vouches for its age":  young().vouch("old", "owner"),
			"both continue a stolen key":      young().link("old", "owner").link("old", "stray"),
			"the signer was replaced later":   replaced().link("owner", "next").revoke("owner", 20),
			"the owner was absent for a week": absent(10, self),
			"one peer reports a long absence": absent(11, a).saw("owner", 2, 0, self),
			"this node missed the return":     absent(11, self).saw("owner", 2, 0, a, b),
			"the intruder reports the owner":  intrusion().report("owner", "stray", 1, 10),
			"a later thief changes the date": replaced().link("owner", "next").
				report("stray", "owner", 15, 15).report("owner", "next", 14, 21),
		},
		client.UnmetNotOlder: {
			"the signer is younger":          young(),
			"the signer is only endorsed":    young().endorse("old", "owner"),
			"one of a mirror's nodes saw it": intrusion().atMirror(self, a),
			"both appeared together":         intrusion().only("stray", 2, 11, self),
			"one peer calls the signer old":  young().saw("owner", 2, 0, a, "twin.a.test"),
			"one peer saw the other earlier": intrusion().saw("stray", 1, 11, a),
			"only the domain's node saw it":  intrusion().only("stray", 1, 11, "c.test"),
			"its predecessor is older":       intrusion().saw("old", 1, 5, self).link("old", "stray"),
			"it is a colleague's": intrusion().only("stray", 0, 0).
				saw("old", 1, 0, self).endorse("old", "stray"),
		},
		client.UnmetSignerEnded: {
			"the signer was removed":    intrusion().only("owner", 2, 11, self),
			"the signer was revoked":    intrusion().revoke("owner", 11),
			"its issuer had revoked it": intrusion().renounce("owner", 11),
			"a linked key reports it":   replaced().link("owner", "next").report("owner", "next", 11, 21),
			"a vouching key reports it": replaced().vouch("owner", "next").report("owner", "next", 11, 21),
		},
		client.UnmetSignerGone: {"the next key is unrelated": replaced()},
		client.UnmetSignerAbsent: {
			"this node missed it for eight days": absent(11, self),
			"a quorum did while it was away":     absent(11, a, b).saw("owner", 2, 0, self),
			"its predecessor left early":         young().only("old", 2, 3, self).link("old", "owner"),
		},
		client.UnmetStillPublished: {
			"this node sees it":       intrusion().only("stray", 10, 0, self),
			"only one peer misses it": intrusion().only("stray", 10, 11, a).saw("stray", 10, 0, b),
		},
		client.UnmetSuccessorPublished: {
			"by a link":   intrusion().saw("next", 10, 0, self).link("stray", "next"),
			"by vouching": intrusion().saw("next", 10, 0, self).vouch("stray", "next"),
		},
	} {
		var since time.Time
		if want == "" {
			since = day(9)
		}
		for name, p := range cases {
			key := p.stray(r)
			if got := key.Notices[0].Unmet; got != want || !key.Stolen.Equal(since) {
				t.Errorf("%s: got the unmet condition %q and a theft since %v, want %q and %v",
					name, got, key.Stolen, want, since)
			}
			if again := p.stray(r); !reflect.DeepEqual(again, key) {
				t.Errorf("%s: another order of the evidence gives %+v, want %+v", name, again, key)
			}
		}
	}
}

func TestABuyerDoesNotReachASellerWhomNobodySaw(t *testing.T) {
	sale := intrusion().only("stray", 0, 0).only("owner", 11, 0, self)
	if got := sale.stray(rand.New(rand.NewPCG(1, 0))).Stolen; !got.Equal(day(11)) {
		t.Errorf("the seller's key counts as stolen since %v, want the buyer's first day, %v", got, day(11))
	}
}

func TestHowFarBackAKeyReaches(t *testing.T) {
	for _, c := range []struct {
		name   string
		past   *past
		logged int
		want   bool
	}{
		{"the record is older", intrusion(), 9, false},
		{"the record is younger", intrusion(), 10, true},
		{"the key's own node calls it old", intrusion().saw("stray", 1, 0, "a.test"), 9, false},
		{"nobody has logged the key", intrusion().only("stray", 0, 0), 12, false},
		{"only a peer knows the order", intrusion().only("owner", 10, 0, self).saw("owner", 2, 0, "a.test"), 9, false},
		{"no observation has arrived", intrusion().only("stray", 0, 0).only("owner", 0, 0), 9, false},
		{"a new node sees both, and lacks the logs", intrusion().only("owner", 10, 0, self).catchingUp(), 9, false},
		{"both keys appeared together", intrusion().only("stray", 2, 0, self), 1, true},
		{"the key continues an old one", intrusion().saw("old", 5, 10, self).link("old", "stray"), 6, true},
	} {
		if got, _ := c.past.domain().Reaches("stray", "owner", day(c.logged), !c.past.partial); got != c.want {
			t.Errorf("%s: Reaches(a record of day %d) = %v, want %v", c.name, c.logged, got, c.want)
		}
	}
}
