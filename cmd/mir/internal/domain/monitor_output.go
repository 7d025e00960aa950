package domain

import (
	"crypto/ed25519"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/amount"
	"mirnode/protocol"
)

// The results of a check, as in --json.
const (
	monitorClear       = "ok"
	monitorUnexpected  = "strange"
	monitorErasure     = "erasure"
	monitorUnreachable = "unreachable"
)

// The results of verifying a finding, as in --json.
const (
	checkGood     = "verified" // the observer's domain publishes the key that signed it
	checkUnsigned = "unsigned" // a node's unsigned statement about what is published now
	checkUnable   = "unverified"
	checkForged   = "forged" // the observer did not sign it
)

// monitorResult is the result of one check.
type monitorResult struct {
	Domain     string           `json:"domain"`
	At         time.Time        `json:"at"`
	Result     string           `json:"result"`  // ok, strange, erasure or unreachable
	Strange    []*unexpectedKey `json:"strange"` // the one seen last comes first
	Own        int              `json:"own"`     // of the owner's keys that were seen
	Nodes      []nodeResult     `json:"nodes"`
	Warning    string           `json:"warning,omitempty"`    // why finding no unexpected key may mean nothing
	Forged     []*keyFinding    `json:"forged,omitempty"`     // findings with an invalid signature
	Unreadable int              `json:"unreadable,omitempty"` // answers that are not observations of this domain

	Erasures []*erasureFinding `json:"erasures,omitempty"` // the latest comes first
}

// nodeResult is the result of asking one node.
type nodeResult struct {
	Node         string `json:"node"`
	Observations int    `json:"observations"`
	Truncated    bool   `json:"truncated,omitempty"` // the node has more than one check reads
	Error        string `json:"error,omitempty"`
	Hint         string `json:"hint,omitempty"`

	erasures []*erasureFinding
}

// unexpectedKey is an unexpected key: one that is not the owner's.
type unexpectedKey struct {
	Fingerprint string        `json:"fingerprint"`
	Public      string        `json:"pub"`
	FirstSeen   time.Time     `json:"firstSeen"`
	LastSeen    time.Time     `json:"lastSeen"`
	New         bool          `json:"new"` // not reported before
	Findings    []*keyFinding `json:"sightings"`
}

// keyFinding is what one node reports about a key.
type keyFinding struct {
	Observer  string             `json:"observer,omitempty"` // the node that signed it
	Node      string             `json:"node,omitempty"`     // the node that reported it without a signature
	Check     string             `json:"check"`
	Why       string             `json:"why,omitempty"` // why it could not be verified
	Channels  []protocol.Channel `json:"channels,omitempty"`
	FirstSeen time.Time          `json:"firstSeen"`
	LastSeen  time.Time          `json:"lastSeen"`
	Gone      bool               `json:"gone"`
	Log       string             `json:"log,omitempty"`
	Index     uint64             `json:"index"`

	observation *protocol.Observation // nil if it is not signed
	public      ed25519.PublicKey
}

func (s *keyFinding) fingerprint() string { return protocol.Fingerprint(s.public) }

func (k *unexpectedKey) add(s *keyFinding) {
	if k.FirstSeen.IsZero() || s.FirstSeen.Before(k.FirstSeen) {
		k.FirstSeen = s.FirstSeen
	}
	if s.LastSeen.After(k.LastSeen) {
		k.LastSeen = s.LastSeen
	}
	k.Findings = append(k.Findings, s)
}

// established reports whether a node vouches for the key having been published.
func (k *unexpectedKey) established() bool {
	return slices.ContainsFunc(k.Findings, func(s *keyFinding) bool {
		return s.Check == checkGood || s.Check == checkUnsigned
	})
}

// conclude sets the result. An unexpected key that a node vouches for counts most.
func (r *monitorResult) conclude() {
	switch {
	case slices.ContainsFunc(r.Strange, (*unexpectedKey).established):
		r.Result = monitorUnexpected
	case len(r.Erasures) > 0:
		r.Result = monitorErasure
	case len(r.Strange) > 0, slices.ContainsFunc(r.Nodes, func(n nodeResult) bool { return n.Error != "" }):
		r.Result = monitorUnreachable
	default:
		r.Result = monitorClear
	}
}

