package mirror_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/gossip/mirror"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
)

// scene is a hostile home with an issuer, an honest home with an issuer, and a node that mirrors
// both.
type scene struct {
	t                           *testing.T
	world                       *world
	rogue, honest, node         *node
	own, theirs                 *issuer // issuers of the two homes
	asserted, withdrawn, others *protocol.Assertion
	revocation                  *protocol.Revocation // of withdrawn
	revokedKey                  *signingKey          // a revoked key of own
}

func newScene(t *testing.T) *scene {
	w := newWorld(t)
	s := &scene{t: t, world: w, rogue: w.node("rogue.test"), honest: w.node("honest.test"), node: w.node("node.test")}
	s.own, s.theirs = s.rogue.issuer("a rogue's"), s.honest.issuer("a newspaper")
	s.revokedKey = s.own.adds(protocol.Ed25519)
	s.rogue.writesNow(s.own.record())
	w.clock.move(time.Minute)
	s.asserted, s.withdrawn, s.others = s.own.asserts("a photo"), s.own.asserts("a text"), s.theirs.asserts("a film")
	s.revocation = s.own.revokes(s.withdrawn)
	s.own.draft.Keys[2].RevokedAt = w.clock.Now()
	s.rogue.writesNow(s.asserted, s.own.edits(s.asserted, 2, "the name in force"), s.withdrawn, s.revocation, s.own.record())
	s.honest.writesNow(s.theirs.record(), s.others)
	w.clock.move(time.Minute)
	s.node.pull(s.rogue, s.rogue.origin)
	s.node.pull(s.honest, s.honest.origin)
	s.node.active(s.asserted, s.others)
	s.node.revoked(s.withdrawn, s.revocation)
	return s
}

// now is a record that the hostile home logs now.
func (s *scene) now(r protocol.Record) entryOf { return entryOf{record: r, at: s.world.clock.Now()} }

// bytes is a document that the hostile home logs now.
func (s *scene) bytes(kind protocol.Kind, raw string) entryOf {
	return entryOf{raw: []byte(raw), kind: kind, at: s.world.clock.Now()}
}

// draft is a changed record of the hostile home's issuer.
func (s *scene) draft(change func(*protocol.IssuerDraft)) entryOf {
	s.own.draft.Issued = s.world.clock.Now()
	d := s.own.last.Draft()
	d.Sequence++
	d.Issued = s.world.clock.Now()
	change(&d)
	return s.now(s.own.signed(d))
}

// state returns all that the node answers about the scene.
func (s *scene) state() string {
	var b strings.Builder
	for _, a := range []*protocol.Assertion{s.asserted, s.withdrawn, s.others} {
		k, held := s.node.knows(a)
		state, err := s.node.store.Assertion(s.t.Context(), a.IDHash())
		fmt.Fprintln(&b, k, held, state.SupersededBy, state.MetadataSequence, err)
	}
	for _, i := range []*issuer{s.own, s.theirs} {
		_, record, err := s.node.store.Issuer(s.t.Context(), i.id())
		fmt.Fprintln(&b, string(record.Raw), record.Positions, err)
	}
	for _, artifact := range []*protocol.Assertion{s.asserted, s.withdrawn, s.others} {
		for _, home := range []string{"rogue.test", "honest.test"} {
			count, err := s.node.store.CountArtifact(s.t.Context(), artifact.Payload.Artifact, home, 10)
			fmt.Fprintln(&b, count, err)
		}
	}
	return b.String()
}

