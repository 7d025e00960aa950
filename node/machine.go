package node

import (
	"math"

	"github.com/KimMachineGun/automemlimit/memlimit"

	"mirnode/client"
	"mirnode/internal/base/disk"
	"mirnode/internal/base/pemfile"
)

// The formula for a node's memory, in bytes. docs/reference/performance.md states it.
const (
	baseMemory           = 150_000_000
	memoryPerIssuer      = 15_000
	memoryPerAssertion   = 30
	memoryPerWarnedFile  = 250 // in the list of changes
	memoryPerErasure     = 1_200
	memoryPerListedClaim = 200 // of an erasure request
)

// describeRoom says which bounds the node has reached, and how its need for memory compares with what there is.
func (p *parts) describeRoom(m *client.Machine) {
	m.MemoryNeeded, m.MemoryLimit = baseMemory, memoryLimit()
	erasures, listed := p.erasures.Size()
	m.MemoryNeeded += memoryPerErasure*int64(erasures) + memoryPerListedClaim*int64(listed)
	if p.issuing.directory == nil {
		return
	}
	issuers, full := p.issuing.directory.Room()
	m.FullBounds = full
	m.MemoryNeeded += memoryPerIssuer*int64(issuers) + memoryPerAssertion*p.index.Assertions()
	m.MemoryNeeded += memoryPerWarnedFile * int64(p.issuing.assertions.ChangedFiles())
}

// memoryLimit returns the bytes of memory that the machine has, or that the control group may use
// if that is less. It returns 0 if the machine does not say. Swap space does not count.
func memoryLimit() int64 {
	limit, err := memlimit.FromSystem()
	if err != nil {
		return 0
	}
	if group, err := memlimit.FromCgroup(); err == nil {
		limit = min(limit, group)
	}
	return int64(limit)
}

// machine describes what the node depends on besides its store and peers. While the disk hangs, whatever has to be
// read from it stays as it was last seen.
func (p *parts) machine() client.Machine {
	m := p.surveyed.Get(p.survey)
	if p.sharing.onDatabase() {
		m.Database, m.Process, m.Leads = true, p.sharing.process, !p.sharing.follows()
	}
	m.Followers = p.followers()
	m.RemovedPeers = p.peerList.Removed()
	p.describeWrites(&m)
	p.describeResults(&m)
	return m
}

// checkKeyFile returns why the next start could not read the node's key from data_dir. Only the node knows whether it
// uses that file, because a variable or a flag may name another one.
func (p *parts) checkKeyFile() error {
	path := p.config.BackupSource().KeyPath
	if path == "" {
		return nil
	}
	_, err := pemfile.ReadPrivateKey(path)
	return err
}

func (p *parts) survey() client.Machine {
	c := p.config
	m := client.Machine{Resolvers: c.Discovery.Resolvers, BackupRecipients: c.Backup.Recipients}
	m.ForeignLogs, m.Accounts = p.foreignLogs, c.Accounts.URL != ""
	m.StartAlone = c.Origin.StartAlone
	m.ProxyWarning = c.ProxyWarning()
	if !p.sharing.onDatabase() {
		_ = p.checkPaths() // describeWrites reports the result, which `mir backup` needs to be current
		m.ReclaimableBytes = p.reclaimableBytes()
	}
	m.DiskFree, m.DiskBytes = disk.Space(p.config.DataDir)
	m.Budgets, m.Witnesses = p.describeBudgets(), p.witnesses.status()
	if p.certificates != nil {
		m.CertificateStarts, m.CertificateEnds = p.certificates.Validity()
	}
	if c.TLS.Cert != "" { // /readyz does not show this doubt, because it names paths
		m.CertificateFileError = p.certificates.Doubt()
	}
	if err := p.checkKeyFile(); err != nil {
		m.KeyFileError = err.Error()
	}
	m.LastBackup, m.Scrub = p.lastBackup(), p.scrubbed.Load()
	if c.Backup.Dir != "" {
		m.BackupEverySeconds = int64(c.Backup.Every.Seconds())
	}
	if fault := p.backupFault.Load(); fault != nil && *fault != nil {
		m.BackupError = (*fault).Error()
	}
	if p.publication != nil {
		m.Publication = new(p.publication.Status())
	}
	if p.issuing.directory != nil {
		if unchecked := p.issuing.directory.Unchecked(); len(unchecked) > 0 {
			m.UncheckedDomains, m.UncheckedExample = len(unchecked), unchecked[0]
		}
		waiting, about := p.issuing.directory.Waiting()
		m.WaitingDomains, m.WaitingSeconds = waiting, int64(math.Ceil(about.Seconds()))
	}
	observers := p.observers.current.Get().Describe()
	m.Quorum = observers.Size
	for _, o := range observers.Members {
		m.Observers = append(m.Observers, client.Observer{Domain: o.Domain, Role: string(o.Role), Sizes: o.Sizes})
	}
	p.describeRevocations(&m)
	p.describeLeftovers(&m)
	p.describeRoom(&m)
	return m
}
