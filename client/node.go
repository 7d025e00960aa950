package client

import (
	"context"
	"encoding/json"
	"net/http"
	"time"

	"mirnode/protocol"
)

// Node describes a node.
type Node struct {
	Domain     *string    `json:"domain" answer:"required"` // nil: a node without one, which keeps no log
	Network    string     `json:"network"`
	Software   Software   `json:"software"`
	Log        *LocalLog  `json:"log"` // nil for a node without a domain
	Federation Federation `json:"federation"`
	Policy     Policy     `json:"policy"`
	Limits     Limits     `json:"limits"`
	Storage    Storage    `json:"storage"`
	Publishes  []string   `json:"publishes"` // domains whose key documents it serves
	StartedAt  time.Time  `json:"startedAt"`
	Time       time.Time  `json:"time"` // its clock
}

// Software is the program that a node runs.
type Software struct {
	Name     string `json:"name"`
	Version  string `json:"version"`
	Revision string `json:"revision,omitzero"`
	Go       string `json:"go"`
}

// LocalLog is the log that a node signs itself.
type LocalLog struct {
	Origin string `json:"origin"`
	Key    string `json:"key"` // a verifier key (C2SP signed-note): translog.ParseVerifierKey
	Size   uint64 `json:"size"`
	State  string `json:"state"` // LogOpen, LogUnconfirmed or LogFrozen
}

// The states of a node's local log.
const (
	LogOpen        = "open"
	LogUnconfirmed = "unconfirmed" // it takes nothing until a peer has confirmed where it ends
	LogFrozen      = "frozen"      // it showed two histories, and takes nothing any more
)

// Federation is a node's part among others.
type Federation struct {
	Mirrors int     `json:"mirrors"` // logs of other nodes that it holds
	Peers   int     `json:"peers"`
	Witness *string `json:"witness"` // the verifier key of its cosignatures; nil for none
}

// Policy is what a node accepts.
type Policy struct {
	Submission       string       `json:"submission"` // who can submit, in words
	ProtocolVersions []int        `json:"protocolVersions"`
	ClockSkewSeconds int          `json:"clockSkewSeconds"`
	CoreTypes        []string     `json:"coreTypes"`
	Issuers          IssuerPolicy `json:"issuers"`
	// PrivateFileNames means that the node never publishes the file names that its issuers send.
	PrivateFileNames bool `json:"privateFileNames"`
	// Runs means that the node keeps its issuers' runs, saved rules and choices of no content codes.
	// Earlier releases do not.
	Runs bool `json:"runs,omitzero"`
}

// IssuerPolicy is what a node asks of the issuers whose home it is.
type IssuerPolicy struct {
	RequirePlan          bool `json:"requirePlan"`
	ActivityAssertions   int  `json:"activityAssertions"`
	ActivityDays         int  `json:"activityDays"`
	DomainRecheckSeconds int  `json:"domainRecheckSeconds"`
	TokenLifeSeconds     int  `json:"tokenLifeSeconds"`
	AssertionSkewSeconds int  `json:"assertionSkewSeconds"`
}

// Limits bound requests and answers.
type Limits struct {
	ClaimBytes        int      `json:"claimBytes"`
	MetadataBytes     int      `json:"metadataBytes"`
	Depth             int      `json:"depth"`
	BatchClaims       int      `json:"batchClaims"`
	PageClaims        int      `json:"pageClaims"`
	LogEntries        int      `json:"logEntries"`
	FetchRecords      int      `json:"fetchRecords"`
	PayloadBytes      int      `json:"payloadBytes"`
	LookupHashes      int      `json:"lookupHashes"`
	LookupShown       int      `json:"lookupShown"`
	LookupShownOfHome int      `json:"lookupShownOfHome"`
	PageAssertions    int      `json:"pageAssertions"`
	IssuerKeys        int      `json:"issuerKeys"`
	APIKeys           int      `json:"apiKeys"`
	Budgets           []Budget `json:"budgets"`
}

// Budget is a limit of requests in time: a token bucket.
type Budget struct {
	Name      string  `json:"name"`
	PerSecond float64 `json:"perSecond"` // 0: no limit
	Burst     int     `json:"burst"`
	Per       string  `json:"per"` // who has one each: "client", "domain" or "issuer"
}

