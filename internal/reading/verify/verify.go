// Package verify checks the statements of a plain look-up on the reader's own machine.
// api/pages/js/verify.js takes the same steps in JavaScript.
//
//  1. It fetches the statement's signed records from the node, and compares them with the answer
//     (statement.go).
//  2. For a similar file, it checks that the codes are signed for that file, and that they match the
//     reader's (codes.go).
//  3. It verifies all those signatures (records.go), and asks the domain whether it vouches for their
//     keys (domains.go, vouch.go).
//
// A wrong signature, or an answer that contradicts its records, is an error, because no honest node sends
// either. Anything that is merely missing leaves the statement as the node's word.
//
// No log is checked. So the node is still trusted for times and names, and not to leave out a statement, a
// withdrawal or a notice of theft. Package assertions/proof covers the logs.
package verify

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"mirnode/client"
	"mirnode/internal/reading/position"
	"mirnode/iscc"
	"mirnode/protocol"
)

// maxStatements bounds the statements of one answer that are verified, and so the domains that are asked.
const maxStatements = 32

// ErrAltered is wrapped by the error for an answer that its signed records refute. It wraps client.ErrAnswer.
var ErrAltered = fmt.Errorf("%w: a statement fails verification", client.ErrAnswer)

func altered(format string, values ...any) error {
	return fmt.Errorf("%w: %s", ErrAltered, fmt.Sprintf(format, values...))
}

// Node sends requests to one node, as [client.Client.Do] does. It is never called concurrently.
type Node interface {
	Do(ctx context.Context, r client.Request) (*client.Answer, error)
}

// check is the verification of one answer.
type check struct {
	node     Node
	answer   *position.Answer
	queries  []*iscc.Query
	supplied map[string]client.Proof // by assertion

	published    map[string]func() publishedKeys // by domain
	proofs       map[string]*fetched             // by assertion
	endorsements map[string][]endorsement        // by issuer
	// keys has the public keys that the node has sent, by their hashes. That says nothing about their owners.
	keys map[string]*protocol.IssuerKey
}

// findings collects what one statement rests on.
type findings struct {
	signatures   []signature
	issuers      []string            // the IDs under which endorsements may be filed
	gap          position.Unverified // the first reason why it cannot be verified
	contradicted bool                // the reason is its domain's own answer
}

func (f *findings) lacks(reason position.Unverified) { f.gap = cmp.Or(f.gap, reason) }

// Answer sets Verified or Unverified in each statement that an answer shows, relates or counts. The queries
// are those of any search for copies. If domains is nil, no domain is asked. supplied has the records that
// the node has sent with its answer, and may be nil. An answer without such statements causes no
// request. The error wraps [ErrAltered], or says that the node is down or busy.
func Answer(
	ctx context.Context, node Node, domains *Domains, a *position.Answer, queries []*iscc.Query,
	supplied map[string]client.Proof,
) error {
	statements := position.Mentioned(a)
	c := &check{
		node: node, answer: a, queries: queries, supplied: supplied, published: map[string]func() publishedKeys{},
		proofs: map[string]*fetched{}, endorsements: map[string][]endorsement{},
		keys: map[string]*protocol.IssuerKey{},
	}
	checked := statements[:min(len(statements), maxStatements)]
	for _, said := range statements[len(checked):] {
		said.Unverified = position.UnverifiedTooMany
	}
	for _, said := range checked {
		for _, domain := range vouchers(said) {
			if c.published[domain] == nil {
				c.published[domain] = domains.start(ctx, domain)
			}
		}
	}
	for _, said := range checked {
		var f findings
		err := c.statement(ctx, said, &f)
		if errors.Is(err, ErrAltered) {
			return fmt.Errorf("%w (%s)", err, said.Assertion.ID)
		}
		if err != nil {
			return err
		}
		if a.Linked && said.Found != nil {
			f.lacks(position.UnverifiedLinked)
		}
		said.Unverified = f.gap
		said.Verified = f.gap == ""
		said.Contradicted = f.contradicted
		said.Lapsed = f.contradicted && c.hasLapsed(ctx, domains, said)
	}
	return ctx.Err()
}

// Lacks reports whether another node may have a better answer: this one is incomplete, a domain
// contradicts it, or its node has not backed a statement with records. Otherwise a node could avoid an
// error by holding a record back.
func Lacks(a *position.Answer) bool {
	unbacked := []position.Unverified{position.UnverifiedNoRecord, position.UnverifiedChanged, position.UnverifiedMatch}
	if a.Incomplete && !a.OnlySilence {
		return true
	}
	return slices.ContainsFunc(position.Mentioned(a), func(s *position.Said) bool {
		return s.Contradicted || slices.Contains(unbacked, s.Unverified)
	})
}

// statement notes why a statement remains the node's word, unless it is verified.
func (c *check) statement(ctx context.Context, said *position.Said, f *findings) error {
	if err := c.compare(ctx, said, f); err != nil {
		return err
	}
	if err := c.codes(ctx, said, f); err != nil {
		return err
	}
	for _, s := range f.signatures {
		switch key := c.keys[s.key]; {
		case key == nil:
			f.lacks(position.UnverifiedNoRecord)
		case !key.Verify(s.message, s.bytes):
			return altered("the signature of its %s record is wrong", s.kind)
		}
	}
	if len(vouchers(said)) == 0 {
		f.lacks(position.UnverifiedKey)
	}
	slices.Sort(f.issuers)
	f.issuers = slices.Compact(f.issuers)
	for _, domain := range vouchers(said) {
		if err := c.vouch(ctx, domain, f); err != nil {
			return err
		}
	}
	return nil
}
