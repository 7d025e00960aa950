package reader_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"image"
	"image/png"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/format/language"
	"mirnode/internal/testkit/bubble"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
	"mirnode/reader"
)

func TestMain(m *testing.M) { os.Exit(clustertest.Tests{M: m}.Run()) }

// behaviour is how a fake node answers. The zero value is a current node without records.
type behaviour struct {
	search  int    // the status of a search, if it fails
	dies    bool   // it drops the connection
	staleAt string // the year until which it was current
	stale   int    // how many of its logs are stale
	blocks  bool
	silence bool // one other node is silent
	cutOff  bool // all others are, though not yet for long
}

func (b behaviour) answer(w http.ResponseWriter, r *http.Request) {
	coverage, blocked := `{"state":"current"}`, "[]"
	if b.staleAt != "" {
		coverage = fmt.Sprintf(`{"state":"stale","stale":%d,"currentAsOf":"%s-01-01T00:00:00.000Z"}`, b.stale, b.staleAt)
	}
	if b.silence {
		coverage = `{"state":"stale","stale":1,"silent":{"nodes":1,"of":6}}`
	}
	if b.cutOff {
		coverage = `{"state":"current","cutOff":true,"silent":{"nodes":5,"of":6}}`
	}
	if b.blocks {
		blocked = `[{"target":"spam.test","reason":"spam"}]`
	}
	switch {
	case b.dies:
		panic(http.ErrAbortHandler)
	case b.search != 0 && (r.Method == http.MethodPost || strings.HasPrefix(r.URL.Path, "/claims")):
		w.Header().Set("Location", "/elsewhere")
		http.Error(w, `{"error":"refused","hint":"ask another node"}`, b.search)
	case r.FormValue("hash") != "": // the command refuses a look-up that has the members which it adds itself
		fmt.Fprintf(w, `{"artifactHash":%q,"assertions":[],"coverage":%s,"blocked":%s}`,
			r.FormValue("hash"), coverage, blocked)
	default: // one object serves as the answer of every other route
		hash := strings.TrimSuffix(strings.TrimPrefix(r.URL.Path, "/a/"), "/answer")
		fmt.Fprintf(w, `{"artifactHash":%[1]q,"assertions":[],"similarTo":"ISCC:","similar":[],"coverage":%[2]s,`+
			`"blocked":%[3]s,"candidates":[],"claims":[],"answer":{"artifactHash":%[1]q,"coverage":%[2]s,`+
			`"incomplete":%[4]t,"onlySilence":%[5]t}}`,
			hash, coverage, blocked, b.blocks || b.silence, b.silence)
	}
}

// twoNodes are a fast node and a slow one, which answers its probe only once the fast one has a question.
type twoNodes struct {
	names map[string]string // "fast" or "slow", by URL
	list  string
	asked [2]atomic.Int32
}

func startNodes(t *testing.T, fast, slow behaviour) *twoNodes {
	n := &twoNodes{names: map[string]string{}}
	questioned := make(chan struct{})
	release := sync.OnceFunc(func() { close(questioned) })
	for i, b := range []behaviour{fast, slow} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if key := r.Header.Get("X-Api-Key"); key != "" || r.URL.Path == "/elsewhere" {
				t.Errorf("got a request for %s with the key %q, want no redirect and no key", r.URL, key)
			}
			if r.URL.Path != "/healthz" {
				n.asked[i].Add(1)
				release()
				b.answer(w, r)
			} else if i > 0 {
				<-questioned
			}
		}))
		t.Cleanup(server.Close)
		n.names[server.URL] = []string{"fast", "slow"}[i]
		n.list = server.URL + "/, " + n.list
	}
	t.Cleanup(release)
	n.list += "http://" + clustertest.ClosedAddress(t)
	return n
}

