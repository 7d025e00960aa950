package settings

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Setting describes one setting. Keys in the file, MIR_* variables, flags, help and documentation
// all come from it.
type Setting struct {
	Key  string // in the file: "tls.cert"
	Help string // a phrase without a full stop
	Unit string // the form of a value, such as "ADDR:PORT" or "DURATION"
	flag string // if it does not follow from Key
	env  string
	// set parses values; get returns the current value in the form of a variable.
	set func(values []string) error
	get func() string
	// A list setting has several values: a YAML list, a comma-separated variable, or a repeated
	// flag.
	list bool
	// A mapping setting has name=value pairs. In the file it may be a YAML mapping. example is a line
	// of it, and of describes a value, both for errors.
	mapping     bool
	example, of string
}

// Flag returns the flag's name without dashes.
func (s Setting) Flag() string {
	if s.flag != "" {
		return s.flag
	}
	return strings.NewReplacer(".", "-", "_", "-").Replace(s.Key)
}

// Env returns the environment variable's name.
func (s Setting) Env() string {
	if s.env != "" {
		return s.env
	}
	return "MIR_" + strings.ToUpper(strings.ReplaceAll(s.Key, ".", "_"))
}

// Value returns the current value in the form of a variable.
func (s Setting) Value() string { return s.get() }

// IsSwitch reports whether the setting is true or false, so that its flag needs no value.
func (s Setting) IsSwitch() bool { return s.Unit == "true|false" }

// IsList reports whether the setting has several values.
func (s Setting) IsList() bool { return s.list }

// Settings returns all settings, bound to the fields of c.
func (c *Config) Settings() []Setting {
	return slices.Concat(c.ownSettings(), c.federationSettings(), c.issuerSettings(), c.accountSettings(),
		c.auditSettings(), c.erasureSettings(), c.backupSettings(), c.databaseSettings(),
		c.metricsSettings(), c.discoverySettings(), c.witnessSettings(), c.storageSettings(), c.keepSettings())
}

// ownSettings returns the settings of the node itself.
func (c *Config) ownSettings() []Setting {
	return []Setting{
		text("domain", "NAME", "the DNS domain that the node belongs to; a node with peers and no domain is a mirror",
			&c.Domain),
		text("network", "production|staging|development", "the network that the node is part of: production, "+
			"staging or development", &c.Network),
		c.dataDir(),
		text("listen", "ADDR:PORT", "the address of the public API; port 0 picks a free port", &c.Listen),
		path("tls.cert", "FILE", "certificate chain in PEM; with it, the API is served over HTTPS", &c.TLS.Cert),
		path("tls.key", "FILE", "the certificate's private key in PEM", &c.TLS.Key),
		text("tls.acme", "URL", "the directory of an ACME certificate authority, from which the node gets and renews "+
			"its own certificate; by setting it, you accept that authority's terms", &c.TLS.ACME),
		list("trusted_proxies", "PREFIX,…",
			"address ranges of reverse proxies whose X-Forwarded-For names the client", &c.TrustedProxies),
		path("operator_listen", "ADDR:PORT|unix:PATH",
			"the address for metrics, profiles and administration; off by default", &c.OperatorListen),
		toggle("operator_allow_remote",
			"allow operator_listen on an address that other machines can reach, although it has no authentication",
			&c.OperatorAllowRemote),
		path("ready_file", "FILE",
			"a file that the node writes as JSON (url, operator, gossip, pid) once it has started, and removes "+
				"when it stops",
			&c.ReadyFile),
		duration("shutdown_timeout", "how long running requests may take when the node stops", &c.ShutdownTimeout),
		{Key: "publish", Unit: "DOMAIN=FILE,…", Help: "domains whose keys are served at /.well-known/mir.json, " +
			"each with its mir.json file or, in the YAML file, with its public keys",
			set: c.Publish.set, get: c.Publish.String, list: true, mapping: true, example: "shop.example: mir.json",
			of: "a file's path, or a list of public keys"},
		text("submission", "open|partners", "whose claims the node accepts over HTTP: open (everybody's) or partners "+
			"(only those of domains that an issuer of this node has verified, sent with its API key)", &c.Submission),
		path("blocklist", "FILE", "a file of domains and issuers whose records the node refuses, one on each line; "+
			"changes take effect without a restart", &c.Blocklist),
		duration("publish_max_age", "how long others may cache the documents in publish; a stolen key can be used "+
			"that long after it was withdrawn", &c.PublishMaxAge),
		duration("clock_offset",
			"shifts the node's clock, to test how it copes with a wrong time; only on a development network",
			&c.ClockOffset),
		text("log.level", "debug|info|warn|error", "the lowest level that is logged: debug, info, warn or error",
			&c.Log.Level),
		text("log.format", "text|json", "the format of log lines: text or json", &c.Log.Format),
		text("log.requests", "all|errors|none", "which requests are logged: all, errors (answers of 500 and "+
			"above) or none", &c.Log.Requests),
		toggle("log.clients", "log clients' addresses too", &c.Log.Clients),
	}
}

