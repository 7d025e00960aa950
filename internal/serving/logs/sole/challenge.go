package sole

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"encoding/json"
	"errors"
	"time"

	"mirnode/internal/base/lazyregexp"
)

// prefix begins the signed text. It is neither JSON nor the name of a log, so the signature cannot
// pass for that of a record or a note.
const prefix = "mirnode process challenge v1\n"

// challengePath is followed by the nonce.
const challengePath = "/node/challenge?nonce="

// token matches nonces and the IDs of processes.
var token = lazyregexp.New(`^[A-Za-z0-9_-]{16,64}$`)

// ErrNonce is returned for a malformed challenge.
var ErrNonce = errors.New("the nonce must consist of 16 to 64 letters, digits, hyphens or underscores")

// Answer is a process's answer to a challenge.
type Answer struct {
	Process   string `json:"process"`   // its random ID
	Signature []byte `json:"signature"` // by the node's key
	Report    string `json:"report"`    // its state and its log, signed separately
}

func signedText(first, nonce, last string) []byte { return []byte(first + nonce + "\n" + last + "\n") }

// Answer signs a challenge. A waiting copy does so too, because that is how it recognises itself.
// challenger is the report of the sender, and is ignored unless it is valid and fresh.
// The error is ErrNonce, or that of [Guard.Held] at a copy for inspection.
func (g *Guard) Answer(nonce, challenger string) (Answer, error) {
	if g.o.Inspect {
		return Answer{}, g.Held()
	}
	if !token.MatchString(nonce) {
		return Answer{}, ErrNonce
	}
	if r, valid := g.openReport(inChallenge, nonce, challenger); valid && r.Process != g.id && g.isFresh(nonce, r.Time) {
		g.hear(inChallenge, r)
	}
	return Answer{
		Process:   g.id,
		Signature: ed25519.Sign(g.o.Key, signedText(prefix, nonce, g.id)),
		Report:    g.signReport(inAnswer, nonce),
	}, nil
}

// responder says who has answered at the public address.
type responder int

const (
	nobody responder = iota // or somebody without the node's key, such as a cache
	itself
	anotherIdle // a process that is asking or waiting
	anotherActive
)

// challenge fetches the URL of a challenge, and returns the answer if the key has signed it for the nonce.
func challenge(ctx context.Context, fetch Fetch, url, nonce string, key ed25519.PublicKey) (Answer, error) {
	body, err := fetch(ctx, url)
	if err != nil {
		return Answer{}, err
	}
	var answer Answer
	isWellFormed := json.Unmarshal(body, &answer) == nil && token.MatchString(answer.Process)
	if !isWellFormed || !ed25519.Verify(key, signedText(prefix, nonce, answer.Process), answer.Signature) {
		return Answer{}, errNoSignature
	}
	return answer, nil
}

// ask sends one fresh challenge to the public address.
func (g *Guard) ask(ctx context.Context) responder {
	nonce := rand.Text()
	url := g.o.Address + challengePath + nonce + "&report=" + g.signReport(inChallenge, nonce)
	answer, err := challenge(ctx, g.o.Fetch, url, nonce, g.publicKey())
	if err != nil {
		g.noteReach(err)
		return nobody
	}
	if answer.Process == g.id {
		g.noteReach(nil)
		return itself
	}
	g.noteReach(errAnotherProcess)
	r, valid := g.openReport(inAnswer, nonce, answer.Report)
	if !valid || r.Process != answer.Process {
		r = report{State: stateActive} // without a valid report, assume the worst
	}
	g.hear(inAnswer, r)
	if r.active() {
		return anotherActive
	}
	return anotherIdle
}

// askWithin is ask with a time limit.
func (g *Guard) askWithin(ctx context.Context, limit time.Duration) responder {
	ctx, cancel := context.WithTimeout(ctx, limit)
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

// seekActive asks many times, and stops early only for another active process. It returns the last
// process that has answered, or nobody if none has.
func (g *Guard) seekActive(ctx context.Context) (last responder) {
	ctx, cancel := context.WithTimeout(ctx, thoroughTimeout)
	defer cancel()
	for round := 0; round < seekRounds && last != anotherActive && ctx.Err() == nil; round++ {
		if who := g.ask(ctx); who != nobody {
			last = who
		}
	}
	return last
}
