package copies

import (
	"bytes"
	"context"
	"crypto/rand"
	_ "embed" // for the page
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"sync/atomic"
	"time"

	"mirnode/internal/base/proxied"
	"mirnode/internal/base/wait"
)

//go:embed page.html
var timingPage []byte

// PageCost has a new Chromium look up a picture on a node's page, and returns the processor time of all
// the browser's processes, from choosing the file until the page has found no difference from a signed
// picture. The function used returns the processor time of one process. PageCost needs Linux's /proc.
func PageCost(ctx context.Context, browser, node, path string, used func(pid int) time.Duration) (time.Duration, error) {
	target, err := url.Parse(node)
	if err != nil {
		return 0, err
	}
	// page.html shows the node's page in a frame, which the node itself would not allow.
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.ModifyResponse = func(r *http.Response) error {
		r.Header.Del("Content-Security-Policy")
		r.Header.Del("X-Frame-Options")
		return nil
	}
	secret := "/" + rand.Text() // keeps the picture from the machine's other users
	total := func() (sum time.Duration) {
		for _, pid := range processesWith(secret) {
			sum += used(pid)
		}
		return sum
	}
	var before atomic.Int64
	results := make(chan time.Duration, 1)
	mux := http.NewServeMux()
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) { proxied.Serve(proxy, w, r) })
	mux.HandleFunc(secret+"/{$}", func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(timingPage) })
	mux.HandleFunc(secret+"/picture", func(w http.ResponseWriter, r *http.Request) { http.ServeFile(w, r, path) })
	mux.HandleFunc(secret+"/start", func(_ http.ResponseWriter, r *http.Request) {
		before.Store(int64(settled(r.Context(), total)))
	})
	mux.HandleFunc(secret+"/end", func(_ http.ResponseWriter, r *http.Request) {
		results <- settled(r.Context(), total) - time.Duration(before.Load())
	})
	server := httptest.NewServer(mux)
	defer server.Close()
	return openPage(ctx, browser, server.URL+secret+"/", 5*time.Minute, results)
}

// settled waits until the browser is nearly idle, and returns the processor time that it has used.
func settled(ctx context.Context, total func() time.Duration) time.Duration {
	const look = 500 * time.Millisecond
	for {
		before := total()
		if !wait.For(ctx, look) || total()-before < look/25 {
			return before
		}
	}
}

// processesWith returns the child of this process that has a text in its arguments, and its descendants.
func processesWith(argument string) (found []int) {
	children := make(map[int][]int)
	files, _ := filepath.Glob("/proc/[0-9]*/status") // the pattern is valid
	for _, file := range files {
		status, _ := os.ReadFile(file) // the process may have ended
		_, rest, _ := bytes.Cut(status, []byte("\nPPid:"))
		var parent int
		if _, err := fmt.Sscan(string(rest), &parent); err == nil {
			pid, _ := strconv.Atoi(filepath.Base(filepath.Dir(file)))
			children[parent] = append(children[parent], pid)
		}
	}
	for _, pid := range children[os.Getpid()] {
		if line, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid)); bytes.Contains(line, []byte(argument)) {
			found = append(found, pid)
		}
	}
	for i := 0; i < len(found); i++ {
		found = append(found, children[found[i]]...)
	}
	return found
}
