package words

import (
	"slices"

	"mirnode/internal/format/sharelink"
	"mirnode/internal/reading/position"
)

// Query returns the query, with its "?", that makes the page of the file show this reading again. It is
// "" if the file's hash is enough, or if the reading is nil.
func (r *Reading) Query() string {
	if r == nil || r.from.Answer == nil {
		return ""
	}
	return r.from.Question().Query()
}

// ProofPath returns the path of the proof of this reading, given the ID of its file, statement or claim.
func (r *Reading) ProofPath(id string) string {
	var q sharelink.Question
	if r.from.Answer != nil {
		q = r.from.Question()
	}
	q.ID = id
	return q.ProofPath(r.FromLink == "")
}

// OfCopy reports whether any of the reading's sentences is about a similar file.
func (r *Reading) OfCopy() bool {
	return r.from.Answer != nil && slices.ContainsFunc(r.from.Grounds(), isOfCopy)
}

func isOfCopy(s *position.Said) bool { return s.Match != position.MatchExact }

// Preview returns the reading for a link's preview, or nil if this one will do. Anybody can write a link
// that names any statement, and a preview appears under the node's name. So where only the link says
// that a file matches, the preview asks the reader to check, and has no position in its sign or colour, and no quote.
func (r *Reading) Preview() *Reading {
	w := r.from
	if r.FromLink == "" {
		return nil
	}
	preview := *r
	preview.Caveat, preview.Related, preview.Quotes = w.text("caveat.unchecked"), nil, nil
	all := slices.Concat([]Addition{{Says: r.Headline, Cautions: r.Cautions}}, r.Additions, r.Related)
	if len(w.Shown) == 0 { // the headline only says that something was found
		all = []Addition{{Cautions: slices.Concat(w.cautionsAbout(w.Grounds()[0]), r.Cautions)}}
	}
	for i, s := range w.Grounds() {
		if isOfCopy(s) {
			all[i].Says = w.withStatement("match.unchecked", s)
		}
	}
	preview.Headline, preview.Cautions, preview.Additions = all[0].Says, all[0].Cautions, all[1:]
	lead := w.Grounds()[0]
	if isOfCopy(lead) {
		preview.Colour, preview.Denied, preview.Method = grey, false, ""
		preview.setSign(signUncertain)
	}
	if lead.Extent.OnePart() {
		preview.Caveat += " " + w.text("search.only."+string(lead.Extent))
	} else if lead.Match.Limited() {
		preview.Caveat += " " + w.text("caveat.unchecked.differs")
	}
	return &preview
}

// addPrefaces says what a reader must know about the link before the headline.
func (w wording) addPrefaces(r *Reading) {
	if w.Linked && r.OfCopy() {
		r.FromLink = w.text("like.linked")
	}
	if w.Evidence.NamedEnded && r.State != Withdrawn {
		r.NamedEnded = w.text("state.ended.named")
	}
}

// Prefaces returns the sentences that stand before the headline. Whatever shows the headline shows them too.
func (r *Reading) Prefaces() []string {
	return slices.DeleteFunc([]string{r.FromLink, r.NamedEnded}, func(text string) bool { return text == "" })
}
