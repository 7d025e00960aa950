package mirror_test

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"mirnode/gossip/mirror"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
	"mirnode/store"
)

// TestMain has random logs played 25 times, unless -rapid.checks says otherwise. make soak plays more.
func TestMain(m *testing.M) {
	if err := flag.Set("rapid.checks", "25"); err != nil {
		panic(err)
	}
	os.Exit(m.Run())
}

// hostileLog is a log of a hostile home, and the body that arrives late.
type hostileLog struct {
	entries  []entryOf
	late     protocol.Record
	issuer   *issuer
	about    []*protocol.Assertion
	inEffect string // part of the answers that every node must give; "": any
}

// hostileLogs are logs whose result might depend on the order in which bodies arrive.
var hostileLogs = map[string]func(h *node) hostileLog{
	"a key is revoked from a time before what it signed": func(h *node) hostileLog {
		i := h.issuer("one")
		first := i.record()
		a := i.asserts("a photo")
		i.draft.Keys[0].RevokedAt = i.home.clock.Now()
		return hostileLog{issuer: i, late: a, about: []*protocol.Assertion{a}, inEffect: a.ID() + " is held: true",
			entries: []entryOf{h.in(0, first), h.in(1, a), h.in(2, i.record())}}
	},
	"the record that revokes the key is late": func(h *node) hostileLog {
		i := h.issuer("two")
		first := i.record()
		i.draft.Keys[0].RevokedAt = i.home.clock.Now()
		second, a := i.record(), i.asserts("a photo")
		return hostileLog{issuer: i, late: second, about: []*protocol.Assertion{a}, inEffect: a.ID() + " is held: false",
			entries: []entryOf{h.in(0, first), h.in(2, second), h.in(3, a)}}
	},
	"one payload under two keys": func(h *node) hostileLog {
		i := h.issuer("three")
		p := i.payload("a photo")
		one, two := i.assertion(p, &i.keys[0]), i.assertion(p, &i.keys[1])
		return hostileLog{issuer: i, late: one, about: []*protocol.Assertion{one}, inEffect: one.KeyFingerprint,
			entries: []entryOf{h.in(0, i.record()), h.in(1, one), h.in(2, two)}}
	},
	"two edits of one sequence": func(h *node) hostileLog {
		i := h.issuer("four")
		a := i.asserts("a photo")
		one, two := i.edits(a, 1<<53-1, "genuine"), i.edits(a, 1<<53-1, "satire")
		return hostileLog{issuer: i, late: one, about: []*protocol.Assertion{a}, inEffect: "genuine",
			entries: []entryOf{h.in(0, i.record()), h.in(0, a), h.in(0, one), h.in(0, two)}}
	},
	"two records of an issuer of one sequence": func(h *node) hostileLog {
		i := h.issuer("five")
		first, a := i.record(), i.asserts("a photo")
		i.draft.Name = "five, genuine"
		one := i.record()
		i.draft.Sequence--
		i.draft.Name = "five, satire"
		two := i.record()
		return hostileLog{issuer: i, late: one, about: []*protocol.Assertion{a}, inEffect: "five, genuine",
			entries: []entryOf{h.in(0, first), h.in(0, a), h.in(0, one), h.in(0, two)}}
	},
	"two revocations in one millisecond": func(h *node) hostileLog {
		i := h.issuer("six")
		a := i.asserts("a photo")
		one, two := i.revokes(a), i.revokesWith(a, &i.keys[1], "another reason")
		return hostileLog{issuer: i, late: one, about: []*protocol.Assertion{a}, inEffect: string(one.Raw()),
			entries: []entryOf{h.in(0, i.record()), h.in(0, a), h.in(0, one), h.in(0, two)}}
	},
	"one revocation under two keys": func(h *node) hostileLog {
		i := h.issuer("seven")
		a := i.asserts("a photo")
		one, two := i.revokes(a), i.revokesWith(a, &i.keys[1], "")
		return hostileLog{issuer: i, late: one, about: []*protocol.Assertion{a}, inEffect: string(one.Raw()),
			entries: []entryOf{h.in(0, i.record()), h.in(0, a), h.in(1, one), h.in(2, two)}}
	},
	"a revocation and an edit before their assertion": func(h *node) hostileLog {
		i := h.issuer("eight")
		a := i.asserts("a photo")
		r, e := i.revokes(a), i.edits(a, 1, "too early")
		return hostileLog{issuer: i, late: r, about: []*protocol.Assertion{a}, inEffect: "revoked: false",
			entries: []entryOf{h.in(0, i.record()), h.in(0, r), h.in(0, e), h.in(1, a)}}
	},
	"an edit before its assertion, and again after it": func(h *node) hostileLog {
		i := h.issuer("eleven")
		a := i.asserts("a photo")
		one, two := i.edits(a, 1, "genuine"), i.edits(a, 1, "satire")
		return hostileLog{issuer: i, late: one, about: []*protocol.Assertion{a}, inEffect: "satire",
			entries: []entryOf{h.in(0, i.record()), h.in(1, one), h.in(2, a), h.in(3, two), h.in(4, one)}}
	},
	"an assertion before the record that lists its key, and again after it": func(h *node) hostileLog {
		i := h.issuer("twelve")
		first := i.record()
		key := i.adds(protocol.ES256)
		second, a := i.record(), i.assertion(i.payload("a photo"), key)
		return hostileLog{issuer: i, late: second, about: []*protocol.Assertion{a}, inEffect: start.Add(3 * time.Second).Format(time.RFC3339Nano),
			entries: []entryOf{h.in(0, first), h.in(1, a), h.in(2, second), h.in(3, a)}}
	},
	"the log names one assertion twice": func(h *node) hostileLog {
		i := h.issuer("nine")
		a := i.asserts("a photo")
		return hostileLog{issuer: i, late: a, about: []*protocol.Assertion{a}, inEffect: start.Add(time.Second).Format(time.RFC3339Nano),
			entries: []entryOf{h.in(0, i.record()), h.in(1, a), h.in(1, i.asserts("a film")), h.in(2, a)}}
	},
	"a revocation before its assertion, and again after it": func(h *node) hostileLog {
		i := h.issuer("ten")
		a := i.asserts("a photo")
		r := i.revokes(a)
		again := start.Add(3 * time.Second).Format(time.RFC3339Nano)
		return hostileLog{issuer: i, late: a, about: []*protocol.Assertion{a}, inEffect: "revoked: true at " + again,
			entries: []entryOf{h.in(0, i.record()), h.in(1, r), h.in(2, a), h.in(3, r)}}
	},
}

