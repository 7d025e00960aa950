package walk_test

import (
	"net/http"
	"regexp"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/trust/position"
)

// This file compares each node with what people were promised, because all nodes can be wrong alike.

// A claim is one that a node has acknowledged.
type claim struct {
	id, label, domain, user string
	raw                     []byte
	key                     *key // nil if a home has signed it
	made, erasureDue        time.Time

	erased bool
	forged bool // its key was stolen or had ended
	unsure bool // a failed request to erase it may have been logged, or no quorum saw its key
}

// A statement is one that a home has acknowledged.
type statement struct {
	id, label, file, issuer string
	by                      *person
	domain                  string
	made                    time.Time
	key                     *key   // only its fingerprint
	noticeKeys              []*key // those that have declared the thefts in which it was signed or withdrawn
	keyReportedBy           *key   // the one that has declared the theft of its key, if any

	leads     bool // an intruder has contradicted it, and it must still come first
	withdrawn bool // or superseded
	forged    bool // its key was stolen or had ended
	nearTheft bool // it was signed within maxSkew before a theft
	unsure    bool // a withdrawal has failed, and may still have been logged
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
	case c.unsure:
	case c.erased && served:
		m.wrongf("an erased claim is served", "%s has the status 200, want 404 or 410", c.label)
	case !c.erased && !c.forged && !served:
		m.wrongf("a claim is lost", "%s has the status %s, want 200", c.label, got["status"])
	case !served || m.skewed:
	case flagged && !c.forged:
		m.wrongf("an honest claim is flagged", "%s has a key that is %s, want it to count", c.label, got[".key.status"])
	case !flagged && c.forged:
		m.wrongf("a thief's claim counts", "%s has a key that is %s, want it flagged", c.label, got[".key.status"])
	}
}

func (m *member) wantStatement(s *statement) {
	found, err := m.public.LookUp(m.t.Context(), hashOf(s.file), "")
	if err != nil {
		m.wrongf("a look-up fails", "%s: %v", s.file, err)
		return
	}
	i := slices.IndexFunc(found.Assertions, func(a client.Assertion) bool { return a.ID == s.id })
	if i < 0 {
		m.wrongf("a statement is lost", "got %q, want %s", headline(found), s.label)
		return
	}
	got := &found.Assertions[i]
	domain := position.FindingOf(got, nil).Domain
	switch {
	case s.unsure:
	case s.withdrawn && !got.Revoked:
		m.wrongf("a withdrawn statement stands", "got %q, want %s withdrawn", headline(found), s.label)
	case !s.forged && !slices.Contains(s.by.owned, domain):
		m.wrongf("a statement loses its domain", "got %q, want %s from %s", headline(found), s.label, s.by.domain)
	case s.withdrawn || m.skewed:
	case got.Revoked:
		m.wrongf("a withdrawal without authority counts", "got %q, want %s to stand", headline(found), s.label)
	case s.forged && position.OwnWord(got, nil):
		m.wrongf("an ended key speaks for its domain", "got %q, want %s disowned", headline(found), s.label)
	case !s.forged && !position.OwnWord(got, nil):
		m.wrongf("an honest statement is doubted", "got %q, want %s as the domain's own word", headline(found), s.label)
	case s.leads && (found.Positions[0].Assertion != s.id || firstShown(found) != s.id):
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
// first and the last statement. docs/reference/key-ends.md lists the statements that are unproved.
func (w *world) wantProofs() {
	if w.forgers != nil { // their logs have no index, so no proof can cover them
		return
	}
	var files []string
	if n := len(w.statements); n > 0 {
		files = slices.Compact([]string{w.statements[0].file, w.statements[n-1].file})
	}
	for _, m := range []*member{w.member("b"), w.member("late")} {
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
	if got := match[proofVerdict.SubexpIndex("verdict")]; !slices.Contains(want, got) {
		m.wrongf("a proof is "+got, "want one of %v for the file %s, got %s", want, file, match[0])
	}
}
