package partner

import (
	"context"
	"time"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/rules/intake"
	"mirnode/internal/serving/rules/sharing"
	"mirnode/internal/serving/services/audit"
	"mirnode/internal/serving/services/hosted"
)

// Histories answers partners who ask how much a person has done. It is safe for concurrent use.
type Histories struct {
	Sharing  *sharing.Exchange
	Standing Standing
	Events   *Events
	Audit    *audit.Log // nil: the node tells no histories, since people could not see who asked
	// AccountsSealed reports that there are accounts which cannot be read. No history is told then,
	// since it would lack what is linked.
	AccountsSealed bool
}

// Access is the row of the access log that a request is going to leave.
type Access interface {
	// NoteSubject records whom the request is about, and the kind of answer that it gets.
	NoteSubject(subject, answer string)
	// Answered completes the row of a request that succeeds. The caller then writes it.
	Answered() audit.Row
}

// Ask returns a person's history, once the person can see that it was asked for: the row is on disk
// before the history leaves. Only a history that is told counts against the plan. Unless due is
// zero, the history leaves out the parts that other nodes have not sent by then.
func (h *Histories) Ask(
	ctx context.Context, caller *hosted.Caller, p client.Person, due time.Time, plan intake.Plan, access Access,
) (*client.History, error) {
	subjects, err := h.Events.subjectsOf(ctx, caller, p)
	if err != nil {
		return nil, err
	}
	access.NoteSubject(subjects[0].Hash, audit.AnswerRefused)
	if err := h.Standing.May(caller.Issuer, hosted.ActionHistory); err != nil {
		return nil, err
	}
	if _, err := plan.Charge(1); err != nil {
		return nil, err
	}
	summary, err := h.tell(ctx, caller, sharing.Person{Subjects: subjects, Derived: p.User != ""}, due, access)
	if err != nil {
		plan.Refund(1)
		return nil, err
	}
	return summary, nil
}

// tell returns a history after writing its row.
func (h *Histories) tell(
	ctx context.Context, caller *hosted.Caller, person sharing.Person, due time.Time, access Access,
) (*client.History, error) {
	switch {
	case h.Audit == nil:
		return nil, refusal.ErrNoAccessLog
	case h.AccountsSealed:
		return nil, refusal.ErrAccountsSealed
	case h.Audit.Fault() != nil:
		return nil, audit.ErrNotWritten
	}
	summary, loggedAt, err := h.Sharing.History(ctx, caller, person, due)
	if err != nil {
		return nil, err
	}
	access.NoteSubject(person.Subjects[0].Hash, answerOf(summary))
	row := access.Answered()
	row.Peer = loggedAt
	return summary, h.Audit.Write(ctx, row)
}

func answerOf(h *client.History) string {
	switch {
	case h.Events == 0 && len(h.Unanswered) == 0:
		return audit.AnswerNothing
	case h.Linked:
		return audit.AnswerLinkedHistory
	}
	return audit.AnswerHistory
}