// discoverySettings returns the settings of key look-ups, limits and buffers.
func (c *Config) discoverySettings() []Setting {
	return []Setting{
		named(list("discovery.resolvers", "URL,…", "DNS resolvers, asked in order: udp://ADDR:53, tcp://ADDR:53 "+
			"or tls://ADDR:853#NAME; ADDR alone means udp://ADDR:53; by default the system's resolvers",
			&c.Discovery.Resolvers), "resolver", "MIR_RESOLVERS"),
		named(list("discovery.allow_ranges", "PREFIX,…", "address ranges that look-ups may connect to although "+
			"they are not public", &c.Discovery.AllowRanges), "allow-range", "MIR_ALLOW_RANGES"),
		named(path("discovery.extra_ca_file", "FILE",
			"certificate authorities in PEM that are trusted in addition to the system's",
			&c.Discovery.ExtraCAFile), "ca-file", "MIR_CA_FILE"),
		named(number("discovery.well_known_port", "the port of other domains' HTTPS servers, for closed networks",
			&c.Discovery.WellKnownPort), "well-known-port", "MIR_WELL_KNOWN_PORT"),
		toggle("discovery.use_proxy", "connect to domains, peers and other HTTPS servers through the proxy in "+
			"HTTPS_PROXY, except for those in NO_PROXY", &c.Discovery.UseProxy),
		duration("discovery.min_ttl", "the shortest time that found keys are cached", &c.Discovery.MinTTL),
		duration("discovery.max_ttl", "the longest time that found keys are cached", &c.Discovery.MaxTTL),
		duration("discovery.default_ttl", "how long found keys are cached if the domain sets no time",
			&c.Discovery.DefaultTTL),
		duration("discovery.negative_ttl", "the longest time that the absence of keys is cached",
			&c.Discovery.NegativeTTL),
		duration("discovery.failure_ttl", "how long the node remembers that a domain did not answer",
			&c.Discovery.FailureTTL),
		duration("discovery.timeout", "the time limit of a look-up", &c.Discovery.Timeout),
		duration("discovery.refetch_age", "keys that have been cached for longer than this are looked up again "+
			"before a fingerprint counts as unknown", &c.Discovery.RefetchAge),
		duration("discovery.refetch_every", "the time between such look-ups of one domain",
			&c.Discovery.RefetchEvery),
		number("discovery.refetch_burst", "how many such look-ups are allowed in a burst", &c.Discovery.RefetchBurst),
		number("discovery.cache_domains", "the maximum number of domains whose keys are cached",
			&c.Discovery.CacheDomains),
		number("discovery.max_lookups", "how many look-ups can run at the same time", &c.Discovery.MaxLookups),
		number("discovery.max_waiting", "how many look-ups can wait to run", &c.Discovery.MaxWaiting),
		decimal("limits.read_per_second", "read requests, per client; 0 for no limit", &c.Limits.ReadPerSecond),
		number("limits.read_burst", "read requests allowed in a burst", &c.Limits.ReadBurst),
		decimal("limits.submit_per_second", "claims submitted, per client; 0 for no limit", &c.Limits.SubmitPerSecond),
		number("limits.submit_burst",
			"submitted claims allowed in a burst; each claim of a batch counts", &c.Limits.SubmitBurst),
		decimal("limits.verify_per_second", "claims verified without being stored, per client; 0 for no limit",
			&c.Limits.VerifyPerSecond),
		number("limits.verify_burst", "verifications allowed in a burst", &c.Limits.VerifyBurst),
		decimal("limits.lookup_per_second", "key look-ups of domains that are not cached, per client; 0 for no limit",
			&c.Limits.LookupPerSecond),
		number("limits.lookup_burst", "key look-ups allowed in a burst", &c.Limits.LookupBurst),
		decimal("limits.log_in_per_second", "log-in and account requests, per client; 0 for no limit",
			&c.Limits.LogInPerSecond),
		number("limits.log_in_burst", "log-in and account requests allowed in a burst", &c.Limits.LogInBurst),
		decimal("limits.domain_per_second", "claims stored, per issuing domain; 0 for no limit",
			&c.Limits.DomainPerSecond),
		number("limits.domain_burst", "claims of one domain allowed in a burst", &c.Limits.DomainBurst),
		decimal("limits.peer_per_second", "reads of logs and records by other nodes, per client: one for a request, "+
			"and one more for every 50 records or 1,024 entries; 0 for no limit", &c.Limits.PeerPerSecond),
		number("limits.peer_burst", "reads by another node allowed in a burst", &c.Limits.PeerBurst),
		decimal("limits.assertion_lookup_per_second", "look-ups of many files in one request, per issuer, with all "+
			"its API keys together; 0 for no limit", &c.Limits.AssertionLookupPerSecond),
		number("limits.assertion_lookup_burst",
			"look-ups of many files allowed in a burst", &c.Limits.AssertionLookupBurst),
		decimal("limits.assertion_write_per_second", "assertions, edits and changes of an issuer, per issuer, with "+
			"all its API keys together; and revocations, per API key; 0 for no limit",
			&c.Limits.AssertionWritePerSecond),
		number("limits.assertion_write_burst",
			"assertions, edits, changes and revocations allowed in a burst", &c.Limits.AssertionWriteBurst),
		number("limits.clients", "the maximum number of clients and domains whose limits are kept in memory",
			&c.Limits.Clients),
		number("limits.connections", "the maximum number of open connections", &c.Limits.Connections),
		number("limits.connections_per_client",
			"open connections per client; 0 for no limit; trusted proxies do not count",
			&c.Limits.ConnectionsPerClient),
		number("store.merge_claims", "how many claims' index keys collect in memory before the store flushes them; "+
			"each claim takes up to about 860 bytes", &c.Store.MergeClaims),
		number("store.queue_requests", "how many submissions can wait to be written", &c.Store.QueueRequests),
	}
}

