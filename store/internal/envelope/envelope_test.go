package envelope_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/envelope"
)

const claimText = `{"mir":1,"type":"mir.account.created","domain":"Shop.Example","subject":"%s","timestamp":"2026-02-16T15:30:00.5+01:00",` +
	`"metadata":{"a":[1,{"b":null}]},"keyFingerprint":"%s","sig":"%s"}`

func parse(t testing.TB, text string) *protocol.Claim {
	t.Helper()
	c, err := protocol.ParseClaim(fmt.Appendf(nil, text, strings.Repeat("ab", 32), strings.Repeat("cd", 32), strings.Repeat("A", 86)))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// encode returns the envelope of a claim, not sealed yet.
func encode(t testing.TB, c *protocol.Claim, p envelope.Provenance) []byte {
	t.Helper()
	encoded, err := envelope.Encode(envelope.Record{
		Kind: c.Kind(), RecordHash: c.RecordHash(), IDHash: c.SigHash(), ClaimedAt: c.Time(), Raw: c.Raw(), Provenance: p,
	}, c)
	if err != nil {
		t.Fatal(err)
	}
	return encoded
}

// FuzzEnvelope: whatever the file has, decoding returns a record or an error.
func FuzzEnvelope(f *testing.F) {
	for _, text := range []string{claimText, strings.Replace(claimText, "Shop", `\u0053hop`, 1)} {
		provenance := envelope.Provenance{Channels: []protocol.Channel{"well-known", "dns", "file"}, DNSSEC: true, Form: "sdk", Flags: []string{"x", "yy"}}
		encoded := encode(f, parse(f, text), provenance)
		envelope.SetIngested(encoded, 1_700_000_000_000)
		envelope.Seal(7, encoded)
		f.Add(encoded)
		f.Add(envelope.Stub(encoded, time.UnixMilli(1_700_000_000_001), "reason"))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		if b = bytes.Clone(b); len(b) >= envelope.FixedBytes {
			envelope.Seal(7, b) // or nothing would get past the checksum
		}
		r, err := envelope.Decode(7, b, false)
		if err != nil {
			return
		}
		copied, err := envelope.Decode(7, b, true)
		if err != nil || !bytes.Equal(copied.Raw, r.Raw) || !bytes.Equal(copied.Subject, r.Subject) || copied.Erased != r.Erased {
			t.Errorf("decoding again: %+v, %v", copied, err)
		}
		if !r.Erased && len(r.Raw) > len(b)-envelope.FixedBytes+256 { // the most that packing saves
			t.Errorf("a body of %d bytes in an envelope of %d", len(r.Raw), len(b))
		}
	})
}

// No byte of an envelope changes unnoticed, and none serves as another record's.
func TestEveryByteIsUnderTheChecksum(t *testing.T) {
	whole := encode(t, parse(t, claimText), envelope.Provenance{Flags: []string{"x"}})
	for _, encoded := range [][]byte{whole, envelope.Stub(whole, time.UnixMilli(1), "reason")} {
		envelope.Seal(7, encoded)
		if _, err := envelope.Decode(7, encoded, false); err != nil {
			t.Fatal(err)
		}
		if _, err := envelope.Decode(8, encoded, false); err == nil {
			t.Error("it passes for another record's")
		}
		for i := range encoded {
			encoded[i] ^= 1
			if _, err := envelope.Decode(7, encoded, false); err == nil {
				t.Errorf("byte %d changed unnoticed", i)
			}
			encoded[i] ^= 1
		}
	}
}
