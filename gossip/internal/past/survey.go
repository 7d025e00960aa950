package past

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"mirnode/internal/serving/peers"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

const (
	// pullTimeout bounds one pull, as it does for the planner's.
	pullTimeout = 5 * time.Minute
	// fetchFor is how long a survey keeps pulling one log before it turns to the others.
	fetchFor = 30 * time.Second
	// logsPerDay bounds the retired logs that are taken from a peer that the operator did not name.
	logsPerDay = 8
	// maxUnlisted bounds the earlier logs that are reported of a peer that has no list.
	maxUnlisted = 16
)

// otherKey is the reason for a log that this node holds under another key than its named peers do.
const otherKey = "Named peers hold another log with this name, signed with a different key. Its node has replaced " +
	"its key without starting its next log."

// job is a retired log that this node does not hold completely.
type job struct {
	origin protocol.Origin
	size   uint64
	copies []copyOf
}

// round is one survey.
type round struct {
	*Keeper
	began     time.Time // by the system's clock
	named     []string
	inherited map[string]uint64 // how many entries of each log have a vote by inheritance, by origin
	jobs      []job
	missing   map[string]MissingLog // by origin
}

// survey reads the peers' lists, retires the logs that have ended, and fetches them. It reports
// whether a mirror has grown.
func (k *Keeper) survey(ctx context.Context) (grown bool) {
	admitted := k.o.Registry.Admitted()
	k.readLists(ctx, admitted)
	r := &round{Keeper: k, began: time.Now(), named: k.o.Registry.Named(), missing: make(map[string]MissingLog)}
	all := k.copies(ctx, admitted)
	k.observers = k.electorate()
	k.o.Roll.Hear(k.lists)
	r.inherited = k.o.Roll.Wanted()
	for _, domain := range k.strangersLast(all) {
		if !k.o.Registry.Blocked(domain) {
			r.considerNode(ctx, domain, all[domain])
		}
	}
	for _, p := range admitted {
		r.considerUnlisted(p)
	}
	k.dropRecalled()
	for _, m := range k.recalled {
		if _, found := r.missing[m.Origin]; !found {
			r.missing[m.Origin] = m
		}
	}
	r.publish(ctx)
	for _, j := range r.jobs {
		grown = r.fetch(ctx, j) || grown
		r.publish(ctx)
	}
	return grown
}

// strangersLast returns the domains in the order in which they are considered. It includes the relayed
// ones that nobody lists any more. Strangers come in random order, since there may be time for only some.
func (k *Keeper) strangersLast(all map[string]map[protocol.Origin][]copyOf) []string {
	domains := slices.Sorted(maps.Keys(all))
	for _, l := range k.o.Registry.Relayed() {
		if all[l.Origin.Domain] == nil {
			domains = append(domains, l.Origin.Domain)
		}
	}
	var first, strangers []string
	for _, domain := range domains {
		if _, admitted := k.o.Registry.Peer(domain); admitted || k.o.Coverage.Counts(domain) {
			first = append(first, domain)
		} else {
			strangers = append(strangers, domain)
		}
	}
	//nolint:gosec // the order only gives each stranger a turn
	rand.Shuffle(len(strangers), func(i, j int) { strangers[i], strangers[j] = strangers[j], strangers[i] })
	return append(first, strangers...)
}

// considerNode decides about the logs of one domain, the earliest first: later records depend on
// earlier ones.
func (r *round) considerNode(ctx context.Context, domain string, logs map[protocol.Origin][]copyOf) {
	p, admitted := r.o.Registry.Peer(domain)
	own := domain == r.o.Origin.Domain
	if own {
		p = peers.Peer{Domain: domain, Origin: r.o.Origin, Configured: true}
		p.LogKey = r.o.Key.Public().(ed25519.PublicKey)
	}
	ofPeer := own || admitted || slices.Contains(r.named, domain)
	if !ofPeer && r.o.Registry.Relays() {
		r.considerRelayed(ctx, domain, logs)
		return
	}
	wanted := ofPeer || r.gone(ctx, logs)
	for _, origin := range inOrder(logs) {
		copies := logs[origin]
		_, retired := r.o.Registry.Retired(origin.String())
		switch {
		case own && origin.Epoch > p.Origin.Epoch && !retired:
			r.considerLater(p, origin, copies)
		case (own || admitted) && origin.Epoch >= p.Origin.Epoch && !retired:
			r.considerCurrent(p, origin, copies)
		case wanted || (retired && r.inherited[origin.String()] == 0) || r.lacksInherited(origin):
			r.considerEnded(ctx, p, copies, ofPeer)
		default:
			r.report(origin, copies, false, "Its node is not a peer, and is not known to have closed. Name it, or set "+
				"peers.admission to transitive.")
		}
	}
}

