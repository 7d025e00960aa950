package report

import (
	"bytes"
	"encoding/json"
	"io"
	"time"
	"unicode/utf8"

	"mirnode/conformance"
	"mirnode/conformance/cases"
)

// Shape names the format of the JSON report. It changes when a member's meaning does; new members
// may be added under the same name.
//
// The document is one object: report (this name), target, suite, seed, suffix, started (RFC 3339),
// tookMs, interrupted, stopped (the reason), broke (how the target broke down by itself, which
// ended the run), repeat (the command that runs a case again when --only and its ID are added),
// selection {only, skip (patterns), chosen, all (cases for this kind of target), ran, partial (ran
// is less than all)}, verdict {conforms (expected failures count as failures), code (the program's
// exit code, for which they do not count), text}, counts {total, pass, fail, skip, expectedFailure,
// unexpectedPass, choice, byLevel {MUST…: counts}, bySection {name: counts}}, and outcomes in the
// order of the sections. An outcome is status ("pass", "fail", "skip", "expected-failure",
// "unexpected-pass", "choice"), section, case (the content of its file), message, skipped, choice,
// reason (of an expected failure), tookMs, and exchanges. An exchange is what, atMs, unanswered,
// and sent and received as text, or sentBase64 and receivedBase64 if they are not UTF-8.
//
// A case that could not be tested has the status "skip" and untested: true. If there are such cases,
// causes groups them, with the most frequent cause first: {cause, untested (IDs), failed (the IDs of
// failures that it may explain)}.
const Shape = "mir-conformance-report/1"

type jsonReport struct {
	Report      string        `json:"report"`
	Target      string        `json:"target"`
	Suite       string        `json:"suite"`
	Seed        string        `json:"seed"`
	Suffix      string        `json:"suffix"`
	Started     time.Time     `json:"started"`
	TookMs      float64       `json:"tookMs"`
	Interrupted bool          `json:"interrupted"`
	Stopped     string        `json:"stopped,omitempty"`
	Broke       string        `json:"broke,omitempty"`
	Repeat      string        `json:"repeat,omitempty"`
	Selection   jsonSelection `json:"selection"`
	Verdict     jsonVerdict   `json:"verdict"`
	Counts      jsonAllCounts `json:"counts"`
	Causes      []jsonCause   `json:"causes,omitempty"`
	Outcomes    []jsonOutcome `json:"outcomes"`
}

type jsonCause struct {
	Cause    string   `json:"cause"`
	Untested []string `json:"untested"`
	Failed   []string `json:"failed,omitempty"`
}

type jsonSelection struct {
	Profile string   `json:"profile,omitzero"`
	Only    []string `json:"only,omitempty"`
	Skip    []string `json:"skip,omitempty"`
	Chosen  int      `json:"chosen"`
	All     int      `json:"all"`
	Ran     int      `json:"ran"`
	Partial bool     `json:"partial"`
}

type jsonVerdict struct {
	// Conforms: every tested MUST and SHOULD passed, at least one was tested, and the run finished.
	// If selection.partial is set, this is about a part.
	Conforms bool   `json:"conforms"`
	Code     int    `json:"code"`
	Text     string `json:"text"`
}

type jsonCounts struct {
	Total int `json:"total"`
	conformance.Counts
}

type jsonAllCounts struct {
	jsonCounts
	ByLevel   map[cases.Level]jsonCounts `json:"byLevel"`
	BySection map[string]jsonCounts      `json:"bySection"`
}

type jsonOutcome struct {
	Status    conformance.Status `json:"status"`
	Section   string             `json:"section"`
	Case      *cases.Case        `json:"case"`
	Message   string             `json:"message,omitempty"`
	Skipped   string             `json:"skipped,omitempty"`
	Untested  bool               `json:"untested,omitempty"`
	Choice    string             `json:"choice,omitempty"`
	Reason    string             `json:"reason,omitempty"`
	TookMs    float64            `json:"tookMs"`
	Exchanges []jsonExchange     `json:"exchanges,omitempty"`
}

