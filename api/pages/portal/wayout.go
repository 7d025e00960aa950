package portal

import (
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/rules/checklist"
	"mirnode/internal/serving/services/accounts"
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
type recovery struct {
	LockOut, Key, DNS, Endorsement, Colleagues, Handover checklist.State
	// Removal is the removal of a revoked key's record, where the step DNS leaves that out.
	Removal            checklist.State
	Review, Statements checklist.State
	CanWithdraw        bool // a withdrawal by the person's key would count
}

// showsRecord reports whether a record belongs to the step that changes DNS.
func showsRecord(v *View, record checklist.Record) bool {
	switch record.Status {
	case checklist.Found:
		return v.Pending() != nil || v.Tab == "domain"
	case checklist.Remove:
		return !isWayOut(v) || recoveryOf(v).Removal == checklist.Unneeded
	}
	return true
}

// recoveryOf puts the checklist between the end of somebody's keys and the review of what a thief signed.
func recoveryOf(v *View) recovery {
	list := &v.Checklist
	r := recovery{
		LockOut: checklist.Now, Key: list.Key, DNS: list.DNS, Endorsement: list.Endorsement,
		Colleagues: list.Colleagues, Handover: list.Handover.State(),
		Removal: checklist.Unneeded, Review: checklist.Unneeded,
	}
	if list.Own == nil && len(list.Anchored) == 0 && r.DNS == checklist.Now {
		r.DNS = checklist.Later
	} else if list.PublishesRevokedKey() && len(list.Anchored) > 0 {
		r.DNS = checklist.Now // removing a record takes no key
	}
	anchors := v.Issuer.HasAnchoredKey && v.Caller.Domain != ""
	r.CanWithdraw = list.Own != nil && (!anchors || list.Own.Anchor != client.AnchorHome)
	r.Statements = suspectsState(v, r.CanWithdraw)
	if v.Tab == departureTab {
		r.afterDeparture(v, anchors)
	} else {
		r.afterLoss(v)
	}
	if !anchors {
		r.DNS, r.Colleagues, r.Handover = checklist.Unneeded, checklist.Unneeded, checklist.Unneeded
	}
	return r
}

// suspectsState says how far the review of what compromised keys have done is.
func suspectsState(v *View, canWithdraw bool) checklist.State {
	undecided := slices.ContainsFunc(v.Keys, func(k client.TeamKey) bool { return !k.ReportedSince.IsZero() })
	hasWork := len(v.Assertions) > 0 || v.Cursor != "" || len(v.Revoked) > 0 || undecided
	switch {
	case hasWork && canWithdraw:
		return checklist.Now
	case hasWork, len(v.Checklist.Claims) > 0, len(v.Edited) > 0, v.MoreEdited:
		return checklist.Open
	}
	return checklist.Finished
}

// afterDeparture leaves out the steps that only a thief causes. anchors means that the issuer's domain
// has published a key.
func (r *recovery) afterDeparture(v *View, anchors bool) {
	if !v.HasLostKey() {
		r.Statements = checklist.Unneeded
	}
	r.Review = checklist.Finished
	wasUsed := func(k checklist.Review) bool { return len(k.Acts) > 0 || !k.LastUsed.IsZero() }
	if slices.ContainsFunc(v.Checklist.Reviews, wasUsed) {
		r.Review = checklist.Open // only a person can tell whether all of it was intended
	}
	if anchors {
		r.removeLast(&v.Checklist)
	}
	if len(formerKeys(v)) == 0 {
		r.LockOut = checklist.Finished
	}
	needsKey := anchors && len(v.Checklist.Anchored) == 0
	if v.Checklist.Own == nil && !needsKey {
		r.Key = checklist.Unneeded
	}
}

// removeLast keeps a revoked key in DNS until its successor has taken over, so that readers never doubt a
// colleague's statement in between.
func (r *recovery) removeLast(list *checklist.List) {
	if !list.PublishesRevokedKey() {
		r.Removal = checklist.Finished
		return
	}
	isMissing := func(record checklist.Record) bool { return record.Status == checklist.Missing }
	if len(list.Anchored) > 0 && !slices.ContainsFunc(list.Records, isMissing) {
		r.DNS = checklist.Finished
	}
	r.Removal = checklist.Open
	if r.DNS == checklist.Finished && r.Colleagues != checklist.Now && r.Handover == checklist.Finished {
		r.Removal = checklist.Now
	}
}

// afterLoss has the later steps wait for the report.
func (r *recovery) afterLoss(v *View) {
	lostLately := func(k client.TeamKey) bool {
		return !k.CompromisedAt.IsZero() && v.Now.Sub(k.RevokedAt) < recentLoss
	}
	reportedLately := func(k accounts.Passkey) bool { return v.Now.Sub(k.Reported) < recentLoss }
	if slices.ContainsFunc(v.Revocable, lostLately) || slices.ContainsFunc(v.Passkeys, reportedLately) {
		r.LockOut = checklist.Finished
	}
	if v.Checklist.PublishesRevokedKey() && r.DNS == checklist.Later {
		r.Removal = checklist.Open // a thief's key need not wait for its successor
	}
	if v.HasLostKey() || v.Checklist.PublishesRevokedKey() {
		if r.LockOut == checklist.Now && v.Query.Has("review") { // the person has come about somebody else's loss
			r.LockOut = checklist.Unneeded
		}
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

// workingPasskeys returns the passkeys that have not been reported as lost.
func workingPasskeys(all []accounts.Passkey) []accounts.Passkey {
	return slices.DeleteFunc(slices.Clone(all), func(k accounts.Passkey) bool { return !k.Reported.IsZero() })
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
	next := v.KeyRecord()
	toPublish := func(key client.TeamKey) bool { return next != nil && next.Fingerprint == key.Fingerprint }
	left := leftovers{Endorsed: slices.DeleteFunc(slices.Clone(v.Checklist.Inherited), toPublish)}
	creators := []string{v.Account}
	if v.Tab == departureTab {
		creators = v.FormerManagers()
	}
	for _, account := range creators {
		left.Credentials = append(left.Credentials, v.CreatedBy(account)...)
	}
	left.Unowned = slices.DeleteFunc(v.KeysIn(client.TeamKeyActive), func(key client.TeamKey) bool {
		same := func(k client.TeamKey) bool { return k.Fingerprint == key.Fingerprint }
		return key.Owner != "" || toPublish(key) || slices.ContainsFunc(left.Endorsed, same)
	})
	return left
}
