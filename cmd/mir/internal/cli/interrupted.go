package cli

import (
	"context"
	"errors"
	"strings"
)

// isInterrupted reports whether a command's context has been cancelled, as a signal does.
func isInterrupted(ctx context.Context) bool { return errors.Is(ctx.Err(), context.Canceled) }

// explainInterruption returns the error that ends an interrupted command. It keeps the command's own
// explanation, and adds what has become of the changes that the command sent.
func explainInterruption(result error, sent *writes) error {
	if errors.Is(result, context.Canceled) {
		result = ErrInterrupted
	}
	exit, ok := errors.AsType[*Exit](result)
	if !ok {
		exit = Misuse(result)
	}
	fault := *FaultOf(ErrInterrupted)
	if exit.Err != nil {
		fault = *FaultOf(exit.Err)
	}
	var effect string
	switch accepted, unanswered := sent.accepted.Load(), sent.unanswered.Load(); {
	case accepted && unanswered:
		effect = "The node has already carried out some of this command's requests, and may have carried out the others."
	case accepted:
		effect = "The node has already carried out at least one of this command's requests."
	case unanswered:
		effect = "The node may have carried out the request, although its answer has not arrived."
	}
	fault.Hint = strings.TrimSpace(effect + " " + fault.Hint)
	if errors.Is(result, ErrInterrupted) {
		return Unreachable(&fault)
	}
	return &Exit{exit.Code, &fault}
}
