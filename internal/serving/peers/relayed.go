package peers

import (
	"context"
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/mod/sumdb/note"

	"mirnode/protocol"
	"mirnode/translog"
)

// relayedSpace is the state that holds the relayed logs, by domain.
const relayedSpace = "relayed-logs"

// RelayedLog is the current log of a node that is not a peer. It is fetched from the mirrors of peers,
// and from its own node ([Registry.NodeOf]) only if they have no news of it.
type RelayedLog struct {
	Origin protocol.Origin
	Key    ed25519.PublicKey
	Via    string // the domain of a named peer that mirrors the log
}

// relayed is a RelayedLog as the registry holds it.
type relayed struct {
	RelayedLog
	verifier    note.Verifier
	fingerprint string
	hash        [32]byte // of the origin
	node        located  // zero until NodeOf has found the node
}

// keptRelayed is a RelayedLog as State holds it.
type keptRelayed struct {
	Key string `json:"key"` // a verifier key: name+hash+key
	Via string `json:"via"`
}

// loadRelayed reads the relayed logs. It skips invalid ones, which peers will list again.
func (r *Registry) loadRelayed() error {
	r.relayed = make(map[string]relayed)
	if !r.Relays() {
		return nil
	}
	all, err := r.o.State.State(relayedSpace)
	if err != nil {
		return fmt.Errorf("peers: reading the relayed logs: %w", err)
	}
	for domain, value := range all {
		l, err := parseRelayed(value)
		if err != nil {
			r.o.Logger.Warn("a stored relayed log is ignored", "domain", domain, "error", err)
			continue
		}
		r.relayed[l.Origin.Domain] = l
	}
	return nil
}

func parseRelayed(value []byte) (l relayed, err error) {
	var k keptRelayed
	if err := json.Unmarshal(value, &k); err != nil {
		return l, err
	}
	name, key, err := translog.ParseVerifierKey(k.Key)
	if err != nil {
		return l, err
	}
	if l.Origin, err = protocol.ParseOrigin(name); err != nil {
		return l, err
	}
	l.Key, l.Via, l.fingerprint, l.hash = key, k.Via, protocol.Fingerprint(key), l.Origin.Hash()
	l.verifier, err = translog.NewVerifier(name, key)
	return l, err
}

// Relays reports whether the policy is [Transitive].
func (r *Registry) Relays() bool { return r.o.Admission == Transitive }

// Relay follows a log from now on, in place of any other log of its domain, and stores that. The caller
// has decided that the evidence for the key is sufficient. The error is that of State, or reports an
// invalid key.
func (r *Registry) Relay(ctx context.Context, log RelayedLog) error {
	value, err := json.Marshal(keptRelayed{translog.VerifierKey(log.Origin.String(), log.Key), log.Via})
	if err != nil {
		return err
	}
	l, err := parseRelayed(value)
	if err != nil {
		return err
	}
	return r.changeRelayed(ctx, log.Origin.Domain, value, func() { r.relayed[log.Origin.Domain] = l })
}

// EndRelay stops following the relayed log of a domain, if there is one. The error is that of State.
func (r *Registry) EndRelay(ctx context.Context, domain string) error {
	r.mu.Lock()
	_, exists := r.relayed[domain]
	r.mu.Unlock()
	if !exists {
		return nil
	}
	return r.changeRelayed(ctx, domain, nil, func() { delete(r.relayed, domain) })
}

func (r *Registry) changeRelayed(ctx context.Context, domain string, value []byte, change func()) error {
	if err := r.o.State.PutState(ctx, relayedSpace, domain, value); err != nil {
		return fmt.Errorf("peers: storing the relayed log of %s: %w", domain, err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	change()
	if r.o.Changed != nil {
		r.o.Changed()
	}
	return nil
}

// Relayed returns the relayed logs, sorted by domain.
func (r *Registry) Relayed() (list []RelayedLog) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for domain := range r.relayed {
		if l, ok := r.relayedLog(domain); ok {
			list = append(list, l.RelayedLog)
		}
	}
	slices.SortFunc(list, func(a, b RelayedLog) int { return strings.Compare(a.Origin.Domain, b.Origin.Domain) })
	return list
}

// RelayedOf returns the relayed log of a domain.
func (r *Registry) RelayedOf(domain string) (RelayedLog, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	l, ok := r.relayedLog(domain)
	return l.RelayedLog, ok
}

// relayedLog implements RelayedOf. A log is not relayed once its domain is blocked or named, or its key
// is revoked. The caller holds mu.
func (r *Registry) relayedLog(domain string) (relayed, bool) {
	l, ok := r.relayed[domain]
	if !ok || r.blocked(domain) || r.policy(domain) == nil || r.o.Revoked != nil && r.o.Revoked(domain, l.fingerprint) {
		return relayed{}, false
	}
	return l, true
}

// relayedOrigin is relayedLog for the name of a log. The caller holds mu.
func (r *Registry) relayedOrigin(name string) (relayed, bool) {
	domain, _, _ := strings.Cut(name, "/")
	l, ok := r.relayedLog(domain)
	return l, ok && l.Origin.String() == name
}

// RoomToRelay returns why there is no room for the log of one more domain, or nil. Relayed logs share
// the bounds of peers. Strangers get only half of the places, so that they cannot crowd out the nodes
// to which a chain of named peers leads.
func (r *Registry) RoomToRelay(domain string, stranger bool) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if _, exists := r.relayed[domain]; exists {
		return nil
	}
	total, below, registrable := len(r.admitted), 0, RegistrableDomain(domain)
	for other := range r.relayed {
		if _, ok := r.relayedLog(other); !ok {
			continue
		}
		if total++; RegistrableDomain(other) == registrable {
			below++
		}
	}
	switch {
	case total >= r.o.Max:
		return refuse("this node follows as many nodes as peers.max allows (%d)", r.o.Max)
	case stranger && total >= r.o.Max/2:
		return refuse("no chain of named peers leads to its node, and half of the %d places of peers.max are taken",
			r.o.Max)
	case stranger && below >= r.o.PerRegistrableDomain:
		return refuse("this node already follows %d nodes below %s", below, registrable)
	}
	return nil
}
