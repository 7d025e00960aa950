package assertion

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/assertions/proof"
	"mirnode/cmd/mir/internal/claim"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keysource"
	"mirnode/internal/format/document"
	"mirnode/internal/reading/ownmirror"
	"mirnode/protocol"
)

// This file lets `mir lookup` verify a file that has a claim, or is a saved proof. Nothing in it returns an error
// about such a file, because the exit code must stay that of any other file.

// signedFile is the verdict on a file's own content. The saved proof of a claim has Claim and SavedProof.
type signedFile struct {
	Claim *claim.Check `json:"claim,omitempty"`
	// ClaimInside is apart from Claim, so that no script takes it for a verdict on what surrounds the claim.
	ClaimInside *claim.Check       `json:"claimInside,omitempty"`
	SavedProof  []*assertionReport `json:"savedProof,omitempty"`
	// Today has the node's answers about the files that a valid proof is about.
	Today []json.RawMessage `json:"today,omitempty"`

	today []provedFile
}

// claim returns the verdict on the file's one claim, or nil.
func (s signedFile) claim() *claim.Check { return cmp.Or(s.Claim, s.ClaimInside) }

func (s signedFile) found() bool { return s.claim() != nil || s.SavedProof != nil }

func (s signedFile) isRejected() bool {
	return s.isProofRejected() || (s.claim() != nil && s.claim().IsRejected())
}

func (s signedFile) isProofRejected() bool {
	return s.SavedProof != nil && !s.SavedProof[0].Accepted() && s.SavedProof[0].Result != cli.ResultUnreachable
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

// check verifies a file if it has a claim, or is a saved proof.
func (c *signedChecker) check(text *signedText) (result signedFile) {
	switch text.Kind {
	case document.Proof:
		page := text.page()
		result.SavedProof = c.checkSaved(page)
		if saved, err := proof.ReadSaved(page); err == nil && saved.Claim != nil {
			result.Claim = c.claims.Document(document.Document{Kind: document.Claim, Claim: saved.Claim.Record})
		}
		c.addToday(&result)
	case document.Claim, document.Answer, document.Duplicate:
		result.Claim = c.claims.Document(text.Document)
	case document.Inside, document.Damaged:
		result.ClaimInside = c.claims.Document(text.Document)
	default:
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
		r.doubtful = true
		r.Open = append(r.Open, "WHOSE KEYS THESE ARE: they come from "+c.node.Base.Host+", and no domain was asked")
	}
	// The check of the claim itself says what a node knows about its key.
	r.Open = slices.DeleteFunc(r.Open, func(open string) bool { return strings.HasPrefix(open, openKeyEnd) })
	if r.Result == cli.ResultUnreachable && r.Hint != cli.HintLeaveMirror {
		r.Hint = "This is not a verdict. Try again, or see `mir assertion verify --help` for other sources of keys."
	}
}
