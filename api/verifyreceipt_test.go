package api_test

import (
	"crypto/ed25519"
	"fmt"
	"strings"
	"testing"
	"time"

	"mirnode/protocol"
	"mirnode/translog"
)

// receiptOf returns the receipt of the last entry of another node's log.
func receiptOf(t testing.TB, l *peerLog) string {
	t.Helper()
	size := uint64(len(l.entries))
	leaves := make([]translog.Hash, size)
	for i, e := range l.entries {
		leaves[i] = translog.LeafHash(e.Canonical())
	}
	appended := translog.Grow(translog.Frontier{}, translog.PartialTiles{}, leaves)
	return string(translog.Receipt{
		Index: size - 1, Entry: l.entries[size-1].Canonical(), Proof: appended.Proof(int(size - 1)), Checkpoint: l.checkpoint(t).Note,
	}.Marshal())
}

func TestVerifyReceipts(t *testing.T) {
	f := newFixture(t, unlimited)
	claim := f.shop.claim(t)
	own := members(t, f.post(t, "/claims", string(claim.Raw())))["receipt"].(string)
	peer, gone, silent := newPeerLog("peer.example"), newPeerLog("gone.example"), newPeerLog("silent.example")
	for _, l := range []*peerLog{peer, gone, silent} {
		l.add(f.shop.claim(t))
		l.add(claim)
	}
	f.domains.keys["peer.example"] = []protocol.DomainKey{f.shop.published(), peer.signer.published()}
	theirs := receiptOf(t, peer)
	unknown := newPeerLog("peer.example")
	unknown.signer = newSigner("stranger.example")
	unknown.add(claim)
	for _, test := range []struct {
		name, target, body string
		status             int
		result, code       string
	}{
		{"of this node", "/verify", own, 200, "ACCEPT", ""},
		{"of another", "/verify", theirs, 200, "ACCEPT", ""},
		{"of a node that does not answer", "/verify", receiptOf(t, gone), 503, "", ""},
		{"of a domain without keys", "/verify", receiptOf(t, silent), 200, "REJECT", "KEY_NOT_FOUND"},
		{"by another key", "/verify", receiptOf(t, unknown), 200, "REJECT", "INVALID_SIGNATURE"},
		{"of another place", "/verify", strings.Replace(theirs, "\nindex 1\n", "\nindex 0\n", 1), 200, "REJECT", "INVALID_SIGNATURE"},
		{"cut off", "/verify", theirs[:len(theirs)/2], 200, "REJECT", "INVALID_SCHEMA"},
		{"as jq prints it", "/verify", theirs + "\n", 200, "ACCEPT", ""},
		{"with the line ends of Windows", "/verify", strings.ReplaceAll(theirs, "\n", "\r\n"), 200, "ACCEPT", ""},
		{"as an editor saves it", "/verify", "\ufeff\n" + strings.ReplaceAll(theirs, "\n", "  \n"), 200, "ACCEPT", ""},
		{"with something behind", "/verify", theirs + "x\n", 200, "REJECT", "INVALID_SCHEMA"},
		{"of no node", "/verify", strings.Replace(theirs, "peer.example/mir-dev\n", "peer.example/log\n", 1), 200, "REJECT", "INVALID_SCHEMA"},
		{"with an option", "/verify?maxAge=1h", theirs, 400, "", ""},
		{"too large", "/verify", theirs + strings.Repeat("x", 150<<10), 413, "", "INVALID_SCHEMA"},
	} {
		t.Run(test.name, func(t *testing.T) {
			w := f.post(t, test.target, test.body, "Content-Type", "text/plain")
			answer := members(t, w)
			result, _ := answer["result"].(string)
			code, _ := answer["code"].(string)
			if w.Code != test.status || result != test.result || code != test.code {
				t.Fatalf("%d %s, want %d %s %s", w.Code, w.Body, test.status, test.result, test.code)
			}
			if result == "ACCEPT" {
				receipt := answer["receipt"].(map[string]any)
				if answer["kind"] != "receipt" || len(receipt["checked"].([]any)) != 3 || answer["record"] != receipt["entry"].(map[string]any)["record"] {
					t.Errorf("the verdict is %s, want a receipt with three checks, about its entry's record", w.Body)
				}
			}
		})
	}
}

