// Package proof checks a node's answer about one assertion, without asking any node.
//
// The answer of GET /assertions/{id} has records and receipts. With the keys of one node, the
// issuer's home, this package finds out what the answer proves. It accepts no member of the answer
// that does not follow from a record, and no record without the right signature:
//
//	the assertion's ID        SHA-256 of the payload that the issuer signed
//	the issuer's ID           SHA-256 of the home's domain and the record's nonce: no other node can have made it
//	the issuer's record       signed by the home's key
//	the signature             by a key of that record that was valid when the home logged the assertion, by its clock
//	the log position          receipts: inclusion proofs under the home's checkpoints, in the expected network
//	the end, the successor    records of the same issuer, signed and logged in the same way
//	the unsigned metadata     as in the record, or as in an edit that the home signed
//
// That answer cannot prove that something does not exist: a revocation, a later record of the issuer,
// or another issuer's dispute. [VerifyLookup] checks the answer that can, up to a stated time. Times
// are the home's statement, and the log only fixes the order. Cosignatures prove that others saw
// the log too.
//
// # One direction of trust
//
// A look-up and a saved proof are checked by the steps of docs/spec/proofs.md. Each step uses only what
// the earlier ones have verified, and package internal/evidence hides the rest of the node's bytes:
//
//	dns.go                    the domain's tokens name its issuers and their homes
//	residence.go              a home's key verifies its head, and the head lists the issuer's records
//	moves.go                  a move in that list leads to the former home
//	keys.go                   the domain's keys vouch for the issuer's keys
//	thefts.go                 their notices say since when one of those was stolen
//	gather.go, statement.go   the listed assertions go to package position, as at a node
//	doubts.go, compare.go     whatever is missing or contradicted lowers the verdict
//
// api/pages/js/mir/proof has the same files in JavaScript.
package proof

import (
	"crypto/ed25519"
	"fmt"
	"time"

	"mirnode/client"
	"mirnode/protocol"
)

// MaxBundleBytes bounds an answer: five records of 16 KiB, five receipts of 32 KiB and the
// assertion itself, with JSON's escapes.
const MaxBundleBytes = 1 << 20

// Keys returns the keys that sign a node's log and statements, including past ones. The domain is
// in lower case. An error, for example of a domain that does not answer, is passed on.
type Keys func(domain string) ([]ed25519.PublicKey, error)

// Of returns a Keys that knows the keys of one node only.
func Of(domain string, keys ...ed25519.PublicKey) Keys {
	return func(asked string) ([]ed25519.PublicKey, error) {
		if asked != domain {
			return nil, nil
		}
		return keys, nil
	}
}

// Verified has what an answer proves.
type Verified struct {
	Assertion *protocol.Assertion
	Issuer    *protocol.Issuer // the record in the answer; a later one may exist
	Key       *protocol.IssuerKey
	Logged    Logged // position of the assertion
	// Compromised reports that, according to the issuer's record, others may have had the key when
	// the home accepted the assertion. The signature is valid, but may be somebody else's.
	Compromised bool
	// AfterMove reports that the home logged the assertion after the issuer had moved away.
	AfterMove bool

	Revocation *protocol.Revocation // nil if the answer has none
	Revoked    Logged
	// NotRevokedAt is a time at which the logs of the issuer's homes had no revocation of the
	// assertion. It is zero unless Options.Indexes proves that.
	NotRevokedAt time.Time
	// Reported is a revocation that the home has logged, but that does not end the assertion because
	// its key is not anchored. It is nil if the answer has none.
	Reported   *protocol.Revocation
	ReportedAt Logged
	Successor  *protocol.Assertion // nil if the answer has none
	Succeeded  Logged
	// Metadata are the assertion's unsigned metadata, edited or not; nil if there are none.
	Metadata *protocol.AssertionMetadata
	Edited   uint64 // the number of the edit that the metadata are from, or 0

	// Decided is the assertion as it follows from the records and from what the issuer's domain
	// publishes today. It says whose statement this is, and whether the revocation counts. It is nil
	// without Options.Evidence, or if nothing could be learned about the domain.
	Decided *client.Assertion

	// Latest is the issuer's newest record according to the node asked, also signed by the home. It
	// is nil if no node was asked, or it had no valid one.
	Latest *protocol.Issuer

	// Proved lists what was proved, a sentence each, and Open what was not. Changed lists relevant
	// changes in a later record of the issuer.
	Proved, Open, Changed []string
}

