package account

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"mirnode/cmd/mir/internal/cli"
)

func TestLoginEndsTheReplacedSession(t *testing.T) {
	for _, name := range []string{"HOME", "XDG_CONFIG_HOME", "AppData"} {
		t.Setenv(name, t.TempDir())
	}
	ended := make(chan string, 2)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/auth/logout" {
			ended <- r.Header.Get("Authorization")
		}
		fmt.Fprint(w, `{"session":{"email":"anna@example.org"}}`)
	}))
	defer server.Close()
	cmd := NewLoginCommand()
	cmd.SetContext(t.Context())
	cmd.SetOut(io.Discard)
	cmd.SetErr(io.Discard)
	node, err := cli.NewClientOf(cmd, server.URL)
	if err != nil {
		t.Fatal(err)
	}
	for _, token := range []string{"first", "second"} {
		if err := keep(cmd, node, token); err != nil {
			t.Fatal(err)
		}
	}
	if len(ended) != 1 || <-ended != "Bearer first" {
		t.Error("the first session was not ended, or not alone")
	}
}
