package words

import (
	"cmp"
	"slices"

	"mirnode/client"
)

// Coverage returns a warning about an answer that may lack records, or "" if there is no reason for one.
func Coverage(c *client.Coverage) string {
	switch {
	case !c.Incomplete():
		return ""
	case c.State == client.CoverageStale:
		return Text("coverage.stale", Time(c.CurrentAsOf))
	}
	return Text(cmp.Or(reasonKey(c), "coverage.partial"))
}

// reasonKey returns the key of the sentence that explains a partial answer best, or "" if that is the
// general one.
func reasonKey(c *client.Coverage) string {
	switch {
	case slices.Contains(c.Reasons, client.ReasonDamaged):
		return "coverage.damaged"
	case slices.Contains(c.Reasons, client.ReasonFork):
		return "coverage.fork"
	case slices.Contains(c.Reasons, client.ReasonBehind):
		return "coverage.behind"
	case slices.Contains(c.Reasons, client.ReasonHeldBack):
		return "coverage.held-back"
	}
	return ""
}

// cover says in the headline if the node may have missed statements. It also cautions if the node has
// lost touch with the home of an issuer that the headline names.
func (r *Reading) cover(l *client.Lookup) *Reading {
	c := l.Coverage
	if c == nil {
		return r
	}
	key, caution := "coverage.partial", "coverage.partial"
	asOf := Time(c.CurrentAsOf)
	if c.State == client.CoverageStale {
		key, caution = "coverage.stale", "coverage.stale.undated" // the headline has the time
	}
	switch {
	case !c.Incomplete():
	case r.State == None:
		r.Headline, r.Caveat = say(key+".none", asOf), Text("coverage.caveat")+" "+Text("state.none.caveat")
		if reason := reasonKey(c); reason != "" {
			r.Cautions = append(r.Cautions, say(reason))
		}
	default:
		r.Headline = say(key+".found", r.Headline, asOf)
		r.Cautions = append(r.Cautions, say(cmp.Or(reasonKey(c), caution)))
	}
	for i := range l.Assertions {
		a := &l.Assertions[i]
		named := slices.ContainsFunc(r.Statements[:r.Named], func(s Statement) bool { return s.ID == a.ID })
		if named && !a.Revoked && slices.Contains(c.StaleHomes, a.Issuer.Home) {
			r.Cautions = appendNew(r.Cautions, say("coverage.home", speaker(a, "")))
		}
	}
	return r
}
