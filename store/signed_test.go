package store_test

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// remembering are options with a local log whose signatures are kept beside the folder too.
func remembering(dir string) store.Options {
	options := withLog(store.Options{})
	options.Log.SignedFile = dir + ".signed"
	return options
}

// takeClaims makes a store with so many claims, and closes it.
func takeClaims(t *testing.T, dir string, options store.Options, from, to int) {
	t.Helper()
	s, err := openEngine(dir, options)
	if err != nil {
		t.Fatal(err)
	}
	for i := from; i < to; i++ {
		mustAppend(t, s, made{id: uint64(i)}.claim(t))
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
}

// stopped fails the test unless the store refuses a claim, with the reason and what to do.
func stopped(t *testing.T, s *store.Store, kind error, why string) {
	t.Helper()
	_, err := s.AppendClaim(t.Context(), made{id: 9_999_999}.claim(t), store.Provenance{})
	seen, ok := errors.AsType[*store.StoppedError](err)
	if !ok || !errors.Is(err, kind) || !strings.Contains(seen.Why, why) || !regexp.MustCompile(`--origin-epoch \d+ \(origin\.epoch: \d+`).MatchString(seen.Do) {
		t.Errorf("a claim was answered %v, want a %v that says %q and what to do", err, kind, why)
	}
}

func TestAnOlderCopyIsNoticed(t *testing.T) {
	testtier.Long(t)
	other := home
	other.Domain = "other.example"
	strange, err := translog.NewSigner(home.String(), nodeKey(other.Domain))
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		name    string
		restore func(t *testing.T, dir, old string)
		options func(o *store.Options)
		kind    error
		why     string // "": nothing is wrong
	}{
		{name: "nothing happened", restore: func(*testing.T, string, string) {}},
		{name: "an older copy", restore: func(t *testing.T, dir, old string) { copyOf(t, old, dir) }, kind: store.ErrNotConfirmed, why: "signed 9 entries"},
		{name: "the folder is lost", restore: func(t *testing.T, dir, _ string) {
			if err := os.RemoveAll(dir); err != nil {
				t.Fatal(err)
			}
		}, kind: store.ErrNotConfirmed, why: "holds 0 of them"},
		{name: "another history", restore: func(t *testing.T, dir, old string) {
			copyOf(t, old, dir)
			takeClaims(t, dir, withLog(store.Options{}), 100, 120) // where the file was not at hand
		}, kind: store.ErrFrozen, why: "two histories"},
		{name: "another key", restore: func(*testing.T, string, string) {}, options: func(o *store.Options) { o.Log.Signer = strange }, kind: store.ErrNotConfirmed, why: "another key"},
		{name: "the file is lost", restore: func(t *testing.T, dir, _ string) {
			if err := os.Remove(dir + ".signed"); err != nil {
				t.Fatal(err)
			}
		}},
		{name: "the next epoch", restore: func(t *testing.T, dir, old string) { copyOf(t, old, dir) }, options: func(o *store.Options) {
			next := originOf(home.Domain, 2)
			o.Log.Origin, o.Log.Signer = next, mustSigner(next)
		}},
	} {
		t.Run(test.name, func(t *testing.T) {
			dir, old := filepath.Join(t.TempDir(), "store"), filepath.Join(t.TempDir(), "old")
			takeClaims(t, dir, remembering(dir), 0, 4)
			copyOf(t, dir, old)
			takeClaims(t, dir, remembering(dir), 4, 9)
			test.restore(t, dir, old)
			options := remembering(dir)
			if test.options != nil {
				test.options(&options)
			}
			for range 2 { // a further start changes nothing
				s, err := openEngine(dir, options)
				if err != nil {
					t.Fatal(err)
				}
				if test.why != "" {
					stopped(t, s, test.kind, test.why)
				} else {
					mustAppend(t, s, made{id: 9_999_999}.claim(t))
				}
				if err := s.Close(); err != nil {
					t.Fatal(err)
				}
			}
		})
	}
}

