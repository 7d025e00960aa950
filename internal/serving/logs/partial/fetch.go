package partial

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"math/rand/v2"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/internal/base/wait"
	"mirnode/internal/serving/peers"
	"mirnode/protocol"
	"mirnode/store"
)

const (
	// maxFetches bounds the look-ups that wait for peers at one time.
	maxFetches = 4
	// maxAsked bounds the peers that one look-up asks.
	maxAsked = 8
	// fetchTime bounds a look-up, and peerTime the wait for one peer's answer.
	fetchTime, peerTime = 6 * time.Second, 2 * time.Second
	// maxAnswerBytes bounds a peer's answer. An honest page ends after 256 KiB of claims.
	maxAnswerBytes = 1 << 20
	// maxCursorBytes bounds a peer's cursor, and maxPositions the positions that are checked for a claim.
	maxCursorBytes, maxPositions = 120, 16
	// A claim that was logged a moment ago has not reached every node. A look-up pauses for it, at most
	// lagPauses times.
	lagPause, lagPauses = 100 * time.Millisecond, 10

	// cursorPrefix begins the cursors of fetched pages. The store's cursors have no full stop.
	cursorPrefix = "peer."
)

// Peers is how a partial node reaches other nodes, and verifies what they return.
type Peers struct {
	// Admitted returns the peers whose logs this node mirrors.
	Admitted func() []peers.Peer
	// Get fetches a path, with the errors of peers.Client. A failure must not count against the peer,
	// because readers decide how often it is asked.
	Get func(ctx context.Context, p peers.Peer, path string, limit int64) ([]byte, error)
	// Verify is mirror.Mirror.VerifyClaims.
	Verify func(ctx context.Context, claims []*protocol.Claim, at [][]store.LogPosition) ([]store.Outcome, error)
	// Blocked reports whether this node's operator has blocked a domain. nil: nothing is blocked.
	Blocked func(domain string) bool
}

// The reasons for passing over a peer's answer.
var (
	errInvalid = errors.New("its answer is not valid")
	errLacks   = errors.New("it lacks claims that this node holds")
	errUnknown = errors.New("the claim that it returned cannot be verified here")
	errBlocked = errors.New("it leaves out claims of a domain that this node has not blocked")
)

// question is one look-up, either of a claim or of a page.
type question struct {
	what string // for a refusal
	path string
	life time.Duration // in the cache

	sigHash *[32]byte // nil for a page

	query store.Query
	peer  string         // the only one that can continue the list; "" on the first page
	known []store.Record // claims of the store that the first page must not leave out
}

func listQuestion(q store.Query) (*question, error) {
	peer, cursor, fetched := splitCursor(q.Cursor)
	if q.Cursor != "" && !fetched {
		return nil, store.ErrCursor
	}
	q.Limit = cmp.Or(q.Limit, store.DefaultLimit)
	values := url.Values{"limit": {strconv.Itoa(q.Limit)}}
	for name, text := range map[string]string{"subject": q.Subject, "domain": q.Domain, "type": q.Type, "cursor": cursor} {
		if text != "" {
			values.Set(name, text)
		}
	}
	for name, at := range map[string]time.Time{"after": q.After, "before": q.Before} {
		if !at.IsZero() {
			values.Set(name, at.UTC().Format(time.RFC3339Nano))
		}
	}
	return &question{
		what: "everything that this query asks for",
		path: "/claims?" + values.Encode(), life: pageLife, query: q, peer: peer,
	}, nil
}

func joinCursor(peer, cursor string) string {
	if cursor == "" {
		return ""
	}
	return cursorPrefix + base64.RawURLEncoding.EncodeToString([]byte(peer+" "+cursor))
}

func splitCursor(joined string) (peer, cursor string, ok bool) {
	encoded, ok := strings.CutPrefix(joined, cursorPrefix)
	text, err := base64.RawURLEncoding.DecodeString(encoded)
	peer, cursor, _ = strings.Cut(string(text), " ")
	return peer, cursor, ok && err == nil && peer != "" && cursor != ""
}

