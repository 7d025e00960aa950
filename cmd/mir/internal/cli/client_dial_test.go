package cli

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/spf13/cobra"

	"mirnode/internal/testkit/proctest"
)

// onWrite is an error stream that calls a function.
type onWrite func()

func (f onWrite) Write(p []byte) (int, error) {
	f()
	return len(p), nil
}

func TestRetryForOutlastsARestart(t *testing.T) {
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer server.Close()
	address := proctest.FreeAddress(t).String()
	_ = server.Listener.Close()
	cmd := &cobra.Command{}
	AddNodeFlags(cmd, AsksAnyNode)
	cmd.SetContext(t.Context())
	cmd.SetErr(onWrite(sync.OnceFunc(func() { // the command says that it is waiting
		listener, err := net.Listen("tcp", address)
		if err != nil {
			t.Error(err)
			return
		}
		server.Listener = listener
		server.Start()
	})))
	ask := func() error {
		node, err := NewClientOf(cmd, "http://"+address)
		if err == nil {
			_, err = node.Ask(http.MethodGet, "/healthz", "", nil)
		}
		return err
	}
	if ask() == nil {
		t.Fatal("without the flag, the command waited for a node that is not there")
	}
	if err := cmd.Flags().Set("retry-for", "30s"); err != nil {
		t.Fatal(err)
	}
	if err := ask(); err != nil {
		t.Errorf("with the flag: %v", err)
	}
}

func TestRetryForIsUsedUpOnlyOnce(t *testing.T) {
	cmd, notes := &cobra.Command{}, new(strings.Builder)
	AddNodeFlags(cmd, AsksAnyNode)
	cmd.SetContext(t.Context())
	cmd.SetErr(notes)
	if err := cmd.Flags().Set("retry-for", "1s"); err != nil {
		t.Fatal(err)
	}
	node, err := NewClientOf(cmd, "http://"+proctest.FreeAddress(t).String())
	if err != nil {
		t.Fatal(err)
	}
	_, err = node.Ask(http.MethodGet, "/healthz", "", nil)
	if err == nil || !strings.Contains(notes.String(), "does not answer") ||
		strings.Count(notes.String(), "\n") != 1 {
		t.Errorf("the command ends with %v, and should have waited once:\n%s", err, notes)
	}
}

func TestNamesUnderLocalhostNeedNoResolver(t *testing.T) {
	for host, want := range map[string]string{
		"node1.localhost":      "127.0.0.1:80 [::1]:80",
		"Node1.LOCALHOST.":     "127.0.0.1:80 [::1]:80",
		"node1.localhost.test": "node1.localhost.test:80",
	} {
		var dialled []string
		transport := &http.Transport{DialContext: func(_ context.Context, _, address string) (net.Conn, error) {
			dialled = append(dialled, address)
			return nil, net.ErrClosed
		}}
		keepLocalhostLocal(transport)
		_, _ = transport.DialContext(t.Context(), "tcp", host+":80")
		if got := strings.Join(dialled, " "); got != want {
			t.Errorf("connecting to %s dialled %q, want %q", host, got, want)
		}
	}
}
