package proof

import (
	"maps"
	"slices"
	"strings"
	"time"

	"mirnode/assertions/proof/internal/evidence"
	"mirnode/client"
	"mirnode/protocol"
)

// DefaultMaxAge is how old a log's head may be unless the reader sets another limit. Nodes sign a
// new head at least once a minute, and the rest is for slow mirrors and wrong clocks.
const DefaultMaxAge = 10 * time.Minute

// LookupOptions say which question an answer must prove, and whose keys count. Only Keys is
// required. Nothing in them may come from the node that gave the answer.
type LookupOptions struct {
	Keys Keys
	// Network is the network whose logs count; "" means production.
	Network protocol.Network
	// Filter is the filter of the look-up. If it is set, the verdict rests on the logs of the
	// selected issuers' present and earlier homes, and the node cannot leave out any of them. Set
	// only one of its members.
	Filter client.Filter
	// Tokens are the TXT records at [protocol.VerifyLabel] + Filter.Domain. Each token is a hash that
	// fixes one issuer and its home, so the node must show a record that matches it. If the domain
	// begins with "www.", add the records of the domain without that label.
	Tokens []string
	// Domains looks up the domains of issuers, and the expiries of nodes' keys. If it is nil, Keys must
	// leave out expired keys, and a domain other than the filter's is confirmed only if it publishes one of
	// the issuer's keys.
	Domains Domains
	// Nodes are the domains of nodes whose logs must be proved. If there are none and there is no
	// filter, the verdict rests on the logs that the answering node chooses to list.
	Nodes []string
	// MaxAge is how old a log's head may be. Zero means [DefaultMaxAge].
	MaxAge time.Duration
	// Now is the reader's time. The zero value means the system's clock.
	Now time.Time
}

// Verdict says how far an answer is proved to leave nothing out.
type Verdict string

// The verdicts, from the best to the worst.
const (
	Complete   Verdict = "complete"   // the logs had nothing else at the time of their heads
	Unproved   Verdict = "unproved"   // there is no proof, which is no evidence against the node
	Stale      Verdict = "stale"      // the proof is older than the reader accepts
	Incomplete Verdict = "incomplete" // a log has a record that the answer does not reflect
	Invalid    Verdict = "invalid"    // the proof is damaged or forged
)

var verdicts = []Verdict{Complete, Unproved, Stale, Incomplete, Invalid}

func worse(a, b Verdict) Verdict {
	return verdicts[max(slices.Index(verdicts, a), slices.Index(verdicts, b))]
}

// Completeness is what the index proves about an answer.
type Completeness struct {
	// Verdict is the worst verdict of the logs and the findings.
	Verdict Verdict `json:"verdict"`
	// AsOf is the time of the oldest verified head, by its log's clock, apart from the logs that are
	// closed or set aside. It is zero if there is none.
	AsOf time.Time `json:"asOf,omitzero"`
	// Logs are the logs that the verdict rests on, sorted by name.
	Logs []LogVerdict `json:"logs"`
	// Findings explain every verdict but Complete, the worst first.
	Findings []Finding `json:"findings,omitzero"`
	// Issuers are the IDs that the filter stands for, including those before and after a move. The verdict
	// covers no others, so it says nothing about an issuer that a domain no longer names.
	Issuers []string `json:"issuers,omitzero"`
	// Uncovered are the IDs of assertions in the answer about which the proof says nothing, because
	// they are newer than the heads, from other logs or issuers, or invented.
	Uncovered []string `json:"uncovered,omitzero"`
	// Unproved are those of Uncovered whose log could not be verified, for example because its node has
	// closed, or whose issuer the asked domain does not name today. Show them as the answering node's word.
	Unproved []string `json:"unproved,omitzero"`
	// Unnamed are those of Unproved whose issuer the domain does not name. No other node can prove them.
	Unnamed []string `json:"unnamed,omitzero"`
	// FormerDomains has, by the ID of an assertion, the domain under which its home logged it, if that
	// domain no longer confirms it. Positions then name the domain to which the issuer has moved with its
	// own signature. Show the former domain as unproved.
	FormerDomains map[string]string `json:"formerDomains,omitempty"`
	// Positions say what each domain says, in reading order, and Assertions are the statements behind
	// them. Both follow from the proved records and the reader's own look-ups. Only the order of several
	// domains is the node's, and is marked as unknown. Unless the verdict is Complete, records may be missing,
	// and a key may be unconfirmed because the node has seen its domain remove all keys.
	Positions  []client.Position  `json:"positions,omitzero"`
	Assertions []client.Assertion `json:"-"`
}

