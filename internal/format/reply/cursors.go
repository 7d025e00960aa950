package reply

import "errors"

// maxCursors bounds the memory that a long list needs. A circle of more pages than that is not noticed.
const maxCursors = 10_000

// Cursors has the cursors with which the pages of one list were requested. It is not for changes, the
// access log or the feed, which repeat their cursor until something happens.
type Cursors map[string]bool

// Advance notes a page's own cursor, and fails if the next one has been used before. A proxy or a
// cache that ignores the query causes that.
func (used Cursors) Advance(cursor, next string) error {
	if len(used) == maxCursors {
		clear(used)
	}
	used[cursor] = true
	if next != "" && used[next] {
		return errors.New("it repeats an earlier page of the list")
	}
	return nil
}
