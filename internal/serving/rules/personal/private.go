package personal

import (
	"context"
	"slices"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/rules/private"
	"mirnode/internal/serving/services/accounts"
	"mirnode/protocol"
)

// latestShown is how many private events of each link [Data.LatestPrivate] returns.
const latestShown = 50

func scopeOf(link *accounts.Subject) private.Scope {
	return private.Scope{Issuer: link.Issuer, Domain: link.Domain, Subject: link.Subject}
}

// scope returns the private events that one of a person's links lets them see.
func (d *Data) scope(s *accounts.Session, linkID string) (private.Scope, error) {
	links, err := d.Accounts.Subjects(s)
	if err != nil {
		return private.Scope{}, err
	}
	i := slices.IndexFunc(links, func(link accounts.Subject) bool { return link.ID == linkID })
	if i < 0 {
		return private.Scope{}, refusal.New(refusal.NotFound, "GET /links lists your links", "you have no such link")
	}
	if home := links[i].Home; home != "" {
		return private.Scope{}, refusal.New(refusal.NotFound, "ask "+links[i].Domain+" for a copy of your events",
			"this platform's private events stay at its home, %s", home)
	}
	return scopeOf(&links[i]), nil
}

// PrivateEvents returns a page of the private events of a subject that the person has linked.
func (d *Data) PrivateEvents(
	ctx context.Context, s *accounts.Session, linkID, cursor string, limit int,
) (*client.PrivateEvents, error) {
	scope, err := d.scope(s, linkID)
	if err != nil {
		return nil, err
	}
	return d.Private.About(ctx, scope, cursor, limit)
}

// PrivateEvent returns one private event of a subject that the person has linked.
func (d *Data) PrivateEvent(
	ctx context.Context, s *accounts.Session, linkID string, sigHash [32]byte,
) (*client.PrivateEvent, error) {
	scope, err := d.scope(s, linkID)
	if err != nil {
		return nil, err
	}
	return d.Private.Show(ctx, scope, sigHash)
}

// LatestPrivate returns the newest private events of each link, by the link's ID.
func (d *Data) LatestPrivate(ctx context.Context, links []accounts.Subject) (map[string][]*protocol.Claim, error) {
	latest := make(map[string][]*protocol.Claim)
	for i := range links {
		if links[i].Home != "" {
			continue
		}
		claims, err := d.Private.Latest(ctx, scopeOf(&links[i]), latestShown)
		if err != nil {
			return nil, err
		}
		latest[links[i].ID] = claims
	}
	return latest, nil
}
