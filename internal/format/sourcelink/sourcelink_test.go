package sourcelink_test

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"mirnode/internal/format/sourcelink"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
)

func TestVectors(t *testing.T) {
	var vectors []struct {
		Context, Address, Signed string
		Own                      bool // the link is on herald.test
	}
	data, err := os.ReadFile("testdata/vectors.json")
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(data, &vectors); err != nil || len(vectors) == 0 {
		t.Fatal("there are no vectors:", err)
	}
	for _, v := range vectors {
		signed, err := sourcelink.Attach(v.Context, v.Address)
		if signed != v.Signed || (err != nil) != (v.Signed == "") {
			t.Errorf("Attach(%q, %q) = %q, %v; want %q", v.Context, v.Address, signed, err, v.Signed)
		}
		if _, link := sourcelink.Split(signed); sourcelink.OnDomain(link, "herald.test") != v.Own {
			t.Errorf("the link of %q is on herald.test: got %t, want %t", signed, !v.Own, v.Own)
		}
	}
}

func TestAContextWithItsLinkFitsAPayload(t *testing.T) {
	if _, err := sourcelink.Attach(strings.Repeat("é", 480), "herald.test"); err != nil {
		t.Errorf("500 characters are refused: %v", err)
	}
	if _, err := sourcelink.Attach(strings.Repeat("é", 481), "herald.test"); err == nil {
		t.Error("501 characters are accepted")
	}
}

// Anybody can sign any context, so Split cannot rely on Attach.
func TestAmbiguousAddressesStayText(t *testing.T) {
	for _, context := range []string{
		"", `https://evil.test\@herald.test/`, "https://herald.test@evil.test", "https://herald.test/\u202e",
		"https://herald.test/ is ours", "See https://herald.test/a.", "xhttps://herald.test/", "http://herald.test/",
	} {
		if words, link := sourcelink.Split(context); words != context || link != "" {
			t.Errorf("Split(%q) = %q, %q; want no link", context, words, link)
		}
	}
}

func TestJavaScriptPassesTheVectors(t *testing.T) {
	testtier.Long(t)
	if out, err := proctest.NodeJS(t.Context(), t, "testdata/vectors.mjs").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}
