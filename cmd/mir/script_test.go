package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"mirnode/cluster"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/encodingtest"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/internal/base/patience"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
)

// TestMain lets the scripts run this program as `mir`.
func TestMain(m *testing.M) {
	becomeShell()
	testscript.Main(clustertest.Tests{M: m}, map[string]func(){"mir": main})
}

// TestScripts runs the built program as the scripts of testdata/script say. Beside the usual
// commands they have:
//
//	needs PROGRAM…               from here on, this is a system test that runs these programs
//	scenario                     from here on, this is a system test, because it takes long
//	loopback                     the script needs all addresses of 127.0.0.0/8
//	race                         from here on run the program with the race detector, if the tests have it
//	exits CODE mir …             run the program and check its exit code
//	filemode MODE FILE           check a file's permissions, in octal
//	vectors                      all test vectors (those of MIR_VECTORS, else the project's), through verify and canonical
//	internet                     start a pretended DNS and HTTPS, which the program sees by its environment
//	publish DOMAIN KEYFILE HOW   publish a key there: dns, well-known or both
//	fakehome                     start the home of an issuer, which is at times busy; MIR_NODE and MIR_OPERATOR name it, ISSUER the issuer
//	fakenode                     start a node that takes any claim, and is at times busy; MIR_NODE names it
//	observed DOMAIN KEY OBSERVER OBSERVERKEY [gone|forged|now]   let the fake node tell who saw the domain publish a key
//	fakelog ORIGIN KEYFILE N [SALT]   start a node with a log of N entries; MIR_NODE names it, and files of its claims and receipts are written
//	logfault NAME                make the fake logs lie in some way, or not (none)
//	readenv FILE                 set the variables of a file with lines NAME=VALUE
//	alter WHAT RECEIPT NEW       alter a receipt: its entry, proof, signature or cosignature; or add the witness's cosignature of its next epoch
//	reserve NAME…                set each variable to an address on loopback whose port is free
//	rewrite FILE PATTERN TEXT    replace the first match of a regular expression in a file
//	resave FORM FILE NEW         write a text in another encoding (a name of encodings) or with other line ends (CRLF, CR)
func TestScripts(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	closed := clustertest.ClosedAddress(t)
	program, err := clustertest.Program()
	if err != nil {
		t.Fatal(err)
	}
	testscript.Run(t, testscript.Params{
		Dir:                 filepath.Join("testdata", "script"),
		RequireExplicitExec: true,
		RequireUniqueNames:  true,
		Setup: func(env *testscript.Env) error {
			dir, err := filepath.Abs(vectorsDir())
			env.Setenv("VECTORS", dir)
			docs, failed := filepath.Abs(filepath.Join("..", "..", "docs"))
			err = errors.Join(err, failed)
			env.Setenv("DOCS", docs)
			env.Values[scriptTest{}] = env.T()
			env.Vars = append(env.Vars, patience.Setting())
			// the program notes there which identities are the user's own
			home := filepath.Join(env.WorkDir, ".home")
			for _, name := range []string{"HOME", "AppData"} {
				env.Setenv(name, home)
			}
			env.Setenv("XDG_CONFIG_HOME", "")
			env.Setenv("SSL_CERT_DIR", os.Getenv("SSL_CERT_DIR")) // the Makefile explains it
			// No script asks the system's resolver, or a node that happens to run on this machine.
			env.Setenv("CLOSED", closed)
			env.Setenv("MIR_RESOLVERS", "udp://"+closed)
			env.Setenv("MIR_NODE", "http://"+closed)
			env.Setenv("MIR_OPERATOR", "http://"+closed)
			err = errors.Join(err, containShells(env))
			env.Setenv("RACE_PATH", env.Getenv("PATH"))
			env.Setenv("PATH", filepath.Dir(program)+string(os.PathListSeparator)+env.Getenv("PATH"))
			env.Setenv("PLAIN_PATH", env.Getenv("PATH"))
			// else each program under the race detector ends a second late
			env.Setenv("GORACE", "atexit_sleep_ms=0")
			return err
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"needs":    needsPrograms,
			"scenario": declares(testtier.Scenario),
			"loopback": declares(testtier.WholeLoopback),
			"race":     useRaceDetector,
			"exits":    exits,
			"filemode": fileMode,
			"vectors":  allVectors,
			"internet": startInternet,
			"publish":  publishKey,
			"fakenode": startFakeNode,
			"fakehome": startFakeHome,
			"fakelog":  startFakeLog,
			"logfault": setFault,
			"alter":    alterReceipt,
			"resave":   resaveText,
			"reserve":  reserveAddresses,
			"rewrite":  rewriteFile,
			"readenv":  readEnvironment,
			"observed": addObservation,
		},
	})
}

// vectorsDir names the folder of test vectors: that of MIR_VECTORS, such as the protocol's
// normative ones, or the project's own.
func vectorsDir() string {
	if dir := os.Getenv("MIR_VECTORS"); dir != "" {
		return dir
	}
	return filepath.Join("..", "..", "conformance", "vectors", "testdata", "layout")
}

// runProgram runs a command line and returns its exit code.
func runProgram(ts *testscript.TestScript, args ...string) int {
	err := ts.Exec(args[0], args[1:]...)
	var failed *exec.ExitError
	if errors.As(err, &failed) {
		return failed.ExitCode()
	}
	ts.Check(err)
	return 0
}

// useRaceDetector is the scripts' command `race`, and `! race` its end. It is for commands that work
// in parallel: each start of the program costs five times as much with it.
func useRaceDetector(ts *testscript.TestScript, neg bool, args []string) {
	if len(args) != 0 {
		ts.Fatalf("usage: [!] race")
	}
	path := ts.Getenv("RACE_PATH")
	if neg {
		path = ts.Getenv("PLAIN_PATH")
	}
	ts.Setenv("PATH", path)
}

