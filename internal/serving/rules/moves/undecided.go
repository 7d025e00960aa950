package moves

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"mirnode/internal/serving/view"
	"mirnode/protocol"
	"mirnode/store"
)

// undecidedSpace is the space of the store's state that has the lists of [undecided], under the assertions' IDs.
const undecidedSpace = "undecided-revocations"

// waiting is a direct revocation in quarantine that may be valid. Its JSON is a stored format.
type waiting struct {
	withdrawal
	Record  []byte    `json:"record"`  // its hash
	Claimed time.Time `json:"claimed"` // see logtime.Dates
}

// undecided finds such revocations by their assertion, which the quarantine cannot do as quickly as every
// look-up needs it. It is safe for concurrent use.
type undecided struct {
	store   *store.Store
	tables  *view.Tables
	unsaved *view.Pending[string]

	mu          sync.RWMutex
	byAssertion map[[32]byte][]waiting // the lists never change
}

func newUndecided(s *store.Store) *undecided {
	u := &undecided{store: s, tables: view.NewTables(s), byAssertion: map[[32]byte][]waiting{}}
	u.unsaved = u.tables.Add(view.Table{Space: undecidedSpace, Load: u.load, Encode: u.encode})
	return u
}

func (u *undecided) part() view.Part {
	return view.Part{
		Tables: u.tables, Load: u.prune, Follows: view.InSpace(undecidedSpace),
		Follow: view.EachValue(func(_, id string, value []byte) { u.load(id, value) }),
	}
}

func (u *undecided) about(assertion [32]byte) []waiting {
	u.mu.RLock()
	defer u.mu.RUnlock()
	return u.byAssertion[assertion]
}

// add notes a revocation, if there is room for it.
func (u *undecided) add(r *protocol.DirectRevocation, claimed time.Time) {
	assertion, record := r.AssertionHash(), r.RecordHash()
	u.mu.Lock()
	defer u.mu.Unlock()
	noted := slices.ContainsFunc(u.byAssertion[assertion], func(w waiting) bool {
		return bytes.Equal(w.Record, record[:]) && w.Claimed.Equal(claimed)
	})
	others := u.without(assertion, record)
	if !noted && len(others) < maxRevocations && len(u.byAssertion) < store.MaxStateKeys {
		u.set(assertion, append(others, waiting{withdrawalOf(r), record[:], claimed}))
		u.unsaved.Add(protocol.AssertionID(assertion))
	}
}

func (u *undecided) remove(assertion, record [32]byte) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if others := u.without(assertion, record); len(others) < len(u.byAssertion[assertion]) {
		u.set(assertion, others)
		u.unsaved.Add(protocol.AssertionID(assertion))
	}
}

// without returns a copy of an assertion's list that lacks a record. The caller holds mu.
func (u *undecided) without(assertion, record [32]byte) []waiting {
	isRecord := func(w waiting) bool { return bytes.Equal(w.Record, record[:]) }
	return slices.DeleteFunc(slices.Clone(u.byAssertion[assertion]), isRecord)
}

// set replaces an assertion's list. The caller holds mu.
func (u *undecided) set(assertion [32]byte, list []waiting) {
	if len(list) == 0 {
		delete(u.byAssertion, assertion)
	} else {
		u.byAssertion[assertion] = list
	}
}

// prune removes the revocations that have left the quarantine unnoticed, as just before a crash.
func (u *undecided) prune(ctx context.Context) error {
	u.mu.RLock()
	all := maps.Clone(u.byAssertion)
	u.mu.RUnlock()
	for assertion, list := range all {
		for _, w := range list {
			record := [sha256.Size]byte(w.Record)
			if _, err := u.store.Waiting(ctx, record); errors.Is(err, store.ErrNotFound) {
				u.remove(assertion, record)
			}
		}
	}
	return ctx.Err()
}

func (u *undecided) load(id string, value []byte) {
	assertion, err := protocol.ParseAssertionID(id)
	if err != nil {
		return
	}
	var list []waiting
	_ = json.Unmarshal(value, &list) // the value of a removed list is empty
	u.mu.Lock()
	defer u.mu.Unlock()
	u.set(assertion, slices.DeleteFunc(list, func(w waiting) bool { return len(w.Record) != sha256.Size }))
}

func (u *undecided) encode(id string) ([]byte, error) {
	assertion, err := protocol.ParseAssertionID(id)
	list := u.about(assertion)
	if err != nil || list == nil {
		return nil, err
	}
	return json.Marshal(list)
}
