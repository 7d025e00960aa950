package organisation

import (
	"cmp"
	"context"
	"slices"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/rules/checklist"
)

// attentionOrder lists the kinds of items. Those that mean that somebody else may be able to sign come
// first, and those that strangers can cause come last.
var attentionOrder = []string{
	client.AttentionFormerKey, client.AttentionPublishedKey,
	client.AttentionLostKey, client.AttentionUnknownKey, client.AttentionDomainLost, client.AttentionDomainFailing,
	client.AttentionUnanchoredKey, client.AttentionNewKey, client.AttentionKeyRequest, client.AttentionWebhook,
	client.AttentionLostEvents, client.AttentionBeforeDomain, client.AttentionKeyLimit,
	client.AttentionConflict, client.AttentionNamesake,
}

// forMembers are the kinds that members see too. The others are about what only admins can open.
var forMembers = []string{
	client.AttentionLostKey, client.AttentionBeforeDomain, client.AttentionConflict, client.AttentionNamesake,
}

// Attention returns what needs the attention of those who act for an issuer.
func (r *Rules) Attention(ctx context.Context, a *Actor) (client.Attention, error) {
	if r.Feed == nil {
		return client.Attention{Items: []client.AttentionItem{}, AsOf: "0"}, nil
	}
	answer, err := r.Feed.Attention(a.Issuer)
	if err != nil {
		return answer, err
	}
	issuer, err := r.Hosted.Issuer(ctx, a.Issuer)
	if err != nil {
		return answer, err
	}
	if !issuer.SilentSince.IsZero() {
		answer.Items = append(answer.Items, client.AttentionItem{
			Kind: client.AttentionDomainFailing, Since: issuer.SilentSince, Domain: issuer.Record.Domain,
		})
	}
	keys, err := r.SigningKeys(ctx, a)
	if err != nil {
		return answer, err
	}
	state, err := r.Directory.Issuer(ctx, a.Issuer)
	if err != nil {
		return answer, err
	}
	answer.Items = append(answer.Items, keyItems(keys, state.HasAnchoredKey() && state.Domain != "")...)
	unfinished, err := r.wayOutItems(a, keys, state.Domain)
	if err != nil {
		return answer, err
	}
	answer.Items = append(answer.Items, unfinished...)
	if had := state.Record.Keys; len(had) >= checklist.ManyKeys && state.Left() == nil {
		answer.Items = append(answer.Items, client.AttentionItem{
			Kind: client.AttentionKeyLimit, Since: had[checklist.ManyKeys-1].Created,
		})
	}
	early, err := r.earlyItems(ctx, state)
	if err != nil {
		return answer, err
	}
	answer.Items = append(answer.Items, early...)
	answer.Items = slices.DeleteFunc(answer.Items, func(item client.AttentionItem) bool {
		// The same person in another session may be a thief, so only this session's own keys are left out.
		ownKey := item.Kind == client.AttentionNewKey && a.added(findKey(keys, item.Fingerprint))
		return ownKey || !a.manages() && !slices.Contains(forMembers, item.Kind)
	})
	slices.SortStableFunc(answer.Items, func(x, y client.AttentionItem) int {
		return cmp.Compare(slices.Index(attentionOrder, x.Kind), slices.Index(attentionOrder, y.Kind))
	})
	return answer, nil
}

// keyItems returns an item for each key that is waiting for approval. If the issuer anchors its keys, it
// also returns one for each key that is in use without an anchor.
func keyItems(keys []client.TeamKey, anchors bool) (items []client.AttentionItem) {
	for i := range keys {
		key := &keys[i]
		inUse := key.State == client.TeamKeyActive && !key.LastUsed.IsZero()
		switch {
		case key.State == client.TeamKeyWaiting:
			items = append(items, client.AttentionItem{
				Kind: client.AttentionKeyRequest, Since: key.Created, Fingerprint: key.Fingerprint,
			})
		case anchors && inUse && key.Anchor == client.AnchorHome:
			items = append(items, client.AttentionItem{
				Kind: client.AttentionUnanchoredKey, Since: key.LastUsed, Fingerprint: key.Fingerprint,
			})
		}
	}
	return items
}

// wayOutItems returns an item for each key that can still sign although it should have ended. Nobody
// can dismiss these items.
func (r *Rules) wayOutItems(a *Actor, keys []client.TeamKey, domain string) (items []client.AttentionItem, _ error) {
	for i := range keys {
		if key := &keys[i]; checklist.StillPublished(key) {
			items = append(items, client.AttentionItem{
				Kind: client.AttentionPublishedKey, Since: key.RevokedAt, Fingerprint: key.Fingerprint, Domain: domain,
			})
		}
	}
	if !r.seesNotes(a) {
		return items, nil
	}
	notes, err := r.Accounts.KeyNotes(a.Organisation, a.Issuer)
	for i := range notes {
		key := findKey(keys, notes[i].Fingerprint)
		if notes[i].OwnerLeft && key != nil && key.State == client.TeamKeyActive {
			items = append(items, client.AttentionItem{
				Kind: client.AttentionFormerKey, Since: key.Created, Fingerprint: key.Fingerprint,
			})
		}
	}
	return items, err
}

// Dismiss marks an item as seen for the whole team, and returns what is left. Members cannot do that.
func (r *Rules) Dismiss(ctx context.Context, a *Actor, id, asOf string) (client.Attention, error) {
	switch {
	case !a.manages():
		return client.Attention{}, ErrOnlyMember
	case r.Feed == nil:
		return client.Attention{}, refusal.ErrNoHome
	}
	if err := r.Feed.Dismiss(a.Issuer, id, asOf); err != nil {
		return client.Attention{}, err
	}
	return r.Attention(ctx, a)
}
