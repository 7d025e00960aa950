package evidence

import (
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/format/vindex"
	"mirnode/protocol"
)

const (
	// maxLogs bounds the logs whose keys a node can make a reader look up.
	maxLogs = 256
	// maxClockSkew is how far a head's time may be ahead of the reader's clock.
	maxClockSkew = 5 * time.Minute
)

// Log is what a proof shows of one log. It has no entries unless it is verified.
type Log struct {
	Origin, Node string
	Optional     bool // the answering node says that it does not count the log
	Gaps         Gaps // why it is not verified, or too old

	AsOf      time.Time // zero unless the log's own node has signed the head
	Size      uint64
	CheckedBy []string
	Closed    bool // the head covers all that the log had before a departure
	Selected  bool // AssertionsBy has relied on a selection

	store *Store
	head  *head // nil unless it is verified
}

// Departure says that an issuer has left a node. Its zero value stands for a present home.
type Departure struct {
	Move       *protocol.Move // which the caller has found in the successor's log
	LaterHomes []string       // whose checks can replace the former home's key
}

// Logs verifies the logs of a node, and returns at least one, the earliest first. After a departure it
// returns only those that the move recognises.
func (s *Store) Logs(node string, left Departure) (logs []*Log) {
	last := max(1, s.epochs[node])
	if left.Move != nil {
		last = left.Move.Log.Epoch
	}
	for epoch := 1; epoch <= last; epoch++ {
		origin := protocol.Origin{Domain: node, Network: s.reader.Network, Epoch: epoch}.String()
		log := &Log{Origin: origin, Node: node, Optional: s.given[origin].Optional, store: s}
		logs = append(logs, log)
		if s.heads[origin] == nil {
			if len(s.heads) == maxLogs {
				log.Gaps.Add(Gap{}, "Only the first %d logs were checked.", maxLogs)
				break
			}
			s.heads[origin] = s.examine(origin, node)
		}
		log.accept(s.heads[origin], left)
	}
	return logs
}

// accept gives the log its head if the right node stands behind that head.
func (l *Log) accept(h *head, left Departure) {
	if l.Gaps = h.faults; l.Gaps != nil {
		return
	}
	var closed, vouched bool
	switch {
	case left.Move == nil:
	case left.Move.Log.String() == l.Origin:
		closed = h.Size >= left.Move.LogSize
		vouched = closed && slices.ContainsFunc(h.checkedBy, func(node string) bool {
			return slices.Contains(left.LaterHomes, node)
		})
	default:
		closed = h.signer != l.Origin // a later key signs only the final head of an earlier log
	}
	if h.unsigned == nil {
		l.AsOf = h.Time // a check does not cover the time
	} else if !vouched {
		l.Gaps = h.unsigned
		return
	}
	l.head = h
	l.Size = h.Size
	l.CheckedBy = h.checkedBy
	l.Closed = closed
	switch at, age := h.Time.Format(time.RFC3339), l.store.reader.Now.Sub(h.Time); {
	case closed:
	case age > l.store.reader.MaxAge:
		l.Gaps.Add(Gap{Verdict: Stale, Origin: l.Origin},
			"The proof for %s dates from %s, so it says nothing about newer records.", l.Origin, at)
	case age < -maxClockSkew:
		l.Gaps.Add(Gap{Origin: l.Origin},
			"The proof for %s is dated %s, which is in the future. Check your clock.", l.Origin, at)
	}
}

// Verified reports whether the log's head and paths are valid, however old they are.
func (l *Log) Verified() bool { return l.head != nil }

// TimeOf returns when the log took a record, or the zero time if the proof does not show that.
func (l *Log) TimeOf(record protocol.Record) time.Time {
	if !l.Verified() {
		return time.Time{}
	}
	return l.head.times[hexOf(record.RecordHash())]
}

// List returns the entries that the log has under a name, and adds a gap unless the proof lists them all.
// The name must be well-formed, because it appears in the gap's text.
func (l *Log) List(space vindex.Space, name string, gaps *Gaps) (entries []Entry) {
	if !l.Verified() {
		return nil // l.Gaps says why
	}
	list, proved := l.head.lists[vindex.KeyOf(space, name)]
	if !proved {
		gaps.Add(Gap{Origin: l.Origin}, "The proof for %s does not cover %s.", l.Origin, name)
	} else if list.Earlier != nil {
		gaps.Add(Gap{Origin: l.Origin}, "%s has more records about %s than a proof can list.", l.Origin, name)
	}
	for _, item := range list.Items {
		entries = append(entries, l.entry(item))
	}
	return entries
}

// Entry is an entry of a verified log.
type Entry struct {
	Log   *Log
	Index uint64
	Kind  protocol.Kind
	hash  string
}

func (l *Log) entry(item client.IndexItem) Entry {
	return Entry{Log: l, Index: item.Index, Kind: item.Kind, hash: item.Record}
}

// Record returns the entry's record, or nil if it is missing or malformed. A log can have any record,
// so the caller still has to verify an issuer's signature.
func (e Entry) Record() protocol.Record {
	if record := e.Log.store.parsed[e.hash]; record != nil && record.Kind() == e.Kind {
		return record
	}
	return nil
}

// Require returns the entry's record like [Entry.Record], and adds a gap if the node does not show its
// bytes. The gap's text calls the record what.
func (e Entry) Require(what string, gaps *Gaps) protocol.Record {
	if given, listed := e.Log.store.records[e.hash]; given.Body == "" {
		fate := "leaves out"
		if given.Withheld != nil {
			fate = "withholds"
		} else if listed {
			fate = "lacks or has refused"
		}
		gaps.Add(Gap{Verdict: Incomplete, Origin: e.Log.Origin, Record: e.hash, Admitted: listed},
			"Entry %d of %s is %s, which the node %s.", e.Index, e.Log.Origin, what, fate)
	}
	return e.Record()
}
