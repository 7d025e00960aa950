// Package archive signs named files, and all files in folders and on websites, and undoes such a run.
// `mir assert` and `mir assertion revoke --run` use it.
//
// A run works on batches of about 100 files, and prepares the next ones while it sends one:
//
//  1. A source finds the files (walk.go, site.go), and which of them are sizes of one picture
//     (sidecar.go, pictures.go). Unchanged files are neither read nor downloaded again (cache.go).
//  2. The others are hashed, each picture is chosen by all its credits (whose.go), and the home node says
//     which files are signed already (prepare.go). A file that needs a write is read again, unless
//     this run has read it (unchanged.go).
//  3. The codes that are needed are computed, on all cores (codes.go).
//  4. The home compares the codes with the issuer's denials and with other domains' claims (sign.go).
//  5. The IDs of the new assertions are synced to the run's list (journal.go). After a crash, that list
//     may name assertions that never arrived, but it lacks none that did.
//  6. The assertions are sent, and then their codes (home.go). After a crash, the next run learns
//     from the home what is missing, and fetches the receipts that were not saved (receipts.go).
//
// A command does what its words say, unless they cannot be meant (arguments.go) or a saved rule forbids it.
// Each folder and website keeps its options as rules (sources.go, recall.go), and the home has a copy
// (homecopy.go). [rulebook.heldBy] applies them, and only a yes lifts one (held.go). At a terminal, a dry run
// first finds out whether there is anything to ask (agree.go).
//
// Files that the user has named take the same steps, without the cache (named.go).
//
// The home lists each run's assertions under the run's ID, so that any machine can undo it (undo.go).
//
// The home alone says what is signed. The cache saves work and remembers earlier articles, and can
// be deleted.
package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/signing"
	"mirnode/protocol"
)

const (
	// A batch is closed when it has so many bytes to read, which bounds the downloads that wait on disk.
	batchBytes = 256 << 20
	// A batch is closed after this time, so that a slow source loses little when it is interrupted.
	batchTime = 30 * time.Second
	// batchesAhead is how many batches are prepared while one is sent.
	batchesAhead = 1
)

// Signer reads files and signs statements. Read is called from several goroutines.
type Signer interface {
	// Read hashes the file at a path. name is what the file is called, which may differ for a download.
	Read(path, name string) (*Facts, error)
	// Assertion returns the body of a new assertion, and its ID. If mark is set, the body has the home
	// remember that the file gets no codes.
	Assertion(name string, article Article, facts *Facts, mark bool) (body any, id string, err error)
	// Redate returns the body that supersedes an assertion with one that has the article's date,
	// and the new ID.
	Redate(old string, article Article) (body any, id string, err error)
	// SignCode returns the body that adds a code to a statement.
	SignCode(record signing.Record, statement signing.Statement) (body any, err error)
}

// Account says for whom a command acts.
type Account struct {
	Issuer string      // the issuer's ID
	Folder string      // of the issuer's files, which also takes the cache, the runs and the receipts
	Home   *cli.Client // with the API key
	Signer Signer
	// KeepsRuns means that the home keeps runs, saved rules and marks. Earlier releases do not.
	KeepsRuns bool
	// NoNames keeps the names of files and sources from the home, and so also the copy of the rules.
	NoNames bool
}

// Options say what a run signs.
type Options struct {
	Account
	Selection
	Type protocol.AssertionType
	// Consent says which codes to publish. Without Copies, no file is compared with similar ones.
	Consent signing.Consent
	// Hosts may be asked for files, besides the issuer's verified domain. Delay is the least time
	// between two requests to a website.
	Hosts []string
	Delay time.Duration

	AlsoClaimedBy []string // domains whose claims do not hold a file back
	AlsoRevoked   bool     // sign a file again whose assertion the issuer has revoked
	AsIs          bool     // sign empty files and placeholders too
	AddDates      bool     // replace the claims that lack their article's date
	FailOnHeld    bool     // end with exit code 1 if a file is held back for the first time
	Yes           bool     // ask nothing, and lift the saved rules that the options do not repeat
	DryRun        bool
}

