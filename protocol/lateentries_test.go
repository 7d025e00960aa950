package protocol_test

import (
	"bytes"
	"crypto/ed25519"
	"testing"
	"time"

	"mirnode/protocol"
)

func FuzzLateEntries(f *testing.F) {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	log := protocol.Origin{Domain: "late.test", Network: protocol.Development, Epoch: 2}
	for _, from := range []uint64{0, 7} { // an index of 0 is left out
		seed, err := protocol.LateEntriesDraft{
			Observer: "node.test", Log: log, From: from, NotBefore: time.Date(2026, 3, 2, 9, 0, 0, 0, time.UTC),
		}.Sign(key)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(seed.Raw())
		f.Add(bytes.Replace(seed.Raw(), []byte("/mir-dev"), []byte("/mir"), 1))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		late, err := protocol.ParseLateEntries(data)
		if err != nil {
			return
		}
		if late.Log.Network != late.Network() {
			t.Errorf("%q is about a log of another network", data)
		}
		again, err := protocol.LateEntriesDraft{
			Observer: late.Observer, Log: late.Log, From: late.From, NotBefore: late.NotBefore,
		}.Sign(key)
		if err != nil || again.Log != late.Log || again.From != late.From || !again.NotBefore.Equal(late.NotBefore) {
			t.Errorf("%q is written again as %+v, %v", data, again, err)
		}
	})
}
