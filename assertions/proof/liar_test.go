package proof_test

import (
	"flag"
	"fmt"
	"maps"
	"slices"
	"testing"

	"mirnode/assertions/proof"
	"mirnode/client"
	"mirnode/internal/reading/position"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
)

var newsrooms = flag.Uint64("newsrooms", 32, "how many newsrooms the tests of a lying node generate")

const liesPerNewsroom = 12

// trial is one answer about a newsroom.
type trial struct {
	question
	name   string
	truth  []string
	honest *proof.Completeness // the result for the untouched answer
	// hidesCorrection means that the proof lacks a corrected date of theft, which no index shows.
	hidesCorrection bool
}

// trialsOf returns the untouched answer about a seed's newsroom, and then the forged ones.
func trialsOf(seed uint64) (trials []trial) {
	n := newNewsroom(seed)
	asked := oneOf(n.Rand, slices.Sorted(maps.Keys(n.tokens))...)
	var honest *proof.Completeness
	for round := range 1 + liesPerNewsroom {
		f := newForger(n)
		forges, damages := round%3 > 0, round > 0 && round%3 < 2
		if forges && n.chance() {
			f.changeLog()
		}
		for i := n.IntN(5); forges && i >= 0; i-- {
			f.forge()
		}
		index := f.prove()
		for i := n.IntN(2); damages && i >= 0; i-- {
			f.damage(index)
		}
		q := n.ask(asked, index)
		if round == 0 {
			honest = q.verify()
		}
		name := fmt.Sprintf("seed %d.%d: the newsroom %q, the reader asks %s, and the node %q", seed, round, n.story, asked, f.deeds)
		trials = append(trials, trial{q, name, n.truth(asked), honest, n.lacksCorrection(index)})
	}
	return trials
}

func (n *newsroom) lacksCorrection(index *client.IndexProof) bool {
	hasNotice := slices.ContainsFunc(index.Records, func(r client.Record) bool { return r.Kind == protocol.KindKeyCompromise })
	return hasNotice && slices.ContainsFunc(n.corrections, func(notice protocol.Record) bool {
		return !slices.Contains(index.Records, bodyOf(notice))
	})
}

// ask returns a question whose answer says exactly what the checker derives, as the best liar's would.
func (n *newsroom) ask(domain string, index *client.IndexProof) question {
	q := question{domains: append(slices.Collect(maps.Keys(n.logs)), herald, courier, liar)}
	q.options = proof.LookupOptions{
		Network: protocol.Development, Now: n.now, Filter: client.Filter{Domain: domain}, Tokens: n.tokens[domain],
		Domains: n.published,
		Keys: proof.DomainKeys(func(domain string) ([]protocol.DomainKey, error) {
			return must(n.published(domain)).Keys, nil
		}).Public,
	}
	q.answer = client.ProvedLookup{Lookup: client.Lookup{ArtifactHash: fmt.Sprintf("%x", video)}, Index: index}
	q.answer.Assertions = append([]client.Assertion{}, q.verify().Assertions...)
	return q
}

// check requires that a result is either not proved, or true.
func (c *trial) check(t *testing.T, result *proof.Completeness) {
	t.Helper()
	if result.Verdict != proof.Complete || c.hidesCorrection {
		return
	}
	var got []string
	for _, a := range c.answer.Assertions {
		f := position.FindingOf(&a, nil)
		got = append(got, fact{id: f.ID, domain: f.Domain, withdrawn: f.Withdrawn, stolen: f.Stolen}.String())
	}
	slices.Sort(got)
	if !slices.Equal(got, c.truth) {
		t.Errorf("%s\nproved %q\n  want %q", c.name, got, c.truth)
	} else if c.honest.Verdict == proof.Complete && !slices.Equal(result.Positions, c.honest.Positions) {
		t.Errorf("%s\nproved %+v\n  want %+v", c.name, result.Positions, c.honest.Positions)
	}
}

