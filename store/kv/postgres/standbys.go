package postgres

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"
)

// PostgreSQL lists backups and standbys side by side, and hides the columns that distinguish them
// from a user without privileges. This file decides from what every user can see.

// streamsQuery selects the physical replication connections and the permanent physical slots. A
// logical connection belongs to a database, even before it has a slot. A slot has no wal_status
// until it is first used.
const streamsQuery = `(SELECT jsonb_agg(jsonb_build_object('pid', r.pid, 'name', r.application_name, 'copying',
		r.pid IN (SELECT pid FROM pg_stat_progress_basebackup) OR EXISTS (SELECT FROM pg_replication_slots
			WHERE active_pid = r.pid AND temporary AND starts_with(slot_name, 'pg_basebackup_'))))
		FROM pg_stat_replication r JOIN pg_stat_activity a USING (pid) WHERE a.datid IS NULL),
	(SELECT jsonb_agg(jsonb_build_object('name', slot_name, 'pid', active_pid))
		FROM pg_replication_slots WHERE slot_type = 'physical' AND NOT temporary AND wal_status IS NOT NULL)`

// stream is a physical replication connection.
type stream struct {
	PID     int    `json:"pid"`
	Name    string `json:"name"`    // its application_name
	Copying bool   `json:"copying"` // it is part of a base backup
}

// slot is a permanent physical replication slot.
type slot struct {
	Name string `json:"name"`
	PID  int    `json:"pid"` // of the stream that uses it; 0 if it is idle
}

// backupTools are the default application names of programs that cannot be promoted.
var backupTools = []string{"pg_basebackup", "pg_receivewal", "barman_streaming_backup", "barman_receive_wal"}

// SplitNames turns a list that is separated by commas into a value for Options.NeverPromoted.
func SplitNames(list string) (names []string) {
	for name := range strings.SplitSeq(list, ",") {
		if name = strings.TrimSpace(name); name != "" {
			names = append(names, name)
		}
	}
	return names
}

// streamPatience is how long a new stream has to show that it is a backup. Until it sends its first
// commands, pg_basebackup looks exactly like a standby.
const streamPatience = 3 * time.Second

// streamID identifies a stream from one check to the next.
type streamID struct {
	pid  int
	name string
}

func (c stream) id() streamID { return streamID{c.PID, c.Name} }

// streamState is what the checks have found out about a stream.
type streamState struct {
	copied bool      // it was seen taking a base backup
	due    time.Time // when it begins to count as a standby, unless it is harmless
}

// standbys tracks which streams and slots may belong to an asynchronous standby. It is safe for
// concurrent use.
type standbys struct {
	neverPromoted []string // application names and slot names

	mu      sync.Mutex
	streams map[streamID]streamState
	// harmlessSlots has all slots by name, and whether the last user of each was harmless.
	harmlessSlots map[string]bool
	// remembered has the names of standbys without a slot, which leave no trace when they are cut off.
	remembered map[string]bool
	undecided  bool // a stream is too new to be judged
}

// observe takes the result of a check.
func (s *standbys) observe(now time.Time, synchronous bool, streams []stream, slots []slot) {
	s.mu.Lock()
	defer s.mu.Unlock()
	// The two connections of a base backup may have only their name in common.
	backups := map[string]bool{}
	for _, c := range streams {
		if c.Copying || s.streams[c.id()].copied {
			backups[c.Name] = true
		}
	}
	harmlessSlots, slotOf := map[string]bool{}, map[int]string{}
	for _, slot := range slots {
		harmlessSlots[slot.Name] = s.harmlessSlots[slot.Name] || s.named(slot.Name)
		slotOf[slot.PID] = slot.Name
	}
	states := map[streamID]streamState{}
	s.undecided = false
	for _, c := range streams {
		state, known := s.streams[c.id()]
		state.copied = state.copied || c.Copying
		harmless := backups[c.Name] || slices.Contains(backupTools, c.Name) || s.named(c.Name)
		slot, hasSlot := slotOf[c.PID]
		if !known || harmless || hasSlot { // a stream gives up its slot shortly before it ends
			state.due = now.Add(streamPatience)
		}
		switch {
		case hasSlot:
			harmlessSlots[slot] = harmless || s.named(slot)
		case harmless:
		case synchronous:
			state.due = now // it counts as soon as synchronous_standby_names is emptied
		case now.Before(state.due):
			s.undecided = true
		default:
			set(&s.remembered, c.Name, true)
		}
		states[c.id()] = state
	}
	s.streams, s.harmlessSlots = states, harmlessSlots
	if synchronous {
		s.remembered = nil
	}
}

func (s *standbys) named(name string) bool { return slices.Contains(s.neverPromoted, name) }

// found describes, in order, the streams and slots that count as standbys.
func (s *standbys) found() (descriptions []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for name := range s.remembered {
		descriptions = append(descriptions, fmt.Sprintf("the connection %q", name))
	}
	for name, harmless := range s.harmlessSlots {
		if !harmless {
			descriptions = append(descriptions, fmt.Sprintf("the slot %q", name))
		}
	}
	slices.Sort(descriptions)
	return descriptions
}

// pending reports whether a stream was too new to be judged at the last check.
func (s *standbys) pending() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.undecided
}
