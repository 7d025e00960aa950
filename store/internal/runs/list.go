package runs

import (
	"encoding/binary"
	"errors"
	"slices"

	"mirnode/store/internal/indexkey"
)

const (
	// growth is the ratio between the sizes of two levels. Each level has at most one run once the
	// merges are done. A larger ratio means fewer runs to search, and more to write.
	growth = 8

	versionBytes = 8
	listedBytes  = runBytes + runBytes + 8 + 2*indexkey.Bytes
)

var (
	listKey = make([]byte, runBytes) // no run has the number 0
	errList = errors.New("the list of runs is missing or has the wrong checksum")
)

// run is an item of the list.
type run struct {
	span
	number uint32
	into   uint32 // the run that it is being merged into, or 0
	rows   uint64
}

// list has the runs of a set, oldest first. It does not change once it has been stored.
type list struct {
	version uint64
	runs    []run
	stored  []byte
}

func parseList(value []byte) (*list, error) {
	size := len(value) - sumBytes
	if size < versionBytes || (size-versionBytes)%listedBytes != 0 ||
		checksum(listKey, value[:size]) != binary.BigEndian.Uint32(value[size:]) {
		return nil, errList
	}
	l := &list{version: binary.BigEndian.Uint64(value), stored: slices.Clone(value)}
	for item := range slices.Chunk(value[versionBytes:size], listedBytes) {
		l.runs = append(l.runs, run{
			number: binary.BigEndian.Uint32(item),
			into:   binary.BigEndian.Uint32(item[4:]),
			rows:   binary.BigEndian.Uint64(item[8:]),
			span:   span{indexkey.Parse(item[16:]), indexkey.Parse(item[16+indexkey.Bytes:])},
		})
	}
	return l, nil
}

// encode sets and returns the stored form.
func (l *list) encode() []byte {
	b := binary.BigEndian.AppendUint64(nil, l.version)
	for _, r := range l.runs {
		b = binary.BigEndian.AppendUint32(b, r.number)
		b = binary.BigEndian.AppendUint32(b, r.into)
		b = binary.BigEndian.AppendUint64(b, r.rows)
		b = r.until.AppendTo(r.from.AppendTo(b))
	}
	l.stored = binary.BigEndian.AppendUint32(b, checksum(listKey, b))
	return l.stored
}

// unusedNumber returns a number that no run has ever had, since a run only leaves the list for one with
// a higher number.
func (l *list) unusedNumber() uint32 {
	highest := uint32(0)
	for _, r := range l.runs {
		highest = max(highest, r.number)
	}
	return highest + 1
}

// level returns 0 for fewer rows than growth × unit, and one more for each further factor of growth.
func level(rows, unit uint64) (n int) {
	for rows /= unit; rows >= growth; rows /= growth {
		n++
	}
	return n
}

// plan names the runs [first, end) of a list, which are to be merged. If the merge has begun, the run
// at end is its result.
type plan struct {
	first, end int
	begun      bool
	rows       uint64
}

// nextMerge returns the merge to work on. Newer runs come first, so that they do not pile up during
// a large merge. Only neighbours are merged, which keeps the runs in order of age.
func (l *list) nextMerge(unit uint64) (p plan, due bool) {
	free := 0 // the runs from this one on take part in no merge
	for i, r := range l.runs {
		if r.into != 0 {
			free = i + 2
		}
	}
	for end := len(l.runs); end >= free+2; end-- {
		p = plan{first: end - 1, end: end, rows: l.runs[end-1].rows}
		for p.first > free && level(l.runs[p.first-1].rows, unit) <= level(p.rows, unit) {
			p.first--
			p.rows += l.runs[p.first].rows
		}
		if p.first < end-1 {
			return p, true
		}
	}
	if free == 0 {
		return plan{}, false
	}
	result := l.runs[free-1].number
	first := slices.IndexFunc(l.runs, func(r run) bool { return r.into == result })
	return plan{first: first, end: free - 1, begun: true}, true
}
