package past

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"mirnode/internal/serving/peers"
	"mirnode/protocol"
)

// strangersFor is how long a survey keeps looking up the keys of strangers, whose domains may never answer.
const strangersFor = 20 * time.Second

// Coverage tells a Keeper about the logs of nodes that are not peers. [*coverage.Tracker] implements it.
type Coverage interface {
	// Counts reports whether a chain of named peers leads to the domain's node.
	Counts(domain string) bool
}

// Follows notes the logs that a named peer follows. If they have changed, a survey is due at once.
// The current logs of this node's own peers do not count, because it follows those anyway. Otherwise
// each peer's report of one new node would have this node read the lists of all peers again.
func (k *Keeper) Follows(peer string, origins []string) {
	direct := map[string]bool{k.o.Origin.String(): true}
	for _, p := range k.o.Registry.Admitted() {
		direct[p.Origin.String()] = true
	}
	isDirect := func(origin string) bool { return direct[origin] }
	others := slices.DeleteFunc(slices.Clone(origins), isDirect)
	k.mu.Lock()
	defer k.mu.Unlock()
	if before := slices.DeleteFunc(k.follows[peer], isDirect); !slices.Equal(before, others) {
		k.news.Store(true)
	}
	k.follows[peer] = others
}

// considerRelayed decides about the logs of a node that is not a peer, under the transitive policy. It
// follows the newest log whose key is proven, and treats the others as ended.
func (r *round) considerRelayed(ctx context.Context, domain string, logs map[protocol.Origin][]copyOf) {
	stranger := !r.o.Coverage.Counts(domain)
	needed := slices.ContainsFunc(inOrder(logs), r.lacksInherited)
	if err := r.o.Registry.RoomToRelay(domain, stranger); err != nil && !needed && !r.holdsAny(logs) {
		for origin, copies := range logs {
			r.report(origin, copies, !stranger, fmt.Sprintf("There is no room for it: %v.", err))
		}
		return
	}
	if stranger && !needed && time.Since(r.began) > strangersFor {
		r.keepFindings(domain)
		return
	}
	current, running := r.chooseRelayed(ctx, domain, logs)
	if running && r.o.Registry.RoomToRelay(domain, stranger) != nil {
		running = false
	}
	if err := r.relay(ctx, domain, current, running); err != nil {
		r.o.Logger.Warn("the relayed log of a node cannot be changed", "domain", domain, "error", err)
		return
	}
	for _, origin := range inOrder(logs) {
		switch {
		case !running || origin.Epoch < current.Origin.Epoch:
			r.considerEnded(ctx, peers.Peer{Domain: domain}, logs[origin], true)
		case origin != current.Origin:
			r.report(origin, logs[origin], true, "Its key cannot be confirmed at its domain.")
		}
	}
}

// holdsAny reports whether this node holds one of the logs.
func (r *round) holdsAny(logs map[protocol.Origin][]copyOf) bool {
	for _, copies := range logs {
		if slices.ContainsFunc(copies, r.isOwn) {
			return true
		}
	}
	return false
}

// keepFindings repeats what the last survey has found about a domain's logs.
func (r *round) keepFindings(domain string) {
	for _, m := range r.Missing() {
		if strings.HasPrefix(m.Origin, domain+"/") {
			r.missing[m.Origin] = m
		}
	}
}

// relay stores the decision about a domain's current log, if it has changed.
func (r *round) relay(ctx context.Context, domain string, current peers.RelayedLog, running bool) error {
	before, relayed := r.o.Registry.RelayedOf(domain)
	switch {
	case !running:
		return r.o.Registry.EndRelay(ctx, domain)
	case relayed && before.Origin == current.Origin && before.Via == current.Via:
		return nil
	}
	r.o.Logger.Info("following a log through a peer", "origin", current.Origin.String(), "peer", current.Via)
	return r.o.Registry.Relay(ctx, current)
}

// chooseRelayed returns the log of a domain that is to be followed: the newest one that a named peer
// lists as running, under a proven key.
func (r *round) chooseRelayed(
	ctx context.Context, domain string, logs map[protocol.Origin][]copyOf,
) (peers.RelayedLog, bool) {
	before, relayed := r.o.Registry.RelayedOf(domain)
	for _, origin := range slices.Backward(inOrder(logs)) {
		if origin.Epoch < before.Origin.Epoch {
			break
		}
		key, agreed := r.keyOf(logs[origin])
		for _, c := range preferring(logs[origin], before.Via) {
			trusted := r.observers.Has(c.holder.Domain)
			if r.isOwn(c) || !trusted || c.Closed || agreed && !c.Key.Equal(key) || !r.proven(ctx, c, agreed) {
				continue
			}
			if _, held := r.o.Store.LogStatus(origin.String()); !held && relayed && origin != before.Origin &&
				!r.allow(domain) {
				return before, true
			}
			return peers.RelayedLog{Origin: origin, Key: c.Key, Via: c.holder.Domain}, true
		}
	}
	// A peer that has not answered since this node started may be the one that mirrors the log.
	unread := slices.ContainsFunc(r.named, func(peer string) bool { _, read := r.lists[peer]; return !read })
	unread = unread || r.o.Registry.Closed(before.Via) // the list of a new owner does not count
	listed := slices.ContainsFunc(logs[before.Origin], func(c copyOf) bool { return !r.isOwn(c) })
	return before, relayed && unread && !listed
}

// preferring returns the copies with that of one holder first.
func preferring(copies []copyOf, holder string) []copyOf {
	copies = slices.Clone(copies)
	if i := slices.IndexFunc(copies, func(c copyOf) bool { return c.holder.Domain == holder }); i > 0 {
		copies[0], copies[i] = copies[i], copies[0]
	}
	return copies
}

// proven reports whether the key of a copy may extend its log. Its domain must publish it. If the domain
// does not answer, it is enough that this node or a quorum already holds the log under that key.
func (r *round) proven(ctx context.Context, c copyOf, agreed bool) bool {
	err := r.lookUp(ctx, c)
	_, refused := errors.AsType[*protocol.Error](err)
	return err == nil || agreed && !refused
}

// relaying reports whether this node follows a log through its peers, and its node has not closed. Two nodes
// that relay a log would otherwise keep it open for each other for ever.
func (k *Keeper) relaying(domain string) bool {
	_, relayed := k.o.Registry.RelayedOf(domain)
	return relayed && !k.o.Registry.Closed(domain)
}

// relayedKey returns the key of a domain's relayed log, or nil.
func (k *Keeper) relayedKey(domain string) ed25519.PublicKey {
	l, _ := k.o.Registry.RelayedOf(domain)
	return l.Key
}