// neverSeen is the warning if no node that answered knows any key of the domain.
const neverSeen = "no node has seen a key of this domain: is the name right? Nodes only observe a domain after its " +
	"first claim"

// exit returns the command's exit. The result has been printed already.
func (r *monitorResult) exit() error {
	switch r.Result {
	case monitorUnexpected, monitorErasure:
		return cli.Rejected(nil)
	case monitorUnreachable:
		return cli.Unreachable(nil)
	}
	return nil
}

// printResult prints a check's news, and warnings.
func (m *monitor) printResult(cmd *cobra.Command, r *monitorResult, news bool) error {
	for _, n := range r.Nodes {
		if n.Error != "" {
			cli.Note(cmd, "no answer from %s: %s", n.Node, n.Error)
		}
		if n.Truncated {
			cli.Note(cmd, "%s has more observations than one check reads: only the newest %d were read", n.Node,
				n.Observations)
		}
	}
	if r.Unreadable > 0 {
		cli.Note(cmd, "ignored %s that cannot be parsed", amount.Count(r.Unreadable, "observation"))
	}
	for _, s := range r.Forged {
		cli.Note(cmd, "ignored an observation that %s did not sign: %s", s.Observer, s.Why)
	}
	if !news {
		return nil
	}
	if r.Warning != "" {
		cli.Note(cmd, "warning: %s", r.Warning)
	}
	if cli.WantsJSON(cmd) {
		return cli.PrintJSON(cmd, r)
	}
	return r.page(cmd.OutOrStdout()).Print()
}

// page shows the new unexpected keys, and a summary.
func (r *monitorResult) page(out io.Writer) *cli.Page {
	page := cli.NewPage(out)
	for _, k := range r.Strange {
		if !k.New {
			continue
		}
		page.Text(page.Red("STRANGE") + "  " + r.Domain + " published a key that is not yours")
		page.Text("    fingerprint  " + k.Fingerprint + "\n    public key   " + k.Public)
		for _, s := range k.Findings[:min(len(k.Findings), maxFindingsShown)] {
			page.Text("    " + cli.Printable(s.line()))
		}
		if more := len(k.Findings) - maxFindingsShown; more > 0 {
			page.Text("    … and " + amount.Count(more, "more sighting"))
		}
	}
	r.addErasures(page)
	asked := 0
	for _, n := range r.Nodes {
		if n.Error == "" {
			asked++
		}
	}
	page.Text(page.Bold(fmt.Sprintf("%s: %s, %s of yours seen; %d of %s answered", r.Domain,
		amount.Count(len(r.Strange), "strange key"), amount.Count(r.Own, "key"),
		asked, amount.Count(len(r.Nodes), "node"))))
	if len(r.Strange) > 0 {
		page.Text("  If the key is yours, name it with --expect or --fingerprint. If not, somebody was able to " +
			"publish in your\n" +
			"  name. Check who can change your DNS zone and your web server, and remove the key. Then see what it\n" +
			page.Suggested("  signed, and report it: mir key compromised "+r.Domain+" --stolen FINGERPRINT"))
	}
	return page
}

// maxFindingsShown bounds the findings shown for a key.
const maxFindingsShown = 8

// line describes a finding in one line.
func (s *keyFinding) line() string {
	if s.observation == nil {
		return "published now, according to " + s.Node
	}
	where := make([]string, len(s.Channels))
	for i, c := range s.Channels {
		where[i] = map[protocol.Channel]string{protocol.DNS: "DNS", protocol.WellKnown: "the document"}[c]
	}
	text := fmt.Sprintf("%s saw it in %s from %s to %s", s.Observer, strings.Join(where, " and "),
		s.FirstSeen.Format(time.RFC3339), s.LastSeen.Format(time.RFC3339))
	if s.Gone {
		text += ", but not since"
	}
	if s.Check == checkUnable {
		text += "; not verified: " + s.Why
	}
	return text
}
