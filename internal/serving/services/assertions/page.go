package assertions

import (
	"cmp"
	"encoding/hex"
	"slices"
	"sort"
	"time"

	"mirnode/client"
	"mirnode/internal/reading/position"
	"mirnode/internal/serving/moderation/block"
	"mirnode/internal/serving/moderation/withholding"
	"mirnode/store"
)

// page builds the assertions of an answer while the store visits them. The state of an issuer may
// have to be read from the store too, which is not possible within a visit. So the assertions are
// written first, with a gap for each issuer, and joined afterwards. Pages are reused: their buffers
// grow to the largest answer.
type page struct {
	text    []byte
	pieces  []piece
	entries []entry

	current      int  // the entry that is being written
	limit        int  // the length of text at which it is full
	withArtifact bool // each assertion includes its artifact
	err          error

	typed  bool               // values has each piece too; see values.go
	values []client.Assertion // they are handed to the caller, and so are not reused

	compromised bool // the key of an active assertion was compromised; see appendPieces

	withheld *withholding.List
	blocks   *block.List
	findings []position.Finding // about the assertions that appendPieces wrote last

	visit   func(*store.AssertionState) // add, bound once
	damaged func(seq uint64)            // addDamaged, bound once
}

// piece is one assertion in text: [start:issuer], the issuer's ID in place of its object,
// [issuerEnd:keyEnd], which ends with the key's fingerprint (from key on), then the anchor, which
// depends on the issuer, and [keyEnd:end].
type piece struct {
	id, artifact                               [32]byte
	seq                                        uint64 // in the store
	active                                     bool
	ingestedAt                                 time.Time           // by the home
	seenAt                                     time.Time           // by this node
	loggedAt, believedAt                       time.Time           // see store.AssertionState
	entry                                      store.LogPosition   // in the home's log
	ending                                     *position.Signature // see endingSignature
	disowned                                   bool                // see store.AssertionState
	whollyWithheld                             bool
	disputes                                   string // the ID of the assertion that a DISPUTE names
	start, issuer, issuerEnd, key, keyEnd, end int
	typ                                        int // where the type begins
}

// entry has the assertions about one artifact.
type entry struct {
	artifact    [32]byte
	first, last int // pieces[first:last]
	summary     summary
	truncated   bool
	unchecked   bool     // see ranking
	continued   bool     // it is a later page
	cursor      string   // where the rest begins, if truncated
	more        int      // how many the rest is
	damaged     []uint64 // unreadable records that are left out, by sequence in the store
}

// maxKeptText bounds, in bytes, the text buffer that is kept for reuse.
const maxKeptText = 1 << 20

func newPage(withheld *withholding.List, blocks *block.List) *page {
	p := &page{withheld: withheld, blocks: blocks}
	p.visit, p.damaged = p.add, p.addDamaged
	return p
}

func (s *Service) openPage() *page { return s.pages.Get().(*page) }

// closePage keeps the page's buffers for reuse.
func (s *Service) closePage(p *page) {
	if cap(p.text) > maxKeptText {
		return
	}
	p.text, p.pieces, p.entries = p.text[:0], p.pieces[:0], p.entries[:0]
	p.withArtifact, p.err, p.typed, p.values = false, nil, false, nil
	s.pages.Put(p)
}

// prepare adds an entry for each artifact.
func (p *page) prepare(artifacts ...[32]byte) {
	for _, artifact := range artifacts {
		p.entries = append(p.entries, entry{artifact: artifact})
	}
}

// begin starts the i-th entry, which may have this many bytes of text.
func (p *page) begin(i, limit int) {
	p.current = i
	p.entries[i].first, p.entries[i].last = len(p.pieces), len(p.pieces)
	p.limit = len(p.text) + limit
}

func (p *page) entry() *entry { return &p.entries[p.current] }

// addDamaged records an assertion that cannot be read.
func (p *page) addDamaged(seq uint64) {
	e := p.entry()
	e.damaged = append(e.damaged, seq)
}

