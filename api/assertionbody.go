package api

import (
	"encoding/hex"
	"errors"
	"fmt"

	"mirnode/assertions"
	"mirnode/internal/strictjson"
)

const (
	// maxHashes is the number of files in one request to POST /assertions/lookup.
	maxHashes = assertions.MaxBatch
	// maxLookupBody bounds such a request, in bytes. It is many times what a request needs, so that
	// too many hashes get an error that says so.
	maxLookupBody = 128 << 10
	// maxAssertionBody bounds a signed request, in bytes: a payload of 8 KiB as a string with each
	// byte escaped, and all metadata likewise.
	maxAssertionBody = 96 << 10
	maxTags          = 10
)

var (
	// lookupLimits allow few more than maxHashes values: a value takes fifty times its bytes while
	// it is parsed.
	lookupLimits = strictjson.Limits{Depth: 3, Values: maxHashes + 8}
	// assertionLimits are enough for two payloads with fewer than 16 members each, the metadata and
	// its tags.
	assertionLimits = strictjson.Limits{Depth: 4, Values: 96}
)

const (
	lookupHint     = `send {"hashes":["<64 hex digits>",…]}, at most 100`
	submissionHint = `send {"payload":{…},"signature":"…"}; /docs has an example`
	revocationHint = `send {"payload":{"version":1,"action":"REVOKE",…},"signature":"…"}; /docs has an example`
	supersedeHint  = `send {"revocation":{"payload":…,"signature":…},"payload":{…},"signature":"…"}; ` +
		`/docs has an example`
)

// parseArtifact parses a file's hash, in upper or lower case.
func parseArtifact(s string) (artifact [32]byte, ok bool) {
	if len(s) != hashDigits {
		return artifact, false
	}
	_, err := hex.Decode(artifact[:], []byte(s))
	return artifact, err == nil
}

// decodeLookup parses a body with hashes alone. Hashes that are repeated stay so.
func decodeLookup(document []byte) ([][32]byte, error) {
	var hashes [][32]byte
	err := readShape(document, lookupLimits, lookupHint,
		shape{{name: "hashes", required: true, take: takeHashes(&hashes)}})
	if errors.Is(err, strictjson.ErrTooMany) {
		return nil, tooManyHashes()
	}
	return hashes, err
}

func takeHashes(to *[][32]byte) func(strictjson.Value, string) error {
	return func(v strictjson.Value, where string) error {
		if err := needs(v, strictjson.Array, where); err != nil {
			return err
		}
		switch n := v.Len(); {
		case n == 0:
			return badRequest(lookupHint, "hashes is empty")
		case n > maxHashes:
			return tooManyHashes()
		}
		*to = make([][32]byte, v.Len())
		for i := range *to {
			var ok bool
			if (*to)[i], ok = parseArtifact(v.Element(i).Text()); !ok {
				return badRequest("a hash is the SHA-256 of a file's bytes, 64 hex digits",
					"hashes[%d] is not a SHA-256 in hex", i)
			}
		}
		return nil
	}
}

func tooManyHashes() error {
	return badRequest(fmt.Sprintf("send at most %d hashes at a time, and the rest with further requests", maxHashes),
		"there are more than %d hashes", maxHashes)
}

// signedShape is a signed payload.
func signedShape(s *assertions.Signed) shape {
	return shape{
		{name: "payload", required: true, take: takePayload(s)},
		{name: "signature", required: true, take: takeText(&s.Signature)},
		{name: "keyFingerprint", take: takeText(&s.KeyFingerprint)},
		{name: "algorithm", take: takeText(&s.Algorithm)},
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
			return badRequest("send the payload as an object, or the text that was signed as a string",
				"%s is %s, must be an object or a string", where, v.Kind())
		}
		s.Payload, s.PayloadIsText = []byte(v.Text()), true
		return needs(v, strictjson.String, where)
	}
}

// submissionShape is a signed payload with its unsigned metadata.
func submissionShape(s *assertions.Submission) shape {
	return append(signedShape(&s.Signed), shape{
		{name: "displayName", take: takeText(&s.Metadata.DisplayName)},
		{name: "originalFilename", take: takeText(&s.Metadata.OriginalFilename)},
		{name: "artifactMimeType", take: takeText(&s.Metadata.ArtifactMimeType)},
		{name: "artifactByteSize", take: takeSize(&s.Metadata.ArtifactByteSize)},
		{name: "note", take: takeText(&s.Note)},
		{name: "tags", take: takeTexts(&s.Metadata.Tags, maxTags)},
		{name: "context", take: takeText(&s.Metadata.Context)},
	}...)
}

// decodeSubmission parses the body of POST /assertions.
func decodeSubmission(document []byte) (s assertions.Submission, err error) {
	err = readShape(document, assertionLimits, submissionHint, submissionShape(&s))
	return s, err
}

// decodeRevocation parses the body of POST /assertions/{id}/revoke.
func decodeRevocation(document []byte) (s assertions.Signed, err error) {
	err = readShape(document, assertionLimits, revocationHint, signedShape(&s))
	return s, err
}

// decodeSupersession parses the body of POST /assertions/{id}/supersede.
func decodeSupersession(document []byte) (revocation assertions.Signed, successor assertions.Submission, err error) {
	takeRevocation := func(v strictjson.Value, where string) error {
		if err := needs(v, strictjson.Object, where); err != nil {
			return err
		}
		return signedShape(&revocation).read(v, where, supersedeHint)
	}
	err = readShape(document, assertionLimits, supersedeHint,
		append(submissionShape(&successor), slot{name: "revocation", required: true, take: takeRevocation}))
	return revocation, successor, err
}
