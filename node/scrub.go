package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"mirnode/client"
	"mirnode/internal/format/damage"
	"mirnode/internal/serving/services/backup"
	"mirnode/internal/serving/view"
	"mirnode/store/kv"
)

const (
	// scrubEvery is the longest time without a read of all the data. It is a little over a day, so that a
	// daily backup, which is such a read, comes first.
	scrubEvery = 25 * time.Hour
	// firstScrub is the time from the start to the first scrub, unless damage is met earlier.
	firstScrub = time.Hour
	// scrubPause is the time between two looks at whether a scrub is due.
	scrubPause = time.Minute
	// bloatBytes is the unused space from which a file is worth compacting, if that is most of the file.
	bloatBytes = 256 << 20
)

// knownDamage changes when the node meets new damage, and when its peers have repaired all of it.
type knownDamage struct {
	records damage.Mark
	entries bool
	files   int
}

func (p *parts) knownDamage() knownDamage {
	known := knownDamage{records: p.store.DamageMark(), entries: p.store.Stats().DamagedSpans > 0}
	for _, db := range p.databases() {
		if file, ok := db.(*kv.Bolt); ok && file.Damaged() {
			known.files++
		}
	}
	return known
}

// openScrub finds damage that no request has met, even if the node makes no backups. A scrub also follows
// when a request has met damage, which seldom affects only one record, and after the repair.
func (p *parts) openScrub(context.Context) (view.Part, error) {
	started := time.Now()
	var seen knownDamage
	step := func(ctx context.Context) error {
		due := time.Since(started) >= firstScrub
		if last := p.scrubbed.Load(); last != nil {
			due = p.now().Sub(last.Time).Abs() >= scrubEvery
		}
		if !due && p.knownDamage() == seen {
			return nil
		}
		err := p.scrub(ctx)
		seen = p.knownDamage()
		return err
	}
	return view.Part{Jobs: []view.Job{{
		Failure: "a restore would refuse the node's data", Level: slog.LevelError,
		Step: view.Every(scrubPause, step), Delay: scrubPause,
	}}}, nil
}

// openLeaderScrub has the leader on a database read all the data when a follower's backup has found damage.
func (p *parts) openLeaderScrub(context.Context) (view.Part, error) {
	step := func(ctx context.Context) error {
		if !p.sharing.followers.foundDamage.Swap(false) {
			return nil
		}
		_, err := p.store.Scrub(ctx)
		return err
	}
	return view.Part{Jobs: []view.Job{{
		Failure: "the damage that another process has found cannot be repaired", Level: slog.LevelError,
		Step: view.Every(refreshEvery, step), Delay: refreshEvery,
	}}}, nil
}

// scrub reads all of the data. The store mends what it finds or has peers do so.
func (p *parts) scrub(ctx context.Context) error {
	report, err := p.store.Scrub(ctx)
	open := p.databases()
	if file, ok := open[backup.LogFile].(*kv.Bolt); ok && file.CheckDisk() != nil {
		return nil //nolint:nilerr // Nothing is known about the data, and checkPaths reports the disk.
	}
	for _, name := range []string{backup.AuditFile, backup.FeedFile} {
		if damagedPage(open[name]) != nil {
			report.Files = append(report.Files, name)
		}
	}
	if corrupt := damagedPage(open[backup.AccountsFile]); corrupt != nil && err == nil {
		err = fmt.Errorf("%w; %s", corrupt, damage.Restore)
	}
	if ctx.Err() == nil {
		p.noteScrub(report, err)
	}
	return err
}

// damagedPage reads all pages of a file, and returns the first damage. db may be nil.
func damagedPage(db kv.DB) (corrupt *kv.CorruptError) {
	if file, ok := db.(*kv.Bolt); ok {
		corrupt, _ = errors.AsType[*kv.CorruptError](file.Walk())
	}
	return corrupt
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
