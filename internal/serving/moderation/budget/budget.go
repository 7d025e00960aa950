// Package budget limits how many bytes strangers can add to a node's disk.
//
// Every record has a payer. A claim is paid for by its registrable domain, and any other record by
// the node whose log has it. A [Ledger] counts what each payer has stored during the current UTC day,
// whether the records were submitted or mirrored. The node's own domain, its verified partners and
// the domains that the operator lists are exempt. Every other payer is a stranger, whose record has
// to pass these checks:
//
//  1. The disk has more free space than its reserve.
//  2. The record fits into the payer's budget.
//  3. The record fits into the budget of all strangers together. The last fifth of that budget is
//     kept for payers that have stored little, so that a few floods cannot lock everybody out.
//
// An import stops before each of these limits, so that live orders still fit (imports.go).
//
// A mirror leaves the default limits out for what its named nodes held at its first start (history.go).
//
// # Shares and sign-ups
//
// Issuers are free, so they must not use up what a verified domain needs at the same home. Each such
// domain has a share of its own there, and its home pays only for what exceeds that share.
//
// Anybody with a domain can sign up where the operator allows it. Such a partner is not exempt. It
// passes the same checks with larger limits, and is counted apart from the strangers.
//
// # Requests
//
// Records are not all that reaches the disk. A request with an API key, a session or a peer's signature
// leaves a row in the access log, and may store an invitation or a webhook. Its route has a [Billing],
// which says what its sender pays for (request.go). Senders without a verified domain cost nothing, so
// they are counted apart from all domains, and an account pays for all such issuers that it created.
//
// Reads have budgets of their own, for each payer and each group, so that they never displace records.
// The people and issuers that the operator has invited may use a little of the reserve (senders.go).
//
// # Replays
//
// A signature shows who made a claim, but not who sent it. Callers therefore charge only verified
// records that the node does not hold yet, and the ledger charges a record once even if it arrives
// several times at once. Anybody can still pad a domain's claims with white space, or collect its old
// claims elsewhere, so those two classes can each use only a share of the domain's budget.
package budget

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"

	"mirnode/internal/base/recent"
	"mirnode/internal/format/lookalike"
	"mirnode/protocol"
)

const (
	day = 24 * time.Hour
	// maxAccounts bounds the payers that are remembered. At the bound, the smaller half is forgotten.
	maxAccounts = 65_536
	// maxCharged is how many of the latest records are remembered, so that none is charged twice.
	maxCharged = 32_768
	// A payer has stored little until it has used one in smallShare of its budget.
	smallShare = 100
	// A verified domain's share at a home is one in verifiedShare of a budget.
	verifiedShare = 10
	// signedUpFactor multiplies both daily limits for the partners that have signed themselves up.
	signedUpFactor = 4
)

// Limits are the budgets, in bytes. A limit of 0 is no limit.
type Limits struct {
	Domain    int64 // of one payer, for each day
	Strangers int64 // of all strangers together, for each day
	// Reserve is the free space that strangers cannot use, but at most a twentieth of the capacity.
	Reserve int64
	// Exempt are the domains that have no budget, together with their subdomains.
	Exempt []string
	// DomainIsDefault and StrangersIsDefault say that the user has not set that limit: see [History].
	DomainIsDefault, StrangersIsDefault bool
}

// Options configure a Ledger. Only Partners, Verified and Senders may be nil.
type Options struct {
	Limits
	Own   string // the node's domain; "" if it has none
	Store Store
	Disk  func() Disk
	// Partners returns the domains that the node's own issuers have verified: those of the issuers that
	// the operator created, and those of the issuers that signed themselves up.
	Partners func() (created, signedUp []string)
	// Verified returns the domain that this node has confirmed for an issuer, or "". It must not wait.
	Verified func(issuer string) string
	Senders  Senders
	// Follower is set in a process that does not lead. It reads what the leader saves.
	Follower bool
	Mirror   bool // the node is a mirror, which has a History
	Now      func() time.Time
	Logger   *slog.Logger
}

// Ledger counts the bytes of each payer. It is safe for concurrent use. A nil Ledger allows everything.
type Ledger struct {
	options Options
	history *History // nil unless the node is a mirror

	mu        sync.Mutex
	today     time.Time // the midnight at which the accounts began
	accounts  map[payer]*account
	stored    totals // of records and changes
	read      totals // of the rows of reads
	refused   uint64
	warned    bool // the log has said that the budget of all strangers is used up today
	charged   recent.Unlocked[[32]byte, int64]
	partners  map[string]bool // true for those that are exempt
	disk      Disk
	samples   []sample // oldest first
	changed   bool     // since the last save
	short     bool     // a record was refused for lack of room, and Shortages has not counted that yet
	shortages uint64

	fromReserve int64                        // bytes of the reserve that invited senders have used today
	allowances  recent.Unlocked[string, int] // the rows that each credential has taken from its allowance today
	noticed     map[[2]string]bool           // today's notices, by their senders and reasons
	notices     []notice                     // those that have not been sent yet

	syncing       sync.Mutex // held by Sync, and guards the rest
	lastPartners  [][]string // the two lists from Options.Partners, once they are known to be saved
	partnersSaved string     // see snapshot.Partners
}

