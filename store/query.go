package store

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"strings"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/indexkey"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
)

// Query asks for claims, newest timestamp first. It needs a Subject or a Domain; the rest narrows
// it in any combination.
type Query struct {
	Subject string // 64 hex digits, either case
	Domain  string // either case
	Type    string // as the claim has it
	// After and Before bound the claim's timestamp, and exclude claims at exactly these times.
	// Zero: no bound.
	After, Before time.Time
	// Limit is the most records of a page: 1 to MaxLimit, or 0 for DefaultLimit.
	Limit int
	// Bytes ends a page early, when its claims have so many bytes together. A page has at least one
	// claim all the same. Zero: no bound.
	Bytes int
	// Cursor is the Cursor of the last page, of the same query but for Limit and Bytes. Empty: the
	// first page.
	Cursor string
}

// Visit passes a page of records to visit, one after the other, and returns the page's cursor. A
// record and its Raw are good until visit returns. visit must neither wait nor call the store,
// whose files are being read meanwhile. After an error the page is not complete.
func (s *Store) Visit(ctx context.Context, q Query, visit func(*Record)) (cursor string, err error) {
	c, err := s.scan(q)
	if err != nil {
		return "", err
	}
	r, err := s.read(ctx)
	if err != nil {
		return "", err
	}
	defer r.end(&err)
	p := pageReader{reader: r, scan: c, visit: visit}
	return p.read(ctx)
}

// pageReader passes the records of one page to visit.
type pageReader struct {
	*reader
	scan  scan
	visit func(*Record)
	shown int
	bytes int // of the claims passed
}

// read passes records until the page is full, the range ends, or the bound on the work is reached.
func (p *pageReader) read(ctx context.Context) (cursor string, err error) {
	if p.store.options.Shared != nil {
		p.expect()
	}
	last := p.scan.from.At
	p.indexKeys.Start(p.scan.from, p.scan.after)
	for range p.store.options.ScanKeys {
		e, ok := p.indexKeys.NextOrRemoved()
		if !ok || indexkey.Compare(e.Key, p.scan.until) >= 0 {
			return "", nil
		}
		if e.Attribute != indexkey.Removed && e.Attribute&p.scan.attributeMask == p.scan.attribute {
			if p.full() {
				break
			}
			if err := p.show(ctx, e.At.Seq()); err != nil {
				return "", err
			}
		}
		last = e.At
	}
	return p.store.indexKeys.Cursor(last, p.scan.digest()), nil
}

// full reports whether the page has as much as it may.
func (p *pageReader) full() bool {
	return p.shown == p.scan.limit || p.scan.bytes > 0 && p.bytes >= p.scan.bytes
}

// show passes the record to visit if the query asks for it: keys have hashes, records the texts.
func (p *pageReader) show(ctx context.Context, seq uint64) (err error) {
	if err := ctx.Err(); err != nil {
		return err
	}
	if err := p.at(seq, &p.record); err != nil {
		return p.store.db.PassOver(err)
	}
	r, c := &p.record, &p.scan
	if r.Erased || r.Kind != c.kind ||
		c.subject != "" && string(r.Subject) != c.subject ||
		c.domain != "" && c.kind == protocol.KindClaim && !bytes.EqualFold(r.Domain, []byte(c.domain)) ||
		c.typ != "" && string(r.Type) != c.typ {
		return nil
	}
	if err := p.store.complete(r, p.db); err != nil {
		return p.store.db.PassOver(err)
	}
	p.shown++
	p.bytes += len(r.Raw)
	kv.Call(func() { p.visit(&r.Record) })
	return nil
}

// maxTypeBytes bounds Query.Type: no valid type is longer (protocol section 1).
const maxTypeBytes = 512

// scan is a valid query: a range of keys, and what filters them.
type scan struct {
	from  indexkey.Key // the first that may match
	until indexkey.Key // the first that is past the range
	after bool         // from itself is left out

	kind                     protocol.Kind // of the records that are asked for
	subject, domain, typ     string
	attribute, attributeMask uint64
	limit, bytes             int
	since, before            time.Time // the query's After and Before, for the digest
}

