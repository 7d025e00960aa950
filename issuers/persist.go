package issuers

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"
)

// stateSpace is the space of the store's state that has the confirmed checks, one key an issuer.
const stateSpace = "issuers"

// pastSpace is the space that has the sightings that have ended, one key an issuer.
const pastSpace = "issuer-domains"

// attemptSpace is the space that has the checks which found no token. See [Options.Shared].
const attemptSpace = "issuer-attempts"

// maxAnchors is the most keys that an issuer record has.
const maxAnchors = 32

// saveRetry is the wait after a write that failed, for example on a full disk.
const saveRetry = 30 * time.Second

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
	Attested   time.Time `json:"attested,omitzero"`
	Logged     bool      `json:"logged,omitempty"`
	Latest     uint64    `json:"latest,omitempty"`

	UsedNames []usedName `json:"usedNames,omitempty"`
}

func (s *savedCheck) check(id string) *domainCheck {
	c := &domainCheck{id: id, home: s.Home, domain: s.Domain, nonce: s.Nonce, everSeen: !s.Since.IsZero()}
	s.copyTo(c)
	return c
}

func (s *savedCheck) copyTo(c *domainCheck) {
	c.firstSeen, c.lastSeen, c.lastAsked = s.Since, s.Seen, s.Asked
	c.unreachable, c.failures, c.misses = s.Unreachable, s.Failures, s.Misses
	c.anchors, c.sequence, c.latest = s.Anchors, s.Sequence, s.Latest
	c.name, c.verifiedAt, c.renamed, c.absent = s.Name, s.VerifiedAt, s.Renamed, s.Absent
	c.doubted, c.attested, c.logged, c.usedNames = s.Doubted, s.Attested, s.Logged, s.UsedNames
}

// load reads the checks that were saved. One that cannot be read is left out, so its domain is
// asked again.
func (d *Directory) load() error {
	all, err := d.options.Store.State(stateSpace)
	if err != nil {
		return err
	}
	now := d.options.Now()
	for id, value := range all {
		var saved savedCheck
		if err := json.Unmarshal(value, &saved); err != nil || saved.Since.IsZero() || len(saved.Anchors) > maxAnchors {
			d.options.Logger.Warn("cannot read a saved domain check", "issuer", id, "error", err)
			d.dirty[id] = true
			continue
		}
		c := saved.check(id)
		if c.name == "" {
			// If the record cannot be read now, the next check or look-up fills these in.
			if record, _, err := d.options.Store.Issuer(context.Background(), id); err == nil && c.confirms(record) {
				c.name, c.verifiedAt = record.Name, record.VerifiedAt
			}
		}
		c.due = saved.Asked.Add(d.options.RecheckEvery)
		if c.failures > 0 || c.misses > 0 || c.doubted || c.due.After(now.Add(2*d.options.RecheckEvery)) {
			c.due = now
		}
		d.add(c)
		if d.options.Anchors.Of(id) == nil { // an earlier version kept anchors only here
			d.options.Anchors.Published(id, saved.Home, saved.Domain, saved.Anchors, false)
		}
	}
	return nil
}

// isAttempt reports whether the issuer's present domain has been asked, and is not confirmed.
func (c *domainCheck) isAttempt() bool { return !c.former && !c.isConfirmed() && !c.lastAsked.IsZero() }

// loadAttempts reads the checks that found no token. They are due at once.
func (d *Directory) loadAttempts() error {
	if !d.options.Shared {
		return nil
	}
	all, err := d.options.Store.State(attemptSpace)
	for id, value := range all {
		var saved savedCheck
		if json.Unmarshal(value, &saved) != nil || !saved.Since.IsZero() || d.byIssuer[id] != nil {
			d.dirtyAttempts[id] = true
			continue
		}
		c := saved.check(id)
		c.attempted, c.due, c.failures = true, d.options.Now(), 0
		d.add(c)
	}
	return err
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
		d.past.add(id, saved.Home, s)
	}
}

// loadPast reads the sightings that have ended.
func (d *Directory) loadPast() error {
	all, err := d.options.Store.State(pastSpace)
	if err != nil {
		return err
	}
	for id, value := range all {
		d.takePast(id, value)
	}
	return nil
}

// wakeSave makes saveLoop save what is dirty.
func (d *Directory) wakeSave() {
	select {
	case d.unsaved <- struct{}{}:
	default:
	}
}

// saveLoop saves changed checks until the context ends.
func (d *Directory) saveLoop(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-d.unsaved:
		}
		for err := d.Save(ctx); err != nil; err = d.Save(ctx) {
			if ctx.Err() == nil {
				d.options.Logger.Warn("cannot save a domain check", "error", err)
			}
			select {
			case <-ctx.Done():
				return
			case <-time.After(saveRetry):
			}
		}
	}
}

// Save writes all results of checks that are not in the store yet. [Directory.Run] does that by
// itself in a moment; call Save if other processes must see them first. The errors are those of the
// store and the context.
func (d *Directory) Save(ctx context.Context) error {
	select {
	case d.saving <- struct{}{}:
	case <-ctx.Done():
		return ctx.Err()
	}
	defer func() { <-d.saving }()
	// Ended sightings go first, so that a crash cannot lose one together with the check that it came from.
	err := d.saveSpace(ctx, pastSpace, d.past.dirty, d.past.encode)
	if err == nil {
		err = d.saveSpace(ctx, stateSpace, d.dirty, func(id string) []byte {
			return d.byIssuer[id].encodeIf((*domainCheck).isConfirmed)
		})
	}
	if err == nil {
		err = d.saveSpace(ctx, attemptSpace, d.dirtyAttempts, func(id string) []byte {
			return d.byIssuer[id].encodeIf((*domainCheck).isAttempt)
		})
	}
	if err != nil {
		d.wakeSave()
	}
	return err
}

// saveSpace writes the values of the dirty issuers. It calls encode while it holds mu.
func (d *Directory) saveSpace(
	ctx context.Context, space string, dirty map[string]bool, encode func(id string) []byte,
) error {
	d.mu.Lock()
	ids := slices.Collect(maps.Keys(dirty))
	d.mu.Unlock()
	for _, id := range ids {
		d.mu.Lock()
		value := encode(id)
		delete(dirty, id)
		d.mu.Unlock()
		if err := d.options.Store.PutState(ctx, space, id, value); err != nil {
			d.mu.Lock()
			dirty[id] = true
			d.mu.Unlock()
			return fmt.Errorf("the issuer %s: %w", id, err)
		}
	}
	return nil
}

// encode returns the form on disk of an issuer's sightings.
func (p *pastSightings) encode(id string) []byte {
	value, err := json.Marshal(p.byIssuer[id])
	if err != nil {
		panic(err) // strings and times
	}
	return value
}

// encodeIf returns the check's form on disk, which is empty unless the check belongs in the space.
func (c *domainCheck) encodeIf(belongs func(*domainCheck) bool) []byte {
	if c == nil || !belongs(c) {
		return nil
	}
	value, err := json.Marshal(&savedCheck{
		Home: c.home, Domain: c.domain, Nonce: c.nonce, Since: c.firstSeen, Seen: c.lastSeen, Asked: c.lastAsked,
		Unreachable: c.unreachable, Failures: c.failures, Misses: c.misses, Anchors: c.anchors, Sequence: c.sequence,
		Name: c.name, VerifiedAt: c.verifiedAt, Renamed: c.renamed, Absent: c.absent, Doubted: c.doubted,
		Attested: c.attested, Logged: c.logged, Latest: c.latest, UsedNames: c.usedNames,
	})
	if err != nil {
		panic(err) // strings, numbers and times
	}
	return value
}
