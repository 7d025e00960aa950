package sharing

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"strings"
	"time"

	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/trust/peercall"
	"mirnode/protocol"
	"mirnode/store"
)

const (
	countsPrefix = "mir counts 1\n"
	// boundsPrefix is for counts that may be too low. A node that would take them for exact counts
	// does not know this prefix, and so reports them as missing.
	boundsPrefix = "mir counts 2\n"

	// maxEvents bounds one count, so that sums stay exact in JSON.
	maxEvents = 1 << 32
)

// question is what counts are signed for.
type question struct {
	Nonce string `json:"question"` // chosen by Asker
	Asker string `json:"asker"`    // the node that will check the counts
	Node  string `json:"node"`     // the person's node
}

// shopCounts is a home's statement about one person at one of its shops.
type shopCounts struct {
	peercall.Source
	question
	Issuer string `json:"issuer"`
	Domain string `json:"domain"`
	// Tag is the same for one subject within one question, so that the subject is counted once.
	Tag         string            `json:"tag"`
	Events      map[string]uint64 `json:"events"` // by type
	Excluded    uint64            `json:"excluded,omitzero"`
	FirstSeen   time.Time         `json:"firstSeen,omitzero"`
	LastSeen    time.Time         `json:"lastSeen,omitzero"`
	FirstLogged time.Time         `json:"firstLogged,omitzero"`
	LastLogged  time.Time         `json:"lastLogged,omitzero"`
	Days        int               `json:"days,omitzero"` // in a summary, the band of the span from FirstSeen to LastSeen
	Summary     bool              `json:"summary,omitzero"`
	Incomplete  Cause             `json:"incomplete,omitempty"` // why events may be missing
}

func (c *shopCounts) prefix() string {
	if c.Summary || c.Incomplete != "" {
		return boundsPrefix
	}
	return countsPrefix
}

// tag is keyed, because the asker could otherwise try the shop's public subjects.
func (e *Exchange) tag(q question, s *accounts.Subject) string {
	mac := hmac.New(sha256.New, e.Queries.Key)
	mac.Write([]byte(strings.Join([]string{"mir tag 1", q.Asker, q.Nonce, s.Domain, s.Subject}, "\n")))
	return hex.EncodeToString(mac.Sum(nil)[:16])
}

// count returns exactly what one of this node's shops has recorded about its own subject.
func (e *Exchange) count(ctx context.Context, s *accounts.Subject) (*shopCounts, error) {
	all, err := e.Private.CounterFor(s.Issuer, e.Public).Counts(ctx, s.Subject)
	if err != nil {
		return nil, err
	}
	c := &shopCounts{Issuer: s.Issuer, Domain: s.Domain, Events: map[string]uint64{}}
	if e.Queries != nil {
		c.Home = e.Queries.Node
	}
	for _, count := range all.Counts {
		if count.Domain == s.Domain {
			c.Events[count.Type] += count.Claims
			widen(&c.FirstSeen, &c.LastSeen, count.First, count.Last)
		}
	}
	for _, signer := range all.Signers {
		if signer.Domain == s.Domain {
			c.Excluded += signer.Excluded
			widen(&c.FirstLogged, &c.LastLogged, signer.First.IngestedAt, signer.Last.IngestedAt)
		}
	}
	if c.total() < s.Expected {
		c.Incomplete = CauseLeftBehind
	}
	if e.Lost != nil && e.Lost(s.Issuer) {
		c.Incomplete = CauseRestored
	}
	return c, nil
}

func (c *shopCounts) total() (events uint64) {
	for _, n := range c.Events {
		events += n
	}
	return events
}

// widen extends a span to include some times.
func widen(first, last *time.Time, times ...time.Time) {
	for _, t := range times {
		if t.IsZero() {
			continue
		}
		if first.IsZero() || t.Before(*first) {
			*first = t
		}
		if t.After(*last) {
			*last = t
		}
	}
}

func (c *shopCounts) wellFormed() bool {
	for typ, events := range c.Events {
		if events == 0 || events > maxEvents || typ != store.Other && !protocol.IsType(typ) {
			return false
		}
	}
	dated := len(c.Events) == 0 || !c.FirstSeen.IsZero() && !c.LastSeen.Before(c.FirstSeen)
	return dated && c.Excluded <= maxEvents && c.hasPossibleSpan()
}

// countLinked returns the exact counts for a link of one of this node's shops, if it is in force.
func (e *Exchange) countLinked(ctx context.Context, s *accounts.Subject) (*shopCounts, error) {
	if err := e.Activate(ctx, s); err != nil {
		return nil, err
	}
	return e.count(ctx, s)
}

// signCounts returns this node's statement of counts that have been rounded.
func (e *Exchange) signCounts(
	ctx context.Context, q question, s *accounts.Subject, c *shopCounts,
) (*peercall.Statement, error) {
	blocks, err := e.Blocks.OfSubject(ctx, s.Subject, s.Domain)
	if err != nil {
		return nil, err
	}
	if len(blocks) > 0 {
		return nil, CauseBlocked
	}
	c.question = q
	c.Tag = e.tag(q, s)
	signed, err := e.channel().Sign(c.prefix(), c)
	return &signed, err
}

// checkCounts returns the counts in a statement if the shop's home has signed them for this
// question. The error is a [Cause].
func (e *Exchange) checkCounts(ctx context.Context, q question, s peercall.Statement) (*shopCounts, error) {
	c := new(shopCounts)
	if len(s.Text) > maxAnswerBytes || s.Decode(c) != nil || !c.wellFormed() {
		return nil, CauseInvalid
	}
	if c.question != q {
		return nil, CauseInvalid
	}
	if _, err := e.hostedShop(ctx, c.Home, c.Issuer, c.Domain); err != nil {
		return nil, err
	}
	switch err := e.channel().Verify(ctx, c.prefix(), s, c); {
	case errors.Is(err, peercall.ErrNotSigned):
		return nil, CauseInvalid
	case err != nil:
		return nil, CauseKeys
	}
	return c, nil
}
