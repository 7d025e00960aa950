package problems

import (
	"slices"
	"time"
)

// The names of the problems. Scripts and alert rules rely on them, so a released name never changes.
// docs/reference/problems.md says what each one means.
const (
	DataMissing         = "data-missing"
	Database            = "database"
	DiskFull            = "disk-full"
	ReadOnly            = "read-only"
	Damage              = "damage"
	Bug                 = "bug"
	Resolver            = "resolver"
	OwnDomain           = "own-domain"
	Clock               = "clock"
	KeyRevoked          = "key-revoked"
	NotReady            = "not-ready"
	LaterLog            = "later-log"
	WitnessAlarm        = "witness-alarm"
	MixedData           = "mixed-data"
	StartAlone          = "start-alone"
	RestoreUnreviewed   = "restore-unreviewed"
	MasterKey           = "master-key"
	NoCertificate       = "no-certificate"
	CertificateExpiring = "certificate-expiring"
	CertificateRenewal  = "certificate-renewal"
	CertificateFile     = "certificate-file"
	Unreachable         = "unreachable"
	PublishInvalid      = "publish-invalid"
	KeyUnpublished      = "key-unpublished"
	DiskFilling         = "disk-filling"
	DiskLow             = "disk-low"
	MemoryLow           = "memory-low"
	Crashes             = "crashes"
	BackupFailed        = "backup-failed"
	BackupOverdue       = "backup-overdue"
	RevocationsFile     = "revocations-file"
	SignedFile          = "signed-file"
	AccessLog           = "access-log"
	Mail                = "mail"
	PeerNotFound        = "peer-not-found"
	PeerSilent          = "peer-silent"
	PeerNewKey          = "peer-new-key"
	PeersClosed         = "peers-closed"
	CutOff              = "cut-off"
	Fork                = "fork"
	Incomplete          = "incomplete"
	NoRoom              = "no-room"
	Unpublished         = "unpublished"
	WitnessFailing      = "witness-failing"
	ProcessDiffers      = "process-differs"
	Other               = "other"
	Settings            = "settings"

	// Only `mir status` can see this one, because it stands outside the node.
	RecoveryFile = "recovery-file"
)

const (
	// briefly is the patience with whatever keeps a node from being ready. A [Watch] needs up to 30 seconds to
	// notice such a trouble, and a node that has not been ready for a minute must have a problem.
	briefly = 30 * time.Second
	// forOthers is the patience with other nodes, whose operators need time for a restart or an upgrade.
	forOthers = 30 * time.Minute
)

// kind is what all problems of one name have in common.
type kind struct {
	name     string
	patience time.Duration // how long a trouble must last before it is a problem
	causes   []string      // the problems from which it follows; they come earlier in the table
}

// kinds lists the most urgent problems first.
var kinds = []kind{
	{name: DataMissing},
	{name: Database}, // its check has already waited for 30 seconds
	{name: DiskFull},
	{name: ReadOnly, patience: briefly, causes: []string{DataMissing, Database, DiskFull}},
	{name: Damage},
	{name: Bug},
	{name: Resolver, patience: briefly},
	{name: OwnDomain, patience: briefly, causes: []string{Resolver}},
	{name: Clock, patience: briefly},
	{name: KeyRevoked},
	{name: NotReady, patience: briefly, causes: []string{Database, Resolver, KeyRevoked}},
	{name: LaterLog},
	{name: WitnessAlarm},
	{name: MixedData},
	{name: StartAlone, patience: time.Minute}, // after a start, a silent peer has yet to fail
	{name: RestoreUnreviewed},
	{name: MasterKey, causes: []string{Database}},
	{name: NoCertificate},
	{name: CertificateExpiring},
	{name: CertificateRenewal, patience: 24 * time.Hour, causes: []string{Resolver, OwnDomain}},
	{name: CertificateFile, patience: 2 * time.Minute}, // a renewal may replace the two files one after the other
	{name: Unreachable, patience: time.Minute, causes: []string{Database, Resolver, OwnDomain, NoCertificate}},
	{name: PublishInvalid},
	{name: KeyUnpublished, causes: []string{Resolver, OwnDomain}},
	{name: DiskFilling, causes: []string{DiskFull}},
	{name: DiskLow, causes: []string{DiskFull, DiskFilling}},
	{name: MemoryLow},
	{name: Crashes},
	{name: BackupFailed, causes: []string{DataMissing, DiskFull, ReadOnly}},
	{name: BackupOverdue, patience: time.Hour, causes: []string{DiskFull, ReadOnly, Damage, Clock, NotReady}},
	{name: RevocationsFile, causes: []string{DiskFull}},
	{name: SignedFile, patience: briefly, causes: []string{DiskFull}},
	{name: AccessLog, patience: 2 * time.Minute, causes: []string{Database, DiskFull, ReadOnly}},
	{name: Mail, patience: 5 * time.Minute, causes: []string{Resolver}},
	{name: PeerNotFound, causes: []string{Resolver}},
	{name: PeerSilent, patience: forOthers, causes: []string{Database, DiskFull, ReadOnly, Resolver, Clock}},
	{name: PeerNewKey},
	{name: PeersClosed},
	{name: CutOff, patience: forOthers, causes: []string{
		Database, DiskFull, ReadOnly, Resolver, Clock, PeerNotFound, PeerSilent, PeersClosed,
	}},
	{name: Fork},
	{name: Incomplete, patience: forOthers, causes: []string{Database, DiskFull, ReadOnly, Damage, Resolver, Clock}},
	{name: NoRoom},
	{name: Unpublished, patience: forOthers, causes: []string{
		Database, Damage, Resolver, OwnDomain, Clock, KeyRevoked, LaterLog, NoCertificate, Unreachable,
		KeyUnpublished, PeersClosed,
	}},
	{name: WitnessFailing, patience: time.Hour, causes: []string{Database, Resolver}},
	{name: ProcessDiffers, patience: 30 * time.Minute},
	{name: Other, patience: briefly},
	{name: Settings, causes: []string{DataMissing, MasterKey}},
	{name: RecoveryFile},
}

// rank returns the place of a name in kinds. It must be one of this package's names.
func rank(name string) int {
	return slices.IndexFunc(kinds, func(k kind) bool { return k.name == name })
}

func kindOf(name string) kind { return kinds[rank(name)] }

// Patience returns how long a trouble must last before it is a problem. name must be one of this package's names.
func Patience(name string) time.Duration { return kindOf(name).patience }

// Names returns the names of all problems that a node can see in itself.
func Names() []string {
	var names []string
	for _, k := range kinds[:rank(RecoveryFile)] {
		names = append(names, k.name)
	}
	return names
}
