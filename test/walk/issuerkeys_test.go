package walk_test

import (
	"os"
	"strings"
	"time"

	"mirnode/client"
)

var issuerKeyVerbs = []verb{
	{usage: "colleague ISSUER HOME FILE", play: atHome(employColleague), weight: 1},
	{usage: "expire-key ISSUER HOME", play: atHome(expireKey)},
	{usage: "remove-key ISSUER HOME", play: atHome(removeKey)},
	{usage: "replace-key ISSUER HOME", play: atHome(replaceKey), weight: 2},
	{usage: "revoke-key ISSUER HOME", play: atHome(replaceAndRevokeKey), weight: 1},
	{usage: "unendorsed-key ISSUER HOME", play: atHome(addUnendorsedKey)},
	{usage: "steal PERSON", play: stealKey},
	{usage: "lose-device ISSUER NODE", play: atHome(loseDevice), weight: 1},
	{usage: "home-reports-theft ISSUER HOME", play: atHome(reportTheftAsHome)},
	{usage: "old-key-assert ISSUER HOME FILE", play: atHome(assertWithOldKey)},
	{usage: "old-key-revoke ISSUER NODE", play: asIssuer(withdrawWithOldKey)},
	{usage: "old-key-ends-itself ISSUER NODE", play: asIssuer(revokeOldKeyWithItself)},
	{usage: "buyer-revoke ISSUER NODE", play: asIssuer(withdrawAsBuyer)},
}

// employColleague has a colleague sign a file with an endorsed key, and leave.
func employColleague(p *person, _ *member, args []string) error {
	k := p.newKey(p.dir)
	sign := func() error {
		standsStill := time.Now().Before(p.home.clockCaughtUp)
		_, err := p.assert(p.unique(args[0]+"-%d"), k)
		if err == nil && standsStill {
			k.noteEnd() // the revocation may get the statement's time, so isNearEnd applies
		}
		time.Sleep(2 * time.Second)
		return err
	}
	return p.follow(
		p.command("issuer key new --key %s --use=false --endorse=false", k.file),
		p.command("issuer key endorse %s", k.fingerprint),
		sign,
		p.command("issuer key revoke %s", k.fingerprint))
}

// introduceKey adds the chores that register and publish a new key, and returns the old key.
func (p *person) introduceKey(flags string) *key {
	old, next := p.changeKey()
	p.chores = append(p.chores,
		p.command("issuer key new --key %s %s", next.file, flags), p.everywhere(p.publish, next), cachesExpire)
	return old
}

func (p *person) recheck() chore { return p.command("issuer verify-domain %s --check", p.domain) }

// addUnendorsedKey switches to a key for which only DNS vouches. The old key stays good.
func addUnendorsedKey(p *person, _ *member, _ []string) error {
	p.introduceKey("--endorse=false")
	p.breakLine()
	return p.follow(p.recheck())
}

func expireKey(p *person, _ *member, _ []string) error {
	old := p.introduceKey("")
	p.breakLine()
	return p.follow(p.everywhere(p.expire, old), cachesExpire, p.recheck())
}

// removeKey takes the old key out of DNS without revoking it.
func removeKey(p *person, _ *member, _ []string) error {
	old := p.introduceKey("")
	p.breakLine()
	return p.follow(p.everywhere(p.remove, old), cachesExpire, p.recheck())
}

// replaceKey follows docs/guides/replace-a-key.md.
func replaceKey(p *person, _ *member, _ []string) error {
	old := p.introduceKey("")
	return p.follow(p.command("issuer key revoke %s", old.fingerprint), p.everywhere(p.remove, old))
}

// replaceAndRevokeKey replaces the key, and also revokes it as a key of the domain.
func replaceAndRevokeKey(p *person, _ *member, _ []string) error {
	old := p.introduceKey("")
	return p.follow(
		p.command("issuer key revoke %s", old.fingerprint), p.revokeDomainKey(p.home, old), p.everywhere(p.remove, old))
}

// stealKey sets the time that the next report of a theft gives, so that other steps fall within it.
func stealKey(w *world, args []string) error {
	w.person(args[0]).steal()
	return nil
}

// loseDevice has a thief sign a file at the home, and withdraw a statement at the node. The issuer
// then declares the theft (docs/guides/a-key-was-stolen.md), so neither may count in the end.
func loseDevice(p *person, m *member, _ []string) error {
	p.steal()
	forged, err := p.assert(p.unique("forged%d"), p.key)
	if err == nil {
		forged.forged = true
	}
	p.withdraw(p.lastActive(), m, p.key) // the thief may fail
	since := p.noticeTheft()
	old, next := p.changeKey()
	p.chores = append(p.chores, p.command("issuer key new --key %s", next.file),
		p.everywhere(p.publish, next), p.everywhere(p.remove, old), cachesExpire,
		p.command("issuer key revoke %s --compromised-at %s", old.fingerprint, timestamp(since)))
	return p.follow(p.declareTheft(old, since)...)
}

// declareTheft returns the chores in which the present key vouches for a stolen one, and reports it in
// all of the issuer's domains.
func (p *person) declareTheft(stolen *key, since time.Time) []chore {
	chores := []chore{p.command("issuer key vouch %s --until %s", stolen.fingerprint, timestamp(since))}
	for _, domain := range p.owned {
		chores = append(chores, p.send(notice{domain, stolen, p.key}, p.home, since))
	}
	return chores
}

// reportTheftAsHome lists the key as stolen in the issuer's record, which only the home signs.
func reportTheftAsHome(p *person, _ *member, _ []string) error {
	p.steal()
	_, err := p.homeClient().RevokeKey(p.t.Context(), p.id, p.key.fingerprint, p.noticeTheft())
	return err
}

// homeClient returns a client of the home that has the issuer's API key.
func (p *person) homeClient() *client.Client {
	apiKey, err := os.ReadFile(p.apiKey)
	p.must(err)
	return p.home.public.WithAPIKey(strings.TrimSpace(string(apiKey)))
}

func assertWithOldKey(p *person, _ *member, args []string) error {
	if p.former == nil {
		return errPointless
	}
	s, err := p.assert(args[0], p.former)
	if err == nil {
		s.forged = true
	}
	return err
}

// withdrawWithOldKey must leave the statement standing, even if the node logs the withdrawal.
func withdrawWithOldKey(p *person, m *member, _ []string) error {
	return p.withdraw(p.lastActive(), m, p.former)
}

func revokeOldKeyWithItself(p *person, m *member, _ []string) error {
	if p.former == nil {
		return errPointless
	}
	return p.command("issuer key revoke %s --key %s --node %s", p.former.fingerprint, p.former.file, m.url)()
}

// withdrawAsBuyer has the buyer of the issuer's domain try to withdraw the seller's statement.
func withdrawAsBuyer(p *person, m *member, _ []string) error {
	s := p.lastActive()
	if s == nil || !p.sold {
		return errPointless
	}
	buyer := p.person("buyer")
	_, err := m.public.Declare(p.t.Context(), buyer.signWithdrawal(s, buyer.key, time.Now()))
	return err
}
