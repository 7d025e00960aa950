package walk_test

import (
	"errors"
	"slices"
	"time"

	"mirnode/internal/stage/testnet"
)

// Each intrusion ends with the domain's records as they were. The owner reports it with "disown".
var intruderVerbs = []verb{
	{usage: "hijack ISSUER NODE", play: atHome(hijackZone)},
	{usage: "stray-key SHOP NODE", play: asShop(claimWithStrayKey)},
	{usage: "stray-node SHOP NODE USER", play: asShop(eraseWithStrayNode)},
	{usage: "fool NODE", play: onNode(func(m *member) { m.fooled = m })},
	{usage: "disown PERSON NODE", play: asShop(disownStrayKey)},
}

// intrusionLasts lets every cache see an intruder's records.
const intrusionLasts = ttl + 15*time.Second

// An intrusion is a time in which somebody else controlled a domain's DNS or website.
type intrusion struct {
	intruder   *person
	began      time.Time
	ownersLine []*key // the owner's keys at that time, or nil if the present key does not succeed them
}

// intrude lets a new person act in the owner's domain, and then repairs the domain. After the verb
// "fool", only that node sees the intruder's records.
func (p *person) intrude(act func(intruder *person) error) error {
	intruder := p.person(p.unique("intruder%d"))
	intruder.domain = p.domain
	intruder.intrudes = true
	p.intrusions = append(p.intrusions, &intrusion{intruder: intruder, began: time.Now(), ownersLine: p.line})
	genuine := *p.domains[p.domain]
	p.misleadOnly(p.fooled)
	err := act(intruder)
	time.Sleep(intrusionLasts)
	p.change(p.domain, func(d *testnet.Domain) { *d = genuine })
	p.misleadOnly(nil)
	p.fooled = nil
	intruder.chores = nil
	time.Sleep(ttl)
	return err
}

// misleadOnly keeps all other nodes from seeing changes in DNS, until it is called with nil.
func (w *world) misleadOnly(m *member) {
	w.naming.Lock()
	defer w.naming.Unlock()
	w.misled = m
}

// hijackZone replaces the issuer's token and key by those of an intruder, who signs up at the node. The
// intruder claims the issuer's latest file and a new one.
func hijackZone(p *person, m *member, _ []string) error {
	contested := p.lastActive()
	if contested == nil {
		return errPointless
	}
	contested.leads = true
	err := p.intrude(func(intruder *person) error {
		p.change(p.domain, func(d *testnet.Domain) {
			d.Keys = nil
			clear(d.Texts)
		})
		time.Sleep(ttl)
		if err := intruder.enrol(m); err != nil {
			return err
		}
		for _, file := range []string{contested.file, p.unique("planted%d")} {
			if _, err := intruder.assert(file, intruder.key); err != nil {
				return err
			}
		}
		return nil
	})
	return errors.Join(err, p.follow(p.verify(p.domain)))
}

// claimWithStrayKey adds an intruder's key to the shop's website, and submits a claim with it.
func claimWithStrayKey(p *person, m *member, _ []string) error {
	return p.intrude(func(intruder *person) error {
		p.publish(p.domain, intruder.key)
		p.change(p.domain, func(d *testnet.Domain) { d.Keys[len(d.Keys)-1].Channels = []string{testnet.WellKnown} })
		time.Sleep(ttl)
		_, err := intruder.claim(m, "victim", intruder.key, time.Now())
		return err
	})
}

// eraseWithStrayNode runs a node in the shop's name, which all nodes name. It erases a user's earlier
// claim, which must stay, and one that the shop makes meanwhile, which only erasure.delay can save.
func eraseWithStrayNode(p *person, m *member, args []string) error {
	earlier := p.claimOf(args[0])
	if earlier == nil || len(p.founders) == 1 { // newcomers need a quorum for the report and for the closed log
		return errPointless
	}
	err := p.intrude(func(intruder *person) error {
		stray := p.member(p.name)
		intruder.key = stray.key
		time.Sleep(ttl)
		stray.start()
		p.nameEverywhere(stray.domain)
		recent, err := p.claim(m, "recent", p.key, time.Now())
		if err != nil {
			return err
		}
		recent.erased = p.erasureDelay == 0
		recent.savedByDelay = !recent.erased
		time.Sleep(onePoll)
		_, first := stray.admin("erase %s --reason spite", earlier.id)
		_, second := stray.admin("erase %s --reason spite", recent.id)
		p.member("late").start() // it sees both keys at once
		return errors.Join(first, second)
	})
	p.member(p.name).stop()
	p.member(p.name).closed = true
	p.nameEverywhere()
	return err
}

// nameEverywhere sets the peers that all nodes name besides the founders.
func (w *world) nameEverywhere(domains ...string) {
	w.morePeers = domains
	for _, m := range w.nodes() {
		m.restart()
	}
	time.Sleep(3 * onePoll)
}

// disownStrayKey reports the key of the domain's latest intruder, so that nothing it has signed may count.
func disownStrayKey(p *person, m *member, _ []string) error {
	for _, i := range slices.Backward(p.intrusions) {
		if i.intruder.domain == p.domain && i.ownersLine != nil {
			return p.follow(p.report(m, i.intruder.key, p.key, i.began), do(func() { i.setDisowned(true) }))
		}
	}
	return errPointless
}

func (i *intrusion) setDisowned(disowned bool) {
	i.intruder.key.ended = i.began
	mark := func(r *record) {
		if r.key == i.intruder.key {
			r.forged = disowned
			r.stray = !disowned
		}
	}
	for _, c := range i.intruder.claims {
		mark(&c.record)
	}
	for _, s := range i.intruder.statements {
		mark(&s.record)
	}
}
