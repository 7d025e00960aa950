package partner

import (
	"context"
	"fmt"

	"mirnode/internal/base/refusal"
)

// refuseMoved returns an error if an issuer has moved to another home, because nothing that this one does
// counts there. The error's message begins with what has happened here.
func (e *Events) refuseMoved(ctx context.Context, issuer string, kind refusal.Kind, happened string) error {
	if e.Directory == nil {
		return nil
	}
	state, err := e.Directory.Issuer(ctx, issuer)
	if err != nil || state.Left() == nil {
		return err
	}
	present := state.Present().Record
	refused := &refusal.Error{
		Kind: kind, Message: fmt.Sprintf("%s: the issuer has moved to %s", happened, present.Home),
		Hint: fmt.Sprintf("repeat this at %s, with an API key of %s", present.Home, present.ID),
	}
	if kind == refusal.Waiting {
		refused.RetryAfter = personWait
	}
	return refused
}
