package mirror_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/gossip/mirror"
	"mirnode/gossip/planner"
	"mirnode/protocol"
	"mirnode/translog"
)

// pull pulls the log of origin from a node, and fails the test on an error.
func (n *node) pull(from *node, origin protocol.Origin) planner.PullResult {
	n.t.Helper()
	result, err := n.mirror.Pull(n.t.Context(), from.peer, origin, from.logStatus(origin).Size)
	if err != nil {
		n.t.Fatalf("pulling %s from %s: %v", origin, from.domain, err)
	}
	return result
}

func TestPullBringsAMirrorUp(t *testing.T) {
	synctest.Test(t, testPullBringsAMirrorUp)
}

func testPullBringsAMirrorUp(t *testing.T) {
	w := newWorld(t)
	one, two, three := w.node("node1.test"), w.node("node2.test"), w.node("node3.test")
	list := claims(t, 0, 350)
	one.takes(list[:300]...)

	result := two.pull(one, one.origin)
	if result.Outcome != planner.Pulled || result.Size != 300 || result.Behind {
		t.Fatalf("the pull gave %+v", result)
	}
	two.same(one)
	two.holds(list[:300]...)

	one.takes(list[300:]...)
	two.pull(one, one.origin)
	three.pull(two, one.origin) // from another node's mirror
	three.same(one)
	three.holds(list...)
	record, err := three.store.Claim(t.Context(), list[320].SigHash())
	if err != nil || len(record.Positions) != 1 || record.Positions[0].Origin != one.origin.String() || record.Positions[0].Index != 320 {
		t.Fatalf("claim 320 stands at %+v (%v)", record.Positions, err)
	}
	if channels := record.Provenance.Channels; len(channels) != 1 || channels[0] != protocol.DNS {
		t.Fatalf("claim 320 was verified by %v", channels)
	}
	if asked := one.askedRecords() + two.askedRecords(); asked != 700 {
		t.Errorf("%d bodies were asked for, and each of two nodes lacked 350", asked)
	}
	// The mirror's checkpoint has the cosignatures of all nodes that hold it.
	cosigner, err := translog.NewCosignatureVerifier(two.origin.String(), public("node2.test"))
	if err != nil {
		t.Fatal(err)
	}
	if _, _, err := translog.VerifyCosignature(two.logStatus(one.origin).Checkpoint, signatures(two.logStatus(one.origin).Checkpoint.Note), cosigner); err != nil {
		t.Errorf("the mirror's checkpoint is not cosigned: %v", err)
	}
}

// signatures returns a note's signature lines.
func signatures(signed []byte) []byte {
	_, lines, _ := bytes.Cut(signed, []byte("\n\n"))
	return lines
}

func TestPullContinuesInPieces(t *testing.T) {
	synctest.Test(t, testPullContinuesInPieces)
}

func testPullContinuesInPieces(t *testing.T) {
	w := newWorld(t)
	one, two := w.node("node1.test"), w.node("node2.test")
	// more than one request returns: the first ranges are proven under the checkpoint
	list := claims(t, 0, 300)
	one.page = 120
	one.takes(list...)
	result := two.pull(one, one.origin)
	if result.Size != 300 {
		t.Fatalf("the pull gave %+v", result)
	}
	two.same(one)
	two.holds(list...)
	if one.requests("/log/tile/0/001.p/44") == 0 || one.requests("/log/entries") != 3 {
		t.Errorf("%d ranges were read, the first ones without proof", one.requests("/log/entries"))
	}
}

func TestARecordOfTwoLogsIsFetchedOnce(t *testing.T) {
	synctest.Test(t, testARecordOfTwoLogsIsFetchedOnce)
}

func testARecordOfTwoLogsIsFetchedOnce(t *testing.T) {
	w := newWorld(t)
	one, two, three := w.node("node1.test"), w.node("node2.test"), w.node("node3.test")
	list := claims(t, 0, 50)
	one.takes(list...)
	two.takes(list...)
	three.pull(one, one.origin)
	three.pull(two, two.origin)
	if asked := two.askedRecords(); asked != 0 {
		t.Errorf("%d bodies were asked for that were held", asked)
	}
	record, err := three.store.Claim(t.Context(), list[7].SigHash())
	if err != nil || len(record.Positions) != 2 {
		t.Fatalf("a claim of two logs stands at %+v (%v)", record.Positions, err)
	}
}

// invalidAnswer is a way in which a peer alters the data of an honest mirror.
type invalidAnswer struct {
	name  string
	alter func(path string, honest []byte) []byte
	want  planner.Outcome
}