// named sets the flag and the variable that other commands have for the same setting.
func named(s Setting, flag, env string) Setting {
	s.flag, s.env = flag, env
	return s
}

func text(key, unit, help string, field *string) Setting {
	return Setting{Key: key, Unit: unit, Help: help, get: func() string { return *field },
		set: func(v []string) error { *field = v[0]; return nil }}
}

func list(key, unit, help string, field *[]string) Setting {
	return Setting{Key: key, Unit: unit, Help: help, list: true,
		get: func() string { return strings.Join(*field, ",") },
		set: func(v []string) error { *field = v; return nil }}
}

func toggle(key, help string, field *bool) Setting {
	return Setting{Key: key, Unit: "true|false", Help: help, get: func() string { return strconv.FormatBool(*field) },
		set: func(v []string) error {
			switch v[0] { // the spellings of YAML 1.2
			case "true", "True", "TRUE":
				*field = true
			case "false", "False", "FALSE":
				*field = false
			default:
				return fmt.Errorf("%q is neither true nor false", v[0])
			}
			return nil
		}}
}

func duration(key, help string, field *time.Duration) Setting {
	return Setting{Key: key, Unit: "DURATION", Help: help, get: func() string { return shortDuration(*field) },
		set: func(v []string) error {
			d, err := time.ParseDuration(v[0])
			if err != nil {
				return fmt.Errorf("%q is not a duration: write a number with its unit, as in 500ms, 10s, 15m or 24h",
					v[0])
			}
			*field = d
			return nil
		}}
}

func number(key, help string, field *int) Setting {
	return Setting{Key: key, Unit: "NUMBER", Help: help, get: func() string { return strconv.Itoa(*field) },
		set: func(v []string) (err error) {
			if *field, err = strconv.Atoi(v[0]); err != nil {
				return fmt.Errorf("%q is not a whole number", v[0])
			}
			return nil
		}}
}

func decimal(key, help string, field *float64) Setting {
	return Setting{Key: key, Unit: "NUMBER", Help: help,
		get: func() string { return strconv.FormatFloat(*field, 'f', -1, 64) },
		set: func(v []string) (err error) {
			if *field, err = strconv.ParseFloat(v[0], 64); err != nil {
				return fmt.Errorf("%q is not a number", v[0])
			}
			return nil
		}}
}

// shortDuration formats a duration without zero units: 24h, not 24h0m0s.
func shortDuration(d time.Duration) string {
	s := d.String()
	if strings.HasSuffix(s, "m0s") {
		s = s[:len(s)-2]
	}
	if strings.HasSuffix(s, "h0m") {
		s = s[:len(s)-2]
	}
	return s
}
