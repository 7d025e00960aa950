package scenario

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// recordArgs are the members of "record".
type recordArgs struct {
	// The name by which later steps refer to the record.
	As string `json:"as"`
	// An earlier record whose members, payload, signed text and key are the defaults. Use it to
	// make a record that differs from a valid one in a single respect.
	Like string `json:"like,omitzero"`
	// The name of the key, issuer or peer that signs. Its fingerprint becomes keyFingerprint. A peer's
	// name followed by ".expired" stands for a key that the peer's domain lists as expired.
	With string `json:"with,omitzero"`
	// The name of a different key to sign with. The record still has the fingerprint of "with".
	SignWith string `json:"signWith,omitzero"`
	// Members to set before signing.
	Set map[string]json.RawMessage `json:"set,omitzero"`
	// Members to set in the payload. If a record has a payload, the signature covers only that.
	Payload map[string]json.RawMessage `json:"payload,omitzero"`
	// The text that the signature covers, if that is neither the record nor its payload.
	Signs string `json:"signs,omitzero"`
	// Pairs of old and new text to replace in the payload before signing.
	Rewrite [][2]string `json:"rewrite,omitzero"`
	// How the signature differs from its normal form. See "Encodings of signatures".
	Encoding []string `json:"spelling,omitzero"`
	// Pairs of old and new text to replace in the finished record.
	Replace [][2]string `json:"replace,omitzero"`
}

// recordDraft is what a record passes on to those that are "like" it.
type recordDraft struct {
	with, signs      string
	members, payload members
}

// makeRecord signs a record of any kind, and writes it with sorted members. It validates nothing, so
// an invalid record gets a valid signature too. The result is the record's text. Its parts are record
// (the hash of that text) and each member that is a string, such as sig and payload.
func makeRecord(_ context.Context, p *play, args *recordArgs) error {
	draft, err := p.draftRecord(args)
	if err != nil {
		return fmt.Errorf("%w: %w", errSteps, err)
	}
	signed, err := p.signRecord(draft, args)
	if err != nil {
		return err
	}
	raw, err := signed.write(layoutCanonical)
	if err != nil {
		return err
	}
	if raw, err = replaced(raw, args.Replace); err != nil {
		return err
	}
	parts := map[string]string{}
	for _, m := range signed {
		var value string
		if json.Unmarshal(m.value, &value) == nil {
			parts[m.name] = value
		}
	}
	parts["record"] = hashOf(string(raw))
	return p.make(args.As, &object{text: string(raw), parts: parts, held: draft})
}

// draftRecord applies a step's members to the record that it is like.
func (p *play) draftRecord(args *recordArgs) (recordDraft, error) {
	var like recordDraft
	var found bool
	if o, ok := p.vars[args.Like].(*object); ok {
		like, found = o.held.(recordDraft)
	}
	if args.Like != "" && !found {
		return recordDraft{}, fmt.Errorf("there is no record called %q", args.Like)
	}
	return recordDraft{
		with:    cmp.Or(args.With, like.with),
		signs:   cmp.Or(args.Signs, like.signs),
		members: like.members.changed(args.Set, nil),
		payload: like.payload.changed(args.Payload, nil),
	}, nil
}

// signRecord returns the draft's members with keyFingerprint, sig and any payload.
func (p *play) signRecord(draft recordDraft, args *recordArgs) (members, error) {
	record := slices.Clone(draft.members)
	if !slices.ContainsFunc(record, func(m member) bool { return m.name == "keyFingerprint" }) {
		record = record.text("keyFingerprint", hashOf(string(p.anyKey(draft.with).raw())))
	}
	message, err := record.write(layoutCanonical)
	if err != nil {
		return nil, err
	}
	if len(draft.payload) > 0 {
		if message, err = draft.payload.write(layoutCanonical); err != nil {
			return nil, err
		}
		if message, err = replaced(message, args.Rewrite); err != nil {
			return nil, err
		}
		record = record.text("payload", string(message))
	}
	if draft.signs != "" {
		message = []byte(draft.signs)
	}
	key := p.anyKey(cmp.Or(args.SignWith, draft.with))
	signature, err := key.sign(message)
	if err != nil {
		return nil, err
	}
	normalForm := []string{"base64url-unpadded"}
	if key.algorithm == algorithmES256 {
		normalForm = append(normalForm, "low-s")
	}
	sig, err := encodeSignature(signature, slices.Concat(normalForm, args.Encoding))
	return record.text("sig", sig), err
}

// anyKey returns the key of the key pair, issuer or peer with this name, or else the case's domain
// key with this name.
func (p *play) anyKey(name string) *keypair {
	if key, err := p.keypair(name); err == nil {
		return key
	}
	if owner, expired := strings.CutSuffix(name, ".expired"); expired {
		if played, err := p.peerOf(owner); err == nil {
			return &keypair{algorithm: algorithmEd25519, private: played.ExpiredKey()}
		}
	}
	return &keypair{algorithm: algorithmEd25519, private: p.signingKey(name)}
}
