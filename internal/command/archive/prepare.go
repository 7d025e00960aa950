package archive

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"path"
	"slices"
	"sync"

	"mirnode/client"
	"mirnode/internal/format/website"
	"mirnode/internal/media/attachment"
	"mirnode/internal/media/likeness/scan"
	"mirnode/iscc"
	"mirnode/iscc/media"
	"mirnode/protocol"
)

// codes are the codes of one file.
type codes struct {
	Asked   client.Codes `json:"asked"`             // its own code, and those by which similar files are found
	Further []string     `json:"further,omitempty"` // of its crops or frames
}

// prepare does everything for a batch that needs the files themselves, and settles those that need no
// write.
func (r *run) prepare(ctx context.Context, files []*file) error {
	defer func() {
		for _, f := range files {
			f.discardDownload()
		}
	}()
	r.onAllCores(ctx, files, r.read)
	if err := shareCredits(ctx, files); err != nil {
		return err
	}
	first := map[string]*file{}
	for _, f := range unsettled(files) {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if r.choose(f); f.settled {
			continue
		}
		if same := first[f.cached.Facts.Hash]; same != nil {
			r.settle(f, repeated, "is the same as "+same.name)
			continue
		}
		first[f.cached.Facts.Hash] = f
	}
	if err := r.check(unsettled(files), false); err != nil {
		return err
	}
	r.onAllCores(ctx, files, r.code)
	return ctx.Err()
}

// onAllCores does a step for each unsettled file. An error settles only that file.
func (r *run) onAllCores(ctx context.Context, files []*file, step func(context.Context, *file) error) {
	var steps sync.WaitGroup
	defer steps.Wait()
	for _, f := range unsettled(files) {
		select {
		case r.cores <- struct{}{}:
		case <-ctx.Done():
			return
		}
		steps.Go(func() {
			defer func() { <-r.cores }()
			if err := step(ctx, f); err != nil && ctx.Err() == nil {
				r.fail(f, err)
			}
		})
	}
}

func unsettled(files []*file) []*file {
	return slices.DeleteFunc(slices.Clone(files), func(f *file) bool { return f.settled })
}

// read hashes a file, unless the cache has its facts.
func (r *run) read(_ context.Context, f *file) error {
	if f.cached.Facts != nil {
		return nil
	}
	facts, err := r.Signer.Read(f.path, f.baseName())
	if err != nil {
		return err
	}
	facts.Credits = readCredits(f.path, facts.Type)
	facts.Icon = f.download != nil && isIcon(f.path)
	f.cached.Facts, f.dirty = facts, true
	return f.checkUnchanged()
}

// baseName returns the name that a file's assertion shows.
func (f *file) baseName() string {
	if u, err := url.Parse(website.Origin(f.name)); err == nil && f.download != nil {
		return path.Base(u.Path)
	}
	return f.name
}

// choose settles a file whose content shows that it is not to be signed.
func (r *run) choose(f *file) {
	refusal := r.refusal(f.picture)
	switch facts := f.cached.Facts; {
	case facts.Placeholder != "" && !r.AsIs:
		r.settle(f, leftOut, facts.Placeholder)
	case f.download != nil && facts.Type == "text/html":
		r.settle(f, leftOut, "gives a web page instead of a picture, so the next run will ask again")
	case f.download != nil && (!media.Has(facts.Type) || facts.Type == "image/svg+xml"):
		r.settle(f, unselected, "is not a picture or a video")
	case facts.Icon:
		r.settle(f, unselected, "is as small as an icon")
	case refusal != "":
		r.settle(f, unselected, refusal)
	case f.picture.incomplete && len(r.ExcludeCredit) > 0 && len(f.picture.named()) == 0:
		r.settle(f, leftOut, "has to wait for another size of its picture, which may have the credit")
	}
}

// missingCodes returns the kinds of code that the run should publish for a file.
func (r *run) missingCodes(f *file) []protocol.Kind {
	facts := f.cached.Facts
	lacks := f.status.Lacks
	if !scan.IsRecording(facts.Type) { // a recording always lacks a detail code
		lacks = withAttachments(lacks)
	}
	return slices.DeleteFunc(withAttachments(r.Codes), func(kind protocol.Kind) bool {
		published := f.status.Assertion != "" && !slices.Contains(lacks, kind)
		if kind == protocol.KindAttachment && len(facts.Attachments) > 1 {
			published = false // an earlier run may have ended in the middle of a series
		}
		return published || !r.applies(kind, facts.Type) || slices.Contains(withAttachments(facts.Without), kind)
	})
}

// applies reports whether the run gives a kind of code to files of a media type.
func (r *run) applies(kind protocol.Kind, mediaType string) bool {
	if !isDetail(kind) || !scan.IsRecording(mediaType) {
		return scan.Has(mediaType)
	}
	return r.Recordings && r.isFindableRecording(mediaType) && kind == protocol.KindAttachment
}

// isFindableRecording reports whether a search could lead to the frames or the sound of such a file.
func (r *run) isFindableRecording(mediaType string) bool {
	return media.IsVideo(mediaType) || scan.IsSound(mediaType) && slices.Contains(attachment.SearchedTypes(), r.Type)
}

// withAttachments returns a copy of a list, in which a detail code brings the attachments.
func withAttachments(kinds []protocol.Kind) []protocol.Kind {
	if slices.Contains(kinds, protocol.KindDetailCode) {
		return append(slices.Clone(kinds), protocol.KindAttachment)
	}
	return slices.Clone(kinds)
}

func isDetail(kind protocol.Kind) bool {
	return kind == protocol.KindDetailCode || kind == protocol.KindAttachment
}

