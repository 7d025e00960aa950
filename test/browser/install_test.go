package browser_test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"mirnode/cluster"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/guidetest"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
)

// commandsToFirstDenial returns that part of the install guide, and the lines that the operator types.
func commandsToFirstDenial(t *testing.T) (steps string, commands []string) {
	guide, err := os.ReadFile("../../docs/guides/install-a-node.md")
	if err != nil {
		t.Fatal(err)
	}
	steps, _, _ = strings.Cut(string(guide), "This is not from us")
	for _, block := range regexp.MustCompile("(?s)```sh\n(?P<lines>.*?)\n```").FindAllStringSubmatch(steps, -1) {
		commands = append(commands, strings.Split(block[1], "\n")...)
	}
	if len(commands) > 8 {
		t.Fatalf("the guide takes %d commands to a first denial, want at most 8: %q", len(commands), commands)
	}
	return steps, commands
}

// TestTheInstallGuideLeadsToADenial follows the guide without a mail server, and edits no file. A folder
// stands in for the package, and localhost for HTTPS. TestEmptyServer of test/deploy has the real ones.
func TestTheInstallGuideLeadsToADenial(t *testing.T) {
	steps, commands := commandsToFirstDenial(t)
	testtier.System(t, "needs a browser")
	t.Parallel()
	c := clustertest.Start(t, cluster.Options{Nodes: 1}) // for its DNS provider
	c.Must(c.Announce())
	program, err := clustertest.Program()
	c.Must(err)
	dir, err := os.MkdirTemp("", "mir") // a socket's path must be short
	c.Must(err)
	t.Cleanup(func() { os.RemoveAll(dir) })
	free := proctest.FreeAddress(t)
	site := fmt.Sprint("http://node.localhost:", free.Port())

	state := c.State()
	env := []string{"MIR_CONFIG=" + filepath.Join(dir, "node.yaml")}
	for _, setting := range state.Environment() {
		switch setting[0] {
		case "MIR_RESOLVERS", "MIR_CA_FILE", "MIR_ALLOW_RANGES", "MIR_WELL_KNOWN_PORT":
			env = append(env, setting[0]+"="+setting[1])
		}
	}
	mir := func(ctx context.Context, args ...string) *exec.Cmd {
		command := proctest.Command(ctx, t, program, args...)
		command.Env = env
		command.Stderr = t.Output()
		return command
	}
	var printed []byte
	var transcript strings.Builder
	for _, line := range commands {
		switch {
		case strings.HasPrefix(line, "apt-get install"), line == "mir status": // these need the real server
		case line == "systemctl enable --now mirnode":
			key := filepath.Join(dir, "data", "node-key.pem")
			c.Must(mir(t.Context(), "cluster", "publish", "mir.news.example", "--key", key, "--dir", state.Dir).Run())
			node := mir(t.Context(), "node", "--config", filepath.Join(dir, "node.yaml"),
				"--listen", free.String(), "--accounts-url", site)
			c.Must(node.Start())
			t.Cleanup(func() { node.Wait() })
		case line == "mir setup":
			c.Await("mir setup reports a live node", func(ctx context.Context) error {
				printed, err = mir(ctx, "setup").Output()
				return err
			})
			transcript.Write(printed)
		default:
			args := strings.Fields(strings.Replace(line, "--acme", "--proxy --dir "+dir, 1))
			if printed, err = mir(t.Context(), args[1:]...).Output(); err != nil {
				t.Fatalf("%s failed with %v, want success:\n%s", line, err, printed)
			}
			transcript.Write(printed)
		}
	}
	// The guide's settings are in the default place, which suggested commands do not name.
	otherPlace := " --config " + filepath.Join(dir, "node.yaml")
	guidetest.CheckOutput(t, steps, strings.ReplaceAll(transcript.String(), otherPlace, ""))
	runScript(t, "install/editor.test.mjs", "SITE="+site, "OTHER_NODE="+site, "MAILS="+t.TempDir(),
		"PROGRAM="+program, "CLUSTER="+state.Dir, "MIR_NODE=http://"+free.String(),
		"INVITATION="+regexp.MustCompile(`http\S+`).FindString(string(printed)))
}
