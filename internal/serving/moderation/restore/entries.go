package restore

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
)

// entry is the state of one thing at one moment.
type entry struct {
	Key
	State string `json:"state"`
	Stamp int64  `json:"stamp"`
}

func (e entry) encode() []byte {
	value, _ := json.Marshal(e) // strings and numbers cannot fail
	return value
}

// entries has the latest entry for each thing.
type entries map[Key]entry

func (all entries) add(e entry) {
	if e.Stamp > all[e.Key].Stamp {
		all[e.Key] = e
	}
}

// merge adds those of the other entries that are newer.
func (all entries) merge(other entries) {
	for _, e := range other {
		all.add(e)
	}
}

// beyond returns the entries that the other set lacks, or has in an older state.
func (all entries) beyond(other entries) entries {
	newer := entries{}
	for key, e := range all {
		if e.Stamp > other[key].Stamp {
			newer[key] = e
		}
	}
	return newer
}

// sorted returns the entries, oldest first.
func (all entries) sorted() []entry {
	return slices.SortedFunc(maps.Values(all), func(a, b entry) int { return cmp.Compare(a.Stamp, b.Stamp) })
}

// newest returns the highest stamp, or 0.
func (all entries) newest() (stamp int64) {
	for _, e := range all {
		stamp = max(stamp, e.Stamp)
	}
	return stamp
}

func (all entries) counts() map[Kind]int {
	counts := make(map[Kind]int)
	for key := range all {
		counts[key.Kind]++
	}
	return counts
}

// endErasedTime reports whether any of the entries ends an [ErasedTime].
func (all entries) endErasedTime() bool {
	for key, e := range all {
		if key.Kind == ErasedTime && e.State == Ended {
			return true
		}
	}
	return false
}

// horizonKey names the entry whose state is the stamp up to which a kind has been forgotten. It is
// an entry so that all copies forget the same things, and none of them seems to be ahead.
func horizonKey(kind Kind) Key { return own.Key("horizon", string(kind)) }

func (all entries) horizon(kind Kind) int64 {
	stamp, _ := strconv.ParseInt(all[horizonKey(kind)].State, 10, 64) // 0 if there is none
	return stamp
}

// forget removes the entries up to the horizon of their kind, and returns their keys.
func (all entries) forget() (forgotten []Key) {
	horizons := make(map[Kind]int64)
	for kind := range all.counts() {
		horizons[kind] = all.horizon(kind)
	}
	for key, e := range all {
		if e.Stamp <= horizons[key.Kind] {
			forgotten = append(forgotten, key)
			delete(all, key)
		}
	}
	return forgotten
}

// nextHorizon returns the state that forgets the oldest quarter of the most numerous kind. A flood
// of one kind therefore pushes out no other.
func (all entries) nextHorizon() States {
	counts := all.counts()
	delete(counts, own)
	delete(counts, Decision)
	largest := slices.MaxFunc(slices.Collect(maps.Keys(counts)), func(a, b Kind) int { return counts[a] - counts[b] })
	list := slices.DeleteFunc(all.sorted(), func(e entry) bool { return e.Kind != largest })
	return States{horizonKey(largest): strconv.FormatInt(list[len(list)/4].Stamp, 10)}
}
