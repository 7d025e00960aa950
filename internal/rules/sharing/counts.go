package sharing

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"
	"sync"
	"time"

	"mirnode/accounts"
	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/trust/peercall"
	"mirnode/protocol"
	"mirnode/store"
)

const (
	countsPrefix = "mir counts 1\n"
	day          = 24 * time.Hour

	// maxTypeBytes bounds the types of one statement with their counts, each of which takes at most
	// countBytes. The rarest types that find no room are added up under store.Other.
	maxTypeBytes = maxAnswerBytes / 2
	countBytes   = 24
	// maxEvents bounds one count, so that sums stay exact in JSON.
	maxEvents = 1 << 32
)

// question is what counts are signed for.
type question struct {
	Nonce string `json:"question"` // chosen by Asker
	Asker string `json:"asker"`    // the node that will check the counts
	Node  string `json:"node"`     // the person's node
}

// shopCounts is a home's statement about one person at one of its shops. Its times are whole days,
// because an exact time would lead to the public claim, and so to the subject.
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
}

// tag is keyed, because the asker could otherwise try the shop's public subjects.
func (e *Exchange) tag(q question, s *accounts.Subject) string {
	mac := hmac.New(sha256.New, e.Queries.Key)
	mac.Write([]byte(strings.Join([]string{"mir tag 1", q.Asker, q.Nonce, s.Domain, s.Subject}, "\n")))
	return hex.EncodeToString(mac.Sum(nil)[:16])
}

// count returns the events that one of this node's shops has recorded about its own subject.
func (e *Exchange) count(ctx context.Context, s *accounts.Subject) (*shopCounts, error) {
	all, err := e.Counter.Counts(ctx, s.Subject)
	if err != nil {
		return nil, err
	}
	c := &shopCounts{Issuer: s.Issuer, Domain: s.Domain, Events: map[string]uint64{}}
	commonestFirst := func(a, b store.Count) int { return cmp.Compare(b.Claims, a.Claims) }
	size := 0
	for _, count := range slices.SortedStableFunc(slices.Values(all.Counts), commonestFirst) {
		if count.Domain != s.Domain {
			continue
		}
		if size += len(count.Type) + countBytes; size > maxTypeBytes {
			count.Type = store.Other
		}
		c.Events[count.Type] += count.Claims
		widen(&c.FirstSeen, &c.LastSeen, count.First, count.Last)
	}
	for _, signer := range all.Signers {
		if signer.Domain == s.Domain {
			c.Excluded += signer.Excluded
			widen(&c.FirstLogged, &c.LastLogged, signer.First.IngestedAt, signer.Last.IngestedAt)
		}
	}
	return c, nil
}

// widen extends a span to include the days of some times.
func widen(first, last *time.Time, times ...time.Time) {
	for _, t := range times {
		if t.IsZero() {
			continue
		}
		t = t.UTC().Truncate(day)
		if first.IsZero() || t.Before(*first) {
			*first = t
		}
		if t.After(*last) {
			*last = t
		}
	}
}

// asStored returns the counts in the form in which the store has them.
func (c *shopCounts) asStored() store.Counts {
	signer := store.Signer{Domain: c.Domain, Excluded: c.Excluded}
	signer.First.IngestedAt, signer.Last.IngestedAt = c.FirstLogged.UTC(), c.LastLogged.UTC()
	stored := store.Counts{Signers: []store.Signer{signer}}
	for typ, events := range c.Events {
		stored.Counts = append(stored.Counts, store.Count{
			Domain: c.Domain, Type: typ, Claims: events, First: c.FirstSeen.UTC(), Last: c.LastSeen.UTC(),
		})
	}
	return stored
}

func (c *shopCounts) wellFormed() bool {
	for typ, events := range c.Events {
		if events == 0 || events > maxEvents || typ != store.Other && !protocol.IsType(typ) {
			return false
		}
	}
	dated := len(c.Events) == 0 || !c.FirstSeen.IsZero() && !c.LastSeen.Before(c.FirstSeen)
	return dated && c.Excluded <= maxEvents
}

