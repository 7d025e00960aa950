package kv

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"syscall"
)

// CheckPath returns an error if the file's path no longer exists, or leads to another file. Whatever is written would
// then be gone at the next start. Any other failure, such as that of a disk, says nothing about where the file is, so
// CheckPath then repeats its previous result.
func (b *Bolt) CheckPath() error {
	if isKnown, verdict := b.comparePath(); isKnown {
		b.astray.Store(&verdict)
	}
	if verdict := b.astray.Load(); verdict != nil {
		return *verdict
	}
	return nil
}

func (b *Bolt) comparePath() (isKnown bool, verdict error) {
	open, err := b.file.Stat() // afresh, because a remount may change the numbers of the same file
	if err != nil {
		return false, err
	}
	found, err := os.Stat(b.absolute)
	if errors.Is(err, fs.ErrPermission) { // a relative path needs no access to the folders above the working one
		found, err = os.Stat(b.path)
	}
	switch {
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, syscall.ENOTDIR):
		return true, fmt.Errorf("%s is missing", b.absolute)
	case err != nil:
		return false, err
	case !os.SameFile(open, found):
		return true, fmt.Errorf("%s is another file now", b.absolute)
	}
	return true, nil
}

// Refuse makes Update fail with an error, until it is called with nil. Before it returns, the write that is under
// way has ended, so a later view has everything that was ever acknowledged.
func (b *Bolt) Refuse(why error) {
	b.refusal.Store(&why)
	if why != nil {
		b.writing.Lock()
		defer b.writing.Unlock()
	}
}

// Refusal returns the error of the latest call of Refuse, or nil.
func (b *Bolt) Refusal() error {
	if why := b.refusal.Load(); why != nil {
		return *why
	}
	return nil
}
