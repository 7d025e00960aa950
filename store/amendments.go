package store

import (
	"encoding/binary"
	"strings"
	"time"

	"mirnode/protocol"
	"mirnode/store/kv"
)

// An assertion is amended by revocations, by edits of its metadata, and by assertions that
// supersede it, all of the same issuer. Their index keys are made of the assertion's ID and the
// issuer's, so that those of other issuers are not among them. The assertion's envelope has a bit
// for whether there are any, whichever of the two came first.

// relation is what the committer must look up and change besides an item itself.
type relation struct {
	target         lookup        // the assertion that the item amends; the zero hash: none
	issuer         string        // of the item; the target must have the same
	heldAmendments [2]amendments // what amends the item itself, and came before it
}

// amendments are what the index on disk has for an index key of amendments.
type amendments struct {
	indexKey uint64 // 0: nothing is looked up
	prefix   [8]byte
	read     int
	found    bool
	inactive bool // a revocation is among them
}

// Prefix and Found make it a look-up in the index on disk.
func (a *amendments) Prefix() []byte {
	a.read = 0
	binary.BigEndian.PutUint64(a.prefix[:], a.indexKey)
	return a.prefix[:]
}

// Found takes one of the amendments.
func (a *amendments) Found(_, value []byte) (more bool) {
	a.read++
	a.found, a.inactive = true, a.inactive || len(value) == 8 && beUint64(value) == revocationAttribute
	return a.read < maxAmendments
}

func (r *relation) amends() bool { return r.target.hash != [32]byte{} }

func targeting(id [32]byte) lookup {
	return lookup{by: byIDHash, kind: protocol.KindAssertion, hash: id}
}

func (h indexKeyHasher) amendedBy(id *[32]byte, issuer []byte) uint64 {
	return h.hashed(byAmended, id, issuer)
}

func (h indexKeyHasher) editedBy(id *[32]byte, issuer []byte) uint64 {
	return h.hashed(byEdited, id, issuer)
}

// ofAssertion returns an assertion's relation, and its index keys without the time and the home,
// which follow from log.db.
func (s *Store) ofAssertion(a *protocol.Assertion) (*relation, recordIndexKeys, error) {
	p, id := &a.Payload, a.IDHash()
	f := assertionFacts{artifact: p.Artifact, typ: []byte(p.Type), issuer: []byte(p.IssuerID)}
	r := &relation{
		issuer: p.IssuerID, heldAmendments: [2]amendments{
			{indexKey: s.indexKeys.amendedBy(&id, f.issuer)}, {indexKey: s.indexKeys.editedBy(&id, f.issuer)},
		},
	}
	if p.Supersedes != "" {
		superseded, err := protocol.ParseAssertionID(p.Supersedes)
		if err != nil {
			return nil, recordIndexKeys{}, err
		}
		f.successor, f.supersedes, r.target = true, superseded, targeting(superseded)
	}
	return r, s.indexKeys.ofAssertion(&f), nil
}

func (h indexKeyHasher) ofAssertion(f *assertionFacts) recordIndexKeys {
	t := recordIndexKeys{
		indexKeys: [3]uint64{h.hashed(byArtifact, &f.artifact, nil), h.indexKey(byIssuer, string(f.issuer))}, count: 2,
		attribute: h.issuerAttributes(f.issuer, f.typ), active: true,
	}
	if f.successor {
		t.indexKeys[2], t.count = h.amendedBy(&f.supersedes, f.issuer), 3
	}
	return t
}

func (s *Store) ofRevocation(r *protocol.Revocation) (*relation, recordIndexKeys, error) {
	id, err := protocol.ParseAssertionID(r.AssertionID)
	indexKeys := recordIndexKeys{
		indexKeys: [3]uint64{s.indexKeys.amendedBy(&id, []byte(r.IssuerID))}, count: 1, attribute: revocationAttribute,
	}
	return &relation{issuer: r.IssuerID, target: targeting(id)}, indexKeys, err
}

