package archive

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"net/http"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/command/cli"
	"mirnode/internal/media/attachment"
	"mirnode/iscc"
	"mirnode/iscc/media"
	"mirnode/protocol"
)

// sign sends what the unsettled files of a prepared batch need. It asks about them again, with their
// codes this time, and also because an earlier batch may have signed a copy.
func (r *run) sign(files []*file) error {
	if err := r.check(unsettled(files), true); err != nil {
		return err
	}
	var assertions []*write
	for _, f := range unsettled(files) {
		if f.uncoded != nil {
			r.report.note("warning: %s has no content code, so it is not compared with other files, and only "+
				"exact copies of it are found: %v.", f.name, f.uncoded)
		}
		if r.Type == protocol.NotIssuedBy {
			for _, warning := range claimWarnings(r.cmd, f.name, f.status.Claimed) {
				r.report.note("%s", warning)
			}
		}
		switch hash := f.cached.Facts.Hash; {
		case r.AddDates && r.lacksDate(f) && r.DryRun:
			r.settle(f, dated, "")
		case r.AddDates && r.lacksDate(f):
			assertions = append(assertions, r.dateWrite(f))
		case r.approved != nil && f.status.Assertion == "" && !r.approved[hash]:
			r.settle(f, leftOut, "was not in the summary that you agreed to")
		case f.status.Assertion != "" && !slices.ContainsFunc(r.missingCodes(f), f.cached.Facts.has):
			r.settle(f, signedBefore, "")
		case !r.DryRun && f.status.Assertion == "":
			assertions = append(assertions, r.assertionWrite(f))
		case !r.DryRun:
		case r.listed[hash]:
			r.settle(f, repeated, "is the same as another file")
		case f.status.Assertion == "":
			r.listed[hash] = true
			r.settle(f, signed, "")
		default:
			r.settle(f, completed, "")
		}
	}
	if err := cmp.Or(r.home.send(assertions, r.noteAssertions), r.journal.flushReceipts()); err != nil {
		return err
	}
	return r.sendCodes(files)
}

