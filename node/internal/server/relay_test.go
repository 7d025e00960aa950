package server_test

import (
	"context"
	"crypto/ed25519"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/iotest"

	"mirnode/node/internal/server"
)

func TestAForwardedRequestSurvivesTheClosingOfItsBody(t *testing.T) {
	relay, err := server.NewRelay(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)), slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	echo := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { io.Copy(w, r.Body) })
	var leader server.Listeners
	address, err := leader.BindRelay(t.Context(), relay, server.Receiver{Address: "127.0.0.1:0", Connections: 1, Public: echo})
	if err != nil {
		t.Fatal(err)
	}
	leader.Serve()
	defer leader.Shutdown(context.Background())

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
