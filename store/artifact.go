package store

import (
	"cmp"
	"context"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/indexkey"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
)

const (
	// MaxArtifacts is the most artifacts that one VisitArtifacts takes.
	MaxArtifacts = 100

	defaultArtifactLimit = 200
	defaultArtifactHome  = 50
)

// ArtifactQuery narrows and bounds the look-up of an artifact's assertions.
type ArtifactQuery struct {
	// Limit is the most assertions of one artifact: 1 to MaxKeptOfHome, or 0 for 200.
	Limit int
	// PerHome is the most assertions of one home among these: 1 to MaxKeptOfHome, or 0 for 50, so
	// that no home crowds out others. If there are more than these bounds allow, active ones come before
	// inactive ones, and room is shared: among the issuers of a home, then among the homes, each
	// with its newest first.
	PerHome int
	// Scan is the most index keys that are read for one artifact, or 0 for Options.ScanKeys.
	Scan int
	// Home, Issuer and Type, if set, select assertions of this home (its domain, in lower case), of
	// the issuer with this ID, and of this type.
	Home, Issuer string
	Type         protocol.AssertionType
	// Cursor, if set, is one that SurveyArtifact returned: the assertions after it follow, up to
	// Limit, in order, without regard to PerHome.
	Cursor string
	// Damaged is called with the Record.Seq of each assertion that is left out since it, or what
	// amends it, is damaged here. Nil: damage is an error, which is right for decisions that depend
	// on what is held.
	Damaged func(seq uint64)
	// Whole visits nothing if the bounds would leave something out. The caller can then make its own
	// choice from OutlineArtifact.
	Whole bool
}

// withDefaults sets defaults. Errors: ErrInvalid.
func (q ArtifactQuery) withDefaults(s *Store) (ArtifactQuery, error) {
	setDefault(&q.Limit, defaultArtifactLimit)
	setDefault(&q.PerHome, defaultArtifactHome)
	setDefault(&q.Scan, s.options.ScanKeys)
	if q.Limit < 0 || q.Limit > MaxKeptOfHome || q.PerHome < 0 || q.PerHome > MaxKeptOfHome || q.Scan < 0 {
		return q, fmt.Errorf("%w: the bounds %d, %d of a home, %d keys of a look-up by artifact",
			ErrInvalid, q.Limit, q.PerHome, q.Scan)
	}
	return q, nil
}

// VisitArtifact passes the assertions about an artifact to visit: first the active ones, by the
// time in their homes' logs, newest first, and then the inactive ones, likewise. truncated means
// that there are more than the query's bounds allow. Nothing is copied: a state is good until visit
// returns. visit must neither wait nor call the store, whose files are being read meanwhile. After
// an error the assertions are not complete. Errors wrap ErrInvalid (ErrCursor).
func (s *Store) VisitArtifact(
	ctx context.Context, artifact [32]byte, q ArtifactQuery, visit func(*AssertionState),
) (truncated bool, err error) {
	if q, err = q.withDefaults(s); err != nil {
		return false, err
	}
	r, err := s.read(ctx)
	if err != nil {
		return false, err
	}
	defer r.end(&err)
	return r.visitArtifact(ctx, &artifact, s.indexKeys.Artifact(&artifact), &q, visit)
}

// VisitArtifacts is VisitArtifact for up to MaxArtifacts artifacts, in one view of the files. For
// each of them, in the order that reads fastest, it calls begin with the artifact's index in the
// list, visit for each of its assertions, and end.
func (s *Store) VisitArtifacts(
	ctx context.Context, artifacts [][32]byte, q ArtifactQuery, begin func(i int), visit func(*AssertionState),
	end func(i int, truncated bool),
) (err error) {
	if len(artifacts) > MaxArtifacts {
		return fmt.Errorf("%w: %d artifacts, at most %d", ErrInvalid, len(artifacts), MaxArtifacts)
	}
	if q, err = q.withDefaults(s); err != nil {
		return err
	}
	notify(s.keysWanted)
	keys, mayHave := make([]uint64, len(artifacts)), make([]bool, len(artifacts))
	for i := range artifacts {
		keys[i] = s.indexKeys.Artifact(&artifacts[i])
	}
	r, err := s.read(ctx)
	if err != nil {
		return err
	}
	defer r.end(&err)
	s.state.RLock()
	s.keys.Load().MayHave(r.memtables, keys, mayHave)
	s.state.RUnlock()

	var order []int
	for i := range artifacts {
		if mayHave[i] || q.Cursor != "" { // an invalid cursor is an error even so
			order = append(order, i)
			continue
		}
		kv.Call(func() {
			begin(i)
			end(i, false)
		})
	}
	slices.SortFunc(order, func(a, b int) int { return cmp.Or(cmp.Compare(keys[a], keys[b]), cmp.Compare(a, b)) })
	for _, i := range order {
		kv.Call(func() { begin(i) })
		truncated, err := r.visitArtifact(ctx, &artifacts[i], keys[i], &q, visit)
		if err != nil {
			return err
		}
		kv.Call(func() { end(i, truncated) })
	}
	return nil
}

