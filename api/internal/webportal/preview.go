package webportal

import (
	"net/http"
	"slices"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/media/footage"
	"mirnode/internal/reading/words"
	"mirnode/protocol"
)

// maxPreviewedText is the longest scope or context in a preview, in bytes. It has room for 500 characters.
const maxPreviewedText = 2000

// previewPage is GET /sign/preview: the headline that a file's public page would have if the issuer
// published an assertion. Only the issuer's own team can ask, because the page puts words into the
// issuer's mouth.
func (a *API) previewPage(c *gin.Context) error {
	if a.Hosted == nil || a.Assertions == nil {
		return refusal.ErrNoHome
	}
	ctx := c.Request.Context()
	s, err := a.Auth.Person(c, false)
	if err != nil {
		return a.People.LogInFirst(c, err)
	}
	if _, err := a.Organisations.ActFor(ctx, s, c.Query("issuer")); err != nil {
		return err
	}
	artifact, isHash := wire.ParseHash(c.Query("hash"))
	kind := protocol.AssertionType(c.Query("type"))
	scope, context := c.Query("scope"), c.Query("context")
	tooLong := max(len(scope), len(context)) > maxPreviewedText
	if !isHash || !slices.Contains(protocol.AssertionTypes(), kind) || tooLong {
		return wire.BadRequest(
			"give the file's hash, the type of the assertion, and a scope and a context of up to 500 characters each",
			"this assertion cannot be previewed")
	}
	state, err := a.Issuers.IssuerState(ctx, c.Query("issuer"))
	if err != nil {
		return err
	}
	lookup, err := a.Assertions.Lookup(ctx, artifact, client.Filter{}, "")
	if err != nil {
		return err
	}

	draft := client.Assertion{
		Type: kind, Issuer: state.Describe(), Scope: scope, CreatedAt: a.Now(),
		Signed: client.SignedMembers{Scope: scope, Context: context, Disputes: c.Query("disputes")},
		Anchor: state.KeyAnchor(c.Query("key")).By,
	}
	replaced := func(old client.Assertion) bool { return old.ID == c.Query("replaces") }
	after := *lookup
	after.Assertions = append(slices.DeleteFunc(slices.Clone(lookup.Assertions), replaced), draft)
	if copies := c.Query("copies"); copies != "" {
		return a.previewCopy(c, &after, copies)
	}
	return a.People.WritePage(c, http.StatusOK, "preview.html", words.ReadDraft(&after, a.Wire.Site(c).Name))
}

// copyMatches says how a faithful copy matches, for each kind of code that a signer can publish.
var copyMatches = map[string]client.Match{
	"detail": {Compared: client.ComparedNoDifference},
	"codes":  {},
	"layout": {Grade: client.GradeLayout},
	"frames": {Matched: client.MatchedFrames},
	"sound":  {Matched: client.MatchedSound, Tracks: client.Tracks{Sound: sameSound}},
	"compared-frames": {
		Matched: client.MatchedFrames, Compared: client.ComparedNoDifference, Tracks: client.Tracks{Frames: sameFrames},
	},
	"compared-frames-sound": {
		Matched: client.MatchedFrames, Compared: client.ComparedNoDifference,
		Tracks: client.Tracks{Frames: sameFrames, Sound: sameSound},
	},
}

var (
	sameFrames = client.Track{Outcome: client.ComparedNoDifference, Share: 1, Count: footage.MaxFrames}
	sameSound  = client.Track{Outcome: client.ComparedNoDifference, Share: 1}
)

// previewCopy writes the headline for a reader with a forwarded copy of the file. The draft is the
// last assertion of the look-up.
func (a *API) previewCopy(c *gin.Context, lookup *client.Lookup, copies string) error {
	if copies == "none" {
		return a.People.WritePage(c, http.StatusOK, "preview-copy.html", nil)
	}
	match, known := copyMatches[copies]
	if !known {
		return wire.BadRequest("give detail, codes, layout, frames, sound, compared-frames, compared-frames-sound or none",
			"copies is not a kind of code")
	}
	draft := &lookup.Assertions[len(lookup.Assertions)-1]
	draft.ID = protocol.AssertionID([32]byte{})
	isSound := match.Matched == client.MatchedSound
	if isSound {
		draft.Signed.ArtifactMimeType = "audio/ogg" // every type of sound gets the same words
	}
	match.ArtifactHash = lookup.ArtifactHash
	for _, assertion := range lookup.Assertions {
		if assertion.Issuer.ID == draft.Issuer.ID && !assertion.Revoked {
			match.Assertions = append(match.Assertions, assertion)
		}
	}
	similar := client.Similar{Code: "ISCC:EE", Matches: []client.Match{match}} // the prefix of a picture's code
	if isSound {
		similar = client.Similar{Sound: 1, Candidates: similar.Matches}
	}
	reading, _ := words.ReadSimilar(new(client.Lookup), &similar, a.Wire.Site(c).Name)
	return a.People.WritePage(c, http.StatusOK, "preview-copy.html", reading)
}
