package proof

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/internal/format/lookalike"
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
	// Domains looks up the domains of issuers. If it is nil, Keys is asked, and a domain other than the
	// filter's is confirmed only if it publishes one of the issuer's keys.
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
	// Issuers are the IDs that the filter stands for, including those before and after a move.
	Issuers []string `json:"issuers,omitzero"`
	// Uncovered are the IDs of assertions in the answer about which the proof says nothing, because
	// they are newer than the heads, from other logs or issuers, or invented.
	Uncovered []string `json:"uncovered,omitzero"`
	// Unproved are those of Uncovered whose log could not be verified, for example because its node has
	// closed. Show them as the answering node's word.
	Unproved []string `json:"unproved,omitzero"`
	// FormerDomains has, by the ID of an assertion, the domain under which the node shows it, if that
	// domain no longer confirms it. Positions then name the domain to which the issuer has moved with its
	// own signature. Show the former domain as the answering node's word.
	FormerDomains map[string]string `json:"formerDomains,omitempty"`
	// Positions say what each domain says, in reading order, and Assertions are the statements behind
	// them. Both follow from the proved records and the reader's own look-ups. Only the order of several
	// domains is the node's, and is marked as unknown. Unless the verdict is Complete, records may be missing.
	Positions  []client.Position  `json:"positions,omitzero"`
	Assertions []client.Assertion `json:"-"`
}

