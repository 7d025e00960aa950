package clusterpage_test

import (
	"context"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"mirnode/cluster"
	"mirnode/cmd/mir/internal/clusterpage"
)

// stoppedCluster has one node that does not run, and counts the commands that reach it.
type stoppedCluster struct {
	dir      string
	commands atomic.Int32
}

func (c *stoppedCluster) State() cluster.State {
	node := cluster.Node{Name: "node1", Domain: "node1.test", Status: cluster.Stopped}
	node.AccountsURL = "http://node1.localhost:1"
	return cluster.State{Dir: c.dir, Nodes: []cluster.Node{node}}
}

func (c *stoppedCluster) Execute(context.Context, cluster.Command) error {
	c.commands.Add(1)
	return nil
}

func startPage(t *testing.T) (*clusterpage.Page, *stoppedCluster) {
	t.Helper()
	c := &stoppedCluster{dir: t.TempDir()}
	if err := os.WriteFile(filepath.Join(c.dir, "published.json"), []byte("{}"), 0o600); err != nil {
		t.Fatal(err)
	}
	page, err := clusterpage.Start(c, clusterpage.Options{Newsroom: clusterpage.Newsroom{Editor: "editor@demo.test"}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := page.Close(); err != nil {
			t.Error(err)
		}
		if left := clusterpage.Address(c.dir); left != "" {
			t.Errorf("Address after Close = %q, want none", left)
		}
	})
	return page, c
}

func TestOnlyThePageItselfControlsTheCluster(t *testing.T) {
	page, c := startPage(t)
	if got := clusterpage.Address(c.dir); got != page.URL() {
		t.Errorf("Address = %q, want %q", got, page.URL())
	}
	address, err := url.Parse(page.URL())
	if err != nil {
		t.Fatal(err)
	}
	own, secret, port := "http://"+address.Host, address.Path, ":"+address.Port()
	const heal = `{"do":"heal"}`
	for _, test := range []struct {
		name, path, host, origin, body string
		want                           int
	}{
		{name: "the page", path: secret, want: 200},
		{name: "the page without its last slash", path: strings.TrimSuffix(secret, "/"), want: 200},
		{name: "the nodes' styles", path: secret + "static/site.css", want: 200},
		{name: "its own command", path: secret + "command", origin: own, body: heal, want: 200},
		{name: "no secret", path: "/", want: 403},
		{name: "a command without the secret", path: "/command", body: heal, want: 403},
		{name: "half of the secret", path: secret[:13] + "/command", body: heal, want: 403},
		{name: "a foreign name", path: secret + "state", host: "other.test" + port, want: 403},
		{name: "a foreign origin", path: secret + "command", origin: "http://other.test", body: heal, want: 403},
		{name: "another port's origin", path: secret + "command", origin: "http://127.0.0.1:1", body: heal, want: 403},
		{name: "a hidden origin", path: secret + "command", origin: "null", body: heal, want: 403},
		{name: "the node's name", path: secret + "command", host: "node1.localhost" + port, body: heal, want: 403},
		{name: "a log-in without the secret", path: "/x/enter/editor", host: "node1.localhost" + port, want: 403},
		{name: "a log-in at a stopped node", path: secret + "enter/editor", host: "node1.localhost" + port, want: 502},
		{name: "a missing customer", path: secret + "enter/customer", host: "node1.localhost" + port, want: 404},
		{name: "a huge command", path: secret + "command", body: strings.Repeat(" ", 17<<10) + heal, want: 400},
		{name: "an unknown node", path: secret + "submit", body: `{"node":"node2","claim":"{}"}`, want: 400},
		{name: "a path as a claim", path: secret + "state?claim=../node", want: 400},
		{name: "the state of a stopped node", path: secret + "state", want: 200},
	} {
		method := http.MethodGet
		if test.body != "" {
			method = http.MethodPost
		}
		request, err := http.NewRequestWithContext(t.Context(), method, own+test.path, strings.NewReader(test.body))
		if err != nil {
			t.Fatal(err)
		}
		request.Host = test.host
		if test.origin != "" {
			request.Header.Set("Origin", test.origin)
		}
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		text, err := io.ReadAll(response.Body)
		response.Body.Close()
		if err != nil || response.StatusCode != test.want {
			t.Errorf("%s: got %d %.80q (%v), want %d", test.name, response.StatusCode, text, err, test.want)
		}
	}
	if got := c.commands.Load(); got != 1 {
		t.Errorf("%d commands reached the cluster, want only the page's own", got)
	}
}
