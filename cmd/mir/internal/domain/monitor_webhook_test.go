package domain

import (
	"encoding/json"
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
)

// reportErasure posts one erasure request to the server, as the monitor does.
func reportErasure(t *testing.T, server *httptest.Server) error {
	t.Helper()
	authority := filepath.Join(t.TempDir(), "ca.pem")
	certificate := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	if err := os.WriteFile(authority, certificate, 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := &cobra.Command{}
	cmd.SetContext(t.Context())
	cli.AddCAFlag(cmd)
	if err := cmd.Flags().Set(cli.FlagCAFile, authority); err != nil {
		t.Fatal(err)
	}
	hook, err := newWebhook(cmd, server.URL)
	if err != nil {
		t.Fatal(err)
	}
	erasure := &erasureFinding{ID: "erasure_1", Fingerprint: "4b22", Node: "<!channel>"}
	return hook.send(t.Context(), &monitorResult{Domain: "shop.example", Erasures: []*erasureFinding{erasure}})
}

func TestWebhookDescribesAnErasure(t *testing.T) {
	texts := make(chan string, webhookTries)
	server := httptest.NewTLSServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var body struct {
			Text string `json:"text"`
		}
		if err := json.NewDecoder(r.Body).Decode(&body); err != nil {
			t.Error(err)
		}
		texts <- body.Text
	}))
	defer server.Close()
	if err := reportErasure(t, server); err != nil || len(texts) != 1 {
		t.Fatalf("%d reports arrived with the error %v, want one without an error", len(texts), err)
	}
	if got, want := <-texts, "The key 4b22 has asked to erase claims of shop.example."; got != want {
		t.Errorf("the report's text is %q, want %q", got, want)
	}
}

func TestWebhookRedirects(t *testing.T) {
	accept := http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})
	other := httptest.NewTLSServer(accept)
	defer other.Close()
	plain := httptest.NewServer(accept)
	defer plain.Close()
	for _, test := range []struct {
		status    int
		location  string
		delivered bool
	}{
		{http.StatusTemporaryRedirect, "/moved", true},
		{http.StatusPermanentRedirect, "/moved", true},
		{http.StatusMovedPermanently, "/moved", false},
		{http.StatusFound, "/moved", false},
		{http.StatusSeeOther, "/moved", false},
		{http.StatusTemporaryRedirect, "/loop", false},
		{http.StatusTemporaryRedirect, other.URL, false},
		{http.StatusTemporaryRedirect, plain.URL, false},
	} {
		routes := http.NewServeMux()
		routes.Handle("/", http.RedirectHandler(test.location, test.status))
		routes.Handle("/moved", accept)
		server := httptest.NewTLSServer(routes)
		if err := reportErasure(t, server); (err == nil) != test.delivered {
			t.Errorf("after a %d to %s, the error is %v, want a delivery: %v",
				test.status, test.location, err, test.delivered)
		}
		server.Close()
	}
}
