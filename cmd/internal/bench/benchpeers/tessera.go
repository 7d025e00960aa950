// Package benchpeers has the systems that `mir bench` measures beside a node: Tessera's POSIX log,
// and a gin server that keeps claims in one PostgreSQL table. Each is written as a careful user
// would write it, so that the comparison is fair.
//
// The program imports this package only if it is built with the tag peers.
package benchpeers

import (
	"context"
	"time"

	"github.com/transparency-dev/tessera"
	"github.com/transparency-dev/tessera/storage/posix"
	"golang.org/x/mod/sumdb/note"
)

// Tessera is fastest with large batches, since it syncs several files for each. So a batch takes all
// entries that the benchmark has under way, instead of the default of 256.
const (
	batchEntries = 4_000
	batchAge     = 20 * time.Millisecond
)

// OpenLog creates a Tessera log in an empty folder. add returns when all of its entries are synced
// and in the tree, and is safe for concurrent use. Tessera signs checkpoints in the background, and
// stop waits for the last one.
func OpenLog(
	ctx context.Context, dir string, signer note.Signer,
) (add func(ctx context.Context, entries [][]byte) error, stop func() error, err error) {
	driver, err := posix.New(ctx, posix.Config{Path: dir})
	if err != nil {
		return nil, nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	options := tessera.NewAppendOptions().WithCheckpointSigner(signer).WithCheckpointInterval(time.Second).
		WithBatching(batchEntries, batchAge)
	appender, shutdown, _, err := tessera.NewAppender(ctx, driver, options)
	if err != nil {
		cancel()
		return nil, nil, err
	}
	add = func(ctx context.Context, entries [][]byte) error {
		futures := make([]tessera.IndexFuture, len(entries))
		for i, entry := range entries {
			futures[i] = appender.Add(ctx, tessera.NewEntry(entry))
		}
		for _, await := range futures {
			if _, err := await(); err != nil {
				return err
			}
		}
		return nil
	}
	stop = func() error {
		defer cancel()
		return shutdown(ctx)
	}
	return add, stop, nil
}
