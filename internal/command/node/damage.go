package node

import (
	"os"
	"path/filepath"
	"strings"

	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/format/damage"
)

// lackingRecords matches the findings of a scrub that mean that the data lacks something. A running
// node reports its findings only in words.
var lackingRecords = lazyregexp.New(`^(?:\d+ (?:record|private claim)s?|a part of \w+\.db) (?:is|are) damaged`)

// damagedMark precedes the time in the name of a backup that lacks a record.
const damagedMark = "-damaged"

// incompleteMark does the same for a backup that has all records, but lacks settings or secrets.
const incompleteMark = "-incomplete"

// markBackup renames a backup of the given series, so that nobody takes it for a whole one, and
// returns its new path.
func markBackup(path, series, mark string) (string, error) {
	dir, name := filepath.Split(path)
	marked := dir + series + mark + strings.TrimPrefix(name, series)
	return marked, os.Rename(path, marked)
}

// damageHint puts the next step between the advice that applies to all damage.
func damageHint(step string) string {
	return "Check the disk. " + step + " The manual has the details: /manual/guides/repair-damaged-data"
}

// recordsStep says how damaged records come back.
func (s *screen) recordsStep() string {
	if len(s.Peers) == 0 {
		return "This node has no peer that could return damaged records. If the damage remains after a minute, " +
			"restore a backup or accept the loss."
	}
	return "Peers return damaged records by themselves."
}

// scrubStep says what to do about the findings of a scrub, which list missing records first.
func scrubStep(findings []string) string {
	const recheck = "After the repair, make a backup, which checks the data again."
	first, last := findings[0], findings[len(findings)-1] // an error that ends the scrub comes last
	switch {
	case strings.Contains(last, damage.Restore), strings.Contains(last, ".db is damaged:"):
		return "Backups fail until this damage is repaired."
	case strings.HasPrefix(first, "a part of"):
		return "To go on with what can be read, stop the node and run `mir store compact`. Only a backup has the rest."
	case strings.HasPrefix(first, "page "):
		return "To remove the page, stop the node and run `mir store compact`. " + recheck
	}
	return recheck
}
