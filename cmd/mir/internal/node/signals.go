package node

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"mirnode/node"
)

// catchSignals keeps a file-size limit, a closed output pipe and SIGHUP from ending the process. The
// first two become write errors. A SIGHUP waits in the channel until the node can act on it.
func catchSignals() (hangups <-chan os.Signal, stop func()) {
	signal.Ignore(syscall.SIGXFSZ)
	broken := make(chan os.Signal, 1)
	signal.Notify(broken, syscall.SIGPIPE) // the node's child processes would inherit signal.Ignore
	hangup := make(chan os.Signal, 1)
	signal.Notify(hangup, syscall.SIGHUP)
	return hangup, func() {
		signal.Stop(hangup)
		signal.Stop(broken)
	}
}

// reloadOn reloads the node's certificate at each signal, until ctx ends.
func reloadOn(ctx context.Context, hangups <-chan os.Signal, n *node.Node) {
	for {
		select {
		case <-hangups:
			n.Reload()
		case <-ctx.Done():
			return
		}
	}
}
