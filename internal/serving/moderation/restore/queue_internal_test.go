package restore

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"runtime"
	"sync"
	"testing"

	"mirnode/store"
)

// countingStore is an empty store that counts its writes, and answers them with an error or nil.
type countingStore struct {
	writes int
	answer error
}

func (*countingStore) State(string) (map[string][]byte, error) { return map[string][]byte{}, nil }

func (s *countingStore) PutStates(context.Context, []store.StateValue) error {
	s.writes++
	return s.answer
}

func (q *queue) waiting() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.next == nil {
		return 0
	}
	return len(q.next.states)
}

func TestCallersThatWaitShareOneWriteAndItsResult(t *testing.T) {
	const callers = 50
	for _, answer := range []error{nil, errors.New("the disk is full")} {
		counting := &countingStore{}
		j, err := Open(t.Context(), Options{Store: counting, Path: filepath.Join(t.TempDir(), "file")})
		if err != nil {
			t.Fatal(err)
		}
		*counting = countingStore{answer: answer}
		j.writing.Lock() // as if an earlier write were slow
		var all sync.WaitGroup
		for i := range callers {
			all.Go(func() {
				key := APIKey.Key(fmt.Sprint(i))
				if err := j.Record(t.Context(), States{key: Ended}); !errors.Is(err, answer) || j.Ended(key) != (err == nil) {
					t.Errorf("Record = %v, with the state %q, want %v", err, j.State(key), answer)
				}
			})
		}
		for j.queue.waiting() < callers {
			runtime.Gosched()
		}
		j.writing.Unlock()
		all.Wait()
		if counting.writes != 1 {
			t.Errorf("%d callers made %d writes, want 1", callers, counting.writes)
		}
	}
}
