package wire

import (
	"sync/atomic"

	"mirnode/store"
)

// Damage counts the requests that found damage in the store. It remembers damage that is not
// limited to single records until the process ends, since an operator has to look at it. It is safe
// for concurrent use.
type Damage struct {
	reports atomic.Int64
	first   atomic.Pointer[store.CorruptError]
}

func (d *Damage) note(e *store.CorruptError) {
	d.reports.Add(1)
	if e.Record == 0 {
		d.first.CompareAndSwap(nil, e)
	}
}

// Found returns the first report of damage that is not limited to a record, or nil.
func (d *Damage) Found() error {
	if e := d.first.Load(); e != nil {
		return e
	}
	return nil
}

// Reports returns the number of requests that found damage.
func (d *Damage) Reports() int64 { return d.reports.Load() }
