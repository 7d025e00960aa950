package cluster

import (
	"context"
	"fmt"
	"net"
	"os"

	"mirnode/internal/stage/testnet"
)

// serveGuests lets other processes of this user, such as the conformance suite, publish domains for as
// long as they stay connected. It stops when the command server is closed.
func (s *commandServer) serveGuests() error {
	path := testnet.GuestSocket(s.cluster.state.Control)
	_ = os.Remove(path) // a dead cluster's: this process holds the folder's lock
	listener, err := new(net.ListenConfig).Listen(s.ctx, "unix", path)
	if err != nil {
		return fmt.Errorf("listen for the conformance suite: %w", err)
	}
	context.AfterFunc(s.ctx, func() { _ = listener.Close() }) // ends ServeGuests
	s.running.Go(func() { s.cluster.names.network.ServeGuests(listener) })
	return os.Chmod(path, 0o600) // until here the folder's mode keeps others out
}
