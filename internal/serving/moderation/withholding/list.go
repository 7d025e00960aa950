// Package withholding knows which assertions and issuers this node's operator withholds.
//
// A withholding is a decision (package decision), so it is in the node's log and survives a restore.
// It changes nothing in the store: the node needs the records to verify later ones, and to show them
// again if the decision is lifted. Instead, every answer that could contain such a text asks the
// [List] first, and has a [client.Withheld] in its place.
//
// A signed record cannot be handed out without a part of it, so a record that contains a withheld
// text is withheld entirely. Revocations without a reason and issuer records without a name are
// always handed out, because other nodes must learn when something has ended.
package withholding

import (
	"context"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/moderation/decision"
	"mirnode/protocol"
	"mirnode/store"
)

// The words of a decision. An action is what is withheld, and may end in legalSuffix.
const (
	topic       = "withhold"
	actionLift  = "lift"
	legalSuffix = "-legal"
)

// Options are the parts of a List.
type Options struct {
	Book  *decision.Book
	Store *store.Store
	Node  string // this node's domain
	// IDs returns all IDs that an issuer has had at different homes, including the given one. It must
	// neither wait nor call the store.
	IDs func(issuer string) []string
	// Changed is called after every change of the list. It must not block.
	Changed func()
	// Lifted is called for each ID of an issuer whose withholding was lifted.
	Lifted func(ctx context.Context, issuer string) error
}

// List answers from memory what is withheld. It is safe for concurrent use. The methods that only
// read also work on a nil List, which withholds nothing. Their results must not be changed.
type List struct {
	o       Options
	reading sync.Mutex // held while inForce is replaced
	inForce atomic.Pointer[notices]
	revived []client.Withheld // guarded by reading; see SetLost
}

// notices are the decisions in force.
type notices struct {
	all        []client.Withheld // oldest first
	assertions map[[32]byte]*client.Withheld
	issuers    map[string]*client.Withheld
}

// New returns the List of the decisions in a book, and keeps it up to date.
func New(o Options) *List {
	l := &List{o: o}
	o.Book.OnChange(func() {
		l.read()
		o.Changed()
	})
	l.read()
	return l
}

func (l *List) read() {
	l.reading.Lock()
	defer l.reading.Unlock()
	n := &notices{assertions: map[[32]byte]*client.Withheld{}, issuers: map[string]*client.Withheld{}}
	for _, d := range l.o.Book.All(topic) {
		if d.Action == actionLift {
			continue
		}
		notice := l.noticeOf(d)
		n.all = append(n.all, *notice)
		if hash, err := protocol.ParseAssertionID(d.Target); err == nil {
			n.assertions[hash] = notice
		} else {
			n.issuers[d.Target] = notice
		}
	}
	for i := range l.revived {
		notice := &l.revived[i]
		hash, _ := protocol.ParseAssertionID(notice.ID) // package lost has checked it
		switch decided := n.assertions[hash]; {
		case decided == nil:
			n.all, n.assertions[hash] = append(n.all, *notice), notice
		case !decided.Whole():
			n.all[slices.Index(n.all, *decided)], n.assertions[hash] = *notice, notice
		}
	}
	l.inForce.Store(n)
}

// lostReason is the reason that readers get for an assertion whose revocation is lost.
const lostReason = "Its issuer revoked it, but the signed revocation was lost when this node was restored from a backup."

// SetLost withholds the assertions whose revocations are among the lost records, in place of those of
// the last call. This is no decision of the operator, so it is neither stored nor logged.
func (l *List) SetLost(records []client.LostRecord, since time.Time) {
	var revived []client.Withheld
	for _, r := range records {
		if r.Revocation {
			revived = append(revived, client.Withheld{
				ID: r.AssertionID, What: client.WithheldRecord, By: l.o.Node, At: since.UTC(), Reason: lostReason,
			})
		}
	}
	l.reading.Lock()
	l.revived = revived
	l.reading.Unlock()
	l.read()
}

func (l *List) noticeOf(d decision.Decision) *client.Withheld {
	what, legal := strings.CutSuffix(d.Action, legalSuffix)
	return &client.Withheld{ID: d.Target, What: what, By: l.o.Node, At: d.At.UTC(), Reason: d.Reason, Legal: legal}
}

// All returns what is withheld, oldest first.
func (l *List) All() []client.Withheld {
	if l == nil {
		return nil
	}
	return l.inForce.Load().all
}

// Issuer returns the notice about an issuer, or nil. A decision covers all IDs of an issuer that has
// moved, since they share a name.
func (l *List) Issuer(id string) (found *client.Withheld) {
	if len(l.All()) == 0 {
		return nil
	}
	issuers := l.inForce.Load().issuers
	if len(issuers) == 0 {
		return nil
	}
	for _, other := range l.o.IDs(id) {
		if notice := issuers[other]; notice != nil && !found.Whole() {
			found = notice
		}
	}
	return found
}

// Assertion returns the notice about an assertion, or nil. That may be the notice about its issuer,
// if the issuer is withheld as a whole.
func (l *List) Assertion(id [32]byte, issuer []byte) *client.Withheld {
	if len(l.All()) == 0 {
		return nil
	}
	own := l.inForce.Load().assertions[id]
	if ofIssuer := l.Issuer(string(issuer)); ofIssuer.Whole() && !own.Whole() {
		return ofIssuer
	}
	return own
}

// Record returns the notice for which a stored record must not be handed out, or nil. It does not
// call the store, and does not keep raw.
func (l *List) Record(kind protocol.Kind, raw []byte) *client.Withheld {
	if len(l.All()) == 0 || !hasFreeContent(kind) {
		return nil
	}
	switch parsed, _ := protocol.ParseRecord(kind, raw); r := parsed.(type) { // it was parsed before
	case *protocol.Issuer:
		if !nameless(r) {
			return l.Issuer(r.ID)
		}
	case *protocol.Assertion:
		return l.Assertion(r.IDHash(), []byte(r.Payload.IssuerID))
	case *protocol.MetadataEdit:
		return l.Assertion(r.AssertionHash(), []byte(r.IssuerID))
	case *protocol.DetailCode:
		return l.Assertion(r.AssertionHash(), []byte(r.IssuerID))
	case *protocol.Attachment:
		return l.Assertion(r.AssertionHash(), []byte(r.IssuerID))
	case *protocol.Revocation:
		return l.revocation(r)
	case *protocol.DirectRevocation:
		return l.revocation(&r.Revocation)
	}
	return nil
}

func hasFreeContent(kind protocol.Kind) bool {
	switch kind {
	case protocol.KindIssuer, protocol.KindAssertion, protocol.KindMetadata, protocol.KindRevocation,
		protocol.KindDirectRevocation, protocol.KindDetailCode, protocol.KindAttachment:
		return true
	default:
		return false
	}
}

func (l *List) revocation(r *protocol.Revocation) *client.Withheld {
	if r.Reason == "" {
		return nil
	}
	return l.Assertion(r.AssertionHash(), []byte(r.IssuerID))
}

// Error is the answer to a request for something that is withheld.
type Error struct{ Notice *client.Withheld }

// Error says what is withheld, by whom, since when and why.
func (e *Error) Error() string {
	n := e.Notice
	what := n.ID
	switch {
	case n.Whole():
	case protocol.IsIssuerID(n.ID):
		what = "the name of " + n.ID
	default:
		what = "the text of " + n.ID
	}
	return "the operator of " + n.By + " has withheld " + what + " since " + n.At.Format("2 January 2006") +
		", and gives this reason: " + n.Reason
}
