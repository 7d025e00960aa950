package cli

// ownTerminal leads to the console even if all output is redirected.
const ownTerminal = "CONOUT$"

// isInForeground reports true, because a console has no background jobs.
func isInForeground(int) bool { return true }
