// Package savedproof gathers a proof that a reader can save, and verify later without any node.
//
// Such a proof has the records, their receipts, and every key that is needed to verify them. Each
// receipt is under a checkpoint that others have cosigned, if there is one, so that the proof rests
// on more than the word of one node. The node verifies the proof as the reader will, and hands out
// nothing that fails. Package assertions/proof has the format.
package savedproof

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"net/netip"
	"slices"
	"strings"
	"time"

	"mirnode/assertions/proof"
	"mirnode/client"
	"mirnode/discovery"
	"mirnode/internal/base/refusal"
	"mirnode/internal/reading/keyend"
	"mirnode/internal/serving/logs/logindex"
	"mirnode/internal/serving/moderation/withholding"
	"mirnode/internal/serving/services/assertions"
	"mirnode/internal/serving/services/hosted"
	"mirnode/internal/serving/trust/keyhistory"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// Logs has what proves that a record is in a log: a *store.Store.
type Logs interface {
	LogReceipt(ctx context.Context, recordHash [32]byte) (translog.Receipt, error)
	LogStatus(origin string) (store.LogStatus, bool)
	Tiles(origin string) translog.TileReader
}

// Assertions returns an assertion with its records and receipts: an *assertions.Service.
type Assertions interface {
	Get(ctx context.Context, id [32]byte, caller *hosted.Caller) (*assertions.Proven, error)
}

// Keys reports on the keys that a domain publishes, at a client's expense: a *metered.Keys.
type Keys interface {
	Report(ctx context.Context, client netip.Addr, domain string) (*discovery.Report, error)
	Publishes(ctx context.Context, client netip.Addr, domain, fingerprint string) (bool, error)
}

// Peers knows other nodes.
type Peers interface {
	// Descriptors returns the descriptors of all known nodes.
	Descriptors() [][]byte
	// LogKeys returns the keys of a domain's logs that the node holds.
	LogKeys(ctx context.Context, domain string) []ed25519.PublicKey
}

// Prover gathers proofs. It is safe for concurrent use.
type Prover struct {
	Logs       Logs
	Assertions Assertions // only ProveAssertions needs it
	Keys       Keys
	Peers      Peers  // nil: the node has none
	LogKey     string // the verifier key of the local log; "" for none
	Network    protocol.Network
	Index      *logindex.Service // nil: no proof says that an assertion was not revoked
}

// ProveClaim returns the proof of a claim, with the facts about its key. The asker pays for key look-ups.
func (p *Prover) ProveClaim(
	ctx context.Context, asker netip.Addr, claim *protocol.Claim, facts keyhistory.Claim,
) (*proof.Saved, error) {
	g := p.begin(asker)
	g.saved.Claim = &proof.SavedClaim{Record: string(claim.Raw())}
	if receipt, err := p.Logs.LogReceipt(ctx, claim.RecordHash()); err == nil {
		g.saved.Claim.Receipt = g.cosigned(ctx, string(receipt.Marshal()))
	} else if !errors.Is(err, store.ErrNotFound) {
		return nil, err
	}
	err := g.verify(ctx, func(keys proof.DomainKeys) error {
		_, _, err := g.saved.Claim.Verify(ctx, p.Network, keys)
		return err
	})
	if ended := g.endedKey(ctx, claim, &facts.Key, err); ended != nil {
		return nil, ended
	}
	if facts.Key.Status != "" { // only now, since the proof of a thief's claim is evidence too
		g.saved.Claim.Key, g.saved.Claim.LoggedAt = &facts.Key, facts.LoggedAt
	}
	return g.saved, unprovable(err)
}