// check asks the home about files, and settles those that need no write or must not get one.
func (r *run) check(files []*file, withCodes bool) error {
	questions := make([]question, len(files))
	for i, f := range files {
		questions[i].Hash = f.cached.Facts.Hash
		saysWhose := r.Type == protocol.IssuedBy || r.Type == protocol.NotIssuedBy
		compared := withCodes && len(r.Codes) > 0 && saysWhose && f.status.Assertion == ""
		if compared && f.cached.Facts.Codes != nil {
			questions[i].Codes = &f.cached.Facts.Codes.Asked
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
		if reason := r.objection(&f.status); reason != "" {
			r.settle(f, heldBack, reason)
		} else if f.status.Assertion != "" && len(r.missingCodes(f)) == 0 && (!r.AddDates || !r.lacksDate(f)) {
			r.settle(f, signedBefore, "")
		}
	}
	return nil
}

// objection says why a file is held back, or returns "".
func (r *run) objection(s *client.FileStatus) string {
	subject := func(related *client.RelatedAssertion) string {
		if related.Similar != "" {
			return "looks like a file that"
		}
		return "is a file that"
	}
	switch {
	case s.Opposite != nil && r.Type == protocol.IssuedBy:
		return fmt.Sprintf("%s you have denied (%s)", subject(s.Opposite), s.Opposite.ID)
	case s.Opposite != nil:
		return fmt.Sprintf("is a file that you have claimed (%s)", s.Opposite.ID)
	case s.Revoked != "" && !r.AlsoRevoked:
		return "had an assertion that you revoked; --also-revoked signs it again"
	case len(s.Claims) > 0:
		return fmt.Sprintf("%s %s has claimed; --also-claimed-by %[2]s signs it anyway", subject(&s.Claims[0]),
			s.Claims[0].Domain)
	}
	return ""
}

// assertionWrite returns the write of a file's new assertion.
func (r *run) assertionWrite(f *file) *write {
	w := &write{file: f}
	w.sign = func() (request writeRequest, err error) {
		request.Assertion, w.id, err = r.Signer.Assertion(f.baseName(), f.picture.article, f.cached.Facts)
		return request, err
	}
	w.done = func(result *client.WriteResult, err error) {
		if err != nil {
			r.fail(f, err)
			return
		}
		codedVideo := media.IsVideo(f.cached.Facts.Type) && f.cached.Facts.Codes != nil
		if r.Type == protocol.NotIssuedBy && codedVideo && len(f.status.Claimed) == 0 {
			r.genuineSuggested.Do(func() { SuggestGenuine(r.cmd, f.name) })
		}
		f.status = client.FileStatus{Assertion: w.id, Lacks: r.Codes}
		f.created = true
		r.journal.addReceipt(result.Proven)
		r.settle(f, signed, "")
	}
	return w
}

// noteAssertions adds assertions to the run's list before they are sent.
func (r *run) noteAssertions(writes []*write) error {
	begins := r.journal.name == ""
	if err := r.journal.add(writes); err != nil {
		return cli.Rejected(fmt.Errorf("the run's list cannot be written, so nothing more is signed: %w", err))
	}
	if begins {
		r.report.note("This run is called %s.", r.journal.name)
	}
	return nil
}

// sendCodes publishes the codes of the files that have just been signed, and of those that lacked them.
func (r *run) sendCodes(files []*file) error {
	files = slices.DeleteFunc(slices.Clone(files), func(f *file) bool { return f.settled && !f.created })
	var writes []*write
	refused := map[*file]error{}
	for _, f := range files {
		writes = append(writes, r.codeWrites(f, func(kind protocol.Kind, err error) {
			refusal := cli.FaultOf(err).Refusal
			if kind != protocol.KindAttachment || refusal == nil || refusal.Status != http.StatusBadRequest {
				refused[f] = err
				return
			}
			r.attachmentsRefused.Do(func() {
				r.report.note("warning: attachments such as keypoints are not published (%s). Older nodes do not "+
					"accept them. Run this command again once yours is upgraded.", cli.FaultOf(err).Message)
			})
		})...)
	}
	if err := r.home.send(writes, nil); err != nil {
		return err
	}
	for _, f := range files {
		if err := refused[f]; err != nil {
			r.fail(f, fmt.Errorf("it is signed, but its codes are not published: %s", cli.FaultOf(err).Message))
			continue
		}
		sent := *f.cached.Facts
		if facts := f.cached.Facts; facts.Codes != nil || facts.Detail != nil || facts.Attachments != nil {
			facts.Codes, facts.Detail, facts.Attachments = nil, nil, nil
			f.dirty = true
		}
		if !f.created {
			r.settle(f, completed, "")
		}
		r.reportTwins(f, sent)
	}
	return nil
}

// codeWrites returns a write for each code that a signed file lacks, and that has been computed.
func (r *run) codeWrites(f *file, failed func(protocol.Kind, error)) (writes []*write) {
	for _, kind := range r.missingCodes(f) {
		if !f.cached.Facts.has(kind) {
			continue
		}
		done := func(_ *client.WriteResult, err error) {
			if err != nil {
				failed(kind, err)
			}
		}
		add := func(payload func() ([]byte, error)) {
			sign := func() (writeRequest, error) { return r.signCode(f, payload) }
			writes = append(writes, &write{file: f, done: done, sign: sign})
		}
		if kind != protocol.KindAttachment {
			add(func() ([]byte, error) { return r.codePayload(f, kind) })
			continue
		}
		for _, a := range f.cached.Facts.Attachments {
			add(func() ([]byte, error) { return r.attachmentPayload(f, a), nil })
		}
	}
	return writes
}

// signCode builds a payload only when it is about to be sent, because the payload states the time.
func (r *run) signCode(f *file, build func() ([]byte, error)) (request writeRequest, _ error) {
	payload, err := build()
	if err != nil {
		return request, err
	}
	request.AssertionID = f.status.Assertion
	request.ContentCode, err = r.Signer.Sign(payload)
	return request, err
}

func (r *run) attachmentPayload(f *file, a attachment.Named) []byte {
	p := protocol.AttachmentPayload{
		AssertionID: f.status.Assertion, AssertionType: r.Type, IssuerID: r.Issuer, Time: time.Now(),
		Name: a.Name, Data: a.Data,
	}
	return p.Encode()
}

// has reports whether the codes of a kind have been computed.
func (f *Facts) has(kind protocol.Kind) bool {
	switch kind {
	case protocol.KindDetailCode:
		return f.Detail != nil
	case protocol.KindAttachment:
		return f.Attachments != nil
	default:
		return f.Codes != nil
	}
}

// codePayload returns what is signed for one kind of code.
func (r *run) codePayload(f *file, kind protocol.Kind) ([]byte, error) {
	facts := f.cached.Facts
	if kind == protocol.KindDetailCode {
		p := protocol.DetailCodePayload{
			AssertionID: f.status.Assertion, IssuerID: r.Issuer, Time: time.Now(), Code: facts.Detail,
		}
		return p.Encode(), nil
	}
	p := protocol.ContentCodePayload{IssuerID: r.Issuer, Timestamp: time.Now().UTC().Format(cli.AnswerTime)}
	if _, err := hex.Decode(p.Artifact[:], []byte(facts.Hash)); err != nil {
		return nil, err
	}
	texts := facts.Codes.Further
	if kind == protocol.KindContentCode {
		texts = []string{facts.Codes.Asked.Code}
	}
	parsed := make([]iscc.Code, len(texts))
	for i, text := range texts {
		var err error
		if parsed[i], err = iscc.Parse(text); err != nil {
			return nil, err
		}
	}
	switch {
	case kind == protocol.KindContentCode:
		p.Code = parsed[0]
	case media.IsVideo(facts.Type):
		p.Further = &protocol.FurtherCodes{Frames: parsed}
	default:
		p.Further = &protocol.FurtherCodes{Crops: parsed}
	}
	return p.Encode(), nil
}