// Whatever a node adds, removes or changes, with any keys except the domain's present ones and those of its
// homes, a look-up for that domain gives the honest answer or is not proved.
func TestNoLieChangesAProvedPosition(t *testing.T) {
	testtier.Scenario(t)
	verdicts, proved := map[proof.Verdict]int{}, uint64(0)
	for seed := range *newsrooms {
		trials := trialsOf(seed)
		for _, c := range trials {
			result := c.verify()
			c.check(t, result)
			verdicts[result.Verdict]++
		}
		if trials[0].honest.Verdict == proof.Complete {
			proved++
		}
	}
	t.Logf("%d of %d honest answers are proved, and all answers have the verdicts %v", proved, *newsrooms, verdicts)
	// The others have a key whose past nobody vouches for.
	if proved < *newsrooms/2 || len(verdicts) < 5 {
		t.Error("want most honest answers to be proved, and all five verdicts")
	}
}

// plainAnswer returns an honest node's answer, which follows the newsroom's real past.
func (n *newsroom) plainAnswer(asked string) question {
	q := n.ask(asked, newForger(n).prove())
	for i := range q.answer.Assertions {
		a := &q.answer.Assertions[i]
		truth := n.facts[slices.IndexFunc(n.facts, func(f fact) bool { return f.id == a.ID })]
		if a.Revoked && !truth.withdrawn {
			a.ReportedRevocation = &client.ReportedRevocation{At: a.RevokedAt}
		}
		a.Revoked, a.KeyStolen = truth.withdrawn, truth.stolen
	}
	for _, f := range n.unnamed {
		q.answer.Assertions = append(q.answer.Assertions, client.Assertion{ID: f.id, Issuer: client.Issuer{ID: f.issuer}})
	}
	return q
}

// A proof never accuses an honest node, hides none of its statements, and is complete only if it agrees with them.
func TestAProofNeverContradictsAnHonestNode(t *testing.T) {
	testtier.Long(t)
	var unnamed, corrected int
	for seed := range 4 * *newsrooms {
		n := newNewsroom(seed)
		q := n.plainAnswer(oneOf(n.Rand, slices.Sorted(maps.Keys(n.tokens))...))
		result := q.verify()
		name := fmt.Sprintf("seed %d: the newsroom %q", seed, n.story)
		if result.Verdict == proof.Incomplete || result.Verdict == proof.Invalid {
			t.Errorf("%s: the findings are %+v, want no accusation", name, result.Findings)
		}
		for _, plain := range q.answer.Assertions {
			at := slices.IndexFunc(result.Assertions, func(a client.Assertion) bool { return a.ID == plain.ID })
			if at < 0 {
				if !slices.Contains(result.Unproved, plain.ID) {
					t.Errorf("%s: the result hides %s, want it as the node's word: %+v", name, plain.ID, result.Findings)
				}
				continue
			}
			proved := result.Assertions[at]
			if result.Verdict == proof.Complete && (proved.KeyStolen != plain.KeyStolen || proved.Revoked != plain.Revoked) {
				t.Errorf("%s: proved %+v, want %+v", name, proved, plain)
			}
		}
		unnamed += len(result.Unnamed)
		if len(n.corrections) > 0 && result.Verdict == proof.Complete {
			corrected++
		}
	}
	if unnamed == 0 || corrected == 0 {
		t.Errorf("%d statements are by earlier issuers, and %d corrected thefts are proved, want some of each", unnamed, corrected)
	}
}

func TestNoLieChangesAProvedPositionInJavaScript(t *testing.T) {
	testtier.System(t, "needs Node.js")
	const batch = 64 // newsrooms for one run of Node.js
	for first := uint64(0); first < *newsrooms; first += batch {
		var trials []trial
		var questions []question
		for seed := first; seed < min(first+batch, *newsrooms); seed++ {
			trials = append(trials, trialsOf(seed)...)
		}
		for seed := first; seed < min(first+batch, *newsrooms); seed++ {
			if n := newNewsroom(seed); n.unnamed != nil {
				trials = append(trials, trial{question: n.plainAnswer(n.draft.Domain), name: fmt.Sprint("the plain answer of seed ", seed)})
			}
		}
		for _, c := range trials {
			questions = append(questions, c.question)
		}
		for i, result := range verifyInJavaScript(t, questions) {
			trials[i].check(t, result)
			wantSameResult(t, trials[i].name, trials[i].verify(), result)
		}
	}
}
