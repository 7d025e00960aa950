package words

import (
	"cmp"
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/internal/reading/position"
)

// Coverage returns a notice for a list to which any node could add records, or "" if it needs none.
func Coverage(c *client.Coverage) string {
	if c != nil && c.UnverifiedClaims {
		return strings.TrimSpace(coverageOfLogs(c) + " " + Text("coverage.unverified"))
	}
	return coverageOfLogs(c)
}

func coverageOfLogs(c *client.Coverage) string {
	switch {
	case c == nil:
		return ""
	case !c.OutOfDate():
		return english.silence(c.Silent)
	}
	return english.outOfDate(c)
}

// outOfDate returns the warning of a node that is itself out of date, and otherwise "".
func (v voice) outOfDate(c *client.Coverage) string {
	switch {
	case !c.OutOfDate():
		return ""
	case c.State != client.CoveragePartial:
		return v.text("coverage.stale", v.Time(c.CurrentAsOf))
	}
	return v.text(cmp.Or(reasonKey(c), "coverage.partial"))
}

// reasonKey returns the key of the sentence that explains a partial answer best, or "" if that is the
// general one.
func reasonKey(c *client.Coverage) string {
	switch {
	case slices.Contains(c.Reasons, client.ReasonDamaged):
		return "coverage.damaged"
	case slices.Contains(c.Reasons, client.ReasonCatchingUp):
		return "coverage.catching-up"
	case slices.Contains(c.Reasons, client.ReasonFork):
		return "coverage.fork"
	case slices.Contains(c.Reasons, client.ReasonBehind):
		return "coverage.behind"
	case slices.Contains(c.Reasons, client.ReasonHeldBack):
		return "coverage.held-back"
	}
	return ""
}

// silence says how many nodes are silent, and since when. It returns "" for nil.
func (v voice) silence(s *client.Silence) string {
	switch {
	case s == nil:
		return ""
	case s.Nodes > 1:
		return v.text("coverage.silent.several", s.Nodes, s.Of, v.Time(s.Since))
	}
	return v.text("coverage.silent.one", s.Of, v.Time(s.Since))
}

// cover adds what the node may have missed. Only a node that is itself out of date says so in the headline.
func (v voice) cover(r *Reading, a *position.Answer) *Reading {
	c := a.Evidence.Lookup.Coverage
	switch {
	case !c.OutOfDate():
		r.Caveat = strings.TrimSpace(v.silence(position.SilenceBehindMiss(a)) + " " + r.Caveat)
	case r.State != None && c.Silent != nil && c.State != client.CoveragePartial:
		// The headline gets no time, because a statement can be newer than the longest silence.
		if len(position.FromSilentHomes(a)) > 0 {
			r.Headline = v.say("coverage.partial.found", r.Headline)
		}
		r.Cautions = append(r.Cautions, v.say("coverage.stale", v.Time(c.CurrentAsOf)))
	default:
		v.markOutOfDate(r, c)
	}
	if r.State == None && isAlone(a) {
		r.Caveat = v.text("coverage.alone") + " " + r.Caveat
	}
	if c != nil && c.CutOff {
		return r // the caution covers the homes
	}
	for _, said := range position.FromSilentHomes(a) {
		key := "coverage.home"
		if said.Assertion.Revoked {
			key = "coverage.home.revoked"
		}
		r.Cautions = appendNew(r.Cautions, v.say(key, v.speaker(said.Assertion, "")))
	}
	return r
}

func (v voice) markOutOfDate(r *Reading, c *client.Coverage) {
	key, caution := "coverage.stale", "coverage.stale.undated" // the headline has the time
	if c.State == client.CoveragePartial {
		key, caution = "coverage.partial", "coverage.partial"
	}
	asOf := v.Time(c.CurrentAsOf)
	if r.State != None {
		r.Headline = v.say(key+".found", r.Headline, asOf)
		r.Cautions = append(r.Cautions, v.say(cmp.Or(reasonKey(c), caution)))
		return
	}
	r.Headline, r.Caveat = v.say(key+".none", asOf), v.text("coverage.caveat")+" "+v.text("state.none.caveat")
	if reason := reasonKey(c); reason != "" {
		r.Cautions = append(r.Cautions, v.say(reason))
	}
}

// isAlone reports whether an answer comes from a node that follows no other.
func isAlone(a *position.Answer) bool {
	c := a.Evidence.Lookup.Coverage
	return c != nil && c.Alone
}
