package history

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"mirnode/client"
	"mirnode/internal/base/contain"
	"mirnode/internal/base/refusal"
	"mirnode/internal/reading/keyend"
	"mirnode/internal/serving/services/audit"
	"mirnode/internal/serving/trust/keystatus"
	"mirnode/protocol"
	"mirnode/verifier"
)

// MaxQueries bounds a page of queries.
const MaxQueries = 200

// note is in every page, since people would take an empty one for "nobody looked".
const note = "This lists look-ups with an API key. Claims are public: whoever knows a subject can look it up " +
	"without a key, or at a node that is not named here, and nobody can tell who that was. Private events are " +
	"the exception: other partners can count them only if you share them."

// ErrCursor means that a cursor is not one of Queries.About.
var ErrCursor = errors.New("the cursor does not belong to this list")

// refuse returns a node's decision against a link, or against a peer's request. Anybody may read it.
func refuse(reason string) error {
	return refusal.New(refusal.Invalid,
		"a link must be for one of the domain's own subjects, and signed with a key that the domain publishes",
		"%s", reason)
}

// Verifier verifies what a domain signed: a *verifier.Verifier.
type Verifier interface {
	VerifyStatement(ctx context.Context, s protocol.Statement) (verifier.Verdict, error)
}

// Queries finds who asked about subjects. Its fields do not change, and it is safe for concurrent use.
type Queries struct {
	Node      string // this node's domain
	Network   protocol.Network
	Key       ed25519.PrivateKey // this node's
	Counter   Counter
	Log       *audit.Log
	Verifier  Verifier
	KeyStatus *keystatus.Index // knows of stolen keys; may be nil
	Peers     Peers            // nil: there are none
	// Secret reports whether a link's subject must not be named to peers; nil: all may be.
	Secret func(ctx context.Context, link Link) (bool, error)
	Now    func() time.Time
	Logger *slog.Logger // for the bugs that peers' answers set off; may be nil
}

// CheckLink verifies a link that is to be for a node. The error is a refusal, or means that there is no
// verdict now.
func (q *Queries) CheckLink(ctx context.Context, link *protocol.Link, node string) error {
	if err := q.VerifyLink(ctx, link, node); err != nil {
		return err
	}
	_, err := q.owns(ctx, link.Domain, link.Subject)
	return err
}

// VerifyLink checks a link's node, expiry and signature, but not whether its domain owns the subject.
// The errors are those of [Queries.CheckLink].
func (q *Queries) VerifyLink(ctx context.Context, link *protocol.Link, node string) error {
	switch {
	case link.Node != node || link.Network() != q.Network:
		return refuse(fmt.Sprintf("the link is for %s of the network %s, not for %s of %s",
			link.Node, link.Network(), node, q.Network))
	case !q.Now().Before(link.Expires):
		return refuse("the link has expired: " + link.Domain + " can renew it")
	}
	verdict, err := q.Verifier.VerifyStatement(ctx, link)
	if err != nil {
		return err
	}
	if !verdict.Accepted() {
		return refuse("the link is not valid: " + verdict.Reason)
	}
	// No log dates a link, so its key must be able to sign now.
	ends := keyend.Ends{Stolen: q.KeyStatus.Status(link.Signer()).Stolen}
	if verdict.Key != nil {
		ends.Expired = verdict.Key.Key.Expires
	}
	if cause := ends.At(q.Now()); cause != "" {
		return refuse(fmt.Sprintf("the link's key is %s: %s can renew the link with a new key", cause, link.Domain))
	}
	return nil
}

// owns reports whether claims show that a subject is a domain's. If they show otherwise, the error is
// a refusal: subjects are public, and any domain can sign a link for one.
func (q *Queries) owns(ctx context.Context, domain, subject string) (bool, error) {
	counts, err := q.Counter.Counts(ctx, subject)
	if err == nil && len(counts.Counts) > 0 && counts.Owner != domain {
		err = refuse("the subject does not belong to " + domain + ": its first claim is from another domain")
	}
	return counts.Owner == domain, err
}

// rows is a page of one node's rows about one subject, newest first.
type rows struct {
	Rows []client.ProvenRow `json:"rows" answer:"required"`
	More bool               `json:"more"`
}

func (q *Queries) local(ctx context.Context, link Link, before uint64, limit int) (rows, error) {
	return q.rowsFor(ctx, q.Node, link, before, limit)
}

// rowsFor returns this node's rows about a subject before a sequence, or 0 for the newest. While no
// claim shows whose the subject is, it returns only those of the link's own domain. It leaves out the
// questions that the reading node has logged itself.
func (q *Queries) rowsFor(
	ctx context.Context, reader string, link Link, before uint64, limit int,
) (found rows, err error) {
	owned := false
	if !link.SharedOnly {
		if owned, err = q.owns(ctx, link.Domain, link.Subject); err != nil {
			return found, err
		}
	}
	query := audit.Query{
		Of: []string{link.Subject}, Newest: true, From: before, After: link.After, Before: link.Before, Proofs: true,
	}
	query.Match = func(text []byte) bool {
		var row client.AuditRow
		if json.Unmarshal(text, &row) != nil || row.MIR.Peer == reader {
			return false
		}
		if link.SharedOnly && row.MIR.Answer != audit.AnswerLinkedHistory {
			return false
		}
		return owned || row.MIR.Domain == link.Domain
	}
	_ = q.Log.Sync(ctx) // while the disk is full, what it has is still shown
	for found.More = true; found.More && len(found.Rows) < limit; {
		query.Limit = limit - len(found.Rows)
		page, err := q.Log.Read(ctx, query)
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return found, err
		}
		found.Rows, found.More, query.From = append(found.Rows, page.Rows...), page.More, page.Next
	}
	return found, nil
}

