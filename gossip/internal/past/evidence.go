package past

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"slices"

	"mirnode/internal/serving/trust/quorum"
	"mirnode/protocol"
)

const (
	// maxSuccessions bounds the keys that are followed from a node's current key back to an earlier one.
	maxSuccessions = 256
	// successionsOfKey bounds the records that are read for each of them.
	successionsOfKey = 16
)

// end returns the longest copy of a log for which there is enough evidence. The key is the one that
// this node holds the log under, or else the one that a quorum vouches for, or else the one that the
// log's own node names. Under that key a copy counts in these cases:
//
//   - It is this node's own.
//   - A quorum holds the same history, up to that size or further.
//   - The log's own node lists it, and the key is known to have been that node's.
//   - The log belongs to this node or a peer, whose domain still publishes the key.
func (k *Keeper) end(ctx context.Context, copies []copyOf, ofPeer bool) (end copyOf, ok bool) {
	copies = slices.Clone(copies)
	slices.SortStableFunc(copies, func(a, b copyOf) int { return cmp.Compare(b.Checkpoint.Size, a.Checkpoint.Size) })
	key, known := k.keyOf(copies)
	copies = slices.DeleteFunc(copies, func(c copyOf) bool { return key != nil && !c.Key.Equal(key) })
	for _, c := range copies {
		byOwner := c.holder.Domain == c.Origin.Domain
		if k.isOwn(c) || byOwner && (known || k.succeeded(ctx, c)) || k.vouched(ctx, c, copies) ||
			ofPeer && k.lookUp(ctx, c) == nil {
			return c, true
		}
	}
	return copyOf{}, false
}

// keyOf returns the key of a log, or nil if no copy has precedence. known is false if only the log's
// own node says so.
func (k *Keeper) keyOf(copies []copyOf) (key ed25519.PublicKey, known bool) {
	if i := slices.IndexFunc(copies, k.isOwn); i >= 0 {
		return copies[i].Key, true
	}
	if key := k.quorumKey(copies); key != nil {
		return key, true
	}
	for _, c := range copies {
		if c.holder.Domain == c.Origin.Domain {
			return c.Key, false
		}
	}
	return nil, false
}

// quorumKey returns the key that the most trusted nodes hold a log under, or nil if they are no quorum.
func (k *Keeper) quorumKey(copies []copyOf) (key ed25519.PublicKey) {
	most := k.observers.Size() - 1
	for _, c := range copies {
		if key.Equal(c.Key) {
			continue
		}
		if n := k.votes(copies, func(other copyOf) bool { return other.Key.Equal(c.Key) }); n > most {
			key, most = c.Key, n
		}
	}
	return key
}

// vouched reports whether a quorum holds the history of a copy.
func (k *Keeper) vouched(ctx context.Context, c copyOf, copies []copyOf) bool {
	longEnough := func(other copyOf) bool { return other.Key.Equal(c.Key) && other.Checkpoint.Size >= c.Checkpoint.Size }
	return k.votes(copies, longEnough) >= k.observers.Size() && // this costs no requests
		k.votes(copies, func(other copyOf) bool {
			return longEnough(other) && k.includes(ctx, other, c.Checkpoint)
		}) >= k.observers.Size()
}

// electorate returns the nodes whose copies count towards a quorum. A mirror observes no keys, but its own copy
// of a log counts like a node's.
func (k *Keeper) electorate() *quorum.Electorate {
	named := k.o.Roll.Electorate().Present().Observers()
	return quorum.New(k.o.Quorum, quorum.ByRegistrableDomain, append([]string{k.o.Origin.Domain}, named...)...)
}

// votes counts the observers whose copy agrees, with one vote for each owner.
func (k *Keeper) votes(copies []copyOf, agrees func(copyOf) bool) int {
	return len(quorum.Voters(k.observers, copies, func(c copyOf) string { return c.holder.Domain }, agrees))
}

// succeeded reports whether the key of a copy is its holder's current key, or handed over to that
// key, directly or in several steps, with a record that both keys signed.
func (k *Keeper) succeeded(ctx context.Context, c copyOf) bool {
	wanted := protocol.Fingerprint(c.Key)
	keys := []string{protocol.Fingerprint(c.holder.LogKey)}
	for i := 0; i < min(len(keys), maxSuccessions) && !slices.Contains(keys, wanted); i++ {
		records, err := k.o.Store.Declarations(ctx, protocol.KindKeySuccession, keys[i], 0, successionsOfKey)
		if err != nil {
			k.o.Logger.Warn("key successions cannot be read", "domain", c.Origin.Domain, "error", err)
		}
		for _, record := range records {
			s, ok := record.Declaration.(*protocol.KeySuccession)
			if ok && s.Domain == c.Origin.Domain && s.Fingerprint == keys[i] &&
				!slices.Contains(keys, s.PreviousFingerprint) {
				keys = append(keys, s.PreviousFingerprint)
			}
		}
	}
	return slices.Contains(keys, wanted)
}

// lookUp returns nil if the log's domain publishes the key of a copy. The error is a *protocol.Error
// if the domain answers that it does not, or if the key was revoked.
func (k *Keeper) lookUp(ctx context.Context, c copyOf) error {
	fingerprint := protocol.Fingerprint(c.Key)
	if k.o.Revoked != nil && k.o.Revoked(c.Origin.Domain, fingerprint) {
		return &protocol.Error{Code: protocol.KeyExpired, Message: "the key was revoked"}
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	_, err := k.o.Keys.FindKey(ctx, c.Origin.Domain, fingerprint)
	return err
}

// withdrawn reports whether the log's domain answers that it does not publish the key of a copy.
func (k *Keeper) withdrawn(ctx context.Context, c copyOf) bool {
	_, refused := errors.AsType[*protocol.Error](k.lookUp(ctx, c))
	return refused
}

// gone reports whether a node that is not a peer has stopped for good: the nodes that hold its newest
// log no longer have it as a peer, or its domain no longer publishes that log's key. Logs without a
// quorum count only if there is no other, so that one peer cannot hide a node behind an invented log.
func (k *Keeper) gone(ctx context.Context, logs map[protocol.Origin][]copyOf) bool {
	origins := inOrder(logs)
	newest := logs[origins[len(origins)-1]]
	for _, origin := range origins {
		if key := k.quorumKey(logs[origin]); key != nil {
			newest = slices.DeleteFunc(slices.Clone(logs[origin]), func(c copyOf) bool { return !c.Key.Equal(key) })
		}
	}
	all := k.votes(newest, func(copyOf) bool { return true })
	closed := k.votes(newest, func(c copyOf) bool { return c.Closed })
	if closed >= min(k.observers.Size(), all) {
		return true
	}
	// Without a quorum, a look-up could not lead to the log, and one peer could cause any number of them.
	return all >= k.observers.Size() && k.withdrawn(ctx, newest[0])
}

// inOrder returns the origins of one node's logs, the earliest first.
func inOrder(logs map[protocol.Origin][]copyOf) []protocol.Origin {
	origins := make([]protocol.Origin, 0, len(logs))
	for origin := range logs {
		origins = append(origins, origin)
	}
	slices.SortFunc(origins, func(a, b protocol.Origin) int { return cmp.Compare(a.Epoch, b.Epoch) })
	return origins
}
