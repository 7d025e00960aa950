package budget

import (
	"cmp"
	"fmt"

	"mirnode/internal/base/refusal"
)

// This file decides whether a charge fits. The callers of its methods hold the ledger's mu.

// limitsOf returns the limit of a payer that is not exempt, and the limit and the usage of its group.
func (l *Ledger) limitsOf(who payer) (own, group int64, used *int64) {
	own, group = l.options.Domain, l.options.Strangers
	sums := &l.stored
	if who.Reads {
		own, group = own/readsShare, group/readsShare
		sums = &l.read
	}
	switch {
	case who.SignedUp:
		return signedUpFactor * own, signedUpFactor * group, &sums.SignedUp
	case who.NoDomain:
		if group > 0 { // whatever the settings are, one account leaves room for the others
			own = min(cmp.Or(own, group), group/2)
		}
		return own, group, &sums.NoDomain
	}
	return own, group, &sums.Strangers
}

// check makes the checks of the package comment.
func (l *Ledger) check(who payer, c Charge) error {
	now := l.turnDay()
	if c.isImport {
		if err := l.checkImport(who, c, now); err != nil {
			return err
		}
	}
	if who.Exempt || c.essential {
		return nil
	}
	a := cmp.Or(l.accounts[who], &account{})
	if !l.fitsDisk(a, c) {
		l.refused++
		l.short = true
		return diskFull(c)
	}
	if c.isChange && l.fitsMargin(who, a, c) {
		return nil
	}
	message, hint := l.overDomain(who, a, c)
	switch {
	case message != "":
		if a.refused++; a.refused == 1 {
			l.options.Logger.Warn("a domain has used up its daily storage budget, so its new records have to wait",
				"domain", who.Domain, "bytes", a.total(), "reason", message)
		}
	case l.overTotal(who, a, c):
		message, hint = "this node has stored as much as it accepts from other domains in one day", askOperator
		switch {
		case who.Reads:
			message, hint = "this node has logged as many reads as its storage budgets allow in one day", withoutKey
		case who.NoDomain:
			message = "this node has stored as much as it accepts in one day from senders without a verified domain"
			hint = verifyDomain
		}
		if !l.isSmall(who, a) {
			a.refused++
		}
		if !l.warned {
			l.warned = true
			l.options.Logger.Warn("strangers have used up their daily storage budget; `mir status` shows who "+
				"uses the most", "bytes", l.stored.Strangers)
		}
	default:
		return nil
	}
	l.refused++
	l.noteRefusal(who, c, message)
	return &refusal.Error{Kind: refusal.TooMany, Message: message, Hint: hint, RetryAfter: l.today.Add(day).Sub(now)}
}

const (
	askOperator  = "send it again after midnight UTC, or ask the node's operator to exempt your domain"
	verifyDomain = "try again after midnight UTC; an issuer with a verified domain has a larger budget"
	withoutKey   = "try again after midnight UTC; public look-ups still work without an API key"
)

// overDomain explains why a record does not fit into its payer's budget, or returns "".
func (l *Ledger) overDomain(who payer, a *account, c Charge) (message, hint string) {
	domain := who.Domain
	most, _, _ := l.limitsOf(who)
	switch {
	case most == 0 || c.outsideOwn:
		return "", ""
	case a.total()+c.bytes > most && who.Reads:
		return fmt.Sprintf("%s has used up today's storage budget for rows of the access log", domain), withoutKey
	case a.total()+c.bytes > most && who.NoDomain:
		return fmt.Sprintf("%s has used up its storage budget of %g MB for today", domain, float64(most)/1e6),
			verifyDomain
	case a.total()+c.bytes > most:
		return fmt.Sprintf("%s and its subdomains have used up their storage budget of %d MB for today",
			domain, most/1e6), askOperator
	case c.class == padded && a.bytes[padded]+c.bytes > most/paddedShare:
		return fmt.Sprintf("%s has used up today's storage budget for claims that are padded with white space",
			domain), "send the same claim as compact JSON; its signature stays valid"
	case c.class == old && a.bytes[old]+c.bytes > most/oldShare:
		return fmt.Sprintf("%s has used up today's storage budget of %d MB for claims that are more than two "+
			"days old", domain, most/oldShare/1e6), askOperator
	}
	return "", ""
}

// overTotal reports whether a record does not fit into the budget of its payer's group.
func (l *Ledger) overTotal(who payer, a *account, c Charge) bool {
	_, most, used := l.limitsOf(who)
	if !l.isSmall(who, a) {
		most = fourFifths(most)
	}
	return most > 0 && !c.outsideGroup && *used+c.bytes > most
}

// isSmall reports whether a payer has stored so little that it may use the last fifth of its
// group's budget.
func (l *Ledger) isSmall(who payer, a *account) bool {
	own, group, _ := l.limitsOf(who)
	return a.total() <= cmp.Or(own, group)/smallShare
}

func fourFifths(bytes int64) int64 { return bytes - bytes/5 }
