package hosted

import (
	"context"
	"slices"

	"mirnode/internal/base/refusal"
	"mirnode/protocol"
)

type callerKey struct{}

// WithCaller returns a context that tells CreateFor, NewAPIKey and RotateAPIKey who is asking. The
// key that they create records the caller's account, and reaches no further than the caller did
// when it was authenticated. If the caller's own API key has been revoked since, they return a
// refusal of kind Unauthenticated. A context without a caller stands for the operator.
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
	if IsKeyID(caller.KeyID) &&
		!slices.ContainsFunc(d.APIKeys, func(k storedKey) bool { return k.ID == caller.KeyID }) {
		return refusal.New(refusal.Unauthenticated, "use another API key of the issuer",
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

// organisationsWorth is how many organisations an account can fill with issuers in all its life. An
// issuer is never deleted, so it counts against its creator whichever organisation it is in.
const organisationsWorth = 5

// restoreCreator fills in the creator of a document from before creators were recorded. The first API
// key has it too, unless that key was revoked.
func (d *document) restoreCreator() {
	if d.CreatedBy == "" && len(d.APIKeys) > 0 && d.APIKeys[0].Created.Equal(d.Created) {
		d.CreatedBy = d.APIKeys[0].CreatedBy
	}
}

// CreatorOf returns the ID of the account that created an issuer, or "" if the operator did. found
// is false unless this node is the issuer's home. It reads memory only.
func (h *Issuers) CreatorOf(id string) (account string, found bool) {
	h.mu.RLock()
	defer h.mu.RUnlock()
	issuer := h.byID[id]
	if issuer == nil {
		return "", false
	}
	return issuer.document.Load().CreatedBy, true
}

// createdBy returns the issuers that an account created, in the order of their IDs.
func (h *Issuers) createdBy(account string) (created []*hostedIssuer) {
	if account == "" {
		return nil
	}
	h.mu.RLock()
	defer h.mu.RUnlock()
	for _, id := range h.order {
		if issuer := h.byID[id]; issuer.document.Load().CreatedBy == account {
			created = append(created, issuer)
		}
	}
	return created
}

// checkCreator refuses a new issuer to an account that has created too many, or whose issuers the
// operator has suspended with SuspendCreatedBy.
func (h *Issuers) checkCreator(account string) error {
	created := h.createdBy(account)
	marked := func(i *hostedIssuer) bool { return i.document.Load().CreatorSuspended }
	inUse := func(i *hostedIssuer) bool { return i.summary.Load().status != protocol.IssuerSuspended }
	switch {
	case slices.ContainsFunc(created, marked) && !slices.ContainsFunc(created, inUse):
		return refusal.New(refusal.Forbidden, "ask the operator of "+h.options.Home,
			"the operator has suspended all issuers that your account created, so it cannot create another")
	case len(created) >= organisationsWorth*h.options.Policy.PerOrganisation:
		return refusal.New(refusal.Forbidden, "use one of them, or ask the operator of "+h.options.Home+" for more",
			"your account has created %d issuers, including those of deleted organisations, which is the limit",
			len(created))
	}
	return nil
}

// SuspendCreatedBy suspends every issuer that an account created, whichever organisation has it now,
// and returns their IDs. The account may have been deleted. It cannot create issuers until one of
// these has another status again. The reason and the errors are those of SetStatus. After an error,
// the call can be repeated.
func (h *Issuers) SuspendCreatedBy(ctx context.Context, account, reason string) ([]string, error) {
	select {
	case h.creating <- struct{}{}: // so that the account does not create one meanwhile
		defer func() { <-h.creating }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	ids := []string{}
	for _, issuer := range h.createdBy(account) {
		if _, err := h.SetStatus(ctx, issuer.id, protocol.IssuerSuspended, reason); err != nil {
			return nil, err
		}
		if err := issuer.acquire(ctx); err != nil {
			return nil, err
		}
		err := h.rewrite(ctx, issuer, func(d *document) { d.CreatorSuspended = true })
		issuer.release()
		if err != nil {
			return nil, err
		}
		ids = append(ids, issuer.id)
	}
	return ids, nil
}
