package cli

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/spf13/cobra"
)

// TestAPIKeyStaysWithItsNode checks that redirects are followed only without an API key.
func TestAPIKeyStaysWithItsNode(t *testing.T) {
	asked := 0
	elsewhere := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked++
		if r.Header.Get("X-API-Key") != "" {
			t.Error("the API key came along")
		}
	}))
	defer elsewhere.Close()
	node := httptest.NewServer(http.RedirectHandler(elsewhere.URL, http.StatusTemporaryRedirect))
	defer node.Close()
	cmd := &cobra.Command{}
	cmd.SetContext(t.Context())
	AddNodeFlags(cmd, AsksAnyNode)
	for _, test := range []struct {
		key           string
		status, asked int
	}{{"mir_dev_1", http.StatusTemporaryRedirect, 0}, {"", http.StatusOK, 1}} {
		client, err := NewClientOf(cmd, node.URL)
		if err != nil {
			t.Fatal(err)
		}
		client.APIKey = test.key
		answer, err := client.Ask(http.MethodPost, "/assertions", "", []byte("{}"))
		if err != nil || answer.Status != test.status || asked != test.asked {
			t.Errorf("with the key %q: %+v, %v; asked elsewhere %d times", test.key, answer, err, asked)
		}
		if err := answer.Err(); test.key != "" && err == nil {
			t.Error("a redirect that is not followed passes for success")
		}
	}
}
