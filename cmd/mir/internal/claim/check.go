package claim

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keysource"
	"mirnode/internal/format/document"
	"mirnode/internal/format/sharelink"
	"mirnode/internal/reading/ownmirror"
	"mirnode/internal/reading/words"
	"mirnode/protocol"
	"mirnode/verifier"
)

// This file checks a claim that somebody was sent. The signature is verified here. A node is asked only for the
// claim's ID and for its domain's keys, because the claim may be private.

// What a node has under a claim's ID.
const (
	recordLogged    = "logged"    // the same claim
	recordDifferent = "different" // another claim, as it does for a forged copy
	recordErased    = "erased"
	recordWithheld  = "withheld"
	recordNone      = "none"    // no public record
	recordUnknown   = "unknown" // the node gave no usable answer
)

// Check is the answer about one claim, in the form that --json prints.
type Check struct {
	*verifyReport
	// Signature is "valid", "invalid", or "unchecked" if the verification ended before it got that far.
	Signature string    `json:"signature"`
	Node      string    `json:"node,omitzero"`   // the URL of the node whose word the members below are
	Record    string    `json:"record,omitzero"` // such as recordLogged; "" if the document is no valid claim
	LoggedAt  time.Time `json:"loggedAt,omitzero"`
	ErasedAt  time.Time `json:"erasedAt,omitzero"`

	found    document.Document // what the claim came in; zero if it was fetched
	claim    *protocol.Claim   // nil if the document is no valid claim
	host     string            // of the node
	site     string            // for a link to share
	whyNot   string            // why the node has not given the record
	fromNode bool              // the key is the node's word
	coverage *client.Coverage
	notKept  bool // the node keeps only some claims, and cannot tell whether this one is logged
}

// A Checker checks claims at one node. Close it after use.
type Checker struct {
	// TrustNode takes the domains' keys from the node, so that no domain is contacted.
	TrustNode bool

	cmd    *cobra.Command
	node   *cli.Client
	ends   *keysource.Ends
	asking sync.Mutex // lets the lines of a stream ask about one claim at a time
	policy verifier.Policy
	keys   verifier.KeySource // nil until the first claim needs them
	close  func() error
	mirror bool // the keys come from the user's own mirror
}

// NewChecker returns a Checker that follows the command's flags for finding keys. It sends nothing.
func NewChecker(cmd *cobra.Command, node *cli.Client) *Checker {
	return &Checker{cmd: cmd, node: node, ends: keysource.NewEnds(cmd, node)}
}

// Close ends any look-ups of keys.
func (c *Checker) Close() {
	if c.close != nil {
		c.close() //nolint:errcheck,gosec // nothing was written
	}
}

// Document checks the one claim in a document, or rejects a document that has hidden or damaged it. A domain or
// a node that does not answer only weakens the result.
func (c *Checker) Document(found document.Document) *Check {
	var check *Check
	switch found.Kind {
	case document.Duplicate:
		check = invalid(&protocol.Error{Code: protocol.InvalidSchema, Message: words.Text("claim.duplicate")})
	case document.Damaged:
		check = invalid(&protocol.Error{Code: protocol.InvalidSchema, Message: words.Text("claim.damaged.caveat")})
	default:
		check = c.given([]byte(found.Claim))
	}
	check.found = found
	return check
}

func invalid(refusal *protocol.Error) *Check {
	verdict := verifier.Verdict{Code: refusal.Code, Reason: refusal.Message, Hint: refusal.Hint}
	return &Check{verifyReport: newVerifyReport(verdict, nil), Signature: signatureUnchecked}
}

// given checks a claim as it was given.
func (c *Checker) given(text []byte) *Check {
	claim, err := protocol.ParseClaim(text)
	if refusal, ok := errors.AsType[*protocol.Error](err); ok {
		return invalid(refusal)
	}
	return c.parsed(claim)
}

// parsed checks a well-formed claim that the user has given.
func (c *Checker) parsed(claim *protocol.Claim) *Check {
	stored, held, _, err := askClaim(c.node, claim.ID())
	// The ID hashes only the signature, so a forged copy has that of the genuine claim.
	if err == nil && held.RecordHash() == claim.RecordHash() {
		return c.logged(claim, stored)
	}
	check := c.verify(claim, nil)
	check.Record = recordDifferent
	if err != nil {
		check.noteMissing(err)
	}
	// A node that refuses the claim, as it does for a blocked domain, still knows what has become of the key.
	if check.Code != protocol.InvalidSignature && (!cli.IsNoAnswer(err) || c.ends.HasAnswered(claim)) {
		c.judgeKeyNow(check)
	}
	return check
}

