package past

import (
	"fmt"
	"slices"
)

// A key that is gone may be in other hands, so one peer's copy cannot extend its log. That copy may just as well
// be true, so answers are partial until a quorum has it, or until the operator accepts the gap.

// reportLonger reports the named peers' copies of a retired log that go beyond its end.
func (r *round) reportLonger(copies []copyOf) {
	end, retired := r.o.Registry.Retired(copies[0].Origin.String())
	longer := slices.DeleteFunc(slices.Clone(copies), func(c copyOf) bool {
		return !c.holder.Configured || !c.Key.Equal(end.Key) || c.Checkpoint.Size <= end.Checkpoint.Size
	})
	if retired && len(longer) > 0 {
		r.reportGap(longer, longer[0].holder.Domain+" holds a longer copy")
	}
}

// reportGap reports copies for which there is too little evidence, unless the operator has accepted their size.
func (r *round) reportGap(copies []copyOf, finding string) {
	origin := copies[0].Origin
	size := describe(origin, copies).Size
	if size > r.o.AcceptGaps[origin.String()] {
		r.report(origin, copies, true, fmt.Sprintf("%s, and fewer than %d named peers vouch for it. Name more of the "+
			"peers that hold it. To do without those entries, restart with --peers-accept-gaps %s=%d "+
			"(peers.accept_gaps).", finding, r.observers.Size(), origin, size))
	}
}
