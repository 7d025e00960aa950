package bubble

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"mirnode/internal/base/seam"
)

// NewServer is httptest.NewServer for a test that may run in a bubble. The server ends with the test.
func NewServer(t testing.TB, handler http.Handler) *httptest.Server {
	t.Helper()
	listener, err := seam.Listen(t.Context(), "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := &httptest.Server{Listener: listener, Config: &http.Server{Handler: handler, ReadHeaderTimeout: time.Minute}}
	server.Start()
	t.Cleanup(server.Close)
	return server
}
