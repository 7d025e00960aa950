package node

import (
	"context"
	"time"

	"golang.org/x/sys/unix"

	"mirnode/client"
	"mirnode/internal/moderation/budget"
	"mirnode/internal/view"
)

// openBudgets reads what domains have stored today.
func (p *parts) openBudgets(context.Context) (_ view.Part, err error) {
	p.budgets, err = budget.Open(budget.Options{
		Limits: p.config.StorageLimits(), Own: p.config.Domain, Store: p.store, Disk: p.storeDisk,
		Partners: p.partnerDomains, Verified: p.verifiedDomain, Follower: p.sharing.follows(),
		Now: p.now, Logger: p.logger.With("package", "budget"),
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

func (p *parts) partnerDomains() (created, signedUp []string) {
	if p.issuing.hosted == nil {
		return nil, nil
	}
	return p.issuing.hosted.PartnerDomains()
}

// verifiedDomain is asked only about mirrored records, so the directory is open by then.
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

// dataDisk returns the free space and the size of the disk of data_dir, or zeros.
func (p *parts) dataDisk() (free, size uint64) {
	var disk unix.Statfs_t
	if unix.Statfs(p.config.DataDir, &disk) != nil {
		return 0, 0
	}
	return disk.Bavail * uint64(disk.Bsize), disk.Blocks * uint64(disk.Bsize)
}

// storeDisk measures the space of the store: its disk, or limits.store_mb if that leaves less. A node
// cannot see the disk of a database.
func (p *parts) storeDisk() budget.Disk {
	stats := p.store.Stats()
	disk := budget.Disk{Stored: stats.LogBytes + stats.IndexBytes}
	if !p.sharing.onDatabase() {
		free, size := p.dataDisk()
		disk.Free, disk.Capacity = int64(free), int64(size)
	}
	if most := p.config.StoreCapacity(); most > 0 && (disk.Capacity == 0 || most-disk.Stored < disk.Free) {
		disk.Free, disk.Capacity = most-disk.Stored, most
	}
	return disk
}

func (p *parts) describeBudgets() *client.StorageBudgets {
	status := p.budgets.Status()
	if status != nil {
		status.Postponed = p.store.Stats().Postponed
	}
	return status
}
