package scenario

import (
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"strconv"
	"time"

	"mirnode/conformance/peer"
	"mirnode/protocol"
)

// peerArgs are the members of "peer", which are applied in this order.
type peerArgs struct {
	// The name by which later steps refer to the peer.
	As string `json:"as"`
	// Which of the case's peers to change. Leave it out if the case has only one. A name that
	// begins with "common" stands for a peer that all cases share, which saves nodes from polling a
	// peer for each case. Use such a peer only with "issuers" and "append".
	Name string `json:"name,omitzero"`
	// An invalid descriptor for the peer to serve, or "good" for a valid one. In the peer's first
	// step, it applies from the start of the run. That step may also say "lent-address", which makes
	// the peer serve the valid descriptor and log of "other." followed by its domain, or
	// "without-srv", which leaves out the domain's SRV record.
	Descriptor string `json:"descriptor,omitzero"`
	// Leaves the peer out of the nodes' settings. Set it in the peer's first step.
	Stranger bool `json:"stranger,omitzero"`
	// Leaves the peer out of the settings of all nodes but the first, so that they cannot do the
	// first node's work for it, such as finding a fork. Set it in the peer's first step.
	Exclusive bool `json:"exclusive,omitzero"`
	// The time of the new entries. The default is one minute ago.
	At string `json:"at,omitzero"`
	// Cuts the log back to this many entries, so that new entries form a second history.
	Rewind *int64 `json:"rewind,omitzero"`
	// The names of issuers to create with this peer as their home. Their records are logged as
	// usual.
	Issuers []string `json:"issuers,omitzero"`
	// Records to append to the log. Each is a claim as text, or an object as described under
	// "Records in a peer's log".
	Append []json.RawMessage `json:"append,omitzero"`
	// Continues the log in two different ways.
	Fork *peerFork `json:"fork,omitzero"`
	// Signs a new index head, which becomes the part "head". The value is correct, omits-last,
	// other-log-root, future, slightly-ahead, stale (it ends before the last entry), wrong-signer, or
	// accused for a correct head that the peer also reports as a fault. With "earlier", it can also
	// be earlier-log (the head is of the first log), earlier-key (the first log's key signs) or
	// earlier-log-and-key. The peer has no index until a step sets this.
	Index string `json:"index,omitzero"`
	// How the peer misbehaves. An empty text ends the misbehaviour.
	Lie *string `json:"lie,omitzero"`
	// Answers that the peer gives from now on, by path. A string is served as it is, and any other
	// value as JSON.
	Serve map[string]json.RawMessage `json:"serve,omitzero"`
	// Sends no hints to the nodes.
	Quiet bool `json:"quiet,omitzero"`
	// The size that the hints announce. The default is the log's real size.
	Hinted int64 `json:"hinted,omitzero"`
	// The number of earlier logs, whose keys are lost. Set it in the peer's first step. Each log
	// has a claim and an issuer, whose IDs are the parts claim1, issuer1 and so on. The parts
	// origin1, key1 and checkpoint1 describe the log itself. The case is skipped for nodes that have
	// no log list.
	Earlier int `json:"earlier,omitzero"`
	// Removes the peer's domain, so that only its earlier logs are left. Set it in the peer's first
	// step.
	Gone bool `json:"gone,omitzero"`
	// A peer from an earlier step, whose earlier logs this peer lists and mirrors. Set it in the
	// peer's first step. Only peers whose names begin with "site" count as independent of each
	// other.
	Keeps string `json:"keeps,omitzero"`
	// With "keeps", adds a claim to each of those logs and signs it with the log's key, as a thief
	// could. The claims' IDs are the parts late1, late2 and so on of the logs' own peer.
	Extends bool `json:"extends,omitzero"`
	// Changes the evidence for earlier logs. With "earlier", it is published (the domain still
	// publishes their keys) or succession (the log links their keys to the current one). With
	// "keeps", it is forged-list (a stranger signs the log list) or other-history (the copies have
	// the thief's claim in place of the real one). Set it in the peer's first step.
	Evidence string `json:"evidence,omitzero"`
	// A peer from an earlier step, whose current log this peer lists and mirrors. That log starts
	// with one entry. Set it in the peer's first step.
	Relays string `json:"relays,omitzero"`
}

