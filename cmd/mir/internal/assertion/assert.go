package assertion

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/issuer"
	"mirnode/internal/format/sourcelink"
	"mirnode/internal/reading/words"
	"mirnode/protocol"
)

// maxRetryFor bounds the wait for a busy node: the assertion's timestamp must be recent when the
// node receives it.
const maxRetryFor = protocol.AssertionSkew - time.Minute

// flagAsIs confirms that the given file itself is meant.
const flagAsIs = "as-is"

// NewAssertCommand returns `mir assert`.
func NewAssertCommand() *cobra.Command {
	var (
		a    assertFlags
		many importFlags
	)
	cmd := &cobra.Command{
		Use:   "assert (FILE | FOLDER | URL)... --type TYPE",
		Short: "Sign a statement about a file, for example that it is or is not yours",
		Long: "Hashes each file, signs an assertion, and sends the hash and the signature to the issuer's home\n" +
			"node. The file stays on this machine. The answer is saved as a receipt in .mir/receipts, with\n" +
			"everything needed to verify it offline. You can share the printed link with anybody.\n\n" +
			"The context, the scope, and the file's type and size are signed. A title (--display-name) and tags\n" +
			"are public, and you can edit them later (mir assertion edit). The file's name and a note stay at\n" +
			"your home node, where your team sees them.\n\n" +
			"For a folder, or the URL of your website's sitemap or feed, it signs every file that is not signed\n" +
			"yet, and ends with a summary. You can repeat that at any time, and --dry-run lists what it would sign.\n" +
			"At a terminal, the first run shows a summary and asks before it signs.\n\n" +
			"With ISSUED_BY, it holds back files that you have denied or that another domain has claimed, and those\n" +
			"that look like them. A file that you name alone is held back only by your own denial, until you say yes.\n\n" +
			"Options such as --exclude are saved as the rules of their folder or website. A file that they leave out\n" +
			"needs a yes, however you name it. The command asks at a terminal. In a script, it skips the file and\n" +
			"exits with 1.\n\n" +
			"Whatever one command signs is a run, which `mir assertion revoke --run` undoes on any machine.\n\n",
		Example: "  mir assert photo.jpg --type ISSUED_BY\n" +
			"  mir assert fake.mp4 --type NOT_ISSUED_BY --context \"Impersonates our CFO\"\n" +
			"  mir assert photo.jpg --type METHOD --scope \"AI-generated\" --dry-run\n" +
			"  mir assert photos --type ISSUED_BY --credit \"Example News\" --exclude agencies\n" +
			"  mir assert https://news.example/sitemap.xml --type ISSUED_BY --dry-run",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 && a.hash == "" {
				return cli.WithHint("which file? Name one or more, or give --hash",
					"usage: mir assert FILE... --type TYPE")
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if many.wanted(args) {
				return runImport(cmd, &a, many.Options, args)
			}
			return runAssert(cmd, &a, many.Yes, args)
		},
	}
	// Only the help needs the types' meanings, and reading them would slow down every command's start.
	introduction := cmd.Long
	cmd.SetHelpFunc(func(cmd *cobra.Command, args []string) {
		cmd.Long = introduction + assertionTypesHelp()
		cmd.Parent().HelpFunc()(cmd, args)
	})
	a.addFlags(cmd)
	cmd.Flags().StringVar(&a.kind, "type", "", "type of the assertion: "+strings.Join(typeNames(), ", "))
	cmd.Flags().StringVar(&a.hash, "hash", "", "the SHA-256 of a file that is not here, instead of FILE")
	cmd.Flags().BoolVar(&a.asIs, flagAsIs, false, "accept an empty file, or a placeholder for another file")
	cmd.Flags().Bool(flagNoCode, false,
		"do not publish a content code; re-encoded copies of pictures and videos will not be found")
	cmd.Flags().StringVar(&a.link, "link", "",
		"the address of the original or of your correction, on your verified domain; signed")
	cmd.Flags().BoolVar(&a.detail, flagDetail, false, detailCodeHelp)
	cmd.MarkFlagsMutuallyExclusive(flagDetail, flagNoCode)
	many.addTo(cmd)
	cli.RequireFlags(cmd, "type")
	return cmd
}

