package assertion

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/issuer"
	"mirnode/internal/base/amount"
)

func newMatchCommand() *cobra.Command {
	var m matching
	cmd := &cobra.Command{
		Use:   "match FILE...",
		Short: "Add missing names, sizes, types and content codes to your assertions about local files",
		Long: "Hashes the files here, finds the issuer's own active assertions about them, and adds the file's name, " +
			"its size and its type if\n" +
			"these are missing. The name stays at your home. Signed values are never changed. The content codes of a " +
			"picture or a video, and those of its crops or frames, are signed and added.\n\n" +
			"Exit code 0: each file has an assertion. 1: a file has none.",
		Example: "  mir assertion match press/*.jpg\n  mir assertion match --dry-run photo.jpg",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			id, home, err := issuer.Home(cmd, true)
			if err != nil {
				return err
			}
			m.cmd, m.issuer, m.home = cmd, id.IssuerID, home
			m.policy = policyOf(home)
			m.signer = sync.OnceValues(func() (*assertionSigner, error) {
				if m.dryRun {
					return nil, nil //nolint:nilnil // a dry run signs nothing, so it asks for no passphrase
				}
				return readSigner(cmd, new(assertFlags))
			})
			return m.files(args)
		},
	}
	issuer.AddIssuerFlags(cmd)
	issuer.AddSigningFlags(cmd)
	cmd.Flags().Bool(flagNoCode, false, "publish no content codes")
	cmd.Flags().Bool(flagDetail, false, detailCodeHelp)
	cmd.MarkFlagsMutuallyExclusive(flagNoCode, flagDetail)
	cmd.Flags().BoolVar(&m.overwrite, "overwrite", false, "also replace existing names, sizes and types")
	cmd.Flags().BoolVar(&m.dryRun, "dry-run", false, "only print what would change")
	cmd.Flags().BoolVar(&m.withoutName, flagNoName, false, noNameHelp)
	return cmd
}

// matching compares local files with the issuer's own assertions.
type matching struct {
	cmd    *cobra.Command
	issuer string
	home   *cli.Client
	signer func() (*assertionSigner, error) // only content codes need the key

	policy func() (client.Policy, error) // the home's

	overwrite, dryRun, withoutName bool
}

// matched is the result for one file and one assertion about it.
type matched struct {
	File         string       `json:"file"`
	Hash         string       `json:"artifactHash"`
	AssertionID  string       `json:"assertionId,omitzero"` // "": the issuer has no assertion about the file
	Type         string       `json:"type,omitzero"`
	Changed      bool         `json:"changed"`
	Set          metadataPart `json:"set,omitzero"`          // what was set, or would be with --dry-run
	ContentCode  string       `json:"contentCode,omitzero"`  // the same
	FurtherCodes int          `json:"furtherCodes,omitzero"` // how many crops or frames were published, or would be
	DetailCode   bool         `json:"detailCode,omitzero"`   // it was published, or would be
}

// coded reports whether any code was published, or would be.
func (r *matched) coded() bool { return r.ContentCode != "" || r.FurtherCodes > 0 || r.DetailCode }

func (m *matching) files(names []string) error {
	unmatched := false
	for batch := range slices.Chunk(names, client.MaxHashes) {
		var list []*artifact
		for _, name := range batch {
			a, err := readArtifact(m.cmd, name)
			if err != nil {
				return err
			}
			list = append(list, a)
		}
		answers, err := askAbout(m.home, list)
		if err != nil {
			return err
		}
		for i, answer := range answers {
			found, err := m.file(list[i], answer.Assertions)
			if err != nil {
				return err
			}
			unmatched = unmatched || !found
		}
	}
	if unmatched {
		return cli.Rejected(nil)
	}
	return nil
}

