package assertions_test

import (
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"mirnode/client"
	"mirnode/internal/reading/position"
	"mirnode/internal/serving/services/assertions"
	"mirnode/internal/testkit/testtier"
	"mirnode/iscc"
	"mirnode/protocol"
)

// listFollower is a program that reads nothing but the list of changes.
type listFollower struct {
	cursor   string
	warnings map[string][]string // the IDs of the statements in force, by file
}

// catchUp reads the list to its end, and returns the pages.
func (f *listFollower) catchUp(t *testing.T, node *assertions.Service) (pages []client.Changes) {
	if f.warnings == nil {
		f.warnings = map[string][]string{}
	}
	for more := true; more; {
		b, err := node.AppendChanges(t.Context(), nil, 5, f.cursor)
		must(t, err)
		var page client.Changes
		must(t, client.Decode(b, &page))
		for _, file := range page.Files {
			delete(f.warnings, file)
		}
		for _, c := range page.Changes {
			if file := c.Assertion.ArtifactHash; c.InForce {
				f.warnings[file] = append(f.warnings[file], c.Assertion.ID)
			}
		}
		f.cursor, more = page.Cursor, page.More
		pages = append(pages, page)
	}
	return pages
}

// expect catches up, and compares the warnings about artifact(0).
func (f *listFollower) expect(t *testing.T, node *assertions.Service, when string, want ...string) {
	t.Helper()
	f.catchUp(t, node)
	if got := f.about(artifact(0)); !slices.Equal(got, want) {
		t.Errorf("%s, the warnings in force are %q, want %q", when, got, want)
	}
}

func (f *listFollower) about(file [32]byte) []string {
	return slices.Sorted(slices.Values(f.warnings[hex.EncodeToString(file[:])]))
}

// changingActs change what the newsroom itself says, which the acts of others cannot do.
var changingActs = []act{
	{"the newsroom claims", func(p *play) { p.say(p.newsroom.using(endorsedKey), protocol.IssuedBy, picture) }},
	{"the newsroom denies", func(p *play) { p.say(p.newsroom.using(endorsedKey), protocol.NotIssuedBy, picture) }},
	{"the newsroom withdraws", func(p *play) { p.revoke(p.newsroom.using(endorsedKey)) }},
	{"a thief signs unnoticed", func(p *play) {
		if p.stolen.IsZero() {
			p.stolen = p.tick()
		}
		p.misuse(p.newsroom)
		p.say(p.newsroom, protocol.NotIssuedBy, unrelated)
	}},
	{"the newsroom declares a theft", (*play).followRunbook},
}

// One program keeps only what the list says, and another checks a copy again whenever the list concerns
// it. Both must agree with fresh look-ups, however seldom they ask, and although the node restarts. The
// name of a subtest is its seed.
func TestTheListAgreesWithLookUps(t *testing.T) {
	testtier.Long(t)
	const actsOfOne = 10
	all := slices.Concat(acts, changingActs, changingActs, changingActs)
	for seed := range testtier.Sized[uint64](15, 30) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			p := newPlay(t, rand.New(rand.NewPCG(seed, 1)))
			var follower platform
			for n := range actsOfOne {
				act := all[p.random.IntN(len(all))]
				act.do(p)
				p.done = append(p.done, act.name)
				if p.random.IntN(3) == 0 {
					p.live.startService()
				}
				if p.random.IntN(4) > 0 || n == actsOfOne-1 {
					follower.check(p)
				}
			}
		})
	}
}

// platform follows the list, and has an upload that is a copy of the newsroom's picture.
type platform struct {
	listFollower
	ofUpload []string // the newsroom's warnings at the last check
	matched  []string
}

func (f *platform) check(p *play) {
	upload := artifact(4)
	code, view := looksOf(picture), looksOf(picture)
	view.Body[3] ^= 0xff
	similar, err := p.live.service.Alike(p.t.Context(), &iscc.Query{Whole: code, Views: []iscc.Code{code, view}})
	must(p.t, err)
	fresh, matched := p.warningsOf(herald, upload, similar)

	// Two requests review all the files of a play.
	for _, page := range append(f.catchUp(p.t, p.live.service), f.catchUp(p.t, p.live.service)...) {
		if page.Concerns(hex.EncodeToString(upload[:]), []string{code.String()}, f.matched) {
			f.ofUpload, f.matched = fresh, matched
		}
	}
	if !slices.Equal(f.ofUpload, fresh) {
		p.fail("the copy was last checked when it had the warnings %q, but now it has %q", f.ofUpload, fresh)
	}
	for _, file := range [][32]byte{picture, copied, unrelated} {
		var want []string
		for _, issuer := range p.verified {
			ids, _ := p.warningsOf(issuer.domain, file, nil)
			want = append(want, ids...)
		}
		if slices.Sort(want); !slices.Equal(f.about(file), want) {
			p.fail("the list gives the warnings %q about %x, but look-ups give %q", f.about(file), file, want)
		}
	}
}

// warningsOf looks a file up, and returns a domain's warnings that a program may act on, and their files.
func (p *play) warningsOf(domain string, file [32]byte, similar *client.Similar) (ids, files []string) {
	exact, err := p.live.service.Lookup(p.t.Context(), file, client.Filter{}, "")
	must(p.t, err)
	for _, said := range position.Weigh(position.Evidence{Lookup: exact, Similar: similar, Asked: domain}).Shown {
		if said.Domain == domain && said.OwnWord && !said.Assertion.Revoked && !said.Claims() {
			ids = append(ids, said.Assertion.ID)
			files = append(files, said.File)
		}
	}
	return ids, files
}
