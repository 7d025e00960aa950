package protocol_test

import (
	"bytes"
	"crypto/ed25519"
	"encoding/base64"
	"testing"
	"time"

	"mirnode/protocol"
)

// keyRecords returns one valid declaration of each kind about a domain's keys.
func keyRecords(t testing.TB) (*protocol.KeyRevocation, *protocol.KeyCompromise, *protocol.KeySuccession) {
	t.Helper()
	old, next := ed25519.NewKeyFromSeed(make([]byte, 32)), ed25519.NewKeyFromSeed(bytes.Repeat([]byte{1}, 32))
	at := time.Date(2026, 11, 22, 7, 0, 0, 0, time.UTC)
	revocation, err := protocol.NewKeyRevocation("Shop.example", protocol.Production, old)
	if err != nil {
		t.Fatal(err)
	}
	compromise, err := protocol.KeyCompromiseDraft{
		Domain: "shop.example", Network: protocol.Production, Compromised: revocation.Fingerprint, Since: at, Issued: at,
	}.Sign(next)
	if err != nil {
		t.Fatal(err)
	}
	succession, err := protocol.KeySuccessionDraft{Domain: "shop.example", Network: protocol.Production, Issued: at}.Sign(old, next)
	if err != nil {
		t.Fatal(err)
	}
	return revocation, compromise, succession
}

func TestNoByteOfARevocationOrSuccessionCanBeChanged(t *testing.T) {
	revocation, _, succession := keyRecords(t)
	for _, d := range []protocol.Declaration{revocation, succession} {
		for i := range d.Raw() {
			changed := bytes.Clone(d.Raw())
			changed[i] ^= 1
			if _, err := protocol.ParseDeclaration(d.Kind(), changed); err == nil {
				t.Errorf("accepted: %s", changed)
			}
		}
	}
}

func TestSuccessionNeedsTheEarlierKey(t *testing.T) {
	revocation, _, _ := keyRecords(t)
	own, next := ed25519.NewKeyFromSeed(bytes.Repeat([]byte{2}, 32)), ed25519.NewKeyFromSeed(bytes.Repeat([]byte{3}, 32))
	s, err := protocol.KeySuccessionDraft{Domain: "shop.example", Network: protocol.Production, Issued: time.Unix(1, 0)}.Sign(own, next)
	if err != nil {
		t.Fatal(err)
	}
	swap := func(b []byte) []byte {
		return bytes.Replace(b, []byte(protocol.EncodePublicKey(s.Previous)), []byte(protocol.EncodePublicKey(revocation.Key)), 1)
	}
	encode := base64.RawURLEncoding.EncodeToString
	forged := bytes.Replace(swap(s.Raw()), []byte(encode(s.Signature())), []byte(encode(ed25519.Sign(next, swap(s.Canonical())))), 1)
	if _, err := protocol.ParseKeySuccession(forged); err == nil {
		t.Error("a new key alone made a link to somebody else's key")
	}
}

func FuzzKeyRecords(f *testing.F) {
	revocation, compromise, succession := keyRecords(f)
	for _, d := range []protocol.Declaration{revocation, compromise, succession} {
		f.Add(d.Raw())
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		var kinds []protocol.Kind
		for _, kind := range protocol.DeclaredKinds() {
			if d, err := protocol.ParseDeclaration(kind, data); err == nil {
				kinds = append(kinds, kind)
				if d.Kind() != kind || len(d.Terms()) == 0 || !bytes.Equal(d.Raw(), bytes.Trim(data, " \t\r\n")) {
					t.Errorf("%q was read as %s", data, d.Raw())
				}
			}
		}
		if len(kinds) > 1 {
			t.Errorf("%q is valid as %v", data, kinds)
		}
	})
}
