package assertion

import (
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/assertions/proof"
	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/reading/position"
	"mirnode/internal/reading/words"
)

// printProved prints what the proof shows, and then the verdict. Of the node's answer it shows only the
// statements whose log or issuer cannot be proved, the IDs of any others that the proof does not cover, the
// former domains and the warnings about namesakes and removed keys.
func printProved(cmd *cobra.Command, q *artifact, answer *lookup, r *proof.Completeness) error {
	page := cli.NewPage(cmd.OutOrStdout())
	// A domain's earlier issuers may have said something, so only the verdict can word a miss for a domain.
	if len(r.Assertions) > 0 || (r.Verdict == proof.Complete && answer.filter.Domain == "") {
		proved := lookup{filter: answer.filter, Lookup: derivedLookup(q.hash, r)}
		if c := answer.Coverage; c != nil && len(r.Assertions) == 0 && answer.filter == (client.Filter{}) {
			// A silent log's head stays valid for a while. The node's word can only weaken this miss.
			proved.Coverage = &client.Coverage{State: client.CoverageCurrent, Silent: c.Silent, Alone: c.Alone}
		}
		if err := newPrinter(cmd).file(&proved, "this command", q); err != nil {
			return err
		}
	} else { // it must not say that nobody has said anything
		if q.path != q.hash {
			page.Text(page.Bold(cli.Printable(q.path)))
		}
		page.Text(q.hash)
		page.Line()
	}
	describeUnproved(page, answer.Assertions, r.Unproved)
	overflowing := overflows(answer, r)
	if overflowing && r.Verdict == proof.Incomplete {
		page.Text(page.Red("INCOMPLETE") + ": the node says that this file has more records than fit into one answer.")
	} else {
		describeVerdict(page, r, scopeOf(cmd, answer.filter, r))
	}
	if overflowing && answer.filter == (client.Filter{}) {
		page.Add("try", "Add --domain to prove what one domain says.")
	}
	for _, f := range r.Findings {
		page.Add("because", f.Text)
	}
	for _, log := range r.Logs {
		page.Add("log", describeLog(log))
	}
	for _, id := range r.Uncovered {
		if slices.Contains(r.Unproved, id) {
			continue
		}
		why := whyUncovered(answer.Assertions, id, overflowing)
		page.Add("limit", "The proof does not cover "+id+", "+why+". It is not shown.")
	}
	for _, a := range r.Assertions {
		if former := r.FormerDomains[a.ID]; former != "" {
			page.Add("unproved", "According to its home, the issuer held "+former+" when it made "+a.ID+". That domain "+
				"no longer confirms this, so the proof names the domain to which the issuer has moved.")
		}
		if lapsed := lapsedDomain(&a, answer.Assertions); lapsed != "" {
			page.Add("unproved", "According to the node, the issuer held "+lapsed+" when it made "+a.ID+". That domain "+
				"does not confirm this at present, so the proof shows the statement without a domain.")
		}
	}
	for _, warning := range namesakeWarnings(r.Assertions, answer.Assertions) {
		page.Add("unproved", warning)
	}
	for _, domain := range unanchoredDomains(r.Assertions) {
		page.Add("limit", domain+" publishes none of its issuer's keys, so the issuer's home could sign in its name.")
	}
	if slices.ContainsFunc(r.Positions, func(p client.Position) bool { return p.OrderUnknown }) {
		page.Add("limit", "The domain that has been verified longest comes first, but those dates are the node's "+
			"and are not proved. To hear the domain that you know, add --domain.")
	}
	if answer.filter == (client.Filter{}) && !cmd.Flags().Changed(flagLog) {
		page.Add("limit", "The node chose these logs. To choose them yourself, use --domain or --"+flagLog+".")
	}
	if strings.HasPrefix(q.mime, "image/") || strings.HasPrefix(q.mime, "video/") {
		page.Add("limit", "A proof covers only this exact file. To search for similar ones, leave out --"+flagProve+".")
	}
	return page.Print()
}

// derivedLookup returns the answer that follows from a proof. It takes nothing from the node's own answer.
func derivedLookup(hash string, r *proof.Completeness) client.Lookup {
	derived := client.Lookup{
		ArtifactHash: hash, Assertions: append([]client.Assertion{}, r.Assertions...), Positions: r.Positions,
		Conflicts: slices.ContainsFunc(r.Positions, func(p client.Position) bool { return p.Contradicts }),
	}
	sortForDisplay(derived.Assertions, derived.Conflicts)
	return derived
}

// describeUnproved shows the statements with some IDs as the node's word.
func describeUnproved(page *cli.Page, answer []client.Assertion, ids []string) {
	for i := range answer {
		a := &answer[i]
		if !slices.Contains(ids, a.ID) {
			continue
		}
		page.Text(page.Red("UNPROVED") + ", on the node's word alone: " + cli.Printable(words.Says(a).String()))
		page.Fact("they say", cli.Untrusted(a.Signed.Context))
		page.Add("since", shortTime(a.CreatedAt))
		page.Add("id", a.ID)
		if a.Revoked {
			page.Add("note", "The node says that this statement has been withdrawn.")
		}
		for _, caution := range words.Cautions(a) {
			page.Add("caution", caution.String())
		}
		page.Line()
	}
}

