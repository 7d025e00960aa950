package postgres

import (
	"errors"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
)

// The leader's mark is a row among the data that says where it was written, and by which transaction.
// Every kind of restore copies the row, and changes something that the row describes:
//
//	a disk's snapshot, or a point in time   the server's start time
//	a copy of the database in one server    the database's OID
//	a dump                                  the row's transaction ID
const (
	markRow   = `b = 0 AND k = 'mark'`
	markPlace = `concat_ws(' ', extract(epoch FROM pg_postmaster_start_time()),
		(SELECT oid FROM pg_database WHERE datname = current_database()), 'keys'::regclass::oid)`
	// markDue is the value that the row has if nothing has changed since it was written.
	markDue = `convert_to(concat_ws(' ', ` + markPlace + `, (SELECT xmin FROM keys WHERE ` + markRow + `)), 'UTF8')`

	readMark  = `SELECT ` + markDue + `, (SELECT v FROM keys WHERE ` + markRow + `)`
	writeMark = `INSERT INTO keys
		SELECT 0, 'mark', convert_to(concat_ws(' ', ` + markPlace + `, pg_current_xact_id()::xid), 'UTF8')
		FROM lease WHERE epoch = $1 AND ` + markDue + ` = $2
		ON CONFLICT (b, k) DO UPDATE SET v = excluded.v`
)

// CheckMark reports whether the database shows that it has not been restored since a leader last marked
// it. The answer is false in any doubt, such as after an error, a restart or a failover.
//
// The leader of the epoch calls renew once it has dealt with a possible restore. That does nothing if
// the epoch has ended, or if the database was replaced after the check.
func (s *Server) CheckMark(epoch int64) (unchanged bool, renew func()) {
	if s.unmarkable.Load() {
		return false, func() {}
	}
	var due, found []byte
	err := s.row(s.glances, []any{&due, &found}, readMark)
	s.noteUnmarkable(err)
	if err != nil || string(found) == string(due) {
		return err == nil, func() {}
	}
	return false, func() { s.noteUnmarkable(s.row(s.writes, nil, writeMark, epoch, due)) }
}

// noteUnmarkable ends the attempts at a database that lacks or hides what a mark needs. After any other
// error, the next check tries again.
func (s *Server) noteUnmarkable(err error) {
	const undefinedTable = "42P01" // as in the middle of a restore
	refusal, ok := errors.AsType[*pgconn.PgError](err)
	if !ok || refusal.Code == undefinedTable {
		return
	}
	if strings.HasPrefix(refusal.Code, "0A") || strings.HasPrefix(refusal.Code, "42") { // unsupported, or forbidden
		s.unmarkable.Store(true)
	}
}
