package scenario

import (
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"mirnode/conformance/peer"
	"mirnode/protocol"
)

// peerArgs are the members of "peer", which are applied in this order.
type peerArgs struct {
	As   string `json:"as"`
	Name string `json:"name,omitzero"` // one of the case's peers; "": its only one
	// the name of an invalid descriptor that the peer serves. In the first step
	// with this peer it applies from the start of the run; later steps change it, "good" to a valid
	// one.
	Descriptor string `json:"descriptor,omitzero"`
	// the nodes are not configured with it as a peer; in the first step with this peer
	Stranger bool   `json:"stranger,omitzero"`
	At       string `json:"at,omitzero"` // the time of the new entries; "": a minute ago
	// serves the log with so many entries; new entries then form another history
	Rewind *int64 `json:"rewind,omitzero"`
	// names of issuers to make, whose home it is. Their records are logged like others
	Issuers []string `json:"issuers,omitzero"`
	// records to append to its log: claims as texts, or objects (see peerRecord)
	Append []json.RawMessage `json:"append,omitzero"`
	Fork   *peerFork         `json:"fork,omitzero"`
	// signs a new index head: correct, omits-last or wrong-signer. The head is the part "head". Before
	// the first one, the peer has no index
	Index  string  `json:"index,omitzero"`
	Lie    *string `json:"lie,omitzero"`    // the name of a misbehaviour; "": it ends
	Quiet  bool    `json:"quiet,omitzero"`  // sends no hints to the nodes
	Hinted int64   `json:"hinted,omitzero"` // the size in hints; 0: the log's
	// in the first step with this peer: the number of its earlier logs, whose keys are lost. Each has
	// a claim and an issuer, whose IDs are the parts claim1, issuer1 and so on. The case is skipped
	// for nodes that have no log list
	Earlier int `json:"earlier,omitzero"`
	// in the first step with this peer: its domain does not exist, and only its earlier logs are left
	Gone bool `json:"gone,omitzero"`
	// in the first step with this peer: the name of a peer of an earlier step, whose earlier logs it
	// lists and mirrors. Only peers whose names begin with "site" count as independent of each other
	Keeps string `json:"keeps,omitzero"`
}

// peerFork are two continuations of the log.
type peerFork struct {
	First  []json.RawMessage `json:"first"`
	Second []json.RawMessage `json:"second"`
}

// peerRecord is a record in a peer's log that is not a plain valid one.
type peerRecord struct {
	Record string `json:"record,omitzero"` // the document whose hash the log has
	Kind   string `json:"kind,omitzero"`   // the kind in the entry; "": claim
	// the kind by which the document is hashed; "": Kind; "bytes": its plain hash
	ParseAs  string  `json:"parseAs,omitzero"`
	Body     *string `json:"body,omitzero"`     // what is served for the hash; missing: Record
	BodyKind string  `json:"bodyKind,omitzero"` // the kind that is served with it; "": Kind
	Missing  bool    `json:"missing,omitzero"`  // nothing is served
	// an issuer's signed assertion or revocation, instead of Record
	Signed *peerSigned `json:"signed,omitzero"`

	statementStep // a statement of the peer's, or of another node, instead of Record and Kind
}

// peerSigned is what an issuer signed: the payload's bytes, the Ed25519 signature in any encoding,
// and the key that is named.
type peerSigned struct {
	Payload     string `json:"payload"`
	Signature   string `json:"signature"`
	Fingerprint string `json:"fingerprint"`
}

// record returns the record as a node would log it.
func (s *peerSigned) record(kind string) (string, error) {
	sig, err := protocol.ParseSignature(protocol.Ed25519, s.Signature)
	if err != nil {
		return "", err
	}
	switch kind {
	case "assertion":
		made, err := protocol.NewAssertion([]byte(s.Payload), s.Fingerprint, sig, nil)
		if err != nil {
			return "", err
		}
		return string(made.Raw()), nil
	case "content-code", "further-codes":
		made, err := protocol.NewContentCode([]byte(s.Payload), s.Fingerprint, sig)
		if err != nil {
			return "", err
		}
		return string(made.Raw()), nil
	case "revocation":
		made, err := protocol.NewRevocation([]byte(s.Payload), s.Fingerprint, sig)
		if err != nil {
			return "", err
		}
		return string(made.Raw()), nil
	}
	return "", fmt.Errorf("issuers sign assertions, revocations and content codes, and no %q", kind)
}

// playPeer changes one of the suite's peers, and sends hints to all nodes. The object has the parts
// domain, origin, hash (of the origin, in hex), size, key, mirror (the path of its mirrors).
func playPeer(ctx context.Context, p *play, args *peerArgs) error {
	if p.world.Peers == nil {
		return fmt.Errorf("%w: the case lacks \"peer\" under needs", errSteps)
	}
	played := p.world.Peers.Get(peer.Domain(p.c.ID, args.Name, p.world.Suffix))
	if played == nil {
		return fmt.Errorf("%w: the run has no peer %s", errSteps, peer.Domain(p.c.ID, args.Name, p.world.Suffix))
	}
	if args.Earlier > 0 {
		if err := p.needLogList(ctx); err != nil {
			return err
		}
	}
	_, known := p.vars[args.As]
	if err := p.changePeer(played, args, known); err != nil {
		return fmt.Errorf("%w: the peer %s: %w", errSteps, played.Domain(), err)
	}
	hash := hashOf(played.Origin())
	parts := map[string]string{
		"domain": played.Domain(), "origin": played.Origin(), "hash": hash, "size": strconv.FormatInt(played.Size(),
			10), "key": played.LogKey().String(),
		"mirror": "/mirror/" + hash, "head": string(played.IndexHead()),
	}
	for i, earlier := range played.Earlier() {
		parts[fmt.Sprint("claim", i+1)], parts[fmt.Sprint("issuer", i+1)] = earlier.ClaimID, earlier.IssuerID
	}
	if err := p.make(args.As, &object{text: played.Domain(), parts: parts}); err != nil {
		return err
	}
	if args.Quiet {
		return nil
	}
	for _, node := range p.world.Nodes {
		if err := played.Hint(ctx, recorder{p}, node.URL, args.Hinted); err != nil {
			return fmt.Errorf("a hint: %w", err)
		}
	}
	return nil
}

