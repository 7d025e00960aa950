package settings

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"mirnode/node/internal/server"
)

// StoreFolder is the name of the store's folder in the data folder.
const StoreFolder = "store"

// path is text for the name of a file or folder.
func path(key, unit, help string, field *string) Setting {
	s := text(key, unit, help, field)
	s.set = func(values []string) (err error) {
		*field, err = expandHome(values[0])
		return err
	}
	return s
}

// dataDir is the path of the data folder. Earlier versions expanded nothing there, and wrote to a
// folder with the name ~ or $HOME in the working directory. If it has a store, it is still used.
func (c *Config) dataDir() Setting {
	s := path("data_dir", "DIR", "the folder for all data; it is created if necessary", &c.DataDir)
	expand := s.set
	s.set = func(values []string) error {
		written := values[0]
		c.unexpanded = ""
		if !strings.HasPrefix(written, "~") && !strings.HasPrefix(written, "$") {
			return expand(values)
		}
		if _, err := os.Stat(filepath.Join(written, StoreFolder, "log.db")); err != nil {
			return expand(values)
		}
		c.DataDir, c.unexpanded = "."+string(filepath.Separator)+written, written
		return nil
	}
	return s
}

// UnexpandedWarning returns how to move the data out of a folder that is named ~ or $HOME, or "" if
// it is not in one.
func (c Effective) UnexpandedWarning() string {
	if c.unexpanded == "" {
		return ""
	}
	from, err := filepath.Abs(c.DataDir)
	if err != nil {
		from = c.DataDir
	}
	move := fmt.Sprintf("move this folder (and %s.signed, if it exists), and write its new path into data_dir", from)
	if to, err := expandHome(c.unexpanded); err == nil {
		move = fmt.Sprintf("rename this folder to %s, which must not exist yet (and %s.signed, if it exists, to "+
			"%[1]s.signed)", to, from)
	}
	return fmt.Sprintf("data_dir: the data is in the folder %s, because an earlier version did not expand %s. "+
		"To move it, stop the node, %s", from, c.unexpanded, move)
}

// expandHome replaces a leading ~ by the home folder, also in the address of a socket. No shell
// does that for a file.
func expandHome(path string) (string, error) {
	if socket, ok := strings.CutPrefix(path, server.UnixPrefix); ok {
		socket, err := expandHome(socket)
		return server.UnixPrefix + socket, err
	}
	if strings.HasPrefix(path, "$") {
		return "", fmt.Errorf("%q: write the whole path, or ~/ for your home folder; variables are not expanded here",
			path)
	}
	rest, ok := strings.CutPrefix(path, "~")
	if !ok {
		return path, nil
	}
	if rest != "" && !os.IsPathSeparator(rest[0]) {
		return "", fmt.Errorf("%q: write the whole path; only ~/ is supported, for your home folder", path)
	}
	home, err := os.UserHomeDir()
	if err != nil {
		return "", fmt.Errorf("%q: write the whole path; your home folder is not known: %w", path, err)
	}
	return filepath.Join(home, rest), nil
}