// TestTheHarmlessCauseOfAnotherKeyComesFirst covers the two states that look like a lost key, but are not.
func TestTheHarmlessCauseOfAnotherKeyComesFirst(t *testing.T) {
	strange, err := translog.NewSigner(home.String(), nodeKey("other.example"))
	if err != nil {
		t.Fatal(err)
	}
	findTheData := "Mount the disk or correct data_dir"
	if os.Getenv(databaseEnv) != "" {
		findTheData = "Correct store.url"
	}
	for _, test := range []struct {
		name   string
		claims int // in the data, which has another key than the signed file
		want   string
	}{
		{"a disk that is not mounted", 0, findTheData},
		{"a restore after a trial start", 4, "If that file is left from a trial start"},
	} {
		first, dir := filepath.Join(t.TempDir(), "first"), filepath.Join(t.TempDir(), "store")
		takeClaims(t, first, remembering(first), 0, 2)
		options := remembering(dir)
		options.Log.Signer = strange
		takeClaims(t, dir, options, 10, 10+test.claims)
		options.Log.SignedFile, options.Log.Confirm = first+".signed", true
		s := open(t, dir, options)
		s.StartWriting()
		_, err := s.AppendClaim(t.Context(), made{id: 99}.claim(t), store.Provenance{})
		refusal, ok := errors.AsType[*store.StoppedError](err)
		if !ok || !strings.HasPrefix(refusal.Do, test.want) || strings.Contains(refusal.Error(), first) {
			t.Errorf("after %s, a claim was answered %v, want advice that begins with %q and has no path",
				test.name, err, test.want)
		}
	}
}

// TestLaterLogIsNamed starts a restored copy with its first log, although the second was begun. The
// log output and the refusals must name the second, and not a third.
func TestLaterLogIsNamed(t *testing.T) {
	dir, old := filepath.Join(t.TempDir(), "store"), filepath.Join(t.TempDir(), "old")
	takeClaims(t, dir, remembering(dir), 0, 4)
	copyOf(t, dir, old)
	takeClaims(t, dir, remembering(dir), 4, 9)
	copyOf(t, old, dir)
	options := remembering(dir)
	next := originOf(home.Domain, 2)
	options.Log.Origin, options.Log.Signer = next, mustSigner(next)
	takeClaims(t, dir, options, 9, 10)

	var log bytes.Buffer
	options = remembering(dir)
	options.Logger = slog.New(slog.NewTextHandler(&log, nil))
	s := open(t, dir, options)
	for name, text := range map[string]string{
		"log output": log.String(), "Ready": fmt.Sprint(s.Ready()), "Unheld": fmt.Sprint(s.Unheld()),
	} {
		if !strings.Contains(text, "--origin-epoch 2") || strings.Contains(text, "--origin-epoch 3") {
			t.Errorf("%s: the advice is %s, want the epoch 2 and no later one", name, text)
		}
	}
}

// Checkpoints of the local log that others return count like those in the file, and are kept.
func TestCheckpointFromElsewhereIsNoticed(t *testing.T) {
	dir, old := filepath.Join(t.TempDir(), "store"), filepath.Join(t.TempDir(), "old")
	takeClaims(t, dir, withLog(store.Options{}), 0, 4)
	copyOf(t, dir, old)
	whole := open(t, dir, withLog(store.Options{}))
	for i := range 5 {
		mustAppend(t, whole, made{id: uint64(4 + i)}.claim(t))
	}
	shown, _ := whole.Own()
	restored := open(t, old, withLog(store.Options{}))
	before, _ := restored.Own()
	if err := restored.RequireCheckpoint(t.Context(), before.Checkpoint, "a peer"); err != nil || restored.Ready() != nil {
		t.Fatalf("of what it holds: %v, %v", err, restored.Ready())
	}
	if err := restored.RequireCheckpoint(t.Context(), shown.Checkpoint, "a peer"); err != nil {
		t.Fatal(err)
	}
	stopped(t, restored, store.ErrNotConfirmed, "as a peer shows")
	if err := restored.Close(); err != nil {
		t.Fatal(err)
	}
	restored = open(t, old, withLog(store.Options{}))
	stopped(t, restored, store.ErrNotConfirmed, "signed 9 entries")

	entries, err := whole.Entries(t.Context(), home.String(), 4, 9)
	if err != nil {
		t.Fatal(err)
	}
	if err := restored.RelearnEntries(t.Context(), 4, entries, shown.Root, &shown.Checkpoint); err != nil {
		t.Fatal(err)
	}
	if err := restored.Relearned(t.Context()); err != nil || restored.Ready() != nil {
		t.Errorf("after the rest was learnt back: %v, %v", err, restored.Ready())
	}
	if a := mustAppend(t, restored, made{id: 77}.claim(t))[0]; a.Index != 9 {
		t.Errorf("the next entry is at %d", a.Index)
	}
	other := originOf("other.example", 1)
	if err := restored.RequireCheckpoint(t.Context(), translog.Checkpoint{Origin: other.String(), Size: 50}, "a peer"); !errors.Is(err, store.ErrInvalid) {
		t.Errorf("of another log: %v", err)
	}
}

