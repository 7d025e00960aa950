package feed

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"mirnode/client"
	"mirnode/protocol"
)

const (
	// maxKeys bounds the keys that are remembered of a domain. Claims by further ones are alerts.
	maxKeys = 256
	// maxHearsay is the part of them for keys that only other nodes saw, or of domains below. Neither can
	// crowd out what the domain itself publishes.
	maxHearsay = 128
	// maxAlso bounds the further domains that are remembered of a strange key.
	maxAlso = 8
	// lookers is how many domains are looked up at a time.
	lookers = 8
)

// watch is what the monitor knows of an issuer. A key is known if the domain published it at the first
// look-up, this node or the issuer signs with it, or it was acknowledged. All others are strange.
type watch struct {
	Sequence uint64              `json:"sequence"` // of the issuer's record
	Own      []string            `json:"own"`      // the fingerprints of its keys for assertions
	Domain   string              `json:"domain"`   // "" if it has verified none
	Since    time.Time           `json:"since"`
	Looked   bool                `json:"looked"` // the domain was looked up
	Keys     []client.WatchedKey `json:"keys"`
	Lapsed   *lapse              `json:"lapsed,omitzero"` // never changed, only replaced

	Namesakes namesakes `json:"namesakes,omitzero"`
	SlipTold  time.Time `json:"slipTold,omitzero"` // see Feed.DocumentUnusable

	// These outlast a change of the domain. The maps are never changed, only replaced.
	Conflicts [len(maxOfFile)]ration `json:"conflicts,omitzero"` // by the class of challengers
	Used      map[string]time.Time   `json:"used,omitzero"`      // by the fingerprint of a signing key
	Actions   map[string]keyAction   `json:"actions,omitzero"`   // likewise
	// EventsLost is set from a restore until the issuer dismisses the item about it.
	EventsLost bool `json:"eventsLost,omitzero"`
	// Removed has the latest webhooks that were removed, oldest first. It is only ever replaced.
	Removed []removedHook `json:"removedWebhooks,omitempty"`

	Reported []string `json:"reported,omitempty"` // see change.isNews
}

func (w *watch) key(fingerprint string) *client.WatchedKey {
	for i := range w.Keys {
		if w.Keys[i].Fingerprint == fingerprint {
			return &w.Keys[i]
		}
	}
	return nil
}

// watch returns an issuer's watch as the change has it.
func (c *change) watch(issuer string) *watch {
	if w := c.watches[issuer]; w != nil {
		return w
	}
	if w := c.f.watches[issuer]; w != nil {
		return w
	}
	return &watch{}
}

// edit returns it to be changed.
func (c *change) edit(issuer string) *watch {
	if c.watches[issuer] == nil {
		w := *c.watch(issuer)
		w.Keys = slices.Clone(w.Keys)
		c.watches[issuer] = &w
	}
	return c.watches[issuer]
}

// issuer takes a record of an issuer, and reports whether it is a newer one of this node's.
func (c *change) issuer(record *protocol.Issuer) bool {
	if record.Home != c.f.o.Node || record.Sequence <= c.watch(record.ID).Sequence {
		return false
	}
	w := c.edit(record.ID)
	if before := w.Domain; before != record.Domain {
		previous := *w
		*w = watch{
			Sequence: w.Sequence, Domain: record.Domain, Since: c.now, Conflicts: w.Conflicts, Used: w.Used,
			EventsLost: w.EventsLost, Actions: w.Actions, Removed: w.Removed,
		}
		w.carryOver(&previous)
		c.domainChanged(record.ID, before, record.Domain)
	}
	w.Sequence, w.Own = record.Sequence, nil
	for _, key := range record.Keys {
		w.Own = append(w.Own, key.Fingerprint)
	}
	return true
}