// in is a record that is logged so many seconds after the start.
func (n *node) in(seconds int, r protocol.Record) entryOf {
	return entryOf{record: r, at: start.Add(time.Duration(seconds) * time.Second)}
}

// revokesWith makes a revocation with a reason under a key.
func (i *issuer) revokesWith(a *protocol.Assertion, key *signingKey, reason string) *protocol.Revocation {
	i.t.Helper()
	return i.revocation(&protocol.RevocationPayload{
		Action: protocol.ActionRevoke, AssertionID: a.ID(), IssuerID: i.id(), Timestamp: i.home.clock.Now().Format(time.RFC3339Nano), Reason: reason,
	}, key)
}

// answers returns all that a node answers about a hostile log, except to its operator.
func (n *node) answers(l *hostileLog) string {
	n.t.Helper()
	var b strings.Builder
	fmt.Fprintf(&b, "%s\n", n.knowsIssuer(l.issuer.id()))
	for _, a := range l.about {
		k, held := n.knows(a)
		fmt.Fprintf(&b, "%s is held: %v, at %s, revoked: %v at %s, %+v\n", a.ID(), held, k.at.Format(time.RFC3339Nano),
			k.revocation != "", k.revoked.Format(time.RFC3339Nano), k)
		count, err := n.store.CountArtifact(n.t.Context(), a.Payload.Artifact, l.issuer.home.domain, 2_000)
		fmt.Fprintln(&b, count, err)
		_, err = n.store.VisitArtifact(n.t.Context(), a.Payload.Artifact, store.ArtifactQuery{}, func(s *store.AssertionState) {
			fmt.Fprintf(&b, "%s %x %s\n", s.Raw, s.SupersededBy, s.Metadata)
		})
		fmt.Fprintln(&b, err)
	}
	_, err := n.store.VisitIssuer(n.t.Context(), l.issuer.id(), 0, "", func(s *store.AssertionState) { fmt.Fprintf(&b, "%s %s\n", s.Raw, s.HomeIngestedAt) })
	fmt.Fprintln(&b, err)
	return b.String()
}

