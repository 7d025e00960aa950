package protocol_test

import (
	"bytes"
	"crypto"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"mirnode/protocol"
)

// vault shows one key, and signs with a key that may be another.
type vault struct {
	shown, used crypto.Signer
	err         error
}

func (v vault) Public() crypto.PublicKey { return v.shown.Public() }

func (v vault) Sign(random io.Reader, message []byte, opts crypto.SignerOpts) ([]byte, error) {
	if v.err != nil {
		return nil, v.err
	}
	return v.used.Sign(random, message, opts)
}

// TestSignWith: a signer gives the same record as its private key, and a wrong signature gives none.
func TestSignWith(t *testing.T) {
	const domain, network = "shop.example", protocol.Production
	key, other := testKey(1), testKey(2)
	at, hash := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC), strings.Repeat("ab", 32)
	type record interface{ Raw() []byte }
	succession := protocol.KeySuccessionDraft{Domain: domain, Network: network, Issued: at}
	for name, sign := range map[string]func(crypto.Signer) (record, error){
		"claim":        func(k crypto.Signer) (record, error) { return testDraft("").SignWith(k) },
		"revocation":   func(k crypto.Signer) (record, error) { return protocol.NewKeyRevocation(domain, network, k) },
		"previous key": func(k crypto.Signer) (record, error) { return succession.SignWith(k, testKey(3)) },
		"next key":     func(k crypto.Signer) (record, error) { return succession.SignWith(testKey(3), k) },
		"compromise": func(k crypto.Signer) (record, error) {
			return protocol.KeyCompromiseDraft{Domain: domain, Network: network, Compromised: hash, Since: at, Issued: at}.SignWith(k)
		},
		"erasure": func(k crypto.Signer) (record, error) {
			return protocol.ErasureRequestDraft{Domain: domain, Network: network, Subject: hash, Issued: at}.SignWith(k)
		},
		"link": func(k crypto.Signer) (record, error) {
			return protocol.LinkDraft{Domain: domain, Network: network, Subject: hash, Node: "node.example", Issued: at,
				Expires: at.Add(time.Hour)}.SignWith(k)
		},
	} {
		t.Run(name, func(t *testing.T) {
			want, err := sign(key)
			if err != nil {
				t.Fatal(err)
			}
			if got, err := sign(vault{shown: key, used: key}); err != nil || !bytes.Equal(got.Raw(), want.Raw()) {
				t.Errorf("the signer gives another record than its key (%v)", err)
			}
			_, err = sign(vault{shown: key, used: other})
			if refusal, ok := errors.AsType[*protocol.Error](err); !ok || refusal.Code != protocol.InvalidSignature {
				t.Errorf("with another key's signature: %v", err)
			}
			if _, err = sign(vault{shown: key, err: io.ErrClosedPipe}); !errors.Is(err, io.ErrClosedPipe) {
				t.Errorf("with a signer that fails: %v", err)
			}
		})
	}
}
