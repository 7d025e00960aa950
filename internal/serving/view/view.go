// Package view runs the parts of a node that derive state from its store.
//
// Such a part reads something when it opens, learns from each new record, saves what it has found
// out, and works in the background. It declares all of that in a [Part]:
//
//	view.Part{
//		Tables:  r.tables,  // loaded at the start, and saved whenever a key is marked
//		Learned: r.learned, // called with each new issuer record, observation and declaration
//		Jobs: []view.Job{{
//			Failure: "cannot check the domains", Role: view.Leader,
//			Step: view.Every(time.Hour, r.check), Wake: &r.wake, Retry: time.Minute,
//		}},
//	}
//
// A [Runtime] opens an ordered list of parts, and does their waking, retrying, saving, following and
// stopping. The order is the only rule about dependencies. A part may use earlier parts at any time.
// It may use later parts only from its jobs and from requests, because those start once all parts are
// open. Parts close in the reverse order.
//
// Several processes can share one database. One of them leads, and saves what it finds out. The others
// follow: they learn the same records, and take the leader's values through [Part.Follow].
package view

import (
	"context"

	"mirnode/protocol"
	"mirnode/store"
)

// Role says in which processes a part or a job runs. A node on files is its own leader.
type Role int

// The roles. The zero value is Everywhere.
const (
	Everywhere Role = iota
	Leader
	Follower
)

// includes reports whether something with the role r runs in a process with the given role.
func (r Role) includes(process Role) bool { return r == Everywhere || r == process }

// Row is one entry in the list of a node's parts.
type Row struct {
	Name string // the "package" of the lines that the part's jobs log
	Role Role
	Skip bool // the node's settings leave the part out
	// Open creates the part, but starts no work. After an error it must leave nothing open.
	Open func(ctx context.Context) (Part, error)
}

// Part declares what a part needs from the runtime. Every field is optional.
type Part struct {
	// Tables are loaded before Load is called. The leader saves them in the background, and once more
	// when it closes. A crash can lose the latest changes.
	Tables *Tables
	// Load reads whatever else the part derives from the store. Learned is already being called by
	// then, so no record is missed, but one may arrive both ways.
	Load func(ctx context.Context) error

	// Learned is called with each issuer record, observation and declaration that the store newly holds,
	// in order of arrival. A declaration comes again when a further log names it. Records that the store
	// held before the start do not come, so read those in Load. It must neither block nor call the store.
	Learned func(protocol.Record)
	// Appended is called at the leader with each claim that another process has stored. It must
	// neither block nor call the store.
	Appended func(*protocol.Claim)

	// Follows selects the values of the store's state that followers need. The leader must make the
	// same selection, because it notes only the changes of those values.
	Follows func(space, key string) bool
	// Follow brings a follower's part up to date after other processes have written. It gets the
	// selected values that have changed, which may be none, and it never gets them again.
	Follow func(ctx context.Context, changed []store.StateValue) error
	// Share saves what only the leader's memory has, besides Tables. It is called before each of the
	// leader's answers, so it must be cheap when there is nothing to save.
	Share func(ctx context.Context) error

	Jobs []Job

	// Retire lets go of the files that the parts of a new leader in the same process will open. The
	// jobs of a part with this field have ended by then. The part goes on answering readers.
	Retire func()
	// Close is called after all jobs and requests have ended.
	Close func() error
}

// EachValue returns a [Part.Follow] for a part that takes one value at a time, and cannot fail.
func EachValue(take func(space, key string, value []byte)) func(context.Context, []store.StateValue) error {
	return func(_ context.Context, changed []store.StateValue) error {
		for _, v := range changed {
			take(v.Space, v.Key, v.Value)
		}
		return nil
	}
}

// InSpace returns a [Part.Follows] that selects all values of one space.
func InSpace(name string) func(space, key string) bool {
	return func(space, _ string) bool { return space == name }
}
