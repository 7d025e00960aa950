package clients_test

import (
	"context"
	"crypto/ed25519"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"filippo.io/age"

	"mirnode/client"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
)

// finish runs a command in a folder, with the cluster's variables and further ones.
func (s *shop) finish(command *exec.Cmd, dir string, variables ...string) (code int, output string) {
	state := s.nodes.State()
	command.Dir = dir
	command.Env = []string{"HOME=" + dir, "PATH=" + os.Getenv("PATH"), "MIR_API_KEY=" + s.apiKey}
	for _, variable := range state.Environment() {
		command.Env = append(command.Env, variable[0]+"="+variable[1])
	}
	command.Env = append(command.Env, variables...)
	out, err := command.CombinedOutput()
	if command.ProcessState == nil {
		s.t.Fatal(err)
	}
	return command.ProcessState.ExitCode(), string(out)
}

// testCommands runs the commands that read a stream, a list or a bare confirmation behind a proxy.
func testCommands(t *testing.T, s *shop) {
	program, err := clustertest.Program()
	s.nodes.Must(err)
	identity, err := age.GenerateHybridIdentity()
	s.nodes.Must(err)
	stolen := newKey(t)
	s.publish(stolen.Public().(ed25519.PublicKey))
	stored, erased, listed := s.claim("one", s.key), s.claim("two", s.key), s.claim("three", s.key)
	s.post("/claims", stored.Raw(), http.StatusCreated)
	s.post("/claims", erased.Raw(), http.StatusCreated)
	revocation, err := protocol.NewKeyRevocation(s.domain, protocol.Development, stolen)
	s.nodes.Must(err)
	s.post("/declarations/"+string(revocation.Kind()), revocation.Raw(), http.StatusCreated)
	statement := protocol.AssertionPayload{Artifact: [32]byte{1}, Type: protocol.IssuedBy, IssuerID: s.id, Timestamp: now()}
	written, err := s.home.Assert(t.Context(), client.NewAssertion{Signed: s.signed(statement.Encode())})
	s.nodes.Must(err)
	proven, err := s.home.Assertion(t.Context(), written.Assertion.ID)
	s.nodes.Must(err)
	inputs := t.TempDir()
	for name, content := range map[string][]byte{
		"claim.json": listed.Raw(), "list.ndjson": listed.Raw(), "stolen.json": s.claim("four", stolen).Raw(),
		"key.pem": []byte(s.pem(s.key)), "stolen.pem": []byte(s.pem(stolen)), "assertion.json": proven.Raw,
	} {
		s.nodes.Must(os.WriteFile(filepath.Join(inputs, name), content, 0o600))
	}
	fill := strings.NewReplacer("IN/", inputs+"/", "DOMAIN", s.domain, "ISSUER", s.id, "STORED", stored.ID(),
		"ERASED", erased.ID(), "RECIPIENT", identity.Recipient().String())

	const exports, backups = "html empty no-query cut", "html~admin~backup cut~admin~backup half~admin~backup headers-only~admin~backup"
	for _, test := range []struct {
		command, faults string
		code            int
		want, not       string // in the output behind a fault
		honest          int    // the exit code without a fault
	}{
		{command: "audit export --out OUT/rows.ndjson", faults: exports, code: 3},
		{command: "audit export --out OUT/rows.csv", faults: exports + " headers-only", code: 3},
		{command: "admin audit export --out OUT/rows.ndjson", faults: exports, code: 3},
		{command: "audit export --key-id key_0 --out OUT/none.ndjson", faults: "empty", code: 3},
		{command: "audit tail", faults: exports, code: 3},
		{command: "backup OUT", faults: backups, code: 3},
		{command: "backup OUT --recipient RECIPIENT", faults: backups, code: 3},
		{command: "claim list --domain DOMAIN --all --limit 1", faults: sameCursor, code: 3, want: "repeats an earlier page"},
		{command: "events list --all", faults: sameCursor, code: 3, want: "repeats an earlier page"},
		{command: "link list", faults: sameCursor, code: 3, want: "repeats an earlier page"},
		{
			command: "lookup IN/stolen.json --json", faults: "html~domains object~domains 404~domains", code: 1, honest: 1,
			want: `"warning":"the node has not said whether the key was revoked`,
		},
		{command: "assertion verify IN/assertion.json", faults: "html~assertions", want: "warning: the node has not said"},
		{command: "lookup STORED", faults: "prefix prefix~claims", code: 3, want: "the URL of a node?", not: "no public record"},
		{command: "log verify", faults: "prefix", code: 3, want: "the URL of a node?"},
		{command: "proof STORED --out OUT/proof.html", faults: "html other-proof", code: 3, want: "not a proof"},
		{command: "claim get STORED", faults: "prefix", code: 3, want: "the URL of a node?"},
		{
			command: "key revoke DOMAIN --key IN/stolen.pem --network development --yes", faults: "prefix",
			code: 3, want: "the URL of a node?", not: "does not accept",
		},
		// The node is there, and lacks only this route.
		{
			command: "key revoke DOMAIN --key IN/stolen.pem --network development --yes",
			faults:  "prefix~declarations", code: 1, want: "does not accept",
		},
		{command: "admin erase ERASED --reason x", faults: "object null " + otherID, code: 3, not: ": erased"},
		{command: "admin forget DOMAIN", faults: "object", code: 3, not: ": forgotten"},
		{
			command: "erasure request STORED --key IN/key.pem --domain DOMAIN", code: 3, not: "is logged",
			faults: "html~declarations object~declarations other-id~declarations",
		},
		{command: "claim submit IN/claim.json --json", faults: otherID, code: 3},
		{command: "claim submit IN/list.ndjson", faults: otherID + " status-ok", code: 3, not: "1 accepted"},
		{command: "issuer events start --private --issuer ISSUER", faults: "no-body", code: 3, want: "visibility"},
	} {
		public, private := newProxy(t, s.nodes.Node(0).URL), newProxy(t, s.nodes.Node(0).Operator)
		public.otherClaim.Store(new(erased.ID()))
		behind := func(fault string) (code int, output string, kept []string) {
			out := t.TempDir()
			args := strings.Fields(strings.ReplaceAll(fill.Replace(test.command), "OUT", out))
			ctx, cancel := context.WithTimeout(t.Context(), clustertest.Patience) // a list might never end
			defer cancel()
			code, output = s.finish(proctest.Command(ctx, t, program, args...), t.TempDir(),
				"MIR_NODE="+public.url+"/"+fault, "MIR_OPERATOR="+private.url+"/"+fault)
			kept, _ = filepath.Glob(filepath.Join(out, "*"))
			return code, output, kept
		}
		for fault := range strings.FieldsSeq(test.faults) {
			code, output, kept := behind(fault)
			claimsSuccess := test.not != "" && strings.Contains(output, test.not)
			if code != test.code || !strings.Contains(output, test.want) || claimsSuccess || len(kept) > 0 {
				t.Errorf("mir %s behind the fault %q exited with %d, kept %q and printed\n%s\nwant %d, no file, %q and not %q",
					test.command, fault, code, kept, output, test.code, test.want, test.not)
			}
		}
		code, output, kept := behind("none")
		if code != test.honest || strings.Contains(test.command, "OUT") != (len(kept) == 1) {
			t.Errorf("mir %s without a fault exited with %d and kept %q, want %d\n%s", test.command, code, kept, test.honest, output)
		}
	}
}

