package command

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"mirnode/internal/command/cli"
	"mirnode/internal/command/keyfile"
)

// The node here is a mock, so that it can give the answers of version 0.8 as well.
func TestARevocationShowsTheNodesVerdictFirst(t *testing.T) {
	const (
		notice   = `{"since":"2020-01-01T00:00:00Z","loggedAt":"2021-01-01T00:00:00Z","signedBy":"SIGNER"`
		linked   = `"compromises":[` + notice + `,"linked":true}]`
		unlinked = `"compromises":[` + notice + `,"unmet":"not-older"}]`
		counting = `,"thefts":[` + notice
		silent   = `^warning: this node knows of no key that continues`
	)
	t.Chdir(t.TempDir())
	run := func(line string) string {
		t.Helper()
		var output strings.Builder
		streams := cli.Streams{In: strings.NewReader(""), Out: &output, Err: &output}
		if code := Run(cli.WithEnvironment(t.Context(), []string{}), strings.Fields(line), streams); code != 0 {
			t.Fatalf("mir %s exits with %d, want 0:\n%s", line, code, &output)
		}
		return output.String()
	}
	run("key new --out key.pem")
	for facts, want := range map[string]string{
		linked:                   `cancels that notice\.`,
		unlinked:                 `too old to say`,
		linked + `,"thefts":[]`:  silent,
		linked + counting + `}]`: silent,
		linked + counting + `,"revocationCancels":"part"}]`:                         `will flag no claims`,
		unlinked + counting + `,"issuers":["issuer_1"],"revocationCancels":"all"}]`: `The revocation cancels`,
		`not JSON`: `is unchecked`,
	} {
		facts = strings.ReplaceAll(facts, "SIGNER", keyfile.FingerprintOf("key.pem"))
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			if r.Method == http.MethodGet {
				fmt.Fprintf(w, `{"keys":[],"keyFacts":[{"fingerprint":"00",%s}]}`, facts)
				return
			}
			body, _ := io.ReadAll(r.Body)
			fmt.Fprintf(w, `{"recordHash":"00","body":%q}`, body)
		}))
		t.Cleanup(node.Close)
		got := run("key revoke shop.test --key key.pem --network development --node " + node.URL)
		if !regexp.MustCompile(`(?s)` + want + `.*permanently revoked`).MatchString(got) {
			t.Errorf("with the facts %s, the command prints %q, want %q first", facts, got, want)
		}
	}
}
