package problems

import (
	"fmt"
	"strings"
	"time"

	"mirnode/internal/base/amount"
	"mirnode/internal/format/recovery"
	"mirnode/internal/serving/logs/owner"
)

const (
	day = 24 * time.Hour
	// noRoomBytes is the free space below which a full disk is taken for the cause of a read-only store.
	noRoomBytes = 32 << 20

	aboutBudgets = "The manual has more: /manual/reference/budgets"
)

// machine finds the troubles of what the node depends on, apart from its peers.
func (f *finder) machine() {
	f.disk()
	f.certificate()
	f.filesForNextStart()
	f.backups()
	f.damage()
	if logs := f.Machine.ForeignLogs; len(logs) > 0 {
		f.add(MixedData, "the data is mixed with that of another domain or network: "+strings.Join(logs, ", "),
			owner.Repair)
	}
	if m := f.Mail; m != nil && m.Error != "" {
		f.note(trouble{since: m.FailingSince, Problem: New(Mail,
			"log-in links and security alerts cannot be sent: "+m.Error,
			"Check the mail server and the accounts.smtp settings, then run: mir admin mail test ADDRESS")})
	}
}

func (f *finder) disk() {
	m, b := &f.Machine, f.Machine.Budgets
	hasNoRoom := !m.Database && m.DiskBytes > 0 && m.DiskFree < noRoomBytes
	switch {
	case hasNoRoom && f.check("store").Detail == SaysReadOnly:
		f.add(DiskFull, "the disk is full, so the node cannot store anything",
			"Free some space or enlarge the disk. The node then writes again by itself.")
	case b == nil:
	case b.Full:
		f.add(DiskFull, "the disk is almost full, so the node stores nothing new for strangers",
			"Free some space or enlarge the disk. If you have set limits.store_mb, raise it. "+aboutBudgets)
	case b.Filling && b.DaysLeft != nil:
		f.add(DiskFilling, fmt.Sprintf("the data and any backups on its disk grow by %s a day, so the node will "+
			"refuse strangers within %s", amount.Bytes(b.GrowthBytes), amount.Count(int(*b.DaysLeft)+1, "day")),
			"Enlarge the disk, or lower limits.strangers_mb_per_day or backup.keep. "+aboutBudgets)
	}
	if m.DiskFree < m.DiskBytes/10 {
		f.add(DiskLow, "less than a tenth of the disk is free",
			"Free some space. To see what uses it, run: du -xsh /var/*/*")
	}
}

// certificate warns once a sixth of the lifetime is left. Renewal is due when a third is left, so it has been
// failing for a while by then.
func (f *finder) certificate() {
	starts, ends := f.Machine.CertificateStarts, f.Machine.CertificateEnds
	left := ends.Sub(f.Node.Time)
	failedOrder := f.check("certificate").Detail
	because := ""
	remedy := "Unless tls.acme is set, renew it yourself (certbot renew). The node reloads it automatically."
	if failedOrder != "" {
		because = ", and " + failedOrder
		remedy = "Point the domain's A and AAAA records at this server, and open port 443. The node keeps trying. " +
			"To make it try now, run: mir setup"
	}
	switch {
	case ends.IsZero() && failedOrder != "":
		f.add(NoCertificate, failedOrder, remedy)
	case ends.IsZero():
	case left <= 0:
		f.add(NoCertificate, "the certificate has expired"+because, remedy)
	case left < min(ends.Sub(starts)/6, 14*day):
		f.add(CertificateExpiring, "the certificate expires soon, on "+ends.UTC().Format(time.DateOnly)+because, remedy)
	case failedOrder != "":
		f.add(CertificateRenewal, failedOrder, remedy)
	}
}

// filesForNextStart finds the files that the node no longer needs while it runs, but could not start without.
func (f *finder) filesForNextStart() {
	m := &f.Machine
	if m.CertificateFileError != "" {
		f.add(CertificateFile, m.CertificateFileError,
			"Make sure that tls.cert and tls.key belong together, and that the node's user can read both files. The "+
				"node tries again every minute. Do not restart it until then, because it would not start.")
	}
	if m.KeyFileError != "" {
		f.add(Settings, "the node can no longer read its key from data_dir: "+m.KeyFileError,
			"Before the node starts again, check that the disk works and that the node's user owns data_dir and its files.",
			"If the file is gone or damaged, put it back. If you have no copy, save the key from the node's memory "+
				"first: /manual/reference/problems#the-next-start")
	}
}

func (f *finder) backups() {
	m := &f.Machine
	every := time.Duration(m.BackupEverySeconds) * time.Second
	overdue := m.LastBackup.Add(2 * every)
	switch {
	case strings.HasPrefix(m.BackupError, recovery.ErrIncomplete.Error()):
		f.add(BackupFailed, "the last scheduled backup is incomplete: "+m.BackupError,
			"Correct that file, or put it back. The node then makes a complete backup within 15 minutes.")
	case m.BackupError != "":
		folders := "Unless the data is damaged, check the folder in backup.dir. If its disk is full, lower backup.keep " +
			"or free some space. It needs room for at least two backups."
		if m.Database {
			folders += " A backup also needs temporary space in data_dir: /manual/reference/backups#on-postgresql"
		}
		f.add(BackupFailed, "the scheduled backup failed: "+m.BackupError, folders,
			"The node tries again within 15 minutes. Until it succeeds, run: mir backup DIR")
	case every > 0 && f.Node.Time.After(overdue):
		f.note(trouble{since: overdue, Problem: New(BackupOverdue,
			"the scheduled backup is overdue", "To back up now, run: mir backup DIR")})
	}
}
