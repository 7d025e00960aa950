package pages_test

import (
	"strings"
	"testing"

	"mirnode/api/pages"
)

const digits = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"

// searches has texts with the kind and the value that they must get.
var searches = map[string]string{
	" ": " ",

	"SHA256 (a.jpg) = " + strings.ToUpper(digits): "hash " + digits,
	digits + "  photos.2026/a.jpg":                "hash " + digits,
	digits[:30] + "\r\n " + digits[30:]:           "hash " + digits,
	"sha256:" + digits:                            "hash " + digits,
	digits + digits:                               "long " + digits + digits,

	"MIR Assertion Hash: " + digits[:32] + "... Verify at: https://mir.example/assertions?hash=" + digits[:16] + "...": "prefix " + digits[:32],
	digits[:32] + "...Verify at:":          "prefix " + digits[:32],
	digits[:63] + "…":                      "prefix " + digits[:63],
	"https://mir.example/a/" + digits[:40]: "prefix " + digits[:40],
	digits[:31]:                            "short " + digits[:31],
	"https://mir.example/assertions?hash=" + digits[:16] + "...": "short " + digits[:16],

	"See https://mir.example/a/" + digits + ".":                                        "page /a/" + digits,
	"https://mir.example/assertions?x=1&hash=" + digits + "&fbclid=1":                  "page /a/" + digits,
	"https://mail.example/?url=https%3A%2F%2Fm.example%2Fa%2F" + digits:                "page /a/" + digits,
	"https://mir.example/a/" + digits[:30] + "\n" + digits[30:]:                        "page /a/" + digits,
	"https://mir.example/a/" + digits + "?domain=herald.test&x=1&like=" + digits + ".": "page /a/" + digits + "?domain=herald.test&like=" + digits,

	"100% https://l.facebook.test/l.php?u=https%3A%2F%2Fm.example%2Fa%2F" + digits: "page /a/" + digits,

	"https://mir.example/claims?subject=" + digits:      "page /claims?subject=" + digits,
	"https://mir.example/domains/herald.test/feed.atom": "page /domains/herald.test",
	"https://mir.example/logs/" + digits + "/7":         "page /logs/" + digits + "/7",
	"https://mir.example/claims/claim_" + digits:        "page /a/claim_" + digits,
	"assertion_" + digits:                               "page /a/assertion_" + digits,
	"issuer_" + digits[:32]:                             "page /issuers/issuer_" + digits[:32],
	"assertion_" + digits[:40]:                          "id assertion_" + digits[:40],

	"Herald.Test.":             "page /domains/herald.test",
	"https://www.herald.test/": "page /domains/herald.test",
	"hеrald.test":              "page /domains/xn--hrald-zwe.test",
	digits[:32] + ".test":      "page /domains/" + digits[:32] + ".test",

	"https://cdn.example/" + digits:             "address cdn.example",
	"https://cdn.example/a/" + digits + ".jpg":  "address cdn.example",
	"https://cdn.example/p.jpg?hash=" + digits:  "address cdn.example",
	"cdn.example/" + digits[:32] + "/photo.png": "address cdn.example",
	"https://herald.test@evil.test/photo":       "address evil.test",
	"data:image/png;base64,AAAA":                "address ",
	"holiday.JPG":                               "filename ",
	digits[:32] + ".jpg":                        "filename ",

	`{"keyFingerprint":"` + digits + `","mir":1}`:       "claim ",
	digits + "  claim_" + digits + ".json":              "hash " + digits,
	"SHA256 (claim_" + digits + ") = " + digits:         "hash " + digits,
	"> SHA256 " + digits + ` C:\claim_` + digits:        "hash " + digits,
	`{'keyFingerprint': '` + digits + `', 'mir': 1}`:    "claim ",
	`{“keyFingerprint”: “` + digits:                     "claim ",
	`{"claimId":"claim_` + digits + `","claim":{"sig":`: "claim ",

	"Order claim_" + digits + ", pseudonym " + digits: "both ",
	"SHA2-256(claim_" + digits + ")= " + digits:       "hash " + digits,
	"SHA3-256(claim_" + digits + ")= " + digits:       "both ",
	"\\" + digits + " *claim_" + digits:               "hash " + digits,
	digits + " https://n.test/a/claim_" + digits:      "page /a/claim_" + digits,
	"claim_" + digits + " (1).zip":                    "filename ",
	"claim_" + digits + ", or ask help@shop.example":  "page /a/claim_" + digits,
	"claim_" + digits + " (1).json":                   "filename ",

	"The  Daily Herald":         "page /issuers?name=The+Daily+Herald",
	"100% News":                 "page /issuers?name=100%25+News",
	"Studio 20261226":           "page /issuers?name=Studio+20261226",
	"//evil":                    "page /issuers?name=%2F%2Fevil",
	strings.Repeat("word ", 50): "text ",
}

func TestParseSearch(t *testing.T) {
	for text, want := range searches {
		if got := pages.ParseSearch(text); string(got.Kind)+" "+got.Value != want {
			t.Errorf("%q: got %+v, want %s", text, got, want)
		}
	}
}

// A search never leaves this node, and every search that stays on the front page has an explanation.
func FuzzParseSearch(f *testing.F) {
	for text := range searches {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		switch found := pages.ParseSearch(text); found.Kind {
		case pages.SearchNothing:
		case pages.SearchPage:
			if !strings.HasPrefix(found.Value, "/") || strings.Contains(found.Value, "//") || strings.ContainsAny(found.Value, "\\\r\n ") {
				t.Errorf("%q leads to %q", text, found.Value)
			}
		default:
			if _, err := pages.Append(nil, pages.Lookup{Wrong: text, Answer: &pages.Answer{Search: found}}); err != nil {
				t.Error(err)
			}
		}
	})
}
