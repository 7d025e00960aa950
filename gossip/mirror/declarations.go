package mirror

import (
	"context"
	"errors"

	"mirnode/internal/trust/declaration"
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
func (m *Mirror) checkDeclaration(
	ctx context.Context, o *store.Outcome, positions ...store.LogPosition,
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
		err := m.applyRule(ctx, declaration.Candidate{Record: d, Node: node, Position: position})
		wait, waits := errors.AsType[*declaration.Wait](err)
		refusal, refused := errors.AsType[*protocol.Error](err)
		switch {
		case err == nil:
			return node, nil
		case ctx.Err() != nil:
			return "", ctx.Err()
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

// split cuts a batch before and after each declaration that has to be checked. Each part is stored
// before the next is decided, so that a rule sees all earlier records of the log, and later records
// see the declaration.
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
	for i := range b.outcomes {
		if o := &b.outcomes[i]; o.State == store.Held && o.Record != nil && o.Record.Kind().Declared() {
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