func invalidAnswers(t *testing.T) []invalidAnswer {
	on := func(suffix string, change func([]byte) []byte) func(string, []byte) []byte {
		return func(path string, honest []byte) []byte {
			if strings.HasSuffix(path, suffix) {
				return change(honest)
			}
			return honest
		}
	}
	forged, err := translog.NewSigner("node1.test/mir-dev", keyOf("another node"))
	if err != nil {
		t.Fatal(err)
	}
	fake, err := translog.SignCheckpoint(forged, 30, translog.Hash{1})
	if err != nil {
		t.Fatal(err)
	}
	constant := func(data []byte) func([]byte) []byte { return func([]byte) []byte { return data } }
	replace := func(old, new string) func([]byte) []byte {
		return func(honest []byte) []byte { return bytes.Replace(honest, []byte(old), []byte(new), 1) }
	}
	return []invalidAnswer{
		{"an altered record", on("/records/fetch", replace(`mir.transaction.completed`, `mir.transaction.cancelled`)), planner.Refused},
		{"an altered entry", on("/entries", replace(`"record":"`, `"record":"00`)), planner.Refused},
		{"another record in an entry", on("/entries", swapDigits), planner.Refused},
		{"an entry left out", on("/entries", func(b []byte) []byte { _, rest, _ := bytes.Cut(b, []byte("\n")); return rest }), planner.Refused},
		// Nothing is taken, but the relay is not blamed: the log's node may have shown it that key.
		{"a checkpoint under another key", on("/checkpoint", constant(fake.Note)), planner.Pulled},
		{"a checkpoint that is none", on("/checkpoint", constant([]byte("hello\n"))), planner.Refused},
		{"an endless checkpoint", on("/checkpoint", constant(bytes.Repeat([]byte("x"), 1<<20))), planner.Refused},
		{"endless entries", on("/entries", func(b []byte) []byte { return bytes.Repeat(b, 10_000) }), planner.Refused},
		{"more entries than asked for", on("/entries", func(b []byte) []byte { return append(b, b...) }), planner.Refused},
		{"entries that are none", on("/entries", constant([]byte("{}\n"))), planner.Refused},
		{"times that step back", on("/entries", replace(`"2026-11-22T07:00:00.000Z"`, `"2027-11-22T07:00:00.000Z"`)), planner.Refused},
		{"endless bodies", on("/records/fetch", constant(bytes.Repeat([]byte("x"), 9<<20))), planner.Refused},
		{"bodies that are none", on("/records/fetch", constant([]byte("[]\n"))), planner.Refused},
		{"no bodies", on("/records/fetch", constant(nil)), planner.Refused},
		{"one body at a time", on("/records/fetch", func(b []byte) []byte { line, _, _ := bytes.Cut(b, []byte("\n")); return line }), planner.Refused},
		{"other bodies than asked for", on("/records/fetch", func(b []byte) []byte { _, rest, _ := bytes.Cut(b, []byte("\n")); return rest }), planner.Refused},
	}
}

// swapDigits changes a digit of the first entry's record.
func swapDigits(b []byte) []byte {
	b = bytes.Clone(b)
	at := bytes.Index(b, []byte(`"record":"`)) + len(`"record":"`)
	b[at] ^= 1
	if b[at] > 'f' || b[at] > '9' && b[at] < 'a' {
		b[at] = '0'
	}
	return b
}

func TestInvalidAnswersAreRejectedAndValidOnesKept(t *testing.T) {
	for _, c := range invalidAnswers(t) {
		runInBubble(t, c.name, func(t *testing.T) {
			w := newWorld(t)
			one, hostile, victim := w.node("node1.test"), w.node("hostile.test"), w.node("node2.test")
			list := claims(t, 0, 30)
			one.takes(list...)
			hostile.pull(one, one.origin)
			hostile.alters(c.alter)
			victim.knowsOnly(hostile, one)

			result, err := victim.mirror.Pull(t.Context(), hostile.peer, one.origin, 30)
			if result.Outcome != c.want {
				t.Fatalf("the pull returned %+v (%v), want outcome %v", result, err, c.want)
			}
			var invalid *mirror.InvalidDataError
			if errors.As(err, &invalid) && (invalid.Peer != "hostile.test" || invalid.What == "") {
				t.Errorf("the error is %v", invalid)
			}
			if c.want == planner.Refused && invalid == nil {
				t.Errorf("the error is no InvalidDataError: %v", err)
			}
			if got := victim.registry.reported("hostile.test"); invalid != nil && (got == nil || !strings.Contains(got.Error(), invalid.What)) {
				t.Errorf("the registry has the complaint %v about %v", got, invalid)
			}
			if reports := victim.registry.counts["hostile.test"]; invalid != nil && reports != 1 {
				t.Errorf("one invalid answer was reported %d times", reports)
			}
			victim.pull(one, one.origin)
			victim.same(one)
			victim.holds(list...)
		})
	}
}

