package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/secret"
	"mirnode/internal/base/textfile"
	"mirnode/internal/serving/logs/sole"
	"mirnode/internal/serving/rules/problems"
	"mirnode/node"
)

// outside describes what the command has checked itself. A field is "" if there is nothing to say.
type outside struct {
	recovery string // the state of the recovery file
	address  string // whether the node's public address leads to it

	unreached error // why the command's own attempt at that address has failed, or nil
}

// otherView follows a fault that the command finds in the settings, because the service may not have that fault.
const otherView = "If the service has other MIR_* variables or sees other files, run this command with the same ones, or " +
	"skip this test by naming the node with --operator."

// lookFromOutside adds to a status the problems that the node cannot see from within, such as a missing
// file or an old recovery file. That needs the node's settings, so it does nothing for a node that was named by
// its listener.
func lookFromOutside(cmd *cobra.Command, status *client.Status) (seen outside) {
	if cli.NamesOperator(cmd) || !cli.HasSettings(cmd) {
		return seen
	}
	config, err := cli.ReadConfig(cmd)
	if err != nil && !errors.Is(err, fs.ErrPermission) { // a monitor's user may be unable to read them
		problems.Add(status, problems.New(problems.Settings, "the settings have a mistake: "+err.Error(),
			otherView, "Otherwise correct "+cmp.Or(cli.ConfigFile(cmd), "the MIR_* variables")+" before the node starts again."))
	}
	if err != nil || status.Node.Domain == nil || *status.Node.Domain != config.Domain {
		return seen
	}
	if !checkFiles(cmd.Context(), &config, status) { // the other checks read the same files
		return seen
	}
	if file := cli.ConfigFile(cmd); file != "" && !secret.Fixed(file) {
		seen.recovery = checkRecovery(file, &config, status)
	}
	seen.address, seen.unreached = checkAddress(cmd.Context(), &config, status)
	return seen
}

// filesTimeout bounds the reading of all files that the settings name, since one may be on a mount that hangs.
const filesTimeout = 5 * time.Second

// awaitPipe reads the settings if they are in a named pipe, and fails if that takes longer than limit, because such a
// pipe may never get a writer. Later reads get the same content at once. A pipe without a name, as of <(…), has a
// writer, which may take as long as it needs.
func awaitPipe(settings string, limit time.Duration) error {
	name, err := filepath.EvalSymlinks(settings)
	if isNamedPipe := err == nil && secret.Fixed(name); !isNamedPipe {
		return nil
	}
	read := make(chan struct{})
	go func() {
		defer close(read)
		_, _ = textfile.Read(settings, textfile.MaxSmall) // the next read returns the same error
	}()
	select {
	case <-read:
		return nil
	case <-time.After(limit):
		return cli.Unreachable(cli.WithHint(
			fmt.Sprintf("%s is a named pipe, and the settings did not arrive within %s", settings, limit),
			"Put the settings in a regular file, or name the node with --operator."))
	}
}

// checkFiles adds a problem for each file that would make the next start fail, and reports whether it has finished
// in time.
func checkFiles(ctx context.Context, config *node.Config, status *client.Status) (finished bool) {
	ctx, cancel := context.WithTimeout(ctx, filesTimeout)
	defer cancel()
	faults := config.CheckFiles(ctx)
	for _, err := range faults {
		problems.Add(status, problems.New(problems.Settings, "a file that the settings name cannot be used: "+err.Error(),
			otherView, "Otherwise correct that file, or put it back, before the node starts again."))
	}
	return !errors.Is(errors.Join(faults...), context.DeadlineExceeded)
}

// checkAddress describes the node's public address. Once that has led to the node, the node watches it itself.
// Until then the command tries it, adds a problem if it fails, and returns the error of that attempt.
func checkAddress(ctx context.Context, config *node.Config, status *client.Status) (state string, err error) {
	var url string
	switch own := status.Machine.Address; {
	case own == nil || status.Node.Log == nil: // a copy does not watch the address
		url, err = config.ReachOwn(ctx)
	case !own.Reached:
		url = own.URL
		err = config.ChallengeOwn(ctx, own, status.Node.Log.Key)
	case own.Error != "":
		return own.URL + " does not lead to this node", nil
	case own.Limited:
		url = own.URL
		err = sole.ErrLimited
	default:
		url = own.URL
	}
	switch {
	case err == nil:
		return url + " answers", nil
	case errors.Is(err, sole.ErrLimited):
		return url + " could not be checked, because " + err.Error(), nil
	}
	problems.Add(status, problems.NeverReached(url, err))
	return url + " does not lead to this node", err
}
