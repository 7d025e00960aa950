package settings

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"mirnode/internal/base/atomicfile"
	"mirnode/internal/base/deadlink"
	"mirnode/internal/serving/moderation/block"
	"mirnode/internal/serving/services/backup"
	"mirnode/node/internal/server"
	"mirnode/store/kv/postgres"
)

// Check reads every file that the settings name, like a start, but serves nothing. Its error lists
// everything that is wrong, with the settings' names. The settings must have passed Validate, as
// those of Load have.
func (c *Config) Check() error {
	if err := c.effective().CheckVariables(); err != nil {
		return err
	}
	quiet := slog.New(slog.DiscardHandler)
	var faults []error
	if discoverer, err := c.effective().NewDiscoverer(quiet, DiscoveryHooks{}); err != nil {
		faults = append(faults, err)
	} else {
		faults = append(faults, discoverer.Close())
	}
	if c.TLS.Cert != "" {
		_, err := server.LoadCertificates(c.TLS.Cert, c.TLS.Key, quiet)
		faults = append(faults, err)
	}
	if _, err := os.Stat(c.nodeKeyPath()); c.NodeKey != "" || err == nil {
		_, err := c.effective().OpenNodeKey(quiet)
		faults = append(faults, err)
	}
	_, err := c.effective().Hints()
	faults = append(faults, err)
	_, err = c.effective().WitnessPolicy()
	faults = append(faults, err)
	_, err = c.effective().PublishedDocuments()
	faults = append(faults, err)
	if err := checkDataDir(c.DataDir); err != nil {
		faults = append(faults, fmt.Errorf("data_dir: %w", err))
	}
	if c.Store.URL != "" {
		if err := postgres.CheckPassfile(c.Store.URL); err != nil {
			faults = append(faults, fmt.Errorf("store.url: %w", err))
		}
		if _, err := net.ResolveTCPAddr("tcp", c.Store.Listen); err != nil {
			faults = append(faults, fmt.Errorf("store.listen: %w: write ADDR:PORT, as in 10.0.0.5:7947", err))
		}
	} else if err := backup.CheckFolder(c.DataDir); err != nil {
		faults = append(faults, fmt.Errorf("data_dir: %w", err))
	}
	if c.Origin.SignedFile != "" {
		if err := checkDataDir(filepath.Dir(c.Origin.SignedFile)); err != nil {
			faults = append(faults, fmt.Errorf("origin.signed_file: %w", err))
		}
	}
	if c.Blocklist != "" {
		_, err := block.ReadFile(c.Blocklist, c.effective().LogOrigin().Domain)
		faults = append(faults, err)
	}
	if c.Backup.Dir != "" {
		if err := checkBackupDir(c.Backup.Dir); err != nil {
			faults = append(faults, fmt.Errorf("backup.dir: %w", err))
		}
	}
	_, err = c.Metrics.token()
	faults = append(faults, err, c.checkOwned(), c.checkSignedFiles(), c.checkAccountFiles())
	return c.effective().Attribute(errors.Join(faults...))
}

// Warnings returns what does not prevent a start, but may do harm later.
func (c *Config) Warnings() []string {
	var warnings []string
	if warning := c.effective().UnexpandedWarning(); warning != "" {
		warnings = append(warnings, warning)
	}
	if warning := c.effective().ProxyWarning(); warning != "" {
		warnings = append(warnings, warning)
	}
	if c.Domain != "" && c.Origin.SignedFile == "" && checkDataDir(filepath.Dir(filepath.Clean(c.DataDir))) != nil {
		warnings = append(warnings, "origin.signed_file: the node cannot write beside data_dir, and would not notice "+
			"an older copy of its data: name a file outside data_dir that it can write")
	}
	if c.Store.URL != "" {
		warnings = append(warnings,
			"store.url: this check does not connect to the database or compare the processes' keys; only a start does")
	}
	if c.Network == Development || c.effective().IsMirror() { // neither has a key or a secret worth stealing
		return warnings
	}
	if !c.servesHTTPS() && (!onLoopback(c.Listen) || c.Metrics.Listen != "" && !onLoopback(c.Metrics.Listen)) {
		warnings = append(warnings, "listen: other machines reach the node over plain HTTP, so API keys and tokens "+
			"are not encrypted: set tls.cert, or listen on 127.0.0.1 behind a proxy")
	}
	if !onEncryptedDisk(c.DataDir) {
		warnings = append(warnings, "data_dir: its disk is not encrypted by dm-crypt. Unless your provider or file "+
			"system encrypts it, whoever gets the disk has the node's key")
	}
	return warnings
}

// checkOwned finds the files that a start as another user leaves, and links whose targets are missing.
func (c *Config) checkOwned() (faults error) {
	for _, name := range []string{backup.LogFile, backup.AuditFile, backup.FeedFile, backup.AccountsFile} {
		path := filepath.Join(c.DataDir, name)
		if errors.Is(unix.Access(path, unix.R_OK|unix.W_OK), fs.ErrPermission) {
			faults = errors.Join(faults, fmt.Errorf("data_dir: %s: permission denied: chown -R the folder", path))
		}
		if err := deadlink.Check(path); err != nil {
			faults = errors.Join(faults, fmt.Errorf("data_dir: %w", err))
		}
	}
	return faults
}

// checkSignedFiles checks that the node can use the file of origin.signed_file and the file of
// revocations, if they exist. Operators copy both by hand, which can leave them owned by root.
func (c *Config) checkSignedFiles() (faults error) {
	signed, _ := c.effective().SignedFile() // checkDataDir reports a path that cannot be resolved
	revocations, _ := c.RevocationsFile()
	for _, path := range []string{signed, revocations} {
		if _, err := os.Stat(path); err != nil {
			continue
		}
		file, err := os.OpenFile(path, os.O_RDWR, 0)
		if err == nil {
			err = file.Close()
		}
		if err != nil {
			faults = errors.Join(faults,
				fmt.Errorf("origin.signed_file: %w: the node's user must be able to read and write this file", err))
		}
	}
	return faults
}

// checkBackupDir also begins a file as a backup does, because root does not follow every link.
func checkBackupDir(dir string) error {
	return tryFolder(dir, func(folder string) error {
		if _, err := os.Stat(dir); err == nil { // otherwise the node will make a folder like the trial
			folder = dir
		}
		pending, err := atomicfile.Begin(filepath.Join(folder, "next-backup"), 0o600)
		if err == nil {
			pending.Discard()
		}
		return err
	})
}

// checkDataDir checks that the folder, or its nearest parent that exists, is writable.
func checkDataDir(dir string) error { return tryFolder(dir, func(string) error { return nil }) }

// tryFolder creates a trial folder in dir or its nearest parent that exists, because permissions alone do
// not tell. It passes that folder to use, and then removes it.
func tryFolder(dir string, use func(folder string) error) error {
	at, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	for {
		info, err := os.Stat(at)
		if err == nil && !info.IsDir() {
			return fmt.Errorf("%s is not a folder", at)
		}
		if err == nil {
			break
		}
		if above := filepath.Dir(at); errors.Is(err, fs.ErrNotExist) && above != at {
			at = above
			continue
		}
		return err
	}
	tried, err := os.MkdirTemp(at, ".mir-check-*")
	if err != nil {
		return fmt.Errorf("%s cannot be written by this user: %w", at, errors.Unwrap(err))
	}
	return errors.Join(use(tried), os.Remove(tried))
}
