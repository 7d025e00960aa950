package protocol

import (
	"crypto"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"strings"
	"sync/atomic"

	"mirnode/internal/base/strictjson"
)

// Draft is an unsigned claim. [Draft.Sign] checks its fields.
type Draft struct {
	Type      string
	Domain    string
	Subject   string
	Timestamp string
	Metadata  json.RawMessage // a JSON object, or empty for none
	// KeyFingerprint names the key that has to sign; "" allows any key.
	KeyFingerprint string
}

// ParseDraft parses an unsigned claim document: a claim without sig, and optionally without
// keyFingerprint. It checks the formats and the canonical form, but not the further rules for
// signers that [Draft.Sign] applies. The error is an [*Error] with [InvalidSchema] or
// [CanonicalizationError].
func ParseDraft(data []byte) (*Draft, error) {
	var doc document
	if err := doc.read(data); err != nil {
		return nil, err
	}
	if doc.has(memberSig) {
		return nil, refuse(InvalidSchema, "remove sig to sign the claim again",
			"the claim has a sig: it is already signed")
	}
	if err := doc.require(draftMembers); err != nil {
		return nil, err
	}
	c, err := doc.claim()
	if err != nil {
		return nil, err
	}
	d := &Draft{
		Type: c.Type, Domain: c.Domain, Subject: c.Subject, Timestamp: c.Timestamp, KeyFingerprint: c.KeyFingerprint,
	}
	if metadata := doc.metadata(); metadata != nil {
		d.Metadata = json.RawMessage(metadata.Literal())
	}
	fingerprint := d.KeyFingerprint
	if fingerprint == "" && !doc.has(memberKeyFingerprint) {
		fingerprint = anyFingerprint
	}
	if _, _, err := d.unsigned(fingerprint); err != nil {
		return nil, err
	}
	return d, nil
}

// anyFingerprint is a placeholder for checking a draft before its key is known.
const anyFingerprint = "0000000000000000000000000000000000000000000000000000000000000000"

// Canonical returns the bytes to sign, in the specification's canonical form. KeyFingerprint must
// be set, because it is part of them. The error is an [*Error].
func (d *Draft) Canonical() ([]byte, error) {
	c, _, err := d.unsigned(d.KeyFingerprint)
	if err != nil {
		return nil, err
	}
	return c.text, nil
}

// unsigned checks the draft's formats and canonical form. It returns the claim without its sig, and
// the parsed metadata or nil.
func (d *Draft) unsigned(fingerprint string) (*Claim, *strictjson.Value, error) {
	c := &Claim{
		Type: d.Type, Domain: d.Domain, Subject: d.Subject, Timestamp: d.Timestamp, KeyFingerprint: fingerprint,
	}
	if err := c.check(); err != nil {
		return nil, nil, err
	}
	var metadata *strictjson.Value
	if len(d.Metadata) > 0 {
		// the claim is level 1
		v, err := strictjson.Parse(d.Metadata, strictjson.Limits{Depth: MaxDepth - 1, Values: maxClaimValues})
		if err != nil {
			return nil, nil, refuse(InvalidSchema, "", "metadata: %v", err)
		}
		if err := checkMetadataKind(v); err != nil {
			return nil, nil, err
		}
		metadata = &v
	}
	if err := c.canonicalize(metadata); err != nil {
		return nil, nil, err
	}
	return c, metadata, nil
}

// Sign signs the draft. The result depends only on the draft and the key; its Raw is the canonical
// form with the sig inserted.
//
// It rejects what a conformant signer must not sign: mir. types other than the [CoreTypes];
// metadata that seems to hold an e-mail address, a phone number or an ID number; and claims whose
// two canonical forms differ, which not every verifier accepts. It also rejects a key other than
// the one that KeyFingerprint names. The error is an [*Error].
func (d *Draft) Sign(key ed25519.PrivateKey) (*Claim, error) { return d.SignWith(key) }

