package archive

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/media"
	"mirnode/protocol"
)

// sign sends what the unsettled files of a prepared batch need. It asks about them again, with their
// codes this time, and also because an earlier batch may have signed a copy.
func (r *run) sign(files []*file) error {
	if err := r.check(unsettled(files), true); err != nil {
		return err
	}
	var assertions []*write
	var refused []refusedFile
	for _, f := range unsettled(files) {
		if f.uncoded != nil {
			r.report.note("warning: %s has no content code, so it is not compared with other files, and only "+
				"exact copies of it are found: %v.", f.name, f.uncoded)
		}
		for _, family := range r.openFamilies(f) {
			if caution := f.cached.Facts.Made[family].Caution; caution != "" {
				r.report.note("warning: %s %s.", f.name, caution)
			}
		}
		if r.Type == protocol.NotIssuedBy {
			for _, warning := range claimWarnings(r.cmd, f.name, f.status.Claimed) {
				r.report.note("%s", warning)
			}
		}
		hash := f.cached.Facts.Hash
		_, isListed := r.listed[hash]
		isApproved := r.approved == nil || r.approved.covers(hash, r.listingOf(f))
		change := r.changeOf(f)
		switch {
		case change == signedBefore:
			r.settle(f, signedBefore, "")
		case !isApproved:
			r.settle(f, leftOut, "was not in the summary that you agreed to")
		case r.DryRun && change == signed && isListed:
			r.settle(f, repeated, "is the same as another file")
		case r.DryRun:
			if !isListed {
				r.listed[hash] = r.listingOf(f)
			}
			r.settle(f, change, "")
		case change == dated:
			assertions = append(assertions, r.dateWrite(f))
		case change == signed:
			assertions = append(assertions, r.assertionWrite(f, &refused))
		}
	}
	err := r.home.send(assertions, r.noteAssertions)
	if r.isAlone && cli.AnswerLost(err) && r.home.findLost(assertions[0]) {
		err = nil
	}
	err = cmp.Or(err, r.journal.flushReceipts())
	r.settleRefused(refused)
	if err == nil && r.codesFollow() && files[0].created {
		err = r.codeAfterwards(files[0])
	}
	if err == nil {
		err = r.sendCodes(files)
	}
	if err == nil {
		err = r.sendMarks(files)
	}
	return err
}

// changeOf returns what the run would publish about a file, or signedBefore if that is nothing.
func (r *run) changeOf(f *file) kind {
	switch {
	case r.AddDates && r.lacksDate(f):
		return dated
	case f.status.Assertion == "":
		return signed
	case len(r.missingRecords(f)) > 0:
		return completed
	}
	return signedBefore
}

// refusedFile is a file whose assertion the home has refused.
type refusedFile struct {
	file *file
	err  error
}

// settleRefused asks about refused files again, because another run may have signed them meanwhile.
func (r *run) settleRefused(refused []refusedFile) {
	if len(refused) == 0 {
		return
	}
	questions := make([]question, len(refused))
	for i, refusal := range refused {
		questions[i].Hash = refusal.file.cached.Facts.Hash
	}
	statuses, err := r.home.check(r.Type, questions)
	for i, refusal := range refused {
		if err != nil || statuses[i].Assertion == "" {
			r.fail(refusal.file, refusal.err)
			continue
		}
		refusal.file.status = statuses[i]
		r.settle(refusal.file, signedBefore, "")
	}
}

// check asks the home about files, and settles those that need no write or must not get one.
func (r *run) check(files []*file, withCodes bool) error {
	questions := make([]question, len(files))
	for i, f := range files {
		questions[i].Hash = f.cached.Facts.Hash
		saysWhose := r.Type == protocol.IssuedBy || r.Type == protocol.NotIssuedBy
		compared := withCodes && r.Consent.Copies && saysWhose && f.status.Assertion == ""
		if compared {
			questions[i].Codes = f.cached.Facts.Asked
		}
	}
	statuses, err := r.home.check(r.Type, questions)
	if err != nil {
		return err
	}
	for i, f := range files {
		f.status = statuses[i]
		f.status.Claims = slices.DeleteFunc(f.status.Claims, func(claim client.RelatedAssertion) bool {
			accepted := slices.Contains(r.AlsoClaimedBy, claim.Domain)
			if claim.Newcomer && !accepted {
				f.warning = "or a file like it is also claimed by " + claim.Domain + ", a new domain that readers see after yours"
			}
			return accepted || claim.Newcomer
		})
	}
	resembling := slices.DeleteFunc(slices.Clone(files), func(f *file) bool {
		return len(f.status.Denied)+len(f.status.Claims) == 0
	})
	r.onAllCores(r.cmd.Context(), resembling, r.compareRelated)
	for _, f := range unsettled(files) {
		r.object(f)
		if !f.settled && f.status.Assertion != "" && !r.mayAddTo(f) {
			r.settle(f, signedBefore, "")
		}
	}
	return nil
}