// Facts are what reading a file has shown. They stay in the cache until the file changes.
type Facts struct {
	Hash string `json:"hash"` // SHA-256, in lower-case hex
	Size uint64 `json:"size"`
	Type string `json:"type"` // as in image/jpeg
	// Placeholder says what the file is instead of the real one, as in "is empty", or is "".
	Placeholder string `json:"placeholder,omitzero"`
	Icon        bool   `json:"icon,omitzero"` // it is too small to be an article's picture

	Credits []string `json:"credits,omitempty"`
	// Asked has the codes by which similar files are found. It is kept only until the file's codes are published.
	Asked *client.Codes `json:"asked,omitzero"`
	Made  signing.Codes `json:"made,omitempty"` // see [signing.Codes.Forget]
}

// file is one file on its way through a run.
type file struct {
	name    string   // its path or its address
	picture *picture // never nil, even for a file that is no picture
	warning string   // what the issuer should know if the file is signed

	key      string // in the cache
	cached   entry
	dirty    bool   // cached differs from the cache
	current  bool   // this run has read the file, or the site has told it that the file is unchanged
	outdated *Facts // what the cache had under another stamp, or nil

	path     string                      // where it can be read; "" if it has not been downloaded
	bytes    int64                       // how many have to be read
	download func(context.Context) error // nil for a local file

	realPath string  // absolute, without symbolic links; "" unless it is a local file
	argument string  // the folder or the list through which it was found; "" if the file itself was named
	top      string  // the real path of that folder, or of the named file
	heldBy   []*rule // the saved rules that forbid what the run would publish
	isMarked bool    // this machine has the choice of no codes for it

	status  client.FileStatus
	sameAs  *file      // the earlier file of its batch that has the same bytes, or nil
	named   *namedFile // nil in a run over folders and websites
	uncoded error      // why a picture or a video has no codes
	created bool       // this run has signed it
	settled bool       // its outcome has been reported
}

// isNamed reports whether the file itself is an argument.
func (f *file) isNamed() bool { return f.argument == "" }

// run is one run of `mir assert` over folders and websites, or over named files.
type run struct {
	Options
	cmd     *cobra.Command
	report  *report
	cache   *cache // nil for named files
	journal *journal
	home    *home
	named   *namedOutput  // nil in a run over folders and websites
	isAlone bool          // it has a single named file
	cores   chan struct{} // has a value for each file that is being read or coded

	rules    *rulebook
	hasMarks bool // the issuer's folder may have marks for no codes
	held     heldFiles
	listed   approval // what a dry run would publish
	isTrial  bool     // it is a dry run that decides what the real run may publish
	approved approval // what a person has confirmed, or nil if there is no such limit

	recordingsMentioned sync.Once
	genuineSuggested    sync.Once
	markMissed          sync.Once
}

// newRun returns a run with a new ID. names are those of its arguments, for the list of runs.
func newRun(cmd *cobra.Command, o Options, c *cache, names []string) *run {
	j := &journal{folder: o.Folder, issuer: o.Issuer, id: client.NewRunID(), source: describeSources(names)}
	node := *o.Home
	node.Run = j.id
	if !o.NoNames {
		node.RunSource = j.source
	}
	_, err := os.Stat(filepath.Join(o.Folder, noCodesFolder))
	return &run{
		Options: o, cmd: cmd, cache: c, home: newHome(cmd, &node), journal: j, rules: new(rulebook),
		hasMarks: !errors.Is(err, os.ErrNotExist),
		held:     heldFiles{reasons: map[string][]string{}, by: map[*savedSource]map[string]bool{}},
		listed:   approval{}, cores: make(chan struct{}, runtime.GOMAXPROCS(0)),
	}
}

// describeSources names the first of a run's sources, and counts the others.
func describeSources(names []string) string {
	switch {
	case len(names) == 0 || names[0] == "":
		return ""
	case len(names) == 1:
		return cli.Printable(names[0])
	}
	return fmt.Sprintf("%s and %d more", cli.Printable(names[0]), len(names)-1)
}

// A source passes its files to found, until that fails. It passes those of one picture together.
type source func(ctx context.Context, found func(...*file) error) error

