package issuers

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"time"
)

// stateSpace is the space of the store's state that has the confirmed checks, one key an issuer.
const stateSpace = "issuers"

// pastSpace is the space that has the sightings that have ended, one key an issuer.
const pastSpace = "issuer-domains"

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
		c := &domainCheck{
			id: id, home: saved.Home, domain: saved.Domain, nonce: saved.Nonce,
			firstSeen: saved.Since, lastSeen: saved.Seen, lastAsked: saved.Asked,
			unreachable: saved.Unreachable, failures: saved.Failures, misses: saved.Misses, everSeen: true,
			anchors: saved.Anchors, sequence: saved.Sequence,
			name: saved.Name, verifiedAt: saved.VerifiedAt, renamed: saved.Renamed, absent: saved.Absent,
			doubted: saved.Doubted, attested: saved.Attested, logged: saved.Logged,
		}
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

// loadPast reads the sightings that have ended.
func (d *Directory) loadPast() error {
	all, err := d.options.Store.State(pastSpace)
	if err != nil {
		return err
	}
	for id, value := range all {
		var saved pastOfIssuer
		if err := json.Unmarshal(value, &saved); err != nil {
			d.options.Logger.Warn("cannot read an issuer's earlier domains", "issuer", id, "error", err)
			continue
		}
		for _, s := range saved.Sightings {
			d.past.add(id, saved.Home, s)
		}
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
		for !d.save(ctx) {
			select {
			case <-ctx.Done():
				return
			case <-time.After(saveRetry):
			}
		}
	}
}

// save writes all that is dirty now, and reports whether it succeeded. Ended sightings go first, so
// that a crash cannot lose one together with the check that it came from.
func (d *Directory) save(ctx context.Context) bool {
	return d.saveSpace(ctx, pastSpace, d.past.dirty, d.past.encode) &&
		d.saveSpace(ctx, stateSpace, d.dirty, func(id string) []byte { return d.byIssuer[id].encode() })
}

// saveSpace writes the values of the dirty issuers. It calls encode while it holds mu.
func (d *Directory) saveSpace(
	ctx context.Context, space string, dirty map[string]bool, encode func(id string) []byte,
) bool {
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
			if ctx.Err() == nil {
				d.options.Logger.Warn("cannot save a domain check", "issuer", id, "error", err)
			}
			return false
		}
	}
	return true
}

// encode returns the form on disk of an issuer's sightings.
func (p *pastSightings) encode(id string) []byte {
	value, err := json.Marshal(p.byIssuer[id])
	if err != nil {
		panic(err) // strings and times
	}
	return value
}

// encode returns the check's form on disk, which is empty while the domain is not confirmed.
func (c *domainCheck) encode() []byte {
	if c == nil || !c.isConfirmed() {
		return nil
	}
	value, err := json.Marshal(&savedCheck{
		Home: c.home, Domain: c.domain, Nonce: c.nonce, Since: c.firstSeen, Seen: c.lastSeen, Asked: c.lastAsked,
		Unreachable: c.unreachable, Failures: c.failures, Misses: c.misses, Anchors: c.anchors, Sequence: c.sequence,
		Name: c.name, VerifiedAt: c.verifiedAt, Renamed: c.renamed, Absent: c.absent, Doubted: c.doubted,
		Attested: c.attested, Logged: c.logged,
	})
	if err != nil {
		panic(err) // strings, numbers and times
	}
	return value
}
