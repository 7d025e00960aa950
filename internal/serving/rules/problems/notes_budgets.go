package problems

import (
	"cmp"
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/internal/base/amount"
)

// budgets names the storage budgets that are nearly used up, and those who were refused.
func (n *noter) budgets() {
	b := n.Machine.Budgets
	if b == nil {
		return
	}
	if isNearlyUsedUp(b.StrangersBytes, b.StrangersLimit) {
		n.tell("strangers have stored "+Used(b.StrangersBytes, b.StrangersLimit)+" today",
			"To allow more, raise limits.strangers_mb_per_day.")
	}
	for _, user := range b.Largest {
		limit := cmp.Or(user.Limit, b.DomainLimit)
		switch {
		case user.Exempt, user.Share, IsBlocked(user.Domain, n.blocks):
		case user.Refused > 0:
			n.tell(user.Domain+" was refused "+amount.Count(int(user.Refused), "time")+" today by the storage budgets",
				budgetAdvice(user))
		case isNearlyUsedUp(user.Bytes, limit):
			n.tell(user.Domain+" has used "+Used(user.Bytes, limit)+" today", budgetAdvice(user))
		}
	}
	if b.Postponed > 0 {
		n.tell("the budgets have postponed "+amount.Count(int(b.Postponed), "record")+" of other nodes",
			"The node fetches them when its budgets allow. "+aboutBudgets)
	}
}

// isNearlyUsedUp reports whether more than three quarters of a budget are gone. A limit of 0 is no limit.
func isNearlyUsedUp(used, limit int64) bool { return limit > 0 && used > limit/4*3 }

func budgetAdvice(user client.StorageUser) string {
	const raise = "To allow more, raise limits.domain_mb_per_day and limits.strangers_mb_per_day."
	switch {
	case user.NoDomain && strings.HasPrefix(user.Domain, "acc_"):
		return raise + " If it sends spam, run: mir admin account suspend " + user.Domain + " --reason spam"
	case user.NoDomain:
		return raise
	case user.Reads:
		return "That is its budget for reads, so its records are not affected. If you trust it, add it to " +
			"limits.exempt_domains."
	}
	return "If you trust it, add it to limits.exempt_domains. If it sends spam, run: mir admin block " + user.Domain +
		" --reason spam"
}

// IsBlocked reports whether one of the blocks covers a domain with all its subdomains.
func IsBlocked(domain string, blocks []client.Block) bool {
	return slices.ContainsFunc(blocks, func(b client.Block) bool {
		return !b.Lifted && strings.HasSuffix("."+domain, "."+b.Target)
	})
}

// Used describes a number of bytes, and their limit unless that is 0.
func Used(bytes, limit int64) string {
	if limit == 0 {
		return amount.Bytes(bytes)
	}
	return amount.Bytes(bytes) + " of " + amount.Bytes(limit)
}
