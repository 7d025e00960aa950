// Package wiretest has the checks that the fuzz tests of all decoders of bodies share.
package wiretest

import (
	"errors"
	"net/http"
	"testing"
	"unicode/utf8"

	"mirnode/api/internal/wire"
	"mirnode/internal/base/strictjson"
)

// RefusedWell checks the error of a decoder: it blames the request, says what is wrong and what to
// do, and is valid UTF-8.
func RefusedWell(t *testing.T, body []byte, err error) {
	t.Helper()
	p, ok := errors.AsType[*wire.Problem](err)
	if !ok || p.Status != http.StatusBadRequest || p.Message == "" || p.Hint == "" ||
		!utf8.ValidString(p.Message) || !utf8.ValidString(p.Hint) || len(p.Message) > 2000 {
		t.Errorf("%q is refused with %+v: %v", body, p, err)
	}
}

// StrictlyGood reports whether a strict parser accepts a body. It must accept what a decoder
// accepts.
func StrictlyGood(body []byte) bool {
	v, err := strictjson.Parse(body, strictjson.Limits{Depth: 64, Values: 1 << 20})
	return err == nil && v.Kind() == strictjson.Object
}

// DecodedWell checks what a decoder returned: it accepts only strict JSON, and refuses helpfully.
func DecodedWell(t *testing.T, body []byte, err error) {
	t.Helper()
	if err != nil {
		RefusedWell(t, body, err)
	} else if !StrictlyGood(body) {
		t.Errorf("%q is accepted", body)
	}
}
