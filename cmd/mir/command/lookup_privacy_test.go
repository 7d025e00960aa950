package command

import (
	"crypto/ed25519"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/protocol"
)

// mockedLookUp has a claim, and a node that knows its key and nothing else.
type mockedLookUp struct {
	claim *protocol.Claim
	node  *httptest.Server
	// The node's answer about the claim, and further members of its answer about the domain's keys.
	status           int
	answer, keyFacts string
	coverage         string // as JSON

	requests chan string
}

func signedClaim(t *testing.T, subject string) *protocol.Claim {
	draft := protocol.Draft{
		Type: "mir.account.created", Domain: "shop.test", Subject: subject, Timestamp: "2026-01-15T15:30:00Z",
	}
	claim, err := draft.Sign(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	if err != nil {
		t.Fatal(err)
	}
	return claim
}

func newMockedLookUp(t *testing.T) *mockedLookUp {
	public, _ := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)).Public().(ed25519.PublicKey)
	m := &mockedLookUp{
		claim: signedClaim(t, strings.Repeat("7", 64)), status: http.StatusNotFound, answer: `{"error":"not here"}`,
		coverage: `{"state":"current"}`, requests: make(chan string, 100),
	}
	m.node = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		m.requests <- r.Method + " " + r.URL.RequestURI()
		w.Header().Set("Content-Type", "application/json")
		switch r.URL.Path {
		case "/assertions":
			fmt.Fprintf(w, `{"artifactHash":%q,"assertions":[]}`, r.URL.Query().Get("hash"))
		case "/coverage":
			fmt.Fprintf(w, `{"coverage":%s}`, m.coverage)
		case "/domains/shop.test/keys":
			fmt.Fprintf(w, `{"keys":[{"pub":%q,"fingerprint":%q}]%s}`,
				protocol.EncodePublicKey(public), m.claim.KeyFingerprint, m.keyFacts)
		case "/claims/" + m.claim.ID():
			w.WriteHeader(m.status)
			fmt.Fprint(w, m.answer)
		default:
			w.WriteHeader(http.StatusNotFound)
			fmt.Fprint(w, `{"error":"not here"}`)
		}
	}))
	t.Cleanup(m.node.Close)
	return m
}

func (m *mockedLookUp) run(t *testing.T, input string, args ...string) (code int, output string) {
	var out strings.Builder
	// The node takes the place of the resolver too, and would not answer as one.
	environment := []string{"MIR_NODE=" + m.node.URL, "MIR_RESOLVERS=udp://" + m.node.Listener.Addr().String()}
	if args[0] == "lookup" {
		args = append(args, "--no-key-lookup")
	}
	streams := cli.Streams{In: strings.NewReader(input), Out: &out, Err: &out}
	code = Run(cli.WithEnvironment(t.Context(), environment), args, streams)
	return code, out.String()
}

func TestLookingUpAClaimSendsOnlyItsIDAndDomain(t *testing.T) {
	m := newMockedLookUp(t)
	text := string(m.claim.Raw())
	python := strings.ReplaceAll(text, `"`, "'")
	fragment := `"subject": "` + m.claim.Subject + `"`
	const verified, damaged = "Only the node says that the domain publishes the key", "was changed on the way"
	for _, test := range []struct {
		input string
		args  []string
		code  int
		want  string
	}{
		{text, []string{"lookup", "-"}, 1, verified},
		{"> " + text, []string{"lookup", "-"}, 1, "ACCEPT  the claim in standard input"},
		{python, []string{"lookup", "-"}, 1, damaged},
		{fragment, []string{"lookup", "-"}, 1, "not on record"},
		{fragment, []string{"lookup", "-"}, 1, "the look-up is about the text itself"},
		{"keyFinger\n> print " + m.claim.KeyFingerprint, []string{"lookup", "-"}, 1, "not on record"},
		{fragment, []string{"proof", "-"}, 3, "404 Not Found"},
		{"", []string{"lookup", text}, 0, verified},
		{"", []string{"lookup", "Is this true? " + text, "--json"}, 0, `{"claimInside":{"result":"ACCEPT"`},
		{"", []string{"lookup", python}, 1, damaged},
		{"", []string{"lookup", fragment}, 1, damaged},
		{"", []string{"lookup", m.node.URL + "/a/" + m.claim.Subject + "?" + text}, 0, verified},
		{"", []string{"lookup", text + text}, 1, "several claims"},
		{"", []string{"lookup", `"subject":`, m.claim.Subject}, 2, "must be the only argument"},
		{"", []string{"lookup", text, "--domain=bank.test"}, 2, "--domain is for files"},
		{"", []string{"proof", fragment}, 2, "this is the text of a claim"},
	} {
		if code, out := m.run(t, test.input, test.args...); code != test.code || !strings.Contains(out, test.want) {
			t.Errorf("mir %q < %q exits with %d and prints %q, want %d and %q",
				test.args, test.input, code, out, test.code, test.want)
		}
		allowed := []string{"GET /coverage", "GET /claims/" + m.claim.ID(), "GET /domains/shop.test/keys"}
		if test.input != "" {
			hash := fmt.Sprintf("%x", sha256.Sum256([]byte(test.input)))
			allowed = append(allowed, "GET /assertions?hash="+hash, "GET /proof/"+hash)
		}
		for len(m.requests) > 0 {
			if got := <-m.requests; !slices.Contains(allowed, got) {
				t.Errorf("mir %q < %q sends %s, want only %q", test.args, test.input, got, allowed)
			}
		}
	}
}

func TestARevokedKeyCountsWhateverTheNodeSaysAboutTheClaim(t *testing.T) {
	other := signedClaim(t, strings.Repeat("8", 64))
	for _, test := range []struct {
		status int
		answer string
	}{
		{http.StatusNotFound, `{"error":"not here"}`},
		{http.StatusForbidden, `{"error":"the domain is blocked"}`},
		{http.StatusOK, fmt.Sprintf(`{"claimId":%q,"claim":%s}`, other.ID(), other.Raw())},
	} {
		m := newMockedLookUp(t)
		m.status = test.status
		m.answer = test.answer
		m.keyFacts = fmt.Sprintf(`,"keyFacts":[{"fingerprint":%q,"revokedAt":"2026-02-01T00:00:00Z"}]`,
			m.claim.KeyFingerprint)
		_, out := m.run(t, string(m.claim.Raw()), "lookup", "-")
		if !strings.HasPrefix(out, "REJECT") || !strings.Contains(out, "was revoked") {
			t.Errorf("after the answer %d %s, mir lookup prints %q, want a rejection for the revoked key",
				test.status, test.answer, out)
		}
	}
}

func TestAPastedClaimWarnsOfANodeThatMayHaveMissedARevocation(t *testing.T) {
	for state, want := range map[string]bool{"current": false, "partial": true} {
		m := newMockedLookUp(t)
		m.coverage = fmt.Sprintf(`{"state":%q}`, state)
		_, out := m.run(t, "", "lookup", string(m.claim.Raw()))
		if got := strings.Contains(out, "warning: "); got != want {
			t.Errorf("with the coverage %s, mir lookup CLAIM warns: %t, want %t:\n%s", state, got, want, out)
		}
	}
}