// processesAll retries missing and quarantined records until none is left.
func (n *node) processesAll(home *node) {
	n.t.Helper()
	for range 40 {
		n.clock.move(7 * time.Hour)
		n.retry()
		if logStatus := n.logStatus(home.origin); logStatus.Missing+logStatus.Quarantined == 0 {
			return
		}
	}
	n.t.Fatalf("%s has %+v for good", n.domain, n.logStatus(home.origin))
}

// TestNodesAnswerTheSame: a node answers the same whichever bodies arrive late.
func TestNodesAnswerTheSame(t *testing.T) {
	testtier.Long(t)
	for name, scene := range hostileLogs {
		runInBubble(t, name, func(t *testing.T) {
			w := newWorld(t)
			home, prompt := w.node("home.test"), w.node("prompt.test")
			l := scene(home)
			home.writes(l.entries...)
			w.clock.move(time.Minute)
			prompt.pull(home, home.origin)
			prompt.processesAll(home) // records that the log names twice
			want := prompt.answers(&l)
			if !strings.Contains(want, l.inEffect) {
				t.Fatalf("in the log's order a node answers without %q:\n%s", l.inEffect, want)
			}
			var cases [][]protocol.Record
			for _, e := range l.entries {
				cases = append(cases, []protocol.Record{e.record})
			}
			all := make([]protocol.Record, len(l.entries))
			for i, e := range l.entries {
				all[i] = e.record
			}
			cases = append(cases, all, []protocol.Record{l.late, all[0]}, all[1:])
			for i := range 2 * len(cases) {
				late, together := cases[i/2], i%2 == 1
				if together && len(late) == 1 {
					continue
				}
				tardy := w.node(fmt.Sprintf("tardy%d.test", i))
				tardy.knowsOnly(home)
				home.withhold(late...)
				tardy.pull(home, home.origin)
				// All at once, or one after the other from the last to the first.
				for n := len(late); n > 0; n-- {
					if together {
						n = 1
					}
					home.withhold(late[:n-1]...)
					w.clock.move(time.Hour)
					tardy.retry()
				}
				tardy.processesAll(home)
				if got := tardy.answers(&l); got != want {
					t.Errorf("with %d bodies late (together: %v) a node answers\n%s\nand with none\n%s", len(late), together, got, want)
				}
				if logStatus := tardy.logStatus(home.origin); logStatus.GivenUp > 0 || logStatus.Refused != prompt.logStatus(home.origin).Refused {
					t.Errorf("with %d bodies late (together: %v) it has %+v", len(late), together, logStatus)
				}
			}
		})
	}
}

// TestNodesAnswerTheSameAcrossEpochs: a revocation that is refused in an earlier log, because it is
// before its assertion, counts in a later log.
func TestNodesAnswerTheSameAcrossEpochs(t *testing.T) {
	synctest.Test(t, testNodesAnswerTheSameAcrossEpochs)
}

func testNodesAnswerTheSameAcrossEpochs(t *testing.T) {
	w := newWorld(t)
	home, prompt, tardy := w.node("home.test"), w.node("prompt.test"), w.node("tardy.test")
	i := home.issuer("one")
	first, a := i.record(), i.asserts("a photo")
	r := i.revokes(a)
	home.writes(home.in(0, first), home.in(1, r), home.in(2, a))
	prompt.pull(home, home.origin)
	tardy.knowsOnly(home)
	home.withhold(first)
	tardy.pull(home, home.origin)
	next := w.nodeAt(protocol.Origin{Domain: home.domain, Network: home.origin.Network, Epoch: 2}, t.TempDir(), true)
	next.writes(next.in(3, r))
	for _, n := range []*node{prompt, tardy} {
		n.pull(next, next.origin)
		n.meet(prompt) // has the late body
		n.processesAll(home)
		n.processesAll(next)
		n.revoked(a, r)
		if k, _ := n.knows(a); !k.revoked.Equal(start.Add(3 * time.Second)) {
			t.Errorf("on %s the assertion is revoked at %s", n.domain, k.revoked)
		}
	}
}

