package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// An empty value usually comes from a script's unset variable. Treating it as absent could drop a check,
// a secret or a filter, or change the action, so it is misuse unless this file makes an exception.

const hintEmpty = "Nothing was done. If the value comes from a variable, check that the variable is set."

// SettingAnnotation marks the flag of a node's setting, whose empty value overrides the file's value.
const SettingAnnotation = "setting"

// refuseEmpty returns an error for an empty flag, argument or variable. line is the whole command line.
func refuseEmpty(cmd *cobra.Command, line []string) error {
	if cmd.DisableFlagParsing { // the shell asks for completions
		return nil
	}
	var empty *pflag.Flag
	err := eachGivenFlag(cmd, line, func(flag *pflag.Flag, value string) {
		if value == "" && empty == nil && !mayBeEmpty(cmd, flag) {
			empty = flag
		}
	})
	if err != nil {
		return err
	}
	if empty != nil {
		return WithHint("--"+empty.Name+" is empty: give it a value, or leave it out", hintEmpty)
	}
	for i, argument := range cmd.Flags().Args() {
		if argument == "" && !argumentMayBeEmpty(cmd, i) {
			return WithHint(fmt.Sprintf("argument %d of `%s` is empty", i+1, cmd.CommandPath()), hintEmpty)
		}
	}
	// Other empty variables count as unset, but this one would make a private look-up public.
	takesMirror := cmd.Flags().Lookup(FlagOwnMirror) != nil
	if takesMirror && !HasOwnMirror(cmd) && slices.Contains(Environ(cmd), EnvOwnMirror+"=") {
		return WithHint(EnvOwnMirror+" is empty: set it to your mirror's URL, or unset it", hintEmpty)
	}
	return nil
}

// argumentMayBeEmpty reports whether the argument at an index is a free text.
func argumentMayBeEmpty(cmd *cobra.Command, index int) bool {
	return index == 1 && nameOf(cmd) == "issuer key label"
}

// mayBeEmpty reports whether an empty value of a flag is left to the command.
func mayBeEmpty(cmd *cobra.Command, flag *pflag.Flag) bool {
	helpExplains := strings.Contains(flag.Usage, `""`)
	if _, isSetting := flag.Annotations[SettingAnnotation]; isSetting || helpExplains {
		return true
	}
	switch flag.Name {
	case "context", "display-name", "filename", "label", "metadata", "name", "note", "reason", "tag", "target-name":
		return true // these are texts
	case "allow-range", "also-claimed-by", FlagCAFile, "expected-failures", "host", "never-promoted", "real-id":
		return true // these only permit more
	case "date-order", "id-format", "sheet", "time-zone":
		return true // a list that needs one of these is refused without it
	case "created", "cursor", "format", "mime-type", "return-url":
		return true // the default is harmless
	case FlagNode, FlagAPIKeyFile: // a real run would lose the identity's home or its API key
		return nameOf(cmd) == "assert" && Flag(cmd, "dry-run") == "true"
	case "passphrase-file":
		return cmd.Flags().Lookup("passphrase") == nil // a new key would be saved unencrypted
	}
	return slices.Contains(harmlessDefaults(nameOf(cmd)), flag.Name)
}

// harmlessDefaults returns the further flags of one command whose empty value does no harm.
func harmlessDefaults(command string) []string {
	switch command {
	case "admin account list", "admin issuer list":
		return []string{"after"} // a loop over pages begins with an empty one
	case "admin audit export", "audit export", "issuer key new", "issuer new", "proof":
		return []string{"out"}
	case "assert":
		return []string{"disputes", "hash", "link", "resolver", "scope"}
	case "assertion supersede":
		return []string{"disputes", "scope", "type"}
	case "bench", "bench copies":
		return []string{
			"against", "browser", "cache", "dir", "keep", "layouts", "pairs", "profiles", "store-url", "unrelated",
		}
	case "claim new":
		return []string{"subject", "user"} // the command insists on one of them
	case "claim sign", "events send":
		return []string{"domain", "refused-file", "type"}
	case "cluster":
		return []string{"dir"}
	case "cluster publish":
		return []string{"content-type", "location"}
	case "conformance":
		return []string{"badge", "ca-out", "out"}
	case "issuer migrate", "key publish":
		return []string{"domain"}
	case "key compromised", "key link", "key revoke", "key rotate":
		return []string{"network"}
	case "key passphrase":
		return []string{"new-passphrase-file"} // the command asks instead
	case "restore":
		return []string{"identity"}
	case "setup":
		return []string{"domain", "resolver"}
	case "status":
		return []string{"config"} // the command changes nothing, and names the node that it shows
	}
	return nil
}
