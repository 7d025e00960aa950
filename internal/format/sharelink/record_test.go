package sharelink_test

import (
	"net/url"
	"strings"
	"testing"

	"mirnode/internal/format/sharelink"
)

func TestParseRecord(t *testing.T) {
	digits := strings.Repeat("ab", 32)
	claim, assertion := "claim_"+digits, "assertion_"+digits
	for text, want := range map[string]sharelink.Record{
		" claim_" + strings.ToUpper(digits) + "\r\n":                           {ID: claim},
		"https://n.test/a/" + claim + "?lang=es":                               {ID: claim, Site: "https://n.test"},
		"http://n.test:8080/mir/assertions/" + assertion + ".":                 {ID: assertion, Site: "http://n.test:8080/mir"},
		"https://mail.test/?url=" + url.QueryEscape("https://n.test/a/"+claim): {ID: claim, Site: "https://n.test"},
		"(" + strings.ToUpper(claim) + ").":                                    {ID: claim},
		"<https://n.test/a/" + claim + ">":                                     {ID: claim, Site: "https://n.test"},
		"https://n.test@evil.test/a/" + claim:                                  {},
		"https://n.test/a/" + digits:                                           {},
		"https://n.test/a/" + claim + "0":                                      {},
		"ftp://n.test/a/" + claim:                                              {},
		claim + ".json":                                                        {},
		"":                                                                     {},
	} {
		if got, found := sharelink.ParseRecord(text); got != want || found != (want.ID != "") {
			t.Errorf("ParseRecord(%q) = %+v, %t, want %+v", text, got, found, want)
		}
	}
}