// mayAddTo reports whether the run may have codes or a date for a file that is signed already.
func (r *run) mayAddTo(f *file) bool {
	return r.named == nil && (len(r.openFamilies(f)) > 0 || (r.AddDates && r.lacksDate(f)))
}

// object holds a file back for what is on record about it. If the file is named alone, only the issuer's own
// denial does so, and anything else is a warning.
func (r *run) object(f *file) {
	subject := func(related *client.RelatedAssertion) string {
		if related.Similar != "" {
			return "looks like a file that"
		}
		return "is a file that"
	}
	hold := func(reason, advice string) {
		if r.isAlone {
			f.named.warn(f.name, reason)
		} else {
			r.settle(f, heldBack, reason+advice)
		}
	}
	switch s := &f.status; {
	case r.named != nil && r.Type != protocol.IssuedBy: // a denial must not wait for a second command
	case s.Opposite != nil && r.Type == protocol.IssuedBy:
		r.holdDenied(f, fmt.Sprintf("%s you have denied (%s)", subject(s.Opposite), s.Opposite.ID), "")
	case s.Opposite != nil:
		hold(fmt.Sprintf("is a file that you have claimed (%s)", s.Opposite.ID), "")
	case s.Revoked != "" && !r.AlsoRevoked:
		hold("had an assertion that you revoked", "; --also-revoked signs it again")
	case len(s.Claims) > 0:
		domain := s.Claims[0].Domain
		hold(subject(&s.Claims[0])+" "+domain+" has claimed", "; --also-claimed-by "+domain+" signs it anyway")
	}
}

// assertionWrite returns the write of a file's new assertion. If the home calls the assertion invalid,
// the file is added to refused.
func (r *run) assertionWrite(f *file, refused *[]refusedFile) *write {
	w := &write{file: f}
	w.sign = func() (request writeRequest, err error) {
		if err := r.checkUnchanged(f); err != nil {
			return request, err
		}
		request.Assertion, w.id, err = r.Signer.Assertion(f.baseName(), f.picture.article, f.cached.Facts, r.lacksMark(f))
		return request, err
	}
	w.done = func(result *client.WriteResult, err error) {
		if result != nil && result.Status == http.StatusBadRequest {
			*refused = append(*refused, refusedFile{f, err})
			return
		}
		if err != nil {
			r.fail(f, err)
			return
		}
		codedVideo := media.IsVideo(f.cached.Facts.Type) && f.cached.Facts.Asked != nil
		if r.named != nil {
			r.acceptNamed(w, result)
		} else if r.Type == protocol.NotIssuedBy && codedVideo && len(f.status.Claimed) == 0 {
			r.genuineSuggested.Do(func() { SuggestGenuine(r.cmd, f.name) })
		}
		f.status = client.FileStatus{Assertion: w.id, Published: []string{}, NoContentCode: f.status.NoContentCode}
		f.created = true
		r.journal.accepted++
		r.journal.addReceipt(result.Proven)
		r.settle(f, signed, "")
	}
	return w
}

// noteAssertions adds assertions to the run's list before they are sent.
func (r *run) noteAssertions(writes []*write) error {
	if r.named != nil && r.named.isUnlisted {
		return nil
	}
	begins := r.journal.name == ""
	err := r.journal.add(writes)
	if err != nil && r.named != nil { // a container's folder is often read-only
		if !r.KeepsRuns {
			cli.Note(r.cmd, "warning: the run's list cannot be written, so its statements can only be revoked one by "+
				"one: %v", err)
		}
		r.named.isUnlisted = true
		return nil
	}
	if err != nil {
		return cli.Misuse(fmt.Errorf("the run's list cannot be written, so nothing more is signed: %w", err))
	}
	if begins {
		r.report.note("This run is called %s.", r.journal.id)
	}
	return nil
}
