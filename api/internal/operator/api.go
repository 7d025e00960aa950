// Package operator serves the operator's own listener: metrics (gauges.go), profiles, the status,
// backups, and orders about claims, peers, issuers and accounts.
//
// The listener has no log-in, so listener.go keeps web pages in the operator's browser from using
// it. Its routes are those of an [http.ServeMux], and count against no budget.
package operator

import (
	"context"
	"io"
	"log/slog"
	"net/http"
	"time"

	"mirnode/api/internal/auditapi"
	"mirnode/api/internal/auth"
	"mirnode/api/internal/metrics"
	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/discovery"
	"mirnode/gossip"
	"mirnode/internal/base/lastknown"
	"mirnode/internal/serving/logs/coverage"
	"mirnode/internal/serving/logs/sole"
	"mirnode/internal/serving/moderation/block"
	"mirnode/internal/serving/moderation/erasure"
	"mirnode/internal/serving/moderation/withholding"
	"mirnode/internal/serving/peers"
	"mirnode/internal/serving/rules/organisation"
	"mirnode/internal/serving/rules/personal"
	"mirnode/internal/serving/rules/problems"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/audit"
	"mirnode/internal/serving/services/feed"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
	"mirnode/store"
)

// Store reports the state of the store and of its logs.
type Store interface {
	Stats() store.Stats
	LogStatuses(since uint64, limit int) (logs []store.LogStatus, next uint64)
	Forks(ctx context.Context) ([]store.SavedFork, error)
}

// Keys is the cache of the keys that domains publish.
type Keys interface {
	Stats() discovery.Stats
	Forget(domain string)
}

// Federation carries out orders about a peer. The error for an unknown domain is peers.ErrUnknown.
type Federation interface {
	Retry(domain string) error
	Block(ctx context.Context, domain string) error
	Unblock(ctx context.Context, domain string) error
	MissingLogs() []gossip.MissingLog
}

// Peers lists the node's peers. The list may be a moment old, unless Forget has been called since.
type Peers interface {
	List() []peers.Status
	Forget()
}

// Issuers creates and finds the issuers whose home the node is.
type Issuers interface {
	Create(ctx context.Context, name string) (issuer hosted.Issuer, secret string, err error)
	Issuer(ctx context.Context, id string) (hosted.Issuer, error)
	List(ctx context.Context, after string, limit int) ([]hosted.Issuer, error)
	OrganisationOf(id string) string
}

// Standing is an issuer's status, and its plan.
type Standing interface {
	SetStatus(ctx context.Context, id string, status protocol.IssuerStatus, reason string) (*protocol.Issuer, error)
	RecheckDomain(ctx context.Context, id string) (hosted.DomainCheck, error)
	SetPlan(ctx context.Context, id, plan string, until time.Time) error
	Usage(ctx context.Context, id string) (hosted.Usage, error)
}

// APIKeys gives and revokes API keys, whatever the issuer's limits are.
type APIKeys interface {
	GiveAPIKey(ctx context.Context, id, label string, scopes []hosted.Scope, expires time.Time) (secret string,
		key hosted.APIKey, err error)
	RevokeAPIKey(ctx context.Context, id, keyID string) error
}

// Status describes the node.
type Status interface {
	Readiness(ctx context.Context) client.Readiness
	CostlyChecks(ctx context.Context) []client.Check

	Describe() client.Node
	StoreFault() error
}

// Rows sends rows of the access log.
type Rows interface {
	AppendRowPage(ctx context.Context, b []byte, r *auditapi.RowRequest) ([]byte, error)
	StreamRows(s *wire.Stream, r *auditapi.RowRequest, owners func() (_ []string, allowed bool))
}

// API has the operator's handlers. It is safe for concurrent use. The fields that api.Options has
// too mean the same.
type API struct {
	Wire    *wire.Server
	Auth    *auth.Authenticator
	Metrics *metrics.Counters
	Logger  *slog.Logger
	Now     func() time.Time

	Store      Store
	Keys       Keys
	Federation Federation // nil for a node without peers
	Peers      Peers
	Status     Status
	Rows       Rows

	Eraser        *erasure.Eraser
	Withheld      *withholding.List
	People        *personal.Data
	Organisations *organisation.Rules
	Blocks        *block.List

	// These are nil for a node without issuers of its own.
	Issuers   Issuers
	Standing  Standing
	APIKeys   APIKeys
	Suspender AccountSuspender

	Accounts       *accounts.Accounts
	AccountsSealed bool
	Audit          *audit.Log
	Feed           *feed.Feed

	Machine            func() client.Machine
	Backup             func(ctx context.Context, w io.Writer, withKey bool) error
	BackupSecrets      func() ([]byte, error)
	AcknowledgeRestore func(ctx context.Context) (bool, error)
	AddPeer            func(domain string) error
	RemovePeer         func(domain string) error
	StorePeer          func(ctx context.Context, domain string, named bool) (bool, error)
	ForgetAtFollowers  func(ctx context.Context, domain string) error
	Guard              *sole.Guard
	RetryCertificate   func(ctx context.Context) error

	Policy  hosted.Policy
	Started time.Time

	mux    *http.ServeMux
	routes map[string]route // by pattern
	watch  problems.Watch

	// The status and the metrics read these from the disk, and must answer even while it hangs.
	forks    lastknown.Value[float64]
	mail     lastknown.Value[*client.MailStatus]
	concerns lastknown.Value[client.Status]

	Coverage *coverage.View // nil: answers do not say what they cover
}