func (r *reader) visitArtifact(
	ctx context.Context, artifact *[32]byte, indexKey uint64, q *ArtifactQuery, visit func(*AssertionState),
) (truncated bool, err error) {
	if truncated, err = r.collect(indexKey, q); err != nil || truncated && q.Whole {
		return truncated, err
	}
	for _, e := range r.found {
		if err := ctx.Err(); err != nil {
			return false, err
		}
		held, err := r.load(e.At.Seq())
		if _, damaged := logdb.DamagedSeq(err); damaged && q.Damaged != nil {
			_ = r.store.db.Noted(err)
			q.Damaged(e.At.Seq())
			continue
		}
		if err != nil {
			return false, err
		}
		if !held || r.state.Artifact != *artifact || q.Type != "" && string(r.state.Type) != string(q.Type) ||
			q.Issuer != "" && string(r.state.Issuer) != q.Issuer {
			continue // keys have hashes, records the texts
		}
		r.show(visit)
	}
	return truncated, nil
}

func (r *reader) show(visit func(*AssertionState)) {
	kv.Call(func() { visit(&r.state) })
}

// These bound the assertions of one home's issuers about one artifact, revoked ones included.
const (
	// MaxOfHome is how many of them every mirror keeps, whatever its version. A home exceeds it only
	// for issuers that have verified a domain.
	MaxOfHome = 1_000
	// MaxKeptOfHome is the limit: a home accepts no more, and its mirrors refuse more.
	MaxKeptOfHome = 10_000
)

// CountArtifact counts the assertions of a home (its domain, in lower case) about an artifact,
// active and inactive, up to most. It reads the index only.
func (s *Store) CountArtifact(ctx context.Context, artifact [32]byte, home string, most int) (n int, err error) {
	attribute, mask := s.indexKeys.AssertionMask(home, "", "")
	r, err := s.read(ctx)
	if err != nil {
		return 0, err
	}
	defer r.end(&err)
	r.indexKeys.Start(indexkey.Key{IndexKey: s.indexKeys.Artifact(&artifact)}, false)
	for n < most {
		e, found := r.indexKeys.Next()
		if !found {
			break
		}
		if e.Attribute&mask == attribute {
			n++
		}
	}
	return n, nil
}

// maxPrefixReads bounds the assertions that ArtifactsWithPrefix reads.
const maxPrefixReads = 1_000

// ArtifactsWithPrefix returns up to limit artifacts that have assertions, and whose hashes begin with
// prefix, which has 32 to 64 hex digits in lower case. They are in the order in which they reached this
// store, since a hash must be known before it can be imitated. more reports whether there may be
// others. Errors wrap ErrInvalid.
func (s *Store) ArtifactsWithPrefix(
	ctx context.Context, prefix string, limit int,
) (found [][32]byte, more bool, err error) {
	const digits = 2 * indexkey.PrefixBytes
	var start [32]byte
	if n, _ := hex.Decode(start[:], []byte(prefix[:min(len(prefix), digits)])); n < indexkey.PrefixBytes {
		return nil, false, fmt.Errorf("%w: a prefix must have at least %d hex digits", ErrInvalid, digits)
	}
	r, err := s.read(ctx)
	if err != nil {
		return nil, false, err
	}
	defer r.end(&err)
	var seqs []uint64
	r.indexKeys.Start(indexkey.Key{IndexKey: s.indexKeys.ArtifactPrefix(&start)}, false)
	for e, ok := r.indexKeys.Next(); ok && !more; e, ok = r.indexKeys.Next() {
		seqs = append(seqs, e.At.Seq())
		more = len(seqs) > s.options.ScanKeys
	}
	slices.Sort(seqs)
	seqs, more = seqs[:min(len(seqs), maxPrefixReads)], more || len(seqs) > maxPrefixReads
	r.expect(seqs)
	for _, seq := range seqs {
		held, err := r.load(seq)
		if err != nil && s.db.PassOver(err) != nil {
			return nil, false, err
		}
		artifact := r.state.Artifact
		switch {
		case err != nil: // the damaged record may be about another artifact
			more = true
		case !held || slices.Contains(found, artifact) || !strings.HasPrefix(hex.EncodeToString(artifact[:]), prefix):
		case len(found) == limit:
			return found, true, nil
		default:
			found = append(found, artifact)
		}
	}
	return found, more, ctx.Err()
}

