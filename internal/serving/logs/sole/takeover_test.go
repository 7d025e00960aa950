package sole_test

import (
	"context"
	"encoding/json"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/internal/serving/logs/sole"
)

// front is a public address whose backend a test can change.
type front struct {
	backend  atomic.Value
	requests atomic.Int32
}

func (f *front) fetch(ctx context.Context, url string) ([]byte, error) {
	f.requests.Add(1)
	return f.backend.Load().(fetch)(ctx, url)
}

// waitingCopy returns a copy that has met an original, and the address at which it asks.
func waitingCopy(t *testing.T, original *sole.Guard) (*sole.Guard, *front) {
	f := new(front)
	f.backend.Store(answeredBy(original))
	g := start(t, sole.New(), sole.Options{Store: new(memory), Fetch: f.fetch})
	synctest.Wait()
	return g, f
}

// withoutReport leaves the report out of an answer.
func withoutReport(g *sole.Guard) fetch {
	return func(ctx context.Context, url string) ([]byte, error) {
		body, _ := answeredBy(g)(ctx, url)
		var answer map[string]any
		_ = json.Unmarshal(body, &answer)
		delete(answer, "report")
		return json.Marshal(answer)
	}
}

func TestANodeRepeatsItsChallengeMoreOftenAfterHearingFromAnother(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, f := sole.New(), new(front)
		f.backend.Store(answeredBy(g))
		start(t, g, sole.Options{Store: new(memory), Fetch: f.fetch})
		time.Sleep(time.Hour - time.Second)
		if got := f.requests.Swap(0); got != 240 {
			t.Errorf("a lone node has sent %d challenges in an hour, want 240", got)
		}
		_, ofCopy := waitingCopy(t, g)
		ofCopy.backend.Store(silence)
		time.Sleep(time.Hour)
		if got := f.requests.Load(); got < 319 || got > 321 {
			t.Errorf("after hearing a copy, the node has sent %d challenges, want 120 in ten minutes and then 200", got)
		}
	})
}

func TestANewLeaderKeepsACopyWaiting(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		database := new(memory)
		g, f := waitingCopy(t, start(t, sole.New(), sole.Options{Store: database, Fetch: silence, Continues: true}))
		f.backend.Store(answeredBy(g))
		start(t, sole.New(), sole.Options{Store: database, Fetch: f.fetch, Continues: true})
		time.Sleep(time.Hour)
		expect(t, g, "with all the traffic", false)
	})
}

func TestOnlyAnActiveProcessPreventsATakeoverOrARecovery(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		original := start(t, sole.New(), sole.Options{})
		waiting, _ := waitingCopy(t, original)
		for _, c := range []struct {
			who    string
			answer fetch
			want   error
		}{
			{"the original", answeredBy(original), sole.ErrOriginalAnswers},
			{"no report", withoutReport(waiting), sole.ErrOriginalAnswers},
			{"another copy", answeredBy(waiting), nil},
			{"nobody", silence, nil},
		} {
			g, f := waitingCopy(t, original)
			f.backend.Store(c.answer)
			expect(t, g, "while "+c.who+" answers", false)
			if _, err := g.TakeOver(t.Context()); !errors.Is(err, c.want) {
				t.Errorf("while %s answers, TakeOver fails with %v, want %v", c.who, err, c.want)
			}
			behind := start(t, sole.New(), sole.Options{Store: new(memory), Fetch: c.answer, Continues: true})
			if err := behind.MayRecover(t.Context()); (err == nil) != (c.want == nil) {
				t.Errorf("while %s answers, MayRecover = %v, want an error: %t", c.who, err, c.want != nil)
			}
		}
	})
}

func TestRecordedMessagesKeepNoCopyWaiting(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		challenges := make(chan string, 1000)
		record := func(_ context.Context, url string) ([]byte, error) {
			challenges <- url
			return nil, nil
		}
		original := start(t, sole.New(), sole.Options{Store: new(memory), Fetch: record, Continues: true})
		g, f := waitingCopy(t, original)
		time.Sleep(15 * time.Minute)
		var recorded []string
		for len(challenges) > 0 {
			recorded = append(recorded, <-challenges)
		}
		f.backend.Store(answeredBy(g))
		for i, old := range recorded[:10] {
			nonce := someNonce + string(rune('a'+i))
			answer, _ := original.Answer(nonce, "")
			_, _ = g.Answer(nonce, answer.Report)
			_, _ = f.fetch(t.Context(), old)
			_, _ = f.fetch(t.Context(), recorded[len(recorded)-1])
			time.Sleep(10 * time.Second)
		}
		if g.Waiting() {
			t.Error("the copy waits because of relayed answers, or old or repeated challenges; want it to take over")
		}
	})
}
