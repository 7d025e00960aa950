package cli

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// ShowSwitchesPlainly makes a command's help list each boolean flag by its name alone, where pflag
// would add "[=true|false]". It also affects the inherited flags, and does not change any parsing.
func ShowSwitchesPlainly(cmd *cobra.Command) {
	wrap := func(flag *pflag.Flag) {
		if _, isSwitch := flag.Value.(interface{ IsBoolFlag() bool }); isSwitch {
			flag.Value = plainSwitch{flag.Value}
		}
	}
	cmd.LocalFlags().VisitAll(wrap)
	cmd.InheritedFlags().VisitAll(wrap)
}

// plainSwitch hides the method IsBoolFlag, by which pflag's help recognises a boolean flag.
type plainSwitch struct{ pflag.Value }
