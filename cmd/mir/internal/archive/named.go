package archive

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/media/likeness/scan"
	"mirnode/internal/signing"
	"mirnode/protocol"
)

// This file takes files that the user has named through the steps of a run. Such a run differs from
// one over a folder in these ways:
//
//   - Only claims are held back, and a file that is signed already gets no further codes.
//   - A file that is named alone is held only by a saved rule or by the issuer's own denial.
//   - It uses no cache and saves no options, so several can run at once.
//   - It prints nothing about a file and saves no receipt. The caller gets a [Result] for that.

// Named is a file that the user has named, and that the caller has read.
type Named struct {
	Name    string     // as it was given
	Title   string     // its name without the folder; "" for a pipe or a hash
	Facts   *Facts     // the Signer gets this pointer
	Content *scan.File // nil if only the hash is known
	Stamp   Stamp      // from before the file was read; zero unless it is a regular file
}

// Result is what has become of a named file. Exactly one of Proven, Earlier and Err is set.
type Result struct {
	// Proven is the new assertion with its proof, as GET /assertions/{id} gives it to anybody.
	Proven json.RawMessage
	// Earlier is the ID of the issuer's active assertion of this type, which has kept the file from
	// being signed again.
	Earlier string
	// Err says why the file is held back or has failed.
	Err error

	// The other fields are set only together with Proven.

	// CodesFollow means that the fields about codes are still empty, and that another result will have them.
	CodesFollow bool
	// Marked means that the file gets no codes, because of an earlier --no-content-code.
	Marked    bool
	Duplicate bool   // the home has had the assertion before, because an answer was lost
	Lookup    string // the link to share
	// Before is what the home said about the file before it was signed.
	Before   client.FileStatus
	Warnings []string // whole sentences
	// Made has the file's codes. Unmade and Unsent say why a family was not computed or not
	// published.
	Made           signing.Codes
	Unmade, Unsent map[signing.Family]error
}

// namedFile is what a [file] has in addition if the user has named it.
type namedFile struct {
	Result
	index   int
	content *scan.File
}

// warn adds a warning about a file, unless it has it already.
func (f *namedFile) warn(name, remark string) {
	if warning := "warning: " + name + " " + remark + "."; !slices.Contains(f.Warnings, warning) {
		f.Warnings = append(f.Warnings, warning)
	}
}

// namedOutput is what a [run] has in addition if it signs named files.
type namedOutput struct {
	tell       func(index int, result *Result) // nil in a trial
	isUnlisted bool                            // its list cannot be written
}

// NamedRun is a run over named files that is ready to begin.
type NamedRun struct {
	run   *run
	named []Named
	// kept has what a trial has learned about each file and the real run will not find out again.
	kept []*namedFile
}

// NewNamedRun prepares a run. At a terminal, it asks about the files that need a yes. An error ends the
// command before anything is signed.
func NewNamedRun(cmd *cobra.Command, o Options, named []Named) (*NamedRun, error) {
	o.AsIs = true // the caller has refused placeholders
	n := &NamedRun{named: named}
	var titles, paths []string
	for i, one := range named {
		n.kept = append(n.kept, &namedFile{index: i, content: one.Content, Result: Result{
			Unmade: map[signing.Family]error{}, Unsent: map[signing.Family]error{},
		}})
		titles = append(titles, one.Title)
		if one.Stamp != (Stamp{}) { // it is neither a pipe nor only a hash
			paths = append(paths, one.Name)
		}
	}
	n.run = newRun(cmd, o, nil, titles)
	n.run.named = new(namedOutput)
	n.run.isAlone = len(named) == 1
	if o.Type == protocol.NotIssuedBy { // nothing holds a denial, not even damaged rules
		return n, nil
	}
	return n, n.run.agree(paths, func(trial *run) ([]source, error) { return n.sources(trial), nil }, false)
}

// Sign signs the files in batches, as a run that can be undone. After each batch, it calls tell for
// each file in the order given. If an error ends the run early, tell is not called for the files
// whose fate is open. The ID of the run is "" if it has nothing to undo.
func (n *NamedRun) Sign(tell func(index int, result *Result)) (id string, _ error) {
	r := n.run
	r.named.tell = tell
	r.journal.onlyList = true
	r.report = newReport(r.cmd, false)
	r.report.shows = silent
	r.report.stop() // a progress bar would get between the caller's lines
	r.warnOfMissingCodes()
	err := r.signAll(n.sources(r))
	closed := r.journal.close(err == nil)
	switch {
	case !r.named.isUnlisted:
		err = cmp.Or(err, closed)
	case !r.KeepsRuns:
		return "", err
	}
	if r.journal.mayHaveSigned(r.cmd.Context()) {
		id = r.journal.id
	}
	return id, err
}

// sources returns the source that passes the named files to a run.
func (n *NamedRun) sources(r *run) []source {
	return []source{func(_ context.Context, found func(...*file) error) error {
		beside := &neighbours{folders: map[string]map[string][]string{}}
		for i, one := range n.named {
			f := newNamedFile(one, n.kept[i])
			if err := r.locate(f, beside); err != nil {
				f.failNamed(fmt.Errorf("its sidecar cannot be read: %w", err))
			}
			if err := found(f); err != nil {
				return err
			}
		}
		return nil
	}}
}

