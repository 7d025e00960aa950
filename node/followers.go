package node

import (
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/client"
)

// After a takeover, another process's settings count. Each follower therefore introduces itself when it
// calls the leader (contact.go), and the leader's status says how their settings differ.

// leaderSettings are the settings that should not change with the leader, but that an operator may
// change one process at a time. Package lease has those that must never differ.
var leaderSettings = []string{
	"peers.domains", "peers.addresses", "peers.admission", "peers.block", "peers.quorum", "peers.trust_erasures",
	"peers.accept_keys", "peers.accept_gaps", "public_url", "accounts.url", "accounts.signup", "erasure.delay",
	"keep.kinds", "keep.domains", "keep.days", "backup.recipients",
}

// The parameters of an introduction, besides one with a digest for each compared setting.
const (
	processParameter    = "process"
	startAloneParameter = "start-alone"
	damageParameter     = "damage" // the time at which the follower's last backup found damage
)

// settingDigests returns a digest of each setting that the processes compare. The order within a list does not count.
func (p *parts) settingDigests() url.Values {
	digests := url.Values{"blocklist": {p.blocks.FileDigest()}}
	for _, setting := range p.config.Settings() {
		if slices.Contains(leaderSettings, setting.Key) {
			items := slices.Compact(slices.Sorted(strings.SplitSeq(setting.Value(), ",")))
			sum := sha256.Sum256([]byte(strings.Join(items, ",")))
			digests.Set(setting.Key, hex.EncodeToString(sum[:8]))
		}
	}
	return digests
}

// introduction returns what a follower tells the leader about itself.
func (p *parts) introduction() url.Values {
	introduction := p.settingDigests()
	introduction.Set(processParameter, p.sharing.process)
	if p.config.Origin.StartAlone {
		introduction.Set(startAloneParameter, "true")
	}
	if last := p.scrubbed.Load(); last != nil && last.Damage != nil {
		introduction.Set(damageParameter, last.Time.Format(time.RFC3339Nano))
	}
	return introduction
}

// followers describes the node's other processes. Only a leader knows any.
func (p *parts) followers() []client.Follower {
	if p.sharing.followers == nil {
		return nil
	}
	return p.sharing.followers.describe(p.settingDigests())
}

// followers has the processes that have called this one lately. The zero value has none. It is safe for
// concurrent use.
type followers struct {
	mu    sync.Mutex
	calls map[string]call // the latest, by the name of the process
	// foundDamage is set when a follower's backup has found damage, which only the leader can have repaired.
	foundDamage atomic.Bool
}

type call struct {
	at           time.Time
	introduction url.Values
}

// hear notes a call, unless it has no introduction.
func (f *followers) hear(introduction url.Values) {
	name := introduction.Get(processParameter)
	if name == "" {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.calls == nil {
		f.calls = make(map[string]call)
	}
	found := introduction.Get(damageParameter)
	if found != "" && found != f.calls[name].introduction.Get(damageParameter) {
		f.foundDamage.Store(true)
	}
	f.calls[name] = call{time.Now(), introduction}
}

// describe forgets the processes that have stopped calling, and compares the others with the leader's
// digests. It skips a setting that a follower does not announce, so that a later version can add one.
func (f *followers) describe(leader url.Values) (all []client.Follower) {
	f.mu.Lock()
	defer f.mu.Unlock()
	maps.DeleteFunc(f.calls, func(_ string, c call) bool { return time.Since(c.at) > contactPatience })
	for _, name := range slices.Sorted(maps.Keys(f.calls)) {
		theirs := f.calls[name].introduction
		follower := client.Follower{Process: name, StartAlone: theirs.Has(startAloneParameter)}
		for _, key := range slices.Sorted(maps.Keys(leader)) {
			if theirs.Has(key) && theirs.Get(key) != leader.Get(key) {
				follower.Differs = append(follower.Differs, key)
			}
		}
		all = append(all, follower)
	}
	return all
}