// Storage is what a node holds.
type Storage struct {
	Claims   uint64 `json:"claims"`
	Erased   uint64 `json:"erased"`
	ReadOnly bool   `json:"readOnly"`

	Selection *Selection `json:"selection,omitempty"` // nil: the node keeps all claims
}

// Selection says which claims of other nodes' logs a partial node keeps. It always keeps its own log's
// records, and all records that are not claims.
type Selection struct {
	AssertionsOnly bool     `json:"assertionsOnly"`    // it keeps none of them
	Domains        []string `json:"domains,omitempty"` // only those of these domains and their subdomains
	Days           int      `json:"days,omitempty"`    // only those that were logged in the last so many days
	// Widening is set while the node fetches claims that it left out earlier. EntriesLeft is the number
	// of log entries that it still has to visit for that.
	Widening    bool   `json:"widening"`
	EntriesLeft uint64 `json:"entriesLeft,omitempty"`
}

// Node returns the node's description of itself.
func (c *Client) Node(ctx context.Context) (*Node, error) { return get[Node](ctx, c, "/node", nil) }

// Health returns nil if the node's process answers. It asks only once unless you set [Options.Patience].
func (c *Client) Health(ctx context.Context) error {
	_, err := get[struct {
		Status string `json:"status" answer:"required"`
	}](ctx, c, "/healthz", nil)
	return err
}

// Readiness says whether a node can take claims now.
type Readiness struct {
	Error  string  `json:"error,omitzero"`
	Hint   string  `json:"hint,omitzero"`
	Ready  bool    `json:"ready" answer:"required"`
	Checks []Check `json:"checks"`
}

// Check is one condition of a node's readiness.
type Check struct {
	Name   string `json:"name"`
	OK     bool   `json:"ok"`
	Detail string `json:"detail,omitzero"`
}

// Ready asks whether the node can take claims now. That it cannot is a result, not an error.
func (c *Client) Ready(ctx context.Context) (*Readiness, error) {
	r := &Request{Path: "/readyz"}
	answer, err := c.once(ctx, r)
	if err != nil {
		return nil, err
	}
	ready := new(Readiness)
	if answer.Status == http.StatusServiceUnavailable {
		if err := json.Unmarshal(answer.Body, ready); err != nil || len(ready.Checks) == 0 {
			return nil, answer.Err() // a proxy's, as it seems
		}
		return ready, nil
	}
	if err := answer.decode(r, ready); err != nil {
		return nil, err
	}
	return ready, nil
}

// Peers are a node and its peers.
type Peers struct {
	Domain  string `json:"domain"`
	Origin  string `json:"origin"` // of its local log
	Network string `json:"network"`
	Stopped string `json:"stopped"` // why its local log takes nothing; "" while it does
	Peers   []Peer `json:"peers" answer:"required"`
}

// Peer is the state of a peer.
type Peer struct {
	Domain   string `json:"domain"` // "" for an address that nothing was read from yet
	Address  string `json:"address"`
	Origin   string `json:"origin"`
	URL      string `json:"url"`
	Admitted bool   `json:"admitted"`
	State    string `json:"state"`    // in words
	Software string `json:"software"` // and its version, as it says itself; "" if it does not

	LastContact  time.Time `json:"lastContact"`
	NextTry      time.Time `json:"nextTry"` // set while the peer is left alone after failures
	LastError    string    `json:"lastError"`
	Failures     int       `json:"failures"`  // since it last answered
	Complaint    string    `json:"complaint"` // what it did wrong although it answers, or what holds its log up
	ComplainedAt time.Time `json:"complainedAt"`
	BytesIn      int64     `json:"bytesIn"`
	BytesOut     int64     `json:"bytesOut"`

	DescriptorExpires  time.Time `json:"descriptorExpires"`
	DescriptorSequence uint64    `json:"descriptorSequence"`
	Hints              string    `json:"hints"` // what the hint channel reports of it, in words

	MirroredSize   uint64    `json:"mirroredSize"` // entries of its log that are held here
	CheckpointSize uint64    `json:"headSize"`     // of the newest checkpoint that is known
	LagEntries     uint64    `json:"lagEntries"`   // entries not copied yet; their records follow later
	LagSeconds     float64   `json:"lagSeconds"`
	ProcessedSize  uint64    `json:"settledSize"`
	Quarantined    int       `json:"quarantined"`  // records whose key cannot be found now
	Missing        int       `json:"missing"`      // records that nobody has sent so far
	Frozen         string    `json:"frozen"`       // why its log is; "" while it is not
	CosignedUpTo   uint64    `json:"cosignedUpTo"` // the size of the node's own log that it cosigned
	CosignedAt     time.Time `json:"cosignedAt"`
	// Refused counts the records in its log that the node has refused or given up on.
	Refused uint64 `json:"refused,omitzero"`
	// MissingLogs counts the wanted logs that the peer lists or wrote, and that the node does not hold.
	MissingLogs int `json:"missingLogs,omitempty"`
	// Closed means that the peer has been silent for 30 days, and has not returned with a key that is trusted.
	Closed bool `json:"closed,omitzero"`
	// OtherKey is the fingerprint of an unlinked key that has answered since, and awaits the operator's consent.
	OtherKey string `json:"otherKey,omitzero"`
}

