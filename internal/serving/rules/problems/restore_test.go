package problems_test

import (
	"strings"
	"testing"

	"mirnode/internal/serving/rules/problems"
)

func TestTheReviewListsOnlyWhatTheNodeHas(t *testing.T) {
	for _, has := range []problems.Features{{}, {Issuers: true}, {Issuers: true, Accounts: true}} {
		review := strings.ToLower(strings.Join(problems.Review(true, has), "\n"))
		for word, want := range map[string]bool{
			"erased claims": true, "acknowledge-restore": true,
			"api key": has.Issuers, "webhook": has.Issuers, "issuer": has.Issuers,
			"passkey": has.Accounts, "account": has.Accounts, "organisation": has.Accounts,
		} {
			if strings.Contains(review, word) != want {
				t.Errorf("for %+v, the review mentions %q: %t, want %t", has, word, !want, want)
			}
		}
	}
}
