package mirror

import (
	"context"
	"errors"
	"runtime"

	"mirnode/protocol"
	"mirnode/store"
)

// homeRecords verifies the records that depend on earlier ones in the logs of one home: issuer
// records, assertions, revocations and metadata edits. It caches what the store has of them,
// updated by the records of one batch. It lives for that batch, and is for one goroutine, which
// holds the home's lock until the outcomes are stored.
//
// The result depends only on the home's logs and the bodies, never on the order in which bodies
// arrive, so that all nodes with the same records answer the same:
//
//   - An issuer's records are verified in log order. All else that the issuer signs is verified
//     with the issuer record in force at its position, and waits while an earlier record of
//     that issuer may still arrive.
//   - Where one record excludes others (assertions with one payload, revocations of one assertion
//     by one key, edits with one sequence number, and the limited assertions about an artifact) the
//     first in the log counts. If its body arrives late, it replaces the one that is held.
type homeRecords struct {
	m    *Mirror
	home string // domain

	// What the store has of this home. It is read once, and the decisions about the batch change it.
	issuers    map[string]*knownIssuer
	assertions map[[32]byte]*heldAssertion // by ID; nil: not held
	counts     map[[32]byte]int            // held assertions of this home, by artifact
	// slots are the assertions of this home in log order, of artifacts that have reached the limit.
	slots map[[32]byte][]slot

	// What the store has, without the batch.
	missing     map[protocol.Kind][]store.LogPosition // missing bodies
	quarantined map[string][][]store.LogPosition      // records by the ID of an issuer or assertion

	missingIssuers *missingIssuers // of the store and the batch; nil until it is needed

	// What is known of the batch. decide fills it.
	verified  map[positionName]bool                 // positions of its records
	lacked    map[protocol.Kind][]store.LogPosition // those whose bodies are missing
	waiting   map[string]bool                       // IDs of issuers and assertions with a record for quarantine
	heldLater map[[32]byte]bool                     // held records that the batch has at an earlier position
	replaced  map[[32]byte]bool                     // held records that one of the batch replaces
	unblocked []string                              // what it provides for waiting records
}

// knownIssuer is what homeRecords knows of an issuer.
type knownIssuer struct {
	newest    *protocol.Issuer  // nil: none is held
	position  store.LogPosition // of newest, in the home's logs
	fromBatch *protocol.Issuer  // the newest of the batch; nil: none
}

// heldAssertion is what homeRecords knows of an assertion.
type heldAssertion struct {
	record   [32]byte
	issuer   string
	position store.LogPosition
	// revocations has the first revocation by each key, under its fingerprint.
	revocations map[string]heldRevocation
	edit        [32]byte           // record hash of the newest metadata edit
	sequence    uint64             // of that edit; 0: none
	edited      *store.LogPosition // position of that edit; nil until it is needed
}

// heldRevocation is what homeRecords knows of a revocation.
type heldRevocation struct {
	record, id [32]byte
	position   *store.LogPosition // nil until it is needed
}

func (a *heldAssertion) setRevocation(fingerprint string, r heldRevocation) {
	if a.revocations == nil {
		a.revocations = make(map[string]heldRevocation)
	}
	a.revocations[fingerprint] = r
}

// positionName is a log position as a map key.
type positionName struct {
	origin string
	index  uint64
}

// slot is one of the assertions about an artifact.
type slot struct {
	position   store.LogPosition
	record, id [32]byte
}

func (m *Mirror) newHomeRecords(home string) *homeRecords {
	return &homeRecords{
		m: m, home: home, issuers: make(map[string]*knownIssuer), assertions: make(map[[32]byte]*heldAssertion),
		counts: make(map[[32]byte]int), slots: make(map[[32]byte][]slot), verified: make(map[positionName]bool),
		lacked: make(map[protocol.Kind][]store.LogPosition), waiting: make(map[string]bool),
		heldLater: make(map[[32]byte]bool), replaced: make(map[[32]byte]bool),
		missing: make(map[protocol.Kind][]store.LogPosition), quarantined: make(map[string][][]store.LogPosition),
	}
}

