// Package hosted keeps the issuers whose home is this node.
//
// # Public and private data
//
// An issuer's name, status, keys and domain are in its record, which this node signs and appends to
// its log, from where it is replicated. Each change of one of them is a further record. The plan,
// the API keys, the domains that are being verified and the operator's reason are private. They are
// in one JSON document for each issuer, in the store's state, which no other node sees.
//
// The log is authoritative, and the document only adds to it. Both cannot be written at once, so
// the order of writes makes every crash harmless. A new issuer's document is written before its
// record, and is removed at the next start if there is no record. Later changes write the record
// first; a document that was not updated after that has old data that does no harm. An issuer whose
// document was lost with a disk, while peers returned the log, has no API keys: [Issuers.Run] finds
// it in the log, and the operator makes new ones. After a change of the log's epoch, Run appends
// each issuer's record to the new log.
//
// # API keys
//
// A key is mir_ (in staging mir_staging_, in development mir_dev_), 43 random letters and digits, and
// a checksum of 6 more, so that a scanner knows a leaked key without asking anybody: see
// docs/reference/api.md. It is returned once, when it is made. Only its SHA-256 is stored, and it is
// never logged. A revoked key is refused from the moment that the call to revoke it begins.
//
// # Verification
//
// By domain: the issuer sets a TXT record at _mir-verify.{domain} and asks this node to check it,
// past all caches. The node checks it again every day. If the domain then answers twice without the
// record, the issuer becomes UNVERIFIED. If the domain does not answer, it is asked for seven days
// first. The node then keeps looking for 30 days, and restores the verification with its age if the
// record returns. An issuer's token for a domain never changes.
//
// Several issuers may verify one domain, for example the departments of a publisher: each
// has a token of its own, and who controls the DNS decides. An issuer has one domain; a new one
// replaces it.
//
// By activity: see [Issuers.CheckActivity].
//
// # Plans
//
// The operator gives an issuer a plan. Budgets, plans and quotas count for the payer, which is the
// organisation that the issuer belongs to, or else the issuer. The operator's settings name tiers; a
// plan with a tier's name has its limits ([ParseTier]). Uses are counted in memory, and written each
// minute.
//
// # API
//
// [New] returns [Issuers]; [Issuers.Run] does the periodic checks. A refusal is this node's
// decision on a call; other errors are faults, mostly of the store.
package hosted

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/internal/serving/moderation/restore"
	"mirnode/internal/serving/moderation/withholding"
	"mirnode/internal/serving/services/issuers"
	"mirnode/protocol"
	"mirnode/store"
)

// Store is the part of a *store.Store that Issuers uses. It is called from several goroutines.
type Store interface {
	Records
	Activity
	Logs
}

// Records stores issuer records and documents.
type Records interface {
	issuers.History

	// Issuer returns the issuer's record with the highest sequence, or store.ErrNotFound.
	Issuer(ctx context.Context, id string) (*protocol.Issuer, store.Record, error)
	// AppendStatement appends a record to the node's local log, and returns when it is durable.
	AppendStatement(ctx context.Context, statement protocol.Statement) (store.Appended, error)
	PutState(ctx context.Context, space, key string, value []byte) error
	State(space string) (map[string][]byte, error)
	// Ready returns the error with which the store would refuse a record now, or nil.
	Ready() error
}

// Activity reads issuers' assertions; see *store.Store. What visit gets is valid until it returns.
type Activity interface {
	// VisitIssuer visits an issuer's assertions, newest first, a page at a time.
	VisitIssuer(ctx context.Context, issuerID string, limit int, cursor string,
		visit func(*store.AssertionState)) (next string, err error)
	// VisitArtifact visits the assertions about an artifact. truncated reports that there are more.
	VisitArtifact(ctx context.Context, artifact [32]byte, q store.ArtifactQuery,
		visit func(*store.AssertionState)) (truncated bool, err error)
}

// DNS finds the TXT records that verify domains. It is called from several goroutines.
type DNS interface {
	issuers.DNS
	// TXTWithTTL is TXT with the time for which the resolver will keep its answer.
	TXTWithTTL(ctx context.Context, name string) ([]string, time.Duration, error)
}

// Directory knows the state of issuers. A *issuers.Directory is one. It is called from several
// goroutines.
type Directory interface {
	Issuer(ctx context.Context, id string) (*issuers.State, error)
	Learned(r protocol.Record)
	Confirmed(id, domain, nonce string, at time.Time)
	ChangedHands(ctx context.Context, record *protocol.Issuer, domain string) bool
}

// Defaults and bounds.
const (
	DefaultTokenLife  = 7 * 24 * time.Hour
	DailyRecheck      = 24 * time.Hour // the default of Policy.Recheck
	DefaultMaxIssuers = 100_000        // the limit of one space of the store's state
	DefaultMaxAPIKeys = 32
	// DefaultPerOrganisation is how many issuers an organisation may make.
	DefaultPerOrganisation = 20
	MaxChallenges          = 8 // of an issuer; one more replaces the oldest
	MaxPage                = 200
	// MaxKeysADay is how many API keys an issuer may make within 24 hours, also over restarts. A
	// rotation does not count, and the operator has no such limit.
	MaxKeysADay = 20
)