// lacksInherited reports whether this node lacks entries of a log that have a vote here. It fetches those under
// any admission policy.
func (r *round) lacksInherited(origin protocol.Origin) bool {
	status, _ := r.o.Store.LogStatus(origin.String())
	return !holdsAll(status, r.inherited[origin.String()])
}

// considerCurrent checks that a node shows its current log under the same key as it did to others.
// Two histories under two keys make no fork proof, so nothing else would notice.
func (r *round) considerCurrent(p peers.Peer, origin protocol.Origin, copies []copyOf) {
	others := slices.DeleteFunc(slices.Clone(copies), func(c copyOf) bool { return c.Key.Equal(p.LogKey) })
	if origin != p.Origin || r.quorumKey(others) == nil {
		return
	}
	m := describe(origin, others)
	m.Wanted, m.Peers = true, []string{p.Domain}
	m.Reason = otherKey
	r.missing[m.Origin] = m
}

// considerLater reports a log that another key has begun in this node's name.
func (r *round) considerLater(self peers.Peer, origin protocol.Origin, copies []copyOf) {
	others := slices.DeleteFunc(slices.Clone(copies), func(c copyOf) bool { return c.Key.Equal(self.LogKey) })
	if len(others) > 0 {
		r.report(origin, others, true, fmt.Sprintf("According to %s, it is signed with the key %s.",
			others[0].holder.Domain, protocol.Fingerprint(others[0].Key)))
	}
}

// considerEnded retires a log that its node no longer writes, if there is enough evidence. p is the
// log's node if that is this node or an admitted peer, and has only the domain of a relayed node.
func (r *round) considerEnded(ctx context.Context, p peers.Peer, copies []copyOf, ofPeer bool) {
	origin := copies[0].Origin
	name := origin.String()
	before, retired := r.o.Registry.Retired(name)
	end, ok := r.end(ctx, copies, ofPeer)
	switch {
	case retired && (!ok || end.Key.Equal(before.Key) && end.Checkpoint.Size <= before.Checkpoint.Size):
		end.Checkpoint = before.Checkpoint
	case !ok:
		r.reportGap(copies, "Its key is no longer published")
		return
	case !retired && r.followed(ctx, p, end):
		r.report(origin, copies, true, "It is being fetched.")
		return
	case !retired && p.Domain != "" && !p.Configured && r.inherited[name] == 0 && !r.allow(p.Domain):
		r.report(origin, copies, true, fmt.Sprintf("This node accepts %d earlier logs a day from a peer that it does "+
			"not name. It will fetch this one later.", logsPerDay))
		return
	default:
		if err := r.o.Registry.Retire(ctx, peers.RetiredLog{Key: end.Key, Checkpoint: end.Checkpoint}); err != nil {
			r.report(origin, copies, true, "Its end cannot be stored: "+err.Error())
			return
		}
		r.o.Logger.Info("a log has ended", "origin", name, "size", end.Checkpoint.Size, "key",
			protocol.Fingerprint(end.Key))
	}
	if status, _ := r.o.Store.LogStatus(name); !holdsAll(status, end.Checkpoint.Size) && !status.Frozen {
		r.jobs = append(r.jobs, job{origin, end.Checkpoint.Size, copies})
		r.report(origin, copies, true, "It is being fetched.")
		return
	}
	r.reportLonger(copies)
}

// holdsAll reports whether so many entries of a log are processed, and under a checkpoint. A damaged
// checkpoint is forgotten, and without one this node cannot vouch for the log.
func holdsAll(status store.LogStatus, size uint64) bool {
	return min(status.Processed, status.Checkpoint.Size) >= size
}

// followed reports whether an earlier log is pulled like a current one, because its key still speaks
// for its node. That also works with peers that have no list.
func (r *round) followed(ctx context.Context, p peers.Peer, end copyOf) bool {
	if p.Domain == r.o.Origin.Domain {
		return end.Key.Equal(p.LogKey) // see Mirror.RecoverEarlier
	}
	if p.Domain == "" || !slices.Contains(r.o.Registry.Origins(p.Domain), end.Origin) {
		return false
	}
	verifier, ok := r.o.Registry.OriginKey(end.Checkpoint.Origin)
	if !ok {
		return false
	}
	_, err := translog.ParseCheckpoint(end.Checkpoint.Note, verifier)
	return err == nil && (end.Key.Equal(p.LogKey) || !r.withdrawn(ctx, end))
}

