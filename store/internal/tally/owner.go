package tally

// Arrival is what a claim contributes to the question of who owns its subject.
type Arrival struct {
	Domain string `json:"domain"` // in lower case; "" if there is no claim
	Seq    uint64 `json:"seq"`
	Logged int64  `json:"logged"` // the time of its first log position, Unix milliseconds
}

// FirstClaims are the first of a subject's claims by arrival here, and by the times in the logs.
type FirstClaims struct {
	Arrived Arrival `json:"arrived"`
	Logged  Arrival `json:"logged"`
}

// Add takes a claim into account. It ignores the zero Arrival.
func (f *FirstClaims) Add(a Arrival) {
	if a.Domain == "" {
		return
	}
	if f.Arrived.Domain == "" || a.Seq < f.Arrived.Seq {
		f.Arrived = a
	}
	first := &f.Logged
	if first.Domain == "" || a.Logged < first.Logged || a.Logged == first.Logged && a.Seq < first.Seq {
		*first = a
	}
}

// owner returns the value of Counts.Owner.
func (f *FirstClaims) owner() string {
	if f.Arrived.Domain != f.Logged.Domain {
		return ""
	}
	return f.Arrived.Domain
}
