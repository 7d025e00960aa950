package api

import (
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/gossip/mirror"
	"mirnode/gossip/peers"
	"mirnode/gossip/planner"
	"mirnode/internal/strictjson"
	"mirnode/protocol"
	"mirnode/translog"
)

const (
	// maxHints is the number of hints in one request.
	maxHints = 64
	// maxHintBody bounds such a request, in bytes.
	maxHintBody = 16 << 10
)

// Federation is the node's part among its peers. Its methods are safe for concurrent use.
type Federation interface {
	// Hint notes that logs may have grown. from is the domain of the node that says so, or "". It
	// never blocks.
	Hint(from string, hints []planner.Hint)
	// Peers returns the status of each peer.
	Peers() []peers.Status
	// Fresh fetches what is new in the log of a domain's home node, within a bounded time.
	Fresh(ctx context.Context, domain string) (mirror.Fresh, error)
	// AddCheckpoint returns the answer to a request for a cosignature (C2SP tlog-witness), and its
	// status. If the answer is empty, the error is for the client. If the status is 0, the node is
	// at fault.
	AddCheckpoint(ctx context.Context, body []byte) (answer []byte, status int, err error)
	// Descriptor returns the node's own descriptor, or nil.
	Descriptor() *protocol.Descriptor
	// Descriptors returns the descriptors of all known nodes.
	Descriptors() [][]byte
	// Retry forgets the failures of a peer, so that it is asked at once. Block and Unblock end and
	// resume the exchange with it. The error for an unknown domain is peers.ErrUnknown.
	Retry(domain string) error
	Block(ctx context.Context, domain string) error
	Unblock(ctx context.Context, domain string) error
}

// hint is POST /hint. Anybody can send hints: all they do is to make the node look at a log.
func (a *API) hint(c *gin.Context) error {
	if _, err := parameters(c); err != nil {
		return err
	}
	document, err := a.readBody(c, maxHintBody)
	if err != nil {
		return err
	}
	from, hints, err := parseHints(document)
	if err != nil {
		return err
	}
	a.metrics.hints.Add(float64(len(hints)))
	if a.Federation != nil && len(hints) > 0 {
		a.Federation.Hint(from, hints)
	}
	writeJSON(c, http.StatusAccepted, []byte("{}"))
	return nil
}

func parseHints(document []byte) (from string, hints []planner.Hint, err error) {
	const hint = `send {"from":"node.example","hints":[{"origin":"<64 hex digits>","size":12,"root":"<8 hex digits>"}]}`
	var body planner.HintsBody
	if err := strictjson.Unmarshal(document, &body); err != nil {
		return "", nil, badRequest(hint, "%v", err)
	}
	if body.From != "" {
		if from, err = domainOf(body.From); err != nil {
			return "", nil, err
		}
	}
	if len(body.Hints) > maxHints {
		return "", nil, badRequest(hint, "%d hints, must be at most %d", len(body.Hints), maxHints)
	}
	hints = make([]planner.Hint, len(body.Hints))
	for i, h := range body.Hints {
		origin, ok := parseHash(h.Origin)
		root, err := hex.DecodeString(h.Root)
		if !ok || err != nil || len(root) != len(hints[i].Root) {
			return "", nil, badRequest(hint, "hint %d has no origin or root as it must be", i)
		}
		hints[i] = planner.Hint{Origin: planner.OriginID(origin), Size: h.Size, Root: [4]byte(root)}
	}
	return from, hints, nil
}

// peerListAge is how long the list of peers is kept. To build it takes locks, and checks of
// cosignatures.
const peerListAge = time.Second

// peerList caches the list of peers. It is safe for concurrent use.
type peerList struct {
	api *API

	mu   sync.Mutex // guards the fields below; held while the list is built, which one request does for all
	made time.Time
	list []peers.Status
}

