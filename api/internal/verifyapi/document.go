package verifyapi

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"strings"

	"mirnode/api/internal/assertionapi"
	"mirnode/api/internal/wire"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/base/textfile"
	"mirnode/internal/serving/rules/verdict"
	"mirnode/internal/serving/services/assertions"
	"mirnode/protocol"
	"mirnode/translog"
)

// parseDocument finds out what kind of document a body is, and parses it. A malformed document gets
// a verdict too, so that is no error.
func (a *API) parseDocument(ctx context.Context, body []byte) (verdict.Document, error) {
	if holdsReceipt(body) {
		receipt := translog.ReceiptText(textfile.Decode(body))
		if len(receipt) > translog.MaxReceiptBytes {
			return verdict.Document{}, wire.TooLarge(translog.MaxReceiptBytes)
		}
		return verdict.Document{Receipt: receipt}, nil
	}
	if record, ok := provenRecord(body); ok {
		body = record
	}
	if len(body) > wire.MaxClaimBody {
		return verdict.Document{}, wire.TooLarge(wire.MaxClaimBody)
	}
	claim, err := a.Parser.Parse(ctx, body)
	notAClaim, ok := errors.AsType[*protocol.Error](err)
	if !ok {
		return verdict.Document{Claim: claim}, err
	}
	document, err := parseOther(body, notAClaim)
	if malformed, ok := errors.AsType[*protocol.Error](err); ok {
		return verdict.Document{Malformed: malformed}, nil
	}
	return document, err
}

// parseOther parses a node's statement, or what an issuer signed. For any other body it returns why
// that is not a claim.
func parseOther(body []byte, notAClaim *protocol.Error) (verdict.Document, error) {
	if statement, err := asStatement(body); statement != nil || err != nil {
		return verdict.Document{Statement: statement}, err
	}
	if signed, ok, err := asSigned(body); ok {
		return verdict.Document{Signed: &signed}, err
	}
	if bytes.Contains(body, receiptPrefix) && bytes.Contains(body, []byte(`"claimId"`)) {
		notAClaim = new(*notAClaim)
		notAClaim.Hint = "this is a node's response; send the text of its receipt member, or the claim itself"
	}
	return verdict.Document{}, notAClaim
}

// receiptPrefix is the beginning of every receipt (C2SP tlog-proof).
var receiptPrefix = []byte("c2sp.org/tlog-proof@")

// holdsReceipt reports whether a document is a receipt. An editor may have added a byte order mark
// or white space.
func holdsReceipt(document []byte) bool {
	document = textfile.Decode(document[:min(len(document), 256)])
	return bytes.HasPrefix(bytes.TrimSpace(document), receiptPrefix)
}

// statementKinds are the kinds of nodes' statements, each with a text that only it contains.
// Statements are canonical JSON, so that the text is always written like this.
var statementKinds = []struct {
	parse  func([]byte) (protocol.Statement, error)
	prefix []byte
}{
	{statementParser(protocol.ParseObservation), []byte(`"mirObservation":1`)},
	{statementParser(protocol.ParseErasure), []byte(`"mirErasure":1`)},
	{statementParser(protocol.ParseDescriptor), []byte(`"mirNode":1`)},
	{statementParser(protocol.ParseIssuer), []byte(`"mirIssuer":1`)},
	{statementParser(protocol.ParseMetadataEdit), []byte(`"mirAssertionMetadata":1`)},
}

func statementParser[S protocol.Statement](parse func([]byte) (S, error)) func([]byte) (protocol.Statement, error) {
	return func(document []byte) (protocol.Statement, error) {
		statement, err := parse(document)
		if err != nil {
			return nil, err // a nil pointer would make a Statement that is not nil
		}
		return statement, nil
	}
}

// asStatement parses a node's statement. It returns nil for other documents.
func asStatement(document []byte) (protocol.Statement, error) {
	for _, s := range statementKinds {
		if bytes.Contains(document, s.prefix) {
			return s.parse(document)
		}
	}
	return nil, nil
}

// assertionMember is in the record of every assertion.
const assertionMember = `"mirAssertion":1`

// asSigned parses what an issuer signed: as it is submitted ({"payload","signature",…}), or as a
// record. ok is false for other documents.
func asSigned(document []byte) (in assertions.Signed, ok bool, err error) {
	switch {
	case bytes.Contains(document, []byte(assertionMember)):
		record, err := protocol.ParseAssertion(document)
		if err != nil {
			return in, true, err
		}
		return recorded(record.Signed, record.Signature(), record.KeyFingerprint), true, nil
	case bytes.Contains(document, []byte(`"mirRevocation":1`)):
		record, err := protocol.ParseRevocation(document)
		if err != nil {
			return in, true, err
		}
		return recorded(record.Signed, record.Signature(), record.KeyFingerprint), true, nil
	}
	if !hasPayload(document) {
		return in, false, nil
	}
	submission, err := assertionapi.DecodeSubmission(document)
	return submission.Signed, true, err
}

// provenLimits are enough for an answer of GET /assertions/{id}.
var provenLimits = strictjson.Limits{Depth: 6, Values: 128}

// provenRecord returns the record in an answer of GET /assertions/{id}, the only part of it that
// has a signature to verify.
func provenRecord(document []byte) (record []byte, ok bool) {
	if !bytes.Contains(document, []byte(`"proof"`)) {
		return nil, false // the fast path: claims hardly ever contain this
	}
	root, err := strictjson.Parse(document, provenLimits)
	if err != nil {
		return nil, false
	}
	proof, _ := root.Lookup("proof")
	text, ok := proof.Lookup("record")
	if !ok || text.Kind() != strictjson.String || text.Bad() || !strings.Contains(text.Text(), assertionMember) {
		return nil, false
	}
	return []byte(text.Text()), true
}

// hasPayload reports whether a document has the member "payload", which a submitted assertion has
// and a claim has not.
func hasPayload(document []byte) bool {
	root, err := strictjson.Parse(document, assertionapi.AssertionLimits)
	_, ok := root.Lookup("payload")
	return ok && err == nil
}

// recorded returns the contents of a record as they would be submitted.
func recorded(signed, signature []byte, fingerprint string) assertions.Signed {
	return assertions.Signed{
		Payload: signed, PayloadIsText: true, Signature: base64.StdEncoding.EncodeToString(signature),
		KeyFingerprint: fingerprint,
	}
}
