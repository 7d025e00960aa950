package assertion

import (
	"strings"
	"testing"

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
	if err := printProved(cmd, q, &lookup{Lookup: answer}, r, false); err != nil {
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

func TestAProofShowsNoReasonThatTheNodeHides(t *testing.T) {
	revoked := func(reason string) []client.Assertion {
		return []client.Assertion{{
			ID: protocol.AssertionID([32]byte{}), Type: protocol.IssuedBy, Revoked: true, Revocation: "REVOKED",
			RevocationReason: reason,
		}}
	}
	for shown, want := range map[string]bool{"Xyzzy": true, "": false} {
		out := printedProof(t, "", client.Lookup{Assertions: revoked(shown)},
			&proof.Completeness{Verdict: proof.Complete, Assertions: revoked("Xyzzy")})
		if strings.Contains(out, "Xyzzy") != want {
			t.Errorf("the node shows the reason %q, and the command prints:\n%s", shown, out)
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
