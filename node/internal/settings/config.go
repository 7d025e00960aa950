// Package settings reads and checks the settings of a node.
//
// [Config.Settings] describes each setting once. The keys of the YAML file, the MIR_* variables, the
// flags, the help and docs/reference/settings.md all come from that description. [Load] applies the sources,
// [Config.Validate] checks the values, and [Config.Check] also reads the files that they name.
// [Effective] turns the result into options for the parts of a node.
//
// Package node exports Config and the types of its fields as aliases. Their exported fields and
// methods are therefore public, although this package is internal.
package settings

import (
	"time"

	"golang.org/x/net/http/httpproxy"

	"mirnode/api"
	"mirnode/discovery"
	"mirnode/internal/serving/services/audit"
	"mirnode/internal/serving/services/feed"
)

// Config has all settings of a node. Settings describes them; docs/reference/settings.md lists them. Default
// and Load return one.
type Config struct {
	Domain              string
	Network             string
	DataDir             string
	Listen              string
	TLS                 TLS
	TrustedProxies      []string
	OperatorListen      string
	OperatorAllowRemote bool
	ReadyFile           string
	ShutdownTimeout     time.Duration
	ClockOffset         time.Duration
	Submission          string // "open" or "partners"
	Blocklist           string // the path of a file with blocked domains and issuers
	Publish             Published
	PublishMaxAge       time.Duration
	NodeKey             string
	PublicURL           string
	Peers               Peers
	Gossip              Gossip
	Origin              OriginLog
	Witnesses           Witnesses
	Issuers             Issuers
	Accounts            Accounts
	Audit               Audit
	Feed                Feed
	Erasure             Erasure
	Keep                Keep
	Backup              Backup
	Metrics             Metrics
	LookupURL           string
	Contact             string // of the operator: an e-mail address or an https:// URL
	TipLine             string // like Contact, for readers who have found nothing
	ExamplesDir         string // the folder of pictures that the front page offers; "" for none
	Log                 Log
	Discovery           Discovery
	Limits              Limits
	Storage             Storage
	Store               Store

	// Inspect starts a copy for inspection, which signs nothing and contacts nobody. It serves plain HTTP,
	// and ignores the settings for gossip, metrics, backups, ready_file and origin.signed_file. No file or
	// variable can set this field.
	Inspect bool

	unexpanded string   // data_dir as written, if its ~ or $ is the name of a folder that has a store
	sources    *Sources // that Load has read; nil without a file
	overrides  []override
	// proxyVariable is the variable that names a proxy in the environment that Load has read, or "".
	proxyVariable string
	proxy         httpproxy.Config // from the same environment
	mirrored      []string         // the nodes that `mir mirror` names, in order
}

// TLS says where the certificate comes from.
type TLS struct {
	Cert, Key string // the certificate's files; both are set, or none
	ACME      string // instead, the URL of the directory of an authority that issues it
}

// Log has the settings of the log output.
type Log struct {
	Level, Format, Requests string
	Clients                 bool
}

// Discovery has the settings of key look-ups.
type Discovery struct {
	Resolvers     []string
	AllowRanges   []string
	ExtraCAFile   string
	WellKnownPort int
	UseProxy      bool // connect through the proxy that HTTPS_PROXY names in Sources.Environ

	MinTTL, MaxTTL, DefaultTTL, NegativeTTL time.Duration
	FailureTTL, Timeout                     time.Duration
	RefetchAge, RefetchEvery                time.Duration
	RefetchBurst                            int
	CacheDomains, MaxLookups, MaxWaiting    int
}

// Limits has rate limits, and the number of clients that they are kept for.
type Limits struct {
	ReadPerSecond, SubmitPerSecond, VerifyPerSecond, LookupPerSecond, LogInPerSecond, DomainPerSecond, PeerPerSecond float64
	ReadBurst, SubmitBurst, VerifyBurst, LookupBurst, LogInBurst, DomainBurst, PeerBurst                             int
	AssertionLookupPerSecond, AssertionWritePerSecond                                                                float64
	AssertionLookupBurst, AssertionWriteBurst                                                                        int
	Clients, Connections, ConnectionsPerClient                                                                       int
}

// Store has the sizes of the store's buffers, and its database.
type Store struct {
	MergeClaims, QueueRequests int
	URL, Listen                string
	Synchronous                bool
	// NeverPromoted has the application names and slot names of the database's backups and read
	// replicas, separated by commas.
	NeverPromoted string
	// IndexRootEvery is the least time between two entries with the root of the verifiable index. It has
	// no setting, and zero means ten minutes.
	IndexRootEvery time.Duration
}

// The networks.
const (
	Production  = "production"
	Staging     = "staging"
	Development = "development"
)

