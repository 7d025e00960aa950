package store_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirnode/store"
	"mirnode/translog"
)

// numberedLogs is the folder of a store whose first log has an entry.
type numberedLogs struct {
	t   *testing.T
	dir string
}

func (n numberedLogs) options(epoch int) store.Options {
	options := remembering(n.dir)
	options.Log.Origin = originOf(home.Domain, epoch)
	options.Log.Signer = mustSigner(options.Log.Origin)
	return options
}

func (n numberedLogs) use(epoch int)   { takeClaims(n.t, n.dir, n.options(epoch), epoch, epoch+1) }
func (n numberedLogs) begin(epoch int) { takeClaims(n.t, n.dir, n.options(epoch), 0, 0) }
func (n numberedLogs) loseData()       { n.must(os.RemoveAll(n.dir)) }
func (n numberedLogs) loseFile()       { n.must(os.Remove(n.dir + ".signed")) }

func (n numberedLogs) must(err error) {
	n.t.Helper()
	if err != nil {
		n.t.Fatal(err)
	}
}

// skipToThird leaves the data of a release that allowed a skip.
func (n numberedLogs) skipToThird() {
	options := n.options(3)
	options.Log.SignedFile = ""
	takeClaims(n.t, n.dir, options, 0, 0)
}

// learnOfSecond has a peer show that the second log has entries, which nobody returns.
func (n numberedLogs) learnOfSecond() {
	options := n.options(2)
	signed, err := translog.SignCheckpoint(options.Log.Signer, 5, translog.Hash{1})
	n.must(err)
	s := open(n.t, n.dir, options)
	n.must(s.RequireCheckpoint(n.t.Context(), signed, "a peer"))
	n.must(s.Close())
}

func TestNoLogNumberIsSkipped(t *testing.T) {
	for _, test := range []struct {
		name        string
		before      func(numberedLogs)
		asked, want int // the epoch of the start, and the one with which the store opens
	}{
		{"the next number", func(numberedLogs) {}, 2, 2},
		{"a skipped number", func(numberedLogs) {}, 3, 2},
		{"a log without entries", func(n numberedLogs) { n.begin(2) }, 3, 2},
		{"a skip after a loss", numberedLogs.loseData, 3, 2},
		{"a lost log", func(n numberedLogs) {
			n.use(2)
			n.loseData()
			n.begin(2)
		}, 3, 3},
		{"a log that only a peer remembers", numberedLogs.learnOfSecond, 3, 3},
		{"a backup on a new machine", numberedLogs.loseFile, 3, 3},
		{"an earlier skip", numberedLogs.skipToThird, 3, 3},
		{"the log after an earlier skip", func(n numberedLogs) {
			n.skipToThird()
			n.use(3)
		}, 4, 4},
	} {
		t.Run(test.name, func(t *testing.T) {
			n := numberedLogs{t, filepath.Join(t.TempDir(), "store")}
			n.use(1)
			test.before(n)
			if test.asked != test.want {
				s, err := openEngine(n.dir, n.options(test.asked))
				if err == nil {
					n.must(s.Close())
				}
				if advice := fmt.Sprint("--origin-epoch ", test.want); !strings.Contains(fmt.Sprint(err), advice) {
					t.Fatalf("opening log %d = %v, want an error with %q", test.asked, err, advice)
				}
			}
			n.use(test.want)
		})
	}
}
