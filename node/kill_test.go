package node_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/base/patience"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
)

func TestMain(m *testing.M) { os.Exit(clustertest.Tests{M: m}.Run()) }

// child is a node in a process of its own.
type child struct {
	*exec.Cmd
	url string
}

// start runs `mir node` and returns when it answers. limits are shell commands that run first.
func (network *testNetwork) start(t *testing.T, limits ...string) *child {
	t.Helper()
	testtier.Long(t)
	path, err := clustertest.Program()
	if err != nil {
		t.Fatal(err)
	}
	ready := filepath.Join(t.TempDir(), "ready.json")
	d := network.config.Discovery
	shell := strings.Join(append(limits, `exec "$0" "$@"`), "; ")
	c := &child{Cmd: exec.CommandContext(t.Context(), "bash", "-c", shell, path, "node", "--domain", "node.test",
		"--listen", "127.0.0.1:0", "--data-dir", network.config.DataDir, "--ready-file", ready,
		"--resolver", d.Resolvers[0], "--allow-range", d.AllowRanges[0], "--ca-file", d.ExtraCAFile,
		"--well-known-port", fmt.Sprint(d.WellKnownPort),
		"--limits-submit-per-second", "0", "--limits-read-per-second", "0", "--limits-domain-per-second", "0")}
	c.Env = append(os.Environ(), "MIR_STORE_MERGE_CLAIMS=1000") // a flag may override it
	proctest.NewGroup(t).Add(c.Cmd)
	c.Stderr = os.Stderr
	output, err := c.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Process.Kill() })
	line := make([]byte, 4096)
	if _, err := output.Read(line); err != nil { // the line for people comes before the ready file
		t.Fatalf("the node did not start: %v", err)
	}
	go func() { _, _ = io.Copy(io.Discard, output) }()
	var note struct{ URL string }
	for note.URL == "" {
		if data, err := os.ReadFile(ready); err == nil {
			if err := json.Unmarshal(data, &note); err != nil {
				t.Fatal(err)
			}
		}
	}
	c.url = note.URL
	return c
}

// TestKilledUnderLoad kills a node under load several times. Everything that it confirmed must be
// there afterwards.
func TestKilledUnderLoad(t *testing.T) {
	testtier.Long(t)
	network := newTestNetwork(t)
	network.publish(t, "shop.test")
	var mu sync.Mutex
	answered := make(map[string]string) // ID to document
	for round := range 3 {
		n := network.start(t)
		var group sync.WaitGroup
		enough := make(chan struct{}, 1)
		for worker := range 8 {
			group.Go(func() {
				for i := 0; ; i++ {
					signed := claim(t, "shop.test", round*1_000_000+worker*100_000+i)
					response, err := http.Post(n.url+"/claims", "application/json",
						strings.NewReader(string(signed.Raw())))
					if err != nil {
						return // the node is dead
					}
					_ = response.Body.Close()
					if response.StatusCode != http.StatusCreated {
						continue
					}
					mu.Lock()
					answered[signed.ID()] = string(signed.Raw())
					if len(answered) == (round+1)*500 {
						enough <- struct{}{}
					}
					mu.Unlock()
				}
			})
		}
		select {
		case <-enough:
		case <-time.After(patience.Scale(time.Minute)):
			t.Fatal("too few claims were taken")
		}
		if err := n.Process.Kill(); err != nil {
			t.Fatal(err)
		}
		_ = n.Wait() // killed
		group.Wait()
		http.DefaultClient.CloseIdleConnections()
	}
	n := network.start(t)
	for id, document := range answered {
		if status, body := get(t, http.DefaultClient, n.url+"/claims/"+id); status != http.StatusOK ||
			!strings.Contains(body, document) {
			t.Fatalf("%s was answered with 201, and is %d now: %s", id, status, body)
		}
	}
	status, body := get(t, http.DefaultClient, n.url+"/node")
	var about struct{ Storage struct{ Claims int } }
	if err := json.Unmarshal([]byte(body), &about); err != nil || status != 200 ||
		about.Storage.Claims < len(answered) {
		t.Errorf("%d claims were answered, %d are there (%d, %v)", len(answered), about.Storage.Claims, status, err)
	}
	if err := n.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	if err := n.Wait(); err != nil {
		t.Errorf("stopped with %v", err)
	}
}

// TestFileSizeLimit expects that a limit on file sizes makes the node read-only, like a full disk,
// and does not end it.
func TestFileSizeLimit(t *testing.T) {
	testtier.Long(t)
	network := newTestNetwork(t)
	network.publish(t, "shop.test")
	n := network.start(t, "ulimit -f 17000") // KiB: more than an empty store has, and less than twice that
	first := claim(t, "shop.test", 0)
	if status, _, answer := post(t, n.url+"/claims", first.Raw()); status != http.StatusCreated {
		t.Fatal(status, answer)
	}
	last := 0.0
	// a few large claims fill the disk as well as many small ones
	kind := "shop.test:" + strings.Repeat("x", 14_000) + ".y"
	for i := 1; last != http.StatusServiceUnavailable && i < 4000; {
		var batch []string
		for range 400 {
			batch = append(batch, string(typed(t, "shop.test", i, kind).Raw()))
			i++
		}
		_, _, answer := post(t, n.url+"/claims/batch", []byte("["+strings.Join(batch, ",")+"]"))
		last = answer["results"].([]any)[399].(map[string]any)["status"].(float64)
	}
	status, header, answer := post(t, n.url+"/claims", claim(t, "shop.test", 1_000_000).Raw())
	if status != http.StatusServiceUnavailable || header.Get("Retry-After") == "" || answer["code"] != nil {
		t.Errorf("at the limit, POST /claims = %d %v %v, want 503 with Retry-After and without a code", status, header, answer)
	}
	if status, body := get(t, http.DefaultClient, n.url+"/claims/"+first.ID()); status != http.StatusOK {
		t.Errorf("reads: %d %s", status, body)
	}
	if status, body := get(t, http.DefaultClient, n.url+"/readyz"); status != http.StatusServiceUnavailable ||
		!strings.Contains(body, "read-only") {
		t.Errorf("at the limit, GET /readyz = %d %s, want 503 and read-only", status, body)
	}
	if err := n.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	if err := n.Wait(); err != nil {
		t.Errorf("stopped with %v", err)
	}
}

func TestOnlyRepeatedKillsAreAProblem(t *testing.T) {
	network := newTestNetwork(t)
	listener := clustertest.ClosedAddress(t)
	operator, err := client.NewOperator("http://"+listener, client.Options{Patience: client.NoRetries})
	if err != nil {
		t.Fatal(err)
	}
	for run, end := range []syscall.Signal{
		syscall.SIGKILL, syscall.SIGTERM, syscall.SIGKILL, syscall.SIGKILL, syscall.SIGTERM,
	} {
		n := network.start(t, "export MIR_OPERATOR_LISTEN="+listener)
		status, err := operator.Status(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		isListed := slices.ContainsFunc(status.Problems, func(p client.Problem) bool { return p.Name == "crashes" })
		if want := run == 4; isListed != want || !status.Ready {
			t.Errorf("in run %d, ready is %t and the problems are %v, want a ready node with crashes: %t",
				run+1, status.Ready, status.Problems, want)
		}
		if err := n.Process.Signal(end); err != nil {
			t.Fatal(err)
		}
		_ = n.Wait() // it fails after a kill
	}
}
