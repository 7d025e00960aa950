package assertion

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/internal/command/cli"
	"mirnode/internal/command/issuer"
	"mirnode/internal/command/keyfile"
	"mirnode/internal/media/extent"
	"mirnode/internal/media/likeness/scan"
	"mirnode/iscc"
	"mirnode/iscc/media"
	"mirnode/protocol"
	"mirnode/words"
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
	if err := a.checkCodable(); err != nil {
		return iscc.Code{}, err
	}
	if a.mime == scan.PDF {
		return scan.NewFile(a.path, a.mime).Code(cmd.Context())
	}
	return media.Code(cmd.Context(), a.path, a.mime)
}

// checkCodable returns an error unless the file is of a kind that has codes, and can be read again.
func (a *artifact) checkCodable() error {
	if a.remote || !scan.Has(a.mime) {
		return media.ErrOther
	}
	return a.checkRegular()
}

func (a *artifact) checkRegular() error {
	if info, err := os.Stat(a.path); a.path == cli.StdinName || err != nil || !info.Mode().IsRegular() {
		return errors.New("it comes from a pipe: name the file instead")
	}
	return nil
}

// wantedCode returns the code that a signer publishes, unless a flag says no. If the file has none, it
// tells the signer that only the exact file will be found.
func (a *artifact) wantedCode(cmd *cobra.Command) (code iscc.Code, ok bool) {
	if without, _ := cmd.Flags().GetBool(flagNoCode); without {
		return code, false
	}
	err := a.checkCodable()
	if err == nil {
		a.scanned = a.newScan(cmd)
		code, err = a.scanned.Code(cmd.Context())
	}
	withDetail, _ := cmd.Flags().GetBool("detail-code")
	switch {
	case err == nil:
	case !errors.Is(err, media.ErrOther):
		cli.Note(cmd, "%s has no content code, so only exact copies of it are found: %v.", a.path, err)
	case withDetail:
		cli.Note(cmd, "warning: %s gets no detail code, which needs a picture, a PDF, a video or sound. "+
			"Readers will find only this exact file.", a.path)
	case !a.remote && !cli.WantsJSON(cmd):
		cli.Note(cmd, "Readers will find only exact copies of %s, because it is not a picture, a video or a PDF.", a.path)
	}
	return code, err == nil
}

// newScan prepares to decode the file. The user hears at once if it is a video that is too long to compare.
func (a *artifact) newScan(cmd *cobra.Command) *scan.File {
	path := a.path
	if path == cli.StdinName {
		path = ""
	}
	file := scan.NewFile(path, a.mime)
	file.OnLongVideo = func() {
		cli.Note(cmd, "%s lasts more than two hours, so its frames cannot be compared. Making its content codes "+
			"can take many minutes.", a.path)
	}
	return file
}

// forgetPicture frees the decoded picture, since one command can name thousands of files.
func (a *artifact) forgetPicture() { a.scanned = nil }

// addCodes signs and sends the code or the further codes of an assertion's file, after completing the
// payload. It returns how many codes it has sent, which is fewer if the key's vault cannot sign them all.
func (signer *assertionSigner) addCodes(id string, a *artifact, p protocol.ContentCodePayload) (int, error) {
	p.IssuerID, p.Timestamp = signer.id.IssuerID, timestampNow()
	if _, err := hex.Decode(p.Artifact[:], []byte(a.hash)); err != nil {
		return 0, err
	}
	p = signer.key.FitCodes(p)
	signed, err := signer.sign(p.Encode())
	if err != nil {
		return 0, err
	}
	_, _, err = cli.Send[client.Written](signer.home, http.MethodPost, "/assertions/"+id+"/content-code", signed)
	return len(p.Codes()), err
}

// publishCode publishes a file's codes after its assertion, which must not wait for a long video. The
// error is that of [unsignedCodes]. Any other failure is only a warning, because the assertion stands
// and older nodes accept no codes.
func (signer *assertionSigner) publishCode(id string, a *artifact) error {
	if a.isSound() {
		return signer.publishSound(id, a)
	}
	code, ok := a.wantedCode(signer.cmd)
	if !ok {
		return nil
	}
	done := "would be published too"
	if !signer.flags.dryRun {
		if _, err := signer.addCodes(id, a, protocol.ContentCodePayload{Code: code}); err != nil {
			return reportCode(signer.cmd, a, err)
		}
		done = "is published too"
	}
	if !cli.WantsJSON(signer.cmd) {
		cli.Note(signer.cmd, "The content code of %s %s, so that re-encoded copies lead here: %s", a.path, done,
			code.String())
		a.noteExtent(signer.cmd)
	}
	if err := signer.publishFurther(id, a); err != nil || !signer.flags.detail {
		return err
	}
	return signer.publishDetail(id, a)
}

// noteExtent tells the signer if the codes describe only one page, frame or picture of the file.
func (a *artifact) noteExtent(cmd *cobra.Command) {
	if a.mime == scan.PDF {
		cli.Note(cmd, "Its codes describe only its first page. To cover another page, sign a picture of that page.")
		return
	}
	switch part, err := a.scanned.Extent(cmd.Context()); {
	case err != nil || media.IsVideo(a.mime):
	case part == extent.FirstFrame:
		cli.Note(cmd, "Its codes describe only its first frame. To cover another frame, sign a picture of that frame.")
	case part == extent.OnePicture:
		cli.Note(cmd, "Its codes describe only one of its pictures. To cover another, sign it as a separate file.")
	}
}

// reportCode returns an error if a vault has not signed the content code, and otherwise prints a warning.
func reportCode(cmd *cobra.Command, a *artifact, err error) error {
	if errors.Is(err, keyfile.ErrSigner) {
		return unsignedCodes("content code is", "", a, err)
	}
	cli.Note(cmd, "warning: the content code is not published (%v). Later: mir assertion match %s",
		cli.FaultOf(err).Message, cli.ShellQuote(a.path))
	return nil
}

// unsignedCodes returns the error for codes that a vault has not signed. Like any other failure of a
// vault, it ends the program with exit code 2. flags are those that `mir assertion match` needs for them.
func unsignedCodes(codesAre, flags string, a *artifact, err error) error {
	return cli.WithHint(fmt.Sprintf("the file is signed, but its %s not published: %v", codesAre, err),
		"Once the vault can sign, add what is missing with: mir assertion match "+flags+cli.ShellQuote(a.path))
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
