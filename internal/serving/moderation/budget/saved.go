package budget

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"mirnode/internal/serving/view"
	"mirnode/store"
)

// The ledger is kept in two spaces of the store's state. One has today's snapshot, and the other
// has a marker under each verified partner's domain, which followers read.
const (
	ledgerSpace, ledgerKey = "budgets", "today"
	partnerSpace           = "budget-partners"

	// savedAccounts is how many of the largest accounts are saved. They fit into one value of the state
	// even with the longest names, and each of the others has less than 1 % of the total.
	savedAccounts = 150
	// syncEvery is the time between two syncs, and therefore what a crash can lose.
	syncEvery = 2 * time.Second
)

// The values in partnerSpace.
var savedExempt, savedSignedUp = []byte{1}, []byte{2}

// Store keeps the ledger across restarts: a *store.Store.
type Store interface {
	State(space string) (map[string][]byte, error)
	PutStates(ctx context.Context, values []store.StateValue) error
}

// snapshot is the saved form of a ledger.
type snapshot struct {
	Day time.Time `json:"day"`
	totals
	Read        totals         `json:"read,omitzero"`
	FromReserve int64          `json:"fromReserve,omitzero"`
	Accounts    []savedAccount `json:"accounts"`
	// Samples does not have the name "samples", under which versions up to 0.6 save the size of the store alone.
	Samples []sample `json:"sizes"`
	// Partners is a hash of the saved partners, so that followers read them only after a change.
	Partners string `json:"partners,omitzero"`
}

type savedAccount struct {
	payer
	Bytes [classes]int64 `json:"bytes"`
}

// Part calls Sync and SendNotices regularly, and counts the claims that other processes accept.
func (l *Ledger) Part() view.Part {
	return view.Part{
		Appended: l.Count,
		Jobs: []view.Job{{
			Failure: "cannot save or read the storage budgets; they still apply",
			Step:    view.Every(syncEvery, l.Sync), Delay: syncEvery,
		}, {
			Failure: "cannot tell a team that its storage budget is used up",
			Step:    view.Every(syncEvery, func(context.Context) error { return l.SendNotices() }), Delay: syncEvery,
		}},
	}
}

// Sync measures the disk, and saves what has changed. A follower reads what
// the leader has saved instead. Call it once after Open, when the partners are known, and once before
// the store closes.
func (l *Ledger) Sync(ctx context.Context) error {
	l.syncing.Lock()
	defer l.syncing.Unlock()
	l.measure()
	if l.options.Follower {
		return l.load()
	}
	if err := l.savePartners(ctx); err != nil {
		return err
	}
	return l.save(ctx)
}

// load raises the accounts to what was saved. The saved accounts already include what this process
// has stored, up to a moment ago.
func (l *Ledger) load() error {
	values, err := l.options.Store.State(ledgerSpace)
	if err != nil {
		return err
	}
	var saved snapshot
	if json.Unmarshal(values[ledgerKey], &saved) != nil {
		return nil // nothing was saved yet, and a damaged value must not stop the node
	}
	if saved.Partners != l.partnersSaved {
		if values, err = l.options.Store.State(partnerSpace); err != nil {
			return err
		}
		l.setPartners(values)
		l.partnersSaved = saved.Partners
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.samples = saved.Samples
	if l.turnDay(); !saved.Day.Equal(l.today) {
		return nil
	}
	l.stored.raiseTo(saved.totals)
	l.read.raiseTo(saved.Read)
	l.fromReserve = max(l.fromReserve, saved.FromReserve)
	for _, one := range saved.Accounts {
		a := l.account(one.payer)
		for class, stored := range one.Bytes {
			a.bytes[class] = max(a.bytes[class], stored)
		}
	}
	return nil
}

func (t *totals) raiseTo(saved totals) {
	t.Strangers = max(t.Strangers, saved.Strangers)
	t.SignedUp = max(t.SignedUp, saved.SignedUp)
	t.NoDomain = max(t.NoDomain, saved.NoDomain)
}

func (l *Ledger) save(ctx context.Context) error {
	saved, changed := l.takeSnapshot()
	if !changed {
		return nil
	}
	value, err := json.Marshal(saved)
	if err == nil {
		err = l.options.Store.PutStates(ctx, []store.StateValue{{Space: ledgerSpace, Key: ledgerKey, Value: value}})
	}
	if err != nil {
		l.markChanged()
	}
	return err
}

func (l *Ledger) takeSnapshot() (saved snapshot, changed bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.changed {
		return saved, false
	}
	l.changed = false
	saved = snapshot{
		Day: l.today, totals: l.stored, Read: l.read, FromReserve: l.fromReserve,
		Samples: slices.Clone(l.samples), Partners: l.partnersSaved,
	}
	for _, who := range l.largest(savedAccounts) {
		saved.Accounts = append(saved.Accounts, savedAccount{who, l.accounts[who].bytes})
	}
	return saved, true
}

func (l *Ledger) markChanged() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.changed = true
}

// setPartners takes the partners in their saved form.
func (l *Ledger) setPartners(values map[string][]byte) {
	partners := make(map[string]bool, len(values))
	for domain, value := range values {
		partners[domain] = bytes.Equal(value, savedExempt)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.partners = partners
}

// savePartners asks who the partners are, and saves changes for the followers, which know no issuers.
func (l *Ledger) savePartners(ctx context.Context) error {
	if l.options.Partners == nil {
		return nil
	}
	created, signedUp := l.options.Partners()
	if last := l.lastPartners; last != nil && slices.Equal(created, last[0]) && slices.Equal(signedUp, last[1]) {
		return nil // the rest takes long with thousands of partners
	}
	l.lastPartners = nil
	partners, hash := make(map[string][]byte), ""
	for _, domain := range signedUp {
		partners[domain] = savedSignedUp
	}
	for _, domain := range created {
		partners[domain] = savedExempt
	}
	if l.setPartners(partners); len(partners) > 0 {
		hash = fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, partners))) // fmt sorts the keys
	}
	if hash == l.partnersSaved {
		l.lastPartners = [][]string{slices.Clone(created), slices.Clone(signedUp)}
		return nil
	}
	saved, err := l.options.Store.State(partnerSpace)
	if err != nil {
		return err
	}
	var changes []store.StateValue
	for domain := range saved {
		if partners[domain] == nil {
			changes = append(changes, store.StateValue{Space: partnerSpace, Key: domain})
		}
	}
	for domain, value := range partners {
		if !bytes.Equal(saved[domain], value) {
			changes = append(changes, store.StateValue{Space: partnerSpace, Key: domain, Value: value})
		}
	}
	if err := l.options.Store.PutStates(ctx, changes); err != nil {
		return err
	}
	l.partnersSaved = hash
	l.markChanged()
	return nil
}
