package hosted

import (
	"context"
	"slices"
	"strings"
)

type callerKey struct{}

// WithCaller returns a context that tells CreateFor, NewAPIKey and RotateAPIKey who is asking. The
// key that they create records the caller's account, and reaches no further than the caller did
// when it was authenticated. If the caller's own API key has been revoked since, they return a
// Refusal of kind Unauthenticated. A context without a caller stands for the operator.
func WithCaller(ctx context.Context, caller Caller) context.Context {
	return context.WithValue(ctx, callerKey{}, caller)
}

// creatorOf returns the ID of the account behind a context, or "".
func creatorOf(ctx context.Context) string {
	caller, _ := ctx.Value(callerKey{}).(Caller)
	return caller.Account
}

// attribute records in a new key who asked for it. It runs under the issuer's lock, because a
// client can delay the body of its request until its key is revoked or its issuer has moved.
func attribute(ctx context.Context, key *storedKey, d *document) error {
	caller, known := ctx.Value(callerKey{}).(Caller)
	if !known {
		key.Moves = d.Moves
		return nil
	}
	if strings.HasPrefix(caller.KeyID, keyIDPrefix) &&
		!slices.ContainsFunc(d.APIKeys, func(k storedKey) bool { return k.ID == caller.KeyID }) {
		return refuse(Unauthenticated, "use another API key of the issuer",
			"the API key %s was revoked or replaced during this request", caller.KeyID)
	}
	key.CreatedBy, key.Moves = caller.Account, caller.moves
	return nil
}

// predates reports whether a key is from before its issuer joined the organisation that it is in
// after so many moves.
func (k *storedKey) predates(organisation string, moves int) bool {
	return organisation != "" && k.Moves != moves
}