// rogueEntries are invalid entries that a hostile home may log about issuers.
var rogueEntries = map[string]func(s *scene) []entryOf{
	"a key that is not listed": func(s *scene) []entryOf {
		stray := newSigningKey(s.t, protocol.Ed25519, start)
		return []entryOf{s.now(s.own.assertion(s.own.payload("a photo"), &stray))}
	},
	"a key that is revoked": func(s *scene) []entryOf {
		a := s.own.assertion(s.own.payload("a photo"), &s.own.keys[2])
		return []entryOf{s.now(a), s.now(s.own.revocation(s.revokes(s.own, s.asserted), &s.own.keys[2]))}
	},
	"a key before it was there": func(s *scene) []entryOf {
		key := newSigningKey(s.t, protocol.Ed25519, s.world.clock.Now().Add(5*time.Minute+time.Millisecond))
		listed := s.draft(func(d *protocol.IssuerDraft) { d.Keys = append(d.Keys, key.IssuerKey) })
		s.rogue.writes(listed)
		s.node.pull(s.rogue, s.rogue.origin)
		return []entryOf{s.now(s.own.assertion(s.own.payload("a photo"), &key))}
	},
	"another issuer's key": func(s *scene) []entryOf {
		second := s.rogue.issuer("another")
		s.rogue.writesNow(second.record())
		s.node.pull(s.rogue, s.rogue.origin)
		p := s.own.payload("a photo")
		return []entryOf{
			s.now(s.own.assertion(p, &second.keys[0])),
			s.now(second.revocation(s.revokes(s.own, s.asserted), &second.keys[0])),
			// of an assertion that is not its own
			s.now(second.revocation(s.revokes(second, s.asserted), &second.keys[0])),
			s.now(second.edits(s.asserted, 9, "another's name")),
		}
	},
	"a signature over something else": func(s *scene) []entryOf {
		p, other := s.own.payload("a photo"), s.own.payload("a text")
		a, err := protocol.NewAssertion(p.Encode(), s.own.keys[1].Fingerprint, s.own.keys[1].sign(s.t, other.Encode()), nil)
		if err != nil {
			s.t.Fatal(err)
		}
		r := s.revokes(s.own, s.asserted)
		forged, err := protocol.NewRevocation(r.Encode(), s.own.keys[0].Fingerprint, s.own.keys[0].sign(s.t, p.Encode()))
		if err != nil {
			s.t.Fatal(err)
		}
		return []entryOf{s.now(a), s.now(forged)}
	},
	"timestamps that are off": func(s *scene) []entryOf {
		const most = 5*time.Minute + 30*time.Second
		p := s.own.payload("a photo")
		p.Timestamp = s.world.clock.Now().Add(most + time.Millisecond).Format(time.RFC3339Nano)
		late := s.own.payload("a photo")
		late.Timestamp = s.world.clock.Now().Add(-most - time.Millisecond).Format(time.RFC3339Nano)
		r := s.revokes(s.own, s.asserted)
		r.Timestamp = p.Timestamp
		return []entryOf{s.now(s.own.assertion(p, &s.own.keys[0])), s.now(s.own.assertion(late, &s.own.keys[0])), s.now(s.own.revocation(r, &s.own.keys[0]))}
	},
	"the same payload under another signature": func(s *scene) []entryOf {
		p := s.own.payload("a sound")
		first, second := s.own.assertion(p, &s.own.keys[1]), s.own.assertion(p, &s.own.keys[1])
		s.rogue.writes(s.now(first))
		s.node.pull(s.rogue, s.rogue.origin)
		third := s.own.assertion(p, &s.own.keys[0])
		return []entryOf{s.now(second), s.now(third)}
	},
	"a second revocation": func(s *scene) []entryOf {
		return []entryOf{s.now(s.own.revokes(s.withdrawn))}
	},
	"a revocation of nothing": func(s *scene) []entryOf {
		never := s.own.asserts("what was never logged")
		return []entryOf{s.now(s.own.revokes(never)), s.now(s.own.edits(never, 1, "a name"))}
	},
	"an edit in place of another": func(s *scene) []entryOf {
		return []entryOf{s.now(s.own.edits(s.asserted, 2, "another name"))}
	},
	"what it is not": func(s *scene) []entryOf {
		return []entryOf{{record: s.asserted, kind: protocol.KindRevocation, at: s.world.clock.Now()}, {record: s.own.last, kind: protocol.KindAssertion, at: s.world.clock.Now()}}
	},
	"an issuer that was never logged": func(s *scene) []entryOf {
		ghost := s.rogue.issuer("a ghost")
		a := ghost.asserts("a photo")
		return []entryOf{s.now(a), s.now(ghost.revokes(a))}
	},
	"an issuer's record without a key": func(s *scene) []entryOf {
		return []entryOf{s.draft(func(d *protocol.IssuerDraft) { d.Keys = d.Keys[1:] })}
	},
	"an issuer's record with a changed key": func(s *scene) []entryOf {
		s.world.clock.move(10 * time.Minute)
		s.rogue.writesNow(s.own.record())
		s.node.pull(s.rogue, s.rogue.origin)
		return []entryOf{
			s.draft(func(d *protocol.IssuerDraft) { d.Keys[0].Created = d.Keys[0].Created.Add(-time.Hour) }),
			s.draft(func(d *protocol.IssuerDraft) { d.Keys[2].RevokedAt = time.Time{} }),
			s.draft(func(d *protocol.IssuerDraft) { d.Keys[0].RevokedAt = start.Add(time.Minute) }),
			s.draft(func(d *protocol.IssuerDraft) { d.Keys[0], d.Keys[1] = d.Keys[1], d.Keys[0] }),
		}
	},
	"an issuer's record in place of another": func(s *scene) []entryOf {
		return []entryOf{
			s.draft(func(d *protocol.IssuerDraft) { d.Sequence--; d.Name = "another name" }),
			s.draft(func(d *protocol.IssuerDraft) { d.Sequence -= 2; d.Name = "another name" }),
		}
	},
	"an issuer's record of the future": func(s *scene) []entryOf {
		future := s.draft(func(d *protocol.IssuerDraft) { d.Issued = d.Issued.Add(5*time.Minute + 31*time.Second) })
		s.world.clock.move(6 * time.Minute) // it is not in the future any more when it is read
		return []entryOf{future}
	},
	"an issuer's record with an ID that is not its own": func(s *scene) []entryOf {
		raw := strings.Replace(string(s.own.last.Raw()), s.own.id(), s.theirs.id(), 1)
		return []entryOf{s.bytes(protocol.KindIssuer, raw)}
	},
	"an issuer's record that was changed after it was signed": func(s *scene) []entryOf {
		raw := strings.Replace(string(s.own.last.Raw()), "a rogue's", "a Rogue's", 1)
		return []entryOf{s.bytes(protocol.KindIssuer, raw)}
	},
	"an issuer of another network": func(s *scene) []entryOf {
		return []entryOf{s.draft(func(d *protocol.IssuerDraft) { d.Network = protocol.Staging })}
	},
	"another home's issuer": func(s *scene) []entryOf {
		s.theirs.draft.Sequence++
		s.theirs.draft.Issued = s.world.clock.Now()
		signed := s.theirs.signed(s.theirs.draft) // valid, but in the wrong log
		// signed with the hostile home's key, as if it were honest.test's
		forged, err := s.theirs.draft.Sign(s.rogue.key)
		if err != nil {
			s.t.Fatal(err)
		}
		return []entryOf{s.now(s.theirs.last), s.now(signed), s.now(forged)}
	},
	"what another home's issuer says": func(s *scene) []entryOf {
		fresh := s.theirs.asserts("a sound")
		e := s.theirs.edit(protocol.MetadataEditDraft{
			Home: "rogue.test", Network: protocol.Development, AssertionID: s.others.ID(), IssuerID: s.theirs.id(), Sequence: 1, Issued: s.world.clock.Now(),
			Metadata: protocol.AssertionMetadata{DisplayName: "the rogue's name"},
		}, s.rogue.key)
		return []entryOf{
			s.now(s.others), s.now(fresh), s.now(s.theirs.revokes(s.others)), s.now(e), s.now(s.theirs.edits(s.others, 1, "its own name")),
			s.now(s.own.revocation(s.revokes(s.own, s.others), &s.own.keys[0])), s.now(s.own.revocation(s.revokes(s.theirs, s.others), &s.own.keys[0])),
		}
	},
}

