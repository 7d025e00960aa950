package mirror_test

import (
	"bytes"
	"context"
	"encoding/hex"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/gossip/mirror"
	"mirnode/gossip/planner"
	"mirnode/internal/base/wait"
	"mirnode/internal/serving/peers"
)

// badLink carries the requests of a real peers.Client. All answers share its rate.
type badLink struct {
	http   *http.Client
	rate   int                                // bytes a second
	breaks func(path, answer string) (at int) // where an answer breaks off, or -1; may be nil

	mu   sync.Mutex
	free time.Time // owned by mu
}

func (l *badLink) setup(o *mirror.Options) {
	o.Client = peers.NewClient(l, l, o.Own.Origin.Domain)
	o.Limits = mirror.Limits{}
}

func (*badLink) Report(string, error, int64) {}
func (*badLink) Sent(string, int64)          {}

func (l *badLink) Do(r *http.Request, _ int64) (*http.Response, error) {
	answer, err := l.http.Do(r)
	if err != nil {
		return nil, err
	}
	defer answer.Body.Close()
	data, err := io.ReadAll(answer.Body)
	body := &linkBody{link: l, ctx: r.Context(), rest: data, end: io.EOF}
	if l.breaks != nil {
		if at := l.breaks(r.URL.Path, string(data)); at >= 0 {
			body.rest, body.end = data[:at], io.ErrUnexpectedEOF
		}
	}
	answer.Body = io.NopCloser(body)
	return answer, err
}

type linkBody struct {
	link *badLink
	ctx  context.Context
	rest []byte
	end  error
}

func (b *linkBody) Read(into []byte) (int, error) {
	if len(b.rest) == 0 {
		if b.end != io.EOF { //nolint:errorlint // it is not wrapped
			wait.For(b.ctx, time.Second) // the other answers arrive meanwhile
		}
		return 0, b.end
	}
	n := copy(into, b.rest[:min(len(b.rest), 1400)])
	b.rest = b.rest[n:]
	b.link.mu.Lock()
	pause := max(0, time.Until(b.link.free)) + time.Duration(n)*time.Second/time.Duration(b.link.rate)
	b.link.free = time.Now().Add(pause)
	b.link.mu.Unlock()
	wait.For(b.ctx, pause)
	return n, b.ctx.Err()
}

func TestAnInterruptedPullKeepsWhatHasArrived(t *testing.T) {
	for path, wantAskedAgain := range map[string]int{"/records/fetch": 64 - 40, "/log/entries": 100 - 40} {
		runInBubble(t, path, func(t *testing.T) {
			w := newWorld(t)
			list := claims(t, 0, 100)
			hash := list[40].RecordHash() // in the second of four batches
			link := &badLink{http: w.network.client(t), rate: 1 << 20, breaks: func(asked, answer string) int {
				if asked != path {
					return -1
				}
				return strings.Index(answer, hex.EncodeToString(hash[:]))
			}}
			home, reader := w.node("node1.test"), w.node("node2.test", link.setup)
			w.node("behind.test") // it answers that the records are missing
			home.takes(list...)

			result, err := reader.mirror.Pull(t.Context(), home.peer, home.origin, 100)
			if result.Size != 40 || result.Outcome != planner.Unreachable {
				t.Fatalf("Pull = %+v, %v, want 40 records and Unreachable", result, err)
			}
			reader.holds(list[:40]...)

			before := home.askedRecords()
			link.breaks = nil
			reader.pull(home, home.origin)
			reader.holds(list...)
			if got := home.askedRecords() - before; got != wantAskedAgain {
				t.Errorf("the next pull asked for %d records, want the %d that had not arrived", got, wantAskedAgain)
			}
		})
	}
}

func TestPullsAdaptToASlowLink(t *testing.T) {
	for kbit, mostFailures := range map[int]int{256: 0, 64: 2} {
		t.Run(fmt.Sprint(kbit, " kbit"), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				const count = 1600
				w := newWorld(t)
				link := &badLink{http: w.network.client(t), rate: kbit * 1000 / 8}
				home, reader := w.node("node1.test"), w.node("node2.test", link.setup)
				home.takes(claims(t, 0, count)...)
				var failures []error
				for reader.logStatus(home.origin).Processed < count {
					if _, err := reader.mirror.Pull(t.Context(), home.peer, home.origin, count); err != nil {
						failures = append(failures, err)
					}
					if len(failures) > mostFailures {
						t.Fatalf("got the failures %q after %d records, want at most %d", failures,
							reader.logStatus(home.origin).Processed, mostFailures)
					}
				}
				reader.same(home)
			})
		})
	}
}

func TestWhatARelayIsStillFetchingIsNotMissing(t *testing.T) {
	for age, want := range map[time.Duration]struct{ processed, missing uint64 }{time.Minute: {2, 0}, time.Hour: {3, 1}} {
		runInBubble(t, age.String(), func(t *testing.T) {
			w := newWorld(t)
			home, relay, reader := w.node("node1.test"), w.node("node2.test"), w.node("node3.test")
			list := claims(t, 0, 3)
			home.takes(list...)
			relay.pull(home, home.origin)
			home.server.Close()
			relay.tails = true
			relay.alters(func(path string, honest []byte) []byte {
				if strings.HasSuffix(path, "/tail") {
					checkpoint, _, _ := bytes.Cut(honest, []byte(`,"`))
					return fmt.Appendf(nil, `%s,"pendingFrom":2}`, checkpoint)
				}
				if path == "/records/fetch" {
					return missing(honest, list[2])
				}
				return honest
			})
			w.clock.move(age)
			result, err := reader.mirror.Pull(t.Context(), relay.peer, home.origin, 3)
			got := reader.logStatus(home.origin)
			if result.Outcome != planner.Pulled || got.Processed != want.processed || got.Missing != want.missing {
				t.Errorf("Pull = %+v, %v, with %d missing, want %+v", result, err, got.Missing, want)
			}
		})
	}
}

func TestMissingRecordsArriveOverASlowLink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		link := &badLink{http: w.network.client(t), rate: 1 << 20}
		home, reader := w.node("node1.test"), w.node("node2.test", link.setup)
		list := claims(t, 0, 100)
		home.takes(list...)
		home.alters(func(path string, honest []byte) []byte {
			if path == "/records/fetch" {
				return answeredRecord.ReplaceAll(honest, []byte(`{$1,"missing":true}`))
			}
			return honest
		})
		reader.pull(home, home.origin)
		home.alters(nil)
		link.rate = 7000 // too slow for all of them in one retry
		for range 4 {
			w.clock.move(2 * time.Minute)
			reader.retry()
		}
		reader.holds(list...)
	})
}

func TestARelayWithAShorterCopyMakesNothingMissing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		home, relay, reader := w.node("node1.test"), w.node("node2.test"), w.node("node3.test", impatient)
		home.takes(claims(t, 0, 2)...)
		relay.pull(home, home.origin)
		home.takes(claim(t, 2))
		relay.tails = true
		home.stall = "/records/fetch"
		for _, source := range []*node{home, relay} {
			_, err := reader.mirror.Pull(t.Context(), source.peer, home.origin, 3)
			if got := reader.logStatus(home.origin); got.Processed != 2 || got.Missing != 0 {
				t.Errorf("after a pull from %s (%v), %d are processed and %d missing, want 2 and 0", source.domain, err,
					got.Processed, got.Missing)
			}
		}
	})
}
