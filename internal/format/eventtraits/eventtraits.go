// Package eventtraits reads and writes the metadata by which a home tells a shop's events apart:
//
//	{"eventDigest":"<32 hex digits>","precision":"minute"}
//
// Either member may be missing, and a claim without both has no metadata. That is a stored format.
package eventtraits

import (
	"bytes"
	"encoding/json"
)

// DigestLength is the number of hex digits in a digest.
const DigestLength = 32

// Minute is the only precision that a claim or a request can name.
const Minute = "minute"

// Traits are what an event's claim says besides its subject, type and time.
type Traits struct {
	// Digest is a keyed digest of the shop's own ID for the event, in lower-case hex, or "" without an ID.
	Digest string
	// IsMinute means that the event's time stands for its whole minute.
	IsMinute bool
}

type members struct {
	Digest    string `json:"eventDigest,omitzero"`
	Precision string `json:"precision,omitzero"`
}

// Metadata returns the canonical metadata of a claim with these traits, or nil if it needs none.
func (t Traits) Metadata() []byte {
	if t == (Traits{}) {
		return nil
	}
	m := members{Digest: t.Digest}
	if t.IsMinute {
		m.Precision = Minute
	}
	metadata, _ := json.Marshal(m) // strings always encode
	return metadata
}

// Parse returns the traits in a claim's canonical metadata, which may be empty. It returns false for
// any other metadata, as a domain that signs for itself may have.
func Parse(metadata []byte) (_ Traits, ok bool) {
	if len(metadata) == 0 || string(metadata) == "{}" {
		return Traits{}, true
	}
	var m members
	_ = json.Unmarshal(metadata, &m) // the comparison below finds any fault
	t := Traits{Digest: m.Digest, IsMinute: m.Precision == Minute}
	if (t.Digest != "" && len(t.Digest) != DigestLength) || string(t.Metadata()) != string(metadata) {
		return Traits{}, false
	}
	return t, true
}

// FindDigest returns the digest in a claim as its home wrote it, or nil. It does not parse the claim, so use
// it only to choose among many claims, and let [Parse] decide.
func FindDigest(claim []byte) []byte {
	if _, rest, _ := bytes.Cut(claim, []byte(`"eventDigest":"`)); len(rest) > DigestLength {
		return rest[:DigestLength]
	}
	return nil
}
