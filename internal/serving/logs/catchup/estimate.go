package catchup

import (
	"fmt"
	"time"
)

// An estimate needs so much time and so many entries to go by.
const estimateAfter, estimateFrom = 3 * time.Second, 1_000

// sample is what a mirror has used at one moment.
type sample struct {
	at               time.Time
	entries          uint64
	received, stored int64
}

func sampleOf(f Facts) *sample {
	return &sample{at: time.Now(), entries: tallyOf(f).processed, received: f.Received, stored: f.Stored}
}

// estimate is what the rest of a catch-up will take. The zero value means that there is no estimate.
type estimate struct {
	download, disk float64 // bytes
	takes          time.Duration
}

// estimateSince assumes that the remaining entries cost as much as those since a sample.
// No node says what its logs consist of, so the estimate improves as the mirror reads on.
func estimateSince(first *sample, f Facts) estimate {
	count := tallyOf(f)
	if count.processed < first.entries+estimateFrom || time.Since(first.at) < estimateAfter {
		return estimate{}
	}
	const longest = 100 * 365 * 24 * time.Hour // a log can claim any size
	factor := float64(count.known-count.processed) / float64(count.processed-first.entries)
	return estimate{
		download: factor * float64(max(f.Received-first.received, 0)),
		disk:     factor * float64(max(f.Stored-first.stored, 0)),
		takes:    time.Duration(min(factor*float64(time.Since(first.at)), float64(longest))),
	}
}

// sentence describes the estimate after a space. It returns "" if the rest is not worth mentioning.
func (e estimate) sentence() string {
	if e.takes < estimateAfter {
		return ""
	}
	return fmt.Sprintf(" The rest will take about %s, %s of downloads and %s of disk space.",
		roughTime(e.takes), roughSize(e.download), roughSize(e.disk))
}

// warning says what to do if the rest will not fit on the disk, or returns "".
func (e estimate) warning(f Facts) string {
	const problem = "The remaining records will probably not fit on the disk. "
	b := f.Budgets
	diskIsKnown := b != nil && (b.FreeBytes > 0 || b.Full)
	if !diskIsKnown || e.disk <= float64(max(b.FreeBytes-b.ReserveBytes, 0)) {
		return ""
	}
	return problem + spaceAdvice(f)
}

// spaceAdvice says how to make room for more records.
func spaceAdvice(f Facts) string {
	advice := "Free some space, or move the mirror's folder to a larger disk."
	if f.StoreIsLimited {
		advice = "Check that the disk has room. " + raise("limits.store_mb")
	}
	if f.AssertionsOnly {
		return advice + " If the mirror has kept claims before, stop it and delete its folder to get rid of them."
	}
	return advice + " You can also stop the mirror, delete its folder, and start it with --keep-kinds assertions, " +
		"which is enough for looking up files."
}

func roughSize(bytes float64) string {
	if bytes >= 1e9 {
		return fmt.Sprintf("%.1f GB", bytes/1e9)
	}
	return fmt.Sprintf("%.0f MB", max(bytes/1e6, 1))
}

func roughTime(d time.Duration) string {
	switch {
	case d >= 48*time.Hour:
		return fmt.Sprintf("%.0f days", d.Hours()/24)
	case d >= 2*time.Hour:
		return fmt.Sprintf("%.0f hours", d.Hours())
	case d >= 2*time.Minute:
		return fmt.Sprintf("%.0f minutes", d.Minutes())
	}
	return fmt.Sprintf("%.0f seconds", d.Seconds())
}
