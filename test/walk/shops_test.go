package walk_test

import (
	"errors"
	"slices"
	"time"

	"mirnode/protocol"
)

var shopVerbs = []verb{
	{usage: "claim SHOP NODE USER", play: asShop(submitClaim), weight: 4},
	{usage: "resend SHOP NODE", play: asShop(resendClaims), weight: 2},
	{usage: "erase SHOP NODE USER", play: asShop(requestErasure), weight: 3},
	{usage: "rotate SHOP NODE", play: asShop(rotateAndExpire), weight: 1},
	{usage: "rotate-remove SHOP NODE", play: asShop(rotateAndRemove), weight: 1},
	{usage: "rotate-revoke SHOP NODE", play: asShop(rotateAndRevoke)},
	{usage: "rotate-unlinked SHOP NODE", play: asShop(rotateWithoutLink)},
	{usage: "theft SHOP NODE NODE", play: asShop(sufferTheft), weight: 2},
	{usage: "key-gap SHOP NODE", play: asShop(dropKeyBriefly), weight: 1},
	{usage: "old-key-claim SHOP NODE", play: asShop(claimWithOldKey)},
}

// An act is what a person does at a node, with the step's remaining arguments.
type act func(p *person, m *member, args []string) error

// asShop makes an action whose first arguments are a shop and a node.
func asShop(play act) action {
	return func(w *world, args []string) error {
		p := w.person(args[0])
		if p.owned == nil {
			p.owned = []string{p.domain}
			w.publish(p.domain, p.key)
		}
		if err := p.follow(); err != nil {
			return err
		}
		m := w.member(args[1])
		if m.process == nil {
			return errPointless
		}
		return play(p, m, args[2:])
	}
}

func (p *person) claim(m *member, user string, k *key, dated time.Time) (*claim, error) {
	draft := protocol.Draft{
		Type: "mir.transaction.completed", Domain: p.domain,
		Subject: protocol.Subject(p.domain, user), Timestamp: timestamp(dated),
	}
	signed, err := draft.Sign(k.private)
	p.must(err)
	if _, err := m.public.SubmitClaim(p.t.Context(), signed.Raw()); err != nil {
		return nil, err
	}
	c := &claim{record: p.newRecord(signed.ID(), user, k), user: user, raw: signed.Raw(), node: m}
	p.logf("  %s is %s", c.label, c.id)
	p.claims = append(p.claims, c)
	return c, nil
}

// claimOf returns the shop's first claim about a user, or nil.
func (p *person) claimOf(user string) *claim {
	for _, c := range p.claims {
		if c.domain == p.domain && c.user == user {
			return c
		}
	}
	return nil
}

func submitClaim(p *person, m *member, args []string) error {
	_, err := p.claim(m, args[0], p.key, time.Now())
	return err
}

// claimWithOldKey submits a claim that is dated back to when the shop's former key was good.
func claimWithOldKey(p *person, m *member, _ []string) error {
	if p.former == nil {
		return errPointless
	}
	c, err := p.claim(m, "thief", p.former, p.formerGood)
	if err == nil {
		c.forged = true
	}
	return err
}

// resendClaims sends the shop's whole export again, including the erased claims.
func resendClaims(p *person, m *member, _ []string) error {
	var errs []error
	for _, c := range p.claims {
		if c.domain == p.domain && !c.forged {
			_, err := m.public.SubmitClaim(p.t.Context(), c.raw)
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

// requestErasure reaches only the claims of keys that the shop's present key continues. A node that lacks the
// others cannot say that they stay, so the command may succeed.
func requestErasure(p *person, m *member, args []string) error {
	outOfReach := slices.DeleteFunc(slices.Clone(p.claims), func(c *claim) bool {
		return c.domain != p.domain || c.erased || c.key == nil || slices.Contains(p.line, c.key)
	})
	err := p.erase(args[0], p.command("erasure request --subject %s --domain %s --key %s --node %s",
		protocol.Subject(p.domain, args[0]), p.domain, p.key.file, m.url))
	for _, c := range outOfReach {
		c.erased = false
	}
	return err
}

// erase makes a request, and notes what it promises for a user's claims.
func (p *person) erase(user string, request chore) error {
	err := request()
	for _, c := range p.claims {
		if c.domain == p.domain && c.user == user && !c.erased {
			c.erased = err == nil
			c.unsure = err != nil
			c.erasureDue = time.Now().Add(p.erasureDelay)
		}
	}
	return err
}

func (p *person) link(m *member, old, next *key) chore {
	return p.command("key link %s --previous %s --key %s --node %s", p.domain, old.file, next.file, m.url)
}

// revokeDomainKey runs `mir key revoke`, which cancels the erasures that are not due yet.
func (p *person) revokeDomainKey(m *member, k *key) chore {
	return func() error {
		k.noteEnd()
		_, err := p.run("key revoke %s --key %s --node %s --yes", p.domain, k.file, m.url)
		for _, c := range p.claims {
			if err == nil && c.domain == p.domain && c.erasureDue.After(time.Now()) {
				c.erased = false
			}
		}
		return err
	}
}

func rotateAndExpire(p *person, m *member, _ []string) error {
	old, next := p.changeKey()
	return p.follow(p.link(m, old, next), p.everywhere(p.publish, next), cachesExpire, p.everywhere(p.expire, old))
}

func rotateAndRemove(p *person, m *member, _ []string) error {
	old, next := p.changeKey()
	return p.follow(p.link(m, old, next), p.everywhere(p.publish, next), cachesExpire, p.everywhere(p.remove, old))
}

// rotateAndRevoke reports no theft, so a story must repeat the erasures that a node has missed.
func rotateAndRevoke(p *person, m *member, _ []string) error {
	old, next := p.changeKey()
	return p.follow(p.link(m, old, next), p.everywhere(p.publish, next), cachesExpire,
		p.revokeDomainKey(m, old), p.everywhere(p.remove, old))
}

func rotateWithoutLink(p *person, _ *member, _ []string) error {
	old, next := p.changeKey()
	p.breakLine()
	return p.follow(p.everywhere(p.publish, next), cachesExpire, p.everywhere(p.remove, old))
}

// sufferTheft has a thief send a claim to the second node. The shop then follows the runbook "Our
// key was stolen" at the first one.
func sufferTheft(p *person, m *member, args []string) error {
	p.steal()
	forged, err := p.claim(p.member(args[0]), "thief", p.key, time.Now())
	since := p.noticeTheft()
	old, next := p.changeKey()
	next.clears = old.accuses
	if err == nil {
		forged.forged = true
		forged.flaggedBy = next
	}
	forget := func() error {
		_, err := m.admin("forget %s", p.domain)
		return err
	}
	return p.follow(p.link(m, old, next), p.revokeDomainKey(m, old),
		p.everywhere(p.publish, next), p.everywhere(p.remove, old), forget,
		p.send(notice{p.domain, old, next}, m, since))
}

// dropKeyBriefly is a bad deployment, which one node sees before it is rolled back.
func dropKeyBriefly(p *person, m *member, _ []string) error {
	p.remove(p.domain, p.key)
	time.Sleep(ttl + 5*time.Second)
	m.get("/domains/" + p.domain + "/keys")
	time.Sleep(5 * time.Second)
	p.publish(p.domain, p.key)
	p.key.ended = p.stolenSince
	return nil
}
