package bench

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"time"

	"mirnode/protocol"
)

// Of ten artifacts seven have one assertion, two have two, and one has three: so fourteen
// assertions are about ten artifacts.
const (
	blockArtifacts  = 10
	blockAssertions = 14

	revokedEvery = 100 // one assertion in so many is revoked
	editedEvery  = 20  // and one in so many has its metadata edited
)

// assertionCorpus makes assertions as real issuers do: each issuer has a key, most files have one
// assertion, and some have assertions of several issuers. Assertion i is the same in every run. It
// is safe for concurrent use.
type assertionCorpus struct {
	count   int
	stride  int // coprime to count: assertions about one artifact do not lie side by side in the log
	node    ed25519.PrivateKey
	start   time.Time
	issuers []corpusIssuer
}

type corpusIssuer struct {
	record *protocol.Issuer
	key    ed25519.PrivateKey
}

func newAssertionCorpus(count, issuers int) (*assertionCorpus, error) {
	c := &assertionCorpus{
		count: count, stride: coprime(count), node: nodeKey(), start: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC),
	}
	for i := range issuers {
		seed := sha256.Sum256(fmt.Appendf(nil, "mirnode benchmark issuer %d", i))
		private := ed25519.NewKeyFromSeed(seed[:])
		key, err := protocol.NewIssuerKey(protocol.Ed25519, private.Public().(ed25519.PublicKey))
		if err != nil {
			return nil, err
		}
		key.Created = c.start
		record, err := protocol.IssuerDraft{
			Home: benchOrigin().Domain, Network: protocol.Development, Nonce: hex.EncodeToString(seed[:16]),
			Name:   fmt.Sprintf("The newsroom of city %d", i),
			Status: protocol.IssuerVerified, VerifiedBy: protocol.ByActivity, VerifiedAt: c.start,
			Keys: []protocol.IssuerKey{key}, Sequence: 1, Issued: c.start,
		}.Sign(c.node)
		if err != nil {
			return nil, err
		}
		c.issuers = append(c.issuers, corpusIssuer{record, private})
	}
	return c, nil
}

// coprime returns a stride that reaches all numbers below count, modulo count.
func coprime(count int) int {
	stride := int(float64(count)*0.6180339887) | 1
	for divisor(stride, count) != 1 {
		stride += 2
	}
	return stride
}

// divisor returns the greatest common divisor of a and b.
func divisor(a, b int) int {
	for b != 0 {
		a, b = b, a%b
	}
	return a
}

// artifacts is how many artifacts the assertions are about.
func (c *assertionCorpus) artifacts() int {
	whole, rest := c.count/blockAssertions*blockArtifacts, c.count%blockAssertions
	if rest == 0 {
		return whole
	}
	artifact, _ := position(rest - 1)
	return whole + artifact + 1
}

// position returns which artifact of its block the i-th assertion of a block is about, and which of
// that artifact's assertions it is.
func position(i int) (artifact, nth int) {
	switch {
	case i < 7:
		return i, 0
	case i < 11:
		return 7 + (i-7)/2, (i - 7) % 2
	}
	return 9, i - 11
}

// artifact is the hash of artifact a.
func artifact(a int) [sha256.Size]byte {
	return sha256.Sum256(fmt.Appendf(nil, "mirnode benchmark artifact %d", a))
}

// typesOf are what the first, second and third assertion about an artifact may be.
var typesOf = [...][]protocol.AssertionType{
	{protocol.IssuedBy, protocol.IssuedBy, protocol.IssuedBy, protocol.Method, protocol.Intent},
	{protocol.NotIssuedBy, protocol.Dispute, protocol.LicensedTo},
	{protocol.RoleScope, protocol.TransformedBy},
}

// payload returns the payload and the issuer of the n-th assertion of the log.
func (c *assertionCorpus) payload(n int) (protocol.AssertionPayload, *corpusIssuer) {
	i := n * c.stride % c.count
	at, nth := position(i % blockAssertions)
	about := i/blockAssertions*blockArtifacts + at
	issuer := &c.issuers[(spread(about, "issuer")+uint64(nth)*7)%uint64(len(c.issuers))]
	types := typesOf[nth]
	kind := types[spread(about, "type")%uint64(len(types))]
	return payloadAbout(about, kind, issuer.record.ID, c.time(n)), issuer
}

// payloadAbout returns what `mir assert` signs about artifact a, which includes its type and size.
func payloadAbout(a int, kind protocol.AssertionType, issuer string, at time.Time) protocol.AssertionPayload {
	return protocol.AssertionPayload{
		Artifact: artifact(a), Type: kind, IssuerID: issuer, Timestamp: at.UTC().Format("2006-01-02T15:04:05.000Z"),
		MimeType: "image/jpeg", ByteSize: new(spread(a, "size") % (64 << 20)),
	}
}

// time is when the n-th assertion was made: one a second.
func (c *assertionCorpus) time(n int) time.Time { return c.start.Add(time.Duration(n) * time.Second) }

// metadata returns what most tools send: the file's name, a label and tags.
func metadata(n int, label string) *protocol.AssertionMetadata {
	return &protocol.AssertionMetadata{
		DisplayName: label, OriginalFilename: fmt.Sprintf("IMG_%05d.jpg", n%100_000),
		Tags: []string{"press-release", "official"},
	}
}

// assertion makes and signs the n-th assertion of the log.
func (c *assertionCorpus) assertion(n int) (*protocol.Assertion, error) {
	payload, issuer := c.payload(n)
	signed := payload.Encode()
	return protocol.NewAssertion(signed, issuer.record.Keys[0].Fingerprint, ed25519.Sign(issuer.key, signed),
		metadata(n, fmt.Sprintf("Photo %d", n)))
}

// id returns the ID of the n-th assertion.
func (c *assertionCorpus) id(n int) string {
	payload, _ := c.payload(n)
	return protocol.AssertionID(sha256.Sum256(payload.Encode()))
}

// later returns the record that follows the n-th assertion: its revocation, an edit of its
// metadata, or nil.
func (c *assertionCorpus) later(n int) (protocol.Record, error) {
	_, issuer := c.payload(n)
	switch {
	case n%revokedEvery == 7:
		payload := protocol.RevocationPayload{
			Action: protocol.ActionRevoke, AssertionID: c.id(n), IssuerID: issuer.record.ID,
			Timestamp: c.time(n + 60).Format(time.RFC3339Nano),
		}
		signed := payload.Encode()
		return record(protocol.NewRevocation(signed, issuer.record.Keys[0].Fingerprint,
			ed25519.Sign(issuer.key, signed)))
	case n%editedEvery == 3:
		return record(protocol.MetadataEditDraft{
			Home: benchOrigin().Domain, Network: protocol.Development, AssertionID: c.id(n), IssuerID: issuer.record.ID,
			Metadata: *metadata(n, fmt.Sprintf("Photo %d, cropped", n)), Sequence: 1, Issued: c.time(n + 90),
		}.Sign(c.node))
	}
	return nil, nil
}

// record keeps the nil of a record that was not made from becoming a Record that is not nil.
func record[R protocol.Record](made R, err error) (protocol.Record, error) {
	if err != nil {
		return nil, err
	}
	return made, nil
}
