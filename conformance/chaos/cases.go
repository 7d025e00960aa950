package chaos

import (
	"context"

	"mirnode/conformance/cases"
)

// The guarantees that a run checks, as the IDs of their cases.
const (
	kept              = "chaos/acknowledged-claims-kept"
	spread            = "chaos/acknowledged-claims-spread"
	taken             = "chaos/good-claims-taken"
	forged            = "chaos/forged-claims-refused"
	future            = "chaos/future-claims-refused"
	receipts          = "chaos/receipts-prove"
	onlyGrow          = "chaos/logs-only-grow"
	singleHistory     = "chaos/no-second-history"
	agree             = "chaos/mirrors-agree"
	noFalseAccusation = "chaos/nobody-honest-accused"
	invented          = "chaos/lies-not-served"
	recovered         = "chaos/nodes-come-back"
)

// guarantee is a case without the members that all have in common.
type guarantee struct {
	id, title           string
	words, section, why string
}

var guarantees = []guarantee{
	{kept, "Claims are acknowledged by nodes that are then killed, stopped, frozen or cut off",
		"When the answer is 201 or 200, the claim is on disk.", "OpenAPI, POST /claims",
		"A client does not resend a claim that was acknowledged. If the node loses it, nobody ever notices."},
	{spread, "Claims are acknowledged by one node while others are down or cut off",
		"Each node keeps its own log, and mirrors the logs of its peers.", "Federation, Other nodes' logs",
		"A claim that only one node has is lost with that node, and every other node says that it does not exist."},
	{taken, "Valid claims are submitted during faults",
		"After a 4xx, correct the request. After a 5xx, send the same", "API, Errors",
		"A client drops a valid claim that was refused, though only the network was at fault."},
	{forged, "Claims that were changed after they were signed are submitted during faults",
		"`INVALID_SIGNATURE` … The signature does not match the claim and its key.", "API, Errors",
		"If a node accepts forged claims during a fault, an attacker will cause one."},
	{future, "Claims dated hours ahead are submitted, and some nodes have wrong clocks",
		"A claim that is dated more than 5 minutes in the future is rejected with `CLAIM_EXPIRED`.",
		"Protocol, Verification",
		"Through one node with a wrong clock, claims from the future would reach every node, and be listed before " +
			"all later ones."},
	{receipts, "The receipts of all acknowledged claims are verified against the final logs",
		"`receipt` proves that the claim is at `index` in the node's local log", "API, Submit a claim",
		"An invalid receipt is noticed only in the dispute for which it was kept."},
	{onlyGrow, "The checkpoints of all logs are watched during faults",
		"A log is a single, ever-growing, append-only Merkle Tree", "RFC 6962, 3",
		"Entries would disappear, and later readers could not notice."},
	{singleHistory, "Nodes continue their logs after kills, stops, freezes and wrong clocks",
		"A node that was restored from an older copy could fork its own log. After every start, it therefore " +
			"asks its peers for their copies, and recovers the entries and records that it " +
			"lacks.",
		"Federation, When a node opens its log",
		"A second history is a fork: correct peers would have to freeze the log for good."},
	{agree, "After the faults, all nodes' mirrors are compared",
		"Once a broken link has healed, the two nodes have the same data again as soon as one of them retries",
		"Federation, Other nodes' logs",
		"Nodes that do not converge give different answers to the same query."},
	{noFalseAccusation, "All nodes are asked for their fork proofs and complaints",
		"If the peer served invalid data, a record that was refused or a log that had shrunk, the `complaint` " +
			"stays until the operator retries the peer",
		"API, The node",
		"If a network fault or a wrong clock leads to an accusation, an attacker can exclude correct nodes."},
	{invented, "Peers serve invalid logs and forged records, and nodes are asked for these records",
		"It verifies every record that it receives, and checks every log against its signed checkpoints.",
		"Federation, Other nodes' logs",
		"One misbehaving peer could forge claims of any domain at every node of the federation."},
	{recovered, "After the faults, the nodes are asked whether they accept claims again",
		"`/readyz` reports whether the node can currently accept claims", "API, The node",
		"A node that does not recover from a short outage needs its operator."},
}

// Cases returns the cases of a run, one for each guarantee. A [Report] is their Player.
func Cases() []cases.Case {
	list := make([]cases.Case, len(guarantees))
	for i, p := range guarantees {
		list[i] = cases.Case{
			ID: p.id, Title: p.title, Requirement: cases.Requirement{Words: p.words, Level: cases.Must,
				Section: p.section}, Why: p.why, Kind: cases.KindScenario,
			Refused: p.id == forged || p.id == future || p.id == invented,
		}
	}
	return list
}

// Report is the result of a run. It is read-only, and implements conformance.Player for [Cases],
// which have run already.
type Report struct {
	Plan     *Plan
	Counts   Counts
	findings map[string]*cases.Finding
}

// Counts are what happened in a run.
type Counts struct {
	Events       int // that were executed
	Submitted    int
	Acknowledged int // good claims
	Refused      int // with a 4xx
	Unanswered   int // no answer in time, or a 5xx
	Checkpoints  int // of logs, seen during the run
}

// Play returns the finding of one of the [Cases].
func (r *Report) Play(_ context.Context, c *cases.Case) cases.Finding {
	f, ok := r.findings[c.ID]
	if !ok {
		return cases.Finding{Skipped: "chaos has no such case"}
	}
	return *f
}