// Whether the file is torn, foreign, read-only or missing, the store works on.
func TestDamagedSignedFile(t *testing.T) {
	for name, spoil := range map[string]func(file []byte) []byte{
		"empty":                func([]byte) []byte { return nil },
		"zeros":                func(file []byte) []byte { return make([]byte, len(file)) },
		"cut off":              func(file []byte) []byte { return file[:100] },
		"the newer slot torn":  func(file []byte) []byte { copy(file[newest(file)+200:], "torn"); return file },
		"something else":       func([]byte) []byte { return []byte("peers: {domains: [node2.example]}\n") },
		"a longer other thing": func([]byte) []byte { return []byte(strings.Repeat("x: y\n", 1_000)) },
	} {
		t.Run(name, func(t *testing.T) {
			dir := filepath.Join(t.TempDir(), "store")
			takeClaims(t, dir, remembering(dir), 0, 4)
			path := dir + ".signed"
			file, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			spoilt := spoil(file)
			foreign := len(spoilt) > 0 && strings.Contains(string(spoilt[:8]), ":")
			if err := os.WriteFile(path, spoilt, 0o600); err != nil {
				t.Fatal(err)
			}
			takeClaims(t, dir, remembering(dir), 4, 6)
			after, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			if kept := strings.Contains(string(after), home.String()+`\n6\n`); kept == foreign || foreign && string(after) != string(spoilt) {
				t.Errorf("the file holds %q", after)
			}
		})
	}
}

// newest is where the slot with the larger size begins: of 4 entries.
func newest(file []byte) int {
	return strings.Index(string(file), `{"size":4,`) / 1024 * 1024
}

func TestTheSignedFileHasRoomForTheLongestName(t *testing.T) {
	label := strings.Repeat("a", 60) + "."
	long := protocol.Origin{Domain: strings.Repeat(label, 4)[:230] + ".example", Network: protocol.Staging, Epoch: protocol.MaxEpoch}
	dir := filepath.Join(t.TempDir(), "store")
	signer, err := translog.NewSigner(long.String(), nodeKey("x"))
	if err != nil {
		t.Fatal(err)
	}
	options := store.Options{Log: &store.LogOptions{Origin: long, Signer: signer, SignedFile: dir + ".signed"}}
	takeClaims(t, dir, options, 0, 2)
	if err := os.RemoveAll(dir); err != nil {
		t.Fatal(err)
	}
	stopped(t, open(t, dir, options), store.ErrNotConfirmed, "signed 2 entries")
}

// A log whose last entry lies in the future takes no entries that peers would refuse.
func TestALogThatEndsInTheFutureWaits(t *testing.T) {
	now := noon.Add(time.Hour)
	options := withLog(store.Options{Now: func() time.Time { return now }})
	options.Log.MaxAhead = 5 * time.Minute
	dir := t.TempDir()
	s := open(t, dir, options)
	mustAppend(t, s, made{id: 1}.claim(t))
	now = noon
	for range 2 {
		stopped(t, s, store.ErrNotConfirmed, "ahead of this node's clock")
		seen, _ := errors.AsType[*store.StoppedError](s.Ready())
		if seen == nil || seen.After != 55*time.Minute {
			t.Errorf("when to try again: %+v", seen)
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		s = open(t, dir, options)
	}
	now = noon.Add(55 * time.Minute)
	if a := mustAppend(t, s, made{id: 2}.claim(t))[0]; !a.Record.IngestedAt.Equal(noon.Add(time.Hour)) {
		t.Errorf("time stepped back to %s", a.Record.IngestedAt)
	}
}

// If the setting for the next log is forgotten after that has begun, the store writes no more to
// the earlier one.
func TestEarlierLogTakesNoEntries(t *testing.T) {
	dir := t.TempDir()
	takeClaims(t, dir, withLog(store.Options{}), 0, 3)
	takeClaims(t, dir, withEpoch(store.Options{}, 2), 3, 4)
	s := open(t, dir, withLog(store.Options{}))
	stopped(t, s, store.ErrNotConfirmed, "started its log 2")
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	takeClaims(t, dir, withEpoch(store.Options{}, 2), 4, 5)
}

// Also an index that holds no keys yet knows how far its log went.
func TestAnOlderLogOfFewRecordsIsRefused(t *testing.T) {
	dir := t.TempDir()
	takeClaims(t, dir, store.Options{}, 0, 3)
	log := filepath.Join(dir, "log.db")
	older := readFile(t, log)
	takeClaims(t, dir, store.Options{}, 3, 5)
	writeFile(t, log, older)
	refused(t, dir, "2 or more records are missing")
}
