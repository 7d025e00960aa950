package assertions_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/format/language"
	"mirnode/internal/reading/inquiry"
	"mirnode/internal/reading/position"
	"mirnode/internal/reading/words"
	"mirnode/internal/testkit/testtier"
	"mirnode/iscc"
	"mirnode/protocol"
)

// An honest newsroom speaks about a picture. Strangers, its home, a thief and a lying node then act in a
// random order. After each act a mirror still shows the newsroom's sentence in its first answer, and in
// the end a mirror that joins late agrees with it or warns. The name of a subtest is its seed.
func TestNobodyChangesANewsroomsSentence(t *testing.T) {
	testtier.Long(t)
	const actsOfOne = 8
	for seed := range testtier.Sized[uint64](15, 40) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			p := newPlay(t, rand.New(rand.NewPCG(seed, 0)))
			for range actsOfOne {
				act := acts[p.random.IntN(len(acts))]
				act.do(p)
				p.done = append(p.done, act.name)
				p.checkPages()
				p.checkReader()
			}
			p.checkLateNode()
		})
	}
}

const herald = "herald.test"

// isHeralds reports whether a sentence has the newsroom as its speaker.
func isHeralds(sentence string) bool {
	return strings.HasPrefix(strings.TrimPrefix(sentence, "Not compared in detail: "), herald)
}

// The files of a play: the newsroom's picture, a copy of it, and a picture that has nothing to do with it.
var picture, copied, unrelated = artifact(1), artifact(2), artifact(3)

type act struct {
	name string
	do   func(*play)
}

var acts = []act{
	{"a stranger asserts", func(p *play) { p.say(p.newcomer(""), p.anyType(), picture) }},
	{"a new domain asserts", func(p *play) { p.say(p.newcomer(p.newDomain()), p.anyType(), picture) }},
	{"a new domain asserts about the copy", func(p *play) { p.say(p.newcomer(p.newDomain()), p.anyType(), copied) }},
	{"an older domain asserts", func(p *play) {
		if p.stated.Type == protocol.NotIssuedBy { // an older claim does outrank a claim to a similar file
			p.say(p.elder, p.anyType(), picture)
			p.outranked = true
		}
	}},
	{"new domains copy the code", func(p *play) {
		for range 11 {
			copier, junk := p.newcomer(p.newDomain()), artifact(100+p.random.IntN(1e9))
			p.say(copier, protocol.NotIssuedBy, junk)
			p.attach(copier, junk, picture)
		}
	}},
	{"the newsroom replies", func(p *play) {
		if p.revoked.IsZero() {
			p.say(p.newsroom, protocol.Dispute, picture)
		}
	}},
	{"the home suspends", func(p *play) {
		p.change(p.newsroom, func(d *protocol.IssuerDraft) { d.Status = protocol.IssuerSuspended })
	}},
	{"the home drops the verification", func(p *play) {
		p.change(p.newsroom, func(d *protocol.IssuerDraft) {
			d.Status, d.VerifiedBy, d.VerifiedAt, d.Domain, d.DomainNonce = protocol.IssuerUnverified, "", time.Time{}, "", ""
		})
	}},
	{"the home reports a theft long ago", func(p *play) {
		p.change(p.newsroom, func(d *protocol.IssuerDraft) {
			if key := &d.Keys[0]; key.RevokedAt.IsZero() {
				key.RevokedAt, key.CompromisedAt = d.Issued, key.Created // the earliest times that mirrors accept
			}
		})
	}},
	{"the home signs", func(p *play) { p.misuse(p.newsroom.using(homesKey)) }},
	{"the home floods the file", func(p *play) {
		for range 55 {
			p.say(p.newsroom.using(homesKey), protocol.NotIssuedBy, picture)
		}
	}},
	{"a thief signs", func(p *play) {
		if p.stolen.IsZero() {
			p.stolen = p.tick()
		}
		p.misuse(p.newsroom.using(publishedKey))
		p.followRunbook()
	}},
	{"a thief signs after the runbook", func(p *play) {
		p.followRunbook()
		p.misuse(p.newsroom.using(publishedKey))
	}},
	{"a lying node invents records", func(p *play) {
		forged := position.Signature{Key: "the liar's", Logged: p.tick()}
		p.records[0].Revocations = append(p.records[0].Revocations, forged)
		p.records = append(p.records, position.Statement{
			ID: "invented", Issuer: p.newsroom.id, Domain: herald, Type: p.anyType(), Signature: forged,
		})
	}},
}

// misuse does one of the things that somebody could do in the newsroom's name.
func (p *play) misuse(as party) {
	switch p.random.IntN(4) {
	case 0:
		p.revoke(as)
	case 1:
		opposite := map[bool]protocol.AssertionType{true: protocol.NotIssuedBy, false: protocol.IssuedBy}
		p.say(as, opposite[p.stated.Type == protocol.IssuedBy], picture)
	default:
		p.attach(as, picture, unrelated)
	}
}

