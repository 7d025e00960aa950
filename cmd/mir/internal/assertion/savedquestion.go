package assertion

import (
	"slices"

	"mirnode/assertions/proof"
	"mirnode/client"
	"mirnode/internal/format/sharelink"
	"mirnode/internal/reading/position"
	"mirnode/internal/reading/words"
)

// This file handles what a saved proof has besides its signed records: the question of its link, and the
// coverage of its node. Neither is proved, so they only add cautions, and choose what a node is asked today.

// questionOfProof returns a proof's question. It has no ID if the proof has no usable one.
func questionOfProof(saved *proof.Saved) sharelink.Question {
	if q, ok := sharelink.QuestionOf(saved.Question); ok && q.Check() == nil {
		return q
	}
	return sharelink.Question{}
}

// assignQuestion gives a proof's question to the reports on the files that it names. Anybody can put genuine
// statements together, so any other file gets a question of its own.
func assignQuestion(q sharelink.Question, reports []*assertionReport) {
	var hash string // of the file that the question is about
	if !q.IsOfAssertion() {
		hash = q.ID
	}
	var files []string
	for _, r := range reports {
		isLinked := func(m sharelink.Match) bool { return m.AssertionID() == r.AssertionID }
		if r.AssertionID == q.ID {
			hash = r.Artifact
		}
		if r.Artifact == hash || slices.ContainsFunc(q.Matches, isLinked) {
			files = append(files, r.Artifact)
		}
	}
	for _, r := range reports {
		r.question, r.askedFile = sharelink.Question{ID: r.Artifact}, r.Artifact
		if hash != "" && slices.Contains(files, r.Artifact) {
			r.question, r.askedFile = q, hash
		}
	}
}

// isOfSimilarFile reports whether only the proof's link connects a statement with the file in question.
func (r *assertionReport) isOfSimilarFile() bool { return r.askedFile != r.Artifact }

// addUnproved adds the cautions that follow from a proof's question and coverage to each of its reports.
func addUnproved(saved *proof.Saved, reports []*assertionReport) {
	q := questionOfProof(saved)
	assignQuestion(q, reports)
	for _, r := range reports {
		if r.isOfSimilarFile() {
			r.caution(words.Sentence{{Text: "This statement is about another file than the one that the proof " +
				"names, which is " + r.askedFile + ". " + words.Text("like.linked")}})
		}
		for _, limit := range limitsOfMatches(q) {
			r.caution(words.Sentence{{Text: limit}})
		}
		for _, other := range reports {
			if other.isOfSimilarFile() && !r.isOfSimilarFile() {
				r.caution(aboutSimilarFile(other))
			}
		}
		if q.Search == string(position.SearchFailed) {
			r.caution(words.Sentence{{Text: words.Text("search.was.failed")}})
		}
		if warning := savedWarning(saved.Coverage); warning != "" {
			r.caution(words.Sentence{{Text: "The node that saved this proof warned: " + warning}})
		}
	}
}

// limitsOfMatches returns the cautions for a question whose matches are less than whole copies. The details
// are left to a look-up.
func limitsOfMatches(q sharelink.Question) (cautions []string) {
	if slices.ContainsFunc(q.Matches, position.LinkedAsDifferent) {
		cautions = append(cautions, "The proof's link says that its file differs from a similar file.")
	}
	if len(q.Matches) > 0 && (q.Extent != "" || q.Extras != "") {
		cautions = append(cautions, "The proof's link says that only a part of its file was compared.")
	}
	if slices.ContainsFunc(q.Matches, position.LinkedAsPartial) {
		cautions = append(cautions, "The proof's link says that its file only partly matches a similar file.")
	}
	return cautions
}

// aboutSimilarFile mentions a statement that the proof's link connects with the file in question.
func aboutSimilarFile(r *assertionReport) words.Sentence {
	opening := "The proof also has a statement about a similar file: "
	if *r.Revoked {
		opening = "The proof also has a withdrawn statement about a similar file: "
	}
	ending := ". " + words.Text("like.linked")
	return slices.Concat(words.Sentence{{Text: opening}}, r.says, words.Sentence{{Text: ending}})
}

// savedWarning returns what a node's coverage says it may have missed, or "".
func savedWarning(c *client.Coverage) string {
	if c != nil && !c.OutOfDate() && len(c.StaleHomes) > 0 { // their names are unsigned, and so are left out
		return "It had lost touch with an issuer's home, so it may have missed a withdrawal."
	}
	return words.Coverage(c)
}

// caution adds a caution to the report's text and to its JSON, unless the report has it already.
func (r *assertionReport) caution(s words.Sentence) {
	if !slices.Contains(r.Cautions, s.String()) {
		r.cautions = append(r.cautions, s)
		r.Cautions = append(r.Cautions, s.String())
	}
}

// onlyAbout returns the reports on the file with a hash. A statement about a file that the proof's link calls
// similar is left out, since the others mention it. mismatch is the first report that belongs to neither.
func onlyAbout(hash string, reports []*assertionReport) (kept []*assertionReport, mismatch *assertionReport) {
	for _, r := range reports {
		switch {
		case r.Artifact == hash:
			kept = append(kept, r)
		case !slices.ContainsFunc(reports, r.sharesQuestionWith(hash)):
			return nil, r
		}
	}
	if kept == nil {
		return nil, reports[0]
	}
	return kept, nil
}

// sharesQuestionWith returns a test for a report on the file with a hash that has the same question as r.
func (r *assertionReport) sharesQuestionWith(hash string) func(*assertionReport) bool {
	return func(other *assertionReport) bool { return other.Artifact == hash && other.askedFile == r.askedFile }
}
