package portal

import (
	"net/url"
	"slices"
	"time"

	"mirnode/accounts"
	"mirnode/client"
	"mirnode/internal/rules/checklist"
	"mirnode/protocol"
)

// KeyRecord is the DNS record with which a domain anchors a signing key.
type KeyRecord struct{ Name, Value, Fingerprint string }

// KeyRecord returns the record for the key that the domain should publish, or nil if there is no
// such key, no domain, or nothing left to do.
func (v *View) KeyRecord() *KeyRecord {
	for _, r := range v.Checklist.Records {
		if r.Key != nil && (r.Status == checklist.Missing || v.Pending() != nil) {
			return &KeyRecord{r.Name, r.Value, r.Key.Fingerprint}
		}
	}
	return nil
}

// recordsLink returns the address of the page for whoever manages the domain's DNS, without the origin.
func recordsLink(v *View) string {
	query := url.Values{"issuer": {v.Issuer.ID}, "domain": {v.Checklist.Domain}}
	if record := v.KeyRecord(); record != nil {
		query.Set("key", record.Fingerprint)
	}
	return "/portal/dns?" + query.Encode()
}

// Step is something to do: the name of its texts, and where.
type Step struct{ Name, Tab string }

// Next returns the one thing to do now. What was begun comes before what is new.
func (v *View) Next() Step {
	list := &v.Checklist
	hasKey := slices.ContainsFunc(v.Hosted.Record.Keys, func(k protocol.IssuerKey) bool { return k.RevokedAt.IsZero() })
	switch {
	case v.Issuer.Status == protocol.IssuerSuspended, v.Issuer.Status == protocol.IssuerRestricted:
		return Step{string(v.Issuer.Status), "assertions"}
	case v.Manages() && list.PublishesLostKey():
		return Step{"replace", "lost"}
	case v.Manages() && v.Pending() != nil && !hasKey:
		return Step{"record", "domain"}
	case v.Manages() && v.Pending() != nil:
		return Step{"records", "sign"}
	case v.Manages() && len(v.EventKeys) > 0 && !v.SignsEvents():
		return Step{"record", "events"}
	case v.SignsEvents() && (len(v.Claims) == 0 || !hasKey):
		return Step{"events", "events"}
	case !hasKey || !v.Manages() && !v.ownsKeyIn(client.TeamKeyActive, client.TeamKeyWaiting):
		return Step{"key", "sign"}
	case v.Manages() && v.Caller.Domain == "":
		return Step{"domain", "sign"}
	case v.Manages() && list.DNS == checklist.Now:
		return Step{"anchor", "sign"}
	case list.Endorsement == checklist.Now:
		return Step{"endorse", "sign"}
	case v.Manages() && list.Handover.State() == checklist.Now:
		return Step{"handover", "keys"}
	}
	return Step{"sign", "sign"}
}

// recentLoss is for how long the page about a lost device shows the report as a finished step.
const recentLoss = 24 * time.Hour

// recovery has the state of each step after the loss of a device.
type recovery struct{ Report, Key, DNS, Endorsement, Colleagues, Theft, Statements checklist.State }

// recoveryOf puts the checklist between the report of a loss and the review of what the lost keys signed.
func recoveryOf(v *View) recovery {
	list := &v.Checklist
	r := recovery{
		checklist.Now, list.Key, list.DNS, list.Endorsement, list.Colleagues, list.Handover.State(), checklist.Now,
	}
	if slices.ContainsFunc(v.Revocable, func(k client.TeamKey) bool {
		return !k.CompromisedAt.IsZero() && v.Now.Sub(k.RevokedAt) < recentLoss
	}) {
		r.Report = checklist.Finished
	}
	anchors := v.Issuer.HasAnchoredKey && v.Caller.Domain != ""
	switch {
	case len(v.Assertions) == 0 && v.Cursor == "" && len(v.Revoked) == 0:
		r.Statements = checklist.Finished
	case list.Own == nil, anchors && list.Own.Anchor == client.AnchorHome:
		r.Statements = checklist.Later // a withdrawal by this key would not count
	}
	if !v.HasLostKey() {
		r = recovery{
			Report: r.Report, Key: checklist.Later, DNS: checklist.Later, Endorsement: checklist.Unneeded,
			Colleagues: r.Colleagues, Theft: checklist.Later, Statements: checklist.Later,
		}
		if r.Colleagues != checklist.Unneeded {
			r.Colleagues = checklist.Later
		}
	} else if list.Own == nil && r.DNS == checklist.Now {
		r.DNS = checklist.Later
	}
	if !anchors {
		r.DNS, r.Colleagues, r.Theft = checklist.Unneeded, checklist.Unneeded, checklist.Unneeded
	}
	return r
}

// addedDuringLoss reports whether a thief may have added a key.
func addedDuringLoss(v *View, key client.TeamKey) bool {
	return checklist.AddedDuringLoss(v.Keys, &key)
}

// ownerOf returns the address of a key's owner in the form that cannot be mistaken, or "".
func ownerOf(key client.TeamKey) string {
	if key.OwnerEmail == "" {
		return ""
	}
	return accounts.FormsOf(key.OwnerEmail).ASCII
}
