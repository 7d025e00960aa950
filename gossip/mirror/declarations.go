package mirror

import (
	"context"
	"errors"
	"slices"

	"mirnode/internal/base/contain"
	"mirnode/internal/serving/trust/declaration"
	"mirnode/protocol"
	"mirnode/store"
)

// DeclarationChecker applies the rules of the kinds of declarations. Its errors are a
// *protocol.Error for a refusal, a *declaration.Wait, or any other if there is no verdict.
type DeclarationChecker interface {
	Check(ctx context.Context, c declaration.Candidate) error
}

// checkDeclaration decides on a declaration that has passed verifyRecords, and leaves other outcomes
// as they are. The declaration is held if the rule accepts it at one of its positions, and the
// result is then the domain of that log. It is refused only if the rule refuses it at all of them.
// unstored is that of [declaration.Candidate].
func (m *Mirror) checkDeclaration(
	ctx context.Context, o *store.Outcome, unstored []protocol.Record, positions ...store.LogPosition,
) (node string, _ error) {
	d, ok := o.Record.(protocol.Declaration)
	if !ok || o.State != store.Held {
		return "", nil
	}
	if skipped, err := m.skipBlockedDetail(ctx, o, positions); skipped || err != nil {
		return "", err
	}
	result := store.Outcome{Index: o.Index, State: store.Refused, Record: d}
	for _, position := range positions {
		node := domainOf(position.Origin)
		candidate := declaration.Candidate{Record: d, Node: node, Position: position, Unstored: unstored}
		err := contain.Call(nil, func() error { return m.applyRule(ctx, candidate) })
		wait, waits := errors.AsType[*declaration.Wait](err)
		refusal, refused := errors.AsType[*protocol.Error](err)
		switch {
		case err == nil:
			return node, nil
		case ctx.Err() != nil:
			return "", ctx.Err()
		case contain.IsBug(err):
			return "", err
		case waits:
			result.State, result.Reason = store.Quarantined, wait.Reason
			if len(wait.For) <= store.MaxWants {
				result.Wants = wait.For
			}
		case !refused: // one record without a verdict must not hold up its log
			result.State, result.Reason, result.Unanswered = store.Quarantined, err.Error(), true
		case result.State == store.Refused:
			result.Code, result.Reason = refusal.Code, refusal.Message
		}
	}
	*o = result
	return "", m.skipWithAssertion(ctx, o)
}

func (m *Mirror) applyRule(ctx context.Context, c declaration.Candidate) error {
	if m.declarations == nil {
		return &declaration.Wait{Reason: "this node checks no declarations"}
	}
	ctx, cancel := context.WithTimeout(ctx, m.limits.VerifyTimeout)
	defer cancel()
	return m.declarations.Check(ctx, c)
}

// checkDeclarations decides on the declarations in one part of a batch, and charges those that pass.
// The part's other records have been decided.
func (p *activePull) checkDeclarations(ctx context.Context, b *batch, paid *charges) error {
	if !slices.ContainsFunc(b.entries, func(e protocol.Entry) bool { return e.Kind.Declared() }) {
		return nil
	}
	accepted := make(map[string][]protocol.Record) // by the ID of an assertion
	for i := range b.outcomes {
		o := &b.outcomes[i]
		id := assertionOf(o.Record)
		if b.entries[i].Kind.Declared() {
			if _, err := p.m.checkDeclaration(ctx, o, accepted[id], p.positionIn(b, i)); err != nil {
				return err
			}
			p.m.admitOrPostpone(paid, o, p.positionIn(b, i))
		}
		if id != "" && o.State == store.Held {
			accepted[id] = append(accepted[id], o.Record)
		}
	}
	return nil
}

// assertionOf returns the ID of the assertion that a record is, or is attached to. It returns "" for
// any other record.
func assertionOf(record protocol.Record) string {
	switch r := record.(type) {
	case *protocol.Assertion:
		return r.Payload.ID()
	case *protocol.DetailCode:
		return protocol.AssertionID(r.AssertionHash())
	case *protocol.Attachment:
		return protocol.AssertionID(r.AssertionHash())
	}
	return ""
}

// split cuts a batch into parts. Each part is stored before the next is decided, so that a rule finds
// the earlier records of the log in the store, and later records see the declaration. The kinds that
// come in large numbers need less than that, and share a part with their neighbours.
func (b *batch) split() (parts []batch) {
	from := 0
	cut := func(to int) {
		if to > from {
			parts = append(parts, batch{
				start: b.start + uint64(from), entries: b.entries[from:to], outcomes: b.outcomes[from:to],
			})
		}
		from = to
	}
	afterIssuer := 0 // the index that follows the last issuer record
	for i := range b.outcomes {
		if b.outcomes[i].State != store.Held {
			continue
		}
		switch b.outcomes[i].Record.(type) {
		case *protocol.Issuer:
			afterIssuer = i + 1
		case *protocol.Confirmation, *protocol.DomainSighting: // their rules read nothing
		case *protocol.DetailCode, *protocol.Attachment: // their rule needs only the issuer to be stored
			cut(max(from, afterIssuer))
		case protocol.Declaration:
			cut(i)
			cut(i + 1)
		}
	}
	cut(len(b.outcomes))
	return parts
}

// awaitedAs returns the names under which declarations may wait for a record that is newly held.
func awaitedAs(record protocol.Record) []string {
	switch r := record.(type) {
	case *protocol.Issuer:
		return []string{r.ID}
	case *protocol.Confirmation: // it has many terms, and nothing waits for them
		return nil
	case protocol.Declaration:
		return r.Terms()
	}
	return nil // homeRecords reports assertions
}
