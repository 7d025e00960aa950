package assertion

import (
	"slices"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/format/sharelink"
	"mirnode/internal/reading/position"
)

// A saved proof shows what was said when it was saved. This file asks the node what it knows today.

// provedFile is what a node has on record about a file that a saved proof is about.
type provedFile struct {
	*artifact
	answer   *lookup  // nil if the node has not given one
	cautions []string // about the proof's own statements
}

// addToday looks up each file that a valid proof is about. A proof that has failed could name any file.
func (c *signedChecker) addToday(s *signedFile) {
	for _, report := range s.SavedProof {
		if !report.genuine || report.payload == nil {
			continue
		}
		at := slices.IndexFunc(s.today, func(f provedFile) bool { return f.hash == report.askedFile })
		if at < 0 {
			at = len(s.today)
			s.today = append(s.today, c.askToday(report.askedFile, report.question))
			if answer := s.today[at].answer; answer != nil {
				s.Today = append(s.Today, answer.raw)
			}
		}
		file := &s.today[at]
		caution := file.cautionAbout(report.AssertionID)
		if caution == "" {
			continue
		}
		report.Cautions = append(report.Cautions, caution)
		if !slices.Contains(file.cautions, caution) {
			file.cautions = append(file.cautions, caution)
		}
	}
}

// askToday asks a question about the file with a hash. It leaves out the command's filter, which could hide
// a withdrawal.
func (c *signedChecker) askToday(hash string, link sharelink.Question) provedFile {
	file := provedFile{artifact: remoteArtifact(hash)}
	file.link = link
	domains, err := keyLookup(c.cmd)
	if err == nil {
		file.answer, err = askBest(c.cmd, c.node, file.artifact, file.question(c.cmd, domains), new(asker), nil)
	}
	if err != nil && link.String() != hash && cli.FaultOf(err).Refusal != nil {
		// A node that lacks a statement in the question may still know something about the file.
		return c.askToday(hash, sharelink.Question{ID: hash})
	}
	if err != nil {
		cli.Note(c.cmd, "warning: %s", cli.FaultOf(err).Message)
	}
	return file
}

// cautionAbout returns a warning unless the node lists a statement as active. The answer's own sentences may be
// about other statements.
func (f *provedFile) cautionAbout(id string) string {
	if f.answer == nil {
		return "No node has said whether a statement in this proof has been withdrawn."
	}
	listed := f.answer.answer().Listed
	at := slices.IndexFunc(listed, func(said *position.Said) bool { return said.Assertion.ID == id })
	switch {
	case at < 0:
		return f.answer.host + " does not list a statement in this proof, so it may have been withdrawn or replaced."
	case listed[at].Assertion.Revoked:
		return f.answer.host + " says that a statement in this proof has been withdrawn or replaced."
	}
	return ""
}
