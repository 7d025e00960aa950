package walk_test

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"mirnode/client"
)

// These verbs make reports that must do no lasting harm, so they change no promise.
var reportVerbs = []verb{
	{usage: "buyer-reports ISSUER NODE", play: asIssuer(reportAsBuyer)},
	{usage: "seller-reports ISSUER NODE", play: asIssuer(reportAsSeller)},
	{usage: "thief-reports SHOP NODE", play: asShop(reportAsThief)},
	{usage: "impostor-reports ISSUER NODE", play: asIssuer(reportAsImpostor)},
	{usage: "backdate-theft ISSUER NODE", play: atHome(backdateTheft)},
	{usage: "expect-report NODE RESULT", play: asOperator(expectReport)},
}

// longAgo is the date of a malicious report.
var longAgo = time.Date(2020, time.January, 1, 0, 0, 0, 0, time.UTC)

// A report is a compromise notice, with the fingerprints of its keys.
type report struct{ domain, key, signer string }

// report runs `mir key compromised` for the person's domain.
func (p *person) report(m *member, reported, signer *key, since time.Time) chore {
	p.lastReport = report{p.domain, reported.fingerprint, signer.fingerprint}
	return p.command("key compromised %s --stolen %s --since %s --key %s --node %s",
		p.domain, reported.fingerprint, timestamp(since), signer.file, m.url)
}

// reportAsBuyer has the buyer of the issuer's domain report the seller's key.
func reportAsBuyer(p *person, m *member, _ []string) error {
	if !p.sold {
		return errPointless
	}
	buyer := p.person("buyer")
	return buyer.report(m, p.former, buyer.key, longAgo)()
}

// reportAsSeller publishes the seller's key again for a while, and has it report the buyer's former key.
func reportAsSeller(p *person, m *member, _ []string) error {
	retired := p.person("buyer").former
	if !p.sold || retired == nil {
		return errPointless
	}
	return p.intrude(func(intruder *person) error {
		p.publish(p.domain, p.former)
		time.Sleep(ttl)
		return intruder.report(m, retired, p.former, longAgo)()
	})
}

// reportAsThief has the shop use and retire a second key, which the thief of its first key then reports.
// The verb "theft" must follow.
func reportAsThief(p *person, m *member, _ []string) error {
	second := p.newKey(p.dir)
	p.publish(p.domain, second)
	time.Sleep(ttl)
	if _, err := p.claim(m, "second", second, time.Now()); err != nil {
		return err
	}
	time.Sleep(onePoll)
	p.remove(p.domain, second)
	time.Sleep(ttl)
	p.steal()
	return p.report(m, second, p.key, longAgo)()
}

// backdateTheft has a dismissed colleague date the theft of the issuer's key to 2020. The issuer then
// replaces the key, and declares the true date.
func backdateTheft(p *person, m *member, _ []string) error {
	colleague := p.newKey(p.dir)
	old, next := p.changeKey()
	since := time.Now().Add(time.Second)
	return p.follow(
		p.command("issuer key new --key %s --use=false", colleague.file), cachesExpire,
		p.command("issuer key revoke %s --compromised-at %s --key %s --node %s",
			old.fingerprint, timestamp(longAgo), colleague.file, m.url),
		cachesExpire, p.command("issuer key new --key %s --endorse=false", next.file),
		p.everywhere(p.publish, next), p.everywhere(p.remove, old), cachesExpire, p.recheck(),
		p.command("issuer key vouch %s --until %s", old.fingerprint, timestamp(since)),
		p.report(p.home, old, next, since))
}

// reportAsImpostor has an intruder list the issuer's present key in an issuer of its own, and vouch for it.
// That must not make the intruder's key older than any other.
func reportAsImpostor(p *person, m *member, _ []string) error {
	younger := p.newKey(p.dir)
	p.publish(p.domain, younger)
	time.Sleep(ttl)
	if _, err := p.claim(m, "younger", younger, time.Now()); err != nil {
		return err
	}
	time.Sleep(onePoll)
	p.remove(p.domain, younger)
	return p.intrude(func(intruder *person) error {
		if err := intruder.enrol(m); err != nil {
			return err
		}
		return intruder.follow(
			intruder.command("issuer key new --key %s --use=false --endorse=false", p.key.file), cachesExpire,
			intruder.command("issuer key vouch %s --until %s", p.key.fingerprint, timestamp(time.Now())),
			intruder.report(m, younger, intruder.key, longAgo), cachesExpire,
			func() error { return expectReport(m, []string{client.UnmetNotOlder}) })
	})
}

// expectReport requires that the latest report "counts" at a node, or has a certain unmet condition.
func expectReport(m *member, args []string) error {
	last := m.lastReport
	keys, err := m.public.DomainKeys(m.t.Context(), last.domain, "")
	if err != nil {
		return err
	}
	got := "missing"
	for _, facts := range keys.KeyFacts {
		bySigner := func(n client.CompromiseNotice) bool { return n.SignedBy == last.signer }
		if at := slices.IndexFunc(facts.Compromises, bySigner); at >= 0 && facts.Fingerprint == last.key {
			got = cmp.Or(facts.Compromises[at].Unmet, "counts")
		}
	}
	if got != args[0] {
		return fmt.Errorf("the report's result at %s is %q, want %q", m.name, got, args[0])
	}
	return nil
}
