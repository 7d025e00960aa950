package archive

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/media"
	"mirnode/internal/media/convert"
	"mirnode/internal/media/likeness"
	"mirnode/internal/media/likeness/scan"
	"mirnode/internal/signing"
	"mirnode/protocol"
)

// This file computes and sends the codes that package signing finds to be missing.

// plan describes the run's statement about a file, as far as the home has been asked.
func (r *run) plan(f *file) *signing.Plan {
	plan := &signing.Plan{
		MediaType: f.cached.Facts.Type, Type: r.Type, Consent: r.Consent, Published: signing.PublishedIn(&f.status),
	}
	if f.staysWithoutCodes() {
		plan.Consent = signing.Consent{}
	}
	return plan
}

// openFamilies returns the families that a file may lack.
func (r *run) openFamilies(f *file) []signing.Family { return r.plan(f).Open(f.cached.Facts.Made) }

// missingRecords returns the records that a file lacks, and that have been computed.
func (r *run) missingRecords(f *file) (records []signing.Record) {
	made := f.cached.Facts.Made
	for _, family := range r.openFamilies(f) {
		if made.IsReady(family) {
			records = append(records, r.plan(f).Missing(made, family)...)
		}
	}
	return records
}

// code computes the codes that a file needs, unless the cache has them.
func (r *run) code(ctx context.Context, f *file) error {
	if r.wouldClaimUnseen(f) && !r.isAlone {
		return errors.New("it cannot be compared with the files that you have denied, because you have named it " +
			"with --no-content-code (to sign it anyway, name it alone with that flag)")
	}
	needed := slices.DeleteFunc(r.openFamilies(f), f.cached.Facts.Made.IsReady)
	if len(needed) == 0 {
		return nil
	}
	if err := r.fetchAgain(ctx, f); err != nil {
		return err
	}
	facts := f.cached.Facts
	scanned, free := f.content()
	defer free()
	if !needed[0].IsDetailed() || media.IsVideo(facts.Type) { // the search for a video's twins needs them too
		if err := r.prepareSearch(ctx, f, scanned); err != nil {
			return err
		}
	}
	if facts.Made == nil {
		facts.Made = signing.Codes{}
	}
	failures := []error{f.uncoded, likeness.ErrBlank} // the first is reported later, and an archive has many blank files
	hasWarned := false
	for _, family := range needed {
		err := facts.Made.Make(ctx, scanned, family)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err != nil && f.named != nil {
			f.named.Unmade[family] = err
		}
		if err != nil && !IsRepeated(err, failures) {
			failures = append(failures, err)
			r.report.note("%s", Unmade(f.name, family, err))
			hasWarned = true
		}
	}
	f.dirty = f.dirty || f.uncoded == nil
	if hasWarned && r.DryRun {
		f.dirty = false // so that the real run gives the same warning
	}
	return r.checkUnchanged(f)
}

// prepareSearch computes the codes by which the home compares a file with similar ones.
func (r *run) prepareSearch(ctx context.Context, f *file, scanned *scan.File) error {
	facts := f.cached.Facts
	own, _, asked, err := scanned.All(ctx)
	switch {
	case err != nil && facts.Type == scan.PDF: // many computers have no pdftoppm
		f.uncoded = err
	case err != nil && r.Type == protocol.IssuedBy && f.status.Assertion == "":
		// An archive also holds the fakes that a newsroom has corrected, so nothing is claimed unseen.
		if !r.isAlone {
			return fmt.Errorf("it cannot be compared with the files that you have denied (to sign it anyway, name "+
				"it alone): %w", err)
		}
		f.named.warn(f.name, "cannot be compared with the files that you have denied")
		f.uncoded = err
	case err != nil:
		f.uncoded = err
	case own.Bits == 0 || !own.Blank():
		facts.Asked = new(asked.Search(own))
	}
	return nil
}

// IsRepeated reports whether an error is among earlier ones. One cause often keeps several families from being
// made, and the signer is told once.
func IsRepeated(err error, earlier []error) bool {
	return slices.ContainsFunc(earlier, func(other error) bool { return other != nil && other.Error() == err.Error() })
}

