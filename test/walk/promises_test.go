package walk_test

import (
	"net/http"
	"regexp"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/reading/position"
)

// This file compares each node with what people were promised, because all nodes can be wrong alike.

// A signature says which key signed something, and when.
type signature struct {
	key  *key // nil if a home has signed a claim
	made time.Time
}

// A record is a claim or a statement that a node has acknowledged.
type record struct {
	signature
	id, label, domain string
	withdrawals       []signature // of a statement, with or without authority

	forged bool // its key was stolen or disowned, or had ended
	stray  bool // an intruder has signed it and no report is in force, so the nodes need only agree
	unsure bool // a request to erase or withdraw it has failed, and may still have been logged
}

func (p *person) newRecord(id, name string, k *key) record {
	return record{
		signature: signature{k, time.Now()}, id: id, label: p.unique(name + "#%d"), domain: p.domain, stray: p.intrudes,
	}
}

type claim struct {
	record
	user       string
	raw        []byte
	node       *member // where it was submitted
	flaggedBy  *key    // the signer of the notice that makes it a thief's, or nil
	erasureDue time.Time
	erased     bool

	savedByDelay bool // from an intruder's erasure notice
}

type statement struct {
	record
	file, issuer string
	by           *person
	leads        bool // an intruder has contradicted it, and it must still come first
	withdrawn    bool // or superseded
	datedByOne   bool // a founder has said that only one log dates its withdrawal
}

func (m *member) wantPromises() {
	for _, c := range m.claims {
		m.wantClaim(c)
	}
	for _, s := range m.statements {
		m.wantStatement(s)
	}
	for _, name := range sorted(m.people) {
		m.wantMoves(m.people[name])
	}
}

func (m *member) wantClaim(c *claim) {
	got := m.askAboutClaim(c)
	served := got["status"] == "200"
	flagged := got[".key.loggedAfterEnd"] == "true"
	switch {
	case c.erased && served:
		m.wrongf("an erased claim is served", "%s has the status 200, want 404 or 410", c.label)
	case !served && (c.erased || c.unsure || c.forged || m.mayLack(c)):
	case !served:
		m.wrongf("a claim is lost", "%s has the status %s, want 200", c.label, got["status"])
	case flagged == c.forged || c.stray || m.mayMisjudge(&c.record):
	case flagged:
		m.wrongf("an honest claim is flagged", "%s has a key that is %s, want it to count", c.label, got[".key.status"])
	default:
		m.wrongf("a thief's claim counts", "%s has a key that is %s, want it flagged", c.label, got[".key.status"])
	}
}

// lookUp returns the answer about a statement's file, and the statement in it. It reports a failure and
// returns nil if the node lacks the statement.
func (m *member) lookUp(s *statement) (*client.Lookup, *client.Assertion) {
	found, err := m.public.LookUp(m.t.Context(), hashOf(s.file), "")
	if err != nil {
		m.wrongf("a look-up fails", "%s: %v", s.file, err)
		return nil, nil
	}
	i := slices.IndexFunc(found.Assertions, func(a client.Assertion) bool { return a.ID == s.id })
	if i < 0 {
		m.wrongf("a statement is lost", "got %q, want %s", headline(found), s.label)
		return nil, nil
	}
	if found.Assertions[i].RevocationDatedBy != "" && slices.Contains(m.founders, m.name) {
		s.datedByOne = true
	}
	return found, &found.Assertions[i]
}

func (m *member) wantStatement(s *statement) {
	found, got := m.lookUp(s)
	if got == nil || s.stray {
		return
	}
	wrong := func(kind, want string) {
		if !m.mayMisjudge(&s.record) {
			m.wrongf(kind, "got %q, want %s %s", headline(found), s.label, want)
		}
	}
	switch {
	case s.forged && position.OwnWord(got, nil):
		wrong("an ended key speaks for its domain", "disowned")
	case m.mayDoubt(s, got):
	case !s.forged && !slices.Contains(s.by.owned, position.FindingOf(got, nil).Domain):
		m.wrongf("a statement loses its domain", "got %q, want %s from %s", headline(found), s.label, s.by.domain)
	case s.withdrawn && !got.Revoked:
		wrong("a withdrawn statement stands", "withdrawn")
	case got.Revoked && (s.withdrawn || s.unsure):
	case got.Revoked:
		wrong("a withdrawal without authority counts", "to stand")
	case !s.forged && !position.OwnWord(got, nil):
		wrong("an honest statement is doubted", "as the domain's own word")
	default:
		m.wantLead(s, found)
	}
}

