package index

import (
	"slices"

	"mirnode/store/internal/indexkey"
)

const (
	// shardBits is how many leading bits of an index key choose its shard. They are those of a hash, so
	// the shards of a full memtable have about fifty different index keys each.
	shardBits = 12
	// pieceGrowth is the ratio between the bounds on the sizes of a shard's pieces.
	pieceGrowth = 8
	// maxPieces is enough for a shard of a billion entries.
	maxPieces = 10
)

// sortedEntries is a sorted set of entries in many slices, which only grow at their ends. The zero
// value is empty. Reading changes nothing.
//
// A shard consists of one sorted piece for each octal digit of its length: 0o325 entries are pieces of
// 0o300, 0o20 and 0o5. So a reader searches at most six pieces, even if one domain has all 200,000 claims
// of a memtable. Pieces are in descending order, in which newer times come last, and so most entries
// need not move. Of entries with the same key, the last one counts.
type sortedEntries struct {
	shards  [1 << shardBits][]indexkey.Entry
	count   int              // with those that later ones replace
	scratch []indexkey.Entry // for joining pieces
}

func shardOf(indexKey uint64) uint64 { return indexKey >> (64 - shardBits) }

// reserve gives each shard of an empty set room for its share of so many evenly spread entries.
func (s *sortedEntries) reserve(entries int) {
	each := 3 * entries / 2 >> shardBits // few shards exceed the mean by half
	room := make([]indexkey.Entry, each<<shardBits)
	for i := range s.shards {
		s.shards[i] = room[i*each : i*each : (i+1)*each]
	}
}

// Set adds an entry, or replaces the one with the same key.
func (s *sortedEntries) Set(e indexkey.Entry) {
	at := shardOf(e.IndexKey)
	s.shards[at] = append(s.shards[at], e)
	s.count++
	shard := s.shards[at]
	for size := 1; len(shard)%size == 0; size *= pieceGrowth {
		last := len(shard) - size
		s.join(shard[last-last%(size*pieceGrowth):], size)
	}
}

// join merges the last n entries into the piece before them.
func (s *sortedEntries) join(piece []indexkey.Entry, n int) {
	older := len(piece) - n
	if older == 0 || !piece[older-1].Less(piece[older].Key) {
		return
	}
	s.scratch = append(s.scratch[:0], piece[older:]...)
	for n > 0 {
		if older > 0 && piece[older-1].Less(s.scratch[n-1].Key) {
			older--
			piece[older+n] = piece[older]
		} else {
			n--
			piece[older+n] = s.scratch[n]
		}
	}
}

// Ascend passes the entries that have the index key of from to visit, starting at from, until visit
// returns false.
func (s *sortedEntries) Ascend(from indexkey.Key, visit func(indexkey.Entry) bool) {
	ascend(s.shards[shardOf(from.IndexKey)], from, func(e indexkey.Entry) bool {
		return e.IndexKey == from.IndexKey && visit(e)
	})
}

// Each passes all entries to visit, in order.
func (s *sortedEntries) Each(visit func(indexkey.Entry)) {
	for _, shard := range &s.shards {
		ascend(shard, indexkey.Key{}, func(e indexkey.Entry) bool {
			visit(e)
			return true
		})
	}
}

// ascend passes the entries of a shard to visit, starting at from, until visit returns false.
func ascend(shard []indexkey.Entry, from indexkey.Key, visit func(indexkey.Entry) bool) {
	pieces := make([][]indexkey.Entry, 0, maxPieces) // the newest first
	for size := pieceGrowth; len(shard) > 0; size *= pieceGrowth {
		start := len(shard) - len(shard)%size
		if piece := notLess(shard[start:], from); len(piece) > 0 {
			pieces = append(pieces, piece)
		}
		shard = shard[:start]
	}
	var previous *indexkey.Entry
	for len(pieces) > 0 {
		at, least := 0, &pieces[0][len(pieces[0])-1]
		for i := 1; i < len(pieces); i++ {
			if e := &pieces[i][len(pieces[i])-1]; e.Less(least.Key) {
				at, least = i, e
			}
		}
		if (previous == nil || previous.Key != least.Key) && !visit(*least) {
			return
		}
		previous = least
		if pieces[at] = pieces[at][:len(pieces[at])-1]; len(pieces[at]) == 0 {
			pieces = slices.Delete(pieces, at, at+1)
		}
	}
}

// notLess returns the entries of a piece whose keys are not less than this one.
func notLess(piece []indexkey.Entry, key indexkey.Key) []indexkey.Entry {
	low, high := 0, len(piece)
	for low < high {
		if middle := (low + high) / 2; piece[middle].Less(key) {
			high = middle
		} else {
			low = middle + 1
		}
	}
	return piece[:low]
}
