package words_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/format/language"
	"mirnode/internal/reading/inquiry"
	"mirnode/internal/reading/words"
	"mirnode/protocol"
)

// claimOfType returns a claim whose signer's evening of 2 January is already 3 January in UTC.
func claimOfType(t *testing.T, typ string) *protocol.Claim {
	t.Helper()
	c, err := protocol.ParseClaim(fmt.Appendf(nil,
		`{"mir":1,"type":%q,"domain":"shop.example","subject":%[2]q,"keyFingerprint":%[2]q,`+
			`"timestamp":"2027-01-02T22:00:00-05:00","sig":%q}`, typ, strings.Repeat("a", 64), strings.Repeat("A", 86)))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestAClaimsHeadlineSaysWhatHappened(t *testing.T) {
	for _, c := range []struct {
		typ       string
		confirmed bool
		want      string
	}{
		{"mir.transaction.completed", true, "shop.example says that a transaction was completed"},
		{"mir.account.closed", false, "Someone claims in the name of shop.example that an account was closed"},
		{"mir.account.merged", true, "shop.example says that an event of the type “mir.account.merged” happened"},
		{"bank.test:loan.paid", true, "shop.example says that an event of the type “bank.test:loan.paid” happened"},
	} {
		got := words.ClaimHeadline(claimOfType(t, c.typ), c.confirmed).String()
		if want := c.want + " on 3 January 2027"; got != want {
			t.Errorf("ClaimHeadline(%s, %t) = %q, want %q", c.typ, c.confirmed, got, want)
		}
	}
}

func TestEveryCoreTypeHasItsOwnHeadlineInEveryLanguage(t *testing.T) {
	seen := map[string]bool{}
	for _, l := range language.All() {
		for _, typ := range protocol.CoreTypes() {
			claim := claimOfType(t, typ)
			r, _ := words.In(l).ReadInquiry(&inquiry.Answer{Claim: &inquiry.Claim{Signed: claim}}, "")
			inTime := r.Headline.String()
			r.AddClaimKey(time.Time{}, &client.ClaimKey{LoggedAfterEnd: true})
			for _, got := range []string{inTime, r.Headline.String()} {
				if seen[got] || strings.Contains(got, typ) || !strings.Contains(got, l.Date(claim.Time())) {
					t.Errorf("%s in %s has the headline %q, want words of its own with the date", typ, l.Tag, got)
				}
				seen[got] = true
			}
		}
	}
}
