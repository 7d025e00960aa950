package cli

import (
	"strings"

	"github.com/spf13/cobra"
)

// lifetime says how a command usually ends, which decides what a signal and a failed write mean.
type lifetime int

const (
	// finishes is for a command that ends by itself. It dies of a signal, and fails after a failed write.
	finishes lifetime = iota
	// follows is for a command that prints until a signal stops it. A failed write stops it too.
	follows
	// serves is for a server that runs until a signal stops it. It survives a failed write.
	serves
)

// lifetimeOf returns the lifetime of a command whose flags have been parsed.
func lifetimeOf(cmd *cobra.Command) lifetime {
	switch nameOf(cmd) {
	case "node", "mirror", "cluster", "cluster names":
		if Flag(cmd, "check") != "true" && Flag(cmd, "once") != "true" {
			return serves
		}
	case "watch":
		if Flag(cmd, "count") == "0" {
			return follows
		}
	case "audit tail", "admin audit tail":
		if Flag(cmd, "follow") == "true" {
			return follows
		}
	case "key monitor":
		if Flag(cmd, "watch") != "0s" {
			return follows
		}
	}
	return finishes
}

// nameOf returns a command's full name without the program's, as in "key revoke".
func nameOf(cmd *cobra.Command) string {
	_, name, _ := strings.Cut(cmd.CommandPath(), " ")
	return name
}
