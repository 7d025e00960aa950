package archive

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/amount"
	"mirnode/internal/media/likeness/scan"
	"mirnode/internal/signing"
	"mirnode/protocol"
)

// This file takes files that the user has named through the steps of a run. Such a run differs from
// one over a folder in these ways:
//
//   - Only claims are held back, and a file that is signed already gets no further codes.
//   - It uses no cache and saves no options, so several can run at once.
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

// namedOutput is what a [run] has in addition if it signs named files.
type namedOutput struct {
	tell func(index int, result *Result)
	// linkStart is the link to share without the file's hash, or "" before the first assertion.
	linkStart  string
	isUnlisted bool // its list cannot be written
}

// NamedRun is a run over named files that is ready to begin.
type NamedRun struct {
	run   *run
	files []*file
}

// NewNamedRun prepares a run. At a terminal, it asks about the files that need a second look. An
// error ends the command before anything is signed.
func NewNamedRun(cmd *cobra.Command, o Options, named []Named) (*NamedRun, error) {
	o.AsIs = true // the caller has refused placeholders
	n := &NamedRun{run: newRun(cmd, o, nil), files: make([]*file, len(named))}
	for i, one := range named {
		n.files[i] = newNamedFile(i, one)
	}
	return n, n.run.agreeOnNamed(n.files)
}

// Sign signs the files in batches, as a run that can be undone. After each batch, it calls tell for
// each file in the order given. If an error ends the run early, tell is not called for the files
// whose fate is open. The name of the run is "" if it has no list to undo.
func (n *NamedRun) Sign(tell func(index int, result *Result)) (name string, _ error) {
	r := n.run
	r.named = &namedOutput{tell: tell}
	r.journal.onlyList = true
	r.report = newReport(r.cmd, false)
	r.report.shows = silent
	r.report.stop() // a progress bar would get between the caller's lines
	r.warnOfMissingCodes()
	err := r.signAll([]source{func(_ context.Context, found func(...*file) error) error {
		for _, f := range n.files {
			if err := found(f); err != nil {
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

// agreeOnNamed prepares the comparison with the options of known folders. If those leave out some
// of the files, it asks whoever can answer. The error ends the command.
func (r *run) agreeOnNamed(files []*file) error {
	if r.Yes || r.Type == protocol.NotIssuedBy { // the fakes are often in an excluded folder
		return nil
	}
	saved, err := loadBaselines(r.Folder)
	if err != nil {
		return err
	}
	if r.known, err = saved.folders(&r.Options); err != nil {
		return err
	}
	ruledOut, err := r.findRuledOut(files)
	if err != nil || !r.mayAsk() {
		return err
	}
	var found conflicts
	for batch := range slices.Chunk(ruledOut, client.MaxHashes) {
		questions := make([]question, len(batch))
		for i, f := range batch {
			questions[i].Hash = f.cached.Facts.Hash
		}
		statuses, err := r.home.check(r.Type, questions)
		if err != nil {
			return err
		}
		for i, f := range batch {
			if statuses[i].Assertion == "" {
				found = append(found, f)
			}
		}
	}
	if len(found) == 0 {
		return nil
	}
	r.showConflicts(found)
	question := "Statements are public and permanent. Sign " + amount.Count(len(found), "such file") + " too?"
	if r.isConfirmed, err = cli.Confirm(r.cmd, question); err != nil || r.isConfirmed {
		return err
	}
	return cli.Rejected(cli.WithHint("nothing was signed", "Run the command again without those files."))
}

// findRuledOut returns the named files that the options of known folders leave out. It gives the
// files in those folders the paths and the credits that a run over a folder would find.
func (r *run) findRuledOut(files []*file) (ruledOut []*file, _ error) {
	beside := &neighbours{folders: map[string]map[string][]string{}}
	for _, f := range files {
		if f.cached.Stamp == (Stamp{}) { // it is a pipe or only a hash
			continue
		}
		path, err := realPath(f.path)
		if err != nil || len(r.known.around(path)) == 0 {
			continue
		}
		f.realPath = path
		if f.picture, err = beside.pictureOf(path); err != nil {
			return nil, fmt.Errorf("the sidecar of %s cannot be read: %w", f.name, err)
		}
		f.picture.add(credits{fields: readCredits(path, f.cached.Facts.Type)})
		if f.ruledOutBy = r.known.rulingOut(f); len(f.ruledOutBy) > 0 {
			ruledOut = append(ruledOut, f)
		}
	}
	return ruledOut, nil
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
	case leftOut:
		f.named.Err = cli.Rejected(cli.WithHint("it "+reason,
			conflicts{f}.describe()+" If you mean to sign the file, name it alone, or add --yes."))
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
		*result = Result{Err: result.Err} // the run keeps thousands of files until it ends
		if facts := f.cached.Facts; facts != nil {
			facts.Asked = nil
			facts.Made = nil
		}
	}
}
