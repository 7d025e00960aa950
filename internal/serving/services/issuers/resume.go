package issuers

// A check of an issuer's keys has consequences outside the directory: anchors, observations and alerts.
// The check can be on disk before they are. Checks are therefore numbered, so that a node can note up to
// which one everything is saved, and repeat the later ones after a restart.

// Progress returns the number of the latest check of an issuer's keys, and reports whether no check is
// due or running.
func (d *Directory) Progress() (checked uint64, idle bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.keyChecks, d.isIdle()
}

// isIdle reports whether no check is due or running. The caller holds mu.
func (d *Directory) isIdle() bool {
	due := d.scheduled.Len() > 0 && !d.scheduled.first().due.After(d.options.Now())
	return !due && len(d.homes) == 0 && len(d.budgets.running) == 0
}

// Changes returns a number that grows when a check has confirmed or lost a domain, or a key's anchor.
func (d *Directory) Changes() uint64 { return d.generation.Load() + d.options.Anchors.Changes() }

// RepeatAfter has the checks repeated that came after a number from [Directory.Progress], which may be
// from before a restart. They run in the background, as the budgets allow.
func (d *Directory) RepeatAfter(checked uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.keyChecks = max(d.keyChecks, checked)
	for _, check := range d.byIssuer {
		d.keyChecks = max(d.keyChecks, check.keyCheck)
		if check.keyCheck > checked && check.isConfirmed() {
			check.due = earlier(check.due, d.options.Now())
			d.reorder(check)
		}
	}
	d.wake.Send()
}
