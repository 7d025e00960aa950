package limit

import (
	"net/netip"
	"runtime"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"mirnode/internal/serving/services/hosted"
)

// Quotas count what issuers use in a day and in a month, as package hosted does.
type Quotas interface {
	Charge(caller hosted.Caller, use hosted.Use, n int) (counted int, err error)
	GiveBack(caller hosted.Caller, use hosted.Use, n int)
	Quotas(caller hosted.Caller, uses ...hosted.Use) []hosted.Count
}

// Options are what a [Set] is made from.
type Options struct {
	Limits  Limits
	Work    Work
	Policy  hosted.Policy          // has the tiers
	Quotas  Quotas                 // nil for a node without issuers of its own
	Refused *prometheus.CounterVec // counts refusals by the name of their budget
	Now     func() time.Time
}

// Set has the budgets and semaphores of one node. It is safe for concurrent use. A nil budget
// allows everything.
type Set struct {
	Options // with the defaults filled in

	Read, Submit, Verify, Lookup, Peer, LogIn *Budget[netip.Addr] // by client
	// Mail is for the links and invitations that a client has mailed, to any address.
	Mail *Budget[netip.Addr]

	Domain     *Budget[string] // by the domain that signs claims
	Invitation *Budget[string] // by the registrable domain that invites
	Links      *Budget[string] // by the node that asks about links
	Revocation *Budget[string] // by the ID of the API key

	Verifications, Lookups, PeerReads, Writes, ManyLookups *Semaphore
	Batches, Pages, Drawings                               *Quota[netip.Addr]
	Pacer                                                  *Pacer // nil: nobody waits

	assertionLookup, assertionWrite *Budget[string] // by the payer of the API key's issuer
	imports                         *Budget[string] // see ImportOf
	erasures                        *Budget[string] // see ErasuresOf
	// tiers has the budgets of the operator's tiers, by payer. They replace the two above.
	tiers map[string]map[hosted.Use]*Budget[string]

	// These are for imports of private events, by the registrable domain of their shop.
	importPlaces, importTurns *Quota[string]
}

// NewSet returns full budgets and free semaphores.
func NewSet(o Options) *Set {
	o.Work = o.Work.withDefaults()
	setDefault(&o.Limits.Clients, DefaultLimits().Clients)
	s := &Set{Options: o, Pacer: NewPacer(o.Limits)}
	l, w := o.Limits, o.Work

	s.Read = newBudget[netip.Addr](s, "read", "reading", l.Read)
	s.Submit = newBudget[netip.Addr](s, "submit", "submissions", l.Submit)
	s.Verify = newBudget[netip.Addr](s, "verify", "verifications", l.Verify)
	s.Lookup = newBudget[netip.Addr](s, "lookup", "key look-ups of new domains", l.Lookup)
	s.Peer = newBudget[netip.Addr](s, "peer", "reading logs and records", l.Peer)
	s.LogIn = newBudget[netip.Addr](s, "log-in", "accounts", l.LogIn)
	if l.LogIn.PerSecond > 0 {
		s.Mail = newBudget[netip.Addr](s, "mail", "mails", mailRate)
	}
	s.Domain = newBudget[string](s, "domain", "claims of this domain", l.Domain)
	s.Invitation = newBudget[string](s, "invitation", "invitations of this domain", l.Domain)
	s.Links = newBudget[string](s, "links", "requests about links from this node", l.Read)
	s.Revocation = newBudget[string](s, "revocation", "revoking with this API key", l.AssertionWrite)
	lookups, writes := budgetOfUse[hosted.UseLookups], budgetOfUse[hosted.UseWrites]
	s.assertionLookup = newBudget[string](s, lookups.name, lookups.does, l.AssertionLookup)
	s.assertionWrite = newBudget[string](s, writes.name, writes.does, l.AssertionWrite)
	s.imports = newBudget[string](s, "assertion-import", "importing files of this domain", ImportRate(l))
	s.erasures = newBudget[string](s, "erasure", "erasing with the issuer's API keys", ErasureRate(l))
	s.tiers = tierBudgets(s)

	s.Verifications = newSemaphore(w.Verifications, w.Waiting, w.Patience)
	s.Lookups = newSemaphore(w.Lookups, w.Waiting, w.Patience)
	s.PeerReads = newSemaphore(w.PeerReads, w.Waiting, w.Patience)
	s.Writes = newSemaphore(w.Writes, w.Waiting, w.Patience)
	s.ManyLookups = newSemaphore(w.ManyLookups, w.Waiting, w.Patience)
	s.Batches = newQuota[netip.Addr](int64(w.Batches), int64(w.ClientBatches), w.Waiting, w.Patience)
	s.Pages = newQuota[netip.Addr](
		max(PageReserve, w.PageBytes), max(PageReserve, w.ClientPages), w.Waiting, w.Patience)
	// Pictures get half of the processors, and clients take turns. Few of them would ask again, so they wait longer.
	half := int64(max(1, runtime.GOMAXPROCS(0)/2))
	s.Drawings = newQuota[netip.Addr](half, half, w.Waiting, w.Deadline*3/4)
	s.importPlaces = newQuota[string](maxImports, maxImportsOfShop, 0, 0)
	s.importTurns = newQuota[string](half, 1, maxImports, importPatience)
	return s
}

// Exceeded is the error for a client or an issuer that has sent more than it may. Clients see its
// texts.
type Exceeded struct {
	Message, Hint string
	RetryAfter    time.Duration // when the same request can succeed
}

func (e *Exceeded) Error() string { return e.Message }
