package discovery

import (
	"encoding/json"
	"time"

	"mirnode/protocol"
)

// Status is the result of reading one channel.
type Status string

// The statuses. Only StatusUnreachable is a temporary failure; the others are the domain's answer.
const (
	StatusOK          Status = "ok"          // the channel was read
	StatusAbsent      Status = "absent"      // the domain answered that it has none
	StatusUnreachable Status = "unreachable" // no answer, or a temporary error
	StatusRefused     Status = "refused"     // its address is forbidden
	StatusInvalid     Status = "invalid"     // there is no valid key document
)

// Agreement is the result of comparing the two channels.
type Agreement string

// The agreements.
const (
	Agree     Agreement = "agree"    // both have the same keys
	Disagree  Agreement = "disagree" // both have keys, but not the same
	OneAlone  Agreement = "single"   // only one has keys
	NoKeys    Agreement = "none"     // both answered, and neither has a key
	Uncertain Agreement = "unknown"  // a channel gave no usable answer
)

// Level is the severity of a finding.
type Level string

// The levels.
const (
	Pass Level = "pass"
	Warn Level = "warn"
	Fail Level = "fail"
)

// Finding is the result of one check, for the domain's owner.
type Finding struct {
	Channel protocol.Channel `json:"channel,omitempty"` // "": the domain as a whole
	Level   Level            `json:"level"`
	Message string           `json:"message"`
	Fix     string           `json:"fix,omitempty"` // the exact record or document to publish, if any
}

// ChannelReport is the result of reading one channel.
type ChannelReport struct {
	Status Status
	Where  string // the URL, or the name of the TXT record
	Detail string // explains the status
	// at most MaxKeys. With StatusUnreachable: from an earlier read, valid until ExpiresAt
	Keys      []protocol.DomainKey
	Problems  []string      // ignored records and entries, and why
	TTL       time.Duration // as published, before the limits of Config; 0 if unknown
	DNSSEC    bool          // a trusted validating resolver authenticated the answer
	TrustsAD  bool          // the resolver is trusted to report DNSSEC validation
	Notes     []string      // the resolver's extended DNS errors (RFC 8914)
	Chain     []string      // CNAME targets before the TXT records
	FetchedAt time.Time     // when Keys were read
	ExpiresAt time.Time     // when Keys must be read again
	// Excused has the fingerprints of the known keys that a DNS reply without an SOA has left out of this
	// channel. For those keys, the channel has not answered yet.
	Excused []string

	cause          string   // well-known document: the fault of its server, if any, without private details
	redirectedTo   string   // well-known document: the last URL that was requested, unless that is Where
	page           bool     // well-known document: the server returned a web page instead
	unlimited      bool     // well-known document: it has no cache lifetime
	noName         bool     // well-known document: the domain does not exist in DNS
	noAddress      bool     // well-known document: its host has no address
	insideResolver bool     // well-known document: the resolver knows no public names
	authoritative  bool     // DNS: the answer came from the domain's name servers, not from a resolver
	noResolver     bool     // DNS: this machine has no resolver that works
	filtered       bool     // the resolver's reply looks like that of a filter
	bare           bool     // DNS replied with no records, no SOA and no authority
	lastKeys       []string // the fingerprints in the channel's last answer that counted
	slip           *slip    // well-known document: what could not be used; nil in a finished report
}

// Locate adds to a message about the channel where its request has ended, if it was redirected. Otherwise it
// returns the message unchanged.
func (c ChannelReport) Locate(message string) string {
	if c.redirectedTo == "" {
		return message
	}
	return message + " (after a redirect to " + c.redirectedTo + ")"
}

// Report is what a domain publishes. It is shared: callers must not change it.
type Report struct {
	Domain    string // in lower case
	Keys      []protocol.DomainKey
	WellKnown ChannelReport
	DNS       ChannelReport
	Agreement Agreement
	Missing   bool // DNS says that the domain itself does not exist (NXDOMAIN)
	Findings  []Finding
	FetchedAt time.Time // when the domain was looked up
	ExpiresAt time.Time // when the cache entry expires

	// Hidden means that the whole domain is missing or blocked, which a filter can cause. Keys then has only
	// those that other nodes see, according to [Config.Memory].
	Hidden bool
	// Undecided has the fingerprints of the known keys that were not found, but are not gone either. Unless
	// the report is Hidden, they are in an unusable document or entry, or in a channel's Excused.
	Undecided []string
}

// unreachable reports whether the domain may have keys that are not in the report.
func (r *Report) unreachable() bool {
	return r.WellKnown.Status == StatusUnreachable || r.DNS.Status == StatusUnreachable
}

// newReport combines the two channels.
func newReport(domain string, wellKnown, dns ChannelReport, at time.Time, cfg Config) *Report {
	r := &Report{Domain: domain, WellKnown: wellKnown, DNS: dns, FetchedAt: at}
	r.Keys = union(wellKnown.Keys, dns.Keys)
	if wellKnown.noName && dns.Status == StatusAbsent {
		r.Missing, r.DNS.Detail = true, noSuchDomain
	}
	r.Agreement = agreement(r)
	r.ExpiresAt = expiry(r, cfg)
	r.Findings = findings(r)
	return r
}