// now returns the list of peers, at most peerListAge old; empty for a node without peers. It must
// not be changed.
func (p *peerList) now() []peers.Status {
	if p.api.Federation == nil {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	now := p.api.Now()
	if age := now.Sub(p.made); p.made.IsZero() || age < 0 || age >= peerListAge {
		p.list, p.made = p.api.Federation.Peers(), now
	}
	return p.list
}

type peersAnswer struct {
	Domain  *string        `json:"domain"`
	Origin  *string        `json:"origin"`
	Network string         `json:"network"`
	Stopped string         `json:"stopped,omitzero"` // why the node's local log takes nothing
	Peers   []peers.Status `json:"peers"`
}

// listPeers is GET /peers.
func (a *API) listPeers(c *gin.Context) error {
	if _, err := parameters(c); err != nil {
		return err
	}
	answer := peersAnswer{Network: cmp.Or(a.Network, "production"), Peers: []peers.Status{}}
	if a.Domain != "" {
		answer.Domain = &a.Domain
	}
	if a.origin != "" {
		answer.Origin = &a.origin
	}
	if status, ok := a.localLog(); ok {
		answer.Stopped = logCheck(a.logState(status), a.Store.Ready()).Detail
	}
	answer.Peers = append(answer.Peers, a.peerList.now()...)
	body, err := json.Marshal(answer) // peers.Status has tags for encoding/json
	if err != nil {
		return err
	}
	writeJSON(c, http.StatusOK, body)
	return nil
}

// descriptors is GET /peers/descriptors: the node's own and those of its peers.
func (a *API) descriptors(c *gin.Context) error {
	if _, err := parameters(c); err != nil {
		return err
	}
	var list []string
	if a.Federation != nil {
		for _, document := range a.Federation.Descriptors() {
			list = append(list, string(document))
		}
	}
	return writeValue(c, http.StatusOK, map[string][]string{"descriptors": list})
}

// nodeDescriptor is GET /.well-known/mir-node.json.
func (a *API) nodeDescriptor(c *gin.Context) error {
	var own *protocol.Descriptor
	if a.Federation != nil {
		own = a.Federation.Descriptor()
	}
	if own == nil {
		return refuse(http.StatusNotFound, "it has no domain, or no peers; GET /node describes it",
			"this node has no descriptor")
	}
	document := newAsset(own.Raw(), jsonType[0])
	document.serve(c, documentCaching)
	return nil
}

// maxWitnessBody bounds a request for a cosignature, in bytes: a checkpoint, and 63 hashes in
// base64.
const maxWitnessBody = translog.MaxAddCheckpointBytes

// sizeType is the content type of the size that was cosigned last (C2SP tlog-witness).
var sizeType = []string{"text/x.tlog.size"}

// addCheckpoint is POST /witness/add-checkpoint. Its answers are text, those of errors too (C2SP
// tlog-witness).
func (a *API) addCheckpoint(c *gin.Context) error {
	if a.Federation == nil {
		return a.witnessAnswer(c, http.StatusNotFound, []byte("this node is no witness\n"))
	}
	body, err := a.readBody(c, maxWitnessBody)
	if err != nil {
		return err
	}
	ctx := c.Request.Context()
	if err := a.verifications.acquire(ctx); err != nil {
		return err
	}
	defer a.verifications.release()
	answer, status, err := a.Federation.AddCheckpoint(ctx, body)
	switch {
	case status == 0 || status == http.StatusOK && err != nil:
		return errors.Join(err, errors.New("the witness gave no answer"))
	case status == http.StatusBadRequest && bytes.HasPrefix(body, []byte("old ")) && !bytes.Contains(body, []byte("\n")):
		answer = []byte("the request has no line ends; " + lostLineEnds + "\n")
	case len(answer) == 0 && err != nil:
		answer = append([]byte(err.Error()), '\n') // for the client
	}
	return a.witnessAnswer(c, status, answer)
}

func (a *API) witnessAnswer(c *gin.Context, status int, body []byte) error {
	contentType := plainText
	switch status {
	case http.StatusOK:
		a.metrics.cosigned.Inc()
	case http.StatusConflict:
		if size, err := strconv.ParseUint(strings.TrimSuffix(string(body), "\n"), 10, 64); err == nil {
			contentType, body = sizeType, append(strconv.AppendUint(nil, size, 10), '\n')
		}
	case http.StatusServiceUnavailable:
		c.Writer.Header()["Retry-After"] = []string{"5"}
	}
	writeBody(c, status, contentType, body)
	return nil
}
