package logindex

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"hash/crc32"
	"slices"
	"time"

	"mirnode/internal/format/vindex"
	"mirnode/protocol"
	"mirnode/store"
)

// row is an entry that the index covers, with its keys, or an entry of the kind index-root.
type row struct {
	vindex.Item
	keys []vindex.Key
	// borrowed is set if a peer has stated the keys, because the body was not to be had.
	borrowed bool
}

// segmentRows bounds the rows that are saved together.
const segmentRows = 1024

// rowKinds numbers the kinds in saved rows. New ones must be added at the end.
var rowKinds = []protocol.Kind{
	protocol.KindIndexRoot, protocol.KindAssertion, protocol.KindRevocation, protocol.KindDirectRevocation,
	protocol.KindIssuer, protocol.KindIssuerKeyRevocation, protocol.KindMove,
}

const (
	borrowedFlag = 0x80 // in the byte with the number of keys
	hashBytes    = len(vindex.Hash{})
	rowBytes     = 8 + 1 + 1 + hashBytes // without the keys
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// encodeRows returns a segment: the positions at which it starts and ends (8 each), the rows, and a
// CRC-32C of all that. A row is its position (8), kind (1), number of keys (1), record hash and keys.
func encodeRows(start, end uint64, rows []row) []byte {
	b := make([]byte, 0, 20+len(rows)*(rowBytes+hashBytes))
	b = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(b, start), end)
	for _, r := range rows {
		kind, count := byte(slices.Index(rowKinds, r.Kind)), byte(len(r.keys))
		if r.borrowed {
			count |= borrowedFlag
		}
		b = append(append(binary.BigEndian.AppendUint64(b, r.Index), kind, count), r.Record[:]...)
		for _, key := range r.keys {
			b = append(b, key[:]...)
		}
	}
	return binary.BigEndian.AppendUint32(b, crc32.Checksum(b, castagnoli))
}

// decodeRows reads a segment. ok is false if it is damaged.
func decodeRows(segment []byte) (start, end uint64, rows []row, ok bool) {
	size := len(segment) - crc32.Size
	if size < 16 || crc32.Checksum(segment[:size], castagnoli) != binary.BigEndian.Uint32(segment[size:]) {
		return 0, 0, nil, false
	}
	rows = make([]row, 0, size/(rowBytes+hashBytes))
	keys := make([]vindex.Key, 0, cap(rows))
	for b := segment[16:size]; len(b) > 0; {
		if len(b) < rowBytes || int(b[8]) >= len(rowKinds) || len(b) < rowBytes+hashBytes*int(b[9]&^borrowedFlag) {
			return 0, 0, nil, false
		}
		item := vindex.Item{Index: binary.BigEndian.Uint64(b), Kind: rowKinds[b[8]], Record: vindex.Hash(b[10:])}
		count, first := b[9], len(keys)
		b = b[rowBytes:]
		for range count &^ borrowedFlag {
			keys, b = append(keys, vindex.Key(b)), b[hashBytes:]
		}
		rows = append(rows, row{Item: item, keys: keys[first:], borrowed: count&borrowedFlag != 0})
	}
	return binary.BigEndian.Uint64(segment), binary.BigEndian.Uint64(segment[8:]), rows, true
}

// stateSpace is the space of the store's state that has a savedState under each origin.
const stateSpace = "index-heads"

type savedState struct {
	Head   string   `json:"head,omitzero"`
	Checks []string `json:"checks,omitzero"`
	Fault  *fault   `json:"fault,omitzero"`
}

// readSaved ignores what it cannot parse, since a head is signed or fetched again.
func readSaved(from *store.Store, space string) (map[string]savedState, error) {
	values, err := from.State(space)
	all := make(map[string]savedState, len(values))
	for origin, value := range values {
		var state savedState
		if json.Unmarshal(value, &state) == nil {
			all[origin] = state
		}
	}
	return all, err
}

// mustSave reports whether enough has changed for long enough. The caller has the turn.
func (l *log) mustSave() bool {
	switch since := time.Since(l.savedAt); {
	case since < saveEvery:
		return false
	case l.stored < l.scanned || l.head != nil && (l.savedHead == nil || !l.head.SameIndex(*l.savedHead)):
		return true
	default:
		return l.head != nil && l.head != l.savedHead && since >= saveHeartbeatEvery
	}
}

// save writes the rows and then the head, so that a saved head always has its rows.
// It writes nothing while the log is not loaded, because the rows in memory are then incomplete.
func (s *Service) save(ctx context.Context, l *log) error {
	if !l.loaded {
		return nil
	}
	l.savedAt = time.Now()
	if err := s.saveRows(ctx, l); err != nil || l.head == nil || l.head == l.savedHead {
		return err
	}
	return s.saveState(ctx, l)
}

