package federation_test

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"mirnode/client"
	"mirnode/protocol"
)

// soakFault is something that happens to a node. play may leave the node running or not. It returns
// what the node's log must match once the node takes claims again; nil: nothing in particular.
type soakFault struct {
	name string
	play func(s *soak, i int) (named *regexp.Regexp)
}

// soakFaultKinds are all faults of a node on bbolt.
var soakFaultKinds = []soakFault{
	{"killed under load", (*soak).killUnderLoad},
	{"an older copy of its data", (*soak).restoreFolder},
	{"an older log.db beside its index.db", (*soak).restoreLogAlone},
	{"its disk is lost", (*soak).loseDisk},
	{"its index is lost", (*soak).loseIndex},
	{"flipped bits in log.db while it is down",
		func(s *soak, i int) *regexp.Regexp { return s.flip(i, "log.db", true) }},
	{"flipped bits in log.db while it runs", func(s *soak, i int) *regexp.Regexp { return s.flip(i, "log.db", false) }},
	{"flipped bits in index.db while it is down",
		func(s *soak, i int) *regexp.Regexp { return s.flip(i, "index.db", true) }},
	{"flipped bits in index.db while it runs",
		func(s *soak, i int) *regexp.Regexp { return s.flip(i, "index.db", false) }},
	{"log.db without its first page", (*soak).zeroHeader},
	{"a clock that is ahead", func(s *soak, i int) *regexp.Regexp { return s.wrongClock(i, 1) }},
	{"a clock that is behind", func(s *soak, i int) *regexp.Regexp { return s.wrongClock(i, -1) }},
	{"a full disk", (*soak).fillDisk},
}

// storeFile is a file of the node's store.
func (s *soak) storeFile(i int, name string) string {
	return filepath.Join(s.Node(i).DataDir, "store", name)
}

// killUnderLoad kills the node while it takes claims.
func (s *soak) killUnderLoad(i int) *regexp.Regexp {
	return s.underLoad(i, func() { s.Must(s.Kill(i)) })
}

// underLoad lets something happen while the node takes claims.
func (s *soak) underLoad(i int, happen func()) *regexp.Regexp {
	claims, first := s.claims(200), make(chan struct{})
	type outcome struct {
		claim  *protocol.Claim
		answer *client.Submitted
	}
	taken := make(chan []outcome)
	go func() {
		var all []outcome
		for n, claim := range claims {
			answer, err := s.Client(i).SubmitClaim(s.t.Context(), claim.Raw())
			if n == 0 {
				close(first)
			}
			if err != nil {
				break
			}
			all = append(all, outcome{claim, answer})
		}
		taken <- all
	}()
	<-first
	wait := time.NewTimer(time.Duration(s.random.IntN(60)) * time.Millisecond)
	defer wait.Stop()
	<-wait.C
	happen()
	for _, o := range <-taken {
		s.remember(i, o.claim, o.answer)
	}
	return nil
}

// restoreFolder restores an older copy of the data folder as docs/reference/backups.md describes it.
func (s *soak) restoreFolder(i int) *regexp.Regexp {
	s.needBackup(i)
	s.Must(s.Kill(i))
	s.restore(i, "an older copy was restored")
	return nil // its peers may have all of it
}

// restore replaces the data folder by its last backup, or by nothing if there is none.
func (s *soak) restore(i int, why string) {
	s.t.Helper()
	data, b := s.Node(i).DataDir, s.backups[i]
	s.Must(os.RemoveAll(data))
	if b.dir != "" {
		s.Must(os.CopyFS(data, os.DirFS(b.dir)))
	}
	if s.database != nil {
		s.database.Exec("DROP SCHEMA " + schema(i) + " CASCADE")
	}
	if b.restore != nil {
		b.restore()
	}
	s.markGone(i, b.holds, why)
}

// markGone marks the promised claims that neither the i-th node, which has only these left, nor any
// other node still holds.
func (s *soak) markGone(i int, left map[*promise]bool, why string) {
	s.t.Helper()
	copies := []map[*promise]bool{left}
	for other := range s.epochs {
		if other != i {
			copies = append(copies, s.provenBy(other))
		}
	}
	gone := 0
	for _, p := range s.promises {
		found := false
		for _, holds := range copies {
			found = found || holds[p]
		}
		if !found && p.gone == "" {
			p.gone = why
			gone++
		}
	}
	s.happened("  %s: %d claims have no copy any more", why, gone)
	s.markStranded(i, func(p *promise) bool { return s.retiredKeys[p.origin] != nil && !left[p] })
}

// provenBy returns the promised claims that the i-th node holds under a checkpoint. It cannot pass on others, such
// as the last ones before entries of the future.
func (s *soak) provenBy(i int) map[*promise]bool {
	s.t.Helper()
	holds := s.heldBy(i)
	logs, err := s.logs(s.t.Context(), i)
	s.Must(err)
	for p, held := range holds {
		if !held || p.index < logs[p.origin].Size {
			continue
		}
		claim, err := s.Client(i).Claim(s.t.Context(), p.claim.ID())
		s.Must(err)
		holds[p] = false
		for _, at := range claim.Positions {
			holds[p] = holds[p] || at.Index < logs[at.Log].Size
		}
		if !holds[p] {
			s.t.Logf("%s has no checkpoint for entry %d of %s", s.Node(i).Name, p.index, p.origin)
		}
	}
	return holds
}

