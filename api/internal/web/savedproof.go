package web

import (
	"errors"
	"slices"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/api/pages"
	"mirnode/assertions/proof"
	"mirnode/internal/base/refusal"
	"mirnode/internal/format/language"
	"mirnode/internal/format/sharelink"
	"mirnode/internal/reading/words"
	"mirnode/internal/serving/rules/savedproof"
)

// unnamedMirror stands for a mirror in a saved proof. People pass proofs on, and a mirror's host name is
// private. Proofs are always in English.
const unnamedMirror = "a private mirror"

// savedProof is GET /proof/{id}. The file has a script, so it is a download, and never a page of
// this origin.
func (a *API) savedProof(c *gin.Context) error {
	if err := a.Wire.Charge(c, a.Limit.Read, costlyRead-1); err != nil {
		return err
	}
	return a.writeShared(c, language.Choice{}, "application/octet-stream", func(s *shared, b []byte) ([]byte, error) {
		page, err := a.proofPage(c, s)
		if err != nil {
			return b, err
		}
		id := s.answer.Question.ID
		c.Header("Content-Disposition", `attachment; filename="mir-proof-`+id[len(id)-64:][:12]+`.html"`)
		c.Header("Content-Security-Policy", wire.StrictCSP[0]+"; sandbox allow-downloads")
		return page.Append(b)
	})
}

// proofPage returns the proof of a link's answer.
func (a *API) proofPage(c *gin.Context, s *shared) (pages.Saved, error) {
	ctx, asker := c.Request.Context(), a.Wire.ClientKey(c)
	if a.Coverage.Now().MirrorOf() != "" {
		s.Name = unnamedMirror
		s.show(s.answer)
	}
	if s.FromLink != "" && sharelink.IsFromFile(c.Request.URL.Query()) {
		s.FromLink = words.Text("saved.compared")
	}
	var data *proof.Saved
	var proved []string
	var err error
	if claim := s.answer.Claim; claim != nil {
		data, err = a.Prover.ProveClaim(ctx, asker, claim.Signed, s.source.claimFacts)
		proved = []string{s.ID}
	} else {
		data, proved, err = a.Prover.ProveAssertions(ctx, asker, s.assertionIDs())
	}
	if errors.Is(err, savedproof.ErrNothingToProve) {
		return pages.Saved{}, s.nothingToProve()
	}
	if err != nil {
		return pages.Saved{}, err
	}
	return pages.NewSaved(s.Share, s.answer, data, proved, a.Now()), nil
}

// nothingToProve refuses a proof in the look-up's own words, which say whether the node lacks records.
func (s *shared) nothingToProve() error {
	const hint = "that is not evidence of anything. If you gave only a hash, look up the file itself to find similar files"
	return refusal.New(refusal.NotFound, hint, "no proof can be saved. %s", s.Headline.String())
}

// assertionIDs returns only the assertion if the link has nothing but its ID, and otherwise all that the page
// shows. The named one and those with a sentence come first, because a proof has limited room.
func (s *shared) assertionIDs() (ids []string) {
	if q := s.answer.Question; q.IsOfAssertion() {
		ids = []string{q.ID}
		if q.Query() == "" {
			return ids
		}
	}
	add := func(id string) {
		if !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	for _, said := range s.answer.File.Grounds() {
		add(said.Assertion.ID)
	}
	for _, statement := range s.Statements {
		add(statement.ID)
	}
	for _, like := range s.Alike {
		add(like.ID)
	}
	return ids
}