// Default returns the settings of a development node that only this machine can reach.
func Default() Config {
	budgets := api.DefaultLimits()
	return Config{
		Network:         Development,
		DataDir:         "mir-data",
		Listen:          "127.0.0.1:8080",
		ShutdownTimeout: 20 * time.Second,
		Submission:      submissionOpen,
		Publish:         Published{},
		PublishMaxAge:   5 * time.Minute,
		Peers:           defaultPeers(),
		Gossip:          Gossip{Interval: 50 * time.Millisecond},
		Origin:          OriginLog{Epoch: 1},
		Witnesses:       Witnesses{Every: 5 * time.Minute},
		Issuers:         defaultIssuers(),
		Accounts:        defaultAccounts(),
		Audit:           Audit{KeepDays: int(audit.DefaultKeep / day), RootEvery: audit.DefaultRootEvery},
		Feed:            Feed{KeepDays: int(feed.DefaultKeep / day), Streams: 100, WatchEvery: feed.DefaultWatchEvery},
		Keep:            Keep{Kinds: keepAll, CacheMB: 32},
		Backup:          Backup{Every: day, Keep: 7},
		Log:             Log{Level: "info", Format: "text", Requests: string(api.LogErrors)},
		Discovery: Discovery{
			WellKnownPort: 443,
			MinTTL:        discovery.DefaultMinTTL, MaxTTL: discovery.DefaultMaxTTL, DefaultTTL: discovery.DefaultTTL,
			NegativeTTL: discovery.DefaultNegativeTTL,
			FailureTTL:  discovery.DefaultFailureTTL, Timeout: discovery.DefaultTimeout,
			RefetchAge: discovery.DefaultRefetchAge, RefetchEvery: discovery.DefaultRefetchEvery,
			RefetchBurst: discovery.DefaultRefetchBurst,
			CacheDomains: discovery.DefaultCacheDomains, MaxLookups: discovery.DefaultMaxLookups,
			MaxWaiting: discovery.DefaultMaxWaiting,
		},
		Limits: Limits{
			LogInPerSecond: budgets.LogIn.PerSecond, LogInBurst: budgets.LogIn.Burst,
			ReadPerSecond: budgets.Read.PerSecond, ReadBurst: budgets.Read.Burst,
			SubmitPerSecond: budgets.Submit.PerSecond, SubmitBurst: budgets.Submit.Burst,
			VerifyPerSecond: budgets.Verify.PerSecond, VerifyBurst: budgets.Verify.Burst,
			LookupPerSecond: budgets.Lookup.PerSecond, LookupBurst: budgets.Lookup.Burst,
			DomainPerSecond: budgets.Domain.PerSecond, DomainBurst: budgets.Domain.Burst,
			PeerPerSecond: budgets.Peer.PerSecond, PeerBurst: budgets.Peer.Burst,
			AssertionLookupPerSecond: budgets.AssertionLookup.PerSecond,
			AssertionLookupBurst:     budgets.AssertionLookup.Burst,
			AssertionWritePerSecond:  budgets.AssertionWrite.PerSecond,
			AssertionWriteBurst:      budgets.AssertionWrite.Burst,
			Clients:                  budgets.Clients, Connections: 4096, ConnectionsPerClient: 256,
		},
		Storage: defaultStorage(),
		Store:   Store{MergeClaims: 200_000, QueueRequests: 1024, Listen: "127.0.0.1:0"},
	}
}

// Budgets returns the rate limits of the API.
func (c Effective) Budgets() api.Limits {
	l := &c.Limits
	return api.Limits{
		Read:   api.Rate{PerSecond: l.ReadPerSecond, Burst: l.ReadBurst},
		Submit: api.Rate{PerSecond: l.SubmitPerSecond, Burst: l.SubmitBurst},
		Verify: api.Rate{PerSecond: l.VerifyPerSecond, Burst: l.VerifyBurst},
		Lookup: api.Rate{PerSecond: l.LookupPerSecond, Burst: l.LookupBurst},
		LogIn:  api.Rate{PerSecond: l.LogInPerSecond, Burst: l.LogInBurst},
		Domain: api.Rate{PerSecond: l.DomainPerSecond, Burst: l.DomainBurst},
		Peer:   api.Rate{PerSecond: l.PeerPerSecond, Burst: l.PeerBurst},

		AssertionLookup: api.Rate{PerSecond: l.AssertionLookupPerSecond, Burst: l.AssertionLookupBurst},
		AssertionWrite:  api.Rate{PerSecond: l.AssertionWritePerSecond, Burst: l.AssertionWriteBurst},

		Clients: l.Clients,
	}
}