// collect finds the entries of an artifact to read. It finishes with the index before log.db is
// read, so that one cursor of the index serves the amendments too. Errors wrap ErrCursor.
func (r *reader) collect(indexKey uint64, q *ArtifactQuery) (truncated bool, err error) {
	r.found = r.found[:0]
	from, most := indexkey.Key{IndexKey: indexKey}, q.Scan
	if q.Cursor != "" {
		if from.At, err = r.store.openCursor(q.Cursor, digestOf(indexKey)); err != nil {
			return false, err
		}
	}
	attribute, mask := r.store.indexKeys.AssertionMask(q.Home, q.Issuer, q.Type)
	r.indexKeys.Start(from, q.Cursor != "")
	for active := 0; ; most-- {
		e, found := r.indexKeys.Next()
		switch {
		case !found:
			return r.share(q), nil
		case most == 0 || q.Cursor != "" && len(r.found) == q.Limit:
			r.share(q)
			return true, nil
		case e.Attribute&mask != attribute || r.moved(active, &e):
			continue
		}
		r.found = append(r.found, e)
		if !e.At.IsInactive() {
			active = len(r.found)
		}
	}
}

// moved reports whether an inactive assertion's entry was found among the active ones, before it
// moved: memory is read some entries at a time.
func (r *reader) moved(active int, e *indexkey.Entry) bool {
	if !e.At.IsInactive() {
		return false
	}
	_, before := slices.BinarySearchFunc(r.found[:active], e.At.ActiveKey(),
		func(f indexkey.Entry, at indexkey.Sort) int { return f.At.Compare(at) })
	return before
}

// ranked is an entry, with how many of the same issuer or home come before it.
type ranked struct {
	indexkey.Entry
	rank int
}

// share keeps as many of the entries as the bounds allow, in their order, and reports whether some
// are left out. Active ones come first: the newest of each issuer of a home, then the second of
// each, and so on; and likewise among the homes.
func (r *reader) share(q *ArtifactQuery) (truncated bool) {
	if q.Cursor != "" || len(r.found) <= min(q.Limit, q.PerHome) {
		return false
	}
	order := make([]ranked, len(r.found))
	for i, e := range r.found {
		order[i].Entry = e
	}
	r.rank(order, func(e *indexkey.Entry) uint64 { return e.Issuer() | standing(e.At) })
	r.rank(order, func(e *indexkey.Entry) uint64 { return e.Home() })
	r.found = r.found[:0]
	for i := range order {
		if len(r.found) == q.Limit {
			break
		}
		if order[i].rank < q.PerHome {
			r.found = append(r.found, order[i].Entry)
		}
	}
	slices.SortFunc(r.found, func(a, b indexkey.Entry) int { return a.At.Compare(b.At) })
	return len(r.found) < len(order)
}

// rank counts entries by what of returns, and orders them by that count: all active ones before all
// inactive ones, then the first of each before the second of any.
func (r *reader) rank(order []ranked, of func(*indexkey.Entry) uint64) {
	clear(r.shares)
	for i := range order {
		whose := of(&order[i].Entry)
		order[i].rank = r.shares[whose]
		r.shares[whose]++
	}
	slices.SortStableFunc(order, func(a, b ranked) int {
		return cmp.Or(cmp.Compare(standing(a.At), standing(b.At)), cmp.Compare(a.rank, b.rank), a.At.Compare(b.At))
	})
}

// standing is 0 for an active assertion's entry, and 1 for an inactive one's.
func standing(at indexkey.Sort) uint64 {
	if at.IsInactive() {
		return 1
	}
	return 0
}

// digestOf identifies an artifact, for its cursors.
func digestOf(indexKey uint64) (digest [8]byte) {
	binary.BigEndian.PutUint64(digest[:], indexKey)
	return digest
}

// Survey is what the index alone has of the assertions about an artifact.
type Survey struct {
	// Active are the active assertions by type, with how many distinct issuers have them, up to
	// two. Issuers are distinguished by a part of a hash.
	Active map[protocol.AssertionType]DistinctIssuers
	// Cursor is where the page with the remaining assertions begins; empty if none remain.
	Cursor string
}

// DistinctIssuers are the issuers with the same type of assertion: one of them, by a part of a
// hash, and whether there are others.
type DistinctIssuers struct {
	One  uint64
	More bool
}

