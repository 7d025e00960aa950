package federation_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"mirnode/assertions/proof"
	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/format/vindex"
	"mirnode/internal/reading/position"
	"mirnode/internal/testkit/proctest"
	"mirnode/protocol"
	"mirnode/reader"
)

// This file asks each verifier about the stories of keyends_test.go, and puts its result into the page's words.

func (w *keyWorld) expect(what, got, want string) {
	w.t.Helper()
	if got != want {
		w.t.Errorf("%s: got %q, want %q", what, got, want)
	}
}

func (w *keyWorld) save(name string, content []byte) string {
	w.Must(os.WriteFile(filepath.Join(w.mir.dir, name), content, 0o600))
	return name
}

// saveProof returns a saved proof, which is also in the file of that name, or "" if the node has none.
func (w *keyWorld) saveProof(id string) string {
	page, err := w.mir.result(w.t.Context(), "proof", id, "--out", "-")
	if err != nil {
		return ""
	}
	w.save(id+".html", []byte(page))
	return page
}

var keyNote = regexp.MustCompile(`(?m)^ *(note|SINCE THEN) .*its key`)

// verdictOf runs a command that verifies a claim. It returns all that it printed if that is no verdict.
func (w *keyWorld) verdictOf(mir program, args ...string) string {
	out, err := mir.output(w.t.Context(), args...)
	switch {
	case errors.Is(err, exitCode(1)) && strings.Contains(out, "REJECT") && !strings.Contains(out, `"sig"`):
		return "reject"
	case err != nil || !strings.Contains(out, "ACCEPT"):
		return fmt.Sprint(err, ": ", out)
	case keyNote.MatchString(out):
		return "note"
	}
	return "accept"
}

// withoutNode returns the program of a user who has named no node.
func (w *keyWorld) withoutNode() program {
	p := program{dir: w.mir.dir}
	for _, variable := range w.mir.env {
		if !strings.HasPrefix(variable, "MIR_NODE=") {
			p.env = append(p.env, variable)
		}
	}
	return p
}

func (s *keyStory) checkClaim(name string) {
	ctx, id := s.t.Context(), s.claim.ID()
	stored, err := s.Client(0).Claim(ctx, id)
	s.Must(err)
	s.expect(name+", the record", map[bool]string{false: "counts", true: "flagged"}[stored.Key.LoggedAfterEnd], s.want[0])

	verdict, err := s.Client(0).Verify(ctx, s.claim.Raw(), client.VerifyOptions{})
	s.Must(err)
	got := strings.ToLower(verdict.Result)
	if verdict.Warning != "" {
		got = "note"
	}
	s.expect(name+", POST /verify", got, s.want[1])

	s.expect(name+", claim get", s.verdictOf(s.mir, "claim", "get", id, "--verify"), s.want[2])
	s.expect(name+", claim get --json", s.verdictOf(s.mir, "claim", "get", id, "--verify", "--json"), s.want[2])
	if page := s.saveProof(id); page == "" {
		s.expect(name+", saved proof", "none", s.want[3])
	} else {
		got := s.verdictOf(s.withoutNode(), "assertion", "verify", id+".html", "--network", "development")
		s.expect(name+", saved proof", got, s.want[3])
		s.expectOfScript(name, "savedClaim", page, s.want[3])
		s.expect(name+", saved proof of 0.6", s.verdictOf(s.mir, "assertion", "verify", s.asRelease(page)), s.want[3])
	}
	s.expectOfScript(name, "claim", string(s.claim.Raw()), s.want[4])
	file := s.save("claim.json", s.claim.Raw())
	s.expect(name+", claim verify with a node", s.verdictOf(s.mir, "claim", "verify", file), s.want[2])
	s.expect(name+", claim verify", s.verdictOf(s.withoutNode(), "claim", "verify", file), s.want[5])
}

var keyFacts = regexp.MustCompile(`(?s),\s*"key": \{.*?\},\s*"loggedAt": "[^"]*"`)

// asRelease saves a claim's proof without the facts about its key, which only a node can then supply.
func (w *keyWorld) asRelease(page string) (name string) {
	if !keyFacts.MatchString(page) {
		w.t.Errorf("a saved proof has no facts about its key, want some")
	}
	return w.save("release.html", []byte(proof.WithChecksum(keyFacts.ReplaceAllString(page, ""))))
}

// awaitIndex waits until the node's signed index covers all that it has logged.
func (w *keyWorld) awaitIndex() {
	last := w.submit(0, w.claimOf(w.newSigner("last.test")))[0].index
	w.Await("the index covers the log", func(ctx context.Context) error {
		proved, err := w.Client(0).LookUpProved(ctx, hashOfFile(""), client.Filter{})
		if err != nil {
			return err
		}
		head, _, err := vindex.ReadHead([]byte(proved.Index.Logs[0].Head))
		if err == nil && head.Size <= last {
			return fmt.Errorf("it has %d entries, want more than %d", head.Size, last)
		}
		return err
	})
}

