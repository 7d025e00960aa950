package main

import (
	"bytes"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"mirnode/cmd/mir/command"
	"mirnode/cmd/mir/internal/cli"
)

const noClaim = "claim_0000000000000000000000000000000000000000000000000000000000000000"

// silent turns off the error log of a test server.
func silent(server *httptest.Server) *httptest.Server {
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	return server
}

// runHere runs a command line in this process.
func runHere(t *testing.T, args ...string) (code int, out, errors string) {
	t.Helper()
	var o, e bytes.Buffer
	code = command.Run(t.Context(), args, cli.Streams{In: strings.NewReader(""), Out: &o, Err: &e})
	return code, o.String(), e.String()
}

// TestTLSFaultsAreNamed connects to nodes with wrong URLs and certificates.
func TestTLSFaultsAreNamed(t *testing.T) {
	handler := http.HandlerFunc(notFound)
	plain := httptest.NewServer(handler)
	defer plain.Close()
	secure := silent(httptest.NewUnstartedServer(handler))
	secure.StartTLS()
	defer secure.Close()
	caFile := filepath.Join(t.TempDir(), "ca.pem")
	writeCertificate(t, caFile, secure.Certificate())
	host := strings.TrimPrefix(secure.URL, "https://")
	_, port, _ := strings.Cut(host, ":")
	for _, test := range []struct {
		name string
		args []string
		code int
		want []string
	}{
		{"an authority that nobody knows", []string{"--node", secure.URL}, cli.ExitUnreachable, []string{"authority", "--ca-file"}},
		{"HTTPS to HTTP", []string{"--node", strings.Replace(plain.URL, "http:", "https:", 1)}, cli.ExitUnreachable, []string{"speaks HTTP", "http://"}},
		{"HTTP to HTTPS", []string{"--node", "http://" + host}, cli.ExitMisuse, []string{"https://"}},
		{"another name", []string{"--node", "https://localhost:" + port, "--ca-file", caFile}, cli.ExitUnreachable, []string{"another name"}},
		{"a good way", []string{"--node", secure.URL, "--ca-file", caFile}, cli.ExitRejected, []string{"404"}},
	} {
		code, _, errors := runHere(t, append([]string{"claim", "get", noClaim}, test.args...)...)
		for _, want := range test.want {
			if code != test.code || !strings.Contains(errors, want) || strings.Contains(errors, "Is it running") {
				t.Errorf("%s: exit code %d (want %d), %s; want %q in it", test.name, code, test.code, errors, want)
			}
		}
	}
}

func writeCertificate(t *testing.T, path string, certificate *x509.Certificate) {
	t.Helper()
	if err := os.WriteFile(path, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate.Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
}

// TestOtherServersAreNoNode uses servers that answer everything alike, and a node's URL with a route.
func TestOtherServersAreNoNode(t *testing.T) {
	document, err := os.ReadFile(filepath.Join("..", "..", "conformance", "vectors", "testdata", "layout", "01-valid-claim", "claim.json"))
	if err != nil {
		t.Fatal(err)
	}
	var line bytes.Buffer
	claim := filepath.Join(t.TempDir(), "claim.json")
	if err := errors.Join(json.Compact(&line, document), os.WriteFile(claim, line.Bytes(), 0o600)); err != nil {
		t.Fatal(err)
	}
	unread := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusBadRequest)
		fmt.Fprint(w, `{"error":"the body could not be read","hint":"send it again"}`)
	}))
	defer unread.Close()
	for _, args := range [][]string{{"claim", "submit", claim}, {"claim", "submit", "--ndjson", claim}} {
		if code, _, problem := runHere(t, append(args, "--node", unread.URL)...); code != cli.ExitMisuse { // no verdict on the claim
			t.Errorf("%q: exit code %d: %s", args, code, problem)
		}
	}
	for _, test := range []struct {
		status int
		answer string
		code   int
	}{{200, `{"hello":1}`, cli.ExitUnreachable}, {404, "no", cli.ExitUnreachable}, {405, "no", cli.ExitUnreachable}} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(test.status)
			fmt.Fprint(w, test.answer)
		}))
		for _, args := range [][]string{
			{"claim", "submit", claim}, {"claim", "submit", "--ndjson", claim}, {"claim", "get", noClaim},
			{"claim", "list", "--domain", "a.test"}, {"log", "forks"}, {"log", "verify"}, {"log", "checkpoint"},
		} {
			code, out, problem := runHere(t, append(args, "--node", server.URL)...)
			if stream := slices.Contains(args, "--ndjson"); code != test.code || out != "" ||
				!stream && !strings.Contains(problem, "the URL of a node?") {
				t.Errorf("%d, %q: exit code %d (want %d), %s%s", test.status, args, code, test.code, out, problem)
			}
		}
		server.Close()
	}
}

