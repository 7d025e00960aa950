package events

import (
	"context"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/protocol"
)

const (
	// keyLabel and a domain make the name of the TXT record of a key; recordTTL is the proposed TTL in
	// seconds.
	keyLabel  = "_mir-key."
	recordTTL = 300
)

// Key is the public side of a signing key, with the TXT record that the domain publishes.
type Key struct {
	Fingerprint string
	Name        string // of the record: _mir-key.{domain}
	Value       string // mir-key= and the public key
	Record      string // in the form of a zone file
	Created     time.Time
	Seen        time.Time // since when this node has seen it published; zero: not published
	Vanished    time.Time // since when it has been missing; zero if it is published, or never was
}

func describe(domain string, k *storedKey) Key {
	public := ed25519.PublicKey(k.Public)
	described := Key{
		Fingerprint: protocol.Fingerprint(public), Name: keyLabel + domain, Value: protocol.KeyRecord(public),
		Created: k.Created, Seen: k.Seen, Vanished: k.Vanished,
	}
	described.Record = fmt.Sprintf("%s. %d IN TXT \"%s\"", described.Name, recordTTL, described.Value)
	return described
}

// Keys returns the keys that the node keeps for a domain of an issuer, oldest first: none, one, or two
// while one is being replaced.
func (s *Service) Keys(issuer, domain string) []Key {
	kept := s.stored(place{issuer, domain})
	if kept == nil {
		return nil
	}
	keys := make([]Key, len(kept.Keys))
	for i := range kept.Keys {
		keys[i] = describe(domain, &kept.Keys[i])
	}
	return keys
}

func (s *Service) begin(kept *stored, at place) error {
	if len(kept.Keys) > 0 {
		return nil
	}
	if len(kept.Secret) > 0 {
		if _, err := s.unseal(kept.Secret, at, "secret"); err != nil {
			return err
		}
	} else if err := s.sealSecret(kept, at, newSecret()); err != nil {
		return err
	}
	return s.addKey(kept, at)
}

func (s *Service) addKey(kept *stored, at place) error {
	sealer, err := s.master()
	if err != nil {
		return err
	}
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		return err
	}
	kept.Keys = append(kept.Keys, storedKey{
		Public: public, Sealed: sealer.Seal(private.Seed(), at.bound("key")),
		Created: s.options.Now().UTC().Truncate(time.Millisecond),
	})
	return nil
}

// Rotate makes a key that replaces the present one as soon as the domain publishes it. While a new key
// is not published yet, another call makes no further one.
func (s *Service) Rotate(ctx context.Context, issuer, domain string) error {
	at := place{issuer, domain}
	return s.change(ctx, at, func(kept *stored) error {
		switch n := len(kept.Keys); {
		case n == 0:
			return noKey(refusal.NotFound, issuer, domain)
		case kept.Keys[n-1].Seen.IsZero():
			return nil
		}
		kept.retire()
		return s.addKey(kept, at)
	})
}

// Succession returns the link from a domain's old key to the one that replaces it, signed by both,
// or nil unless a key is being replaced. Each call returns the same record.
func (s *Service) Succession(issuer, domain string, network protocol.Network) (*protocol.KeySuccession, error) {
	signer, err := s.Signer(issuer, domain)
	if err != nil || len(signer.Keys) < 2 {
		return nil, err
	}
	draft := protocol.KeySuccessionDraft{Domain: domain, Network: network, Issued: signer.Keys[1].Created}
	return draft.Sign(signer.private[0], signer.private[1])
}

// SignNotice signs a compromise notice with the oldest of an issuer's keys that the draft's domain was last
// seen to publish, other than the reported key. The error is a refusal if there is no such key, and a
// [*protocol.Error] for an invalid draft.
func (s *Service) SignNotice(issuer string, draft protocol.KeyCompromiseDraft) (*protocol.KeyCompromise, error) {
	signer, err := s.Signer(issuer, draft.Domain)
	if err != nil {
		return nil, err
	}
	for i := range signer.Keys {
		if key := &signer.Keys[i]; !key.Seen.IsZero() && key.Fingerprint != draft.Compromised {
			return draft.Sign(signer.private[i])
		}
	}
	return nil, refusal.New(refusal.NotFound,
		"publish the record of your key for events, or sign the report with another key",
		"%s publishes no key for events that could sign this report", draft.Domain)
}

func noKey(kind refusal.Kind, issuer, domain string) error {
	return refusal.New(kind, "begin with POST /issuers/"+issuer+"/events/key, which returns the TXT record to publish",
		"the node keeps no signing key for %s", domain)
}

// Noted takes down which of the keys the domain publishes now, by fingerprint. An old key that is no
// longer published, beside a new one that is, is retired.
func (s *Service) Noted(ctx context.Context, issuer, domain string, published map[string]bool) error {
	edit := func(kept *stored) (changed bool) {
		for i := range kept.Keys {
			k := &kept.Keys[i]
			on, known := published[protocol.Fingerprint(k.Public)]
			if !known || on != k.Seen.IsZero() {
				continue
			}
			changed = true
			now := s.options.Now().UTC().Truncate(time.Millisecond)
			if on {
				k.Seen, k.Vanished = now, time.Time{}
			} else {
				k.Seen, k.Vanished = time.Time{}, now
			}
		}
		if len(kept.Keys) == 2 && kept.Keys[0].Seen.IsZero() && !kept.Keys[1].Seen.IsZero() {
			kept.retire()
			changed = true
		}
		return changed
	}
	at := place{issuer, domain}
	if kept := s.stored(at); kept == nil || !edit(kept.clone()) {
		return nil
	}
	return s.change(ctx, at, func(kept *stored) error {
		edit(kept)
		return nil
	})
}

// Withdraw removes all signing keys of an issuer, whatever the domain. It needs no master key. A secret
// stays once it was used, so that people keep their subjects if the issuer begins again.
func (s *Service) Withdraw(ctx context.Context, issuer string) error {
	for _, domain := range s.Domains(issuer) {
		if err := s.change(ctx, place{issuer, domain}, withdraw); err != nil {
			return err
		}
	}
	return nil
}

func withdraw(kept *stored) error {
	kept.Keys, kept.Retired = nil, nil
	if !kept.Used {
		kept.Secret, kept.Choice = nil, ""
	}
	return nil
}

// Export returns the private keys of a domain of an issuer as PEM (PKCS #8), oldest first, in the
// order of Keys.
func (s *Service) Export(issuer, domain string) ([]string, error) {
	signer, err := s.Signer(issuer, domain)
	if err != nil {
		return nil, err
	}
	keys := make([]string, len(signer.private))
	for i, private := range signer.private {
		der, err := x509.MarshalPKCS8PrivateKey(private)
		if err != nil {
			return nil, err
		}
		keys[i] = string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}))
	}
	return keys, nil
}

// CanWithdraw reports whether [Service.Withdraw] would delete anything of an issuer, for any domain.
func (s *Service) CanWithdraw(issuer string) bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	d := s.documents[issuer]
	if d == nil {
		return false
	}
	for _, kept := range d.Domains {
		if len(kept.Keys)+len(kept.Retired) > 0 || (!kept.Used && kept.Secret != nil) {
			return true
		}
	}
	return false
}