// SurveyArtifact sums up all active assertions about an artifact, up to scan index keys (0:
// Options.ScanKeys), and returns where those begin that a page left out. shown are the sequences
// (Record.Seq) that the page had, from the cursor on, which is empty for the first page. Some
// assertions after the returned cursor may have been on the page. Errors wrap ErrInvalid,
// ErrCursor.
func (s *Store) SurveyArtifact(
	ctx context.Context, artifact [32]byte, scan int, cursor string, shown []uint64,
) (survey Survey, err error) {
	setDefault(&scan, s.options.ScanKeys)
	if scan < 0 || len(shown) > MaxLimit {
		return survey, fmt.Errorf("%w: a survey of %d keys, %d of them shown", ErrInvalid, scan, len(shown))
	}
	from := indexkey.Key{IndexKey: s.indexKeys.Artifact(&artifact)}
	if cursor != "" {
		if from.At, err = s.openCursor(cursor, digestOf(from.IndexKey)); err != nil {
			return survey, err
		}
	}
	seen := make(map[uint64]struct{}, len(shown))
	for _, seq := range shown {
		seen[seq] = struct{}{}
	}
	r, err := s.read(ctx)
	if err != nil {
		return survey, err
	}
	defer r.end(&err)
	survey.Active = r.active(from.IndexKey, scan)
	r.indexKeys.Start(from, cursor != "")
	for last := from.At; ; {
		e, found := r.indexKeys.Next()
		if !found {
			return survey, nil
		}
		if _, was := seen[e.At.Seq()]; !was {
			survey.Cursor = s.indexKeys.Cursor(last, digestOf(from.IndexKey))
			return survey, nil
		}
		last = e.At
	}
}

// active sums up the active assertions of an artifact.
func (r *reader) active(indexKey uint64, scan int) map[protocol.AssertionType]DistinctIssuers {
	seen := make(map[protocol.AssertionType]DistinctIssuers)
	r.indexKeys.Start(indexkey.Key{IndexKey: indexKey}, false)
	for range scan {
		e, found := r.indexKeys.Next()
		if !found || e.At.IsInactive() {
			break
		}
		typ, issuer := e.Type(), e.Issuer()|1
		issuers := seen[typ]
		issuers.More = issuers.More || issuers.One != 0 && issuers.One != issuer
		issuers.One = issuer
		seen[typ] = issuers
	}
	return seen
}

// Heading is what a caller needs to know of an assertion to decide whether to read it.
type Heading struct {
	Seq  uint64 // see Record.Seq
	Home uint64 // a number that tells homes apart
	// Issuer is the issuer's ID. If the record is damaged and no other record reveals the ID, it is a
	// text that tells the issuer from others.
	Issuer   string
	Type     protocol.AssertionType
	LoggedAt time.Time // see AssertionState.HomeIngestedAt
	SeenAt   time.Time // see Record.IngestedAt
	Revoked  bool      // a revocation is held; AssertionState says whether it counts
	Damaged  bool      // the record cannot be read
	// NotBefore is AssertionState.LoggedAt, or zero if the record is damaged.
	NotBefore time.Time

	position LogPosition // in the home's log
}

// OutlineArtifact returns the headings of all assertions about an artifact, in the order of
// VisitArtifact. There are at most MaxKeptOfHome for each home. The index has only a short hash of
// each issuer, so the IDs come from the records, and are remembered for the next call.
func (s *Store) OutlineArtifact(ctx context.Context, artifact [32]byte) (outline []Heading, err error) {
	r, err := s.read(ctx)
	if err != nil {
		return nil, err
	}
	defer r.end(&err)
	all := ArtifactQuery{Limit: math.MaxInt, PerHome: math.MaxInt, Scan: math.MaxInt}
	if _, err := r.collect(s.indexKeys.Artifact(&artifact), &all); err != nil {
		return nil, err
	}
	outline = make([]Heading, len(r.found))
	var unread []uint64
	for i, e := range r.found {
		outline[i] = Heading{
			Seq: e.At.Seq(), Home: e.Home(), Type: e.Type(), LoggedAt: e.At.InactiveKey().Time(),
			Revoked: e.At.IsInactive(),
		}
		if !s.headings.recall(&outline[i], &artifact) {
			unread = append(unread, e.At.Seq())
		}
	}
	r.expect(unread)
	for i := range outline {
		if outline[i].Issuer != "" {
			continue
		}
		if err := cmp.Or(ctx.Err(), r.readHeading(&outline[i], &artifact)); err != nil {
			return nil, err
		}
	}
	for i := range outline {
		outline[i].NotBefore = s.loggedAt(outline[i].position)
	}
	r.nameDamaged(outline)
	return slices.DeleteFunc(outline, func(h Heading) bool { return h.Issuer == "" }), nil
}

