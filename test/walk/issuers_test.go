package walk_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"mirnode/internal/stage/testnet"
	"mirnode/protocol"
)

// An issuer signs up at the node that its first step names. After that, HOME stands for wherever
// its home is, so that a story still makes sense without its first steps.
var issuerVerbs = []verb{
	{usage: "assert ISSUER HOME FILE", play: atHome(assertFile), weight: 3},
	{usage: "revoke ISSUER HOME", play: atHome(withdrawAtHome), weight: 3},
	{usage: "revoke-at ISSUER NODE", play: asIssuer(withdrawAt), weight: 2},
	{usage: "supersede ISSUER HOME", play: atHome(supersede), weight: 2},
	{usage: "edit ISSUER HOME", play: atHome(editTitle), weight: 1},
	{usage: "rename ISSUER HOME", play: atHome(rename), weight: 1},
	{usage: "move ISSUER NODE", play: asIssuer(move), weight: 2, then: "drop-old-record"},
	{usage: "revoke-again ISSUER HOME", play: atHome(revokeAgain)},
	{usage: "force-move ISSUER NODE", play: asIssuer(forceMove)},
	{usage: "drop-old-record ISSUER HOME", play: atHome(dropOldRecord)},
	{usage: "change-domain ISSUER HOME", play: atHome(changeDomain), weight: 1},
	{usage: "record-gap ISSUER HOME FILE", play: atHome(dropRecordBriefly), weight: 1},
	{usage: "sell ISSUER NODE", play: asIssuer(sellDomain)},
	{usage: "event ISSUER HOME USER", play: atHome(sendEvent), weight: 1, then: "erase-user"},
	{usage: "erase-user ISSUER HOME USER", play: atHome(eraseUser)},
}

var (
	issuerID   = regexp.MustCompile(`issuer_[0-9a-f]{32}`)
	claimID    = regexp.MustCompile(`claim_[0-9a-f]{16,}`)
	textRecord = regexp.MustCompile(`(?m)^(?P<name>_mir-\S+?)\.?\s.*TXT\s+"(?P<value>.*)"`)
)

// asIssuer makes an action whose first arguments are an issuer and a node.
func asIssuer(play act) action {
	return func(w *world, args []string) error {
		p := w.person(args[0])
		m := w.member(args[1])
		if m.closed {
			m = w.elder()
		}
		if err := p.enrol(m); err != nil {
			return err
		}
		return play(p, m, args[2:])
	}
}

// atHome makes an issuer's action that is impossible once its home has closed.
func atHome(play act) action {
	return asIssuer(func(p *person, m *member, args []string) error {
		if p.home.closed {
			return errPointless
		}
		return play(p, m, args)
	})
}

// enrol makes the person an issuer with a verified domain. An issuer only resumes its chores.
func (p *person) enrol(m *member) error {
	if p.home != nil {
		return p.follow()
	}
	p.home = m
	signUp := func() (err error) {
		p.id, p.apiKey, err = p.signUp(m)
		return err
	}
	register := func() error {
		p.ids = []string{p.id}
		return p.command("issuer new --issuer %s --api-key-file %s --key %s --node %s", p.id, p.apiKey, p.key.file, m.url)()
	}
	return p.follow(signUp, register, p.acquire(p.domain), p.verify(p.domain), do(func() {
		p.firstKey = p.key
		p.enrolled = time.Now()
	}))
}

func (p *person) signUp(m *member) (id, apiKey string, err error) {
	apiKey = filepath.Join(p.dir, p.unique("api%d.key"))
	output, err := m.admin("issuer new %s --api-key-file %s", p.name, apiKey)
	return issuerID.FindString(output), apiKey, err
}

func (p *person) acquire(domain string) chore {
	return do(func() {
		if !slices.Contains(p.owned, domain) {
			p.publish(domain, p.key)
			p.owned = append(p.owned, domain)
			p.verified = time.Now()
		}
	})
}

func (p *person) verify(domain string) chore {
	return func() error {
		output, _ := p.run("issuer verify-domain %s", domain) // the check reports any failure
		p.addRecords(domain, protocol.VerifyLabel, output)
		return p.command("issuer verify-domain %s --check", domain)()
	}
}

// addRecords publishes the TXT records of one label that a command has printed.
func (p *person) addRecords(domain, label, output string) (added bool) {
	for _, match := range textRecord.FindAllStringSubmatch(output, -1) {
		name := match[textRecord.SubexpIndex("name")]
		value := match[textRecord.SubexpIndex("value")]
		if name == label+domain && !slices.Contains(p.domains[domain].Texts[name], value) {
			added = true
			p.change(domain, func(d *testnet.Domain) { d.Texts[name] = append(slices.Clip(d.Texts[name]), value) })
		}
	}
	return added
}

func rename(p *person, _ *member, _ []string) error {
	return p.command("issuer rename %s", p.unique(p.name+"%d"))()
}

