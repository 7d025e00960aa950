package secret

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"
	"sync"

	"mirnode/internal/base/lazyregexp"
)

// variablePrefix begins a path that stands for an environment variable.
const variablePrefix = "env:"

var (
	variableName = lazyregexp.New(`^[A-Za-z_][\w.-]*$`)
	// bareKey matches keys of at least 16 bytes in hex, and keys of 32 bytes in base64.
	bareKey = lazyregexp.New(`^\s*(?:(?:[0-9A-Fa-f]{32,}|[0-9A-Za-z+/]{43}=)\s*)+$`)

	readVariables sync.Map // has the name of each variable that Open has read
	pipes         sync.Map // has a *pipe for the path of each pipe that Open has read
)

// pipe remembers the content of a pipe, which a second reader would find empty.
type pipe struct {
	info    fs.FileInfo
	content func() ([]byte, error)
}

// Variable returns the name in a path of the form env:NAME, and reports whether the path has that form.
func Variable(path string) (name string, ok bool) { return strings.CutPrefix(path, variablePrefix) }

// Fixed reports whether a path names a variable or a pipe, whose content never changes for this process.
func Fixed(path string) bool {
	if _, ok := Variable(path); ok {
		return true
	}
	info, err := os.Stat(path)
	return err == nil && info.Mode()&fs.ModeNamedPipe != 0
}

// Open opens a small input, such as a secret. The path names one of these:
//
//   - a file, which is read again each time, so that it can be rotated;
//   - a pipe, which is read only once, and fails if it has more than limit bytes;
//   - a variable of the process, as env:NAME. If it is empty or not set, the error does not wrap
//     fs.ErrNotExist, so that no caller creates a key in its place.
//
// Open is safe for concurrent use.
func Open(path string, limit int64) (io.ReadCloser, error) {
	if name, ok := Variable(path); ok {
		value, err := readVariable(name)
		return io.NopCloser(strings.NewReader(value)), err
	}
	info, err := os.Stat(path)
	if err != nil || info.Mode()&fs.ModeNamedPipe == 0 {
		return os.Open(path)
	}
	fresh := &pipe{info, sync.OnceValues(func() ([]byte, error) { return readPipe(path, limit) })}
	known, _ := pipes.LoadOrStore(path, fresh)
	if !os.SameFile(known.(*pipe).info, info) { // the number in /dev/fd has been reused
		known = fresh
		pipes.Store(path, fresh)
	}
	content, err := known.(*pipe).content()
	return io.NopCloser(bytes.NewReader(content)), err
}

func readVariable(name string) (string, error) {
	value := os.Getenv(name)
	switch {
	case strings.TrimSpace(value) != "":
		readVariables.Store(name, true)
		return value, nil
	case !variableName.MatchString(name) || isKey(name):
		return "", errNoName
	}
	return "", fmt.Errorf("the variable %s is empty or not set", name)
}

func readPipe(path string, limit int64) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close() //nolint:errcheck // it is only read
	content, err := io.ReadAll(io.LimitReader(file, limit+1))
	if int64(len(content)) > limit {
		return nil, &fs.PathError{Op: "read", Path: path, Err: ErrTooLarge}
	}
	return content, err
}

func isKey(text string) bool { return In(text) != "" || bareKey.MatchString(text) }

// CheckPath refuses a key that was given in place of a file's path or a variable's name. The error does
// not repeat it.
func CheckPath(path string) error {
	if name, ok := Variable(path); ok && (!variableName.MatchString(name) || isKey(name)) {
		return errNoName
	}
	if _, missing := os.Lstat(path); missing != nil && isKey(path) {
		return errNoFile{}
	}
	return nil
}

// CheckWritable refuses env:NAME as the place for a new secret.
func CheckWritable(path string) error {
	if _, ok := Variable(path); ok {
		return errors.New("a secret cannot be written to a variable: name a file instead of env:NAME")
	}
	return nil
}

// CleanEnviron returns the environment for a program that must not see secrets. It lacks the variables
// that Open has read, that an argument or another variable names as env:NAME, or that contain a key.
func CleanEnviron() []string {
	mentions := slices.Concat(os.Args, os.Environ())
	return slices.DeleteFunc(os.Environ(), func(line string) bool {
		name, value, _ := strings.Cut(line, "=")
		_, read := readVariables.Load(name)
		named := slices.ContainsFunc(mentions, func(text string) bool {
			return strings.HasSuffix(text, variablePrefix+name)
		})
		return read || named || In(value) != ""
	})
}
