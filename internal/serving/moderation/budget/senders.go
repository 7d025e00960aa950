package budget

import (
	"cmp"
	"errors"
	"time"
)

const (
	// invitedBytes is how much of the reserve an invited payer can use in a day for each of single
	// changes, batches and reads. allInvitedBytes bounds the sum for all such payers.
	invitedBytes    = 5e6
	allInvitedBytes = 100e6
	// maxNotices bounds the notices of one day.
	maxNotices = 10_000
)

// Senders knows the node's own issuers and people. Its methods must be safe for concurrent use. The
// ledger holds no lock while it calls them.
type Senders interface {
	// Creator returns the ID of the account that created an issuer, or "". It must not wait.
	Creator(issuer string) string
	// Invited reports whether the operator has chosen the sender, who may then use a little of the
	// reserve. It is called only while the disk is at its reserve.
	Invited(from Sender) bool
	// Tell informs the sender's team that a budget is used up. reason is the message of the refusal.
	Tell(from Sender, reason string) error
}

// identify adds to a charge what Options.Senders knows about its sender. The caller does not hold mu.
func (l *Ledger) identify(c Charge) Charge {
	senders := l.options.Senders
	if senders == nil || c.from == (Sender{}) {
		return c
	}
	if c.domain == "" && c.from.Issuer != "" {
		c.sender = cmp.Or(senders.Creator(c.from.Issuer), c.sender)
	}
	l.mu.Lock()
	needsReserve := l.isFull() && !c.essential && !l.payerOf(c).Exempt
	l.mu.Unlock()
	c.invited = needsReserve && senders.Invited(c.from)
	return c
}

// reserveClass returns the class of a charge that uses the reserve. Single changes have their own, so
// that an import never delays a denial.
func (c Charge) reserveClass() class {
	if c.isChange {
		return reserveChange
	}
	return reserveOther
}

// fitsDisk reports whether the disk has room for a charge. The caller holds mu.
func (l *Ledger) fitsDisk(a *account, c Charge) bool {
	if !l.isFull() {
		return true
	}
	return c.invited && a.bytes[c.reserveClass()]+c.bytes <= invitedBytes && l.fromReserve+c.bytes <= allInvitedBytes
}

// IsExempt reports whether a domain, which is in lower case, has no budget. The Ledger must not be nil.
func (l *Ledger) IsExempt(domain string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.payerOf(Charge{domain: domain}).Exempt
}

// notice says that one of the node's own issuers was refused.
type notice struct {
	from   Sender
	reason string
}

// noteRefusal queues a notice, once a day for each domain or account and each reason. The caller holds mu.
func (l *Ledger) noteRefusal(who payer, c Charge, reason string) {
	isHosted := who.SignedUp || c.from.Issuer != ""
	if !isHosted || l.options.Senders == nil || len(l.noticed) >= maxNotices {
		return
	}
	if key := [2]string{cmp.Or(c.domain, c.sender), reason}; !l.noticed[key] {
		l.noticed[key] = true
		l.notices = append(l.notices, notice{Sender{Domain: c.domain, Issuer: c.from.Issuer}, reason})
	}
}

// SendNotices tells the teams whose budgets have run out since the last call. A notice that fails is not
// repeated, because the refusals and the portal say the same.
func (l *Ledger) SendNotices() (err error) {
	l.mu.Lock()
	pending := l.notices
	l.notices = nil
	l.mu.Unlock()
	for _, n := range pending {
		err = errors.Join(err, l.options.Senders.Tell(n.from, n.reason))
	}
	return err
}

// Usage describes one of the daily budgets that apply to a sender.
type Usage struct {
	Reads       bool   // it is the budget for reads, and not that for records and changes
	Domain      string // the domain that pays, as in shop.example or *.shop.example; "" if an account pays
	Used, Limit int64  // in bytes
	Resets      time.Time
}

// UsedMB returns Used in millions of bytes.
func (u Usage) UsedMB() float64 { return float64(u.Used) / 1e6 }

// LimitMB returns Limit in millions of bytes.
func (u Usage) LimitMB() float64 { return float64(u.Limit) / 1e6 }

// UsageOf returns the budgets that apply to a sender, beginning with that for records. An exempt sender
// has none.
func (l *Ledger) UsageOf(from Sender) (all []Usage) {
	if l == nil {
		return nil
	}
	c := l.identify(from.charge(0))
	l.mu.Lock()
	defer l.mu.Unlock()
	l.turnDay()
	for _, class := range []class{ordinary, rows} {
		c.class = class
		who := l.payerOf(c)
		own, group, _ := l.limitsOf(who)
		u := Usage{Reads: who.Reads, Limit: cmp.Or(own, group), Resets: l.today.Add(day)}
		if who.Exempt || u.Limit == 0 {
			continue
		}
		u.Used = cmp.Or(l.accounts[who], &account{}).total()
		if !who.NoDomain {
			u.Domain = who.Domain
		}
		all = append(all, u)
	}
	return all
}
