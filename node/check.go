package node

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"mirnode/backup"
	"mirnode/discovery"
	"mirnode/store/kv/postgres"
)

// Check reads every file that the settings name, like a start, but serves nothing. Its error lists
// everything that is wrong, with the settings' names. The settings must have passed Validate, as
// those of Load have.
func (c *Config) Check() error {
	quiet := slog.New(slog.DiscardHandler)
	var faults []error
	if discoverer, err := c.newDiscoverer(quiet, nil); err != nil {
		faults = append(faults, err)
	} else {
		faults = append(faults, discoverer.Close())
	}
	if c.TLS.Cert != "" {
		_, err := loadCertificates(c.TLS.Cert, c.TLS.Key, quiet)
		faults = append(faults, err)
	}
	if _, err := os.Stat(c.nodeKeyPath()); c.NodeKey != "" || err == nil {
		_, err := c.openNodeKey(quiet)
		faults = append(faults, err)
	}
	_, err := c.Gossip.options()
	faults = append(faults, err)
	_, err = c.Publish.documents()
	faults = append(faults, err)
	if err := checkDataDir(c.DataDir); err != nil {
		faults = append(faults, fmt.Errorf("data_dir: %w", err))
	}
	if c.Store.URL != "" {
		if err := postgres.CheckPassfile(c.Store.URL); err != nil {
			faults = append(faults, fmt.Errorf("store.url: %w", err))
		}
	} else if err := backup.CheckFolder(c.DataDir); err != nil {
		faults = append(faults, fmt.Errorf("data_dir: %w", err))
	}
	if c.Origin.SignedFile != "" {
		if err := checkDataDir(filepath.Dir(c.Origin.SignedFile)); err != nil {
			faults = append(faults, fmt.Errorf("origin.signed_file: %w", err))
		}
	}
	if c.Backup.Dir != "" {
		if err := checkDataDir(c.Backup.Dir); err != nil {
			faults = append(faults, fmt.Errorf("backup.dir: %w", err))
		}
	}
	_, err = c.Metrics.token()
	return errors.Join(append(faults, err, c.checkOwned(), c.checkAccountFiles())...)
}

// Warnings returns what does not prevent a start, but may do harm later.
func (c *Config) Warnings() []string {
	var warnings []string
	if warning := c.unexpandedWarning(); warning != "" {
		warnings = append(warnings, warning)
	}
	if c.Domain != "" && c.Origin.SignedFile == "" && checkDataDir(filepath.Dir(filepath.Clean(c.DataDir))) != nil {
		warnings = append(warnings, "origin.signed_file: the node cannot write beside data_dir, and would not notice "+
			"an older copy of its data: name a file outside of data_dir that it can write")
	}
	if c.Store.URL != "" {
		warnings = append(warnings, "store.url: only a start connects to the database, and compares the processes' keys")
	}
	if c.Network == Development {
		return warnings
	}
	if c.TLS.Cert == "" && (!onLoopback(c.Listen) || c.Metrics.Listen != "" && !onLoopback(c.Metrics.Listen)) {
		warnings = append(warnings, "listen: other machines reach the node by plain HTTP, with API keys and tokens in "+
			"clear: set tls.cert, or listen on 127.0.0.1 behind a proxy")
	}
	if !onEncryptedDisk(c.DataDir) {
		warnings = append(warnings, "data_dir: its disk is not encrypted by dm-crypt. Unless your provider or file "+
			"system encrypts it, whoever gets the disk has the node's key")
	}
	return warnings
}

// checkOwned finds the files that a start as another user leaves.
func (c *Config) checkOwned() (faults error) {
	for _, name := range []string{backup.LogFile, backup.AuditFile, backup.FeedFile, backup.AccountsFile} {
		if path := filepath.Join(c.DataDir, name); errors.Is(unix.Access(path, unix.R_OK|unix.W_OK), fs.ErrPermission) {
			faults = errors.Join(faults, fmt.Errorf("data_dir: %s: permission denied: chown -R the folder", path))
		}
	}
	return faults
}

// LookUpOwn returns what the node's domain publishes now, as the node would find it.
func (c *Config) LookUpOwn(ctx context.Context) (*discovery.Report, error) {
	discoverer, err := c.newDiscoverer(slog.New(slog.DiscardHandler), nil)
	if err != nil {
		return nil, err
	}
	report, err := discoverer.Keys(ctx, c.Domain)
	return report, errors.Join(err, discoverer.Close())
}

// checkDataDir checks that the folder, or its nearest parent that exists, is writable. It creates a
// folder there and removes it, because permissions alone do not tell.
func checkDataDir(dir string) error {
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
	return os.Remove(tried)
}

// newDiscoverer opens discovery. observed gets the report of each look-up; it may be nil. All
// settings but the resolvers are checked already.
func (c *Config) newDiscoverer(logger *slog.Logger, observed func(*discovery.Report)) (*discovery.Discoverer, error) {
	settings, err := c.discovery(logger)
	if err != nil {
		return nil, err
	}
	settings.Observed = observed
	discoverer, err := discovery.New(settings)
	if err == nil {
		return discoverer, nil
	}
	if cause := errors.Unwrap(err); cause != nil {
		err = cause // without the package's name, since the setting's name is added
	}
	return nil, fmt.Errorf("discovery.resolvers: %w", err)
}
