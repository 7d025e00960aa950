package node

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/user"
	"slices"
	"strconv"
	"syscall"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/secret"
	"mirnode/internal/base/textfile"
	"mirnode/node"
)

// serviceUser runs the Debian package's service.
const serviceUser = "mirnode"

func loadConfig(cmd *cobra.Command) (node.Config, error) {
	foreign := slices.Clone(otherVariables)
	for _, flag := range []string{"identity", "recovery"} {
		if name, ok := secret.Variable(cli.Flag(cmd, flag)); ok {
			foreign = append(foreign, name)
		}
	}
	return node.Load(node.Sources{File: cli.ConfigFile(cmd), Environ: cli.Environ(cmd), Foreign: foreign})
}

// becomeOwner has root go on as the node's user, so that it sees what the node would, and leaves no file that the node
// cannot open. That is the named one, else the owner of the data folder. It returns the name, or "" if nothing changed.
func becomeOwner(name, dataDir string) (string, error) {
	var account *user.User
	info, err := os.Stat(dataDir)
	switch {
	case name != "":
		if account, err = user.Lookup(name); err != nil {
			return "", err
		}
	case os.Geteuid() != 0 || err != nil:
		return "", nil //nolint:nilerr // whoever starts the node makes the folder
	default:
		owner := info.Sys().(*syscall.Stat_t)
		if account, err = user.LookupId(fmt.Sprint(owner.Uid)); err != nil { // as with a container's volume
			account = &user.User{Uid: fmt.Sprint(owner.Uid), Gid: fmt.Sprint(owner.Gid),
				Username: fmt.Sprint(owner.Uid)}
		}
	}
	if number(account.Uid) == os.Geteuid() {
		return "", nil
	}
	ids, _ := account.GroupIds() // none for a user without a name
	groups := make([]int, len(ids))
	for i, id := range ids {
		groups[i] = number(id)
	}
	if err := setIDs(number(account.Uid), number(account.Gid), groups); err != nil {
		return "", fmt.Errorf("only root can act as the user %s: %w", account.Username, err)
	}
	return account.Username, nil
}

// setIDs changes the user last, since only root can change the groups. It stops at the first error,
// so that the process never becomes the user while it keeps root's groups.
func setIDs(uid, gid int, groups []int) error {
	if err := syscall.Setgroups(groups); err != nil {
		return err
	}
	if err := syscall.Setgid(gid); err != nil {
		return err
	}
	return syscall.Setuid(uid)
}

// serviceOf returns the package's user for the package's settings, if root asks.
func serviceOf(file string) string {
	if _, err := user.Lookup(serviceUser); err == nil && file == cli.ServerConfig && os.Geteuid() == 0 {
		return serviceUser
	}
	return ""
}

func number(id string) int {
	n, _ := strconv.Atoi(id) // as on every Unix
	return n
}

// checkAsOwner is Config.Check with the eyes of the node's user, which the process keeps.
func checkAsOwner(name, file string, c *node.Config) error {
	name, err := becomeOwner(cmp.Or(name, serviceOf(file)), c.DataDir)
	if err != nil {
		return err
	}
	if name == "" {
		return c.Check()
	}
	if _, err = textfile.Read(file, textfile.MaxSmall); !errors.Is(err, os.ErrPermission) {
		err = nil
	}
	if err = errors.Join(err, c.Check()); err != nil {
		return fmt.Errorf("as the user %s, who runs the node: %w", name, err)
	}
	return nil
}
