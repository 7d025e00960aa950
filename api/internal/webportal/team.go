package webportal

import (
	"slices"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/api/pages/portal"
	"mirnode/client"
	"mirnode/internal/serving/rules/organisation"
	"mirnode/internal/serving/services/accounts"
	"mirnode/protocol"
)

// This file reads what the tabs show about the team's keys, conflicts and lost devices.

// maxContestedSearched bounds the contested files that one request searches.
const maxContestedSearched = 500

func actorOf(v *portal.View) *organisation.Actor {
	return &organisation.Actor{Caller: v.Caller, Session: v.Session}
}

func portalKeys(a *API, c *gin.Context, v *portal.View) (err error) {
	v.Keys, err = a.Organisations.SigningKeys(c.Request.Context(), actorOf(v))
	return err
}

func portalAttention(a *API, c *gin.Context, v *portal.View) (err error) {
	if v.Attention, err = a.Organisations.Attention(c.Request.Context(), actorOf(v)); err != nil {
		return err
	}
	var named []string
	for i := range v.Attention.Items {
		for _, conflict := range v.Attention.Items[i].Conflicts {
			named = append(named, conflict.Yours)
		}
	}
	_, err = a.readAssertions(c, v, slices.Compact(slices.Sorted(slices.Values(named))))
	return err
}

// portalEarly reads the statements that were signed before the domain was verified.
func portalEarly(a *API, c *gin.Context, v *portal.View) error {
	early, more, err := a.Organisations.SignedBeforeDomain(c.Request.Context(), v.Issuer.ID)
	if err != nil {
		return err
	}
	ids := make([]string, len(early))
	for i := range early {
		ids[i] = early[i].ID
	}
	v.MoreEarly = more
	v.Early, err = a.readAssertions(c, v, ids) // with the files' names
	return err
}

// portalSettled finds out whether the item about a lost key still has anything to lead to.
func portalSettled(a *API, c *gin.Context, v *portal.View) error {
	aboutLoss := func(item client.AttentionItem) bool { return item.Kind == client.AttentionLostKey }
	if !slices.ContainsFunc(v.Attention.Items, aboutLoss) {
		return nil
	}
	signed, err := a.Organisations.SignedAfterLoss(c.Request.Context(), actorOf(v), v.Keys, "")
	v.LossSettled = len(signed.Assertions) == 0 && signed.Cursor == "" && len(signed.Revoked) == 0
	return err
}

// readAssertions returns assertions by their IDs, and has the view remember their titles. It leaves out
// those that the node no longer holds.
func (a *API) readAssertions(c *gin.Context, v *portal.View, ids []string) (found []client.Assertion, _ error) {
	for _, text := range ids {
		id, err := protocol.ParseAssertionID(text)
		if err != nil {
			return nil, err
		}
		one, err := a.Assertions.Get(c.Request.Context(), id, &v.Caller)
		if wire.RefusalOf(err) != nil { // the assertion is gone
			continue
		} else if err != nil {
			return nil, err
		}
		v.Name(&one.Assertion)
		found = append(found, one.Assertion)
	}
	return found, nil
}

// portalConflicts reads the conflicts about the assertions that an earlier part has read.
func portalConflicts(a *API, _ *gin.Context, v *portal.View) (err error) {
	if a.Feed == nil {
		return nil
	}
	files := make([]string, len(v.Assertions))
	for i := range v.Assertions {
		files[i] = v.Assertions[i].ArtifactHash
	}
	v.Conflicts, err = a.Feed.ConflictsAbout(v.Issuer.ID, files...)
	return err
}

// portalContesting reads the assertions behind the conflicts that an earlier part has read.
func portalContesting(a *API, c *gin.Context, v *portal.View) (err error) {
	var ids []string
	for _, conflict := range v.ConflictsOf(v.Assertions[0].ID) {
		ids = append(ids, conflict.Assertion)
	}
	v.Contesting, err = a.readAssertions(c, v, ids)
	return err
}

// portalList reads the list of assertions. Contested ones come from the feed's index, so they are
// found at once however many others there are.
func portalList(a *API, c *gin.Context, v *portal.View) error {
	if v.Query.Get("state") != portal.StateContested {
		return portalAssertions(wire.DefaultPage)(a, c, v)
	}
	if a.Feed == nil {
		return nil
	}
	v.Cursor = v.Query.Get("cursor")
	for range maxContestedSearched / wire.DefaultPage {
		page, err := a.Feed.Conflicts(v.Issuer.ID, v.Query.Get("item"), v.Cursor, wire.DefaultPage)
		if err != nil {
			return err
		}
		var ids []string
		for i := range page.Conflicts {
			if id := page.Conflicts[i].Yours; !slices.Contains(ids, id) {
				ids = append(ids, id)
			}
		}
		found, err := a.readAssertions(c, v, ids)
		if err != nil {
			return err
		}
		unwanted := func(one client.Assertion) bool { return !v.Wants(&one) }
		v.Assertions = append(v.Assertions, slices.DeleteFunc(found, unwanted)...)
		if v.Cursor = page.NextCursor; v.Cursor == "" || len(v.Assertions) >= wire.DefaultPage {
			break
		}
	}
	return nil
}

// portalLoss reads what a person can report as lost.
func portalLoss(a *API, c *gin.Context, v *portal.View) error {
	ctx := c.Request.Context()
	sessions, err := a.Accounts.Sessions(v.Session)
	if err != nil {
		return err
	}
	v.Sessions = slices.DeleteFunc(sessions, func(s accounts.Session) bool { return s.Current })
	revocable, err := a.Organisations.RevocableKeys(ctx, v.Session)
	if err != nil {
		return err
	}
	for i := range revocable {
		v.Revocable = append(v.Revocable, revocable[i].TeamKey)
	}
	return nil
}
