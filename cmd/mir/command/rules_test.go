//go:build unix

package command

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"mirnode/cmd/mir/internal/cli"
)

// fullDisk is an output that takes nothing.
type fullDisk struct{}

func (fullDisk) Write([]byte) (int, error) {
	return 0, &fs.PathError{Op: "write", Path: "/dev/stdout", Err: syscall.ENOSPC}
}

// carelessCommands returns every command with its real flags and hooks, but with an action that checks
// nothing and ignores a failed write. Whatever still holds is therefore the work of cli.Run.
func carelessCommands() []*cobra.Command {
	all := []*cobra.Command{newRootCommand(cli.Streams{})}
	for i := 0; i < len(all); i++ {
		cmd := all[i]
		all = append(all, cmd.Commands()...)
		cmd.Args = cobra.ArbitraryArgs
		cmd.PreRunE = nil
		cmd.RunE = func(cmd *cobra.Command, _ []string) error {
			fmt.Fprintln(cmd.OutOrStdout(), "done")
			if cmd.Context().Err() != nil {
				cli.Note(cmd, "told to stop")
			}
			return nil
		}
		cmd.InheritedFlags() // this adds them to Flags
		cmd.Flags().VisitAll(func(f *pflag.Flag) { f.Annotations = withoutRequirements(f.Annotations) })
	}
	return all
}

func withoutRequirements(annotations map[string][]string) map[string][]string {
	if _, isSetting := annotations[cli.SettingAnnotation]; isSetting {
		return annotations
	}
	return nil
}

// runCareless runs one of carelessCommands with only the given variables.
func runCareless(t *testing.T, cmd *cobra.Command, out io.Writer, variables []string, args ...string) (int, string) {
	var messages strings.Builder
	var fromRoot context.Context // cobra would otherwise keep the context of the previous run
	cmd.SetContext(fromRoot)
	root := cmd.Root()
	root.SetOut(out)
	root.SetErr(&messages)
	line := slices.Concat(strings.Fields(cmd.CommandPath())[1:], args)
	code := cli.Run(cli.WithEnvironment(t.Context(), variables), root, line)
	return code, messages.String()
}

// TestEveryFlagWithAnEmptyValue keeps a list of the flags that take an empty value, so that a new flag
// cannot become one of them unnoticed.
func TestEveryFlagWithAnEmptyValue(t *testing.T) {
	var accepted strings.Builder
	for _, cmd := range carelessCommands() {
		var names []string
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			var out strings.Builder
			code, messages := runCareless(t, cmd, &out, nil, "--"+f.Name+"=")
			_, isSetting := f.Annotations[cli.SettingAnnotation]
			refused := code == cli.ExitMisuse && out.Len() == 0 && strings.Contains(messages, "--"+f.Name)
			switch {
			case code == 0 && !isSetting:
				names = append(names, "--"+f.Name)
			case code != 0 && (isSetting || !refused):
				t.Errorf("%s --%s= exits with %d and says %q, want a setting accepted, or a refusal that names the flag",
					cmd.CommandPath(), f.Name, code, messages)
			}
		})
		if names != nil {
			fmt.Fprintln(&accepted, cmd.CommandPath(), strings.Join(names, " "))
		}
	}
	checkGenerated(t, "testdata/may-be-empty.txt", accepted.String())
}

func TestNoFlagDropsAValue(t *testing.T) {
	values := map[string][2]string{
		"string": {"a", "b"}, "int": {"1", "2"}, "int64": {"1", "2"}, "uint64": {"1", "2"}, "duration": {"1s", "2s"},
		"DURATION": {"1s", "2s"},
	}
	for _, cmd := range carelessCommands() {
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			pair, takesOne := values[f.Value.Type()]
			if !takesOne {
				return
			}
			first, second := "--"+f.Name+"="+pair[0], "--"+f.Name+"="+pair[1]
			const refusal = " takes one value"
			if code, messages := runCareless(t, cmd, io.Discard, nil, first, second); code != cli.ExitMisuse ||
				!strings.Contains(messages, "--"+f.Name+refusal) {
				t.Errorf("%s %s %s exits with %d and says %q, want a refusal", cmd.CommandPath(), first, second, code, messages)
			}
			if _, messages := runCareless(t, cmd, io.Discard, nil, first, first); strings.Contains(messages, refusal) {
				t.Errorf("%s %s %s says %q, want the same value accepted", cmd.CommandPath(), first, first, messages)
			}
		})
	}
}

func TestADryRunOfAssertNeedsNoNodeOrAPIKey(t *testing.T) {
	cmd, _, err := carelessCommands()[0].Find([]string{"assert"})
	if err != nil {
		t.Fatal(err)
	}
	if code, messages := runCareless(t, cmd, io.Discard, nil, "--node=", "--api-key-file=", "--dry-run"); code != 0 {
		t.Errorf("mir assert --node= --api-key-file= --dry-run exits with %d and says %q, want 0", code, messages)
	}
}

