package node

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"

	"mirnode/client"
)

// machine describes what the node depends on besides its store and peers.
func (n *Node) machine() client.Machine {
	c := &n.config
	m := client.Machine{Resolvers: c.Discovery.Resolvers, BackupRecipients: c.Backup.Recipients}
	if n.role != nil {
		m.Database, m.Process, m.Leads = true, n.role.name, !n.role.follows()
	}
	var disk unix.Statfs_t
	if unix.Statfs(c.DataDir, &disk) == nil {
		m.DiskFree, m.DiskBytes = disk.Bavail*uint64(disk.Bsize), disk.Blocks*uint64(disk.Bsize)
	}
	if n.tls != nil {
		m.CertificateEnds = n.tls.current.Load().pair.Leaf.NotAfter
	}
	if info, err := os.Stat(filepath.Join(c.DataDir, lastBackupName)); err == nil {
		m.LastBackup = info.ModTime().UTC()
	}
	if c.Backup.Dir != "" {
		m.BackupEverySeconds = int64(c.Backup.Every.Seconds())
	}
	if fault := n.backupFault.Load(); fault != nil && *fault != nil {
		m.BackupError = (*fault).Error()
	}
	n.describeRevocations(&m)
	return m
}

// onEncryptedDisk reports whether Linux shows dm-crypt below a folder, or below its nearest parent that exists.
func onEncryptedDisk(dir string) bool {
	var info unix.Stat_t
	for dir, _ = filepath.Abs(dir); unix.Stat(dir, &info) != nil && dir != "/"; {
		dir = filepath.Dir(dir)
	}
	device := uint64(info.Dev) //nolint:unconvert // it has 32 bits on macOS
	return encrypted(fmt.Sprintf("/sys/dev/block/%d:%d", unix.Major(device), unix.Minor(device)))
}

func encrypted(device string) bool {
	if id, _ := os.ReadFile(device + "/dm/uuid"); strings.HasPrefix(string(id), "CRYPT-") {
		return true
	}
	below, _ := filepath.Glob(device + "/slaves/*")
	for _, part := range below {
		if !encrypted(part) {
			return false
		}
	}
	return len(below) > 0
}
