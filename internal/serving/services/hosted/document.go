package hosted

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"mirnode/store"
)

const (
	// stateSpace is the space of the store's state that has the documents, one key an issuer. The
	// name is stored, so it stays.
	stateSpace = "accounts"
	// documentVersion is the version of the format below. A document of a later version stops the
	// start, so that none of its data is lost.
	documentVersion = 1
)

// document is the private data of an issuer. A document in use is never changed, only replaced.
type document struct {
	Version int       `json:"version"`
	Created time.Time `json:"created,omitzero"` // zero if the document was lost and recreated
	// the organisation that the issuer belongs to: org_ and 32 hex digits, or ""
	Organisation string `json:"organisation,omitempty"`
	// the ID of the account that created the issuer, or "" if the operator did
	CreatedBy string `json:"createdBy,omitempty"`
	// the operator has suspended all issuers of that account
	CreatorSuspended bool `json:"creatorSuspended,omitempty"`
	// how often the issuer has joined or left an organisation
	Moves     int         `json:"moves,omitempty"`
	Plan      string      `json:"plan,omitempty"`
	PlanUntil time.Time   `json:"planUntil,omitzero"` // when the plan ends; zero: never
	Reason    string      `json:"reason,omitempty"`   // the operator's reason for the status
	APIKeys   []storedKey `json:"apiKeys,omitempty"`
	// the latest keys that were revoked or replaced, oldest first
	EndedKeys []storedEndedKey `json:"endedKeys,omitempty"`
	// when the issuer made API keys itself within the last day; at most MaxKeysADay
	Made    []time.Time `json:"keysMade,omitempty"`
	Pending []pending   `json:"pending,omitempty"` // at most one
	Domain  domainState `json:"domain,omitzero"`
	Active  activity    `json:"activity,omitzero"`
}

// storedKey is an API key without the key itself.
type storedKey struct {
	ID       string    `json:"id"`
	Label    string    `json:"label,omitempty"`
	Hash     hexHash   `json:"hash"`
	Scopes   []Scope   `json:"scopes"`
	Created  time.Time `json:"created"`
	Expires  time.Time `json:"expires,omitzero"`
	LastUsed time.Time `json:"lastUsed,omitzero"`
	// the ID of the key that replaced this one, which is good until Expires
	ReplacedBy string `json:"replacedBy,omitempty"`
	// the ID of the account that created the key, directly or with another key; "" if it is not
	// known
	CreatedBy string `json:"createdBy,omitempty"`
	// the document's Moves when the key was created, or the lower Moves of the key that it came
	// from
	Moves int `json:"moves,omitempty"`
	// the ID of the first in the line of keys that this one has replaced; "" if it has replaced none
	First string `json:"first,omitempty"`
}

// maker returns the ID that the key shares with those that it has replaced.
func (k *storedKey) maker() string { return cmp.Or(k.First, k.ID) }

// restoreLines fills in First where an earlier version has rotated a key, and the old one is still listed.
// The keys are in the order of their creation.
func (d *document) restoreLines() {
	for _, old := range d.APIKeys {
		if i := slices.IndexFunc(d.APIKeys, func(k storedKey) bool { return k.ID == old.ReplacedBy }); i >= 0 {
			d.APIKeys[i].First = cmp.Or(d.APIKeys[i].First, old.maker())
		}
	}
}

func (k *storedKey) hasExpired(now time.Time) bool {
	return !k.Expires.IsZero() && !now.Before(k.Expires)
}

// pending is a domain that is being verified.
type pending struct {
	Domain  string    `json:"domain"`
	Nonce   string    `json:"nonce"`
	Expires time.Time `json:"expires"`
}

// domainState has the results of rechecks of the verified domain.
type domainState struct {
	Checked     time.Time `json:"checked,omitzero"`     // when the token was last found
	Asked       time.Time `json:"asked,omitzero"`       // when the domain was last asked, whatever the result
	SilentSince time.Time `json:"silentSince,omitzero"` // when the domain stopped answering
	// Paused is the verification that ended because its token went missing, while the token may return.
	Paused verification `json:"paused,omitzero"`
	// Dropped means that the operator has ended the verification, so the node does not wait for its token.
	Dropped bool `json:"dropped,omitzero"`
}

// activity is what the counts of the issuer's assertions found.
type activity struct {
	First    time.Time `json:"first,omitzero"`    // when the earliest assertion that was ever counted was logged
	Disputed time.Time `json:"disputed,omitzero"` // when a dispute was last found; zero if there is none now
}

type hexHash [32]byte

func (h hexHash) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, h[:]), nil }

func (h *hexHash) UnmarshalText(text []byte) error {
	if len(text) != 2*len(h) {
		return fmt.Errorf("a hash of %d characters", len(text))
	}
	_, err := hex.Decode(h[:], text)
	return err
}

func parseDocument(value []byte) (*document, error) {
	d := new(document)
	if err := json.Unmarshal(value, d); err != nil {
		return nil, err
	}
	if d.Version != documentVersion {
		return nil, fmt.Errorf("the document has version %d, and this program knows %d: a later version wrote it",
			d.Version, documentVersion)
	}
	d.restoreCreator()
	d.restoreLines()
	d.Pending = d.Pending[max(0, len(d.Pending)-1):] // earlier versions kept the abandoned domains too
	return d, nil
}

// encode returns the document as it is stored. It drops the oldest ended keys if it needs their room.
func (d *document) encode() ([]byte, error) {
	d.Version = documentVersion
	value, err := json.Marshal(d)
	for err == nil && len(value) > store.MaxStateBytes && len(d.EndedKeys) > 0 {
		d.EndedKeys = d.EndedKeys[1:]
		value, err = json.Marshal(d)
	}
	if err == nil && len(value) > store.MaxStateBytes {
		err = fmt.Errorf("the issuer's document has %d bytes, at most %d can be kept", len(value), store.MaxStateBytes)
	}
	return value, err
}

// clone returns a copy of the document that can be changed.
func (d *document) clone() *document {
	c := *d
	c.APIKeys, c.Made, c.Pending = slices.Clone(d.APIKeys), slices.Clone(d.Made), slices.Clone(d.Pending)
	c.EndedKeys = slices.Clone(d.EndedKeys)
	return &c
}
