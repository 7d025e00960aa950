package cli

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

type environmentKey struct{}

// WithEnvironment returns a context in which commands see only these variables, each given as
// NAME=VALUE, instead of those of the process. If a name is repeated, its last value counts.
func WithEnvironment(ctx context.Context, variables []string) context.Context {
	return context.WithValue(ctx, environmentKey{}, slices.Clone(variables))
}

// givenEnvironment returns the variables from WithEnvironment, and reports whether there was such a call.
func givenEnvironment(cmd *cobra.Command) (variables []string, given bool) {
	if cmd.Context() == nil {
		return nil, false
	}
	variables, given = cmd.Context().Value(environmentKey{}).([]string)
	return variables, given
}

// Environ returns a copy of the command's environment, in the form of os.Environ.
func Environ(cmd *cobra.Command) []string {
	if variables, given := givenEnvironment(cmd); given {
		return slices.Clone(variables)
	}
	return os.Environ()
}

// Getenv returns a variable of the command's environment, or "" if it is not set. It drops the
// final line feed of a value that comes from a file.
func Getenv(cmd *cobra.Command, name string) string {
	variables, given := givenEnvironment(cmd)
	if !given {
		return strings.TrimRight(os.Getenv(name), "\r\n")
	}
	for _, variable := range slices.Backward(variables) {
		if value, found := strings.CutPrefix(variable, name+"="); found {
			return strings.TrimRight(value, "\r\n")
		}
	}
	return ""
}

// ConfigDir returns the folder for the user's settings, as os.UserConfigDir does. With an environment
// from WithEnvironment, that is $HOME/.config on every system. It fails if there is no home folder.
func ConfigDir(cmd *cobra.Command) (string, error) {
	if _, given := givenEnvironment(cmd); !given {
		return os.UserConfigDir()
	}
	home := Getenv(cmd, "HOME")
	if home == "" {
		return "", errors.New("$HOME is not defined")
	}
	return filepath.Join(home, ".config"), nil
}
