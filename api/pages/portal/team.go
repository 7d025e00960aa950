package portal

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"mirnode/api/pages"
	"mirnode/client"
	"mirnode/internal/format/sourcelink"
	"mirnode/internal/reading/position"
	"mirnode/internal/reading/words"
	"mirnode/internal/serving/services/accounts"
)

// StateContested is the value of the query's state that selects assertions which others contest.
const StateContested = "CONTESTED"

// Team is what the pages show about an issuer's keys, and about what needs its team's attention.
type Team struct {
	Keys      []client.TeamKey
	Attention client.Attention
	Conflicts []client.Conflict // about the files that the page lists
	Titles    map[string]string // of the assertions that the page names, by their IDs
	// Early has statements that were signed before the domain was verified, and MoreEarly reports that
	// there may be others.
	Early     []client.Assertion
	MoreEarly bool
	// LossSettled reports that nothing which a compromised key has signed since its loss is left to check.
	LossSettled bool

	// These are for the page about a lost device.
	Sessions  []accounts.Session // the person's other sessions
	Revocable []client.TeamKey   // of all issuers, including keys that are revoked already
	Revoked   []string           // the IDs of the assertions that compromised keys have revoked
	// MoreRevoked reports that Revoked may be incomplete.
	MoreRevoked bool
	// Edited has the statements whose public details were edited since a loss, and MoreEdited reports
	// that there may be others.
	Edited     []Edit
	MoreEdited bool
}

// Edit is a statement with the time at which its public details were last edited.
type Edit struct {
	Statement *client.Assertion
	At        time.Time
}

// Name remembers what an assertion is called.
func (t *Team) Name(a *client.Assertion) {
	if t.Titles == nil {
		t.Titles = map[string]string{}
	}
	t.Titles[a.ID] = title(a)
}

// TitleOf returns what an assertion is called, or its ID if that is not known.
func (t *Team) TitleOf(id string) string { return cmp.Or(t.Titles[id], id) }

// KeysIn returns the issuer's keys that are in one of the states.
func (t *Team) KeysIn(states ...string) (found []client.TeamKey) {
	for _, state := range states {
		for i := range t.Keys {
			if t.Keys[i].State == state {
				found = append(found, t.Keys[i])
			}
		}
	}
	return found
}

// keysByPerson groups the issuer's keys by their owners. People with a request come first, and revoked
// keys last.
func keysByPerson(v *View) (groups [][]client.TeamKey) {
	for _, key := range v.KeysIn(client.TeamKeyWaiting, client.TeamKeyActive, client.TeamKeyRevoked) {
		at := slices.IndexFunc(groups, func(group []client.TeamKey) bool { return group[0].Owner == key.Owner })
		if at < 0 {
			groups = append(groups, []client.TeamKey{key})
		} else {
			groups[at] = append(groups[at], key)
		}
	}
	return groups
}

// Key returns one of the issuer's keys. For a key from an earlier home, only the fingerprint is set.
func (t *Team) Key(fingerprint string) client.TeamKey {
	at := slices.IndexFunc(t.Keys, func(k client.TeamKey) bool { return k.Fingerprint == fingerprint })
	if at < 0 {
		return client.TeamKey{Fingerprint: fingerprint}
	}
	return t.Keys[at]
}

// HasLostKey reports whether one of the issuer's keys was revoked as compromised.
func (t *Team) HasLostKey() bool {
	return slices.ContainsFunc(t.Keys, func(k client.TeamKey) bool { return !k.CompromisedAt.IsZero() })
}

// StillRevocable returns those of Revocable that are not revoked yet.
func (t *Team) StillRevocable() []client.TeamKey {
	revoked := func(k client.TeamKey) bool { return k.State == client.TeamKeyRevoked }
	return slices.DeleteFunc(slices.Clone(t.Revocable), revoked)
}

// ConflictsOf returns the conflicts about one of the issuer's assertions.
func (t *Team) ConflictsOf(id string) []client.Conflict {
	return slices.DeleteFunc(slices.Clone(t.Conflicts), func(c client.Conflict) bool { return c.Yours != id })
}