// readHeading completes a heading from its record. The issuer stays empty if the record is damaged,
// or is not an assertion about the artifact.
func (r *reader) readHeading(h *Heading, artifact *[32]byte) error {
	held, err := r.load(h.Seq)
	if err != nil {
		h.Damaged = true
		return r.store.db.PassOver(err)
	}
	if held && r.state.Artifact == *artifact {
		h.Issuer, h.SeenAt, h.position = string(r.state.Issuer), r.state.IngestedAt, homePosition(&r.state.Record)
		r.store.headings.remember(h, artifact)
	}
	return nil
}

// nameDamaged tells the issuers of damaged records by their hashes in r.found, so that damage
// neither hides a conflict nor invents one.
func (r *reader) nameDamaged(outline []Heading) {
	if !slices.ContainsFunc(outline, func(h Heading) bool { return h.Damaged }) {
		return
	}
	known := map[uint64]string{}
	for i := range outline {
		if outline[i].Issuer != "" {
			known[r.found[i].Issuer()] = outline[i].Issuer
		}
	}
	for i := range outline {
		if hash := r.found[i].Issuer(); outline[i].Damaged {
			outline[i].Issuer = cmp.Or(known[hash], fmt.Sprintf("unknown_%016x", hash))
		}
	}
}

// expect fetches the records that are about to be read with few round trips.
func (r *reader) expect(seqs []uint64) {
	keys := make([][]byte, len(seqs))
	for i, seq := range seqs {
		keys[i] = dbfile.Number(seq)
	}
	if len(keys) > 1 {
		kv.Expect(r.db.Bucket(logdb.RecordsBucket), keys...)
	}
}

// maxRemembered bounds a headingCache, at about 250 bytes for each assertion.
const maxRemembered = 1 << 16

// headingCache has the parts of headings that only records have, by sequence. They never change. The
// zero value is an empty cache.
type headingCache struct {
	mu    sync.RWMutex
	bySeq map[uint64]remembered
}

type remembered struct {
	artifact [32]byte
	issuer   string
	seenAt   time.Time
	position LogPosition
}

func (c *headingCache) recall(h *Heading, artifact *[32]byte) bool {
	c.mu.RLock()
	defer c.mu.RUnlock()
	known, found := c.bySeq[h.Seq]
	if !found || known.artifact != *artifact {
		return false
	}
	h.Issuer, h.SeenAt, h.position = known.issuer, known.seenAt, known.position
	return true
}

func (c *headingCache) remember(h *Heading, artifact *[32]byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.bySeq == nil || len(c.bySeq) >= maxRemembered {
		c.bySeq = map[uint64]remembered{}
	}
	c.bySeq[h.Seq] = remembered{*artifact, h.Issuer, h.SeenAt, h.position}
}

// VisitHeadings passes the assertions with these sequences, which are from OutlineArtifact, to visit
// in the same order. It calls damaged for those that cannot be read, and skips those that are no
// longer held. Both functions are bound as in VisitArtifact.
func (s *Store) VisitHeadings(
	ctx context.Context, seqs []uint64, visit func(*AssertionState), damaged func(seq uint64),
) (err error) {
	r, err := s.read(ctx)
	if err != nil {
		return err
	}
	defer r.end(&err)
	r.expect(seqs)
	for _, seq := range seqs {
		if err := ctx.Err(); err != nil {
			return err
		}
		held, err := r.load(seq)
		switch {
		case err == nil && held:
			r.show(visit)
		case err == nil:
		case s.db.PassOver(err) != nil:
			return err
		default:
			damaged(seq)
		}
	}
	return nil
}

// SealCursor returns a cursor that has a position in an order of the caller's own. OpenCursor accepts
// it only at this store, and only for the same query, which is any text.
func (s *Store) SealCursor(position [16]byte, query string) string {
	key := indexkey.Parse(append(make([]byte, 8, indexkey.Bytes), position[:]...))
	return s.indexKeys.Cursor(key.At, digestOf(s.indexKeys.Subject(query)))
}

// OpenCursor returns the position in a cursor from SealCursor. Errors wrap ErrCursor.
func (s *Store) OpenCursor(cursor, query string) (position [16]byte, err error) {
	at, err := s.openCursor(cursor, digestOf(s.indexKeys.Subject(query)))
	return [16]byte(at.AppendTo(nil)), err
}
