package proof

import (
	"cmp"
	"slices"

	"mirnode/assertions/proof/internal/evidence"
	"mirnode/internal/format/vindex"
	"mirnode/internal/reading/position"
	"mirnode/protocol"
)

// This file finds all of an issuer's homes. Trust runs backwards in time: the present home's log names
// the former home, and never the other way round.

// maxHomes is the number of IDs that an issuer has after as many moves as nodes accept.
const maxHomes = 16

// resolve returns the dossier of the issuer that has or had an ID. asked is the domain whose token names
// the ID, or "". A successor that the node suggests is ignored unless it proves itself.
func (q *inquiry) resolve(id, asked string) *dossier {
	own := q.trace(id, asked)
	best := own
	for _, successor := range q.store.SuggestedSuccessors(id) {
		d := q.trace(successor, asked)
		if d.passes(best.homes[0].id) && q.succeeds(d, own) {
			best = d
		}
	}
	return best
}

// succeeds reports whether a dossier may take the place of that of one of its former IDs. The former
// ID's domain decides that, because anybody can give a successor a domain of their own.
func (q *inquiry) succeeds(d, own *dossier) bool {
	former := own.homes[0]
	silent := slices.ContainsFunc(former.logs, func(log *evidence.Log) bool { return log.Gaps != nil })
	if silent && !q.filtered() {
		return true // the node could just as well have left out that log
	}
	var domain publication
	if names := own.candidates(); len(names) > 0 {
		domain = q.dns.lookUp(names[0])
	}
	return d.reachedFrom(append([]string{former.id}, domain.issuers...), domain)
}

// reachedFrom reports whether the present ID is one of some trusted IDs, or follows from one of them
// without its own home's word: each move is in the log that it leaves, or has a key that the domain
// publishes today, or such a key has signed in the name of a later ID. A replaced key is not enough, because
// its thief could backdate a move in their own log.
func (d *dossier) reachedFrom(ids []string, domain publication) bool {
	acknowledged := false
	for _, r := range d.homes {
		if r.left != nil && !acknowledged && !r.released && !domain.hasKey(r.left.KeyFingerprint) {
			return false
		}
		if slices.Contains(ids, r.id) {
			return true
		}
		acknowledged = acknowledged || d.acknowledges(domain, r.id)
	}
	return false
}

// acknowledges reports whether a key that a domain publishes has vouched for a predecessor in an ID's name.
func (d *dossier) acknowledges(domain publication, id string) bool {
	return slices.ContainsFunc(domain.keys, func(key protocol.DomainKey) bool {
		vouched := d.dns.store.DeclaredByDomain(key.Public).Predecessors
		inItsName := func(p *protocol.Predecessor) bool { return p.IssuerID == id }
		return domain.hasKey(key.Fingerprint) && slices.ContainsFunc(vouched, inItsName)
	})
}

// trace returns the dossier that results if an ID is the issuer's present one.
func (q *inquiry) trace(id, asked string) *dossier {
	key := [2]string{id, asked}
	if d := q.traced[key]; d != nil {
		return d
	}
	d := &dossier{dns: q.dns, asked: asked, homes: q.homesOf(id)}
	q.traced[key] = d
	for _, r := range d.homes {
		d.gaps = append(d.gaps, r.gaps...)
		d.addKeyRevocations(r.keyRevocations)
	}
	q.addForeignKeyRevocations(d)
	d.checkMoves()
	present, first := d.homes[0], d.homes[len(d.homes)-1]
	for _, move := range present.departures {
		d.gaps.Add(present.gap(), "%s may have moved to %s, but the proof does not confirm that.", id, move.To)
	}
	if first.arrival != nil {
		d.gaps.Add(first.gap(), "%s may have moved to %s, but the proof does not confirm that.",
			first.arrival.IssuerID, first.id)
	}
	return d
}

// homesOf follows the moves in the homes' own logs, from an ID back to the issuer's first one.
func (q *inquiry) homesOf(id string) []*residence {
	r := readResidence(q.store, id, q.store.Home(id), evidence.Departure{})
	homes := []*residence{r}
	var later []string
	for len(homes) < maxHomes && r.arrival != nil && signedMove(r.record, r.arrival) {
		move := r.arrival
		later = append(later, r.record.Home)
		r = readResidence(q.store, move.IssuerID, move.Log.Domain, evidence.Departure{Move: move, LaterHomes: later})
		if r.record != nil && !signedMove(r.record, move) {
			break
		}
		r.released = readResidence(q.store, r.id, move.Log.Domain, evidence.Departure{}).hasReleased(move)
		homes = append(homes, r)
	}
	return homes
}

func signedMove(record *protocol.Issuer, move *protocol.Move) bool {
	return record != nil && signedBy(record, move.KeyFingerprint, move.Signed, move.Signature())
}

// checkMoves drops the homes before a move whose key the domain did not vouch for when the successor
// logged it. Only the later homes' records can show that. A domain without keys relies on its home.
func (d *dossier) checkMoves() {
	for i := 1; i < len(d.homes); i++ {
		d.identify()
		later := *d
		later.homes = d.homes[:i]
		later.useKeysOf(d.domain)
		move, successor := d.homes[i].left, d.homes[i-1]
		logged := successor.loggedAt(move)
		signature := position.Signature{Key: move.KeyFingerprint, Logged: cmp.Or(logged, d.dns.now)}
		if len(d.domain.keys) > 0 && !later.keyring.Vouched(signature) {
			d.gaps.Add(successor.gap(), "There is no sign that %s vouches for the move of %s.",
				d.domain.name, move.IssuerID)
			if logged.IsZero() {
				d.gaps.Add(successor.gap(), "The proof does not date that move. The node may run an older version.")
			}
			d.homes = later.homes
			d.keyring = nil // the domain may have named only a dropped ID
		}
	}
}

// addForeignKeyRevocations adds what the issuer has revoked at the further nodes that the reader has
// chosen. Their times do not count, so a key that a home shows as revoked can no longer revoke others.
func (q *inquiry) addForeignKeyRevocations(d *dossier) {
	var found []*protocol.IssuerKeyRevocation
	for _, r := range d.homes {
		for _, log := range q.chosen {
			for _, entry := range log.List(vindex.Issuer, r.id, &d.gaps) {
				found = append(found, keyRevocationAt(entry, r.id, &d.gaps)...)
			}
		}
	}
	d.addKeyRevocations(slices.DeleteFunc(found, func(r *protocol.IssuerKeyRevocation) bool {
		revoked, _ := d.ended(r.KeyFingerprint)
		return !revoked.IsZero()
	}))
}