// Logged is a record's position in the home's log.
type Logged struct {
	Origin string    // the log's name
	Index  uint64    // from 0
	Size   uint64    // of the tree that the receipt is for
	At     time.Time // when the home accepted the record, by its clock
	// Undated means that the log's key has expired and nobody vouches for the log, so At may be backdated.
	Undated bool
}

// VerifyProof checks an answer of GET /assertions/{id}. The error is a *[protocol.Error] that names
// the part that is wrong or not proved, or an error of o.Keys.
func VerifyProof(bundle []byte, o Options) (*Verified, error) {
	b, err := parse(bundle)
	if err != nil {
		return nil, err
	}
	c := &check{bundle: b, options: o, keysOf: withExpiries(o.Keys, o.Domains)}
	if err := c.issuer(); err != nil {
		return nil, err
	}
	for _, step := range []func() error{
		c.assertion, c.migration, c.revocation, c.reported, c.successor, c.metadata, c.shown, c.standing,
	} {
		if err := step(); err != nil {
			return nil, err
		}
	}
	c.decide()
	c.leaveAnchorsOpen()
	c.leaveTheftOpen()
	c.leaveOpen(c.compareLatest())
	return &c.verified, nil
}

// leaveOpen lists what no answer can prove, and what this one does not.
func (c *check) leaveOpen(newest string) {
	v := &c.verified
	if v.Compromised {
		key := v.Key
		if v.Latest != nil && key.CompromisedAt.IsZero() {
			key, _ = v.Latest.Key(key.Fingerprint)
		}
		c.open("that the issuer itself signed it: the issuer or its home reports that others may have had the key "+
			"since %s, and this was signed later", key.CompromisedAt.Format(time.RFC3339))
	}
	if v.Revocation == nil {
		c.open("that the assertion is still active: a revocation may have come after this answer")
	}
	c.open("when it was made: its home says that it accepted it at %s, and the log proves only the order, not the time",
		v.Logged.At.Format(time.RFC3339))
	if v.Revocation != nil {
		source := "its home"
		if v.Revoked.Origin == "" { // a direct revocation
			source = "the issuer"
		}
		c.open("when it was revoked: %s says at %s", source, v.Revoked.At.Format(time.RFC3339))
	}
	if len(c.options.Cosigners) == 0 && len(c.witnesses) == 0 {
		c.open("that anybody but the home saw this log: no cosignature was asked for (--cosigner)")
	}
	if origin, err := protocol.ParseOrigin(v.Logged.Origin); err == nil && origin.Epoch != c.epoch {
		c.open("that the log %s is the home's current one: it has the name of epoch %d, and epoch %d was expected",
			v.Logged.Origin, origin.Epoch, c.epoch)
	}
	c.open("%s", newest)
	c.open("that its unsigned metadata is still current: the home may have edited it since")
	c.open("that no other issuer disputes it: look the artifact up at a node that you trust")
	confirmed := v.Decided != nil && v.Decided.Issuer.Verification != nil
	if v.Issuer.Status == protocol.IssuerVerified && v.Issuer.VerifiedBy == protocol.ByDomain && !confirmed {
		c.open("that the issuer holds %s: its home says so; the TXT record %s%s shows it",
			v.Issuer.Domain, protocol.VerifyLabel, v.Issuer.Domain)
	}
	c.open("that what the issuer says is true")
}

func (c *check) prove(format string, args ...any) {
	c.verified.Proved = append(c.verified.Proved, fmt.Sprintf(format, args...))
}

func (c *check) changed(format string, args ...any) {
	c.verified.Changed = append(c.verified.Changed, fmt.Sprintf(format, args...))
}

func (c *check) open(format string, args ...any) {
	c.verified.Open = append(c.verified.Open, fmt.Sprintf(format, args...))
}

// fault returns the error for an answer that is wrong.
func fault(code protocol.Code, format string, args ...any) error {
	return &protocol.Error{Code: code, Message: fmt.Sprintf(format, args...),
		Hint: "The answer was changed in transit, or the node that gave it is dishonest: ask the issuer's home, or " +
			"another node."}
}
