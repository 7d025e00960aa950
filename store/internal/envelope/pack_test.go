package envelope_test

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"mirnode/protocol"
	"mirnode/store/internal/envelope"
)

const (
	// headerBytes is the length of a claim's envelope before its body, without flags and observers.
	headerBytes = envelope.FixedBytes + 1 + 12
	packedBit   = 1 << 5

	usualClaim = `{"mir":1,"type":"mir.account.created","domain":"shop.example","subject":"%s",` +
		`"timestamp":"2026-02-16T15:30:00Z","keyFingerprint":"%s","sig":"%s"}`
)

// failer is what a test and a property have in common.
type failer interface {
	Helper()
	Fatalf(format string, args ...any)
}

// roundTrip stores a claim, checks that it reads exactly as it was, and returns its envelope.
func roundTrip(t failer, c *protocol.Claim, into *envelope.Decoded) []byte {
	t.Helper()
	encoded, err := envelope.Encode(envelope.Record{Kind: c.Kind(), Raw: c.Raw()}, c)
	if err != nil {
		t.Fatalf("encoding %s: %v", c.Raw(), err)
	}
	envelope.Seal(7, encoded)
	for _, copyRaw := range []bool{true, false} {
		if err := into.Decode(7, encoded, copyRaw); err != nil || !bytes.Equal(into.Raw, c.Raw()) {
			t.Fatalf("stored %q, and read %q, %v", c.Raw(), into.Raw, err)
		}
		signer, _ := into.ClaimSigner()
		got := []string{
			string(into.Subject), string(into.Domain), string(signer), string(into.Type), string(into.ClaimFingerprint()),
		}
		if want := []string{c.Subject, c.Domain, c.Domain, c.Type, c.KeyFingerprint}; !slices.Equal(got, want) {
			t.Fatalf("the values of %s were read as %q", c.Raw(), got)
		}
	}
	return encoded
}

func isPacked(encoded []byte) bool { return encoded[2]&packedBit != 0 }

// layouts are the ways in which programs write a claim, with the bytes of its packed form. 0 means
// that it stays text.
var layouts = []struct {
	name, text string
	bytes      int
}{
	{"compact", usualClaim, 171},
	{"with spaces", strings.NewReplacer(`":`, `": `, `,"`, `, "`).Replace(usualClaim), 171},
	{"sorted", `{"domain":"shop.example","keyFingerprint":"%[2]s","mir":1,"sig":"%[3]s","subject":"%[1]s",` +
		`"timestamp":"2026-02-16T15:30:00Z","type":"mir.account.created"}`, 171},
	{"indented", strings.NewReplacer(`":`, `": `, `,"`, ",\r\n\t\"").Replace(usualClaim), 215},
	{"its own type", strings.Replace(usualClaim, "mir.account.created", "shop.example:a.b", 1), 188},
	{"the same names in metadata", strings.Replace(usualClaim, `"mir":1,`,
		`"mir":1,"metadata":{"type":"a","sig":"b","domain":"shop.example"},`, 1), 240},
	{"a subject that is the fingerprint", strings.NewReplacer(`subject":"%s`, `subject":"%[2]s`,
		`print":"%s`, `print":"%[2]s`, `sig":"%s`, `sig":"%[3]s`).Replace(usualClaim), 171},
	{"an escape in a name", strings.Replace(usualClaim, "sig", `\u0073ig`, 1), 186},
	{"an escape in the domain", strings.Replace(usualClaim, "shop", `\u0073hop`, 1), 0},
	{"an escape in the time", strings.Replace(usualClaim, "00Z", `00\u005a`, 1), 0},
}

func TestClaimsArePackedWhateverTheirLayout(t *testing.T) {
	var r envelope.Decoded
	for _, layout := range layouts {
		encoded, got := roundTrip(t, parse(t, layout.text), &r), 0
		if isPacked(encoded) {
			got = len(encoded) - headerBytes
		}
		if got != layout.bytes {
			t.Errorf("%s: packed into %d bytes, want %d", layout.name, got, layout.bytes)
		}
	}
}

