// Package earlyhangup keeps SIGHUP from ending `mir node` and `mir mirror` before main begins, for
// example when a certificate's renewal coincides with a restart. Such a signal needs no action, because
// the node has yet to read its certificate.
//
// Go initialises a package soon after its imports, so this one must import nothing else.
package earlyhangup

import (
	"os"
	"os/signal"
	"syscall"
)

func init() {
	if len(os.Args) > 1 && (os.Args[1] == "node" || os.Args[1] == "mirror") {
		signal.Notify(make(chan os.Signal, 1), syscall.SIGHUP) // child processes would inherit signal.Ignore
	}
}
