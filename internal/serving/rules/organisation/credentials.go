package organisation

import (
	"context"
	"errors"
	"slices"

	"mirnode/client"
	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/feed"
)

// This file lists and ends the API keys and webhooks that a person created for an organisation. The
// person does not have to be a member any more, or even have an account.

var accountID = lazyregexp.New(`^acc_[0-9a-f]{32}$`)

var errNoAccountID = refusal.New(refusal.Invalid, "an account's ID is acc_ and 32 hex digits",
	"this is not the ID of an account")

// CredentialsBy shows an admin or an owner the credentials that an account created.
func (r *Rules) CredentialsBy(
	ctx context.Context, s *accounts.Session, organisation, account string,
) ([]client.Credential, error) {
	if err := r.needRole(s, organisation, managers); err != nil {
		return nil, err
	}
	if !accountID.MatchString(account) {
		return nil, errNoAccountID
	}
	return r.createdBy(ctx, organisation, account)
}

// RevokeCredentials ends the credentials that an account created, and returns them. It lists them
// again until none is left, because a key can create or replace another one while the first are
// being revoked.
func (r *Rules) RevokeCredentials(
	ctx context.Context, s *accounts.Session, organisation, account string,
) (ended []client.Credential, err error) {
	if err := r.mayChange(s, organisation, managers); err != nil {
		return nil, err
	}
	if !accountID.MatchString(account) {
		return nil, errNoAccountID
	}
	for ctx.Err() == nil {
		left, err := r.createdBy(ctx, organisation, account)
		if err != nil || len(left) == 0 {
			return ended, err
		}
		for _, credential := range left {
			if err := r.end(ctx, credential); err == nil {
				ended = append(ended, credential)
			} else if !isGone(err) {
				return nil, err
			}
		}
	}
	return nil, ctx.Err()
}

func (r *Rules) end(ctx context.Context, c client.Credential) error {
	if c.Kind == client.CredentialWebhook {
		return r.Webhooks.RemoveWebhook(c.Issuer, c.ID)
	}
	return r.Hosted.RevokeAPIKey(ctx, c.Issuer, c.ID)
}

// isGone reports whether a credential could not be ended because somebody else has just ended it.
func isGone(err error) bool {
	return refusal.Is(err, refusal.NotFound) || errors.Is(err, feed.ErrNoWebhook)
}

func (r *Rules) createdBy(ctx context.Context, organisation, account string) ([]client.Credential, error) {
	all, err := r.Credentials(ctx, organisation)
	return slices.DeleteFunc(all, func(c client.Credential) bool { return c.CreatedBy != account }), err
}

// Credentials returns the webhooks and the unexpired API keys of an organisation's issuers, as far
// as their creators are known. They are for admins and owners, which the caller has checked.
func (r *Rules) Credentials(ctx context.Context, organisation string) (all []client.Credential, _ error) {
	for _, issuer := range r.IssuersOf(organisation) {
		add := func(kind, id, name, creator string) {
			if creator != "" {
				all = append(all, client.Credential{Kind: kind, ID: id, Issuer: issuer, Name: name, CreatedBy: creator})
			}
		}
		keys, err := r.Hosted.APIKeys(ctx, issuer)
		if err != nil {
			return nil, err
		}
		for _, key := range keys {
			if key.Expires.IsZero() || r.Now().Before(key.Expires) {
				add(client.CredentialAPIKey, key.ID, key.Label, key.CreatedBy)
			}
		}
		webhooks, err := r.webhooksOf(issuer)
		if err != nil {
			return nil, err
		}
		for _, webhook := range webhooks {
			add(client.CredentialWebhook, webhook.ID, webhook.URL, webhook.CreatedBy)
		}
	}
	return all, nil
}

func (r *Rules) webhooksOf(issuer string) ([]client.Webhook, error) {
	if r.Webhooks == nil {
		return nil, nil
	}
	return r.Webhooks.Webhooks(issuer)
}