// code computes the codes that a file needs, unless the cache has them.
func (r *run) code(ctx context.Context, f *file) error {
	missing := slices.DeleteFunc(r.missingCodes(f), f.cached.Facts.has)
	needsDetail := slices.ContainsFunc(missing, isDetail)
	needsContent := slices.ContainsFunc(missing, func(kind protocol.Kind) bool { return !isDetail(kind) })
	if !needsDetail && !needsContent {
		return nil
	}
	if err := r.fetchAgain(ctx, f); err != nil {
		return err
	}
	scanned := scan.NewFile(f.path, f.cached.Facts.Type)
	if needsContent || media.IsVideo(f.cached.Facts.Type) { // the search for its twins needs them too
		if err := r.codeContent(ctx, f, scanned); err != nil {
			return err
		}
	}
	if needsDetail && f.uncoded == nil {
		r.codeDetail(ctx, f, scanned)
	}
	f.dirty = f.dirty || f.uncoded == nil
	return f.checkUnchanged()
}

// codeDetail computes a file's detail code and attachments. A file that has none is signed anyway.
func (r *run) codeDetail(ctx context.Context, f *file, scanned *scan.File) {
	facts := f.cached.Facts
	var err error
	facts.Detail, err = scanned.Detail(ctx)
	if ctx.Err() != nil {
		return
	}
	if err != nil && !errors.Is(err, media.ErrOther) { // a recording has only attachments
		facts.Without = append(facts.Without, protocol.KindDetailCode)
		r.report.note("warning: %s has no detail code: %v.", f.name, err)
		return
	}
	facts.Attachments, err = scanned.Attachments(ctx)
	if ctx.Err() != nil {
		facts.Attachments = nil
		return
	}
	if err != nil {
		r.report.note("warning: %s cannot be compared in full: %v.", f.name, err)
	}
	if facts.Attachments == nil && (err == nil || scan.IsLasting(err)) {
		facts.Without = append(facts.Without, protocol.KindAttachment)
	}
}

// codeContent computes a file's own code, its further codes, and those by which similar files are found.
func (r *run) codeContent(ctx context.Context, f *file, scanned *scan.File) error {
	facts := f.cached.Facts
	own, published, asked, err := scanned.All(ctx)
	switch {
	case err != nil && facts.Type == scan.PDF: // many computers have no pdftoppm
		f.uncoded = err
	case err != nil && r.Type == protocol.IssuedBy && f.status.Assertion == "":
		// An archive also holds the fakes that a newsroom has corrected, so nothing is claimed unseen.
		return fmt.Errorf("it cannot be compared with the files that you have denied (to sign it anyway, name "+
			"it alone): %w", err)
	case err != nil:
		f.uncoded = err
	case own.Blank():
		facts.Without = []protocol.Kind{protocol.KindContentCode, protocol.KindFurtherCodes, protocol.KindDetailCode}
	default:
		facts.Codes = &codes{Asked: queryOf(own, asked), Further: iscc.Strings(published.List)}
		if len(published.List) == 0 {
			facts.Without = append(facts.Without, protocol.KindFurtherCodes)
		}
	}
	return nil
}

// fetchAgain downloads a file that an earlier run has read without computing the codes that it needs now.
func (r *run) fetchAgain(ctx context.Context, f *file) error {
	if f.path != "" {
		return nil
	}
	known := f.cached.Facts
	f.cached = entry{}
	if err := f.download(ctx); err != nil {
		return err
	}
	if err := r.read(ctx, f); err != nil {
		return err
	}
	if f.cached.Facts.Hash != known.Hash {
		return errChanged
	}
	f.cached.Facts = known
	return nil
}

// queryOf returns the look-up by which a reader would find files like one with these codes.
func queryOf(own iscc.Code, asked scan.Codes) client.Codes {
	if asked.Video {
		return client.Codes{
			Code: own.String(), Frames: iscc.Strings(asked.List), Timeline: asked.Timeline, Seconds: asked.Seconds,
		}
	}
	return client.Codes{Code: own.String(), Views: iscc.Strings(asked.List)}
}

// settle reports what has become of a file.
func (r *run) settle(f *file, what kind, reason string) {
	article := f.picture.article
	o := outcome{
		File: f.name, Outcome: what, Reason: reason, Article: article.URL, Published: article.Published,
		Assertion: f.status.Assertion,
	}
	if f.cached.Facts != nil {
		o.Hash, o.Credits = f.cached.Facts.Hash, f.picture.named()
		o.mediaType = f.cached.Facts.Type
		o.exactOnly = !scan.Has(o.mediaType) && !r.applies(protocol.KindAttachment, o.mediaType)
	}
	switch what {
	case signed:
		o.Warning = f.warning
		r.mentionRecordings(f)
	case signedBefore:
		o.undated = f.status.Context != "" && r.lacksDate(f) // an older home does not give the context
	case heldBack:
		o.New = r.cache.get(heldKey(o.Hash)).Fetched == ""
	}
	if f.download == nil && !f.settled {
		r.report.done.Add(1)
	}
	f.settled = true
	r.report.add(o)
}

// mentionRecordings tells a signer once that --detail-code has left out a recording.
func (r *run) mentionRecordings(f *file) {
	if r.Recordings || !slices.Contains(r.Codes, protocol.KindDetailCode) || !r.isFindableRecording(f.cached.Facts.Type) {
		return
	}
	r.recordingsMentioned.Do(func() {
		r.report.note("Recordings such as %s get detail codes only if you add --recordings. Those codes reveal "+
			"something about faces and words.", f.name)
	})
}

// fail reports a file that the next run should try again.
func (r *run) fail(f *file, err error) {
	if errors.Is(err, errChanged) {
		f.cached, f.dirty = entry{}, true
	}
	r.settle(f, failed, failure(f.name, err).Reason)
}
