// Package api is the HTTP interface of a node. Its routes, requests and answers are described by
// the OpenAPI 3.1 document openapi.yaml, which a node serves at /openapi.json and shows at /docs.
// The tests compare every answer with it.
//
//	POST /claims, POST /claims/batch         verify claims and store them
//	POST /events                             sign events for an issuer's domain, and store them as claims
//	GET  /claims/{id}, GET /claims?…         look claims up
//	GET  /assertions?hash=, POST /assertions/lookup
//	                                         look up what is asserted about files
//	POST /assertions, POST /assertions/{id}/revoke, …/supersede, PATCH /assertions/{id}
//	                                         write assertions, at the issuer's home node
//	/issuers/{id}/…                          manage an issuer: keys, domain, API keys
//	GET  /history, /links…, /audit/…         how much a subject did; whose it is; who asked what
//	GET  /feed…, /webhooks                   what concerns an issuer, as it happens
//	POST /verify                             verify a document and store nothing
//	GET  /domains/{domain}/keys              the keys that a domain publishes
//	GET  /.well-known/mir.json               the key documents that this node serves, by Host
//	GET  /log/…, /mirror/{hash}/…            the local log, and mirrors of others (C2SP tlog-tiles)
//	POST /records/fetch, /hint, GET /peers/…, POST /witness/add-checkpoint
//	                                         between nodes
//	GET  /, /a/{id}, /proof/{id}, /status, …  pages for everybody
//	GET  /node, /peers, /healthz, /readyz, /openapi.json, /docs
//
// An error is {"error","hint","code"?}. After a 4xx the request has to be changed; after a 5xx the
// same request can be sent again.
//
// [New] takes the parts of the node as small interfaces. [API.Handler] serves everybody, and
// [API.Operator] the operator's own listener (metrics, profiles, erasure). The types of the answers
// are those of package client. A handler decodes the request, calls the node, and encodes the
// answer.
package api

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/netip"
	"strings"
	"time"

	"github.com/gin-gonic/gin"
	"golang.org/x/time/rate"

	"mirnode/accounts"
	"mirnode/audit"
	"mirnode/client"
	"mirnode/discovery"
	"mirnode/events"
	"mirnode/feed"
	"mirnode/history"
	"mirnode/hosted"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
	"mirnode/verifier"
)

// ClaimReader looks claims up. Its methods are safe for concurrent use.
type ClaimReader interface {
	// Claim returns the record with this sigHash. The error is store.ErrNotFound or a
	// *store.ErasedError.
	Claim(ctx context.Context, sigHash [32]byte) (store.Record, error)
	// Visit calls visit for the records of one page, newest first, and returns the cursor of the
	// next page. A record is valid until visit returns. After an error the page is incomplete. The
	// error wraps store.ErrInvalid where the query is at fault.
	Visit(ctx context.Context, q store.Query, visit func(*store.Record)) (cursor string, err error)
}

// ClaimWriter stores claims. Its methods are safe for concurrent use. They return once the claims
// are on disk, or store.ErrReadOnly while nothing can be written.
type ClaimWriter interface {
	AppendClaim(ctx context.Context, c *protocol.Claim, p store.Provenance) (store.Appended, error)
	AppendClaims(ctx context.Context, claims []store.ClaimToAppend) ([]store.Appended, error)
	// EraseClaim removes the claim from all answers and keeps the reason, or returns
	// store.ErrNotFound. The notice, which may be nil, is appended to the local log.
	EraseClaim(ctx context.Context, sigHash [32]byte, reason string, notice *protocol.Erasure) error
}

// Store is what the API needs of package store.
type Store interface {
	ClaimReader
	ClaimWriter
	Logs
	Observed
	Proofs
	history.Counter
	// Assertion returns the assertion whose ID has this hash, or store.ErrNotFound.
	Assertion(ctx context.Context, id [32]byte) (store.AssertionState, error)
	Stats() store.Stats
	Ready() error
	// RequireCheckpoint compares the node's local log with a checkpoint that the node signed
	// earlier. by says where the checkpoint came from.
	RequireCheckpoint(ctx context.Context, c translog.Checkpoint, by string) error
}