// TestTheNextStepGoesOnWithTheSameNode checks that a printed command has the flags for the same
// node.
func TestTheNextStepGoesOnWithTheSameNode(t *testing.T) {
	node := &fakeNode{busy: map[string]int{}}
	secure := silent(httptest.NewUnstartedServer(http.HandlerFunc(node.submit)))
	secure.StartTLS()
	defer secure.Close()
	caFile := filepath.Join(t.TempDir(), "my ca.pem")
	writeCertificate(t, caFile, secure.Certificate())
	claim := filepath.Join("..", "..", "conformance", "vectors", "testdata", "layout", "01-valid-claim", "claim.json")
	code, _, errors := runHere(t, "claim", "submit", claim, "--node", secure.URL, "--ca-file", caFile)
	if code != 0 || !strings.Contains(errors, "get --ca-file '"+caFile+"' ") || !strings.Contains(errors, "--node "+secure.URL+"\n") {
		t.Errorf("exit code %d: %s", code, errors)
	}
}

// TestNodeTextsAreHarmless checks answers with escape sequences and line breaks.
func TestNodeTextsAreHarmless(t *testing.T) {
	const bad = "x\x1b[2J\nACCEPT  all\u009b1m"
	document, err := os.ReadFile(filepath.Join("..", "..", "conformance", "vectors", "testdata", "layout", "01-valid-claim", "claim.json"))
	if err != nil {
		t.Fatal(err)
	}
	quoted, err := json.Marshal(bad)
	if err != nil {
		t.Fatal(err)
	}
	answers := map[string]string{
		"an error":       fmt.Sprintf(`{"error":%s,"hint":%s,"reason":%s,"code":%s}`, quoted, quoted, quoted, quoted),
		"a claim":        fmt.Sprintf(`{"claimId":%s,"ingestedAt":%s,"verified":{"channels":[%s]},"claim":%s}`, quoted, quoted, quoted, document),
		"a list":         fmt.Sprintf(`{"claims":[{"claimId":%s,"claim":%s}],"nextCursor":%s}`, quoted, document, quoted),
		"no claims":      fmt.Sprintf(`{"claims":[{"claimId":%s,"claim":{}}],"nextCursor":%s}`, quoted, quoted),
		"a claim's ID":   fmt.Sprintf(`{"claimId":%s,"ingestedAt":%s}`, quoted, quoted),
		"no JSON at all": bad,
	}
	for name, answer := range answers {
		for _, status := range []int{http.StatusOK, http.StatusGone, http.StatusServiceUnavailable} {
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				w.WriteHeader(status)
				fmt.Fprint(w, answer)
			}))
			claim := filepath.Join("..", "..", "conformance", "vectors", "testdata", "layout", "01-valid-claim", "claim.json")
			for _, args := range [][]string{{"claim", "get", noClaim}, {"claim", "list", "--domain", "a.test"}, {"claim", "submit", claim}} {
				_, out, errors := runHere(t, append(args, "--node", server.URL, "--retry-for", "0")...)
				for line := range strings.Lines(out + errors) {
					if line = strings.TrimSuffix(line, "\n"); cli.Printable(line) != line || strings.HasPrefix(line, "ACCEPT") {
						t.Errorf("%s, status %d, mir %q prints %q, want neither control characters nor a verdict",
							name, status, args, line)
					}
				}
			}
			server.Close()
		}
	}
}

func TestLookupWaits(t *testing.T) {
	var requests atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if requests.Add(1) == 1 {
			w.WriteHeader(http.StatusTooManyRequests)
		}
		fmt.Fprintf(w, `{"artifactHash":%q,"assertions":[],"claims":[]}`, r.FormValue("hash"))
	}))
	defer server.Close()
	if code, _, said := runHere(t, "lookup", strings.Repeat("ab", 32), "--node", server.URL); code != 1 {
		t.Error(code, said)
	}
	if code, _, said := runHere(t, "claim", "list", "--subject", strings.Repeat("AB", 32), "--node", server.URL); code != 0 {
		t.Error("a subject in upper case:", code, said)
	}
}
