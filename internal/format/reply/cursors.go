package reply

import "errors"

// Cursors has the cursors with which the pages of one list were requested. It is not for changes, the
// access log or the feed, which repeat their cursor until something happens.
type Cursors map[string]bool

// Advance notes a page's own cursor, and fails if the next one has been used before. A proxy or a
// cache that ignores the query causes that.
func (used Cursors) Advance(cursor, next string) error {
	used[cursor] = true
	if next != "" && used[next] {
		return errors.New("it repeats an earlier page of the list")
	}
	return nil
}
