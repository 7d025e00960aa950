package sole

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"encoding/json"
	"errors"

	"mirnode/internal/base/lazyregexp"
)

// prefix begins the signed text. It is neither JSON nor the name of a log, so the signature cannot
// pass for that of a record or a note.
const prefix = "mirnode process challenge v1\n"

// token matches nonces and the IDs of processes.
var token = lazyregexp.New(`^[A-Za-z0-9_-]{16,64}$`)

// ErrNonce is returned for a malformed challenge.
var ErrNonce = errors.New("the nonce must consist of 16 to 64 letters, digits, hyphens or underscores")

// Answer is a process's answer to a challenge.
type Answer struct {
	Process   string `json:"process"`   // its random ID
	Signature []byte `json:"signature"` // by the node's key
}

func signedText(nonce, process string) []byte { return []byte(prefix + nonce + "\n" + process + "\n") }

// Answer signs a challenge. A waiting copy does so too, because that is how it recognises itself.
// The error is ErrNonce, or that of [Guard.Held] at a copy for inspection.
func (g *Guard) Answer(nonce string) (Answer, error) {
	if g.o.Inspect {
		return Answer{}, g.Held()
	}
	if !token.MatchString(nonce) {
		return Answer{}, ErrNonce
	}
	return Answer{Process: g.id, Signature: ed25519.Sign(g.o.Key, signedText(nonce, g.id))}, nil
}

// responder says who has answered at the public address.
type responder int

const (
	nobody responder = iota // or somebody without the node's key, such as a cache
	itself
	another
)

// ask sends one fresh challenge to the public address.
func (g *Guard) ask(ctx context.Context) responder {
	nonce := rand.Text()
	body, err := g.o.Fetch(ctx, g.o.Address+"/node/challenge?nonce="+nonce)
	var answer Answer
	if err != nil || json.Unmarshal(body, &answer) != nil || !token.MatchString(answer.Process) {
		return nobody
	}
	if !ed25519.Verify(g.o.Key.Public().(ed25519.PublicKey), signedText(nonce, answer.Process), answer.Signature) {
		return nobody
	}
	if answer.Process == g.id {
		return itself
	}
	return another
}

// askBriefly is for an ordinary start, which must not wait long for an address that it cannot reach.
func (g *Guard) askBriefly(ctx context.Context) responder {
	ctx, cancel := context.WithTimeout(ctx, briefTimeout)
	defer cancel()
	return g.ask(ctx)
}

// askThoroughly is for data that is known to be a copy. The process has to answer several times in
// a row, because a load balancer may alternate between it and the original.
func (g *Guard) askThoroughly(ctx context.Context) responder {
	ctx, cancel := context.WithTimeout(ctx, thoroughTimeout)
	defer cancel()
	for range thoroughRounds {
		if who := g.ask(ctx); who != itself {
			return who
		}
	}
	return itself
}
