package position_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/reading/position"
	"mirnode/internal/reading/words"
	"mirnode/protocol"
)

// record is a random set of statements about a reader's file, which is file 0, and about similar ones.
type record struct {
	*rand.Rand
	files      []client.Match // how each file matches
	statements []statement
}

// statement is an assertion by a domain about a file. Domains with lower numbers were verified earlier.
type statement struct {
	domain, file int
	client.Assertion
}

const domains, files, seeds = 4, 4, 2000

var epoch = time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)

func oneOf[T any](r *record, choices ...T) T { return choices[r.IntN(len(choices))] }

// forEachRecord checks a property on the same records every time.
func forEachRecord(check func(*record)) {
	for seed := range uint64(seeds) {
		r := &record{Rand: rand.New(rand.NewPCG(seed, 0))}
		for file := range files {
			r.files = append(r.files, client.Match{
				ArtifactHash:  fmt.Sprint(file),
				Grade:         oneOf(r, client.GradeStrong, client.GradeStrong, client.GradeWeak),
				Compared:      oneOf(r, "", client.ComparedNoDifference, client.ComparedDifferent, client.ComparedLayout),
				ComparedShare: oneOf(r, 0.95, 0.95, 0.4),
			})
		}
		for range 1 + r.IntN(7) {
			r.addAnything(r.IntN(domains))
		}
		check(r)
	}
}

func (r *record) add(domain int, typ protocol.AssertionType) *statement {
	name, file, n := fmt.Sprintf("d%d.test", domain), r.IntN(files), len(r.statements)
	r.statements = append(r.statements, statement{domain, file, client.Assertion{
		ID: fmt.Sprintf("%d:%s:%s:file%d", n, name, typ, file), Type: typ, Anchor: client.AnchorDomain,
		CreatedAt: epoch.AddDate(1, 0, n),
		Issuer: client.Issuer{ID: name, Verification: &client.Verification{
			By: protocol.ByDomain, Domain: name, Since: epoch.AddDate(0, 0, domain),
		}},
	}})
	return &r.statements[n]
}

func (r *record) addAnything(domain int) {
	s := r.add(domain, oneOf(r, append(protocol.AssertionTypes(), protocol.IssuedBy, protocol.NotIssuedBy)...))
	s.Scope = oneOf(r, "AI-generated", "satire", "free text")
	if r.IntN(5) == 0 {
		s.ID += ":withdrawn"
		s.Revoked, s.RevocationReason = true, "It was manipulated."
	}
}

func (r *record) weigh() *position.Answer {
	e := position.Evidence{Lookup: &client.Lookup{ArtifactHash: "0"}, Similar: &client.Similar{Code: "ISCC:EE"}}
	for _, s := range r.statements {
		m := r.files[s.file]
		m.Assertions = []client.Assertion{s.Assertion}
		switch {
		case s.file == 0:
			e.Lookup.Assertions = append(e.Lookup.Assertions, s.Assertion)
		case s.Revoked:
			e.Similar.Withdrawn = append(e.Similar.Withdrawn, m)
		default:
			e.Similar.Matches = append(e.Similar.Matches, m)
		}
	}
	return position.Weigh(e)
}

func names(list []*position.Said) (all []string) {
	for _, s := range list {
		all = append(all, s.Assertion.ID+":"+string(s.Match))
	}
	return all
}

func has(list []*position.Said, s *position.Said) bool {
	return slices.ContainsFunc(list, func(other *position.Said) bool { return other.Assertion.ID == s.Assertion.ID })
}

func isWarning(s *position.Said) bool {
	types := []protocol.AssertionType{protocol.Dispute, protocol.Method, protocol.Intent, protocol.TransformedBy}
	return s.Assertion.Revoked || slices.Contains(types, s.Assertion.Type)
}

