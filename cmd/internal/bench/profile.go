package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime/pprof"
)

// profiler writes CPU profiles of the measured parts of one benchmark. Their context carries it.
type profiler struct {
	dir, name string
	count     int
}

type profilerKey struct{}

// profiled runs a measured part. With Options.Profiles it writes the next profile of its benchmark.
func profiled[T any](ctx context.Context, measure func(context.Context) (T, error)) (result T, err error) {
	p, _ := ctx.Value(profilerKey{}).(*profiler)
	if p == nil || p.dir == "" {
		return measure(ctx)
	}
	p.count++
	file, err := os.Create(filepath.Join(p.dir, fmt.Sprintf("%s-%02d.pprof", p.name, p.count)))
	if err != nil {
		return result, err
	}
	if err = pprof.StartCPUProfile(file); err == nil {
		result, err = measure(ctx)
		pprof.StopCPUProfile()
	}
	return result, errors.Join(err, file.Close())
}
