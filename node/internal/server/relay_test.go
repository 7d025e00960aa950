package server_test

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"mirnode/node/internal/server"
)

// startLeader returns a relay, and the address of a leader that answers it with a handler.
func startLeader(t *testing.T, handler http.HandlerFunc) (*server.Relay, string) {
	t.Helper()
	relay, err := server.NewRelay(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)), slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	var leader server.Listeners
	receiver := server.Receiver{Address: "127.0.0.1:0", Connections: 1_000, Public: handler}
	address, err := leader.BindRelay(t.Context(), relay, receiver)
	if err != nil {
		t.Fatal(err)
	}
	leader.Serve()
	t.Cleanup(func() { leader.Shutdown(context.Background()) })
	return relay, address
}

func TestAForwardedRequestSurvivesTheClosingOfItsBody(t *testing.T) {
	relay, address := startLeader(t, func(w http.ResponseWriter, r *http.Request) { io.Copy(w, r.Body) })

	// This body behaves like one that the server has closed right after its last byte.
	const text = "a batch of claims"
	body := io.MultiReader(strings.NewReader(text), iotest.ErrReader(http.ErrBodyReadAfterClose))
	request := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/claims/batch", body)
	request.ContentLength = int64(len(text))
	answer := httptest.NewRecorder()
	relay.Forward(answer, request, server.PublicListener, address)
	if answer.Code != http.StatusOK || answer.Body.String() != text {
		t.Errorf("got %d %q, want 200 %q", answer.Code, answer.Body, text)
	}
}

// If the relay sent the body at once, the leader's closing of the connection could overtake its refusal.
func TestABodyWaitsUntilTheLeaderWantsIt(t *testing.T) {
	relay, address := startLeader(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/refused" {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		received, _ := io.Copy(io.Discard, r.Body)
		fmt.Fprint(w, received)
	})
	follower := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		relay.Forward(w, r, server.PublicListener, address)
	}))
	defer follower.Close()
	follower.Client().Transport.(*http.Transport).ExpectContinueTimeout = time.Hour

	batch := strings.Repeat("x", 1_200_000)
	post := func(path string) (status int, text string, sent int) {
		body := strings.NewReader(batch)
		request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, follower.URL+path, body)
		if err != nil {
			t.Fatal(err)
		}
		request.Header.Set("Expect", "100-continue")
		answer, err := follower.Client().Do(request)
		if err != nil {
			t.Fatalf("POST %s: %v", path, err)
		}
		defer answer.Body.Close()
		read, _ := io.ReadAll(answer.Body)
		return answer.StatusCode, string(read), len(batch) - body.Len()
	}
	for range 300 {
		if status, text, sent := post("/refused"); status != http.StatusUnauthorized || sent > 0 {
			t.Fatalf("POST /refused = %d %q after sending %d bytes, want 401 before the body", status, text, sent)
		}
	}
	if status, text, _ := post("/accepted"); status != http.StatusOK || text != fmt.Sprint(len(batch)) {
		t.Errorf("POST /accepted = %d %q, want 200 and the %d bytes of the body", status, text, len(batch))
	}
}