func (s *Store) ofEdit(e *protocol.MetadataEdit) (*relation, recordIndexKeys, error) {
	id, err := protocol.ParseAssertionID(e.AssertionID)
	indexKeys := s.indexKeys.ofEdit(&id, []byte(e.IssuerID), e.Sequence)
	return &relation{issuer: e.IssuerID, target: targeting(id)}, indexKeys, err
}

// bySequence returns a time for the keys of what is ordered by sequence numbers, which are below
// 2^53.
func bySequence(n uint64) time.Time { return time.Unix(0, int64(n)) }

func (h indexKeyHasher) ofIssuer(id string, sequence uint64) recordIndexKeys {
	return recordIndexKeys{indexKeys: [3]uint64{h.indexKey(byIssuerRecord, id)}, count: 1, at: bySequence(sequence)}
}

func (h indexKeyHasher) ofEdit(id *[32]byte, issuer []byte, sequence uint64) recordIndexKeys {
	return recordIndexKeys{indexKeys: [3]uint64{h.editedBy(id, issuer)}, count: 1, at: bySequence(sequence)}
}

// locate completes the index keys of an assertion or a revocation by its first log position: the
// time in the home's log, by which answers are ordered, and the home.
func (s *Store) locate(indexKeys *recordIndexKeys, kind protocol.Kind, first logPosition, ingested int64) {
	if first.log != 0 {
		ingested = first.ingested
	}
	indexKeys.at = time.UnixMilli(ingested)
	log := s.logs.numbered(first.log)
	if log == nil {
		return
	}
	indexKeys.at = indexKeys.at.Add(withinMilli(log, first.index))
	if kind == protocol.KindAssertion {
		indexKeys.attribute |= s.indexKeys.indexKey(byDomain, log.origin.Domain) & domainAttribute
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
func (s *Store) indexKeysOf(r *logRecord) (indexKeys recordIndexKeys, err error) {
	if r.erased {
		return recordIndexKeys{}, nil
	}
	switch r.Kind {
	case protocol.KindClaim:
		return s.indexKeys.of(string(r.subject), strings.ToLower(string(r.domain)), string(r.typ), r.ClaimedAt), nil
	case protocol.KindContentCode:
		code, err := protocol.ParseContentCode(r.Raw)
		if err != nil {
			return indexKeys, s.db.corrupt(r.Seq, err)
		}
		return s.indexKeys.ofCode(&code.ContentCodePayload), nil
	case protocol.KindObservation:
		observation, err := protocol.ParseObservation(r.Raw)
		if err != nil {
			return indexKeys, s.db.corrupt(r.Seq, err)
		}
		return s.indexKeys.ofObservation(observation), nil
	case protocol.KindAssertion:
		var f assertionFacts
		if err := f.read(r); err != nil {
			return indexKeys, s.db.corrupt(r.Seq, err)
		}
		indexKeys = s.indexKeys.ofAssertion(&f)
	case protocol.KindRevocation, protocol.KindMetadata:
		var f amendmentFacts
		if err := f.read(r); err != nil {
			return indexKeys, s.db.corrupt(r.Seq, err)
		}
		if r.Kind == protocol.KindMetadata {
			return s.indexKeys.ofEdit(&f.target, f.issuer, f.sequence), nil
		}
		indexKeys = recordIndexKeys{
			indexKeys: [3]uint64{s.indexKeys.amendedBy(&f.target, f.issuer)}, count: 1, attribute: revocationAttribute,
		}
	case protocol.KindIssuer:
		id, sequence, err := r.issuerFacts()
		if err != nil {
			return indexKeys, s.db.corrupt(r.Seq, err)
		}
		return s.indexKeys.ofIssuer(string(id), sequence), nil
	default:
		return indexKeys, nil
	}
	s.locate(&indexKeys, r.Kind, r.first, r.IngestedAt.UnixMilli())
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
		if a.indexKey == 0 {
			continue
		}
		revoked, here := t.amending[a.indexKey]
		found, inactive = found || here || a.found, inactive || revoked || a.inactive
		for _, memtable := range t.memtables {
			if memtable != nil {
				has, revoked := memtable.amends(a.indexKey)
				found, inactive = found || has, inactive || revoked
			}
		}
	}
	return found, inactive
}

// completeItem completes an item that has a relation, before it is written.
func (t *transaction) completeItem(i *item, first logPosition) {
	switch i.record.Kind {
	case protocol.KindAssertion, protocol.KindRevocation:
		t.store.locate(&i.indexKeys, i.record.Kind, first, t.ingested)
	}
	found, inactive := t.amended(i.relation)
	if found {
		i.envelope[stateOffset] |= stateAmended
	}
	i.indexKeys.active = i.indexKeys.active && !inactive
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
	revokes, indexKey := i.record.Kind == protocol.KindRevocation, i.indexKeys.indexKeys[i.indexKeys.count-1]
	t.amending[indexKey] = t.amending[indexKey] || revokes
	held, found, err := t.find(&r.target)
	if _, damaged := damagedRecord(err); damaged { // it is marked when it is mended
		return nil
	}
	if err != nil || !found || held.erased || held.amended && !revokes {
		return err
	}
	var f assertionFacts
	if err := f.read(&held); err != nil {
		return t.store.db.corrupt(held.Seq, err)
	}
	if string(f.issuer) != r.issuer {
		return nil
	}
	if revokes {
		if err := t.end(&held); err != nil || held.amended {
			return err
		}
	}
	envelope := t.envelope(held.Seq)
	envelope[stateOffset] |= stateAmended
	return t.rewrite(held.Seq, envelope)
}

// Among the entries of an artifact the active assertions come first, newest first, and then the
// inactive ones. So however many are revoked or superseded, they come after all that are in force,
// and one index key finds both. The transaction with the revocation of an assertion moves its
// entry; so does the start of the store for records that the index lacks. An inactive assertion
// never becomes active again.

// revocationAttribute is the attribute of a revocation's entry. That of a successor has another
// one.
const revocationAttribute = 2

// The attribute of an artifact's entry is the hash of the home's domain (domainAttribute), that of
// the issuer, and the type's number. The lowest bit stays 0: see removed.
const (
	issuerAttribute = 0xffff_ff00
	kindAttribute   = 0xfe
)

// typeNumbers are the types of assertions. A type's number in attributes is its index plus one. The
// list must only grow at its end.
var typeNumbers = [...]protocol.AssertionType{
	protocol.IssuedBy, protocol.NotIssuedBy, protocol.Dispute, protocol.RoleScope, protocol.Intent, protocol.Method,
	protocol.LicensedTo, protocol.TransformedBy,
}

func attributeOfType(typ string) uint64 {
	for i := range typeNumbers {
		if string(typeNumbers[i]) == typ {
			return uint64(i+1) << 1
		}
	}
	return 0
}

// typeIn returns the type in an attribute; "" for one that this program does not know.
func typeIn(attribute uint64) protocol.AssertionType {
	if n := attribute & kindAttribute >> 1; n > 0 && n <= uint64(len(typeNumbers)) {
		return typeNumbers[n-1]
	}
	return ""
}

// issuerAttributes returns the part of an assertion's attribute that follows from its document.
func (h indexKeyHasher) issuerAttributes(issuer, typ []byte) uint64 {
	return h.indexKey(byIssuer, string(issuer))&issuerAttribute | attributeOfType(string(typ))
}

// end notes that a revocation of the assertion is held. It precedes the revocation itself among the
// effects. If a crash loses them, deactivateAgain repeats them for each revocation that the index
// lacks.
func (t *transaction) end(held *logRecord) error {
	indexKeys, err := t.store.indexKeysOf(held)
	if err != nil {
		return err
	}
	t.effects = append(t.effects, effect{names: names{seq: held.Seq}, indexKeys: indexKeys, end: true})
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
func (p *part) noteDeactivation(r *logRecord) {
	switch {
	case r.erased:
	case r.Kind == protocol.KindRevocation:
		var f amendmentFacts
		if f.read(r) == nil {
			p.deactivations = append(p.deactivations, deactivation{target: f.target, issuer: string(f.issuer)})
		}
	case r.Kind == protocol.KindAssertion && r.amended:
		var f assertionFacts
		if f.read(r) == nil {
			p.deactivations = append(p.deactivations,
				deactivation{target: r.IDHash, issuer: string(f.issuer), seq: r.Seq})
		}
	}
}

// deactivateAgain moves, in a memtable that was read from log.db, the entries of inactive
// assertions: of those that a revocation in the memtable names, wherever they are, and of those in
// the memtable that were revoked before.
func (s *Store) deactivateAgain(x *indexed, t *memtable, parts []part) error {
	memtables := [...]*memtable{t, x.active, x.flushing}
	return x.file.view(func(index kv.Tx) error {
		return s.db.view(func(tx kv.Tx) error {
			ids, indexKeys := index.Bucket(idsBucket).Cursor(), index.Bucket(indexKeysBucket)
			records := s.db.records(tx)
			for i := range parts {
				for _, e := range parts[i].deactivations {
					seqs := []uint64{e.seq}
					if e.seq == 0 {
						seqs = appendCandidates(nil, ids, e.target[:8])
						for _, memtable := range memtables {
							if memtable != nil {
								seqs = append(seqs, memtable.ids[short(e.target)])
							}
						}
					} else if !s.inactiveBefore(&e, memtables[1:], indexKeys) {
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
func (s *Store) inactiveBefore(e *deactivation, memtables []*memtable, indexKeys kv.Bucket) bool {
	indexKey := s.indexKeys.amendedBy(&e.target, []byte(e.issuer))
	for _, memtable := range memtables {
		if memtable == nil {
			continue
		}
		if _, inactive := memtable.amends(indexKey); inactive {
			return true
		}
	}
	held := amendments{indexKey: indexKey}
	kv.LookUp(indexKeys, []kv.Lookup{&held})
	return held.inactive
}

// deactivateIn moves the entry of the assertion, if it is one of these records.
func (s *Store) deactivateIn(t *memtable, e *deactivation, seqs []uint64, records *recordCursor) error {
	for _, seq := range seqs {
		if seq == 0 || seq > s.lastSeq {
			continue
		}
		r, err := records.record(seq)
		if err != nil {
			if err := s.db.passOver(err); err != nil {
				return err
			}
			continue
		}
		if r.erased || r.Kind != protocol.KindAssertion || r.IDHash != e.target {
			continue
		}
		var f assertionFacts
		if err := f.read(&r); err != nil {
			return s.db.corrupt(seq, err)
		}
		if string(f.issuer) != e.issuer {
			return nil
		}
		indexKeys, err := s.indexKeysOf(&r)
		if err != nil {
			return err
		}
		t.end(seq, &indexKeys)
		return nil
	}
	return nil
}

// logOrder is the order in which records were taken in by the home of their subject. Of two records
// that exclude each other the first counts, on every node alike.
type logOrder struct {
	at         time.Time
	log        uint32
	index, seq uint64
}

func (r *logRecord) logOrder() logOrder {
	return logOrder{r.homeIngestedAt(), r.first.log, r.first.index, r.Seq}
}

// before reports whether t is earlier: by the time in the home's log, then by the position there,
// in whatever order the bodies came.
func (t logOrder) before(u logOrder) bool {
	if c := t.at.Compare(u.at); c != 0 {
		return c < 0
	}
	if t.log != 0 && t.log == u.log {
		return t.index < u.index
	}
	return t.seq < u.seq
}

// sameTime reports whether two sort keys have the same time.
func (p sortKey) sameTime(q sortKey) bool { return p.high == q.high && p.low>>56 == q.low>>56 }