func exits(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: exits CODE COMMAND…")
	}
	want, err := strconv.Atoi(args[0])
	ts.Check(err)
	if got := runProgram(ts, args[1:]...); got != want {
		ts.Fatalf("exit code %d, want %d", got, want)
	}
}

func fileMode(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: filemode MODE FILE")
	}
	info, err := os.Stat(ts.MkAbs(args[1]))
	ts.Check(err)
	if got := fmt.Sprintf("%o", info.Mode().Perm()); got != args[0] {
		ts.Fatalf("%s has the mode %s, want %s", args[1], got, args[0])
	}
}

// vectorVerdict is what a vector expects, of one key.
type vectorVerdict struct {
	Result string
	Code   string
}

func allVectors(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 0 {
		ts.Fatalf("usage: vectors")
	}
	dir := ts.Getenv("VECTORS")
	claims, err := filepath.Glob(filepath.Join(dir, "*", "claim.json"))
	ts.Check(err)
	if len(claims) < 6 {
		ts.Fatalf("%d vectors in %s", len(claims), dir)
	}
	for _, claim := range claims {
		vector := filepath.Dir(claim)
		for key, want := range vectorVerdicts(ts, vector) {
			code := runProgram(ts, "mir", "claim", "verify", "--json", "--keys", filepath.Join(dir, "keys.json"), "--key-name", key, claim)
			var got vectorVerdict
			ts.Check(json.Unmarshal([]byte(ts.ReadFile("stdout")), &got))
			if got != want || (code == 0) != (want.Result == "ACCEPT") || code > cli.ExitRejected {
				ts.Fatalf("%s with %s: %+v and exit code %d, want %+v", vector, key, got, code, want)
			}
		}
		if canonical, err := os.ReadFile(filepath.Join(vector, "canonical.txt")); err == nil {
			if code := runProgram(ts, "mir", "claim", "canonical", claim); code != 0 || ts.ReadFile("stdout") != string(canonical) {
				ts.Fatalf("%s: another canonical form, exit code %d", vector, code)
			}
		}
	}
}

func vectorVerdicts(ts *testscript.TestScript, vector string) map[string]vectorVerdict {
	data, err := os.ReadFile(filepath.Join(vector, "expected.json"))
	ts.Check(err)
	var members map[string]json.RawMessage
	ts.Check(json.Unmarshal(data, &members))
	verdicts := map[string]vectorVerdict{}
	for name, value := range members {
		key, several := strings.CutPrefix(name, "verifyWith_")
		switch {
		case several:
		case name == "verifyWith":
			ts.Check(json.Unmarshal(value, &key))
			value = data
		default:
			continue
		}
		var verdict vectorVerdict
		ts.Check(json.Unmarshal(value, &verdict))
		verdicts[key] = verdict
	}
	if len(verdicts) == 0 {
		ts.Fatalf("%s expects nothing", vector)
	}
	return verdicts
}

func resaveText(ts *testscript.TestScript, neg bool, args []string) {
	forms := encodingtest.Encodings()
	maps.Copy(forms, encodingtest.Unmarked())
	forms["CR"] = func(text string) []byte { return []byte(strings.ReplaceAll(text, "\n", "\r")) }
	forms["CRLF"] = func(text string) []byte { return []byte(strings.ReplaceAll(text, "\n", "\r\n")) }
	if neg || len(args) != 3 || forms[args[0]] == nil {
		ts.Fatalf("usage: resave FORM FILE NEW")
	}
	ts.Check(os.WriteFile(ts.MkAbs(args[2]), forms[args[0]](ts.ReadFile(args[1])), 0o600))
}

// readEnvironment sets the variables that a program has written to a file.
func readEnvironment(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: readenv FILE")
	}
	for line := range strings.Lines(ts.ReadFile(args[0])) {
		name, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "=")
		ts.Setenv(name, value)
	}
}

func startInternet(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 0 {
		ts.Fatalf("usage: internet")
	}
	dir := ts.MkAbs(".internet")
	ts.Check(os.MkdirAll(dir, 0o700))
	served, err := cluster.StartNames(dir, time.Now, slog.New(slog.DiscardHandler))
	ts.Check(err)
	ts.Defer(func() { ts.Check(served.Close()) })
	ts.Setenv("MIR_RESOLVERS", "udp://"+served.DNS().String())
	ts.Setenv("MIR_CA_FILE", served.CAFile())
	ts.Setenv("MIR_ALLOW_RANGES", "127.0.0.0/8")
	ts.Setenv("MIR_WELL_KNOWN_PORT", fmt.Sprint(served.WellKnown().Port()))
}

func publishKey(ts *testscript.TestScript, neg bool, args []string) {
	channels := map[string][]protocol.Channel{
		"dns": {protocol.DNS}, "well-known": {protocol.WellKnown}, "both": {protocol.DNS, protocol.WellKnown},
	}
	if neg || len(args) != 3 || !slices.Contains([]string{"dns", "well-known", "both"}, args[2]) {
		ts.Fatalf("usage: publish DOMAIN KEYFILE dns|well-known|both")
	}
	public, err := keyfile.ReadPublic(ts.MkAbs(args[1]))
	ts.Check(err)
	ts.Check(cluster.UpdatePublished(ts.MkAbs(".internet"), func(p *cluster.Published) error {
		p.Domain(args[0]).SetKey(cluster.Key{Public: protocol.EncodePublicKey(public), Channels: channels[args[2]]})
		return nil
	}))
}
