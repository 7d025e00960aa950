// Package declaration decides which declarations a node keeps.
//
// A declaration (see [protocol.Declaration]) reaches a node in two ways: somebody submits it, or the
// mirror finds it in another node's log. Both lead to the same [Rule], which the package that owns
// the kind registers here. A declaration passes these steps:
//
//  1. If it is a [protocol.Statement], it must be signed with a key that its domain publishes. The
//     mirror checks that itself, since it may also rely on a quorum of observers.
//  2. If it names a network, that must be the node's.
//  3. Unless its kind is public, a statement must be in the log of the node that signed it.
//  4. The rule's own check accepts it, refuses it, or has it [Wait] for another record.
package declaration

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/verifier"
)

// Rule is what the owner of a kind supplies.
type Rule struct {
	// Public lets anybody bring the declaration to any node. Otherwise only the node itself logs it.
	Public bool
	// Check returns nil to accept a candidate, a *protocol.Error to refuse it permanently, or a
	// *Wait. Any other error means that there is no verdict. In a mirror it is called in log order,
	// once the earlier records of that log are stored, apart from Candidate.Unstored. It may be nil.
	Check func(ctx context.Context, c Candidate) error
	// Learned is called when a declaration is newly held, and again when a further log names it. It
	// must neither block nor call the store. It may be nil.
	Learned func(protocol.Declaration)
}

// Candidate is a declaration that is not held yet.
type Candidate struct {
	Record protocol.Declaration
	// Node is the domain of the node whose log has the record, or is about to get it.
	Node string
	// Position is the entry in that log. Of a submission only IngestedAt is set, to the present time.
	Position  store.LogPosition
	Submitted bool
	// Unstored is for a detail code or an attachment, which a mirror stores in one commit with the
	// records before it. It has those of them that are the candidate's assertion or are attached to it.
	Unstored []protocol.Record
}

// Wait is the error of a check that needs another record first. A mirror keeps the candidate in
// quarantine and checks it again from time to time.
type Wait struct {
	// For is the ID of the missing issuer or assertion, or a term of the missing declaration, whose
	// arrival ends the wait early. It may be empty.
	For    string
	Reason string // a sentence for the operator, or for whoever submitted the candidate
}

// Error returns the reason.
func (w *Wait) Error() string { return w.Reason }

// Store is what a Service needs of the store.
type Store interface {
	Have(ctx context.Context, hashes [][32]byte) ([]store.HaveState, error)
	AppendRecords(ctx context.Context, records []store.RecordToAppend, rules ...store.Rule) ([]store.Appended, error)
	Declarations(ctx context.Context, kind protocol.Kind, term string, after uint64, limit int) (
		[]store.LoggedDeclaration, error)
}

// Verifier verifies a statement with the key that its domain publishes.
type Verifier interface {
	VerifyStatement(ctx context.Context, s protocol.Statement) (verifier.Verdict, error)
}

// Service has the rules of all kinds. Set its fields before the first check or submission. It is
// safe for concurrent use.
type Service struct {
	Store    Store
	Verifier Verifier
	Node     string // this node's domain; "" if it has none
	Network  protocol.Network
	Now      func() time.Time

	rules sync.Map // protocol.Kind → Rule
	turns sync.Map // first term → a channel that is closed when the submission about it has ended
}

// Register sets the rule of a kind.
func (s *Service) Register(kind protocol.Kind, rule Rule) { s.rules.Store(kind, rule) }

func (s *Service) rule(kind protocol.Kind) (Rule, bool) {
	value, _ := s.rules.Load(kind)
	rule, ok := value.(Rule)
	return rule, ok
}

// Learned is the store's hook for new records. It tells the owner of a declaration's kind.
func (s *Service) Learned(r protocol.Record) {
	d, ok := r.(protocol.Declaration)
	if rule, _ := s.rule(r.Kind()); ok && rule.Learned != nil {
		rule.Learned(d)
	}
}

