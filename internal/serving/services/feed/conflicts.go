package feed

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"math"
	"slices"

	"mirnode/client"
	"mirnode/internal/format/lookalike"
	"mirnode/internal/reading/position"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/store/kv"
)

// This file keeps an index of the conflicts about each issuer's files, so that reading them takes no
// longer for an issuer with many assertions. The index is derived from the store: whenever a record
// concerns a file, the file is assessed anew.
//
// Conflicts are grouped by challenger. A registrable domain is one challenger, however many issuers
// have verified it, and all of its subdomains together are another. Each issuer without a domain is
// one too, but these have their own, smaller bounds, because they cost nothing.

// The classes of challengers. The value is the first byte of a challenger.
const (
	withDomain byte = iota
	withoutDomain
)

// maxOfFile bounds the challengers of each class that are kept for one file.
var maxOfFile = [...]int{withDomain: 16, withoutDomain: 4}

// challenger is a class, followed by a hash of the domain or the issuer.
type challenger [challengerBytes]byte

const challengerBytes = 1 + 16

// conflict is a conflict as it is stored.
type conflict struct {
	client.Conflict
	Seq uint64 `json:"seq"` // of the other issuer's assertion in the store

	provoked bool // the other issuer's assertion is the later one
}

func (c *conflict) challenger() challenger {
	class, name := withDomain, lookalike.Zone(c.Domain)
	switch {
	case c.Domain == "":
		class, name = withoutDomain, c.Issuer
	case c.Domain != name:
		name = "*." + name
	}
	sum := sha256.Sum256([]byte(name))
	return challenger(append([]byte{class}, sum[:challengerBytes-1]...))
}

// stance is an active assertion about the file that is being assessed.
type stance struct {
	conflict // without the members about the contested assertion
	by       challenger
	party    string // the same for all IDs of an issuer that has moved
	disputes string // the assertion that a dispute names, or ""
}

func (p *stance) finding() *position.Finding {
	return &position.Finding{ID: p.Assertion, Type: p.Type, Disputes: p.disputes}
}

// assessTouched assesses the files that the change has touched.
func (c *change) assessTouched() error {
	for file := range c.touched {
		if err := c.assess(file); err != nil {
			return err
		}
	}
	return nil
}

// assess brings the conflicts about a file up to date, for each issuer of this node that has ever
// asserted something about it.
func (c *change) assess(file [32]byte) error {
	var active []*stance
	own := map[string][]*stance{}
	q := store.ArtifactQuery{
		Limit: store.MaxKeptOfHome, PerHome: store.MaxKeptOfHome, Scan: math.MaxInt, Damaged: func(uint64) {},
	}
	_, err := c.f.o.Store.VisitArtifact(c.f.ctx, file, q, func(a *store.AssertionState) {
		var found []*stance
		if a.Revocation == nil && !a.Disowned && a.Seq <= c.read {
			found = append(found, stanceOf(a))
		}
		active = append(active, found...)
		if issuer := string(a.Issuer); c.watch(issuer).Sequence > 0 {
			own[issuer] = append(own[issuer], found...)
		}
	})
	if err != nil || len(own) == 0 {
		return err
	}
	if err := c.f.rank(active); err != nil {
		return err
	}
	return c.f.db.View(func(tx kv.Tx) error {
		for issuer, positions := range own {
			if err := c.replaceConflicts(tx, issuer, file, conflictsWith(positions, active)); err != nil {
				return err
			}
		}
		return nil
	})
}

func stanceOf(a *store.AssertionState) *stance {
	p := &stance{conflict: conflict{Seq: a.Seq, Conflict: client.Conflict{
		Artifact: hex.EncodeToString(a.Artifact[:]), Assertion: protocol.AssertionID(a.IDHash),
		Type: protocol.AssertionType(a.Type), Issuer: string(a.Issuer), SeenAt: a.IngestedAt.UTC(),
	}}}
	if p.Type == protocol.Dispute && a.HasTexts {
		if parsed, err := protocol.ParseAssertion(bytes.Clone(a.Raw)); err == nil {
			p.disputes = parsed.Payload.Disputes
		}
	}
	return p
}

// rank finds out who stands behind each position, and sorts them so that what is cheap comes last:
// domains by how long they have been verified, and then issuers without one. Among equals the earlier
// assertion comes first, so that a latecomer cannot displace it.
func (f *Feed) rank(all []*stance) error {
	if len(all) < 2 {
		return nil
	}
	for _, p := range all {
		issuer, err := f.o.Describe(f.ctx, p.Issuer)
		if err != nil && !errors.Is(err, store.ErrNotFound) && !store.RecordDamaged(err) {
			return err
		}
		if v := issuer.Verification; v != nil && v.Domain != "" {
			p.Domain, p.DomainSince = v.Domain, v.Since
		}
		p.party, p.by = cmp.Or(issuer.Party(), p.Issuer), p.challenger()
	}
	slices.SortFunc(all, func(a, b *stance) int {
		return cmp.Or(cmp.Compare(a.by[0], b.by[0]), a.DomainSince.Compare(b.DomainSince), cmp.Compare(a.Seq, b.Seq))
	})
	return nil
}

