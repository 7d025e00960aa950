package keystatus

import (
	"maps"

	"mirnode/internal/trust/logtime"
	"mirnode/internal/trust/timeline"
)

// Dated has a domain's declarations with their times of logging. It never changes.
type Dated struct {
	timeline.Declarations
	times logtime.Version
}

// nothingDeclared is shared by all domains without declarations, so that its pointer never changes.
var nothingDeclared = new(Dated)

// Declared returns the declarations about the keys of a domain (in lower case). The result is never nil,
// and is the same pointer for as long as neither the declarations nor their times change.
func (x *Index) Declared(domain string) *Dated {
	if x == nil {
		return nothingDeclared
	}
	x.mu.RLock()
	dated, hasAny := x.dated[domain], x.domains[domain] != nil
	x.mu.RUnlock()
	switch {
	case !hasAny:
		return nothingDeclared
	case dated != nil && dated.times == x.options.Times.Version():
		return dated
	}
	return x.date(domain)
}

// date asks when each of a domain's declarations was logged, and keeps the result.
func (x *Index) date(domain string) *Dated {
	x.mu.Lock()
	defer x.mu.Unlock()
	dated := &Dated{Declarations: timeline.Declarations{}, times: x.options.Times.Version()}
	for fingerprint, list := range x.domains[domain] {
		for _, d := range list {
			one := timeline.Declaration{Kind: d.kind, Other: d.other, Since: d.since, Logged: d.arrived}
			one.Standing = x.standings[domain][timeline.Report{Key: fingerprint, Signer: d.other}]
			if len(d.positions) > 0 {
				one.Logged = x.options.Times.FirstLogged(d.positions)
			}
			dated.Declarations[fingerprint] = append(dated.Declarations[fingerprint], one)
		}
	}
	x.dated[domain] = dated
	return dated
}

// SetStandings replaces the standings of a domain's reports. The caller must not change them afterwards.
func (x *Index) SetStandings(domain string, standings map[timeline.Report]timeline.Standing) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if !maps.Equal(x.standings[domain], standings) {
		x.standings[domain] = standings
		delete(x.dated, domain)
	}
}

// Status returns what has been declared about a key, without its sightings. The domain is in lower case.
func (x *Index) Status(domain, fingerprint string) timeline.Key {
	declared := x.Declared(domain).Declarations
	if len(declared[fingerprint]) == 0 { // every look-up of a file asks
		return timeline.Key{}
	}
	return timeline.Of(timeline.Evidence{Key: fingerprint, Declared: declared})
}

// Lineage returns the fingerprints of the keys that a key of a domain continues, directly or not.
// Each of them has signed its link.
func (x *Index) Lineage(domain, fingerprint string) []string {
	return x.Declared(domain).Lineage(fingerprint)
}
