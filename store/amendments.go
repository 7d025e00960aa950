package store

import (
	"encoding/binary"
	"strings"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/changes"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/index"
	"mirnode/store/internal/indexkey"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
)

// An assertion is amended by revocations, by edits of its metadata, and by assertions that
// supersede it, all of the same issuer. Their index keys are made of the assertion's ID and the
// issuer's, so that those of other issuers are not among them. The assertion's envelope has a bit
// for whether there are any, whichever of the two came first.

// relation is what the committer must look up and change besides an item itself.
type relation struct {
	target         index.Lookup        // the assertion that the item amends; the zero hash: none
	issuer         string              // of the item; the target must have the same
	heldAmendments [2]index.Amendments // what amends the item itself, and came before it
}

func (r *relation) amends() bool { return r.target.Hash != [32]byte{} }

func targeting(id [32]byte) index.Lookup {
	return index.Lookup{By: index.ByIDHash, Kind: protocol.KindAssertion, Hash: id}
}

// ofAssertion returns an assertion's relation, and its index keys without the time and the home,
// which follow from log.db.
func (s *Store) ofAssertion(a *protocol.Assertion) (*relation, indexkey.Set, error) {
	p, id := &a.Payload, a.IDHash()
	f := envelope.AssertionFacts{Artifact: p.Artifact, Type: []byte(p.Type), Issuer: []byte(p.IssuerID)}
	r := &relation{
		issuer: p.IssuerID, heldAmendments: [2]index.Amendments{
			{IndexKey: s.indexKeys.AmendedBy(&id, f.Issuer)}, {IndexKey: s.indexKeys.EditedBy(&id, f.Issuer)},
		},
	}
	if p.Supersedes != "" {
		superseded, err := protocol.ParseAssertionID(p.Supersedes)
		if err != nil {
			return nil, indexkey.Set{}, err
		}
		f.Successor, f.Supersedes, r.target = true, superseded, targeting(superseded)
	}
	return r, s.indexKeys.OfAssertion(&f), nil
}

func (s *Store) ofRevocation(r *protocol.Revocation) (*relation, indexkey.Set, error) {
	id, err := protocol.ParseAssertionID(r.AssertionID)
	indexKeys := s.indexKeys.OfRevocation(&id, []byte(r.IssuerID))
	return &relation{issuer: r.IssuerID, target: targeting(id)}, indexKeys, err
}

func (s *Store) ofDirectRevocation(r *protocol.DirectRevocation) (*relation, indexkey.Set) {
	id := r.AssertionHash()
	return &relation{issuer: r.AssertedBy, target: targeting(id)}, s.indexKeys.OfRevocation(&id, []byte(r.AssertedBy))
}

// revokes reports whether records of a kind make an assertion inactive.
func revokes(kind protocol.Kind) bool {
	return kind == protocol.KindRevocation || kind == protocol.KindDirectRevocation
}

func (s *Store) ofEdit(e *protocol.MetadataEdit) (*relation, indexkey.Set, error) {
	id, err := protocol.ParseAssertionID(e.AssertionID)
	indexKeys := s.indexKeys.OfEdit(&id, []byte(e.IssuerID), e.Sequence)
	return &relation{issuer: e.IssuerID, target: targeting(id)}, indexKeys, err
}

// locate completes the index keys of an assertion or a revocation by its first log position: the
// time in the home's log, by which answers are ordered, and the home.
func (s *Store) locate(indexKeys *indexkey.Set, kind protocol.Kind, first envelope.Position, ingested int64) {
	if first.Log != 0 {
		ingested = first.Ingested
	}
	indexKeys.At = time.UnixMilli(ingested)
	log := s.logs.numbered(first.Log)
	if log == nil {
		return
	}
	indexKeys.At = indexKeys.At.Add(withinMilli(log, first.Index))
	if kind == protocol.KindAssertion {
		s.indexKeys.AddHome(indexKeys, log.origin.Domain)
	}
}

// withinMilli returns a time below a millisecond, which logs do not have. So records of the same
// millisecond are ordered by their positions in their homes' logs, on every node alike, and not by
// their arrival here. Homes are told apart by a part of their log's hash, of which there are a
// thousand.
func withinMilli(log *originLog, index uint64) time.Duration {
	const parts = 1_000
	return time.Duration(index%parts*parts + binary.BigEndian.Uint64(log.hash[:])%parts)
}

