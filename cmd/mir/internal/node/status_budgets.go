package node

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/amount"
	"mirnode/internal/serving/rules/problems"
)

// budgets shows who has used the most disk space today.
func (s *screen) budgets() {
	b := s.Machine.Budgets
	if b == nil {
		return
	}
	if len(b.Files) > 0 {
		s.Add("data", describeFiles(b.Files))
	}
	s.Addf("today", "strangers have stored %s", problems.Used(b.StrangersBytes, b.StrangersLimit))
	if b.SignedUpBytes > 0 {
		s.Addf("today", "accounts and their issuers have stored another %s", amount.Bytes(b.SignedUpBytes))
	}
	for _, user := range b.Largest {
		s.storedBy(user, cmp.Or(user.Limit, b.DomainLimit))
	}
}

// storedBy shows what one payer has stored today. limit is its budget in bytes.
func (s *screen) storedBy(user client.StorageUser, limit int64) {
	label := "stored by"
	if user.Reads {
		label = "reads by"
	}
	var remark string
	switch {
	case user.Exempt:
		remark, limit = " (exempt)", 0
	case problems.IsBlocked(user.Domain, s.blocks):
		remark = " (blocked)"
	case user.Share:
		remark = " (its share at another node)"
	case user.NoDomain:
		remark = " (no domain)"
	}
	s.Addf(label, "%s: %s%s", user.Domain, problems.Used(user.Bytes, limit), remark)
}

// describeFiles adds up the data folder, and names its parts, the largest first.
func describeFiles(sizes map[string]int64) string {
	largestFirst := func(a, b string) int { return cmp.Or(cmp.Compare(sizes[b], sizes[a]), cmp.Compare(a, b)) }
	var total int64
	var parts []string
	for _, name := range slices.SortedFunc(maps.Keys(sizes), largestFirst) {
		total += sizes[name]
		parts = append(parts, name+" "+amount.Bytes(sizes[name]))
	}
	return amount.Bytes(total) + ": " + strings.Join(parts, ", ")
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