// Sign signs the files that the arguments name: folders, the addresses of sitemaps and feeds, and single
// files. It prints a summary, and returns the error that ends the command.
func Sign(cmd *cobra.Command, o Options, args []string) (err error) {
	if err := o.compile(); err != nil {
		return err
	}
	if err := checkArguments(args, len(o.Exclude) > 0); err != nil {
		return err
	}
	c, err := openCache(o.Folder)
	if err != nil {
		return err
	}
	defer func() { err = cli.JoinCleanup(err, c.close()) }()
	names := make([]string, len(args))
	for i, arg := range args {
		names[i] = cmp.Or(siteOf(arg), sourceOf(o.Folder, arg))
	}
	r := newRun(cmd, o, c, slices.Compact(names))
	sources, err := r.sourcesOf(args)
	if err != nil {
		return err
	}
	first := r.firstSources(args)
	sourcesOf := func(trial *run) ([]source, error) { return trial.sourcesOf(args) }
	if err := r.agree(args, sourcesOf, len(first) > 0); err != nil {
		return err
	}
	r.report = newReport(cmd, o.DryRun)
	r.report.failOnHeld = o.FailOnHeld
	defer r.report.stop()
	r.warnOfMissingCodes()
	err = r.signAll(sources)
	if err == nil && (o.DryRun || len(first)+len(r.held.reasons) > 0) { // a nightly run often has nothing to exclude
		r.warnOfUnmatched()
	}
	if !o.DryRun && r.report.count(signed)+r.report.count(signedBefore) > 0 {
		err = cmp.Or(err, c.put(first))
	}
	if err = cmp.Or(err, r.journal.close(err == nil)); err == nil && !o.DryRun {
		err = cmp.Or(r.recoverReceipts(), c.put(r.report.newlyHeld))
	}
	if o.DryRun && !o.Yes && len(r.held.reasons)+len(r.rules.unmatched) > 0 {
		r.report.note("warning: the real run will need a yes, at a terminal or with --yes.")
	}
	ended := r.report.finish(r.journal, err)
	if err == nil {
		return cmp.Or(r.concludeRules(), ended)
	}
	return ended
}

// warnOfMissingCodes says that --no-content-code weakens the checks of claims.
func (r *run) warnOfMissingCodes() {
	if !r.Consent.Copies && r.Type == protocol.IssuedBy && !cli.WantsJSON(r.cmd) {
		cli.Note(r.cmd, "warning: without content codes, this run cannot recognise copies of the files that you have "+
			"denied or that others have claimed.")
	}
}

// sourcesOf checks all arguments before the first file is signed, so that a wrong name fails early.
func (r *run) sourcesOf(args []string) (sources []source, err error) {
	var web *site
	for _, arg := range args {
		var next source
		if IsAddress(arg) {
			if web == nil {
				if web, err = r.newSite(); err != nil {
					return nil, err
				}
			}
			next, err = web.source(arg)
		} else {
			next, err = r.folderSource(arg)
		}
		if err != nil {
			return nil, err
		}
		sources = append(sources, next)
	}
	if web != nil {
		sources = append(sources, web.passOn)
	}
	return sources, nil
}

// signAll takes the files of all sources through the steps of the package comment.
func (r *run) signAll(sources []source) error {
	ctx, cancel := context.WithCancel(r.cmd.Context())
	defer cancel()
	type prepared struct {
		files []*file
		err   error
	}
	return cli.InOrder(ctx, batchesAhead, func(give func(func() prepared) error) error {
		return inBatches(ctx, sources, func(files []*file) error {
			return give(func() prepared { return prepared{files, r.prepare(ctx, files)} })
		})
	}, func(batch prepared) error {
		if batch.err != nil {
			return batch.err
		}
		err := r.sign(batch.files)
		if r.named != nil {
			r.tellNamed(batch.files, err)
			return err
		}
		return cmp.Or(err, r.cache.save(batch.files))
	}, func() error { return nil })
}

// inBatches passes the files of the sources to take. If a source fails, it still passes on those found.
func inBatches(ctx context.Context, sources []source, take func([]*file) error) error {
	var (
		batch []*file
		bytes int64
		began = time.Now()
	)
	flush := func() error {
		full := batch
		batch, bytes, began = nil, 0, time.Now()
		if len(full) == 0 {
			return nil
		}
		return take(full)
	}
	for _, next := range sources {
		err := next(ctx, func(files ...*file) error {
			batch = append(batch, files...)
			for _, f := range files {
				bytes += f.bytes
			}
			if len(batch) >= client.MaxHashes || bytes >= batchBytes || time.Since(began) >= batchTime {
				return flush()
			}
			return nil
		})
		if err != nil {
			return cmp.Or(err, flush())
		}
	}
	return flush()
}

// discardDownload removes a file that was downloaded.
func (f *file) discardDownload() {
	if f.download != nil && f.path != "" {
		_ = os.Remove(f.path) // the folder of downloads is removed at the end
		f.path = ""
	}
}
