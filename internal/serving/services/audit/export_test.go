package audit

import (
	"errors"
	"sync/atomic"

	"mirnode/store/kv"
)

type fullDisk struct {
	kv.DB
	full *atomic.Bool
}

func (d fullDisk) Update(write func(kv.Tx) error) error {
	if d.full.Load() {
		return errors.New("no space left on device")
	}
	return d.DB.Update(write)
}

// Disk returns a switch that has writes fail. Call it while the log is idle.
func (l *Log) Disk() (full *atomic.Bool) {
	l.writing.Lock()
	defer l.writing.Unlock()
	full = new(atomic.Bool)
	l.db = fullDisk{l.db, full}
	return full
}

// SetBacklog lowers the number of waiting rows that are a backlog.
func (l *Log) SetBacklog(rows int) { l.backlogAt = rows }
