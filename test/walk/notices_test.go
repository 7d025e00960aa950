package walk_test

import (
	"time"

	"mirnode/protocol"
)

// These verbs are about notices by a key's successors, which owners must be able to correct or undo.
var noticeVerbs = []verb{
	{usage: "correct-theft ISSUER HOME FILE", play: atHome(correctTheft)},
	{usage: "thief-notifies PERSON NODE", play: asShop(notifyAsThief)},
	{usage: "old-key-notifies SHOP NODE", play: asShop(notifyWithOldKey)},
	{usage: "lose-key SHOP NODE", play: asShop(loseKey)},
	{usage: "break-in SHOP NODE HOURS", play: asShop(sufferBreakIn)},
}

// correctTheft has a thief sign a file. The issuer declares too late a date with a linked key, and
// corrects it with that key's replacement, which only vouches for the stolen one.
func correctTheft(p *person, _ *member, args []string) error {
	p.steal()
	if s, err := p.assert(args[0], p.key); err == nil {
		s.forged = true
	}
	since := p.noticeTheft()
	stolen := p.introduceKey("")
	p.chores = append(p.chores, p.link(p.home, stolen, p.key), p.everywhere(p.remove, stolen),
		p.command("issuer key revoke %s --compromised-at %s", stolen.fingerprint, timestamp(time.Now())))
	linked := p.introduceKey("--endorse=false")
	p.chores = append(p.chores, p.recheck(),
		p.command("issuer key revoke %s", linked.fingerprint), p.everywhere(p.remove, linked))
	return p.follow(p.declareTheft(stolen, since)...)
}

// notifyAsThief has the thief of the person's key date a theft of its predecessor to 2020. One of the verbs
// "theft", "lose-key" and "lose-device" must follow.
func notifyAsThief(p *person, m *member, _ []string) error {
	if len(p.line) < 2 {
		return errPointless
	}
	p.steal()
	err := p.report(m, p.former, p.key, longAgo)()
	if err == nil {
		p.key.accuses = p.former
	}
	return err
}

// falseNotice returns a notice in which the former key dates a theft of its line's first key to 2020. It is
// dated back to when its signer was good.
func (p *person) falseNotice() (*protocol.KeyCompromise, error) {
	if len(p.line) < 3 || len(p.chores) > 0 {
		return nil, errPointless
	}
	return protocol.KeyCompromiseDraft{
		Domain: p.domain, Network: protocol.Development, Compromised: p.line[0].fingerprint,
		Since: longAgo, Issued: p.formerGood,
	}.Sign(p.former.private)
}

func notifyWithOldKey(p *person, m *member, _ []string) error {
	signed, err := p.falseNotice()
	if err == nil {
		_, err = m.public.Declare(p.t.Context(), signed)
	}
	return err
}

// loseKey submits the revocation that the shop has prepared, and goes on with an unlinked key. That cancels
// all of the lost key's notices, including the true ones, so a false notice that they had undone counts again.
func loseKey(p *person, m *member, _ []string) error {
	p.noticeTheft()
	old, next := p.changeKey()
	p.breakLine()
	for _, c := range p.claims {
		if c.flaggedBy == old {
			c.forged = false
		}
		if c.key != nil && c.key == old.clears {
			c.forged = true
		}
	}
	return p.follow(p.revokeDomainKey(m, old), p.everywhere(p.publish, next), p.everywhere(p.remove, old), cachesExpire)
}

// sufferBreakIn links a spare key, which stays unpublished. A thief then has the shop's key and its website
// for some hours, links another key, and reports both of the shop's. The shop recovers with the spare.
func sufferBreakIn(p *person, m *member, args []string) error {
	spare := p.newKey(p.dir)
	stolen := p.key
	if err := p.link(m, stolen, spare)(); err != nil {
		return err
	}
	time.Sleep(betweenSteps)
	p.steal()
	attack := p.intrude(func(thief *person) error {
		sendClaim := func() error { return submitClaim(thief, m, []string{"victim"}) }
		return thief.follow(
			thief.link(m, stolen, thief.key), p.everywhere(p.publish, thief.key), cachesExpire, sendClaim,
			thief.report(m, stolen, thief.key, longAgo), do(func() { spare.clears = stolen }),
			thief.report(m, spare, thief.key, longAgo),
			thief.revokeDomainKey(m, stolen), p.everywhere(p.remove, stolen),
			func() error { return passNight(p.world, args) })
	})
	p.changeKeyTo(spare)
	p.chores = append(p.chores, p.everywhere(p.publish, spare), p.everywhere(p.remove, stolen), cachesExpire,
		p.report(m, stolen, spare, p.noticeTheft()))
	if err := disownStrayKey(p, m, nil); err != nil {
		return err
	}
	return attack
}