// indexKeysOf returns the index keys of a record that is held.
func (s *Store) indexKeysOf(r *envelope.Decoded) (indexKeys indexkey.Set, err error) {
	if r.Erased {
		return indexkey.Set{}, nil
	}
	switch r.Kind {
	case protocol.KindClaim:
		host := strings.ToLower(string(r.Domain))
		return s.indexKeys.OfClaimTexts(string(r.Subject), host, string(r.Type), r.ClaimedAt), nil
	case protocol.KindContentCode, protocol.KindFurtherCodes:
		code, err := parseCodes(r.Kind, r.Raw)
		if err != nil {
			return indexKeys, s.db.Corrupt(r.Seq, err)
		}
		return s.indexKeys.OfCode(&code.ContentCodePayload), nil
	case protocol.KindObservation:
		observation, err := protocol.ParseObservation(r.Raw)
		if err != nil {
			return indexKeys, s.db.Corrupt(r.Seq, err)
		}
		return s.indexKeys.OfObservation(observation), nil
	case protocol.KindAssertion:
		var f envelope.AssertionFacts
		if err := f.Read(r); err != nil {
			return indexKeys, s.db.Corrupt(r.Seq, err)
		}
		indexKeys = s.indexKeys.OfAssertion(&f)
	case protocol.KindRevocation, protocol.KindDirectRevocation, protocol.KindMetadata:
		var f envelope.AmendmentFacts
		if err := f.Read(r); err != nil {
			return indexKeys, s.db.Corrupt(r.Seq, err)
		}
		if r.Kind == protocol.KindMetadata {
			return s.indexKeys.OfEdit(&f.Target, f.Issuer, f.Sequence), nil
		}
		indexKeys = s.indexKeys.OfRevocation(&f.Target, f.Issuer)
	case protocol.KindIssuer:
		id, sequence, err := r.IssuerFacts()
		if err != nil {
			return indexKeys, s.db.Corrupt(r.Seq, err)
		}
		return s.indexKeys.OfIssuer(string(id), sequence), nil
	default:
		return indexKeys, nil
	}
	s.locate(&indexKeys, r.Kind, r.First, r.IngestedAt.UnixMilli())
	return indexKeys, nil
}

// relate notes what the committer must look up for an item besides the item itself.
func (r *request) relate(i *item) {
	if i.relation == nil {
		return
	}
	r.relations = append(r.relations, i.relation)
	if i.relation.amends() {
		r.lookups = append(r.lookups, &i.relation.target)
	}
}

// amended reports whether amendments of the item are held already: in this transaction, in memory,
// or on disk; and whether a revocation is among them.
func (t *transaction) amended(r *relation) (found, inactive bool) {
	for i := range r.heldAmendments {
		a := &r.heldAmendments[i]
		if a.IndexKey == 0 {
			continue
		}
		revoked, here := t.amending[a.IndexKey]
		found, inactive = found || here || a.Any, inactive || revoked || a.Inactive
		for _, memtable := range t.memtables {
			if memtable != nil {
				has, revoked := memtable.Amends(a.IndexKey)
				found, inactive = found || has, inactive || revoked
			}
		}
	}
	return found, inactive
}

// completeItem completes an item that has a relation, before it is written.
func (t *transaction) completeItem(i *item, first envelope.Position) {
	switch i.record.Kind {
	case protocol.KindAssertion, protocol.KindRevocation, protocol.KindDirectRevocation:
		t.store.locate(&i.indexKeys, i.record.Kind, first, t.ingested)
	}
	found, inactive := t.amended(i.relation)
	if found {
		envelope.MarkAmended(i.envelope)
	}
	if inactive && i.indexKeys.Active { // the record itself does not show this to a follower
		t.note.Entries = append(t.note.Entries, changes.Entry{Seq: t.seq, Keys: i.indexKeys})
		i.indexKeys.Active = false
	}
}

// amend marks the assertion that the item amends as amended, if it is held and has the same issuer,
// and as inactive if the item is a revocation. The item is written already.
func (t *transaction) amend(i *item) error {
	r := i.relation
	if !r.amends() {
		return nil
	}
	if t.amending == nil {
		t.amending = make(map[uint64]bool)
	}
	ends, indexKey := revokes(i.record.Kind), i.indexKeys.IndexKeys[i.indexKeys.Count-1]
	t.amending[indexKey] = t.amending[indexKey] || ends
	held, found, err := t.find(&r.target)
	if _, damaged := logdb.DamagedSeq(err); damaged { // it is marked when it is mended
		return nil
	}
	if err != nil || !found || held.Erased || held.Amended && !ends {
		return err
	}
	var f envelope.AssertionFacts
	if err := f.Read(&held); err != nil {
		return t.store.db.Corrupt(held.Seq, err)
	}
	if string(f.Issuer) != r.issuer {
		return nil
	}
	if ends {
		if err := t.end(&held); err != nil || held.Amended {
			return err
		}
	}
	encoded := t.envelope(held.Seq)
	envelope.MarkAmended(encoded)
	return t.rewrite(held.Seq, encoded)
}

