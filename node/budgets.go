package node

import (
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"mirnode/client"
	"mirnode/internal/base/disk"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/internal/serving/rules/payers"
	"mirnode/internal/serving/services/backup"
	"mirnode/internal/serving/view"
)

// openBudgets reads what domains have stored today.
func (p *parts) openBudgets(context.Context) (_ view.Part, err error) {
	p.budgets, err = budget.Open(budget.Options{
		Limits: p.config.StorageLimits(), Own: p.config.Domain, Store: p.store, Disk: p.storeDisk,
		Partners: p.partnerDomains, Verified: p.verifiedDomain, Follower: p.sharing.follows(),
		Senders: &p.senders, Mirror: p.config.IsMirror(), Now: p.now, Logger: p.logger.With("package", "budget"),
	})
	if err != nil {
		return view.Part{}, err
	}
	part := p.budgets.Part()
	part.Close = func() error {
		if p.api != nil && !p.sharing.follows() { // after a failed start, the partners may not be known
			p.syncBudgets(context.Background())
		}
		return nil
	}
	return part, nil
}

// openPayers lets the ledger ask about the node's own issuers and people, now that their parts are open.
func (p *parts) openPayers(context.Context) (view.Part, error) {
	p.senders = payers.Senders{
		Ledger: p.budgets, Hosted: p.issuing.hosted, Directory: p.issuing.directory, Accounts: p.accounts,
	}
	return view.Part{}, nil
}

func (p *parts) partnerDomains() (created, signedUp []string) {
	if p.issuing.hosted == nil {
		return nil, nil
	}
	return p.issuing.hosted.PartnerDomains()
}

// verifiedDomain is asked only about records that name an issuer, so the directory is open by then.
func (p *parts) verifiedDomain(issuer string) string {
	if domain, confirmed := p.issuing.directory.DomainOf(issuer); confirmed {
		return domain
	}
	return ""
}

// syncBudgets brings the ledger up to date once all parts are open, and again before the store closes. A
// store that takes no writes must not keep the node from starting or stopping.
func (p *parts) syncBudgets(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
	defer cancel()
	if err := p.budgets.Sync(ctx); err != nil {
		p.logger.Warn("cannot save or read the storage budgets", "error", err)
	}
}

// dataSizes returns the bytes of each file or folder in data_dir. For the store, it counts the used
// parts of the files, and on PostgreSQL that includes all other data. Backups come and go, so they are
// left out.
func (p *parts) dataSizes() map[string]int64 {
	stats, storeFolder := p.store.Stats(), filepath.Dir(backup.LogFile)
	sizes := map[string]int64{storeFolder: stats.LogBytes + stats.IndexBytes}
	if p.sharing.onDatabase() {
		return sizes
	}
	backups, _ := filepath.Rel(p.config.DataDir, p.config.Backup.Dir) // after an error they are elsewhere
	// A file that cannot be read is left out, so the walk returns no error.
	_ = fs.WalkDir(os.DirFS(p.config.DataDir), ".", func(path string, entry fs.DirEntry, _ error) error {
		if path == storeFolder || (path == backups && path != ".") {
			return fs.SkipDir
		}
		var file unix.Stat_t
		if entry != nil && entry.Type().IsRegular() && unix.Stat(filepath.Join(p.config.DataDir, path), &file) == nil {
			top, _, _ := strings.Cut(path, "/")
			sizes[top] += min(file.Size, file.Blocks*512) // bbolt's files are sparse
		}
		return nil
	})
	return sizes
}

// storeDisk measures the space of the node's data: its disk, or limits.store_mb if that leaves less. A
// node cannot see the disk of a database.
func (p *parts) storeDisk() (room budget.Disk) {
	for _, size := range p.dataSizes() {
		room.Stored += size
	}
	if !p.sharing.onDatabase() {
		free, size := disk.Space(p.config.DataDir)
		room.Free, room.Capacity = int64(free), int64(size)
		room.Backups = p.backupsBesideData()
	}
	if most := p.config.StoreCapacity(); most > 0 && (room.Capacity == 0 || most-room.Stored < room.Free) {
		room.Free, room.Capacity = most-room.Stored, most
		room.Backups = budget.Backups{} // that setting does not count them
	}
	return room
}

// backupsBesideData describes the scheduled backups if they are on the disk of data_dir.
func (p *parts) backupsBesideData() budget.Backups {
	c := p.config.Backup
	if c.Dir == "" {
		return budget.Backups{}
	}
	paths, _ := p.scheduledBackups().List(p.now())
	var data, newest unix.Stat_t
	if len(paths) == 0 || unix.Stat(paths[len(paths)-1], &newest) != nil {
		return budget.Backups{}
	}
	if unix.Stat(p.config.DataDir, &data) != nil || data.Dev != newest.Dev {
		return budget.Backups{}
	}
	return budget.Backups{Newest: newest.Size, Kept: len(paths), Keep: c.Keep, Every: c.Every}
}

func (p *parts) describeBudgets() *client.StorageBudgets {
	status := p.budgets.Status()
	if status == nil {
		return nil
	}
	status.Postponed = p.store.Stats().Postponed
	if !p.sharing.onDatabase() {
		status.Files = p.dataSizes()
	}
	return status
}
