package keystatus

import (
	"sync"

	"mirnode/internal/serving/trust/logtime"
	"mirnode/internal/serving/trust/timeline"
)

// Dated has a domain's declarations with their times of logging. It never changes.
type Dated struct {
	timeline.Declarations
	// Verdicts says which notices count, by the stolen key. The caller must hold no lock of the anchors.
	Verdicts func() map[string]timeline.Verdict
	times    logtime.Version
}

// Key returns what has been declared about a key, without its sightings.
func (d *Dated) Key(fingerprint string) timeline.Key {
	if len(d.Declarations[fingerprint]) == 0 { // every look-up of a file asks
		return timeline.Key{}
	}
	return timeline.Of(timeline.Evidence{Key: fingerprint, Declared: d.Declarations, Verdict: d.Verdicts()[fingerprint]})
}

// nothingDeclared is shared by all domains without declarations, so that its pointer never changes.
var nothingDeclared = &Dated{Verdicts: func() map[string]timeline.Verdict { return nil }}

// Declared returns the declarations about the keys of a domain (in lower case). The result is never nil,
// and is the same pointer for as long as the declarations, their times and their verdicts stay the same.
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
			if len(d.positions) > 0 {
				one.Logged = x.options.Times.FirstLogged(d.positions)
			}
			dated.Declarations[fingerprint] = append(dated.Declarations[fingerprint], one)
		}
	}
	circumstances := x.circumstances[domain]
	dated.Verdicts = sync.OnceValue(func() map[string]timeline.Verdict {
		var vouches []timeline.Vouch
		if x.Reports != nil {
			vouches = x.Reports.Vouches(domain)
		}
		return timeline.Verdicts(dated.Declarations, vouches, circumstances)
	})
	x.dated[domain] = dated
	return dated
}

// SetCircumstances replaces what the sightings of a domain's keys mean for its notices.
func (x *Index) SetCircumstances(domain string, c timeline.Circumstances) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if !x.circumstances[domain].Equal(c) {
		x.circumstances[domain] = c
		delete(x.dated, domain)
	}
}

// VouchesChanged has the verdicts on a domain's notices derived again when they are next needed.
func (x *Index) VouchesChanged(domain string) {
	x.mu.Lock()
	defer x.mu.Unlock()
	delete(x.dated, domain)
}

// Status returns what has been declared about a key, without its sightings. The domain is in lower case.
func (x *Index) Status(domain, fingerprint string) timeline.Key {
	return x.Declared(domain).Key(fingerprint)
}

// Lineage returns the fingerprints of the keys that a key of a domain continues, directly or not.
// Each of them has signed its link.
func (x *Index) Lineage(domain, fingerprint string) []string {
	return x.Declared(domain).Lineage(fingerprint)
}