// revokes makes the payload of a revocation in an issuer's name.
func (s *scene) revokes(by *issuer, a *protocol.Assertion) *protocol.RevocationPayload {
	return &protocol.RevocationPayload{
		Action: protocol.ActionRevoke, AssertionID: a.ID(), IssuerID: by.id(), Timestamp: s.world.clock.Now().Format(time.RFC3339Nano),
	}
}

// TestARogueHomeChangesNothing: each invalid entry is refused in the batch that has it, and
// reported. Valid entries after it count.
func TestARogueHomeChangesNothing(t *testing.T) {
	for name, entries := range rogueEntries {
		runInBubble(t, name, func(t *testing.T) {
			s := newScene(t)
			list := entries(s)
			before := s.state()
			if got := s.node.registry.reported("rogue.test"); got != nil {
				t.Fatalf("before the invalid entry: %v", got)
			}
			s.rogue.writes(list...)
			honest := s.own.asserts("what comes after")
			s.rogue.writesNow(honest)
			s.node.pull(s.rogue, s.rogue.origin)
			if logStatus := s.node.logStatus(s.rogue.origin); logStatus.Refused != uint64(len(list)) || logStatus.Quarantined+logStatus.Missing != 0 {
				t.Errorf("of %d invalid entries %d were refused; quarantined %d, missing %d", len(list), logStatus.Refused, logStatus.Quarantined, logStatus.Missing)
			}
			if after := s.state(); after != before {
				t.Errorf("before:\n%s\nafter:\n%s", before, after)
			}
			if got := s.node.registry.reported("rogue.test"); got == nil || !strings.Contains(got.Error(), "is refused") {
				t.Errorf("the registry has the complaint %v", got)
			}
			s.node.active(honest)
			another := s.world.node("another.test") // a node that reads all at once answers the same
			another.pull(s.rogue, s.rogue.origin)
			another.pull(s.honest, s.honest.origin)
			s.node = another
			if again := s.state(); again != before {
				t.Errorf("read at once:\n%s\nand in two goes:\n%s", again, before)
			}
			another.active(honest)
		})
	}
}

// TestTimestampsAreComparedWithTheHomesLog, however late a replica reads it. The limit is five and
// a half minutes.
func TestTimestampsAreComparedWithTheHomesLog(t *testing.T) {
	synctest.Test(t, testTimestampsAreComparedWithTheHomesLog)
}