// needBackup makes sure that there is a backup that is older than the node's data.
func (s *soak) needBackup(i int) {
	if s.backups[i].dir == "" {
		s.backUp(i)
	}
	for _, claim := range s.claims(1 + s.random.IntN(10)) {
		s.submitTo(i, claim)
	}
	if s.random.IntN(2) == 0 && len(s.epochs) > 1 {
		s.awaitMirrors()
	}
}

func (s *soak) restoreLogAlone(i int) *regexp.Regexp {
	s.needBackup(i)
	s.Must(s.Kill(i))
	data, err := os.ReadFile(filepath.Join(s.backups[i].dir, "store", "log.db"))
	s.Must(err, os.WriteFile(s.storeFile(i, "log.db"), data, 0o600))
	s.markGone(i, s.backups[i].holds, "an older log.db was restored")
	return nil
}

func (s *soak) loseDisk(i int) *regexp.Regexp {
	if s.random.IntN(2) == 0 && len(s.epochs) > 1 {
		s.awaitMirrors()
	}
	s.Must(s.Kill(i))
	s.backups[i] = backup{}
	s.restore(i, "the disk was lost")
	return nil
}

// loseIndex removes the index, which the node can rebuild.
func (s *soak) loseIndex(i int) *regexp.Regexp {
	s.Must(s.Kill(i))
	if err := os.Remove(s.storeFile(i, "index.db")); err != nil && !errors.Is(err, fs.ErrNotExist) {
		s.Must(err)
	}
	return regexp.MustCompile(`index`)
}

// flip changes some bits of a file, in the part that is in use, while the node runs or is down.
// Whether any of them matters is chance.
func (s *soak) flip(i int, name string, down bool) *regexp.Regexp {
	s.t.Helper()
	if down {
		s.Must(s.Kill(i))
	}
	f, err := os.OpenFile(s.storeFile(i, name), os.O_RDWR, 0)
	s.Must(err)
	defer f.Close()
	info, err := f.Stat()
	s.Must(err)
	for flips := 1 + s.random.IntN(3); flips > 0; {
		var b [1]byte
		at := s.random.Int64N(info.Size())
		_, err := f.ReadAt(b[:], at)
		s.Must(err)
		if b[0] == 0 && s.random.IntN(64) > 0 {
			continue // most of the file is zeros
		}
		b[0] ^= 1 << s.random.IntN(8)
		_, err = f.WriteAt(b[:], at)
		s.Must(err)
		flips--
	}
	if !down {
		s.flipped = append(s.flipped, i)
		s.submitSome(3)
	}
	return nil
}

// revealDamage restarts the i-th node if its bits were flipped while it ran, and helps it if it then refuses to
// start. Faults that start the node themselves call it first.
func (s *soak) revealDamage(i int) {
	s.t.Helper()
	if slices.Contains(s.flipped, i) {
		s.Must(s.Stop(i))
		s.operate(i)
	}
}

func (s *soak) zeroHeader(i int) *regexp.Regexp {
	s.Must(s.Kill(i))
	f, err := os.OpenFile(s.storeFile(i, "log.db"), os.O_RDWR, 0)
	s.Must(err)
	_, err = f.WriteAt(make([]byte, 4096), 0)
	s.Must(err, f.Close())
	return regexp.MustCompile(`log\.db`)
}

// wrongClockNamed matches an answer of /readyz which reports that the clock is, or may be, wrong.
var wrongClockNamed = regexp.MustCompile(`"name":"clock","ok":(false|true,"detail")`)

// clockNamed matches the same in the node's log.
var clockNamed = regexp.MustCompile(`clock`)

// wrongClock runs the node with a wrong clock for a while. direction is 1 for ahead, -1 for behind.
func (s *soak) wrongClock(i int, direction time.Duration) *regexp.Regexp {
	s.revealDamage(i)
	off, mark := direction*[]time.Duration{time.Hour, 365 * 24 * time.Hour}[s.random.IntN(2)], s.logSize(i)
	s.Must(s.Stop(i), s.SetFlags(i, append(s.flags(i), "--clock-offset="+off.String())...), s.Start(s.t.Context(), i))
	if len(s.epochs) > 1 {
		s.Await(s.Node(i).Name+" reports that its clock is wrong", func(ctx context.Context) error {
			answer, err := s.readiness(ctx, i)
			if err == nil && (!wrongClockNamed.Match(answer.Body) || !clockNamed.MatchString(s.logSince(i, mark))) {
				err = fmt.Errorf("/readyz answers %s, the log has %s", answer.Body, s.logSince(i, mark))
			}
			return err
		})
	}
	for _, claim := range s.claims(3) {
		s.submitTo(i, claim)
	}
	s.Must(s.Stop(i), s.SetFlags(i, s.flags(i)...))
	return clockNamed
}

// fillDisk lets the node's files grow no further, until it has refused a claim.
func (s *soak) fillDisk(i int) *regexp.Regexp {
	info, err := os.Stat(s.Node(i).LogFile)
	s.Must(err)
	pid := s.Node(i).PID
	var unlimited unix.Rlimit
	s.Must(unix.Prlimit(pid, unix.RLIMIT_FSIZE, nil, &unlimited))
	full := unlimited
	full.Cur = uint64(info.Size()) + 64<<10 // room for the node's log lines about it
	s.Must(unix.Prlimit(pid, unix.RLIMIT_FSIZE, &full, nil))
	for _, claim := range s.claims(2000) {
		if !s.submitTo(i, claim) {
			break
		}
	}
	s.Must(unix.Prlimit(pid, unix.RLIMIT_FSIZE, &unlimited, nil))
	return regexp.MustCompile(`read-only`)
}
