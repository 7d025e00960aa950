package assertion

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"mirnode/assertions/proof"
	"mirnode/client"
	"mirnode/protocol"
)

func printedProof(t *testing.T, mime string, answer client.Lookup, r *proof.Completeness) string {
	t.Helper()
	var out strings.Builder
	cmd := new(cobra.Command)
	cmd.SetOut(&out)
	q := &artifact{path: "file", hash: strings.Repeat("0", 64), mime: mime}
	if err := printProved(cmd, q, &lookup{Lookup: answer}, r); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestAProofSaysThatItSkipsSimilarFiles(t *testing.T) {
	for mime, want := range map[string]bool{"image/jpeg": true, "video/mp4": true, "text/plain": false} {
		out := printedProof(t, mime, client.Lookup{}, &proof.Completeness{Verdict: proof.Complete})
		if strings.Contains(out, "To search for similar ones") != want {
			t.Errorf("%s:\n%s", mime, out)
		}
	}
}

func TestAProofShowsASignedReasonThatTheNodeHides(t *testing.T) {
	shown := client.Assertion{ID: protocol.AssertionID([32]byte{}), Type: protocol.IssuedBy, Revoked: true, Revocation: "REVOKED"}
	proved := shown
	proved.RevocationReason = "Xyzzy"
	out := printedProof(t, "", client.Lookup{Assertions: []client.Assertion{shown}},
		&proof.Completeness{Verdict: proof.Complete, Assertions: []client.Assertion{proved}})
	if !strings.Contains(out, "Xyzzy") {
		t.Errorf("the command prints\n%s\nwant the reason Xyzzy", out)
	}
}

// Go reads the member "Assertions" of this answer, whereas jq would read "assertions".
func TestTheJSONOfAProofHasOnlyWhatWasDerived(t *testing.T) {
	var answer lookup
	err := json.Unmarshal([]byte(`{"assertions":[{"context":"forged"}],"Assertions":[],"guidance":"forged",
		"positions":[{"domain":"forged.test"}],"index":{"logs":[],"records":[],"verdict":"forged"}}`), &answer)
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	cmd := new(cobra.Command)
	cmd.SetOut(&out)
	result := &proof.Completeness{Verdict: proof.Complete, Assertions: []client.Assertion{{Context: "signed words"}}}
	result.Assertions[0].Signed.Timestamp = time.Unix(1, 0)
	if err := printProvedJSON(cmd, new(artifact), &answer, result); err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]bool{"signed words": true, `"index"`: true, "forged": false, "0001-": false} {
		if got := strings.Contains(out.String(), text); got != want {
			t.Errorf("the output has %q: %t, want %t:\n%s", text, got, want, &out)
		}
	}
}

func TestACrowdedFileIsNoEvidenceAgainstTheNode(t *testing.T) {
	for _, admitted := range []bool{true, false} {
		out := printedProof(t, "", client.Lookup{Truncated: true}, &proof.Completeness{
			Verdict: proof.Incomplete, Uncovered: []string{protocol.AssertionID([32]byte{})},
			Findings: []proof.Finding{{Verdict: proof.Incomplete, Admitted: admitted}},
		})
		for text, want := range map[string]bool{
			"INCOMPLETE": true, "Add --domain": admitted, "hides or misstates": !admitted, "invented": !admitted,
		} {
			if strings.Contains(out, text) != want {
				t.Errorf("admitted is %t, so it should be %t that this says %q:\n%s", admitted, want, text, out)
			}
		}
	}
}

func TestAProofNamesALapsedDomainAsTheNodesWord(t *testing.T) {
	const note = "According to the node, the issuer held herald.test"
	verified := &client.Verification{By: protocol.ByDomain, Domain: "herald.test"}
	for _, c := range []struct {
		name        string
		proved      client.Issuer
		unconfirmed bool
		want        bool
	}{
		{name: "the record is missing", want: true},
		{name: "only the home names the domain", unconfirmed: true},
		{name: "the record has returned", proved: client.Issuer{Verified: true, Verification: verified}},
	} {
		proved := client.Assertion{ID: protocol.AssertionID([32]byte{}), Type: protocol.NotIssuedBy, Issuer: c.proved}
		shown := client.Assertion{
			ID: proved.ID, DomainWhenLogged: &client.LoggedDomain{Domain: "herald.test", Unconfirmed: c.unconfirmed},
		}
		out := printedProof(t, "", client.Lookup{Assertions: []client.Assertion{shown}},
			&proof.Completeness{Verdict: proof.Complete, Assertions: []client.Assertion{proved}})
		if got := strings.Contains(out, note); got != c.want {
			t.Errorf("%s: the output has %q: %t, want %t:\n%s", c.name, note, got, c.want, out)
		}
	}
}