// LogVerdict is the part of a [Completeness] that concerns one log.
type LogVerdict struct {
	Origin  string    `json:"origin"`
	Verdict Verdict   `json:"verdict"`
	AsOf    time.Time `json:"asOf,omitzero"` // zero unless the log's head was verified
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

// VerifyLookup finds out what the logs have about the file with this SHA-256 (64 hex digits), and what
// each domain therefore says. It also checks that the answer shows every such assertion, with its true
// type, issuer and domain, and that it hides no revocation and invents nothing. Only the verdict
// [Complete] means that it does. The manual's page on proofs lists the limits.
func VerifyLookup(answer *client.ProvedLookup, hash string, o LookupOptions) *Completeness {
	c, hash := newComparison(answer.Index, o), strings.ToLower(hash)
	if answer.Index == nil {
		c.find(Finding{Verdict: Unproved}, "The node gave no proof. It may run an older version.")
		return c.conclude()
	}
	if answer.ArtifactHash != hash {
		c.find(Finding{Verdict: Invalid}, "The answer is about another file.")
		return c.conclude()
	}
	c.chooseLogs()
	statements := c.gather(hash)
	decide(statements, "")
	for _, s := range statements {
		for _, doubt := range s.doubts() {
			c.find(Finding{Verdict: Unproved, Origin: s.at.Origin}, "%s", doubt)
		}
		c.compareStatement(&answer.Lookup, s)
	}
	if len(statements) > 0 {
		borrowOrder(statements, answer.Assertions)
		c.result.Positions = decide(statements, strings.ToLower(o.Filter.Domain))
	}
	for _, s := range statements {
		c.result.Assertions = append(c.result.Assertions, s.answer())
	}
	linkSuccessors(c.result.Assertions)
	c.findUncovered(&answer.Lookup)
	// The node's word can only count against it.
	if covered := answer.Coverage; covered != nil && covered.State == client.CoveragePartial && len(statements) == 0 {
		c.find(Finding{Verdict: Unproved}, "The node says that it lacks some records, so it cannot prove that "+
			"there are none.")
	}
	return c.conclude()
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

// comparison compares an answer with its proof, and collects the findings in result.
type comparison struct {
	options LookupOptions
	meant   []string // the domains that the filter stands for
	index   *client.IndexProof
	records map[string]client.Record // by hash; a body has been checked against its hash
	logs    []*indexedLog            // those that the verdict rests on
	parties
	result Completeness
}

func newComparison(index *client.IndexProof, o LookupOptions) *comparison {
	o.Network, o.MaxAge = cmp.Or(o.Network, protocol.Production), cmp.Or(o.MaxAge, DefaultMaxAge)
	if o.Now.IsZero() {
		o.Now = time.Now()
	}
	c := &comparison{options: o, index: index, result: Completeness{Verdict: Complete, Logs: []LogVerdict{}}}
	c.meant = lookalike.Meant(strings.ToLower(o.Filter.Domain))
	if index != nil {
		c.readRecords()
	}
	return c
}

// maxFindings bounds the findings of each verdict, since a stranger can add records to a log.
const maxFindings = 20

// find adds a finding, and lowers the verdicts that it concerns.
func (c *comparison) find(f Finding, format string, args ...any) {
	f.Text = fmt.Sprintf(format, args...)
	for _, log := range c.logs {
		if log.Origin != f.Origin {
			continue
		}
		log.Verdict = worse(log.Verdict, f.Verdict)
		if log.optional && !f.accuses() {
			log.SetAside = true
			log.excused = append(log.excused, f)
			return
		}
	}
	c.result.Verdict = worse(c.result.Verdict, f.Verdict)
	alike := 0
	for _, other := range c.result.Findings {
		if other.Text == f.Text {
			return
		}
		if other.Verdict == f.Verdict && other.Admitted == f.Admitted {
			alike++
		}
	}
	if alike < maxFindings {
		c.result.Findings = append(c.result.Findings, f)
	}
}

// require makes the verdict rest on a log that has a record about the file. Setting a log aside
// excuses its silence, but never its records.
func (c *comparison) require(log *indexedLog) {
	if !log.optional {
		return
	}
	log.optional, log.SetAside = false, false
	for _, f := range log.excused {
		c.find(f, "%s", f.Text)
	}
}

func (c *comparison) conclude() *Completeness {
	r := &c.result
	counts := func(log *indexedLog) bool { return !log.SetAside && !log.Closed }
	if !slices.ContainsFunc(c.logs, counts) && r.Verdict == Complete {
		c.find(Finding{Verdict: Unproved}, "The proof covers no log of the %s network.", c.options.Network)
	}
	for _, log := range c.logs {
		r.Logs = append(r.Logs, log.LogVerdict)
		if counts(log) && !log.AsOf.IsZero() && (r.AsOf.IsZero() || log.AsOf.Before(r.AsOf)) {
			r.AsOf = log.AsOf
		}
	}
	slices.SortStableFunc(r.Findings, func(a, b Finding) int {
		return slices.Index(verdicts, b.Verdict) - slices.Index(verdicts, a.Verdict)
	})
	return r
}

// standing checks the answer about one assertion against Options.Indexes, in the logs of its issuer's
// homes. The proof may be of any age, because the result says what time it is for.
func (c *check) standing() error {
	v := &c.verified
	index := c.options.Indexes[v.Assertion.ID()]
	if index == nil || v.Revocation != nil {
		return nil
	}
	shown, err := c.bundle.assertion()
	if err != nil {
		return err
	}
	compared := c.indexed()
	disputed := false // by a revocation whose key may not count
	if d := compared.recordsOf(v.Issuer.ID); d != nil {
		s := &statement{Assertion: v.Assertion, by: d, afterMove: v.AfterMove}
		s.revocations = compared.revocationsOf(v.Assertion, d)
		f := Finding{Verdict: Incomplete, Origin: v.Logged.Origin}
		compared.compareKey(f, s, shown)
		compared.compareEnd(f, shown, &client.Assertion{ID: s.ID(), Revoked: len(s.timelyRevocations()) > 0})
		disputed = len(s.revocations) > 0
	}
	result := compared.conclude()
	for _, f := range result.Findings {
		if f.accuses() {
			return fault(protocol.InvalidSchema, "the answer contradicts the proof from the index: %s", f.Text)
		}
	}
	covered := slices.ContainsFunc(result.Logs, func(log LogVerdict) bool {
		return log.Origin == v.Logged.Origin && log.Size > v.Logged.Index
	})
	if result.Verdict != Complete || !covered || v.Reported != nil || disputed {
		return nil
	}
	var origins []string
	for _, log := range result.Logs {
		origins = append(origins, log.Origin)
	}
	v.NotRevokedAt = result.AsOf
	c.prove("It was not revoked as of %s: the signed index of %s had no revocation of it then.",
		result.AsOf.Format(time.RFC3339), strings.Join(origins, " and "))
	return nil
}

// indexed verifies the assertion's proof from the index. The result has no logs if there is none.
func (c *check) indexed() *comparison {
	v := &c.verified
	compared := newComparison(cmp.Or(c.options.Indexes[v.Assertion.ID()], &client.IndexProof{}), LookupOptions{
		Keys: c.options.Keys, Network: v.Issuer.Network(), Filter: client.Filter{Issuer: v.Issuer.ID},
		MaxAge: anyAge,
	})
	compared.chooseLogs()
	return compared
}

const anyAge = time.Duration(1<<63 - 1)
