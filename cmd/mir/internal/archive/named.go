package archive

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/media/likeness/scan"
	"mirnode/internal/signing"
)

// This file takes files that the user has named through the steps of a run. Such a run differs from
// one over a folder in these ways:
//
//   - Only claims are held back, and a file that is signed already gets no further codes.
//   - It uses no cache, so several can run at once.
//   - It prints nothing about a file and saves no receipt. The caller gets a [Result] for that.

// Named is a file that the user has named, and that the caller has read.
type Named struct {
	Name    string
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

// namedRun is what a [run] has in addition if it signs named files.
type namedRun struct {
	tell func(index int, result *Result)
	// linkStart is the link to share without the file's hash, or "" before the first assertion.
	linkStart  string
	isUnlisted bool // its list cannot be written
}

// SignNamed signs files in batches, as a run that can be undone. After each batch, it calls tell
// for each file in the order given. If an error ends the run early, tell is not called for the
// files whose fate is open. The name of the run is "" if it has no list to undo.
func SignNamed(
	cmd *cobra.Command, o Options, files []Named, tell func(index int, result *Result),
) (name string, _ error) {
	o.AsIs = true // the caller has refused placeholders
	r := newRun(cmd, o, nil)
	r.named = &namedRun{tell: tell}
	r.journal.onlyList = true
	r.report = newReport(cmd, false)
	r.report.shows = silent
	r.report.stop() // a progress bar would get between the caller's lines
	r.warnOfMissingCodes()
	err := r.signAll([]source{func(_ context.Context, found func(...*file) error) error {
		for i, one := range files {
			if err := found(newNamedFile(i, one)); err != nil {
				return err
			}
		}
		return nil
	}})
	closed := r.journal.close(true)
	if r.named.isUnlisted {
		return "", err
	}
	return r.journal.name, cmp.Or(err, closed)
}

func newNamedFile(index int, one Named) *file {
	f := &file{
		name: one.Name, picture: newPicture(), cached: entry{Stamp: one.Stamp, Facts: one.Facts}, current: true,
		named: &namedFile{index: index, content: one.Content},
	}
	f.named.Unmade = map[signing.Family]error{}
	f.named.Unsent = map[signing.Family]error{}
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

// settleNamed notes why a named file is not signed.
func (f *file) settleNamed(what kind, reason string) {
	f.settled = true
	switch what {
	case signedBefore:
		f.named.Earlier = f.status.Assertion
	case heldBack:
		f.named.Err = cli.Rejected(&HeldError{reason})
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
	if r.named.linkStart == "" {
		r.named.linkStart = r.home.linkStart(w.request.Assertion, f.cached.Facts.Hash)
	}
	f.named.Proven = result.Proven
	f.named.Duplicate = result.Status == http.StatusOK
	f.named.Lookup = r.named.linkStart + f.cached.Facts.Hash
	f.named.Before = f.status
	f.named.Made = f.cached.Facts.Made
	if f.warning != "" {
		f.named.Warnings = []string{"warning: " + f.name + " " + f.warning + "."}
	}
}

// linkStart returns the link to share without a file's hash. The home's operator chooses it, and
// the answer to a batch lacks it, so this sends an accepted assertion again to get its own answer.
func (h *home) linkStart(accepted any, hash string) string {
	written, _, err := cli.Send[client.Written](h.node, http.MethodPost, "/assertions", accepted)
	if err == nil && strings.HasSuffix(written.Lookup, "="+hash) {
		return strings.TrimSuffix(written.Lookup, hash)
	}
	return h.node.Base.JoinPath("assertions").String() + "?hash=" // every home answers there too
}

// tellNamed passes on the results of a batch. stopped is the error that has ended it early, or nil.
func (r *run) tellNamed(files []*file, stopped error) {
	for _, f := range files {
		result := &f.named.Result
		if first := f.sameAs; first != nil {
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
		if facts := f.cached.Facts; facts != nil { // the caller keeps them for thousands of files
			facts.Asked = nil
			facts.Made = nil
		}
	}
}
