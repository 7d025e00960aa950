package assertions

import (
	"bytes"
	"encoding/json"
	"iter"
	"maps"
	"slices"
	"strings"

	"mirnode/protocol"
)

// maxGuesses bounds the signature checks that explain a refusal: six members have 720 orders.
// Only the holder of an API key gets this far.
const maxGuesses = 750

// nearMiss says which other bytes a wrong signature fits, to follow a message; "" if it finds none.
func (in *Signed) nearMiss(keys []protocol.IssuerKey) string {
	left := maxGuesses
	for name, form := range in.guesses() {
		for _, key := range keys {
			if left--; left < 0 {
				return ""
			}
			if sig, err := protocol.ParseSignature(key.Algorithm, in.Signature); err == nil &&
				key.Verify([]byte(form), sig) {
				return ": the signature fits the payload " + name
			}
		}
	}
	return ""
}

// guesses yields what clients sign by mistake, likely ones first, each after its description.
func (in *Signed) guesses() iter.Seq2[string, string] {
	return func(yield func(string, string) bool) {
		var members map[string]json.RawMessage
		var compact bytes.Buffer
		canonical, err := protocol.CanonicalPayload(in.Payload)
		if err != nil || json.Unmarshal(canonical, &members) != nil || json.Compact(&compact, in.Payload) != nil {
			return
		}
		names := slices.Sorted(maps.Keys(members))
		object := func(colon, comma string) string {
			var parts []string
			for _, name := range names {
				parts = append(parts, `"`+name+`"`+colon+string(members[name]))
			}
			return "{" + strings.Join(parts, comma) + "}"
		}
		for _, base := range [][2]string{
			{"as it was sent", strings.TrimSpace(string(in.Payload))},
			{"without white space", compact.String()},
			{"with sorted members", string(canonical)},
			{"with sorted members and a space after each : and ,", object(": ", ", ")},
		} {
			name, form := base[0], base[1]
			if !yield(name+", without a line break at its end", form) ||
				!yield(name+", with a line break at its end, as echo and jq add", form+"\n") ||
				!yield(name+", after a byte order mark", "\ufeff"+form) ||
				!yield(name+", after a byte order mark and with CR LF at its end", "\ufeff"+form+"\r\n") ||
				!yield(name+", with CR LF at its end", form+"\r\n") ||
				!yield(name+`, with escapes such as \u00f6 for ö`, string(inASCII([]byte(form)))) {
				return
			}
		}
		permute(names, func() bool {
			return yield("with unsorted members: "+strings.Join(names, ", "), object(":", ","))
		})
	}
}

// permute puts the list into each order, until visit returns false.
func permute(list []string, visit func() bool) bool {
	for i := range list {
		list[0], list[i] = list[i], list[0]
		if !permute(list[1:], visit) {
			return false
		}
		list[0], list[i] = list[i], list[0]
	}
	return len(list) > 0 || visit()
}
