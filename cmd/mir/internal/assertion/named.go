package assertion

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/cmd/mir/internal/archive"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/amount"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/signing"
	"mirnode/protocol"
	"mirnode/translog"
)

// This file signs named files as a run of package archive. It prints each assertion, and saves its receipt.

// namedSigner is the [archive.Signer] for named files.
type namedSigner struct {
	importSigner
	artifacts []*artifact
	byFacts   map[*archive.Facts]*artifact
	ids       map[*artifact]string // of the new assertions
	// furtherCodes has, by a file's hash, how many codes of crops or frames the key's vault has
	// signed.
	furtherCodes map[string]int

	told    []bool // for each artifact, whether its result has been printed
	anyHeld bool
	worst   error // the exit code of the latest file that was not signed, or nil
}

// assertNamed reads and signs the files that the arguments name. yes accepts the files that need a yes.
func (signer *assertionSigner) assertNamed(kind protocol.AssertionType, yes bool, args []string) error {
	stamps := make([]archive.Stamp, len(args))
	for i, arg := range args {
		stamps[i], _ = archive.StampOf(arg) // an argument may be a hash, and reading reports a missing file
	}
	artifacts, err := signer.artifacts(args)
	if err != nil {
		return err
	}
	s := &namedSigner{
		importSigner: importSigner{assertionSigner: signer, kind: kind}, artifacts: artifacts,
		byFacts: map[*archive.Facts]*artifact{}, ids: map[*artifact]string{}, furtherCodes: map[string]int{},
		told: make([]bool, len(artifacts)),
	}
	files := make([]archive.Named, len(artifacts))
	for i, a := range artifacts {
		files[i] = archive.Named{Name: a.path, Title: a.name(), Facts: &archive.Facts{Hash: a.hash, Size: a.size, Type: a.mime}}
		s.byFacts[files[i].Facts] = a
		if a.remote {
			continue
		}
		files[i].Content = a.scan(signer.cmd)
		if a.scanned.Path() == args[i] { // it is no pipe
			files[i].Stamp = stamps[i]
		}
	}
	// A mistake in a flag is reported once, and before the home is asked.
	if err := s.checkFlags(artifacts[0]); err != nil {
		return err
	}
	options := archive.Options{Type: kind, Consent: consentOf(signer.cmd), Yes: yes}
	if options.Account, err = signer.account(s); err != nil {
		return err
	}
	run, err := archive.NewNamedRun(signer.cmd, options, files)
	if err != nil {
		return err
	}
	return s.finish(run.Sign(s.tell))
}

// Assertion implements archive.Signer.
func (s *namedSigner) Assertion(_ string, _ archive.Article, facts *archive.Facts, mark bool) (any, string, error) {
	a := s.byFacts[facts]
	draft, err := s.draft(s.kind, a)
	if err != nil {
		return nil, "", exitOf(err)
	}
	body, id, err := s.assertionOf(draft, a, mark)
	if err != nil {
		return nil, "", exitOf(err)
	}
	return body, id, nil
}

// checkFlags returns an error if the flags cannot make an assertion about an artifact.
func (s *namedSigner) checkFlags(a *artifact) error {
	draft, err := s.draft(s.kind, a)
	if err == nil {
		_, err = checkRequest(draft, s.metadata(a))
	}
	return err
}

// SignCode implements archive.Signer.
func (s *namedSigner) SignCode(record signing.Record, statement signing.Statement) (body any, err error) {
	payload, count, err := record.Payload(statement, time.Now(), s.key.FitCodes)
	if err != nil {
		return nil, err
	}
	if record.Family() == signing.Further {
		s.furtherCodes[statement.Hash] = count
	}
	return s.sign(payload)
}

// exitOf returns an error with the exit code that it would give the command.
func exitOf(err error) *cli.Exit {
	if end, hasCode := errors.AsType[*cli.Exit](err); hasCode {
		return end
	}
	return cli.Misuse(err)
}

// tell prints what has become of a file. A failure concerns only that file.
func (s *namedSigner) tell(index int, result *archive.Result) {
	a := s.artifacts[index]
	defer a.forgetPicture()
	var err error
	switch {
	case result.Proven == nil:
		err = s.explainUnsigned(a, result)
	case !s.told[index]:
		err = s.tellSigned(a, result)
	}
	s.told[index] = true
	if err == nil && result.Proven != nil && !result.CodesFollow {
		err = s.tellRest(a, result)
	}
	if err != nil {
		s.fail(a, err)
	}
}

// fail reports why there is no assertion about a file. The error about a file that is named alone is the
// command's own.
func (s *namedSigner) fail(a *artifact, err error) {
	s.worst = err
	if len(s.artifacts) > 1 {
		printFileError(s.cmd, a.path, err)
		s.worst = &cli.Exit{Code: exitOf(err).Code}
	}
}

// explainUnsigned returns the error for a file that is signed already, is held back or has failed.
func (s *namedSigner) explainUnsigned(a *artifact, result *archive.Result) error {
	if held, isHeld := errors.AsType[*archive.HeldError](result.Err); isHeld && len(s.artifacts) == 1 {
		return cli.Rejected(cli.WithHint(a.path+" is "+held.Error(),
			"If you are sure that the file is yours, run the command at a terminal, or add --yes."))
	} else if isHeld {
		s.anyHeld = true
		return result.Err
	}
	refusal := result.Err
	if result.Earlier != "" { // the home would answer this, so the run has not sent the assertion
		refusal = cli.Rejected(&cli.Fault{
			Message: fmt.Sprintf("the issuer already has an active %s for this artifact: %s", s.kind, result.Earlier),
			Refusal: &client.Error{Status: http.StatusBadRequest},
		})
	}
	draft, err := s.draft(s.kind, a)
	if err != nil {
		return err
	}
	return s.adviseOnRepeat(s.explainRefusal(refusal, draft), s.kind, a)
}

