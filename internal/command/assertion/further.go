package assertion

import (
	"encoding/json"
	"errors"
	"net/http"
	"slices"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/internal/command/cli"
	"mirnode/internal/command/keyfile"
	"mirnode/internal/media/likeness/scan"
	"mirnode/internal/reading/gather"
	"mirnode/protocol"
)

// This file has what the commands do with further codes: those of a picture's crops and views, and
// of a video's frames. Each function expects a file that has a content code.

// furtherCodes are those that a signer publishes for a file.
type furtherCodes scan.Codes

func (f furtherCodes) payload() protocol.ContentCodePayload {
	if f.Video {
		return protocol.ContentCodePayload{Further: &protocol.FurtherCodes{Frames: f.List}}
	}
	return protocol.ContentCodePayload{Further: &protocol.FurtherCodes{Crops: f.List}}
}

// words returns what each code is made of, and which copies the codes find.
func (f furtherCodes) words() (part, copies string) {
	if f.Video {
		return "frame", "excerpts and stills"
	}
	return "crop", "cropped copies"
}

// furtherCodes returns the codes to publish. If there are none, it tells why.
func (a *artifact) furtherCodes(cmd *cobra.Command) furtherCodes {
	made, err := a.scanned.Publish(cmd.Context())
	withDetail, _ := cmd.Flags().GetBool("detail-code")
	switch part, copies := furtherCodes(made).words(); {
	case err != nil:
		cli.Note(cmd, "warning: %s has no codes of crops or frames, so only whole copies are found: %v.", a.path, err)
		return furtherCodes{}
	case len(made.List) > 0 && !made.Document || cli.WantsJSON(cmd):
	case withDetail || made.Video:
		cli.Note(cmd, "%s has too little detail for codes of %ss, so %s may not be found.", a.path, part, copies)
	default:
		cli.Note(cmd, "%s has too little detail for codes of crops, so %s may not be found. Readers who look "+
			"up a copy will see it only as possibly related, unless it has a detail code (--detail-code).",
			a.path, copies)
	}
	return furtherCodes(made)
}

// publishFurther follows the content code. The error is that of [unsignedCodes].
func (signer *assertionSigner) publishFurther(id string, a *artifact) (err error) {
	further := a.furtherCodes(signer.cmd)
	if len(further.List) == 0 {
		return nil
	}
	done, count := "would be published", len(further.List)
	if !signer.flags.dryRun {
		if count, err = signer.addCodes(id, a, further.payload()); err != nil {
			return reportFurther(signer.cmd, a, err)
		}
		done = "are published"
	}
	if cli.WantsJSON(signer.cmd) {
		return nil
	}
	if further.Document {
		cli.Note(signer.cmd, "Further codes %s for the picture without its margins, so that compressed copies lead "+
			"here too.", done)
		return nil
	}
	part, copies := further.words()
	cli.Note(signer.cmd, "Further codes %s for %s, so that %s lead here too.", done, cli.Plural(count, part), copies)
	if left := len(further.List) - count; left > 0 {
		cli.Note(signer.cmd, "The vault's limit (%s) leaves no room for %s.", keyfile.EnvSignLimit,
			cli.Plural(left, "more "+part))
	}
	return nil
}

// reportFurther returns an error if a vault has not signed the codes, and otherwise prints a warning.
func reportFurther(cmd *cobra.Command, a *artifact, err error) error {
	if errors.Is(err, keyfile.ErrSigner) {
		return unsignedCodes("codes of crops or frames are", "", a, err)
	}
	cli.Note(cmd, "warning: the codes of crops or frames are not published (%s). Older nodes do not accept them. "+
		"To try again: mir assertion match %s", cli.FaultOf(err).Message, cli.ShellQuote(a.path))
	return nil
}

// addFurther publishes the file's further codes unless they find the assertion already, and returns
// how many it has published. A picture with a new content code always gets new crops, because any
// earlier ones were made together with a wrong code. The error is that of [unsignedCodes].
func (m *matching) addFurther(a *artifact, id string, newCode bool) (int, error) {
	further := a.furtherCodes(m.cmd)
	count := len(further.List)
	if count == 0 {
		return 0, nil
	}
	found, _, err := sendCodes(m.home, gather.QueryOf(scan.Codes(further)), client.Filter{Issuer: m.issuer})
	replace := newCode && !further.Video
	if err == nil && !replace && slices.ContainsFunc(found.Matches, func(like client.Match) bool {
		return like.ArtifactHash == a.hash && like.Matched != client.MatchedWhole
	}) {
		return 0, nil
	}
	if err == nil && !m.dryRun {
		var signer *assertionSigner
		if signer, err = m.signer(); err == nil {
			count, err = signer.addCodes(id, a, further.payload())
		}
	}
	if err != nil {
		return 0, reportFurther(m.cmd, a, err)
	}
	return count, nil
}

func sendCodes(node *cli.Client, codes client.Codes, f client.Filter) (*client.Similar, json.RawMessage, error) {
	return cli.Send[client.Similar](node, http.MethodPost, "/assertions/similar", struct {
		client.Codes
		Domain string `json:"domain,omitempty"`
		Issuer string `json:"issuer,omitempty"`
	}{codes, f.Domain, f.Issuer})
}