// LogVerdict is the part of a [Completeness] that concerns one log.
type LogVerdict struct {
	Origin  string    `json:"origin"`
	Verdict Verdict   `json:"verdict"`
	AsOf    time.Time `json:"asOf,omitzero"` // zero unless the log's own key confirms its head
	Size    uint64    `json:"size,omitzero"` // the number of entries at that time
	// CheckedBy are the domains of other nodes that have recomputed the root of the index. Without
	// any, the root is only the word of the log's own node.
	CheckedBy []string `json:"checkedBy,omitzero"`
	// Selected means that the log's own node has stated which assertions belong to the selected issuers,
	// because the proof cannot show all the others. No other node checks that, so CheckedBy is empty.
	Selected bool `json:"selected,omitzero"`
	// Closed means that the selected issuers have left this home, and that the proof covers all that it
	// logged before. Its age then does not matter. Without a filter, this applies to a log that would
	// otherwise be set aside, and the selected issuers are those who have spoken about the file.
	Closed bool `json:"closed,omitzero"`
	// SetAside means that the log is not proved, but does not count for the node's coverage either. The
	// verdict says nothing about it. This happens only if neither a filter nor nodes are given, and the
	// log is not known to have anything about the file.
	SetAside bool `json:"setAside,omitzero"`
}

// Finding is one reason why an answer is not proved to be complete.
type Finding struct {
	Verdict Verdict `json:"verdict"`
	Origin  string  `json:"origin,omitzero"` // the log that it concerns, if there is one
	Record  string  `json:"record,omitzero"` // the hash of the record that it concerns, if there is one
	// Admitted means that the node says itself that it withholds or lacks the record, or that the
	// answer has further pages.
	Admitted bool `json:"admitted,omitzero"`
	// Text is a sentence for people. It contains no free text from the node or from an issuer.
	Text string `json:"text"`
}

// accuses reports whether the finding shows that the node is dishonest or broken.
func (f Finding) accuses() bool {
	return f.Verdict == Invalid || f.Verdict == Incomplete && !f.Admitted
}

// VerifyLookup derives what the logs have about the file with this SHA-256 (64 hex digits), and what each
// domain therefore says. Show the result's Positions and Assertions instead of the answer, of which only
// the main members are compared with them. Only the verdict [Complete] means that nothing is missing.
// docs/spec/proofs.md has the steps and their limits.
func VerifyLookup(answer *client.ProvedLookup, hash string, o LookupOptions) *Completeness {
	q, hash := newInquiry(answer.Index, o), strings.ToLower(hash)
	if answer.Index == nil {
		q.gaps.Add(evidence.Gap{}, "The node gave no proof. It may run an older version.")
		return q.conclude()
	}
	if answer.ArtifactHash != hash {
		q.gaps.Add(evidence.Gap{Verdict: evidence.Invalid}, "The answer is about another file.")
		return q.conclude()
	}
	statements := q.gather(hash)
	if !q.filtered() {
		borrowOrder(statements, answer.Assertions)
	}
	noteRemovedKeys(statements, answer.Assertions)
	positions := decide(statements, q.options.Filter.Domain)
	for i, s := range statements {
		q.addDoubts(s, statements[:i])
		q.compare(&answer.Lookup, s)
	}
	uncovered, unproved, unnamed := q.findUncovered(&answer.Lookup, statements)
	if covered := answer.Coverage; covered != nil && covered.State == client.CoveragePartial && len(statements) == 0 {
		q.gaps.Add(evidence.Gap{}, "The node says that it lacks some records, so it cannot prove that there are none.")
	}

	result := q.conclude()
	result.Uncovered, result.Unproved, result.Unnamed = uncovered, unproved, unnamed
	if q.filtered() {
		result.Issuers = slices.Sorted(maps.Keys(q.issuers))
	}
	result.show(statements, positions)
	return result
}

// show adds the statements to a result.
func (c *Completeness) show(statements []*statement, positions []client.Position) {
	c.Positions = append(c.Positions, positions...)
	for _, s := range statements {
		c.Assertions = append(c.Assertions, s.answer())
		if !s.adopted {
			continue
		}
		if c.FormerDomains == nil {
			c.FormerDomains = map[string]string{}
		}
		c.FormerDomains[s.ID()] = s.held.domain
	}
	linkSuccessors(c.Assertions)
}

// linkSuccessors names the successor of each assertion that has been superseded.
func linkSuccessors(assertions []client.Assertion) {
	for _, successor := range assertions {
		for i := range assertions {
			a := &assertions[i]
			sameSpeaker := a.Issuer.Party() == successor.Issuer.Party() &&
				(successor.Anchor != client.AnchorHome || a.Anchor == client.AnchorHome)
			if a.ID == successor.Signed.Supersedes && a.Revoked && sameSpeaker {
				a.SupersededBy = successor.ID
			}
		}
	}
}
