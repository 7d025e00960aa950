package clients_test

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/proxied"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/proctest"
)

// TestPrintedWebhook runs the receivers of docs/guides/watch-a-domain.md. `make deps` downloads their libraries,
// which testdata/webhooks names.
func TestPrintedWebhook(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, cluster.Options{Nodes: 1})
	libraries, err := filepath.Abs(filepath.Join("testdata", "webhooks"))
	c.Must(err)
	const guide = "guides/watch-a-domain.md"
	t.Run("javascript", func(t *testing.T) {
		dir := t.TempDir()
		c.In(t).Must(os.Symlink(filepath.Join(libraries, "node_modules"), filepath.Join(dir, "node_modules")))
		testReceiver(t, c.In(t), "boots.test", dir, proctest.NodeProgram(t), saveProgram(t, guide, "receive.mjs", dir))
	})
	t.Run("go", func(t *testing.T) {
		dir := t.TempDir()
		testReceiver(t, c.In(t), "shoes.test", dir, buildProgram(t, libraries, saveProgram(t, guide, "receive.go", dir)))
	})
}

// testReceiver runs a receiver in a folder and behind TLS, as the webhook of a new shop.
func testReceiver(t *testing.T, c *clustertest.Cluster, domain, dir, program string, args ...string) {
	shop := newPlatform(t, c, 0, domain)
	ctx, cancel := context.WithTimeout(t.Context(), clustertest.Patience)
	defer cancel()
	receiver := proctest.Command(ctx, t, program, args...)
	receiver.Dir, receiver.Env = dir, []string{"PORT=0"}
	printed, err := receiver.StdoutPipe()
	c.Must(err, receiver.Start())
	defer func() { cancel(); receiver.Wait() }()
	var first, second string
	_, err = fmt.Fscanln(printed, &first, &second)
	c.Must(err)
	var gone atomic.Bool
	forward := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: "127.0.0.1:" + second})
	proxy := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if gone.Swap(false) {
			w.WriteHeader(http.StatusGone)
			return
		}
		proxied.Serve(forward, w, r)
	}))
	certificate, err := c.Certificate(shop.domain)
	c.Must(err)
	proxy.TLS = &tls.Config{Certificates: []tls.Certificate{*certificate}}
	proxy.StartTLS()
	defer proxy.Close()

	out, code := mirAt(t, c, 0, shop.apiKey, "", "webhook", "add", strings.Replace(proxy.URL, "127.0.0.1", shop.domain, 1), "--alerts", "--json")
	_, answer, _ := strings.Cut(out, "\n") // the first line says whom the command acts for
	var hook client.Webhook
	if json.Unmarshal([]byte(answer), &hook) != nil || code != 0 {
		t.Fatal(out)
	}
	c.Must(os.WriteFile(filepath.Join(receiver.Dir, "webhook.secret"), []byte(hook.Secret+"\n"), 0o600))
	forged, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://127.0.0.1:"+second, strings.NewReader(`{"type":"forged"}`))
	c.Must(err)
	forged.Header = http.Header{
		"Webhook-Id": {"evt_0"}, "Webhook-Timestamp": {fmt.Sprint(time.Now().Unix())}, "Webhook-Signature": {"v1,AAAA"},
	}
	refusal, err := http.DefaultClient.Do(forged)
	c.Must(err)
	if refusal.Body.Close(); refusal.StatusCode != http.StatusBadRequest {
		t.Errorf("an event with a wrong signature gets %s, want 400", refusal.Status)
	}
	sent, err := shop.home.TestFeed(ctx)
	c.Must(err)
	if _, err := fmt.Fscanln(printed, &first, &second); first != "evt_"+sent.ID || second != "feed.test" {
		t.Errorf("the program prints %s %s (%v), want the event's ID and feed.test", first, second, err)
	}
	gone.Store(true)
	_, err = shop.home.TestFeed(ctx)
	c.Must(err)
	out, _ = mirAt(t, c, 0, shop.apiKey, "", "watch", "--type", "webhook.disabled", "--cursor", sent.ID, "--count", "2")
	if !strings.Contains(out, "ALERT webhook.disabled  "+hook.ID+": it answered 410 Gone") {
		t.Errorf("the feed has: %s", out)
	}
	for _, step := range [][]string{{"disabled since", "list"}, {"enabled", "enable", hook.ID}, {"all alerts  ok", "list"}, {"removed", "remove", hook.ID}, {"no webhooks", "list"}} {
		if out, _ := mirAt(t, c, 0, shop.apiKey, "", append([]string{"webhook"}, step[1:]...)...); !strings.Contains(out, step[0]) {
			t.Errorf("%v: the command prints %s, want the first of those texts", step, out)
		}
	}
}