// Keys finds what domains publish. Its methods are safe for concurrent use.
type Keys interface {
	// Keys reports on both channels of a domain, from the cache while that is fresh.
	Keys(ctx context.Context, domain string) (*discovery.Report, error)
	// FindKey returns the domain's key with the fingerprint. A *protocol.Error with KEY_NOT_FOUND means
	// that the domain answered and has no such key.
	FindKey(ctx context.Context, domain, fingerprint string) (protocol.FoundKey, error)
	// Known reports whether the key can be verified with, or be refused, without a look-up.
	Known(domain, fingerprint string) bool
	// Forget removes a domain from the cache.
	Forget(domain string)
	Stats() discovery.Stats
}

// Verifier returns verdicts. The error is set only when there is none: a protocol.UnreachableError,
// or the context's.
type Verifier interface {
	VerifyClaim(ctx context.Context, c *protocol.Claim, p verifier.Policy) (verifier.Verdict, error)
	VerifyBatch(ctx context.Context, claims []*protocol.Claim, p verifier.Policy) []verifier.Outcome
	VerifyStatement(ctx context.Context, s protocol.Statement) (verifier.Verdict, error)
}

// Check is one condition of /readyz besides the store's own.
type Check struct {
	Name string
	// Ready returns why the node cannot take claims, in words that anybody may read, or nil. The
	// result is kept for some seconds.
	Ready func(ctx context.Context) error
	// Doubt returns what may be wrong although claims can be taken; "" for nothing. It may be nil.
	Doubt func() string
}

// RequestLog says which requests are logged.
type RequestLog string

// The values of RequestLog. A log line never has a body, a query (subjects are pseudonymous data)
// or the values of path parameters.
const (
	LogAll RequestLog = "all" // every request
	// answers with status 500 and above: a line for each look-up would make it half as slow again
	LogErrors RequestLog = "errors"
	LogNone   RequestLog = "none" // no requests; faults of the node are logged all the same
)

// Options are the parts that an API needs. Store, Keys, Verifier, Logger and Now must be set. Other
// fields may be zero, with the meaning that their comments give.
type Options struct {
	Store    Store
	Keys     Keys
	Verifier Verifier
	Logger   *slog.Logger
	Now      func() time.Time
	Checks   []Check
	// Machine and Backup are for the operator's routes; nil leaves them out.
	Machine func() client.Machine
	Backup  func(ctx context.Context, w io.Writer, withKey bool) error
	// AcknowledgeRestore closes the review of a restore, and reports whether one was open; nil leaves
	// its route out.
	AcknowledgeRestore func(ctx context.Context) (bool, error)

	Domain  string // the node's own domain; "" for none
	Network string // production, staging or development

	// LookupURL is the base of the links that pages pass on; "": where the request went. Contact is the operator's
	// mailto: or https: address; "" for none.
	LookupURL, Contact string

	// Origin names the node's local log, which the store keeps; zero for a node without one. LogKey
	// is the verifier key of its checkpoints, and Witness that of the node's cosignatures, both as
	// name+hash+key (C2SP signed-note); "" for none.
	Origin          protocol.Origin
	LogKey, Witness string
	Federation      Federation // nil: a node without peers
	// Assertions and Issuers are nil for a node that keeps no assertions. Hosted are the issuers
	// whose home this node is; it is nil for a node without a domain, which answers look-ups and
	// takes no assertions.
	Assertions Assertions
	Issuers    Issuers
	Hosted     HostedIssuers
	// Policy has the terms for hosted issuers that GET /node shows, and the limits of their plans.
	Policy hosted.Policy
	// PartnersOnly has claims submitted only with an API key of a hosted issuer, and only those of its
	// verified domains. Records of other nodes are not concerned.
	PartnersOnly bool
	// Accounts are those of people who log in; nil: the node has none.
	Accounts *accounts.Accounts
	// AccountsSealed reports that there are accounts which cannot be read without their master key.
	AccountsSealed bool
	// Events signs events for the domains of hosted issuers; nil: the node signs none.
	Events *events.Service
	// Audit is the access log; nil: the node keeps none, and answers for no history.
	Audit *audit.Log
	// Queries finds who asked about people, and Feed has the events of hosted issuers. Both are nil for a
	// node without a domain.
	Queries *history.Queries
	Feed    *feed.Feed
	// SignErasure signs the notice to other nodes that a claim was erased. nil: they get none.
	SignErasure func(protocol.ErasureDraft) (*protocol.Erasure, error)

	Version Version
	// Published are the key documents for /.well-known/mir.json, by domain in lower case. Each
	// function is called for each request, so that a key can be withdrawn at once; its error is
	// answered with 503. PublishedMaxAge is how long clients may keep a document.
	Published       map[string]func() (protocol.KeyDocument, error)
	PublishedMaxAge time.Duration

	Limits         Limits
	Work           Work
	TrustedProxies []netip.Prefix // whose X-Forwarded-For counts
	Requests       RequestLog     // "" is LogErrors
	LogClients     bool           // log the client's address too
}

