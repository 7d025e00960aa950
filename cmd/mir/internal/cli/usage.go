package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"mirnode/internal/base/nearest"
	"mirnode/internal/base/secret"
)

// GroupAnnotation marks commands that only hold other commands.
const GroupAnnotation = "group"

// Group returns a command that only holds other commands, such as `mir claim`. Called without one
// of them, it fails as misuse.
func Group(use, short string, commands ...*cobra.Command) *cobra.Command {
	group := &cobra.Command{
		Use:         use,
		Short:       short,
		Annotations: map[string]string{GroupAnnotation: "yes"},
		Args:        cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return WithHint(fmt.Sprintf("say what to do: `%s` needs a command", cmd.CommandPath()), "It has "+
				strings.Join(commandNames(cmd), ", ")+".")
		},
	}
	group.AddCommand(commands...)
	return group
}

func commandNames(cmd *cobra.Command) []string {
	var names []string
	for _, c := range cmd.Commands() {
		if c.IsAvailableCommand() {
			names = append(names, c.Name())
		}
	}
	return names
}

// unknownCommand returns the error for a name that is not a command of cmd.
func unknownCommand(cmd *cobra.Command, name string) error {
	names := commandNames(cmd)
	return WithHint(fmt.Sprintf("unknown command %q for `%s`", name, cmd.CommandPath()),
		Suggest(name, names, fmt.Sprintf("`%s` has %s.", cmd.CommandPath(), strings.Join(names, ", "))))
}

// Suggest returns a hint that begins with the known name that was probably meant, if there is one.
func Suggest(name string, known []string, hint string) string {
	if near := nearest.Name(name, known); near != "" {
		return fmt.Sprintf("did you mean %s? %s", near, hint)
	}
	return hint
}

// ExplainMisuse gives the errors of flags and arguments a hint.
func ExplainMisuse(root *cobra.Command) {
	root.SetFlagErrorFunc(explainFlag)
	// A group's usage shows only its commands.
	root.SetUsageTemplate(strings.Replace(root.UsageTemplate(), "{{if .Runnable}}",
		`{{if and .Runnable (not (index .Annotations "`+GroupAnnotation+`"))}}`, 1))
	wrapArguments(root)
}

// wrapArguments replaces the argument errors of cmd and its subcommands.
func wrapArguments(cmd *cobra.Command) {
	if check := cmd.Args; check != nil {
		cmd.Args = func(cmd *cobra.Command, args []string) error { return explainArguments(cmd, check, args) }
	}
	for _, c := range cmd.Commands() {
		wrapArguments(c)
	}
}

// explainArguments says which argument is one too many, or that some are missing. A *Fault of the
// check itself is returned unchanged.
func explainArguments(cmd *cobra.Command, check cobra.PositionalArgs, args []string) error {
	err := check(cmd, args)
	if _, ours := errors.AsType[*Fault](err); err == nil || ours {
		return err
	}
	usage := "usage: " + cmd.UseLine()
	for n := len(args) - 1; n >= 0; n-- {
		if check(cmd, args[:n]) != nil {
			continue
		}
		if cmd.HasAvailableSubCommands() {
			return unknownCommand(cmd, args[n])
		}
		return WithHint(fmt.Sprintf("unexpected argument %q", args[n]), usage)
	}
	return WithHint(fmt.Sprintf("`%s` needs more arguments", cmd.CommandPath()), usage)
}

// missingFlags returns an error if required flags are missing.
func missingFlags(cmd *cobra.Command) error {
	var missing []string
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if len(f.Annotations[cobra.BashCompOneRequiredFlag]) > 0 && !f.Changed {
			missing = append(missing, "--"+f.Name)
		}
	})
	if len(missing) == 0 {
		return nil
	}
	return WithHint("give "+strings.Join(missing, " and "), "usage: "+cmd.UseLine())
}

// exclusiveAnnotation is where cobra keeps the groups of MarkFlagsMutuallyExclusive. Each value is the
// names of one group, separated by spaces.
const exclusiveAnnotation = "cobra_annotation_mutually_exclusive"

// conflictingFlags returns an error if flags that exclude each other were given together.
func conflictingFlags(cmd *cobra.Command) (err error) {
	cmd.Flags().Visit(func(f *pflag.Flag) {
		for _, group := range f.Annotations[exclusiveAnnotation] {
			given := slices.DeleteFunc(strings.Fields(group), func(name string) bool {
				return !cmd.Flags().Changed(name)
			})
			if err == nil && len(given) > 1 {
				err = WithHint("--"+strings.Join(given, " and --")+" cannot be used together", "Give only one of them.")
			}
		}
	})
	return err
}

// publicFlags are the flags whose text is published.
var publicFlags = []string{
	"context", "display-name", "filename", "label", "metadata", "name", "note", "plan", "reason", "scope", "tag",
}

// refuseSecrets refuses a key in a public text, as in --context "$(cat FILE)".
func refuseSecrets(cmd *cobra.Command) (err error) {
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if err == nil && slices.Contains(publicFlags, f.Name) {
			err = RefuseSecret("--"+f.Name, f.Value.String())
		}
	})
	return err
}

// RefuseSecret refuses a public text that contains a key. The error does not repeat the text.
func RefuseSecret(what, text string) error {
	if found := secret.In(text); found != "" {
		return WithHint("there is "+found+" in "+what+", which others will read",
			"Nothing was sent. Leave the key out, and note that it may now be in your shell's history.")
	}
	return nil
}

// explainFlag explains what is wrong with a flag.
func explainFlag(cmd *cobra.Command, err error) error {
	if unknown, ok := errors.AsType[*pflag.NotExistError](err); ok {
		return unknownFlag(cmd, unknown)
	}
	if bare, ok := errors.AsType[*pflag.ValueRequiredError](err); ok {
		return WithHint(fmt.Sprintf("--%s needs a value", bare.GetFlag().Name), bare.GetFlag().Usage)
	}
	if wrong, ok := errors.AsType[*pflag.InvalidValueError](err); ok {
		kind, known := flagKinds[wrong.GetFlag().Value.Type()]
		if !known {
			return WithHint(fmt.Sprintf("--%s %q: %v", wrong.GetFlag().Name, wrong.GetValue(), errors.Unwrap(wrong)),
				wrong.GetFlag().Usage)
		}
		return WithHint(fmt.Sprintf("--%s %q is not %s", wrong.GetFlag().Name, wrong.GetValue(), kind.what),
			"Give "+kind.example+".")
	}
	if malformed, ok := errors.AsType[*pflag.InvalidSyntaxError](err); ok {
		return WithHint(fmt.Sprintf("%q is not a flag", malformed.GetSpecifiedFlag()),
			"Write --name value, or --name=value.")
	}
	return err
}

// flagKinds describes the values of flags by type.
var flagKinds = map[string]struct{ what, example string }{
	"int":      {"a whole number", "a number such as 50"},
	"uint":     {"a whole number", "a number such as 50"},
	"duration": {"a duration", "a number with its unit, such as 24h, 30m or 10s"},
	"bool":     {"a boolean", "true or false"},
}

// unknownFlag suggests the flag that was probably meant.
func unknownFlag(cmd *cobra.Command, unknown *pflag.NotExistError) error {
	written := "--" + unknown.GetSpecifiedName()
	if short := unknown.GetSpecifiedShortnames(); short != "" {
		written = "-" + short
	}
	var known []string
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			known = append(known, "--"+f.Name)
		}
	})
	return WithHint("unknown flag "+written,
		Suggest(written, known, fmt.Sprintf("`%s --help` lists the flags.", cmd.CommandPath())))
}
