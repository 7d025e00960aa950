package peers_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"

	"mirnode/internal/serving/peers"
)

// recorder records an answer.
type recorder struct {
	body *bytes.Buffer
	*httptest.ResponseRecorder
}

func newRecorder() *recorder {
	r := httptest.NewRecorder()
	return &recorder{r.Body, r}
}

func (r *recorder) response() *http.Response { return r.Result() }

// reports records what the client reports.
type reports struct {
	errs  []error
	bytes int64
	sent  int64
}

func (r *reports) Report(_ string, err error, bytes int64) {
	r.errs = append(r.errs, err)
	r.bytes += bytes
}
func (r *reports) Sent(_ string, bytes int64) { r.sent += bytes }

var peer = peers.Peer{Domain: "node2.test", URL: "https://node2.test:8443"}

// TestClient checks what the caller gets for each answer, and whether it counts as a failure of the
// peer.
func TestClient(t *testing.T) {
	cases := map[string]struct {
		handler http.HandlerFunc
		check   func(t *testing.T, body []byte, err error)
		healthy bool
	}{
		"ok": {func(w http.ResponseWriter, r *http.Request) {
			_, _ = io.WriteString(w, r.Method+" "+r.URL.String()+" "+r.Header.Get("User-Agent"))
		}, func(t *testing.T, body []byte, err error) {
			if err != nil || string(body) != "GET https://node2.test:8443/log/heads?since=1 mirnode (node1.test)" {
				t.Errorf("Get() = %q, %v, want the request at the peer's URL, with this node's name", body, err)
			}
		}, true},
		"not found": {func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(http.StatusNotFound)
			_, _ = io.WriteString(w, `{"error":"no such\u001b[31m mirror","hint":"x","code":null}`)
		}, func(t *testing.T, _ []byte, err error) {
			var status *peers.StatusError
			if !errors.As(err, &status) || status.Code != 404 || status.Message != "no such?[31m mirror" {
				t.Errorf("the error is %+v, want a 404 with a printable message", err)
			}
		}, true},
		"busy": {func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Retry-After", "7")
			w.WriteHeader(http.StatusTooManyRequests)
		}, func(t *testing.T, _ []byte, err error) {
			var status *peers.StatusError
			if !errors.As(err, &status) || status.RetryAfter != 7*time.Second {
				t.Errorf("the error is %+v, want a StatusError that asks to wait 7s", err)
			}
		}, false},
		"broken": {func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(http.StatusBadGateway)
			_, _ = io.WriteString(w, strings.Repeat("<", 100_000))
		}, func(t *testing.T, _ []byte, err error) {
			var status *peers.StatusError
			if !errors.As(err, &status) || len(status.Body) > 4<<10 || status.Message != "" {
				t.Errorf("the error is %+v, want a StatusError with at most 4 KiB of the body and no message", err)
			}
		}, false},
		"moved": {func(w http.ResponseWriter, r *http.Request) {
			http.Redirect(w, r, "https://elsewhere.test/", http.StatusFound)
		}, func(t *testing.T, _ []byte, err error) {
			var status *peers.StatusError
			if !errors.As(err, &status) || status.Code != 302 {
				t.Errorf("the error is %+v, want the 302 itself", err)
			}
		}, false},
		"compressed": {func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Encoding", "gzip")
		}, func(t *testing.T, _ []byte, err error) {
			if err == nil {
				t.Error("accepted")
			}
		}, false},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			r := &reports{}
			client := peers.NewClient(limited{c.handler}, r, "node1.test")
			body, err := client.Get(t.Context(), peer, "/log/heads?since=1", 1000)
			c.check(t, body, err)
			if len(r.errs) != 1 || (r.errs[0] == nil) != c.healthy {
				t.Errorf("reported %v, want healthy: %v", r.errs, c.healthy)
			}
		})
	}
}

// limited is scripted without the bound, which the client under test must enforce.
type limited struct{ handler http.HandlerFunc }

