package mirror

import (
	"golang.org/x/sync/errgroup"

	"mirnode/internal/base/contain"
)

// inParallel calls do for each number below n, many at a time, so that the store can commit their
// changes together. It returns the first error, after all calls. A panic is returned as a bug.
func inParallel(n int, do func(i int) error) error { return inParallelBy(64, n, do) }

// inParallelBy is inParallel with so many workers.
func inParallelBy(workers, n int, do func(i int) error) error {
	var group errgroup.Group
	group.SetLimit(workers)
	for i := range n {
		group.Go(func() error { return contain.Call(nil, func() error { return do(i) }) })
	}
	return group.Wait()
}