// testManualsPrograms runs the manual's programs that write with an API key behind a proxy.
func testManualsPrograms(t *testing.T, s *shop) {
	dir := t.TempDir()
	s.nodes.Must(
		os.WriteFile(filepath.Join(dir, "key.pem"), []byte(s.pem(s.key)), 0o600),
		os.WriteFile(filepath.Join(dir, "photo.jpg"), []byte("a picture"), 0o600),
	)
	proctest.LinkPackage(t, dir, filepath.Join("..", ".."))
	event := []string{"4713", "transaction.completed", "2026-01-16T09:00:00Z", "A-1002"}
	for _, program := range []struct {
		page, file, runner string
		args               []string
	}{
		{"guides/send-events.md", "send.php", testtier.Program(t, "php"), event},
		{"guides/send-events.md", "send.mjs", proctest.NodeProgram(t), event},
		{"guides/send-events.md", "send.go", "go", event},
		{"reference/api.md", "say.mjs", proctest.NodeProgram(t), nil},
	} {
		source := saveProgram(t, program.page, program.file, dir)
		line := []string{program.runner, source}
		if program.runner == "go" {
			line = []string{buildProgram(t, ".", source)}
		}
		line = append(line, program.args...)
		p := newProxy(t, s.nodes.Node(0).URL)
		for _, fault := range []string{"none", "html", "object", "301", "sign-in"} {
			command := proctest.Command(t.Context(), t, line[0], line[1:]...)
			node := p.url + "/" + fault
			code, output := s.finish(command, dir, "MIR_NODE="+node, "NODE="+node, "ISSUER="+s.id, "API_KEY="+s.apiKey)
			if (code == 0) != (fault == "none") {
				t.Errorf("%s behind the fault %q exited with %d, want 0 only without a fault\n%s", program.file, fault, code, output)
			}
		}
		if p.leaks.Load() > 0 {
			t.Errorf("%s took the API key to the log-in page", program.file)
		}
	}
}