// fetch answers a question from the cache, or from the first peer whose answer is good.
func (c *Claims) fetch(ctx context.Context, r Reader, q *question) (*Page, error) {
	if r.Node {
		return nil, notHeld(q.what, "it does not fetch claims for other nodes")
	}
	key, now := q.peer+q.path, c.keeper.o.Now
	if page := c.cache.get(key, now()); page != nil && !r.Fresh && q.isIn(page) {
		return page, nil
	}
	if r.Charge != nil {
		if err := r.Charge(); err != nil {
			return nil, err
		}
	}
	bounded, cancel := context.WithTimeout(ctx, fetchTime)
	defer cancel()
	select {
	case c.slots <- struct{}{}:
		defer func() { <-c.slots }()
	case <-bounded.Done():
		return nil, cmp.Or(ctx.Err(), notHeld(q.what, "it is too busy to ask its peers"))
	}
	why := "it has no peer that it can ask"
	blocked := false
	for _, p := range c.sources(q) {
		page, err := c.askPatiently(bounded, p, q)
		if err == nil {
			if !page.pending {
				c.cache.put(key, page, now().Add(q.life))
			}
			return page, nil
		}
		if status, ok := errors.AsType[*peers.StatusError](err); ok && status.Code == http.StatusBadRequest && q.peer != "" {
			return nil, store.ErrCursor
		}
		c.keeper.o.Logger.Debug("a peer did not supply claims", "peer", p.Domain)
		blocked = blocked || errors.Is(err, errBlocked)
		if why = "none of the peers that it asked could supply that"; bounded.Err() != nil {
			break
		}
	}
	if blocked {
		why += ", and at least one of them has blocked a domain whose claims may belong in the answer"
	}
	return nil, cmp.Or(ctx.Err(), notHeld(q.what, why))
}

// sources returns the peers to ask, best first. Every claim can be verified, but nothing proves that
// a list is complete, so lists come only from peers that the operator has named.
func (c *Claims) sources(q *question) []peers.Peer {
	if c.peers.Admitted == nil {
		return nil
	}
	var named, others []peers.Peer
	all := c.peers.Admitted()
	for _, i := range rand.Perm(len(all)) { //nolint:gosec // it only spreads the load
		switch p := all[i]; {
		case q.peer != "" && p.Domain != q.peer:
		case p.Configured:
			named = append(named, p)
		case q.sigHash != nil:
			others = append(others, p)
		}
	}
	all = append(named, others...) //nolint:gocritic // named is not used again
	return all[:min(len(all), maxAsked)]
}

// askPatiently gives a peer a moment to receive the claims that this node has just logged.
func (c *Claims) askPatiently(ctx context.Context, p peers.Peer, q *question) (*Page, error) {
	for pauses := 0; ; pauses++ {
		page, err := c.ask(ctx, p, q)
		if !errors.Is(err, errLacks) || pauses == lagPauses/2 || !wait.For(ctx, 2*lagPause) {
			return page, err
		}
	}
}

// ask fetches one peer's answer and verifies it.
func (c *Claims) ask(ctx context.Context, p peers.Peer, q *question) (*Page, error) {
	bounded, cancel := context.WithTimeout(ctx, peerTime)
	defer cancel()
	body, err := c.peers.Get(bounded, p, q.path, maxAnswerBytes)
	if err != nil {
		return nil, err
	}
	answer, claims, err := q.parse(body)
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(answer.Blocked, c.isNotBlockedHere) {
		return nil, errBlocked
	}
	page := &Page{
		Cursor: joinCursor(p.Domain, answer.NextCursor), Fetched: client.Fetched{From: p.Domain},
		arrived: make(map[[32]byte]time.Time),
	}
	for i, claim := range claims {
		page.arrived[claim.RecordHash()] = answer.Claims[i].IngestedAt
	}
	if len(page.arrived) < len(claims) {
		return nil, errInvalid // it repeats a claim
	}
	if err := c.verify(ctx, page, claims, answer.Claims); err != nil {
		return nil, err
	}
	switch {
	case q.sigHash != nil && len(page.Records) == 0:
		return nil, errUnknown
	case !q.isIn(page):
		return nil, errLacks
	}
	return page, nil
}

// isNotBlockedHere reports whether this node would show claims that a peer's block leaves out.
func (c *Claims) isNotBlockedHere(b client.Block) bool {
	return c.peers.Blocked == nil || !c.peers.Blocked(b.Target)
}

// parse reads a peer's answer, and checks that its claims are those that were asked for.
func (q *question) parse(body []byte) (answer client.ClaimPage, claims []*protocol.Claim, err error) {
	if q.sigHash != nil {
		answer.Claims = make([]client.StoredClaim, 1)
		err = client.Decode(body, &answer.Claims[0])
	} else {
		err = client.Decode(body, &answer)
	}
	if err != nil || len(answer.Claims) > max(q.query.Limit, 1) || len(answer.NextCursor) > maxCursorBytes {
		return answer, nil, errInvalid
	}
	for i := range answer.Claims {
		claim, err := protocol.ParseClaim(answer.Claims[i].Claim)
		if err != nil || !q.asksFor(claim) || i > 0 && claim.Time().After(claims[i-1].Time()) {
			return answer, nil, errInvalid
		}
		claims = append(claims, claim)
	}
	return answer, claims, nil
}