// allow reports whether one more log of a peer that is not named may be retired now, and counts it.
func (k *Keeper) allow(domain string) bool {
	now := k.o.Now()
	maps.DeleteFunc(k.taken, func(_ string, times []time.Time) bool {
		return now.Sub(times[len(times)-1]) >= peers.RaiseWindow
	})
	if len(k.taken[domain]) >= logsPerDay {
		return false
	}
	k.taken[domain] = append(k.taken[domain], now)
	return true
}

// considerUnlisted reports the earlier logs of a peer that has no list, unless they are held.
func (r *round) considerUnlisted(p peers.Peer) {
	if _, listed := r.lists[p.Domain]; listed {
		return
	}
	for origin := p.Origin; origin.Epoch > max(1, p.Origin.Epoch-maxUnlisted); {
		origin.Epoch--
		name := origin.String()
		_, reported := r.missing[name]
		if _, held := r.o.Store.LogStatus(name); !held && !reported {
			r.missing[name] = MissingLog{
				Origin: name, Wanted: true, Peers: []string{p.Domain},
				Reason: "No peer lists it. Its node does not answer, or runs a version that publishes no log list.",
			}
		}
	}
}

// fetch pulls a retired log from the peers that list it, and then from the others. It reports
// whether the mirror has grown.
func (r *round) fetch(ctx context.Context, j job) (grown bool) {
	name, began := j.origin.String(), time.Now()
	holds := func(p peers.Peer) bool {
		return slices.ContainsFunc(j.copies, func(c copyOf) bool { return c.holder.Domain == p.Domain })
	}
	admitted := r.o.Registry.Admitted()
	sources := slices.DeleteFunc(slices.Clone(admitted), func(p peers.Peer) bool { return !holds(p) })
	sources = append(sources, slices.DeleteFunc(slices.Clone(admitted), holds)...)
	reason := "No peer returns it."
	for len(sources) > 0 && ctx.Err() == nil {
		before, _ := r.o.Store.LogStatus(name)
		bounded, cancel := context.WithTimeout(ctx, pullTimeout)
		result, err := r.o.Mirror.PullWithin(bounded, sources[0], j.origin, j.size, 0)
		cancel()
		progress := result.Size > before.Processed
		grown = grown || progress
		switch after, _ := r.o.Store.LogStatus(name); {
		case holdsAll(after, j.size):
			delete(r.missing, name)
			r.reportLonger(j.copies)
			return grown
		case progress && time.Since(began) > fetchFor:
			reason, sources = "It is being fetched.", nil
		case err != nil:
			reason, sources = fmt.Sprintf("It cannot be fetched from %s: %v.", sources[0].Domain, err), sources[1:]
		case !progress:
			sources = sources[1:]
		}
	}
	r.report(j.origin, j.copies, true, reason)
	return grown
}

// report notes a log as missing, unless this node holds all that the peers list of it.
func (r *round) report(origin protocol.Origin, copies []copyOf, wanted bool, reason string) {
	m := describe(origin, copies)
	status, _ := r.o.Store.LogStatus(m.Origin)
	m.Held, m.Wanted, m.Reason = status.Processed, wanted, reason
	if m.Held < m.Size && !status.Frozen { // the status has words of its own for a frozen log
		r.missing[m.Origin] = m
	}
}

// describe returns what the copies say about a log.
func describe(origin protocol.Origin, copies []copyOf) MissingLog {
	m := MissingLog{Origin: origin.String()}
	for _, c := range copies {
		m.Size = max(m.Size, c.Checkpoint.Size)
		if c.holder.URL != "" {
			m.Peers = append(m.Peers, c.holder.Domain)
		}
	}
	return m
}

// publish makes the round's findings those that Missing returns, also after a restart.
func (r *round) publish(ctx context.Context) {
	list := slices.SortedFunc(maps.Values(r.missing), func(a, b MissingLog) int {
		return cmp.Compare(a.Origin, b.Origin)
	})
	r.mu.Lock()
	r.Keeper.missing = list
	r.mu.Unlock()
	r.save(ctx)
}