// decide decides the outcomes of pending records, which must be in log order. The error is the
// store's or the context's.
func (h *homeRecords) decide(ctx context.Context, pending []pendingRecord) error {
	hashes := make([][32]byte, len(pending))
	for i := range pending {
		hashes[i] = pending[i].hash
	}
	have, err := h.m.store.Have(ctx, hashes)
	if err != nil {
		return storeFailure("looking for records", err)
	}
	for i := range pending {
		p := &pending[i]
		if err := h.checkHeld(ctx, p, have[i]); err != nil {
			return err
		}
		for _, position := range p.positions {
			h.verified[positionName{position.Origin, position.Index}] = true
		}
		if p.outcome.State == store.Missing && !p.givenUp {
			h.lacked[p.kind] = append(h.lacked[p.kind], p.firstPosition(h.home))
		}
	}
	for i := range pending {
		p := &pending[i]
		if issuer, yes := p.record.(*protocol.Issuer); yes {
			err = h.issuerRecord(ctx, p, issuer)
		} else if p.open {
			err = h.findIssuer(ctx, p)
		}
		if err == nil {
			err = h.skipBlocked(ctx, p)
		}
		if err != nil {
			return err
		}
	}
	// Signatures are verified in parallel: their order does not matter.
	err = inParallelBy(runtime.GOMAXPROCS(0), len(pending), func(i int) error {
		pending[i].check(h.home)
		return ctx.Err()
	})
	if err != nil {
		return err
	}
	for i := range pending {
		if err := h.decideOne(ctx, &pending[i]); err != nil {
			return err
		}
	}
	return nil
}

// checkHeld decides about a record that the store has already, except where an earlier position in
// the home's logs counts.
func (h *homeRecords) checkHeld(ctx context.Context, p *pendingRecord, have store.HaveState) error {
	p.open = p.outcome.State == store.Held
	switch {
	case !p.open:
	case have == store.Held:
		return h.addEntry(ctx, p)
	case have == store.Quarantined && p.record != nil:
		return h.deferToEarlier(ctx, p)
	case p.record == nil && have != store.Erased: // it was held before the lock was taken
		p.open, p.outcome.State, p.outcome.Reason = false, store.Missing, "it was replaced meanwhile"
	}
	return nil
}

// addEntry decides about a further entry of a held record. A log other than the home's has no effect
// on it.
func (h *homeRecords) addEntry(ctx context.Context, p *pendingRecord) error {
	p.open = false
	held, err := h.m.store.Record(ctx, p.hash)
	if err != nil {
		return storeFailure("reading a record", err)
	}
	_, here := p.positionIn(h.home)
	switch {
	case held.Kind != p.kind:
		p.refuse("the log names a %s as a %s", held.Kind, p.kind)
	case !here || len(held.Positions) == 0 || domainOf(held.Positions[0].Origin) != h.home:
		p.refuse("a record of an issuer of another node, in the log of %s", h.home)
	default:
		return h.moveEarlier(p, &held)
	}
	return nil
}

// deferToEarlier quarantines a record that is quarantined already from an earlier position in the
// home's logs. The earlier position counts, unless it is refused.
func (h *homeRecords) deferToEarlier(ctx context.Context, p *pendingRecord) error {
	q, err := h.m.store.Waiting(ctx, p.hash)
	if errors.Is(err, store.ErrNotFound) {
		return nil // released meanwhile
	}
	if err != nil {
		return storeFailure("reading the quarantine", err)
	}
	at, here := p.positionIn(h.home)
	if first, known := firstIn(q.Positions, h.home); here && known && inLogOrder(first, at) < 0 {
		p.open, p.outcome.State, p.outcome.Reason = false, store.Quarantined,
			"an earlier entry of the same record is still waiting"
	}
	return nil
}

// moveEarlier checks whether a held record now appears at an earlier position. It is then verified
// there. The issuer records of one log arrive in order, but a home repeats the latest in its next log,
// which a node may read first.
func (h *homeRecords) moveEarlier(p *pendingRecord, held *store.Record) (err error) {
	position, _ := p.positionIn(h.home)
	first, _ := firstIn(held.Positions, h.home)
	issuer := p.kind == protocol.KindIssuer
	if issuer && position.Origin == first.Origin || inLogOrder(position, first) >= 0 {
		p.outcome.Record = nil
		return nil
	}
	if p.record == nil {
		if p.record, err = protocol.ParseRecord(held.Kind, held.Raw); err != nil {
			return storeFailure("reading a record", err)
		}
	}
	if issuer {
		p.repeated, p.outcome.Record = true, nil
		return nil
	}
	p.open, p.heldLater, h.heldLater[p.hash] = true, true, true
	p.outcome.Record, p.outcome.Provenance = p.record, held.Provenance
	return nil
}

// findIssuer finds the issuer record that is in force at the position of another record.
func (h *homeRecords) findIssuer(ctx context.Context, p *pendingRecord) error {
	id := issuerOf(p.record)
	issuer, err := h.issuer(ctx, id)
	if err != nil {
		return err
	}
	position, here := p.positionIn(h.home)
	if p.issuer = issuer.newest; !here || p.kind == protocol.KindMetadata ||
		issuer.newest != nil && issuer.newest.Home != h.home {
		return nil // the issuer's keys do not matter
	}
	if p.blocker, err = h.blockerOf(ctx, position, id); err == nil {
		p.issuer, err = h.inForce(ctx, id, position)
	}
	return err
}

