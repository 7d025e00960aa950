package restore_test

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"mirnode/internal/serving/moderation/restore"
	"mirnode/store"
)

// machine has a real store, and a journal with its file.
type machine struct {
	*restore.Journal
	t       *testing.T
	data    string
	store   *store.Store
	options restore.Options
	now     time.Time
}

func newMachine(t *testing.T) *machine {
	t.Parallel()
	dir := t.TempDir()
	m := &machine{t: t, data: filepath.Join(dir, "data"), now: time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC)}
	m.options = restore.Options{Path: filepath.Join(dir, "kept", "file"), Now: func() time.Time { return m.now }}
	m.options.Folder = restore.Folder(m.data)
	m.start()
	t.Cleanup(m.stop)
	return m
}

func (m *machine) must(errs ...error) {
	m.t.Helper()
	if err := errors.Join(errs...); err != nil {
		m.t.Fatal(err)
	}
}

func (m *machine) start() {
	m.t.Helper()
	var err error
	m.options.Untouched = m.options.Folder.Untouched()
	m.store, err = store.Open(filepath.Join(m.data, "store"), store.Options{})
	m.must(err)
	m.options.Store, m.now = m.store, m.now.Add(time.Minute)
	m.Journal, err = restore.Open(m.t.Context(), m.options)
	m.must(err)
}

func (m *machine) stop() {
	m.Stop(context.Background())
	m.must(m.store.Close(), m.options.Folder.Seal())
}

// backUp copies the data. The returned function puts the copy back while the machine is stopped.
func (m *machine) backUp() (putBack func()) {
	copied := m.t.TempDir()
	m.stop()
	m.must(os.CopyFS(copied, os.DirFS(m.data)))
	m.start()
	return func() { m.must(os.RemoveAll(m.data), os.CopyFS(m.data, os.DirFS(copied))) }
}

func (m *machine) edit(change func([]byte) []byte) {
	text, err := os.ReadFile(m.options.Path)
	m.must(err, os.WriteFile(m.options.Path, change(text), 0o600))
}

func (m *machine) end(keys ...restore.Key) {
	m.t.Helper()
	states := restore.States{}
	for _, key := range keys {
		states[key] = restore.Ended
	}
	m.must(m.Record(m.t.Context(), states))
}

func verdict(j *restore.Journal) string {
	switch review := j.Review(); {
	case review == nil:
		return "no restore"
	case review.Incomplete:
		return "incomplete"
	}
	return "complete"
}

var early, late = restore.APIKey.Key("early"), restore.Kind("of a later version").Key("late")

func TestWhatAStartConcludes(t *testing.T) {
	lose := func(m *machine) { m.must(os.Remove(m.options.Path)) }
	for _, c := range []struct {
		name            string
		restored, told  bool
		file            func(m *machine, atBackup []byte)
		want            string
		forgetsTheLater bool
	}{
		{name: "a restart", want: "no restore"},
		{name: "a torn last line", want: "no restore",
			file: func(m *machine, _ []byte) { m.edit(func(b []byte) []byte { return b[:len(b)-9] }) }},
		{name: "an older copy", restored: true, want: "complete"},
		{name: "a lost file", file: func(m *machine, _ []byte) { lose(m) }, want: "incomplete"},
		{name: "an older copy and a lost file", restored: true, want: "incomplete", forgetsTheLater: true,
			file: func(m *machine, _ []byte) { lose(m) }},
		{name: "an older copy and a damaged line", restored: true, want: "incomplete", forgetsTheLater: true,
			file: func(m *machine, _ []byte) {
				m.edit(func(b []byte) []byte { return bytes.Replace(b, []byte("later"), []byte("lator"), 1) })
			}},
		{name: "mir restore and an even older file", restored: true, told: true, want: "incomplete", forgetsTheLater: true,
			file: func(m *machine, old []byte) { m.edit(func([]byte) []byte { return old }) }},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := newMachine(t)
			old, err := os.ReadFile(m.options.Path)
			m.must(err)
			m.end(early)
			copied := m.now
			putBack := m.backUp()
			m.now = m.now.Add(-time.Hour) // the order of entries does not depend on the clock
			m.end(late)
			m.stop()
			if c.restored {
				putBack()
			}
			if c.file != nil {
				c.file(m, old)
			}
			m.options.Restored = c.told
			m.start()
			if got := verdict(m.Journal); got != c.want || !m.Ended(early) || m.Ended(late) == c.forgetsTheLater {
				t.Fatalf("%s; the early key has ended: %v; the late one: %v", got, m.Ended(early), m.Ended(late))
			}
			if c.restored && !m.Review().Since.Equal(copied) {
				t.Errorf("the copy is from %s, not %s", copied, m.Review().Since)
			}
			id := m.LastRestore()
			m.options.Restored = false
			m.backUp()
			if verdict(m.Journal) != c.want || m.LastRestore() != id {
				t.Errorf("after a restart: %s, and the restore %q after %q", verdict(m.Journal), m.LastRestore(), id)
			}
			open, err := m.Acknowledge(t.Context())
			m.must(err)
			if m.backUp(); open != (c.want != "no restore") || m.Review() != nil {
				t.Errorf("it was open: %v; after the acknowledgement: %+v", open, m.Review())
			}
		})
	}
}

