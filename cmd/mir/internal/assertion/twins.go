package assertion

import (
	"slices"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/format/footage"
	"mirnode/internal/reading/gather"
	"mirnode/internal/trust/position"
	"mirnode/protocol"
)

// reportTwins follows the frames of a claimed or denied video, if they are among the added families. It
// looks the video up as a reader would, and says whether that reader could tell it from each similar
// video about which the issuer has said the opposite.
func (signer *assertionSigner) reportTwins(kind protocol.AssertionType, a *artifact, added []string) {
	if opposites[kind] == "" || signer.flags.dryRun || !slices.Contains(added, footage.Family) {
		return
	}
	ctx := signer.cmd.Context()
	own := client.Filter{Issuer: signer.id.IssuerID}
	found, err := gather.Of(ctx, a.scanned).Ask(ctx, signer.anybody(), a.hash, own)
	if err != nil {
		cli.Note(signer.cmd, "warning: %s is not compared with your other videos: %s.",
			a.path, cli.FaultOf(err).Message)
		return
	}
	for _, m := range found.Similar.All() {
		onlyRelated := m.Weak() && !position.Unchanged(m.Tracks.Frames)
		if m.ArtifactHash == a.hash || onlyRelated {
			continue
		}
		for _, other := range m.Assertions {
			if other.Type == opposites[kind] && !other.Revoked && other.SupersededBy == "" {
				signer.reportTwin(a, &other, m.Tracks)
			}
		}
	}
}

func (signer *assertionSigner) reportTwin(a *artifact, other *client.Assertion, tracks client.Tracks) {
	verb := "claimed"
	if other.Type == protocol.NotIssuedBy {
		verb = "denied"
	}
	if position.Changed(tracks.Frames) || position.Changed(tracks.Sound) {
		if !cli.WantsJSON(signer.cmd) {
			cli.Note(signer.cmd, "Readers will see that %s differs from the similar video that you have %s (%s).",
				a.path, verb, other.ID)
		}
		return
	}
	advice := "A copy of either may lead to both statements, so describe the difference in the denial's context."
	if tracks.Frames.Outcome == "" {
		advice = "That file has no detailed frame codes. If it is a public video, run: mir assertion match" +
			cli.SameFlags(signer.cmd, "identity") + " --detail-code FILE"
	}
	cli.Note(signer.cmd, "warning: the codes cannot tell %s from a file that you have %s (%s). %s",
		a.path, verb, other.ID, advice)
}
