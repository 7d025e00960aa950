package portal

import (
	"slices"
	"time"

	"mirnode/accounts"
	"mirnode/client"
	"mirnode/internal/rules/checklist"
)

// The tabs that show the checklist for a way out. They differ in their first step.
const lostTab, departureTab = "lost", "departure"

// recentLoss is for how long the page about a lost device shows the report as a finished step.
const recentLoss = 24 * time.Hour

// isWayOut reports whether the page is the checklist for a departure or a lost device.
func isWayOut(v *View) bool { return v.Tab == lostTab || v.Tab == departureTab }

// replacementTab returns the tab that leads through the removal of a revoked key from DNS.
func replacementTab(v *View) string {
	lost := func(k client.TeamKey) bool { return checklist.StillPublished(&k) && !k.CompromisedAt.IsZero() }
	if slices.ContainsFunc(v.Keys, lost) {
		return lostTab
	}
	return departureTab
}

// recovery has the state of each step after a departure or the loss of a device.
type recovery struct{ LockOut, Key, DNS, Endorsement, Colleagues, Handover, Statements checklist.State }

// recoveryOf puts the checklist between the end of somebody's keys and the review of what a thief signed.
func recoveryOf(v *View) recovery {
	list := &v.Checklist
	r := recovery{
		LockOut: checklist.Now, Key: list.Key, DNS: list.DNS, Endorsement: list.Endorsement,
		Colleagues: list.Colleagues, Handover: list.Handover.State(), Statements: checklist.Now,
	}
	if list.Own == nil && len(list.Anchored) == 0 && r.DNS == checklist.Now {
		r.DNS = checklist.Later
	} else if list.PublishesRevokedKey() && len(list.Anchored) > 0 {
		r.DNS = checklist.Now // removing a record takes no key
	}
	anchors := v.Issuer.HasAnchoredKey && v.Caller.Domain != ""
	if v.Tab == departureTab {
		r.afterDeparture(v, anchors)
	} else {
		r.afterLoss(v, anchors)
	}
	if !anchors {
		r.DNS, r.Colleagues, r.Handover = checklist.Unneeded, checklist.Unneeded, checklist.Unneeded
	}
	return r
}

// afterDeparture leaves out the steps that only a thief causes. anchors means that the issuer's domain
// has published a key.
func (r *recovery) afterDeparture(v *View, anchors bool) {
	r.Statements = checklist.Unneeded
	if len(formerKeys(v)) == 0 {
		r.LockOut = checklist.Finished
	}
	needsKey := anchors && len(v.Checklist.Anchored) == 0
	if v.Checklist.Own == nil && !needsKey {
		r.Key = checklist.Unneeded
	}
}

// afterLoss has the later steps wait for the report. anchors means that the issuer's domain has
// published a key.
func (r *recovery) afterLoss(v *View, anchors bool) {
	lostLately := func(k client.TeamKey) bool {
		return !k.CompromisedAt.IsZero() && v.Now.Sub(k.RevokedAt) < recentLoss
	}
	reportedLately := func(k accounts.Passkey) bool { return v.Now.Sub(k.Reported) < recentLoss }
	if slices.ContainsFunc(v.Revocable, lostLately) || slices.ContainsFunc(v.Passkeys, reportedLately) {
		r.LockOut = checklist.Finished
	}
	switch own := v.Checklist.Own; {
	case len(v.Assertions) == 0 && v.Cursor == "" && len(v.Revoked) == 0:
		r.Statements = checklist.Finished
	case own == nil, anchors && own.Anchor == client.AnchorHome:
		r.Statements = checklist.Later // a withdrawal by this key would not count
	}
	if v.HasLostKey() || v.Checklist.PublishesRevokedKey() {
		return
	}
	rest := checklist.Later
	if r.LockOut == checklist.Finished { // the device had no key of this issuer
		rest = checklist.Unneeded
	}
	r.Key, r.DNS, r.Handover, r.Statements = rest, rest, rest, rest
	r.Endorsement = checklist.Unneeded
	if r.Colleagues != checklist.Unneeded {
		r.Colleagues = rest
	}
}

// workingPasskeys returns the person's passkeys that have not been reported as lost.
func workingPasskeys(v *View) []accounts.Passkey {
	return slices.DeleteFunc(slices.Clone(v.Passkeys), func(k accounts.Passkey) bool { return !k.Reported.IsZero() })
}

// formerKeys returns the working keys whose owners are no longer in the team.
func formerKeys(v *View) []client.TeamKey {
	return slices.DeleteFunc(v.KeysIn(client.TeamKeyActive), func(k client.TeamKey) bool {
		return k.Owner == "" || v.Member(k.Owner) != nil
	})
}

// leftovers still work after a way out, until an admin chooses to end them.
type leftovers struct {
	Credentials []client.Credential
	Endorsed    []client.TeamKey // by a revoked key
	Unowned     []client.TeamKey // so the node cannot tell who has them
}

// leftoversOf returns what former members have made, or after a loss, what the person's own account has.
func leftoversOf(v *View) leftovers {
	left := leftovers{Endorsed: v.Checklist.Inherited}
	creators := []string{v.Account}
	if v.Tab == departureTab {
		creators = v.FormerManagers()
	}
	for _, account := range creators {
		left.Credentials = append(left.Credentials, v.CreatedBy(account)...)
	}
	left.Unowned = slices.DeleteFunc(v.KeysIn(client.TeamKeyActive), func(key client.TeamKey) bool {
		same := func(k client.TeamKey) bool { return k.Fingerprint == key.Fingerprint }
		return key.Owner != "" || slices.ContainsFunc(left.Endorsed, same)
	})
	return left
}
