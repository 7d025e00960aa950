package bubble

import (
	"errors"
	"os"
	"sync"
)

// workingFolder is the process's working folder, which the commands in a bubble share.
var workingFolder = struct {
	changed *sync.Cond // its lock guards the rest
	name    string     // what the users have asked for
	users   int
	before  string // where the process was before the first user came
}{changed: sync.NewCond(new(sync.Mutex))}

// InFolder calls run with dir as the working folder. A process has only one, so calls for different
// folders take turns, while those for the same folder run side by side. It returns run's error, or
// that of entering or leaving the folder.
func InFolder(dir string, run func() error) (err error) {
	if err := enterFolder(dir); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, leaveFolder()) }()
	return run()
}

func enterFolder(dir string) error {
	w := &workingFolder
	w.changed.L.Lock()
	defer w.changed.L.Unlock()
	for w.users > 0 && w.name != dir {
		w.changed.Wait()
	}
	if w.users == 0 {
		before, err := os.Getwd()
		if err = errors.Join(err, os.Chdir(dir)); err != nil {
			return err
		}
		w.before = before
		w.name = dir
	}
	w.users++
	return nil
}

func leaveFolder() error {
	w := &workingFolder
	w.changed.L.Lock()
	defer w.changed.L.Unlock()
	w.users--
	if w.users > 0 {
		return nil
	}
	w.changed.Broadcast()
	return os.Chdir(w.before)
}
