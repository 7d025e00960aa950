package issuers

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"mirnode/protocol"
)

// MaxMoves bounds how often an issuer can move.
const MaxMoves = 15

// ledger has the moves and signed key revocations that the store holds. They are rare, because each
// needs an anchored key, so all of them are kept in memory. It is safe for concurrent use.
type ledger struct {
	version atomic.Uint64 // grows with each change, and is 0 while the ledger is empty

	mu       sync.RWMutex
	from, to map[string]*protocol.Move                  // by the ID that is left, and by the one that is taken
	revoked  map[string][]*protocol.IssuerKeyRevocation // by the signer's issuer ID
	known    map[[32]byte]bool                          // by record hash
}

// add takes a record in the order of the store, and reports whether it is new.
//
// A node accepts a second move of the same ID only on the word of a quorum of its named peers. That
// outranks whatever led to the first one, so the later move replaces it.
func (l *ledger) add(record protocol.Record) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.known[record.RecordHash()] {
		return false
	}
	if l.known == nil {
		l.from, l.to = map[string]*protocol.Move{}, map[string]*protocol.Move{}
		l.revoked, l.known = map[string][]*protocol.IssuerKeyRevocation{}, map[[32]byte]bool{}
	}
	switch r := record.(type) {
	case *protocol.Move:
		for _, replaced := range []*protocol.Move{l.from[r.IssuerID], l.to[r.To]} {
			if replaced != nil {
				delete(l.from, replaced.IssuerID)
				delete(l.to, replaced.To)
			}
		}
		l.from[r.IssuerID], l.to[r.To] = r, r
	case *protocol.IssuerKeyRevocation:
		l.revoked[r.IssuerID] = append(l.revoked[r.IssuerID], r)
	}
	l.known[record.RecordHash()] = true
	l.version.Add(1)
	return true
}

// concerns reports whether the ledger has anything about an ID. Every look-up asks this.
func (l *ledger) concerns(id string) bool {
	if l.version.Load() == 0 {
		return false
	}
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.from[id] != nil || l.to[id] != nil || l.revoked[id] != nil
}

// chain returns the IDs of an issuer and the moves between them, oldest first. It has at least the
// given ID, and ends where it would repeat one.
func (l *ledger) chain(id string) (ids []string, moves []*protocol.Move) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	ids = []string{id}
	for m := l.from[id]; m != nil && !slices.Contains(ids, m.To) && len(moves) < MaxMoves; m = l.from[m.To] {
		ids, moves = append(ids, m.To), append(moves, m)
	}
	for m := l.to[id]; m != nil && !slices.Contains(ids, m.IssuerID) && len(moves) < MaxMoves; m = l.to[m.IssuerID] {
		ids, moves = slices.Insert(ids, 0, m.IssuerID), slices.Insert(moves, 0, m)
	}
	return ids, moves
}

// revocations returns the key revocations that any of the IDs has signed, in the same order at all nodes.
func (l *ledger) revocations(ids []string) []*protocol.IssuerKeyRevocation {
	l.mu.RLock()
	defer l.mu.RUnlock()
	byText := make(map[string]*protocol.IssuerKeyRevocation)
	for _, id := range ids {
		for _, r := range l.revoked[id] {
			byText[string(r.Raw())] = r
		}
	}
	var found []*protocol.IssuerKeyRevocation
	for _, text := range slices.Sorted(maps.Keys(byText)) {
		found = append(found, byText[text])
	}
	return found
}

// Declared takes a move or a revocation of an issuer's key that the store holds, and ignores other
// records. It must get them in the order of the store, and may get one more than once. It does no I/O.
func (d *Directory) Declared(record protocol.Record) {
	if signed, ok := record.(*protocol.IssuerKeyRevocation); ok {
		d.options.Anchors.DateRevocation(signed)
	}
	switch record.(type) {
	case *protocol.Move, *protocol.IssuerKeyRevocation:
		if d.ledger.add(record) {
			d.generation.Add(1)
		}
	}
	if move, ok := record.(*protocol.Move); ok {
		d.options.Anchors.Moved(move)
		d.awaitInheritance(move.To)
	}
}

// awaitInheritance makes the check of an issuer's new ID due, unless it has the issuer's age already.
func (d *Directory) awaitInheritance(id string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if check := d.byIssuer[id]; check != nil && check.isConfirmed() && check.inherited.since.IsZero() {
		check.due = d.options.Now()
		d.reorder(check)
		d.wake.Send()
	}
}

// Left returns the move by which an issuer has left an ID, or nil. It does no I/O, so the store may
// call it while it reads.
func (d *Directory) Left(issuer []byte) *protocol.Move {
	if d.ledger.version.Load() == 0 {
		return nil
	}
	d.ledger.mu.RLock()
	defer d.ledger.mu.RUnlock()
	return d.ledger.from[string(issuer)]
}

// sameParty reports whether two IDs are those of one issuer.
func (d *Directory) sameParty(a, b string) bool {
	if a == b || !d.ledger.concerns(a) {
		return a == b
	}
	ids, _ := d.ledger.chain(a)
	return slices.Contains(ids, b)
}
