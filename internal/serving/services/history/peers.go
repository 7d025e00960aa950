package history

import (
	"context"
	"errors"
	"net/http"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/peers"
	"mirnode/internal/serving/trust/peercall"
	"mirnode/protocol"
)

const (
	// PeerPath is where nodes ask each other.
	PeerPath = "/peers/queries"
	// MaxRequestBytes bounds such a request.
	MaxRequestBytes = 8 << 10

	peerTime    = 5 * time.Second // for all answers about one page
	maxRowBytes = 8 << 10         // of a row with its proof
)

var route = peercall.Route{Path: PeerPath, Prefix: "mir queries 1\n"}

// Peers are the other nodes. Its methods are safe for concurrent use.
type Peers interface {
	// Named returns the domains of those that the operator named, or the address of one not found yet.
	Named() []string
	Peer(domain string) (peers.Peer, bool)
	Post(ctx context.Context, p peers.Peer, path, contentType string, body []byte, limit int64) ([]byte, error)
}

type request struct {
	peercall.Header
	Link   string              `json:"link"`
	Grant  *peercall.Statement `json:"grant,omitempty"`
	Before uint64              `json:"before"`
	Limit  int                 `json:"limit"`
}

// ErrNotNamed means that a request is not one that a named peer sent to this node just now.
var ErrNotNamed = peercall.ErrNotNamed

func (q *Queries) channel() peercall.Channel {
	return peercall.Channel{
		Node: q.Node, Network: q.Network, Key: q.Key, Peers: q.Peers, Verifier: q.Verifier, Now: q.Now,
	}
}

func (q *Queries) namedPeers() (sources []*source) {
	if q.Peers == nil {
		return nil
	}
	for _, node := range q.Peers.Named() {
		ask := func(ctx context.Context, link Link, before uint64, limit int) (rows, error) {
			if link.SharedOnly {
				return rows{}, nil
			}
			if q.Secret != nil && link.Grant == nil {
				if secret, err := q.Secret(ctx, link); secret || err != nil {
					return rows{}, err
				}
			}
			return q.askPeer(ctx, node, &request{Link: link.Signed, Grant: link.Grant, Before: before, Limit: limit})
		}
		sources = append(sources, &source{node: node, ask: ask})
	}
	return sources
}

func (q *Queries) askPeer(ctx context.Context, node string, r *request) (found rows, err error) {
	err = q.channel().Call(ctx, route, node, r, &found, int64(r.Limit)*maxRowBytes)
	if status, ok := errors.AsType[*peers.StatusError](err); ok && status.Code == http.StatusBadRequest {
		return found, refuse(status.Message)
	}
	return found, err
}

// explain says to a person why a node's rows are missing.
func explain(err error) string {
	status, answered := errors.AsType[*peers.StatusError](err)
	switch {
	case answered && status.Code == http.StatusNotFound:
		return "its version keeps no access log"
	case answered && status.Code == http.StatusForbidden:
		return "it answers only its named peers, and does not recognise this node as one of them"
	case errors.Is(err, client.ErrAnswer):
		return "its answer is not valid"
	}
	return "it did not reply"
}

// Answer returns the answer to a peer's request, for JSON. peer is the sender, once that is certain.
// Errors: ErrNotNamed, a refusal, a *protocol.Error, and those that mean "not now".
func (q *Queries) Answer(ctx context.Context, body []byte) (peer string, answer any, err error) {
	var r request
	err = q.channel().Receive(route, body, &r)
	if errors.Is(err, peercall.ErrMalformed) || r.Limit < 1 || r.Limit > MaxQueries {
		return "", nil, refuse(peercall.ErrMalformed.Error())
	}
	if err != nil {
		return "", nil, err
	}
	link, err := protocol.ParseLink([]byte(r.Link))
	if err == nil {
		err = q.checkSender(ctx, link, &r)
	}
	if _, silent := errors.AsType[*protocol.UnreachableError](err); silent { // the person's other links go on
		err = refuse("the keys of " + link.Domain + " cannot be looked up now")
	}
	if err != nil {
		return r.From, nil, err
	}
	answer, err = q.rowsFor(ctx, r.From, Link{Domain: link.Domain, Subject: link.Subject}, r.Before, r.Limit)
	return r.From, answer, err
}

// checkSender verifies that a link is for the sender of a request, or for a home that has granted
// it to the sender.
func (q *Queries) checkSender(ctx context.Context, link *protocol.Link, r *request) error {
	if r.Grant == nil {
		return q.CheckLink(ctx, link, r.From)
	}
	if err := q.CheckLink(ctx, link, link.Node); err != nil {
		return err
	}
	var grant peercall.Grant
	ofLink := r.Grant.Decode(&grant) == nil && grant.Domain == link.Domain && grant.Subject == link.Subject
	if !ofLink || grant.Home != link.Node || grant.Node != r.From {
		return refuse(link.Node + " has not granted this link to " + r.From)
	}
	if q.channel().Verify(ctx, peercall.GrantPrefix, *r.Grant, &grant) != nil {
		return refuse("the grant of " + link.Node + " cannot be verified")
	}
	return nil
}
