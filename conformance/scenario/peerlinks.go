package scenario

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"io"
	"maps"
	"net/http"

	"mirnode/protocol"
)

const (
	linksPath       = "/peers/links"
	maxLinksRequest = 8 << 10
)

// signedJSON returns a JSON text under a name, together with its signature.
func signedJSON(key ed25519.PrivateKey, prefix, name string, members map[string]any) map[string]any {
	text, _ := json.Marshal(members) // they were decoded from JSON
	return map[string]any{name: string(text), "signature": ed25519.Sign(key, append([]byte(prefix), text...))}
}

// linkRequestArgs are the members of "linkRequest".
type linkRequestArgs struct {
	// The name by which later steps refer to the body.
	As string `json:"as"`
	// The name of the peer that signs.
	Of string `json:"of"`
	// The members of the request. By default, "from" is the peer and "time" is now.
	Members map[string]any `json:"members"`
}

// makeLinkRequest makes the body of a peer's request to POST /peers/links.
func makeLinkRequest(_ context.Context, p *play, args *linkRequestArgs) error {
	played, err := p.peerOf(args.Of)
	if err != nil {
		return err
	}
	members := map[string]any{"from": played.Domain(), "time": p.world.Now().UTC()}
	maps.Copy(members, args.Members)
	body, err := json.Marshal(signedJSON(played.Key(), "mir links 1\n", "request", members))
	if err != nil {
		return err
	}
	return p.make(args.As, &object{text: string(body)})
}

// vouchArgs are the members of "vouch".
type vouchArgs struct {
	// The name of the peer that plays the person's node.
	Of string `json:"of"`
	// The name of the peer that the statement names as its home, together with that peer's key.
	Home string `json:"home"`
	// The name of the peer that really signs. The default is "home".
	Signer string `json:"signer,omitzero"`
	// The statement's issuer, domain, events and times, and any other members that should be wrong.
	Members map[string]any `json:"members"`
	// How often the answer has the statement. The default is 1.
	Copies int `json:"copies,omitzero"`
}

// vouch has a peer answer every request for a history with one statement of counts.
func vouch(_ context.Context, p *play, args *vouchArgs) error {
	played, err := p.peerOf(args.Of)
	if err != nil {
		return err
	}
	home, err := p.peerOf(args.Home)
	if err != nil {
		return err
	}
	signer, err := p.peerOf(cmp.Or(args.Signer, args.Home))
	if err != nil {
		return err
	}
	origin, err := protocol.ParseOrigin(home.Origin())
	if err != nil {
		return err
	}
	played.Handle(linksPath, func(w http.ResponseWriter, r *http.Request) {
		var body struct{ Request string }
		var asked struct{ From, Question string }
		err := json.NewDecoder(io.LimitReader(r.Body, maxLinksRequest)).Decode(&body)
		if err != nil || json.Unmarshal([]byte(body.Request), &asked) != nil {
			http.Error(w, "this is not a signed request", http.StatusBadRequest)
			return
		}
		members := map[string]any{
			"home": home.Domain(), "keyFingerprint": protocol.Fingerprint(home.Key().Public().(ed25519.PublicKey)),
			"network": origin.Network, "time": p.world.Now().UTC(),
			"question": asked.Question, "asker": asked.From, "node": played.Domain(), "tag": "1",
		}
		maps.Copy(members, args.Members)
		var counts []any
		for range max(1, args.Copies) {
			counts = append(counts, signedJSON(signer.Key(), "mir counts 1\n", "statement", members))
		}
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(map[string]any{"state": "ok", "counts": counts}) // the node may have gone
	})
	return nil
}
