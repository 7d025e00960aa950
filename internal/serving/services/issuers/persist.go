package issuers

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"mirnode/internal/serving/trust/anchors"
	"mirnode/internal/serving/view"
)

// stateSpace is the space of the store's state that has the confirmed checks, one key an issuer.
const stateSpace = "issuers"

// pastSpace is the space that has the sightings that have ended, one key an issuer.
const pastSpace = "issuer-domains"

// attemptSpace is the space that has the checks which found no token. See [Options.Shared].
const attemptSpace = "issuer-attempts"

// maxAnchors is the most keys that an issuer record has.
const maxAnchors = 32

// savedCheck is the form of a domainCheck on disk. Its names are stored, so "silent" stays.
type savedCheck struct {
	Home        string    `json:"home"`
	Domain      string    `json:"domain"`
	Nonce       string    `json:"nonce"`
	Since       time.Time `json:"since"`
	Seen        time.Time `json:"seen"`
	Asked       time.Time `json:"asked"`
	Unreachable bool      `json:"silent,omitempty"`
	Failures    int       `json:"failures,omitempty"`
	Misses      int       `json:"misses,omitempty"`
	Anchors     []string  `json:"anchors,omitempty"`
	Sequence    uint64    `json:"sequence,omitempty"`

	// Older versions did not save these.
	Name       string    `json:"name,omitempty"`
	VerifiedAt time.Time `json:"verifiedAt,omitzero"`
	Renamed    time.Time `json:"renamed,omitzero"`
	Absent     time.Time `json:"absent,omitzero"`
	Doubted    bool      `json:"doubted,omitempty"`
	KeysSilent time.Time `json:"keysSilent,omitzero"`
	Attested   time.Time `json:"attested,omitzero"`
	Logged     bool      `json:"logged,omitempty"`
	Due        time.Time `json:"due,omitzero"`
	KeyCheck   uint64    `json:"keyCheck,omitempty"`
	Latest     uint64    `json:"latest,omitempty"`

	UsedNames []usedName `json:"usedNames,omitempty"`
	Keys      []string   `json:"keys,omitempty"`

	ClaimLogged time.Time `json:"claimLogged,omitzero"`
	Returned    time.Time `json:"returned,omitzero"`
	Inherited   savedAge  `json:"inherited,omitzero"`

	ResolverDown bool `json:"resolverDown,omitempty"`
	Hidden       bool `json:"hidden,omitempty"`
}

// savedAge is the form of an age on disk.
type savedAge struct {
	Since     time.Time `json:"since"`
	Claimed   time.Time `json:"claimed"`
	NotBefore time.Time `json:"notBefore"`
}

func (s *savedCheck) check(id string) *domainCheck {
	c := &domainCheck{id: id, home: s.Home, domain: s.Domain, nonce: s.Nonce, everSeen: !s.Since.IsZero()}
	s.copyTo(c)
	return c
}

func (s *savedCheck) copyTo(c *domainCheck) {
	c.firstSeen, c.lastSeen, c.lastAsked = s.Since, s.Seen, s.Asked
	c.unreachable, c.failures, c.misses = s.Unreachable, s.Failures, s.Misses
	c.anchors, c.sequence, c.latest, c.keys = s.Anchors, s.Sequence, s.Latest, s.Keys
	c.name, c.verifiedAt, c.renamed, c.absent = s.Name, s.VerifiedAt, s.Renamed, s.Absent
	c.doubted, c.attested, c.logged, c.usedNames = s.Doubted, s.Attested, s.Logged, s.UsedNames
	c.keysSilent = s.KeysSilent
	c.keyCheck = s.KeyCheck
	c.claimLogged, c.returned = s.ClaimLogged, s.Returned
	c.resolverDown, c.hidden = s.ResolverDown, s.Hidden
	c.inherited = age{since: s.Inherited.Since, claimed: s.Inherited.Claimed, notBefore: s.Inherited.NotBefore}
}

// loadTables declares what is saved, and reads it. Ended sightings are saved before the checks, so that
// a crash cannot lose one together with the check that it came from.
func (d *Directory) loadTables() error {
	d.tables = view.NewTables(d.options.Store)
	d.recovery.unsaved = d.tables.Add(d.markTable())
	d.past.unsaved = d.tables.Add(view.Table{Space: pastSpace, Load: d.takePast, Encode: d.encodePast})
	var confirmed []*domainCheck
	d.unsaved = d.tables.Add(view.Table{
		Space: stateSpace, Encode: d.encoder((*domainCheck).isConfirmed),
		Load: func(id string, value []byte) {
			if c := d.readCheck(id, value); c != nil {
				confirmed = append(confirmed, c)
			}
		},
	})
	attempts := make(map[string][]byte)
	d.unsavedAttempts = d.tables.Add(view.Table{
		Space: attemptSpace, Encode: d.encoder((*domainCheck).isAttempt),
		Load: func(id string, value []byte) { attempts[id] = value },
	})
	if err := d.tables.Load(); err != nil {
		return err
	}
	// The index of names has long lists in this order, and appending to them is cheap.
	slices.SortFunc(confirmed, func(a, b *domainCheck) int { return cmp.Compare(a.domain, b.domain) })
	for _, c := range confirmed {
		d.add(c)
		if d.options.Anchors.Of(c.id) == nil { // they had no room, or an earlier version kept them only here
			d.options.Anchors.Answered(c.id, c.home, c.domain, anchors.Answer{Published: c.anchors})
			d.noteUnanchored(c)
		}
	}
	for id, value := range attempts {
		d.loadAttempt(id, value)
	}
	confirmed, attempts = nil, nil // the tables keep both functions
	return nil
}

