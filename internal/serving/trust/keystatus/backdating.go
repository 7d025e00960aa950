package keystatus

import (
	"cmp"
	"time"

	"mirnode/internal/reading/keyend"
	"mirnode/protocol"
	"mirnode/store"
)

// An ended key can leak, and must gain nothing by backdating. A backdated notice or link would void history,
// and a backdated revocation would void the key's own notices.

// DateLateDeclarations dates those of a domain's declarations by their arrival that this node still lacked
// when it was current after their signer's end. It reports whether any date has changed.
func (x *Index) DateLateDeclarations(domain string) (changed bool) {
	before := x.options.Times.Version()
	for _, p := range x.backdated(domain, x.Declared(domain)) {
		x.options.Times.DateByArrival(p)
	}
	return x.options.Times.Version() != before
}

func (x *Index) backdated(domain string, dated *Dated) (late []store.LogPosition) {
	verdicts := dated.Verdicts()
	x.mu.RLock()
	defer x.mu.RUnlock()
	for fingerprint, list := range x.domains[domain] {
		for _, d := range list {
			signer := cmp.Or(d.other, fingerprint)
			for _, p := range d.positions {
				lacked := x.options.Times.LackedAt(p)
				if lacked.IsZero() {
					continue
				}
				end := x.declaredEnd(x.domains[domain][signer], len(verdicts[signer].Thefts) > 0)
				end = keyend.Earliest(end, x.circumstances[domain].Unpublished(signer))
				elsewhere := x.undoubtedDate(d)
				wasInTime := !elsewhere.IsZero() && elsewhere.Before(end) && d.kind != protocol.KindKeyRevocation
				if !end.IsZero() && end.Before(lacked) && !wasInTime {
					late = append(late, p)
				}
			}
		}
	}
	return late
}

// declaredEnd returns when a key's revocation or theft was first declared, or the zero time. It leaves out what
// has arrived late itself, since an honest node that was cut off brings a key's last acts together with its end.
func (x *Index) declaredEnd(about []*declared, stolen bool) (end time.Time) {
	for _, d := range about {
		if d.kind == protocol.KindKeyRevocation || (stolen && d.kind == protocol.KindKeyCompromise) {
			end = keyend.Earliest(end, x.undoubtedDate(d))
		}
	}
	return end
}

// undoubtedDate returns the earliest date of a declaration in the logs that brought it in time, or zero.
func (x *Index) undoubtedDate(d *declared) (first time.Time) {
	for _, p := range d.positions {
		if x.options.Times.LackedAt(p).IsZero() {
			first = keyend.Earliest(first, x.options.Times.LoggedAt(p))
		}
	}
	return first
}
