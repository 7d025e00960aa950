package pages_test

import (
	"strings"
	"testing"
	"time"

	"mirnode/api/pages"
	"mirnode/assertions/proof"
	"mirnode/client"
	"mirnode/internal/reading/words"
	"mirnode/internal/serving/peers"
	"mirnode/protocol"
)

var hash = strings.Repeat("ab", 32)

func TestFindID(t *testing.T) {
	for pasted, want := range map[string]string{
		"SHA256 (a.jpg) = " + strings.ToUpper(hash): hash,
		"https://mail.example/?url=x%2Fa%2F" + hash: hash,
		hash[:30] + "\r\n " + hash[30:]:             hash,
		"/a/claim_" + hash + ").":                   "claim_" + hash,
		hash[1:]:                                    "",
		hash + hash:                                 "",
	} {
		if got := pages.FindID(pasted); got != want {
			t.Errorf("FindID(%q) = %q, want %q", pasted, got, want)
		}
	}
}

func TestStatusOfTrouble(t *testing.T) {
	page, err := pages.Append(nil, pages.Status{Stopped: "a full disk", Forks: []string{"a.example/mir"}, Peers: []peers.Status{
		{Domain: "a.example", Frozen: "<b>two"},
		{Domain: "b.example", Admitted: true, LastContact: time.Now(), LagEntries: 5, LagSeconds: 90},
		{Domain: "c.example", Admitted: true},
	}})
	for _, want := range []string{"not accepting new records", "two conflicting histories: a.example/mir", "log frozen", "&lt;b&gt;two", "catching up", "90 s", "not contacted yet"} {
		if !strings.Contains(string(page), want) {
			t.Errorf("%q is missing: %v", want, err)
		}
	}
}

// Whatever an issuer writes, its proof can be read again and its preview drawn.
func FuzzIssuersText(f *testing.F) {
	for _, text := range []string{`</article></script><meta name="mir-proof" content="`, "\u202e新闻\x00", strings.Repeat("W", 500)} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		text = string([]rune(text))
		a := client.Assertion{Type: protocol.IssuedBy, Issuer: client.Issuer{Name: text}, Scope: text}
		share := pages.Share{ID: hash, Reading: words.Read(&client.Lookup{Assertions: []client.Assertion{a}}, "")}
		page, err := pages.Saved{Share: share, Data: &proof.Saved{Format: 1, Claim: &proof.SavedClaim{Record: text}}}.Append(nil)
		if read, fault := proof.ReadSaved(string(page)); err != nil || fault != nil || read.Claim.Record != text {
			t.Fatal(read, err, fault)
		}
		if _, err := proof.ReadSaved(text); err == nil {
			t.Error("the text passes for a proof")
		}
		if _, err := share.Picture().Append(nil); err != nil {
			t.Error(err)
		}
	})
}
