//go:build unix

package atomicfile_test

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"mirnode/internal/base/atomicfile"
)

func TestAPipeIsNotReplaced(t *testing.T) {
	path := filepath.Join(t.TempDir(), "pipe")
	if err := syscall.Mkfifo(path, 0o600); err != nil {
		t.Fatal(err)
	}
	refusal := atomicfile.WriteFile(path, []byte("text"), 0o600)
	if info, err := os.Stat(path); err != nil || refusal == nil || info.Mode().Type() != fs.ModeNamedPipe {
		t.Errorf("writing to a pipe gave the error %v and left %v (%v), want an error and the pipe", refusal, info, err)
	}
}

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// expect checks that a path is a regular file with this content and mode.
func expect(t *testing.T, path, content string, mode fs.FileMode) {
	t.Helper()
	data, err := os.ReadFile(path)
	info, statErr := os.Lstat(path)
	must(t, err, statErr)
	if string(data) != content || info.Mode() != mode {
		t.Errorf("%s contains %q with the mode %v, want %q with %v", path, data, info.Mode(), content, mode)
	}
}

// asEachUser runs a test in an empty folder. Root runs it again as an ordinary user if it can, because
// their paths are resolved in different ways.
func asEachUser(t *testing.T, test func(t *testing.T)) {
	t.Chdir(t.TempDir())
	test(t)
	t.Chdir(t.TempDir())
	if os.Chown(".", service, service) == nil && syscall.Seteuid(service) == nil {
		defer func() { must(t, syscall.Seteuid(0)) }()
		test(t)
	}
}

// service is the ID of an ordinary user.
const service = 54321

func TestLinksAndModes(t *testing.T) {
	asEachUser(t, func(t *testing.T) {
		must(t, os.MkdirAll("secrets/deep", 0o700), os.Symlink("secrets/deep", "short"),
			os.Symlink("../key", "short/link"), os.Symlink("short/link", "key"), os.Symlink("loop", "loop"))
		if err := atomicfile.CreateSecret("key", nil); !errors.Is(err, fs.ErrExist) {
			t.Errorf("CreateSecret(a dangling link) = %v, want fs.ErrExist", err)
		}
		must(t, atomicfile.ReplaceFile("key", []byte("created"), 0o600))
		expect(t, "secrets/key", "created", 0o600)
		must(t, os.Chmod("key", 0o664), atomicfile.ReplaceFile("key", []byte("replaced"), 0o600))
		expect(t, "secrets/key", "replaced", 0o664)
		must(t, atomicfile.ReplaceSecret("key", []byte("secret")))
		expect(t, "secrets/key", "secret", 0o600)

		must(t, atomicfile.WriteFile("key", []byte("unpacked"), 0o600))
		expect(t, "key", "unpacked", 0o600)
		must(t, atomicfile.Restore("short/link", []byte("restored"), 0o666, -1, -1))
		expect(t, "short/link", "restored", 0o666)
		expect(t, "secrets/key", "secret", 0o600)

		if err := atomicfile.ReplaceFile("loop", nil, 0o600); !errors.Is(err, syscall.ELOOP) {
			t.Errorf("ReplaceFile(a loop of links) = %v, want ELOOP", err)
		}
	})
}

func TestAFailureKeepsTheOldFile(t *testing.T) {
	asEachUser(t, func(t *testing.T) {
		must(t, atomicfile.CreateSecret("key", []byte("old")))
		err := atomicfile.Replace("key", 0o600, func(w io.Writer) error {
			_, _ = io.WriteString(w, "half")
			return syscall.ENOSPC
		})
		if left, _ := os.ReadDir("."); !errors.Is(err, syscall.ENOSPC) || len(left) != 1 {
			t.Errorf("Replace = %v and leaves %v, want ENOSPC and only the old file", err, left)
		}
		expect(t, "key", "old", 0o600)
		for _, err := range []error{atomicfile.SyncDir("missing"), atomicfile.WriteFile("missing/", nil, 0o600)} {
			if !errors.Is(err, fs.ErrNotExist) {
				t.Errorf("a missing folder gives %v, want fs.ErrNotExist", err)
			}
		}
	})
}

func TestRootKeepsOwnersAndIsNotLedAstray(t *testing.T) {
	t.Chdir(t.TempDir())
	must(t, os.Mkdir("home", 0o700), os.Mkdir("etc", 0o700),
		os.WriteFile("home/key", nil, 0o600), os.WriteFile("etc/key", []byte("root's"), 0o600))
	if err := os.Chown("home/key", service, service); err != nil {
		t.Skipf("only root can give a file to another user: %v", err)
	}
	links := map[string]string{"home/own": "key", "home/file": "../etc/key", "home/new": "../etc/new", "home/dir": "../etc"}
	for link, target := range links {
		must(t, os.Symlink(target, link), os.Lchown(link, service, service))
	}
	must(t, os.Symlink("home/file", "roots"), atomicfile.ReplaceSecret("home/own", []byte("new")))
	expect(t, "home/key", "new", 0o600)
	info, err := os.Stat("home/key")
	must(t, err)
	if owner := info.Sys().(*syscall.Stat_t); owner.Uid != service || owner.Gid != service {
		t.Errorf("the replaced file belongs to %d:%d, want %d for both", owner.Uid, owner.Gid, service)
	}
	for _, path := range []string{"home/file", "home/new", "home/dir/key", "home/dir/new", "roots"} {
		if atomicfile.ReplaceFile(path, nil, 0o600) == nil || atomicfile.CreateSecret(path, nil) == nil {
			t.Errorf("root has written %s through another user's link, want an error", path)
		}
	}
	expect(t, "etc/key", "root's", 0o600)
}
