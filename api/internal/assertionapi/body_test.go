package assertionapi

import (
	"encoding/hex"
	"errors"
	"strings"
	"testing"
	"unicode/utf8"

	"mirnode/api/internal/wire/wiretest"
	"mirnode/internal/base/strictjson"
)

func FuzzDecodeLookup(f *testing.F) {
	hash := strings.Repeat("0a", 32)
	for _, seed := range []string{`{"hashes":["` + hash + `"]}`, `{"hashes":["` + hash + `","` + strings.ToUpper(hash) + `"]}`, `{"hashes":[]}`, `{"hashes":null}`, `{"hashes":[1]}`, `{"hash":[]}`, `[`, "", `{"hashes":["\ud800"]}`} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		list, err := DecodeLookup(body)
		if err != nil {
			wiretest.RefusedWell(t, body, err)
			return
		}
		if len(list) == 0 || len(list) > 100 || !wiretest.StrictlyGood(body) {
			t.Errorf("%d hashes out of %q", len(list), body)
		}
		for _, hash := range list {
			if !strings.Contains(strings.ToLower(string(body)), hex.EncodeToString(hash[:])) && !strings.Contains(string(body), `\u`) {
				t.Errorf("%x does not stand in %q", hash, body)
			}
		}
	})
}

func FuzzDecodeWrite(f *testing.F) {
	for _, seed := range []string{
		`{"payload":{"version":1},"signature":"x"}`, `{"payload":"{}","signature":"x","keyFingerprint":null,"tags":["a"],"artifactByteSize":1,"note":"n"}`,
		`{"revocation":{"payload":{},"signature":"x"},"payload":{},"signature":"x"}`, `{"payload":[],"signature":1}`, `{"payload":{"payload":{"payload":{}}},"signature":"x"}`,
		`{"payload":"\ud800","signature":""}`, `{"artifactByteSize":9007199254740993,"payload":{},"signature":""}`, `{"artifactByteSize":1e3}`,
		`{"payload":{"` + strings.Repeat("a long name ", 200) + `"`,
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		_, err := decodeRevocation(body)
		wiretest.DecodedWell(t, body, err)
		_, _, err = decodeSupersession(body)
		wiretest.DecodedWell(t, body, err)
		submission, err := DecodeSubmission(body)
		wiretest.DecodedWell(t, body, err)
		if err != nil {
			return
		}
		if !submission.PayloadIsText && !wiretest.StrictlyGood(submission.Payload) || submission.PayloadIsText && !utf8.Valid(submission.Payload) || len(submission.Metadata.Tags) > 10 {
			t.Errorf("%q gives %+v", body, submission)
		}
	})
}

func TestProblemsOfShapes(t *testing.T) {
	_, err := DecodeLookup([]byte(`{"hashes":[` + strings.Repeat("0,", 500) + `0]}`))
	if errors.Is(err, strictjson.ErrTooMany) {
		t.Error("the number of values is told instead of the number of hashes")
	}
	wiretest.RefusedWell(t, nil, err)
}
