package limit

import (
	"cmp"
	"time"
)

// Work bounds the work under way at one time. A zero field gets the default that its comment ends
// with.
type Work struct {
	Verifications int           // claims being parsed, or verified with a cached key; 64
	Lookups       int           // verifications and reports that wait for a key look-up; 256
	Writes        int           // assertions, revocations and edits being verified and written; 64
	ManyLookups   int           // look-ups of many files being answered, each with up to 4 MB; 8
	Batches       int           // batches being processed, each with up to 16 MB; 8
	ClientBatches int           // the same for one client; 2
	PageBytes     int64         // bytes of large answers that are being built or sent; 64 MiB
	ClientPages   int64         // the same for one client; 16 MiB
	PeerReads     int           // reads of logs and records for other nodes; 4
	Waiting       int           // requests that may wait for each of the above; 1024
	Streams       int           // feeds and exports that are open; 2048
	PayerStreams  int           // the same for one organisation; 100
	Patience      time.Duration // how long they wait before they get 503; 2 s
	Deadline      time.Duration // for a request, from its header to its answer; 20 s
	BatchDeadline time.Duration // for a batch; 60 s
	BodyTime      time.Duration // how long a body may take to arrive; 10 s
	BatchBodyTime time.Duration // the same for a batch; 60 s
}

func (w Work) withDefaults() Work {
	setDefault(&w.Verifications, 64)
	setDefault(&w.Lookups, 256)
	setDefault(&w.Writes, 64)
	setDefault(&w.ManyLookups, 8)
	setDefault(&w.Batches, 8)
	setDefault(&w.ClientBatches, 2)
	setDefault(&w.PageBytes, 64<<20)
	setDefault(&w.ClientPages, 16<<20)
	setDefault(&w.PeerReads, 4)
	setDefault(&w.Waiting, 1024)
	setDefault(&w.Streams, 2048)
	setDefault(&w.PayerStreams, 100)
	setDefault(&w.Patience, 2*time.Second)
	setDefault(&w.Deadline, 20*time.Second)
	setDefault(&w.BatchDeadline, 60*time.Second)
	setDefault(&w.BodyTime, 10*time.Second)
	setDefault(&w.BatchBodyTime, 60*time.Second)
	return w
}

func setDefault[T comparable](field *T, value T) {
	*field = cmp.Or(*field, value)
}

// PageReserve is the memory that a page may need while it is built, in bytes: pageBytes, one
// claim more, and the members around each claim.
const PageReserve = 512 << 10
