package catchup

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/language"
	"golang.org/x/text/message"

	"mirnode/client"
)

// Status is what a mirror tells its user. All texts are sentences in English.
type Status struct {
	Ready    bool   // its answers no longer say that it is catching up
	Progress string // how much it has, and what it waits for
	Lacking  uint64 // the known entries whose records it does not have
	// Notes are the conditions that the user should know of. Each keeps its text for as long as it lasts.
	Notes     []string
	OutOfDate bool // it is cut off, or lacks records
}

// Status describes the mirror now. Its estimates rest on the progress since an earlier call.
func (w *Watcher) Status() Status {
	f := w.facts()
	c := &f.Coverage.Coverage
	count := tallyOf(f)
	if w.first.Load() == nil || count.known == count.processed { // a pause says nothing about the pace
		w.first.Store(sampleOf(f))
	}
	rest := estimateSince(w.first.Load(), f)
	s := Status{
		Ready: !slices.Contains(c.Reasons, client.ReasonCatchingUp), OutOfDate: c.OutOfDate(),
		Progress: progress(f) + waiting(f) + rest.sentence(), Lacking: count.known - count.processed + count.waiting,
	}
	if warning := rest.warning(f); warning != "" {
		s.Notes = append(s.Notes, warning)
	}
	if f.Clock != nil {
		s.Notes = append(s.Notes, "This machine's clock differs from those of the nodes. Correct it, because the "+
			"mirror cannot verify new records with a wrong time.")
	}
	if c.CutOff {
		s.Notes = append(s.Notes, fmt.Sprintf("The mirror has had no news since %s. It still answers, and its "+
			"answers say how old they are.", c.CurrentAsOf.UTC().Format(time.DateTime+" UTC")))
	}
	for _, l := range f.Coverage.Logs {
		if note := noteOn(l, s.Ready, f.Missing[l.Origin]); note != "" {
			s.Notes = append(s.Notes, note)
		}
	}
	if advice := budgetAdvice(f); advice != "" {
		s.Notes = append(s.Notes, "A storage budget holds some records back, so answers may be incomplete. "+advice)
	}
	if s.Ready && f.Voices < f.Quorum {
		s.Notes = append(s.Notes, tooFewNodes(f))
	}
	return s
}

func progress(f Facts) string {
	printer := message.NewPrinter(language.English)
	count := tallyOf(f)
	text := printer.Sprintf("It has checked %d", count.processed)
	if count.known > count.processed {
		text += printer.Sprintf(" of %d", count.known)
	}
	text += " log entries"
	switch f.Domains {
	case 0:
		return text + "."
	case 1:
		return text + ", and one domain awaits its first check."
	}
	return text + printer.Sprintf(", and %d domains await their first check, for about %v.",
		f.Domains, max(f.DomainsTake.Round(time.Second), time.Second))
}

// waiting names the checked entries without a record, after a space. It returns "" if there are none.
func waiting(f Facts) string {
	count := tallyOf(f).waiting
	switch count {
	case 0:
		return ""
	case 1:
		return " The record of one checked entry is still missing."
	}
	return message.NewPrinter(language.English).Sprintf(" The records of %d checked entries are still missing.", count)
}

// noteOn says what is wrong with a log, or returns "". A log that is merely missing is normal until the
// mirror is ready.
func noteOn(l client.CoveredLog, ready bool, whyMissing string) string {
	switch {
	case l.Reason == client.ReasonFork:
		return fmt.Sprintf("%s has signed two different histories of its log, so it has shown different records to "+
			"different nodes. The mirror keeps the proof, and serves it at /log/forks.", l.Domain)
	case l.OtherKey != "":
		return fmt.Sprintf("The node %s had closed, and now has another key. The domain may have a new owner, so its "+
			"new log has no vote. If you trust its operator, start the mirror with --peers-accept-keys %s",
			l.Domain, l.OtherKey)
	case l.Origin == "" && l.Error != "" && ready:
		return fmt.Sprintf("The node %s cannot be mirrored: %s.", l.Domain, l.Error)
	case l.Reason == client.ReasonMissingLog && l.Counts && l.Health != client.HealthCatchingUp && ready:
		return strings.TrimSpace(fmt.Sprintf(
			"The mirror lacks records of %s, so its answers say that they are incomplete. %s", l.Domain, whyMissing))
	}
	return ""
}

// budgetAdvice says what would let postponed records in. It returns "" if nothing holds them back.
func budgetAdvice(f Facts) string {
	b := f.Budgets
	switch {
	case b == nil || b.Postponed == 0:
		return ""
	case b.Full:
		return spaceAdvice(f)
	case b.Refused == 0: // an earlier run has postponed them, and this one is fetching them
		return ""
	}
	// The last quarter of the strangers' budget is kept for small senders.
	strangersHaveRoom := b.StrangersLimit == 0 || b.StrangersBytes < b.StrangersLimit*3/4
	wasRefused := func(u client.StorageUser) bool { return u.Refused > 0 }
	switch {
	case b.DomainLimit == 0:
		return raise("limits.strangers_mb_per_day")
	case strangersHaveRoom && slices.ContainsFunc(b.Largest, wasRefused):
		return raise("limits.domain_mb_per_day")
	}
	return raise("limits.domain_mb_per_day and limits.strangers_mb_per_day")
}

func raise(settings string) string {
	return "Raise " + settings + " in the file of --config, and start the mirror again."
}

func tooFewNodes(f Facts) string {
	const unknown = "so the mirror cannot know how long domains have been verified, or confirm keys and nodes " +
		"that are gone."
	if f.Quorum == 2 {
		return "One node's word is not enough for the past, " + unknown + " Name a second, independent node too."
	}
	return fmt.Sprintf("Fewer than %d independent nodes are named (peers.quorum), %s", f.Quorum, unknown)
}
