package node

import "mirnode/node/internal/settings"

// Config has all settings of a node. Begin with [Default] or [Load], because the zero value is not
// valid, and then change the fields that you need:
//
//	config := node.Default()
//	config.Domain = "node.example"
//	config.DataDir = "/var/lib/mirnode"
//	config.Peers.Domains = []string{"peer.example"}
//	err := config.Validate()
//
// These are the fields that most programs set:
//
//	Domain               string    the DNS domain that the node belongs to
//	Network              string    Development (the default), Staging or Production
//	DataDir              string    the folder for all data, which is created if necessary
//	Listen               string    the address of the public API; port 0 picks a free port
//	OperatorListen       string    the address for administration; off by default
//	PublicURL            string    where other nodes reach this one; https://DOMAIN by default
//	NodeKey              string    the file of the private key; by default it is created in DataDir
//	TLS.Cert, TLS.Key    string    the files of the certificate and its key
//	TrustedProxies       []string  the address ranges of reverse proxies
//	Peers.Domains        []string  the nodes whose logs are mirrored
//	Discovery.Resolvers  []string  such as "udp://127.0.0.1:53"; /etc/resolv.conf by default
//	Store.URL            string    a PostgreSQL database to use instead of files
//
// docs/reference/settings.md explains every setting, and `go doc mirnode/node/internal/settings Config`
// lists every field. The method Settings describes each setting, Validate checks the values, and
// Check then reads the files that they name.
type Config = settings.Config

// Setting describes one setting, with its key in the file, its MIR_* variable and its flag.
type Setting = settings.Setting

// Sources names the file, the variables and the flags that [Load] reads:
//
//	File     string               the path of a YAML file, or "" for none
//	Environ  []string             the variables, as os.Environ returns them
//	Foreign  []string             the names of MIR_* variables that are not meant for the node
//	Flags    map[string][]string  values by their settings' keys, such as "log.level"
//	Mirror   []string             nodes to mirror; unless nil, the defaults are those of `mir mirror`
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
	// Gossip has the settings of memberlist, the second channel for hints between nodes.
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
	// Tiers are the limits of plans, by the plan's name. Write them with the words of the setting
	// issuers.tiers, or give that setting to [Load] if the limits are not constants:
	//
	//	node.Tiers{"press": {{Use: "lookups", Count: 30, Per: "minute"}}}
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
