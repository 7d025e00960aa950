package sharelink_test

import (
	"net/url"
	"strings"
	"testing"

	"mirnode/internal/format/sharelink"
)

func TestFindRecords(t *testing.T) {
	id, other := "claim_"+strings.Repeat("ab", 32), "claim_"+strings.Repeat("cd", 32)
	for text, want := range map[string]string{
		"`" + id + "`": id,
		"See `https://n.test/a/" + id + "`, please": "https://n.test/a/" + id,
		"ID=" + strings.ToUpper(id) + "!":           id,
		"„" + id + "“. Thanks":                      id,
		id[:40] + "\n" + id[40:]:                    id,
		"mail.test/?to=n.test%2Fa%2F" + id:          id,
		"https://n.test@evil.test/a/" + id:          id, // without the link's node
		"uploads/" + id + ".json":                   "",
		id + "0":                                    "",
		id + " and " + other:                        id + " " + other,
		id + "," + other:                            id + " " + other,
		id + " is " + id:                            id,
		"dis" + id:                                  "",
	} {
		if got := strings.Join(sharelink.FindRecords(text), " "); got != want {
			t.Errorf("FindRecords(%q) = %q, want %q", text, got, want)
		}
	}
}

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
