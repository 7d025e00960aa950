package words_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/reading/words"
)

func TestAnHonestClaimOfAnEndedKeySaysThatItCounts(t *testing.T) {
	at := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	for key, counts := range map[client.ClaimKey]bool{
		{Status: client.KeyPublished}:                                false,
		{Status: client.KeyPublished, CompromisedSince: at}:          true,
		{Status: client.KeyWithdrawn, Since: at}:                     true,
		{Status: client.KeyRevoked, Since: at}:                       true,
		{Status: client.KeyRevoked, Since: at, LoggedAfterEnd: true}: false,
	} {
		if facts := fmt.Sprint(words.ClaimKeyFacts(at, &key)); strings.Contains(facts, "still counts") != counts {
			t.Errorf("%+v: the facts are %s, want them to say that the claim still counts: %t", key, facts, counts)
		}
	}
}