// add writes an assertion, unless the entry is full.
func (p *page) add(a *store.AssertionState) {
	withheld := p.withheld.Assertion(a.IDHash, a.Issuer)
	if withheld != nil {
		a = withoutText(a, withheld)
	}
	e := p.entry()
	e.summary.add(a.Issuer, a.Type, a.Revocation != nil)
	if e.truncated = e.truncated || len(p.text) >= p.limit; e.truncated || p.err != nil {
		return
	}
	written := piece{
		id: a.IDHash, seq: a.Seq, active: a.Revocation == nil, ingestedAt: a.HomeIngestedAt, start: len(p.text),
		ending: endingSignature(a), disowned: a.Disowned, whollyWithheld: withheld.Whole(), believedAt: a.BelievedAt,
		seenAt: a.IngestedAt, loggedAt: a.LoggedAt, entry: a.HomePosition, disputes: disputedBy(a),
		artifact: a.Artifact,
	}
	b := appendID(append(p.text, `{"id":`...), a.IDHash)
	b = append(b, `,"type":"`...)
	written.typ = len(b)
	b = append(append(b, a.Type...), `","issuer":`...)
	written.issuer = len(b)
	b = append(b, a.Issuer...)
	written.issuerEnd = len(b)
	b, p.err = appendAssertion(b, a, withheld)
	written.key = len(b)
	b = append(append(b, a.KeyFingerprint...), '"')
	written.keyEnd = len(b)
	silent := p.hidesReason(a, withheld)
	if b = appendRevocation(b, a); p.err == nil && !silent {
		b, p.err = appendReason(b, a)
	}
	if p.err == nil {
		b, p.err = appendReported(b, a, silent)
	}
	b = appendWithheld(b, withheld)
	if p.withArtifact {
		b = append(hex.AppendEncode(append(b, `,"artifactHash":"`...), a.Artifact[:]), '"')
	}
	b = append(b, '}')
	written.end = len(b)
	p.text, p.pieces = b, append(p.pieces, written)
	e.last = len(p.pieces)
	if p.typed && p.err == nil {
		p.err = p.addValue(a, withheld)
	}
}

// hidesReason reports whether the reason of an assertion's revocation is left out.
func (p *page) hidesReason(a *store.AssertionState, withheld *client.Withheld) bool {
	return withheld != nil || (a.Revocation != nil || a.Reported != nil) && p.blocks.Silences(a.Issuer)
}

// addOnly fills the page with a single assertion, including its artifact.
func (p *page) addOnly(a *store.AssertionState) {
	p.withArtifact = true
	p.prepare(a.Artifact)
	p.begin(0, maxEntryBytes)
	p.add(a)
}

// sortNewestFirst puts an entry's active assertions first, and the newest of them first.
func (p *page) sortNewestFirst(e *entry) {
	pieces := p.pieces[e.first:e.last]
	if len(pieces) < 2 || p.err != nil || slices.IsSortedFunc(pieces, newestFirst) {
		return
	}
	if p.typed {
		sort.Sort(withValues{pieces, p.values[e.first:e.last]})
		return
	}
	slices.SortFunc(pieces, newestFirst)
}

func newestFirst(a, b piece) int {
	return cmp.Or(trueFirst(a.active, b.active), b.ingestedAt.Compare(a.ingestedAt), cmp.Compare(b.seq, a.seq))
}

// withValues sorts pieces together with their values.
type withValues struct {
	pieces []piece
	values []client.Assertion
}

func (w withValues) Len() int           { return len(w.pieces) }
func (w withValues) Less(i, j int) bool { return newestFirst(w.pieces[i], w.pieces[j]) < 0 }

func (w withValues) Swap(i, j int) {
	w.pieces[i], w.pieces[j] = w.pieces[j], w.pieces[i]
	w.values[i], w.values[j] = w.values[j], w.values[i]
}

func (p *page) typeOf(at *piece) []byte { return p.text[at.typ : at.issuer-len(`","issuer":`)] }

func (p *page) issuerID(at *piece) []byte { return p.text[at.issuer:at.issuerEnd] }

func (p *page) fingerprint(at *piece) []byte { return p.text[at.key : at.keyEnd-1] }
