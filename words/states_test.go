package words_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/protocol"
	"mirnode/words"
)

func TestStates(t *testing.T) {
	day := time.Date(2026, 3, 4, 0, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		said      string // newest first: issuer, type, and what is special
		conflicts bool
		state     words.State
		want      string
	}{
		{"", false, words.None, "Nobody has said anything about this file []"},
		{"A METHOD, B ISSUED_BY", false, words.Theirs, "“B” says this file is theirs []"},
		{"A ISSUED_BY, B ISSUED_BY", false, words.Shared, "“A” and “B” each"},
		{"A NOT_ISSUED_BY, A ISSUED_BY", false, words.NotTheirs, "“A” says this file is not theirs"},
		{"A ISSUED_BY, A NOT_ISSUED_BY", false, words.Theirs, "“A” says this file is theirs"},
		{"X ISSUED_BY UNVERIFIED, A NOT_ISSUED_BY, B ISSUED_BY", true, words.Disagree, "“B” and “A” disagree about this file []"},
		{"A DISPUTE, B NOT_ISSUED_BY", true, words.Disagree, "“B” says this file is not theirs, and “A” disputes"},
		{"A DISPUTE", true, words.Disagree, "“A” disputes"},
		{"a ISSUED_BY UNVERIFIED, A NOT_ISSUED_BY", true, words.Disagree, "“A (A)” and “a (a)” disagree"},
		{"A ISSUED_BY SUPERSEDED", false, words.Withdrawn, "replaced"},
		{"A DISPUTE C, B ISSUED_BY, C METHOD", true, words.Disagree, "“C” and “A” disagree"},
		{"A ISSUED_BY", true, words.Disagree, "There is disagreement"}, // the other side is on a later page
		{"A ISSUED_BY revoked", false, words.Withdrawn, "on 4 March 2026"},
		{"A INTENT, B ISSUED_BY revoked", false, words.Described, "“A” has said something"},
		{"A TRANSFORMED_BY", false, words.Version, "another version"},
		{"{0}” ISSUED_BY UNVERIFIED", false, words.Theirs, "“{0}’” is not verified"},
		{"A ISSUED_BY RESTRICTED", false, words.Theirs, "“A” is restricted"},
		{"A ISSUED_BY SUSPENDED", false, words.Theirs, "“A” is suspended"},
		{"A ISSUED_BY compromised", false, words.Theirs, "somebody else may have signed"},
	} {
		l := client.Lookup{Conflicts: c.conflicts}
		for one := range strings.FieldsFuncSeq(c.said, func(r rune) bool { return r == ',' }) {
			f := append(strings.Fields(one), "")
			a := client.Assertion{ID: f[0], Type: protocol.AssertionType(f[1]), CreatedAt: day, Issuer: client.Issuer{ID: f[0], Name: f[0], Verified: true}}
			switch f[2] {
			case "revoked", "SUPERSEDED":
				a.Revoked, a.RevokedAt, a.Revocation = true, day, f[2]
			case "compromised":
				a.KeyCompromisedAt = day
			case "", "C":
				a.Signed.Disputes = f[2]
			default:
				a.Issuer.Status, a.Issuer.Verified = protocol.IssuerStatus(f[2]), false
			}
			l.Assertions = append(l.Assertions, a)
		}
		r := words.Read(&l, "node.example")
		if got := fmt.Sprint(r.Headline, r.Cautions); r.State != c.state || !strings.Contains(got, c.want) || r.Icon == "" || len(r.Statements) != len(l.Assertions) {
			t.Errorf("%s: %+v, want %s with %q", c.said, r, c.state, c.want)
		}
	}
}