// Peers returns the state of the node's peers.
func (c *Client) Peers(ctx context.Context) (*Peers, error) { return get[Peers](ctx, c, "/peers", nil) }

// KeyReport is what a domain publishes, as a node found it, and what nodes have logged of it.
type KeyReport struct {
	Domain    string        `json:"domain"`
	Keys      []DomainKey   `json:"keys" answer:"required"`
	Agreement string        `json:"agreement"` // of the two channels: agree, disagree, single, none or unknown
	WellKnown ChannelReport `json:"wellKnown"`
	DNS       ChannelReport `json:"dns"`
	Findings  []KeyFinding  `json:"findings"`
	FetchedAt time.Time     `json:"fetchedAt"`
	ExpiresAt time.Time     `json:"expiresAt"` // when the node looks again

	History     []KeyObservation `json:"history"`     // newest first
	HistoryNext string           `json:"historyNext"` // the cursor of the next page; "" for none
	// KeyFacts has the keys that the domain publishes, and then those that declarations name.
	KeyFacts []KeyFacts `json:"keyFacts,omitempty"`
	// Use is what the key that the parameter "key" names has signed. It is nil without that parameter.
	Use *KeyUse `json:"use,omitempty"`
}

// DomainKey is a key that a domain publishes.
type DomainKey struct {
	Public      string             `json:"pub"`
	Fingerprint string             `json:"fingerprint"`
	Algorithm   string             `json:"alg"`
	Created     time.Time          `json:"created"`
	Expires     time.Time          `json:"expires"` // zero: never
	Channels    []protocol.Channel `json:"channels"`
}

// ChannelReport is what one of a domain's channels has.
type ChannelReport struct {
	Status     string      `json:"status"` // ok, absent, unreachable, refused or invalid
	Where      string      `json:"where"`
	Detail     string      `json:"detail"`
	Keys       []DomainKey `json:"keys"`
	Problems   []string    `json:"problems"` // entries that are ignored, and why
	TTLSeconds int64       `json:"ttlSeconds"`
	DNSSEC     bool        `json:"dnssec"`
	Notes      []string    `json:"notes"`
	CNAMEs     []string    `json:"cnames"`
}

// KeyFinding is a remark for the person who runs a domain.
type KeyFinding struct {
	Channel protocol.Channel `json:"channel"` // "": the domain as a whole
	Level   string           `json:"level"`   // pass, warn or fail
	Message string           `json:"message"`
	Fix     string           `json:"fix"` // the record or document to set
}

// KeyObservation is a node's logged statement that a domain published a key.
type KeyObservation struct {
	Observer    string             `json:"observer"` // the domain of the node that looked
	Fingerprint string             `json:"fingerprint"`
	Public      string             `json:"pub"`
	Channels    []protocol.Channel `json:"channels"`
	DNSSEC      bool               `json:"dnssec"`
	FirstSeen   time.Time          `json:"firstSeen"`
	LastSeen    time.Time          `json:"lastSeen"`
	Gone        bool               `json:"gone"` // a later look did not find it
	Created     time.Time          `json:"created"`
	Expires     time.Time          `json:"expires"`
	Log         string             `json:"log"`
	Index       uint64             `json:"index"`
	Observation string             `json:"observation"` // as signed: protocol.ParseRecord
}

// DomainKeys returns what a domain publishes. history is "" or the HistoryNext of an earlier
// answer.
func (c *Client) DomainKeys(ctx context.Context, domain, history string) (*KeyReport, error) {
	return get[KeyReport](ctx, c, path("domains", domain, "keys"), query("history", history))
}
