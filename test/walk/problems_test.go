package walk_test

import (
	"encoding/json"
	"net/http"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/rules/problems"
	"mirnode/protocol"
)

// probeDomain signs the claims with which the test finds out whether a node accepts any. No story touches it.
const probeDomain = "probe.test"

// status returns the node's status as its operator gets it.
func (m *member) status() *client.Status {
	var status client.Status
	output, err := m.mir(m.dir, "status --json --operator http://%s:81", m.address)
	if json.Unmarshal([]byte(output), &status) != nil {
		m.wrongf("a node has no status", "%v", err)
	}
	return &status
}

// ownProblems leaves out a lack of space on the disk that the test runs on, for which no node is to blame.
func ownProblems(list []client.Problem) []client.Problem {
	return slices.DeleteFunc(slices.Clone(list), func(p client.Problem) bool { return p.Name == problems.DiskLow })
}

// wantRefusalsExplained checks that a node which refuses good claims for a minute has a problem on its list. The
// test does not ask for the status any earlier, so the node has to notice by itself.
func (w *world) wantRefusalsExplained() {
	const attempts = 4
	refusing := slices.DeleteFunc(w.nodes(), func(m *member) bool { return m.process == nil || m.isMirror() })
	for attempt := range attempts + 1 {
		refusing = slices.DeleteFunc(refusing, (*member).acceptsGoodClaim)
		if len(refusing) > 0 && attempt < attempts {
			time.Sleep(time.Minute / attempts)
		}
	}
	for _, m := range refusing {
		if len(ownProblems(m.status().Problems)) == 0 {
			m.wrongf("a node fails in silence", "it has refused good claims for a minute, want a problem on its list")
		}
	}
}

func (m *member) acceptsGoodClaim() bool {
	draft := protocol.Draft{
		Type: "mir.transaction.completed", Domain: probeDomain,
		Subject: protocol.Subject(probeDomain, m.unique("probe%d")), Timestamp: timestamp(time.Now().Add(-m.behind)),
	}
	claim, err := draft.Sign(m.probeKey.private)
	m.must(err)
	answer, err := m.public.Do(m.t.Context(), client.Request{Method: http.MethodPost, Path: "/claims", Body: claim.Raw()})
	if err == nil {
		err = answer.Err()
	}
	m.logf("  %s answers a good claim with %v", m.name, err)
	return err == nil
}

// wantNoProblems checks a node of a healed federation. It must not even have a trouble that would become a problem
// if the test waited for longer. A newcomer whom nobody names is right to say that its records are unpublished.
func (m *member) wantNoProblems() {
	status := m.status()
	isNamed := slices.ContainsFunc(m.nodes(), func(other *member) bool {
		return !other.isMirror() && slices.Contains(other.peers(), m.domain)
	})
	found := ownProblems(slices.Concat(status.Problems, problems.Pending(status)))
	if slices.Equal(m.peers(), []string{namedForger}) {
		found = m.wantUnpublished(found)
	}
	for _, p := range found {
		if p.Name != problems.Unpublished || isNamed {
			m.wrongf("a healthy node has the problem "+p.Name, "%s (%s)", p.Message, p.Remedy)
		}
	}
}

// wantUnpublished requires that a node notices that its only peer copies nothing, and returns its other problems.
func (m *member) wantUnpublished(found []client.Problem) []client.Problem {
	isUnpublished := func(p client.Problem) bool { return p.Name == problems.Unpublished }
	if !slices.ContainsFunc(found, isUnpublished) {
		m.wrongf("a node fails in silence", "its only peer copies nothing, want the problem %s", problems.Unpublished)
	}
	return slices.DeleteFunc(found, isUnpublished)
}