// wantLead requires that a statement comes before that of an intruder, if only those two speak of its file.
func (m *member) wantLead(s *statement, found *client.Lookup) {
	byIntruder := func(other *statement) bool { return other.file == s.file && other.by.intrudes }
	onlyThoseTwo := len(found.Assertions) == 2 && slices.ContainsFunc(m.statements, byIntruder)
	contested := s.leads && !s.withdrawn && !s.unsure && onlyThoseTwo
	if !contested || m.mayMisjudge(&s.record) {
		return
	}
	if len(found.Positions) == 0 || found.Positions[0].Assertion != s.id || firstShown(found) != s.id {
		m.wrongf("an intruder hides a statement", "got %q, want %s first", headline(found), s.label)
	}
}

// firstShown returns the ID of the statement that a reader sees first.
func firstShown(found *client.Lookup) string {
	return position.Weigh(position.Evidence{Lookup: found}).Shown[0].Assertion.ID
}

// wantMoves requires that each of an issuer's IDs leads to its present one.
func (m *member) wantMoves(p *person) {
	for _, id := range p.ids {
		switch record, err := m.public.Issuer(m.t.Context(), id); {
		case err != nil:
			m.wrongf("an issuer is lost", "%s: %v", p.name, err)
		case record.Issuer.Party() != p.id:
			m.wrongf("a move is lost or invented", "an ID of %s leads to %s, want %s", p.name, record.Issuer.Party(), p.id)
		}
	}
}

func (m *member) wantHealth() {
	switch found, err := m.public.LookUp(m.t.Context(), hashOf("unknown"), ""); {
	case err != nil:
		m.wrongf("a look-up fails", "an unknown file: %v", err)
	case found.Coverage.State != client.CoverageCurrent:
		_, details := m.get("/coverage")
		m.wrongf("answers are incomplete", "the coverage is %s %v, want it current: %s",
			found.Coverage.State, found.Coverage.Reasons, details)
	}
	if forks, err := m.public.Forks(m.t.Context()); len(forks) > 0 || (err != nil && !m.isMirror()) {
		m.wrongf("a log has forked", "got %d forks and the error %v, want neither", len(forks), err)
	}
	if status, body := m.get("/readyz"); status != http.StatusOK {
		m.wrongf("a node is not ready", "got %d, want 200: %s", status, body)
	}
}

var proofVerdict = regexp.MustCompile(`"verdict": ?"(?P<verdict>\w+)".*`)

// wantProofs asks an old and a new node to prove their answers about an unknown file, and about the
// first and the last statement. docs/spec/keys.md lists the statements that are unproved.
func (w *world) wantProofs() {
	if w.forgers != nil { // their logs have no index, so no proof can cover them
		return
	}
	var files []string
	if n := len(w.statements); n > 0 {
		files = slices.Compact([]string{w.statements[0].file, w.statements[n-1].file})
	}
	for _, m := range []*member{w.elder(), w.member("late")} {
		m.wantProof("unknown", "complete")
		for _, file := range files {
			m.wantProof(file, "complete", "unproved")
		}
	}
}

func (m *member) wantProof(file string, want ...string) {
	output, err := m.mir(m.world.dir, "lookup %s --prove --network development --json --node %s", hashOf(file), m.url)
	match := proofVerdict.FindStringSubmatch(output)
	if match == nil {
		m.wrongf("a proof has no verdict", "%s: %v %s", file, err, output)
		return
	}
	got := match[proofVerdict.SubexpIndex("verdict")]
	excused := m.mayAdmitGaps(output) || (got == "unproved" && m.mayLackSkippedLog(output))
	if !slices.Contains(want, got) && !excused {
		m.wrongf("a proof is "+got, "want one of %v for the file %s, got %s", want, file, match[0])
	}
}