// Policy has the operator's rules for issuers. Zero fields mean the defaults, except the first
// three.
type Policy struct {
	RequirePlan        bool          // only issuers with a plan may make assertions
	ActivityAssertions int           // this many undisputed assertions make an issuer VERIFIED …
	ActivityDays       int           // … if the first is this many days old; 0 turns verification by activity off
	TokenLife          time.Duration // how long the token for a domain is valid
	Recheck            time.Duration // the time between checks of a verified domain
	MaxIssuers         int
	MaxAPIKeys         int // for each issuer
	PerOrganisation    int // the issuers that an organisation may make
	// Tiers are the limits of plans, by the plan's name; see DefaultTier.
	Tiers map[string]Tier
}

// Options are the settings of Issuers. Only Logger, Now, Policy, Revocations and Withheld may be
// left out.
type Options struct {
	Store     Store
	Directory Directory
	DNS       DNS
	// Sign signs an issuer record with the node's key.
	Sign    func(protocol.IssuerDraft) (*protocol.Issuer, error)
	Home    string // this node's domain
	Network protocol.Network
	Policy  Policy
	Logger  *slog.Logger     // nil: silent
	Now     func() time.Time // nil: time.Now
	// Revocations records what is revoked, so that a restore cannot undo it.
	Revocations *restore.Journal
	// Withheld has the issuers whose names the operator withholds.
	Withheld *withholding.List
	// Blocked returns why the operator has blocked an issuer, or "". It may be nil.
	Blocked func(id string) (why string)
	// Silent is told when the name servers of an issuer's verified domain stop answering. It may be nil.
	Silent func(id, domain string) error
}

// Issuers has the issuers whose home is this node. It may be used from several goroutines.
type Issuers struct {
	options Options
	// creating is held while an issuer is made, one at a time, so that MaxIssuers holds.
	creating chan struct{}
	// learned has the issuers that Learned reported; missed reports that there were more than fit.
	learned chan string
	missed  atomic.Bool
	// doubted has the issuers whose domains are to be checked at once; see RecheckSoon.
	doubted chan string

	mu    sync.RWMutex
	byID  map[string]*hostedIssuer
	order []string // IDs, sorted
	keys  map[[32]byte]*activeKey
	// endedKeys has the issuers and IDs of revoked and replaced keys, which must never authenticate.
	endedKeys map[[32]byte]*activeKey
	// organisations has the sorted IDs of each organisation's issuers.
	organisations map[string][]string
	plans         map[string]plan // of organisations

	planning sync.Mutex // held while an organisation's plan is written
	usages   usages
	partners partnerLists
}

// New loads the documents from the store. It removes documents of issuers without a record: a crash
// interrupted their creation before anybody knew their ID.
func New(ctx context.Context, o Options) (*Issuers, error) {
	if o.Store == nil || o.Directory == nil || o.DNS == nil || o.Sign == nil || o.Home == "" {
		return nil, errors.New("hosted: the store, the directory, DNS, the signer or the node's domain is missing")
	}
	if _, err := protocol.ParseNetwork(string(o.Network)); err != nil {
		return nil, fmt.Errorf("hosted: %w", err)
	}
	p := &o.Policy
	setDefault(&p.TokenLife, DefaultTokenLife)
	setDefault(&p.Recheck, DailyRecheck)
	setDefault(&p.MaxIssuers, DefaultMaxIssuers)
	setDefault(&p.MaxAPIKeys, DefaultMaxAPIKeys)
	setDefault(&p.PerOrganisation, DefaultPerOrganisation)
	if p.TokenLife < 0 || p.Recheck < 0 || p.MaxIssuers < 0 || p.MaxAPIKeys < 0 || p.PerOrganisation < 0 ||
		p.ActivityAssertions < 0 || p.ActivityDays < 0 {
		return nil, errors.New("hosted: a number of the policy is negative")
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	h := &Issuers{
		options: o, creating: make(chan struct{}, 1), learned: make(chan string, maxLearned),
		doubted: make(chan string, maxDoubted),
		byID:    make(map[string]*hostedIssuer), keys: make(map[[32]byte]*activeKey),
		endedKeys:     make(map[[32]byte]*activeKey),
		organisations: make(map[string][]string),
		plans:         make(map[string]plan),
		usages:        usages{byPayer: make(map[string]*usage), changed: make(map[string]bool)},
	}
	if err := h.load(ctx); err != nil {
		return nil, fmt.Errorf("hosted: reading the issuers' documents: %w", err)
	}
	if err := errors.Join(h.loadPlans(), h.loadUsage()); err != nil {
		return nil, fmt.Errorf("hosted: %w", err)
	}
	return h, nil
}

func setDefault[T comparable](field *T, value T) {
	*field = cmp.Or(*field, value)
}