// SignWith is [Draft.Sign] for an Ed25519 key that may be kept elsewhere, such as in a key
// management service. The signer is called only for a draft that may be signed, and its signature
// is verified. An error of the signer is returned unchanged.
func (d *Draft) SignWith(key crypto.Signer) (*Claim, error) {
	fingerprint, err := d.signingFingerprint(key)
	if err != nil {
		return nil, err
	}
	c, metadata, err := d.unsigned(fingerprint)
	if err != nil {
		return nil, err
	}
	if strings.HasPrefix(d.Type, corePrefix) && !strings.Contains(d.Type, ":") && !IsCoreType(d.Type) {
		return nil, refuse(InvalidSchema, "use one of "+strings.Join(coreTypes[:], ", ")+"; or your own type, "+
			"such as your-domain.com:category.action",
			"type %s is not defined by the protocol, which reserves the prefix %s", quote(d.Type), corePrefix)
	}
	if metadata != nil {
		if err := screenMetadata(*metadata); err != nil {
			return nil, err
		}
	}
	if err := c.refuseAmbiguous(); err != nil {
		return nil, err
	}
	if c.Sig, err = signMessage(key, c.text); err != nil {
		return nil, err
	}
	return ParseClaim(c.appendWithSig(nil))
}

// signingFingerprint checks the key, and returns its fingerprint.
func (d *Draft) signingFingerprint(key crypto.Signer) (string, error) {
	fingerprint, err := signingFingerprint(key)
	if err != nil {
		return "", err
	}
	if d.KeyFingerprint != "" && d.KeyFingerprint != fingerprint {
		return "", refuse(KeyNotFound, "sign with the key that keyFingerprint names, or leave keyFingerprint out",
			"the draft names the key %s, but the signing key is %s", clip(d.KeyFingerprint), fingerprint)
	}
	return fingerprint, nil
}

// signingFingerprint checks a key, and returns its fingerprint.
func signingFingerprint(signer crypto.Signer) (string, error) {
	const hint = "generate a new key pair, or read the key again from its file"
	key, local := signer.(ed25519.PrivateKey)
	if !local {
		public, ok := signer.Public().(ed25519.PublicKey)
		if !ok {
			return "", refuse(KeyNotFound, "domains sign with Ed25519", "the signer does not have an Ed25519 key")
		}
		return Fingerprint(public), CheckPublicKey(public)
	}
	if len(key) != ed25519.PrivateKeySize {
		return "", refuse(KeyNotFound, hint, "the private key has %d bytes instead of %d",
			len(key), ed25519.PrivateKeySize)
	}
	// A signature with a public half that does not match reveals the private key.
	if sum, last := sha256.Sum256(key), lastWholeKey.Load(); last == nil || *last != sum {
		if !ed25519.NewKeyFromSeed(key.Seed()).Equal(key) {
			return "", refuse(KeyNotFound, hint, "the private key's public half does not match its seed")
		}
		lastWholeKey.Store(&sum)
	}
	return Fingerprint(key.Public().(ed25519.PublicKey)), nil
}

// lastWholeKey is the hash of the last private key whose halves matched. Checking that takes as long as
// signing, and one key usually signs many records in a row.
var lastWholeKey atomic.Pointer[[sha256.Size]byte]

// signMessage returns the signature of a message in base64url, by a key that signingFingerprint has
// accepted. A signature that was made elsewhere is verified.
func signMessage(signer crypto.Signer, message []byte) (string, error) {
	if key, local := signer.(ed25519.PrivateKey); local {
		return base64url.EncodeToString(ed25519.Sign(key, message)), nil
	}
	signature, err := signer.Sign(rand.Reader, message, crypto.Hash(0))
	if err != nil {
		return "", err
	}
	if !ed25519.Verify(publicHalf(signer), message, signature) {
		return "", refuse(InvalidSignature, "check that the signer uses the right key, and does not hash the message first",
			"the signer returned a signature that does not verify with its public key")
	}
	return base64url.EncodeToString(signature), nil
}

func (c *Claim) refuseAmbiguous() error {
	if c.sdkFault != nil {
		return refuse(CanonicalizationError, numberHint,
			"verifiers that use the reference SDK would not accept the signature: %s", c.sdkFault.Message)
	}
	if c.sdk != nil {
		return refuse(CanonicalizationError,
			"use names that are not integers and have no characters from U+E000 up, and write numbers from 1e21 "+
				"up and 1e-7 down as strings",
			"the claim's metadata has two canonical forms, so verifiers that use the reference SDK would not accept "+
				"the signature")
	}
	return nil
}
