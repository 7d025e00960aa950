package protocol

import (
	"bytes"
	"crypto/ed25519"
	"slices"
	"time"
)

// KindConfirmation is the kind of [Confirmation].
const KindConfirmation Kind = "confirmation"

const (
	// MaxConfirmationItems bounds the keys and sightings that one confirmation lists, together.
	MaxConfirmationItems = 32
	// MaxRosterKeys bounds the keys in one roster.
	MaxRosterKeys = 1 << 14

	maxConfirmationBytes = 16 << 10
)

// Confirmation is a node's statement that it has seen many keys again, in place of one
// [Observation] for each. A node lists a key once, which gives the key the next number in the node's
// roster, and later confirmations refer to that number. A confirmation can also list sightings, in
// place of one [DomainSighting] for each. It must not be changed.
type Confirmation struct {
	ConfirmationDraft

	statement
}

// ConfirmationDraft is an unsigned [Confirmation]. Its times are truncated to milliseconds.
type ConfirmationDraft struct {
	Log    Origin    // the observer's log, which also gives its domain and its network
	Roster time.Time // when the roster began; with Log, it names the roster
	// SeenAt is when the look-ups began that found the keys. The signing key must be valid then.
	SeenAt time.Time

	// Keys join the roster, with the numbers from First on. Only their Domain, Key, DNSSEC and
	// FirstSeen are part of the record.
	Keys  []ObservationDraft
	First int
	// Seen says, by number, which keys of the roster the look-ups found. It may be empty.
	Seen []bool
	// Sightings still last. Only their IssuerID, Domain, Since and Until are part of the record.
	Sightings []DomainSightingDraft
}

var confirmationShape = shape{
	what: "a confirmation", version: "mirConfirmation",
	required: []string{"mirConfirmation", "log", "network", "roster", "seenAt", "keyFingerprint", "sig"},
	optional: []string{"count", "except", "first", "keys", "sightings"},
	bytes:    maxConfirmationBytes, values: maxStatementValues + MaxConfirmationItems,
}

// ParseConfirmation parses a confirmation. It does not verify the signature. The error is an
// [*Error] with [InvalidSchema].
func ParseConfirmation(data []byte) (*Confirmation, error) {
	r, err := readStatement(data, &confirmationShape)
	if err != nil {
		return nil, err
	}
	c := &Confirmation{statement: r.signed()}
	c.Roster, c.SeenAt = r.moment("roster"), r.moment("seenAt")
	if c.Log, err = ParseOrigin(r.text("log")); err != nil || c.Log.Network != c.network {
		r.fail("", "log is not the name of a log of the statement's network")
	}
	c.First, c.Seen = r.rosterNumber("first"), r.seenKeys()
	c.Keys = readItems(r, "keys", c.SeenAt, parseListedKey)
	c.Sightings = readItems(r, "sightings", c.SeenAt, parseListedSighting)
	if len(c.Keys)+len(c.Sightings) > MaxConfirmationItems {
		r.fail("", "a confirmation lists at most %d keys and sightings", MaxConfirmationItems)
	}
	if c.First+len(c.Keys) > MaxRosterKeys {
		r.fail("", "a roster has at most %d keys", MaxRosterKeys)
	}
	if err := r.err(); err != nil {
		return nil, err
	}
	if err := c.seal(c, r.root.Literal()); err != nil {
		return nil, err
	}
	return c, nil
}

// rosterNumber reads a number from 1 to MaxRosterKeys. A member that is absent means 0.
func (r *memberReader) rosterNumber(name string) int {
	if !r.has(name) {
		return 0
	}
	n := r.count(name)
	if n > MaxRosterKeys {
		r.fail("", "%s is more than %d", name, MaxRosterKeys)
		return 0
	}
	return int(n)
}

// seenKeys reads the members count and except. The check of the canonical form refuses bits that
// are set beyond count, and zero bytes at the end.
func (r *memberReader) seenKeys() []bool {
	except, err := base64url.DecodeString(r.optionalText("except"))
	if err != nil {
		r.fail("", "except is not base64url without padding")
	}
	seen := make([]bool, r.rosterNumber("count"))
	for n := range seen {
		seen[n] = n/8 >= len(except) || except[n/8]&(0x80>>(n%8)) == 0
	}
	return seen
}

func (c *Confirmation) write(w *memberWriter) {
	if len(c.Seen) > 0 {
		w.number("count", uint64(len(c.Seen)))
	}
	except := make([]byte, (len(c.Seen)+7)/8)
	for n, seen := range c.Seen {
		if !seen {
			except[n/8] |= 0x80 >> (n % 8)
		}
	}
	w.optionalText("except", base64url.EncodeToString(bytes.TrimRight(except, "\x00")))
	if c.First > 0 {
		w.number("first", uint64(c.First))
	}
	w.text("keyFingerprint", c.keyFingerprint)
	writeItems(w, "keys", c.Keys, formatListedKey)
	w.text("log", c.Log.String())
	w.number("mirConfirmation", 1)
	w.text("network", string(c.network))
	w.time("roster", c.Roster)
	w.time("seenAt", c.SeenAt)
	w.signature()
	writeItems(w, "sightings", c.Sightings, formatListedSighting)
}

// Kind returns [KindConfirmation].
func (c *Confirmation) Kind() Kind { return KindConfirmation }

// Signer returns the observer and the fingerprint of its key.
func (c *Confirmation) Signer() (domain, fingerprint string) { return c.Log.Domain, c.keyFingerprint }

// IssuedAt returns SeenAt.
func (c *Confirmation) IssuedAt() time.Time { return c.SeenAt }

// Terms returns the observer's domain, and the [SightingTerm] of each listed domain and issuer.
func (c *Confirmation) Terms() []string {
	terms := []string{c.Log.Domain}
	add := func(name string) {
		if term := SightingTerm(c.Log.Domain, name); !slices.Contains(terms, term) {
			terms = append(terms, term)
		}
	}
	for i := range c.Keys {
		add(c.Keys[i].Domain)
	}
	for i := range c.Sightings {
		add(c.Sightings[i].IssuerID)
	}
	return terms
}

// Observation returns what the observer has stated about Keys[i], as an observation without a
// document or a signature. Its LastSeen is the time of later, if that confirms the key, and
// otherwise SeenAt. later may be nil.
func (c *Confirmation) Observation(i int, later *Confirmation) *Observation {
	key := &c.Keys[i]
	o := &Observation{
		Observer: c.Log.Domain, Domain: key.Domain, Key: key.Key, DNSSEC: key.DNSSEC,
		FirstSeen: key.FirstSeen, LastSeen: c.SeenAt, statement: statement{network: c.network},
	}
	if later == nil || later.Log != c.Log || !later.Roster.Equal(c.Roster) || later.SeenAt.Before(c.SeenAt) {
		return o
	}
	if n := c.First + i; n < len(later.Seen) && later.Seen[n] {
		o.LastSeen = later.SeenAt
	}
	return o
}

// Sign signs the confirmation. The error is an [*Error], for an invalid draft or key.
func (d ConfirmationDraft) Sign(key ed25519.PrivateKey) (*Confirmation, error) {
	fingerprint, err := signingFingerprint(key)
	if err != nil {
		return nil, err
	}
	return ParseConfirmation(signStatement(&Confirmation{
		ConfirmationDraft: d, statement: statement{network: d.Log.Network, keyFingerprint: fingerprint},
	}, key))
}
