package federation_test

import (
	"context"
	"encoding/hex"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/conformance/peer"
	"mirnode/internal/reading/words"
	"mirnode/internal/testkit/bubble"
)

// No node keeps the body of a record that it refuses, so a mirror can get that only from the log's own node.

func nameWithSpace(g *guest) peer.Record {
	record := g.record()
	record.members["name"] = "The Post "
	return record.sign()
}

func emptyContext(g *guest) peer.Record {
	denial := g.denial("another")
	denial.members["payload"].(asPayload).rawObject["context"] = ""
	return denial.sign()
}

// logDenialAfter logs a faulty record of one issuer and then a denial of another, and returns the former.
func (h *faultyHome) logDenialAfter(faulty func(*guest) peer.Record) peer.Record {
	h.t.Helper()
	post, herald := h.newGuest("post"), h.newGuest("herald")
	h.append(post.record().sign())
	refused := faulty(post)
	h.append(refused, herald.record().sign(), herald.denial("fake").sign())
	h.awaitDenial(h.Client(0), h.Client(1))
	return refused
}

// awaitDenial waits until the nodes show that denial in a complete answer.
func (h *faultyHome) awaitDenial(nodes ...*client.Client) {
	h.t.Helper()
	for _, node := range nodes {
		h.Await("the denial is shown in a complete answer", func(ctx context.Context) error {
			found, err := node.LookUp(ctx, hashOfFile("fake"), "")
			if err != nil {
				return err
			}
			headline := words.Read(found, "").Headline.String()
			if headline != denied || found.Coverage.State != client.CoverageCurrent {
				return fmt.Errorf("the answer is %q with %s", headline, asJSON(found.Coverage))
			}
			return nil
		})
	}
}

// onRequestFor has a function see the requests for a body, and counts them. The function reports whether
// it has answered.
func (h *faultyHome) onRequestFor(
	record peer.Record, answer func(http.ResponseWriter, *http.Request) bool,
) *atomic.Int64 {
	var count atomic.Int64
	intercept := func(w http.ResponseWriter, r *http.Request, hashes string) bool {
		if !strings.Contains(hashes, hex.EncodeToString(record.Hash[:])) {
			return false
		}
		count.Add(1)
		return answer(w, r)
	}
	h.intercept.Store(&intercept)
	return &count
}

func TestARefusedRecordHoldsUpNoMirror(t *testing.T) {
	for name, faulty := range map[string]func(*guest) peer.Record{"issuer": nameWithSpace, "assertion": emptyContext} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				h := startFaultyHome(t)
				h.logDenialAfter(faulty)
				h.awaitDenial(h.newMirror(0, 1).start().Client)
			})
		})
	}
}

func TestARefusedRecordThatIsLoggedTwiceHoldsUpNoMirror(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		h := startFaultyHome(t)
		h.append(h.logDenialAfter(emptyContext))
		h.awaitLog("", h.Client(0), h.Client(1))
		h.awaitDenial(h.newMirror(0, 1).start().Client)
	})
}

func TestAMirrorAsksNoOtherNodeForAClaim(t *testing.T) {
	bubble.Test(t, testAMirrorAsksNoOtherNodeForAClaim)
}

func testAMirrorAsksNoOtherNodeForAClaim(t *testing.T) {
	h := startFaultyHome(t)
	claim := h.newGuest("shop").claim()
	claim.members["subject"] = ""
	refused := claim.sign()
	h.append(refused)
	h.logDenialAfter(nameWithSpace)

	requests := h.onRequestFor(refused, func(http.ResponseWriter, *http.Request) bool { return false })
	h.awaitDenial(h.newMirror(0, 1).start().Client)
	if got := requests.Load(); got > 0 {
		t.Errorf("the mirror asked the log's own node %d times for a claim, want never", got)
	}
}

func TestAWithheldBodyStaysMissing(t *testing.T) { bubble.Test(t, testAWithheldBodyStaysMissing) }

func testAWithheldBodyStaysMissing(t *testing.T) {
	h := startFaultyHome(t)
	refused := h.logDenialAfter(nameWithSpace)
	m := h.newMirror(0, 1)
	for _, line := range []string{
		`"missing":true`,
		`"erased":{"reason":"asked for","at":"2030-01-01T00:00:00Z"}`,
		`"kind":"issuer","body":"{}"`,
	} {
		requests := h.onRequestFor(refused, func(w http.ResponseWriter, _ *http.Request) bool {
			fmt.Fprintf(w, "{\"record\":\"%x\",%s}\n", refused.Hash, line)
			return true
		})
		m.start()
		h.awaitRequest(requests)
		time.Sleep(5 * time.Second) // for the mirror to take the answer
		if covered, err := h.coverageAt(t.Context(), m.Client); err != nil || covered.Reason != client.ReasonHeldBack {
			t.Errorf("after the answer %s, the log is %s, %v, want it to be held back", line, asJSON(covered), err)
		}
		m.stop()
	}
	h.intercept.Store(nil)
	h.awaitDenial(m.start().Client)
}

func (h *faultyHome) awaitRequest(requests *atomic.Int64) {
	h.t.Helper()
	h.Await("the mirror asks the log's own node", func(context.Context) error {
		if requests.Load() == 0 {
			return fmt.Errorf("%s has had no request", faultyDomain)
		}
		return nil
	})
}

func TestASlowBodyHoldsUpNoPull(t *testing.T) { bubble.Test(t, testASlowBodyHoldsUpNoPull) }

func testASlowBodyHoldsUpNoPull(t *testing.T) {
	h := startFaultyHome(t)
	gazette := h.newGuest("gazette")
	var givenUp atomic.Bool
	requests := h.onRequestFor(h.logDenialAfter(emptyContext), func(_ http.ResponseWriter, r *http.Request) bool {
		<-r.Context().Done()
		givenUp.Store(true)
		return true
	})
	m := h.newMirror(0, 1).start("peers.poll_every=1s")
	h.awaitRequest(requests)

	h.append(gazette.record().sign(), gazette.denial("later").sign())
	h.awaitLog(client.ReasonHeldBack, m.Client)
	found, err := m.LookUp(t.Context(), hashOfFile("later"), "")
	h.Must(err)
	if len(found.Assertions) != 1 || givenUp.Load() {
		t.Errorf("the mirror has %s, and has stopped waiting for the body: %v, want the later denial before that",
			asJSON(found.Assertions), givenUp.Load())
	}
	h.intercept.Store(nil)
	h.awaitDenial(m.Client)
}