func TestACopyIsNoticedWithoutAnyRevocation(t *testing.T) {
	m := newMachine(t)
	putBack := m.backUp()
	m.stop()
	putBack()
	if m.start(); verdict(m.Journal) != "complete" {
		t.Error(verdict(m.Journal))
	}
}

func TestWhenAFileCannotShowThatItIsComplete(t *testing.T) {
	for name, end := range map[string]func(*machine){
		"a crash": func(m *machine) { m.must(m.store.Close()) },
		"a database": func(m *machine) {
			m.stop()
			m.options.Folder = ""
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMachine(t)
			putBack := m.backUp()
			started := m.now
			m.end(late)
			end(m)
			putBack()
			if m.start(); verdict(m.Journal) != "incomplete" || !m.Review().Until.Equal(started) || !m.Ended(late) {
				t.Errorf("%+v; ended: %v", m.Review(), m.Ended(late))
			}
		})
	}
}

// loseVolume deletes the data and the file of a stopped machine.
func (m *machine) loseVolume() { m.must(os.RemoveAll(m.data), os.Remove(m.options.Path)) }

// restoreAsCommand puts a backup back as `mir restore` does, and starts the machine.
func (m *machine) restoreAsCommand(putBack func()) {
	untouched := m.options.Folder.Untouched()
	replaced := filepath.Join(m.t.TempDir(), "replaced")
	m.must(os.Rename(m.data, replaced))
	putBack()
	m.must(m.options.Folder.Salvage(restore.Folder(replaced), untouched))
	m.options.Restored = true
	kept := filepath.Join(m.data, restore.ReplacedFile)
	m.options.Replaced, _ = os.ReadFile(kept)
	m.start()
	m.options.Replaced = nil
	m.must(os.RemoveAll(kept))
}

func TestAJournalKnowsNothingOfTheTimeBeforeItBegan(t *testing.T) {
	for name, want := range map[string]string{
		"the same volume": "complete", "mir restore": "incomplete", "a plain copy": "incomplete",
		"a crash on the new volume": "incomplete",
	} {
		t.Run(name, func(t *testing.T) {
			m := newMachine(t)
			putBack := m.backUp()
			m.end(late)
			m.stop()
			if name != "the same volume" {
				m.loseVolume()
			}
			m.start()
			if name == "a crash on the new volume" {
				m.must(m.store.Close())
			} else {
				m.stop()
			}
			if name == "a plain copy" {
				putBack()
				m.start()
			} else {
				m.restoreAsCommand(putBack)
			}
			if got := verdict(m.Journal); got != want || m.Review().Until.IsZero() != (want == "incomplete") {
				t.Errorf("the restore is %s, with the review %+v, want %s, and a time only if it is complete",
					got, m.Review(), want)
			}
		})
	}
}

