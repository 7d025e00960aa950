package sole

import (
	"crypto/ed25519"
	"encoding/base64"
	"encoding/json"
	"strings"
	"time"

	"mirnode/translog"
)

// These lines begin the text that a report's signature covers. They differ so that an answer, which
// anybody can get, cannot pass for a challenge.
const (
	inChallenge = "mirnode challenger report v1\n"
	inAnswer    = "mirnode responder report v1\n"
)

// The states that a process reports.
const (
	stateAsking  = "asking"
	stateWaiting = "waiting"
	stateActive  = "active"
)

// report is what a process says about itself in a challenge or an answer.
type report struct {
	Process    string    `json:"process"`
	State      string    `json:"state"`
	Checkpoint string    `json:"checkpoint,omitzero"` // the signed note with the size of its log
	Time       time.Time `json:"time"`
}

// active reports whether the process may be signing. An unknown state counts as active.
func (r report) active() bool { return r.State != stateAsking && r.State != stateWaiting }

// signReport returns this process's report for one challenge. use is inChallenge or inAnswer.
func (g *Guard) signReport(use, nonce string) string {
	r := report{Process: g.id, State: g.state(), Checkpoint: string(g.checkpoint().Note), Time: g.o.Now().UTC()}
	text, _ := json.Marshal(r) // it has only strings and the present time
	payload := base64.RawURLEncoding.EncodeToString(text)
	signature := ed25519.Sign(g.o.Key, signedText(use, nonce, payload))
	return payload + "." + base64.RawURLEncoding.EncodeToString(signature)
}

// openReport returns a report if the node's key has signed it for this use and this nonce.
func (g *Guard) openReport(use, nonce, signed string) (r report, valid bool) {
	payload, encoded, _ := strings.Cut(signed, ".")
	signature, err := base64.RawURLEncoding.DecodeString(encoded)
	if err != nil || !ed25519.Verify(g.publicKey(), signedText(use, nonce, payload), signature) {
		return r, false
	}
	text, err := base64.RawURLEncoding.DecodeString(payload)
	valid = err == nil && json.Unmarshal(text, &r) == nil
	return r, valid
}

func (g *Guard) publicKey() ed25519.PublicKey { return g.o.Key.Public().(ed25519.PublicKey) }

// checkpoint returns the newest checkpoint of this process's log.
func (g *Guard) checkpoint() translog.Checkpoint {
	if g.o.Store == nil {
		return translog.Checkpoint{}
	}
	status, _ := g.o.Store.LogStatus(g.o.Origin)
	return status.Checkpoint
}

// parseCheckpoint returns the zero checkpoint unless the note is about the log that this process would write.
func (g *Guard) parseCheckpoint(note string) translog.Checkpoint {
	key, err := translog.NewVerifier(g.o.Origin, g.publicKey())
	if err != nil {
		return translog.Checkpoint{}
	}
	checkpoint, err := translog.ParseCheckpoint([]byte(note), key)
	if err != nil {
		return translog.Checkpoint{}
	}
	return checkpoint
}