func testTimestampsAreComparedWithTheHomesLog(t *testing.T) {
	s := newScene(t)
	var list []*protocol.Assertion
	for _, apart := range []time.Duration{5*time.Minute + 30*time.Second, -5*time.Minute - 30*time.Second, 0} {
		p := s.own.payload("a photo")
		p.Timestamp = s.world.clock.Now().Add(apart).Format(time.RFC3339Nano)
		list = append(list, s.own.assertion(p, &s.own.keys[0]))
		s.rogue.writesNow(list[len(list)-1])
	}
	s.world.clock.move(30 * 24 * time.Hour)
	s.node.pull(s.rogue, s.rogue.origin)
	s.node.active(list...)
}

// TestAssertionsOfOneHomeAboutAnArtifactAreLimited to the first in its log. Other homes' assertions
// are not affected.
func TestAssertionsOfOneHomeAboutAnArtifactAreLimited(t *testing.T) {
	testtier.Long(t)
	synctest.Test(t, testAssertionsOfOneHomeAboutAnArtifactAreLimited)
}

func testAssertionsOfOneHomeAboutAnArtifactAreLimited(t *testing.T) {
	const most = 1_000
	s := newScene(t)
	s.node = s.world.node("limited.test", func(o *mirror.Options) { o.Limits.AssertionsOfHome = most })
	s.node.pull(s.honest, s.honest.origin)
	var list []*protocol.Assertion
	for i := range most + 20 {
		p := s.own.payload("a crowded photo")
		p.Timestamp = s.world.clock.Now().Add(time.Duration(i) * time.Millisecond).Format(time.RFC3339Nano)
		list = append(list, s.own.assertion(p, &s.own.keys[0]))
		s.rogue.writesNow(list[i])
	}
	s.node.pull(s.rogue, s.rogue.origin)
	if count, err := s.node.store.CountArtifact(t.Context(), list[0].Payload.Artifact, "rogue.test", 2*most); count != most || err != nil {
		t.Errorf("%d are kept (%v)", count, err)
	}
	s.node.active(list[:most]...)
	s.node.ignores(list[most:]...)
	if s.node.registry.reported("rogue.test") == nil {
		t.Error("nothing is reported")
	}
	usual := s.world.node("usual.test") // it has room for what a home reserves for verified domains
	usual.pull(s.rogue, s.rogue.origin)
	usual.active(list[most:]...)
	other := s.theirs.asserts("a crowded photo")
	s.honest.writesNow(other)
	s.node.pull(s.honest, s.honest.origin)
	s.node.active(other)
}

// TestAFloodOfIssuersUsesItsOwnBudget, as a flood of claims does, and refused records use more of
// it.
func TestAFloodOfIssuersUsesItsOwnBudget(t *testing.T) {
	synctest.Test(t, testAFloodOfIssuersUsesItsOwnBudget)
}

func testAFloodOfIssuersUsesItsOwnBudget(t *testing.T) {
	w := newWorld(t)
	flood, calm := w.node("flood.test"), w.node("calm.test")
	two := w.node("node2.test", func(o *mirror.Options) { o.Limits.EntriesPerSecond, o.Limits.EntriesPerDay = 10, 1_000 })
	for range 20 {
		i := flood.issuer("one of many")
		flood.appends(i.record(), i.asserts("a photo"), i.asserts("a text"))
	}
	two.pull(flood, flood.origin)
	if size := two.logStatus(flood.origin).Size; size != 40 {
		t.Errorf("four seconds' worth are 40 entries, and %d were taken", size)
	}
	if _, err := two.mirror.Pull(t.Context(), flood.peer, flood.origin, 60); !errors.Is(err, mirror.ErrBudget) {
		t.Errorf("over its budget the flood gave %v", err)
	}
	ghost := flood.issuer("a ghost")
	for i := range 10 {
		flood.appends(ghost.asserts(fmt.Sprint("a photo ", i)))
	}
	w.clock.move(4 * time.Second)
	two.pull(flood, flood.origin)
	if logStatus := two.logStatus(flood.origin); logStatus.Refused != 10 || logStatus.Size != 70 {
		t.Fatalf("refused %d of %d", logStatus.Refused, logStatus.Size)
	}
	flood.appends(ghost.asserts("one more"))
	// the refused records cost seventy entries more, which four seconds do not make up for
	w.clock.move(4 * time.Second)
	if _, err := two.mirror.Pull(t.Context(), flood.peer, flood.origin, 71); !errors.Is(err, mirror.ErrBudget) {
		t.Errorf("after a flood of refused records: %v", err)
	}
	i := calm.issuer("a calm one")
	a := i.asserts("a photo")
	calm.appends(i.record(), a)
	two.pull(calm, calm.origin)
	two.active(a)
}
