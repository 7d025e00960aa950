package domain

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/discovery"
	"mirnode/internal/base/amount"
	"mirnode/internal/base/lazyregexp"
	"mirnode/protocol"
)

// The results of a check, as --json shows them.
const (
	checkPassed     = "pass"
	checkWarned     = "warn"
	checkFailed     = "fail"
	checkUnanswered = "unreachable"
)

// checkResult is the result of checking a domain.
type checkResult struct {
	Domain   string              `json:"domain"`
	Result   string              `json:"result"` // pass, warn, fail or unreachable: that of the worst finding
	Findings []discovery.Finding `json:"findings"`
	Report   *discovery.Report   `json:"report"` // without its findings, which are in Findings
	// KeyFacts are what the node knows about the keys, if one was asked.
	KeyFacts []client.KeyFacts `json:"keyFacts,omitempty"`

	outage     bool             // a channel did not answer
	nodeSilent error            // why the node gave no KeyFacts
	coverage   *client.Coverage // of that node
}

// complete reports whether waiting can improve nothing more.
func (r *checkResult) complete() bool {
	return r.Result == checkPassed || r.Result == checkWarned && !r.outage
}

// finding is an additional finding of this program. It replaces the report's finding whose message
// starts with replaces; "": none.
type finding struct {
	discovery.Finding
	replaces string
}

// result merges the report's findings and the additional ones.
func (c *domainCheck) result(report *discovery.Report, additional []finding) *checkResult {
	bare := *report
	bare.Findings = nil
	r := &checkResult{Domain: report.Domain, Report: &bare}
	for _, reported := range report.Findings {
		if !isReplaced(reported, additional) {
			r.Findings = append(r.Findings, c.forProgram(reported, report, additional))
		}
	}
	for _, f := range additional {
		if f.Channel == protocol.WellKnown {
			f.Message = report.WellKnown.Locate(f.Message)
		}
		r.Findings = append(r.Findings, f.Finding)
	}
	warned, failed, unanswered := false, false, false
	for i, f := range r.Findings {
		r.Findings[i].Fix = besideAlias(f.Fix, report)
		outage := f.Level != discovery.Pass && isOutage(f, report)
		r.outage = r.outage || outage
		warned = warned || f.Level == discovery.Warn
		failed = failed || f.Level == discovery.Fail && !outage
		unanswered = unanswered || f.Level == discovery.Fail && outage
	}
	switch {
	case failed:
		r.Result = checkFailed
	case unanswered:
		r.Result = checkUnanswered
	case warned:
		r.Result = checkWarned
	default:
		r.Result = checkPassed
	}
	return r
}

// besideAlias moves proposed records to the target of a CNAME: DNS forbids other records beside one.
func besideAlias(fix string, report *discovery.Report) string {
	name, chain := keyLabel+"."+report.Domain+". ", report.DNS.Chain
	if len(chain) == 0 || !strings.Contains(fix, name) {
		return fix
	}
	return strings.ReplaceAll(fix, name, strings.TrimSuffix(chain[len(chain)-1], ".")+". ") +
		"\nor remove the CNAME at " + name + "and put the record there: DNS allows no record beside a CNAME"
}

// silentResolver matches the message about a resolver that gives no answer, not even an error.
var silentResolver = lazyregexp.New(`(udp|tcp|tls)://\S+: (connection refused|no answer in time)`)

// forProgram rewrites a finding of the report for users of this program.
func (c *domainCheck) forProgram(
	f discovery.Finding, report *discovery.Report, additional []finding,
) discovery.Finding {
	switch {
	case f.Level == discovery.Fail && isOutage(f, report):
		if silentResolver.MatchString(f.Message) {
			f.Fix = "is this resolver running, and is outgoing port 53 open? --resolver udp://ADDR:53 names another " +
				"(env MIR_RESOLVERS). If it works, repair the domain's name server"
		}
		if filteredReply.MatchString(f.Message) {
			f.Fix = "the resolver blocks this name, so choose another one with --resolver udp://ADDR:53"
		}
		if f.Channel == protocol.WellKnown && lacksOnlyARecord(report) {
			f.Fix = "if you have published a key on the website, " + f.Fix
		}
		by := ""
		if f.Channel == protocol.WellKnown && c.served(report.DNS) {
			by = "DNS"
		} else if f.Channel == protocol.DNS && c.served(report.WellKnown) {
			by = "the well-known document"
		}
		if by != "" {
			f.Level = discovery.Warn
			f.Message += "; until it does, claims verify by " + by + " alone, and a key that was published here " +
				"is not withdrawn"
		}
		return f
	case f.Level == discovery.Fail && f.Channel == protocol.WellKnown &&
		report.WellKnown.Status == discovery.StatusRefused:
		f.Fix = "point the domain to a public address; in a closed network, allow its range: --" + cli.FlagAllowRange +
			" 10.0.0.0/8, for example"
		return f
	case f.Channel == protocol.DNS && f.Fix != "" && lacksOnlyARecord(report) && !proposeFix(additional):
		f.Fix = "a TXT record is enough, and needs no website. " + c.recordToAdd()
		return f
	case f.Channel == protocol.WellKnown && report.WellKnown.Status == discovery.StatusAbsent && len(report.DNS.Keys) > 0:
		return discovery.Finding{Channel: f.Channel, Level: discovery.Pass, Message: f.Message + "; DNS alone is enough"}
	}
	return withoutPlaceholders(f, report, additional)
}

