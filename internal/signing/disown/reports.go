package disown

import (
	"slices"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/internal/reading/words"
)

// Report is a notice about a key, together with the node's verdict on it.
type Report struct {
	client.CompromiseNotice
	// Theft says which records the notice covers. It is nil if the notice gives no date.
	Theft *client.Theft

	dated    bool // this notice or another one gives the date for all records
	replaced bool // a later notice gives the date for all records
	unseen   bool // the node has no trace of the reported key
}

// Reports returns the notices about a key, in the order of their logging. seen says that the caller knows of
// the key from another source than its facts, such as a record that it has signed.
func Reports(facts client.KeyFacts, seen bool) (reports []Report) {
	general, dated := facts.Theft("")
	for _, n := range facts.Compromises {
		report := Report{
			CompromiseNotice: n, dated: dated, replaced: general.LoggedAt.After(n.LoggedAt),
			unseen: !seen && !n.Linked && !HasTrace(facts),
		}
		for i, theft := range facts.Thefts {
			if theft.SignedBy == n.SignedBy && theft.LoggedAt.Equal(n.LoggedAt) {
				report.Theft = &facts.Thefts[i]
			}
		}
		reports = append(reports, report)
	}
	return reports
}

// HasTrace reports whether a key's facts show that it exists. A notice does not, as it can name any fingerprint.
func HasTrace(facts client.KeyFacts) bool {
	return !facts.FirstSeen.IsZero() || !facts.RevokedAt.IsZero() || len(facts.Continues) > 0
}

// CoversAll reports whether the notice counts for everything that the key has signed, including claims.
func (r Report) CoversAll() bool { return r.Theft != nil && len(r.Theft.Issuers) == 0 }

// Stands reports whether the notice gives the key's date, or will once the domain has removed the key and its
// successors. While one notice counts for all records, no other one stands.
func (r Report) Stands() bool {
	if r.dated {
		return r.CoversAll()
	}
	return r.Theft != nil || r.Unmet == client.UnmetStillPublished || r.Unmet == client.UnmetSuccessorPublished
}

// Explain says whether the report counts, and otherwise why not and what to do.
func (r Report) Explain() string {
	switch {
	case r.CoversAll() && r.unseen:
		return words.Text("not-ours.unseen")
	case r.CoversAll():
		return words.Text("not-ours.counts", r.countsFrom()) + r.whyLater()
	case r.Theft != nil:
		return words.Text("not-ours.counts.issuers", strings.Join(r.Theft.Issuers, ", "), r.countsFrom()) + r.whyLater()
	case r.replaced && (r.Linked || r.Disowns):
		return words.Text("not-ours.replaced")
	case r.Linked, r.Disowns, r.SignerRevoked && r.Unmet == "":
		return words.Text("not-ours.unmet." + client.UnmetSignerEnded)
	case words.Has("not-ours.unmet." + r.Unmet):
		return words.Text("not-ours.unmet." + r.Unmet)
	}
	return words.Text("not-ours.unlinked")
}

// isPostponed reports whether the node counts the report from a later time than the one that it gives.
func (r Report) isPostponed() bool { return r.Theft.Since.After(r.Since) }

// countsFrom returns the first whole second from which the report covers everything.
func (r Report) countsFrom() string {
	return r.Theft.Since.Add(time.Second - 1).UTC().Format(time.RFC3339)
}

func (r Report) whyLater() string {
	if r.isPostponed() {
		return " " + words.Text("not-ours.counts.later")
	}
	return ""
}

// Uncovered says that the key has signed records before the time from which the report counts, and whether
// another date would help. It returns "" if there are none, or if the report does not count. use may be nil.
func (r Report) Uncovered(use *client.KeyUse) string {
	if use == nil || r.Theft == nil {
		return ""
	}
	isOlder := func(record client.SignedRecord) bool { return record.LoggedAt.Before(r.Theft.Since) }
	switch {
	case !slices.ContainsFunc(use.Records, isOlder):
		return ""
	case r.isPostponed():
		return words.Text("not-ours.beyond", r.countsFrom())
	case r.Theft.Basis == client.BasisOlder:
		return words.Text("not-ours.late")
	}
	return words.Text("not-ours.earlier", r.countsFrom())
}
