package node

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/internal/command/cli"
)

const (
	// maxUserLines is how many of the domains that store the most get a line.
	maxUserLines = 5
	// maxFiles is how many parts of the data folder are named.
	maxFiles = 4
)

// budgets shows who has used the most disk space today, and how long the disk will last.
func (s *screen) budgets() {
	b := s.Machine.Budgets
	if b == nil {
		return
	}
	if len(b.Files) > 0 {
		s.Add("data", describeFiles(b.Files))
	}
	s.Addf("today", "strangers have stored %s", usedOf(b.StrangersBytes, b.StrangersLimit))
	if b.SignedUpBytes > 0 {
		s.Addf("today", "accounts and their issuers have stored another %s", usedOf(b.SignedUpBytes, 0))
	}
	for _, user := range b.Largest[:min(len(b.Largest), maxUserLines)] {
		s.storedBy(user, cmp.Or(user.Limit, b.DomainLimit))
	}
	if b.Postponed > 0 {
		s.Addf("postponed", "%s of other nodes, which this node will fetch when its budgets allow",
			cli.Plural(int(b.Postponed), "record"))
	}
	switch {
	case b.Full:
		s.needs("the disk is almost full, so the node stores nothing new for strangers",
			"Free some space or enlarge the disk. The manual has more: /manual/reference/budgets")
	case b.Filling && b.DaysLeft != nil:
		s.needs(fmt.Sprintf("the data grows by %s a day, so the node will refuse strangers within %s",
			usedOf(b.GrowthBytes, 0), cli.Plural(int(*b.DaysLeft)+1, "day")),
			"Enlarge the disk, or lower limits.strangers_mb_per_day. The manual has more: /manual/reference/budgets")
	}
}

// storedBy shows what one payer has stored today. limit is its budget in bytes.
func (s *screen) storedBy(user client.StorageUser, limit int64) {
	label, excess := "stored by", user.Domain+" has sent more than the storage budgets allow today"
	if user.Reads {
		label, excess = "reads by", user.Domain+" has read more than the storage budgets allow today"
	}
	var note string
	switch {
	case user.Exempt:
		note, limit = " (exempt)", 0
	case s.isBlocked(user.Domain):
		note = " (blocked)"
	case user.Share:
		note = " (its share at another node)"
	case user.NoDomain && user.Refused > 0:
		note = " (no domain), and was refused " + cli.Plural(int(user.Refused), "time")
		s.needs(excess, "%s", adviceWithoutDomain(user.Domain))
	case user.NoDomain:
		note = " (no domain)"
	case user.Reads && user.Refused > 0:
		note = ", and was refused " + cli.Plural(int(user.Refused), "time")
		s.needs(excess, "Its records are not affected. If you trust it, add it to limits.exempt_domains.")
	case user.Refused > 0:
		note = ", and was refused " + cli.Plural(int(user.Refused), "time")
		s.needs(excess,
			"If you trust it, add it to limits.exempt_domains. If it sends spam, run: mir admin block %s --reason spam",
			cli.ShellQuote(user.Domain))
	}
	s.Addf(label, "%s: %s%s", user.Domain, usedOf(user.Bytes, limit), note)
}

// adviceWithoutDomain says what to do about a sender without a domain that has used up a budget.
func adviceWithoutDomain(id string) string {
	const raise = "To allow more, raise limits.domain_mb_per_day and limits.strangers_mb_per_day."
	if !strings.HasPrefix(id, "acc_") {
		return raise
	}
	return raise + " If it sends spam, run: mir admin account suspend " + cli.ShellQuote(id) + " --reason spam"
}

// describeFiles adds up the data folder, and names its largest parts.
func describeFiles(sizes map[string]int64) string {
	largestFirst := func(a, b string) int { return cmp.Or(cmp.Compare(sizes[b], sizes[a]), cmp.Compare(a, b)) }
	var total int64
	var parts []string
	for _, name := range slices.SortedFunc(maps.Keys(sizes), largestFirst) {
		total += sizes[name]
		parts = append(parts, name+" "+usedOf(sizes[name], 0))
	}
	return usedOf(total, 0) + ": " + strings.Join(parts[:min(len(parts), maxFiles)], ", ")
}

// blocksOf returns the node's blocks if its status lists domains. It returns nil if the node does not
// list its blocks, because the status is useful without them.
func blocksOf(operator *cli.Client, status *client.Status) []client.Block {
	if b := status.Machine.Budgets; b == nil || len(b.Largest) == 0 {
		return nil
	}
	list, _, err := cli.Get[client.Blocks](operator, "/admin/blocks")
	if err != nil {
		return nil
	}
	return list.Blocks
}

// isBlocked reports whether a block covers the domain with all its subdomains.
func (s *screen) isBlocked(domain string) bool {
	return slices.ContainsFunc(s.blocks, func(b client.Block) bool {
		return !b.Lifted && strings.HasSuffix("."+domain, "."+b.Target)
	})
}

// usedOf describes a number of bytes, and their limit unless that is 0.
func usedOf(used, limit int64) string {
	if limit == 0 {
		return inBytes(uint64(used))
	}
	return inBytes(uint64(used)) + " of " + inBytes(uint64(limit))
}
