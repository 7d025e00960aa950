// Package lastknown keeps a report from hanging together with the disk that it reads.
package lastknown

import (
	"sync/atomic"
	"time"
)

// patience is how long a caller waits for a fresh value. Prometheus gives a whole scrape ten seconds.
const patience = 2 * time.Second

// Value remembers the last result of a read that may hang. The zero value is ready for use, and it is safe for
// concurrent use.
type Value[T any] struct {
	last    atomic.Pointer[T]
	overdue atomic.Int32 // the number of reads that have taken too long, and are still running
}

// Get returns the result of read. If that takes over two seconds, it returns the last known result, or the zero
// value if there is none. It then starts no further read until the slow one has ended.
func (v *Value[T]) Get(read func() T) (result T) {
	if v.overdue.Load() == 0 {
		fresh := make(chan T, 1)
		go func() {
			value := read()
			v.last.Store(&value)
			fresh <- value
		}()
		select {
		case result = <-fresh:
			return result
		case <-time.After(patience):
		}
		v.overdue.Add(1)
		go func() {
			<-fresh
			v.overdue.Add(-1)
		}()
	}
	if last := v.last.Load(); last != nil {
		return *last
	}
	return result
}
