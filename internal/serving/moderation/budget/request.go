package budget

import (
	"cmp"

	"mirnode/internal/format/lookalike"
)

// Billing says who pays for what a request leaves on disk. Every route declares one.
type Billing int

const (
	// Undeclared is treated like BySender, and fails the test of all routes.
	Undeclared Billing = iota
	// RowOnly is for a request that stores nothing but its row of the access log. It counts against its
	// sender's budget for reads.
	RowOnly
	// BySender is for a change. Its sender pays for the change and for the row.
	BySender
	// ByRecord is for a request that brings records, each of which is passed to [Ledger.Spend]. Its row
	// counts against the same budget as the records.
	ByRecord
	// Protected is for a revocation, a withdrawal of consent or a deletion. Such a request is never
	// refused and always logged, so it has to end something that was paid for earlier. A request that
	// ends nothing, such as any GET, is billed as a ProtectedRead instead.
	Protected
	// ProtectedRead is for a read or an export that somebody needs in order to end something. If its row
	// does not fit, it uses its credential's allowance. After that, it is refused.
	ProtectedRead
	// LogIn is for a step of a log-in or a confirmation. It is never refused, but its row has to fit like
	// that of a ProtectedRead. The step that opens a session always has room, in that session's allowance.
	LogIn
)

// Changes reports whether the sender pays for more than the row.
func (b Billing) Changes() bool { return b == BySender || b == Undeclared }

// NeverRefused reports whether a request is admitted whatever its sender has spent.
func (b Billing) NeverRefused() bool { return b == Protected || b == LogIn }

const (
	// rowBytes is what a packed row of the access log takes, with its hash and its index keys.
	rowBytes = 200
	// changeBytes is what a change takes besides its body. An invitation is the largest usual one.
	changeBytes = 2048
	// A budget for reads is one in readsShare of the payer's budget for records, and comes on top of it.
	readsShare = 2
	// Single changes can exceed a budget by one in marginShare, so that an import never delays a denial.
	marginShare = 10
	// allowance is how many rows that do not fit a credential can add each day. The allowances have no
	// common limit, because a thief could use that up.
	allowance = 100
)

// Sender is who has sent a request. The zero value is somebody unknown.
type Sender struct {
	Domain  string // an issuer's verified domain or a peer's domain, in lower case; may be ""
	Issuer  string // the ID of the issuer for which the request is sent; may be ""
	Account string // the ID of the person, who pays if there is neither a domain nor an issuer
}

func (s Sender) charge(bytes int64) Charge {
	c := Charge{domain: s.Domain, from: s, sender: cmp.Or(s.Issuer, s.Account, "anonymous"), bytes: bytes}
	if s.Domain != "" {
		c.registrable = lookalike.Registrable(s.Domain)
	}
	return c
}

// Request is what the ledger needs to know about a request.
type Request struct {
	Sender     Sender
	Credential string // the ID of the API key or the session
	Billing    Billing
	Body       int  // in bytes, as far as it is known
	AddsNoData bool // it is a change that has turned out to take no space, so it costs only its row
}

// charge returns what the request costs if it succeeds, or else what its row costs.
func (r Request) charge(succeeds bool) Charge {
	c := r.Sender.charge(rowBytes)
	switch {
	case succeeds && r.Billing.Changes():
		c.isChange = true
		if !r.AddsNoData {
			c.bytes += changeBytes + costOf(r.Body)
		}
	case !succeeds || r.Billing != ByRecord:
		c.class = rows
	}
	return c
}

// Admit returns a *refusal.Error if there is no room for what a request would store. It counts nothing.
func (l *Ledger) Admit(r Request) error {
	if l == nil || r.Billing.NeverRefused() {
		return nil
	}
	c := l.identify(r.charge(true))
	l.mu.Lock()
	defer l.mu.Unlock()
	l.turnDay()
	if r.Billing == ProtectedRead && l.allowanceUsed(r) < allowance {
		return nil
	}
	return l.check(l.payerOf(c), c)
}

// Settle counts a request that has been answered, and reports whether its row is to be kept. The row of
// a request that was admitted and has succeeded always is, except as [LogIn] says. Any other row has to
// fit into the budget for reads.
func (l *Ledger) Settle(r Request, succeeded bool) (keepRow bool) {
	if l == nil {
		return true
	}
	c := l.identify(r.charge(succeeded))
	l.mu.Lock()
	defer l.mu.Unlock()
	if r.Sender == (Sender{}) {
		// The access log limits these rows itself. If they were counted, anybody could use their payer up.
		return !l.isFull()
	}
	l.turnDay()
	who := l.payerOf(c)
	class := l.classOf(who, c)
	switch {
	case l.fits(who, c):
	case !succeeded, r.Billing == LogIn && l.allowanceUsed(r) >= allowance:
		return false
	case r.Billing == ProtectedRead, r.Billing == LogIn:
		l.allowances.Add(r.Credential, l.allowanceUsed(r)+1)
		class = overdraft
	case r.Billing == Protected:
		class = overdraft
	}
	l.add(who, class, c.bytes)
	return true
}

// SignUp counts a new account, or returns a *refusal.Error if there is no room for it. Logging in is
// protected, but somebody without an account has nothing to revoke or delete.
func (l *Ledger) SignUp() error {
	if l == nil {
		return nil
	}
	c := Request{Billing: BySender}.charge(true)
	c.sender = "sign-ups"
	l.mu.Lock()
	defer l.mu.Unlock()
	who := l.payerOf(c)
	if err := l.check(who, c); err != nil {
		return err
	}
	l.add(who, l.classOf(who, c), c.bytes)
	return nil
}

// allowanceUsed returns how many rows the request's credential has taken from its allowance today. The
// caller of this and the following methods holds mu.
func (l *Ledger) allowanceUsed(r Request) int {
	used, _ := l.allowances.Get(r.Credential)
	return used
}

// fits reports whether a charge passes the checks of the package comment.
func (l *Ledger) fits(who payer, c Charge) bool {
	if who.Exempt {
		return true
	}
	a := cmp.Or(l.accounts[who], &account{})
	message, _ := l.overDomain(who, a, c)
	return l.fitsDisk(a, c) && message == "" && !l.overTotal(who, a, c)
}

// classOf returns the class in which an accepted charge is counted.
func (l *Ledger) classOf(who payer, c Charge) class {
	switch {
	case who.Exempt:
	case c.invited:
		return c.reserveClass()
	case c.isChange && !l.fits(who, c):
		return c.marginClass()
	}
	return c.class
}

// marginClass returns the margin that a change may use. A person has their own, because colleagues and
// API keys can spend the account's budget through its issuers.
func (c Charge) marginClass() class {
	if c.domain == "" && c.from.Issuer == "" {
		return personalMargin
	}
	return margin
}

// fitsMargin reports whether a change may be stored even if the daily budgets are used up.
func (l *Ledger) fitsMargin(who payer, a *account, c Charge) bool {
	class := c.marginClass()
	if who.NoDomain && class == margin && l.overTotal(who, a, c) {
		return false // the rest is kept for people
	}
	own, group, used := l.limitsOf(who)
	groupHasRoom := group == 0 || *used+c.bytes <= group+group/marginShare
	return groupHasRoom && a.bytes[class]+c.bytes <= cmp.Or(own, group)/marginShare
}