func (s *Service) saveRows(ctx context.Context, l *log) error {
	if s.o.Follower { // the leader saves the same rows
		l.mu.Lock()
		defer l.mu.Unlock()
		l.stored, l.unsaved, l.savedHead = max(l.stored, l.scanned), nil, l.head
		return nil
	}
	for l.stored < l.scanned {
		rows, end := l.unsaved, l.scanned
		if len(rows) > segmentRows {
			rows, end = rows[:segmentRows], rows[segmentRows].Index
		}
		if err := s.o.Store.PutIndexRows(ctx, l.name, l.stored, end, encodeRows(l.stored, end, rows)); err != nil {
			return err
		}
		l.mu.Lock()
		l.stored, l.unsaved = end, slices.Clone(l.unsaved[len(rows):])
		l.mu.Unlock()
	}
	return nil
}

func (s *Service) saveState(ctx context.Context, l *log) error {
	l.mu.RLock()
	value, err := json.Marshal(savedState{Head: l.note, Checks: l.checks, Fault: l.fault})
	l.mu.RUnlock()
	if err == nil {
		err = s.o.Store.PutState(ctx, stateSpace, l.name, value)
	}
	if err == nil {
		l.savedHead = l.head
	}
	return err
}

// eachSegment passes a log's saved rows to visit, from the start of a segment on, until it returns
// false. It also stops at a damaged segment, whose entries are then scanned again.
func (s *Service) eachSegment(ctx context.Context, l *log, next uint64, visit func(end uint64, rows []row) bool) error {
	const atOnce = 16
	for {
		segments, err := s.o.Store.IndexRows(ctx, l.name, next, atOnce)
		if err != nil || len(segments) == 0 {
			return err
		}
		for _, segment := range segments {
			start, end, rows, ok := decodeRows(segment)
			if !ok || start != next {
				s.o.Logger.Warn("saved rows of the index are damaged and will be derived again; check the disk",
					"log", l.name, "from", next)
				return nil
			}
			if err := s.replaceBorrowed(ctx, rows); err != nil || !visit(end, rows) {
				return err
			}
			next = end
		}
	}
}

// replaceBorrowed derives the keys of borrowed rows whose bodies have arrived since.
func (s *Service) replaceBorrowed(ctx context.Context, rows []row) error {
	var borrowed []*row
	for i := range rows {
		if rows[i].borrowed {
			borrowed = append(borrowed, &rows[i])
		}
	}
	_, err := s.keysFromStore(ctx, borrowed)
	return err
}

func anyBorrowed(rows []row) bool {
	return slices.ContainsFunc(rows, func(r row) bool { return r.borrowed })
}

// unload forgets the tree and the rows, and frees the tree's files. The caller has the turn.
func (l *log) unload() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.serve(nil, nil)
	l.tree.Clear()
	l.assertions.Store(0)
	l.loaded, l.borrowed = false, false
	l.pending, l.unsaved = nil, nil
	l.scanned, l.applied, l.stored = 0, 0, 0
	l.logged = vindex.EmptyRoot()
}

// load builds the tree from the saved rows, unless that has been done. It ends at the saved head,
// which is served again if the root is still right. Later rows are left for scan to read again,
// because a node that was stopped while it caught up has saved millions of them.
func (s *Service) load(ctx context.Context, l *log) error {
	if l.loaded {
		return nil
	}
	began, saved := time.Now(), s.saved[l.name]
	head, _, malformed := vindex.ReadHead([]byte(saved.Head)) // it was verified before it was saved
	l.unload()
	status, _ := s.o.Store.LogStatus(l.name)
	lost, err := s.forgetLostRows(ctx, l)
	if err != nil {
		return err
	}
	var stored uint64
	err = s.eachSegment(ctx, l, 0, func(end uint64, rows []row) bool {
		if lost || end > status.Size || l.distrust && anyBorrowed(rows) {
			return false
		}
		stored = end
		if l.scanned < head.Size {
			l.scanned, l.pending = end, append(l.pending, rows...)
			l.apply(min(end, head.Size), nil) // no reader looks at a tree without a head
		}
		return true
	})
	if err != nil {
		return err
	}
	root := l.tree.Root()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.loaded, l.distrust, l.stored, l.savedAt = true, false, stored, time.Now()
	if malformed == nil && l.applied == head.Size && root == head.Root {
		l.serve(&head, saved.Checks)
		l.savedHead = l.head
	}
	if took := time.Since(began); took > time.Second {
		s.o.Logger.Info("index loaded", "log", l.name, "items", l.tree.Len(), "took", took.Round(time.Millisecond))
	}
	return nil
}
