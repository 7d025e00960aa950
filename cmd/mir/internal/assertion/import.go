package assertion

import (
	"errors"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"mirnode/client"
	"mirnode/cmd/mir/internal/archive"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/format/dateline"
	"mirnode/internal/format/sourcelink"
	"mirnode/internal/media"
	"mirnode/internal/signing"
	"mirnode/protocol"
)

// This file connects `mir assert` and `mir assertion revoke` to package archive, which signs folders and
// websites.

// importFlags are the flags of `mir assert` for many files.
type importFlags struct {
	archive.Options
	set *pflag.FlagSet // the flags that only a run over many files understands
}

func (i *importFlags) addTo(cmd *cobra.Command) {
	f := pflag.NewFlagSet("import", pflag.ContinueOnError)
	f.Bool("skip-signed", false,
		"treat named files like those in a folder: skip those that are signed already, add missing codes, and "+
			"print only a summary")
	f.StringArrayVar(&i.Include, "include", nil,
		"sign only files that match this pattern, such as '*.jpg' or '2024/**'; may be repeated")
	f.StringArrayVar(&i.Exclude, "exclude", nil,
		"leave out the files, folders and articles that match this pattern; may be repeated")
	f.StringArrayVar(&i.Credit, "credit", nil,
		"sign only pictures that their metadata, sidecar, feed or page credits to this name; may be repeated")
	f.StringArrayVar(&i.ExcludeCredit, "exclude-credit", nil,
		"leave out pictures whose credits or captions contain this name; may be repeated")
	f.StringArrayVar(&i.AlsoClaimedBy, "also-claimed-by", nil,
		"also sign files that this other domain has claimed; may be repeated")
	f.BoolVar(&i.AlsoRevoked, "also-revoked", false, "also sign files whose assertion you have revoked")
	f.StringArrayVar(&i.Hosts, "host", nil,
		"also fetch from this host, besides your verified domain and its subdomains; may be repeated")
	f.DurationVar(&i.Delay, "delay", 250*time.Millisecond, "the pause between two requests to a website")
	f.BoolVar(&i.AddDates, "add-dates", false,
		"replace your earlier claims to a website's files with ones that say when they were published")
	f.BoolVar(&i.Consent.Recordings, "recordings", false,
		"make --detail-code also apply to the videos and the sound in a folder or on a website")
	f.BoolVar(&i.FailOnHeld, "fail-on-held", false, "end with exit code 1 if a file is held back for the first time")
	cmd.Flags().BoolVar(&i.Yes, cli.FlagYes, false,
		"do not ask: replace the saved rules with these options, and sign a file that is named alone although you "+
			"have denied one like it")
	cmd.Flags().Lookup(flagNoName).Usage = "do not send the names of files, folders and websites to your home, where " +
		"your team and its operator can see them; the saved rules then hold only on this machine"
	i.set = f
	cmd.Flags().AddFlagSet(f)
	cli.AddDiscoveryFlags(cmd)
}

// wanted reports whether the command is a run over many files. Any flag of such a run makes it one, since
// ignoring a flag like --credit would sign too much.
func (i *importFlags) wanted(args []string) (wanted bool) {
	i.set.VisitAll(func(f *pflag.Flag) { wanted = wanted || f.Changed && f.Value.String() != "false" })
	return wanted || slices.ContainsFunc(args, isWebsite) || slices.ContainsFunc(args, func(arg string) bool {
		_, isHash := hashArgument(arg)
		info, err := os.Stat(arg)
		return !isHash && err == nil && info.IsDir()
	})
}

// isWebsite reports whether an argument is a web address, but not a look-up link or a damaged one.
func isWebsite(arg string) bool {
	if !archive.IsAddress(arg) || strings.Contains(arg, "/assertions") {
		return false
	}
	_, err := linkedArtifact(strings.TrimSpace(arg))
	return err != nil
}

// runImport is `mir assert` for folders and websites.
func runImport(cmd *cobra.Command, a *assertFlags, o archive.Options, args []string) (err error) {
	if o.Type, err = typeFlag(a.kind); err != nil {
		return err
	}
	isLink := func(arg string) bool { return archive.IsAddress(arg) && !isWebsite(arg) }
	switch {
	case a.hash != "" || slices.Contains(args, cli.StdinName) || slices.ContainsFunc(args, isLink):
		return errors.New("hashes, look-up links and standard input cannot be signed in a run over many files")
	case o.Consent.Recordings && !a.detail:
		return errors.New("--recordings needs --detail-code")
	case a.unsignedContext && slices.ContainsFunc(args, isWebsite):
		return errors.New("--unsigned-context cannot be used for a website, whose links are part of the signed context")
	}
	for _, domains := range [][]string{o.Hosts, o.AlsoClaimedBy} {
		for i := range domains {
			if domains[i], err = cli.DomainArgument(domains[i]); err != nil {
				return err
			}
		}
	}
	o.AsIs, o.DryRun = a.asIs, a.dryRun
	o.Consent.Copies, o.Consent.Detail = consentOf(cmd).Copies, a.detail
	a.dryRun = false // even a dry run asks the home, and needs the API key for that
	signer, err := newAssertionSigner(cmd, a)
	if err != nil {
		return err
	}
	// A mistake in a flag is reported once, and not for each file.
	many := &importSigner{assertionSigner: signer, kind: o.Type}
	if _, _, err := many.Assertion("file", archive.Article{}, &archive.Facts{Hash: emptySHA256}, false); err != nil {
		return err
	}
	if a.link != "" { // before anything is signed, and also in a dry run
		record, _, err := cli.Get[client.IssuerRecord](signer.home, "/issuers/"+signer.id.IssuerID)
		if err != nil {
			return err
		}
		signer.warnOfLink(record.Issuer.Verification)
	}
	if o.Account, err = signer.account(many); err != nil {
		return err
	}
	return archive.Sign(cmd, o, args)
}

