package assertions_test

import (
	"context"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"encoding/asn1"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/assertions"
	"mirnode/internal/serving/services/hosted"
	"mirnode/internal/serving/services/issuers"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

const (
	home  = "node1.test"
	other = "node2.test"
)

var noon = time.Date(2026, 11, 22, 12, 0, 0, 0, time.UTC)

// clock is a clock that tests move.
type clock struct {
	mu  sync.Mutex
	now time.Time
}

func (c *clock) Now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.now
}

func (c *clock) advance(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.now = c.now.Add(d)
}

// emptyDNS has no records and no keys.
type emptyDNS struct{}

func (emptyDNS) TXT(context.Context, string) ([]string, error) { return nil, nil }

func (d emptyDNS) TXTWithTTL(ctx context.Context, name string) ([]string, time.Duration, error) {
	values, err := d.TXT(ctx, name)
	return values, 0, err
}

func (emptyDNS) FindKey(context.Context, string, string) (protocol.FoundKey, error) {
	return protocol.FoundKey{}, &protocol.Error{Code: protocol.KeyNotFound, Message: "none"}
}

func (emptyDNS) Refresh(context.Context, string) {}

// permissions allows everything, except for the issuers that it has an error for.
type permissions map[string]error

func (p permissions) May(id string, _ hosted.Action) error { return p[id] }

func (permissions) LockRecord(context.Context, string) (func(), error) { return func() {}, nil }

// testHome has a home node's assertions over a store of its own.
type testHome struct {
	t         testing.TB
	clock     *clock
	store     *store.Store
	directory *issuers.Directory
	service   *assertions.Service
	refusals  permissions
	batch     []protocol.Record // appended by flush
	nodeKey   ed25519.PrivateKey
	made      int
}

func newTestHome(t testing.TB) *testHome {
	h := &testHome{
		t: t, clock: &clock{now: noon}, refusals: permissions{},
		nodeKey: ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)),
	}
	origin := protocol.Origin{Domain: home, Network: protocol.Development, Epoch: 1}
	signer, err := translog.NewSigner(origin.String(), h.nodeKey)
	must(t, err)
	var directory *issuers.Directory
	h.store, err = store.Open(t.TempDir(), store.Options{
		Log: &store.LogOptions{Origin: origin, Signer: signer}, Now: h.clock.Now,
		Learned: func(r protocol.Record) { directory.Learned(r) },
	})
	must(t, err)
	t.Cleanup(func() { must(t, h.store.Close()) })
	directory, err = issuers.New(issuers.Options{
		Store: h.store, DNS: emptyDNS{}, Keys: emptyDNS{}, Home: home, Now: h.clock.Now,
	})
	must(t, err)
	h.directory = directory
	h.service = h.serviceWith(h.refusals)
	return h
}

