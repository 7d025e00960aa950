// Package scenario plays the steps of scenario cases against nodes.
//
// A step is a JSON object with one verb ("request", "claim", "publish", …) whose value holds the
// verb's own members, and these members beside it, which every step may have:
//
//	"within": "10s"        repeat the step until it succeeds, with growing pauses, up to this time;
//	                       "forgotten": until nodes have dropped cached keys
//	"each": "nodes"        run the step on every node, in order; "node" in the verb is left out
//	"times": 3             run the step so many times; each must succeed
//	"expect": {…}          what the step's answer must be: see below
//	"save": {"x": "path"}  save a part of the step's answer: "claims.0.claimId", "header:ETag", "status",
//	                       "body" (the raw text), "headers" (the names of all), "cookies" (those that
//	                       it sets, as a header Cookie has them)
//	"limited": true        the step is about a 429: do not wait and repeat
//	"note": "text"         for readers of the case
//
// In every string of a step ${…} is replaced: ${unique} (hex digits of this run and this case),
// ${now}, ${now-1h}, ${now+6m} (RFC 3339 in UTC, seconds), ${nowms} (with milliseconds),
// ${domain:d1} (a domain of this case), ${key:alpha.pub} (or .fingerprint, .txt, .seed; a key of
// this case), ${hash:TEXT} (the SHA-256 of a text, in hex), ${node:2.url} (or .domain, .operator),
// ${unix}, ${repeat:500:x} (a repeated text), ${b64:TEXT}, ${urlencode:TEXT}, saved names, and what
// steps made: ${c1} is the claim's bytes, ${c1.id} a part of it. Templates can be nested:
// ${hash:${c1.sig}}. $${ is a literal ${. A string that is a single ${…} takes the type of its
// value: a saved number stays a number.
//
// "expect" has the members status (a matcher), headers (name to matcher), body (path to matcher;
// "." is the whole body), contains and lacks (a text or a list of texts that the raw body must, or
// must not, contain) and absent (a list of paths). A matcher is a value, which must be equal, or an
// object with the members listed below. A list under "status" means any of its elements.
//
// The value of a template in an expectation is only compared, even if it comes from a node: it is
// never a matcher, nor a part of a regular expression.
//
// Steps are read strictly: [Check] finds unknown verbs and members without running anything.
package scenario

import (
	"context"
	"crypto/rand"
	"crypto/x509"
	"errors"
	"fmt"
	"net/netip"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"

	"mirnode/conformance"
	"mirnode/conformance/cases"
	"mirnode/conformance/peer"
	"mirnode/internal/testnet"
)

// NodeAddress is the address of a node.
type NodeAddress struct {
	URL      string // of its public listener, without a final slash
	Operator string // URL of its operator's listener; "" if that cannot be reached
	Domain   string // "" if it has none, or it is not known
}

// Identity is an issuer that the suite was given, for nodes where it cannot make its own.
type Identity struct {
	ID     string
	APIKey string
}

// World is the environment of scenarios. Its fields are set before the first case runs, and not
// changed later. Safe for concurrent use.
type World struct {
	Nodes  []NodeAddress      // numbered from 1 in steps
	Names  *testnet.Network   // the network that the nodes use; nil: they use another
	Suffix string             // the domain above those of cases
	Seed   string             // of the suite's keys
	Issuer *Identity          // nil: issuers are made through the operator's listener
	Faults conformance.Faults // nil: cases with faults are skipped
	Peers  *peer.Peers        // the suite's peers, which the nodes are configured with; nil: none
	// Mails returns the mails that the nodes wrote to an address, the oldest first. nil: the nodes have
	// no accounts for people, or their mails cannot be read. The first node lets everybody sign up, the
	// second those who are invited, and the third has no accounts.
	Mails func(to string) ([]Mail, error)
	// Partners says that the nodes have organisations and events, and that the plan "conformance" allows
	// two look-ups a day.
	Partners bool
	// PrivateAddresses allows the cases that lead nodes to private and link-local addresses.
	PrivateAddresses bool
	// Addresses is a prefix of this machine's addresses for requests. Each case has its own, so
	// that no case uses up another's quota. The zero Prefix: one address for all.
	Addresses netip.Prefix
	// KeysKept is how long nodes cache keys even if the TTL is shorter. 0 is a minute.
	KeysKept time.Duration
	Roots    *x509.CertPool   // for nodes with https URLs; nil: the system's
	Now      func() time.Time // nil is time.Now

	prepared sync.Once
	run      string // random letters of this run
	clients  clients
	given    givenIssuer
	secrets  secrets
}