// source is a node that is asked, and what it answered about all links.
type source struct {
	node       string
	ask        func(ctx context.Context, link Link, before uint64, limit int) (rows, error)
	queries    []sequenced // newest first
	more       bool
	unanswered []client.Unanswered
}

type sequenced struct {
	client.Query
	sequence uint64
}

// About returns a page of the queries about a person's links, from this node and its named peers. It
// takes some seconds at most. limit is 1 to MaxQueries; cursor is "" or that of the page before.
func (q *Queries) About(ctx context.Context, links []Link, cursor string, limit int) (*client.Queries, error) {
	shown := map[string]uint64{} // the last sequence of each node on earlier pages
	if text, err := base64.RawURLEncoding.DecodeString(cursor); err != nil ||
		cursor != "" && (json.Unmarshal(text, &shown) != nil || shown == nil) {
		return nil, ErrCursor
	}
	sources := append([]*source{{node: q.Node, ask: q.local}}, q.namedPeers()...)
	ctx, cancel := context.WithTimeout(ctx, peerTime)
	defer cancel()
	var asking sync.WaitGroup
	for _, s := range sources {
		if before, begun := shown[s.node]; !begun || before > 0 {
			asking.Go(func() {
				if bug := contain.Call(q.Logger, func() error { s.read(ctx, links, before, limit); return nil }); bug != nil {
					s.unanswered = append(s.unanswered, client.Unanswered{Node: s.node, Why: "its answer cannot be read"})
				}
			})
		}
	}
	asking.Wait()

	page := &client.Queries{Note: note}
	for s := newest(sources); s != nil && len(page.Queries) < limit; s = newest(sources) {
		page.Queries, shown[s.node] = append(page.Queries, s.queries[0].Query), s.queries[0].sequence
		s.queries = s.queries[1:]
	}
	next, err := json.Marshal(shown)
	for _, s := range sources {
		page.Nodes, page.Unanswered = append(page.Nodes, s.node), append(page.Unanswered, s.unanswered...)
		if len(page.Queries) == limit && (s.more || len(s.queries) > 0) {
			page.NextCursor = new(base64.RawURLEncoding.EncodeToString(next))
		}
	}
	return page, err
}

// newest returns the source whose next query is the newest, or nil.
func newest(sources []*source) (best *source) {
	for _, s := range sources {
		if len(s.queries) > 0 && (best == nil || s.queries[0].Time.After(best.queries[0].Time)) {
			best = s
		}
	}
	return best
}

// read asks for each link in a request of its own, so that no message names two subjects of a person.
func (s *source) read(ctx context.Context, links []Link, before uint64, limit int) {
	for _, link := range links {
		if link.OnlyAt != "" && link.OnlyAt != s.node {
			continue
		}
		found, err := s.ask(ctx, link, before, limit)
		if err == nil {
			err = s.add(link, found, limit)
		}
		if refusal.Is(err, refusal.Invalid) {
			s.unanswered = append(s.unanswered,
				client.Unanswered{Node: s.node, About: link.Domain, Why: err.Error()})
		} else if err != nil {
			s.unanswered = append(s.unanswered, client.Unanswered{Node: s.node, Why: explain(err)})
			return
		}
	}
}

func (s *source) add(link Link, found rows, limit int) error {
	queries := slices.Clip(s.queries)
	for _, proven := range found.Rows {
		row, err := proven.Parse()
		if err != nil || row.MIR.Subject != link.Subject || row.Observer.Name != s.node {
			return client.ErrAnswer
		}
		via, issuer := "", row.MIR.Issuer
		if link.SharedOnly {
			via, issuer = row.MIR.Peer, cmp.Or(issuer, row.MIR.Target)
		}
		queries = append(queries, sequenced{client.Query{
			Time: row.Time, Node: s.node, Issuer: issuer, Name: row.MIR.Name, Domain: row.MIR.Domain,
			About: link.Domain, Subject: link.Subject, Answer: row.MIR.Answer, Via: via, ProvenRow: proven,
		}, row.Event.Sequence})
	}
	slices.SortFunc(queries, func(a, b sequenced) int { return cmp.Compare(b.sequence, a.sequence) })
	queries = slices.CompactFunc(queries, func(a, b sequenced) bool { return a.sequence == b.sequence })
	s.queries, s.more = queries[:min(limit, len(queries))], s.more || found.More || len(queries) > limit
	return nil
}