func (h *testHome) serviceWith(a assertions.HostedIssuers) *assertions.Service {
	h.t.Helper()
	s, err := assertions.New(assertions.Options{
		Store: h.store, Issuers: h.directory, Hosted: a, Home: home, Network: protocol.Development,
		Sign:    func(d protocol.MetadataEditDraft) (*protocol.MetadataEdit, error) { return d.Sign(h.nodeKey) },
		NodeURL: func(domain string) string { return "https://" + domain }, LookupURL: "https://mir.example",
		Now: h.clock.Now,
	})
	must(h.t, err)
	return s
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// signer is an issuer's private key.
type signer struct {
	key  protocol.IssuerKey
	sign func(message []byte) []byte // in the encoding of the client's library
}

func newEd25519(t testing.TB, seed byte) *signer {
	private := ed25519.NewKeyFromSeed(append(make([]byte, ed25519.SeedSize-1), seed))
	key, err := protocol.NewIssuerKey(protocol.Ed25519, private.Public().(ed25519.PublicKey))
	must(t, err)
	return &signer{key, func(m []byte) []byte { return ed25519.Sign(private, m) }}
}

// newES256 returns a key that signs in DER, like OpenSSL.
func newES256(t testing.TB) *signer {
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(t, err)
	public, err := private.PublicKey.Bytes()
	must(t, err)
	key, err := protocol.NewIssuerKey(protocol.ES256, public)
	must(t, err)
	return &signer{key, func(m []byte) []byte {
		sum := sha256.Sum256(m)
		der, err := ecdsa.SignASN1(rand.Reader, private, sum[:])
		must(t, err)
		return der
	}}
}

type pair struct{ R, S *big.Int }

// raw converts DER to r and s of 32 bytes each, like WebCrypto. If flip is true, it replaces s by
// n−s, which is also valid.
func raw(t testing.TB, der []byte, flip bool) []byte {
	var p pair
	_, err := asn1.Unmarshal(der, &p)
	must(t, err)
	if flip {
		p.S.Sub(elliptic.P256().Params().N, p.S)
	}
	b := make([]byte, 64)
	p.R.FillBytes(b[:32])
	p.S.FillBytes(b[32:])
	return b
}

// flipped replaces s by n−s in DER.
func flipped(t testing.TB, der []byte) []byte {
	b := raw(t, der, true)
	again, err := asn1.Marshal(pair{new(big.Int).SetBytes(b[:32]), new(big.Int).SetBytes(b[32:])})
	must(t, err)
	return again
}

// issuer is an issuer with its first key.
type issuer struct {
	home   *testHome
	draft  protocol.IssuerDraft
	id     string
	signer *signer
}

// issuer returns a new issuer whose home is this node, with a key of its own unless keys are given.
func (h *testHome) issuer(keys ...*signer) *issuer { return h.issuerOf(home, keys...) }

func (h *testHome) issuerOf(node string, keys ...*signer) *issuer {
	h.t.Helper()
	h.made++
	if len(keys) == 0 {
		keys = []*signer{newEd25519(h.t, byte(h.made))}
	}
	i := &issuer{home: h, signer: keys[0], draft: protocol.IssuerDraft{
		Home: node, Nonce: fmt.Sprintf("%032x", h.made), Network: protocol.Development, Name: fmt.Sprintf("Issuer %d",
			h.made),
		Status: protocol.IssuerUnverified, Issued: h.clock.Now(),
	}}
	for _, k := range keys {
		key := k.key
		key.Created = h.clock.Now()
		i.draft.Keys = append(i.draft.Keys, key)
	}
	i.publish()
	return i
}

// publish signs and appends the issuer's next record.
func (i *issuer) publish() {
	i.home.t.Helper()
	i.draft.Sequence++
	i.draft.Issued = i.home.clock.Now()
	record, err := i.draft.Sign(i.home.nodeKey)
	must(i.home.t, err)
	i.id = record.ID
	_, err = i.home.store.AppendRecords(context.Background(), []store.RecordToAppend{{Record: record}})
	must(i.home.t, err)
}

func (i *issuer) caller() hosted.Caller {
	return hosted.Caller{Issuer: i.id, Scopes: []hosted.Scope{hosted.ScopeWrite}}
}

// payload returns a payload about an artifact with the current time.
func (i *issuer) payload(typ protocol.AssertionType, artifact [32]byte) *protocol.AssertionPayload {
	return &protocol.AssertionPayload{
		Artifact: artifact, Type: typ, IssuerID: i.id, Timestamp: millis(i.home.clock.Now()),
	}
}

// submission signs a payload in canonical form.
func (i *issuer) submission(p *protocol.AssertionPayload) assertions.Submission {
	signed := p.Encode()
	signature := base64.StdEncoding.EncodeToString(i.signer.sign(signed))
	return assertions.Submission{Signed: assertions.Signed{Payload: signed, Signature: signature}}
}

func (i *issuer) create(p *protocol.AssertionPayload) (*assertions.Written, error) {
	return i.home.service.Create(context.Background(), i.caller(), i.submission(p))
}

// mustCreate creates an assertion.
func (i *issuer) mustCreate(typ protocol.AssertionType, artifact [32]byte) *assertions.Written {
	i.home.t.Helper()
	written, err := i.create(i.payload(typ, artifact))
	must(i.home.t, err)
	if written.Duplicate {
		i.home.t.Fatal("a duplicate")
	}
	return written
}

func (i *issuer) revocation(id [32]byte, action protocol.RevocationAction) assertions.Signed {
	p := protocol.RevocationPayload{
		Action: action, AssertionID: protocol.AssertionID(id), IssuerID: i.id, Timestamp: millis(i.home.clock.Now()),
	}
	return i.sealed(p.Encode())
}

// sealed returns a payload with the issuer's signature.
func (i *issuer) sealed(payload []byte) assertions.Signed {
	return assertions.Signed{Payload: payload, Signature: base64.StdEncoding.EncodeToString(i.signer.sign(payload))}
}

func (i *issuer) revoke(id [32]byte) (*assertions.Written, error) {
	return i.home.service.Revoke(context.Background(), i.caller(), id, i.revocation(id, protocol.ActionRevoke))
}

func (i *issuer) supersede(id [32]byte, p *protocol.AssertionPayload) (*assertions.Written, error) {
	p.Supersedes = protocol.AssertionID(id)
	return i.home.service.Supersede(context.Background(), i.caller(), id, i.revocation(id, protocol.ActionSupersede),
		i.submission(p))
}

// artifact returns the hash of the nth test file.
func artifact(n int) [32]byte { return sha256.Sum256(fmt.Appendf(nil, "file %d", n)) }

func millis(t time.Time) string { return t.UTC().Format("2006-01-02T15:04:05.000Z") }

// answer is the answer to a look-up.
type answer struct {
	ArtifactHash string  `json:"artifactHash"`
	Assertions   []shown `json:"assertions"`
	Conflicts    bool    `json:"conflicts"`
	HasConflicts *bool   `json:"hasConflicts"`
	Guidance     string  `json:"guidance"`
	Notice       string  `json:"notice"`
	Truncated    bool    `json:"truncated"`
	Cursor       string  `json:"cursor"`
}

type shown struct {
	ID     string `json:"id"`
	Type   string `json:"type"`
	Issuer struct {
		ID       string `json:"id"`
		Name     string `json:"name"`
		Status   string `json:"status"`
		Verified bool   `json:"verified"`
	} `json:"issuer"`
	Scope          *string         `json:"scope"`
	Context        *string         `json:"context"`
	CreatedAt      string          `json:"createdAt"`
	Revoked        bool            `json:"revoked"`
	ContextSigned  *bool           `json:"contextSigned"`
	Signed         map[string]any  `json:"signed"`
	Metadata       json.RawMessage `json:"metadata"`
	KeyFingerprint string          `json:"keyFingerprint"`
	Anchor         string          `json:"anchor"`
	RevokedAt      string          `json:"revokedAt"`
	Revocation     string          `json:"revocation"`

	KeyRevokedAt     string `json:"keyRevokedAt"`
	KeyCompromisedAt string `json:"keyCompromisedAt"`
	RevocationReason string `json:"revocationReason"`

	SupersededBy string `json:"supersededBy"`
	ArtifactHash string `json:"artifactHash"`
	Note         string `json:"note"`
}

func (h *testHome) lookup(artifact [32]byte) answer {
	h.t.Helper()
	b, err := h.service.AppendLookup(context.Background(), nil, artifact, client.Filter{}, "")
	must(h.t, err)
	h.compareValues(artifact)
	a := decode[answer](h.t, b)
	if a.ArtifactHash != hex.EncodeToString(artifact[:]) {
		h.t.Fatalf("the answer is about %s", a.ArtifactHash)
	}
	return a
}

func decode[T any](t testing.TB, b []byte) (v T) {
	t.Helper()
	if err := json.Unmarshal(b, &v); err != nil {
		t.Fatalf("%v in %s", err, b)
	}
	return v
}

// wantRefusal checks that an error is a refusal of the kind, and that its message and hint contain
// all the words.
func wantRefusal(t testing.TB, err error, kind refusal.Kind, words ...string) {
	t.Helper()
	var refused *refusal.Error
	var parser *protocol.Error
	var text string
	switch {
	case errors.As(err, &refused) && refused.Kind == kind:
		text = refused.Code + " " + refused.Message + "\n" + refused.Hint
		if refused.Hint == "" && kind != refusal.Invalid {
			t.Errorf("no hint: %v", err)
		}
	case errors.As(err, &parser) && kind == refusal.Invalid:
		text = string(parser.Code) + " " + parser.Message + "\n" + parser.Hint
	default:
		t.Errorf("the error %v (%T) is no refusal of the kind %d", err, err, kind)
		return
	}
	for _, word := range words {
		if !strings.Contains(text, word) {
			t.Errorf("%q is not in: %s", word, text)
		}
	}
}

// flush appends the records in batch.
func (h *testHome) flush() {
	h.t.Helper()
	for chunk := range slices.Chunk(h.batch, store.MaxAppendRecords) {
		records := make([]store.RecordToAppend, len(chunk))
		for i, record := range chunk {
			records[i].Record = record
		}
		_, err := h.store.AppendRecords(context.Background(), records)
		must(h.t, err)
	}
	h.batch = nil
}
