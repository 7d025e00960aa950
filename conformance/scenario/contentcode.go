package scenario

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base32"
	"encoding/json"
	"strconv"
	"strings"
)

// contentCodeStep makes and signs an Image-Code of this case and name: ${c1} is the body of POST
// /assertions/{id}/content-code, ${c1.value} the code, ${c1.near} one that differs in 8 bits, ${c1.far} one
// that differs in 128, ${c1.video} a Video-Code with the same bits. With "list", it signs further codes instead:
// ${c1.value} and ${c1.near} belong to the first of them, and ${c1.list} is a JSON list of a near code for each.
type contentCodeStep struct {
	signedStep

	// The file's hash.
	Artifact string `json:"artifact"`
	// The signed time. The default is the current time, with milliseconds.
	Timestamp string `json:"timestamp"`
	// Either "crops" or "frames", to sign a list of further codes instead of a value.
	List string `json:"list"`
	// The number of further codes in the list.
	Count int `json:"count"`
}

// makeContentCode creates and signs a content code.
func makeContentCode(_ context.Context, p *play, s *contentCodeStep) error {
	who, err := p.issuer(cmp.Or(s.Issuer, "i1"))
	if err != nil {
		return err
	}
	code := func(n int, kind, flipped byte, every int) string {
		body := sha256.Sum256([]byte(p.unique + " " + s.As + strings.Repeat(" ", n)))
		for i := 0; i < len(body); i += every {
			body[i] ^= flipped
		}
		return "ISCC:" + base32.StdEncoding.WithPadding(base32.NoPadding).EncodeToString(append([]byte{kind, 7},
			body[:]...))
	}
	const image, video = 0x21, 0x23
	list := func(flipped byte) string {
		var quoted []string
		for n := range s.Count {
			quoted = append(quoted, strconv.Quote(code(n, image, flipped, 4)))
		}
		return "[" + strings.Join(quoted, ",") + "]"
	}
	payload := members{{"version", json.RawMessage("1")}}.text("artifactHash", s.Artifact).
		text("algorithm", "io.iscc.v0")
	if s.List == "" {
		payload = payload.text("value", code(0, image, 0, 1))
	} else {
		payload = append(payload, member{s.List, json.RawMessage(list(0))})
	}
	payload = payload.text("issuerId", who.id).text("timestamp", p.timestamp(s.Timestamp))
	d, err := p.buildDocument(&s.signedStep, payload)
	if err != nil {
		return err
	}
	return p.make(s.As, d.object("code_", map[string]string{
		"value": code(0, image, 0, 1), "near": code(0, image, 1, 4), "far": code(0, image, 15, 1),
		"video": code(0, video, 0, 1), "list": list(1),
	}))
}
