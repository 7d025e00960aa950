package walk_test

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"mirnode/client"
)

// These verbs make reports that must do no lasting harm, so they change no promise.
var reportVerbs = []verb{
	{usage: "buyer-reports ISSUER NODE", play: asIssuer(reportAsBuyer)},
	{usage: "seller-reports ISSUER NODE", play: asIssuer(reportAsSeller)},
	{usage: "thief-reports SHOP NODE", play: asShop(reportAsThief)},
	{usage: "agency-reports SHOP NODE", play: asShop(reportAsAgency)},
	{usage: "dismiss-agency SHOP NODE", play: asShop(dismissAgency)},
	{usage: "report-live-key SHOP NODE", play: asShop(reportLiveKey)},
	{usage: "impostor-reports ISSUER NODE", play: asIssuer(reportAsImpostor)},
	{usage: "backdate-theft ISSUER NODE", play: atHome(backdateTheft)},
	{usage: "expect-report NODE RESULT", play: asOperator(expectReport)},
}

// longAgo is the date of a malicious report.
var longAgo = time.Date(2020, time.January, 1, 0, 0, 0, 0, time.UTC)

// A notice is a compromise notice that somebody has sent, or is about to.
type notice struct {
	domain      string
	key, signer *key
}

// send runs `mir key compromised`.
func (p *person) send(n notice, m *member, since time.Time) chore {
	p.notices = append(p.notices, n)
	return p.command("key compromised %s --stolen %s --since %s --key %s --node %s --yes",
		n.domain, n.key.fingerprint, timestamp(since), n.signer.file, m.url)
}

// report sends a notice for the person's present domain.
func (p *person) report(m *member, reported, signer *key, since time.Time) chore {
	p.lastReport = notice{p.domain, reported, signer}
	return p.send(p.lastReport, m, since)
}

// useYoungerKey publishes a further key without a link, and signs a claim with it.
func (p *person) useYoungerKey(m *member) (*key, error) {
	younger := p.newKey(p.dir)
	p.publish(p.domain, younger)
	time.Sleep(ttl)
	_, err := p.claim(m, "younger", younger, time.Now())
	time.Sleep(onePoll)
	return younger, err
}

// reportLiveKey has the shop report a younger key by mistake, which stays published.
func reportLiveKey(p *person, m *member, _ []string) error {
	younger, err := p.useYoungerKey(m)
	if err != nil {
		return err
	}
	return p.report(m, younger, p.key, longAgo)()
}

// reportAsAgency leaves the shop's key to an agency. The shop loses its first key of its own and goes on
// with another, and the agency reports the lost one. The verb "dismiss-agency" must follow.
func reportAsAgency(p *person, m *member, _ []string) error {
	lost, err := p.useYoungerKey(m)
	if err != nil {
		return err
	}
	p.remove(p.domain, lost)
	own, err := p.useYoungerKey(m)
	if err != nil {
		return err
	}
	p.agency = p.key
	p.changeKeyTo(own)
	p.breakLine()
	return p.report(m, lost, p.agency, longAgo)()
}

func dismissAgency(p *person, _ *member, _ []string) error {
	if p.agency == nil {
		return errPointless
	}
	return p.follow(p.everywhere(p.remove, p.agency), cachesExpire)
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
	second, err := p.useYoungerKey(m)
	if err != nil {
		return err
	}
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
	old.noteEnd()
	backdate := p.command("issuer key revoke %s --compromised-at %s --key %s --node %s --yes",
		old.fingerprint, timestamp(longAgo), colleague.file, m.url)
	tried := false
	backdateUnlessLogged := func() error {
		// The revocation voids the colleague's own endorsement, so a command that failed after it cannot be repeated.
		if tried && p.home.process != nil && !p.homeLists(old) {
			return nil
		}
		tried = true
		return backdate()
	}
	p.chores = append(p.chores,
		p.command("issuer key new --key %s --use=false", colleague.file), cachesExpire, backdateUnlessLogged,
		cachesExpire, p.command("issuer key new --key %s --endorse=false", next.file),
		p.everywhere(p.publish, next), p.everywhere(p.remove, old), cachesExpire, p.recheck())
	return p.follow(p.declareTheft(old, since)...)
}

// reportAsImpostor has an intruder list the issuer's present key in an issuer of its own, and vouch for it.
// That must not make the intruder's key older than any other.
func reportAsImpostor(p *person, m *member, _ []string) error {
	younger, err := p.useYoungerKey(m)
	if err != nil {
		return err
	}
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
	if m.lastReport.key == nil {
		return errPointless
	}
	if got := m.resultOf(m.lastReport); got != args[0] {
		return fmt.Errorf("the report's result at %s is %q, want %q", m.name, got, args[0])
	}
	return nil
}

// resultOf returns "missing", "counts", the condition that a report does not meet, or an error's text.
func (m *member) resultOf(n notice) string {
	keys, err := m.public.DomainKeys(m.t.Context(), n.domain, "")
	refusal, refused := errors.AsType[*client.Error](err)
	if refused && refusal.Status == http.StatusMisdirectedRequest && m.isMirror() {
		return "missing" // a mirror lists nothing about a domain whose keys it has never seen
	}
	if err != nil {
		return err.Error()
	}
	bySigner := func(listed client.CompromiseNotice) bool { return listed.SignedBy == n.signer.fingerprint }
	for _, facts := range keys.KeyFacts {
		if at := slices.IndexFunc(facts.Compromises, bySigner); at >= 0 && facts.Fingerprint == n.key.fingerprint {
			return cmp.Or(facts.Compromises[at].Unmet, "counts")
		}
	}
	return "missing"
}
