package cli

import "github.com/spf13/cobra"

// No node runs on Windows, so there are no settings to find one by.

func addSettingsFlag(*cobra.Command) {}

func namedSettings(*cobra.Command) string { return "" }

func nodeInSettings(*cobra.Command) string { return "" }

func listenerInSettings(*cobra.Command) (string, error) { return "", nil }