// conflictsWith returns one conflict for each of the first challengers of an issuer's positions.
func conflictsWith(own, ranked []*stance) (found []conflict) {
	var kept [len(maxOfFile)]int
	places := map[challenger]int{}
	for _, other := range ranked {
		if len(own) == 0 || kept[withoutDomain] == maxOfFile[withoutDomain] {
			break
		}
		at := slices.IndexFunc(own, func(p *stance) bool {
			return p.party != other.party && other.finding().Contests(p.finding())
		})
		if at < 0 {
			continue
		}
		next := other.conflict
		next.Yours, next.YourType, next.provoked = own[at].Assertion, own[at].Type, other.Seq > own[at].Seq
		class := other.by[0]
		switch place, has := places[other.by]; {
		case has && found[place].Seq < next.Seq: // a challenger's latest word counts
			found[place] = next
		case !has && kept[class] < maxOfFile[class]:
			places[other.by] = len(found)
			found = append(found, next)
			kept[class]++
		}
	}
	return found
}

func fileKey(issuer string, file [32]byte) []byte { return append([]byte(issuer), file[:]...) }

func openKey(issuer string, by challenger, file [32]byte) []byte {
	return slices.Concat([]byte(issuer), by[:], file[:])
}

// replaceConflicts stores an issuer's conflicts about a file. A conflict that was dismissed stays so
// until its challenger makes another assertion about the file.
func (c *change) replaceConflicts(tx kv.Tx, issuer string, file [32]byte, now []conflict) error {
	var before []conflict
	stored := tx.Bucket(conflictsBucket).Get(fileKey(issuer, file))
	if stored != nil {
		if err := json.Unmarshal(stored, &before); err != nil {
			return err
		}
	}
	var value []byte
	if len(now) > 0 {
		value = encodeValue(now)
	}
	if bytes.Equal(stored, value) {
		return nil
	}
	c.set(conflictsBucket, fileKey(issuer, file), value)
	dismissed := map[string]bool{}
	for i := range before {
		key := openKey(issuer, before[i].challenger(), file)
		dismissed[before[i].Assertion] = tx.Bucket(openBucket).Get(key) == nil
		c.set(openBucket, key, nil)
	}
	for i := range now {
		wasDismissed, known := dismissed[now[i].Assertion]
		if !wasDismissed {
			c.set(openBucket, openKey(issuer, now[i].challenger(), file), encodeValue(&now[i]))
		}
		if !known && now[i].provoked && now[i].Seq > c.f.history {
			c.reportConflict(issuer, &now[i])
		}
	}
	return nil
}

// catchUp assesses the files of assertions that were stored before the index existed, and reports
// whether more wait. It sends no mail about them.
func (c *change) catchUp() (more bool, err error) {
	limit := int(min(followRecords, c.read-c.assessed))
	records, last, err := c.f.o.Store.Follow(c.f.ctx, c.assessed, limit, func(kind protocol.Kind, _ []byte) bool {
		return len(c.f.watches) > 0 && (kind == protocol.KindAssertion || kind == protocol.KindRevocation)
	})
	if err != nil {
		return false, err
	}
	for i := range records {
		parsed, _ := protocol.ParseRecord(records[i].Kind, records[i].Raw) // it was parsed before
		c.noteSignature(parsed, &records[i])
	}
	c.save = c.save || last/saveEvery != c.assessed/saveEvery
	c.assessed = last
	return last < c.read, nil
}

// maxReassessed bounds the contested files that one round of reassess looks at.
const maxReassessed = 1_000

// reassess looks at the next contested files again, in turn. Their conflicts can change without a
// record about the file, as when a challenger verifies a domain or the operator purges its assertions.
func (c *change) reassess() error {
	err := c.f.db.View(func(tx kv.Tx) error {
		cursor := tx.Bucket(conflictsBucket).Cursor()
		key, _ := cursor.Seek(c.f.reassessFrom)
		for seen := 0; key != nil && seen < maxReassessed; seen++ {
			c.touched[[32]byte(key[len(key)-32:])] = true
			key, _ = cursor.Next()
		}
		c.f.reassessFrom = bytes.Clone(key)
		return nil
	})
	if err != nil {
		return err
	}
	return c.assessTouched()
}
