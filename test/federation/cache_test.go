package federation_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
)

// startNginx puts the manual's cache in front of the first node, and returns its URL. It leaves out
// proxy_cache_bypass, so that only the node's headers protect writers, as they must at a CDN.
func (w *world) startNginx() string {
	manual, err := os.ReadFile("../../docs/reference/tls-and-proxies.md")
	w.Must(err)
	blocks := regexp.MustCompile("(?s)```nginx\n(.*?)```").FindAllStringSubmatch(string(manual), -1)
	if len(blocks) != 2 {
		w.t.Fatalf("the manual has %d blocks of settings for nginx", len(blocks))
	}
	dir, address := w.t.TempDir(), proctest.FreeAddress(w.t).String()
	settings := "daemon off; master_process off; pid nginx.pid; events {}\nhttp { access_log off;\n"
	for _, kind := range []string{"client_body", "proxy", "fastcgi", "uwsgi", "scgi"} {
		settings += kind + "_temp_path temporary;\n"
	}
	settings += strings.Replace(blocks[0][1], "/var/lib/nginx", dir, 1) + `server { listen ` + address + `;
		location / { proxy_pass ` + w.Node(0).URL + `; add_header X-Cache $upstream_cache_status always;
		` + regexp.MustCompile(`proxy_cache_bypass .*`).ReplaceAllString(blocks[1][1], "") + "}}}"
	w.Must(os.WriteFile(filepath.Join(dir, "settings"), []byte(settings), 0o600))
	program := testtier.Program(w.t, "nginx")
	nginx := proctest.Command(w.t.Context(), w.t, program, "-p", dir, "-e", "stderr", "-c", dir+"/settings")
	nginx.Stderr = w.t.Output()
	w.Must(nginx.Start())
	w.t.Cleanup(func() { _ = nginx.Wait() })
	w.Await("nginx listens", func(ctx context.Context) error { return read{path: "/healthz"}.fails(ctx, "http://"+address) })
	return "http://" + address
}

func TestBehindACache(t *testing.T) {
	t.Parallel()
	r := &readers{world: startWorld(t, cluster.Options{Nodes: 1, Flags: func(int) []string {
		return []string{"--lookup-url=https://node1.test"}
	}})}
	front := r.startNginx()
	herald := r.newPublisher(0, "The Herald", "herald.test", newIssuerKey("herald"))
	_, apiKey, err := r.Operator(0).CreateIssuer(t.Context(), "A platform")
	r.Must(err)
	ours, err := client.New(front, client.Options{Patience: client.NoRetries})
	r.Must(err)
	get := func(q read, headers ...string) readAnswer {
		t.Helper()
		got, err := q.at(t.Context(), front, headers...)
		if r.Must(err); got.status != http.StatusOK && got.status != http.StatusNotModified {
			t.Fatalf("GET %s = %d %s, want 200 or 304", q.path, got.status, got.body)
		}
		return got
	}
	cached := func(a readAnswer) bool { return a.header.Get("X-Cache") == "HIT" }
	const revoked = `"revoked":true`

	// The steps prove something only while the cache has its copy. If they take longer, they are repeated.
	var lookup read
	attempt := 0
	r.Await("the cache keeps its copy throughout", func(ctx context.Context) error {
		attempt++
		file := fmt.Sprint("viral ", attempt)
		id := r.assert(herald, file, protocol.IssuedBy)
		lookup = read{path: "/assertions?hash=" + hashOfFile(file)}
		page := read{path: lookup.path, page: true}
		first, firstPage := get(lookup), get(page)
		r.revoke(herald, id, herald.key)

		if found, err := ours.LookUp(ctx, hashOfFile(file), ""); err != nil || !found.Assertions[0].Revoked {
			t.Errorf("our client does not see its own revocation: %v", err)
		}
		for _, header := range [][]string{{"X-Api-Key", apiKey}, {"Cookie", "session=any"}, {"Cache-Control", "max-age=0"}} {
			for range 2 {
				if got := get(lookup, header...); cached(got) || !strings.Contains(got.body, revoked) {
					t.Errorf("with %s, the cache answers: %v", header[0], got.header)
				}
			}
		}
		again, againPage := get(lookup), get(page)
		validated := get(lookup, "If-None-Match", first.header.Get("Etag"))
		if !cached(again) || !cached(againPage) || !cached(validated) {
			return fmt.Errorf("the headers are %v and %v", again.header, againPage.header)
		}
		if again.body != first.body || againPage.body != firstPage.body || validated.status != http.StatusNotModified ||
			!strings.HasPrefix(again.body, "{") || !strings.HasPrefix(againPage.body, "<") {
			t.Errorf("the cache has %.80s for programs and %.80s for browsers", again.body, againPage.body)
		}
		return nil
	})
	r.Await("the revocation reaches everybody", func(context.Context) error {
		if got := get(lookup); !strings.Contains(got.body, revoked) {
			return fmt.Errorf("the cache still has %s", got.body)
		}
		return nil
	})
}
