package program

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	"mirnode/conformance/cases"
)

// Canonicaliser passes the claims of verdict cases to a program that writes canonical forms. It may
// be used from several goroutines.
type Canonicaliser struct{ command *command }

// NewCanonicaliser returns a canonicaliser for a command line, or an error if that is invalid.
func NewCanonicaliser(line string, o Options) (*Canonicaliser, error) {
	c, err := newCommand(line, "", o)
	if err != nil {
		return nil, err
	}
	return &Canonicaliser{c}, nil
}

// Verify runs the program on the case's claim and compares its output with the canonical form. A
// claim whose content has none must be refused. Cases that do not define a canonical form are
// skipped.
func (k *Canonicaliser) Verify(ctx context.Context, c *cases.Case) cases.Finding {
	in := c.Verdict
	if in == nil {
		return cases.Finding{Skipped: "the case holds no claim"}
	}
	none := in.Canonical == ""
	if !HasCanonical(c) {
		return cases.Finding{Skipped: "the case says nothing about a canonical form"}
	}
	r, _ := k.command.run(ctx, "", nil, nil, in.Bytes()) // no file is written
	f := checkCanonical(c, &r, none)
	f.Exchanges = []cases.Exchange{r.exchange}
	return f
}

// Try runs the program on a case whose claim has a canonical form. An error means that the program
// refuses it or crashes, so that its refusals would prove nothing. The output is not checked.
func (k *Canonicaliser) Try(ctx context.Context, c *cases.Case) error {
	r, _ := k.command.run(ctx, "", nil, nil, c.Verdict.Bytes())
	return r.refusal("a sound claim")
}

// HasCanonical reports whether a case is one for a [Canonicaliser]: it defines the canonical form,
// or that there is none.
func HasCanonical(c *cases.Case) bool {
	return c.Verdict != nil && (c.Verdict.Canonical != "" || slices.Contains(c.Verdict.Expect.Codes, noCanonicalForm))
}

// noCanonicalForm is the error code for claims without a canonical form.
const noCanonicalForm = "CANONICALIZATION_ERROR"

func checkCanonical(c *cases.Case, r *result, none bool) cases.Finding {
	same := string(r.output) == c.Verdict.Canonical ||
		string(bytes.TrimSuffix(r.output, []byte("\n"))) == c.Verdict.Canonical
	switch {
	case r.broken() != "":
		return cases.Finding{Message: fmt.Sprintf("%s; %s", r.broken(), r.outputText())}
	case c.Requirement.Level == cases.May && r.exit != 0:
		return cases.Finding{Passed: true, Choice: "refuses it"}
	case none && r.exit == 0:
		return cases.Finding{Message: "the claim has no canonical form, and must be refused; " + r.outputText()}
	case !none && r.exit != 0:
		return cases.Finding{Message: "the claim has a canonical form, but was refused: " + r.outputText()}
	case !none && !same:
		return cases.Finding{
			Message: difference(c.Verdict.Canonical, bytes.TrimSuffix(r.output, []byte("\n"))) + "; " + r.outputText(),
		}
	case c.Requirement.Level == cases.May:
		return cases.Finding{Passed: true, Choice: "writes it in canonical form"}
	}
	return cases.Finding{Passed: true}
}

// difference describes where a canonical form and a program's output differ, at a byte counted from
// 0.
func difference(want string, got []byte) string {
	const around, most = 20, 60 // bytes shown before the difference, and in total for each side
	at := 0
	for at < len(want) && at < len(got) && want[at] == got[at] {
		at++
	}
	shown := func(text string) string {
		if at == len(text) {
			return "ends"
		}
		return "has " + beginning(text[max(0, at-around):], most)
	}
	return fmt.Sprintf("it differs from the canonical form at byte %d, where the canonical form %s and the output "+
		"%s; the canonical form is %s", at, shown(want), shown(string(got)), beginning(want, 200))
}