func TestTheJournalOfASpareMachineCoversNothing(t *testing.T) {
	m := newMachine(t)
	m.stop()
	spare := t.TempDir()
	m.must(os.Rename(m.data, filepath.Join(spare, "data")), os.Rename(m.options.Path, filepath.Join(spare, "file")))
	m.start()
	putBack := m.backUp()
	m.end(late)
	m.stop()
	m.loseVolume()
	m.must(os.Rename(filepath.Join(spare, "data"), m.data), os.Rename(filepath.Join(spare, "file"), m.options.Path))
	m.start()
	m.stop()
	if m.restoreAsCommand(putBack); verdict(m.Journal) != "incomplete" || !m.Review().Until.IsZero() {
		t.Errorf("the review is %+v, want an incomplete one without a time", m.Review())
	}
}

func TestAFollowerThatIsPromotedAtOnceSeesNoRestore(t *testing.T) {
	m := newMachine(t)
	led := false
	o := restore.Options{
		Store: m.store, Path: filepath.Join(t.TempDir(), "follower"), Follower: true, Led: func() bool { return led },
	}
	follower, err := restore.Open(t.Context(), o)
	if m.must(err); follower.Ready(t.Context()) == nil {
		t.Error("it is ready without its file")
	}
	led = true
	follower.Stop(t.Context())
	o.Follower = false
	leader, err := restore.Open(t.Context(), o)
	if m.must(err); leader.Review() != nil {
		t.Errorf("Review() = %+v, want none", leader.Review())
	}
}

func TestAFileThatCannotBeWritten(t *testing.T) {
	m := newMachine(t)
	folder := filepath.Dir(m.options.Path)
	m.must(os.RemoveAll(folder), os.WriteFile(folder, nil, 0o600))
	m.end(early)
	if m.backUp(); m.Fault() == nil || !m.Ended(early) || m.Review() != nil {
		t.Fatalf("fault %v, ended %v, review %+v", m.Fault(), m.Ended(early), m.Review())
	}
	m.now = m.now.Add(time.Minute)
	m.must(os.Remove(folder), m.Refresh(t.Context()), m.Fault())
	m.stop()
	m.must(os.RemoveAll(m.data))
	if m.start(); !m.Ended(early) {
		t.Error("the file did not catch up")
	}
}

func TestAFloodPushesOutOnlyItsOwnKind(t *testing.T) {
	m := newMachine(t)
	m.options.Limit = 100
	putBack := m.backUp()
	m.end(early)
	var last restore.Key
	for batch := range 80 {
		var keys []restore.Key
		for i := range 20 {
			last = restore.Session.Key(strconv.Itoa(batch), strconv.Itoa(i))
			keys = append(keys, last)
		}
		m.end(keys...)
	}
	m.backUp()
	stored, err := m.store.State("revocations")
	text, unread := os.ReadFile(m.options.Path)
	m.must(err, unread)
	if lines := bytes.Count(text, []byte("\n")); len(stored) > 100 || lines > 1_250 || m.Review() != nil {
		t.Errorf("%d entries, %d lines, review %+v", len(stored), lines, m.Review())
	}
	m.stop()
	putBack()
	if m.start(); !m.Ended(early) || !m.Ended(last) || verdict(m.Journal) != "incomplete" {
		t.Errorf("the two ends and the verdict are %v, %v, %s, want true, true and incomplete",
			m.Ended(early), m.Ended(last), verdict(m.Journal))
	}
}

func TestAFollowerReturnsWhatTheStoreLost(t *testing.T) {
	m := newMachine(t)
	putBack, file := m.backUp(), filepath.Join(t.TempDir(), "follower")
	follow := func() *restore.Journal {
		j, err := restore.Open(t.Context(), restore.Options{Store: m.store, Path: file, Follower: true})
		m.must(err)
		return j
	}
	follower := follow()
	m.end(late)
	if m.must(follower.Refresh(t.Context()), m.Refresh(t.Context())); m.Review() != nil {
		t.Fatal("a new follower is taken for a restore")
	}
	m.stop()
	putBack()
	m.must(os.Remove(m.options.Path))
	m.start()
	before := m.LastRestore()
	follow()
	if m.must(m.Refresh(t.Context())); !m.Ended(late) || m.LastRestore() == before {
		t.Errorf("ended: %v; the leader sees a new restore: %v", m.Ended(late), m.LastRestore() != before)
	}
}
