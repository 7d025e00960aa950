package api

import (
	"context"
	"io"
	"io/fs"
	"log/slog"
	"net/netip"
	"time"

	"mirnode/api/internal/limit"
	"mirnode/api/internal/statusapi"
	"mirnode/client"
	"mirnode/internal/serving/logs/coverage"
	"mirnode/internal/serving/logs/logindex"
	"mirnode/internal/serving/logs/partial"
	"mirnode/internal/serving/logs/sole"
	"mirnode/internal/serving/moderation/block"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/internal/serving/moderation/erasure"
	"mirnode/internal/serving/moderation/withholding"
	"mirnode/internal/serving/rules/metered"
	"mirnode/internal/serving/rules/partner"
	"mirnode/internal/serving/rules/private"
	"mirnode/internal/serving/rules/sharing"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/audit"
	"mirnode/internal/serving/services/events"
	"mirnode/internal/serving/services/feed"
	"mirnode/internal/serving/services/history"
	"mirnode/internal/serving/services/hosted"
	"mirnode/internal/serving/trust/declaration"
	"mirnode/internal/serving/trust/keyhistory"
	"mirnode/internal/serving/trust/keystatus"
	"mirnode/protocol"
)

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
	Verifier metered.Algorithm
	Logger   *slog.Logger
	Now      func() time.Time
	Checks   []Check
	// State keeps idempotency keys across restarts; nil keeps them in memory only.
	State partner.State
	// Machine and Backup are for the operator's routes; nil leaves them out.
	Machine func() client.Machine
	Backup  func(ctx context.Context, w io.Writer, withKey bool) error
	// BackupSecrets returns the node's settings and keys, encrypted for its backups' recipients. It may be nil.
	// Together with an error, it may return those that it could read.
	BackupSecrets func() ([]byte, error)
	// AcknowledgeRestore closes the review of a restore, and reports whether one was open; nil leaves
	// its route out.
	AcknowledgeRestore func(ctx context.Context) (bool, error)
	// Guard knows whether the process is a copy of a running node; nil for a node without a key.
	Guard *sole.Guard
	// TrafficChecks are the conditions of /readyz?for=traffic. They run for each request, so they must be quick.
	TrafficChecks []Check
	// AddPeer makes a domain a peer of the running node, or says why it cannot be one; nil leaves its
	// route out.
	AddPeer func(domain string) error
	// RemovePeer undoes AddPeer, with the errors of [peers.Registry.Remove]; nil leaves its route out.
	RemovePeer func(domain string) error
	// StorePeer makes the effect of AddPeer or RemovePeer permanent, and is required with them. It reports false
	// if that is left to the settings.
	StorePeer func(ctx context.Context, domain string, named bool) (bool, error)
	// ForgetAtFollowers has the node's other processes drop a domain's cached keys; nil if there can be none.
	ForgetAtFollowers func(ctx context.Context, domain string) error
	// Publication waits a few seconds until another node has this node's records; nil: its route answers 404.
	Publication func(context.Context) client.Publication
	// RetryCertificate repeats a failed order for a certificate, or says why the node keeps waiting; nil
	// leaves its route out.
	RetryCertificate func(ctx context.Context) error

	Domain  string // the node's own domain; "" for none
	Network string // production, staging or development

	// LookupURL is the base of the links that pages pass on; "": where the request went. Contact is the operator's
	// mailto: or https: address; "" for none.
	LookupURL, Contact string
	// TipLine is the mailto: or https: address that pages offer to readers who have found nothing; "" for none.
	TipLine string
	// Examples is a folder of pictures that the front page offers for a look-up, or nil for none. The
	// page shows the first six JPEG and PNG files of at most 1 MiB.
	Examples fs.FS

	// Origin names the node's local log, which the store keeps; zero for a node without one. LogKey
	// is the verifier key of its checkpoints, and Witness that of the node's cosignatures, both as
	// name+hash+key (C2SP signed-note); "" for none.
	Origin          protocol.Origin
	LogKey, Witness string
	Federation      Federation // nil: a node without peers
	// Coverage says how complete the answers are; nil: they do not say.
	Coverage *coverage.View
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
	// AccountsAtLeader reports that another process has the accounts, so that pages can link to them.
	AccountsAtLeader bool
	// Events signs events for the domains of hosted issuers; nil: the node signs none.
	Events *events.Service
	// Private has the private events, in the same store as Store; nil: issuers cannot choose them.
	Private *private.Events
	// Audit is the access log; nil: the node keeps none, and answers for no history.
	Audit *audit.Log
	// Queries finds who asked about people, and Feed has the events of hosted issuers. Both are nil for a
	// node without a domain.
	Queries *history.Queries
	Feed    *feed.Feed
	// Sharing exchanges histories with other nodes; nil: people share only among this node's partners.
	Sharing *sharing.Exchange
	// Blocks has the domains and issuers that the operator has blocked; nil: there are none.
	Blocks *block.List
	// Declarations checks and keeps declarations; nil: the node accepts and lists none.
	Declarations *declaration.Service
	// Erasures knows the erasure requests of domains; nil: the node accepts none.
	Erasures *erasure.Reporter
	// KeyStatus knows which keys of domains are revoked or linked; nil: nothing is known.
	KeyStatus *keystatus.Index
	// KeyHistory says what has become of the keys of claims. nil: answers do not, and histories count all.
	KeyHistory *keyhistory.History
	// Storage has the budgets in bytes for submitted claims; nil: there are none.
	Storage *budget.Ledger
	// Withheld has the assertions and issuers that the operator withholds; nil: the node can withhold none.
	Withheld *withholding.List
	// Partial answers look-ups of claims at a node that keeps only some. nil: the store has them all.
	Partial *partial.Claims
	// Index proves that answers about assertions are complete; nil: the node proves nothing.
	Index *logindex.Service
	// SignErasure signs the notice to other nodes that a claim was erased. nil: they get none.
	SignErasure func(protocol.ErasureDraft) (*protocol.Erasure, error)

	Version Version
	// Published are the key documents for /.well-known/mir.json, by domain in lower case. Each
	// function is called for each request, so that a key can be withdrawn at once; its error is
	// answered with 503. PublishedMaxAge is how long clients may keep a document.
	Published       map[string]func() (protocol.KeyDocument, error)
	PublishedMaxAge time.Duration

	// OnlyThisMachine refuses requests for other host names than localhost's, and those of other websites.
	OnlyThisMachine bool

	Limits         Limits
	Work           Work
	TrustedProxies []netip.Prefix // whose X-Forwarded-For counts
	Requests       RequestLog     // "" is LogErrors
	LogClients     bool           // log the client's address too
}

// Rate is a token bucket that gains PerSecond tokens a second and holds at most Burst. PerSecond 0
// is no limit.
type Rate = limit.Rate

// Limits are the budgets of each client (an IPv4 address or an IPv6 /64), of each domain that signs
// claims, and of each issuer that uses its API keys. See [limit.Limits] for the fields.
type Limits = limit.Limits

// DefaultLimits returns the limits of a node whose operator has set none.
func DefaultLimits() Limits { return limit.DefaultLimits() }

// Work bounds the work under way at one time. See [limit.Work] for the fields and their defaults.
type Work = limit.Work

// Check is one condition of /readyz besides the store's own. See [statusapi.Check] for the fields.
type Check = statusapi.Check
