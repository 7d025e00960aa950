package issuers

import (
	"context"
	"errors"
	"slices"

	"mirnode/internal/format/lookalike"
	"mirnode/internal/trust/anchors"
	"mirnode/protocol"
)

// This file finds out which of an issuer's keys its domain publishes.

// refreshing is implemented by [Keys] that have a cache.
type refreshing interface {
	// Refresh asks the domain again. After a failure, the cache stays as it was.
	Refresh(ctx context.Context, domain string)
}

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
	if keys, cached := d.options.Keys.(refreshing); cached {
		keys.Refresh(ctx, record.Domain)
	}
	d.updateKeys(ctx, check, record)
	return nil
}

// keyObserved has a domain checked at once if an issuer's home has seen it publish a key of that issuer
// which this node has not found yet. The observation is only a hint, and the node's own check decides.
func (d *Directory) keyObserved(o *protocol.Observation) {
	if o.Gone || o.Observer == d.own || d.follows() {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	key := o.Key.Fingerprint
	for _, check := range d.byZone[lookalike.Zone(o.Domain)][o.Domain] {
		if check.home == o.Observer && slices.Contains(check.keys, key) && !slices.Contains(check.anchors, key) {
			check.due = earlier(check.due, d.options.Now())
			d.reorder(check)
			d.wake.Send()
		}
	}
}

// updateKeys looks up which of the record's keys the domain publishes, and records and returns them.
// A key that the domain gives no answer about keeps its state.
func (d *Directory) updateKeys(
	ctx context.Context, check *domainCheck, record *protocol.Issuer,
) (found []string, unreachable bool) {
	d.mu.Lock()
	before := check.anchors
	d.mu.Unlock()
	found, unreachable = d.publishedKeys(ctx, check.domain, record, before)
	lost := d.recordKeys(check, record, found, !unreachable)
	if len(lost) > 0 && check.home == d.own && d.options.Unanchored != nil {
		d.options.Unanchored(check.id, check.domain, lost)
	}
	return found, unreachable
}

// publishedKeys returns those of the record's keys that a domain publishes. If the domain does not
// answer, the keys that it published before still count.
func (d *Directory) publishedKeys(
	ctx context.Context, domain string, record *protocol.Issuer, before []string,
) (found []string, unreachable bool) {
	for i := range record.Keys {
		key := &record.Keys[i]
		if key.Algorithm != protocol.Ed25519 {
			continue
		}
		published, known := false, false
		if !unreachable {
			published, known = d.publishes(ctx, domain, key.Fingerprint)
			unreachable = !known // the next key would get no answer either
		}
		if published || !known && slices.Contains(before, key.Fingerprint) {
			found = append(found, key.Fingerprint)
		}
	}
	return found, unreachable
}

// recordKeys notes the keys that a domain publishes, and returns those of the issuer's working keys
// that have lost their anchors as a result.
func (d *Directory) recordKeys(
	check *domainCheck, record *protocol.Issuer, published []string, complete bool,
) (lost []string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.byIssuer[check.key()] != check {
		return nil // it was replaced in the meantime
	}
	before := d.options.Anchors.Of(check.id)
	d.options.Anchors.Published(check.id, check.home, check.domain, published, complete)
	check.anchors = published
	d.followKeys(check, d.options.Now())
	d.unsaved.Add(check.id)
	d.cache.Remove(check.id)

	after := d.options.Anchors.Of(check.id)
	for i := range record.Keys {
		key := &record.Keys[i]
		next := anchors.Signature{Key: key.Fingerprint, Logged: anchors.FromNowOn}
		wasAnchored := before.Anchor(check.domain, next).Anchored()
		if key.RevokedAt.IsZero() && wasAnchored && !after.Anchor(check.domain, next).Anchored() {
			lost = append(lost, key.Fingerprint)
		}
	}
	return lost
}

// publishes reports whether the domain publishes the key. known is false where the domain does not
// answer.
func (d *Directory) publishes(ctx context.Context, domain, fingerprint string) (published, known bool) {
	found, err := d.options.Keys.FindKey(ctx, domain, fingerprint)
	var verdict *protocol.Error
	switch {
	case err == nil:
		return found.Key.Expires.IsZero() || found.Key.Expires.After(d.options.Now()), true
	case errors.As(err, &verdict):
		return false, true
	}
	return false, false
}
