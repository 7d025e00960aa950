package walk_test

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"mirnode/internal/reading/position"
	"mirnode/internal/stage/testnet"
)

// The epilogue follows a story's checks with ordinary events, none of which may change the past.

// A verdict is what a node says about the authority of a claim or a statement.
type verdict struct {
	flagged, stolen, withdrawn bool
	hasDomain                  bool
}

// verdicts has a node's verdicts on the records that it holds.
type verdicts map[*record]verdict

func (w *world) playEpilogue() {
	before := map[*member]verdicts{}
	for _, m := range w.nodes() {
		before[m] = m.verdicts()
	}
	stages := []struct {
		name string
		play func()
	}{
		{"after a year", func() { w.skip(365 * day) }},
		{"after the keys were replaced", w.replaceAllKeys},
		{"after the domains have lapsed", w.lapseDomains},
		{"a week after the lapse", func() {
			w.skip(8 * day)
			w.startSecondGeneration()
		}},
		{"in the third generation", w.startThirdGeneration},
		{"after the second generation has closed", w.closeSecondGeneration},
	}
	for _, stage := range stages {
		if len(w.failures) > 0 {
			return
		}
		w.stage = stage.name
		w.logf("EPILOGUE %s", stage.name)
		stage.play()
		w.showDomains()
		w.within(afterJoining, func() {
			for _, m := range w.nodes() {
				if before[m] == nil {
					before[m] = before[w.elder()]
				}
				m.wantVerdicts(before[m])
				m.wantPeersOpen()
			}
		})
	}
}

// verdicts leaves out the records about which a documented limit keeps the node in the dark.
func (m *member) verdicts() verdicts {
	all := verdicts{}
	for _, c := range m.claims {
		if got := m.askAboutClaim(c); got["status"] == "200" {
			all[&c.record] = verdict{flagged: got[".key.loggedAfterEnd"] == "true"}
		}
	}
	for _, s := range m.statements {
		if _, got := m.lookUp(s); got != nil && !m.mayDoubt(s, got) {
			all[&s.record] = verdict{
				stolen: position.DuringTheft(got), withdrawn: got.Revoked,
				hasDomain: position.FindingOf(got, nil).Domain != "",
			}
		}
	}
	maps.DeleteFunc(all, func(r *record, _ verdict) bool { return m.mayMisjudge(r) })
	return all
}

func (m *member) wantVerdicts(before verdicts) {
	for r, got := range m.verdicts() {
		if want, held := before[r]; held && got != want {
			m.wrongf("the past changes", "%s is %+v, want %+v as before", r.label, got, want)
		}
	}
	for _, c := range m.claims {
		if _, held := before[&c.record]; held {
			m.wantClaim(c)
			m.wantListed(c)
		}
	}
	for _, s := range m.statements {
		// Without a report, a statement leads only while its issuer holds the domain ("Former holders" in
		// docs/spec/keys.md).
		disowned := slices.ContainsFunc(m.statements, func(o *statement) bool { return o.file == s.file && o.forged })
		if found, got := m.lookUp(s); got != nil && disowned && !m.mayDoubt(s, got) {
			m.wantLead(s, found)
		}
	}
}

// wantPeersOpen requires that the time for which all nodes were stopped has closed none that is running.
func (m *member) wantPeersOpen() {
	coverage, err := m.public.Coverage(m.t.Context())
	m.must(err)
	for _, log := range coverage.Logs {
		if other := m.members[strings.TrimSuffix(log.Domain, ".test")]; log.Closed && other != nil && !other.closed {
			m.wrongf("a running node counts as closed", "the log %s is closed, want it open", log.Origin)
		}
	}
}

// wantListed requires that the list of a domain's claims has an honest claim, or says that it may lack some.
func (m *member) wantListed(c *claim) {
	if c.erased || c.unsure || c.forged {
		return
	}
	_, body := m.get("/claims?limit=100&domain=" + c.domain)
	if list := string(body); !strings.Contains(list, c.id) && !strings.Contains(list, `"unverifiedClaims":true`) {
		m.wrongf("a list hides what it lacks", "want %s or unverifiedClaims, got %s", c.label, list)
	}
}

