package mirror

import (
	"context"
	"errors"

	"mirnode/protocol"
	"mirnode/store"
)

// effects are what processed records cause, beyond being held.
type effects struct {
	keys      map[[3]string]bool // observer, domain and fingerprint of observed keys
	erasures  []*protocol.Erasure
	erased    []store.Outcome   // claims that arrived after their erasure notice
	noticed   []*protocol.Claim // held claims for which a notice was waiting
	unblocked map[string]bool   // what quarantined records wait for, and need not any more
}

// unblock adds what quarantined records may wait for.
func (e *effects) unblock(wants []string) {
	if e.unblocked == nil {
		e.unblocked = make(map[string]bool, len(wants))
	}
	for _, w := range wants {
		e.unblocked[w] = true
	}
}

// observed adds a key that an observer has seen.
func (e *effects) observed(observer, domain, fingerprint string) {
	if e.keys == nil {
		e.keys = make(map[[3]string]bool)
	}
	e.keys[[3]string{observer, domain, fingerprint}] = true
}

// note adds the effects of outcomes that have been stored.
func (e *effects) note(outcomes []store.Outcome, m *Mirror) {
	for i := range outcomes {
		o := &outcomes[i]
		if _, isClaim := o.Record.(*protocol.Claim); isClaim && o.State == store.Erased {
			e.erased = append(e.erased, *o)
		}
		if o.State != store.Held {
			continue
		}
		if names := awaitedAs(o.Record); names != nil {
			e.unblock(names)
		}
		switch r := o.Record.(type) {
		case *protocol.Claim:
			if m.requests != nil {
				m.requests.Stored(r)
			}
			if _, waits := m.notices.of(r); waits {
				e.noticed = append(e.noticed, r)
			}
		case *protocol.Observation:
			e.observed(r.Observer, r.Domain, r.Key.Fingerprint)
		case *protocol.Confirmation: // records under the keys that it only numbers are left to Retry
			for k := range r.Keys {
				e.observed(r.Log.Domain, r.Keys[k].Domain, r.Keys[k].Key.Fingerprint)
			}
		case *protocol.Erasure:
			e.erasures = append(e.erasures, r)
		}
	}
}

// carryOut applies erasure notices, and verifies quarantined records again whose keys were observed
// or that waited for a record. Retry does what a crash or the end of ctx leaves undone. The caller
// holds no home's lock.
func (m *Mirror) carryOut(ctx context.Context, e effects) {
	for _, notice := range e.erasures {
		m.warn("an erasure notice could not be applied", notice.Node, m.honour(ctx, notice, m.now()))
	}
	m.applyWaiting(ctx, e.noticed)
	for _, o := range e.erased {
		hash := o.Record.RecordHash()
		m.warn("an erasure could not be stored", "", m.erase(ctx, hash, o.Reason))
	}
	for want := range e.unblocked {
		m.warn("waiting records could not be verified", want, m.retryBlocked(ctx, want))
	}
	quorum := m.newQuorum()
	for key := range e.keys {
		if quorum.electorate().Has(key[0]) { // else no quorum has changed
			m.warn("quarantined records could not be verified", key[1], m.releaseKey(ctx, quorum, key[1], key[2]))
		}
	}
}

// warn logs an error that no caller handles.
func (m *Mirror) warn(what, domain string, err error) {
	if err != nil && !errors.Is(err, context.Canceled) {
		m.log.Warn(what, "domain", domain, "error", err)
	}
}

// applyErasures stores the erasure notices among the outcomes, which a crash after processing must
// not lose. Claims that such a notice names become erased.
func (m *Mirror) applyErasures(ctx context.Context, outcomes []store.Outcome) error {
	for i := range outcomes {
		o := &outcomes[i]
		if o.State != store.Held {
			continue
		}
		switch r := o.Record.(type) {
		case *protocol.Claim:
			index := o.Index
			*o = m.accepted(r, o.Provenance)
			o.Index = index
		case *protocol.Erasure:
			if err := m.honour(ctx, r, m.now()); err != nil {
				return storeFailure("storing an erasure notice", err)
			}
		}
	}
	return nil
}
