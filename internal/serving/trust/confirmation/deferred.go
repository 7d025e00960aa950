package confirmation

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"mirnode/protocol"
	"mirnode/store"
)

const (
	// space is the state that has the deferred records, each under its [nameOf].
	space = "deferred"
	// maxDeferred bounds the records that wait for a round. Further ones are logged at once.
	maxDeferred = 20_000
)

// deferred has the signed observations and sightings that wait for the next round. It is safe for
// concurrent use.
type deferred struct {
	store *store.Store

	mu       sync.Mutex                               // also held while the state is written
	byDomain map[string]map[string]protocol.Statement // owned by mu; then by name
	count    int                                      // owned by mu
}

// nameOf returns the domain of a record, and the name under which a later record replaces it.
func nameOf(s protocol.Statement) (domain, name string) {
	switch s := s.(type) {
	case *protocol.Observation:
		return s.Domain, fmt.Sprintf("%s %s %s", s.Kind(), s.Domain, s.Key.Fingerprint)
	case *protocol.DomainSighting:
		return s.Domain, fmt.Sprintf("%s %s %s", s.Kind(), s.Domain, s.IssuerID)
	}
	return "", ""
}

func loadDeferred(s *store.Store) (*deferred, error) {
	saved, err := s.State(space)
	if err != nil {
		return nil, fmt.Errorf("reading the deferred observations: %w", err)
	}
	d := &deferred{store: s, byDomain: make(map[string]map[string]protocol.Statement)}
	for name, document := range saved {
		kind, _, _ := strings.Cut(name, " ")
		record, _ := protocol.ParseRecord(protocol.Kind(kind), document) // the next look-up replaces a damaged one
		if statement, ok := record.(protocol.Statement); ok {
			d.set(statement)
		}
	}
	return d, nil
}

// set puts a record into memory. The caller holds mu.
func (d *deferred) set(s protocol.Statement) {
	domain, name := nameOf(s)
	if d.byDomain[domain] == nil {
		d.byDomain[domain] = make(map[string]protocol.Statement)
	}
	if d.byDomain[domain][name] == nil {
		d.count++
	}
	d.byDomain[domain][name] = s
}

// add saves a record. The error is the store's, and wraps store.ErrFull if too many are waiting.
func (d *deferred) add(ctx context.Context, s protocol.Statement) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	domain, name := nameOf(s)
	if d.count >= maxDeferred && d.byDomain[domain][name] == nil {
		return store.ErrFull
	}
	if err := d.store.PutState(ctx, space, name, s.Raw()); err != nil {
		return fmt.Errorf("deferring a record: %w", err)
	}
	d.set(s)
	return nil
}

// remove forgets records, except for those that have been replaced meanwhile.
func (d *deferred) remove(ctx context.Context, records []protocol.Statement) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	var removals []store.StateValue
	for _, s := range records {
		domain, name := nameOf(s)
		if d.byDomain[domain][name] != s {
			continue
		}
		removals = append(removals, store.StateValue{Space: space, Key: name})
		d.count--
		delete(d.byDomain[domain], name)
		if len(d.byDomain[domain]) == 0 {
			delete(d.byDomain, domain)
		}
	}
	for part := range slices.Chunk(removals, store.MaxBatch) {
		if err := d.store.PutStates(ctx, part); err != nil {
			return fmt.Errorf("removing the deferred records: %w", err)
		}
	}
	return nil
}

// all returns the records, sorted by domain.
func (d *deferred) all() (records []protocol.Statement) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, domain := range slices.Sorted(maps.Keys(d.byDomain)) {
		records = slices.AppendSeq(records, maps.Values(d.byDomain[domain]))
	}
	return records
}

// observations returns those of a domain's keys.
func (d *deferred) observations(domain string) (found []*protocol.Observation) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, s := range d.byDomain[domain] {
		if o, ok := s.(*protocol.Observation); ok {
			found = append(found, o)
		}
	}
	return found
}
