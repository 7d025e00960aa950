package loglist_test

import (
	"bytes"
	"crypto/ed25519"
	"testing"

	"mirnode/internal/format/loglist"
	"mirnode/protocol"
	"mirnode/translog"
)

func keyOf(b byte) (ed25519.PublicKey, ed25519.PrivateKey) {
	key := ed25519.NewKeyFromSeed(bytes.Repeat([]byte{b}, ed25519.SeedSize))
	return key.Public().(ed25519.PublicKey), key
}

// logOf returns a log whose checkpoint the key of seed 1 signed, and that is listed with another seed's key.
func logOf(t *testing.T, origin protocol.Origin, listed byte) loglist.Log {
	t.Helper()
	_, key := keyOf(1)
	signer, err := translog.NewSigner(origin.String(), key)
	if err != nil {
		t.Fatal(err)
	}
	checkpoint, err := translog.SignCheckpoint(signer, 7, translog.Hash{7})
	if err != nil {
		t.Fatal(err)
	}
	public, _ := keyOf(listed)
	return loglist.Log{Origin: origin, Key: public, Checkpoint: checkpoint, Closed: true}
}

func TestOpenReturnsOnlyWhatIsSigned(t *testing.T) {
	node := protocol.Origin{Domain: "node.test", Network: protocol.Development, Epoch: 2}
	gone := protocol.Origin{Domain: "gone.test", Network: protocol.Development, Epoch: 1}
	public, key := keyOf(2)
	signed, err := loglist.Sign(node, key, []loglist.Log{
		logOf(t, gone, 1),
		logOf(t, gone, 1), // a node has one vote
		logOf(t, protocol.Origin{Domain: "forged.test", Network: protocol.Development, Epoch: 1}, 3),
		logOf(t, protocol.Origin{Domain: "gone.test", Network: protocol.Production, Epoch: 1}, 1),
	})
	if err != nil {
		t.Fatal(err)
	}
	logs, err := loglist.Open(signed, node, public)
	if err != nil || len(logs) != 1 || logs[0].Origin != gone || logs[0].Checkpoint.Size != 7 || !logs[0].Closed {
		t.Errorf("got %+v, %v", logs, err)
	}
	other, _ := keyOf(3)
	if _, err := loglist.Open(signed, node, other); err == nil {
		t.Error("a list was accepted under another key")
	}
	if _, err := loglist.Open(bytes.Replace(signed, []byte(`,"closed":true`), nil, 1), node, public); err == nil {
		t.Error("an altered list was accepted")
	}
	if _, err := translog.NoteOrigin(signed); err == nil {
		t.Error("a list has the form of a checkpoint")
	}
}