// needLogList skips the case if the first node has no log list, and so fetches no retired logs.
func (p *play) needLogList(ctx context.Context) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, p.world.Nodes[0].URL+"/log/list", nil)
	if err != nil {
		return err
	}
	response, err := recorder{p}.Do(request)
	if err != nil {
		return err
	}
	_ = response.Body.Close() // only the status counts
	if response.StatusCode == http.StatusNotFound {
		return skipError("the node has no log list (GET /log/list), so it fetches no logs under retired keys")
	}
	return nil
}

// changePeer applies the members of a step.
func (p *play) changePeer(played *peer.Peer, args *peerArgs, known bool) error {
	at := p.world.Now().Add(-time.Minute)
	if args.At != "" {
		var err error
		if at, err = time.Parse(time.RFC3339, args.At); err != nil {
			return err
		}
	}
	for _, name := range args.Issuers {
		if err := p.hostIssuer(played, name); err != nil {
			return err
		}
	}
	if known && args.Descriptor != "" {
		name := args.Descriptor
		if name == "good" {
			name = ""
		}
		if err := played.SetDescriptor(name); err != nil {
			return err
		}
	}
	if args.Rewind != nil {
		if err := played.Rewind(*args.Rewind); err != nil {
			return err
		}
	}
	if len(args.Append) > 0 {
		records, err := p.peerRecords(played, at, args.Append)
		if err == nil {
			err = played.Append(at, records...)
		}
		if err != nil {
			return err
		}
	}
	if args.Fork != nil {
		first, err := p.peerRecords(played, at, args.Fork.First)
		if err != nil {
			return err
		}
		second, err := p.peerRecords(played, at, args.Fork.Second)
		if err != nil {
			return err
		}
		if err := played.Fork(at, first, second); err != nil {
			return err
		}
	}
	if args.Index != "" {
		if err := played.SignIndex(args.Index); err != nil {
			return err
		}
	}
	if args.Lie == nil {
		return nil
	}
	p.cleanups = append(p.cleanups, func() { _ = played.Misbehave("") }) // ends slow answers before the case ends
	return played.Misbehave(*args.Lie)
}

// askedArgs are the members of "asked".
type askedArgs struct {
	Of   string `json:"of"`   // the name of a peer
	Path string `json:"path"` // as in /log/entries
	// an earlier count, which is subtracted
	Since text `json:"since,omitzero"`
}

// countRequests counts the nodes' requests for a path of a peer. Its answer has count.
func countRequests(_ context.Context, p *play, args *askedArgs) error {
	played, err := p.peerOf(args.Of)
	if err != nil {
		return err
	}
	before := 0
	if args.Since != "" {
		if before, err = strconv.Atoi(string(args.Since)); err != nil {
			return fmt.Errorf("%w: since: %w", errSteps, err)
		}
	}
	p.answer, err = jsonAnswer(map[string]any{"count": played.Requests(args.Path) - before})
	return err
}

func (p *play) peerRecords(played *peer.Peer, at time.Time, list []json.RawMessage) ([]peer.Record, error) {
	records := make([]peer.Record, len(list))
	for i, raw := range list {
		var claim string
		var err error
		if json.Unmarshal(raw, &claim) == nil {
			records[i], err = peer.NewRecord("claim", []byte(claim))
		} else {
			records[i], err = p.peerRecordOf(played, at, raw)
		}
		if err != nil {
			return nil, err
		}
	}
	return records, nil
}

func (p *play) peerRecordOf(played *peer.Peer, at time.Time, raw json.RawMessage) (made peer.Record, err error) {
	var args peerRecord
	if err := decode(raw, &args); err != nil {
		return made, err
	}
	got, err := args.statement()
	if err != nil {
		return made, err
	}
	if got != nil {
		if args.Kind, args.Record, err = p.state(played, at, got); err != nil {
			return made, err
		}
	}
	args.Kind = cmp.Or(args.Kind, "claim")
	if args.Signed != nil {
		if args.Record, err = args.Signed.record(args.Kind); err != nil {
			return made, err
		}
	}
	switch args.ParseAs {
	case "bytes":
		made = peer.FormlessRecord(args.Kind, []byte(args.Record))
	case "hash":
		made = peer.Record{Body: []byte(args.Record)}
		if _, err = hex.Decode(made.Hash[:], []byte(args.Record)); err != nil {
			return made, err
		}
	case "":
		made, err = peer.NewRecord(args.Kind, []byte(args.Record))
	default:
		made, err = peer.NewRecord(args.ParseAs, []byte(args.Record))
	}
	if err != nil {
		return made, err
	}
	made.Kind, made.BodyKind = args.Kind, args.BodyKind
	if args.Body != nil {
		made.Body = []byte(*args.Body)
	}
	if args.Missing {
		made.Body = nil
	}
	return made, nil
}