type jsonExchange struct {
	What           string  `json:"what"`
	AtMs           float64 `json:"atMs"`
	Unanswered     bool    `json:"unanswered,omitempty"`
	Sent           string  `json:"sent,omitempty"`
	SentBase64     []byte  `json:"sentBase64,omitempty"`
	Received       string  `json:"received,omitempty"`
	ReceivedBase64 []byte  `json:"receivedBase64,omitempty"`
}

func writeJSON(w io.Writer, r *conformance.Result) error {
	report := jsonReport{
		Report: Shape, Target: r.Target, Suite: r.Version, Seed: r.Seed, Suffix: r.Suffix, Started: r.Started.UTC(),
		TookMs: milliseconds(r.Took), Interrupted: r.Interrupted, Stopped: r.Stopped, Broke: r.Broke,
		Repeat: r.Repeat, Selection: selectionJSON(r),
		Verdict: jsonVerdict{Conforms: r.Conforms(), Code: r.Code(), Text: Verdict(r)},
		Counts: jsonAllCounts{
			jsonCounts: inJSON(r.Counts()), ByLevel: make(map[cases.Level]jsonCounts),
			BySection: make(map[string]jsonCounts),
		},
		Outcomes: make([]jsonOutcome, 0, len(r.Outcomes)),
	}
	for _, l := range r.CountsByLevel() {
		report.Counts.ByLevel[l.Level] = inJSON(l.Counts)
	}
	for _, c := range causes(r) {
		report.Causes = append(report.Causes, jsonCause{c.Text, idsOf(c.Untested), idsOf(c.Failed)})
	}
	for _, s := range sections(r) {
		report.Counts.BySection[s.Name] = inJSON(s.Counts)
	}
	for i := range r.Outcomes {
		report.Outcomes = append(report.Outcomes, outcomeJSON(&r.Outcomes[i]))
	}
	var b bytes.Buffer
	encoder := json.NewEncoder(&b)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", " ")
	if err := encoder.Encode(report); err != nil {
		return err
	}
	_, err := w.Write(escapeActive(b.Bytes()))
	return err
}

func selectionJSON(r *conformance.Result) jsonSelection {
	ran, all := r.Extent()
	chosen := r.Selection.Chosen
	if r.Selection.All == 0 { // unknown: all cases of the run
		chosen = all
	}
	return jsonSelection{
		Profile: string(r.Selection.Profile),
		Only:    r.Selection.Only, Skip: r.Selection.Skip, Chosen: chosen, All: all, Ran: ran, Partial: ran < all,
	}
}

func outcomeJSON(o *conformance.Outcome) jsonOutcome {
	f := &o.Finding
	out := jsonOutcome{
		Status: o.Status, Section: o.Case.Section(), Case: o.Case, Message: f.Message, Skipped: f.Skipped,
		Untested: f.Untested, Choice: f.Choice, Reason: o.Reason, TookMs: milliseconds(f.Duration),
	}
	for i := range f.Exchanges {
		e := &f.Exchanges[i]
		x := jsonExchange{What: e.What, AtMs: milliseconds(e.At), Unanswered: e.Unanswered}
		x.Sent, x.SentBase64 = textOrBytes(e.Sent)
		x.Received, x.ReceivedBase64 = textOrBytes(e.Received)
		out.Exchanges = append(out.Exchanges, x)
	}
	return out
}

func textOrBytes(b []byte) (string, []byte) {
	if utf8.Valid(b) {
		return string(b), nil
	}
	return "", b
}

func inJSON(c conformance.Counts) jsonCounts {
	return jsonCounts{c.Total(), c}
}

func milliseconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

// escapeActive escapes characters that act on a terminal, which means the same in JSON. Outside
// strings there are only line breaks, which stay. It also escapes the replacement character, which
// encoding/json does itself only before Go 1.27.
func escapeActive(document []byte) []byte {
	out := make([]byte, 0, len(document))
	for _, r := range string(document) {
		if r == utf8.RuneError || (isActive(r) && r != '\n') {
			out = append(out, escape(r)...)
		} else {
			out = utf8.AppendRune(out, r)
		}
	}
	return out
}
