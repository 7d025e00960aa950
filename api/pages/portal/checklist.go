package portal

import (
	"net/url"
	"slices"

	"mirnode/client"
	"mirnode/internal/reading/words"
	"mirnode/internal/serving/rules/checklist"
	"mirnode/internal/serving/services/accounts"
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

// Next returns the one thing to do now, or the zero Step if the issuer is at work and nothing is
// wrong. What was begun comes before what is new.
func (v *View) Next() Step {
	list := &v.Checklist
	hasKey := slices.ContainsFunc(v.Hosted.Record.Keys, func(k protocol.IssuerKey) bool { return k.RevokedAt.IsZero() })
	isAtWork := len(v.Assertions) > 0 || len(v.Claims) > 0
	switch {
	case v.Issuer.Status == protocol.IssuerSuspended, v.Issuer.Status == protocol.IssuerRestricted:
		return Step{string(v.Issuer.Status), "assertions"}
	case v.Manages() && list.PublishesRevokedKey():
		return Step{"replace", replacementTab(v)}
	case v.Manages() && v.Pending() != nil && !hasKey:
		return Step{"record", "domain"}
	case v.Manages() && v.Pending() != nil:
		return Step{"records", "sign"}
	case v.Manages() && len(v.EventKeys) > 0 && !v.SignsEvents():
		return Step{"record", "events"}
	case v.Manages() && v.IsShop && !v.HasEventKeys && v.Caller.Domain != "":
		return Step{"restart", "events"}
	case v.SignsEvents() && !isAtWork:
		return Step{"events", "events"}
	case v.SignsEvents() && !hasKey: // a shop needs no key for files
		return Step{}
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
	case isAtWork:
		return Step{}
	}
	return Step{"sign", "sign"}
}

// keyLimitWarning says how many of its keys the issuer has used, or returns "" while plenty are left.
func keyLimitWarning(v *View) string {
	had := len(v.Hosted.Record.Keys)
	if had < checklist.ManyKeys {
		return ""
	}
	return words.Text("keys.limit", had, protocol.MaxIssuerKeys)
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
