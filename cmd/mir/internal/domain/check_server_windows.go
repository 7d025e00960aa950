package domain

import "github.com/spf13/cobra"

// useNodeSettings does nothing, because no node runs on Windows.
func (*domainCheck) useNodeSettings(*cobra.Command) {}
