package gossip

import (
	"context"
	"encoding/json"
	"math/rand/v2"
	"slices"
	"time"

	"mirnode/gossip/planner"
	"mirnode/internal/serving/peers"
	"mirnode/store"
)

const (
	// taskBuffer is how many results of actions the planner's goroutine queues before their workers
	// wait.
	taskBuffer = 64
	// logListsAtOnce bounds the logs that are read from the store at once.
	logListsAtOnce = 256
	// plannerSpace is the state that holds the planner's backoff, under plannerKey.
	plannerSpace, plannerKey = "gossip", "backoff"
	// exportEvery is how often it is stored.
	exportEvery = 30 * time.Second
)

// driver drives the planner. One goroutine owns it.
type driver struct {
	f       *Federation
	planner *planner.Planner
	version uint64                    // the version up to which the store's logs are known
	frozen  map[planner.OriginID]bool // as reported to the planner
	kept    string                    // the stored backoff
}

func (f *Federation) newDriver() *driver {
	d := &driver{
		f: f, frozen: make(map[planner.OriginID]bool),
		planner: planner.New(planner.PeerID(f.o.Origin.Domain), f.o.Planner,
			rand.New(rand.NewPCG(f.o.Seed, 2))), //nolint:gosec // chance, not secrets
	}
	for _, h := range d.changedLogs() {
		if whole(h) {
			d.planner.Holds(d.now(), planner.OriginID(h.Hash), checkpointSize(h), rootStart(h), h.Own)
		}
		d.freeze(h)
	}
	d.setPeers()
	d.restore()
	return d
}

func (d *driver) now() time.Time { return d.f.o.Now() }

// run drives the planner until ctx ends, which also ends its actions.
func (d *driver) run(ctx context.Context) {
	defer close(d.f.stopped)
	timer := time.NewTimer(0)
	defer timer.Stop()
	export := time.NewTicker(exportEvery)
	defer export.Stop()
	for {
		select {
		case <-ctx.Done():
			d.export(context.WithoutCancel(ctx))
			return
		case task := <-d.f.tasks:
			task(d)
		case <-d.f.inbox.wake:
			d.receive()
		case <-d.f.o.Store.LogsChanged():
			d.grew()
		case <-d.f.peersChanged:
			d.setPeers()
		case <-export.C:
			d.export(ctx)
			continue
		case <-timer.C:
		}
		actions, wake := d.planner.Next(d.now())
		for _, a := range actions {
			d.f.start(ctx, a)
		}
		timer.Reset(wake.Sub(d.now()))
	}
}

// do runs a task in the planner's goroutine. It waits for a place in the queue, and drops the task
// when ctx or that goroutine ends.
func (f *Federation) do(ctx context.Context, task func(*driver)) {
	select {
	case f.tasks <- task:
	case <-ctx.Done():
	case <-f.stopped:
	}
}

func (d *driver) receive() {
	hints, times := d.f.inbox.take()
	now := d.now()
	for from, list := range hints {
		for len(list) > 0 {
			n := min(len(list), planner.MaxHints)
			d.planner.Hinted(now, from, list[:n])
			list = list[n:]
		}
	}
	for peer, took := range times {
		d.planner.Measured(now, peer, took)
	}
}

// changedLogs returns the logs that changed since the last call.
func (d *driver) changedLogs() (all []store.LogStatus) {
	for {
		logs, next := d.f.o.Store.LogStatuses(d.version, logListsAtOnce)
		all = append(all, logs...)
		d.version = next
		if len(logs) < logListsAtOnce {
			return all
		}
	}
}

func (d *driver) grew() {
	for _, h := range d.changedLogs() {
		if whole(h) {
			d.planner.Grew(d.now(), planner.OriginID(h.Hash), checkpointSize(h), rootStart(h), h.Own)
		}
		d.freeze(h)
	}
}

func (d *driver) freeze(h store.LogStatus) {
	id := planner.OriginID(h.Hash)
	if h.Frozen == d.frozen[id] {
		return
	}
	d.planner.Freeze(d.now(), id, h.Frozen)
	if h.Frozen {
		d.frozen[id] = true
	} else {
		delete(d.frozen, id)
	}
}

// whole reports whether all entries under the checkpoint are processed. Hints about a log are sent
// only then, since other nodes would find its entries without their records.
func whole(h store.LogStatus) bool { return h.Own || h.Processed >= checkpointSize(h) }

// checkpointSize is the size of the newest signed checkpoint, which hints name.
func checkpointSize(h store.LogStatus) uint64 { return h.Checkpoint.Size }

// rootStart is the start of that checkpoint's root.
func rootStart(h store.LogStatus) [4]byte { return [4]byte(h.Checkpoint.Root[:4]) }

func (d *driver) setPeers() {
	list := d.f.registry.Admitted()
	infos := make([]planner.PeerInfo, len(list))
	for i, p := range list {
		infos[i].ID, infos[i].RegistrableDomain = planner.PeerID(p.Domain), peers.RegistrableDomain(p.Domain)
		for _, o := range d.f.registry.Origins(p.Domain) {
			infos[i].Origins = append(infos[i].Origins, o.Hash())
		}
	}
	for _, l := range d.f.registry.Relayed() {
		i := slices.IndexFunc(list, func(p peers.Peer) bool { return p.Domain == l.Via })
		if i < 0 { // any other peer may mirror it too
			i = slices.IndexFunc(list, func(p peers.Peer) bool { return p.Configured })
		}
		if i >= 0 {
			infos[i].Relayed = append(infos[i].Relayed, l.Origin.Hash())
		}
	}
	d.f.shown.keepOnly(list)
	d.planner.SetPeers(d.now(), infos)
	for _, list := range infos {
		for _, id := range slices.Concat(list.Origins, list.Relayed) {
			if d.frozen[id] {
				d.planner.Freeze(d.now(), id, true) // the planner may have forgotten the log
			}
		}
	}
}

// restore restores the planner's backoff.
func (d *driver) restore() {
	kept, err := d.f.o.Store.State(plannerSpace)
	if err != nil {
		d.f.log.Warn("the backoff of peers cannot be read", "error", err)
		return
	}
	var states []planner.PeerState
	if err := json.Unmarshal(kept[plannerKey], &states); err == nil {
		d.planner.Import(d.now(), states)
		d.kept = string(kept[plannerKey])
	}
}

// export stores the planner's backoff.
func (d *driver) export(ctx context.Context) {
	value, err := json.Marshal(d.planner.Export())
	if err != nil || string(value) == d.kept {
		return
	}
	if err := d.f.o.Store.PutState(ctx, plannerSpace, plannerKey, value); err != nil {
		d.f.log.Warn("the backoff of peers cannot be stored", "error", err)
		return
	}
	d.kept = string(value)
}
