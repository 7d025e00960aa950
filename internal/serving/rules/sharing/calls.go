package sharing

import (
	"context"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/base/contain"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/trust/peercall"
)

const (
	// Path is where nodes ask each other about links.
	Path = "/peers/links"

	// callTime bounds a request that its receiver answers by itself.
	callTime = 2 * time.Second
	// historyTime bounds all the waiting for one history. It leaves the person's node enough time to
	// give up on a silent home, and to pass on the rest.
	historyTime = 2 * callTime

	// maxAnswerBytes bounds an answer about one link.
	maxAnswerBytes = 32 << 10
)

var route = peercall.Route{Path: Path, Prefix: "mir links 1\n"}

// The actions of a request.
const (
	actionPages   = "pages"
	actionOffer   = "offer"
	actionPreview = "preview"
	actionFollow  = "follow"
	actionRedeem  = "redeem"
	actionHistory = "history"
	actionCounts  = "counts"
	actionGrant   = "grant"
	actionEnd     = "end"
)

// partsOfHistory are the actions for which a history waits. They are not sent to a silent node.
var partsOfHistory = []string{actionHistory, actionCounts, actionFollow}

// request has the members of all actions.
type request struct {
	peercall.Header
	Action   string `json:"action"`
	Code     string `json:"code,omitempty"`
	Issuer   string `json:"issuer,omitempty"`
	ID       string `json:"id,omitempty"`
	Link     string `json:"link,omitempty"`
	Question string `json:"question,omitempty"`
	Asker    string `json:"asker,omitempty"`
	Erased   bool   `json:"erased,omitempty"`
	Replaced bool   `json:"replaced,omitempty"`
	Summary  bool   `json:"summary,omitempty"`
	Domain   string `json:"domain,omitempty"`
	Subject  string `json:"subject,omitempty"`
	Ticket   string `json:"ticket,omitempty"`
	// Wait is how many milliseconds the person's node may wait for counts, or 0 for its own limit.
	Wait int64 `json:"wait,omitzero"`
}

// The states of the link or code that a request names.
const (
	stateOK      = "ok"
	stateUnknown = "unknown" // the receiver has no such code, or no such link with the sender
	stateLapsed  = "lapsed"  // the shop's signature is no longer valid, but can be renewed
	// stateUnavailable comes with the cause for which the link cannot be used now.
	stateUnavailable = "unavailable"
)

var states = []string{stateOK, stateUnknown, stateLapsed, stateUnavailable}

// answer has the members of the answers to all actions.
type answer struct {
	State   string               `json:"state" answer:"required"`
	URL     string               `json:"url,omitempty"`
	Issuer  string               `json:"issuer,omitempty"`
	ID      string               `json:"id,omitempty"`
	Link    string               `json:"link,omitempty"`
	Counts  []peercall.Statement `json:"counts,omitempty"`
	Missing []string             `json:"missing,omitempty"`
	Grant   *peercall.Statement  `json:"grant,omitempty"`
	Private bool                 `json:"private,omitempty"`

	Cause       Cause       `json:"cause,omitempty"`
	Ended       bool        `json:"ended,omitempty"` // the unknown link was ended on purpose
	Gaps        []gap       `json:"gaps,omitempty"`  // Missing, with domains and causes
	SameAccount int         `json:"sameAccount,omitzero"`
	Ticket      string      `json:"ticket,omitempty"`
	Replaces    bool        `json:"replaces,omitempty"`
	Ambiguous   bool        `json:"ambiguous,omitempty"` // the sender's codes could be another node's
	Own         *shopCounts `json:"own,omitempty"`
}

func (e *Exchange) channel() peercall.Channel {
	q := e.Queries
	return peercall.Channel{
		Node: q.Node, Network: q.Network, Key: q.Key, Peers: q.Peers, Verifier: q.Verifier, Now: q.Now,
		Mirrored: e.Mirrored,
	}
}

// call sends a request to a peer, within the bounds of its action.
func (e *Exchange) call(ctx context.Context, to string, r request) (answer, error) {
	if e.Queries == nil || (slices.Contains(partsOfHistory, r.Action) && e.silent.has(to)) {
		return answer{}, CauseSilent
	}
	channel := e.channel()
	patience, limit := callTime, int64(maxAnswerBytes)
	if r.Action == actionHistory {
		channel.Peers = e.Questions
		patience, limit = historyTime, accounts.MaxSubjects*maxAnswerBytes
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	var a answer
	began := time.Now()
	err := contain.Call(e.Queries.Logger, func() error { return channel.Call(ctx, route, to, &r, &a, limit) })
	e.silent.note(ctx, to, time.Since(began), err)
	if err != nil {
		return answer{}, err
	}
	if !slices.Contains(states, a.State) {
		return answer{}, client.ErrAnswer
	}
	return a, nil
}

// ask sends a request about a link to its other end. Every state but "ok" becomes an error, which
// is errEnded if the link has ended, and otherwise has a [Cause].
func (e *Exchange) ask(ctx context.Context, to string, s *accounts.Subject, r request) (answer, error) {
	r.Issuer, r.ID = s.Issuer, s.ID
	a, err := e.call(ctx, to, r)
	switch {
	case err != nil || a.State == stateOK:
		return a, err
	case a.State == stateLapsed:
		return a, CauseLapsed
	case a.State == stateUnavailable:
		return a, a.Cause.known()
	case a.Ended:
		return a, errEnded
	}
	// The notice of its end may have arrived during the request.
	if held, err := e.Accounts.LinkedSubjects(s.Issuer, s.ID); err == nil && len(held) == 0 {
		return a, errEnded
	}
	return a, CauseUnknown
}