func move(p *person, m *member, _ []string) error { return p.migrate(m, "") }

// forceMove accepts the new home's copy of the old log, as an issuer must if nobody can confirm it.
func forceMove(p *person, m *member, _ []string) error {
	held, err := m.logSizes()
	if err != nil {
		return err
	}
	return p.migrate(m, fmt.Sprint("--log-size ", held[p.home.domain]))
}

// migrate runs `mir issuer migrate`. The issuer repeats a refused move until it succeeds.
func (p *person) migrate(m *member, flags string) error {
	if m == p.home {
		return errPointless
	}
	id, apiKey, err := p.signUp(m)
	if err != nil {
		return err
	}
	migrate := func() error {
		line := fmt.Sprintf("issuer migrate --to %s --node %s --api-key-file %s %s", id, m.url, apiKey, flags)
		output, err := p.run("%s", line)
		if p.replaceLostKey(err, m, id, apiKey) || p.addRecords(p.domain, protocol.VerifyLabel, output) {
			time.Sleep(10 * time.Second)
			_, err = p.run("%s", line)
		}
		return err
	}
	return p.follow(migrate, do(func() {
		p.home = m
		p.id = id
		p.ids = append(p.ids, id)
		p.apiKey = apiKey
		p.hasEvents = false
	}))
}

// dropOldRecord removes the tokens of the issuer's earlier IDs from DNS.
func dropOldRecord(p *person, _ *member, _ []string) error {
	if len(p.ids) < 2 {
		return errPointless
	}
	time.Sleep(20 * time.Second)
	name := protocol.VerifyLabel + p.domain
	p.change(p.domain, func(d *testnet.Domain) { d.Texts[name] = d.Texts[name][len(d.Texts[name])-1:] })
	return nil
}

func changeDomain(p *person, _ *member, _ []string) error {
	if len(p.owned) > 2 || p.hasEvents {
		return errPointless
	}
	next := "new-" + p.domain
	return p.follow(p.acquire(next), p.verify(next), do(func() {
		p.changes = append(p.changes, domainChange{from: p.domain, to: next, key: p.key})
		p.domain = next
	}))
}

// dropRecordBriefly removes the issuer's token from DNS, and signs a file before it is back.
func dropRecordBriefly(p *person, m *member, args []string) error {
	// A key that the home first checks after the gap can be a sign of a new owner ("Interruptions" in
	// docs/spec/domains.md). This step is about a gap with the same keys on both sides.
	if err := p.follow(p.recheck()); err != nil {
		return err
	}
	name := protocol.VerifyLabel + p.domain
	tokens := p.domains[p.domain].Texts[name]
	p.change(p.domain, func(d *testnet.Domain) { delete(d.Texts, name) })
	p.home.admin("issuer recheck %s", p.id) // it reports the missing record as a failure
	time.Sleep(30 * time.Second)
	err := assertFile(p, m, args)
	p.change(p.domain, func(d *testnet.Domain) { d.Texts[name] = tokens })
	return errors.Join(err, p.follow(p.verify(p.domain)))
}

// sellDomain hands the issuer's domain to the issuer "buyer", who signs up at the node.
func sellDomain(p *person, m *member, _ []string) error {
	p.changeKey()
	p.line = []*key{p.key}
	p.sold = true
	p.change(p.domain, func(d *testnet.Domain) {
		d.Keys = nil
		clear(d.Texts)
	})
	time.Sleep(ttl)
	buyer := p.person("buyer")
	buyer.domain = p.domain
	return buyer.enrol(m)
}

// sendEvent has the issuer's home sign a public claim.
func sendEvent(p *person, _ *member, args []string) error {
	if !p.hasEvents {
		if err := p.startEvents(); err != nil {
			return err
		}
	}
	const event = `{"userExternalId":%q,"eventType":"transaction.completed","occurredAt":%q}`
	p.write(p.dir+"/event.json", fmt.Appendf(nil, event, args[0], timestamp(time.Now())))
	output, err := p.mir(p.dir, "events send event.json --json --api-key-file server.key --retry-for 1s")
	if err != nil {
		return err
	}
	p.claims = append(p.claims, &claim{
		record: p.newRecord(claimID.FindString(output), "event", nil), user: p.id + args[0],
	})
	return nil
}

func (p *person) startEvents() error {
	output, err := p.run("issuer events start --public --new-secret")
	if err != nil {
		return err
	}
	p.addRecords(p.domain, "_mir-key.", output)
	p.must(os.RemoveAll(p.dir + "/server.key"))
	_, err = p.run("issuer api-key new --label server --scope events --out server.key")
	p.hasEvents = err == nil
	time.Sleep(15 * time.Second)
	return err
}

func eraseUser(p *person, _ *member, args []string) error {
	if !p.hasEvents {
		return errPointless
	}
	return p.erase(p.id+args[0], p.command("erasure request --user %s", args[0]))
}
