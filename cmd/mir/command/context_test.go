//go:build !windows

package command

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
)

func TestOnlyOneFunctionReadsTheContextsVariables(t *testing.T) {
	reader := regexp.MustCompile(`(?i)env|setting|source`)
	variable := regexp.MustCompile(`^(Env(Node|APIKey|Identity)|"MIR_(NODE|API_KEY|IDENTITY)")$`)
	var got []string
	err := filepath.WalkDir("..", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		function := ""
		for node := range ast.Preorder(file) {
			if declaration, ok := node.(*ast.FuncDecl); ok {
				function = declaration.Name.Name
			}
			call, ok := node.(*ast.CallExpr)
			if !ok || !reader.MatchString(lastName(call.Fun)) {
				continue
			}
			for _, argument := range call.Args {
				if name := lastName(argument); variable.MatchString(name) {
					got = append(got, function+" reads "+name)
				}
			}
		}
		return nil
	})
	want := []string{"ReadContext reads EnvIdentity", "ReadContext reads EnvNode", "ReadContext reads EnvAPIKey"}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("the source has %q (%v), want only %q", got, err, want)
	}
}

// lastName returns a name without its package, a literal as it is written, or else "".
func lastName(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	case *ast.BasicLit:
		return e.Value
	}
	return ""
}

// A command that can ask a mirror checks something, so it must not turn to the home.
func TestEveryCommandDeclaresItsKind(t *testing.T) {
	all := []*cobra.Command{newRootCommand(cli.Streams{})}
	for i := 0; i < len(all); i++ {
		cmd, name := all[i], all[i].CommandPath()
		all = append(all, cmd.Commands()...)
		if cmd.Flag(cli.FlagNode) == nil || name == "mir cluster names" || name == "mir conformance" {
			continue
		}
		kind := cli.KindOf(cmd)
		checks := (cmd.Flag(cli.FlagOwnMirror) != nil && name != "mir assertion list") || name == "mir domain check"
		if kind == "" || checks != (kind == cli.LooksUp) {
			t.Errorf("%s has the kind %q, want one, which is %s only for a check", name, kind, cli.LooksUp)
		}
	}
}

// record returns a function that returns the requests which have passed the proxy since its last call.
func (d *desk) record() func() []string {
	var mu sync.Mutex
	var requests []string
	node := d.proxy.node
	d.proxy.forwardTo(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		requests = append(requests, r.Method+" "+r.URL.Path)
		mu.Unlock()
		node.ServeHTTP(w, r)
	}))
	return func() []string {
		mu.Lock()
		defer mu.Unlock()
		since := requests
		requests = nil
		return since
	}
}

// useKeyVariable puts the API key of a file into MIR_API_KEY.
func (d *desk) useKeyVariable(file string) {
	d.t.Helper()
	key, err := os.ReadFile(file)
	if err != nil {
		d.t.Fatal(err)
	}
	d.env = append(d.env, "MIR_API_KEY="+string(key))
}

func TestEveryCommandSaysWhomItActsFor(t *testing.T) {
	change := regexp.MustCompile(`^(POST|PUT|PATCH|DELETE) `)
	question := regexp.MustCompile(`/(resolve|link/status|assertions/(check|similar|lookup|states))$`)
	writes := func(request string) bool { return change.MatchString(request) && !question.MatchString(request) }
	var requests func() []string
	takeTour(t, func(d *desk, s step) outcome {
		if requests == nil {
			requests = d.record()
		}
		got := d.run(noTrouble, s.line+" --node $PROXY")
		sent := requests()
		cmd, _, _ := newRootCommand(cli.Streams{}).Find(strings.Fields(s.line))
		forIssuer := cli.KindOf(cmd) == cli.ActsForIssuer && !strings.HasPrefix(s.line, "erasure")
		want := 0
		if forIssuer && slices.ContainsFunc(sent, writes) {
			want = 1
		}
		acting := regexp.MustCompile(fmt.Sprintf(`(?m)^Acting for (shop\.test|%s) at %s\.$`,
			d.values["ISSUER"], strings.TrimPrefix(d.values["PROXY"], "http://")))
		if len(acting.FindAllString(got.messages, -1)) != want {
			t.Errorf("%v\nsent %q, want it to say %d times whom it acts for", got, sent, want)
		}
		if asked := strings.Count(strings.Join(sent, "\n")+"\n", "GET /api-key\n"); asked > 1 {
			t.Errorf("mir %s sent %q, want at most one question about the API key", s.line, sent)
		}
		return got
	})
}

