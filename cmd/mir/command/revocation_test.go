package command

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"time"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/protocol"
)

// The node here is a mock, so that it can give any verdict.
func TestARevocationShowsTheNodesVerdictFirst(t *testing.T) {
	const (
		notice   = `{"since":"2020-01-01T00:00:00Z","loggedAt":"2021-01-01T00:00:00Z","signedBy":"SIGNER"`
		linked   = `"compromises":[` + notice + `,"linked":true}]`
		unlinked = `"compromises":[` + notice + `,"unmet":"not-older"}]`
		counting = `,"thefts":[` + notice
		silent   = `^warning: this node knows of no key that continues`
	)
	t.Chdir(t.TempDir())
	runCommand(t, "key new --out key.pem")
	for facts, want := range map[string]string{
		linked:                   `is unchecked`,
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
		got := runCommand(t, "key revoke shop.test --key key.pem --network development --yes --node "+node.URL)
		if !regexp.MustCompile(`(?s)` + want + `.*permanently revoked`).MatchString(got) {
			t.Errorf("with the facts %s, the command prints %q, want %q first", facts, got, want)
		}
	}
}

// The node is a mock, so that it can give any time. test/walk has the revocation at a real home.
func TestAKeysRevocationIsSignedWithTheNodesTimeIfThatIsLater(t *testing.T) {
	const issuer = "issuer_00112233445566778899aabbccddeeff"
	t.Chdir(t.TempDir())
	runCommand(t, "key new --out key.pem")
	key := keyfile.FingerprintOf("key.pem")
	for ahead, wantNodesTime := range map[time.Duration]bool{-time.Minute: false, 4 * time.Minute: true, time.Hour: false} {
		began := time.Now().Truncate(time.Millisecond)
		atNode := began.Add(ahead)
		signed := make(chan time.Time, 1)
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			w.Header().Set("Date", atNode.UTC().Format(http.TimeFormat))
			body, _ := io.ReadAll(r.Body)
			if revocation, err := protocol.ParseIssuerKeyRevocation(body); err == nil {
				signed <- revocation.Time
				fmt.Fprintf(w, `{"recordHash":"%x","body":%q}`, revocation.RecordHash(), body)
				return
			}
			fmt.Fprintf(w, `{"issuer":{"id":%q},"keys":[{"fingerprint":%q,"revokedAt":"2026-01-01T00:00:00Z"}]}`, issuer, key)
		}))
		t.Cleanup(node.Close)
		runCommand(t, "issuer key revoke "+key+" --key key.pem --issuer "+issuer+" --node "+node.URL)

		earliest, latest := began, time.Now()
		if wantNodesTime {
			earliest, latest = atNode, atNode.Add(time.Second)
		}
		if got := <-signed; got.Before(earliest) || got.After(latest) {
			t.Errorf("at a node that is %v ahead, the command signs %v, want %v to %v", ahead, got, earliest, latest)
		}
	}
}

func runCommand(t *testing.T, line string) string {
	t.Helper()
	var output strings.Builder
	streams := cli.Streams{In: strings.NewReader(""), Out: &output, Err: &output}
	if code := Run(cli.WithEnvironment(t.Context(), []string{}), strings.Fields(line), streams); code != 0 {
		t.Fatalf("mir %s exits with %d, want 0:\n%s", line, code, &output)
	}
	return output.String()
}
