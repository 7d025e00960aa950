package cli

import (
	"cmp"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// refuseRepeated returns an error if a flag that takes one value has two different ones, of which all but the
// last would be ignored. It quotes neither, because a value may be a secret. line is the whole command line.
func refuseRepeated(cmd *cobra.Command, line []string) error {
	if cmd.DisableFlagParsing { // the shell asks for completions
		return nil
	}
	var repeated error
	given := map[string]string{}
	err := eachGivenFlag(cmd, line, func(flag *pflag.Flag, value string) {
		if earlier, isRepeat := given[flag.Name]; isRepeat && earlier != value && takesOneValue(flag) {
			repeated = WithHint("--"+flag.Name+" takes one value, but it is given with different ones",
				"Nothing was done. Keep the one that you mean, or run the command once for each.")
		}
		given[flag.Name] = value
	})
	return cmp.Or(err, repeated)
}

func takesOneValue(flag *pflag.Flag) bool {
	switch value := flag.Value.(type) {
	case pflag.SliceValue:
		return false
	case interface{ IsList() bool }:
		return !value.IsList()
	}
	return flag.Value.Type() != "stringToString"
}
