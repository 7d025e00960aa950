package bench

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
)

// benchDisk measures the bytes that a store uses for each claim, once its whole index is on disk.
func benchDisk(ctx context.Context, w *suite) (_ []Measurement, err error) {
	s, err := openStore(filepath.Join(w.dir, "disk"))
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	count := w.Batch * 3 / 2
	bytes, err := filler{corpus: w.corpus, subject: fiveEach, plain: true}.fill(ctx, s, 0, count)
	if err == nil {
		err = s.FlushIndex(ctx)
	}
	if err != nil {
		return nil, err
	}
	stats := s.Stats()
	each := func(name string, total int64) Measurement {
		return Measurement{Name: name, Value: float64(total) / float64(count), Unit: "bytes"}
	}
	all := each(fmt.Sprintf("disk for a claim, %d held, index included", count), stats.LogBytes+stats.IndexBytes)
	all = against(all, "the claim itself", float64(bytes)/float64(count))
	return []Measurement{all, each("of that in index.db", stats.IndexBytes)}, nil
}
