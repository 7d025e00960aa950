package store

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"mirnode/protocol"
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
// an error the assertions are not complete. Errors wrap ErrInvalid.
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
		if mayHave[i] {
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
	if truncated = r.collect(indexKey, q); truncated && q.Whole {
		return true, nil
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

// collect finds the entries of an artifact to read. It finishes with the index before log.db is
// read, so that one cursor of the index serves the amendments too.
func (r *reader) collect(indexKey uint64, q *ArtifactQuery) (truncated bool) {
	r.found = r.found[:0]
	attribute, mask := r.store.indexKeys.AssertionMask(q.Home, q.Issuer, q.Type)
	r.indexKeys.Start(indexkey.Key{IndexKey: indexKey}, false)
	for active, most := 0, q.Scan; ; most-- {
		e, found := r.indexKeys.Next()
		switch {
		case !found:
			return r.share(q)
		case most == 0:
			r.share(q)
			return true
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
