package evidence

import "fmt"

// The verdicts of a gap, which package proof explains.
const (
	Unproved   = "unproved"
	Stale      = "stale"
	Incomplete = "incomplete"
	Invalid    = "invalid"
)

// Gap is something that a proof fails to show. It becomes a finding if the verdict rests on that part.
type Gap struct {
	Verdict  string // "" means Unproved
	Origin   string // the log that it concerns, or ""
	Record   string // the hash of the record that it concerns, or ""
	Admitted bool   // the node says itself that it does not show the record
	Text     string
}

// Gaps collects the gaps in one part of a proof.
type Gaps []Gap

// Add adds a gap with a sentence, which must contain no free text from a node or an issuer.
func (g *Gaps) Add(gap Gap, format string, args ...any) {
	gap.Text = fmt.Sprintf(format, args...)
	*g = append(*g, gap)
}