// A claim can change who leads. A warning may then be counted instead of shown, but only behind another
// warning by a domain that is at least as old.
func TestAddingAClaimNeverRemovesAWarning(t *testing.T) {
	forEachRecord(func(r *record) {
		before := r.weigh()
		claim := r.add(r.IntN(domains), protocol.IssuedBy)
		after := r.weigh()
		for _, s := range slices.Concat(before.Shown, before.Counted) {
			outranks := func(other *position.Said) bool { return !other.Own && isWarning(other) && other.Domain <= s.Domain }
			counted := has(after.Counted, s) && slices.ContainsFunc(after.Shown, outranks)
			if isWarning(s) && !has(after.Shown, s) && !counted {
				t.Fatalf("%s removes %s: the answer was %q, and is %q", claim.ID, s.Assertion.ID, names(before.Shown),
					names(after.Shown))
			}
		}
	})
}

func TestAYoungerDomainNeverRemovesASentence(t *testing.T) {
	forEachRecord(func(r *record) {
		before, speaker := r.weigh(), 1+r.IntN(domains)
		for range 1 + r.IntN(3) {
			r.addAnything(speaker)
		}
		after := r.weigh()
		for _, s := range before.Grounds() {
			if s.Domain < fmt.Sprintf("d%d.test", speaker) && !has(after.Grounds(), s) {
				t.Fatalf("d%d.test removes %s: the answer was %q, and is %q", speaker, s.Assertion.ID,
					names(before.Grounds()), names(after.Grounds()))
			}
		}
	})
}

func TestAKnownDifferenceIsAlwaysInTheSentence(t *testing.T) {
	forEachRecord(func(r *record) {
		answer := r.weigh()
		reading, _ := words.ReadAnswer(answer, "node.test")
		sentences := slices.Concat([]words.Addition{{Says: reading.Headline}}, reading.Additions, reading.Related)
		if strings.HasPrefix(reading.Headline.String(), "Nobody") {
			t.Fatalf("the headline is %q, although %q was found", reading.Headline, names(answer.Listed))
		}
		if len(answer.Shown) == 0 {
			sentences = sentences[1:]
		}
		for i, s := range answer.Grounds() {
			var want string
			switch m := s.Found; {
			case m == nil:
			case s.Uncompared:
				want = "a part in common"
			case m.Compared == client.ComparedDifferent:
				want = "differs from"
			case m.Compared == client.ComparedLayout:
				want = "only its layout"
			case m.Compared == client.ComparedNoDifference && m.ComparedShare < 0.5:
				want = "Only part of"
			}
			if got := sentences[i].Says.String(); !strings.Contains(got, want) {
				t.Fatalf("%s reads %q, want it to say %q", s.Assertion.ID, got, want)
			}
		}
	})
}

func TestTheOrderOfTheEvidenceDoesNotMatter(t *testing.T) {
	forEachRecord(func(r *record) {
		want, err := json.Marshal(r.weigh())
		if err != nil {
			t.Fatal(err)
		}
		slices.Reverse(r.statements)
		if got, err := json.Marshal(r.weigh()); err != nil || string(got) != string(want) {
			t.Fatalf("the reversed evidence gives %s (%v), want %s", got, err, want)
		}
	})
}

// An intruder signs anything in the name of the oldest domain, for a minute or for a month.
func TestAFormerHolderNeverHidesThePresentOne(t *testing.T) {
	forEachRecord(func(r *record) {
		r.statements = slices.DeleteFunc(r.statements, func(s statement) bool { return s.domain != 0 })
		before := r.weigh()
		began := epoch.AddDate(2, 0, 0)
		held := client.LoggedDomain{
			Domain: "d0.test", Since: began, Change: client.DomainSucceeded,
			ChangedAt: began.Add(oneOf(r, time.Minute, 30*24*time.Hour)),
		}
		for range 3 {
			r.addAnything(0)
			s := &r.statements[len(r.statements)-1]
			s.ID += ":intruder"
			s.CreatedAt = began
			s.Issuer = client.Issuer{ID: "intruder"}
			s.DomainWhenLogged = &held
		}
		after := r.weigh()
		if slices.ContainsFunc(after.Shown, func(s *position.Said) bool { return s.Holder == position.HolderLater }) {
			t.Fatalf("one of %v is from a later holder, want the owner under its plain name", names(after.Shown))
		}
		for _, s := range before.Shown {
			if !has(after.Shown, s) {
				t.Fatalf("after an intrusion, the sentences are %v, want all of %v",
					names(after.Shown), names(before.Shown))
			}
		}
	})
}
