package cli

import "time"

// KeepRepeatWindowOpen makes a test of repeated signals independent of the machine's speed.
func KeepRepeatWindowOpen() { repeatWindow = time.Hour }
