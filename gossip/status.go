package gossip

import (
	"cmp"
	"context"
	"time"

	"golang.org/x/mod/sumdb/note"

	"mirnode/gossip/planner"
	"mirnode/internal/serving/peers"
	"mirnode/protocol"
	"mirnode/translog"
)

// statusTimeout bounds the wait for the planner's goroutine.
const statusTimeout = time.Second

// view is what the planner's goroutine knows of one peer and its log.
type view struct {
	peer   planner.PeerStatus
	origin planner.OriginStatus
}

// Peers returns the status of each peer: who it is, the contact with it, and how far its log is
// mirrored.
func (f *Federation) Peers() []peers.Status {
	list := f.registry.Status()
	views := f.views(list)
	cosigned, missing := f.cosigned(), f.missingByPeer()
	var there map[string]bool
	if c := f.channel.Load(); c != nil {
		there = c.members()
	}
	now := f.o.Now()
	for i := range list {
		s := &list[i]
		v := views[s.Domain]
		if s.Admitted && v.peer.Until.After(s.NextTry) && v.peer.Until.After(now) {
			s.NextTry = v.peer.Until.UTC().Truncate(time.Millisecond)
		}
		f.logStatus(s, v, now)
		s.MissingLogs = missing[s.Domain]
		s.Software = f.client.Software(s.Domain)
		s.CosignedUpTo, s.CosignedAt = cosigned[s.Domain].size, cosigned[s.Domain].at
		switch {
		case f.o.Hints.Listen == "":
			s.Hints = "off"
		case there[s.Domain]:
			s.Hints = "member"
		default:
			s.Hints = "not a member"
		}
	}
	return list
}

// logStatus sets what concerns the peer's current log.
func (f *Federation) logStatus(s *peers.Status, v view, now time.Time) {
	if s.Origin == "" {
		return
	}
	h, _ := f.o.Store.LogStatus(s.Origin)
	s.MirroredSize, s.Processed = h.Size, h.Processed
	// sizes in hints do not count: they are not proven
	s.CheckpointSize = max(h.Size, h.Checkpoint.Size, v.origin.Verified)
	s.LagEntries = s.CheckpointSize - h.Size
	s.Quarantined, s.Missing = int(h.Quarantined), int(h.Missing)
	s.Refused = h.Refused + h.GivenUp
	s.LagSeconds = max(0, now.Sub(cmp.Or(f.coverage.CurrentAsOf(s.Origin), f.started)).Seconds())
	if h.Frozen {
		s.Frozen = h.FrozenWhy
		s.State = "frozen: " + h.FrozenWhy
	}
}

// views asks the planner's goroutine. The result is empty if it does not answer in time.
func (f *Federation) views(list []peers.Status) map[string]view {
	if !f.running.Load() {
		return nil
	}
	answer := make(chan map[string]view, 1)
	ctx, cancel := context.WithTimeout(context.Background(), statusTimeout)
	defer cancel()
	f.do(ctx, func(d *driver) {
		views := make(map[string]view, len(list))
		for _, s := range list {
			v := view{}
			v.peer, _ = d.planner.Peer(planner.PeerID(s.Domain))
			if o, err := protocol.ParseOrigin(s.Origin); err == nil {
				id := planner.OriginID(o.Hash())
				v.origin, _ = d.planner.Origin(id)
			}
			views[s.Domain] = v
		}
		answer <- views
	})
	select {
	case views := <-answer:
		return views
	case <-ctx.Done():
	case <-f.stopped:
	}
	return nil
}

// cosignature is the newest checkpoint of the local log that a peer cosigned.
type cosignature struct {
	size uint64
	at   time.Time
}

// cosigned reads the cosignatures of the newest cosigned checkpoint, by domain.
func (f *Federation) cosigned() map[string]cosignature {
	h, ok := f.o.Store.LogStatus(f.o.Origin.String())
	if !ok || len(h.Cosigned.Note) == 0 {
		return nil
	}
	out := make(map[string]cosignature)
	c := translog.Checkpoint{Note: h.Cosigned.Note}
	for _, p := range f.registry.Admitted() {
		v, err := translog.NewCosignatureVerifier(p.Origin.String(), p.LogKey)
		if err != nil {
			continue
		}
		for _, s := range c.Cosigners([]note.Verifier{v}) {
			out[p.Domain] = cosignature{h.Cosigned.Size, s.Time}
		}
	}
	return out
}
