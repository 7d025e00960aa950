package kv

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
)

// CheckPath returns an error unless the file's path still leads to the open file. Otherwise whatever is written
// would be gone at the next start.
func (b *Bolt) CheckPath() error {
	open, err := b.file.Stat() // afresh, because a remount may change the numbers of the same file
	if err != nil {
		return err
	}
	switch found, err := os.Stat(b.absolute); {
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("%s is missing", b.absolute)
	case err != nil:
		return err
	case !os.SameFile(open, found):
		return fmt.Errorf("%s is another file now", b.absolute)
	}
	return nil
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
