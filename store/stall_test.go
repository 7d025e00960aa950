package store_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/internal/base/seam"
	"mirnode/store"
	"mirnode/store/kv"
	"mirnode/store/kv/postgres"
)

// commitFunc stands in for a commit of log.db.
type commitFunc func(commit func() error) error

func letThrough(commit func() error) error { return commit() }

func failWith(err error) commitFunc { return func(func() error) error { return err } }

// faultyStore is a store in virtual time, whose commits the test decides.
type faultyStore struct {
	*store.Store
	t      *testing.T
	commit atomic.Pointer[commitFunc]
}

func withFaultyStore(t *testing.T, test func(s *faultyStore)) {
	synctest.Test(t, func(t *testing.T) {
		s, dir := &faultyStore{t: t}, t.TempDir()
		s.set(letThrough)
		defer seam.Install(seam.Hooks{Reading: func(string) {}, Write: func(path string, commit func() error) error {
			if path != filepath.Join(dir, "log.db") {
				return commit()
			}
			return (*s.commit.Load())(commit)
		}})()
		var err error
		if s.Store, err = store.Open(dir, store.Options{}); err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		mustAppend(t, s.Store, made{id: 1}.claim(t))
		test(s)
	})
}

func (s *faultyStore) set(commit commitFunc) { s.commit.Store(&commit) }

func (s *faultyStore) append(id uint64) error {
	_, err := s.AppendClaim(s.t.Context(), made{id: id}.claim(s.t), store.Provenance{})
	return err
}

// after waits, and checks whether the store is "ready", "read-only" or "stalled".
func (s *faultyStore) after(pause time.Duration, want string) {
	s.t.Helper()
	time.Sleep(pause)
	synctest.Wait()
	err := s.Ready()
	_, stalled := errors.AsType[*store.StalledError](err)
	got := "ready"
	switch {
	case errors.Is(err, store.ErrReadOnly) && stalled:
		got = "stalled"
	case errors.Is(err, store.ErrReadOnly):
		got = "read-only"
	case err != nil:
		got = "something else"
	}
	if got != want {
		s.t.Errorf("after another %v, the store is %s (%v), want %s", pause, got, err, want)
	}
}

func ofServer(text string) error { return fmt.Errorf("%w: %s", kv.ErrUnavailable, text) }

func TestWritesThatKeepFailingStallTheStore(t *testing.T) {
	for failure, atFirst := range map[error]string{
		syscall.ENOSPC: "read-only", syscall.EIO: "read-only", syscall.EROFS: "read-only",
		os.ErrDeadlineExceeded: "read-only", errors.New("an error that nobody has thought of"): "read-only",
		ofServer("no room"): "ready", ofServer("a new kind of refusal"): "ready", postgres.ErrDeposed: "ready",
	} {
		t.Run(failure.Error(), func(t *testing.T) {
			withFaultyStore(t, func(s *faultyStore) {
				s.set(failWith(failure))
				s.after(time.Hour, "ready") // nothing has been tried
				if err := s.append(2); !errors.Is(err, failure) {
					s.t.Errorf("AppendClaim() = %v, want %v", err, failure)
				}
				s.after(15*time.Second, atFirst)
				_ = s.append(1) // a duplicate proves nothing
				s.after(14*time.Second, atFirst)
				s.after(time.Second, "stalled")
				if err := s.Ready(); !errors.Is(err, failure) {
					s.t.Errorf("Ready() = %v, want the cause %v", err, failure)
				}
				if _, err := s.Claim(s.t.Context(), made{id: 1}.claim(s.t).SigHash()); err != nil {
					s.t.Errorf("Claim() = %v, want readers to be served", err)
				}
				s.set(letThrough)
				s.after(5*time.Second, "ready") // without any traffic
				if err := s.append(2); err != nil {
					s.t.Errorf("after the fault, AppendClaim() = %v, want nil", err)
				}
			})
		})
	}
}

func TestAWriteThatHangsStallsTheStore(t *testing.T) {
	withFaultyStore(t, func(s *faultyStore) {
		thaw, answer := make(chan struct{}), make(chan error)
		s.set(func(commit func() error) error {
			<-thaw
			return commit()
		})
		go func() { answer <- s.append(2) }()
		s.after(29*time.Second, "ready")
		s.after(time.Second, "stalled")
		if err := s.append(3); !errors.Is(err, store.ErrReadOnly) {
			s.t.Errorf("AppendClaim() = %v, want ErrReadOnly without a wait", err)
		}
		if stats := s.Stats(); !stats.ReadOnly || stats.LogBytes == 0 {
			s.t.Errorf("Stats() = %+v, want a read-only store with its size", stats)
		}
		close(thaw)
		if err := <-answer; err != nil {
			s.t.Errorf("the write that hung ends with %v, want nil", err)
		}
		s.after(0, "ready")
	})
}

