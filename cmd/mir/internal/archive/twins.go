package archive

import (
	"net/http"
	"slices"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/media/likeness/scan"
	"mirnode/internal/reading/gather"
	"mirnode/internal/reading/position"
	"mirnode/internal/signing"
	"mirnode/protocol"
)

// Opposites has the types of assertion that contradict each other.
var Opposites = map[protocol.AssertionType]protocol.AssertionType{
	protocol.IssuedBy: protocol.NotIssuedBy, protocol.NotIssuedBy: protocol.IssuedBy,
}

// Twins tells a signer whether readers can tell a video from its twins, which are the similar videos
// about which the issuer has said the opposite.
type Twins struct {
	Command *cobra.Command
	Home    *cli.Client // without the API key
	Issuer  string
	Type    protocol.AssertionType // of the statement that has just received a video's frames
}

// Report looks a video up as a reader would, and prints a line for each twin. The statement stands in any
// case, so a failure is only a warning.
func (t Twins) Report(name, hash string, video *scan.File) {
	if Opposites[t.Type] == "" {
		return
	}
	ctx := t.Command.Context()
	found, err := gather.Of(ctx, video).Ask(ctx, t.Home, hash, client.Filter{Issuer: t.Issuer})
	if err != nil {
		t.warnOfFailure(name, err)
		return
	}
	for _, m := range found.Similar.All() {
		onlyRelated := m.Weak() && !position.Unchanged(m.Tracks.Frames)
		if other := t.oppositeIn(m); other != nil && m.ArtifactHash != hash && !onlyRelated {
			t.reportTwin(name, other, m.Tracks)
		}
	}
}

// oppositeIn returns the active statement that makes a similar file a twin, or nil.
func (t Twins) oppositeIn(m *client.Match) *client.Assertion {
	for _, a := range m.Assertions {
		if a.Type == Opposites[t.Type] && !a.Revoked && a.SupersededBy == "" {
			return &a
		}
	}
	return nil
}

func (t Twins) warnOfFailure(name string, err error) {
	cli.Note(t.Command, "warning: %s is not compared with your other videos: %s.", name, cli.FaultOf(err).Message)
}

func (t Twins) reportTwin(name string, other *client.Assertion, tracks client.Tracks) {
	verb := "claimed"
	if other.Type == protocol.NotIssuedBy {
		verb = "denied"
	}
	if position.Changed(tracks.Frames) || position.Changed(tracks.Sound) {
		if !cli.WantsJSON(t.Command) {
			cli.Note(t.Command, "Readers will see that %s differs from the similar video that you have %s (%s).",
				name, verb, other.ID)
		}
		return
	}
	advice := "A copy of either may lead to both statements, so describe the difference in the denial's context."
	if tracks.Frames.Outcome == "" {
		advice = "That file has no detailed frame codes. If it is a public video, run: " +
			CodesCommand(t.Command, "FILE", signing.Frames)
	}
	cli.Note(t.Command, "warning: the codes cannot tell %s from a file that you have %s (%s). %s",
		name, verb, other.ID, advice)
}

// SuggestGenuine follows the denial of a video that resembles none of the issuer's claims.
func SuggestGenuine(cmd *cobra.Command, name string) {
	if !cli.WantsJSON(cmd) {
		cli.Note(cmd, "If %s was made from a public video of yours, claim that one too, so that its copies lead to "+
			"your claim: mir assert GENUINE --type ISSUED_BY --detail-code --yes", name)
	}
}

// reportTwins follows the frames that a run has published for a video. Few videos have a twin, so it searches
// with the video's codes before it decodes the file again.
func (r *run) reportTwins(f *file, asked *client.Codes) {
	if Opposites[r.Type] == "" || cli.WantsJSON(r.cmd) {
		return
	}
	anybody := *r.Home
	anybody.APIKey = ""
	t := Twins{Command: r.cmd, Home: &anybody, Issuer: r.Issuer, Type: r.Type}
	similar, _, err := cli.Send[client.Similar](t.Home, http.MethodPost, "/assertions/similar", struct {
		client.Codes
		Issuer string `json:"issuer"`
	}{*asked, r.Issuer})
	if err != nil {
		t.warnOfFailure(f.name, err)
		return
	}
	if !slices.ContainsFunc(similar.All(), func(m *client.Match) bool { return t.oppositeIn(m) != nil }) {
		return
	}
	defer f.discardDownload()
	if err := r.fetchAgain(r.cmd.Context(), f); err != nil {
		t.warnOfFailure(f.name, err)
		return
	}
	t.Report(f.name, f.cached.Facts.Hash, scan.NewFile(f.path, f.cached.Facts.Type))
}
