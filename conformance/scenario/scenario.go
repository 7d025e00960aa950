// Package scenario plays the steps of scenario cases against nodes.
//
// A step is a JSON object with exactly one verb, such as "request", "claim" or "publish". The
// verb's value holds its own members. Any step may also have these members next to the verb:
//
//	"within": "10s"        Repeat the step with growing pauses until it succeeds, for at most
//	                       this long. "forgotten" allows time for nodes to drop cached keys.
//	"each": "nodes"        Run the step on every node in turn. Leave "node" out of the verb.
//	"times": 3             Run the step this many times. Every run must succeed.
//	"expect": {…}          Check the step's answer, as described below.
//	"save": {"x": "path"}  Save part of the answer under a name. The path can be a member such
//	                       as "claims.0.claimId", or "header:ETag", "status", "body" (the raw
//	                       text), "headers" (all header names) or "cookies" (the cookies that
//	                       the answer sets, in the form of a Cookie header).
//	"limited": true        The step tests a 429, so the suite must not wait and try again.
//	"orSkip": "reason"     With "within": skip the case for this reason if the time runs out.
//	                       Use it to wait for something that a node need not do.
//	"prepares": false      Say whether the step only prepares the case, where the rule below
//	                       would decide wrongly.
//	"note": "text"         Explain the step to people who read the case.
//
// If a step fails that only prepares the case, the result is "could not be tested". These steps prepare:
//
//   - those that check nothing, such as "publish", "issuer" and "peer";
//   - "request", "asked", "looked" and "mails" with "within";
//   - those four verbs without "within", if they write or save something, expect only a status, and
//     come before any step that tests the rule.
//
// A step that expects a refusal always tests the rule, and so does the last step that checks anything.
// An answer that violates "lacks" or "absent" fails the case in any step.
//
// Any string in a step may contain templates, which are replaced when the step runs:
//
//	${unique}          hex digits that are unique to this run and this case
//	${now}, ${now-1h}  a time in RFC 3339 and UTC, in whole seconds; also ${now+6m} and so on
//	${nowms}           the current time with milliseconds
//	${unix}            the current Unix time
//	${domain:d1}       one of the case's domains
//	${key:alpha.pub}   part of one of the case's keys: .pub, .fingerprint, .txt or .seed
//	${node:2.url}      a node's .url, .domain or .operator
//	${node:each.url}   the same for the current node of "each"
//	${hash:TEXT}       the SHA-256 of a text, in hex
//	${b64:TEXT}        a text in base64
//	${b64url:TEXT}     a text in base64url
//	${upper:TEXT}      a text in upper case
//	${urlencode:TEXT}  a text that is escaped for use in a URL
//	${repeat:500:x}    a text that is repeated, here 500 times
//	${number:12}       a text as a JSON number
//	${x}               a value that an earlier step has saved
//	${c1}, ${c1.id}    the result of an earlier step, such as a claim, or one of its parts
//	$${                a literal ${
//
// Templates can be nested, as in ${hash:${c1.sig}}. A string that consists of a single template
// takes the type of its value, so a saved number stays a number. All times in a verb's arguments
// refer to the same instant.
//
// "expect" can have these members:
//
//	status    a matcher for the status; a list matches any of its elements
//	headers   a matcher for each header name
//	body      a matcher for each path in the body; "." is the whole body
//	contains  a text, or a list of texts, that the raw body must contain
//	lacks     a text, or a list of texts, that the raw body must not contain
//	absent    a list of paths that must not exist in the body
//
// In an expectation, a template's value is always compared literally, even if it came from a node.
// It is never treated as a matcher or as part of a regular expression.
//
// Steps are parsed strictly, so unknown verbs and members are reported before anything runs.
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
	"mirnode/internal/stage/testnet"
)

// NodeAddress is the address of a node.
type NodeAddress struct {
	URL      string // of its public listener, without a final slash
	Operator string // URL of its operator's listener; "" if that cannot be reached
	Domain   string // "" if it has none, or it is not known
	// ReferenceAddress is set for a node that is not under test, but keeps the others company. It is
	// the IP address from which that node connects to its peers.
	ReferenceAddress string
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
	Guest  *testnet.Guest     // instead of Names, if another process runs that network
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
	// Defaults says that the nodes limit clients, cache keys and avoid loopback, as they do by default.
	Defaults bool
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

// names returns where the cases publish their domains, or nil if the nodes would not see them.
func (w *World) names() testnet.Names {
	switch {
	case w.Names != nil:
		return w.Names
	case w.Guest != nil:
		return w.Guest
	}
	return nil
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
		cases.NeedNames:     {w.names() != nil, "the nodes do not see the suite's names"},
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
		cases.NeedDefaults: {w.Defaults, "the nodes have the lenient settings of a cluster for development"},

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
	steps := make([]step, len(c.Steps))
	for i, raw := range c.Steps {
		var err error
		if steps[i], err = parseStep(raw); err != nil {
			return cases.Finding{Message: fmt.Sprintf("step %d: %v", i+1, err)}
		}
	}
	markPreparation(steps)
	for i, s := range steps {
		p.exchanges.setRoute("")
		if err := p.step(ctx, s); err != nil {
			if why, skip := errors.AsType[skipError](err); skip {
				return cases.Finding{Skipped: string(why)}
			}
			return cases.Finding{
				Message:  advised(fmt.Sprintf("step %d (%s): %v", i+1, s.verb, p.exchanges.withRoute(err)), err),
				Untested: s.onlyPrepared(err), Cause: p.causeOf(&s, err),
			}
		}
	}
	return cases.Finding{Passed: true}
}

// uniqueOf returns 12 hex digits for a run and a case, which fit into a DNS label behind a name.
func (w *World) uniqueOf(c *cases.Case) string {
	return hashOf(w.run + " " + c.ID)[:12]
}