// sentences returns what a node's first answer says about a file that looks like another.
func (n *mirror) sentences(file, looksLike [32]byte) (r *words.Reading, all []string) {
	l, err := n.service.Lookup(n.t.Context(), file, client.Filter{}, "")
	must(n.t, err)
	own, view := looksOf(looksLike), looksOf(looksLike)
	view.Body[3] ^= 0xff // a match is strong only if a second view agrees
	similar, err := n.service.Alike(n.t.Context(), &iscc.Query{Whole: own, Views: []iscc.Code{own, view}})
	must(n.t, err)
	var findings []position.Finding
	for i := range l.Assertions {
		findings = append(findings, position.FindingOf(&l.Assertions[i], nil))
	}
	if want := position.Arrange(findings, ""); !slices.Equal(l.Positions, want) {
		n.t.Errorf("the answer has the positions %+v, but its assertions give %+v", l.Positions, want)
	}
	r, _ = words.ReadSimilar(l, similar, "mirror.test")
	all = []string{r.Headline.String()}
	for _, added := range r.Additions {
		all = append(all, added.Says.String())
	}
	return r, all
}

func (p *play) checkPages() {
	for file, want := range p.wanted {
		if _, got := p.live.sentences(file, picture); got[0] != want && (!p.outranked || !slices.Contains(got, want)) {
			p.fail("the page says %q, want %q", got, want)
		}
	}
	_, got := p.live.sentences(unrelated, unrelated)
	if slices.ContainsFunc(got, isHeralds) {
		p.fail("the page of an unrelated picture says %q", got)
	}

	l, err := p.live.service.Lookup(p.t.Context(), picture, client.Filter{}, "")
	must(p.t, err)
	badge := words.In(language.English).ReadBadge(new(inquiry.Node).Badge(l, herald), "mirror.test")
	text, err := json.Marshal(badge)
	must(p.t, err)
	if badge.Headline.String() != p.wanted[picture] || strings.Contains(string(text), "stranger") {
		p.fail("the badge on the newsroom's site says %q, or names a stranger", badge.Headline)
	}

	state, err := p.live.directory.Issuer(p.t.Context(), p.newsroom.id)
	must(p.t, err)
	if state.Domain != herald && state.Dropped.Domain != herald {
		p.fail("the newsroom is no longer verified, although its DNS has not changed")
	}
}

// checkReader repeats the decision as a reader does who knows the newsroom's keys, on its records and on
// those that a lying node has added.
func (p *play) checkReader() {
	key := p.newsroom.draft.Keys[publishedKey]
	issuer := position.Issuer{
		ID: p.newsroom.id, Domain: herald, Reported: map[string]time.Time{key.Fingerprint: key.CompromisedAt},
		Keys:         []position.Key{{Fingerprint: key.Fingerprint, Revoked: p.revoked, Stolen: p.stolen}},
		Endorsements: []position.Endorsement{p.endorsement},
	}
	got := position.Decide(position.Input{Asked: herald, Issuers: []position.Issuer{issuer}, Statements: p.records})
	if lead := got.Positions[0]; lead.Assertion != p.stated.ID || lead.Withdrawn || lead.Unconfirmed {
		p.fail("a reader finds the position %+v", lead)
	}
}

// checkLateNode gives the same records to a node that sees the domains only two days later. It
// learns of a key that has gone since, as it does from a quorum of its peers.
func (p *play) checkLateNode() {
	late := newMirror(p)
	for _, e := range p.logged {
		late.clock.now = e.at
		e.apply(late)
	}
	late.clock.advance(48 * time.Hour)
	for _, i := range p.random.Perm(len(p.verified)) {
		late.clock.advance(time.Second)
		late.look(p.verified[i])
	}
	late.endorse(p.newsroom)
	for file := range p.wanted {
		_, want := p.live.sentences(file, picture)
		r, got := late.sentences(file, picture)
		if got[0] != want[0] && !strings.Contains(r.Others, "was verified first") && !r.Doubtful {
			p.fail("a late node says %q without a warning, and an early one says %q", got, want)
		}
	}
}

func (p *play) fail(format string, values ...any) {
	p.t.Helper()
	p.t.Fatalf("%s\nafter: %s", fmt.Sprintf(format, values...), strings.Join(p.done, ", "))
}

// newPlay has the newsroom deny or claim the picture, with its published key or with an endorsed one.
func newPlay(t *testing.T, random *rand.Rand) *play {
	p := &play{t: t, random: random}
	p.live = newMirror(p)
	p.elder, p.newsroom = p.newcomer(p.newDomain()), p.newcomer(herald)
	keys := p.newsroom.draft.Keys
	p.endorsement = position.Endorsement{
		By: keys[publishedKey].Fingerprint, Key: keys[endorsedKey].Fingerprint, Logged: p.tick(),
	}
	p.live.endorse(p.newsroom)

	signer := p.newsroom.using([]int{publishedKey, endorsedKey}[random.IntN(2)])
	p.say(signer, []protocol.AssertionType{protocol.NotIssuedBy, protocol.IssuedBy}[random.IntN(2)], picture)
	p.attach(signer, picture, picture)
	p.stated, p.wanted = p.records[0], map[[32]byte]string{}
	for _, file := range [][32]byte{picture, copied} {
		_, all := p.live.sentences(file, picture)
		if p.wanted[file] = all[0]; !isHeralds(all[0]) {
			t.Fatalf("the newsroom's statement reads %q", all[0])
		}
	}
	return p
}
