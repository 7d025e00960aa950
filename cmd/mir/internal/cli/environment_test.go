package cli_test

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
)

func TestAGivenEnvironmentReplacesThatOfTheProcess(t *testing.T) {
	t.Setenv("MIR_NODE", "of the process")
	t.Setenv("MIR_OPERATOR", "of the process")
	cmd := new(cobra.Command)
	if got := cli.Getenv(cmd, "MIR_NODE"); got != "of the process" {
		t.Errorf("without a given environment, MIR_NODE = %q, want that of the process", got)
	}

	given := []string{"HOME=/home/desk", "MIR_NODE=first", "MIR_NODE=last", "MIR_NODES=other"}
	cmd.SetContext(cli.WithEnvironment(t.Context(), given))
	for name, want := range map[string]string{"MIR_NODE": "last", "MIR_OPERATOR": ""} {
		if got := cli.Getenv(cmd, name); got != want {
			t.Errorf("Getenv(%s) = %q, want %q", name, got, want)
		}
	}
	if got := cli.Environ(cmd); !slices.Equal(got, given) {
		t.Errorf("Environ() = %q, want %q", got, given)
	}
	if got, err := cli.ConfigDir(cmd); got != filepath.Join("/home/desk", ".config") {
		t.Errorf("ConfigDir() = %q, %v, want the folder .config in the given HOME", got, err)
	}

	cmd.SetContext(cli.WithEnvironment(t.Context(), nil))
	if got, err := cli.ConfigDir(cmd); err == nil {
		t.Errorf("with an empty environment, ConfigDir() = %q, want an error", got)
	}
}
