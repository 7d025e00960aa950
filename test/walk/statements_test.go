package walk_test

import (
	"cmp"
	"encoding/json"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"mirnode/protocol"
)

var assertionID = regexp.MustCompile(`assertion_[0-9a-f]{16,}`)

// lastActive returns the issuer's latest statement that is sure to stand, or nil. It is the one on
// which the verbs about a statement act.
func (p *person) lastActive() *statement {
	for _, s := range slices.Backward(p.statements) {
		if s.by == p && !s.withdrawn && !s.forged && !s.unsure {
			return s
		}
	}
	return nil
}

// sign runs a command that makes a statement about a file, and notes the statement.
func (p *person) sign(file, format string, args ...any) (*statement, error) {
	output, err := p.run(format+" --json", args...)
	if err != nil {
		return nil, err
	}
	var written struct {
		Assertion struct{ ID, KeyFingerprint string }
	}
	p.must(json.Unmarshal([]byte(output), &written))
	id := cmp.Or(written.Assertion.ID, assertionID.FindString(output))
	if slices.ContainsFunc(p.statements, func(s *statement) bool { return s.id == id }) {
		return nil, errPointless
	}
	s := &statement{file: file, by: p, issuer: p.id}
	s.record = p.newRecord(id, file, p.keys[written.Assertion.KeyFingerprint])
	p.logf("  %s is %s", s.label, s.id)
	p.statements = append(p.statements, s)
	return s, nil
}

// assert signs a file, or a new one if the issuer has signed that file already. The issuer "herald"
// denies its files, and all others claim theirs.
func (p *person) assert(file string, k *key) (*statement, error) {
	kind := protocol.IssuedBy
	if p.name == "herald" {
		kind = protocol.NotIssuedBy
	}
	if slices.ContainsFunc(p.statements, func(s *statement) bool { return s.by == p && s.file == file && !s.withdrawn }) {
		file = p.unique(file + "-%d")
	}
	path := p.write(filepath.Join(p.dir, file), []byte(file))
	return p.sign(file, "assert %s --type %s --key %s --yes", path, kind, k.file) // an intruder claims denied files
}

func assertFile(p *person, _ *member, args []string) error {
	_, err := p.assert(args[0], p.key)
	return err
}

func (p *person) withdraw(s *statement, m *member, k *key) error {
	if s == nil || k == nil {
		return errPointless
	}
	s.withdrawals = append(s.withdrawals, signature{k, time.Now()})
	return p.command("assertion revoke %s --key %s --node %s", s.id, k.file, m.url)()
}

func withdrawAtHome(p *person, _ *member, _ []string) error { return withdrawAt(p, p.home, nil) }

func withdrawAt(p *person, m *member, _ []string) error {
	s := p.lastActive()
	if s == nil || m.process == nil {
		return errPointless
	}
	err := p.withdraw(s, m, p.key)
	s.withdrawn = err == nil
	s.unsure = err != nil
	return err
}

func supersede(p *person, _ *member, _ []string) error {
	s := p.lastActive()
	if s == nil || p.home.process == nil {
		return errPointless
	}
	s.withdrawals = append(s.withdrawals, signature{p.key, time.Now()})
	_, err := p.sign(s.file, "assertion supersede %s --context %s", s.id, p.unique("edition%d"))
	s.withdrawn = err == nil
	s.unsure = err != nil
	return err
}

func editTitle(p *person, _ *member, _ []string) error {
	s := p.lastActive()
	if s == nil {
		return errPointless
	}
	return p.command("assertion edit %s --display-name %s", s.id, p.unique("title%d"))()
}

// revokeAgain repeats the issuer's latest withdrawal at its home, with its present key.
func revokeAgain(p *person, _ *member, _ []string) error {
	for _, s := range slices.Backward(p.statements) {
		if s.by == p && s.withdrawn {
			return p.command("assertion revoke %s --key %s", s.id, p.key.file)()
		}
	}
	return errPointless
}