// Open returns a ledger with the accounts that were saved last.
func Open(o Options) (*Ledger, error) {
	l := &Ledger{options: o, accounts: make(map[payer]*account), disk: o.Disk()}
	l.charged, _ = simplelru.NewLRU[[32]byte, int64](maxCharged, nil) // it fails only for a size below 1
	l.allowances, _ = simplelru.NewLRU[string, int](maxAccounts, nil)
	l.noticed = make(map[[2]string]bool)
	if err := l.load(); err != nil {
		return nil, fmt.Errorf("reading the budgets: %w", err)
	}
	if o.Mirror {
		var err error
		if l.history, err = openHistory(o.Store, o.Now); err != nil {
			return nil, fmt.Errorf("reading what the mirror's nodes held at its first start: %w", err)
		}
	}
	return l, nil
}

// Check returns the error that Spend would return now, and counts nothing.
func (l *Ledger) Check(c Charge) error {
	if l == nil {
		return nil
	}
	c = l.identify(c)
	share := l.shareOf(c)
	l.mu.Lock()
	defer l.mu.Unlock()
	who := l.choosePayer(c, share)
	if (l.fits(who, c) && !c.isImport) || l.isPaid(c) { // neither needs the clock, since a new day only makes more room
		return nil
	}
	return l.check(who, c)
}

// Spend counts a verified record that is about to be stored. If the record does not fit, Spend counts
// nothing and returns a *refusal.Error whose RetryAfter says when it may fit. Otherwise the caller
// calls refund if the record turns out not to be stored.
func (l *Ledger) Spend(c Charge) (refund func(), err error) {
	if l == nil {
		return func() {}, nil
	}
	c = l.identify(c)
	share := l.shareOf(c)
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.isPaid(c) {
		return func() {}, nil
	}
	who := l.choosePayer(c, share)
	if err := l.check(who, c); err != nil {
		return nil, err
	}
	c.class = l.classOf(who, c)
	l.addCharge(who, c, c.bytes)
	l.charged.Add(c.record, c.bytes)
	spent := l.today
	return func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.charged.Remove(c.record)
		if l.today.Equal(spent) {
			l.addCharge(who, c, -c.bytes)
		}
	}, nil
}

// Count counts a claim that another process of the node has stored, whether it fits or not.
func (l *Ledger) Count(claim *protocol.Claim) {
	if l == nil {
		return
	}
	c := l.Submitted(claim)
	c.essential = true
	_, _ = l.Spend(c) // an essential record always fits
}

// shareOf returns the share that may pay for a record, or the zero payer if its issuer has none.
func (l *Ledger) shareOf(c Charge) payer {
	if c.issuer == "" || l.options.Verified == nil {
		return payer{}
	}
	domain := l.options.Verified(c.issuer)
	if domain == "" {
		return payer{}
	}
	home := sha256.Sum256([]byte(c.registrable))
	return payer{Domain: lookalike.Registrable(domain), Home: binary.BigEndian.Uint64(home[:]) | 1}
}

// isPaid reports whether the record was just charged. The caller of this and the following methods
// holds mu.
func (l *Ledger) isPaid(c Charge) bool {
	paid, found := l.charged.Peek(c.record)
	return found && paid >= c.bytes
}

// choosePayer returns the share if the record fits into it, and otherwise the record's usual payer.
func (l *Ledger) choosePayer(c Charge, share payer) payer {
	who := l.payerOf(c)
	if who.Exempt || share.Home == 0 || l.options.Domain == 0 {
		return who
	}
	l.turnDay()
	a := cmp.Or(l.accounts[share], &account{})
	if a.total()+c.bytes > l.options.Domain/verifiedShare || l.overTotal(share, a, c) {
		return who
	}
	return share
}

func (l *Ledger) payerOf(c Charge) payer {
	reads := c.class == rows
	if c.domain == "" {
		return payer{Domain: c.sender, NoDomain: true, Reads: reads}
	}
	exempt, partner := l.partners[c.domain]
	if c.domain == l.options.Own || exempt {
		return payer{Domain: c.domain, Exempt: true}
	}
	for _, listed := range l.options.Exempt {
		if isWithin(c.domain, listed) {
			return payer{Domain: listed, Exempt: true}
		}
	}
	who := payer{Domain: c.registrable, SignedUp: partner, Reads: reads}
	if reads && c.domain != c.registrable {
		// A subdomain may be somebody else's. Subdomains are free, so they share one budget.
		who.Domain = "*." + c.registrable
	}
	return who
}
