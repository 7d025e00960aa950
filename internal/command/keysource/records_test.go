package keysource

import (
	"crypto/ed25519"
	"strings"
	"testing"

	"mirnode/protocol"
)

func TestKeysAreReadFromTXTRecords(t *testing.T) {
	public, _, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]int{
		`RECORD`:                            1,
		"\"v=spf1 -all\"\r\n\"RECORD\"\r\n": 1,
		"_mir-key.shop.test. 300 IN TXT \"RECORD\"\n_mir-key.shop.test. 300 IN TXT \"RECORD\"": 2,
		`; _mir-key.shop.test. 300 IN TXT "RECORD"`:                                            0,
		`"old-RECORD"`: 0,
		`"RECORDx"`:    0,
		"":             0,
	} {
		file, err := parseKeyFile([]byte(strings.ReplaceAll(text, "RECORD", protocol.KeyRecord(public))))
		if len(file.Keys) != want || (err != nil) != (want == 0) {
			t.Errorf("%q: %d keys, %v; want %d", text, len(file.Keys), err, want)
		} else if want > 0 && file.Keys[0].Key.Fingerprint != protocol.Fingerprint(public) {
			t.Errorf("%q: another key was read", text)
		}
	}
}
