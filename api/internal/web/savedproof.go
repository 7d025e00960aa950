package web

import (
	"cmp"
	"errors"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/api/pages"
	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/format/language"
	"mirnode/internal/reading/position"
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
		id := cmp.Or(s.only, s.ID)
		c.Header("Content-Disposition", `attachment; filename="mir-proof-`+id[len(id)-64:][:12]+`.html"`)
		c.Header("Content-Security-Policy", wire.StrictCSP[0]+"; sandbox allow-downloads")
		return page.Append(b)
	})
}

// proofPage returns the proof of what a link names. For a file, it words only what was proved.
func (a *API) proofPage(c *gin.Context, s *shared) (page pages.Saved, err error) {
	ctx, asker := c.Request.Context(), a.Wire.ClientKey(c)
	page = pages.Saved{Share: s.Share, Time: a.Now()}
	if a.Coverage.Now().MirrorOf() != "" {
		page.Name = unnamedMirror
	}
	if s.claim != nil {
		page.Data, err = a.Prover.ProveClaim(ctx, asker, s.claim, s.claimFacts)
		return page, err
	}
	proved := client.Lookup{Conflicts: s.State == words.Disagree}
	page.Data, proved.Assertions, err = a.Prover.ProveAssertions(ctx, asker, s.assertionIDs())
	if errors.Is(err, savedproof.ErrNothingToProve) {
		return page, s.nothingToProve()
	}
	if err != nil {
		return page, err
	}
	answer := position.Weigh(position.Evidence{Lookup: &proved, Asked: s.asked, Issuer: s.issuer})
	page.Reading, _ = words.ReadAnswer(answer, page.Name)
	page.Partly = len(proved.Assertions) < len(s.Statements) || s.lookup.Truncated || s.Damaged
	return page, nil
}

// nothingToProve refuses a proof in the look-up's own words, which say whether the node lacks records.
func (s *shared) nothingToProve() error {
	const hint = "that is not evidence of anything. A proof covers only the exact file, so if a look-up finds a " +
		"similar one, save the proof of that file"
	return refusal.New(refusal.NotFound, hint, "no proof can be saved. %s", s.Headline.String())
}

// assertionIDs returns the assertion that the link names, or else all that its page shows.
func (s *shared) assertionIDs() (ids []string) {
	if s.only != "" {
		return []string{s.only}
	}
	for _, statement := range s.Statements {
		ids = append(ids, statement.ID)
	}
	return ids
}