// TestTheFirstLogPositionCounts, even if the body arrived by a later entry and was quarantined.
func TestTheFirstLogPositionCounts(t *testing.T) {
	synctest.Test(t, testTheFirstLogPositionCounts)
}

func testTheFirstLogPositionCounts(t *testing.T) {
	w := newWorld(t)
	home, replica := w.node("home.test"), w.node("node1.test")
	replica.knowsOnly(home)
	i := home.issuer("one")
	first, a := i.record(), i.asserts("a photo")
	r := i.revokes(a)
	home.writes(home.in(0, first), home.in(1, a), home.in(2, r))
	home.withhold(first, a, r)
	replica.pull(home, home.origin)
	home.writes(home.in(3, r))
	home.withhold(first, a)
	replica.pull(home, home.origin)
	home.withhold()
	replica.processesAll(home)
	if k, _ := replica.knows(a); !k.revoked.Equal(start.Add(2 * time.Second)) {
		t.Errorf("the assertion is revoked at %s", k.revoked)
	}
}

// TestAReplacedRecordMayBeLoggedAgain: the body of the first edit arrives late, and further entries
// name the edit that it replaces.
func TestAReplacedRecordMayBeLoggedAgain(t *testing.T) {
	synctest.Test(t, testAReplacedRecordMayBeLoggedAgain)
}

func testAReplacedRecordMayBeLoggedAgain(t *testing.T) {
	w := newWorld(t)
	home, replica := w.node("home.test"), w.node("node1.test")
	replica.knowsOnly(home)
	i := home.issuer("one")
	a := i.asserts("a photo")
	one, two := i.edits(a, 1, "genuine"), i.edits(a, 1, "satire")
	home.writesNow(i.record(), a, one)
	for range 10 {
		home.writesNow(two)
	}
	home.withhold(one)
	replica.pull(home, home.origin)
	home.withhold()
	replica.processesAll(home)
	if k, _ := replica.knows(a); !strings.Contains(k.metadata, "genuine") {
		t.Errorf("the assertion has %s", k.metadata)
	}
	if logStatus := replica.logStatus(home.origin); logStatus.Refused != 10 {
		t.Errorf("refused %d", logStatus.Refused)
	}
}

// TestARecordReplacedDuringAPullIsFetchedAgain: the record is held when a pull begins, and replaced
// before its entries are processed.
func TestARecordReplacedDuringAPullIsFetchedAgain(t *testing.T) {
	synctest.Test(t, testARecordReplacedDuringAPullIsFetchedAgain)
}

func testARecordReplacedDuringAPullIsFetchedAgain(t *testing.T) {
	w := newWorld(t)
	home, replica := w.node("home.test"), w.node("node1.test")
	replica.knowsOnly(home)
	i := home.issuer("one")
	a := i.asserts("a photo")
	one, two := i.edits(a, 1, "genuine"), i.edits(a, 1, "satire")
	home.writesNow(i.record(), a, one, two)
	home.withhold(one)
	replica.pull(home, home.origin)
	home.writesNow(two, i.asserts("a film"))
	w.clock.move(time.Minute)
	home.alters(func(path string, honest []byte) []byte {
		if path == "/records/fetch" { // the pull fetches the film
			home.alters(nil)
			home.withhold()
			replica.retry()
		}
		return honest
	})
	replica.pull(home, home.origin)
	replica.processesAll(home)
	if k, _ := replica.knows(a); !strings.Contains(k.metadata, "genuine") {
		t.Errorf("the assertion has %s", k.metadata)
	}
}