// peerFork are two continuations of the log.
type peerFork struct {
	// The records for the first address that asks.
	First []json.RawMessage `json:"first"`
	// The records for all other addresses.
	Second []json.RawMessage `json:"second"`
}

// A peerRecord is an object in the list "append" or in a fork. Use it for anything other than a
// valid claim that the peer serves unchanged.
type peerRecord struct {
	// The document whose hash goes into the log.
	Record string `json:"record,omitzero"`
	// The kind in the entry. The default is claim.
	Kind string `json:"kind,omitzero"`
	// The kind as which the document is hashed, or "bytes" for its plain hash. The default is
	// "kind".
	ParseAs string `json:"parseAs,omitzero"`
	// What the peer serves for the hash. The default is "record".
	Body *string `json:"body,omitzero"`
	// The kind that the peer serves with the body. The default is "kind".
	BodyKind string `json:"bodyKind,omitzero"`
	// Serves no body for the hash.
	Missing bool `json:"missing,omitzero"`
	// An assertion or revocation that an issuer has signed, instead of "record".
	Signed *peerSigned `json:"signed,omitzero"`

	statementStep // a statement of the peer's, or of another node, instead of Record and Kind
}

// peerSigned is what an issuer signed: the payload's bytes, the Ed25519 signature in any encoding,
// and the key that is named.
type peerSigned struct {
	// The exact text of the payload.
	Payload string `json:"payload"`
	// The Ed25519 signature, in any encoding.
	Signature string `json:"signature"`
	// The fingerprint of the key that the record names.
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

// playPeer changes one of the suite's peers, and sends hints to all nodes. The result has the parts
// domain, origin, hash (the origin's hash in hex), size, key, checkpoint (as the peer shows it), last
// (the record hash of its last entry) and mirror (the path at which nodes serve their mirrors of its log).
// For documents that a case signs itself, it also has network, url, sequence and pub (as in its
// descriptor), root (in base64), rootHex and leafHex (the leaf hash of the last entry).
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
	seeing, err := p.changeWithHeadStart(ctx, played, args, func() error { return p.changePeer(played, args, known) })
	if err != nil {
		return err
	}
	hash := hashOf(played.Origin())
	parts := map[string]string{
		"domain": played.Domain(), "origin": played.Origin(), "hash": hash, "size": strconv.FormatInt(played.Size(),
			10), "key": played.LogKey().String(),
		"mirror": "/mirror/" + hash, "head": string(played.IndexHead()), "checkpoint": string(played.Checkpoint()),
		"last": fmt.Sprintf("%x", played.LastRecord()),
	}
	maps.Copy(parts, p.documentParts(played))
	for i, earlier := range played.Earlier() {
		parts[fmt.Sprint("claim", i+1)], parts[fmt.Sprint("issuer", i+1)] = earlier.ClaimID, earlier.IssuerID
		parts[fmt.Sprint("late", i+1)] = earlier.LateClaimID
		key, checkpoint := earlier.Listing()
		parts[fmt.Sprint("origin", i+1)] = key.Origin
		parts[fmt.Sprint("key", i+1)] = key.String()
		parts[fmt.Sprint("checkpoint", i+1)] = checkpoint
	}
	if err := p.make(args.As, &object{text: played.Domain(), parts: parts}); err != nil {
		return err
	}
	if args.Quiet {
		return nil
	}
	for _, node := range seeing {
		if err := played.Hint(ctx, recorder{p}, node, args.Hinted); err != nil {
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
	for path, value := range args.Serve {
		played.Handle(path, fixedAnswer(value))
	}
	if args.Lie == nil {
		return nil
	}
	p.cleanups = append(p.cleanups, func() { _ = played.Misbehave("") }) // ends slow answers before the case ends
	return played.Misbehave(*args.Lie)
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
