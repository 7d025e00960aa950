package gossip

// Unprobed turns memberlist's probes off, so that no member is suspected for being slow. A
// suspicion lasts a multiple of the time between probes, so it then ends at once.
func Unprobed(o *Options) { o.Hints.unprobed = true }
