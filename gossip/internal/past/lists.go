package past

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"mirnode/internal/base/contain"
	"mirnode/internal/format/loglist"
	"mirnode/internal/serving/peers"
	"mirnode/protocol"
	"mirnode/translog"
)

// listsAtOnce bounds the lists that are read in parallel.
const listsAtOnce = 8

// copyOf is a log as one node lists it.
type copyOf struct {
	loglist.Log
	holder peers.Peer // only its Domain is set if it is this node
}

// readLists updates the peers' lists. A peer that does not answer keeps its last list.
func (k *Keeper) readLists(ctx context.Context, admitted []peers.Peer) {
	maps.DeleteFunc(k.lists, func(domain string, _ loglist.List) bool {
		_, stays := k.o.Registry.Peer(domain)
		return !stays
	})
	var mu sync.Mutex
	var group errgroup.Group
	group.SetLimit(listsAtOnce)
	for _, p := range admitted {
		if !p.Configured && p.Origin.Epoch == 1 {
			continue // it can vouch for nobody, and has no past
		}
		group.Go(func() error {
			list, err := contain.Value(k.o.Logger, func() (loglist.List, error) { return k.readList(ctx, p) })
			if err != nil {
				k.o.Logger.Debug("a peer's log list cannot be read", "peer", p.Domain, "error", err)
				return nil
			}
			mu.Lock()
			defer mu.Unlock()
			k.lists[p.Domain] = list
			return nil
		})
	}
	_ = group.Wait() // no function returns an error
}

// readList returns the logs for which a peer's word counts: all that it lists if it is named, and
// otherwise only its own.
func (k *Keeper) readList(ctx context.Context, p peers.Peer) (loglist.List, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	signed, err := k.o.Client.Get(ctx, p, loglist.Path, loglist.MaxBytes)
	if err != nil {
		return loglist.List{}, err
	}
	list, err := loglist.OpenList(signed, p.Origin, p.LogKey)
	if err != nil && !namesLaterLog(signed, p.Origin) {
		k.o.Registry.Complain(p.Domain, fmt.Errorf("its answer to GET %s is refused: %w", loglist.Path, err))
	}
	logs := slices.DeleteFunc(list.Logs, func(l loglist.Log) bool {
		return l.Checkpoint.Size == 0 || !p.Configured && l.Origin.Domain != p.Domain
	})
	list.Logs = slices.Clone(logs)
	return list, err
}

// namesLaterLog reports whether a list is signed under a later log of a node than the known one. That
// is no fault: the node's new descriptor has not arrived yet.
func namesLaterLog(signed []byte, known protocol.Origin) bool {
	_, signature, _ := bytes.Cut(signed, []byte("\n\n— "))
	name, _, _ := bytes.Cut(signature, []byte(" "))
	origin, err := protocol.ParseOrigin(string(name))
	return err == nil && origin.Domain == known.Domain && origin.Epoch > known.Epoch
}

// copies returns who lists which log, by the log's domain and origin.
func (k *Keeper) copies(ctx context.Context, admitted []peers.Peer) map[string]map[protocol.Origin][]copyOf {
	all := make(map[string]map[protocol.Origin][]copyOf)
	add := func(logs []loglist.Log, holder peers.Peer) {
		for _, l := range logs {
			if all[l.Origin.Domain] == nil {
				all[l.Origin.Domain] = make(map[protocol.Origin][]copyOf)
			}
			all[l.Origin.Domain][l.Origin] = append(all[l.Origin.Domain][l.Origin], copyOf{l, holder})
		}
	}
	own, _, err := k.held(ctx)
	if err != nil {
		k.o.Logger.Warn("this node's log list cannot be made", "error", err)
	}
	add(own, peers.Peer{Domain: k.o.Origin.Domain})
	for _, p := range admitted {
		add(k.lists[p.Domain].Logs, p)
	}
	return all
}

// isOwn reports whether a copy is this node's.
func (k *Keeper) isOwn(c copyOf) bool { return c.holder.Domain == k.o.Origin.Domain }

// includes reports whether a checkpoint is part of the history that a copy has.
func (k *Keeper) includes(ctx context.Context, c copyOf, checkpoint translog.Checkpoint) bool {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	var tiles translog.TileReader = loglist.Tiles{
		Origin: c.Origin,
		Get: func(ctx context.Context, path string) ([]byte, error) {
			return k.o.Client.Get(ctx, c.holder, path, translog.TileWidth*translog.HashSize)
		},
	}
	if k.isOwn(c) {
		tiles = k.o.Store.Tiles(c.Checkpoint.Origin)
	}
	included, err := c.Includes(ctx, tiles, checkpoint)
	if err != nil {
		k.o.Logger.Debug("two checkpoints cannot be compared", "origin", c.Checkpoint.Origin, "peer",
			c.holder.Domain, "error", err)
	}
	return included
}
