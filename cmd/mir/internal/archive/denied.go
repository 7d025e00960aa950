package archive

import (
	"cmp"
	"context"
	"fmt"
	"image"
	"slices"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/media"
	"mirnode/internal/media/detail"
	"mirnode/internal/media/likeness/scan"
	"mirnode/internal/reading/position"
	"mirnode/internal/signing"
	"mirnode/protocol"
)

// sameCodeBits is the distance up to which two content codes are as near as those of a file and its
// copy. Resizing a letter can change 12 bits, whereas two weather maps of one series rarely come
// within 16.
const sameCodeBits = 16

// compareRelated takes a closer look at a file that resembles others which are denied or claimed,
// and drops each objection that a reader of the file would not be shown. Every letter on a
// letterhead resembles a forged one. If a picture differs from a denied one only in places, it may
// be the fake with a sticker, and a person has to decide. Keypoints play no part, because every
// forgery shares some with its original.
func (r *run) compareRelated(ctx context.Context, f *file) error {
	defer f.discardDownload()
	s := &f.status
	picture, err := r.pictureToCompare(ctx, f)
	if err != nil && !r.isAlone {
		return fmt.Errorf("it cannot be compared with the files that it resembles: %w", err)
	}
	s.Claims = slices.DeleteFunc(s.Claims, func(claim client.RelatedAssertion) bool {
		return claim.Detail != "" && len(shownOf(matchesOf(protocol.IssuedBy, picture, claim))) == 0
	})
	if len(s.Denied) == 0 {
		return r.checkUnchanged(f)
	}
	denials := matchesOf(protocol.NotIssuedBy, picture, s.Denied...)
	shown := shownOf(slices.Concat(denials, matchesOf(protocol.IssuedBy, picture, s.Claimed...)))
	undecided := slices.DeleteFunc(slices.Clone(s.Denied), func(a client.RelatedAssertion) bool {
		return slices.ContainsFunc(denials, func(m client.Match) bool { return m.Assertions[0].ID == a.ID })
	})
	switch i := slices.IndexFunc(shown, (*position.Said).Denies); {
	case i < 0 && len(undecided) > 0 && undecided[0].Distance <= sameCodeBits:
		// A document has too little detail for a strong match, so even a plain copy is only
		// possibly related.
		advice := "; if it is yours, name it alone and add --yes"
		if !media.IsVideo(f.cached.Facts.Type) { // only pictures are compared here
			advice += ", or give that denial a detail code: " + CodesCommand(r.cmd, "FAKE", signing.Detail)
		}
		s.Opposite = nil
		r.holdDenied(f, "cannot be told from a file that you have denied ("+undecided[0].ID+")", advice)
	case i < 0:
		if len(undecided) > 0 {
			f.warning = "may be related to a file that you have denied (" + undecided[0].ID + ")"
		}
		s.Opposite = nil
	case shown[i].Match == position.MatchDiffers:
		command := cli.Suggested(r.cmd, "mir assert FILE --type ISSUED_BY --yes")
		if r.Consent.Detail {
			command += " --detail-code" // without it, copies of the fake would match this picture too
		}
		s.Opposite = nil
		r.holdDenied(f, "looks like a file that you have denied ("+shown[i].Assertion.ID+"), but differs from it",
			"; if it is yours, name it alone: "+command)
	default:
		s.Opposite = &client.RelatedAssertion{ID: shown[i].Assertion.ID, Similar: shown[i].File}
	}
	return r.checkUnchanged(f)
}

// pictureToCompare decodes a file, or returns nil if no objection to it has a detail code.
func (r *run) pictureToCompare(ctx context.Context, f *file) (*image.Gray, error) {
	hasDetail := func(a client.RelatedAssertion) bool { return a.Detail != "" }
	objections := slices.Concat(f.status.Denied, f.status.Claims)
	if media.IsVideo(f.cached.Facts.Type) || !slices.ContainsFunc(objections, hasDetail) {
		return nil, nil
	}
	if err := r.fetchAgain(ctx, f); err != nil {
		return nil, err
	}
	return scan.NewFile(f.path, f.cached.Facts.Type).Picture(ctx)
}

// matchesOf returns statements of one domain as the results of a reader's search, compared with the
// picture unless that is nil. It leaves out the weak matches about which a comparison says nothing.
func matchesOf(kind protocol.AssertionType, picture *image.Gray, related ...client.RelatedAssertion) []client.Match {
	// The home has checked whose statements they are, so the name of the domain does not matter.
	issuer := client.Issuer{Verification: &client.Verification{By: protocol.ByDomain, Domain: "issuer.invalid"}}
	var matches []client.Match
	for _, a := range related {
		m := client.Match{
			ArtifactHash: a.Similar, Grade: a.Grade, Assertions: []client.Assertion{{ID: a.ID, Type: kind, Issuer: issuer}},
		}
		if code := parseDetail(a.Detail); code != nil && picture != nil {
			if result := code.Compare(picture); result.Outcome != detail.Unknown && !isOfSameSeries(a, result) {
				m.Compared = client.Comparison(result.Outcome)
				m.ComparedShare = result.Frame.Width * result.Frame.Height
			}
		}
		if m.Compared != "" || !m.Weak() {
			matches = append(matches, m)
		}
	}
	return matches
}

// isOfSameSeries reports whether a picture is another one of a template, such as the next day's
// map. Its codes match only weakly, and it differs in far more than a sticker would cover.
func isOfSameSeries(a client.RelatedAssertion, result detail.Result) bool {
	const mostCovered = 0.25
	area := 0.0
	for _, region := range result.Regions {
		area += region.Width * region.Height
	}
	return a.Grade != client.GradeStrong && a.Distance > sameCodeBits && area > mostCovered
}

// shownOf returns the statements about similar files that a reader would get a sentence for.
func shownOf(matches []client.Match) []*position.Said {
	return position.Weigh(position.Evidence{Lookup: &client.Lookup{}, Similar: &client.Similar{Matches: matches}}).Shown
}

// NoteClaims warns of each claim to a file that resembles a denied one, and reports whether there are any.
func NoteClaims(cmd *cobra.Command, name string, claims []client.RelatedAssertion) bool {
	for _, warning := range claimWarnings(cmd, name, claims) {
		cli.Note(cmd, "%s", warning)
	}
	return len(claims) > 0
}

func claimWarnings(cmd *cobra.Command, name string, claims []client.RelatedAssertion) (warnings []string) {
	for _, claim := range claims {
		likeness := "may be related to"
		if claim.Grade == client.GradeStrong {
			likeness = "looks like"
		}
		warnings = append(warnings, fmt.Sprintf("warning: %s %s %s, which you have claimed. If that is the genuine "+
			"original, keep your statement. If it is a copy of the fake, run: %s",
			name, likeness, cmp.Or(claim.Title, claim.Similar), cli.Suggested(cmd, "mir assertion revoke "+claim.ID)))
	}
	return warnings
}

// parseDetail returns the code in a record, or nil if this version cannot read it.
func parseDetail(text string) *detail.Code {
	record, err := protocol.ParseDetailCode([]byte(text))
	if err != nil {
		return nil
	}
	code, err := detail.Parse(record.Code)
	if err != nil {
		return nil
	}
	return code
}