func TestInvalidDataFromTheOnlySourceLeavesTheRestUsable(t *testing.T) {
	synctest.Test(t, testInvalidDataFromTheOnlySourceLeavesTheRestUsable)
}

func testInvalidDataFromTheOnlySourceLeavesTheRestUsable(t *testing.T) {
	w := newWorld(t)
	one, two := w.node("node1.test"), w.node("node2.test")
	list := claims(t, 0, 20)
	one.takes(list...)
	one.alters(func(path string, honest []byte) []byte {
		if path == "/records/fetch" {
			return bytes.Replace(honest, []byte("mir.transaction.completed"), []byte("mir.transaction.cancelled"), 1)
		}
		return honest
	})
	result, err := two.mirror.Pull(t.Context(), one.peer, one.origin, 20)
	if result.Outcome != planner.Refused || result.Size != 20 {
		t.Fatalf("the pull gave %+v, %v", result, err)
	}
	two.lacks(list[0])
	two.holds(list[1:]...)
	if one := two.registry.reported("node1.test"); one == nil || !strings.Contains(one.Error(), "invalid data") {
		t.Errorf("the registry has the complaint %v", one)
	}
	one.alters(nil)
	w.clock.move(time.Minute)
	if done, _, err := two.mirror.RetryMissing(t.Context()); err != nil || done != 1 {
		t.Fatalf("the retry resolved %d (%v)", done, err)
	}
	two.holds(list...)
}

func TestASlowAnswerIsCutOff(t *testing.T) {
	for _, path := range []string{"/checkpoint", "/entries", "/records/fetch"} {
		runInBubble(t, path[1:], func(t *testing.T) {
			w := newWorld(t)
			one := w.node("node1.test")
			slow := w.node("slow.test")
			two := w.node("node2.test", impatient)
			list := claims(t, 0, 20)
			one.takes(list...)
			slow.pull(one, one.origin)
			slow.stall = path
			two.knowsOnly(slow)
			two.registry.earlier = nil
			two.meet(one)
			result, err := two.mirror.Pull(t.Context(), slow.peer, one.origin, 20)
			if path == "/records/fetch" { // another peer returned the bodies
				if result.Size != 20 || result.Outcome != planner.Unreachable {
					t.Fatalf("the pull gave %+v, %v", result, err)
				}
				two.holds(list...)
				return
			}
			if result.Outcome != planner.Unreachable || err == nil {
				t.Fatalf("the pull gave %+v, %v", result, err)
			}
		})
	}
}

func TestAFloodSlowsItsOriginAlone(t *testing.T) {
	synctest.Test(t, testAFloodSlowsItsOriginAlone)
}

func testAFloodSlowsItsOriginAlone(t *testing.T) {
	w := newWorld(t)
	flood, calm := w.node("flood.test"), w.node("calm.test")
	two := w.node("node2.test", func(o *mirror.Options) { o.Limits.EntriesPerSecond, o.Limits.EntriesPerDay = 10, 100 })
	flood.takes(claims(t, 0, 120)...)
	calm.takes(claims(t, 200, 205)...)

	if result := two.pull(flood, flood.origin); result.Size != 40 {
		t.Fatalf("four seconds' worth are 40 entries: %+v", result)
	}
	result, err := two.mirror.Pull(t.Context(), flood.peer, flood.origin, 120)
	if !errors.Is(err, mirror.ErrBudget) || result.Outcome != planner.Local {
		t.Fatalf("over its budget the flood gave %+v, %v", result, err)
	}
	if got := two.registry.heldUp("flood.test"); got == nil {
		t.Error("it is not reported why the mirror is behind")
	}
	two.pull(calm, calm.origin)
	two.same(calm)
	w.clock.move(2 * time.Second)
	if result := two.pull(flood, flood.origin); result.Size != 60 {
		t.Fatalf("after two seconds: %+v", result)
	}
	w.clock.move(10 * time.Second)
	two.pull(flood, flood.origin)
	w.clock.move(10 * time.Second)
	if result, err := two.mirror.Pull(t.Context(), flood.peer, flood.origin, 120); result.Size != 100 || !errors.Is(err, mirror.ErrBudget) {
		t.Fatalf("over the day's budget: %+v, %v", result, err)
	}
	w.clock.move(24 * time.Hour)
	two.pull(flood, flood.origin)
	two.same(flood)
}

