package postgres

import "errors"

// retired stands in place of the epoch in the row of a DB that takes no more writes.
const retired = -1

var (
	// ErrRetired is the error of each write after Retire.
	ErrRetired = errors.New("this data has been moved elsewhere, and can no longer be written")
	// ErrWritten means that a DB was written since Commits.
	ErrWritten = errors.New("the database was written to in the meantime")
)

// Commits returns a value that changes with each commit of a DB other than "copy".
func (s *Server) Commits() (commits []byte, err error) {
	err = s.row(s.writes, []any{&commits},
		"SELECT string_agg(commits, '' ORDER BY name) FROM locks WHERE name <> 'copy'")
	return commits, err
}

// Retire refuses all further writes to the DBs other than "copy", also of a process that is frozen or cut off now,
// and ends the lease's epoch. It waits for the writes under way. If there was any since Commits returned this value, it
// does nothing and returns ErrWritten.
func (s *Server) Retire(commits []byte) error {
	var unchanged bool
	err := s.row(s.writes, []any{&unchanged}, `WITH held AS (
			SELECT name, commits FROM locks WHERE name <> 'copy' FOR UPDATE
		), unchanged AS (SELECT string_agg(commits, '' ORDER BY name) = $1 AS yes FROM held
		), fenced AS (UPDATE locks SET epoch = $2 FROM unchanged WHERE yes AND name <> 'copy'
		), deposed AS (UPDATE lease SET epoch = epoch + 1 FROM unchanged WHERE yes)
		SELECT yes FROM unchanged`, append([]byte{}, commits...), retired)
	if err == nil && !unchanged {
		return ErrWritten
	}
	return err
}