// tellSigned saves the receipt of a new assertion, and prints it.
func (s *namedSigner) tellSigned(a *artifact, result *archive.Result) error {
	created, answer, payload, err := writtenOf(result)
	if err != nil {
		return err
	}
	kept := s.saveReceipt(payload.ID(), append(result.Proven, '\n'))
	if err := s.printAnswer(created, answer, payload, a.path, kept); err != nil {
		return err
	}
	if result.Before.Opposite != nil {
		s.warnOfContradiction(payload)
	}
	s.ids[a] = payload.ID()
	return nil
}

// tellRest says what there is to say about the codes of a new assertion, and about similar files.
func (s *namedSigner) tellRest(a *artifact, result *archive.Result) error {
	statement := signing.Statement{ID: s.ids[a], Issuer: s.id.IssuerID, Hash: a.hash, Type: s.kind}
	var err error
	if result.Marked {
		cli.Note(s.cmd, "%s gets no codes, because it was named with --no-content-code before. To publish them, run: %s",
			a.path, archive.CodesCommand(s.cmd, a.path, signing.Code))
	} else {
		err = s.tellCodes(a, statement, result)
	}
	for _, warning := range result.Warnings {
		cli.Note(s.cmd, "%s", warning)
	}
	if s.kind == protocol.NotIssuedBy && s.canCompare(a) {
		s.adviseOnVideo(a, archive.NoteClaims(s.cmd, a.path, result.Before.Claimed))
	}
	return err
}

// tellCodes says which codes the run has published for a file, as [publisher.complete] does.
func (s *namedSigner) tellCodes(a *artifact, statement signing.Statement, result *archive.Result) error {
	plan := signing.Plan{MediaType: a.mime, Type: s.kind, Consent: consentOf(s.cmd)}
	p := s.publisherOf(a)
	p.made = result.Made
	p.explainOmissions(plan)
	hasFrames := false
	for _, family := range plan.Wanted() {
		p.noteMade(family, plan.Consent, result.Unmade[family])
		if len(plan.Missing(p.made, family)) == 0 {
			continue
		}
		if err := result.Unsent[family]; err != nil {
			return p.unpublished(family, err)
		}
		p.announce(family, p.made[family], s.furtherCodes[a.hash])
		hasFrames = hasFrames || family == signing.Frames
	}
	if hasFrames {
		return p.reportTwins(statement)
	}
	return nil
}

// writtenOf returns the answer that POST /assertions would have given, also as JSON, and the signed
// payload.
func writtenOf(result *archive.Result) (*client.Written, []byte, *protocol.AssertionPayload, error) {
	var proven client.ProvenAssertion
	var raw struct {
		Assertion json.RawMessage `json:"assertion"`
	}
	if err := cmp.Or(client.Decode(result.Proven, &proven), json.Unmarshal(result.Proven, &raw)); err != nil {
		return nil, nil, nil, cli.WrongAnswer("%w", err)
	}
	record, err := protocol.ParseAssertion([]byte(proven.Proof.Record))
	if err != nil {
		return nil, nil, nil, cli.WrongAnswer("its record is invalid: %w", err)
	}
	written := writtenFrom(&proven, result.Lookup)
	written.Duplicate = result.Duplicate
	answer, err := strictjson.Marshal(struct {
		Assertion json.RawMessage `json:"assertion"`
		Duplicate bool            `json:"duplicate,omitzero"`
		Origin    string          `json:"origin"`
		Index     uint64          `json:"index"`
		Receipt   string          `json:"receipt"`
		Lookup    string          `json:"lookup"`
	}{raw.Assertion, written.Duplicate, written.Origin, written.Index, written.Receipt, written.Lookup})
	return written, answer, &record.Payload, err
}

// writtenFrom makes the answer to a write from an assertion's proof and the link to share.
func writtenFrom(proven *client.ProvenAssertion, link string) *client.Written {
	written := &client.Written{Assertion: proven.Assertion, Receipt: proven.Proof.Receipt, Lookup: link}
	if receipt, err := translog.ParseReceipt([]byte(written.Receipt)); err == nil {
		written.Index = receipt.Index
		written.Origin, _ = translog.NoteOrigin(receipt.Checkpoint) // a bad receipt fails when it is verified
	}
	return written
}

// finish prints what concerns the whole run, and returns the error that ends the command. stopped
// is why the run has ended early, or nil.
func (s *namedSigner) finish(run string, stopped error) error {
	first := slices.Index(s.told, false)
	ended := cmp.Or(stopped, s.worst)
	if stopped != nil && first >= 0 && s.cmd.Context().Err() == nil {
		s.fail(s.artifacts[first], stopped)
		ended = s.worst
		untold := slices.DeleteFunc(slices.Clone(s.told), func(isTold bool) bool { return isTold })
		if further := len(untold) - 1; further > 0 {
			cli.Note(s.cmd, "Stopped without an answer about %s. It is safe to run the command again with all the "+
				"files.", amount.Count(further, "further file"))
		}
	}
	if cli.WantsJSON(s.cmd) {
		return ended
	}
	if s.anyHeld {
		cli.Note(s.cmd, "A file that is held back may be a fake, or somebody else's work. If you are sure that it is "+
			"yours, name it alone.")
	}
	s.noteReceipts()
	if run != "" {
		cli.Note(s.cmd, "To undo this run: mir assertion revoke --run %s", run)
	}
	return ended
}