// TestALateAssertionReplacesTheLastOfAThousand, although the log names the last one again.
func TestALateAssertionReplacesTheLastOfAThousand(t *testing.T) {
	testtier.Long(t)
	synctest.Test(t, testALateAssertionReplacesTheLastOfAThousand)
}

func testALateAssertionReplacesTheLastOfAThousand(t *testing.T) {
	const most = 1_000
	w := newWorld(t)
	home := w.node("home.test")
	replica := w.node("node1.test", func(o *mirror.Options) { o.Limits.AssertionsOfHome = most })
	replica.knowsOnly(home)
	i := home.issuer("one")
	home.writesNow(i.record())
	var list []*protocol.Assertion
	for n := range most + 1 {
		p := i.payload("a crowded photo")
		p.Timestamp = start.Add(time.Duration(n) * time.Millisecond).Format(time.RFC3339Nano)
		list = append(list, i.assertion(p, &i.keys[0]))
		home.writesNow(list[n])
	}
	home.writesNow(list[most])
	home.withhold(list[0])
	replica.pull(home, home.origin)
	home.withhold()
	replica.processesAll(home)
	replica.active(list[:most]...)
	replica.ignores(list[most])
}

// shortens makes the node show only a part of its made-up log.
func (n *node) shortens(entries []protocol.Entry) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.made.entries = entries
}

// TestNodesAnswerTheSameForRandomLogs of one issuer: names, keys, assertions, revocations and edits
// in any order. Entries are pulled in random parts, bodies arrive in random order, and the home's
// domain is unreachable at times. It runs in real time, because rapid needs the test's deadline.
func TestNodesAnswerTheSameForRandomLogs(t *testing.T) {
	w := newWorld(t)
	prompt, tardy := w.node("prompt.test"), w.node("tardy.test")
	homes := 0
	rapid.Check(t, func(r *rapid.T) {
		homes++
		home := w.node(fmt.Sprintf("home%d.test", homes))
		defer home.store.Close()
		defer home.server.Close()
		l := randomLog(r, home)
		home.writes(l.entries...)
		w.clock.move(time.Minute)
		prompt.pull(home, home.origin)
		prompt.processesAll(home) // records that the log names twice
		tardy.knowsOnly(home)
		var late []protocol.Record
		for _, e := range l.entries {
			if rapid.Bool().Draw(r, "late") {
				late = append(late, e.record)
			}
		}
		late = rapid.Permutation(late).Draw(r, "order")
		home.withhold(late...)
		all := home.made.entries
		for end := 0; end < len(all) || len(late) > 0; {
			if rapid.Bool().Draw(r, "silent") {
				w.domains.silence(home.domain)
			}
			if end < len(all) {
				end = rapid.IntRange(end+1, len(all)).Draw(r, "end")
				home.shortens(all[:end])
				tardy.pull(home, home.origin)
			}
			late = late[rapid.IntRange(0, len(late)).Draw(r, "coming"):]
			home.withhold(late...)
			w.clock.move(time.Duration(rapid.IntRange(0, 3600).Draw(r, "seconds")) * time.Second)
			var err error
			switch rapid.SampledFrom([]string{"nothing", "quarantined", "missing", "all"}).Draw(r, "retries") {
			case "quarantined":
				_, _, err = tardy.mirror.Retry(t.Context())
			case "missing":
				_, _, err = tardy.mirror.RetryMissing(t.Context())
			case "all":
				tardy.retry()
			}
			if err != nil {
				r.Fatal(err)
			}
			w.domains.publish(home.domain, public(home.domain))
		}
		tardy.processesAll(home)
		if got, want := tardy.answers(&l), prompt.answers(&l); got != want {
			r.Errorf("of the log\n%sa node answers\n%s\nand another\n%s", l.String(), got, want)
		}
	})
}

func shortHash(r protocol.Record) []byte {
	hash := r.RecordHash()
	return hash[:4]
}

