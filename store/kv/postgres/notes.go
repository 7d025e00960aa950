package postgres

// A note is a small value beside the DBs, in the same bucket as the leader's mark. No copy of the DBs has it.

// Note returns the value of a note, or nil if there is none.
func (s *Server) Note(name string) (value []byte, err error) {
	err = s.row(s.glances, []any{&value}, "SELECT (SELECT v FROM keys WHERE b = 0 AND k = $1)", []byte(name))
	return value, err
}

// SetNote sets the value of a note, which may be empty. A nil value removes the note.
func (s *Server) SetNote(name string, value []byte) error {
	if value == nil {
		return s.row(s.writes, nil, "DELETE FROM keys WHERE b = 0 AND k = $1", []byte(name))
	}
	return s.row(s.writes, nil, "INSERT INTO keys VALUES (0, $1, $2) ON CONFLICT (b, k) DO UPDATE SET v = excluded.v",
		[]byte(name), value)
}