// endedKey returns the refusal for a claim that has failed verification because of what its domain has
// done with the key, and otherwise nil.
func (g *gathering) endedKey(ctx context.Context, claim *protocol.Claim, key *client.ClaimKey, failure error) error {
	const stays = "the claim stays on record, and `mir claim get` shows when this node accepted it"
	domain := claim.Host()
	if rejection, ok := errors.AsType[*protocol.Error](failure); ok && rejection.Code == protocol.KeyExpired {
		return refusal.New(refusal.NotFound, stays, "nobody could verify a proof, because %s", rejection.Message)
	}
	if failure == nil || !g.hasRemovedKey(ctx, claim) {
		return nil
	}
	hint := stays
	if !keyend.OfClaim(key).Disowned() {
		hint = "ask " + domain + " to publish that key again in its mir.json, with an expiry time; " + stays
	}
	return refusal.New(refusal.NotFound, hint,
		"%s no longer publishes the key that signed this claim, so nobody could verify a proof", domain)
}

// hasRemovedKey reports whether a claim's domain answers, and does not publish the claim's key.
func (g *gathering) hasRemovedKey(ctx context.Context, claim *protocol.Claim) bool {
	published, err := g.Keys.Publishes(ctx, g.asker, claim.Host(), claim.KeyFingerprint)
	return err == nil && !published
}

// ErrNothingToProve means that there is no assertion to put into a proof. Only the look-up knows why.
var ErrNothingToProve = errors.New("there is no statement to prove")

// ProveAssertions returns the proof of as many of the assertions as fit into one, and their
// IDs. It leaves out what cannot be proved, so that one issuer cannot spoil the proof of all.
func (p *Prover) ProveAssertions(
	ctx context.Context, asker netip.Addr, ids []string,
) (_ *proof.Saved, proved []string, _ error) {
	g := p.begin(asker)
	var firstFault error
	size := 0
	for _, id := range ids[:min(len(ids), proof.MaxSavedAssertions)] {
		assertion, answer, err := g.prove(ctx, id)
		size += len(answer)
		if size > proof.MaxSavedBytes/4 { // the rest is for the same in words, and for escapes
			break
		}
		if err != nil {
			firstFault = cmp.Or(firstFault, err)
			continue
		}
		size += g.addEvidence(ctx, answer) + g.addIndex(ctx, &assertion, answer)
		proved = append(proved, id)
		g.saved.Assertions = append(g.saved.Assertions, answer)
	}
	if len(proved) == 0 {
		return nil, nil, unprovable(cmp.Or(firstFault, ErrNothingToProve))
	}
	return g.saved, proved, nil
}

// unprovable rewords a failed verification, which is no fault of the reader's request.
func unprovable(err error) error {
	if failed, ok := errors.AsType[*protocol.Error](err); ok {
		return &refusal.Error{
			Kind: refusal.Unavailable, RetryAfter: time.Minute, Hint: "try again later, or at another node",
			Message: "this node cannot prove it now: " + failed.Message,
		}
	}
	return err
}

// gathering is one proof while it is put together.
type gathering struct {
	*Prover
	asker   netip.Addr
	saved   *proof.Saved
	logKeys map[string]protocol.DomainKey // that the proof does not have yet, by the origin of their log
	known   map[string]bool               // the issuers whose evidence the proof has, by ID
}

func (p *Prover) begin(asker netip.Addr) *gathering {
	g := &gathering{
		Prover: p, asker: asker, logKeys: map[string]protocol.DomainKey{}, known: map[string]bool{},
		saved: &proof.Saved{Format: 1, Network: p.Network, Keys: map[string]json.RawMessage{}},
	}
	if origin, key, err := translog.ParseVerifierKey(p.LogKey); err == nil {
		g.logKeys[origin] = protocol.DomainKey{Public: key, Fingerprint: protocol.Fingerprint(key)}
	}
	if p.Peers == nil {
		return g
	}
	for _, raw := range p.Peers.Descriptors() {
		if d, err := protocol.ParseDescriptor(raw); err == nil {
			key := protocol.DomainKey{Public: d.LogKey, Fingerprint: protocol.Fingerprint(d.LogKey)}
			g.logKeys[d.Origin.String()] = key
		}
	}
	return g
}