// account returns what a run needs in order to sign. The error is that of asking the home.
func (signer *assertionSigner) account(files archive.Signer) (archive.Account, error) {
	policy, err := signer.policy()
	return archive.Account{
		Issuer: signer.id.IssuerID, Folder: signer.id.Folder(), Home: signer.home, Signer: files,
		KeepsRuns: policy.Runs, NoNames: signer.flags.withoutName,
	}, err
}

// importSigner makes the same assertions for package archive as `mir assert` makes for a named file.
type importSigner struct {
	*assertionSigner
	kind     protocol.AssertionType
	unlinked sync.Once
}

// Read implements archive.Signer.
func (s *importSigner) Read(path, name string) (*archive.Facts, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close() //nolint:errcheck // it was only read
	info, err := file.Stat()
	if err != nil {
		return nil, err
	}
	a, err := hashStream(s.cmd, name, file, info.Size())
	if err != nil {
		return nil, err
	}
	return &archive.Facts{Hash: a.hash, Size: a.size, Type: a.mime, Placeholder: a.placeholder}, nil
}

// Assertion implements archive.Signer.
func (s *importSigner) Assertion(
	name string, article archive.Article, facts *archive.Facts, mark bool,
) (body any, id string, _ error) {
	a := &artifact{path: name, hash: facts.Hash, size: facts.Size, mime: facts.Type}
	draft, err := s.draft(s.kind, a)
	if err != nil {
		return nil, "", err
	}
	if s.flags.link == "" {
		if linked, err := sourcelink.Attach(draft.Context, article.Link()); err == nil {
			draft.Context = linked
		} else {
			s.unlinked.Do(func() {
				cli.Note(s.cmd, "warning: some statements do not link to their articles, such as %s: %v.",
					article.Link(), err)
			})
		}
	}
	if s.kind == protocol.IssuedBy {
		draft.Context = article.Dated(draft.Context)
	}
	return s.assertionOf(draft, a, mark)
}

// assertionOf signs the draft of an assertion about an artifact.
func (s *importSigner) assertionOf(draft *protocol.AssertionPayload, a *artifact, mark bool) (body any, id string, _ error) {
	metadata := s.metadata(a)
	metadata.NoContentCode = mark
	request, payload, err := s.request(draft, metadata)
	if err != nil {
		return nil, "", err
	}
	return request, payload.ID(), nil
}

// Redate implements archive.Signer. Everything else stays as it is, whatever flags the run has.
func (s *importSigner) Redate(old string, article archive.Article) (body any, id string, _ error) {
	before, record, err := askAssertion(s.home, old)
	if err != nil {
		return nil, "", err
	}
	draft, beside := unchangedSuccessor(record, before)
	if draft.Context == "" && beside.Context != "" {
		return nil, "", errors.New("a signed date would hide its unsigned context")
	}
	draft.Context = article.Redated(draft.Context)
	draft.IssuerID, draft.Supersedes = s.id.IssuerID, old
	request, payload, err := s.request(draft, beside)
	if err != nil {
		return nil, "", err
	}
	revocation, err := s.revocation(protocol.ActionSupersede, old, dateline.Reason)
	return supersession{revocation, *request}, payload.ID(), err
}

// canCompare reports whether the home may be asked for files that resemble this one.
func (signer *assertionSigner) canCompare(a *artifact) bool {
	return !a.remote && consentOf(signer.cmd).Copies && a.scanned.CheckRegular() == nil
}

// adviseOnVideo follows the denial of a file. claimed means that the issuer has claimed a similar one.
func (signer *assertionSigner) adviseOnVideo(a *artifact, claimed bool) {
	if !media.IsVideo(a.mime) || cli.WantsJSON(signer.cmd) {
		return
	}
	if !signer.flags.detail {
		cli.Note(signer.cmd, "Readers cannot yet tell copies of %s from other videos of the same scene. If it is "+
			"public, run: %s", a.path, archive.CodesCommand(signer.cmd, a.path, signing.Frames))
	}
	if !claimed {
		archive.SuggestGenuine(signer.cmd, a.path)
	}
}

// SignCode implements archive.Signer. Of a list of codes, it signs as many as the key's vault allows.
func (s *importSigner) SignCode(record signing.Record, statement signing.Statement) (body any, err error) {
	payload, _, err := record.Payload(statement, time.Now(), s.key.FitCodes)
	if err != nil {
		return nil, err
	}
	return s.sign(payload)
}

// undoRun is `mir assertion revoke --run`.
func (r *revoking) undoRun() error {
	dryRun := r.flags.dryRun
	r.flags.dryRun = false // even a dry run asks the home, and needs the API key for that
	signer, err := readSigner(r.cmd, &r.flags)
	if err != nil {
		return err
	}
	revoke := func(id string) (any, error) { return signer.revocation(protocol.ActionRevoke, id, r.reason) }
	if _, err := revoke(protocol.AssertionID([32]byte{})); err != nil { // a wrong reason is reported once
		return err
	}
	account := archive.Account{Issuer: signer.id.IssuerID, Folder: signer.id.Folder(), Home: signer.home}
	return archive.Undo(r.cmd, account, r.run, revoke, dryRun)
}
