package node

import (
	"context"
	"log/slog"
	"time"

	"mirnode/client"
	"mirnode/internal/format/damage"
	"mirnode/internal/view"
	"mirnode/store/kv"
)

const (
	// scrubEvery is the longest time without a read of all the data. It is a little over a day, so that a
	// daily backup, which is such a read, comes first.
	scrubEvery = 25 * time.Hour
	// scrubPause is the time between two looks at whether a scrub is due, and before the first.
	scrubPause = time.Hour
	// bloatBytes is the unused space from which a file is worth compacting, if that is most of the file.
	bloatBytes = 256 << 20
)

// openScrub finds damage that no request has met, even if the node makes no backups.
func (p *parts) openScrub(context.Context) (view.Part, error) {
	step := func(ctx context.Context) error {
		if last := p.scrubbed.Load(); last != nil && p.now().Sub(last.Time).Abs() < scrubEvery {
			return nil
		}
		return p.scrub(ctx)
	}
	return view.Part{Jobs: []view.Job{{
		Failure: "the node could not start again from its data", Level: slog.LevelError,
		Step: view.Every(scrubPause, step), Delay: scrubPause,
	}}}, nil
}

// scrub reads the whole store, which mends what it finds or has peers do so.
func (p *parts) scrub(ctx context.Context) error {
	report, err := p.store.Scrub(ctx)
	if ctx.Err() == nil {
		p.noteScrub(report, err)
	}
	return err
}

// noteScrub keeps the result of a read of all the data for the status and the metrics.
func (p *parts) noteScrub(report damage.Report, err error) {
	result := &client.Scrub{Time: p.now().UTC().Truncate(time.Millisecond), Damage: report.Lines()}
	if err != nil {
		result.Damage = append(result.Damage, err.Error())
	}
	if result.Damage != nil {
		p.logger.Warn("the node's data has damage; check the disk", "found", result.Damage)
	}
	p.scrubbed.Store(result)
}

// reclaimableBytes returns the unused space in the files that are mostly empty.
func (p *parts) reclaimableBytes() (total uint64) {
	for _, db := range p.databases() {
		if file, ok := db.(*kv.Bolt); ok && file.FreeBytes() > max(bloatBytes, file.Size()/2) {
			total += uint64(file.FreeBytes())
		}
	}
	return total
}
