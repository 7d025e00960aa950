package cli_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
)

func TestExpandWildcards(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, path := range []string{"photos/B.PNG", "photos/a.png", "photos/._a.png", "photos/c.txt", "[old]/a[1].png"} {
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, nil, 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	const files = "assert (FILE | URL)..."
	for _, c := range []struct {
		use, arg string
		want     []string
	}{
		{files, "photos/*.png", []string{"photos/B.PNG", "photos/a.png"}},
		{files, "*/?.txt", []string{"photos/c.txt"}},
		{files, "[old]/*[1].png", []string{"[old]/a[1].png"}},
		{files, "photos/*.gif", []string{"photos/*.gif"}},
		{files, "https://news.example/?p=1", []string{"https://news.example/?p=1"}},
		{"block DOMAIN...", "*", []string{"*"}},
	} {
		var got []string
		cmd := &cobra.Command{Use: c.use, RunE: func(_ *cobra.Command, args []string) error {
			got = args
			return nil
		}}
		cli.ExpandWildcards(cmd)
		cmd.SetArgs([]string{c.arg})
		if err := cmd.Execute(); err != nil || !slices.Equal(got, c.want) {
			t.Errorf("%q with the argument %s got %q and the error %v, want %q", c.use, c.arg, got, err, c.want)
		}
	}
}