// fetch gets a claim from the node, and checks it. The error ends a command with code 1 if the node has no
// such claim, and with 3 if it does not answer.
func (c *Checker) fetch(id string) (*Check, error) {
	stored, claim, _, err := askClaim(c.node, id)
	if err == nil {
		return c.logged(claim, stored), nil
	}
	fault := *cli.FaultOf(err)
	switch {
	case fault.Refusal == nil:
		return nil, err
	case fault.Refusal.Status == http.StatusNotFound:
		fault.Message = c.node.Base.Host + " has no public record of " + id
	case fault.Refusal.Status == http.StatusGone && fault.Refusal.Withheld == nil:
		fault.Message, fault.Hint = c.node.Base.Host+" says that "+id+" was erased", ""
	default:
		return nil, err
	}
	return nil, cli.Rejected(&fault)
}

// logged checks a claim that the node holds.
func (c *Checker) logged(claim *protocol.Claim, stored *client.StoredClaim) *Check {
	check := c.verify(claim, stored)
	check.Record = recordLogged
	check.LoggedAt = cmp.Or(stored.LoggedAt, stored.IngestedAt)
	check.KeyStatus = stored.Key
	check.site = ownmirror.Site(check.Node, stored.Coverage)
	check.coverage = stored.Coverage
	return check
}

// verify verifies a claim's signature, and applies what the node says about the same claim, unless that is nil.
func (c *Checker) verify(claim *protocol.Claim, stored *client.StoredClaim) *Check {
	verdict := verifier.Verdict{Claim: claim}
	err := c.findKeys()
	if err == nil {
		verdict, err = verifier.New(c.keys, verifier.Options{}).VerifyClaim(c.cmd.Context(), claim, c.policy)
	}
	check := &Check{
		Signature: signatureOf(verdict, err), Node: strings.TrimSuffix(c.node.Base.String(), "/"),
		claim: claim, host: c.node.Base.Host, fromNode: c.TrustNode && !c.mirror,
	}
	if stored != nil {
		check.verifyReport = newStoredReport(verdict, err, stored)
	} else {
		check.verifyReport = newVerifyReport(verdict, err)
	}
	check.fromMirror = c.mirror
	return check
}

// findKeys chooses where keys come from. A mirror on this machine counts as the user's own.
func (c *Checker) findKeys() error {
	if c.keys != nil {
		return nil
	}
	given := cli.Flag(c.cmd, "keys") != ""
	declared := cli.HasOwnMirror(c.cmd)
	c.mirror = !given && (declared || c.node.IsLocalMirror())
	if !declared && (c.mirror || c.TrustNode) {
		c.keys = nodeKeys{ownmirror.Keys{Mirror: c.node.Pinned()}}
		return nil
	}
	keys, err := keysource.ForClaims(c.cmd)
	if err == nil {
		c.keys, c.close = keys, keys.Close
	}
	return err
}

// nodeKeys are the keys that a node reports. It may have failed to reach the domain, so a key that it lacks
// is no reason to reject a claim.
type nodeKeys struct{ verifier.KeySource }

// FindKey implements verifier.KeySource.
func (n nodeKeys) FindKey(ctx context.Context, domain, fingerprint string) (protocol.FoundKey, error) {
	key, err := n.KeySource.FindKey(ctx, domain, fingerprint)
	if _, lacks := errors.AsType[*protocol.Error](err); lacks {
		return key, errors.New("the node does not know its key as one that " + domain + " currently publishes")
	}
	return key, err
}

// noteMissing records why the node has not returned the claim.
func (k *Check) noteMissing(err error) {
	fault := cli.FaultOf(err)
	switch refusal := fault.Refusal; {
	case refusal != nil && refusal.Withheld != nil:
		k.Record, k.whyNot = recordWithheld, fault.Message
	case refusal != nil && refusal.Status == http.StatusGone:
		k.Record, k.ErasedAt = recordErased, refusal.ErasedAt
	case refusal != nil && refusal.Status == http.StatusNotFound:
		k.Record = recordNone
	default:
		k.Record, k.whyNot = recordUnknown, fault.Message
		k.notKept = refusal != nil && refusal.Status == http.StatusMisdirectedRequest
	}
}

// Show prints the check of a claim that was named by its ID. The error has the exit code of `mir claim verify`.
func (c *Checker) Show(record sharelink.Record) error {
	check, err := c.fetch(record.ID)
	if c.cmd.Context().Err() != nil {
		return cli.ErrInterrupted
	}
	if err != nil {
		return err
	}
	cli.NoteCoverage(c.cmd, check.coverage)
	text := func(out io.Writer) *cli.Page { return check.Page(out, record.ID) }
	return cmp.Or(cli.Finish(c.cmd, nil, check, text), check.Exit())
}
