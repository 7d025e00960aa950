// Package browser_test shows the node's pages to a real Chromium. Each *.test.mjs is a person's way
// through them. The pictures that it takes are in bin/pictures.
package browser_test

import (
	"cmp"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"mirnode/cluster"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
)

func TestMain(m *testing.M) {
	question := os.Getenv(goQuestion)
	if question == "" {
		os.Exit(clustertest.Tests{M: m}.Run())
	}
	if err := runGoReader(question); err != nil {
		log.Fatal(err)
	}
}

func TestPages(t *testing.T) {
	t.Parallel()
	runScripts(t, "*.test.mjs", cluster.Options{Nodes: 1, Accounts: true})
}

// TestPublicPages has a cluster of its own, since it kills nodes.
func TestPublicPages(t *testing.T) {
	t.Parallel()
	runScripts(t, "public/*.test.mjs", cluster.Options{Nodes: 3})
}

func TestAnswers(t *testing.T) {
	t.Parallel()
	runScripts(t, "answers/*.test.mjs", cluster.Options{Nodes: 2})
}

// TestDocuments runs the page and `mir lookup` through one table of documents. The second node is partial.
func TestDocuments(t *testing.T) {
	t.Parallel()
	flags := func(i int) []string {
		if i == 1 {
			return []string{"--keep-kinds=assertions"}
		}
		return nil
	}
	runScripts(t, "documents/*.test.mjs", cluster.Options{Nodes: 2, Flags: flags})
}

// TestRenderings compares everything that is made from an answer with its page, in one table.
func TestRenderings(t *testing.T) {
	t.Parallel()
	runScripts(t, "renderings/*.test.mjs", cluster.Options{Nodes: 1})
}

func TestLanguages(t *testing.T) {
	t.Parallel()
	flags := func(int) []string { return []string{"--tip-line=https://check.test/tips"} }
	runScripts(t, "languages/*.test.mjs", cluster.Options{Nodes: 1, Flags: flags})
}

// The portal's journeys take nearly half of this package's time. They are split into four tests, so
// that the package does not end with one long test that happened to start last.
func TestPortal(t *testing.T) {
	t.Parallel()
	runScripts(t, "portal/journeys.test.mjs", cluster.Options{Nodes: 2, Accounts: true})
}

func TestPortalCodes(t *testing.T) {
	t.Parallel()
	runScripts(t, "portal/codes.test.mjs", cluster.Options{Nodes: 2, Accounts: true})
}

func TestPortalInTrouble(t *testing.T) {
	t.Parallel()
	runScripts(t, "portal/trouble.test.mjs", cluster.Options{Nodes: 2, Accounts: true})
}

func TestPortalSlips(t *testing.T) {
	t.Parallel()
	runScripts(t, "portal/slips.test.mjs", cluster.Options{Nodes: 2, Accounts: true})
}

func TestIntrusion(t *testing.T) {
	t.Parallel()
	runScripts(t, "intrusion/*.test.mjs", cluster.Options{Nodes: 1, Accounts: true})
}

// TestOtherEngines has the journeys in Firefox and WebKit, which draw pictures in their own ways.
func TestOtherEngines(t *testing.T) {
	t.Parallel()
	runScripts(t, "engines/*.test.mjs", cluster.Options{Nodes: 1, Accounts: true})
}

// receiver returns the address of a webhook's receiver at boots.test. Below /gone, it accepts only
// the challenge.
func receiver(t *testing.T, c *clustertest.Cluster) string {
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var event struct{ Data struct{ Challenge string } }
		json.NewDecoder(r.Body).Decode(&event)
		if r.URL.Path == "/gone" && event.Data.Challenge == "" {
			w.WriteHeader(http.StatusGone)
		}
		w.Write([]byte(event.Data.Challenge))
	}))
	certificate, err := c.Certificate("boots.test")
	c.Must(err)
	server.TLS = &tls.Config{Certificates: []tls.Certificate{*certificate}}
	server.StartTLS()
	t.Cleanup(server.Close)
	return strings.Replace(server.URL, "127.0.0.1", "boots.test", 1)
}

func runScripts(t *testing.T, pattern string, o cluster.Options) {
	testtier.System(t, "needs a browser")
	scripts, err := filepath.Glob(pattern)
	if err != nil || len(scripts) == 0 {
		t.Fatal("there are no scripts", err)
	}
	c := clustertest.Start(t, o)
	c.Must(c.Announce()) // for `mir cluster kill`
	program, err := clustertest.Program()
	c.Must(err)
	mails := cluster.MailDir(c.State().Dir)
	if err := os.MkdirAll(mails, 0o700); err != nil {
		t.Fatal(err)
	}
	for _, script := range scripts {
		t.Run(strings.TrimSuffix(script, ".test.mjs"), func(t *testing.T) {
			if len(scripts) > 1 {
				t.Parallel()
			}
			settings := []string{
				"SITE=" + cmp.Or(c.Node(0).AccountsURL, c.Node(0).URL), "OTHER_NODE=" + c.Node(o.Nodes-1).URL,
				"MAILS=" + mails, "RECEIVER=" + receiver(t, c), "PROGRAM=" + program, "CLUSTER=" + c.State().Dir,
			}
			state := c.State()
			for _, setting := range state.Environment() {
				settings = append(settings, setting[0]+"="+setting[1])
			}
			runScript(t, script, settings...)
		})
	}
}

// runScript runs a script with the variables that harness.mjs reads, each given as NAME=VALUE.
func runScript(t *testing.T, script string, settings ...string) {
	if err := scriptCommand(t, script, settings...).Run(); err != nil {
		t.Errorf("%v (`make deps` installs what is missing)", err)
	}
}

// scriptCommand prepares what runScript runs.
func scriptCommand(t *testing.T, script string, settings ...string) *exec.Cmd {
	pictures, err := filepath.Abs("../../bin/pictures")
	if err != nil {
		t.Fatal(err)
	}
	run := proctest.NodeJS(t.Context(), t, "--test", "--test-reporter=spec", script)
	run.Env = append(os.Environ(), "PICTURES="+pictures, "FILES="+t.TempDir(), "GO_READER="+os.Args[0],
		fmt.Sprint("FREE_PORT=", proctest.FreeAddress(t).Port()),
		fmt.Sprint("PATIENCE_MS=", clustertest.Patience.Milliseconds()))
	run.Env = append(run.Env, settings...)
	run.Stdout, run.Stderr = t.Output(), t.Output() // with -v, each journey is shown as it ends
	return run
}
