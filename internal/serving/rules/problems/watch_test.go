package problems_test

import (
	"context"
	"log/slog"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/rules/problems"
)

// A phase is a time during which a node's status stays the same.
type phase struct {
	changes []change
	lasts   time.Duration
	want    string // the names of the problems at its end
}

func TestWatch(t *testing.T) {
	deadResolver, closedLog := check("resolver", false, "dead"), check("log", false, "waiting")
	away := silentFor(0, 40*day) // the watch goes by what it has seen itself
	for name, c := range map[string]struct {
		phases []phase
		logged string
	}{
		"a trouble that passes twice": {[]phase{
			{[]change{away}, 20 * time.Minute, ""},
			{nil, time.Minute, ""},
			{[]change{away}, 20 * time.Minute, ""},
		}, ""},
		"a trouble that lasts": {[]phase{
			{[]change{away}, 31 * time.Minute, "peer-silent"},
			{[]change{away}, day, "peer-silent"},
			{nil, time.Minute, ""},
		}, "begun peer-silent, ended peer-silent"},
		"writes that have failed for long enough": {[]phase{
			{[]change{readOnly}, time.Second, ""},
			{[]change{stalled}, time.Second, "read-only"},
		}, "begun read-only"},
		"two causes that take turns": {[]phase{
			{[]change{deadResolver}, 31 * time.Second, ""},
			{[]change{closedLog}, 15 * time.Second, "not-ready"},
		}, "begun not-ready"},
		"an effect that outlasts its cause": {[]phase{
			{[]change{deadResolver, away}, 2 * time.Hour, "resolver"},
			{[]change{away}, 10 * time.Minute, ""},
			{nil, time.Minute, ""},
		}, "begun resolver, ended resolver"},
		"a problem that is hidden for a while": {[]phase{
			{[]change{away}, time.Hour, "peer-silent"},
			{[]change{deadResolver, away}, time.Hour, "resolver"},
			{[]change{away}, time.Hour, "peer-silent"},
		}, "begun peer-silent, begun resolver, ended resolver"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				if got := watch(t, c.phases); got != c.logged {
					t.Errorf("the watch has logged %q, want %q", got, c.logged)
				}
			})
		})
	}
}

// watch plays the phases, and returns a summary of the log.
func watch(t *testing.T, phases []phase) string {
	var w problems.Watch
	var status atomic.Pointer[client.Status]
	var log strings.Builder
	ctx, stop := context.WithCancel(t.Context())
	go w.Run(ctx, problems.NewLog(slog.New(slog.NewTextHandler(&log, nil))), func(context.Context) { w.See(status.Load(), time.Now()) })
	for i, p := range phases {
		status.Store(changed(p.changes...))
		time.Sleep(p.lasts)
		synctest.Wait()
		if got := names(w.See(status.Load(), time.Now())); got != p.want {
			t.Errorf("after phase %d, the problems are %q, want %q", i+1, got, p.want)
		}
		if got := names(w.See(healthy(), time.Now().Add(-time.Second))); got != p.want {
			t.Errorf("after phase %d, an outdated status gives the problems %q, want %q", i+1, got, p.want)
		}
	}
	stop()
	synctest.Wait()
	var events []string
	for _, line := range regexp.MustCompile(`a problem has (\w+).* problem=(\S+)`).FindAllStringSubmatch(log.String(), -1) {
		events = append(events, line[1]+" "+line[2])
	}
	return strings.Join(events, ", ")
}

func TestTheNextWatchLogsTheEndOfAProblem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var output strings.Builder
		log := problems.NewLog(slog.New(slog.NewTextHandler(&output, nil)))
		ctx, stop := context.WithCancel(t.Context())
		for _, status := range []*client.Status{changed(check("database", false, "away")), healthy()} {
			w := new(problems.Watch)
			go w.Run(ctx, log, func(context.Context) { w.See(status, time.Now()) })
			time.Sleep(time.Minute + time.Second)
		}
		stop()
		synctest.Wait()
		if got := output.String(); strings.Count(got, "has begun") != 1 || strings.Count(got, "has ended") != 1 {
			t.Errorf("the log is\n%s\nwant one beginning and one end", got)
		}
	})
}
