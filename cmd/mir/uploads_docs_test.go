package main

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"mirnode/internal/base/patience"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
)

// hostSources commits the sources to a repository, which git finds under the guide's URL without a
// network. Other modules come from this module's cache. The fixed date lets Go reuse what it has compiled.
// Git spends most of its time compressing, so the test's own settings turn that off.
const hostSources = `
git init --quiet --bare --initial-branch main host/mirnode.git
export GIT_AUTHOR_DATE=2026-01-01T00:00:00Z GIT_COMMITTER_DATE=2026-01-01T00:00:00Z
repository=$PWD/host/mirnode.git
export GIT_CONFIG_GLOBAL=$PWD/.gitconfig
git config --global core.compression 0
snapshot() { git --git-dir "$repository" --work-tree "$SOURCE" -c user.name=Test -c user.email=test@example.com "$@"; }
(cd "$SOURCE" && snapshot add --all && snapshot commit --quiet --message Sources)
export GIT_CONFIG_COUNT=1 GIT_CONFIG_KEY_0="url.file://$PWD/host/.insteadOf" GIT_CONFIG_VALUE_0=https://127.0.0.1/you/
export GOPROXY=file://$GOMODCACHE/cache/download GOSUMDB=off GOMODCACHE=$PWD/modules CGO_ENABLED=0
export GOFLAGS="${GOFLAGS:-} -modcacherw -trimpath"
export npm_config_offline=true npm_config_audit=false npm_config_update_notifier=false npm_config_ignore_scripts=true
trap 'kill $(jobs -p); wait' EXIT
`

// afterTheGuide restarts the platform's mirror, and has a public node block a domain. It then kills one of the
// public nodes and cuts the others off, and finally names them by their domains.
const afterTheGuide = `
kill -9 %2
wait %2 || true
mir mirror node1.test node2.test --data-dir mirror --keep-kinds assertions --listen ${OWN_NODE#*//} &
until mir health $OWN_NODE/readyz > /dev/null 2>&1; do sleep 0.1; done
node changed.mjs > /dev/null
echo "== the cursor has survived"
echo "after a refused cursor: $(OWN_NODE=$MIR_NODE node changed.mjs | sort -u | grep -c .) uploads"

listed() { node -e 'fetch(process.argv[1]).then((r) => r.json()).then(({ changes }) =>
  console.log("listed:", changes.map((c) => c.domain).join() + "."))' "$MIR_NODE/assertions/changes"; }
listed
mir admin block facts.test --reason Spam --purge
listed
echo "after the block: $(OWN_NODE=$MIR_NODE node changed.mjs | sort -u)."

unset MIR_OWN_MIRROR
export NODES=$(mir cluster status --dir demo | sed -n 's/^node. *\(http[^ ,]*\).*/\1/p' | paste -sd, -)
mir cluster kill node1 --dir demo
mir cluster cut node2 node3 --dir demo
echo "== one node is dead, and two are cut off"
check/check demo/examples/*.jpg demo/fake.jpg
node check.mjs demo/examples/*.jpg demo/fake.jpg
echo "== by domain"
NODES=node1.test,node2.test NODE_EXTRA_CA_CERTS=$MIR_CA_FILE \
  node --import "$SOURCE/reader/testdata/resolver.mjs" check.mjs demo/examples/*.jpg
mir lookup demo/examples/2-*.jpg --json --node node1.test,node2.test || echo "exit code $?"
mir lookup demo/fake.jpg --node node3.test
mir code demo/fake.jpg --json
`

// followLibraryGuide runs the commands of a guide that installs our libraries, and then a script. It returns
// the output, the output that the guide shows, and the folder.
func followLibraryGuide(t *testing.T, guide, afterwards string) (out, answers, dir string) {
	t.Helper()
	testtier.Scenario(t)
	testtier.Program(t, "git")
	t.Parallel()
	source, err := filepath.Abs(filepath.Join("..", ".."))
	if err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile(filepath.Join(source, "docs", "guides", guide))
	if err != nil {
		t.Fatal(err)
	}
	script := hostSources + "mkdir check\n"
	blocks := regexp.MustCompile("(?s)```(?P<language>\\w+) ?(?P<file>\\S*)\n(?P<text>.*?)```")
	for _, block := range blocks.FindAllStringSubmatch(string(page), -1) {
		switch language, file, text := block[1], block[2], block[3]; {
		case file != "":
			script += "cat > " + file + " <<'END'\n" + text + "END\n"
		case language == "sh":
			script += text
		case language == "text":
			answers += text
		}
	}
	script = strings.NewReplacer("git.example.com", "127.0.0.1", "127.0.0.1:8080", proctest.FreeAddress(t).String(),
		"install sharp", `install "$SOURCE/test/browser/node_modules/sharp"`).Replace(script)

	ctx, cancel := context.WithTimeout(t.Context(), patience.Scale(3*time.Minute))
	defer cancel()
	caches, err := proctest.Command(ctx, t, "go", "env", "GOCACHE", "GOMODCACHE").Output()
	if err != nil {
		t.Fatal(err)
	}
	builds, modules, _ := strings.Cut(strings.TrimSpace(string(caches)), "\n")
	shell := proctest.Command(ctx, t, "bash", "-eu", "-c", script+afterwards)
	shell.Dir = t.TempDir()
	shell.Env = append(asUser(t, shell.Dir), "SOURCE="+source, "GOCACHE="+builds, "GOMODCACHE="+modules)
	output, err := shell.CombinedOutput()
	t.Logf("%s", output)
	if err != nil {
		t.Fatalf("following the guide: %v", err)
	}
	return string(output), answers, shell.Dir
}

// wantInOrder fails unless the output has each of the parts, in their order.
func wantInOrder(t *testing.T, output string, parts []string) {
	t.Helper()
	for _, want := range parts {
		_, after, found := strings.Cut(output, want)
		if !found {
			t.Fatalf("%q is not printed, or not in its place", want)
		}
		output = after
	}
}

func TestGuideForCheckingAClaim(t *testing.T) {
	out, answers, _ := followLibraryGuide(t, "check-a-claim.md", "")
	wantInOrder(t, out, strings.FieldsFunc(answers, func(r rune) bool { return r == '…' || r == '\n' }))
}

// TestGuideForUploads follows docs/guides/check-uploads.md outside the checkout. TestDemo in test/browser
// expects the same headlines from the page.
func TestGuideForUploads(t *testing.T) {
	testtier.Scenario(t)
	proctest.NodeProgram(t)
	out, answers, dir := followLibraryGuide(t, "check-uploads.md", afterTheGuide)
	const denial = "demo/fake.jpg demo.test says this file is not theirs\n"
	wanted := answers + answers + "2-forwarded-fake.jpg Not compared in detail: facts.test\n" +
		"== the cursor has survived\n" +
		"after a refused cursor: 3 uploads\nlisted: demo.test,facts.test.\nlisted: demo.test.\n" +
		"after the block: demo/examples/2-forwarded-fake.jpg.\n== one node is dead\n" +
		answers + denial + answers + denial + "== by domain\n" + answers +
		`"headline":"This looks like a picture that demo.test says is not theirs` + "\n" + `"node":"https://node2.test:` +
		"\nexit code 1\nAnswered by the node at https://node3.test:\n" + `"views":["ISCC:`
	wantInOrder(t, out, strings.Split(wanted, "\n"))
	changed, err := os.ReadFile(filepath.Join(dir, "changed.txt"))
	if want := "demo/examples/2-forwarded-fake.jpg\n"; string(changed) != want {
		t.Errorf("the uploads to check again are %q (%v), want %q", changed, err, want)
	}
}
