package cli

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/internal/base/amount"
	"mirnode/internal/base/lazyregexp"
)

const (
	// maxReasons bounds the reasons that are printed, and maxRanges the lines for each.
	maxReasons = 100
	maxRanges  = 20
	// maxSeen bounds the rows that are compared with later ones, at some 40 bytes each.
	maxSeen = 1 << 20
)

// Lines are those of a row of a list. In a spreadsheet, the row's number is From less Shift, however
// many lines it has.
type Lines struct {
	From, To, Shift int

	further int // rows that a LineSet has joined to the first
}

// String returns the numbers as text: 7, or 7-9.
func (l Lines) String() string {
	lines := func(from, to int) string {
		if from == to {
			return fmt.Sprint(from)
		}
		return fmt.Sprintf("%d-%d", from, to)
	}
	if l.Shift == 0 {
		return lines(l.From, l.To)
	}
	row := l.From - l.Shift
	return fmt.Sprintf("%s (row %s in a spreadsheet)", lines(l.From, l.To), lines(row, row+l.further))
}

// Reasons collects why rows of a list were refused, to print each reason once.
type Reasons struct {
	count int
	list  []*reason
	known map[string]*reason
}

// reason is why one row was refused, and others for the same reason.
type reason struct {
	first  *Fault
	count  int
	others LineSet
}

// ownValue matches the words of a reason that are the row's own, such as its time.
var ownValue = lazyregexp.New(`\S*[0-9]\S*`)

// Add takes why a row was refused. The text is the same for rows with the same reason, but for words
// with digits.
func (r *Reasons) Add(text string, fault *Fault, lines Lines) {
	r.count++
	text = ownValue.ReplaceAllString(text, "")
	same := r.known[text]
	switch {
	case same != nil:
		same.count++
		same.others.Add(lines)
	case len(r.list) < maxReasons:
		same = &reason{first: fault, count: 1}
		r.list = append(r.list, same)
		if r.known == nil {
			r.known = map[string]*reason{}
		}
		r.known[text] = same
	}
}

// LineSet collects the lines of rows as a bounded number of ranges.
type LineSet struct {
	ranges []Lines
	more   int // rows that are in no range
}

// Add takes the lines of the next row.
func (s *LineSet) Add(lines Lines) {
	last := len(s.ranges) - 1
	switch {
	case last >= 0 && s.ranges[last].To == lines.From-1 && s.ranges[last].Shift == lines.Shift && s.more == 0:
		s.ranges[last].To = lines.To
		s.ranges[last].further++
	case last+1 < maxRanges:
		s.ranges = append(s.ranges, lines)
	default:
		s.more++
	}
}

// String returns the numbers as text: 3, 7-9, and 12 more.
func (s *LineSet) String() string {
	texts := make([]string, len(s.ranges))
	for i, lines := range s.ranges {
		texts[i] = lines.String()
	}
	if s.more > 0 {
		texts = append(texts, fmt.Sprintf("and %d more", s.more))
	}
	return strings.Join(texts, ", ")
}

// Print prints the reasons with their lines, and each hint once.
func (r *Reasons) Print(cmd *cobra.Command) {
	shown := 0
	hints := map[string]bool{}
	for _, reason := range r.list {
		shown += reason.count
		reason.print(cmd, !hints[reason.first.Hint])
		hints[reason.first.Hint] = true
	}
	if shown < r.count {
		Note(cmd, "and %s for other reasons", amount.Count(r.count-shown, "event"))
	}
}

// print writes the reason, its hint and the lines.
func (r *reason) print(cmd *cobra.Command, withHint bool) {
	Note(cmd, "%s", r.first.Message)
	if r.first.Hint != "" && withHint {
		Note(cmd, "     %s", Suggested(cmd, r.first.Hint))
	}
	if r.count > 1 {
		Note(cmd, "     Also in line %s", r.others.String())
	}
}

// Repeats finds the rows of a list that say the same as an earlier one.
type Repeats struct {
	seen        map[uint64]int // a row's ID to its line
	count       int
	line, first int // of the first repetition, and of what it repeats
}

// Add takes a row, and reports whether it is a repetition. The ID is the same for rows that say the same.
func (r *Repeats) Add(id uint64, line int) bool {
	if first, twice := r.seen[id]; twice {
		if r.count++; r.count == 1 {
			r.line, r.first = line, first
		}
		return true
	}
	if r.seen == nil {
		r.seen = map[uint64]int{}
	}
	if len(r.seen) < maxSeen {
		r.seen[id] = line
	}
	return false
}

// Print prints a note if there were repetitions: of what, and how to tell them apart.
func (r *Repeats) Print(cmd *cobra.Command, what, advice string) {
	if r.count == 0 {
		return
	}
	more := ""
	if r.count > 1 {
		more = fmt.Sprintf(", and the same goes for %s", amount.Count(r.count-1, "more line"))
	}
	Note(cmd, "note: line %d is the same %s as line %d%s. If both happened, %s.", r.line, what, r.first, more, advice)
}
