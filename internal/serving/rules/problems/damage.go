package problems

import (
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/internal/format/damage"
)

// damageRemedy puts the next step between the advice that applies to all damage.
func (f *finder) damageRemedy(step string) string {
	if f.Machine.Database {
		return "Find out whether rows were deleted from the database. " + step +
			" The manual has the details: /manual/guides/run-on-postgresql#rows-of-the-log-are-missing"
	}
	return "Check the disk. " + step + " The manual has the details: /manual/guides/repair-damaged-data"
}

// damage reports all damage to the data as one trouble, because a scrub finds the same records as the store's check.
func (f *finder) damage() {
	var findings, steps []string
	check := f.check("store")
	isPartial := f.Coverage != nil && slices.Contains(f.Coverage.Coverage.Reasons, client.ReasonDamaged)
	switch {
	case f.reportsDamage(check):
		findings, steps = []string{check.Detail}, []string{f.recordsStep()}
	case isPartial:
		findings, steps = []string{"some of the node's data is damaged"}, []string{f.recordsStep()}
	}
	if scrub := f.Machine.Scrub; scrub != nil && len(scrub.Damage) > 0 {
		findings = append(findings, "the last scrub found damage: "+strings.Join(scrub.Damage, "; "))
		steps = append(steps, scrubStep(scrub.Damage))
	}
	if findings != nil {
		f.note(trouble{
			Problem: New(Damage, strings.Join(findings, "; "), f.damageRemedy(strings.Join(steps, " "))),
			blocks:  f.reportsDamage(check) && !check.OK,
		})
	}
}

// reportsDamage reports whether the store's check is about damage. If the store takes writes, it can be about
// nothing else.
func (f *finder) reportsDamage(store client.Check) bool {
	return store.Detail == SaysDamaged || (store.Detail != "" && !f.Node.Storage.ReadOnly)
}

// recordsStep says how damaged records come back.
func (f *finder) recordsStep() string {
	const lastResort = "restore a backup (" + damage.RestoreCost + "), or accept the loss, after which the node " +
		"never fetches those records again."
	if f.Machine.Database && f.Node.Storage.ReadOnly {
		return "Restore the database from a backup (" + damage.RestoreCost + "). Do not just restart the node, " +
			"which may not start again."
	}
	if len(f.Peers) == 0 {
		return "This node has no peer that could return damaged records. If the damage remains after a few " +
			"minutes, " + lastResort
	}
	return "Peers return the damaged records that they have, so wait for any peer that is away. Only if the " +
		"damage remains an hour after every peer is in sync, " + lastResort // the longest pause between two requests
}

// scrubStep says what to do about the findings of a scrub, which list missing records first.
func scrubStep(findings []string) string {
	const recheck = "After the repair, make a backup, which checks the data again."
	first, last := findings[0], findings[len(findings)-1] // an error that ends the scrub comes last
	switch {
	case strings.Contains(last, damage.RestoreStep), strings.Contains(last, ".db is damaged:"):
		return "Backups fail until this damage is repaired."
	case strings.HasPrefix(first, "a part of"):
		return "To go on with what can be read, stop the node and run `mir store compact`. Only a backup has the rest."
	case strings.HasPrefix(first, "page "):
		return "To remove the page, stop the node and run `mir store compact`. " + recheck
	}
	return recheck
}