func TestEntriesOfTheFutureWait(t *testing.T) {
	synctest.Test(t, testEntriesOfTheFutureWait)
}

func testEntriesOfTheFutureWait(t *testing.T) {
	w := newWorld(t)
	one, two := w.node("node1.test"), w.node("node2.test")
	w.clock.move(time.Hour)
	one.takes(claims(t, 0, 3)...)
	w.clock.move(-time.Hour)
	result, err := two.mirror.Pull(t.Context(), one.peer, one.origin, 3)
	if !errors.Is(err, mirror.ErrFuture) || result.Outcome != planner.Local || result.Size != 0 {
		t.Fatalf("entries an hour ahead gave %+v, %v", result, err)
	}
	if got := two.registry.heldUp("node1.test"); got == nil {
		t.Error("the wrong clock is not reported")
	}
	w.clock.move(time.Hour)
	two.pull(one, one.origin)
	two.same(one)
	if got := two.registry.heldUp("node1.test"); got != nil {
		t.Errorf("clocks agree again, but the report is %v", got)
	}
	if got := two.registry.reported("node1.test"); got != nil {
		t.Errorf("there is a complaint about an honest peer: %v", got)
	}
}

func TestOnlyAdmittedOriginsArePulled(t *testing.T) {
	synctest.Test(t, testOnlyAdmittedOriginsArePulled)
}

func testOnlyAdmittedOriginsArePulled(t *testing.T) {
	w := newWorld(t)
	one, two, three := w.node("node1.test"), w.node("node2.test"), w.node("node3.test")
	one.takes(claims(t, 0, 3)...)
	two.pull(one, one.origin)
	two.takes(claim(t, 9))
	three.knowsOnly(two)
	result, err := three.mirror.Pull(t.Context(), two.peer, one.origin, 3)
	if !errors.Is(err, mirror.ErrNotAdmitted) || result.Outcome != planner.Local {
		t.Fatalf("an origin that is not admitted gave %+v, %v", result, err)
	}
	if hints, _, err := three.mirror.LogStatuses(t.Context(), two.peer, ""); err != nil || len(hints) != 1 {
		t.Fatalf("of the logs of %s, %v are hints (%v)", two.domain, hints, err)
	}
}

func TestAPeerThatIsBehindSaysSo(t *testing.T) {
	synctest.Test(t, testAPeerThatIsBehindSaysSo)
}

func testAPeerThatIsBehindSaysSo(t *testing.T) {
	w := newWorld(t)
	one, two, three := w.node("node1.test"), w.node("node2.test"), w.node("node3.test")
	one.takes(claims(t, 0, 3)...)
	result, err := three.mirror.Pull(t.Context(), two.peer, one.origin, 3)
	if err != nil || !result.Behind || result.Outcome != planner.Pulled {
		t.Fatalf("a peer without the mirror gave %+v, %v", result, err)
	}
	two.pull(one, one.origin)
	one.takes(claims(t, 3, 6)...)
	if result := three.pull(two, one.origin); result.Size != 3 {
		t.Fatalf("a shorter mirror gave %+v", result)
	}
	three.pull(one, one.origin)
	result, err = three.mirror.Pull(t.Context(), two.peer, one.origin, 6)
	if err != nil || !result.Behind || result.Size != 6 {
		t.Fatalf("a mirror shorter than ours gave %+v, %v", result, err)
	}
}

func TestAnInterruptedPullContinues(t *testing.T) {
	synctest.Test(t, testAnInterruptedPullContinues)
}

func testAnInterruptedPullContinues(t *testing.T) {
	w := newWorld(t)
	one, two := w.node("node1.test"), w.node("node2.test")
	list := claims(t, 0, 1_000)
	one.takes(list...)
	ctx, cancel := context.WithCancel(t.Context())
	one.alters(func(path string, honest []byte) []byte {
		if path == "/records/fetch" && one.requests(path) > 1 {
			cancel()
		}
		return honest
	})
	result, err := two.mirror.Pull(ctx, one.peer, one.origin, 1_000)
	if !errors.Is(err, context.Canceled) || result.Outcome != planner.Local {
		t.Fatalf("the broken pull gave %+v, %v", result, err)
	}
	synctest.Wait() // the store still commits what the cancelled pull has handed over
	one.alters(nil)
	two.pull(one, one.origin)
	two.same(one)
	two.holds(list...)
}

