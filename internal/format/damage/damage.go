// Package damage describes what is damaged in a node's data, for the parts that have to say so.
package damage

import (
	"errors"
	"fmt"
	"os"
	"strings"
)

const (
	// RestoreStep is how [Restore] begins. A status recognises it in the findings of earlier releases, so it
	// must not change.
	RestoreStep = "restore the newest backup with `mir restore BACKUP`"
	// Restore is the advice for damage that only a backup repairs.
	Restore = RestoreStep + " (" + RestoreCost + ")"
	// RestoreCost says what any restore loses.
	RestoreCost = "that undoes every later change that no peer has"
	// BeforeLostKey precedes the advice about a node's missing key, and names the harmless causes.
	BeforeLostKey = "If a disk is not mounted, or data_dir or node_key is wrong, correct that and restart the node, " +
		"and nothing is lost. Otherwise the key is gone. "
	// RestoreAccounts is that advice for accounts.db, which a node also has before its first account.
	RestoreAccounts = Restore + ", or delete the file if there were no accounts"
	// KeptMark follows the name of a damaged file that has been replaced by what could be read of it.
	KeptMark = ".damaged-"
)

// KeptFiles returns the names in a data folder that have [KeptMark]. It returns nil if the folder cannot be read.
func KeptFiles(dir string) (names []string) {
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		if strings.Contains(entry.Name(), KeptMark) {
			names = append(names, entry.Name())
		}
	}
	return names
}

// Mark is what a store knows about its damage at one moment. The zero value means that it has
// never found any.
//
// An answer takes one mark before it reads the store, and another afterwards. It may lack a record
// if the first mark shows damage, or if Found has changed in between.
type Mark struct {
	Found  uint64 // how often new damage has been found since the store was opened
	Claims bool   // a claim is damaged
	Others bool   // something is damaged that is not known to be a claim
}

// Report is what a read of all of a store has found. It has only damage with which a node can run.
type Report struct {
	Records       int `json:"records"`       // damaged records, which a peer can return
	PrivateClaims int `json:"privateClaims"` // damaged private claims, which only a backup has
	// Files names the damaged files that a node can do without, which are audit.db and feed.db.
	Files []string `json:"files,omitempty"`
	// Harmless describes damage by which nothing is lost, such as a page whose records have been mended.
	Harmless []string `json:"harmless,omitempty"`
}

// Lacks reports whether the store lacks something that an earlier copy of it may have.
func (r Report) Lacks() bool { return r.Records+r.PrivateClaims+len(r.Files) > 0 }

// Lines describes the damage for an operator. It returns nil if there is none.
func (r Report) Lines() (lines []string) {
	count := func(n int, noun string) {
		if n == 1 {
			lines = append(lines, "1 "+noun+" is damaged")
		} else if n > 1 {
			lines = append(lines, fmt.Sprintf("%d %ss are damaged", n, noun))
		}
	}
	count(r.Records, "record")
	count(r.PrivateClaims, "private claim")
	for _, name := range r.Files {
		lines = append(lines, "a part of "+name+" is damaged")
	}
	return append(lines, r.Harmless...)
}

// ErrLoop is about a damaged page that bbolt would follow until the process runs out of memory.
var ErrLoop = errors.New("it leads back to itself, so stop the node and run `mir store compact`")

// SameNote reports whether two signed notes differ by no more than one damaged byte of a file can
// explain. A signature by another key differs in nearly all of its bytes.
func SameNote(a, b []byte) bool {
	const most = 4
	differing := 0
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] {
			differing++
		}
	}
	return len(a) == len(b) && differing <= most
}
