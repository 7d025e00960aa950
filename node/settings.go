package node

import "mirnode/node/internal/settings"

// Config has all settings of a node, and docs/reference/settings.md lists them. [Default] and [Load] return
// one. Its method Settings describes each setting, Validate checks the values, and Check also reads
// the files that they name.
type Config = settings.Config

// Setting describes one setting, with its key in the file, its MIR_* variable and its flag.
type Setting = settings.Setting

// Sources names the file, the variables and the flags that [Load] reads.
type Sources = settings.Sources

// The groups of settings in a [Config].
type (
	// Accounts has the settings for people who log in.
	Accounts = settings.Accounts
	// Audit has the settings of the access log.
	Audit = settings.Audit
	// Keep chooses which claims of other nodes' logs the node keeps.
	Keep = settings.Keep
	// Backup has the settings of scheduled backups.
	Backup = settings.Backup
	// Discovery has the settings of key look-ups.
	Discovery = settings.Discovery
	// Feed has the settings of issuers' feeds.
	Feed = settings.Feed
	// Gossip has the settings of hints between nodes.
	Gossip = settings.Gossip
	// Issuers has the rules for issuers whose home is this node.
	Issuers = settings.Issuers
	// Limits has the rate limits and the limits of connections.
	Limits = settings.Limits
	// Log has the settings of the log output.
	Log = settings.Log
	// Metrics has the settings of the listener for Prometheus.
	Metrics = settings.Metrics
	// OriginLog has the settings of the node's local log.
	OriginLog = settings.OriginLog
	// Peers has the settings of the nodes whose logs are mirrored.
	Peers = settings.Peers
	// Published has, for each domain, the keys that are served at its /.well-known/mir.json.
	Published = settings.Published
	// Storage has the budgets in bytes, and the reserve of the disk.
	Storage = settings.Storage
	// Store has the sizes of the store's buffers, and its database.
	Store = settings.Store
	// Tiers are the limits of plans, by the plan's name.
	Tiers = settings.Tiers
	// TLS says where the certificate comes from.
	TLS = settings.TLS
)

// The values of Config.Network.
const (
	Production  = settings.Production
	Staging     = settings.Staging
	Development = settings.Development
)

// The values of Peers.Admission.
const (
	AdmitListed = settings.AdmitListed // the nodes of peers.domains
	AdmitOpen   = settings.AdmitOpen   // every node of the network that becomes known
	// AdmitTransitive is AdmitListed, and also mirrors the logs that those nodes mirror.
	AdmitTransitive = settings.AdmitTransitive
)

// LostKeyMend says what to do if a node's key is lost.
const LostKeyMend = settings.LostKeyMend

// ErrInDatabase is returned for work on the files of a node that keeps its data in PostgreSQL.
var ErrInDatabase = settings.ErrInDatabase

// Default returns the settings of a development node that only this machine can reach.
func Default() Config { return settings.Default() }

// Load reads and validates the settings. Later sources override earlier ones: defaults, the file,
// variables, flags. The error for an unknown setting suggests a similar one. Paths are relative to
// the working directory.
func Load(s Sources) (Config, error) { return settings.Load(s) }
