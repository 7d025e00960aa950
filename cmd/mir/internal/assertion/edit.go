package assertion

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/issuer"
	"mirnode/protocol"
)

// editable are the unsigned metadata, by their flags and by their names in the API.
var editable = [...]struct{ flag, member string }{
	{"display-name", "displayName"}, {"filename", "originalFilename"}, {"context", "context"}, {"tag", "tags"},
	{"note", "note"},
	// these two can only be cleared: `mir assertion match` sets them
	{"mime-type", "artifactMimeType"}, {"size", "artifactByteSize"},
}

// edit has the changes of `mir assertion edit`.
type edit struct {
	m     metadataPart
	clear []string
}

func newEditCommand() *cobra.Command {
	var e edit
	cmd := &cobra.Command{
		Use: "edit ASSERTION-ID [--display-name TEXT] [--context TEXT] [--tag TEXT]... [--note TEXT] [--clear " +
			"NAME]...",
		Short: "Change an assertion's unsigned metadata: display name, unsigned context, tags, note",
		Long: "Changes the unsigned metadata of one of the issuer's assertions. Values for which you give no flag\n" +
			"stay the same. --tag replaces all tags. The home's log keeps the earlier values. Signed values\n" +
			"cannot be edited; use `mir assertion supersede` to replace the assertion.\n\n" +
			"--clear removes a value: " + strings.Join(editableNames(), ", ") + ".",
		Example: "  mir assertion edit assertion_5d2c… --display-name \"Press photo\" --tag press --tag 2026\n  " +
			"mir assertion edit assertion_5d2c… --clear note",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return e.run(cmd, args[0]) },
	}
	f := cmd.Flags()
	f.StringVar(&e.m.DisplayName, "display-name", "", "a short title, which is public")
	f.StringVar(&e.m.OriginalFilename, "filename", "", "the file's name, for your team; it stays on the home node")
	f.StringVar(&e.m.Context, "context", "", "what people should know, up to 500 characters; not signed")
	f.StringArrayVar(&e.m.Tags, "tag", nil, "a tag, replacing all existing ones; may be repeated")
	f.StringVar(&e.m.Note, "note", "", "a note for your team; it is not shown to others, and stays on the home node")
	f.StringSliceVar(&e.clear, "clear", nil, "remove this value; may be repeated")
	issuer.AddIssuerFlags(cmd)
	return cmd
}

func editableNames() []string {
	var names []string
	for _, e := range editable {
		names = append(names, e.flag)
	}
	return names
}

// patch returns the request body. null removes a member.
func (e *edit) patch(cmd *cobra.Command) (map[string]any, error) {
	cleanTexts(e.m.Tags, &e.m.DisplayName, &e.m.OriginalFilename, &e.m.Context, &e.m.Note)
	values := map[string]any{"displayName": e.m.DisplayName, "originalFilename": e.m.OriginalFilename,
		"context": e.m.Context, "tags": e.m.Tags, "note": e.m.Note}
	patch := map[string]any{}
	for _, one := range editable {
		f := cmd.Flags().Lookup(one.flag)
		if f == nil || !f.Changed {
			continue
		}
		if f.Value.String() == "" {
			return nil, cli.WithHint("--"+one.flag+" is empty", "To remove it: --clear "+one.flag)
		}
		patch[one.member] = values[one.member]
	}
	for _, name := range e.clear {
		at := slices.IndexFunc(editable[:], func(one struct{ flag, member string }) bool {
			return one.flag == name || one.member == name
		})
		if at < 0 {
			return nil, cli.WithHint(fmt.Sprintf("--clear %q: there is no such metadata", name),
				cli.Suggest(name, editableNames(), "It is "+strings.Join(editableNames(), ", ")+"."))
		}
		if _, both := patch[editable[at].member]; both {
			return nil, fmt.Errorf("--%s and --clear %s: give one of the two", editable[at].flag, name)
		}
		patch[editable[at].member] = nil
	}
	if len(patch) == 0 {
		return nil, cli.WithHint("say what to change", "usage: "+cmd.UseLine())
	}
	if err := checkLengths(e.m.Tags, flagText{"context", e.m.Context, protocol.MaxContext},
		flagText{"display-name", e.m.DisplayName, protocol.MaxDisplayName},
		flagText{"filename", e.m.OriginalFilename, protocol.MaxFilename}); err != nil {
		return nil, err
	}
	return patch, e.m.check()
}

func (e *edit) run(cmd *cobra.Command, name string) error {
	id, err := assertionArgument(name)
	if err != nil {
		return err
	}
	patch, err := e.patch(cmd)
	if err != nil {
		return err
	}
	_, home, err := issuer.Home(cmd, true)
	if err != nil {
		return err
	}
	if e.m.OriginalFilename != "" {
		if err := checkKeepsNames(home); err != nil {
			return err
		}
	}
	return cli.Show(home, http.MethodPatch, "/assertions/"+id, patch, func(changed *client.Written) error {
		if signed := changed.Assertion.ContextSigned; e.m.Context != "" && signed != nil && *signed {
			cli.Note(cmd,
				"warning: readers still see the signed context. To replace it: mir assertion supersede %s --context …",
				id)
		}
		page := cli.NewPage(cmd.OutOrStdout())
		describe(page, &changed.Assertion, home.Base.Host)
		return page.Print()
	})
}