// prepare sets the World's internal fields.
func (w *World) prepare() {
	w.prepared.Do(func() {
		w.run = rand.Text()
		w.given.lock, w.given.keys = semaphore.NewWeighted(1), map[string]*keypair{}
		if w.Now == nil {
			w.Now = time.Now
		}
		w.clients.roots = w.Roots
		if w.Issuer != nil {
			w.secrets.add(w.Issuer.APIKey)
		}
	})
}

// Close closes idle connections.
func (w *World) Close() { w.clients.close() }

// unmet returns why a need is not met, or "".
func (w *World) unmet(need cases.Need) string {
	operator := len(w.Nodes) > 0 && w.Nodes[0].Operator != ""
	needs := map[cases.Need]struct {
		met bool
		why string // it is not
	}{
		cases.NeedNames:     {w.Names != nil, "the nodes do not see the suite's names"},
		cases.NeedNodes2:    {len(w.Nodes) >= 2, "needs two nodes"},
		cases.NeedNodes3:    {len(w.Nodes) >= 3, "needs three nodes"},
		cases.NeedOperator:  {operator, "the operator's listener cannot be reached"},
		cases.NeedIssuer:    {w.Issuer != nil || operator, "there is no issuer, and no operator who could create one"},
		cases.NeedPeer:      {w.Peers != nil, "the nodes do not expect the suite's peers"},
		cases.NeedFaults:    {w.Faults != nil, "the suite cannot break these nodes"},
		cases.NeedAddresses: {w.Addresses.IsValid(), "the suite has only one address"},
		cases.NeedAccounts: {w.Mails != nil,
			"the nodes have no accounts for people whose emails the suite could read"},
		cases.NeedPartners: {w.Partners, "the nodes have no organisations, events and plans that the suite knows"},

		cases.NeedPrivateAddresses: {w.PrivateAddresses, "the suite may not lead nodes to private addresses"},
	}
	if n, known := needs[need]; known && !n.met {
		return n.why
	}
	return ""
}

// Play runs a scenario's steps in order, until one fails.
func (w *World) Play(ctx context.Context, c *cases.Case) (found cases.Finding) {
	w.prepare()
	started := w.Now()
	if len(w.Nodes) == 0 {
		return cases.Finding{Skipped: "there is no node"}
	}
	for _, need := range c.Needs {
		if why := w.unmet(need); why != "" {
			return cases.Finding{Skipped: why}
		}
	}
	p := newPlay(w, c)
	defer func() {
		if trouble := recover(); trouble != nil { // an error in a verb must not end the suite
			found = cases.Finding{Message: fmt.Sprintf("the suite itself failed: %v", trouble)}
		}
		p.end()
		found.Exchanges, found.Choice, found.Duration = p.exchanges.list(), p.choice, w.Now().Sub(started)
		w.secrets.clean(&found)
	}()
	for i, raw := range c.Steps {
		s, err := parseStep(raw)
		if err != nil {
			return cases.Finding{Message: fmt.Sprintf("step %d: %v", i+1, err)}
		}
		if err := p.step(ctx, s); err != nil {
			if why, skip := errors.AsType[skipError](err); skip {
				return cases.Finding{Skipped: string(why)}
			}
			return cases.Finding{Message: fmt.Sprintf("step %d (%s): %v", i+1, s.verb, err)}
		}
	}
	return cases.Finding{Passed: true}
}

// uniqueOf returns 12 hex digits for a run and a case, which fit into a DNS label behind a name.
func (w *World) uniqueOf(c *cases.Case) string {
	return hashOf(w.run + " " + c.ID)[:12]
}