// lacksOnlyARecord reports whether DNS has answered without a key while the website is silent. Many bare domains
// have no HTTPS at all, so waiting for the website may never help.
func lacksOnlyARecord(report *discovery.Report) bool {
	return len(report.Keys) == 0 && report.DNS.Status == discovery.StatusAbsent &&
		report.WellKnown.Status == discovery.StatusUnreachable
}

// recordToAdd returns the record of the key that the user has named, or says where to get one.
func (c *domainCheck) recordToAdd() string {
	if c.public != nil {
		return "Add this one:\n" + c.records(c.public)
	}
	return "Add the one that this prints:\nmir key publish --format dns " + c.domain +
		"\nor, if a node signs your events: mir issuer events show"
}

func proposeFix(findings []finding) bool {
	return slices.ContainsFunc(findings, func(f finding) bool { return f.Fix != "" })
}

func isReplaced(reported discovery.Finding, additional []finding) bool {
	return slices.ContainsFunc(additional, func(f finding) bool {
		return f.replaces != "" && strings.HasPrefix(reported.Message, f.replaces)
	})
}

// withoutPlaceholders removes fixes that contain a placeholder for the key, and adds one finding
// about how to get a key. It adds none if the key is known, or if a malformed document is there:
// that may contain the key that signed claims.
func withoutPlaceholders(f discovery.Finding, report *discovery.Report, additional []finding) discovery.Finding {
	if len(report.Keys) > 0 || f.Level == discovery.Pass || isOutage(f, report) {
		return f
	}
	known := report.WellKnown.Status == discovery.StatusInvalid || proposeFix(additional)
	isRedirected := report.WellKnown.Locate("") != ""
	newKey := "mir key new\nmir key publish " + report.Domain
	spelling := "is the name spelt correctly, and registered?"
	if len(report.DNS.Notes) > 0 {
		spelling = "unless the resolver's report above explains this, " + spelling
	}
	f.Fix = ""
	switch {
	case f.Channel == protocol.WellKnown && report.WellKnown.Status == discovery.StatusInvalid:
		f.Fix = "answer 200, with Content-Type: application/json and the document of\nmir key publish --format " +
			"well-known " + report.Domain
	case f.Channel == protocol.WellKnown && isRedirected:
		f.Fix = "if your website has the document, exempt its path from the redirect"
	case f.Channel != "":
	case report.Missing && known:
		f.Fix = spelling
	case report.Missing:
		f.Fix = spelling + " Then publish a key:\n" + newKey
	case !known && isRedirected:
		f.Fix = "if you have no key yet:\n" + newKey
	case !known:
		f.Fix = newKey
	}
	return f
}

// isOutage reports whether a channel did not answer, which may be temporary.
func isOutage(f discovery.Finding, report *discovery.Report) bool {
	return f.Channel == protocol.DNS && report.DNS.Status == discovery.StatusUnreachable ||
		f.Channel == protocol.WellKnown && report.WellKnown.Status == discovery.StatusUnreachable
}

// summary is the result in a few words.
func (r *checkResult) summary() string {
	failures, warnings := 0, 0
	for _, f := range r.Findings {
		switch f.Level {
		case discovery.Fail:
			failures++
		case discovery.Warn:
			warnings++
		}
	}
	words := r.Result
	if failures > 0 {
		words += ", " + amount.Count(failures, "failure")
	}
	if warnings > 0 {
		words += ", " + amount.Count(warnings, "warning")
	}
	return words
}

// page groups the findings by what the user has to edit, and gives each fix once.
func (r *checkResult) page(out io.Writer) *cli.Page {
	page := cli.NewPage(out)
	given := make(map[string]bool)
	for _, group := range []struct {
		channel protocol.Channel
		title   string
	}{{protocol.DNS, "DNS"}, {protocol.WellKnown, "Well-known document"}, {"", "The domain"}} {
		for _, f := range r.Findings {
			if f.Channel != group.channel {
				continue
			}
			if group.title != "" {
				page.Text(page.Bold(group.title))
				group.title = "" // only above the first
			}
			if given[f.Fix] {
				f.Fix = "as above"
			} else if f.Fix != "" {
				given[f.Fix] = true
			}
			writeFinding(page, f)
		}
	}
	page.Text(page.Bold(r.Domain + ": " + r.summary()))
	return page
}

func writeFinding(page *cli.Page, f discovery.Finding) {
	colour := map[discovery.Level]func(string) string{discovery.Pass: page.Green, discovery.Warn: page.Yellow,
		discovery.Fail: page.Red}[f.Level]
	page.Text("  " + colour(string(f.Level)) + "  " + cli.Printable(f.Message))
	lead := "fix:"
	if f.Level == discovery.Pass {
		lead = "note:"
	}
	width := len(lead)
	for line := range strings.SplitSeq(strings.TrimSpace(page.Suggested(f.Fix)), "\n") {
		if line != "" {
			page.Text(fmt.Sprintf("        %-*s %s", width, lead, cli.Printable(line)))
		}
		lead = ""
	}
}

// filteredReply matches the finding about a reply that a resolver's own policy has replaced (RFC 8914).
var filteredReply = lazyregexp.New(`: [A-Z]+, (?:Blocked|Censored|Filtered|Forged Answer)`)