func TestEveryCommandWithAnEmptyArgumentOrMirror(t *testing.T) {
	for _, cmd := range carelessCommands() {
		if code, messages := runCareless(t, cmd, io.Discard, nil, ""); code != cli.ExitMisuse {
			t.Errorf(`%s "" exits with %d and says %q, want 2`, cmd.CommandPath(), code, messages)
		}
		want := 0
		if cmd.Flags().Lookup(cli.FlagOwnMirror) != nil {
			want = cli.ExitMisuse
		}
		if code, messages := runCareless(t, cmd, io.Discard, []string{"MIR_OWN_MIRROR="}, "x"); code != want {
			t.Errorf("MIR_OWN_MIRROR= %s exits with %d and says %q, want %d", cmd.CommandPath(), code, messages, want)
		}
	}
}

func TestEveryCommandOnAFullDisk(t *testing.T) {
	servers := []string{"mir node", "mir mirror", "mir cluster", "mir cluster names"}
	followers := map[string]string{
		"mir watch": "--count=0", "mir key monitor": "--watch=1h",
		"mir audit tail": "--follow", "mir admin audit tail": "--follow",
	}
	for _, cmd := range carelessCommands() {
		name := cmd.CommandPath()
		want := cli.ExitMisuse
		if slices.Contains(servers, name) {
			want = 0
		}
		flag, follows := followers[name]
		code, messages := runCareless(t, cmd, fullDisk{}, nil, strings.Fields(flag)...)
		if code != want || strings.Contains(messages, "no space left") != (want != 0) {
			t.Errorf("%s exits with %d and says %q, want %d, and the cause of a failure", name, code, messages, want)
		}
		if stopped := strings.Contains(messages, "told to stop"); stopped != follows {
			t.Errorf("%s is stopped by a failed write: %t, want %t", name, stopped, follows)
		}
		if code, messages := runCareless(t, cmd, fullDisk{}, nil, "--help"); code != cli.ExitMisuse {
			t.Errorf("%s --help exits with %d and says %q, want 2", name, code, messages)
		}
	}
}

func TestNoCommandGoesAroundRun(t *testing.T) {
	around := regexp.MustCompile(`os\.Stdout|fmt\.Print|os\.Exit\(|signal\.NotifyContext|\.SetOut\(`)
	files, err := filepath.Glob("../internal/*/*.go")
	if err != nil || len(files) == 0 {
		t.Fatalf("found %d source files (%v), want some", len(files), err)
	}
	for _, file := range files {
		isRun := file == "../internal/cli/run.go" || file == "../internal/cli/signals.go"
		if strings.HasSuffix(file, "_test.go") || isRun {
			continue
		}
		source, err := os.ReadFile(file)
		if found := around.Find(source); err != nil || found != nil {
			t.Errorf("%s uses %s (%v), want only the command's own streams and context", file, found, err)
		}
	}
}

func TestAccidentsWithRealCommands(t *testing.T) {
	t.Chdir(t.TempDir())
	sent := make(chan string, 10)
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if r.Method == http.MethodPost {
			sent <- string(body)
		}
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"network":"development","loggedOut":"account","recordHash":"00","body":%q}`, body)
	}))
	defer node.Close()
	expect := func(out io.Writer, line string, wantCode int, wantMessage string) {
		t.Helper()
		var messages strings.Builder
		ctx := cli.WithEnvironment(t.Context(), []string{"MIR_NODE=" + node.URL})
		code := Run(ctx, strings.Fields(line), cli.Streams{In: strings.NewReader(""), Out: out, Err: &messages})
		if code != wantCode || !strings.Contains(messages.String(), wantMessage) {
			t.Fatalf("mir %s exits with %d and says %q, want %d and %q", line, code, &messages, wantCode, wantMessage)
		}
	}
	expect(fullDisk{}, "key new --out k.pem", 2, "has saved are kept")
	expect(fullDisk{}, "key publish shop.test --key k.pem --format well-known", 2, "no space left")
	expect(fullDisk{}, "completion bash", 2, "no space left")
	expect(fullDisk{}, "node --check --json", 2, `{"error":"standard output could not be written`)
	expect(io.Discard, "watch --type claim.logged --type=", 2, "--type is empty")
	expect(io.Discard, "key revoke shop.test --key k.pem --save=", 2, "--save is empty")
	if len(sent) > 0 {
		t.Fatalf("the node was sent %s, want nothing", <-sent)
	}

	expect(io.Discard, "key revoke shop.test --key k.pem --save saved.json", 0, "Nothing was sent")
	saved, err := os.ReadFile("saved.json")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile("indented.json", []byte(strings.ReplaceAll(string(saved), ",", ",\n  ")), 0o600); err != nil {
		t.Fatal(err)
	}
	expect(fullDisk{}, "key submit indented.json", 2, "already accepted")
	if got, want := <-sent, strings.TrimSpace(string(saved)); got != want {
		t.Errorf("mir key submit sends %s, want %s", got, want)
	}

	expect(fullDisk{}, "admin account logout account_0123456789abcdef0123456789abcdef --json --operator "+node.URL, 2,
		"already accepted")

	if err := errors.Join(os.Mkdir(".mir", 0o700), os.WriteFile(".mir/issuer.json", nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	expect(io.Discard, "assert saved.json --type ISSUED_BY", 2, "$HOME is not defined")

	var checked strings.Builder
	expect(&checked, "node --check --json", 0, "")
	var result struct{ Valid bool }
	if err := json.Unmarshal([]byte(checked.String()), &result); err != nil || !result.Valid {
		t.Errorf(`mir node --check --json prints %q (%v), want JSON with "valid":true`, &checked, err)
	}
}