// OtherLosses returns the person's other issuers at which one of their keys was revoked as compromised.
func (v *View) OtherLosses() (issuers []string) {
	for i := range v.Revocable {
		key := &v.Revocable[i]
		if !key.CompromisedAt.IsZero() && key.Issuer != v.Issuer.ID && !slices.Contains(issuers, key.Issuer) {
			issuers = append(issuers, key.Issuer)
		}
	}
	return issuers
}

// signedAfterLoss reports whether readers are told that a thief may have signed an active assertion.
func signedAfterLoss(a *client.Assertion) bool {
	return !a.Revoked && position.DuringTheft(a)
}

// signedContext is an assertion's context, as the signer's form shows it.
type signedContext struct{ Words, Link string }

func contextOf(a *client.Assertion) (c signedContext) {
	c.Words, c.Link = sourcelink.Split(a.Signed.Context)
	return c
}

// keyName returns a key's label or algorithm, and the start of its fingerprint. A label alone would not
// do, because the keys from two devices of one kind get the same one.
func keyName(key client.TeamKey) string {
	start := key.Fingerprint[:min(8, len(key.Fingerprint))] // a withheld assertion names no key
	if key.Label != "" {
		return key.Label + " (" + start + ")"
	}
	return strings.TrimSpace(string(key.Algorithm) + " " + start)
}

// grouped splits a fingerprint into groups that two people can read to each other.
func grouped(fingerprint string) string {
	var groups []string
	for group := range slices.Chunk([]byte(fingerprint), 8) {
		groups = append(groups, string(group))
	}
	return strings.Join(groups, " ")
}

// attentionHeadline says in one sentence what an item is about.
func attentionHeadline(v *View, item client.AttentionItem) words.Sentence {
	personal := "attention." + item.Kind + ".of"
	if owner := ownerOf(v.Key(item.Fingerprint)); owner != "" && words.Has(personal) {
		return words.About(personal, "", owner)
	}
	if item.Kind != client.AttentionConflict {
		return words.About("attention."+item.Kind, item.Domain)
	}
	files := words.Count("attention.files", item.Files)
	if item.MoreFiles {
		files = words.Text("attention.files.more", item.Files)
	}
	switch {
	case item.Domain == "":
		return words.About("attention.conflict.anybody", "", files)
	case item.Subdomains:
		return words.About("attention.conflict.subdomains", item.Domain, files)
	}
	return words.About("attention.conflict", item.Domain, files)
}

// conflictSentence says who contests an assertion, and how.
func conflictSentence(c client.Conflict) words.Sentence {
	key := "conflict." + string(c.Type)
	if c.Type == c.YourType {
		key += ".too"
	}
	if c.Domain == "" {
		key += ".anybody"
	}
	return words.About(key, c.Domain)
}

// AttentionLink returns the address of the page on which to deal with an item.
func (v *View) AttentionLink(item client.AttentionItem) string {
	switch item.Kind {
	case client.AttentionConflict:
		return v.Link("assertions") + "&state=" + StateContested + "&item=" + item.ID
	case client.AttentionNamesake:
		return pages.IssuerPath(item.Issuer)
	case client.AttentionLostKey, client.AttentionReportedDate:
		return v.Link(lostTab) + "&review=1#signed-since"
	case client.AttentionBarred:
		return "/account/domain?issuer=" + v.Issuer.ID
	case client.AttentionPublishedKey:
		return v.Link(replacementTab(v)) + "&review=1#recovery"
	case client.AttentionFormerKey:
		return v.Link(departureTab)
	case client.AttentionKeyLimit:
		return "/manual/guides/work-as-a-team#if-you-run-out-of-keys"
	case client.AttentionNewKey, client.AttentionKeyRequest, client.AttentionUnanchoredKey:
		return v.Link("keys")
	case client.AttentionLostEvents, client.AttentionEventKey:
		return v.Link("events")
	case client.AttentionWebhook:
		return v.Link("webhooks")
	}
	return v.Link("domain")
}
