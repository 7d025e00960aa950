package mirror_test

import (
	"context"
	"regexp"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/gossip/mirror"
	"mirnode/internal/serving/trust/declaration"
	"mirnode/protocol"
	"mirnode/store"
)

// dependent is a rule under which the revocation for child.test needs one for parent.test, and
// that for bad.test is invalid.
type dependent struct{ at *node }

func (d *dependent) Check(ctx context.Context, c declaration.Candidate) error {
	switch c.Record.Terms()[0] {
	case "bad.test":
		return &protocol.Error{Code: protocol.InvalidSchema, Message: "not wanted"}
	case "child.test":
		if found, err := d.at.store.Declarations(ctx, c.Record.Kind(), "parent.test", 0, 1); err != nil || found != nil {
			return err
		}
		return &declaration.Wait{For: "parent.test", Reason: "the parent is missing"}
	}
	return nil
}

// answeredRecord matches a line in an answer of /records/fetch.
var answeredRecord = regexp.MustCompile(`(?m)^.*?("record":"[0-9a-f]{64}").*$`)

func TestDeclarationsPassTheirRuleOnEveryPath(t *testing.T) {
	synctest.Test(t, testDeclarationsPassTheirRuleOnEveryPath)
}

func testDeclarationsPassTheirRuleOnEveryPath(t *testing.T) {
	w := newWorld(t)
	declare := func(n *node, domains ...string) {
		t.Helper()
		for _, domain := range domains {
			r, err := protocol.NewKeyRevocation(domain, n.origin.Network, keyOf(domain))
			if err == nil {
				_, err = n.store.AppendRecords(t.Context(), []store.RecordToAppend{{Record: r}})
			}
			if err != nil {
				t.Fatal(err)
			}
		}
	}
	reader := func(domain string) *node {
		rule := new(dependent)
		rule.at = w.node(domain, func(o *mirror.Options) { o.Declarations = rule })
		return rule.at
	}
	want := func(n, of *node, held int, quarantined, refused uint64) {
		t.Helper()
		found, err := n.store.Declarations(t.Context(), protocol.KindKeyRevocation, "", 0, 9)
		status := n.logStatus(of.origin)
		if err != nil || len(found) != held || status.Quarantined != quarantined || status.Refused != refused {
			t.Errorf("%d are held: %+v, %v", len(found), status, err)
		}
	}
	whole, early := w.node("whole.test"), w.node("early.test")
	declare(whole, "parent.test", "bad.test", "child.test")
	declare(early, "child.test")

	inOrder := reader("node1.test") // the rule sees the earlier records of the same batch
	inOrder.pull(whole, whole.origin)
	want(inOrder, whole, 2, 0, 1)

	waiting, parent := reader("node2.test"), w.node("parent.test")
	waiting.pull(early, early.origin)
	want(waiting, early, 0, 1, 0)
	declare(parent, "parent.test")
	waiting.pull(parent, parent.origin) // ends the wait without a retry
	want(waiting, early, 2, 0, 0)

	upgraded := reader("node3.test") // fetches bodies after their entries were processed
	upgraded.knowsOnly(whole)
	whole.alters(func(path string, honest []byte) []byte {
		if path == "/records/fetch" {
			return answeredRecord.ReplaceAll(honest, []byte(`{$1,"missing":true}`))
		}
		return honest
	})
	upgraded.pull(whole, whole.origin)
	want(upgraded, whole, 0, 0, 0)
	whole.alters(nil)
	w.clock.move(time.Minute)
	upgraded.retry()
	want(upgraded, whole, 2, 0, 1)
}
