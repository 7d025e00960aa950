package archive

import (
	"context"
	"errors"
	"net/url"
	"path"
	"slices"
	"sync"

	"mirnode/internal/format/website"
	"mirnode/internal/media"
	"mirnode/internal/media/likeness/scan"
)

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
		if err := r.findMark(f); err != nil {
			return err
		}
		r.findRules(f)
		if same := first[f.cached.Facts.Hash]; same != nil {
			repeat := f
			if len(same.heldBy) > 0 && len(f.heldBy) == 0 { // a copy among the drafts must not stop the finished picture
				repeat, same = same, f
			}
			repeat.sameAs = same
			r.settle(repeat, repeated, "is the same as "+same.name)
			f = same
		}
		first[f.cached.Facts.Hash] = f
	}
	if err := r.check(unsettled(files), false); err != nil {
		return err
	}
	r.applyRules(files)
	if !r.codesFollow() {
		r.onAllCores(ctx, files, r.code)
	}
	r.applyRules(files) // only now is it known whether a file that is signed already would get codes
	if !r.DryRun || r.isTrial {
		r.onAllCores(ctx, files, r.confirm)
	}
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
	if f.outdated != nil && f.outdated.Hash == facts.Hash { // only its stamp has changed
		facts.Asked = f.outdated.Asked
		facts.Made = f.outdated.Made
	}
	f.cached.Facts, f.dirty = facts, true
	f.current = true
	return r.checkUnchanged(f)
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
	case r.doubts(f.picture):
		r.settle(f, heldBack, "has a credit or a caption with unreadable characters, which --exclude-credit cannot check; "+
			"correct that text or its encoding, or sign the file alone without that option")
	case r.awaits(f.picture):
		r.settle(f, leftOut, "has to wait for another size of its picture, which may have the credit")
	}
}

// settle reports what has become of a file.
func (r *run) settle(f *file, what kind, reason string) {
	if f.named != nil {
		subject := "it" // the caller names each of several files
		if r.isAlone {
			subject = f.name
		}
		f.settleNamed(what, subject, reason)
		return
	}
	article := f.picture.article
	o := outcome{
		File: f.name, Outcome: what, Reason: reason, Article: article.Link(), Published: article.Published,
		Assertion: f.status.Assertion,
	}
	if f.cached.Facts != nil {
		o.Hash, o.Credits = f.cached.Facts.Hash, f.picture.named()
		o.mediaType = f.cached.Facts.Type
		o.exactOnly = !scan.Has(o.mediaType) && len(r.plan(f).Wanted()) == 0
	}
	switch what {
	case signed:
		o.Warning = f.warning
		r.mentionRecordings(f)
	case signedBefore:
		o.undated = r.lacksDate(f)
	case heldBack:
		o.New = r.cache.get(heldKey(o.Hash)).Fetched == ""
	}
	if f.download == nil && !f.settled {
		r.report.done.Add(1)
	}
	f.settled = true
	r.report.add(o)
}

// fail reports a file that the next run should try again.
func (r *run) fail(f *file, err error) {
	if f.named != nil {
		f.failNamed(err)
		return
	}
	if errors.Is(err, errChanged) {
		f.cached, f.dirty = entry{}, true
	}
	r.settle(f, failed, failure(f.name, err).Reason)
}
