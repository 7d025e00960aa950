package node_test

import (
	"path/filepath"
	"testing"

	"mirnode/internal/testkit/pgtest"
)

// onEmptyDisk starts a new leader, and checks whether it assumes a restore.
func (s *shared) onEmptyDisk(when string, wantRestore bool) running {
	s.t.Helper()
	s.config.DataDir = filepath.Join(s.t.TempDir(), "node")
	n := s.run(s.t)
	if got := n.status(s.t).Machine.Restore; (got != nil) != wantRestore {
		s.t.Errorf("%s, the restore to review is %+v, want one: %t", when, got, wantRestore)
	}
	return n
}

func TestOnlyARestoredDatabaseCountsAsARestore(t *testing.T) {
	t.Parallel()
	for name, backUp := range map[string]func(*pgtest.Pair) (restore func()){
		"snapshot":      (*pgtest.Pair).Snapshot,
		"point in time": (*pgtest.Pair).PointInTime,
		"dump": func(pg *pgtest.Pair) func() {
			load := pg.Dump("mirnode")
			return func() {
				pg.Exec("DROP SCHEMA mirnode CASCADE")
				load()
			}
		},
		"rows alone": func(pg *pgtest.Pair) func() {
			pg.Exec("CREATE TABLE earlier AS TABLE mirnode.keys")
			return func() { pg.Exec("DELETE FROM mirnode.keys; INSERT INTO mirnode.keys TABLE earlier") }
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := sharedOn(t, pgtest.StartSingle(t))
			_ = s.onEmptyDisk("at the first start", false).stop()
			restore := backUp(s.pg)
			_ = s.onEmptyDisk("after a backup", false).stop()
			restore()
			n := s.onEmptyDisk("after the restore", true)
			s.mir("admin", "acknowledge-restore", "--operator", n.Operator())
			_ = n.stop()
			s.onEmptyDisk("after the review", false)
		})
	}
}

func TestALeaderRenewsTheMarkAfterARestartOfTheDatabase(t *testing.T) {
	t.Parallel()
	s := sharedOn(t, pgtest.StartSingle(t))
	n := s.onEmptyDisk("at the first start", false)
	const mark = "(SELECT md5(v) FROM mirnode.keys WHERE b = 0 AND k = 'mark')"
	before := s.pg.Exec("SELECT " + mark)
	s.pg.Restart()
	s.pg.Await(mark + " <> '" + before + "'")
	_ = n.stop()
	s.pg.Await("until < now() FROM mirnode.lease")
	_ = s.onEmptyDisk("after a restart that a leader saw", false).stop()
	s.pg.Restart()
	s.onEmptyDisk("after a restart that nobody saw", true)
}
