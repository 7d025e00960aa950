package issuerapi

import (
	"testing"

	"mirnode/api/internal/wire/wiretest"
)

func FuzzDecodeIssuerRequests(f *testing.F) {
	for _, seed := range []string{
		`{"publicKey":{"kty":"EC"},"challenge":"c","signature":"s"}`, `{"label":"x","scopes":["lookup"],"expires":"2026-12-01T00:00:00Z"}`, `{"compromisedAt":"2026-12-01T00:00:00+01:00"}`, `{"domain":"news.example"}`,
		`{"domain":"\ud800"}`, `{"label":[]}`, `[`,
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		_, err := decodeNewKey(body)
		wiretest.DecodedWell(t, body, err)
		_, err = decodeDomain(body)
		wiretest.DecodedWell(t, body, err)
		_, err = DecodeNewAPIKey(body, nil)
		wiretest.DecodedWell(t, body, err)
		if _, err = decodeKeyRevocation(body); len(body) > 0 { // it may be empty
			wiretest.DecodedWell(t, body, err)
		}
	})
}