func standingOf(said *position.Said) string {
	switch {
	case said.OwnWord:
		return "own word"
	case said.Assertion.KeyStolen:
		return "stolen"
	}
	return "unconfirmed"
}

func verificationOf(said *position.Said) string {
	switch {
	case said.Contradicted:
		return "doubt first"
	case said.Verified:
		return "verified"
	}
	return "node's word"
}

// decode runs a command with --json, whatever its exit code.
func (w *keyWorld) decode(into any, args ...string) {
	out, failed := w.mir.result(w.t.Context(), append(args, "--json")...)
	if err := json.Unmarshal([]byte(out), into); err != nil {
		w.t.Fatalf("mir %s printed %q: %v", args, out, errors.Join(err, failed))
	}
}

func (s *keyStory) provedStanding() string {
	var printed struct{ Completeness proof.Completeness }
	s.decode(&printed, "lookup", s.domain, "--prove", "--domain", s.domain)
	switch result := printed.Completeness; {
	case result.Verdict != proof.Complete:
		return string(result.Verdict)
	case result.Positions[0].Caution:
		return "stolen"
	}
	return "own word"
}

func (s *keyStory) savedStanding(flags ...string) string {
	var report struct {
		Result                      string
		Proved, NotProved, Cautions []string
	}
	s.decode(&report, append([]string{"assertion", "verify", s.id + ".html"}, flags...)...)
	proved, open := strings.Join(report.Proved, " "), strings.Join(report.NotProved, " ")
	switch {
	case report.Result != "ACCEPT":
		return report.Result
	case strings.Contains(open, "whose word") || strings.Contains(open, "while its key was in use"):
		return "unproved"
	case strings.Contains(strings.Join(report.Cautions, " "), "stolen"):
		return "stolen"
	case strings.Contains(proved, s.domain+" vouches for the key"), strings.Contains(proved, s.domain+" names the issuer"):
		return "own word"
	}
	return "unproved"
}

func (s *keyStory) checkStatement(name string) {
	state := s.State()
	settings, err := state.Discovery()
	s.Must(err)
	library, err := reader.New(s.Node(0).URL, reader.Options{Discovery: settings})
	s.Must(err)
	result, err := library.Check(s.t.Context(), filepath.Join(s.mir.dir, s.domain))
	s.Must(err)
	s.expect(name+", the node's answer", standingOf(result.Shown[0]), s.want[0])
	s.expect(name+", Go's reader", verificationOf(result.Shown[0]), s.want[1])
	var printed struct{ Answer position.Answer }
	s.decode(&printed, "lookup", s.domain)
	s.expect(name+", mir lookup", verificationOf(printed.Answer.Shown[0]), s.want[1])
	s.expectOfScript(name, "reader", s.domain, s.want[1])

	s.expect(name+", proof", s.provedStanding(), s.want[2])
	s.expectOfScript(name, "proof", hashOfFile(s.domain)+" "+s.domain, s.want[2])
	s.expectOfScript(name, "savedStatement", s.saveProof(s.id), s.want[3])
	s.expect(name+", saved proof", s.savedStanding(), s.want[3])
}

// scriptQuestion is a question for testdata/keyends.mjs.
type scriptQuestion struct {
	Kind       string `json:"kind"`
	Subject    string `json:"subject"`
	name, want string
}

func (w *keyWorld) expectOfScript(name, kind, subject, want string) {
	w.scripts = append(w.scripts, scriptQuestion{kind, subject, name, want})
}

// askJavaScript asks the questions that have gathered, with what the domains publish now.
func (w *keyWorld) askJavaScript() {
	names, err := cluster.ReadPublished(w.State().Dir)
	w.Must(err)
	documents, tokens := map[string]json.RawMessage{}, map[string][]string{}
	for domain := range names.Domains {
		published, err := dnsOf{names}.published(domain)
		w.Must(err)
		documents[domain], tokens[domain] = protocol.KeyDocument{Keys: published.Keys}.JSON(), published.Tokens
	}
	input := map[string]any{"node": w.Node(0).URL, "documents": documents, "tokens": tokens, "questions": w.scripts}
	node := proctest.NodeJS(w.t.Context(), w.t, "testdata/keyends.mjs")
	node.Stdin, node.Stderr = strings.NewReader(asJSON(input)), w.t.Output()
	out, err := node.Output()
	var results []string
	w.Must(err, json.Unmarshal(out, &results))
	for i, q := range w.scripts {
		w.expect(q.name+", "+q.Kind+" in JavaScript", results[i], q.want)
	}
	w.scripts = nil
}

// relay returns the address of a server that changes the node's answers.
func (w *keyWorld) relay(change func(answer []byte) []byte) string {
	server := httptest.NewServer(http.HandlerFunc(func(reply http.ResponseWriter, r *http.Request) {
		answer, err := w.Client(0).Do(r.Context(), client.Request{Path: r.URL.Path, Query: r.URL.Query()})
		if err != nil {
			http.Error(reply, err.Error(), http.StatusBadGateway)
			return
		}
		reply.Header().Set("Content-Type", "application/json")
		reply.Write(change(answer.Body))
	}))
	w.t.Cleanup(server.Close)
	return server.URL
}