// published notes that a node saw a domain publish a key. The first time is an event, and for a strange key
// so is each further domain: its owner must remove it from all.
func (c *change) published(issuer, domain, fingerprint, seenBy string) {
	w, most := c.watch(issuer), maxHearsay
	if seenBy == c.f.o.Node && domain == w.Domain {
		most = maxKeys
	}
	key := w.key(fingerprint)
	switch {
	case key == nil && len(w.Keys) >= most:
		return
	case key == nil || key.Seen.IsZero():
		key = c.editKey(issuer, fingerprint)
		key.Domain, key.Seen = domain, c.now
	case key.Known || key.Domain == domain || len(key.Also) >= maxAlso || slices.Contains(key.Also, domain):
		return
	default:
		key = c.editKey(issuer, fingerprint)
		key.Also = append(slices.Clip(key.Also), domain)
	}
	atFirstLook := !w.Looked && w.Lapsed == nil && seenBy == c.f.o.Node
	key.Known = key.Known || atFirstLook || slices.Contains(w.Own, fingerprint) ||
		c.f.o.Holds(issuer, domain, fingerprint)
	c.add(issuer, client.FeedKey, !key.Known, client.FeedData{Domain: domain, Fingerprint: fingerprint, SeenBy: seenBy})
	if !key.Known {
		c.mailStrangeKey(issuer, domain, fingerprint,
			fmt.Sprintf("The server %s saw that %s publishes a new key:\n%s\n", seenBy, domain, fingerprint))
	}
}

func (c *change) editKey(issuer, fingerprint string) *client.WatchedKey {
	w := c.edit(issuer)
	if w.key(fingerprint) == nil {
		w.Keys = append(w.Keys, client.WatchedKey{Fingerprint: fingerprint})
	}
	return w.key(fingerprint)
}

// noteClaim reports whether a claim is an alert. The first one of a strange key is, and it is mailed.
func (c *change) noteClaim(issuer string, claim *protocol.Claim) (alert bool) {
	c.published(issuer, claim.Host(), claim.KeyFingerprint, c.f.o.Node)
	key := c.watch(issuer).key(claim.KeyFingerprint)
	if key == nil { // there is no room to remember it
		return true
	}
	if key.Signed {
		return false
	}
	c.editKey(issuer, key.Fingerprint).Signed = true
	if !key.Known {
		c.mailStrangeKey(issuer, claim.Host(), key.Fingerprint,
			fmt.Sprintf("The key\n%s\nhas signed a claim in the name of %s:\n%s\n",
				key.Fingerprint, claim.Host(), claim.ID()))
	}
	return !key.Known
}

func (c *change) mailStrangeKey(issuer, domain, fingerprint, text string) {
	text += "\nThe key may belong to a colleague, or to a service of yours such as a shop.\n"
	command := "mir key compromised " + domain + " --stolen " + fingerprint
	if portal := c.f.o.PortalURL; portal != "" {
		text += fmt.Sprintf("\nIf you do not recognise it, open \"This key is not ours\":\n"+
			"%s/not-ours?issuer=%s&domain=%s&key=%s\nor run:\n%s --node %s\n",
			portal, issuer, domain, fingerprint, command, strings.TrimSuffix(portal, "/portal"))
	} else {
		text += "\nIf you do not recognise it, run:\n" + command + "\n"
	}
	c.mail(issuer, "A key that you have not acknowledged can sign for "+c.watch(issuer).Domain, text, advice)
}

// advice ends each mail about a strange key.
const advice = `
If the key is yours, confirm it under "Domain and name" in the portal, or with
"mir watch acknowledge FINGERPRINT". That ends the alerts about it.

If not, somebody else can change your DNS or your web server. Remove the key
from the TXT records at _mir-key and from /.well-known/mir.json, and change
the passwords there. Then report the key as shown above, even if it is already
gone. Until you do, whatever it signed counts as your word.

If your verification has been paused, put your own records back. Then choose
"Check now" under "Domain and name" in the portal, or run
"mir issuer verify-domain DOMAIN --check".
`

// observation takes what any node logged: an attacker may show a key to some nodes alone.
func (c *change) observation(o *protocol.Observation) {
	for issuer := range c.f.watching(o.Domain) {
		if w := c.watch(issuer); w.Looked && !o.Gone && o.LastSeen.After(w.Since) {
			c.published(issuer, o.Domain, o.Key.Fingerprint, o.Observer)
		}
	}
}