// Check carries out steps 2 to 4. Its errors are those of [Rule.Check].
func (s *Service) Check(ctx context.Context, c Candidate) error {
	kind := c.Record.Kind()
	rule, ok := s.rule(kind)
	if !ok {
		return &Wait{Reason: fmt.Sprintf("this node cannot check records of the kind %s", kind)}
	}
	if r, ok := c.Record.(interface{ Network() protocol.Network }); ok && r.Network() != s.Network {
		return &protocol.Error{
			Code:    protocol.InvalidSchema,
			Message: fmt.Sprintf("the record is for the %s network, and this node is in %s", r.Network(), s.Network),
			Hint: fmt.Sprintf("send it to a node of that network, or sign it again for this one (with `mir key`, "+
				"add --network %s)", s.Network),
		}
	}
	if statement, ok := c.Record.(protocol.Statement); ok && !rule.Public {
		if signer, _ := statement.Signer(); signer != c.Node {
			return &protocol.Error{
				Code:    protocol.InvalidSchema,
				Message: fmt.Sprintf("a statement of %s in the log of %s", signer, c.Node),
			}
		}
	}
	if rule.Check == nil {
		return nil
	}
	return rule.Check(ctx, c)
}

// Admit may refuse a declaration that is new and has passed its checks. Otherwise it returns the function
// to call if the declaration is not stored after all.
type Admit func(protocol.Declaration) (refund func(), err error)

// Receive parses and submits a document that a client sent. It refuses kinds that are not public.
func (s *Service) Receive(ctx context.Context, kind protocol.Kind, document []byte, admit Admit) (store.Appended, error) {
	if rule, _ := s.rule(kind); !rule.Public {
		return store.Appended{}, refusal.New(refusal.NotFound, "check the kind, or try a node with a newer version",
			"this node does not accept declarations of this kind")
	}
	d, err := protocol.ParseDeclaration(kind, document)
	if err != nil {
		return store.Appended{}, err
	}
	return s.submit(ctx, d, admit)
}

// Submit checks a declaration and appends it to the local log. Submissions with the same first term
// take turns, so that a check can count what is held. Errors: *protocol.Error, *refusal.Error if a
// record is missing that the declaration depends on, and those of the verifier and the store.
func (s *Service) Submit(ctx context.Context, d protocol.Declaration) (store.Appended, error) {
	return s.submit(ctx, d, func(protocol.Declaration) (func(), error) { return func() {}, nil })
}

func (s *Service) submit(ctx context.Context, d protocol.Declaration, admit Admit) (store.Appended, error) {
	end, err := s.takeTurn(ctx, d.Terms()[0])
	if err != nil {
		return store.Appended{}, err
	}
	defer end()
	have, err := s.Store.Have(ctx, [][32]byte{d.RecordHash()})
	if err != nil {
		return store.Appended{}, err
	}
	refund := func() {}
	if have[0] != store.Held {
		if err := s.checkSubmission(ctx, d); err != nil {
			return store.Appended{}, err
		}
		if refund, err = admit(d); err != nil {
			return store.Appended{}, err
		}
	}
	appended, err := s.Store.AppendRecords(ctx, []store.RecordToAppend{{Record: d}})
	if err != nil {
		refund()
		return store.Appended{}, err
	}
	return appended[0], appended[0].Err
}

func (s *Service) checkSubmission(ctx context.Context, d protocol.Declaration) error {
	if statement, ok := d.(protocol.Statement); ok {
		verdict, err := s.Verifier.VerifyStatement(ctx, statement)
		if err != nil {
			return err
		}
		if !verdict.Accepted() {
			return &protocol.Error{Code: verdict.Code, Message: verdict.Reason, Hint: verdict.Hint}
		}
	}
	now := store.LogPosition{IngestedAt: s.Now()}
	err := s.Check(ctx, Candidate{Record: d, Node: s.Node, Position: now, Submitted: true})
	if wait, ok := errors.AsType[*Wait](err); ok {
		return refusal.New(refusal.NotFound, "try again in a moment, or try another node", "%s", wait.Reason)
	}
	return err
}

// takeTurn waits until no other submission about the term is under way.
func (s *Service) takeTurn(ctx context.Context, term string) (end func(), err error) {
	own := make(chan struct{})
	for {
		value, taken := s.turns.LoadOrStore(term, own)
		if !taken {
			return func() { s.turns.Delete(term); close(own) }, nil
		}
		other, _ := value.(chan struct{})
		select {
		case <-other:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}
