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
	// RowOnly is for a request that stores nothing but its row of the access log. Its sender pays for that.
	RowOnly
	// BySender is for a change. Its sender pays for the change and for the row.
	BySender
	// ByRecord is for a request that brings records, each of which is passed to [Ledger.Spend]. Its sender
	// pays for the row.
	ByRecord
	// Protected is for a revocation, a withdrawal of consent or a deletion, and for the log-ins and reads
	// that these need. Such a request is never refused, so whatever it stores needs another bound.
	Protected
)

// Changes reports whether the sender pays for more than the row.
func (b Billing) Changes() bool { return b == BySender || b == Undeclared }

const (
	// rowBytes is what a packed row of the access log takes, with its hash and its index keys.
	rowBytes = 200
	// changeBytes is what a change takes besides its body. An invitation is the largest usual one.
	changeBytes = 2048
	// Rows can use one in rowsShare of a budget, so that look-ups never displace records.
	rowsShare = 2
	// Single changes can exceed a budget by one in marginShare, so that an import never delays a denial.
	marginShare = 10
	// The rows of protected requests that do not fit can take one in overdraftShare of the reserve each
	// day, and those of one payer a tenth of that. usualReserve stands in if there is no reserve.
	overdraftShare, ownOverdraftShare = 100, 10
	usualReserve                      = 1e9
)

// Sender is who pays for a request. The zero value is somebody unknown.
type Sender struct {
	Domain string // an issuer's verified domain or a peer's domain, in lower case; may be ""
	ID     string // of the issuer or the account, which pays if there is no domain
}

func (s Sender) charge(bytes int64) Charge {
	c := Charge{domain: s.Domain, sender: cmp.Or(s.ID, "anonymous"), bytes: bytes}
	if s.Domain != "" {
		c.registrable = lookalike.Registrable(s.Domain)
	}
	return c
}

// Request is what the ledger needs to know about a request.
type Request struct {
	Sender  Sender
	Billing Billing
	Body    int // in bytes
}

// charge returns what the request costs if it succeeds, or else what its row costs.
func (r Request) charge(succeeds bool) Charge {
	c := r.Sender.charge(rowBytes)
	if !succeeds || !r.Billing.Changes() {
		c.class = rows
		return c
	}
	c.bytes += changeBytes + costOf(r.Body)
	c.isChange = true
	return c
}

// Admit returns a *refusal.Error if there is no room for what a request would store. It counts nothing.
func (l *Ledger) Admit(r Request) error {
	if l == nil || r.Billing == Protected {
		return nil
	}
	c := r.charge(true)
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.check(l.payerOf(c), c)
}

// Settle counts a request that has been answered, and reports whether its row is to be kept. The row of
// a request that was admitted and has succeeded always is. Any other row has to fit, though that of a
// protected request which has succeeded may use the overdraft.
func (l *Ledger) Settle(r Request, succeeded bool) (keepRow bool) {
	if l == nil {
		return true
	}
	c := r.charge(succeeded)
	l.mu.Lock()
	defer l.mu.Unlock()
	if r.Sender == (Sender{}) {
		// The access log limits these rows itself. If they were counted, anybody could use their payer up.
		return !l.isFull()
	}
	l.turnDay()
	who := l.payerOf(c)
	switch {
	case l.fits(who, c):
	case !succeeded:
		return false
	case r.Billing == Protected:
		return l.overdraw(who, c)
	case c.isChange:
		c.class = margin
	}
	l.add(who, c.class, c.bytes)
	return true
}

// SignUp counts a new account, or returns a *refusal.Error if there is no room for it. Logging in is
// protected, but somebody without an account has nothing to revoke or delete.
func (l *Ledger) SignUp() error {
	r := Request{Sender: Sender{ID: "sign-ups"}, Billing: BySender}
	if err := l.Admit(r); err != nil {
		return err
	}
	l.Settle(r, true)
	return nil
}

// fits reports whether a charge passes the checks of the package comment. The caller of this and the
// following methods holds mu.
func (l *Ledger) fits(who payer, c Charge) bool {
	if who.Exempt {
		return true
	}
	a := cmp.Or(l.accounts[who], &account{})
	message, _ := l.overDomain(who, a, c)
	return !l.isFull() && message == "" && !l.overTotal(who, a, c)
}

// fitsMargin reports whether a change may be stored even if the daily budgets are used up.
func (l *Ledger) fitsMargin(who payer, a *account, c Charge) bool {
	own, group, used := l.limitsOf(who)
	groupHasRoom := group == 0 || *used+c.bytes <= group+group/marginShare
	return groupHasRoom && a.bytes[margin]+c.bytes <= cmp.Or(own, group)/marginShare
}

// overdraw counts the row of a protected request that does not fit, if the overdraft has room for it.
func (l *Ledger) overdraw(who payer, c Charge) bool {
	most := cmp.Or(l.reserve(), usualReserve) / overdraftShare
	a := cmp.Or(l.accounts[who], &account{})
	if l.overdrawn+c.bytes > most || a.bytes[overdraft]+c.bytes > most/ownOverdraftShare {
		return false
	}
	l.overdrawn += c.bytes
	l.add(who, overdraft, c.bytes)
	return true
}
