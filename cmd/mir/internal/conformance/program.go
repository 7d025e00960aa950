package conformance

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/conformance"
	"mirnode/conformance/cases"
	conformanceprogram "mirnode/conformance/program"
	"mirnode/conformance/vectors"
	"mirnode/internal/base/amount"
)

// programTarget is a program that is run once for each case.
type programTarget struct {
	what     string // "verifier"
	line     string
	kind     cases.Kind
	verifier conformance.Verifier // nil for a signer
	signer   conformance.Signer
	// the ID of a case that every such program must pass; "": the program must print a verdict,
	// which a crash does not do
	sound  string
	try    func(context.Context, *cases.Case) error // runs the program with the case
	remade func([]cases.Case) ([]cases.Case, error)
}

// newProgramTarget finds the program, so that a missing one fails before the run.
func newProgramTarget(r *conformanceRun) (*programTarget, error) {
	t := &programTarget{kind: cases.KindVerdict, remade: r.preparedCases}
	var err error
	switch {
	case r.verifier != "":
		t.what, t.line = "verifier", r.verifier
		t.verifier, err = conformanceprogram.NewVerifier(r.verifier, conformanceprogram.Options{})
	case r.signer != "":
		t.what, t.line, t.kind = "signer", r.signer, cases.KindSigner
		var signer *conformanceprogram.Signer
		signer, err = conformanceprogram.NewSigner(r.signer, conformanceprogram.Options{})
		t.signer, t.sound, t.try = signer, "signer/ordinary", signer.Try
	case r.canonical != "":
		t.what, t.line = "canonical", r.canonical
		var canonicaliser *conformanceprogram.Canonicaliser
		canonicaliser, err = conformanceprogram.NewCanonicaliser(r.canonical, conformanceprogram.Options{})
		t.verifier, t.sound, t.try = canonicaliser, "claim-schema/ordinary", canonicaliser.Try
	default:
		return nil, cli.WithHint("an empty command line", "Name the program that is tested, with its arguments.")
	}
	if err == nil {
		return t, nil
	}
	err, missing := cli.WithHint(fmt.Sprintf("--%s: %v", t.what, err), "Write the program and its arguments as in a "+
		"shell, in one pair of quotation marks."), isMissing(err)
	if missing {
		return nil, cli.Unreachable(err)
	}
	return nil, err
}

// isMissing reports whether the program is missing, in contrast to a wrong command line.
func isMissing(err error) bool {
	_, missing := errors.AsType[*exec.Error](err)
	return missing
}

func (t *programTarget) name() string {
	return fmt.Sprintf("the %s “%s”", programNouns[t.what], t.line)
}

// programNouns describe a program by the flag that names it.
var programNouns = map[string]string{"verifier": "verifier", "signer": "signer",
	"canonical": "writer of canonical bytes"}

func (t *programTarget) kinds() []cases.Kind { return []cases.Kind{t.kind} }

// takes reports whether the case checks what is tested: a verifier's verdict need not contain a
// canonical form.
func (t *programTarget) takes(c *cases.Case) bool {
	return t.what != "canonical" || conformanceprogram.HasCanonical(c)
}

func (t *programTarget) offers() []cases.Need { return nil }

// open tries the program first. One that always fails would pass all cases that expect a refusal.
func (t *programTarget) open(
	ctx context.Context, _ []cases.Case, o *conformance.Options, _ func(error),
) (func() error, error) {
	if _, known := o.Expected[t.sound]; t.sound != "" && !known {
		if err := t.tryValidCase(ctx); err != nil {
			return nil, err
		}
	}
	if t.signer != nil {
		o.Signer = t.signer
	} else {
		o.Verifier = t.verifier
	}
	return func() error { return nil }, nil
}

// tryValidCase runs the program with a valid case.
func (t *programTarget) tryValidCase(ctx context.Context) error {
	all, err := cases.Embedded()
	if err != nil {
		return err
	}
	at := slices.IndexFunc(all, func(c cases.Case) bool { return c.ID == t.sound })
	if at < 0 {
		return fmt.Errorf("there is no case %s", t.sound)
	}
	sound, err := t.remade(all[at : at+1])
	if err != nil {
		return err
	}
	err = t.try(ctx, &sound[0])
	switch {
	case err != nil && ctx.Err() != nil:
		return cli.ErrInterrupted
	case err != nil:
		return cli.Unreachable(cli.WithHint(fmt.Sprintf("the %s always fails: %s", programNouns[t.what],
			cli.Printable(err.Error())),
			fmt.Sprintf(
				"`mir conformance show %s` prints a case that it must pass. If that failure is known, list the case "+
					"in --expected-failures.", t.sound)))
	}
	return nil
}

// hide replaces the command line in a result with a name, since it may contain secrets.
func (t *programTarget) hide(result *conformance.Result, name string) {
	for i := range result.Outcomes {
		exchanges := result.Outcomes[i].Finding.Exchanges
		for j := range exchanges {
			exchanges[j].What = name
		}
	}
}

// draftVectors reads the vectors of --vectors, and prints their number.
func (r *conformanceRun) draftVectors() ([]cases.Case, error) {
	if r.vectors == "" {
		return nil, nil
	}
	folder, err := os.OpenRoot(r.vectors) // foreign vectors must not lead to other files
	if err != nil {
		return nil, cli.WithHint("--vectors: "+cli.Printable(err.Error()),
			"Name the folder that contains keys.json and a folder for each vector.")
	}
	defer folder.Close() //nolint:errcheck // it is only read
	read, err := vectors.ReadLayout(folder.FS())
	if err != nil {
		return nil, cli.WithHint(fmt.Sprintf("--vectors %q: %s", r.vectors, cli.Printable(err.Error())),
			"Name the folder that contains keys.json and a folder for each vector.")
	}
	folders := map[string]bool{} // that a vector's source names
	for i := range read {
		folders[read[i].Requirement.Section] = true
	}
	cli.Note(r.cmd, "%s from %s in %s; --only '*/draft-*' selects only these.", amount.Count(len(read), "case"),
		amount.Count(len(folders), "vector"), r.vectors)
	return read, nil
}
