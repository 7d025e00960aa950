package history

import (
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"net/http"
	"time"

	"mirnode/client"
	"mirnode/gossip/peers"
	"mirnode/internal/format/strictjson"
	"mirnode/protocol"
)

const (
	// PeerPath is where nodes ask each other.
	PeerPath = "/peers/queries"
	// MaxRequestBytes bounds such a request.
	MaxRequestBytes = 8 << 10

	peerTime    = 5 * time.Second // for all answers about one page
	maxRowBytes = 8 << 10         // of a row with its proof
	// maxSkew bounds the age of a request, and how far the two clocks may differ.
	maxSkew = 5 * time.Minute
	// signedPrefix begins what is signed. No checkpoint and no statement begins like this.
	signedPrefix = "mir queries 1\n"
)

// Peers are the other nodes. Its methods are safe for concurrent use.
type Peers interface {
	// Named returns the domains of those that the operator named, or the address of one not found yet.
	Named() []string
	Peer(domain string) (peers.Peer, bool)
	Post(ctx context.Context, p peers.Peer, path, contentType string, body []byte, limit int64) ([]byte, error)
}

// signedRequest is the body of a request to a peer.
type signedRequest struct {
	Request   string `json:"request"`   // the JSON of a request
	Signature []byte `json:"signature"` // by the key of the sender's log, over signedPrefix and Request
}

type request struct {
	From   string    `json:"from"`
	To     string    `json:"to"`
	Time   time.Time `json:"time"`
	Link   string    `json:"link"`
	Before uint64    `json:"before"`
	Limit  int       `json:"limit"`
}

// ErrNotNamed means that a request is not one that a named peer sent to this node just now.
var ErrNotNamed = errors.New("this node answers only its named peers")

var errNotFound = errors.New("the peer is not admitted")

func (q *Queries) namedPeers() (sources []*source) {
	if q.Peers == nil {
		return nil
	}
	for _, node := range q.Peers.Named() {
		ask := func(ctx context.Context, link Link, before uint64, limit int) (rows, error) {
			if q.Secret != nil {
				if secret, err := q.Secret(ctx, link); secret || err != nil {
					return rows{}, err
				}
			}
			return q.askPeer(ctx, request{q.Node, node, q.Now().UTC(), link.Signed, before, limit})
		}
		sources = append(sources, &source{node: node, ask: ask})
	}
	return sources
}

func (q *Queries) askPeer(ctx context.Context, r request) (found rows, err error) {
	peer, admitted := q.Peers.Peer(r.To)
	if !admitted {
		return found, errNotFound
	}
	text, err := json.Marshal(r)
	if err != nil {
		return found, err
	}
	body, err := json.Marshal(signedRequest{string(text), ed25519.Sign(q.Key, append([]byte(signedPrefix), text...))})
	if err != nil {
		return found, err
	}
	answer, err := q.Peers.Post(ctx, peer, PeerPath, "application/json", body, int64(r.Limit)*maxRowBytes)
	if status, ok := errors.AsType[*peers.StatusError](err); ok && status.Code == http.StatusBadRequest {
		return found, Refusal(status.Message)
	}
	if err == nil && client.Decode(answer, &found) != nil {
		err = client.ErrAnswer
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
// Errors: ErrNotNamed, a Refusal, a *protocol.Error, and those that mean "not now".
func (q *Queries) Answer(ctx context.Context, body []byte) (peer string, answer any, err error) {
	var signed signedRequest
	var r request
	if strictjson.Unmarshal(body, &signed) != nil || json.Unmarshal([]byte(signed.Request), &r) != nil ||
		r.Limit < 1 || r.Limit > MaxQueries {
		return "", nil, Refusal("this is not a signed request from a node")
	}
	if q.Peers == nil {
		return "", nil, ErrNotNamed
	}
	sender, admitted := q.Peers.Peer(r.From)
	if !admitted || !sender.Configured || r.To != q.Node || q.Now().Sub(r.Time).Abs() > maxSkew ||
		!ed25519.Verify(sender.LogKey, []byte(signedPrefix+signed.Request), signed.Signature) {
		return "", nil, ErrNotNamed
	}
	link, err := protocol.ParseLink([]byte(r.Link))
	if err == nil {
		err = q.CheckLink(ctx, link, sender.Domain)
	}
	if _, silent := errors.AsType[*protocol.UnreachableError](err); silent { // the person's other links go on
		err = Refusal("the keys of " + link.Domain + " cannot be looked up now")
	}
	if err != nil {
		return sender.Domain, nil, err
	}
	answer, err = q.local(ctx, Link{Domain: link.Domain, Subject: link.Subject}, r.Before, r.Limit)
	return sender.Domain, answer, err
}
