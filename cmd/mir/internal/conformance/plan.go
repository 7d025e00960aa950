package conformance

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/conformance"
	"mirnode/conformance/cases"
	"mirnode/conformance/scenario"
	"mirnode/internal/base/amount"
	"mirnode/internal/base/textfile"
)

// conformancePlan has the cases of a run.
type conformancePlan struct {
	target    string
	chosen    []cases.Case // that the target takes
	forTarget int          // all cases for this kind of target
	other     int          // selected cases for other kinds
	offers    []cases.Need
	expected  map[string]string
}

// plan selects the cases and reads the expected failures.
func (r *conformanceRun) plan(target conformanceTarget) (*conformancePlan, error) {
	all, err := cases.Embedded()
	if err != nil {
		return nil, err
	}
	drafts, err := r.draftVectors()
	if err != nil {
		return nil, err
	}
	all = append(all, drafts...)
	chosen, err := r.choose(all)
	if err != nil {
		return nil, err
	}
	p := &conformancePlan{target: target.name(), offers: target.offers()}
	for i := range all {
		if fits(target, &all[i]) && r.inProfile(&all[i]) {
			p.forTarget++
		}
	}
	for i := range chosen {
		if fits(target, &chosen[i]) {
			p.chosen = append(p.chosen, chosen[i])
		} else {
			p.other++
		}
	}
	if len(p.chosen) == 0 {
		return nil, cli.WithHint(fmt.Sprintf("none of the selected cases fits %s", p.target),
			fmt.Sprintf("It accepts cases of the kind %s; `mir conformance list --only kind=%s` shows them.",
				strings.Join(cli.Words(target.kinds()), " and "), target.kinds()[0]))
	}
	if err := checkCases(p.chosen); err != nil {
		return nil, err
	}
	if _, onNodes := target.(nodeCases); onNodes && !r.static {
		for i := range p.chosen {
			if v := p.chosen[i].Verdict; v != nil && v.Domain != "" { // the node must find the domain's keys
				p.chosen[i].Needs = []cases.Need{cases.NeedNames}
			}
		}
	}
	for i := range p.chosen {
		if c := &p.chosen[i]; r.namesSection(c.Section()) { // the user has asked for its floods
			c.Needs = slices.DeleteFunc(c.Needs, func(need cases.Need) bool { return need == cases.NeedOwnNode })
		}
	}
	p.expected, err = r.expectedFailures(all)
	return p, err
}

// checkCases refuses invalid cases, which would otherwise count as failures of the target.
func checkCases(chosen []cases.Case) error {
	for i := range chosen {
		if err := scenario.Check(&chosen[i]); err != nil {
			return cli.WithHint("the case is invalid: "+cli.Printable(err.Error()),
				"That is the suite's fault, not the target's. --skip omits it.")
		}
	}
	return nil
}

// nodeCases is a target that finds a claim's keys itself, as nodes do.
type nodeCases interface{ findsKeys() }

// expectedFailures reads the file of expected failures.
func (r *conformanceRun) expectedFailures(all []cases.Case) (map[string]string, error) {
	if r.expected == "" {
		return nil, nil
	}
	data, err := readRegular(r.expected, conformance.MaxExpected)
	if err != nil {
		return nil, fmt.Errorf("--expected-failures %q: %w", r.expected, err)
	}
	expected, err := conformance.ParseExpected(data)
	if err != nil {
		return nil, fmt.Errorf("--expected-failures %q: %w", r.expected, err)
	}
	for _, id := range slices.Sorted(maps.Keys(expected)) {
		if !slices.ContainsFunc(all, func(c cases.Case) bool { return c.ID == id }) {
			return nil, fmt.Errorf("--expected-failures %q: %w", r.expected, unknownCase(id, all))
		}
	}
	return expected, nil
}

// readRegular reads a regular file of at most max bytes. Other files may have no end, or block. The
// error does not contain the file's name, which may control a terminal.
func readRegular(path string, max int64) ([]byte, error) {
	info, err := os.Stat(path)
	if err == nil && !info.Mode().IsRegular() {
		return nil, errors.New("it is not a regular file")
	}
	var data []byte
	if err == nil {
		data, err = textfile.Read(path, max)
	}
	if failed, ok := errors.AsType[*fs.PathError](err); ok {
		err = failed.Err
	}
	if errors.Is(err, textfile.ErrTooLarge) {
		err = fmt.Errorf("%w: more than %d bytes", textfile.ErrTooLarge, max)
	}
	return data, err
}

// offer says how a target meets the requirements of cases.
var offerHints = map[cases.Need]string{
	cases.NeedNames: "let the suite serve the domains for the node: --dns-listen and --https-listen, or --static; " +
		"--cluster and --attach do it by themselves",
	cases.NeedNodes2:    "name two nodes of one federation, or --cluster 2",
	cases.NeedNodes3:    "name three nodes of one federation, or --cluster 3",
	cases.NeedOperator:  "give the operator's URL with --operator",
	cases.NeedIssuer:    "give --operator, or an issuer's --issuer and --api-key-file",
	cases.NeedPeer:      "only with --cluster of 2 nodes or more: the suite's peers must be among peers.domains",
	cases.NeedFaults:    "only with --cluster: the suite kills and isolates nodes",
	cases.NeedAddresses: "nodes on a loopback address of a Linux machine",
	cases.NeedAccounts:  "only with --cluster, and nodes that have the accounts.* settings: accounts are optional",
	cases.NeedPartners: "only with --cluster, and nodes that have the issuers.tiers setting: organisations and " +
		"events are optional",
	cases.NeedDefaults:         "not with --attach: a cluster lifts the limits, barely caches keys, and allows loopback",
	cases.NeedPrivateAddresses: "add --" + privateAddressesFlag + ". " + privateAddressesRisk,
	cases.NeedOwnNode: "these cases flood the node. If it is yours, give --operator, or run them with " +
		"--only hostile --only limits",
}

// report prints which cases will run, and why others will not.
func (p *conformancePlan) report(cmd *cobra.Command) {
	skipped := map[string]int{}
	runs := 0
	for i := range p.chosen {
		unmet := conformance.Unmet(&p.chosen[i], p.offers)
		if len(unmet) == 0 {
			runs++
		}
		for _, need := range unmet {
			skipped[need]++
		}
	}
	cli.Note(cmd, "Testing %s with %s.", p.target, amount.Count(len(p.chosen), "case"))
	if p.other > 0 {
		cli.Note(cmd, "  That total leaves out %s for other kinds of targets.", amount.Count(p.other, "selected case"))
	}
	if len(p.chosen) > runs {
		cli.Note(cmd, "  That total includes %s that will be skipped, because the target lacks something:",
			amount.Count(len(p.chosen)-runs, "case"))
	}
	for _, need := range cases.Needs() {
		if n := skipped[string(need)]; n > 0 {
			cli.Note(cmd, "  %5d need %-10s %s", n, string(need)+":", offerHints[need])
		}
	}
	if len(p.expected) > 0 {
		cli.Note(cmd, "  %s expected to fail.", amount.Count(len(p.expected), "case"))
	}
}