func (q *question) asksFor(claim *protocol.Claim) bool {
	if q.sigHash != nil {
		return claim.SigHash() == *q.sigHash
	}
	f := &q.query
	return (f.Subject == "" || strings.EqualFold(f.Subject, claim.Subject)) &&
		(f.Domain == "" || strings.EqualFold(f.Domain, claim.Host())) &&
		(f.Type == "" || f.Type == claim.Type) &&
		(f.After.IsZero() || claim.Time().After(f.After)) &&
		(f.Before.IsZero() || claim.Time().Before(f.Before))
}

// isIn reports whether a page has all claims of the store that belong on it.
func (q *question) isIn(page *Page) bool {
	return !slices.ContainsFunc(q.known, func(known store.Record) bool {
		if _, there := page.arrived[known.RecordHash]; there {
			return false
		}
		n := len(page.Records)
		return page.Cursor == "" || n > 0 && known.ClaimedAt.After(page.Records[n-1].ClaimedAt)
	})
}

// verify adds those claims to the page that a node with all claims would show: a log that is held
// here commits to them, and they pass the mirror's checks. It counts the others as omitted.
func (c *Claims) verify(ctx context.Context, page *Page, claims []*protocol.Claim, stated []client.StoredClaim) error {
	var logged []*protocol.Claim
	var positions [][]store.LogPosition
	pauses := 0
	for i, claim := range claims {
		at, early, err := c.positions(ctx, claim, stated[i].Positions)
		for ; err == nil && len(at) == 0 && early && pauses < lagPauses && wait.For(ctx, lagPause); pauses++ {
			at, early, err = c.positions(ctx, claim, stated[i].Positions)
		}
		switch {
		case err != nil:
			return err
		case len(at) > 0:
			logged, positions = append(logged, claim), append(positions, at)
		case early:
			page.pending = true
		}
	}
	outcomes, err := c.peers.Verify(ctx, logged, positions)
	if err != nil {
		return err
	}
	for i, claim := range logged {
		page.pending = page.pending || outcomes[i].Unanswered
		if outcomes[i].State == store.Held {
			page.Records = append(page.Records, store.Record{
				Kind: protocol.KindClaim, RecordHash: claim.RecordHash(), IDHash: claim.SigHash(), Raw: claim.Raw(),
				ClaimedAt: claim.Time().UTC(), IngestedAt: positions[i][0].IngestedAt,
				Provenance: outcomes[i].Provenance, Positions: positions[i],
			})
		}
	}
	page.Fetched.Omitted = len(claims) - len(page.Records)
	return nil
}

// positions returns those of the stated positions that this node's own copies of the logs confirm,
// earliest first. early reports that another one is in a log which has not arrived that far.
func (c *Claims) positions(
	ctx context.Context, claim *protocol.Claim, stated []client.LogPosition,
) (confirmed []store.LogPosition, early bool, err error) {
	for _, p := range stated[:min(len(stated), maxPositions)] {
		log, held := c.store.LogStatus(p.Log)
		if !held || p.Index >= log.Size {
			early = early || held && !log.Frozen || !held && c.isPeersLog(p.Log)
			continue
		}
		entries, err := c.store.Entries(ctx, p.Log, p.Index, p.Index+1)
		if err != nil {
			return nil, false, err
		}
		if len(entries) != 1 || entries[0].Kind != protocol.KindClaim || entries[0].Record != claim.RecordHash() {
			return nil, false, errInvalid
		}
		confirmed = append(confirmed, store.LogPosition{Origin: p.Log, Index: p.Index, IngestedAt: entries[0].IngestedAt})
	}
	slices.SortFunc(confirmed, func(a, b store.LogPosition) int { return a.IngestedAt.Compare(b.IngestedAt) })
	return confirmed, early, nil
}

// isPeersLog reports whether a log is one that this node is going to mirror.
func (c *Claims) isPeersLog(origin string) bool {
	return slices.ContainsFunc(c.peers.Admitted(), func(p peers.Peer) bool { return p.Origin.String() == origin })
}
