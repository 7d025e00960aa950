// Package deploy_test installs the program as operators do. The tests with a server and with Docker need root, and the
// programs that .ci/run installs.
package deploy_test

import (
	"context"
	"fmt"
	"hash/crc32"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"mirnode/internal/base/patience"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/guidetest"
	"mirnode/internal/testkit/testtier"
)

func TestMain(m *testing.M) { os.Exit(clustertest.Tests{M: m}.Run()) }

func run(t *testing.T, program string, args ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience.Scale(9*time.Minute))
	defer cancel()
	command := exec.CommandContext(ctx, program, args...)
	command.Cancel, command.WaitDelay = func() error { return command.Process.Signal(syscall.SIGTERM) }, 20*time.Second
	out, err := command.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", program, err, out[max(0, len(out)-9000):])
	}
	return string(out)
}

// needs returns the program. DEPLOY_TESTS=required turns a skip into a failure.
func needs(t *testing.T, programs ...string) string {
	testtier.System(t, "needs root")
	t.Parallel()
	root := exec.CommandContext(t.Context(), "unshare", "--mount", "--net", "true").Run() == nil
	for _, name := range programs {
		if _, err := testtier.Find(name); (err != nil || !root) && os.Getenv("DEPLOY_TESTS") != "required" {
			t.Skip("this needs root, and ", programs, "; `DEPLOY_TESTS=required make test-system` installs them")
		}
	}
	program, err := clustertest.Program()
	if err != nil {
		t.Fatal(err)
	}
	return program
}

// commandsOf returns a guide's commands, and the calls of testdata/world.sh in its comments, between two
// headings. An empty heading stands for the guide's beginning or end.
func commandsOf(t *testing.T, guide, from, until string) (script string) {
	t.Helper()
	_, text, found := strings.Cut(run(t, "cat", "../../docs/guides/"+guide+".md"), from)
	if found && until != "" {
		text, _, found = strings.Cut(text, until)
	}
	for _, block := range regexp.MustCompile("(?s)```sh\n(.*?)```|<!-- (\\w+) -->").FindAllStringSubmatch(text, -1) {
		script += block[1] + block[2] + "\n"
	}
	if !found || script == "" {
		t.Fatalf("%s has no commands between the headings %q and %q", guide, from, until)
	}
	return script
}

// lifeOfANode returns the commands of the operator's guides, from a node's installation to its closure.
func lifeOfANode(t *testing.T) string {
	t.Helper()
	return commandsOf(t, "install-a-node", "", "## 8. Upgrade") +
		commandsOf(t, "back-up-and-restore", "", "## A lost disk") +
		commandsOf(t, "install-a-node", "## 8. Upgrade", "") + "upgraded\n" +
		commandsOf(t, "upgrade-a-node", "", "") +
		commandsOf(t, "back-up-and-restore", "## A lost disk", "") +
		commandsOf(t, "erase-claims", "### An erasure request", "") +
		commandsOf(t, "block-or-withhold", "### A takedown request", "### What readers see") +
		commandsOf(t, "block-or-withhold", "### Spam", "### Purging") +
		commandsOf(t, "replace-a-key", "", "## If you lose your key") +
		commandsOf(t, "a-key-was-stolen", "", "") +
		commandsOf(t, "runbooks", "", "")
}

// TestTheGuidesHaveTheirSections notices a renamed heading without booting a server.
func TestTheGuidesHaveTheirSections(t *testing.T) {
	run(t, "bash", "-n", "-c", lifeOfANode(t))
}

// debianArchive returns the path of an archive with a newly installed Debian. Installing one takes minutes, so it stays
// in the user's cache for a week.
func debianArchive(t *testing.T) string {
	t.Helper()
	const packages = "systemd-sysv,dbus,ca-certificates,curl,unbound,caddy,age,zstd,nginx-light,nftables,iproute2,pebble"
	cache, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}
	archive := filepath.Join(cache, "mirnode-tests", fmt.Sprintf("bookworm-%08x.tar", crc32.ChecksumIEEE([]byte(packages))))
	if info, err := os.Stat(archive); err == nil && time.Since(info.ModTime()) < 7*24*time.Hour {
		return archive
	}
	unfinished := fmt.Sprint(archive, ".", os.Getpid())
	defer os.Remove(unfinished)
	run(t, "mkdir", "-p", filepath.Dir(archive))
	run(t, "mmdebstrap", "--variant=apt", "--format=tar", "--dpkgopt=force-unsafe-io", "--include="+packages, "bookworm", unfinished)
	run(t, "mv", unfinished, archive)
	return archive
}