// Unmade returns the sentence that tells a signer why a file lacks a family.
func Unmade(name string, family signing.Family, err error) string {
	switch {
	case errors.Is(err, convert.ErrNoSignature):
		return fmt.Sprintf("%s gets no ISO Video-Code, because %v. Its other codes still find its copies.", name, err)
	case family == signing.Code:
		return fmt.Sprintf("%s has no content code, so only exact copies of it are found: %v.", name, err)
	case family == signing.Further:
		return fmt.Sprintf("warning: %s has no codes of crops or frames, so only whole copies are found: %v.", name, err)
	case family == signing.Detail:
		return fmt.Sprintf("warning: %s has no detail code: %v.", name, err)
	}
	return fmt.Sprintf("warning: %s cannot be compared in full: %v.", name, err)
}

// CodesCommand returns the command that adds a family of codes to the statements about a file.
func CodesCommand(cmd *cobra.Command, path string, family signing.Family) string {
	command := cli.Suggested(cmd, "mir assertion match ") + cli.ShellQuote(path)
	if family.IsDetailed() {
		command += " --detail-code"
	}
	return command
}

// PublishedFor asks the issuer's home what is published for an active statement. The result is
// empty if there is no API key to ask with.
func PublishedFor(cmd *cobra.Command, node *cli.Client, s signing.Statement) (signing.Published, error) {
	if node.APIKey == "" {
		return nil, nil
	}
	statuses, err := (&home{cmd: cmd, node: node}).check(s.Type, []question{{Hash: s.Hash}})
	if err != nil || statuses[0].Assertion != s.ID {
		return nil, err
	}
	return signing.PublishedIn(&statuses[0]), nil
}

// sendCodes publishes the codes of the files that have just been signed, and of those that lacked them.
func (r *run) sendCodes(files []*file) error {
	files = slices.DeleteFunc(slices.Clone(files), func(f *file) bool { return f.settled && !f.created })
	var writes []*write
	refused := map[*file]error{}
	sentFrames := map[*file]bool{}
	for _, f := range files {
		statement := signing.Statement{ID: f.status.Assertion, Issuer: r.Issuer, Hash: f.cached.Facts.Hash, Type: r.Type}
		for _, record := range r.missingRecords(f) {
			sentFrames[f] = sentFrames[f] || record.Family() == signing.Frames
			w := &write{file: f}
			w.sign = func() (request writeRequest, err error) { // only now, because the payload states the time
				request.AssertionID = statement.ID
				request.ContentCode, err = r.Signer.SignCode(record, statement)
				return request, err
			}
			w.done = func(_ *client.WriteResult, err error) {
				if err == nil {
					return
				}
				refused[f] = err
				if f.named != nil {
					f.named.Unsent[record.Family()] = err
				}
			}
			writes = append(writes, w)
		}
	}
	if err := r.home.send(writes, nil); err != nil || r.named != nil {
		return err
	}
	for _, f := range files {
		if err := refused[f]; err != nil {
			r.fail(f, fmt.Errorf("it is signed, but its codes are not published: %s", cli.FaultOf(err).Message))
			continue
		}
		facts := f.cached.Facts
		asked := facts.Asked
		if facts.Asked != nil || len(facts.Made) > 0 {
			facts.Asked = nil
			facts.Made.Forget()
			f.dirty = true
		}
		if !f.created {
			r.settle(f, completed, "")
		}
		if sentFrames[f] && asked != nil {
			r.reportTwins(f, asked)
		}
	}
	return nil
}

// mentionRecordings tells a signer once that --detail-code has left out a recording.
func (r *run) mentionRecordings(f *file) {
	plan := r.plan(f)
	wanted := plan.Wanted()
	plan.Consent.Recordings = plan.Consent.Detail
	if len(plan.Wanted()) <= len(wanted) {
		return
	}
	r.recordingsMentioned.Do(func() {
		r.report.note("Recordings such as %s get detail codes only if you add --recordings. Those codes reveal "+
			"something about faces and words.", f.name)
	})
}
