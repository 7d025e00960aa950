package assertionapi

import (
	"errors"
	"fmt"

	"mirnode/api/internal/wire"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/serving/services/assertions"
)

const (
	// MaxHashes is the number of files in one request to POST /assertions/lookup.
	MaxHashes = assertions.MaxBatch
	// MaxLookupBody bounds such a request, in bytes. It is many times what a request needs, so that
	// too many hashes get an error that says so.
	MaxLookupBody = 128 << 10
	// maxAssertionBody bounds a signed request, in bytes: a payload of 8 KiB as a string with each
	// byte escaped, and all metadata likewise.
	maxAssertionBody = 96 << 10
	maxTags          = 10
)

var (
	// lookupLimits allow few more than MaxHashes values: a value takes fifty times its bytes while
	// it is parsed.
	lookupLimits = strictjson.Limits{Depth: 3, Values: MaxHashes + 8}
	// AssertionLimits are enough for two payloads with fewer than 16 members each, the metadata and
	// its tags.
	AssertionLimits = strictjson.Limits{Depth: 4, Values: 96}
)

const (
	lookupHint     = `send {"hashes":["<64 hex digits>",…]}, at most 100`
	submissionHint = `send {"payload":{…},"signature":"…"}; /docs has an example`
	revocationHint = `send {"payload":{"version":1,"action":"REVOKE",…},"signature":"…"}; /docs has an example`
	supersedeHint  = `send {"revocation":{"payload":…,"signature":…},"payload":{…},"signature":"…"}; ` +
		`/docs has an example`
)

// DecodeLookup parses a body with hashes alone. Hashes that are repeated stay so.
func DecodeLookup(document []byte) ([][32]byte, error) {
	var hashes [][32]byte
	err := wire.ReadShape(document, lookupLimits, lookupHint,
		wire.Shape{{Name: "hashes", Required: true, Take: takeHashes(&hashes)}})
	if errors.Is(err, strictjson.ErrTooMany) {
		return nil, tooManyHashes()
	}
	return hashes, err
}

func takeHashes(to *[][32]byte) func(strictjson.Value, string) error {
	return func(v strictjson.Value, where string) error {
		if err := wire.Needs(v, strictjson.Array, where); err != nil {
			return err
		}
		switch n := v.Len(); {
		case n == 0:
			return wire.BadRequest(lookupHint, "hashes is empty")
		case n > MaxHashes:
			return tooManyHashes()
		}
		*to = make([][32]byte, v.Len())
		for i := range *to {
			var ok bool
			if (*to)[i], ok = wire.ParseArtifact(v.Element(i).Text()); !ok {
				return wire.BadRequest("a hash is the SHA-256 of a file's bytes, 64 hex digits",
					"hashes[%d] is not a SHA-256 in hex", i)
			}
		}
		return nil
	}
}

func tooManyHashes() error {
	return wire.BadRequest(fmt.Sprintf("send at most %d hashes at a time, and the rest in further requests",
		MaxHashes),
		"there are more than %d hashes", MaxHashes)
}

// signedShape is a signed payload.
func signedShape(s *assertions.Signed) wire.Shape {
	return wire.Shape{
		{Name: "payload", Required: true, Take: takePayload(s)},
		{Name: "signature", Required: true, Take: wire.TakeText(&s.Signature)},
		{Name: "keyFingerprint", Take: wire.TakeText(&s.KeyFingerprint)},
		{Name: "algorithm", Take: wire.TakeText(&s.Algorithm)},
	}
}

// takePayload keeps a payload byte for byte: its signature is over the bytes.
func takePayload(s *assertions.Signed) func(strictjson.Value, string) error {
	return func(v strictjson.Value, where string) error {
		switch {
		case v.Kind() == strictjson.Object:
			s.Payload = []byte(v.Literal())
			return nil
		case v.Kind() != strictjson.String:
			return wire.BadRequest("send the payload as an object, or the text that was signed as a string",
				"%s is %s, but must be an object or a string", where, v.Kind())
		}
		s.Payload, s.PayloadIsText = []byte(v.Text()), true
		return wire.Needs(v, strictjson.String, where)
	}
}

// submissionShape is a signed payload with its unsigned metadata.
func submissionShape(s *assertions.Submission) wire.Shape {
	return append(signedShape(&s.Signed), wire.Shape{
		{Name: "displayName", Take: wire.TakeText(&s.Metadata.DisplayName)},
		{Name: "originalFilename", Take: wire.TakeText(&s.Metadata.OriginalFilename)},
		{Name: "artifactMimeType", Take: wire.TakeText(&s.Metadata.ArtifactMimeType)},
		{Name: "artifactByteSize", Take: wire.TakeSize(&s.Metadata.ArtifactByteSize)},
		{Name: "note", Take: wire.TakeText(&s.Note)},
		{Name: "noContentCode", Take: wire.TakeBool(&s.NoContentCode)},
		{Name: "tags", Take: wire.TakeTexts(&s.Metadata.Tags, maxTags)},
		{Name: "context", Take: wire.TakeText(&s.Metadata.Context)},
	}...)
}

// DecodeSubmission parses the body of POST /assertions.
func DecodeSubmission(document []byte) (s assertions.Submission, err error) {
	err = wire.ReadShape(document, AssertionLimits, submissionHint, submissionShape(&s))
	return s, err
}

// decodeRevocation parses the body of POST /assertions/{id}/revoke.
func decodeRevocation(document []byte) (s assertions.Signed, err error) {
	err = wire.ReadShape(document, AssertionLimits, revocationHint, signedShape(&s))
	return s, err
}

// decodeSupersession parses the body of POST /assertions/{id}/supersede.
func decodeSupersession(document []byte) (revocation assertions.Signed, successor assertions.Submission, err error) {
	takeRevocation := func(v strictjson.Value, where string) error {
		if err := wire.Needs(v, strictjson.Object, where); err != nil {
			return err
		}
		return signedShape(&revocation).Read(v, where, supersedeHint)
	}
	err = wire.ReadShape(document, AssertionLimits, supersedeHint,
		append(submissionShape(&successor), wire.Slot{Name: "revocation", Required: true, Take: takeRevocation}))
	return revocation, successor, err
}