// Work bounds the work under way at one time. A zero field gets the default that its comment ends
// with.
type Work struct {
	Verifications int           // claims being parsed, or verified with a cached key; 64
	Lookups       int           // verifications and reports that wait for a key look-up; 256
	Writes        int           // assertions, revocations and edits being verified and written; 64
	ManyLookups   int           // look-ups of many files being answered, each with up to 4 MB; 8
	Batches       int           // batches being processed, each with up to 16 MB; 8
	ClientBatches int           // the same for one client; 2
	PageBytes     int64         // bytes of large answers that are being built or sent; 64 MiB
	ClientPages   int64         // the same for one client; 16 MiB
	PeerReads     int           // reads of logs and records for other nodes; 4
	Waiting       int           // requests that may wait for each of the above; 1024
	Streams       int           // feeds and exports that are open; 2048
	PayerStreams  int           // the same for one organisation; 100
	Patience      time.Duration // how long they wait before they get 503; 2 s
	Deadline      time.Duration // for a request, from its header to its answer; 20 s
	BatchDeadline time.Duration // for a batch; 60 s
	BodyTime      time.Duration // how long a body may take to arrive; 10 s
	BatchBodyTime time.Duration // the same for a batch; 60 s
}

func (w Work) withDefaults() Work {
	setDefault(&w.Verifications, 64)
	setDefault(&w.Lookups, 256)
	setDefault(&w.Writes, 64)
	setDefault(&w.ManyLookups, 8)
	setDefault(&w.Batches, 8)
	setDefault(&w.ClientBatches, 2)
	setDefault(&w.PageBytes, 64<<20)
	setDefault(&w.ClientPages, 16<<20)
	setDefault(&w.PeerReads, 4)
	setDefault(&w.Waiting, 1024)
	setDefault(&w.Streams, 2048)
	setDefault(&w.PayerStreams, 100)
	setDefault(&w.Patience, 2*time.Second)
	setDefault(&w.Deadline, 20*time.Second)
	setDefault(&w.BatchDeadline, 60*time.Second)
	setDefault(&w.BodyTime, 10*time.Second)
	setDefault(&w.BatchBodyTime, 60*time.Second)
	return w
}

func setDefault[T comparable](field *T, value T) {
	*field = cmp.Or(*field, value)
}

// API is the HTTP interface of one node. It is safe for concurrent use.
type API struct {
	causes causes
	Options
	work     Work
	started  time.Time
	software []string // its name and version, as a header
	origin   string   // of the local log; "" for none

	readBudget, submitBudget, verifyBudget, lookupBudget, peerBudget, logInBudget *budget[netip.Addr] // by client
	// mailBudget is for the links and invitations that a client has mailed, to any address.
	mailBudget *budget[netip.Addr]

	perDomain                       *budget[string]
	assertionLookup, assertionWrite *budget[string] // by the payer of the API key's issuer
	revocation                      *budget[string] // by the ID of the API key
	// tiers has the budgets of the operator's tiers, by payer. They replace the two above.
	tiers map[string]map[hosted.Use]*budget[string]

	verifications, lookups, peerReads, writes, manyLookups *boundedSemaphore
	batches, pages                                         *clientQuota
	pacer                                                  *pacer // nil: nobody waits

	crossOrigin *http.CrossOriginProtection // for requests that a cookie authenticates

	repeats    *repeats // of requests with events
	streams    streams
	routeNames map[string]string // for the access log

	documents *documents
	checks    *readiness
	peerList  peerList
	damage    damage
	metrics   *metrics
	engine    *gin.Engine
	handler   http.Handler
	operator  http.Handler

	unreadable *rate.Limiter // limits the warnings about a proxy's unreadable header
}

