package clusterpage

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/reading/words"
	"mirnode/protocol"
)

const (
	maxFollowed = 4 // claims that one request for the state may ask about
	// askTimeout bounds the questions to one node for the state, so that it cannot hold up the others.
	askTimeout = 3 * time.Second
	// actTimeout bounds what the visitor has asked a node to do.
	actTimeout = 15 * time.Second
)

// answer is a node's answer as it was sent. Its status is 0 if the node did not answer.
type answer struct {
	Status int             `json:"status"`
	Body   json.RawMessage `json:"body,omitempty"`
}

// ask sends a request to a node's public API.
func (p *Page) ask(ctx context.Context, node cluster.Node, request client.Request) answer {
	if node.Status != cluster.Running { // a paused node would let the request hang
		return answer{}
	}
	api, err := client.New(node.URL, client.Options{HTTP: p.sender, Patience: client.NoRetries})
	if err != nil {
		return answer{}
	}
	got, err := api.Do(ctx, request)
	if err != nil || !json.Valid(got.Body) {
		return answer{}
	}
	return answer{Status: got.Status, Body: got.Body}
}

// into decodes a successful answer, and reports whether it was one.
func (a answer) into(value any) bool {
	return a.Status == http.StatusOK && json.Unmarshal(a.Body, value) == nil
}

// state is the cluster at one moment.
type state struct {
	Nodes []nodeState    `json:"nodes"`
	Links []cluster.Link `json:"links,omitempty"` // those that are cut or delayed
	// KeyChannels say where the shop's key is published.
	KeyChannels []protocol.Channel `json:"keyChannels,omitempty"`
	Mails       []Mail             `json:"mails,omitempty"`
}

type nodeState struct {
	Name    string         `json:"name"`
	Domain  string         `json:"domain"`
	URL     string         `json:"url"`
	Status  cluster.Status `json:"status"`
	Entries *uint64        `json:"entries,omitempty"` // in its own log; nil if it did not answer
	// Warning is what the node's pages say about the records that it may lack; "" for nothing.
	Warning   string            `json:"warning"`
	OutOfDate bool              `json:"outOfDate"` // the node believes that the fault is its own
	Claims    map[string]answer `json:"claims"`    // to GET /claims/{id}, by ID
}

// describeState is GET /state?claim=ID&claim=ID…. It asks every node about itself and these claims.
func (p *Page) describeState(r *http.Request) (any, error) {
	claims := r.URL.Query()["claim"]
	if len(claims) > maxFollowed {
		return nil, fmt.Errorf("ask about at most %d claims", maxFollowed)
	}
	for _, id := range claims {
		if _, err := protocol.ParseClaimID(id); err != nil {
			return nil, err
		}
	}
	now := p.cluster.State()
	s := state{Nodes: make([]nodeState, len(now.Nodes)), Links: now.Links}
	var all sync.WaitGroup
	for i, node := range now.Nodes {
		all.Go(func() { s.Nodes[i] = p.describeNode(r.Context(), node, claims) })
	}
	all.Wait()
	var err error
	if s.KeyChannels, err = p.shop.channels(); err != nil {
		return nil, err
	}
	s.Mails, err = p.Mails()
	return s, err
}

func (p *Page) describeNode(ctx context.Context, node cluster.Node, claims []string) nodeState {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	s := nodeState{
		Name: node.Name, Domain: node.Domain, URL: node.URL, Status: node.Status, Claims: map[string]answer{},
	}
	for _, id := range claims {
		s.Claims[id] = p.ask(ctx, node, client.Request{Path: "/claims/" + id})
	}
	var list client.ClaimPage
	newest := client.Request{Path: "/claims", Query: url.Values{"domain": {shopDomain}, "limit": {"1"}}}
	if !p.ask(ctx, node, newest).into(&list) {
		return s // without the list, an empty warning would mean nothing
	}
	s.Warning = words.Coverage(list.Coverage)
	s.OutOfDate = list.Coverage.OutOfDate()
	var self client.Node
	if p.ask(ctx, node, client.Request{Path: "/node"}).into(&self) && self.Log != nil {
		s.Entries = &self.Log.Size
	}
	return s
}

// submit is POST /submit. It submits a claim at a node, and then asks that node for the shop's keys,
// which it has just looked up.
func (p *Page) submit(r *http.Request) (any, error) {
	var body struct{ Node, Claim string }
	if err := readBody(r, &body); err != nil {
		return nil, err
	}
	nodes := p.cluster.State().Nodes
	i := slices.IndexFunc(nodes, func(node cluster.Node) bool { return node.Name == body.Node })
	if i < 0 {
		return nil, fmt.Errorf("there is no node %q", body.Node)
	}
	ctx, cancel := context.WithTimeout(r.Context(), actTimeout)
	defer cancel()
	submitted := p.ask(ctx, nodes[i], client.Request{Method: http.MethodPost, Path: "/claims", Body: []byte(body.Claim)})
	return map[string]answer{"submitted": submitted, "keys": p.askForKeys(ctx, nodes[i])}, nil
}

func (p *Page) askForKeys(ctx context.Context, node cluster.Node) answer {
	return p.ask(ctx, node, client.Request{Path: "/domains/" + shopDomain + "/keys"})
}
