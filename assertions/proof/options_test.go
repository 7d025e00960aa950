package proof_test

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"time"

	"mirnode/assertions/proof"
	"mirnode/client"
	"mirnode/internal/format/vindex"
	"mirnode/protocol"
	"mirnode/translog"
)

// testAnswer builds an answer about an assertion, in any network and epoch.
type testAnswer struct {
	issuer  protocol.IssuerDraft
	origin  protocol.Origin
	cosign  []*translog.Cosigner
	answer  map[string]any
	home    ed25519.PrivateKey
	written time.Time

	emptyMetadata bool // the record has the member metadata, with nothing in it
}

func newTestAnswer(network protocol.Network, epoch int) *testAnswer {
	m := &testAnswer{
		origin:  protocol.Origin{Domain: home, Network: network, Epoch: epoch},
		home:    ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)),
		written: time.Date(2026, 11, 22, 10, 0, 0, 0, time.UTC),
	}
	m.issuer = protocol.IssuerDraft{
		Home: home, Network: network, Nonce: strings.Repeat("ab", 16), Name: "News", Status: protocol.IssuerVerified,
		VerifiedBy: protocol.ByDomain,
		VerifiedAt: m.written, Domain: "news.example", DomainNonce: strings.Repeat("cd", 16), Sequence: 1,
		Issued: m.written,
	}
	return m
}

// build encodes the answer.
func (m *testAnswer) build(t *testing.T) *testAnswer {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	seed := sha256.Sum256([]byte("issuer"))
	key := ed25519.NewKeyFromSeed(seed[:])
	listed, err := protocol.NewIssuerKey(protocol.Ed25519, key.Public().(ed25519.PublicKey))
	must(err)
	listed.Created = m.written.Add(-time.Hour)
	m.issuer.Keys = []protocol.IssuerKey{listed}
	record, err := m.issuer.Sign(m.home)
	must(err)
	p := &protocol.AssertionPayload{
		Artifact: sha256.Sum256([]byte("x")), Type: protocol.IssuedBy, IssuerID: record.ID,
		Timestamp: m.written.Format(time.RFC3339Nano),
	}
	said, err := protocol.NewAssertion(p.Encode(), listed.Fingerprint, ed25519.Sign(key, p.Encode()), nil)
	must(err)
	if m.emptyMetadata {
		said, err = protocol.ParseAssertion(bytes.Replace(said.Raw(), []byte(`"mirAssertion"`),
			[]byte(`"metadata":{},"mirAssertion"`), 1))
		must(err)
	}
	signer, err := translog.NewSigner(m.origin.String(), m.home)
	must(err)
	entries := [][]byte{protocol.NewEntry(record, m.written).Canonical(),
		protocol.NewEntry(said, m.written).Canonical()}
	grown := translog.Grow(translog.Frontier{}, translog.PartialTiles{},
		[]translog.Hash{translog.LeafHash(entries[0]), translog.LeafHash(entries[1])})
	checkpoint, err := translog.SignCheckpoint(signer, 2, grown.Root())
	must(err)
	signed := bytes.Clone(checkpoint.Note)
	for _, c := range m.cosign {
		line, err := c.Cosign(checkpoint)
		must(err)
		signed = append(signed, line...)
	}
	receipt := func(i uint64) string {
		return string(translog.Receipt{Index: i, Entry: entries[i], Proof: grown.Proof(int(i)),
			Checkpoint: signed}.Marshal())
	}
	const milliseconds = "2006-01-02T15:04:05.000Z"
	m.answer = map[string]any{
		"assertion": map[string]any{
			"id": said.ID(), "type": "ISSUED_BY", "artifactHash": hex.EncodeToString(p.Artifact[:]), "scope": nil,
			"context": nil, "contextSigned": nil,
			"createdAt": m.written.Format(milliseconds), "revoked": false, "keyFingerprint": listed.Fingerprint,
			"signed": map[string]any{"timestamp": p.Timestamp}, "metadata": nil,
			"issuer": map[string]any{"id": record.ID, "name": "News", "home": home, "status": "VERIFIED",
				"verified": true,
				"verification": map[string]any{"by": "domain", "domain": "news.example",
					"since": m.written.Format(milliseconds)}},
		},
		"proof": map[string]any{"record": string(said.Raw()), "receipt": receipt(1), "issuer": string(record.Raw()),
			"issuerReceipt": receipt(0)},
	}
	return m
}