// The numbers of members, lead-ins and types are in users' files, so they must never change.
func TestThePackedFormatIsStable(t *testing.T) {
	var r envelope.Decoded
	want := "\x08\x08" + "\x19\x0cshop.example" + "\x1a" + strings.Repeat("\xab", 32) + "\x1b\x142026-02-16T15:30:00Z" +
		"\x1c" + strings.Repeat("\xcd", 32) + "\x1d" + strings.Repeat("\x00", 64) + `"}`
	if got := roundTrip(t, parse(t, usualClaim), &r)[headerBytes:]; string(got) != want {
		t.Errorf("packed as %q, want %q", got, want)
	}
	for i, typ := range protocol.CoreTypes()[:15] {
		encoded := roundTrip(t, parse(t, strings.Replace(usualClaim, "mir.account.created", typ, 1)), &r)
		if got := int(encoded[headerBytes+1]); got != i+1 {
			t.Errorf("%s has the number %d, want %d", typ, got, i+1)
		}
	}
	encoded := roundTrip(t, parse(t, usualClaim), &r)
	for i, want := range []string{
		``, `{"mir":1,"type":"`, `","mir":1,"type":"`, `","type":"`, `,"type":"`, `{"type":"`,
		`{"mir": 1, "type": "`, `", "type": "`, `"type": "`,
	} {
		encoded[headerBytes] = byte(i << 3)
		envelope.Seal(7, encoded)
		if err := r.Decode(7, encoded, false); err != nil || !bytes.HasPrefix(r.Raw, []byte(want+"mir.account")) {
			t.Errorf("lead-in %d gives %s, %v; want it to begin with %s", i, r.Raw, err, want)
		}
	}
}

// Go's hex decoder accepts capitals, so only the comparison notices that packing would change them.
func TestAClaimThatWouldChangeStaysText(t *testing.T) {
	claim := *parse(t, usualClaim)
	raw := bytes.Replace(claim.Raw(), []byte(claim.Subject), []byte(strings.ToUpper(claim.Subject)), 1)
	claim.Subject = strings.ToUpper(claim.Subject)
	encoded, err := envelope.Encode(envelope.Record{Kind: claim.Kind(), Raw: raw}, &claim)
	if err != nil || isPacked(encoded) || !bytes.HasSuffix(encoded, raw) {
		t.Errorf("%s was stored as %q, %v", raw, encoded, err)
	}
}

func TestEveryClaimReadsExactlyAsItWasWritten(t *testing.T) {
	// The binary values save 86 bytes. Without lead-ins, the six pieces add 16. Three lengths may need a second
	// byte: those of the domain, of the metadata, and of a member that stays text because the metadata repeats it.
	const leastSaved = 86 - 16 - 3
	var r envelope.Decoded // shared, so that nothing of one claim may show in the next
	rapid.Check(t, func(t *rapid.T) {
		binary := func(n int) []byte { return rapid.SliceOfN(rapid.Byte(), n, n).Draw(t, "bytes") }
		space := func() string { return rapid.SampledFrom([]string{"", "", "", " ", "\r\n\t"}).Draw(t, "space") }
		values := [][2]string{
			{"type", rapid.SampledFrom(append(protocol.CoreTypes(), "a.example:b.c", "mir.x.y")).Draw(t, "type")},
			{"domain", rapid.StringMatching(`([a-zA-Z]{1,60}\.){1,3}example`).Draw(t, "domain")},
			{"subject", hex.EncodeToString(binary(32))},
			{"timestamp", rapid.StringMatching(`2026-02-1\dT15:30:00(\.\d{1,9})?(Z|\+01:00)`).Draw(t, "time")},
			{"keyFingerprint", hex.EncodeToString(binary(32))},
			{"sig", base64.RawURLEncoding.EncodeToString(binary(64))},
		}
		members := []string{`"mir":` + space() + "1"}
		escaped := rapid.IntRange(0, 30).Draw(t, "the value with an escape")
		for i, v := range values {
			if i == escaped {
				v[1] = fmt.Sprintf(`\u%04x%s`, v[1][0], v[1][1:])
			}
			members = append(members, `"`+v[0]+`"`+space()+":"+space()+`"`+v[1]+`"`)
		}
		if rapid.Bool().Draw(t, "metadata") {
			echo := rapid.SampledFrom(values).Draw(t, "echo")
			note := strings.Repeat(`é\"`, rapid.IntRange(0, 500).Draw(t, "length"))
			members = append(members, fmt.Sprintf(`"metadata":{%q:%q,"note":"%s"}`, echo[0], echo[1], note))
		}
		members = rapid.Permutation(members).Draw(t, "order")
		document := "{" + space() + strings.Join(members, space()+","+space()) + space() + "}"
		claim, err := protocol.ParseClaim([]byte(document))
		if err != nil {
			t.Fatalf("parsing the claim %s: %v, want no error", document, err)
		}
		encoded := roundTrip(t, claim, &r)
		if escaped >= len(values) && (!isPacked(encoded) || len(encoded)-headerBytes > len(document)-leastSaved) {
			t.Fatalf("%s takes %d bytes", document, len(encoded)-headerBytes)
		}
	})
}