// monitor looks up a domain when it is verified, and all of them from time to time. At those times it
// also does the periodic work on conflicts.
func (f *Feed) monitor() {
	tick := time.NewTicker(f.o.WatchEvery)
	defer tick.Stop()
	for all := true; f.ctx.Err() == nil; {
		var looking errgroup.Group
		looking.SetLimit(lookers)
		for _, domain := range f.due(all) {
			if f.ctx.Err() != nil { // thousands of domains must not hold up a stop
				break
			}
			looking.Go(func() error { return f.lookUp(domain) })
		}
		f.warn("a domain's keys are not in the feed yet", looking.Wait())
		if all {
			f.warn("contested files have not been reassessed", f.change((*change).reassess))
			f.warn("emails about conflicts are delayed", f.change((*change).mailOwed))
		}
		select {
		case <-f.ctx.Done():
		case <-f.look:
			all = false
		case <-tick.C:
			all = true
		}
	}
}

func (f *Feed) due(all bool) (domains []string) {
	f.writing.Lock()
	defer f.writing.Unlock()
	for domain, issuers := range f.domains {
		if all || slices.ContainsFunc(issuers, func(issuer string) bool { return !f.watches[issuer].Looked }) {
			domains = append(domains, domain)
		}
	}
	return domains
}

// lookUp counts a domain that does not answer as one without keys. At the first look-up that errs on the
// side of alerts.
func (f *Feed) lookUp(domain string) error {
	keys, _ := f.o.Keys(f.ctx, domain)
	return f.change(func(c *change) error {
		for _, issuer := range f.domains[domain] {
			if err := c.reportMissed(issuer); err != nil {
				return err
			}
			for _, key := range keys {
				c.published(issuer, domain, key.Fingerprint, f.o.Node)
			}
			if !c.watch(issuer).Looked {
				c.edit(issuer).Looked = true
			}
		}
		return f.ctx.Err()
	})
}

// Keys returns what was seen under an issuer's domain, oldest first. If the issuer has just lost its
// verification, these are the keys that were seen until then, so that it can still report them.
func (f *Feed) Keys(issuer string) client.WatchedKeys {
	f.showing.RLock()
	w := f.watches[issuer]
	f.showing.RUnlock()
	if w == nil {
		return client.WatchedKeys{}
	}
	keys := slices.Clone(w.Keys)
	if w.isPaused(f.o.Now()) {
		keys = slices.Clone(w.Lapsed.Keys)
	}
	for i := range keys {
		keys[i].Reported = !keys[i].Known && f.isReported(&keys[i])
	}
	return client.WatchedKeys{Domain: w.Domain, Keys: keys}
}

// isReported reports whether each domain that published a key has a report about it that counts.
func (f *Feed) isReported(key *client.WatchedKey) bool {
	unreported := func(domain string) bool { return !f.o.Reported(f.ctx, domain, key.Fingerprint) }
	return f.o.Reported != nil && !unreported(key.Domain) && !slices.ContainsFunc(key.Also, unreported)
}

// Acknowledge makes a key known, also before it is published. The fingerprint is in lower case. Errors
// are a refusal, and those of the files.
func (f *Feed) Acknowledge(ctx context.Context, issuer, fingerprint string) error {
	record, _, err := f.o.Store.Issuer(ctx, issuer) // it may not have been followed yet
	if err != nil {
		return err
	}
	return f.change(func(c *change) error {
		c.issuer(record)
		switch w := c.watch(issuer); {
		case w.Domain == "":
			return refuse("prove that it is yours: mir issuer verify-domain",
				"the issuer has no domain to watch")
		case w.key(fingerprint) == nil && len(w.Keys) >= maxKeys:
			return refuse("use one of them", "%d keys of the domain are remembered, which is the limit", maxKeys)
		}
		c.editKey(issuer, fingerprint).Known = true
		return nil
	})
}
