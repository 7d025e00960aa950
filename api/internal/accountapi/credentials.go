package accountapi

import (
	"context"
	"errors"
	"regexp"
	"slices"

	"github.com/gin-gonic/gin"

	"mirnode/accounts"
	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/feed"
	"mirnode/hosted"
)

// This file lists and ends the API keys and webhooks that a person created for an organisation. The
// person does not have to be a member any more, or even have an account.

var accountIDForm = regexp.MustCompile(`^acc_[0-9a-f]{32}$`)

func accountParameter(c *gin.Context) (string, error) {
	if !accountIDForm.MatchString(c.Param("account")) {
		return "", wire.BadRequest("an account's ID is acc_ and 32 hex digits", "this is not the ID of an account")
	}
	return c.Param("account"), nil
}

// listCredentials is GET /orgs/{orgId}/members/{account}/credentials.
func (a *API) listCredentials(c *gin.Context, s *accounts.Session) (any, error) {
	organisation := c.Param("orgId")
	if err := a.Auth.NeedRole(s, organisation, accounts.RoleOwner, accounts.RoleAdmin); err != nil {
		return nil, err
	}
	account, err := accountParameter(c)
	if err != nil {
		return nil, err
	}
	created, err := a.credentialsBy(c.Request.Context(), organisation, account)
	return client.Credentials{Credentials: created}, err
}

// revokeCredentials is DELETE /orgs/{orgId}/members/{account}/credentials. It lists them again
// until none is left, because a key can create or replace another one while the first are being
// revoked.
func (a *API) revokeCredentials(c *gin.Context, s *accounts.Session) (any, error) {
	ctx, organisation := c.Request.Context(), c.Param("orgId")
	if err := a.mayManage(s, organisation); err != nil {
		return nil, err
	}
	account, err := accountParameter(c)
	if err != nil {
		return nil, err
	}
	var ended client.Credentials
	for ctx.Err() == nil {
		left, err := a.credentialsBy(ctx, organisation, account)
		if err != nil || len(left) == 0 {
			return ended, err
		}
		for _, credential := range left {
			if err := a.endCredential(ctx, credential); err == nil {
				ended.Credentials = append(ended.Credentials, credential)
			} else if !isGone(err) {
				return nil, err
			}
		}
	}
	return nil, ctx.Err()
}

func (a *API) endCredential(ctx context.Context, c client.Credential) error {
	if c.Kind == client.CredentialWebhook {
		return a.Feed.RemoveWebhook(c.Issuer, c.ID)
	}
	return a.APIKeys.RevokeAPIKey(ctx, c.Issuer, c.ID)
}

// isGone reports whether a credential could not be ended because somebody else has just ended it.
func isGone(err error) bool {
	refusal, refused := errors.AsType[*hosted.Refusal](err)
	return refused && refusal.Kind == hosted.NotFound || errors.Is(err, feed.ErrNoWebhook)
}

// credentialsBy returns the credentials of an organisation that one account created.
func (a *API) credentialsBy(ctx context.Context, organisation, account string) ([]client.Credential, error) {
	all, err := a.CredentialsOf(ctx, organisation)
	return slices.DeleteFunc(all, func(c client.Credential) bool { return c.CreatedBy != account }), err
}

// CredentialsOf returns the webhooks and the unexpired API keys of an organisation's issuers, as
// far as their creators are known.
func (a *API) CredentialsOf(ctx context.Context, organisation string) (all []client.Credential, _ error) {
	for _, issuer := range a.Auth.IssuersOf(organisation) {
		add := func(kind, id, name, creator string) {
			if creator != "" {
				all = append(all, client.Credential{Kind: kind, ID: id, Issuer: issuer, Name: name, CreatedBy: creator})
			}
		}
		keys, err := a.APIKeys.APIKeys(ctx, issuer)
		if err != nil {
			return nil, err
		}
		for _, key := range keys {
			if key.Expires.IsZero() || a.Now().Before(key.Expires) {
				add(client.CredentialAPIKey, key.ID, key.Label, key.CreatedBy)
			}
		}
		webhooks, err := a.webhooksOf(issuer)
		if err != nil {
			return nil, err
		}
		for _, webhook := range webhooks {
			add(client.CredentialWebhook, webhook.ID, webhook.URL, webhook.CreatedBy)
		}
	}
	return all, nil
}

// webhooksOf returns an issuer's webhooks. A node without a feed has none.
func (a *API) webhooksOf(issuer string) ([]client.Webhook, error) {
	if a.Feed == nil {
		return nil, nil
	}
	return a.Feed.Webhooks(issuer)
}
