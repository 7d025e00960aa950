package bench

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"time"

	"mirnode/internal/serving/services/backup"
	"mirnode/store"
	"mirnode/store/kv"
)

const (
	// backupWrites is how many single claims arrive during the longer backup, unless Options.Held is
	// smaller. The shorter one gets a tenth of them.
	backupWrites = 25_000
)

// benchBackup writes single claims while a backup's destination reads nothing. The second case has no
// room for a temporary file, so its view stays open like that of any other long reader.
func benchBackup(ctx context.Context, w *suite) ([]Measurement, error) {
	usual, err := slowBackup(ctx, w, "slow backup", math.MaxUint64)
	if err != nil {
		return nil, err
	}
	direct, err := slowBackup(ctx, w, "slow backup without a temporary file", 0)
	return append(usual, direct...), err
}

func slowBackup(ctx context.Context, w *suite, name string, free uint64) (_ []Measurement, err error) {
	dir := filepath.Join(w.dir, "backup")
	s, err := openStore(filepath.Join(dir, "store"))
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, s.Close(), os.RemoveAll(dir)) }()
	many := max(10, min(backupWrites, w.Held))
	few := many / 10
	// The store is large enough that its trees do not get deeper, which would cost a page for each write.
	writer := singleWriter{claims: filler{corpus: w.corpus, subject: fiveEach}, store: s, next: 8 * many}
	if _, err := writer.claims.fill(ctx, s, 0, writer.next); err != nil {
		return nil, err
	}
	if err := s.FlushIndex(ctx); err != nil {
		return nil, err
	}
	before := writer.write(ctx, few)
	view, err := backup.Source{Dir: dir, Open: map[string]kv.DB{backup.LogFile: s.DB()}}.View(ctx, backup.Expect{})
	if err != nil {
		return nil, err
	}
	var first, rest writeCost
	err = view.Write(ctx, &stalledWriter{meanwhile: func() {
		first = writer.write(ctx, few)
		rest = writer.write(ctx, many-few)
	}}, free)
	after := writer.write(ctx, few)

	growth := func(writes int, megabytes float64) Measurement {
		return Measurement{Name: fmt.Sprintf("%s: growth in %d writes", name, writes), Value: megabytes, Unit: "MB"}
	}
	short := growth(few, first.grownMB)
	// Free pages absorb the first writes, so the yardstick is what those have written.
	long := against(growth(many, first.grownMB+rest.grownMB), "ten times what the first tenth wrote",
		first.eachKB*float64(many)/1e3)
	written := Measurement{Name: name + ": bytes of a write afterwards", Value: after.eachKB, Unit: "kB"}
	took := Measurement{Name: name + ": time of a write afterwards", Value: after.eachMicros, Unit: "µs"}
	return []Measurement{
		short, long,
		against(written, "before", before.eachKB), against(took, "before", before.eachMicros),
	}, errors.Join(err, writer.err)
}

// singleWriter appends claims with a commit each. It does nothing after its first error.
type singleWriter struct {
	claims filler
	store  *store.Store
	next   int
	err    error
}

// writeCost is what some writes have cost: the growth of log.db, their mean bytes and their median time.
type writeCost struct{ grownMB, eachKB, eachMicros float64 }

func (w *singleWriter) write(ctx context.Context, count int) writeCost {
	db := w.store.DB()
	size, written := db.Size(), db.Written()
	times := make([]float64, count)
	for i := 0; i < count && w.err == nil; i++ {
		claim, err := w.claims.claim(w.next)
		began := time.Now()
		if err == nil {
			_, err = w.store.AppendClaim(ctx, claim, store.Provenance{})
		}
		times[i] = float64(time.Since(began)) / float64(time.Microsecond)
		w.err = err
		w.next++
	}
	return writeCost{float64(db.Size()-size) / 1e6, float64(db.Written()-written) / 1e3 / float64(count), median(times)}
}

// stalledWriter discards what it gets, but does some work before it accepts the first byte.
type stalledWriter struct{ meanwhile func() }

func (w *stalledWriter) Write(p []byte) (int, error) {
	if w.meanwhile != nil {
		w.meanwhile()
		w.meanwhile = nil
	}
	return len(p), nil
}
