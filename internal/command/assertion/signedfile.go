package assertion

import (
	"cmp"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/assertions/proof"
	"mirnode/internal/command/claim"
	"mirnode/internal/command/cli"
	"mirnode/internal/command/keysource"
	"mirnode/internal/reading/ownmirror"
	"mirnode/protocol"
)

// This file lets `mir lookup` verify a file that is a claim or a saved proof. Nothing in it returns an error
// about such a file, because the exit code must stay that of any other file.

// signedFile is the verdict on a file's own content. The saved proof of a claim has both members.
type signedFile struct {
	Claim      *claim.Check       `json:"claim,omitempty"`
	SavedProof []*assertionReport `json:"savedProof,omitempty"`
}

func (s signedFile) found() bool { return s.Claim != nil || s.SavedProof != nil }

// print writes the verdicts as text. A proof that does not verify comes before its claim, which still may.
func (s signedFile) print(out io.Writer, q *artifact) error {
	var pages []*cli.Page
	for _, report := range s.SavedProof {
		pages = append(pages, report.page(out, q.path))
	}
	if s.Claim != nil && len(pages) == 0 {
		pages = append(pages, s.Claim.Page(out, q.path))
	} else if s.Claim != nil {
		inner := s.Claim.Page(out, "the claim in "+cli.InputName(q.path))
		if s.SavedProof[0].Accepted() {
			pages = slices.Insert(pages, 0, inner)
		} else {
			pages = append(pages, inner)
		}
	}
	for i, page := range pages {
		if i+1 < len(pages) {
			page.Line()
		}
		if err := page.Print(); err != nil {
			return err
		}
	}
	return nil
}

// printAfter prints the answer about a file, and then the verdicts. A blank line follows if there is more.
func (s signedFile) printAfter(answer *cli.Page, out io.Writer, q *artifact, more bool) error {
	if s.found() {
		answer.Text("\n" + answer.Bold("The file's own signatures"))
		if err := cmp.Or(answer.Print(), s.print(out, q)); err != nil {
			return err
		}
	}
	if more {
		answer.Line()
	}
	return answer.Print()
}

// signedChecker verifies claims and assertions for one look-up, and follows its options for privacy.
type signedChecker struct {
	cmd    *cobra.Command
	node   *cli.Client
	claims *claim.Checker
	keys   *keysource.LogKeys // nil until a proof needs them
}

func newSignedChecker(cmd *cobra.Command, node *cli.Client) *signedChecker {
	claims := claim.NewChecker(cmd, node)
	claims.TrustNode = cli.Flag(cmd, flagNoKeyLookup) == "true"
	return &signedChecker{cmd: cmd, node: node, claims: claims}
}

func (c *signedChecker) close() {
	c.claims.Close()
	if c.keys != nil {
		c.keys.Close()
	}
}

// check verifies a file if it is a claim or a saved proof.
func (c *signedChecker) check(q *artifact) (result signedFile) {
	text := string(q.signed)
	switch {
	case text == "":
	case isHTML(text):
		result.SavedProof = c.checkSaved(text)
		if saved, err := proof.ReadSaved(text); err == nil && saved.Claim != nil {
			result.Claim = c.claims.Document([]byte(saved.Claim.Record))
		}
	default:
		result.Claim = c.claims.Document(q.signed)
	}
	return result
}

func (c *signedChecker) checkSaved(page string) []*assertionReport {
	options, keys, err := c.options()
	if err != nil {
		return unverified(err)
	}
	reports, end := checkSaved(c.cmd, page, options, keys, "")
	if end != nil && end.Err != nil {
		return unverified(end.Err)
	}
	for _, report := range reports {
		c.adapt(report)
	}
	return reports
}

// unverified returns the report on a proof that could not be checked.
func unverified(err error) []*assertionReport {
	fault := cli.FaultOf(err)
	return []*assertionReport{{Verdict: cli.Verdict{Result: cli.ResultUnreachable, Error: fault.Message, Hint: fault.Hint}}}
}

// options returns what verifies a proof, and the source of domains' keys.
func (c *signedChecker) options() (o proof.Options, keys proof.DomainKeys, err error) {
	if c.keys == nil {
		if c.keys, err = keysource.NewLogKeys(c.cmd); err != nil {
			return o, nil, err
		}
	}
	if o, err = proofOptions(c.cmd, c.keys, c.node); err != nil || !c.usesNodesKeys() {
		return o, domainKeys(c.cmd, c.keys), err
	}
	source := ownmirror.Keys{Mirror: c.node.Pinned()}
	keys = func(domain string) ([]protocol.DomainKey, error) { return source.Of(c.cmd.Context(), domain) }
	o.Keys, o.Domains, o.Retired = unexpired(keys).Public, nil, nil
	return o, keys, nil
}

// usesNodesKeys reports whether no domain may be asked, although the user has not declared a mirror.
func (c *signedChecker) usesNodesKeys() bool {
	return !cli.HasOwnMirror(c.cmd) && (c.claims.TrustNode || c.node.IsLocalMirror())
}

// adapt fits a report of `mir assertion verify` to a look-up, which has other flags.
func (c *signedChecker) adapt(r *assertionReport) {
	if r.Accepted() && c.usesNodesKeys() {
		r.Open = append(r.Open, "WHOSE KEYS THESE ARE: they come from "+c.node.Base.Host+", and no domain was asked")
	}
	// The check of the claim itself says what a node knows about its key.
	r.Open = slices.DeleteFunc(r.Open, func(open string) bool { return strings.HasPrefix(open, openKeyEnd) })
	if r.Result == cli.ResultUnreachable && r.Hint != cli.HintLeaveMirror {
		r.Hint = "This is not a verdict. Try again, or see `mir assertion verify --help` for other sources of keys."
	}
}
