package portal

import (
	"net/url"
	"testing"

	"mirnode/client"
)

func TestASearchFindsANameThatWasCleaned(t *testing.T) {
	const pasted = "\u202acase 4711\u200e\u202c.jpg"
	for _, stored := range []string{"_case 4711__.jpg", "\ufffdcase 4711\ufffd\ufffd.jpg", "case 4711.jpg"} {
		if v := (&View{Query: url.Values{"q": {pasted}}}); !v.Wants(&client.Assertion{OriginalFilename: stored}) {
			t.Errorf("a search for %q misses the file %q", pasted, stored)
		}
	}
}
