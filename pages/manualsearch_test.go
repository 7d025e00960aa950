package pages_test

import (
	"strings"
	"testing"

	"mirnode/pages"
)

func TestTheSearchFindsSymptomsAndFlags(t *testing.T) {
	const rejected, failed = "guides/troubleshoot#a-claim-is-rejected", "guides/troubleshoot#a-request-fails"
	for query, want := range map[string]struct{ link, excerpt string }{
		"key not found":                   {rejected, "mir domain check"},
		"KEY_EXPIRED":                     {rejected, "a new key"},
		"invalid signature":               {rejected, "INVALID_SIGNATURE"},
		"disk full":                       {"guides/troubleshoot#a-node-needs-attention", "read-only"},
		"domain not verified":             {"guides/troubleshoot#an-answer-is-unexpected", "_mir-verify"},
		"connection refused":              {failed, "MIR_NODE"},
		"address already in use":          {"guides/troubleshoot#a-node-needs-attention", "Another program"},
		"503":                             {failed, "/readyz"},
		"429":                             {failed, "Retry-After"},
		"forgot passphrase":               {failed, "anchor a new key"},
		"forgot password":                 {failed, "log-in link"},
		"lost laptop":                     {"guides/work-as-a-team#if-you-lose-a-device", "laptop"},
		"GDPR":                            {"guides/erase-claims", "GDPR"},
		"This link has already been used": {failed, "a new email"},
		"occurredAt is not a valid time":  {failed, "its zone"},
		"voice message not found":         {"guides/troubleshoot#an-answer-is-unexpected", "Search by sound"},
		"forgot passphrase giraffe":       {failed, "anchor a new key"},
		"keypoints":                       {"reference/copies#keypoints", "keypoint"},
		"quorum":                          {"reference/federation#the-quorum", "quorum"},
		"claim new --user-as-is":          {"reference/commands#mir-claim-new", "mir claim new"},
	} {
		results := pages.Manual{Query: query}.Results()
		if len(results) == 0 {
			t.Errorf("searching for %q finds nothing, want %v", query, want)
			continue
		}
		if got := results[0]; got.Link != "/manual/"+want.link || !strings.Contains(got.Excerpt, want.excerpt) {
			t.Errorf("the first result for %q is %v, want %v", query, got, want)
		}
	}
}
