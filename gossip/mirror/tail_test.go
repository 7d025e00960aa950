package mirror_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/gossip/mirror"
	"mirnode/gossip/planner"
	"mirnode/store"
)

type tail struct {
	Checkpoint string              `json:"checkpoint"`
	Entries    []string            `json:"entries"`
	Records    []map[string]string `json:"records"`
}

func (n *node) serveTail(w http.ResponseWriter, r *http.Request, log store.LogStatus) {
	var from uint64
	fmt.Sscan(r.URL.Query().Get("start"), &from)
	answer := tail{Checkpoint: string(log.Checkpoint.Note)}
	entries, _ := n.store.Entries(r.Context(), log.Origin, from, log.Size)
	for _, e := range entries {
		record, _ := n.store.Record(r.Context(), e.Record)
		answer.Entries = append(answer.Entries, string(e.Canonical()))
		answer.Records = append(answer.Records,
			map[string]string{"record": fmt.Sprintf("%x", e.Record), "kind": string(e.Kind), "body": string(record.Raw)})
	}
	json.NewEncoder(w).Encode(answer)
}

// requestsFor counts the requests for paths with that end.
func (n *node) requestsFor(suffix string) (count int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for path, times := range n.asked {
		if strings.HasSuffix(path, suffix) {
			count += times
		}
	}
	return count
}

func TestATailIsCheckedLikeAnyAnswer(t *testing.T) {
	for name, c := range map[string]struct {
		change   func(*tail)
		want     planner.Outcome
		requests int // 0: any number
	}{
		"whole":                {func(*tail) {}, planner.Pulled, 1},
		"some bodies left out": {func(a *tail) { a.Records = a.Records[:1] }, planner.Pulled, 2},
		"the checkpoint alone": {func(a *tail) { a.Entries, a.Records = nil, nil }, planner.Pulled, 3},
		"an altered body": {func(a *tail) {
			a.Records[1]["body"] = strings.Replace(a.Records[1]["body"], "completed", "cancelled", 1)
		}, planner.Refused, 0},
		"bodies out of order":   {func(a *tail) { slices.Reverse(a.Records) }, planner.Refused, 0},
		"an altered entry":      {func(a *tail) { a.Entries[0] = string(swapDigits([]byte(a.Entries[0]))) }, planner.Refused, 0},
		"an entry that is none": {func(a *tail) { a.Entries[0] = "{}" }, planner.Refused, 0},
		"too many entries":      {func(a *tail) { a.Entries = slices.Repeat(a.Entries, mirror.TailEntries) }, planner.Refused, 0},
		"bodies of no entries":  {func(a *tail) { a.Entries = nil }, planner.Refused, 0},
		"an altered checkpoint": {func(a *tail) { a.Checkpoint = strings.Replace(a.Checkpoint, "\n5\n", "\n4\n", 1) }, planner.Refused, 0},
	} {
		runInBubble(t, name, func(t *testing.T) {
			w := newWorld(t)
			one, relay, two := w.node("node1.test"), w.node("relay.test"), w.node("node2.test")
			list := claims(t, 0, 5)
			one.takes(list[:2]...)
			two.pull(one, one.origin)
			one.takes(list[2:]...)
			relay.pull(one, one.origin)
			relay.tails = true
			relay.alters(func(path string, honest []byte) []byte {
				var answer tail
				if strings.HasSuffix(path, "/tail") && json.Unmarshal(honest, &answer) == nil {
					c.change(&answer)
					honest, _ = json.Marshal(answer)
				}
				return honest
			})
			result, err := two.mirror.Pull(t.Context(), relay.peer, one.origin, 5)
			if result.Outcome != c.want || c.requests > 0 && relay.requestsFor("") != c.requests {
				t.Errorf("%+v (%v) after %d requests", result, err, relay.requestsFor(""))
			}
			if c.want == planner.Refused {
				two.pull(one, one.origin)
			}
			two.same(one)
			two.holds(list...)
		})
	}
}

func TestAPeerWithoutTailsIsAskedOnceAnHour(t *testing.T) {
	synctest.Test(t, testAPeerWithoutTailsIsAskedOnceAnHour)
}

func testAPeerWithoutTailsIsAskedOnceAnHour(t *testing.T) {
	w := newWorld(t)
	one, two := w.node("node1.test"), w.node("node2.test")
	for i, want := range []int{1, 1, 2} {
		one.takes(claim(t, i))
		two.pull(one, one.origin)
		if two.holds(claim(t, i)); one.requestsFor("/tail") != want {
			t.Errorf("pull %d: asked %d times", i, one.requestsFor("/tail"))
		}
		w.clock.move(40 * time.Minute)
	}
}

func TestASilentPeerIsLate(t *testing.T) {
	synctest.Test(t, testASilentPeerIsLate)
}

func testASilentPeerIsLate(t *testing.T) {
	w := newWorld(t)
	one, two := w.node("node1.test"), w.node("node2.test")
	one.stall = "/tail"
	result, err := two.mirror.PullWithin(t.Context(), one.peer, one.origin, 1, time.Millisecond)
	if result.Outcome != planner.Late {
		t.Errorf("PullWithin() = %+v, %v, want the outcome Late", result, err)
	}
}