// New builds the API of a node. It fails only when the embedded documents cannot be read.
func New(o Options) (*API, error) {
	a := &API{Options: o, work: o.Work.withDefaults(), started: o.Now()}
	if o.Origin != (protocol.Origin{}) {
		a.origin = o.Origin.String()
	}
	if a.Limits.Clients == 0 {
		a.Limits.Clients = DefaultLimits().Clients
	}
	if a.Requests == "" {
		a.Requests = LogErrors
	}
	a.software = []string{strings.TrimSpace(fmt.Sprintf("mirnode/%s %.7s", o.Version.Version, o.Version.Revision))}
	a.metrics = newMetrics(a)
	a.readBudget = newBudget[netip.Addr](a, "read", "reading", a.Limits.Read)
	a.submitBudget = newBudget[netip.Addr](a, "submit", "submissions", a.Limits.Submit)
	a.verifyBudget = newBudget[netip.Addr](a, "verify", "verifications", a.Limits.Verify)
	a.lookupBudget = newBudget[netip.Addr](a, "lookup", "key look-ups of new domains", a.Limits.Lookup)
	a.peerBudget = newBudget[netip.Addr](a, "peer", "reading logs and records", a.Limits.Peer)
	a.logInBudget = newBudget[netip.Addr](a, "log-in", "accounts", a.Limits.LogIn)
	if a.Limits.LogIn.PerSecond > 0 {
		a.mailBudget = newBudget[netip.Addr](a, "mail", "mails", mailRate)
	}
	a.crossOrigin = http.NewCrossOriginProtection()
	a.perDomain = newBudget[string](a, "domain", "claims of this domain", a.Limits.Domain)
	a.assertionLookup = newBudget[string](a, "assertion-lookup", "look-ups of many files with the issuer's API keys",
		a.Limits.AssertionLookup)
	a.assertionWrite = newBudget[string](a, "assertion-write", "writing with the issuer's API keys",
		a.Limits.AssertionWrite)
	a.tiers = tierBudgets(a)
	a.revocation = newBudget[string](a, "revocation", "revoking with this API key", a.Limits.AssertionWrite)
	a.manyLookups = newSemaphore(a.work.ManyLookups, a.work.Waiting, a.work.Patience)
	a.writes = newSemaphore(a.work.Writes, a.work.Waiting, a.work.Patience)
	a.verifications = newSemaphore(a.work.Verifications, a.work.Waiting, a.work.Patience)
	a.lookups = newSemaphore(a.work.Lookups, a.work.Waiting, a.work.Patience)
	a.peerReads = newSemaphore(a.work.PeerReads, a.work.Waiting, a.work.Patience)
	a.batches = newClientQuota(int64(a.work.Batches), int64(a.work.ClientBatches), a.work.Waiting, a.work.Patience)
	a.pages = newClientQuota(max(pageReserve, a.work.PageBytes), max(pageReserve, a.work.ClientPages), a.work.Waiting,
		a.work.Patience)
	a.pacer = newPacer(a.Limits)
	a.unreadable = rate.NewLimiter(rate.Every(unreadableEvery), 1)
	a.repeats = newRepeats(a.Now)
	a.streams.of = map[string]int{}
	a.streams.ending, a.streams.end = context.WithCancel(context.Background())
	a.checks = newReadiness(a)
	a.peerList.api = a
	var err error
	if a.documents, err = loadDocuments(); err != nil {
		return nil, err
	}
	a.handler, err = a.routes()
	if err != nil {
		return nil, err
	}
	a.operator = a.operatorRoutes()
	return a, nil
}

// Handler serves the public routes. It is safe for concurrent use.
func (a *API) Handler() http.Handler { return a.handler }

// Operator serves the operator's routes: metrics, profiles, status, erasure. It has no log-in:
// serve it on a loopback address or a unix socket.
func (a *API) Operator() http.Handler { return a.operator }

// handlerFunc answers a request, or returns the error to answer with.
type handlerFunc func(c *gin.Context) error