// lapsedDomain returns the domain that a node remembers for an assertion which the proof shows without
// one, or "". A proof sees only the present DNS, so it loses the domain while the record is missing.
func lapsedDomain(proved *client.Assertion, answer []client.Assertion) string {
	at := slices.IndexFunc(answer, func(shown client.Assertion) bool { return shown.ID == proved.ID })
	if at < 0 || position.FindingOf(proved, nil).Domain != "" {
		return ""
	}
	then := answer[at].DomainWhenLogged
	if then == nil || then.Unconfirmed {
		return ""
	}
	return cli.Printable(then.Domain)
}

// overflows reports whether a proof fails on an answer that has further pages, without any evidence
// against the node.
func overflows(answer *lookup, r *proof.Completeness) bool {
	accuses := func(f proof.Finding) bool {
		return f.Verdict == proof.Invalid || f.Verdict == proof.Incomplete && !f.Admitted
	}
	return answer.Truncated && r.Verdict != proof.Complete && !slices.ContainsFunc(r.Findings, accuses)
}

// whyUncovered says why a proof does not cover one of the answer's assertions.
func whyUncovered(answer []client.Assertion, id string, overflowing bool) string {
	for i := range answer {
		if answer[i].ID == id && answer[i].Withheld != nil {
			return "because the node withholds its signed record"
		}
	}
	if overflowing {
		return "possibly because the file has more records than a proof can hold"
	}
	return "which is newer than the proof, comes from a log or issuer that was not proved, or is invented"
}

// namesakeWarnings returns what a node adds about the domains that resemble those of proved assertions.
// No proof covers that, but it may be the only sign of an impostor.
func namesakeWarnings(proved, answer []client.Assertion) (warnings []string) {
	for _, a := range proved {
		at := slices.IndexFunc(answer, func(shown client.Assertion) bool { return shown.ID == a.ID })
		if at < 0 || a.Issuer.Verification == nil || answer[at].Issuer.Verification == nil {
			continue
		}
		known, shown, verification := words.Cautions(&a), &answer[at].Issuer, *a.Issuer.Verification
		verification.Since, verification.FirstSight = shown.Verification.Since, shown.Verification.FirstSight
		verification.InheritedSince = shown.Verification.InheritedSince
		if then := answer[at].DomainWhenLogged; then != nil && then.Domain == position.FindingOf(&a, nil).Domain {
			a.DomainWhenLogged = then // for the age of that domain
			known = words.Cautions(&a)
		}
		a.Issuer.Verification, a.Issuer.Namesakes = &verification, shown.Namesakes
		for _, caution := range words.Cautions(&a) {
			same := func(other words.Sentence) bool { return other.String() == caution.String() }
			warning := "According to the node, " + caution.String()
			if !slices.ContainsFunc(known, same) && !slices.Contains(warnings, warning) {
				warnings = append(warnings, warning)
			}
		}
	}
	return warnings
}

// unanchoredDomains returns the domains that name an issuer without vouching for any of its keys.
func unanchoredDomains(assertions []client.Assertion) (domains []string) {
	for i := range assertions {
		issuer := &assertions[i].Issuer
		if v := issuer.Verification; v != nil && v.Domain != "" && !issuer.HasAnchoredKey {
			domains = append(domains, v.Domain)
		}
	}
	slices.Sort(domains)
	return slices.Compact(domains)
}

// scopeOf returns the words that limit a verdict to what it covers, since other
// issuers and logs may well have records about the file.
func scopeOf(cmd *cobra.Command, filter client.Filter, r *proof.Completeness) string {
	switch {
	case filter.Domain != "":
		return " from the issuers that " + filter.Domain + " names today,"
	case filter.Issuer != "":
		return " from " + filter.Issuer
	case cmd.Flags().Changed(flagLog):
		return " in the logs that you named"
	case slices.ContainsFunc(r.Logs, func(log proof.LogVerdict) bool { return log.SetAside }):
		return " in the logs that are not set aside"
	case slices.ContainsFunc(r.Logs, func(log proof.LogVerdict) bool { return log.Closed }):
		return " in the logs that are still open"
	}
	return ""
}

func describeVerdict(page *cli.Page, r *proof.Completeness, scope string) {
	switch at := r.AsOf.Format(time.RFC3339); {
	case r.Verdict == proof.Complete && len(r.Assertions) == 0:
		page.Text(page.Green("PROVED") + ": nothing is on record" + scope + " as of " + at + ".")
	case r.Verdict == proof.Complete:
		page.Text(page.Green("PROVED") + ": this answer leaves nothing out" + scope + " as of " + at + ".")
	case r.Verdict == proof.Incomplete:
		page.Text(page.Red("INCOMPLETE") + ": the node's answer hides or misstates records. Ask another node.")
	case r.Verdict == proof.Invalid:
		page.Text(page.Red("INVALID") + ": the proof is damaged or forged. Ask another node.")
	case r.Verdict == proof.Stale:
		page.Text(page.Red("STALE") + ": the proof is too old, so it may be missing newer records.")
	default:
		page.Text(page.Red("NOT PROVED") + ": the proof may leave something out.")
	}
}

func describeLog(log proof.LogVerdict) string {
	text := log.Origin + ": " + string(log.Verdict)
	switch {
	case log.SetAside:
		return text + "; set aside, because the node does not count it"
	case log.Closed:
		text += ", up to the move to another home"
	case log.AsOf.IsZero():
		return text
	default:
		text += ", as of " + log.AsOf.Format(time.RFC3339)
	}
	switch {
	case log.Selected:
		return text + "; its own node has picked out the issuer's records, and no other node checks that"
	case len(log.CheckedBy) == 0:
		return text + "; no other node has checked this index yet"
	}
	return text + "; index checked by " + strings.Join(log.CheckedBy, ", ")
}
