package node

import (
	"os"
	"path/filepath"
	"strings"

	"mirnode/internal/base/lazyregexp"
)

// lackingRecords matches the findings of a scrub that mean that the data lacks something. A running
// node reports its findings only in words.
var lackingRecords = lazyregexp.New(`^(?:\d+ (?:record|private claim)s?|a part of \w+\.db) (?:is|are) damaged`)

// damagedMark precedes the time in the name of a backup that lacks a record.
const damagedMark = "-damaged"

// incompleteMark does the same for a backup that has all records, but lacks settings or secrets.
const incompleteMark = "-incomplete"

// rebuiltMark is in the name of a backup of a node that has started with empty data, and has asked its peers.
const rebuiltMark = "-rebuilt"

// markBackup renames a backup of the given series, so that nobody takes it for a whole one, and
// returns its new path.
func markBackup(path, series, mark string) (string, error) {
	dir, name := filepath.Split(path)
	marked := dir + series + mark + strings.TrimPrefix(name, series)
	return marked, os.Rename(path, marked)
}
