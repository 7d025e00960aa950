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

func TestARecordNamesItsDomain(t *testing.T) {
	record := protocol.KeyRecord(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)).Public().(ed25519.PublicKey))
	for text, want := range map[string]string{
		`"RECORD"`: "",
		`_mir-key.Shop.test. 300 IN TXT "RECORD"`:                                          "shop.test",
		"  _mir-key.shop.test\ttext = \"RECORD\"\r":                                        "shop.test",
		`_mir-key.shop.test descriptive text "RECORD"`:                                     "shop.test",
		`bank.test. IN TXT "RECORD"`:                                                       "bank.test",
		`_mir-key.a.test. TXT "` + record[:20] + `" "` + record[20:] + `"`:                 "a.test",
		`_mir-key IN TXT "RECORD"`:                                                         "",
		`_mir-key.eu IN TXT "RECORD"`:                                                      "",
		"$ORIGIN shop.test.\n_mir-key IN TXT \"RECORD\"\n_mir-key.eu TXT \"RECORD\"":       "shop.test eu.shop.test",
		"_mir-key.a.test. IN TXT \"other\"\n\tIN TXT \"RECORD\"":                           "a.test",
		"_mir-key.a.test. IN TXT (\n\t\"RECORD\" )":                                        "a.test",
		"_mir-key.a.test. IN CNAME keys.host.test.\nkeys.host.test. IN TXT \"RECORD\"":     "a.test",
		"_mir-key.a.test. IN CNAME _mir-key.b.test.\n_mir-key.b.test. IN TXT \"RECORD\"":   "b.test a.test",
		"_mir-key.a.test. CNAME _mir-key.a.test.\n_mir-key.a.test. TXT \"RECORD\"\nRECORD": "a.test ",
	} {
		file, err := parseKeyFile([]byte(strings.ReplaceAll(text, "RECORD", record)))
		if got := strings.Join(file.domains, " "); err != nil || got != want {
			t.Errorf("the keys in %q belong to %q (error: %v), want %q", text, got, err, want)
		}
	}
}