func (w *keyWorld) wantOutput(code exitCode, want string, args ...string) {
	w.t.Helper()
	out, err := w.mir.output(w.t.Context(), args...)
	got, _ := errors.AsType[exitCode](err)
	if got != code || !strings.Contains(strings.Join(strings.Fields(out), " "), want) {
		w.t.Errorf("mir %s ended with %v after\n%s\nwant code %d and %q", args, err, out, code, want)
	}
}

// checkRelays checks that the commands print no claim of a relay as a verified one.
func (w *keyWorld) checkRelays(own, other *keyStory) {
	genuine := own.claim.Raw()
	changed := bytes.Replace(genuine, []byte("transaction.completed"), []byte("transaction.refunded"), 1)
	with := func(replacement ...[]byte) string {
		return w.relay(func(answer []byte) []byte { return bytes.Replace(answer, genuine, bytes.Join(replacement, nil), 1) })
	}
	twice := with(changed, []byte(`,"Claim":`), genuine)
	w.wantOutput(3, "two spellings", "claim", "get", own.claim.ID(), "--verify", "--json", "--node", twice)
	w.wantOutput(3, "two spellings", "claim", "list", "--domain", own.domain, "--json", "--node", twice)
	w.expect("a changed claim", w.verdictOf(w.mir, "claim", "get", own.claim.ID(), "--verify", "--node", with(changed)), "reject")
	w.wantOutput(0, "This list is the node's word", "claim", "list", "--domain", own.domain, "--node", with(changed))
	w.wantOutput(3, "another domain", "claim", "list", "--domain", own.domain, "--node", with(other.claim.Raw()))

	// A file of keys must not let one domain's key sign for another.
	record := fmt.Sprintf("_mir-key.%s. 300 IN TXT %q\n", other.domain, protocol.KeyRecord(own.first.public()))
	w.wantOutput(1, "KEY_NOT_FOUND", "claim", "verify", "--keys", w.save("keys.txt", []byte(record)), w.save("claim.json", genuine))
}

// checkAdvice checks that nobody is told to publish a stolen key again.
func (w *keyWorld) checkAdvice(s *keyStory) {
	for _, args := range [][]string{{"proof", s.claim.ID()}, {"claim", "get", "--verify", s.claim.ID()}} {
		out, err := w.mir.output(w.t.Context(), args...)
		if !errors.Is(err, exitCode(1)) || regexp.MustCompile(`publish\s+th(is|at)\s+key`).MatchString(out) {
			w.t.Errorf("mir %s ended with %v after\n%s\nwant code 1, and no advice to publish the key", args, err, out)
		}
	}
}

// checkCorrection checks that a named node's facts replace those in a saved proof.
func (w *keyWorld) checkCorrection(s *keyStory) {
	s.reportTheft(nextMillisecond())
	saved := s.claim.ID() + ".html"
	w.expect("a saved proof after a correction", w.verdictOf(w.mir, "assertion", "verify", saved), "note")
}

func (w *keyWorld) checkEventsWarning(s *keyStory) {
	key := w.save("desk.key", []byte(s.desk.apiKey))
	w.wantOutput(0, "sign and withdraw statements about files", "issuer", "events", "start", "--public",
		"--issuer", s.desk.id, "--api-key-file", key)
}

// checkExpiredLogKey lets the node's own key expire. Both statements have saved proofs, and the second one's key has
// expired too.
func (w *keyWorld) checkExpiredLogKey(shop, current, ended *keyStory) {
	receipt := w.submit(0, w.claimOf(shop.signer(shop.next)))[0].receipt
	w.save("receipt.txt", []byte(receipt))
	w.setExpiry(w.Node(0).Domain, nextMillisecond(), "")
	w.expect("a proof under an expired key", current.provedStanding(), "unproved")
	w.wantOutput(0, "whoever still has it can backdate entries", "receipt", "verify", "receipt.txt")
	w.wantOutput(0, "has expired; this part of the log is vouched for", "assertion", "verify", ended.id+".html")
	w.expectOfScript("an expired log key", "proof", hashOfFile(current.domain)+" "+current.domain, "unproved")
	w.expectOfScript("an expired log key", "receipt", receipt, "note")
	for s, want := range map[*keyStory]string{current: "own word", ended: "unproved"} {
		page, err := os.ReadFile(filepath.Join(w.mir.dir, s.id+".html"))
		w.Must(err)
		w.expectOfScript("an expired log key", "savedStatement", string(page), want)
		w.expect("a saved proof that nobody vouches for", s.savedStanding("--vouched-by", shop.domain), want)
	}
	w.askJavaScript()

	w.setExpiry(w.Node(0).Domain, time.Now().Add(-time.Hour), "")
	w.wantOutput(1, "before the entry was made", "receipt", "verify", "receipt.txt")
	w.wantOutput(1, "before the entry was made", "assertion", "verify", current.id+".html", "--vouched-by", shop.domain)
	w.expectOfScript("a receipt from after the expiry", "receipt", receipt, "reject")
	w.askJavaScript()
}
