package peer

import (
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"time"

	"mirnode/conformance/logread"
	"mirnode/conformance/vectors"
	"mirnode/internal/stage/testnet"
	"mirnode/protocol"
)

const (
	listPath = "/log/list"
	// pastAge is the age of the entries in earlier logs.
	pastAge = 20 * time.Minute
)

// EarlierLog is a log that a peer wrote before the run, under a key that was never published during
// it. The log has an issuer's record, signed with that key, and a claim of another domain.
type EarlierLog struct {
	ClaimID, IssuerID string
	// LateClaimID is a valid claim that a thief of the log's key has appended after the log's end.
	LateClaimID string

	origin protocol.Origin
	key    ed25519.PrivateKey
	log    *log
	longer *log // with the thief's claim
	forked *log // with the thief's claim in place of the real one
}

// Listing returns the log's key and its signed checkpoint, as a log list has them.
func (e *EarlierLog) Listing() (key logread.Key, checkpoint string) {
	return logread.Key{Origin: e.origin.String(), Public: e.key.Public().(ed25519.PublicKey)}, string(e.log.note)
}

// Earlier returns the peer's earlier logs, the oldest first.
func (p *Peer) Earlier() []EarlierLog { return p.earlier }

// writePast makes the peer's earlier logs, and publishes the domain whose claims they have.
func (p *Peer) writePast(seed string, logs int) error {
	if logs == 0 {
		return nil
	}
	shop := "shop-" + p.domain
	shopKey := vectors.Key(seed, "peer "+shop)
	public := shopKey.Public().(ed25519.PublicKey)
	created, err := json.Marshal(p.now().Add(-time.Hour).UTC().Format(time.RFC3339))
	if err != nil {
		return err
	}
	for epoch := 1; epoch <= logs; epoch++ {
		earlier := EarlierLog{origin: p.origin, key: vectors.Key(seed, fmt.Sprintf("peer %s log %d", p.domain, epoch))}
		earlier.origin.Epoch = epoch
		if err := earlier.write(p.now().Add(-pastAge), shop, shopKey); err != nil {
			return err
		}
		p.earlier = append(p.earlier, earlier)
	}
	p.keep(p.earlier, false)
	return p.names.Publish(shop, testnet.Domain{TTL: 3600, Keys: []testnet.Key{{
		Public: vectors.Base64URL(public), Fingerprint: vectors.Fingerprint(public), Created: created,
		Expires: json.RawMessage("null"),
	}}})
}

// write makes the log's records and signs it.
func (e *EarlierLog) write(at time.Time, shop string, shopKey ed25519.PrivateKey) error {
	name := e.origin.String()
	draft := protocol.Draft{
		Type: "mir.transaction.completed", Domain: shop, Subject: protocol.Subject(shop, name),
		Timestamp: at.UTC().Format(time.RFC3339),
	}
	claim, err := draft.Sign(shopKey)
	if err != nil {
		return err
	}
	hash := e.origin.Hash()
	issuer, err := protocol.IssuerDraft{
		Home: e.origin.Domain, Nonce: fmt.Sprintf("%x", hash[:16]), Network: e.origin.Network,
		Name: "Conformance issuer of an earlier log", Status: protocol.IssuerUnverified, Sequence: 1, Issued: at,
	}.Sign(e.key)
	if err != nil {
		return err
	}
	e.ClaimID, e.IssuerID = claim.ID(), issuer.ID
	records := []Record{recordOf(issuer), recordOf(claim)}
	if e.log, err = new(log).with(at, records).signedBy(name, e.key); err != nil {
		return err
	}
	draft.Subject = protocol.Subject(shop, "after the end of "+name)
	late, err := draft.Sign(shopKey)
	if err != nil {
		return err
	}
	e.LateClaimID = late.ID()
	if e.forked, err = new(log).with(at, []Record{recordOf(issuer), recordOf(late)}).signedBy(name, e.key); err != nil {
		return err
	}
	e.longer, err = e.log.with(at, []Record{recordOf(late)}).signedBy(name, e.key)
	return err
}

func recordOf(r protocol.Record) Record {
	return Record{Kind: string(r.Kind()), Hash: r.RecordHash(), Body: r.Raw()}
}

// keep makes the peer list and serve earlier logs, its own or another peer's, with or without the
// thief's claims. It is called before the peer serves anything.
func (p *Peer) keep(logs []EarlierLog, extended bool) {
	for _, e := range logs {
		if extended {
			e.log = e.longer
		}
		if p.evidence == otherHistory {
			e.log = e.forked
		}
		p.kept = append(p.kept, e)
	}
	p.log = &log{lines: p.log.lines, tree: p.log.tree, note: p.log.note, bodies: make(map[[32]byte]Record)}
	for _, e := range p.kept {
		maps.Copy(p.log.bodies, e.log.bodies)
	}
}

// relay makes the peer list and serve another peer's current log; nil means nobody's. That log gets a
// first entry, because nodes ignore empty logs in a list. It is called before the peer serves anything.
func (p *Peer) relay(other *Peer) error {
	if p.relayed = other; other == nil {
		return nil
	}
	return other.Append(p.now().Add(-pastAge), FormlessRecord("noise", []byte(other.domain)))
}

// mirrorOf returns the kept or relayed log that a request is about, and the same request below /log.
func (p *Peer) mirrorOf(r *http.Request) (*log, *http.Request) {
	for _, e := range p.kept {
		if r, ok := belowLog(r, e.origin); ok {
			return e.log, r
		}
	}
	if p.relayed != nil {
		if r, ok := belowLog(r, p.relayed.origin); ok {
			return p.relayed.shown(), r
		}
	}
	return nil, r
}

// serveList answers with the peer's log list (docs/spec/peers.md). A peer that holds only its current
// log lacks the route, as a node may.
func (p *Peer) serveList(w http.ResponseWriter) {
	var logs []map[string]string
	for _, e := range p.kept {
		key, checkpoint := e.Listing()
		logs = append(logs, map[string]string{"key": key.String(), "checkpoint": checkpoint})
	}
	if other := p.relayed; other != nil {
		logs = append(logs, map[string]string{"key": other.LogKey().String(), "checkpoint": string(other.Checkpoint())})
	}
	if len(logs) == 0 {
		http.Error(w, "there is no such page", http.StatusNotFound)
		return
	}
	key := p.key
	if p.evidence == forgedList {
		key = vectors.Key("stranger", p.domain)
	}
	body, err := json.Marshal(map[string]any{"origin": p.Origin(), "logs": logs})
	if err == nil {
		body, err = signNote(p.Origin(), key, "mir log list v1\n"+string(body)+"\n")
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	_, _ = w.Write(body)
}
