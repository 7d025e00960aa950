package assertion

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/archive"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/issuer"
	"mirnode/internal/media"
	"mirnode/internal/media/convert"
	"mirnode/internal/media/likeness/scan"
	"mirnode/internal/reading/words"
	"mirnode/internal/signing"
	"mirnode/iscc"
)

const flagNoCode = "no-content-code"

// NewCodeCommand returns `mir code`.
func NewCodeCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "code FILE...",
		Short: "Print the content code of pictures and videos, by which re-encoded copies are found",
		Long: "Prints the Image-Code or Video-Code of ISO 24138 (ISCC), with 256 bits. Videos need ffmpeg. The exit " +
			"code is 1 if a file has none.\n\n" +
			"With --json, it also prints a picture's views or a video's frames, which a search needs for a strong\n" +
			"match. Without the member \"file\", that object is the body of POST /assertions/similar.",
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) (failed error) {
			for _, name := range args {
				if err := printCode(cmd, name); err != nil {
					printFileError(cmd, name, err)
					failed = cli.Rejected(nil)
				}
			}
			return failed
		},
	}
}

func printCode(cmd *cobra.Command, name string) error {
	a, err := readArtifact(cmd, name)
	if err != nil {
		return err
	}
	code, err := a.code(cmd)
	if errors.Is(err, convert.ErrNoSignature) && cli.WantsJSON(cmd) {
		cli.Note(cmd, "%s", archive.Unmade(name, signing.Code, err))
		frames, err := json.Marshal(a.searchable(cmd).Codes())
		return cmp.Or(err, printWith(cmd, frames, [2]string{"file", name}))
	}
	if err != nil {
		return fmt.Errorf("no content code: %w", err)
	}
	if cli.WantsJSON(cmd) {
		codes := a.searchable(cmd).Codes()
		codes.Code = "" // it comes first
		further, err := json.Marshal(codes)
		if err != nil {
			return err
		}
		return printWith(cmd, further, [2]string{"code", code.String()}, [2]string{"file", name})
	}
	return cli.Print(cmd, "%s  %s\n", code.String(), name)
}

// code returns the exact code of the standard. A PDF gets that of its first page.
func (a *artifact) code(cmd *cobra.Command) (iscc.Code, error) {
	if a.remote || !scan.Has(a.mime) {
		return iscc.Code{}, media.ErrOther
	}
	file := a.scan(cmd)
	if err := file.CheckRegular(); err != nil {
		return iscc.Code{}, err
	}
	if a.mime == scan.PDF || media.IsVideo(a.mime) {
		return file.Code(cmd.Context())
	}
	return media.Code(cmd.Context(), file.Path(), a.mime)
}

func describeLikeness(page *cli.Page, like *words.Likeness) {
	page.Line()
	for _, sentence := range append([]words.Sentence{like.Says}, like.Cautions...) {
		page.Sentence(issuer.Spans(page, sentence)...)
	}
	page.Fact("name", issuer.ChosenName(like.Name)...)
	if !like.Quoted {
		page.Fact("context", cli.Untrusted(like.Context))
	}
	page.Add("issuer", like.Standing)
	page.Add("since", like.Since)
	page.Add("ended", like.Ended.String())
	page.Add("alike", like.Facts[len(like.Facts)-1].Value)
	page.Add("that file", like.Hash)
	page.Add("id", like.ID)
}
