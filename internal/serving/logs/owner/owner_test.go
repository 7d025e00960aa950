package owner_test

import (
	"crypto/ed25519"
	"strings"
	"testing"

	"mirnode/internal/serving/logs/owner"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

func TestWhoseDataItIs(t *testing.T) {
	_, own, _ := ed25519.GenerateKey(nil)
	_, other, _ := ed25519.GenerateKey(nil)
	log := func(origin string, key ed25519.PrivateKey) store.LogStatus {
		signer, err := translog.NewSigner(origin, key)
		if err != nil {
			t.Fatal(err)
		}
		checkpoint, err := translog.SignCheckpoint(signer, 1, translog.Hash{1})
		if err != nil {
			t.Fatal(err)
		}
		return store.LogStatus{Origin: origin, Size: 1, Checkpoint: checkpoint}
	}
	mirror := func(log store.LogStatus) store.LogStatus {
		log.OfPeer = true
		return log
	}
	type logs = []store.LogStatus
	const refused = "refused"
	for name, c := range map[string]struct {
		domain string
		logs   logs
		want   string // the foreign logs
	}{
		"new data":                 {"a.test", nil, ""},
		"its own, with a mirror":   {"a.test", logs{log("a.test/mir", own), log("b.test/mir", other)}, ""},
		"an earlier epoch and key": {"a.test", logs{log("a.test/mir/2", other)}, ""},
		"another network":          {"a.test", logs{log("a.test/mir-dev", own)}, refused},
		"another domain":           {"a.test", logs{log("b.test/mir", own)}, refused},
		"a peer's, with a mirror":  {"a.test", logs{log("b.test/mir", own), log("a.test/mir", other)}, refused},
		"a peer's, signed by it":   {"a.test", logs{log("b.test/mir", other), mirror(log("a.test/mir", own))}, refused},
		"a peer's, still empty":    {"a.test", logs{log("b.test/mir", other), {Origin: "a.test/mir", OfPeer: true}}, refused},
		"its own, known as a peer": {"a.test", logs{log("a.test/mir-dev", own), mirror(log("a.test/mir", own))}, "a.test/mir-dev"},
		"mixed networks":           {"a.test", logs{log("a.test/mir-dev", own), log("a.test/mir", own)}, "a.test/mir-dev"},
		"mixed, and gone back":     {"a.test", logs{log("a.test/mir", own), log("a.test/mir-dev", own)}, "a.test/mir-dev"},
		"mixed domains":            {"a.test", logs{log("b.test/mir", other), {Origin: "a.test/mir"}}, "b.test/mir"},
		"no domain":                {"", logs{log("b.test/mir", other)}, ""},
		"no domain, a trial's":     {"", logs{log("b.test/mir-dev", other)}, refused},
	} {
		node := owner.Node{Domain: c.domain, Network: protocol.Production, Key: own.Public().(ed25519.PublicKey)}
		got := strings.Join(node.Foreign(c.logs), " ")
		if node.Check(c.logs) != nil {
			got = refused
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
