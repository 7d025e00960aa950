package cli

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"mirnode/internal/testkit/proctest"
)

func TestAFailureAtTheProxyIsNamedAsSuch(t *testing.T) {
	refusing := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusForbidden)
	}))
	defer refusing.Close()
	for _, proxy := range []string{refusing.Listener.Addr().String(), proctest.FreeAddress(t).String()} {
		cmd := &cobra.Command{}
		AddNodeFlags(cmd, AsksAnyNode)
		cmd.SetContext(t.Context())
		node, err := NewClientOf(cmd, "https://node.test")
		if err != nil {
			t.Fatal(err)
		}
		via := &url.URL{Scheme: "http", User: url.UserPassword("ann", "hunter2"), Host: proxy}
		node.HTTP.Transport.(*http.Transport).Proxy = http.ProxyURL(via)
		_, err = node.Ask(http.MethodGet, "/healthz", "", nil)
		if err == nil {
			t.Fatalf("the proxy %s has answered, want an error", proxy)
		}
		fault := FaultOf(err)
		text := fault.Message + fault.Hint
		named := strings.Contains(text, "through the proxy "+proxy) && strings.Contains(text, "HTTPS_PROXY")
		if !named || strings.Contains(text, "hunter2") {
			t.Errorf("the error is %q, want the proxy and its variable, without the password", text)
		}
	}
}
