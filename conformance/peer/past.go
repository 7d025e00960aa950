package peer

import (
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"strings"
	"time"

	"mirnode/conformance/logread"
	"mirnode/conformance/vectors"
	"mirnode/internal/testkit/testnet"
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

	origin protocol.Origin
	key    ed25519.PrivateKey
	log    *log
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
	p.keep(p.earlier)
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
	var records []Record
	for _, r := range []protocol.Record{issuer, claim} {
		records = append(records, Record{Kind: string(r.Kind()), Hash: r.RecordHash(), Body: r.Raw()})
	}
	e.log, err = new(log).with(at, records).signedBy(name, e.key)
	return err
}

// keep makes the peer list and serve earlier logs, its own or another peer's. It is called before the
// peer serves anything.
func (p *Peer) keep(logs []EarlierLog) {
	p.kept = append(p.kept, logs...)
	p.log = &log{lines: p.log.lines, tree: p.log.tree, note: p.log.note, bodies: make(map[[32]byte]Record)}
	for _, e := range p.kept {
		maps.Copy(p.log.bodies, e.log.bodies)
	}
}

// mirrorOf returns the kept log that a request is about, and the same request below /log.
func (p *Peer) mirrorOf(r *http.Request) (*log, *http.Request) {
	for _, e := range p.kept {
		if rest, ok := strings.CutPrefix(r.URL.Path, fmt.Sprintf("/mirror/%x/", e.origin.Hash())); ok {
			r = r.Clone(r.Context())
			r.URL.Path = "/log/" + rest
			return e.log, r
		}
	}
	return nil, r
}

// serveList answers with the peer's log list (docs/spec/peers.md). A peer without earlier logs has
// none, like a node of release d074ff23.
func (p *Peer) serveList(w http.ResponseWriter) {
	if len(p.kept) == 0 {
		http.Error(w, "there is no such page", http.StatusNotFound)
		return
	}
	var logs []map[string]string
	for _, e := range p.kept {
		key := logread.Key{Origin: e.origin.String(), Public: e.key.Public().(ed25519.PublicKey)}
		logs = append(logs, map[string]string{"key": key.String(), "checkpoint": string(e.log.note)})
	}
	body, err := json.Marshal(map[string]any{"origin": p.Origin(), "logs": logs})
	if err == nil {
		body, err = signNote(p.Origin(), p.key, "mir log list v1\n"+string(body)+"\n")
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	_, _ = w.Write(body)
}