func TestSlowWritesAndSingleFailuresDoNotStallTheStore(t *testing.T) {
	withFaultyStore(t, func(s *faultyStore) {
		s.set(failWith(ofServer("the connection is lost")))
		_ = s.append(2)
		s.set(letThrough)
		s.after(time.Minute, "ready")

		s.set(func(commit func() error) error {
			time.Sleep(20 * time.Second)
			return commit()
		})
		for id := range uint64(3) {
			go s.append(3 + id)
			s.after(19*time.Second, "ready")
		}
		s.after(time.Minute, "ready")
	})
}

// A full database still changes a value in place.
func TestOnlyAWriteThatNeedsRoomEndsAStall(t *testing.T) {
	withFaultyStore(t, func(s *faultyStore) {
		full := failWith(ofServer("no room"))
		s.set(full)
		_ = s.append(2)
		s.after(20500*time.Millisecond, "ready") // between two probes
		s.set(letThrough)
		if err := s.PutState(s.t.Context(), "space", "key", []byte{1}); err != nil {
			s.t.Fatal(err)
		}
		s.set(full)
		s.after(10*time.Second, "stalled")
	})
}

func TestNoProbeEndsARefusal(t *testing.T) {
	withFaultyStore(t, func(s *faultyStore) {
		s.set(failWith(syscall.EIO))
		_ = s.append(2)
		s.set(letThrough)
		file := s.DB().(*kv.Bolt)
		file.Refuse(store.ErrReadOnly)
		s.after(20*time.Second, "read-only")
		file.Refuse(nil)
		s.after(5*time.Second, "ready")
	})
}

// failOnce has one commit fail, and spares the probes.
func (s *faultyStore) failOnce(failure error) {
	s.t.Helper()
	s.set(func(func() error) error {
		s.set(letThrough)
		return failure
	})
	if err := s.append(2); !errors.Is(err, failure) {
		s.t.Errorf("AppendClaim() = %v, want it tried, and refused with %v", err, failure)
	}
}

func (s *faultyStore) wantRecurring(when string, want error) {
	s.t.Helper()
	if got := s.RecurringFailure(); !errors.Is(got, want) {
		s.t.Errorf("%s, RecurringFailure() = %v, want %v", when, got, want)
	}
}

// A trigger in the database, for example, can refuse claims and let the probe through.
func TestCommitsThatFailAlthoughProbesSucceedAreOnlyReported(t *testing.T) {
	for _, failure := range []error{syscall.EIO, ofServer("refused by a trigger")} {
		t.Run(failure.Error(), func(t *testing.T) {
			withFaultyStore(t, func(s *faultyStore) {
				keepFailing := func() {
					for i, want := range []error{nil, nil, nil, failure, failure} {
						s.failOnce(failure)
						s.after(10*time.Second, "ready")
						s.wantRecurring(fmt.Sprint("after failure ", i+1), want)
					}
				}
				keepFailing()
				s.after(109*time.Second, "ready")
				s.wantRecurring("just under two minutes after the last failure", failure)
				s.after(time.Second, "ready")
				s.wantRecurring("after two minutes without a failure", nil)

				keepFailing() // the count begins again
				if err := s.append(2); err != nil {
					s.t.Errorf("after the fault, AppendClaim() = %v, want nil", err)
				}
				s.wantRecurring("after a record was stored", nil)
			})
		})
	}
}

func TestSeparateOutagesAreNoRecurringFailure(t *testing.T) {
	for _, outage := range []time.Duration{100 * time.Millisecond, 5500 * time.Millisecond} {
		withFaultyStore(t, func(s *faultyStore) {
			for i := range 10 {
				s.set(failWith(ofServer("connection refused")))
				_ = s.append(2)
				s.after(outage, "ready")
				s.set(letThrough)
				s.after(20*time.Second, "ready")
				s.wantRecurring(fmt.Sprintf("after %d outages of %v", i+1, outage), nil)
			}
		})
	}
}