// The node verifies cosignatures of its own key and its peers' keys. It cannot verify others.
func TestVerifyRefusesFalseCosignatures(t *testing.T) {
	witness := newSigner("witness.example")
	descriptor, err := protocol.DescriptorDraft{
		Origin: protocol.Origin{Domain: witness.domain, Network: protocol.Development, Epoch: 1}, URL: "https://witness.example", LogKey: witness.published().Public,
		Sequence: 1, Issued: start, ExpiresAt: start.Add(time.Hour),
	}.Sign(witness.key)
	if err != nil {
		t.Fatal(err)
	}
	f := newFixture(t, unlimited, among(&federation{documents: [][]byte{descriptor.Raw()}}))
	peer := newPeerLog("peer.example")
	peer.add(f.shop.claim(t))
	f.domains.keys["peer.example"] = []protocol.DomainKey{peer.signer.published()}
	receipt, err := translog.ParseReceipt([]byte(receiptOf(t, peer)))
	if err != nil {
		t.Fatal(err)
	}
	signed, other := peer.checkpoint(t), peer.checkpoint(t)
	other.Size++
	for _, test := range []struct {
		name   string
		key    ed25519.PrivateKey
		of     translog.Checkpoint
		result string
	}{
		{"witness.example/mir-dev", witness.key, signed, "ACCEPT"},
		{"witness.example/mir-dev", witness.key, other, "REJECT"},
		{"witness.example/mir-dev/2", witness.key, other, "REJECT"},
		{nodeOrigin.String(), nodeKey, signed, "ACCEPT"},
		{nodeOrigin.String(), nodeKey, other, "REJECT"},
		{"stranger.example/mir-dev", newSigner("stranger.example").key, other, "ACCEPT"},
	} {
		cosigner, err := translog.NewCosigner(test.name, test.key, func() time.Time { return start })
		if err != nil {
			t.Fatal(err)
		}
		line, err := cosigner.Cosign(test.of)
		if err != nil {
			t.Fatal(err)
		}
		cosigned, err := translog.AddSignatures(signed, line)
		if err != nil {
			t.Fatal(err)
		}
		receipt.Checkpoint = cosigned.Note
		answer := members(t, f.post(t, "/verify", string(receipt.Marshal()), "Content-Type", "text/plain"))
		if answer["result"] != test.result || test.result == "REJECT" && answer["code"] != "INVALID_SIGNATURE" {
			t.Errorf("%s, of %d entries: %v", test.name, test.of.Size, answer)
		}
		if known := !strings.HasPrefix(test.name, "stranger."); test.result == "ACCEPT" &&
			strings.Contains(fmt.Sprint(answer["receipt"]), "cosigned by "+test.name) != known {
			t.Errorf("what was checked of %s: %v", test.name, answer["receipt"])
		}
	}
}

func TestVerifyStatements(t *testing.T) {
	f := newFixture(t, unlimited)
	peer := newPeerLog("peer.example")
	f.domains.keys["peer.example"] = []protocol.DomainKey{peer.signer.published()}
	observation := string(observe(t, peer, f.shop, 0).Raw())
	for _, test := range []struct {
		name, target, body string
		status             int
		result, code       string
	}{
		{"good", "/verify", observation, 200, "ACCEPT", ""},
		{"changed", "/verify", strings.Replace(observation, `"dnssec":true`, `"dnssec":false`, 1), 200, "REJECT", "INVALID_SIGNATURE"},
		{"not in its one form", "/verify", strings.Replace(observation, `,"domain"`, `, "domain"`, 1), 200, "REJECT", "INVALID_SCHEMA"},
		{"by nobody known", "/verify", strings.ReplaceAll(observation, "peer.example", "none.example"), 200, "REJECT", "KEY_NOT_FOUND"},
		{"its node does not answer", "/verify", strings.ReplaceAll(observation, "peer.example", "gone.example"), 503, "", ""},
		{"with an option", "/verify?expectDomain=peer.example", observation, 400, "", ""},
		{"a claim that speaks of one", "/verify", `{"mir":1,"note":{"mirNode":1}}`, 200, "REJECT", "INVALID_SCHEMA"},
	} {
		t.Run(test.name, func(t *testing.T) {
			w := f.post(t, test.target, test.body)
			answer := members(t, w)
			result, _ := answer["result"].(string)
			code, _ := answer["code"].(string)
			if w.Code != test.status || result != test.result || code != test.code || result == "ACCEPT" && answer["kind"] != "key-observation" {
				t.Errorf("%d %s, want %d %s %s", w.Code, w.Body, test.status, test.result, test.code)
			}
		})
	}
}

// A receipt that is newer than the local log, and signed with the node's key, proves that an older
// copy of the data was restored.
func TestReceiptNewerThanTheLog(t *testing.T) {
	newer, older := newFixture(t, unlimited), newFixture(t, unlimited)
	claim := string(newer.shop.claim(t).Raw())
	receipt, _ := members(t, newer.post(t, "/claims", claim))["receipt"].(string)
	if answer := members(t, older.post(t, "/verify", receipt, "Content-Type", "text/plain")); answer["result"] != "ACCEPT" {
		t.Fatalf("the verdict on the receipt is %v, want ACCEPT", answer)
	}
	w := older.post(t, "/claims", claim)
	if w.Code != 503 || !strings.Contains(w.Body.String(), "as a receipt that was sent to POST /verify shows") || !strings.Contains(w.Body.String(), "--origin-epoch 2") {
		t.Errorf("afterwards, POST /claims = %d %s, want 503, naming the receipt and the next epoch", w.Code, w.Body)
	}
	if w := newer.post(t, "/verify", receipt, "Content-Type", "text/plain"); w.Code != 200 || newer.store.Ready() != nil {
		t.Errorf("where the receipt is from: %v", newer.store.Ready())
	}
}
