package words

import (
	"slices"

	"mirnode/client"
	"mirnode/internal/media/extent"
	"mirnode/internal/reading/position"
)

// This file words the matches that rest on less than the whole of a file. The limit comes first.

// aboutScene words a statement about a video that was not compared.
func (w wording) aboutScene(s *position.Said) Sentence {
	switch {
	case s.OtherFile:
		return w.withStatement("match.scene.other", s)
	case s.Found.Matched == client.MatchedFrame:
		return w.withStatement("match.scene.still", s)
	case w.followsScene(s):
		return w.withStatementAbout("second-video", "match.scene.again", s)
	}
	return w.withStatement("match.scene", s)
}

// followsScene reports whether a statement stands under a headline that has already stated this limit.
func (w wording) followsScene(s *position.Said) bool {
	return slices.Index(w.Shown, s) > 0 && w.Shown[0].Extent == extent.Scene
}

// aboutOnePart words a statement that was found by one page, frame or picture of the reader's file.
func (w wording) aboutOnePart(s *position.Said, form string) Sentence {
	finding := w.aboutSimilarFile(s, form)
	if key := "extent." + string(s.Match); Has(key) && !s.Partial() {
		finding = w.withStatement(key, s)
	}
	return w.say("extent."+string(s.Extent), finding)
}

// addExtras says what the reader's recording holds that no match has taken into account.
func (w wording) addExtras(r *Reading) {
	if !slices.ContainsFunc(w.Listed, isOfCopy) {
		return
	}
	for _, name := range w.Extras.Names() {
		r.Cautions = append(r.Cautions, w.say("extras."+name))
	}
}

// isDocument reports whether a statement is about a PDF, whose codes describe only its first page.
func isDocument(s *position.Said) bool {
	return s.Assertion.Signed.ArtifactMimeType == "application/pdf"
}

// copyKey returns the key of the text that says from what the reader's file shows no difference. A record
// does not say how many pages or frames its file has, so its media type has to do.
func copyKey(s *position.Said) string {
	switch {
	case isDocument(s):
		return "method.copy.page"
	case s.Assertion.Signed.ArtifactMimeType == "image/gif":
		return "method.copy.frame"
	case s.Mirrored: // a caution has named that difference
		return "method.copy.mirrored"
	case s.Label == "edited": // the usual words would seem to contradict the label
		return "method.copy.edited"
	}
	return "method.copy"
}

// otherFile returns the words that introduce a quote which may not be about the reader's file, or "".
func (w wording) otherFile(s *position.Said) string {
	mayDiffer := s.Match.Limited() || s.Extent != extent.Whole || s.OtherFile
	switch {
	case !mayDiffer || s.Match.Weak():
		return ""
	case position.IsVideo(w.Evidence.Similar, s.Found):
		return w.text("quote.about.video")
	case position.IsSound(s.Found):
		return w.text("quote.about.recording")
	case isDocument(s):
		return w.text("quote.about.document")
	}
	return w.text("quote.about")
}
