// Package sharing lets a person's history follow them to shops at other nodes.
//
// A person has one account, at their own node, and each shop has a home. The person's node knows
// which links belong together and which of them are shared. A home knows its shops' events, and which
// node holds each of their links. One node can play any number of these parts.
//
//	shop → its home → the person's node → the home of each other shared shop
//
// The asking home chooses a random question. The person's node checks the consent, collects counts
// that each home signs for that question, logs the question, and passes the counts on. The asking
// home checks them, and adds them up (history.go and counts.go).
//
// Nothing is cached, and both ends of a link check it at every use, so a link stops counting as soon
// as either end has dropped it. The notice that follows only tidies up the other end (notices.go).
//
// invitations.go creates links between nodes, person.go serves the account's pages, and serve.go
// answers peers. docs/spec/histories.md specifies the exchange.
package sharing

import (
	"context"
	"errors"
	"net/http"
	"time"

	"mirnode/accounts"
	"mirnode/client"
	"mirnode/gossip/peers"
	"mirnode/history"
	"mirnode/internal/moderation/block"
	"mirnode/internal/trust/peercall"
	"mirnode/issuers"
	"mirnode/protocol"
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

// Directory is what this node knows about the federation's issuers.
type Directory interface {
	Issuer(ctx context.Context, id string) (*issuers.State, error)
}

// Exchange is a node's part in shared histories. It is safe for concurrent use.
type Exchange struct {
	Accounts *accounts.Accounts // nil if nobody links subjects here
	// Queries has the node's identity, peers and access log. It is nil for a node without a domain.
	Queries *history.Queries
	Counter history.Counter // includes private events
	Issuers Directory
	Blocks  *block.List // nil if nothing is blocked
	// Questions carries the requests for histories, on other connections than Queries.Peers. Two nodes
	// could otherwise fill their connections with questions, each waiting for the other's counts.
	Questions peercall.Peers
}

// The actions of a request.
const (
	actionPages   = "pages"
	actionOffer   = "offer"
	actionRedeem  = "redeem"
	actionHistory = "history"
	actionCounts  = "counts"
	actionGrant   = "grant"
	actionEnd     = "end"
)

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
}

// The states of the link or code that a request names.
const (
	stateOK      = "ok"
	stateUnknown = "unknown" // the receiver has no such code, or no such link with the sender
	stateLapsed  = "lapsed"  // the shop's signature is no longer valid, but can be renewed
)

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
}

func (e *Exchange) channel() peercall.Channel {
	q := e.Queries
	return peercall.Channel{
		Node: q.Node, Network: q.Network, Key: q.Key, Peers: q.Peers, Verifier: q.Verifier, Now: q.Now,
	}
}

// call sends a request to a peer, within the bounds of its action.
func (e *Exchange) call(ctx context.Context, to string, r request) (answer, error) {
	if e.Queries == nil {
		return answer{}, errors.New("this node has no domain, and so no peers")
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
	if err := channel.Call(ctx, route, to, &r, &a, limit); err != nil {
		return answer{}, err
	}
	if a.State != stateOK && a.State != stateUnknown && a.State != stateLapsed {
		return answer{}, client.ErrAnswer
	}
	return a, nil
}

// explain says why a call has failed, in words that follow the peer's name.
func explain(err error) string {
	status, answered := errors.AsType[*peers.StatusError](err)
	switch {
	case answered && (status.Code == http.StatusNotFound || status.Code == http.StatusMethodNotAllowed):
		return "it has no accounts, or its version cannot share histories"
	case answered && status.Code == http.StatusForbidden:
		return "it does not recognise this node as one of its named peers"
	case errors.Is(err, client.ErrAnswer):
		return "its answer is not valid"
	}
	return "it did not reply"
}

// inForce reports whether a shop's signature of a link is valid now. An error means that the shop's
// keys cannot be looked up.
func (e *Exchange) inForce(ctx context.Context, s *accounts.Subject, signed, home string) (bool, error) {
	link, err := protocol.ParseLink([]byte(signed))
	if matches := err == nil && link.Domain == s.Domain && link.Subject == s.Subject; !matches {
		return false, nil
	}
	err = e.Queries.VerifyLink(ctx, link, home)
	if _, refused := errors.AsType[history.Refusal](err); refused {
		return false, nil
	}
	return err == nil, err
}

// hostedShop returns an issuer if this node has confirmed that it holds the domain, and that the home
// hosts it. Otherwise it returns nil.
func (e *Exchange) hostedShop(ctx context.Context, home, issuer, domain string) *issuers.State {
	state, err := e.Issuers.Issuer(ctx, issuer)
	if err != nil || domain == "" || state.Left() != nil {
		return nil
	}
	if state.Record.Home != home || state.Domain != domain {
		return nil
	}
	return state
}