// file matches one file, and reports whether the issuer has an assertion about it.
func (m *matching) file(a *artifact, got []client.Assertion) (found bool, err error) {
	defer a.forgetPicture()
	codes := &matchedCodes{matching: m}
	codes.publisher = publisher{cmd: m.cmd, file: a, dryRun: m.dryRun, onlyNew: true, signer: m.signer}
	for _, own := range got {
		if own.Issuer.ID != m.issuer || own.Revoked {
			continue
		}
		result := matched{
			File: a.path, Hash: a.hash, AssertionID: own.ID, Type: string(own.Type), Set: m.lacking(a, &own),
		}
		if !found { // the name belongs to the file, and not to one assertion
			if result.Set.OriginalFilename, err = m.lackingName(a, &own); err != nil {
				return false, err
			}
		}
		result.Changed = !result.Set.isZero() && !m.dryRun
		if result.Changed {
			_, _, err := cli.Send[client.Written](m.home, http.MethodPatch, "/assertions/"+own.ID, result.Set)
			if err != nil {
				return false, err
			}
		}
		if err := codes.addTo(&result); err != nil {
			return false, err
		}
		found = true
		result.Changed = result.Changed || (result.coded() && !m.dryRun)
		if err := m.print(result); err != nil {
			return false, err
		}
	}
	if !found {
		return false, m.print(matched{File: a.path, Hash: a.hash})
	}
	return true, nil
}

func (m *metadataPart) isZero() bool { return m.words() == "" }

// lacking returns what the assertion does not say about its file.
func (m *matching) lacking(a *artifact, own *client.Assertion) metadataPart {
	now := own.Metadata
	if now == nil {
		now = new(client.Metadata)
	}
	var set metadataPart
	if own.Signed.ArtifactMimeType == "" {
		set.ArtifactMimeType = m.instead(now.ArtifactMimeType, a.mime)
	}
	if size := now.ArtifactByteSize; own.Signed.ArtifactByteSize == nil &&
		(size == nil || m.overwrite && *size != a.size) {
		set.ArtifactByteSize = &a.size
	}
	return set
}

// lackingName returns the name to send for a file, or "" if the home has one or must not get it.
func (m *matching) lackingName(a *artifact, own *client.Assertion) (string, error) {
	if m.withoutName {
		return "", nil
	}
	if policy, err := m.policy(); !policy.PrivateFileNames {
		return "", err
	}
	proven, _, err := askAssertion(m.home, own.ID) // a look-up has no private values
	if err != nil {
		return "", err
	}
	return m.instead(fileNameOf(&proven.Assertion, proven.OriginalFilename), a.name()), nil
}

// instead returns the value to set in the place of an existing one; "" if that stays.
func (m *matching) instead(existing, found string) string {
	if existing == "" || m.overwrite && existing != found {
		return found
	}
	return ""
}

func (m *matching) print(r matched) error {
	switch {
	case cli.WantsJSON(m.cmd):
		return cli.PrintJSON(m.cmd, r)
	case r.AssertionID == "":
		return cli.Print(m.cmd, "%s: you have no assertion about it\n", r.File)
	case r.Set.isZero() && !r.coded():
		return cli.Print(m.cmd, "%s: %s %s is complete\n", r.File, r.Type, r.AssertionID)
	}
	done := "filled in"
	if m.dryRun {
		done = "would be filled in"
	}
	set := r.Set.words()
	if r.ContentCode != "" {
		set = strings.TrimPrefix(set+", content code "+r.ContentCode, ", ")
	}
	if r.FurtherCodes > 0 {
		set = strings.TrimPrefix(set+", "+amount.Count(r.FurtherCodes, "further code"), ", ")
	}
	if r.DetailCode {
		set = strings.TrimPrefix(set+", detail code", ", ")
	}
	return cli.Print(m.cmd, "%s: %s %s %s: %s\n", r.File, r.Type, r.AssertionID, done, set)
}

// words lists what is set.
func (m *metadataPart) words() string {
	var words []string
	if m.OriginalFilename != "" {
		words = append(words, "name "+m.OriginalFilename)
	}
	if m.ArtifactMimeType != "" {
		words = append(words, "type "+m.ArtifactMimeType)
	}
	if m.ArtifactByteSize != nil {
		words = append(words, fmt.Sprintf("%d bytes", *m.ArtifactByteSize))
	}
	return strings.Join(words, ", ")
}