func TestAKeyOfAnotherIssuerIsRefused(t *testing.T) {
	atShop(t, func(t *testing.T, d *desk) {
		d.openShop("private")
		d.keep(`OTHER=issuer_\w+`, d.must("admin issuer new Other --api-key-file other.key"))
		requests := d.record()
		refused := func(line, keySource, issuerSource string) {
			t.Helper()
			requests()
			got := d.expect(noTrouble, line, cli.ExitMisuse, "the API key in "+keySource+" belongs to ")
			for _, want := range []string{d.values["OTHER"], d.values["ISSUER"], "but " + issuerSource + " names"} {
				if !strings.Contains(got.messages, want) {
					t.Errorf("%v\nwant it to name %s", got, want)
				}
			}
			if sent := requests(); !slices.Equal(sent, []string{"GET /api-key"}) {
				t.Errorf("mir %s sent %q, want only GET /api-key", line, sent)
			}
		}
		const identity = cli.DefaultIdentity
		refused("events send events.csv --api-key-file other.key --identity "+identity, "other.key", identity)
		refused("issuer usage --api-key-file other.key --issuer $ISSUER", "other.key", "--issuer")
		refused("issuer rename Boots --issuer $OTHER", ".mir/issuer-api-key", "--issuer")
		d.expect(noTrouble, "issuer rename Boots --api-key-file other.key", 0, "Acting for "+d.values["OTHER"])
		if shown := d.must("issuer show"); strings.Contains(shown, "Boots") {
			t.Errorf("the identity's issuer was renamed:\n%s", shown)
		}

		d.useKeyVariable("other.key")
		for _, line := range []string{
			"events send events.csv", "events send events.csv --identity " + identity, "events list",
			"erasure request --user anna", "assert folder --type ISSUED_BY --key first.pem", "watch attention",
			"audit export", "claim submit claims.ndjson", "lookup a.txt folder/b.txt",
		} {
			refused(line, cli.EnvAPIKey, identity)
		}
		d.must("issuer usage --issuer $OTHER")
		d.env = append(d.env, "MIR_NODE="+d.values["URL"]) // the identity says nothing about keys for other nodes
		d.must("claim submit claims.ndjson")

		if err := os.Rename("other.key", ".mir/issuer-api-key"); err != nil {
			t.Fatal(err)
		}
		d.write("other.key", "")
		refused("events send events.csv", ".mir/issuer-api-key", identity)
		refused("issuer api-key use .mir/issuer-api-key", ".mir/issuer-api-key", identity)
	})
}

func TestAListSaysWhoseEventsItHasStored(t *testing.T) {
	for visibility, want := range map[string]string{
		"private": "has stored 1 private event of shop.test", "public": "has published 1 event of shop.test",
	} {
		atShop(t, func(_ *testing.T, d *desk) {
			d.publish(d.must(firstSetup))
			d.must(repeatedSetup)
			d.must("issuer events start --" + visibility)
			d.useKeyVariable(".mir/issuer-api-key")
			d.expect(noTrouble, "events send events.csv", 0, want)
			d.expect(noTrouble, "erasure request --user anna", 0, "Acting for shop.test at ")
		})
	}
}

func TestAnOlderHomeCannotCheckTheKey(t *testing.T) {
	atShop(t, func(t *testing.T, d *desk) {
		d.refuse(http.StatusNotFound, "see /openapi.json", func(path string, _ []byte) bool { return path == "/api-key" })
		got := d.expect(noTrouble, "issuer new --issuer $ISSUER --api-key-file api.key", 0, "Acting for "+d.values["ISSUER"])
		if strings.Count(got.messages, "cannot check whose API key") != 1 {
			t.Errorf("%v\nwant one warning", got)
		}
		if got := d.expect(noTrouble, "issuer api-key list", 0, ""); got.messages != "" {
			t.Errorf("%v\nwant no message for a read with the identity's own key", got)
		}
	})
}

func TestWhichCommandsAskTheHome(t *testing.T) {
	atShop(t, func(t *testing.T, d *desk) {
		d.openShop("public")
		d.env = append(d.env, "MIR_NODE=")
		erased := d.expect(noTrouble, "erasure request --user anna", 0, "run: mir erasure status erasure_")
		d.obey(erased, "erasure status")
		requests := d.record()
		for _, line := range []string{
			"key compromised $DOMAIN --stolen first.pem", "key monitor $DOMAIN --expect domain.pem",
			"claim submit claims.ndjson", "log checkpoint", "issuer show $ISSUER", "assertion list",
			"erasure request --subject " + strings.Repeat("ab", 32) + " --domain $DOMAIN --key domain.pem",
		} {
			if got := d.run(noTrouble, line); len(requests()) == 0 {
				t.Errorf("%v\nwant it to ask the home", got)
			}
			if got := d.run(noTrouble, line+" --node $URL"); len(requests()) > 0 {
				t.Errorf("%v\nwant it to ask only the named node", got)
			}
		}
		for _, line := range []string{"lookup a.txt", "lookup a.txt folder/b.txt", "claim list --domain $DOMAIN"} {
			d.expect(noTrouble, line, cli.ExitUnreachable, "add --node "+d.values["PROXY"])
		}
		d.run(noTrouble, "domain check $DOMAIN")
		if sent := requests(); len(sent) > 0 {
			t.Errorf("the look-ups sent %q to the home, want nothing", sent)
		}

		d.env = append(d.env, "MIR_NODE="+d.values["URL"])
		if d.must("log checkpoint"); len(requests()) > 0 {
			t.Error("mir log checkpoint asked the home, want the node in MIR_NODE")
		}
		d.expect(noTrouble, "erasure request --user anna", 0, "mir erasure status --node "+d.values["PROXY"])
	})
}

