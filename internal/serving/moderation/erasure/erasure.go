// Package erasure erases claims, on the order of the operator or at the request of their domain.
//
// An erased claim disappears from every answer, and the reason stays in its place. An [Eraser] does
// that, and logs a signed notice from which other nodes learn of the erasure. Only the nodes that
// trust this one honour the notice.
//
// A domain's [protocol.ErasureRequest] is a declaration, which every node honours:
//
//  1. [Requests] accepts it and keeps it in memory.
//  2. The [Worker] alerts the domain's owner, and the request waits for the operator's delay.
//  3. The Worker erases each claim that the request names, if the request's key is the claim's own
//     or continues it. If no claim about the subject is left, its [Traces] go too.
//  4. Claims that arrive later are kept out by [Requests.Erased].
//  5. The [Reporter] says how far this node and its peers have got.
//
// The revocation of the request's key stops steps 3 and 4 at any time.
package erasure

import (
	"context"
	"encoding/hex"
	"errors"
	"log/slog"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/protocol"
	"mirnode/store"
)

// MaxReason bounds the reason for an erasure, in bytes.
const MaxReason = min(store.MaxReasonBytes, protocol.MaxErasureReason)

// Store keeps claims: a *store.Store.
type Store interface {
	Claim(ctx context.Context, sigHash [32]byte) (store.Record, error)
	EraseClaim(ctx context.Context, sigHash [32]byte, reason string, notice *protocol.Erasure) error
}

// Eraser erases claims. It is safe for concurrent use.
type Eraser struct {
	Store   Store
	Node    string // this node's domain
	Network protocol.Network
	// Sign signs the notice. It is nil at a node without a local log, which tells no other node.
	Sign func(protocol.ErasureDraft) (*protocol.Erasure, error)
	// ErasePrivate erases a private event, with the same errors as Erase. It may be nil.
	ErasePrivate func(ctx context.Context, sigHash [32]byte) error
	Logger       *slog.Logger
	Now          func() time.Time
}

// Erase erases a claim, and returns its ID. Errors are a refusal of the reason, store.ErrNotFound,
// a *store.ErasedError if the claim was erased before, and faults of the store.
func (e *Eraser) Erase(ctx context.Context, sigHash [32]byte, reason string) (id string, err error) {
	if reason == "" || len(reason) > MaxReason {
		return "", refusal.New(refusal.Invalid, "the reason stays, and everybody who asks for the claim sees it",
			"reason must have 1 to %d bytes", MaxReason)
	}
	if err := e.eraseEverywhere(ctx, sigHash, reason); err != nil {
		return "", err
	}
	id = "claim_" + hex.EncodeToString(sigHash[:])
	e.Logger.WarnContext(ctx, "claim erased", "claim", id, "reason", reason)
	return id, nil
}

// eraseEverywhere erases a claim that is public, private or both. It is both if somebody has
// submitted a private event that was shown to them. Only a public claim gets a notice.
func (e *Eraser) eraseEverywhere(ctx context.Context, sigHash [32]byte, reason string) error {
	private := store.ErrNotFound
	if e.ErasePrivate != nil {
		private = e.ErasePrivate(ctx, sigHash)
	}
	if private != nil && !errors.Is(private, store.ErrNotFound) && !isErased(private) {
		return private
	}
	public := e.erase(ctx, sigHash, reason)
	if errors.Is(public, store.ErrNotFound) || isErased(public) && private == nil {
		return private
	}
	return public
}

func (e *Eraser) erase(ctx context.Context, sigHash [32]byte, reason string) (err error) {
	var notice *protocol.Erasure
	if e.Sign != nil {
		if notice, err = e.notice(ctx, sigHash, reason); err != nil {
			return err
		}
	}
	return e.Store.EraseClaim(ctx, sigHash, reason, notice)
}

func (e *Eraser) notice(ctx context.Context, sigHash [32]byte, reason string) (*protocol.Erasure, error) {
	record, err := e.Store.Claim(ctx, sigHash)
	if err != nil {
		return nil, err
	}
	claim, err := protocol.ParseClaim(record.Raw)
	if err != nil {
		return nil, err
	}
	notice, err := e.Sign(protocol.ErasureDraft{
		Node: e.Node, Network: e.Network, Record: record.RecordHash, ClaimDomain: claim.Host(),
		Reason: reason, ErasedAt: e.Now(),
	})
	if invalid, ok := errors.AsType[*protocol.Error](err); ok {
		return nil, refusal.New(refusal.Invalid, "the notice to other nodes holds the reason: plain text on one line",
			"the reason cannot be sent to other nodes: %s", invalid.Message)
	}
	return notice, err
}
