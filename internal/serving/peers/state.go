package peers

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"mirnode/protocol"
)

// kept is an entry as State holds it.
type kept struct {
	Descriptor  string      `json:"descriptor,omitempty"` // the signed document
	Previous    string      `json:"previous,omitempty"`   // hex
	Logs        []keptLog   `json:"logs,omitempty"`
	Raises      []time.Time `json:"raises,omitempty"` // when its newest logs began
	Seed        bool        `json:"seed,omitempty"`   // named by address
	Addresses   []string    `json:"addresses,omitempty"`
	Blocked     bool        `json:"blocked,omitempty"`
	LastContact time.Time   `json:"lastContact,omitzero"`
	Failures    int         `json:"failures,omitempty"`
	Until       time.Time   `json:"until,omitzero"`
	LastError   string      `json:"lastError,omitempty"`
	Complaint   string      `json:"complaint,omitempty"`
	Complained  time.Time   `json:"complained,omitzero"`
	In          int64       `json:"in,omitempty"`
	Out         int64       `json:"out,omitempty"`
}

type keptLog struct {
	Origin string `json:"origin"`
	Key    string `json:"key"`
}

// load reads all entries. It skips invalid ones, whose descriptors will be found again.
func (r *Registry) load() error {
	all, err := r.o.State.State(stateSpace)
	if err != nil {
		return fmt.Errorf("peers: reading the stored peers: %w", err)
	}
	for domain, value := range all {
		e, err := r.restore(domain, value)
		if err != nil {
			r.o.Logger.Warn("a stored peer is ignored", "peer", domain, "error", err)
			continue
		}
		r.entries[domain] = e
		if e.descriptor != nil {
			r.sources[domain] = &source{name: domain, domain: domain}
		}
	}
	return nil
}

func (r *Registry) restore(domain string, value []byte) (*entry, error) {
	var k kept
	if err := json.Unmarshal(value, &k); err != nil {
		return nil, err
	}
	e := &entry{domain: domain, blocked: k.Blocked, addresses: k.Addresses}
	e.health = health{
		lastContact: k.LastContact, keptContact: k.LastContact, failures: k.Failures, until: k.Until,
		lastError: k.LastError, in: k.In, out: k.Out, complaint: k.Complaint, complained: k.Complained,
	}
	if k.Descriptor == "" {
		return e, nil
	}
	d, err := protocol.ParseDescriptor([]byte(k.Descriptor))
	switch {
	case err != nil:
		return nil, err
	case d.Domain != domain || d.Network() != r.o.Network:
		return nil, errors.New("the descriptor belongs to another domain or network")
	}
	e.descriptor, e.raises = d, k.Raises[:min(len(k.Raises), MaxRaises)]
	if n, err := hex.Decode(e.previous[:], []byte(k.Previous)); err != nil || n != len(e.previous) {
		e.previous = [32]byte{}
	}
	for _, l := range k.Logs[:min(len(k.Logs), MaxEpochs)] {
		origin, err := protocol.ParseOrigin(l.Origin)
		if err != nil {
			return nil, err
		}
		key, err := protocol.ParsePublicKey(l.Key)
		if err != nil {
			return nil, err
		}
		e.logs = append(e.logs, logKey{origin, key})
	}
	return e, nil
}

// keep encodes an entry for State. It returns nil if nothing need be stored. The caller holds mu.
func (e *entry) keep() ([]byte, error) {
	if e.descriptor == nil && !e.blocked {
		return nil, nil
	}
	h := &e.health
	k := kept{
		Blocked: e.blocked, LastContact: h.lastContact, Failures: h.failures, Until: h.until, LastError: h.lastError,
		In: h.in, Out: h.out,
		Complaint: h.complaint, Complained: h.complained,
	}
	if e.descriptor != nil {
		k.Descriptor = string(e.descriptor.Raw())
		k.Raises = e.raises
		k.Addresses = e.addresses
		k.Previous = hex.EncodeToString(e.previous[:])
		for _, l := range e.logs {
			k.Logs = append(k.Logs, keptLog{l.origin.String(), protocol.EncodePublicKey(l.key)})
		}
	}
	h.keptContact = h.lastContact
	return json.Marshal(k)
}

// save stores one entry.
func (r *Registry) save(ctx context.Context, domain string) error {
	r.mu.Lock()
	e := r.entries[domain]
	if e == nil {
		r.mu.Unlock()
		return nil
	}
	value, err := e.keep()
	e.dirty = false
	r.mu.Unlock()
	if err != nil {
		return err
	}
	if err := r.o.State.PutState(ctx, stateSpace, domain, value); err != nil {
		r.mu.Lock()
		e.dirty = true
		r.mu.Unlock()
		return fmt.Errorf("peers: storing the peer %s: %w", domain, err)
	}
	return nil
}

// Flush stores the entries that have changed. It is called periodically, and before the store
// closes.
func (r *Registry) Flush(ctx context.Context) error {
	if err := r.silences.Save(ctx); err != nil {
		return err
	}
	r.mu.Lock()
	var domains []string
	for domain, e := range r.entries {
		if e.dirty {
			domains = append(domains, domain)
		}
	}
	r.mu.Unlock()
	for _, domain := range domains {
		if err := r.save(ctx, domain); err != nil {
			return err
		}
	}
	return nil
}
