package partner

import (
	"context"
	"errors"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/events"
	"mirnode/protocol"
	"mirnode/store"
)

// personWait is how long a sender should wait for a person to act, such as to choose the subject secret.
const personWait = 5 * time.Minute

// PastOf finds out whether an issuer has brought a domain from another home, and whether the domain has
// public claims. The errors are those of reading.
func PastOf(ctx context.Context, directory Directory, claims Claims, issuer, domain string) (events.Past, error) {
	state, err := directory.Issuer(ctx, issuer)
	if err != nil {
		return events.Past{}, err
	}
	moved := slices.ContainsFunc(state.Moves(), func(m *protocol.Move) bool { return m.Domain == domain })
	published, err := hasPublicClaims(ctx, claims, domain)
	return events.Past{Moved: moved, Claims: published}, err
}

func hasPublicClaims(ctx context.Context, claims Claims, domain string) (found bool, err error) {
	query := store.Query{Domain: domain, Limit: 1}
	for {
		query.Cursor, err = claims.Visit(ctx, query, func(*store.Record) { found = true })
		if err != nil || found || query.Cursor == "" {
			return found, err
		}
	}
}

// awaitSecret turns the refusal for a secret that is not chosen into a temporary one, so that no outbox
// gives its events up, and alerts the issuer. It returns other errors unchanged.
func (e *Events) awaitSecret(err error, issuer, domain string) error {
	if !errors.Is(err, events.ErrSecretNeeded) {
		return err
	}
	if e.Waiting != nil {
		e.Waiting(issuer, domain)
	}
	return &refusal.Error{
		Kind: refusal.Waiting, RetryAfter: personWait,
		Message: "nothing was signed: " + err.Error(), Hint: events.SecretHint(issuer),
	}
}

// SecretImport is what an issuer brings from its earlier home or program. A long list of erased users
// takes several imports, and only the last has the secret, so that no event is accepted before.
type SecretImport struct {
	Secret      *string
	ErasedUsers []client.ErasedUser
}

// ImportSecret merges erased users into those of the issuer's domain, and then sets its subject secret.
func (e *Events) ImportSecret(ctx context.Context, issuer string, sent SecretImport) (client.ImportedSecret, error) {
	domain, err := e.Domain(ctx, issuer)
	if err == nil {
		err = e.Service.ImportErased(ctx, issuer, domain, sent.ErasedUsers)
	}
	if err == nil && sent.Secret != nil {
		err = e.Service.ImportSecret(ctx, issuer, domain, *sent.Secret)
	}
	return client.ImportedSecret{Domain: domain, Imported: true}, err
}

// ExportSecret returns the subject secret of a domain, or of the issuer's present one for "", with a page
// of its erased users. An issuer that has moved to another domain can still get the secret of the former
// one, which is its own.
func (e *Events) ExportSecret(
	ctx context.Context, issuer, domain, cursor string,
) (_ *client.ExportedSecret, err error) {
	if e.Service == nil {
		return nil, refusal.ErrNoHome
	}
	if domain == "" {
		if domain, err = e.Domain(ctx, issuer); err != nil {
			return nil, err
		}
	}
	answer := &client.ExportedSecret{SubjectSecret: client.SubjectSecret{Domain: domain}}
	if answer.Secret, err = e.Service.ExportSecret(issuer, domain); err != nil {
		return nil, err
	}
	if answer.State, err = e.Service.SecretState(ctx, issuer, domain); err != nil {
		return nil, err
	}
	answer.ErasedUsers, answer.NextCursor, err = e.Service.ExportErased(ctx, issuer, domain, cursor)
	return answer, err
}
