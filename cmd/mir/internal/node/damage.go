package node

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// lackingRecords matches the findings of a scrub that mean that the data lacks something. A running
// node reports its findings only in words.
var lackingRecords = regexp.MustCompile(`^\d+ (?:record|private claim)s? (?:is|are) damaged`)

// damagedMark precedes the time in the name of a backup that lacks a record.
const damagedMark = "-damaged"

// markDamaged renames a backup of the given series, so that nobody takes it for a whole one, and
// returns its new path.
func markDamaged(path, series string) (string, error) {
	dir, name := filepath.Split(path)
	marked := dir + series + damagedMark + strings.TrimPrefix(name, series)
	return marked, os.Rename(path, marked)
}

// damageHint puts the next step between the advice that applies to all damage.
func damageHint(step string) string {
	return "Check the disk. " + step + " The manual has the details: /manual/guides/runbooks#damaged-data"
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
	switch first := findings[0]; {
	case strings.Contains(findings[len(findings)-1], ".db is damaged"): // the error that ended the scrub
		return "Peers cannot repair this damage, and backups fail until you do."
	case !lackingRecords.MatchString(first) && strings.Contains(first, `of the bucket "records"`):
		return "To remove the page, stop the node and run `mir store compact`. " + recheck
	}
	return recheck
}