// peoplesDomains returns the domains of the shops and issuers, except those on which a founder runs.
func (w *world) peoplesDomains() []string {
	domains := map[string]bool{}
	for _, p := range w.people {
		for _, domain := range p.owned {
			if !slices.Contains(w.founders, strings.TrimSuffix(domain, ".test")) {
				domains[domain] = true
			}
		}
	}
	return sorted(domains)
}

// showDomains makes all nodes look at the people's domains and tell each other, which is cheaper than
// waiting for their daily checks.
func (w *world) showDomains() {
	time.Sleep(onePoll)
	for _, m := range w.nodes() {
		for _, domain := range w.peoplesDomains() {
			m.get("/domains/" + domain + "/keys")
		}
		m.answers()
	}
	time.Sleep(onePoll)
}

// replaceAllKeys gives each published key a linked successor, and then revokes and removes it. People
// act side by side, so that they wait for the caches only once.
func (w *world) replaceAllKeys() {
	var first, second []chore
	for _, name := range sorted(w.people) {
		p := w.people[name]
		if !slices.Contains(w.peoplesDomains(), p.domain) {
			continue
		}
		for _, listed := range w.domains[p.domain].Keys {
			if old := w.keys[listed.Fingerprint]; filepath.Dir(old.file) == p.dir && !old.expired {
				introduce, retire := p.planReplacement(old)
				first = append(first, introduce...)
				second = append(second, retire...)
			}
		}
	}
	wait := []chore{cachesExpire}
	for _, next := range slices.Concat(first, wait, second, wait) {
		if err := next(); err != nil {
			w.failf("a key cannot be replaced", "%v", err)
			return
		}
	}
}

// planReplacement returns the chores that replace a key, before and after the caches have expired.
func (p *person) planReplacement(old *key) (introduce, retire []chore) {
	next := p.newKey(p.dir)
	if p.homeLists(old) {
		introduce = append(introduce, p.command("issuer key new --key %s --endorse=false", next.file))
		retire = append(retire, p.recheck(), p.command("issuer key revoke %s --key %s", old.fingerprint, next.file))
	}
	node := p.elder().url
	for _, domain := range p.owned {
		if p.publishes(domain, old) {
			introduce = append(introduce,
				p.command("key link %s --previous %s --key %s --node %s", domain, old.file, next.file, node),
				do(func() { p.publish(domain, next) }))
			retire = append(retire,
				p.command("key revoke %s --key %s --node %s --yes", domain, old.file, node),
				do(func() { p.remove(domain, old) }))
		}
	}
	return introduce, retire
}

// homeLists reports whether the person has a home at which a key can still sign.
func (p *person) homeLists(k *key) bool {
	if p.home == nil || p.home.closed {
		return false
	}
	issuer, err := p.home.public.Issuer(p.t.Context(), p.id)
	p.must(err)
	for _, listed := range issuer.Keys {
		if listed.Fingerprint == k.fingerprint {
			return listed.RevokedAt.IsZero()
		}
	}
	return false
}

// lapseDomains removes one key of each domain an hour, and the domain with its last key. The youngest key
// goes first, since that is the order in which an older key's report could gain effect.
func (w *world) lapseDomains() {
	for {
		keysLeft := false
		for _, domain := range w.peoplesDomains() {
			w.change(domain, func(d *testnet.Domain) {
				if len(d.Keys) > 1 {
					d.Keys = d.Keys[:len(d.Keys)-1]
					keysLeft = true
					return
				}
				d.Keys = nil
				d.Rcode = "NXDOMAIN"
				clear(d.Texts)
			})
		}
		w.skip(time.Hour)
		if !keysLeft {
			return
		}
		w.showDomains()
	}
}
