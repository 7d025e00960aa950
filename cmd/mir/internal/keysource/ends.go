package keysource

import (
	"cmp"
	"errors"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"
	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/recent"
	"mirnode/internal/reading/keyend"
	"mirnode/protocol"
)

// This file asks a node whether keys have ended, which a domain's own listing need not show.

const (
	// maxAskedDomains bounds the answers that one command remembers.
	maxAskedDomains = 4096
	// askFor bounds each request and its repeats, because a verdict does not need the answer.
	askFor = 15 * time.Second
	// answerLifetime is how long an answer or a node's silence counts, since a stream of claims may never end.
	answerLifetime = 5 * time.Minute
)

// NotAsked is the note on a valid signature if no node has been asked about its key.
const NotAsked = "no node was asked whether the key has been revoked or stolen; name one with --" + cli.FlagNode

// Ends tells what one node knows about the keys of claims. It sends only their domains, and each of them once in
// five minutes. It is safe for concurrent use.
type Ends struct {
	// Node is the node that is asked.
	Node *cli.Client

	cmd     *cobra.Command
	mu      sync.Mutex
	answers recent.Unlocked[string, *keysAnswer] // guarded by mu; by domain
	silence *keysAnswer                          // guarded by mu; the last request that got no answer, or nil
}

type keysAnswer struct {
	asked  time.Time
	report *client.KeyReport
	err    error
	warned sync.Once
}

func (a *keysAnswer) isFresh() bool { return a != nil && time.Since(a.asked) < answerLifetime }

// NewEnds returns the Ends of a node. It sends nothing.
func NewEnds(cmd *cobra.Command, node *cli.Client) *Ends {
	answers, _ := simplelru.NewLRU[string, *keysAnswer](maxAskedDomains, nil) // it fails only without a size
	return &Ends{Node: node, cmd: cmd, answers: answers}
}

// NamedEnds returns the Ends of the node that the user has named. It returns nil if there is none, if --keys
// keeps the command offline, or, with a warning, if that node cannot be found. The error is a wrong setting.
func NamedEnds(cmd *cobra.Command) (*Ends, error) {
	if cli.Flag(cmd, "keys") != "" {
		if cmd.Flags().Changed(cli.FlagNode) {
			cli.Note(cmd, "warning: the node is not asked, because --keys keeps this command offline")
		}
		return nil, nil
	}
	if !cli.NamesNode(cmd) {
		return nil, nil
	}
	node, err := cli.NewReader(cmd)
	if exit, ok := errors.AsType[*cli.Exit](err); ok && exit.Code == cli.ExitUnreachable {
		cli.Note(cmd, "warning: %s", Unsaid(err))
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	node.HTTP.Timeout = min(node.HTTP.Timeout, askFor)
	if !cmd.Flags().Changed(cli.FlagRetryFor) {
		node.Patience = min(node.Patience, askFor)
	}
	return NewEnds(cmd, node), nil
}

// Unsaid returns the warning for an error of [Ends.Of].
func Unsaid(err error) string {
	return "the node has not said whether the key was revoked or reported as stolen: " + cli.FaultOf(err).Message
}

// Of returns the present state of a claim's key, or nil if the node does not know that key. The error is that of
// the request.
func (e *Ends) Of(claim *protocol.Claim) (*client.ClaimKey, error) {
	answer := e.ask(claim.Host())
	if answer.err != nil {
		return nil, answer.err
	}
	return keyNow(answer.report, claim.KeyFingerprint), nil
}

// OrWarn is Of for a command that goes on without the node. It warns once about each failed request, and then
// returns nil.
func (e *Ends) OrWarn(claim *protocol.Claim) *client.ClaimKey {
	answer := e.ask(claim.Host())
	if answer.err == nil {
		return keyNow(answer.report, claim.KeyFingerprint)
	}
	if e.cmd.Context().Err() == nil {
		answer.warned.Do(func() { cli.Note(e.cmd, "warning: %s", Unsaid(answer.err)) })
	}
	return nil
}

// HasAnswered reports whether Of has its answer about a claim's domain already.
func (e *Ends) HasAnswered(claim *protocol.Claim) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	answer, _ := e.answers.Get(claim.Host())
	return answer.isFresh() && answer.err == nil
}

// ask returns the node's answer about a domain. A silent node is not waited for again at each further domain.
func (e *Ends) ask(domain string) *keysAnswer {
	e.mu.Lock()
	defer e.mu.Unlock()
	answer, _ := e.answers.Get(domain)
	switch {
	case answer.isFresh():
		return answer
	case e.silence.isFresh():
		return e.silence
	}
	report, _, err := cli.Get[client.KeyReport](e.Node, "/domains/"+url.PathEscape(domain)+"/keys")
	answer = &keysAnswer{asked: time.Now(), report: report, err: err}
	if cli.IsNoAnswer(err) {
		e.silence = answer
	}
	e.answers.Add(domain, answer)
	return answer
}

// Disowned returns the state of a key if it is revoked or stolen, and otherwise nil. It is for judging a claim
// by a receipt, so it leaves out the expiry: only a node's record of the claim says from when that counts.
func Disowned(key *client.ClaimKey) *client.ClaimKey {
	if !keyend.OfClaim(key).Disowned() {
		return nil
	}
	disowned := *key
	disowned.ExpiredAt = time.Time{}
	return &disowned
}

// keyNow returns the state of a key in a node's report on its domain, or nil if the report lacks that key.
func keyNow(report *client.KeyReport, fingerprint string) *client.ClaimKey {
	var key client.ClaimKey
	for _, published := range report.Keys {
		if published.Fingerprint != fingerprint {
			continue
		}
		key.Status = client.KeyPublished
		if keyend.Published(protocol.DomainKey{Expires: published.Expires}).At(time.Now()) != "" {
			key.ExpiredAt = published.Expires
		}
	}
	if i := slices.IndexFunc(report.KeyFacts, func(f client.KeyFacts) bool { return f.Fingerprint == fingerprint }); i >= 0 {
		facts := report.KeyFacts[i]
		if theft, stolen := facts.Theft(""); stolen {
			key.CompromisedSince = theft.Since
		}
		if !facts.RevokedAt.IsZero() {
			key.Status, key.Since = client.KeyRevoked, facts.RevokedAt
		}
	}
	if key == (client.ClaimKey{}) {
		return nil
	}
	key.Status = cmp.Or(key.Status, client.KeyWithdrawn)
	return &key
}
