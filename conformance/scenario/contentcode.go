package scenario

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base32"
	"encoding/json"
)

// contentCodeStep makes and signs an Image-Code of this case and name: ${c1} is the body of POST
// /assertions/{id}/content-code, ${c1.value} the code, ${c1.near} one that differs in 8 bits, ${c1.far} one
// that differs in 128, ${c1.video} a Video-Code with the same bits.
type contentCodeStep struct {
	signedStep

	Artifact  string `json:"artifact"`  // the file's hash
	Timestamp string `json:"timestamp"` // "": now, with milliseconds
}

// makeContentCode makes and signs a content code, under the name "as".
func makeContentCode(_ context.Context, p *play, s *contentCodeStep) error {
	who, err := p.issuer(cmp.Or(s.Issuer, "i1"))
	if err != nil {
		return err
	}
	code := func(kind, flipped byte, every int) string {
		body := sha256.Sum256([]byte(p.unique + " " + s.As))
		for i := 0; i < len(body); i += every {
			body[i] ^= flipped
		}
		return "ISCC:" + base32.StdEncoding.WithPadding(base32.NoPadding).EncodeToString(append([]byte{kind, 7},
			body[:]...))
	}
	const image, video = 0x21, 0x23
	d, err := p.buildDocument(&s.signedStep, members{{"version", json.RawMessage("1")}}.text("artifactHash",
		s.Artifact).
		text("algorithm", "io.iscc.v0").text("value", code(image, 0, 1)).
		text("issuerId", who.id).text("timestamp", p.timestamp(s.Timestamp)))
	if err != nil {
		return err
	}
	return p.make(s.As, d.object("code_", map[string]string{
		"value": code(image, 0, 1), "near": code(image, 1, 4), "far": code(image, 15, 1), "video": code(video, 0, 1),
	}))
}
