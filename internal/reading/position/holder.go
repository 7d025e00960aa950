package position

import "time"

// A domain can change hands, and only the holder who made a statement can replace it. This file tells a
// domain's holders apart. The member "positions" of the API does not, because it has one for each domain.

// Holder says which holder of a domain made a statement. It is "" unless an answer has several, and also
// for an owner who held the domain both before and after the others.
type Holder string

// The values of [Holder].
const (
	HolderEarlier Holder = "earlier"
	HolderLater   Holder = "later" // the last of those in the answer
)

// handover is for how long a seller's and a buyer's records can seem to overlap, in milliseconds. Nodes
// check each record once a day.
const handover = int64(24 * time.Hour / time.Millisecond)

// tenure is the time for which an issuer held a domain.
type tenure struct {
	from  time.Time
	until time.Time // zero unless another issuer has succeeded it
}

// noteHolders gives each finding the time at which its holder lost the domain.
func noteHolders(findings []Finding) {
	var tenures map[string]map[tenure]bool // by domain
	for i := range findings {
		f := &findings[i]
		if f.tenure.until.IsZero() {
			continue
		}
		if tenures == nil {
			tenures = tenuresOf(findings)
		}
		if until := lastShared(f.tenure, tenures[f.Domain]); until != forever {
			f.holderUntil = until
		}
	}
}

func tenuresOf(findings []Finding) map[string]map[tenure]bool {
	tenures := map[string]map[tenure]bool{}
	for i := range findings {
		f := &findings[i]
		if tenures[f.Domain] == nil {
			tenures[f.Domain] = map[tenure]bool{}
		}
		tenures[f.Domain][f.tenure] = true
	}
	return tenures
}

// lastShared follows a tenure's end to that of its holder's last issuer. Two issuers belong to one holder
// if the domain dropped their records together, or kept the earlier one beside the later one for longer
// than a handover takes. An issuer that came and went within another's tenure may be an intruder.
func lastShared(own tenure, tenures map[tenure]bool) int64 {
	until := end(own.until)
	for {
		latest := until
		for other := range tenures {
			tookOver := !other.from.Before(own.from) && end(other.from) < until-handover
			if tookOver || end(other.until)-handover <= until {
				latest = max(latest, end(other.until))
			}
		}
		if latest == until {
			return until
		}
		until = latest
	}
}

// nameHolders marks the statements of each domain that has several holders among them.
func nameHolders(shown []*Finding) {
	for _, f := range shown {
		for _, other := range shown {
			switch {
			case other.Domain != f.Domain || other.holderUntil == f.holderUntil:
			case end(f.tenure.until) < end(other.tenure.until):
				f.said.Holder = HolderEarlier
			case f.said.Holder == "" && !f.tenure.from.Before(other.tenure.from): // an owner who returns is not later
				f.said.Holder = HolderLater
			}
		}
	}
}