// locate gives a named file the path and the credits that a run over its folder would find, if that folder
// has saved rules.
func (r *run) locate(f *file, beside *neighbours) error {
	if f.cached.Stamp == (Stamp{}) || !r.rules.mayHold(f.path) {
		return nil
	}
	path, err := realPath(f.path)
	if err != nil {
		return err
	}
	p, err := beside.pictureOf(path)
	if err != nil {
		return err
	}
	p.add(credits{fields: readCredits(path, f.cached.Facts.Type)})
	f.realPath = path
	f.top = path
	f.picture = p
	return nil
}

func newNamedFile(one Named, kept *namedFile) *file {
	kept.Earlier = ""
	kept.Err = nil
	f := &file{
		name: one.Name, picture: newPicture(), cached: entry{Stamp: one.Stamp, Facts: one.Facts}, current: true, named: kept,
	}
	if one.Content != nil {
		f.path = one.Content.Path()
		f.bytes = one.Stamp.Size
	}
	return f
}

// content returns what decodes a file, and the function that frees the decoded content.
func (f *file) content() (_ *scan.File, free func()) {
	scanned := scan.NewFile(f.path, f.cached.Facts.Type)
	if f.named != nil && f.named.content != nil {
		scanned = f.named.content
	}
	return scanned, scanned.Forget
}

// settleNamed notes why a named file is not signed. subject is what the error calls the file.
func (f *file) settleNamed(what kind, subject, reason string) {
	f.settled = true
	switch what {
	case signedBefore:
		f.named.Earlier = f.status.Assertion
	case heldBack:
		f.named.Err = cli.Rejected(&HeldError{reason})
	case leftOut:
		f.named.Err = cli.Rejected(cli.WithHint(subject+" "+reason,
			"If you mean to sign the file, run the command at a terminal, or add --yes."))
	}
}

// HeldError says why a named file is held back.
type HeldError struct{ reason string }

func (e *HeldError) Error() string { return "held back, because it " + e.reason }

// failNamed keeps the error of a named file, with exit code 1 unless it has another.
func (f *file) failNamed(err error) {
	if _, hasCode := errors.AsType[*cli.Exit](err); !hasCode {
		err = cli.Rejected(err)
	}
	f.named.Err = err
	f.settled = true
}

// acceptNamed keeps what the caller needs to know about a new assertion. It must be called before
// the file's status is replaced.
func (r *run) acceptNamed(w *write, result *client.WriteResult) {
	f := w.file
	f.named.Proven = result.Proven
	f.named.Duplicate = result.Status == http.StatusOK
	f.named.Lookup = cmp.Or(result.Lookup, r.Home.Base.JoinPath("assertions").String()+"?hash="+f.cached.Facts.Hash)
	f.named.Before = f.status
	f.named.Made = f.cached.Facts.Made
	f.named.Marked = r.Consent.Copies && f.staysWithoutCodes()
	if f.warning != "" {
		f.named.warn(f.name, f.warning)
	}
}

// codesFollow reports whether a file is signed before its codes are computed. A denial must not wait for
// a long video, whereas a claim has to be compared first.
func (r *run) codesFollow() bool { return r.isAlone && r.Type != protocol.IssuedBy }

// codeAfterwards passes on a new assertion, and then computes the codes of its file.
func (r *run) codeAfterwards(f *file) error {
	early := f.named.Result
	early.CodesFollow = true
	r.named.tell(f.named.index, &early)
	if err := r.code(r.cmd.Context(), f); err != nil {
		return err
	}
	facts := f.cached.Facts
	f.named.Made = facts.Made
	if r.Type != protocol.NotIssuedBy || facts.Asked == nil {
		return nil
	}
	statuses, err := r.home.check(r.Type, []question{{Hash: facts.Hash, Codes: facts.Asked}})
	if err != nil { // the denial stands in any case
		f.named.warn(f.name, "is not compared with your claims: "+cli.FaultOf(err).Message)
	} else {
		f.named.Before.Claimed = statuses[0].Claimed
	}
	return nil
}

// tellNamed passes on the results of a batch. stopped is the error that has ended it early, or nil.
func (r *run) tellNamed(files []*file, stopped error) {
	if r.isTrial {
		return
	}
	for _, f := range files {
		result := &f.named.Result
		if first := f.sameAs; first != nil {
			first = cmp.Or(first.sameAs, first) // a held copy has given way to an allowed one
			result.Earlier = first.status.Assertion
			if result.Earlier == "" {
				result.Err = first.named.Err
			}
		}
		if result.Proven == nil && result.Earlier == "" && result.Err == nil {
			continue
		}
		if stopped != nil && f.created {
			for _, record := range r.missingRecords(f) {
				result.Unsent[record.Family()] = stopped
			}
		}
		r.named.tell(f.named.index, result)
		*result = Result{Err: result.Err} // the run keeps thousands of files until it ends
		if facts := f.cached.Facts; facts != nil {
			facts.Asked = nil
			facts.Made = nil
		}
	}
}