// String returns the log, one line for each entry.
func (l *hostileLog) String() string {
	var b strings.Builder
	for n, e := range l.entries {
		fmt.Fprintf(&b, "%d %x ", n, shortHash(e.record))
		switch r := e.record.(type) {
		case *protocol.Issuer:
			fmt.Fprintf(&b, "issuer %d, keys revoked: %v, %v", r.Sequence, !r.Keys[0].RevokedAt.IsZero(), !r.Keys[1].RevokedAt.IsZero())
		case *protocol.Assertion:
			fmt.Fprint(&b, "assertion ", r.ID()[10:18], " by ", r.KeyFingerprint[:4])
		case *protocol.Revocation:
			fmt.Fprint(&b, "revocation of ", r.AssertionID[10:18], " by ", r.KeyFingerprint[:4], " ", r.Reason)
		case *protocol.MetadataEdit:
			fmt.Fprint(&b, "edit ", r.Sequence, " of ", r.AssertionID[10:18], " ", r.Metadata.DisplayName)
		}
		fmt.Fprintln(&b)
	}
	return b.String()
}

// randomLog makes a log of up to 14 entries about a few assertions of one issuer.
func randomLog(r *rapid.T, home *node) hostileLog {
	i := home.issuer("anybody")
	l, began := hostileLog{issuer: i}, home.clock.Now()
	for _, artifact := range []string{"a photo", "a film"} {
		l.about = append(l.about, i.asserts(artifact+" of "+home.domain)) // no other log is about them
	}
	var all []protocol.Record
	entries := rapid.SliceOfN(rapid.IntRange(0, 7), 2, 14).Draw(r, "entries")
	all = append(all, i.record())
	for n, what := range entries {
		a := l.about[n%2]
		key := &i.keys[rapid.IntRange(0, 1).Draw(r, "key")]
		switch what {
		case 0:
			i.draft.Name = fmt.Sprint("name ", n)
			all = append(all, i.record())
		case 1:
			i.draft.Sequence--
			i.draft.Name = fmt.Sprint("other name ", n)
			all = append(all, i.record())
		case 2:
			if at := slices.IndexFunc(i.draft.Keys, func(k protocol.IssuerKey) bool { return k.Fingerprint == key.Fingerprint }); i.draft.Keys[at].RevokedAt.IsZero() {
				i.draft.Keys[at].RevokedAt = home.clock.Now()
			}
			all = append(all, i.record())
		case 3, 4:
			all = append(all, i.assertion(&a.Payload, key))
		case 5:
			all = append(all, i.revokesWith(a, key, rapid.SampledFrom([]string{"", "another"}).Draw(r, "reason")))
		case 6:
			all = append(all, i.edits(a, uint64(1+rapid.IntRange(0, 1).Draw(r, "sequence")), fmt.Sprint("edit ", n)))
		case 7:
			all = append(all, all[rapid.IntRange(0, len(all)-1).Draw(r, "again")])
		}
	}
	for n, record := range all {
		l.entries = append(l.entries, entryOf{record: record, at: began.Add(time.Duration(n/3) * time.Second)})
	}
	return l
}

// A home repeats an issuer's latest record in its next log, which a late node may read first.
func TestAnIssuerRecordFromALaterLogCountsInTheEarlierOne(t *testing.T) {
	synctest.Test(t, testAnIssuerRecordFromALaterLogCountsInTheEarlierOne)
}

func testAnIssuerRecordFromALaterLogCountsInTheEarlierOne(t *testing.T) {
	w := newWorld(t)
	home, late := w.node("home.test"), w.node("late.test")
	i := home.issuer("one")
	first := i.record()
	key := i.adds(protocol.ES256)
	second, a := i.record(), i.assertion(i.payload("a photo"), key)
	home.writes(home.in(0, first), home.in(1, second), home.in(2, a))
	next := w.nodeAt(protocol.Origin{Domain: home.domain, Network: home.origin.Network, Epoch: 2}, t.TempDir(), true)
	next.writes(next.in(3, second))
	late.pull(next, next.origin)
	late.pull(home, home.origin)
	late.processesAll(home)
	if _, held := late.knows(a); !held {
		t.Errorf("the assertion is not held: %+v", late.logStatus(home.origin))
	}
}