func (s *Store) scan(q Query) (scan, error) {
	c := scan{kind: protocol.KindClaim, subject: q.Subject, typ: q.Type, limit: q.Limit, bytes: q.Bytes}
	if !isSubject(c.subject) { // most are in lower case already, which ToLower is slow to find out
		c.subject = strings.ToLower(c.subject)
	}
	var err error
	switch {
	case q.Subject == "" && q.Domain == "":
		return c, fmt.Errorf("%w: a query needs a subject or a domain", ErrInvalid)
	case q.Subject != "" && !isSubject(c.subject):
		return c, fmt.Errorf("%w: the subject must be %d hex digits", ErrInvalid, envelope.SubjectBytes)
	case len(q.Type) > maxTypeBytes:
		return c, fmt.Errorf("%w: the type has %d bytes, at most %d", ErrInvalid, len(q.Type), maxTypeBytes)
	case q.Limit < 0 || q.Limit > MaxLimit:
		return c, fmt.Errorf("%w: the limit is %d, must be 1 to %d", ErrInvalid, q.Limit, MaxLimit)
	case q.Bytes < 0:
		return c, fmt.Errorf("%w: the page's bytes are %d, must not be negative", ErrInvalid, q.Bytes)
	}
	if q.Domain != "" {
		if c.domain, err = protocol.ParseDomain(q.Domain); err != nil {
			return c, fmt.Errorf("%w: %w", ErrInvalid, err)
		}
	}
	setDefault(&c.limit, DefaultLimit)
	c.since, c.before = q.After, q.Before
	return c, s.bound(&c, q)
}

// bound makes a range of keys of the query's texts, times and cursor.
func (s *Store) bound(c *scan, q Query) error {
	switch {
	case c.kind != protocol.KindClaim: // the index key is set
	case c.subject != "":
		c.from.IndexKey = s.indexKeys.Subject(c.subject)
		c.attribute, c.attributeMask = s.indexKeys.ClaimMask(c.domain, c.typ)
	case c.typ != "":
		c.from.IndexKey = s.indexKeys.DomainAndType(c.domain, c.typ)
	default:
		c.from.IndexKey = s.indexKeys.Domain(c.domain)
	}
	c.until = indexkey.Key{IndexKey: c.from.IndexKey, At: indexkey.Last()}
	if !q.Before.IsZero() {
		c.from.At = indexkey.At(q.Before, 0) // past every record of that very time
	}
	if !q.After.IsZero() {
		c.until.At = indexkey.At(q.After, indexkey.MaxSequence) // before every record of that very time
	}
	if q.Cursor == "" {
		return nil
	}
	at, err := s.openCursor(q.Cursor, c.digest())
	if err != nil {
		return err
	}
	c.from.At, c.after = at, true
	return nil
}

// lowerHex is a table, since a processor cannot predict whether a hash goes on with a digit or a letter.
var lowerHex = func() (is [256]bool) {
	for _, c := range "0123456789abcdef" {
		is[c] = true
	}
	return is
}()

func isSubject(s string) bool {
	for _, c := range []byte(s) {
		if !lowerHex[c] {
			return false
		}
	}
	return len(s) == envelope.SubjectBytes
}

// digest identifies the query, for its cursors. The limit is not in it: a page may have another
// size than the last one.
func (c *scan) digest() [8]byte {
	h := sha256.New()
	texts := []string{c.subject, c.domain, c.typ}
	if c.kind != protocol.KindClaim {
		texts = append(texts, string(c.kind))
	}
	for _, text := range texts {
		_, _ = fmt.Fprintf(h, "%d:%s,", len(text), text) // a hash never fails
	}
	for _, t := range []time.Time{c.since, c.before} {
		if t.IsZero() {
			_, _ = h.Write([]byte("-"))
			continue
		}
		_, _ = h.Write(indexkey.At(t, 0).AppendTo(nil))
	}
	return [8]byte(h.Sum(nil))
}

// expect fetches the records of a page in one round trip.
func (p *pageReader) expect() {
	var keys [][]byte
	p.indexKeys.Start(p.scan.from, p.scan.after)
	for left := p.store.options.ScanKeys; left > 0 && len(keys) < p.scan.limit; left-- {
		e, ok := p.indexKeys.NextOrRemoved()
		if !ok || indexkey.Compare(e.Key, p.scan.until) >= 0 {
			break
		}
		if e.Attribute != indexkey.Removed && e.Attribute&p.scan.attributeMask == p.scan.attribute {
			keys = append(keys, dbfile.Number(e.At.Seq()))
		}
	}
	kv.Expect(p.db.Bucket(logdb.RecordsBucket), keys...)
}