// issuerOf returns the ID of the issuer that a record names.
func issuerOf(record protocol.Record) string {
	switch r := record.(type) {
	case *protocol.Assertion:
		return r.Payload.IssuerID
	case *protocol.ContentCode:
		return r.IssuerID
	case *protocol.Revocation:
		return r.IssuerID
	case *protocol.MetadataEdit:
		return r.IssuerID
	}
	return ""
}

// decideOne decides about a record that is no issuer record.
func (h *homeRecords) decideOne(ctx context.Context, p *pendingRecord) (err error) {
	if !p.open && p.outcome.State == store.Held && h.replaced[p.hash] {
		p.refuse("another record comes before it in the log")
	}
	switch r := p.record.(type) {
	case *protocol.Assertion:
		if p.open {
			err = h.assertion(ctx, p, r)
		}
		h.noteWaiting(p, r.ID())
	case *protocol.ContentCode:
		if p.open { // it is shown only with an assertion, and so need not wait for one
			_, err = h.checkIssuer(p, r.IssuerID, r.KeyFingerprint)
		}
	case *protocol.Revocation:
		if p.open {
			err = h.revocation(ctx, p, r)
		}
	case *protocol.MetadataEdit:
		if p.open {
			err = h.edit(ctx, p, r)
		}
	}
	return err
}

// noteWaiting remembers a quarantined record that others may wait for.
func (h *homeRecords) noteWaiting(p *pendingRecord, id string) {
	if p.outcome.State == store.Quarantined {
		h.waiting[id] = true
	}
}

// issuer returns what is known of an issuer.
func (h *homeRecords) issuer(ctx context.Context, id string) (*knownIssuer, error) {
	if known, ok := h.issuers[id]; ok {
		return known, nil
	}
	newest, held, err := h.m.store.Issuer(ctx, id)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return nil, storeFailure("reading an issuer", err)
	}
	k := &knownIssuer{newest: newest}
	if newest != nil {
		k.position, _ = firstIn(held.Positions, newest.Home)
	}
	h.issuers[id] = k
	return k, nil
}

// inForce returns the newest issuer record before a position in the home's logs; nil if there is
// none.
func (h *homeRecords) inForce(ctx context.Context, id string, position store.LogPosition) (*protocol.Issuer, error) {
	issuer, err := h.issuer(ctx, id)
	switch {
	case err != nil || issuer.newest == nil:
		return nil, err
	case issuer.fromBatch != nil: // the batch is in log order, and no later record is held before this one
		return issuer.fromBatch, nil
	case inLogOrder(issuer.position, position) < 0:
		return issuer.newest, nil
	}
	found, err := h.m.store.IssuerBefore(ctx, id, position)
	if errors.Is(err, store.ErrNotFound) {
		return nil, nil
	}
	return found, storeFailure("reading an issuer", err)
}

// heldAssertion returns what is known of an assertion of the home; nil if it is not held.
func (h *homeRecords) heldAssertion(ctx context.Context, id [32]byte) (*heldAssertion, error) {
	if s, ok := h.assertions[id]; ok {
		return s, nil
	}
	held, err := h.m.store.Assertion(ctx, id)
	switch {
	case errors.Is(err, store.ErrNotFound):
		h.assertions[id] = nil
		return nil, nil
	case err != nil:
		return nil, storeFailure("reading an assertion", err)
	}
	s := &heldAssertion{
		record: held.Record.RecordHash, issuer: string(held.Issuer), sequence: held.MetadataSequence,
		edit: held.MetadataRecord,
	}
	s.position, _ = firstIn(held.Positions, h.home)
	for i := range held.Revocations {
		r := &held.Revocations[i]
		parsed, err := protocol.ParseRevocation(r.Raw)
		if err != nil {
			return nil, storeFailure("reading a revocation", err)
		}
		s.setRevocation(string(r.KeyFingerprint), heldRevocation{record: r.RecordHash, id: parsed.IDHash()})
	}
	h.assertions[id] = s
	return s, nil
}

// count returns how many assertions of the home's issuers about an artifact are held.
func (h *homeRecords) count(ctx context.Context, artifact [32]byte) (int, error) {
	if n, ok := h.counts[artifact]; ok {
		return n, nil
	}
	count, err := h.m.store.CountArtifact(ctx, artifact, h.home, h.m.limits.AssertionsOfHome)
	if err != nil {
		return 0, storeFailure("counting assertions", err)
	}
	h.counts[artifact] = count
	return count, nil
}
