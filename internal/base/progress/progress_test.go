package progress_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/internal/base/progress"
)

// reports notes the interim responses that it is sent.
type reports struct {
	*httptest.ResponseRecorder
	texts []string
}

func (r *reports) WriteHeader(int) { r.texts = append(r.texts, r.Header().Get("Mir-Progress")) }

// reportsOf returns what a client hears about some work.
func reportsOf(t *testing.T, asks bool, work func(context.Context)) []string {
	w := &reports{ResponseRecorder: httptest.NewRecorder()}
	synctest.Test(t, func(*testing.T) {
		r := httptest.NewRequest(http.MethodGet, "/", nil)
		if asks {
			r.Header.Set(progress.AskHeader, progress.AskValue)
		}
		ctx, stop := progress.Report(w, r)
		defer stop()
		time.Sleep(time.Second / 2) // so that no step coincides with a report
		work(ctx)
	})
	if len(w.Header()) > 0 {
		t.Errorf("the final answer has the headers %v, want none", w.Header())
	}
	return w.texts
}

func TestReportsDescribeEachStage(t *testing.T) {
	work := func(ctx context.Context) {
		progress.Begin(ctx, "copying", 0).Add(2000)
		time.Sleep(time.Second)
		progress.Begin(ctx, "checking", 8).Add(2)
		time.Sleep(time.Second)
	}
	want := []string{"starting", "copying: 2.0 kB", "checking: 25%"}
	if got := reportsOf(t, true, work); !slices.Equal(got, want) {
		t.Errorf("the reports are %q, want %q", got, want)
	}
	if got := reportsOf(t, false, work); got != nil {
		t.Errorf("a client that has not asked gets the reports %q, want none", got)
	}
}

func TestReportsLastAsLongAsTheWorkAdvances(t *testing.T) {
	for step, want := range map[int]time.Duration{1: time.Hour, 0: 10 * time.Minute} {
		got := reportsOf(t, true, func(ctx context.Context) {
			stage := progress.Begin(ctx, "checking", 1e9)
			for range 12 {
				time.Sleep(5 * time.Minute)
				stage.Add(step)
			}
		})
		if lasted := time.Duration(len(got)-1) * time.Second; lasted != want {
			t.Errorf("with steps of %d, the reports last for %v, want %v", step, lasted, want)
		}
	}
}

// A proxy may pass the client's header on in a request whose version has no interim responses.
func TestHTTP10GetsNoReports(t *testing.T) {
	w := &reports{ResponseRecorder: httptest.NewRecorder()}
	r := httptest.NewRequest(http.MethodGet, "/", nil)
	r.Proto, r.ProtoMinor = "HTTP/1.0", 0
	r.Header.Set(progress.AskHeader, progress.AskValue)
	_, stop := progress.Report(w, r)
	stop()
	if w.texts != nil {
		t.Errorf("a request in HTTP/1.0 gets the reports %q, want none", w.texts)
	}
}
