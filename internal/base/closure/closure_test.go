package closure_test

import (
	"context"
	"testing"
	"time"

	"mirnode/internal/base/closure"
)

type memory map[string][]byte

func (m memory) State(string) (map[string][]byte, error) { return m, nil }

func (m memory) PutState(_ context.Context, _, key string, value []byte) error {
	m[key] = value
	return nil
}

func TestWhatClosesANode(t *testing.T) {
	start := time.Date(2030, time.March, 1, 0, 0, 0, 0, time.UTC)
	for name, test := range map[string]struct {
		asleep, awake time.Duration // after a first minute of failures
		heard         time.Time
		offline, want bool
	}{
		"30 days":                  {asleep: closure.After, awake: time.Minute, want: true},
		"an hour less":             {asleep: closure.After - time.Hour, awake: time.Minute},
		"a moment after waking up": {asleep: 2 * closure.After, awake: 30 * time.Second},
		"no resolver":              {asleep: 2 * closure.After, awake: time.Hour, offline: true},
		"news in between":          {asleep: 2 * closure.After, awake: time.Hour, heard: start.Add(time.Hour)},
		"earlier news":             {asleep: closure.After, awake: time.Minute, heard: start, want: true},
	} {
		t.Run(name, func(t *testing.T) {
			state := memory{}
			book, err := closure.Open(state)
			if err != nil {
				t.Fatal(err)
			}
			now := start
			fail := func(d time.Duration, heard time.Time, online bool) {
				contacts := []closure.Contact{{Name: "a.test", Named: true, Failing: true, Heard: heard}}
				for end := now.Add(d); now.Before(end); now = now.Add(closure.ReviewEvery) {
					book.Review(now, contacts, func() bool { return online })
				}
			}
			fail(time.Minute, time.Time{}, true)
			now = now.Add(test.asleep)
			fail(test.awake, test.heard, !test.offline)
			if err := book.Save(t.Context()); err != nil {
				t.Fatal(err)
			}
			if book, err = closure.Open(state); err != nil {
				t.Fatal(err)
			}
			if got := book.Of("a.test"); got.Closed != test.want {
				t.Errorf("the saved silence is %+v, want closed: %v", got, test.want)
			}
		})
	}
}
