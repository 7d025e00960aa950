package events

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"
)

const (
	// stateSpace is the space of the store's state that has the documents, one key an issuer.
	stateSpace = "events"
	// documentVersion is the version of the format below.
	documentVersion = 1
	// maxDomains bounds the domains of an issuer over time. Its document stays far below the store's
	// limit for a value.
	maxDomains = 32
	// maxRetired bounds the keys of a domain that are kept after they were replaced.
	maxRetired = 4
)

// document is what the node keeps for an issuer. Private keys and secrets are sealed; the rest is
// public, or says nothing.
type document struct {
	Version int                `json:"version"`
	Domains map[string]*stored `json:"domains"`
	// TraitsSince is when a program that marks the times without seconds first wrote the document.
	TraitsSince time.Time `json:"traitsSince,omitzero"`
}

// stored is what the node keeps for one domain of an issuer.
type stored struct {
	Keys   []storedKey `json:"keys,omitempty"`   // oldest first; two while one is being replaced
	Secret []byte      `json:"secret,omitempty"` // sealed
	// Retired has the sealed seeds of keys that were replaced, oldest first. They sign the links by
	// which a later key may erase their claims, and are exported only for such erasures.
	Retired [][]byte `json:"retired,omitempty"`
	// Visibility is the issuer's latest choice, unless the journal of revocations has a later one.
	Visibility Visibility `json:"visibility,omitempty"`
	// Used is set before the first event is signed. The secret stays from then on.
	Used bool `json:"used,omitempty"`
	// Choice is set if the issuer has chosen the secret.
	Choice choice `json:"choice,omitempty"`
}

// storedKey is a signing key.
type storedKey struct {
	Public  []byte    `json:"public"`
	Sealed  []byte    `json:"sealed"` // the seed
	Created time.Time `json:"created"`
	Seen    time.Time `json:"seen,omitzero"` // since when this node has seen it published; zero: not published
	// Vanished is when this node noticed that the domain no longer publishes it. It is zero while the key
	// is published, and if it never was.
	Vanished time.Time `json:"vanished,omitzero"`
}

func parseDocument(value []byte) (*document, error) {
	d := new(document)
	if err := json.Unmarshal(value, d); err != nil {
		return nil, err
	}
	if d.Version != documentVersion {
		return nil, fmt.Errorf("it has version %d, but this program supports only %d, so a newer version wrote it",
			d.Version,
			documentVersion)
	}
	return d, nil
}

// encode returns the stored form, which is nil for a document without domains.
func (d *document) encode() ([]byte, error) {
	if len(d.Domains) == 0 {
		return nil, nil
	}
	return json.Marshal(d)
}

func (s *stored) clone() *stored {
	c := *s
	c.Keys, c.Retired = slices.Clone(s.Keys), slices.Clone(s.Retired)
	return &c
}

// retire leaves only the newest key.
func (s *stored) retire() {
	newest := len(s.Keys) - 1
	if s.Used && newest > 0 {
		for _, k := range s.Keys[:newest] {
			s.Retired = append(s.Retired, k.Sealed)
		}
		s.Retired = s.Retired[max(0, len(s.Retired)-maxRetired):]
	}
	s.Keys = s.Keys[newest:]
}

func (s *stored) empty() bool { return len(s.Keys) == 0 && len(s.Secret) == 0 }
