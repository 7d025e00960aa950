// Package peercall is the signed channel on which nodes ask each other about people.
//
// A request is JSON that names its sender, its receiver and the time. The sender signs it with the
// key of its log, and a node accepts it only from a peer that its operator has named, or on some
// channels from any node whose log it mirrors. TLS authenticates the answer.
// An answer that has to convince a third node contains a [Statement].
// docs/spec/histories.md has the formats.
package peercall

import (
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"time"

	"mirnode/client"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/serving/peers"
	"mirnode/protocol"
	"mirnode/verifier"
)

// maxSkew bounds the age of a request or statement, and how far two clocks may differ.
const maxSkew = 5 * time.Minute

var (
	// ErrMalformed means that a body is not a signed request.
	ErrMalformed = errors.New("this is not a signed request from a node")
	// ErrNotNamed means that a request is not one that a named peer sent to this node just now.
	ErrNotNamed = errors.New("this node answers only its named peers")

	errNotAdmitted = errors.New("the node is not an admitted peer")
)

// Peers are the other nodes. Its methods are safe for concurrent use.
type Peers interface {
	Peer(domain string) (peers.Peer, bool)
	Post(ctx context.Context, p peers.Peer, path, contentType string, body []byte, limit int64) ([]byte, error)
}

// Mirrored are the nodes whose logs this node mirrors. Its methods are safe for concurrent use.
type Mirrored interface {
	// Nodes returns a new, sorted list of their domains.
	Nodes() []string
	// LogKey returns the key of a node's present log, or nil. It sends no request.
	LogKey(domain string) ed25519.PublicKey
	// NodeOf returns a node with its address, which it may have to look up.
	NodeOf(ctx context.Context, domain string) (peers.Peer, error)
}

// Verifier checks a signature against the keys that its domain publishes.
type Verifier interface {
	VerifyStatement(ctx context.Context, s protocol.Statement) (verifier.Verdict, error)
}

// Channel is one node's end of the channel. It is safe for concurrent use.
type Channel struct {
	Node     string // this node's domain
	Network  protocol.Network
	Key      ed25519.PrivateKey // of this node's log
	Peers    Peers              // nil if there are none
	Mirrored Mirrored           // nil if the channel is only for named peers
	Verifier Verifier
	Now      func() time.Time
}

// Route is a path that takes signed requests.
type Route struct {
	Path string
	// Prefix is signed before the request, so that the signature is valid for nothing else.
	Prefix string
}

// Header has the members that every request has. [Channel.Call] fills it in.
type Header struct {
	From string    `json:"from"`
	To   string    `json:"to"`
	Time time.Time `json:"time"`
}

func (h *Header) header() *Header { return h }

// Request is a pointer to a struct that embeds a [Header].
type Request interface{ header() *Header }

type signedRequest struct {
	Request   string `json:"request"`
	Signature []byte `json:"signature"`
}

// Call sends a request to a peer, and decodes an answer of at most limit bytes. The errors are
// those of Peers.Post, and [client.ErrAnswer] for an answer that cannot be decoded.
func (c Channel) Call(ctx context.Context, route Route, to string, request Request, answer any, limit int64) error {
	peer, err := c.reach(ctx, to)
	if err != nil {
		return err
	}
	*request.header() = Header{From: c.Node, To: to, Time: c.Now().UTC()}
	text, err := json.Marshal(request)
	if err != nil {
		return err
	}
	body, err := json.Marshal(signedRequest{string(text), ed25519.Sign(c.Key, append([]byte(route.Prefix), text...))})
	if err != nil {
		return err
	}
	received, err := c.Peers.Post(ctx, peer, route.Path, "application/json", body, limit)
	if err == nil && client.Decode(received, answer) != nil {
		return client.ErrAnswer
	}
	return err
}

// Receive decodes a body into request, and authenticates its sender. The errors are [ErrMalformed]
// and [ErrNotNamed].
func (c Channel) Receive(route Route, body []byte, request Request) error {
	var signed signedRequest
	if strictjson.Unmarshal(body, &signed) != nil || strictjson.UnmarshalKnown([]byte(signed.Request), request) != nil {
		return ErrMalformed
	}
	h := request.header()
	if c.Peers == nil || h.To != c.Node || !c.recent(h.Time) {
		return ErrNotNamed
	}
	key := c.senderKey(h.From)
	if key == nil || !ed25519.Verify(key, []byte(route.Prefix+signed.Request), signed.Signature) {
		return ErrNotNamed
	}
	return nil
}

func (c Channel) reach(ctx context.Context, domain string) (peers.Peer, error) {
	if c.Peers == nil {
		return peers.Peer{}, errNotAdmitted
	}
	if peer, admitted := c.Peers.Peer(domain); admitted {
		return peer, nil
	}
	if c.Mirrored == nil {
		return peers.Peer{}, errNotAdmitted
	}
	return c.Mirrored.NodeOf(ctx, domain)
}

// senderKey returns the key of a node that may use the channel, or nil.
func (c Channel) senderKey(domain string) ed25519.PublicKey {
	if c.Mirrored != nil {
		return c.Mirrored.LogKey(domain)
	}
	if sender, admitted := c.Peers.Peer(domain); admitted && sender.Configured {
		return sender.LogKey
	}
	return nil
}

func (c Channel) recent(t time.Time) bool { return c.Now().Sub(t).Abs() <= maxSkew }
