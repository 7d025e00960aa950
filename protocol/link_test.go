package protocol_test

import (
	"bytes"
	"crypto/ed25519"
	"encoding/json"
	"testing"
	"time"

	"mirnode/protocol"
)

// FuzzParseLink: a link has one encoding, which is canonical JSON, and ends.
func FuzzParseLink(f *testing.F) {
	issued := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	link, err := protocol.LinkDraft{
		Domain: "Shop.example", Subject: protocol.Subject("shop.example", "1"), Node: "node.example",
		Network: protocol.Production, Issued: issued, Expires: issued.Add(protocol.MaxLinkLife),
	}.Sign(ed25519.NewKeyFromSeed(make([]byte, 32)))
	if err != nil {
		f.Fatal(err)
	}
	f.Add(link.Raw())
	f.Add(bytes.Replace(link.Raw(), []byte("2027-"), []byte("2099-"), 1))
	f.Add(bytes.Replace(link.Raw(), []byte(","), []byte(", "), 1))
	f.Fuzz(func(t *testing.T, data []byte) {
		l, err := protocol.ParseLink(data)
		if err != nil {
			return
		}
		var members map[string]any
		_ = json.Unmarshal(data, &members)
		if sorted, _ := json.Marshal(members); !bytes.Equal(sorted, bytes.TrimSpace(data)) || l.Expires.Sub(l.Issued) > protocol.MaxLinkLife {
			t.Errorf("accepted: %s", data)
		}
	})
}
