package issuers

import (
	"context"
	"slices"

	"mirnode/internal/format/lookalike"
	"mirnode/internal/reading/keyend"
	"mirnode/internal/serving/trust/anchors"
	"mirnode/protocol"
)

// This file finds out which of an issuer's keys its domain publishes.

// CheckKeys asks an issuer's confirmed domain which of the issuer's keys it publishes, without waiting
// for the daily check. [Directory.Issuer] shows the result as soon as CheckKeys returns. It does nothing
// for an issuer without a confirmed domain. The caller limits how often it is called. Errors are
// store.ErrNotFound and those of reading.
func (d *Directory) CheckKeys(ctx context.Context, id string) error {
	record, _, err := d.options.Store.Issuer(ctx, id)
	if err != nil {
		return err
	}
	d.mu.Lock()
	check := d.byIssuer[id]
	confirmed := check.confirms(record)
	d.mu.Unlock()
	if !confirmed {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, tokenTimeout)
	defer cancel()
	d.options.Keys.Refresh(ctx, record.Domain)
	d.updateKeys(ctx, check, record)
	return nil
}

// keyObserved has a domain checked at once if an observation contradicts the last check: the issuer's
// home has seen a new key of the issuer, or the home, a named peer or this node has seen one go or get
// an expiry. The observation is only a hint, and the node's own check decides.
func (d *Directory) keyObserved(o *protocol.Observation) {
	own := o.Observer == d.own
	ending := o.Gone || !o.Key.Expires.IsZero()
	if own && !ending || d.follows() {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	observer := own || d.isNamed(o.Observer)
	key := o.Key.Fingerprint
	for _, check := range d.byZone[lookalike.Zone(o.Domain)][o.Domain] {
		anchored := slices.Contains(check.anchors, key)
		isNew := !anchored && !own && !o.Gone && keyend.Published(o.Key).At(d.options.Now()) == ""
		contradicts := check.home == o.Observer && (isNew || (anchored && ending))
		// Any observation of an ended key may complete a quorum; see adoptEndedKeys.
		mayHaveEnded := observer && (ending || !anchored)
		if !slices.Contains(check.keys, key) || (!contradicts && !mayHaveEnded) {
			continue
		}
		if ending {
			check.doubted = check.doubted || o.Gone // the token may have gone with the key
			check.staleKeys = true
			d.unsaved.Add(check.id)
		}
		check.due = earlier(check.due, d.options.Now())
		d.reorder(check)
		d.wake.Send()
	}
}

// updateKeys looks up which of the record's keys the domain publishes, and records and returns them.
// A key that the domain gives no answer about keeps its state.
func (d *Directory) updateKeys(
	ctx context.Context, check *domainCheck, record *protocol.Issuer,
) (found []string, unreachable bool) {
	d.mu.Lock()
	stale := check.staleKeys
	check.staleKeys = false
	d.mu.Unlock()
	if stale {
		d.options.Keys.Refresh(ctx, check.domain)
	}
	answer := anchors.Ask(ctx, d.options.Keys, check.domain, record, d.options.Now())
	found, lost := d.recordKeys(check, record, answer)
	if err := d.adoptEndedKeys(ctx, check, record); err != nil && ctx.Err() == nil {
		d.options.Logger.Warn("cannot read the observations of an issuer's keys", "issuer", record.ID, "error", err)
	}
	if len(lost) > 0 && check.home == d.own && d.options.Unanchored != nil {
		d.options.Unanchored(check.id, check.domain, lost)
	}
	return found, len(answer.Undecided) > 0
}

// stillPublished returns the keys that count as published after an answer, given those that did before.
func stillPublished(answer anchors.Answer, before []string) []string {
	published := slices.Clone(answer.Published)
	for _, key := range answer.Undecided {
		if slices.Contains(before, key) {
			published = append(published, key)
		}
	}
	return published
}

// recordKeys notes a domain's answer. It returns the keys that count as published, and those of the
// issuer's working keys that have lost their anchors.
func (d *Directory) recordKeys(
	check *domainCheck, record *protocol.Issuer, answer anchors.Answer,
) (published, lost []string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.byIssuer[check.key()] != check {
		return nil, nil // it was replaced in the meantime
	}
	before := check.anchors
	d.options.Anchors.Answered(check.id, check.home, check.domain, answer)
	check.anchors = stillPublished(answer, check.anchors)
	d.noteUnanchored(check)
	check.keyExpiry = answer.NextExpiry
	d.keyChecks++
	check.keyCheck = d.keyChecks
	d.followKeys(check, d.options.Now())
	d.unsaved.Add(check.id)
	d.cache.Remove(check.id)

	after := d.options.Anchors.Of(check.id)
	keyring := d.options.Anchors.Keyring(after, check.domain)
	removed := slices.DeleteFunc(slices.Clone(before), func(key string) bool {
		return slices.Contains(check.anchors, key) || !keyring.RevokedAt(key).IsZero()
	})
	for i := range record.Keys {
		key := &record.Keys[i]
		next := anchors.Signature{Key: key.Fingerprint, Logged: anchors.FromNowOn}
		// The anchors may have taken the removal from the logs already, so they do not show what has changed.
		wasAnchored := after.Descends([]string{key.Fingerprint}, removed)
		if key.RevokedAt.IsZero() && wasAnchored && !after.Anchor(check.domain, next).Anchored() {
			lost = append(lost, key.Fingerprint)
		}
	}
	return check.anchors, lost
}