// end notes that a revocation of the assertion is held. It precedes the revocation itself among the
// effects. If a crash loses them, deactivateAgain repeats them for each revocation that the index
// lacks.
func (t *transaction) end(held *envelope.Decoded) error {
	indexKeys, err := t.store.indexKeysOf(held)
	if err != nil {
		return err
	}
	t.effects = append(t.effects, effect{Names: index.Names{Seq: held.Seq}, indexKeys: indexKeys, end: true})
	return nil
}

// deactivation is a record, read from log.db at the start, by which an assertion may be inactive:
// a revocation, or an assertion that came after its amendments.
type deactivation struct {
	target [32]byte // the hash in the assertion's ID
	issuer string
	seq    uint64 // of the assertion; 0: it is looked up
}

// noteDeactivation notes a record that may make an assertion inactive. Its facts are valid:
// indexKeysOf has read them.
func (p *part) noteDeactivation(r *envelope.Decoded) {
	switch {
	case r.Erased:
	case revokes(r.Kind):
		var f envelope.AmendmentFacts
		if f.Read(r) == nil {
			p.deactivations = append(p.deactivations, deactivation{target: f.Target, issuer: string(f.Issuer)})
		}
	case r.Kind == protocol.KindAssertion && r.Amended:
		var f envelope.AssertionFacts
		if f.Read(r) == nil {
			p.deactivations = append(p.deactivations,
				deactivation{target: r.IDHash, issuer: string(f.Issuer), seq: r.Seq})
		}
	}
}

// deactivateAgain moves, in a memtable that was read from log.db, the entries of inactive
// assertions: of those that a revocation in the memtable names, wherever they are, and of those in
// the memtable that were revoked before.
func (s *Store) deactivateAgain(x *index.Index, t *index.Memtable, parts []part) error {
	memtables := [...]*index.Memtable{t, x.Active, x.Flushing}
	return x.File.Read(func(view kv.Tx) error {
		return s.db.Read(func(tx kv.Tx) error {
			var onDisk index.View
			onDisk.Open(x.File, view)
			records := s.db.Records(tx)
			for i := range parts {
				for _, e := range parts[i].deactivations {
					seqs := []uint64{e.seq}
					if e.seq == 0 {
						target := targeting(e.target)
						seqs = onDisk.AppendCandidates(nil, &target)
						for _, memtable := range memtables {
							if memtable != nil {
								seq, _ := memtable.Sequence(&target)
								seqs = append(seqs, seq)
							}
						}
					} else if !s.inactiveBefore(&e, memtables[1:], &onDisk) {
						continue
					}
					if err := s.deactivateIn(t, &e, seqs, records); err != nil {
						return err
					}
				}
			}
			return nil
		})
	})
}

// inactiveBefore reports whether the memtables and the index on disk have a revocation of the
// assertion.
func (s *Store) inactiveBefore(e *deactivation, memtables []*index.Memtable, onDisk *index.View) bool {
	indexKey := s.indexKeys.AmendedBy(&e.target, []byte(e.issuer))
	for _, memtable := range memtables {
		if memtable == nil {
			continue
		}
		if _, inactive := memtable.Amends(indexKey); inactive {
			return true
		}
	}
	held := index.Amendments{IndexKey: indexKey}
	onDisk.FindAmendments(&held)
	return held.Inactive
}

// deactivateIn moves the entry of the assertion, if it is one of these records.
func (s *Store) deactivateIn(t *index.Memtable, e *deactivation, seqs []uint64, records *logdb.Cursor) error {
	for _, seq := range seqs {
		if seq == 0 || seq > s.lastSeq {
			continue
		}
		r, err := records.Record(seq)
		if err != nil {
			if err := s.db.PassOver(err); err != nil {
				return err
			}
			continue
		}
		if r.Erased || r.Kind != protocol.KindAssertion || r.IDHash != e.target {
			continue
		}
		var f envelope.AssertionFacts
		if err := f.Read(&r); err != nil {
			return s.db.Corrupt(seq, err)
		}
		if string(f.Issuer) != e.issuer {
			return nil
		}
		indexKeys, err := s.indexKeysOf(&r)
		if err != nil {
			return err
		}
		t.End(seq, &indexKeys)
		return nil
	}
	return nil
}
