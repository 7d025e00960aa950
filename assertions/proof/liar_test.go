package proof_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"mirnode/assertions/proof"
	"mirnode/client"
	"mirnode/protocol"
)

// act is something that happens to a scene. An act that has a choice makes it with pick, which returns a
// number below n.
type act struct {
	name string
	do   func(s *scene, pick func(n int) int)
}

// histories are what may have happened after the denial. None of them changes what the newsroom says.
var histories = []act{
	{"nothing happens", func(*scene, func(int) int) {}},
	{"strangers assert", func(s *scene, pick func(int) int) { s.flood(1 + pick(3)) }},
	{"the home withdraws", func(s *scene, _ func(int) int) {
		s.log(oldHome, s.revocation("spare"))
		s.shown().ReportedRevocation = new(client.ReportedRevocation)
	}},
	{"a thief withdraws", func(s *scene, _ func(int) int) {
		s.withdrawAsThief()
		s.replaceStolenKey("spare", 2)
	}},
	{"the newsroom moves", func(s *scene, _ func(int) int) { s.move() }},
	{"the node logs forgeries", func(s *scene, _ func(int) int) {
		puppet := issuerAt(liar, liar)
		s.log(liar, puppet, issuerAt(oldHome, liar), s.moveTo(puppet, liar), s.direct(liar), s.revocation("desk"))
	}},
}

// lies are what a node can do to an answer and its proof.
var lies = []act{
	{"omits the assertion", func(s *scene, _ func(int) int) { s.showNothing() }},
	{"invents an assertion", func(s *scene, _ func(int) int) {
		s.answer.Assertions = append(s.answer.Assertions, client.Assertion{
			ID: protocol.AssertionID(video), Type: protocol.IssuedBy, Issuer: client.Issuer{ID: s.issuer.ID, Home: oldHome},
		})
	}},
	{"misstates the assertions", func(s *scene, pick func(int) int) {
		for i := range s.answer.Assertions {
			switch a := &s.answer.Assertions[i]; pick(3) {
			case 0:
				a.Issuer.Verification = nil
			case 1:
				a.Revoked, a.ReportedRevocation = true, nil
			default:
				a.Type = protocol.IssuedBy
			}
		}
	}},
	{"omits a record", func(s *scene, pick func(int) int) {
		s.answer.Index.Records = without(s.answer.Index.Records, pick)
	}},
	{"omits the notices", func(s *scene, _ func(int) int) {
		// A scene gives no kind to the records that the index does not file.
		s.answer.Index.Records = slices.DeleteFunc(s.answer.Index.Records, func(r client.Record) bool { return r.Kind == "" })
	}},
	{"withholds a record", func(s *scene, pick func(int) int) {
		if records := s.answer.Index.Records; len(records) > 0 {
			record := &records[pick(len(records))]
			record.Body, record.Missing, record.Withheld = "", true, new(client.Withheld)
		}
	}},
	{"omits a log", func(s *scene, pick func(int) int) { s.answer.Index.Logs = without(s.answer.Index.Logs, pick) }},
	{"sets the logs aside", inEachLog(func(log *client.IndexedLog, _ func(int) int) { log.Optional = true })},
	{"omits paths", inEachLog(func(log *client.IndexedLog, pick func(int) int) { log.Keys = without(log.Keys, pick) })},
	{"omits entries", inEachLog(func(log *client.IndexedLog, pick func(int) int) {
		if len(log.Keys) > 0 {
			key := &log.Keys[pick(len(log.Keys))]
			key.Items = without(key.Items, pick)
		}
	})},
	{"strips the times", inEachLog(func(log *client.IndexedLog, _ func(int) int) {
		for _, key := range log.Keys {
			for i := range key.Items {
				key.Items[i].Logged = nil
			}
		}
	})},
}

func without[T any](list []T, pick func(int) int) []T {
	if len(list) == 0 {
		return list
	}
	at := pick(len(list))
	return slices.Delete(list, at, at+1)
}

func inEachLog(change func(*client.IndexedLog, func(int) int)) func(*scene, func(int) int) {
	return func(s *scene, pick func(int) int) {
		for i := range s.answer.Index.Logs {
			change(&s.answer.Index.Logs[i], pick)
		}
	}
}

// A reader asks what herald.test says, and the node forges, omits and strips at random. The reader never
// hears another position in the domain's name, and hears the denial whenever the answer is proved.
func TestNoLieChangesAProvedPosition(t *testing.T) {
	verdicts := map[proof.Verdict]int{}
	for seed := range uint64(400) {
		pick, s := rand.New(rand.NewPCG(seed, 0)).IntN, newScene()
		s.askDomain(s.issuer)
		history := histories[pick(len(histories))]
		history.do(s, pick)
		s.prove()
		done := []string{history.name}
		for range 1 + pick(3) {
			lie := lies[pick(len(lies))]
			lie.do(s, pick)
			done = append(done, "the node "+lie.name)
		}

		result, denied := s.verify(), false
		verdicts[result.Verdict]++
		for _, p := range result.Positions {
			if p.Domain != herald || p.Unconfirmed {
				continue
			}
			if denied = p.Assertion == s.denial.ID() && p.Type == protocol.NotIssuedBy && !p.Withdrawn; !denied {
				t.Errorf("seed %d: after %q, the reader hears %+v", seed, done, p)
			}
		}
		if result.Verdict == proof.Complete && !denied {
			t.Errorf("seed %d: after %q, an answer without the denial is proved", seed, done)
		}
	}
	for _, verdict := range []proof.Verdict{proof.Complete, proof.Unproved, proof.Incomplete, proof.Invalid} {
		if verdicts[verdict] == 0 {
			t.Errorf("no play has ended as %s: %v", verdict, verdicts)
		}
	}
}