// assertFlags are the flags of the commands that make assertions.
type assertFlags struct {
	assertionContent
	kind, hash string
	link       string
	detail     bool
	asIs       bool
	dryRun     bool
}

// assertionContent has the content of an assertion, except its type.
type assertionContent struct {
	context, scope, disputes     string
	displayName, note, mime      string
	tags                         []string
	unsignedContext, withoutName bool
}

func (a *assertFlags) addFlags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringVar(&a.context, "context", "", "what people should know, up to 500 characters; signed")
	f.BoolVar(&a.unsignedContext, "unsigned-context", false,
		"leave the context unsigned, so that mir assertion edit can change it later")
	f.StringVar(&a.scope, "scope", "", scopeHelp())
	f.StringVar(&a.disputes, "disputes", "", "ID of the assertion that is disputed; signed")
	f.StringVar(&a.displayName, "display-name", "", "a short title, which is public")
	f.StringArrayVar(&a.tags, "tag", nil, "a tag of up to 50 characters; may be given up to 10 times")
	f.StringVar(&a.note, "note", "", "a note for your team; it is not shown to others, and stays on the home node")
	f.StringVar(&a.mime, "mime-type", "",
		"the file's type, as in image/jpeg (default: detected from its content and extension); signed")
	f.BoolVar(&a.withoutName, flagNoName, false, noNameHelp)
	a.addSendingFlags(cmd)
}

// addSendingFlags adds the flags of the issuer, and of how to send signed statements.
func (a *assertFlags) addSendingFlags(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&a.dryRun, "dry-run", false,
		"send nothing: print what would be signed, and for named files the curl command that would send it")
	issuer.AddIssuerFlags(cmd)
	issuer.AddSigningFlags(cmd)
}

// check validates the flags before any file is read.
func (a *assertFlags) check(cmd *cobra.Command) error {
	cleanTexts(a.tags, &a.context, &a.scope, &a.displayName, &a.note, &a.mime, &a.link)
	if retryFor := cli.RetryFor(cmd); retryFor < 0 || retryFor > maxRetryFor {
		return fmt.Errorf("--retry-for %v: the maximum is %v, because the signed time must be recent", retryFor,
			maxRetryFor)
	}
	if a.unsignedContext && a.context == "" {
		return errors.New("--unsigned-context needs --context")
	}
	if a.unsignedContext && a.link != "" {
		return errors.New("--link is part of the signed context, so it cannot be used with --unsigned-context")
	}
	linked, err := sourcelink.Attach(a.context, a.link)
	if err != nil {
		return fmt.Errorf("--link: %w", err)
	}
	a.context = linked
	if a.disputes != "" {
		id, err := assertionArgument(a.disputes)
		if err != nil {
			return fmt.Errorf("--disputes: %w", err)
		}
		a.disputes = id
	}
	return checkLengths(a.tags, flagText{"context", a.context, protocol.MaxContext},
		flagText{"scope", a.scope, protocol.MaxContext},
		flagText{"display-name", a.displayName, protocol.MaxDisplayName})
}

// cleanTexts prepares pasted texts for signing, in place. Editors for Arabic and Hebrew add invisible
// direction marks, which the protocol refuses and a person cannot find, so they are removed.
func cleanTexts(tags []string, texts ...*string) {
	for i := range tags {
		texts = append(texts, &tags[i])
	}
	isMark := func(r rune) bool { return unicode.Is(unicode.Bidi_Control, r) }
	for _, text := range texts {
		*text = strings.Join(strings.FieldsFunc(cli.FlagText(*text), isMark), "")
	}
}

// flagText is the text of a flag, which may have up to most characters.
type flagText struct {
	flag, text string
	most       int
}