// FuzzPackedClaim: every valid claim reads exactly as it was written.
func FuzzPackedClaim(f *testing.F) {
	for _, layout := range layouts {
		f.Add(parse(f, layout.text).Raw())
	}
	f.Fuzz(func(t *testing.T, document []byte) {
		if claim, err := protocol.ParseClaim(document); err == nil {
			roundTrip(t, claim, new(envelope.Decoded))
		}
	})
}

func TestAPackedClaimThatIsCutShortIsRefused(t *testing.T) {
	encoded := roundTrip(t, parse(t, claimText), new(envelope.Decoded))
	for n := headerBytes; n < len(encoded)-len(`"}`); n++ {
		cut := bytes.Clone(encoded[:n])
		envelope.Seal(7, cut)
		if r, err := envelope.Decode(7, cut, false); err == nil {
			t.Errorf("the first %d of %d bytes were read as %s", n, len(encoded), r.Raw)
		}
	}
}

func TestUnpackingAllocatesOnlyForACopy(t *testing.T) {
	var r envelope.Decoded
	encoded := roundTrip(t, parse(t, claimText), &r)
	for copyRaw, want := range map[bool]float64{false: 0, true: 1} {
		if got := testing.AllocsPerRun(10, func() { _ = r.Decode(7, encoded, copyRaw) }); got != want {
			t.Errorf("with copyRaw %t, a read allocates %v times, want %v", copyRaw, got, want)
		}
	}
	_ = r.Decode(7, encoded, true)
	copied, want := r.Raw, string(r.Raw)
	if roundTrip(t, parse(t, usualClaim), &r); string(copied) != want {
		t.Errorf("the next read changed a copy to %s", copied)
	}
}

// asText returns the envelope that releases up to 3bf0a541 made of the claim in a packed envelope.
func asText(packed []byte, c *protocol.Claim) []byte {
	b := bytes.Clone(packed[:headerBytes])
	b[2] &^= packedBit
	at := func(text string) int { return bytes.Index(c.Raw(), []byte(text)) }
	for _, n := range []int{at(c.Subject), at(c.Domain), len(c.Domain), at(c.Type), len(c.Type)} {
		b = append(b, byte(n>>8), byte(n))
	}
	b = append(b, c.Raw()...)
	envelope.Seal(7, b)
	return b
}

func TestRepack(t *testing.T) {
	claim := parse(t, claimText)
	packed := encode(t, claim, envelope.Provenance{DNSSEC: true})
	envelope.SetIngested(packed, 1_700_000_000_000)
	envelope.SetPosition(packed, envelope.Position{Log: 2, Index: 3, Ingested: 4})
	envelope.MarkFurther(packed)
	envelope.Seal(7, packed)
	text := asText(packed, claim)
	if got := envelope.Repack(7, text); !bytes.Equal(got, packed) {
		t.Errorf("repacked as %q, want %q", got, packed)
	}
	for name, unchanged := range map[string][]byte{
		"a packed claim":       packed,
		"a damaged claim":      bytes.Replace(text, []byte("null"), []byte("true"), 1),
		"a part of a header":   text[:2],
		"a claim with escapes": roundTrip(t, parse(t, layouts[len(layouts)-1].text), new(envelope.Decoded)),
	} {
		if got := envelope.Repack(7, unchanged); got != nil {
			t.Errorf("%s was changed to %q", name, got)
		}
	}
}

func BenchmarkClaim(b *testing.B) {
	var r envelope.Decoded
	claim := parse(b, usualClaim)
	packed := roundTrip(b, claim, &r)
	for name, encoded := range map[string][]byte{"read packed": packed, "read text": asText(packed, claim)} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				_ = r.Decode(7, encoded, false)
			}
		})
	}
	b.Run("write", func(b *testing.B) {
		for b.Loop() {
			_, _ = envelope.Encode(envelope.Record{Kind: claim.Kind(), Raw: claim.Raw()}, claim)
		}
	})
}
