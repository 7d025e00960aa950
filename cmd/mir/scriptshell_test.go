package main

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"mirnode/internal/testkit/proctest"
)

// testscript only ends its own children, and not a cluster that a failing shell leaves behind. So
// the scripts' sh is this test binary, which joins a process group that ends with the script, and
// then becomes the real shell.

// groupVariable holds the ID of a script's process group.
const groupVariable = "SCRIPT_GROUP"

// containShells gives a script a process group, and the sh that joins it.
func containShells(env *testscript.Env) error {
	t := env.T().(testing.TB)
	self, err := os.Executable()
	if err != nil {
		return err
	}
	dir := t.TempDir()
	env.Setenv(groupVariable, strconv.Itoa(proctest.NewGroup(t).ID))
	env.Setenv("PATH", dir+":"+env.Getenv("PATH"))
	env.Setenv("SCRIPT_SHELL", dir)
	return os.Symlink(self, filepath.Join(dir, "sh"))
}

// becomeShell does not return if the test binary was started as a script's sh.
func becomeShell() {
	if filepath.Base(os.Args[0]) != "sh" {
		return
	}
	group, err := strconv.Atoi(os.Getenv(groupVariable))
	if hasOwnGroup := syscall.Getpgrp() == os.Getpid(); err == nil && !hasOwnGroup {
		err = syscall.Setpgid(0, group)
	}
	if err == nil {
		// Further shells inherit the group, so they can be real ones.
		os.Setenv("PATH", strings.Replace(os.Getenv("PATH"), os.Getenv("SCRIPT_SHELL")+":", "", 1))
		err = syscall.Exec("/bin/sh", os.Args, os.Environ())
	}
	panic(err)
}