// prove returns an assertion, and the answer about it with cosigned receipts.
func (g *gathering) prove(ctx context.Context, id string) (client.Assertion, []byte, error) {
	hash, err := protocol.ParseAssertionID(id)
	if err != nil {
		return client.Assertion{}, nil, err
	}
	proven, err := g.Assertions.Get(ctx, hash, nil)
	if err != nil {
		return client.Assertion{}, nil, err
	}
	r := &proven.Proof
	if r.Withheld != nil {
		return client.Assertion{}, nil, &withholding.Error{Notice: r.Withheld}
	}
	r.Receipt, r.IssuerReceipt = g.cosigned(ctx, r.Receipt), g.cosigned(ctx, r.IssuerReceipt)
	for _, further := range []*client.ProvenRecord{r.Revocation, r.ReportedRevocation, r.Successor, r.Metadata} {
		if further != nil {
			further.Receipt = g.cosigned(ctx, further.Receipt)
		}
	}
	answer, err := json.Marshal(struct {
		Assertion json.RawMessage `json:"assertion"`
		Proof     client.Proof    `json:"proof"`
	}{proven.JSON, proven.Proof})
	if err != nil {
		return client.Assertion{}, nil, err
	}
	return proven.Assertion, answer, g.verify(ctx, func(keys proof.DomainKeys) error {
		_, err := proof.VerifyProof(answer, proof.Options{Keys: keys.Public, Network: g.Network})
		return err
	})
}

// cosigned returns a receipt under the newest checkpoint that others cosigned, if that has the
// entry, and adds the keys of those who signed. A receipt that the store has made under a witnessed
// checkpoint stays there.
func (g *gathering) cosigned(ctx context.Context, receipt string) string {
	r, err := translog.ParseReceipt([]byte(receipt))
	if err != nil {
		return receipt // the verification says what is wrong
	}
	origin, _, _ := strings.Cut(string(r.Checkpoint), "\n")
	if log, _ := g.Logs.LogStatus(origin); log.Cosigned.Size > r.Index && log.Witnessed.Size <= r.Index {
		path, err := translog.InclusionProof(ctx, g.Logs.Tiles(log.Origin), r.Index, log.Cosigned.Size)
		if err == nil {
			r.Proof, r.Checkpoint = path, log.Cosigned.Note
		}
	}
	g.addSigners(string(r.Checkpoint))
	return string(r.Marshal())
}

// addSigners adds the keys of the logs that a signed note names.
func (g *gathering) addSigners(note string) {
	for word := range strings.FieldsSeq(note) {
		if key, signed := g.logKeys[word]; signed {
			domain, _, _ := strings.Cut(word, "/")
			g.addKeys(domain, key)
			delete(g.logKeys, word)
		}
	}
}

// verify runs a verification with the keys at hand and, if that fails, with those that the domains
// publish, which the proof then has too.
func (g *gathering) verify(ctx context.Context, with func(proof.DomainKeys) error) error {
	if with(g.saved.KeysOf) == nil {
		return nil
	}
	return with(func(domain string) ([]protocol.DomainKey, error) {
		keys := g.heldKeys(ctx, domain)
		report, err := g.Keys.Report(ctx, g.asker, domain)
		switch {
		case err == nil:
			keys = append(slices.Clone(report.Keys), keys...)
		case len(keys) == 0:
			return nil, err
		}
		return g.addKeys(domain, keys...), nil
	})
}

// heldKeys returns the keys of a domain's logs, which the domain may no longer publish.
func (g *gathering) heldKeys(ctx context.Context, domain string) (keys []protocol.DomainKey) {
	if g.Peers != nil {
		for _, key := range g.Peers.LogKeys(ctx, domain) {
			keys = append(keys, protocol.DomainKey{Public: key, Fingerprint: protocol.Fingerprint(key)})
		}
	}
	return keys
}

// addKeys puts keys of a domain into the proof, and returns all that it has of that domain.
func (g *gathering) addKeys(domain string, keys ...protocol.DomainKey) []protocol.DomainKey {
	held, _ := g.saved.KeysOf(domain) // it never fails
	for _, key := range keys {
		if !slices.ContainsFunc(held, func(k protocol.DomainKey) bool { return k.Fingerprint == key.Fingerprint }) {
			held = append(held, key)
		}
	}
	g.saved.Keys[domain] = protocol.KeyDocument{Keys: held}.JSON()
	return held
}
