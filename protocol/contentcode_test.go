package protocol_test

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"mirnode/iscc"
	"mirnode/protocol"
)

func distinctCodes(n int) (codes []iscc.Code) {
	for i := range n {
		codes = append(codes, iscc.Code{Medium: iscc.Image, Bits: iscc.MaxBits, Body: [4]uint64{uint64(i), 1<<64 - 1}})
	}
	return codes
}

func codesPayload(code iscc.Code, further *protocol.FurtherCodes) []byte {
	return (&protocol.ContentCodePayload{
		Code: code, Further: further, IssuerID: "issuer_" + strings.Repeat("0", 32), Timestamp: "2026-11-22T07:00:00Z",
	}).Encode()
}

func codesRecord(t testing.TB, payload []byte) *protocol.ContentCode {
	t.Helper()
	record, err := protocol.NewContentCode(payload, strings.Repeat("0", 64), make([]byte, 64))
	if err != nil {
		t.Fatal(err)
	}
	return record
}

func TestFurtherCodesAreBounded(t *testing.T) {
	one := distinctCodes(1)[0]
	video, short, blank := one, one, iscc.Code{Medium: iscc.Image, Bits: iscc.MaxBits}
	video.Medium, short.Bits = iscc.Video, 128
	for want, further := range map[string]protocol.FurtherCodes{
		"1 to 16":                {Crops: distinctCodes(17)},
		"1 to 64":                {Frames: distinctCodes(65)},
		"exactly one of":         {Crops: distinctCodes(1), Frames: distinctCodes(1)},
		"value, crops and":       {},
		"repeats":                {Frames: []iscc.Code{one, one}},
		"blank":                  {Crops: []iscc.Code{blank}},
		"frames[0] is not an Im": {Frames: []iscc.Code{video}},
		"crops[1] is not an Im":  {Crops: []iscc.Code{one, short}},
	} {
		_, err := protocol.ParseContentCodePayload(codesPayload(iscc.Code{}, &further))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
}

// An older node refuses a content code that it cannot parse, and never asks for it again.
func TestEachKindOfCodesHasItsOwnPayload(t *testing.T) {
	whole := codesRecord(t, codesPayload(distinctCodes(1)[0], nil))
	frames := codesRecord(t, codesPayload(iscc.Code{}, &protocol.FurtherCodes{Frames: distinctCodes(64)}))
	if whole.Kind() != protocol.KindContentCode || frames.Kind() != protocol.KindFurtherCodes ||
		!slices.Equal(frames.Codes(), distinctCodes(64)) {
		t.Fatal(whole.Kind(), frames.Kind(), frames.Codes())
	}
	crop := codesRecord(t, codesPayload(iscc.Code{}, &protocol.FurtherCodes{Crops: distinctCodes(1)}))
	swap := strings.NewReplacer("mirContentCode", "mirFurtherCodes", "mirFurtherCodes", "mirContentCode")
	for kind, other := range map[protocol.Kind]*protocol.ContentCode{whole.Kind(): crop, crop.Kind(): whole} {
		for _, raw := range []string{string(other.Raw()), swap.Replace(string(other.Raw()))} {
			if _, err := protocol.ParseRecord(kind, []byte(raw)); err == nil {
				t.Errorf("this is accepted as %s: %s", kind, raw)
			}
		}
	}
}

func FuzzFurtherCodes(f *testing.F) {
	f.Add(codesRecord(f, codesPayload(iscc.Code{}, &protocol.FurtherCodes{Crops: distinctCodes(2)})).Raw())
	f.Add(codesRecord(f, codesPayload(iscc.Code{}, &protocol.FurtherCodes{Frames: distinctCodes(3)})).Raw())
	f.Fuzz(func(t *testing.T, data []byte) {
		record, err := protocol.ParseFurtherCodes(data)
		if err != nil {
			return
		}
		again := codesRecord(t, record.Encode())
		if !bytes.Equal(record.Raw(), bytes.TrimSpace(data)) || !slices.Equal(again.Codes(), record.Codes()) {
			t.Errorf("%s is read as %s", data, again.Raw())
		}
	})
}