// union returns each key once, with its channels. The times come from the document, because TXT
// records have none.
func union(wellKnown, dns []protocol.DomainKey) []protocol.DomainKey {
	keys := make([]protocol.DomainKey, 0, max(len(wellKnown), len(dns)))
	at := make(map[string]int, len(wellKnown))
	for _, k := range wellKnown {
		at[k.Fingerprint] = len(keys)
		k.Channels = []protocol.Channel{protocol.WellKnown}
		keys = append(keys, k)
	}
	for _, k := range dns {
		if i, ok := at[k.Fingerprint]; ok {
			keys[i].Channels = []protocol.Channel{protocol.WellKnown, protocol.DNS}
			continue
		}
		k.Channels = []protocol.Channel{protocol.DNS}
		keys = append(keys, k)
	}
	return keys
}

func agreement(r *Report) Agreement {
	answered := func(c ChannelReport) bool { return c.Status == StatusOK || c.Status == StatusAbsent }
	if !answered(r.WellKnown) || !answered(r.DNS) {
		return Uncertain
	}
	switch inDocument, inDNS := len(r.WellKnown.Keys), len(r.DNS.Keys); {
	case inDocument == 0 && inDNS == 0:
		return NoKeys
	case inDocument == 0 || inDNS == 0:
		return OneAlone
	case inDocument == len(r.Keys) && inDNS == len(r.Keys):
		return Agree
	}
	return Disagree
}

// expiry returns when the first of the channels with keys expires, or without keys the first of
// both.
func expiry(r *Report, cfg Config) time.Time {
	end := r.FetchedAt.Add(cfg.MaxTTL)
	for _, c := range []ChannelReport{r.WellKnown, r.DNS} {
		switch {
		case len(r.Keys) > 0 && len(c.Keys) == 0:
			continue
		case c.ExpiresAt.Before(end):
			end = c.ExpiresAt
		}
	}
	return end
}

type keyJSON struct {
	Pub         string             `json:"pub"`
	Fingerprint string             `json:"fingerprint"`
	Alg         string             `json:"alg"`
	Created     *time.Time         `json:"created,omitempty"`
	Expires     *time.Time         `json:"expires"`
	Channels    []protocol.Channel `json:"channels,omitempty"`
}

func keysJSON(keys []protocol.DomainKey) []keyJSON {
	list := make([]keyJSON, len(keys))
	for i, k := range keys {
		list[i] = keyJSON{
			Pub: protocol.EncodePublicKey(k.Public), Fingerprint: k.Fingerprint, Alg: "Ed25519", Channels: k.Channels,
		}
		if !k.Created.IsZero() {
			created := millis(k.Created)
			list[i].Created = &created
		}
		if !k.Expires.IsZero() {
			expires := millis(k.Expires)
			list[i].Expires = &expires
		}
	}
	return list
}

// millis returns the time as in all JSON of the project: UTC, in whole milliseconds.
func millis(t time.Time) time.Time { return t.UTC().Truncate(time.Millisecond) }

// MarshalJSON writes keys as in a key document, and the TTL in seconds.
func (c ChannelReport) MarshalJSON() ([]byte, error) {
	return json.Marshal(struct {
		Status   Status    `json:"status"`
		Where    string    `json:"where"`
		Detail   string    `json:"detail"`
		Keys     []keyJSON `json:"keys"`
		Problems []string  `json:"problems,omitempty"`
		TTL      int64     `json:"ttlSeconds"`
		DNSSEC   bool      `json:"dnssec"`
		Notes    []string  `json:"notes,omitempty"`
		Chain    []string  `json:"cnames,omitempty"`
	}{c.Status, c.Where, c.Detail, keysJSON(c.Keys), c.Problems, int64(c.TTL / time.Second), c.DNSSEC, c.Notes,
		c.Chain})
}

// MarshalJSON returns the output of `GET /domains/{domain}/keys` and `mir domain check --json`. It
// omits Findings if nil.
func (r *Report) MarshalJSON() ([]byte, error) {
	return json.Marshal(struct {
		Domain    string        `json:"domain"`
		Keys      []keyJSON     `json:"keys"`
		Agreement Agreement     `json:"agreement"`
		WellKnown ChannelReport `json:"wellKnown"`
		DNS       ChannelReport `json:"dns"`
		Findings  []Finding     `json:"findings,omitempty"`
		FetchedAt time.Time     `json:"fetchedAt"`
		ExpiresAt time.Time     `json:"expiresAt"`
	}{r.Domain, keysJSON(r.Keys), r.Agreement, r.WellKnown, r.DNS, r.Findings, millis(r.FetchedAt),
		millis(r.ExpiresAt)})
}
