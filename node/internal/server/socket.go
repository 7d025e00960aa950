package server

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"strings"
	"syscall"
	"time"

	"mirnode/internal/base/seam"
)

// UnixPrefix marks the path of a socket where an address is possible too.
const UnixPrefix = "unix:"

// listenOperator binds a TCP address, or a Unix socket that only this user can connect to.
func listenOperator(ctx context.Context, where string) (net.Listener, error) {
	path, ok := strings.CutPrefix(where, UnixPrefix)
	if !ok {
		return seam.Listen(ctx, where)
	}
	if err := removeStaleSocket(ctx, path); err != nil {
		return nil, err
	}
	mask := syscall.Umask(0o177) // so that others can never connect
	defer syscall.Umask(mask)
	return new(net.ListenConfig).Listen(ctx, "unix", path)
}

// removeStaleSocket removes a socket that a killed process left. It returns an error for a socket
// in use and for any other file.
func removeStaleSocket(ctx context.Context, path string) error {
	info, err := os.Lstat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	if info.Mode().Type() != fs.ModeSocket {
		return fmt.Errorf("%s exists and is not a socket: name another path", path)
	}
	if connection, err := (&net.Dialer{Timeout: time.Second}).DialContext(ctx, "unix", path); err == nil {
		_ = connection.Close()
		return fmt.Errorf("another process listens on %s", path)
	}
	return os.Remove(path)
}