func (l limited) Do(r *http.Request, _ int64) (*http.Response, error) {
	rec := newRecorder()
	l.handler(rec, r)
	return rec.response(), nil
}

// failing does not answer.
type failing struct{ err error }

func (f failing) Do(r *http.Request, _ int64) (*http.Response, error) {
	if err := r.Context().Err(); err != nil {
		return nil, err
	}
	return nil, f.err
}

func TestClientFaults(t *testing.T) {
	r := &reports{}
	client := peers.NewClient(failing{errors.New("dial tcp 10.1.2.3:4: secret")}, r, "node1.test")
	var unreachable *peers.UnreachableError
	if _, err := client.Post(t.Context(), peer, "/hint", "application/json", []byte("{}"), 10); !errors.As(err, &unreachable) || unreachable.Domain != "node2.test" {
		t.Errorf("Post() = %v, want node2.test unreachable", err)
	}
	if len(r.errs) != 1 || r.errs[0] == nil || r.sent != 2 {
		t.Errorf("reported %+v", r)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := client.Get(ctx, peer, "/hint", 10); !errors.Is(err, context.Canceled) || len(r.errs) != 1 {
		t.Errorf("a cancelled request: %v, reported %+v", err, r)
	}
	if _, err := client.Get(t.Context(), peer, "hint", 10); err == nil {
		t.Error("a path without a slash")
	}
	r = &reports{}
	client = peers.NewClient(limited{func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "abc\n") }}, r, "node1.test")
	if body, err := client.Get(t.Context(), peer, "/x", 10); string(body) != "abc\n" || err != nil {
		t.Errorf("Get() = %q, %v, want the whole body", body, err)
	}
	if len(r.errs) != 1 || r.errs[0] != nil || r.bytes != 4 {
		t.Errorf("reported %+v", r)
	}
}

func TestAPeerThatCannotCosignYetHasNotFailed(t *testing.T) {
	later := limited{func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) }}
	for path, want := range map[string]int{"/witness/add-checkpoint": 0, "/records/fetch": 1} {
		r := &reports{}
		_, err := peers.NewClient(later, r, "node1.test").Post(t.Context(), peer, path, "text/plain", nil, 10)
		if err == nil || len(r.errs) != want {
			t.Errorf("Post(%s) = %v and reports %v, want an error and %d reports", path, err, r.errs, want)
		}
	}
}

func TestLargeAnswersMayBeCompressed(t *testing.T) {
	const limit = 1 << 20
	encoder, _ := zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1))
	full := encoder.EncodeAll(make([]byte, limit), nil)
	for name, c := range map[string]struct {
		packed []byte
		limit  int64
		want   string // in the error
	}{
		"up to the bound":    {full, limit, "<nil>"},
		"a byte more":        {full, limit - 1, "more than"},
		"a gigabyte":         {bytes.Repeat(full, 1024), limit, "more than"},
		"cut short":          {full[:len(full)/2], limit, "cannot be read"},
		"a window of 1 GiB":  {[]byte{0x28, 0xb5, 0x2f, 0xfd, 0, 20 << 3, 1, 0, 0}, limit, "cannot be read"},
		"for a small answer": {full, 1000, "not asked for"},
	} {
		client := peers.NewClient(limited{func(w http.ResponseWriter, r *http.Request) {
			if asked := r.Header.Get("Accept-Encoding") == "zstd"; asked != (c.limit > 1000) {
				t.Errorf("%s: zstd is asked for: %v", name, asked)
			}
			w.Header().Set("Content-Encoding", "zstd")
			_, _ = w.Write(c.packed)
		}}, &reports{}, "node1.test")
		body, err := client.Get(t.Context(), peer, "/log/entries", c.limit)
		if !strings.Contains(fmt.Sprint(err), c.want) || err == nil && len(body) != limit {
			t.Errorf("%s: %d bytes, %v", name, len(body), err)
		}
	}
}