func writePicture(t *testing.T) string {
	picture := image.NewGray(image.Rect(0, 0, 64, 64))
	for i := range picture.Pix {
		picture.Pix[i] = byte(i * i % 251)
	}
	var content bytes.Buffer
	path := filepath.Join(t.TempDir(), "upload.png")
	if err := errors.Join(png.Encode(&content, picture), os.WriteFile(path, content.Bytes(), 0o600)); err != nil {
		t.Fatal(err)
	}
	return path
}

func newReader(t *testing.T, nodes string, o reader.Options) *reader.Reader {
	r, err := reader.New(nodes, o)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// testChoice holds each kind of reader to the same rules. check returns the URL of the node that has
// answered, or "" after an error.
func testChoice(t *testing.T, check func(t *testing.T, nodes, file string) string) {
	busy := behaviour{search: http.StatusTooManyRequests}
	file := writePicture(t)
	for name, test := range map[string]struct {
		fast, slow behaviour
		want       string
	}{
		"both are well":        {want: "fast"},
		"it dies":              {fast: behaviour{dies: true}, want: "slow"},
		"it is busy":           {fast: busy, want: "slow"},
		"it redirects":         {fast: behaviour{search: http.StatusTemporaryRedirect}, want: "slow"},
		"it is stale":          {fast: behaviour{staleAt: "2026"}, want: "slow"},
		"a third is silent":    {fast: behaviour{silence: true}, want: "fast"},
		"it hears nobody":      {behaviour{cutOff: true}, behaviour{silence: true}, "slow"},
		"it blocks":            {fast: behaviour{blocks: true}, want: "slow"},
		"it is the more stale": {behaviour{staleAt: "2025"}, behaviour{staleAt: "2026"}, "slow"},
		"it is the less stale": {behaviour{staleAt: "2026"}, behaviour{staleAt: "2025"}, "fast"},
		"it is cut off":        {behaviour{staleAt: "2026", stale: 2}, behaviour{staleAt: "2025", stale: 1}, "slow"},
		"the other is cut off": {behaviour{staleAt: "2025", stale: 1}, behaviour{staleAt: "2026", stale: 2}, "fast"},
		"no search succeeds":   {busy, busy, ""},
	} {
		t.Run(name, func(t *testing.T) {
			nodes := startNodes(t, test.fast, test.slow)
			if got := nodes.names[check(t, nodes.list, file)]; got != test.want {
				t.Errorf("the answer is from the node %q, want %q", got, test.want)
			}
			if got := nodes.asked[1].Load(); got > 0 && test.fast == (behaviour{}) {
				t.Errorf("the slow node got %d questions, want none", got)
			}
		})
	}
}

func TestGoChoosesANode(t *testing.T) {
	testChoice(t, func(t *testing.T, nodes, file string) string {
		result, err := newReader(t, nodes, reader.Options{}).Check(t.Context(), file)
		if err == nil {
			return result.Node
		}
		if refusal, ok := errors.AsType[*client.Error](err); !ok || !refusal.Temporary() {
			t.Errorf("Check returned %v, want the refusal of a busy node", err)
		}
		return ""
	})
}

// nodeInOutput runs a program that prints an answer, or else nothing with exit code 3.
func nodeInOutput(t *testing.T, program *exec.Cmd) string {
	program.Stderr = t.Output()
	out, err := program.Output()
	if len(out) == 0 && program.ProcessState.ExitCode() == 3 {
		return ""
	}
	var printed struct{ Answer struct{ Node string } }
	if json.Unmarshal(out, &printed) != nil || printed.Answer.Node == "" {
		t.Fatalf("%s printed %q (%v), want an answer or exit code 3", program, out, err)
	}
	return printed.Answer.Node
}

func TestJavaScriptChoosesANode(t *testing.T) {
	proctest.NodeProgram(t)
	testChoice(t, func(t *testing.T, nodes, file string) string {
		return nodeInOutput(t, proctest.NodeJS(t.Context(), t, "testdata/check.mjs", nodes, file))
	})
}

func TestJavaScriptDoesNotWaitForAFrozenNode(t *testing.T) {
	out, err := proctest.NodeJS(t.Context(), t, "testdata/frozen.mjs").Output()
	if want := "https://a.test\n"; err != nil || string(out) != want {
		t.Errorf("the script printed %q (%v), want %q", out, err, want)
	}
}

func TestJavaScriptWaitsOnlyForItsLastNode(t *testing.T) {
	const alone, withAnother = "https://limited.test", "https://limited.test,https://free.test"
	for name, test := range map[string]struct{ nodes, retryAfter, every, want string }{
		"it has room soon":     {alone, "2", "2", alone + " 6\n"},
		"another node is free": {withAnother, "2", "2", "https://free.test 0\n"},
		"it stays busy":        {alone, "2", "3600", "429 10\n"},
		"it asks for too long": {alone, "3600", "3600", "429 0\n"},
		"it names no time":     {alone, "", "2", "429 0\n"},
	} {
		script := proctest.NodeJS(t.Context(), t, "testdata/patience.mjs", test.nodes, test.retryAfter, test.every)
		if out, err := script.Output(); err != nil || string(out) != test.want {
			t.Errorf("%s: the script printed %q (%v), want %q", name, out, err, test.want)
		}
	}
}

func TestJavaScriptWaitsForABusyNodeInTurn(t *testing.T) {
	out, err := proctest.NodeJS(t.Context(), t, "testdata/turns.mjs").Output()
	if want := "aaabbbccc\n"; err != nil || string(out) != want {
		t.Errorf("the script printed %q (%v), want %q", out, err, want)
	}
}

func TestJavaScriptQueuesItsChecks(t *testing.T) {
	out, err := proctest.NodeJS(t.Context(), t, "testdata/folder.mjs").Output()
	if want := "at most 8 at once, 150 answered, 150 failed\n"; err != nil || string(out) != want {
		t.Errorf("the script printed %q (%v), want %q", out, err, want)
	}
}

func TestGoChecksAFolderAtOnceWithinTheDefaultLimits(t *testing.T) {
	testtier.Scenario(t)
	bubble.Test(t, func(t *testing.T) {
		flags := func(int) []string { return []string{"--limits-read-per-second=200", "--limits-read-burst=2000"} }
		c := clustertest.Start(t, cluster.Options{Flags: flags})
		c.AwaitReady(0)
		r, file := newReader(t, c.Node(0).URL, reader.Options{}), writePicture(t)
		var checks sync.WaitGroup
		for i := range 200 { // together they need far longer than one request waits
			checks.Go(func() {
				if _, err := r.Check(t.Context(), file); err != nil {
					t.Errorf("check %d returned %v, want an answer", i+1, err)
				}
			})
		}
		checks.Wait()
	})
}

func TestTheCommandChoosesANode(t *testing.T) {
	testtier.Scenario(t)
	program, err := clustertest.Program()
	if err != nil {
		t.Fatal(err)
	}
	mir := func(t *testing.T, nodes string, args ...string) *exec.Cmd {
		command := proctest.Command(t.Context(), t, program, args...)
		command.Env = append(os.Environ(), "MIR_NODE="+nodes, "MIR_API_KEY=mir_dev_secret")
		return command
	}
	lookUp := func(t *testing.T, nodes, file string) string {
		return nodeInOutput(t, mir(t, nodes, "lookup", file, "--json", "--retry-for=0s"))
	}
	testChoice(t, lookUp)

	file := writePicture(t)
	busy := httptest.NewServer(http.HandlerFunc(behaviour{search: http.StatusTooManyRequests}.answer))
	defer busy.Close()
	if got := lookUp(t, busy.URL, file); got != "" {
		t.Errorf("the only node refused the search, and there is an answer from %s, want exit code 3", got)
	}
	// With one node, a look-up of two files would send the API key.
	for _, args := range [][]string{{"lookup", file, file}, {"claim", "list", "--domain", "shop.test"}} {
		nodes := startNodes(t, behaviour{search: http.StatusMisdirectedRequest}, behaviour{})
		out, err := mir(t, nodes.list, args...).CombinedOutput()
		_, node, _ := strings.Cut(strings.TrimSpace(string(out)), "Answered by the node at ")
		if nodes.names[node] != "slow" {
			t.Errorf("mir %s printed %q (%v), want an answer from the node that keeps the records", args, out, err)
		}
	}
}

func TestWhichRefusalsLeadToAnotherNode(t *testing.T) {
	for status, want := range map[int][2]int32{
		http.StatusMisdirectedRequest: {2, 2},
		http.StatusTooManyRequests:    {1, 2}, // a busy node is left alone
		http.StatusGone:               {2, 0}, // an erasure is final
	} {
		nodes := startNodes(t, behaviour{search: status}, behaviour{})
		r := newReader(t, nodes.list, reader.Options{})
		for range 2 {
			_, _, err := reader.Ask(t.Context(), r, func(c *client.Client) (*client.Answer, *client.Coverage, error) {
				answer, err := c.Do(t.Context(), client.Request{Path: "/claims/claim_1"})
				if err != nil {
					return nil, nil, err
				}
				return answer, nil, answer.Err()
			})
			if (err != nil) != (status == http.StatusGone) {
				t.Errorf("after status %d, Ask returned %v, want an error only for an erasure", status, err)
			}
		}
		if got := [2]int32{nodes.asked[0].Load(), nodes.asked[1].Load()}; got != want {
			t.Errorf("with status %d, two questions reached the nodes %v times, want %v", status, got, want)
		}
	}
}

func TestADamagedPictureIsNoMiss(t *testing.T) {
	file, nodes := writePicture(t), startNodes(t, behaviour{}, behaviour{})
	if err := os.Truncate(file, 100); err != nil {
		t.Fatal(err)
	}
	result, err := newReader(t, nodes.list, reader.Options{}).Check(t.Context(), file)
	if !errors.Is(err, reader.ErrUnreadable) || result.Search != "failed" {
		t.Errorf("Check returned %+v and %v, want a failed search and ErrUnreadable", result, err)
	}
	result, err = newReader(t, nodes.list, reader.Options{OnlyHash: true}).Check(t.Context(), file)
	if err != nil || result.Search != "skipped" {
		t.Errorf("with OnlyHash, Check returned %+v and %v, want a skipped search", result, err)
	}
}

func TestNewRefusesWhatIsNoNode(t *testing.T) {
	for _, nodes := range []string{"", " , ", "node", "127.0.0.1:1", "node.test,https://a:secret@node.test"} {
		if _, err := reader.New(nodes, reader.Options{}); err == nil || strings.Contains(err.Error(), "secret") {
			t.Errorf("New(%q) returned %v, want an error without the password", nodes, err)
		}
	}
}

func TestTheClientHasNoPictureDecoders(t *testing.T) {
	out, err := proctest.Command(t.Context(), t, "go", "list", "-deps", "mirnode/client").Output()
	if err != nil || strings.Contains(string(out), "image/") {
		t.Errorf("package client depends on these packages (%v), want no decoders:\n%s", err, out)
	}
}

func TestSentencesAreInTheNamedLanguage(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(behaviour{}.answer))
	defer node.Close()
	for named, tag := range map[string]string{"pt-BR": "pt", "ja": "en", "": "en"} {
		result, err := newReader(t, node.URL, reader.Options{Language: named}).Check(t.Context(), writePicture(t))
		if err != nil {
			t.Fatal(err)
		}
		if want := language.Match(tag).Text("state.none"); result.Headline != want {
			t.Errorf("the headline in %q is %q, want %q", named, result.Headline, want)
		}
	}
}
