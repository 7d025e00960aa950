package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
)

// atHome has systemctl start and stop a node, and a person sign up there.
const atHome = `
systemctl() {
	if test $1 = restart; then kill $node; wait $node; fi
	rm -f ready.json
	mir node --config node.yaml 2>> node.log & node=$!
	until test -e ready.json; do kill -0 $node; sleep 0.05; done
	SITE=http://localhost:$(sed 's/.*"url":"[^"]*:\([0-9]*\)".*/\1/' ready.json)
}
signs_up() {
	rm -rf mail jar
	curl -sS -c jar "$SITE/auth/magic-link" -d "{\"email\":\"$1\"}"
	until cat mail/*.eml > text 2> /dev/null; do sleep 0.05; done
	token=$(python3 -c 'import email, re; print(re.search(r"token=(\S+)", email.message_from_file(open("text")).get_payload(decode=True).decode())[1])')
	curl -sS -b jar -c jar "$SITE/auth/magic-link/consume" -d "{\"token\":\"$token\"}"
	echo
}
mir node --config whole.yaml --check
trap 'kill $node; wait $node' EXIT
systemctl start mirnode
`

const invited = "mir admin account invite anna@example.org\nsigns_up anna@example.org\n"

// TestAccountsPage runs the operator's commands of docs/guides/manage-accounts.md with a node that has the page's
// settings but for the mail server. The master key is replaced as the page says, lost, and put back.
func TestAccountsPage(t *testing.T) {
	testtier.Program(t, "curl")
	t.Parallel()
	data, err := os.ReadFile(filepath.Join("..", "..", "docs", "guides", "manage-accounts.md"))
	if err != nil {
		t.Fatal(err)
	}
	page, dir := string(data), t.TempDir()
	blocks := regexp.MustCompile("(?s)```(?:sh|yaml)\n(.*?)```").FindAllStringSubmatch(page, -1)
	if len(blocks) != 6 {
		t.Fatalf("the page has %d blocks of settings and commands: mend this test", len(blocks))
	}
	accounts, manage := blocks[0][1], blocks[1][1]
	reset := blocks[2][1] + "mir admin account list\n"
	withMail, testMail := blocks[3][1], blocks[4][1]
	here := strings.NewReplacer("/var/lib/mirnode-keys", dir, "/var/lib/mirnode", filepath.Join(dir, "data"))
	settings := accounts + `  key_file: accounts
  mail_dir: mail
listen: 127.0.0.1:0
operator_listen: unix:operator
data_dir: data
ready_file: ready.json
`
	whole := "domain: node.example\nnetwork: production\ndata_dir: production\n" + strings.ReplaceAll(withMail, "/etc/mirnode", dir)
	for name, text := range map[string]string{"node.yaml": settings, "whole.yaml": whole, "smtp-password": "secret\n"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	steps := here.Replace(blocks[5][1]) + `systemctl restart mirnode
test $(wc -l < accounts) = 1
grep -c "sealed under the new master key" node.log
mir admin account list
mir admin account invite cleo@example.org --link
mv accounts lost
systemctl restart mirnode
curl -sS "$SITE/login"
mv lost accounts
systemctl restart mirnode
`
	script := atHome + invited + testMail + manage + invited + steps + "signs_up anna@example.org\n" + reset
	shell := proctest.Command(t.Context(), t, "bash", "-eu", "-c", script)
	shell.Dir = dir
	shell.Env = append(asUser(t, dir), "MIR_OPERATOR=unix:operator")
	out, err := shell.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	rest := string(out)
	for _, want := range []string{
		`"email":"anna@example.org"`, "sent a test email to you@example.org",
		"acc_", "invited: ben@example.org", "logged out everywhere: anna@example.org", "deleted: anna@example.org",
		"anna@example.org", "1\n", "  anna@example.org  ", "https://node.example/auth/link?invitation=",
		"nobody can log in at this node right now", `"email":"anna@example.org"`,
		"https://node.example/auth/link?token=", "https://node.example/auth/link?token=", "  anna@example.net  ",
	} {
		_, after, found := strings.Cut(rest, want)
		if !found {
			t.Fatalf("%q is not printed, or not in its place:\n%s", want, out)
		}
		rest = after
	}
}