func (m *testAnswer) verify(t *testing.T, o proof.Options) (*proof.Verified, error) {
	t.Helper()
	b, err := json.Marshal(m.answer)
	if err != nil {
		t.Fatal(err)
	}
	o.Keys = proof.Of(home, m.home.Public().(ed25519.PublicKey))
	return proof.VerifyProof(b, o)
}

// TestNetworks checks answers against the expected network and log.
func TestNetworks(t *testing.T) {
	for _, c := range []struct {
		name    string
		network protocol.Network
		epoch   int
		options proof.Options
		code    protocol.Code // "" if valid
		open    string
	}{
		{"production", protocol.Production, 1, proof.Options{}, "", ""},
		{"staging, where production is meant", protocol.Staging, 1, proof.Options{}, protocol.InvalidSchema, ""},
		{"staging, meant", protocol.Staging, 1, proof.Options{Network: protocol.Staging}, "", ""},
		{"production, where staging is meant", protocol.Production, 1, proof.Options{Network: protocol.Staging},
			protocol.InvalidSchema, ""},
		{"the log of the key", protocol.Staging, 1, proof.Options{Log: home + "/mir-staging"}, "", ""},
		{"staging, under production's key", protocol.Staging, 1, proof.Options{Log: home + "/mir"},
			protocol.KeyNotFound, ""},
		{"another node's key", protocol.Production, 1, proof.Options{Log: "node2.test/mir"}, protocol.KeyNotFound, ""},
		{"another epoch", protocol.Production, 3, proof.Options{}, "", "epoch 1 was expected"},
		{"another epoch than the key's", protocol.Production, 1, proof.Options{Log: home + "/mir/2"}, "",
			"epoch 2 was expected"},
		{"the key's epoch", protocol.Production, 2, proof.Options{Log: home + "/mir/2"}, "", ""},
	} {
		v, err := newTestAnswer(c.network, c.epoch).build(t).verify(t, c.options)
		var verdict *protocol.Error
		switch {
		case errors.As(err, &verdict):
			if verdict.Code != c.code || verdict.Hint == "" {
				t.Errorf("%s: verifying gives %v, want the code %q with a hint", c.name, err, c.code)
			}
		case err != nil || c.code != "":
			t.Errorf("%s: verifying gives %v, want the code %q", c.name, err, c.code)
		default:
			if open := strings.Join(v.Open, "\n"); strings.Contains(open, "was expected") != (c.open != "") ||
				!strings.Contains(open, c.open) {
				t.Errorf("%s: open %q", c.name, open)
			}
		}
	}
}

// TestStatementsOfTheHome checks that statements of the home are not listed as proved.
func TestStatementsOfTheHome(t *testing.T) {
	v, err := newTestAnswer(protocol.Production, 1).build(t).verify(t, proof.Options{})
	if err != nil {
		t.Fatal(err)
	}
	proved, open := strings.Join(v.Proved, "\n"), strings.Join(v.Open, "\n")
	if strings.Contains(proved, "2026") {
		t.Errorf("a time is proved: %s", proved)
	}
	for _, word := range []string{"its home says that it accepted it at 2026-11-22T10:00:00Z, and the log proves " +
		"only the order, not the time", "a later one may", "may have edited it since",
		"no cosignature was asked for", "still active"} {
		if !strings.Contains(open, word) {
			t.Errorf("open lacks %q: %s", word, open)
		}
	}
}

func TestEmptyMetadataAreNone(t *testing.T) {
	answer := newTestAnswer(protocol.Production, 1)
	answer.emptyMetadata = true
	if v, err := answer.build(t).verify(t, proof.Options{}); err != nil || v.Metadata != nil {
		t.Errorf("verifying a record with empty metadata gives %v, want it valid and without metadata", err)
	}
}

