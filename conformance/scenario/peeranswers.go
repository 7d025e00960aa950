package scenario

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"

	"mirnode/conformance/peer"
	"mirnode/protocol"
)

// documentParts returns what a case needs to write a peer's descriptors, checkpoints and proofs.
func (p *play) documentParts(played *peer.Peer) map[string]string {
	root, leaf := played.Hashes()
	parts := map[string]string{
		"network":  string(played.Network()),
		"sequence": fmt.Sprint(played.Sequence()),
		"pub":      protocol.EncodePublicKey(played.LogKey().Public),
		"root":     base64.StdEncoding.EncodeToString(root[:]),
		"rootHex":  hex.EncodeToString(root[:]),
		"leafHex":  hex.EncodeToString(leaf[:]),
	}
	if p.world.names() != nil {
		parts["url"] = fmt.Sprintf("https://%s:%d", played.Domain(), p.world.names().HTTPS().Port())
	}
	return parts
}

// fixedAnswer serves the text of a JSON string, or any other JSON value as one line.
func fixedAnswer(value json.RawMessage) http.HandlerFunc {
	var body string
	if json.Unmarshal(value, &body) != nil {
		body = string(value) + "\n"
	}
	return func(w http.ResponseWriter, _ *http.Request) {
		if json.Valid([]byte(body)) {
			w.Header().Set("Content-Type", "application/json")
		}
		_, _ = w.Write([]byte(body)) // the node may have gone
	}
}
