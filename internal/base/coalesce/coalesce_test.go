package coalesce_test

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"mirnode/internal/base/coalesce"
	"mirnode/internal/base/patience"
)

type countingListener struct {
	net.Listener
	writes atomic.Int64
}

func (l *countingListener) Accept() (net.Conn, error) {
	accepted, err := l.Listener.Accept()
	return countingConn{accepted, &l.writes}, err
}

type countingConn struct {
	net.Conn
	writes *atomic.Int64
}

func (c countingConn) Write(p []byte) (int, error) {
	c.writes.Add(1)
	return c.Conn.Write(p)
}

// serve answers /FRAMING/SIZE with the start of the content. The framing is "sized" or "chunked".
func serve(t *testing.T, content []byte) *countingListener {
	t.Helper()
	inner, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	routes := http.NewServeMux()
	routes.HandleFunc("/{framing}/{size}", func(w http.ResponseWriter, r *http.Request) {
		size, _ := strconv.Atoi(r.PathValue("size"))
		if r.PathValue("framing") == "sized" {
			w.Header().Set("Content-Length", r.PathValue("size"))
		}
		if err := coalesce.Write(r.Context(), w, content[:size]); err != nil {
			t.Errorf("writing %d bytes: %v", size, err)
		}
	})
	server := &http.Server{Handler: routes, ReadHeaderTimeout: time.Minute}
	listener := &countingListener{Listener: inner}
	go func() { _ = coalesce.Serve(server, listener) }()
	t.Cleanup(func() { _ = server.Close() })
	return listener
}

func fetch(t *testing.T, method, url string) []byte {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), method, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	answer, err := (&http.Client{Timeout: patience.Scale(30 * time.Second)}).Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	body, err := io.ReadAll(answer.Body)
	if err != nil {
		t.Fatalf("reading the answer to %s %s fails with %v, want its body", method, url, err)
	}
	return body
}

// The sizes include those at which an answer fills the buffer of net/http exactly, once or twice.
func TestAnswersOfAnySizeArriveWhole(t *testing.T) {
	content := make([]byte, 40_000)
	_, _ = rand.NewChaCha8([32]byte{}).Read(content)
	listener := serve(t, content)
	sizes := []int{0, 1, 2048, 20_000, 32 << 10, len(content)}
	for less := range 200 {
		sizes = append(sizes, 4100-less, 8200-less)
	}
	for _, size := range sizes {
		for _, framing := range []string{"sized", "chunked"} {
			url := fmt.Sprintf("http://%s/%s/%d", listener.Addr(), framing, size)
			fetch(t, http.MethodHead, url)
			listener.writes.Store(0)
			if got := fetch(t, http.MethodGet, url); !bytes.Equal(got, content[:size]) {
				t.Fatalf("GET %s gave %d bytes, want the first %d of the content", url, len(got), size)
			}
			if got := listener.writes.Load(); framing == "sized" && size <= 32<<10 && got != 1 {
				t.Fatalf("GET %s took %d writes, want 1", url, got)
			}
		}
	}
}
