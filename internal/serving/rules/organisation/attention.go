package organisation

import (
	"cmp"
	"context"
	"slices"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/rules/checklist"
	"mirnode/internal/serving/services/accounts"
)

// attentionOrder lists the kinds of items. Those that mean that somebody else may be able to sign come
// first, and those that strangers can cause come last.
var attentionOrder = []string{
	client.AttentionFormerKey, client.AttentionPublishedKey,
	client.AttentionLostKey, client.AttentionReportedDate, client.AttentionUnknownKey,
	client.AttentionBarred, client.AttentionDomainLost, client.AttentionDomainFailing, client.AttentionEventKey,
	client.AttentionUnanchoredKey, client.AttentionNewKey, client.AttentionKeyRequest, client.AttentionWebhook,
	client.AttentionLostEvents, client.AttentionBeforeDomain, client.AttentionKeyLimit,
	client.AttentionConflict, client.AttentionNamesake,
}

// forMembers are the kinds that members see too. The others are about what only admins can open.
var forMembers = []string{
	client.AttentionLostKey, client.AttentionBeforeDomain, client.AttentionConflict, client.AttentionNamesake,
	client.AttentionBarred, client.AttentionReportedDate,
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
	notes, bars, err := r.teamFacts(a)
	if err != nil {
		return answer, err
	}
	anchors := state.HasAnchoredKey() && state.Domain != ""
	answer.Items = a.reviewKeyItems(answer.Items, keys, notes, anchors)
	answer.Items = append(answer.Items, keyItems(keys, anchors)...)
	answer.Items = append(answer.Items, wayOutItems(keys, notes, state.Domain)...)
	if r.Events != nil && state.Left() == nil {
		if key, found := r.Events.VanishedKey(a.Issuer, state.Domain); found {
			answer.Items = append(answer.Items, client.AttentionItem{
				Kind: client.AttentionEventKey, Since: key.Vanished, Domain: state.Domain,
			})
		}
	}
	for _, bar := range bars {
		answer.Items = append(answer.Items, client.AttentionItem{
			Kind: client.AttentionBarred, Since: bar.Since, Domain: bar.Domain,
		})
	}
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
		return !a.manages() && !slices.Contains(forMembers, item.Kind)
	})
	slices.SortStableFunc(answer.Items, func(x, y client.AttentionItem) int {
		return cmp.Compare(slices.Index(attentionOrder, x.Kind), slices.Index(attentionOrder, y.Kind))
	})
	return answer, nil
}

// teamFacts returns what the accounts know about the actor's issuer, as far as the actor may see it.
func (r *Rules) teamFacts(a *Actor) ([]accounts.KeyNote, []accounts.Bar, error) {
	if !r.seesNotes(a) {
		return nil, nil, nil
	}
	notes, err := r.Accounts.KeyNotes(a.Organisation, a.Issuer)
	if err != nil {
		return nil, nil, err
	}
	bars, err := r.Accounts.Bars(a.Organisation)
	return notes, bars, err
}

// reviewKeyItems leaves at most one of the feed's items about a key. A new key that waits for an
// endorsement becomes a request, and one that has been approved or endorsed needs no item.
func (a *Actor) reviewKeyItems(
	items []client.AttentionItem, keys []client.TeamKey, notes []accounts.KeyNote, anchors bool,
) []client.AttentionItem {
	kept := []client.AttentionItem{}
	for _, item := range items {
		key := findKey(keys, item.Fingerprint)
		approved := slices.ContainsFunc(notes, func(n accounts.KeyNote) bool {
			return n.Fingerprint == item.Fingerprint && n.History.Approved
		})
		switch {
		case key == nil:
		case item.Kind == client.AttentionLostKey && !key.ReportedSince.IsZero():
			continue // wayOutItems has one that cannot be dismissed
		case item.Kind != client.AttentionNewKey:
		case a.added(key):
			continue // the same person in another session may be a thief, and does get the item
		case anchors && key.Anchor == client.AnchorHome && key.LastUsed.IsZero():
			item.Kind = client.AttentionKeyRequest
		case anchors && key.Anchor == client.AnchorHome:
			continue // keyItems has one
		case approved, key.Anchor == client.AnchorEndorsement:
			continue
		}
		kept = append(kept, item)
	}
	return kept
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

// wayOutItems returns an item for each key that can still sign although it should have ended, or
// whose date of loss is undecided. Nobody can dismiss these items.
func wayOutItems(keys []client.TeamKey, notes []accounts.KeyNote, domain string) (items []client.AttentionItem) {
	for i := range keys {
		key := &keys[i]
		if !key.ReportedSince.IsZero() {
			items = append(items, client.AttentionItem{
				Kind: client.AttentionReportedDate, Since: key.RevokedAt, Fingerprint: key.Fingerprint,
			})
		}
		if checklist.StillPublished(key) {
			items = append(items, client.AttentionItem{
				Kind: client.AttentionPublishedKey, Since: key.RevokedAt, Fingerprint: key.Fingerprint, Domain: domain,
			})
		}
	}
	for i := range notes {
		key := findKey(keys, notes[i].Fingerprint)
		if notes[i].OwnerLeft && key != nil && key.State == client.TeamKeyActive {
			items = append(items, client.AttentionItem{
				Kind: client.AttentionFormerKey, Since: key.Created, Fingerprint: key.Fingerprint,
			})
		}
	}
	return items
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
