package partner

import (
	"context"
	"slices"

	"mirnode/accounts"
	"mirnode/audit"
	"mirnode/client"
	"mirnode/history"
	"mirnode/hosted"
	"mirnode/internal/base/refusal"
	"mirnode/internal/moderation/block"
	"mirnode/internal/rules/intake"
	"mirnode/internal/rules/personal"
)

// Histories answers partners who ask how much a person has done. It is safe for concurrent use.
type Histories struct {
	Counter  history.Counter
	Standing Standing
	Events   *Events
	Audit    *audit.Log         // nil: the node tells no histories, since people could not see who asked
	Accounts *accounts.Accounts // nil: nobody links subjects here
	Blocks   *block.List        // nil: nothing is blocked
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
// before the history leaves. Only a history that is told counts against the plan.
func (h *Histories) Ask(
	ctx context.Context, caller *hosted.Caller, p client.Person, plan intake.Plan, access Access,
) (*client.History, error) {
	subject, err := h.Events.subjectOf(caller, p)
	if err != nil {
		return nil, err
	}
	access.NoteSubject(subject, audit.AnswerRefused)
	if err := h.Standing.May(caller.Issuer, hosted.ActionHistory); err != nil {
		return nil, err
	}
	if _, err := plan.Charge(1); err != nil {
		return nil, err
	}
	summary, err := h.summarise(ctx, caller, subject)
	if err == nil {
		access.NoteSubject(subject, answerOf(summary))
		err = h.Audit.Write(ctx, access.Answered())
	}
	if err != nil {
		plan.Refund(1)
		return nil, err
	}
	return summary, nil
}

// summarise returns the history of a subject, together with the subjects that its person shares
// with the caller's domain.
func (h *Histories) summarise(
	ctx context.Context, caller *hosted.Caller, subject string,
) (_ *client.History, err error) {
	var shared []accounts.Subject
	switch {
	case h.Audit == nil:
		return nil, refusal.ErrNoAccessLog
	case h.AccountsSealed:
		return nil, refusal.ErrAccountsSealed
	case h.Audit.Fault() != nil:
		return nil, audit.ErrNotWritten
	case h.Accounts != nil:
		if shared, err = h.Accounts.LinkedSubjects(caller.Issuer, subject); err != nil {
			return nil, err
		}
	}
	if len(shared) > 0 && shared[0].Domain != caller.Domain {
		shared = nil // the person agreed to share with the domain that the issuer had before
	}
	links := personal.LinksOf(shared)
	summary, err := history.Summarise(ctx, h.Counter, subject, links)
	if err != nil {
		return nil, err
	}
	if !summary.Linked {
		links = []history.Link{{Subject: subject}}
	}
	summary.Blocked, err = h.blocksOf(ctx, links)
	return summary, err
}

// blocksOf returns the blocks because of which claims about some subjects are missing here. A linked
// subject counts only the claims of its own domain, so the blocks of other domains are left out.
func (h *Histories) blocksOf(ctx context.Context, links []history.Link) (all []client.Block, _ error) {
	for _, link := range links {
		blocks, err := h.Blocks.OfSubject(ctx, link.Subject, link.Domain)
		if err != nil {
			return nil, err
		}
		for _, b := range blocks {
			if !slices.Contains(all, b) {
				all = append(all, b)
			}
		}
	}
	return all, nil
}

func answerOf(h *client.History) string {
	switch {
	case h.Events == 0:
		return audit.AnswerNothing
	case h.Linked:
		return audit.AnswerLinkedHistory
	}
	return audit.AnswerHistory
}
