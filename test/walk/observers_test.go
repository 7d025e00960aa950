package walk_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/reading/position"
	"mirnode/internal/testkit/testtier"
)

// In these stories the nodes name different peers, so they need not agree. Only the founders a and b have
// seen a newsroom and a shop, whose domains have lapsed. A node knows that past only if both have a vote.

func TestObservers(t *testing.T) {
	testtier.Scenario(t)
	endings := map[string]func(*world){
		"ARemovedPeerKeepsItsVote":         removeDeadPeer,
		"ASparseFederationPassesVotesOn":   inheritFromAfar,
		"ABlockedLiarLosesItsVoteAndMarks": blockLiars,
		"OnePeersMarkGivesNoVote":          markByOnePeer,
		"AStrangersClosedLogGivesNoVote":   closeStranger,
	}
	for _, name := range sorted(endings) {
		t.Run(name, func(t *testing.T) {
			failures := playWithEnding(t, "founders 2; assert herald a f1; claim shop a u1; night 25h", func(w *world) {
				w.lapseDomains()
				w.showDomains()
				endings[name](w)
				w.wantNoAccusation()
			})
			if failures != "" {
				t.Errorf("The story has failed with %s=%d:\n%s", testtier.SeedVariable, testtier.Seed(t), failures)
			}
		})
	}
}

func removeDeadPeer(w *world) {
	d := w.join("d", "allowlist", "a", "b")
	d.await("a:named b:named", d.wantPast)
	w.member("a").close()
	w.skip(50 * day)
	d.await("a:named b:named", d.wantPast)
	w.join("e", "allowlist", "b", "d")
	d.startWith("b", "e")
	d.await("a:past b:named e:named", d.wantPast)
}

// inheritFromAfar keeps the founders running, so that only inheritance can bring their logs past an allowlist.
func inheritFromAfar(w *world) {
	w.join("d", "allowlist", "a", "b")
	w.join("e", "transitive", "a", "b")
	f := w.join("f", "allowlist", "d", "e")
	f.await("a:inherited b:inherited d:named e:named", f.wantPast, f.wantHealth)
	g := w.join("g", "transitive", "e", "f")
	g.await("a:inherited b:inherited e:named f:named", g.wantPast, g.wantHealth)

	// A log goes on beyond its inherited part, for the nodes that follow it.
	w.must(asShop(submitClaim)(w, []string{"bakery", "a", "u2"}))
	g.await("a:inherited b:inherited e:named f:named", g.wantPast)
	f.await("a:inherited b:inherited d:named e:named", func() {
		if _, body := f.get("/claims?domain=bakery.test"); !strings.Contains(string(body), client.ReasonMissingLog) {
			f.wrongf("a list hides what it lacks", "want the reason %s, got %s", client.ReasonMissingLog, body)
		}
	})
	f.startWith("a", "b", "d", "e")
	f.await("a:named b:named d:named e:named", f.wantPast, f.wantHealth)
}

// blockLiars has an operator decide that the past was invented, first by an observer and then by a peer that
// marks the observers. Invented records would look no different to the node.
func blockLiars(w *world) {
	const all = "a:inherited b:inherited d:named e:named"
	w.join("d", "allowlist", "a", "b")
	w.join("e", "allowlist", "a", "b")
	f := w.join("f", "transitive", "d", "e")
	f.await(all, f.wantPast)
	remaining := map[string]string{"b": "a:inherited d:named e:named", "d": "e:named"}
	for _, liar := range sorted(remaining) {
		w.must(blockPeer(f, []string{liar}))
		f.await(remaining[liar], f.wantNoDomain)
		f.restart()
		f.await(remaining[liar], f.wantNoDomain)
		w.must(f.lift("peer " + liar))
		f.await(all, f.wantPast)
	}
}

func markByOnePeer(w *world) {
	w.join("d", "transitive", "a", "b")
	e := w.join("e", "transitive", "a")
	f := w.join("f", "transitive", "d", "e")
	f.await("a:inherited d:named e:named", f.wantNoPast)
	e.startWith("a", "b")
	f.restart() // it reads the lists again
	f.await("a:inherited b:inherited d:named e:named", f.wantPast)
}

// closeStranger has two peers hold the closed log of b, which neither of them has named.
func closeStranger(w *world) {
	w.join("d", "transitive", "a")
	w.join("e", "transitive", "a")
	w.member("b").close()
	w.member("a").restart()
	time.Sleep(time.Minute)
	w.skip(50 * day)
	f := w.join("f", "allowlist", "d", "e")
	f.await("a:inherited d:named e:named", f.wantNoPast)
}

// join starts a node, and gives it time to copy its peers' logs.
func (w *world) join(name, admission string, peers ...string) *member {
	m := w.member(name)
	m.set("peers.admission", admission)
	m.startWith(peers...)
	time.Sleep(onePoll)
	return m
}

// await waits until the node has exactly these other observers, such as "a:past b:named", and passes some checks.
func (m *member) await(observers string, checks ...func()) {
	m.stage = "with the observers " + observers
	m.logf("QUESTIONS %s", m.stage)
	time.Sleep(onePoll)
	m.within(afterJoining, func() {
		if got := m.otherObservers(); got != observers {
			m.wrongf("the wrong nodes vote", "got %q, want %q", got, observers)
		}
		for _, check := range checks {
			check()
		}
	})
}

func (m *member) otherObservers() string {
	output, _ := m.mir(m.dir, "status --json --operator http://%s:81", m.address) // a dead peer changes the exit code
	var status client.Status
	m.must(json.Unmarshal([]byte(output), &status))
	var others []string
	for _, observer := range status.Machine.Observers {
		if observer.Domain != m.domain {
			others = append(others, strings.TrimSuffix(observer.Domain, ".test")+":"+observer.Role)
		}
	}
	slices.Sort(others)
	return strings.Join(others, " ")
}

// wantPast requires all claims and the newsroom's own word, and allows no excuse.
func (m *member) wantPast() {
	for _, c := range m.claims {
		if got := m.askAboutClaim(c)["status"]; got != "200" {
			m.wrongf("a claim is lost", "%s has the status %s, want 200", c.label, got)
		}
	}
	s := m.statements[0]
	if found, got := m.lookUp(s); got != nil && !position.OwnWord(got, nil) {
		m.wrongf("an honest statement is doubted", "got %q, want the word of %s", headline(found), s.domain)
	}
	_, body := m.get("/assertions?hash=" + hashOf(s.file) + "&domain=" + s.domain)
	if !strings.Contains(string(body), s.id) {
		m.wrongf("a look-up by domain misses a statement", "want %s, got %s", s.label, body)
	}
}

func (m *member) wantNoDomain() {
	if found, got := m.lookUp(m.statements[0]); got != nil && position.FindingOf(got, nil).Domain != "" {
		m.wrongf("less than a quorum confirms a domain", "got %q, want no verified domain", headline(found))
	}
}

// wantNoPast requires that the node holds both founders' logs, and does not believe them.
func (m *member) wantNoPast() {
	if held, err := m.logSizes(); held["a.test"] == 0 || held["b.test"] == 0 {
		m.wrongf("a log is not mirrored", "got %v and the error %v, want the logs of a and b", held, err)
	}
	m.wantNoDomain()
	c := m.claims[0]
	m.wantListed(c)
	if got := m.askAboutClaim(c)["status"]; got != "404" {
		m.wrongf("less than a quorum confirms a key", "%s has the status %s, want 404", c.label, got)
	}
}