// checkLengths refuses texts that are too long, or whose characters cannot be counted because they
// are not UTF-8. The protocol refuses them too, with all the rules for a text instead of the one
// that is broken.
func checkLengths(tags []string, texts ...flagText) error {
	for _, tag := range tags {
		texts = append(texts, flagText{"tag", tag, protocol.MaxTag})
	}
	for _, t := range texts {
		if !utf8.ValidString(t.text) {
			return cli.WithHint("--"+t.flag+" is not valid UTF-8",
				"Set your terminal to UTF-8, or convert the script or the text, as in: iconv -f LATIN1 -t UTF-8")
		}
		if n := utf8.RuneCountInString(t.text); n > t.most {
			return cli.WithHint(fmt.Sprintf("--%s is too long: it has %d characters", t.flag, n),
				fmt.Sprintf("Shorten it to %d.", t.most))
		}
	}
	return nil
}

// assertionArgument parses the ID of an assertion, in upper or lower case.
func assertionArgument(text string) (string, error) {
	hash, err := protocol.ParseAssertionID(strings.TrimSpace(text))
	if err != nil {
		return "", cli.WithHint(fmt.Sprintf("%q is not an assertion ID", text),
			"An assertion ID is assertion_ followed by 64 hex digits, as `mir assert` and `mir lookup` print it.")
	}
	return protocol.AssertionID(hash), nil
}

// typeNames returns the types of assertions, in the protocol's order.
func typeNames() []string { return cli.Words(protocol.AssertionTypes()) }

// typeFlag parses a type of assertion, in upper or lower case.
func typeFlag(value string) (protocol.AssertionType, error) {
	name := strings.ToUpper(strings.ReplaceAll(strings.TrimSpace(value), "-", "_"))
	if slices.Contains(typeNames(), name) {
		return protocol.AssertionType(name), nil
	}
	return "", cli.WithHint(fmt.Sprintf("--type %q is not a type of assertion", value),
		cli.Suggest(name, typeNames(), "The types are "+strings.Join(typeNames(), ", ")+"."))
}

// assertionTypesHelp lists the types for a help text.
func assertionTypesHelp() string {
	b := new(strings.Builder)
	b.WriteString("The types, and what the issuer says with each:\n")
	for _, t := range protocol.AssertionTypes() {
		fmt.Fprintf(b, "  %-15s %s\n", t, words.Meaning(t))
	}
	return strings.TrimSuffix(b.String(), "\n")
}

// printFileError prints why there is no assertion about one of several files.
func printFileError(cmd *cobra.Command, file string, err error) {
	if cli.WantsJSON(cmd) {
		fault := *cli.FaultOf(err)
		fault.File = strings.ToValidUTF8(file, "\uFFFD")
		cli.PrintError(cmd, &fault)
		return
	}
	cli.PrintError(cmd, fmt.Errorf("%s: %w", file, err))
}

func runAssert(cmd *cobra.Command, a *assertFlags, yes bool, files []string) error {
	kind, err := typeFlag(a.kind)
	if err != nil {
		return err
	}
	signer, err := newAssertionSigner(cmd, a)
	if err != nil {
		return err
	}
	if !a.dryRun {
		return signer.assertNamed(kind, yes, files)
	}
	artifacts, err := signer.artifacts(files)
	if err != nil {
		return err
	}
	if kind != protocol.NotIssuedBy && !cli.WantsJSON(cmd) {
		defer cli.Note(cmd, "This dry run has asked no node. Add --skip-signed to see which files would be held back.")
	}
	if len(artifacts) == 1 {
		return signer.preview(kind, artifacts[0])
	}
	return signer.previewSeveral(kind, artifacts)
}

// previewSeveral is the dry run for several named files. Like that for one file, it asks no node.
func (signer *assertionSigner) previewSeveral(kind protocol.AssertionType, artifacts []*artifact) (worst error) {
	for _, a := range artifacts {
		if err := signer.preview(kind, a); err != nil {
			printFileError(signer.cmd, a.path, err)
			worst = &cli.Exit{Code: exitOf(err).Code}
		}
	}
	return worst
}
