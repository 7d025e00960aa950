package discovery

import (
	"bytes"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"mirnode/internal/base/lazyregexp"
	"mirnode/protocol"
)

// This file keeps a mistake in mir.json, such as a missing comma, from withdrawing a key. It never finds
// a key, because JSON stays strict. It only withholds the verdict about a key that was there before.

// slipLasts is how long after its last sight a key in an unusable document stays undecided.
const slipLasts = 7 * 24 * time.Hour

// expiresMember finds an expiry in a text that need not be JSON.
var expiresMember = lazyregexp.New(`expires[^:]*:\s*(?P<value>[^\s,]*)`)

// slip is a document, or the entries of one, that could not be used.
type slip struct {
	text   []byte
	isLoop bool // of redirects, behind which any key may be
}

// slipIn returns the slip for a whole document. Dropping its zeros makes the keys in UTF-16 readable.
func slipIn(document []byte) *slip { return &slip{text: bytes.ReplaceAll(document, []byte{0}, nil)} }

// slipInEntries returns the slip for a valid document with ignored entries. A key that it mentions
// anywhere else has been removed.
func slipInEntries(document []byte) *slip {
	var members map[string]json.RawMessage
	_ = json.Unmarshal(bytes.TrimPrefix(document, []byte(byteOrderMark)), &members) // it has been parsed before
	return &slip{text: members["keys"]}
}

// keeps reports whether the domain still seems to publish a key. An expiry that is unreadable or past
// shows that its owner wants the key to end.
func (s *slip) keeps(key protocol.DomainKey, now time.Time) bool {
	before, after, found := bytes.Cut(s.text, []byte(protocol.EncodePublicKey(key.Public)))
	if !found {
		return s.isLoop
	}
	if end := bytes.IndexAny(after, "{}"); end >= 0 {
		after = after[:end]
	}
	entry := slices.Concat(before[bytes.LastIndexAny(before, "{}")+1:], after)
	for _, match := range expiresMember.FindAllSubmatch(entry, -1) {
		value := bytes.TrimRight(match[expiresMember.SubexpIndex("value")], "]")
		expires, _ := time.Parse(time.RFC3339, string(bytes.Trim(value, `"'“”`))) // zero is in the past
		if !bytes.HasPrefix(value, []byte("null")) && !expires.After(now) {
			return false
		}
	}
	return true
}

// excuseSlip marks the keys that a new report lacks only because of a slip. It returns the earlier keys
// that may still be in the document, for the next look-up. The old entry may be nil.
func (d *Discoverer) excuseSlip(ctx context.Context, r *Report, old *entry) (inDocument []protocol.FoundKey) {
	c := &r.WellKnown
	mistake := c.slip
	c.slip = nil
	if c.Status == StatusUnreachable || c.bare {
		return old.documentKeys()
	}
	if mistake == nil {
		return nil
	}
	seen := old.documentKeys()
	if d.cfg.Memory != nil {
		remembered, err := d.cfg.Memory.Seen(ctx, r.Domain)
		if err != nil {
			c.Status = StatusUnreachable // any key may be a known one
		}
		seen = append(seen, remembered...)
	}
	for _, k := range seen {
		fingerprint := k.Key.Fingerprint
		wasThere := slices.Contains(k.Key.Channels, protocol.WellKnown) && r.FetchedAt.Sub(k.FetchedAt) < slipLasts
		isMissing := r.Gone(fingerprint, []protocol.Channel{protocol.WellKnown})
		if wasThere && isMissing && mistake.keeps(k.Key, r.FetchedAt) {
			r.Undecided = append(r.Undecided, fingerprint)
			inDocument = append(inDocument, k)
		}
	}
	if len(r.Undecided) > 0 {
		fault := c.Detail
		if len(c.Problems) > 0 {
			fault = c.Problems[0]
		}
		c.cause = "its mir.json has a mistake, which withdraws the key unless it is corrected within seven days: " +
			fault
	}
	return inDocument
}

// documentKeys returns the keys that were in the document, as far as an entry knows. It may be nil.
func (e *entry) documentKeys() []protocol.FoundKey {
	if e == nil {
		return nil
	}
	keys := make(map[string]protocol.FoundKey)
	for _, k := range slices.AppendSeq(slices.Clone(e.inDocument), maps.Values(e.keys)) {
		if slices.Contains(k.Key.Channels, protocol.WellKnown) {
			keys[k.Key.Fingerprint] = k
		}
	}
	return slices.Collect(maps.Values(keys))
}
