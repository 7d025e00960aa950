package peers_test

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"sync"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/klauspost/compress/zstd"

	"mirnode/internal/serving/peers"
)

// slowBody answers with a body that arrives in pieces, with pauses.
type slowBody struct {
	total, piece int
	every        time.Duration
	ends         bool // returns EOF when it is cancelled
}

func (d slowBody) Do(r *http.Request, _ int64) (*http.Response, error) {
	reader, writer := io.Pipe()
	go func() {
		for sent := 0; sent < d.total; sent += d.piece {
			select {
			case <-time.After(d.every):
			case <-r.Context().Done():
				err := r.Context().Err()
				if d.ends {
					err = nil
				}
				_ = writer.CloseWithError(err)
				return
			}
			if _, err := writer.Write(bytes.Repeat([]byte{'x'}, min(d.piece, d.total-sent))); err != nil {
				return
			}
		}
		_ = writer.Close()
	}()
	return &http.Response{StatusCode: http.StatusOK, Body: reader, Header: http.Header{}}, nil
}

func TestSlowAnswersAreCutOff(t *testing.T) {
	for name, c := range map[string]struct {
		answer slowBody
		slow   bool
		most   time.Duration
	}{
		"a byte a second":              {slowBody{100, 1, time.Second, false}, true, 4 * time.Second},
		"it ends when it is cancelled": {slowBody{100, 1, time.Second, true}, true, 4 * time.Second},
		"nothing after the headers":    {slowBody{1, 1, time.Hour, false}, true, 4 * time.Second},
		"just below the least rate":    {slowBody{1 << 20, 14 << 10, time.Second, false}, true, 30 * time.Second},
		"slow, but fast enough":        {slowBody{160 << 10, 20 << 10, time.Second, false}, false, 9 * time.Second},
		"one pause in a good answer":   {slowBody{2 << 20, 1 << 20, 2 * time.Second, false}, false, 5 * time.Second},
		"short and late":               {slowBody{10, 10, 2 * time.Second, false}, false, 3 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := &reports{}
				client := peers.NewClient(c.answer, r, "node1.test")
				began := time.Now()
				body, err := client.Get(t.Context(), peer, "/x", 4<<20)
				if took := time.Since(began); took > c.most {
					t.Errorf("it took %v", took)
				}
				_, unreachable := errors.AsType[*peers.UnreachableError](err)
				if c.slow != errors.Is(err, peers.ErrSlow) || c.slow != unreachable || !c.slow && (err != nil || len(body) != c.answer.total) {
					t.Errorf("%d bytes, %v", len(body), err)
				}
				if len(r.errs) != 1 || (r.errs[0] != nil) != c.slow {
					t.Errorf("reported %v", r.errs)
				}
			})
		})
	}
}

func TestAnswersOfOnePeerShareItsPace(t *testing.T) {
	for name, domains := range map[string][]string{
		"one peer":   {"a.test", "a.test", "a.test", "a.test"},
		"four peers": {"a.test", "b.test", "c.test", "d.test"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				quarterOfTheLink := slowBody{total: 120 << 10, piece: 8 << 10, every: time.Second}
				client := peers.NewClient(quarterOfTheLink, unreported{}, "node1.test")
				wantSlow := domains[0] != domains[1]
				var all sync.WaitGroup
				for _, domain := range domains {
					all.Go(func() {
						body, err := client.Get(t.Context(), peers.Peer{Domain: domain, URL: peer.URL}, "/x", 4<<20)
						if errors.Is(err, peers.ErrSlow) != wantSlow || len(body) == 0 {
							t.Errorf("got %d bytes and %v, want what has arrived, and ErrSlow: %v", len(body), err, wantSlow)
						}
					})
				}
				all.Wait()
			})
		})
	}
}

type unreported struct{}

func (unreported) Report(string, error, int64) {}
func (unreported) Sent(string, int64)          {}

// brokenZstd answers with these bytes in zstd, and then loses its connection.
type brokenZstd []byte

func (b brokenZstd) Do(*http.Request, int64) (*http.Response, error) {
	body := io.NopCloser(io.MultiReader(bytes.NewReader(b), iotest.ErrReader(io.ErrUnexpectedEOF)))
	return &http.Response{StatusCode: http.StatusOK, Body: body, Header: http.Header{"Content-Encoding": {"zstd"}}}, nil
}

func TestTheStartOfAnInterruptedAnswerIsUnpacked(t *testing.T) {
	plain := bytes.Repeat([]byte("a line\n"), 100_000)
	encoder, err := zstd.NewWriter(nil)
	if err != nil {
		t.Fatal(err)
	}
	packed := encoder.EncodeAll(plain, nil)
	client := peers.NewClient(brokenZstd(packed[:len(packed)-8]), unreported{}, "node1.test")
	got, err := client.Get(t.Context(), peer, "/x", 4<<20)
	if _, unreachable := errors.AsType[*peers.UnreachableError](err); !unreachable || len(got) == 0 || !bytes.HasPrefix(plain, got) {
		t.Errorf("got %d bytes and %v, want the start of the answer and an UnreachableError", len(got), err)
	}
}
