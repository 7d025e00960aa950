package audit

import (
	"maps"
	"math"
	"sync"
	"time"
)

// The file has no index by time, and a clock that was set back leaves rows out of order, so a binary
// search could miss some. A search by time therefore remembers the times of each pack that it has
// read, and later searches pass over the packs that cannot match. That takes 2 KB for each segment.

// span encloses the times of a pack's rows, in Unix seconds. The zero value means that they are unknown.
type span struct{ from, until uint32 }

// with returns a span that also encloses a time.
func (s span) with(at time.Time) span {
	second := at.Unix()
	if second < 0 || second >= math.MaxUint32 {
		return span{0, math.MaxUint32}
	}
	if s == (span{}) {
		s.from = uint32(second)
	}
	return span{min(s.from, uint32(second)), max(s.until, uint32(second)+1)}
}

// excludes reports whether no row of the span can lie within the times of a query.
func (s span) excludes(q *Query) bool {
	if s == (span{}) || s.until == math.MaxUint32 {
		return false
	}
	tooLate := !q.Before.IsZero() && int64(s.from) > q.Before.Unix()
	return tooLate || int64(s.until) <= q.After.Unix()
}

// segmentSpans has the span of each pack in a segment.
type segmentSpans [segmentRows / packSize]span

func (s *segmentSpans) at(sequence uint64) *span { return &s[sequence%segmentRows/packSize] }

// knownSpans has the spans of full segments, by their first sequences. Such a segment can only lose
// rows, so its spans stay true. It is safe for concurrent use.
type knownSpans struct {
	mu        sync.Mutex
	bySegment map[uint64]segmentSpans
}

func (k *knownSpans) of(segment uint64) segmentSpans {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.bySegment[segment]
}

// add keeps the spans of packs, which are given by their first sequences.
func (k *knownSpans) add(packs map[uint64]span) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.bySegment == nil {
		k.bySegment = make(map[uint64]segmentSpans)
	}
	for first, found := range packs {
		spans := k.bySegment[indexed(first)]
		*spans.at(first) = found
		k.bySegment[indexed(first)] = spans
	}
}

// forget drops the segments that end before a sequence.
func (k *knownSpans) forget(before uint64) {
	k.mu.Lock()
	defer k.mu.Unlock()
	maps.DeleteFunc(k.bySegment, func(segment uint64, _ segmentSpans) bool { return segment < indexed(before) })
}
