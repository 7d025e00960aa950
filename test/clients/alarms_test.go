package clients_test

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"testing"

	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/proctest"
)

// testRefusedEvent sends a test event and then an alert to a receiver that knows only alerts.
func testRefusedEvent(t *testing.T, nodes *clustertest.Cluster) {
	shop := newPlatform(t, nodes, 0, "alarms.test")
	receiver := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var event struct {
			Type string
			Data struct{ Challenge string }
		}
		if json.NewDecoder(r.Body).Decode(&event) != nil || event.Type == "feed.test" || r.URL.Path == "/chat" {
			w.WriteHeader(http.StatusBadRequest)
		} else if r.URL.Path == "/alerts" {
			fmt.Fprint(w, event.Data.Challenge)
		}
	}))
	certificate, err := nodes.Certificate(shop.domain)
	nodes.Must(err)
	receiver.TLS = &tls.Config{Certificates: []tls.Certificate{*certificate}}
	receiver.StartTLS()
	defer receiver.Close()
	address := strings.Replace(receiver.URL, "127.0.0.1", shop.domain, 1)
	mir := func(args ...string) string {
		out, _ := mirAt(t, nodes, 0, shop.apiKey, "", args...)
		return out
	}
	for _, path := range []string{"/chat", "/catch"} {
		if out := mir("webhook", "add", address+path); !strings.Contains(out, "#alerts-in-a-chat") {
			t.Fatalf("adding %s printed %q, want a refusal that points to the guide", path, out)
		}
	}
	mir("webhook", "add", address+"/alerts", "--alerts")
	refused, err := shop.home.TestFeed(t.Context())
	nodes.Must(err)
	shop.register(openSSL(t, ed25519Name))
	listed := regexp.MustCompile(refused.ID + ` +feed\.test +400`)
	nodes.Await("the test event is passed over", func(context.Context) error {
		mir("watch", "test") // which retries at once
		if out := mir("webhook", "list"); !listed.MatchString(out) {
			return errors.New(out)
		}
		return nil
	})
}

// TestPrintedChatProgram runs the guide's program that passes alerts on to a chat.
func TestPrintedChatProgram(t *testing.T) {
	page, err := os.ReadFile("../../docs/guides/watch-a-domain.md")
	if err != nil {
		t.Fatal(err)
	}
	source := regexp.MustCompile("(?s)## Alerts in a chat.*?```js\n(.*?)```").FindSubmatch(page)[1]
	texts := make(chan string, 1)
	chat := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var message struct{ Text string }
		json.NewDecoder(r.Body).Decode(&message)
		texts <- message.Text
	}))
	defer chat.Close()
	program := proctest.NodeJS(t.Context(), t, "--input-type=module", "-e", string(source))
	program.Env = []string{"CHAT_URL=" + chat.URL}
	program.Stdin = strings.NewReader("ALERT \"a\"`<!channel>@all\n")
	if out, err := program.CombinedOutput(); err != nil || len(texts) == 0 {
		t.Fatalf("the program posted %d messages, want one: %v\n%s", len(texts), err, out)
	}
	if got, want := <-texts, "`ALERT \"a\"  !channel  all`"; got != want {
		t.Errorf("the chat got %q, want %q", got, want)
	}
}