var errBlocked = refusal.New(refusal.Forbidden, "ask the node's operator",
	"the shop is blocked here, so its counts may be too low")

// signCounts answers a question about a link of one of this node's shops.
func (e *Exchange) signCounts(ctx context.Context, q question, s *accounts.Subject) (answer, error) {
	if valid, err := e.inForce(ctx, s, s.Signed, e.Queries.Node); !valid {
		return answer{State: stateLapsed}, err
	}
	if blocks, err := e.Blocks.OfSubject(ctx, s.Subject, s.Domain); err != nil || len(blocks) > 0 {
		return answer{}, cmp.Or(err, errBlocked)
	}
	c, err := e.count(ctx, s)
	if err != nil {
		return answer{}, err
	}
	c.question = q
	c.Tag = e.tag(q, s)
	signed, err := e.channel().Sign(countsPrefix, c)
	return answer{State: stateOK, Counts: []peercall.Statement{signed}}, err
}

// askHome returns the signed counts for one of a person's links, or nil if the link is not in force.
func (e *Exchange) askHome(ctx context.Context, q question, s *accounts.Subject) (_ *peercall.Statement, err error) {
	var a answer
	if s.Home == "" {
		a, err = e.signCounts(ctx, q, s)
	} else {
		a, err = e.call(ctx, s.Home,
			request{Action: actionCounts, Issuer: s.Issuer, ID: s.ID, Question: q.Nonce, Asker: q.Asker})
	}
	if err != nil || a.State != stateOK {
		return nil, err
	}
	// A home must not slip in a shop that the person has not shared.
	var c shopCounts
	if len(a.Counts) != 1 || a.Counts[0].Decode(&c) != nil || c.Issuer != s.Issuer || c.Domain != s.Domain {
		return nil, client.ErrAnswer
	}
	return &a.Counts[0], nil
}

// collect asks the homes of some links at once. Each link has its own request, so that no message
// names two of them. A subject that several issuers of one domain have linked is passed on once.
func (e *Exchange) collect(ctx context.Context, q question, links []accounts.Subject) answer {
	ctx, cancel := context.WithTimeout(ctx, callTime)
	defer cancel()
	statements := make([]*peercall.Statement, len(links))
	failures := make([]error, len(links))
	inParallel(len(links), func(i int) { statements[i], failures[i] = e.askHome(ctx, q, &links[i]) })

	collected := answer{State: stateOK}
	counted := map[string]bool{}
	for i, link := range links {
		switch name := link.Domain + " " + link.Subject; {
		case counted[name]:
		case failures[i] != nil:
			collected.Missing = append(collected.Missing, cmp.Or(link.Home, q.Node))
		case statements[i] != nil:
			counted[name] = true
			collected.Counts = append(collected.Counts, *statements[i])
		}
	}
	return collected
}

// inParallel calls work with 0 to n-1, and waits for all the calls.
func inParallel(n int, work func(i int)) {
	var running sync.WaitGroup
	for i := 1; i < n; i++ {
		running.Go(func() { work(i) })
	}
	if n > 0 {
		work(0)
	}
	running.Wait()
}

// checkCounts returns the counts in a statement if the shop's home has signed them for this
// question, and otherwise nil.
func (e *Exchange) checkCounts(ctx context.Context, q question, s peercall.Statement) *shopCounts {
	c := new(shopCounts)
	switch {
	case len(s.Text) > maxAnswerBytes || s.Decode(c) != nil || !c.wellFormed():
	case c.question != q:
	case e.hostedShop(ctx, c.Home, c.Issuer, c.Domain) == nil:
	case e.channel().Verify(ctx, countsPrefix, s, c) != nil:
	default:
		return c
	}
	return nil
}