func TestLogStatusesReturnWhatIsNew(t *testing.T) {
	synctest.Test(t, testLogStatusesReturnWhatIsNew)
}

func testLogStatusesReturnWhatIsNew(t *testing.T) {
	w := newWorld(t)
	one, two, three := w.node("node1.test"), w.node("node2.test"), w.node("node3.test")
	one.takes(claims(t, 0, 3)...)
	two.pull(one, one.origin)
	two.takes(claim(t, 9))
	hints, next, err := three.mirror.LogStatuses(t.Context(), two.peer, "")
	if err != nil || len(hints) != 2 {
		t.Fatalf("the poll returned %v, %v", hints, err)
	}
	found := false
	for _, h := range hints {
		found = found || h.Origin == planner.OriginID(one.origin.Hash()) && h.Size == 3
	}
	if !found {
		t.Errorf("the poll did not return the mirrored log: %v", hints)
	}
	if hints, again, err := three.mirror.LogStatuses(t.Context(), two.peer, next); err != nil || len(hints) != 0 || again != next {
		t.Errorf("without changes the poll returned %v, cursor %q (%v)", hints, again, err)
	}
}

func TestInvalidLogStatuses(t *testing.T) {
	synctest.Test(t, testInvalidLogStatuses)
}

func testInvalidLogStatuses(t *testing.T) {
	w := newWorld(t)
	one, two := w.node("node1.test"), w.node("node2.test")
	one.takes(claims(t, 0, 3)...)
	cases := map[string]func([]byte) []byte{
		"no JSON":            func([]byte) []byte { return []byte("heads") },
		"a wrong signature":  func(b []byte) []byte { return bytes.Replace(b, []byte(`mir-dev\n3\n`), []byte(`mir-dev\n4\n`), 1) },
		"an endless cursor":  func([]byte) []byte { return fmt.Appendf(nil, `{"heads":[],"next":%q}`, strings.Repeat("x", 1_000)) },
		"too many at a time": func([]byte) []byte { return []byte(`{"heads":[` + strings.Repeat("{},", 256) + `{}],"next":"1"}`) },
	}
	for name, change := range cases {
		t.Log("case:", name)
		one.alters(func(path string, honest []byte) []byte { return change(honest) })
		_, _, err := two.mirror.LogStatuses(t.Context(), one.peer, "")
		var invalid *mirror.InvalidDataError
		if !errors.As(err, &invalid) {
			t.Errorf("the poll returned %v", err)
		}
	}
	one.alters(func(string, []byte) []byte { // unknown origins, and names of no known form
		return []byte(`{"heads":[{"origin":"evil.test/mir-dev","checkpoint":"x"},{"origin":"?"}],"next":"9"}`)
	})
	if hints, next, err := two.mirror.LogStatuses(t.Context(), one.peer, ""); err != nil || len(hints) != 0 || next != "9" {
		t.Errorf("unknown origins gave %v, %q, %v", hints, next, err)
	}
}

// TestARolledBackLogIsReported: an origin that shows fewer entries than it signed before is
// reported, in a pull or a poll. A peer's mirror that is merely behind is not.
func TestARolledBackLogIsReported(t *testing.T) {
	for _, way := range []string{"a pull", "a poll"} {
		runInBubble(t, way, func(t *testing.T) {
			w := newWorld(t)
			one, two := w.node("node1.test"), w.node("node2.test")
			one.takes(claims(t, 0, 3)...)
			old := one.logStatus(one.origin).Checkpoint.Note
			two.pull(one, one.origin)
			one.takes(claims(t, 3, 6)...)
			two.pull(one, one.origin)
			if got := two.registry.reported("node1.test"); got != nil {
				t.Fatalf("before it went back: %v", got)
			}
			one.alters(func(path string, honest []byte) []byte {
				switch path {
				case "/log/checkpoint":
					return old
				case "/log/heads":
					return fmt.Appendf(nil, `{"heads":[{"origin":"node1.test/mir-dev","checkpoint":%q}],"next":"1"}`, old)
				}
				return honest
			})
			if way == "a pull" {
				two.pull(one, one.origin)
			} else if _, _, err := two.mirror.LogStatuses(t.Context(), one.peer, ""); err != nil {
				t.Fatal(err)
			}
			if got := two.registry.reported("node1.test"); got == nil || !strings.Contains(got.Error(), "from 6 entries to 3") {
				t.Errorf("the registry has the complaint %v", got)
			}
		})
	}
}
