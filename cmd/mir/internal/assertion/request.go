package assertion

import (
	"encoding/hex"
	"encoding/json"
	"time"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/protocol"
)

// This file builds and signs the body of a request that makes an assertion.

// signedPart is a signed statement in a request.
type signedPart struct {
	Payload        json.RawMessage `json:"payload"`
	Signature      string          `json:"signature"`
	KeyFingerprint string          `json:"keyFingerprint"`
}

// metadataPart is the unsigned metadata of a request. Empty members are absent.
type metadataPart struct {
	client.Metadata
	Note          string `json:"note,omitzero"`
	NoContentCode bool   `json:"noContentCode,omitzero"`
}

// check validates the metadata, with errors that name the flags.
func (m *metadataPart) check() error {
	public := protocol.AssertionMetadata{DisplayName: m.DisplayName, OriginalFilename: m.OriginalFilename,
		ArtifactMimeType: m.ArtifactMimeType,
		ArtifactByteSize: m.ArtifactByteSize, Context: m.Context, Tags: m.Tags}
	if err := public.Check(); err != nil {
		return cli.WithoutCode(err)
	}
	return nil
}

// assertionRequest is the body of POST /assertions.
type assertionRequest struct {
	*signedPart
	metadataPart
}

// sign signs a payload in its canonical form.
func (signer *assertionSigner) sign(payload []byte) (*signedPart, error) {
	signature, err := signer.key.Sign(payload)
	return &signedPart{payload, signature, signer.fingerprint}, err
}

func timestampNow() string { return time.Now().UTC().Format(cli.AnswerTime) }

// draft returns the payload of an assertion about an artifact.
func (signer *assertionSigner) draft(kind protocol.AssertionType, a *artifact) (*protocol.AssertionPayload, error) {
	p := &protocol.AssertionPayload{
		Type: kind, IssuerID: signer.id.IssuerID, Timestamp: timestampNow(), Scope: signer.flags.scope,
		Disputes: signer.flags.disputes, MimeType: signer.flags.mime,
	}
	if _, err := hex.Decode(p.Artifact[:], []byte(a.hash)); err != nil {
		return nil, err
	}
	if !signer.flags.unsignedContext {
		p.Context = signer.flags.context
	}
	if !a.remote {
		p.ByteSize = &a.size
		if p.MimeType == "" {
			p.MimeType = a.mime
		}
	}
	return p, nil
}

// metadata returns the metadata of an assertion about an artifact.
func (signer *assertionSigner) metadata(a *artifact) metadataPart {
	m := metadataPart{Note: signer.flags.note}
	m.DisplayName, m.Tags = signer.flags.displayName, signer.flags.tags
	if signer.flags.unsignedContext {
		m.Context = signer.flags.context
	}
	m.OriginalFilename = a.name()
	return m
}

// request signs a payload and adds its metadata. Invalid values are misuse, since nothing was sent
// yet.
func (signer *assertionSigner) request(
	p *protocol.AssertionPayload, m metadataPart,
) (*assertionRequest, *protocol.AssertionPayload, error) {
	checked, err := checkRequest(p, m)
	if err != nil {
		return nil, nil, err
	}
	if err := signer.protectName(&m); err != nil {
		return nil, nil, err
	}
	signed, err := signer.sign(p.Encode())
	return &assertionRequest{signed, m}, checked, err
}

// checkRequest returns a payload as a node will read it, or an error if it or its metadata are invalid.
func checkRequest(p *protocol.AssertionPayload, m metadataPart) (*protocol.AssertionPayload, error) {
	checked, err := protocol.ParsePayload(p.Encode())
	if err != nil {
		return nil, cli.WithoutCode(err)
	}
	return checked, m.check()
}