// TestStatusInAnswer compares the issuer's status in the answer with its record.
func TestStatusInAnswer(t *testing.T) {
	domain := func(since string) map[string]any {
		return map[string]any{"by": "domain", "domain": "news.example", "since": since}
	}
	for _, c := range []struct {
		name, status string
		verified     bool
		verification any
		good         bool
	}{
		{"as the record", "VERIFIED", true, domain("2026-11-22T10:00:00.000Z"), true},
		{"not seen here", "UNVERIFIED", false, nil, true},
		{"seen here later", "VERIFIED", true, domain("2026-11-24T10:00:00.000Z"), true},
		{"since earlier", "VERIFIED", true, domain("2015-11-22T10:00:00.000Z"), false},
		{"another domain", "VERIFIED", true, map[string]any{"by": "domain", "domain": "realbank.example",
			"since": "2026-11-22T10:00:00.000Z"}, false},
		{"by activity", "VERIFIED", true, map[string]any{"by": "activity", "vouchedBy": home,
			"since": "2026-11-22T10:00:00.000Z"}, false},
		{"a badge without reason", "VERIFIED", true, nil, false},
		{"verified, and not", "UNVERIFIED", true, nil, false},
		{"suspended", "SUSPENDED", false, nil, false},
	} {
		m := newTestAnswer(protocol.Production, 1).build(t)
		issuer := m.answer["assertion"].(map[string]any)["issuer"].(map[string]any)
		issuer["status"], issuer["verified"], issuer["verification"] = c.status, c.verified, c.verification
		if _, err := m.verify(t, proof.Options{}); (err == nil) != c.good {
			t.Errorf("%s: verifying gives %v, want success: %t", c.name, err, c.good)
		}
	}
}

// TestLatest compares with the newest record that a node has.
func TestLatest(t *testing.T) {
	m := newTestAnswer(protocol.Production, 1).build(t)
	later := func(edit func(*protocol.IssuerDraft), key ed25519.PrivateKey) func(string) ([]byte, error) {
		d := m.issuer
		d.Sequence, d.Issued, d.Keys = 2, d.Issued.Add(time.Hour), bytesOf(d.Keys)
		edit(&d)
		r, err := d.Sign(key)
		if err != nil {
			t.Fatal(err)
		}
		return func(string) ([]byte, error) { return r.Raw(), nil }
	}
	other := ed25519.NewKeyFromSeed(bytes.Repeat([]byte{1}, ed25519.SeedSize))
	for _, c := range []struct {
		name          string
		latest        func(string) ([]byte, error)
		changed, open string
		compromised   bool
	}{
		{"the same", later(func(d *protocol.IssuerDraft) { d.Sequence, d.Issued = 1, m.issuer.Issued }, m.home),
			"", "has number 1", false},
		{"key revoked", later(func(d *protocol.IssuerDraft) {
			d.Keys[0].RevokedAt, d.Keys[0].CompromisedAt = d.Issued, m.written.Add(-time.Minute)
		}, m.home), "revoked the key", "had the key since 2026-11-22T09:59:00Z", true},
		{"suspended and renamed", later(func(d *protocol.IssuerDraft) {
			d.Status, d.Name = protocol.IssuerSuspended,
				"Other"
		}, m.home), "is SUSPENDED", "has number 2", false},
		{"not signed by the home", later(func(d *protocol.IssuerDraft) { d.Status = protocol.IssuerSuspended },
			other), "", "has no valid one", false},
		{"no answer", func(string) ([]byte, error) { return nil, errors.New("no answer") }, "",
			"has no valid one: no answer", false},
	} {
		v, err := m.verify(t, proof.Options{Latest: c.latest})
		if err != nil {
			t.Errorf("%s: verifying gives %v, want no error", c.name, err)
			continue
		}
		changed := strings.Join(v.Changed, "\n")
		if (changed == "") != (c.changed == "") || !strings.Contains(changed, c.changed) ||
			!strings.Contains(strings.Join(v.Open, "\n"), c.open) || v.Compromised != c.compromised {
			t.Errorf("%s: changed %q, open %q, compromised %v", c.name, v.Changed, v.Open, v.Compromised)
		}
	}
}

func bytesOf(keys []protocol.IssuerKey) []protocol.IssuerKey {
	return append([]protocol.IssuerKey(nil), keys...)
}

