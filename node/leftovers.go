package node

import (
	"context"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/services/backup"
	"mirnode/internal/serving/view"
)

// The pauses between two looks at the files from before a move to a database.
const (
	leftoversSoon    = time.Second // the log has yet to open
	leftoversUsually = time.Hour
)

// openLeftovers deletes the files from before a move to the database once they are due, because erasures no longer
// reach them.
func (p *parts) openLeftovers(context.Context) (view.Part, error) {
	return view.Part{Jobs: []view.Job{{
		Failure: "the files from before the move to PostgreSQL stay in data_dir", Step: p.removeLeftovers,
	}}}, nil
}

func (p *parts) removeLeftovers(ctx context.Context) (pause time.Duration, _ error) {
	dir := p.config.DataDir
	if backup.DataFiles(dir) == nil {
		return view.Idle, nil
	}
	if mayJudge := p.store.Ready() == nil && p.clockInDoubt() == nil && p.clockWrong() == nil; !mayJudge {
		return leftoversSoon, nil
	}
	due, err := backup.RemoveCopied(ctx, dir, p.store, p.now())
	p.leftoversDue.Store(&due)
	if backup.DataFiles(dir) == nil {
		p.logger.Info("deleted the files from before the move to PostgreSQL", "folder", dir)
	}
	return leftoversUsually, err
}

// describeLeftovers names the earlier data in data_dir.
func (p *parts) describeLeftovers(m *client.Machine) {
	m.ReplacedData = backup.Replaced(p.config.DataDir)
	if !p.sharing.onDatabase() {
		return
	}
	m.OldFiles = backup.DataFiles(p.config.DataDir)
	if due := p.leftoversDue.Load(); due != nil && m.OldFiles != nil {
		m.OldFilesUntil = *due
	}
}
