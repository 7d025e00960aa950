package scenario

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
)

// The types of signature in C2SP signed-note.
const (
	noteSignature   = 0x01
	noteCosignature = 0x04
)

// noteKeyID returns the four bytes with which each signature of a key begins.
func noteKeyID(name string, signatureType byte, key ed25519.PublicKey) []byte {
	sum := sha256.Sum256(slices.Concat([]byte(name), []byte{'\n', signatureType}, key))
	return sum[:4]
}

// signedNoteArgs are the members of "signedNote".
type signedNoteArgs struct {
	// The name by which later steps refer to the note.
	As string `json:"as"`
	// The name of the peer or key that signs.
	With string `json:"with"`
	// The name of a different key to sign with. The signature still has the key ID of "with".
	SignWith string `json:"signWith,omitzero"`
	// The key's name in the signature line, which is usually a log's origin.
	Name string `json:"name"`
	// The lines of the text.
	Lines []string `json:"lines"`
}

// makeSignedNote signs a note, such as a checkpoint or an index head. The result is the whole note,
// and its part signature is the last line.
func makeSignedNote(_ context.Context, p *play, args *signedNoteArgs) error {
	key := p.signingKey(args.With)
	id := noteKeyID(args.Name, noteSignature, publicOf(key))
	if args.SignWith != "" {
		key = p.signingKey(args.SignWith)
	}
	body := strings.Join(args.Lines, "\n") + "\n"
	signature := slices.Concat(id, ed25519.Sign(key, []byte(body)))
	line := fmt.Sprintf("— %s %s\n", args.Name, base64.StdEncoding.EncodeToString(signature))
	return p.make(args.As, &object{text: body + "\n" + line, parts: map[string]string{"signature": line}})
}

// cosignedArgs are the members of "cosigned".
type cosignedArgs struct {
	// The checkpoint that the node was asked to cosign.
	Checkpoint string `json:"checkpoint"`
	// The node's answer.
	Answer string `json:"answer"`
}

// checkCosigned checks that an answer has the first node's cosignature of a checkpoint, as C2SP
// tlog-cosignature defines it.
func checkCosigned(ctx context.Context, p *play, args *cosignedArgs) error {
	const timeBytes = 8
	key, err := p.nodeKey(ctx, p.world.Nodes[0])
	if err != nil {
		return err
	}
	p.exchanges.setRoute("POST /witness/add-checkpoint")
	body, _, _ := strings.Cut(args.Checkpoint, "\n\n")
	for line := range strings.Lines(args.Answer) {
		raw, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(line, "— "+key.Origin+" "))
		signature, ofKey := bytes.CutPrefix(raw, noteKeyID(key.Origin, noteCosignature, key.Public))
		if err != nil || !ofKey || len(signature) < timeBytes {
			continue
		}
		message := fmt.Appendf(nil, "cosignature/v1\ntime %d\n%s\n", binary.BigEndian.Uint64(signature), body)
		if ed25519.Verify(key.Public, message, signature[timeBytes:]) {
			return nil
		}
	}
	return fmt.Errorf("the answer has no valid cosignature by %s: %q", key.Origin, shorten(args.Answer))
}