// TestCosigners requires cosignatures.
func TestCosigners(t *testing.T) {
	seed := sha256.Sum256([]byte("witness"))
	key := ed25519.NewKeyFromSeed(seed[:])
	cosigner, err := translog.NewCosigner("node2.test/mir", key,
		func() time.Time { return time.Date(2026, 11, 22, 11, 0, 0, 0, time.UTC) })
	if err != nil {
		t.Fatal(err)
	}
	v, err := translog.NewCosignatureVerifier("node2.test/mir", key.Public().(ed25519.PublicKey))
	if err != nil {
		t.Fatal(err)
	}
	alone, seen := newTestAnswer(protocol.Production, 1), newTestAnswer(protocol.Production, 1)
	seen.cosign = []*translog.Cosigner{cosigner}
	o := proof.Options{
		Cosigners: []proof.Cosigner{{Name: v.Name(),
			Find: func(c translog.Checkpoint) []translog.Cosignature { return c.Cosigners(list(v)) }}},
	}
	if _, err := alone.build(t).verify(t, o); err == nil ||
		!strings.Contains(err.Error(), "not cosigned by node2.test/mir") {
		t.Errorf("without the cosignature: %v", err)
	}
	got, err := seen.build(t).verify(t, o)
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(strings.Join(got.Proved, "\n"), "node2.test/mir saw that log too") ||
		strings.Contains(strings.Join(got.Open, "\n"), "anybody but the home") {
		t.Errorf("proved %q, open %q", got.Proved, got.Open)
	}
}

func list[T any](of ...T) []T { return of }

// TestADroppedDomainIsNotCalledUnverified has the home remove the domain from the issuer's record.
func TestADroppedDomainIsNotCalledUnverified(t *testing.T) {
	m := newTestAnswer(protocol.Production, 1)
	m.home = keyOf(home)
	earlier := must(m.build(t).issuer.Sign(m.home))
	m.issuer.Status, m.issuer.VerifiedBy, m.issuer.VerifiedAt = protocol.IssuerUnverified, "", time.Time{}
	m.issuer.Domain, m.issuer.DomainNonce, m.issuer.Sequence = "", "", 2
	shown := m.build(t).answer["assertion"].(map[string]any)
	issuer := shown["issuer"].(map[string]any)
	issuer["status"], issuer["verified"], issuer["verification"] = "UNVERIFIED", false, nil
	shown["domainWhenLogged"] = map[string]any{"domain": earlier.Domain, "change": "dropped"}

	token := protocol.DomainToken(earlier.ID, earlier.Domain, earlier.DomainNonce)
	latest := must(m.issuer.Sign(m.home))
	log := proveLog(m.origin.String(), list(entry{earlier, m.written}, entry{latest, m.written}),
		list(vindex.Name{Space: vindex.Issuer, Text: latest.ID}), headSigners{key: home, at: m.written})
	decided := func(token string, records ...client.Record) *client.Assertion {
		index := &client.IndexProof{Logs: list(log), Records: append(records, bodyOf(latest))}
		return must(m.verify(t, proof.Options{
			Evidence: []string{}, Indexes: map[string]*client.IndexProof{shown["id"].(string): index},
			Domains: func(string) (proof.Published, error) { return proof.Published{Tokens: []string{token}}, nil },
		})).Decided
	}
	record := bodyOf(earlier)
	if a := decided(token, record); a == nil || a.Issuer.Verification == nil || a.Issuer.Verification.Domain != earlier.Domain {
		t.Errorf("the domain still names the issuer, but the result is %+v", a)
	}
	if a := decided(token); a != nil {
		t.Errorf("nothing can be decided without the earlier record, but the result is %+v", a)
	}
	if a := decided("v=spf1", record); a != nil {
		t.Errorf("DNS does not show the past, but the result is %+v", a)
	}
}

// TestASavedProofCannotDateAKeysRevocation has the domain revoke the signing key without a notice.
func TestASavedProofCannotDateAKeysRevocation(t *testing.T) {
	m := newTestAnswer(protocol.Production, 1).build(t)
	issuer := must(m.issuer.Sign(m.home))
	revocation := must(protocol.NewKeyRevocation(issuer.Domain, protocol.Production, keyOf("issuer")))
	token := protocol.DomainToken(issuer.ID, issuer.Domain, issuer.DomainNonce)
	for want, evidence := range map[bool][]string{true: {string(revocation.Raw())}, false: {}} {
		open := must(m.verify(t, proof.Options{
			Evidence: evidence,
			Domains:  func(string) (proof.Published, error) { return proof.Published{Tokens: []string{token}}, nil },
		})).Open
		if got := strings.Contains(strings.Join(open, "\n"), "has revoked that key"); got != want {
			t.Errorf("with %d revocations of the key, the report leaves open: %q", len(evidence), open)
		}
	}
}
