package peers

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// Status is one peer in the answer to GET /peers. The registry sets what concerns the peer, the
// federation what concerns its log.
type Status struct {
	Domain   string `json:"domain,omitempty"` // "" for an address whose domain is not known yet
	Address  string `json:"address,omitempty"`
	Origin   string `json:"origin,omitempty"`
	URL      string `json:"url,omitempty"`
	Admitted bool   `json:"admitted"`
	State    string `json:"state"`              // readable text
	Software string `json:"software,omitempty"` // as it says itself

	LastContact time.Time `json:"lastContact,omitzero"`
	NextTry     time.Time `json:"nextTry,omitzero"` // set while it is avoided after failures
	LastError   string    `json:"lastError,omitempty"`
	Failures    int       `json:"failures,omitempty"` // since the last answer
	// Complaint is what it last did wrong although it answers, as text: it sent invalid data, or
	// its log cannot be taken as it is. It stays until the operator resets the peer.
	Complaint    string    `json:"complaint,omitempty"`
	ComplainedAt time.Time `json:"complainedAt,omitzero"`
	BytesIn      int64     `json:"bytesIn"`
	BytesOut     int64     `json:"bytesOut"`
	Expires      time.Time `json:"descriptorExpires,omitzero"`
	Sequence     uint64    `json:"descriptorSequence,omitempty"`
	// its state in memberlist, as text, for information only
	Hints string `json:"hints,omitempty"`

	MirroredSize   uint64    `json:"mirroredSize"` // entries of its log that are held here
	CheckpointSize uint64    `json:"headSize"`     // the newest known size of its log
	LagEntries     uint64    `json:"lagEntries"`
	LagSeconds     float64   `json:"lagSeconds"`  // the time since the mirror was last known to be complete
	Processed      uint64    `json:"settledSize"` // entries whose records are processed; clients know the name
	Quarantined    int       `json:"quarantined"`
	Missing        int       `json:"missing"`
	Frozen         string    `json:"frozen,omitempty"` // why
	CosignedUpTo   uint64    `json:"cosignedUpTo"`     // the size of the local log that it cosigned
	CosignedAt     time.Time `json:"cosignedAt,omitzero"`
	// Refused counts the records in its log that were refused or given up on.
	Refused uint64 `json:"refused,omitzero"`
	// MissingLogs counts the wanted logs that the peer lists or wrote, and that are not held here.
	MissingLogs int `json:"missingLogs,omitempty"`
	// Closed means that the peer has been silent for 30 days, and has not returned with a key that is trusted.
	Closed bool `json:"closed,omitzero"`
	// OtherKey is the fingerprint of an unlinked key that has answered since, and awaits the operator's consent.
	OtherKey string `json:"otherKey,omitzero"`
}

// Status lists all entries by domain: peers, named peers that were not found yet, and blocks.
func (r *Registry) Status() []Status {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.expire()
	now := r.o.Now()
	var list []Status
	for _, e := range r.entries {
		removed := !e.seed && r.o.Admission != Open && !r.blocked(e.domain)
		if e.seed || e.descriptor != nil && !removed || e.blocked {
			list = append(list, r.status(e, now))
		}
	}
	for _, s := range r.sources {
		if s.domain == "" {
			list = append(list, Status{
				Address: s.url, State: "not found yet", LastError: s.lastError, Failures: s.failures, NextTry: s.next,
			})
		}
	}
	for i := range list {
		list[i].Closed = r.Closed(cmp.Or(list[i].Domain, list[i].Address))
		list[i].OtherKey = r.otherKey(list[i].Domain)
		list[i].LastContact, list[i].NextTry = millis(list[i].LastContact), millis(list[i].NextTry)
		list[i].ComplainedAt = millis(list[i].ComplainedAt)
	}
	slices.SortFunc(list, func(a, b Status) int { return strings.Compare(a.Domain+a.Address, b.Domain+b.Address) })
	return list
}

// status describes one entry. The caller holds mu.
func (r *Registry) status(e *entry, now time.Time) Status {
	h := &e.health
	s := Status{
		Domain: e.domain, LastContact: h.lastContact, LastError: h.lastError, Failures: h.failures, BytesIn: h.in,
		BytesOut: h.out,
	}
	s.Complaint, s.ComplainedAt = h.problem()
	if h.until.After(now) {
		s.NextTry = h.until
	}
	if d := e.descriptor; d != nil {
		s.Origin, s.URL, s.Expires, s.Sequence = d.Origin.String(), d.URL, d.ExpiresAt, d.Sequence
	}
	switch err := r.policy(e.domain); {
	case err != nil:
		s.State = err.Error()
	case e.descriptor == nil && e.refusal != "":
		s.State = "refused: " + e.refusal
	case e.descriptor == nil:
		s.State = "not found yet"
		r.explain(e, &s)
	case !e.descriptor.Valid(now):
		s.State = "its descriptor expired on " + e.descriptor.ExpiresAt.Format(time.RFC3339) +
			", and no newer one was found"
		r.explain(e, &s)
	case !r.inForce(e.descriptor, now):
		s.State = "its key has been revoked, and no descriptor with a new key was found"
		r.explain(e, &s)
	default:
		s.Admitted = true
		s.State = r.contact(h)
		if e.refusal != "" {
			s.LastError = "its newest descriptor is refused: " + e.refusal
		}
	}
	return s
}

// contact describes the contact with an admitted peer.
func (r *Registry) contact(h *health) string {
	switch {
	case h.failures > 0 && h.lastContact.IsZero():
		return "has not answered yet"
	case h.failures > 0:
		return "has not answered since " + h.lastContact.UTC().Format(time.RFC3339)
	case h.lastContact.IsZero():
		return "known, not asked yet"
	}
	return "in contact"
}

// explain sets why the descriptor was not found. The caller holds mu.
func (r *Registry) explain(e *entry, s *Status) {
	for _, src := range r.sources {
		if src.domain == e.domain {
			s.LastError, s.Failures, s.NextTry = src.lastError, src.failures, src.next
		}
	}
}

// millis converts a time to the form of this node's JSON: UTC, in whole milliseconds. It keeps the
// zero time.
func millis(t time.Time) time.Time { return t.UTC().Truncate(time.Millisecond) }

// Named returns the sorted domains of the peers that the operator named and has not blocked, whether
// they were found or not. For an address whose domain is not known yet it returns the address.
// It leaves out a closed peer's domain while another key awaits consent there.
func (r *Registry) Named() (names []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.DeleteFunc(r.named(), func(name string) bool { return r.otherKey(name) != "" })
}

// named returns the sorted names of all named peers that are not blocked. The caller holds mu.
func (r *Registry) named() (names []string) {
	for _, e := range r.entries {
		if e.seed && r.policy(e.domain) == nil {
			names = append(names, e.domain)
		}
	}
	for _, s := range r.sources {
		if s.domain == "" {
			names = append(names, s.url)
		}
	}
	slices.Sort(names)
	return names
}

// DomainAt returns the domain of the peer that the operator named by an address, or "" until it is known.
func (r *Registry) DomainAt(address string) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, s := range r.sources {
		if strings.TrimRight(s.url, "/") == strings.TrimRight(address, "/") {
			return s.domain
		}
	}
	return ""
}
