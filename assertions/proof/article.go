package proof

import (
	"strings"

	"mirnode/protocol"
)

// withArticle returns a type for a sentence: "a DISPUTE", but "an INTENT".
func withArticle(t protocol.AssertionType) string {
	if strings.IndexAny(string(t), "AEIOU") == 0 {
		return "an " + string(t)
	}
	return "a " + string(t)
}
