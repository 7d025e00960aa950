package settings

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mirnode/internal/base/masterkey"
	"mirnode/internal/base/pemfile"
	"mirnode/internal/serving/moderation/block"
	"mirnode/node/internal/server"
)

// CheckFiles is the part of Check that any user can run beside a running node, and writes nothing. It reads the
// regular files that the settings name by an absolute path, and returns an error for each one that the next start
// could not use. It skips pipes, variables and files that this user may not read.
//
// If ctx ends first, the last error wraps that of ctx and names the file, whose reading goes on in the background.
func (c *Config) CheckFiles(ctx context.Context) []error { return checkFiles(ctx, c.namedFiles()) }

func checkFiles(ctx context.Context, files []namedFile) (faults []error) {
	for _, file := range files {
		checked := make(chan error, 1)
		go func() { checked <- file.check() }()
		select {
		case err := <-checked:
			if err != nil {
				faults = append(faults, err)
			}
		case <-ctx.Done():
			return append(faults, fmt.Errorf("%s: %s could not be read in time: %w", file.setting, file.path, ctx.Err()))
		}
	}
	return faults
}

// namedFile is a file that a start reads.
type namedFile struct {
	setting, path string
	parse         func() error // its error names the setting; nil if any content will do
	isOptional    func() bool  // reports whether a start would create the missing file; nil if it never does
}

// namedFiles leaves out the files in publish and the key in data_dir, which the node reads again and again itself.
func (c *Config) namedFiles() []namedFile {
	e, quiet := c.effective(), slog.New(slog.DiscardHandler)
	files := []namedFile{
		{setting: "tls.cert", path: c.TLS.Cert},
		{setting: "tls.key", path: c.TLS.Key, parse: func() error {
			if canRead, _ := isReadable(c.TLS.Cert); !canRead {
				return nil
			}
			return errorOf(server.LoadCertificates(c.TLS.Cert, c.TLS.Key, quiet))
		}},
		{setting: "witnesses.policy", path: c.Witnesses.Policy, parse: func() error { return errorOf(e.WitnessPolicy()) }},
		{setting: "blocklist", path: c.Blocklist, parse: func() error {
			return errorOf(block.ReadFile(c.Blocklist, c.Domain))
		}},
		fileFor("discovery.extra_ca_file", c.Discovery.ExtraCAFile, pemfile.ReadCertificates),
	}
	if c.Domain != "" {
		files = append(files, fileFor("node_key", c.NodeKey, pemfile.ReadPrivateKey))
	}
	if c.Gossip.Listen != "" {
		files = append(files,
			namedFile{setting: "gossip.keys", path: c.Gossip.Keys, parse: func() error { return errorOf(e.Hints()) }})
	}
	if c.Metrics.Listen != "" {
		files = append(files, namedFile{
			setting: "metrics.token_file", path: c.Metrics.TokenFile,
			parse: func() error { return errorOf(c.Metrics.token()) },
		})
	}
	if a := &c.Accounts; a.URL != "" && a.SMTP != "" {
		files = append(files, namedFile{setting: "accounts.smtp_password_file", path: a.PasswordFile},
			namedFile{setting: "accounts.smtp_token_file", path: a.TokenFile})
	}
	master := fileFor("accounts.key_file", c.Accounts.KeyFile,
		func(path string) (*masterkey.Key, error) { return masterkey.Read(path, false) })
	master.isOptional = func() bool { return !e.HasAccountsFile() }
	files = append(files, master)

	_, query, _ := strings.Cut(c.Store.URL, "?")
	parameters, _ := url.ParseQuery(query) // Validate has checked the URL, and has read its certificates
	return append(files, namedFile{setting: "store.url", path: parameters.Get("passfile")})
}

// fileFor returns a file with a reader whose errors do not name the setting.
func fileFor[T any](setting, path string, read func(path string) (T, error)) namedFile {
	return namedFile{setting: setting, path: path, parse: func() error {
		if _, err := read(path); err != nil {
			return fmt.Errorf("%s: %w", setting, err)
		}
		return nil
	}}
}

func errorOf[T any](_ T, err error) error { return err }

func (f namedFile) check() error {
	canRead, err := isReadable(f.path)
	switch {
	case errors.Is(err, fs.ErrNotExist) && f.isOptional != nil && f.isOptional():
		return nil
	case err != nil:
		return fmt.Errorf("%s: %w", f.setting, err)
	case !canRead || f.parse == nil:
		return nil
	}
	return f.parse()
}

// isReadable reports whether a path names a regular file that this user may read, and that is the same file for
// the node. The error says why the node could not read the file either.
func isReadable(path string) (bool, error) {
	isAbove := func(prefix string) bool { return strings.HasPrefix(path, prefix) }
	isPerProcess := slices.ContainsFunc([]string{"/dev/fd/", "/dev/stdin", "/proc/"}, isAbove)
	if !filepath.IsAbs(path) || isPerProcess {
		return false, nil
	}
	info, err := os.Stat(path)
	switch {
	case err != nil:
	case info.IsDir():
		return false, fmt.Errorf("%s is a folder", path)
	case !info.Mode().IsRegular(): // reading a pipe would take its content from the node
		return false, nil
	default:
		var file *os.File
		if file, err = os.Open(path); err == nil {
			return true, file.Close()
		}
	}
	if errors.Is(err, fs.ErrPermission) {
		return false, nil
	}
	return false, err
}