func TestAnIdentityInAnotherPlace(t *testing.T) {
	atShop(t, func(t *testing.T, d *desk) {
		home, _ := os.Getwd() // the checks below fail without it
		t.Chdir("folder")
		d.must("issuer new --issuer $ISSUER --api-key-file ../api.key")
		if err := os.Mkdir("below", 0o700); err != nil {
			t.Fatal(err)
		}
		t.Chdir("below")
		const fromBelow = "Run the command there, or add --identity ../.mir/issuer.json"
		d.expect(noTrouble, "assert ../b.txt --type ISSUED_BY", cli.ExitMisuse, fromBelow)
		d.expect(noTrouble, "webhook list", cli.ExitMisuse, fromBelow)
		d.must("assert ../b.txt --type ISSUED_BY --identity ../.mir/issuer.json")

		t.Chdir(home)
		if err := os.Rename("folder", "renamed"); err != nil {
			t.Fatal(err)
		}
		d.write("api.key", "gone")
		t.Chdir("renamed")
		d.env = append(d.env, "MIR_NODE=")
		d.expect(noTrouble, "webhook list", cli.ExitMisuse, "name it: --identity .mir/issuer.json")
		d.expect(noTrouble, "log checkpoint", cli.ExitUnreachable, cli.DefaultNode)
		for _, line := range []string{"webhook list", "log checkpoint", "assert ../a.txt --type ISSUED_BY"} {
			d.must(line + " --identity .mir/issuer.json")
		}
	})
}

func TestWhateverCreatesTheFolderKeepsItOutOfGit(t *testing.T) {
	atShop(t, func(t *testing.T, d *desk) {
		d.values["HOME"], _ = os.Getwd() // the commands fail without it
		const flags = " --issuer $ISSUER --api-key-file $HOME/api.key --key $HOME/first.pem"
		for _, line := range []string{
			"key new", "issuer new" + flags, "assert $HOME/a.txt --type ISSUED_BY" + flags,
			"assert $HOME/folder --type ISSUED_BY" + flags,
		} {
			t.Chdir(t.TempDir())
			d.must(line)
			if ignored, err := os.ReadFile(".mir/.gitignore"); string(ignored) != "*\n" {
				t.Errorf("after mir %s, .mir/.gitignore = %q, %v, want *", line, ignored, err)
			}
		}
		d.write(".mir/.gitignore", "*.pem\n")
		d.must("issuer new --issuer $ISSUER --api-key-file $HOME/api.key")
		if ignored, _ := os.ReadFile(".mir/.gitignore"); string(ignored) != "*.pem\n" {
			t.Errorf("the user's .mir/.gitignore has become %q, want it unchanged", ignored)
		}
		d.must("issuer new --issuer $ISSUER --api-key-file $HOME/api.key --identity named.json")
		d.wantFiles(".gitignore", 0)
		d.wantFiles("named-api-key", 1)
	})
}

func TestARenamedFolderStillRefusesAnotherKeyAndCanBeTakenBack(t *testing.T) {
	atShop(t, func(t *testing.T, d *desk) {
		d.openShop("private")
		d.must("admin issuer new Other --api-key-file other.key")
		if err := os.Remove(".mir/.gitignore"); err != nil { // as an earlier release has left the folder
			t.Fatal(err)
		}
		d.must("events send events.csv")
		if !cli.Exists(".mir/.gitignore") {
			t.Error("a write has left .mir without a .gitignore")
		}

		identity, err := os.ReadFile(cli.DefaultIdentity)
		if err != nil {
			t.Fatal(err)
		}
		// Like a renamed one, this is no longer the file that was recorded.
		d.write(cli.DefaultIdentity, string(identity)+"\n")
		plain := slices.Clone(d.env)
		d.useKeyVariable("other.key")
		d.expect(noTrouble, "events send events.csv", cli.ExitMisuse, "but "+cli.DefaultIdentity+" names")

		d.env = plain
		d.must("issuer api-key use .mir/issuer-api-key --identity " + cli.DefaultIdentity)
		d.expect(noTrouble, "events send events.csv", 0, "Acting for shop.test")
	})
}

func TestAnUncheckedVariableIsNotCalledTheIdentitys(t *testing.T) {
	atShop(t, func(t *testing.T, d *desk) {
		d.openShop("private")
		d.must("admin issuer new Other --api-key-file other.key")
		d.useKeyVariable("other.key")
		d.refuse(http.StatusNotFound, "see /openapi.json", func(path string, _ []byte) bool { return path == "/api-key" })
		d.expect(noTrouble, "watch test", 0, "Acting for the issuer of the API key")
	})
}