// readCheck returns a confirmed check. One that cannot be read is nil, so its domain is asked again.
func (d *Directory) readCheck(id string, value []byte) *domainCheck {
	var saved savedCheck
	if err := json.Unmarshal(value, &saved); err != nil || saved.Since.IsZero() || len(saved.Anchors) > maxAnchors {
		d.options.Logger.Warn("cannot read a saved domain check", "issuer", id, "error", err)
		d.unsaved.Add(id)
		return nil
	}
	c, now := saved.check(id), d.options.Now()
	if c.name == "" {
		// If the record cannot be read now, the next check or look-up fills these in.
		if record, _, err := d.options.Store.Issuer(context.Background(), id); err == nil && c.confirms(record) {
			c.name, c.verifiedAt = record.Name, record.VerifiedAt
		}
	}
	c.due = saved.Asked.Add(d.options.RecheckEvery)
	unsettled := c.failures > 0 || c.misses > 0 || c.doubted || !c.returned.IsZero()
	if unsettled || c.due.After(now.Add(2*d.options.RecheckEvery)) {
		c.due = now
	}
	if !saved.Due.IsZero() { // the check was under way, or is waiting for a key
		c.due = earlier(c.due, saved.Due)
	}
	return c
}

// isAttempt reports whether the issuer's present domain has been asked, and is not confirmed.
func (c *domainCheck) isAttempt() bool { return !c.former && !c.isConfirmed() && !c.lastAsked.IsZero() }

// loadAttempt takes a check that found no token. It is due at once.
func (d *Directory) loadAttempt(id string, value []byte) {
	var saved savedCheck
	if json.Unmarshal(value, &saved) != nil || !saved.Since.IsZero() || d.byIssuer[id] != nil {
		d.unsavedAttempts.Add(id)
		return
	}
	c := saved.check(id)
	c.attempted, c.due, c.failures = true, d.options.Now(), 0
	d.add(c)
}

// takePast replaces an issuer's ended sightings by the saved ones.
func (d *Directory) takePast(id string, value []byte) {
	var saved pastOfIssuer
	if err := json.Unmarshal(value, &saved); err != nil {
		d.options.Logger.Warn("cannot read an issuer's earlier domains", "issuer", id, "error", err)
		return
	}
	d.past.remove(id)
	for _, s := range saved.Sightings {
		d.past.add(id, saved.Home, s, true) // it had room when it was saved
	}
	if past, kept := d.past.byIssuer[id]; kept {
		maps.Copy(past.Gaps, saved.Gaps)
	}
}

// Save writes all results of checks that are not in the store yet. [Directory.Run] does that by
// itself in a moment; call Save if other processes must see them first. The errors are those of the
// store and the context.
func (d *Directory) Save(ctx context.Context) error { return d.tables.Save(ctx) }

// encodePast returns the form on disk of an issuer's ended sightings.
func (d *Directory) encodePast(id string) ([]byte, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return json.Marshal(d.past.byIssuer[id])
}

// encoder returns the encoding of checks for one table. It is empty for those that do not belong there.
func (d *Directory) encoder(belongs func(*domainCheck) bool) func(id string) ([]byte, error) {
	return func(id string) ([]byte, error) {
		d.mu.Lock()
		defer d.mu.Unlock()
		c := d.byIssuer[id]
		if c == nil || !belongs(c) {
			return nil, nil
		}
		return json.Marshal(&savedCheck{
			Home: c.home, Domain: c.domain, Nonce: c.nonce, Since: c.firstSeen, Seen: c.lastSeen, Asked: c.lastAsked,
			Due: c.due, KeyCheck: c.keyCheck,
			Unreachable: c.unreachable, Failures: c.failures, Misses: c.misses, Anchors: c.anchors, Sequence: c.sequence,
			Name: c.name, VerifiedAt: c.verifiedAt, Renamed: c.renamed, Absent: c.absent, Doubted: c.doubted,
			KeysSilent: c.keysSilent,
			Attested:   c.attested, Logged: c.logged, Latest: c.latest, UsedNames: c.usedNames, Keys: c.keys,
			ClaimLogged: c.claimLogged, Returned: c.returned, ResolverDown: c.resolverDown, Hidden: c.hidden,
			Inherited: savedAge{Since: c.inherited.since, Claimed: c.inherited.claimed, NotBefore: c.inherited.notBefore},
		})
	}
}