// TestEmptyServer boots a new Debian without a network, and follows the pages word for word.
func TestEmptyServer(t *testing.T) {
	program, root := needs(t, "mmdebstrap", "systemd-nspawn"), t.TempDir()
	run(t, "tar", "--xattrs", "--numeric-owner", "-C", root, "-xf", debianArchive(t))
	run(t, "systemctl", "--root", root, "disable", "nginx", "caddy", "unbound")
	run(t, "../../deploy/deb", program, "1", runtime.GOARCH, root+"/root")
	run(t, "../../deploy/deb", program, "2", runtime.GOARCH, root+"/root/new")
	script := "#!/bin/bash\nexec >/out 2>&1\n" + run(t, "cat", "testdata/world.sh") + lifeOfANode(t) +
		"proxies\nmetrics_and_firewall\ncd $(mktemp -d)\nenv -i mir cluster --once\necho all is well\n"
	if err := os.WriteFile(root+"/pages", []byte(underTest(script)), 0o700); err != nil {
		t.Fatal(err)
	}
	output := run(t, "sh", "-c", `unshare --mount systemd-nspawn --directory "$0" --machine mirnode-test --boot --private-network --register=no `+
		`--keep-unit --link-journal=no --console=passive systemd.run=/pages systemd.show_status=no; cat "$0/out"; grep -qx "all is well" "$0/out"`, root)
	guidetest.CheckOutput(t, underTest(run(t, "cat", "../../docs/guides/install-a-node.md")), output)
}

// underTest puts a reader's own names in the place of the guides' examples: mir.news.test and news.test.
func underTest(text string) string { return strings.ReplaceAll(text, "news.example", "news.test") }

// TestTheWayToALiveNodeIsShort counts the commands that come before the guide's first signature.
func TestTheWayToALiveNodeIsShort(t *testing.T) {
	steps, _, found := strings.Cut(run(t, "cat", "../../docs/guides/install-a-node.md"), "\n## 4. Sign something")
	var commands []string
	for _, block := range regexp.MustCompile("(?s)```sh\n(.*?)\n```").FindAllStringSubmatch(steps, -1) {
		commands = append(commands, strings.Split(block[1], "\n")...)
	}
	if !found || len(commands) == 0 || len(commands) > 6 {
		t.Errorf("the guide takes %d commands to a live node, want at most 6: %q", len(commands), commands)
	}
}

func TestCompose(t *testing.T) {
	run(t, "unshare", "--net", "--mount", "bash", "testdata/compose.sh", needs(t, "dockerd", "busybox"), t.TempDir())
}

// TestComposeForProduction follows the comment in deploy/node-compose.yml, from an empty host to a restore.
func TestComposeForProduction(t *testing.T) {
	program := needs(t, "dockerd", "busybox", "pebble", "unbound")
	run(t, "unshare", "--net", "--mount", "bash", "testdata/node.sh", program, t.TempDir())
}

func TestComposeOnPostgres(t *testing.T) {
	run(t, "unshare", "--net", "--mount", "bash", "testdata/postgres.sh", needs(t, "dockerd", "busybox"), t.TempDir())
}

func TestInstall(t *testing.T) {
	testtier.Program(t, "make")
	t.Parallel()
	dir := t.TempDir()
	run(t, "make", "-C", "../..", "install", "PREFIX="+dir, "VERSION=7.8.9")
	run(t, "env", "CGO_ENABLED=0", "GOBIN="+dir, "go", "-C", "../..", "install", "-trimpath", "./cmd/mir")
	if out := run(t, dir+"/bin/mir", "--version") + run(t, dir+"/mir", "--version"); !strings.HasPrefix(out, "mir 7.8.9\n") {
		t.Error(out)
	}
	run(t, "grep", "^github.com/hashicorp/memberlist@", dir+"/share/doc/mirnode/THIRD-PARTY-NOTICES.txt")
}
