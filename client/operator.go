package client

import (
	"context"
	"time"

	"mirnode/protocol"
)

// Operator speaks to a node's operator listener. That listener has no log-in: everybody who
// can connect to it can do all of this. It is safe for concurrent use.
type Operator struct{ client *Client }

// NewOperator returns a client of the operator listener at this URL. For a unix socket give an HTTP
// client whose transport connects to it, and http://localhost as the URL.
func NewOperator(listener string, o Options) (*Operator, error) {
	c, err := New(listener, o)
	if err != nil {
		return nil, err
	}
	return &Operator{c}, nil
}

// Do is [Client.Do] for the operator's routes.
func (o *Operator) Do(ctx context.Context, r Request) (*Answer, error) { return o.client.Do(ctx, r) }

// Metrics returns the node's metrics in the text format of Prometheus.
func (o *Operator) Metrics(ctx context.Context) ([]byte, error) {
	return o.client.read(ctx, Request{Path: "/metrics"})
}

// Status is a node's state, for its operator.
type Status struct {
	Node          Node            `json:"node" answer:"required"`
	Ready         bool            `json:"ready"`
	Checks        []Check         `json:"checks"`
	UptimeSeconds int64           `json:"uptimeSeconds"`
	Keys          KeyLookupStatus `json:"keys"`
	Store         StoreStatus     `json:"store"`
	Logs          []HeldLog       `json:"logs"`
	Peers         []Peer          `json:"peers"`
	Machine       Machine         `json:"machine"`
	Mail          *MailStatus     `json:"mail"` // nil: the node sends no mail

	Objections []Objection       `json:"objections,omitempty"`       // the oldest first
	Resets     []UnfinishedReset `json:"unfinishedResets,omitempty"` // the oldest first
	Bars       []Bar             `json:"bars,omitempty"`             // the oldest first

	MissingLogs []MissingLog `json:"missingLogs,omitempty"`
	Quarantined uint64       `json:"quarantined"` // records of all logs that cannot be verified yet

	Coverage *CoverageDetails `json:"coverage,omitempty"` // nil for a node without a domain

	// Problems lists what the operator should act on, the most urgent first.
	// It is empty for a healthy node.
	Problems []Problem `json:"problems"`
}

// Problem is something that is wrong with a node, and that its operator can do something about.
type Problem struct {
	// Name is stable, such as "disk-full", and holds no domain or ID. Several problems can have the same name.
	Name    string `json:"name"`
	Message string `json:"message"` // one sentence, whose wording may change
	Remedy  string `json:"remedy"`  // what to do; it may have several lines
}

// MissingLog is a log that a node knows of and does not hold, or holds only in part.
type MissingLog struct {
	Origin string `json:"origin"`
	Size   uint64 `json:"size"` // the most entries that a peer lists; 0 if no peer lists the log
	Held   uint64 `json:"held"`
	// Wanted is false for the log of a running node that is not a peer.
	Wanted bool     `json:"wanted"`
	Reason string   `json:"reason"`
	Peers  []string `json:"peers,omitempty"` // the domains of the peers that list the log or wrote it
}

// Observer is a node whose signed observations have a vote.
type Observer struct {
	Domain string `json:"domain"`
	Role   string `json:"role"` // "named", "past" or "inherited"
	// Sizes has how many entries of each log count, by origin. All entries of a named observer do.
	Sizes map[string]uint64 `json:"sizes,omitempty"`
}

// Machine is what a node depends on besides its store and peers.
type Machine struct {
	Resolvers       []string  `json:"resolvers,omitempty"` // none: the system's
	DiskFree        uint64    `json:"diskFreeBytes"`       // where the data is
	DiskBytes       uint64    `json:"diskBytes"`
	CertificateEnds time.Time `json:"certificateEnds,omitzero"` // zero: it has none
	// CertificateStarts is when the certificate became valid.
	CertificateStarts time.Time `json:"certificateStarts,omitzero"`

	// Database is set if the data is in PostgreSQL. Process is then the host and the data folder of the process that
	// answers, and Leads whether it is the leader. A status is the leader's, but its Scrub and its members about
	// backups and earlier data are those of the process that was asked.
	Database bool   `json:"database,omitzero"`
	Process  string `json:"process,omitzero"`
	Leads    bool   `json:"leads,omitzero"`
	// Followers are the other processes that have contacted the leader within the last ten seconds.
	Followers []Follower `json:"followers,omitempty"`
	// RemovedPeers are the domains that peers.domains lists, although `mir admin peer remove` has removed them.
	RemovedPeers []string `json:"removedPeers,omitempty"`

	// WriteError is why the node cannot write, in the words of the disk or the database. WritesStalled is set once no
	// write has succeeded for 30 seconds, or records have kept failing for that long at a node that is still ready.
	WriteError    string `json:"writeError,omitzero"`
	WritesStalled bool   `json:"writesStalled,omitzero"`
	// WriteBug says that the cause of WriteError is a bug in the program. The node is read-only until it restarts.
	WriteBug bool `json:"writeBug,omitzero"`
	// Bugs lists the other nodes' data that a bug in the program keeps the node from reading.
	Bugs []Bug `json:"bugs,omitempty"`
	// MissingData says which of the open databases are no longer at their paths. The node is read-only meanwhile.
	MissingData string `json:"missingData,omitzero"`
	// KeyFileError is why the next start could not read the node's key from data_dir. It is "" if node_key is set.
	KeyFileError string `json:"keyFileError,omitzero"`
	// CertificateFileError is why the node could not load tls.cert and tls.key again, or "".
	CertificateFileError string `json:"certificateFileError,omitzero"`

	// Address is nil for a node without a domain, and for a copy of a node.
	Address *OwnAddress `json:"address,omitzero"`
	// DomainError is why a resolver that works for other names gives no answer for the node's own domain, or "".
	DomainError string `json:"domainError,omitzero"`
	// OutvotedClocks has a sentence about each named peer whose clock differs from this node's and from the majority.
	OutvotedClocks []string `json:"outvotedClocks,omitempty"`
	// UncleanStarts counts the recent starts that followed a crash. It is 0 until there are three within an hour, and
	// again after an hour without another.
	UncleanStarts int `json:"uncleanStarts,omitzero"`

	LastBackup         time.Time `json:"lastBackup,omitzero"`
	BackupEverySeconds int64     `json:"backupEverySeconds,omitzero"` // 0: none are scheduled
	BackupRecipients   []string  `json:"backupRecipients,omitempty"`
	BackupError        string    `json:"backupError,omitzero"` // of the last scheduled one

	// OldFiles names the files in data_dir from before the node's move to PostgreSQL. OldFilesUntil is when the node
	// will delete them. It is zero if they are left to the operator, and until the node's log has opened.
	OldFiles      []string  `json:"oldFiles,omitempty"`
	OldFilesUntil time.Time `json:"oldFilesUntil,omitzero"`
	// ReplacedData names the folders in data_dir with the data that restores have replaced. Only the operator
	// deletes them.
	ReplacedData []string `json:"replacedData,omitempty"`

	// UncheckedDomains is the number of issuers' domains that the node has not confirmed because it gets no
	// DNS answer for them. UncheckedExample is the first of them in alphabetical order.
	UncheckedDomains int    `json:"uncheckedDomains,omitzero"`
	UncheckedExample string `json:"uncheckedExample,omitzero"`

	// WaitingDomains is the number of issuers' domains that await their first check. WaitingSeconds is about
	// how long the limits on checks make the last of them wait.
	WaitingDomains int   `json:"waitingDomains,omitzero"`
	WaitingSeconds int64 `json:"waitingSeconds,omitzero"`

	// FullBounds are the bounds that keep the node from checking or remembering some issuers.
	FullBounds []FullBound `json:"fullBounds,omitempty"`
	// MemoryNeeded is the bytes of memory that the manual's formula gives for the node's data. MemoryLimit is the
	// bytes that the machine or the node's control group offers, or 0 if that is unknown.
	MemoryNeeded int64 `json:"memoryNeeded,omitzero"`
	MemoryLimit  int64 `json:"memoryLimit,omitzero"`

	// Scrub is nil until the node has read all of its data since it started.
	Scrub *Scrub `json:"scrub,omitzero"`
	// ReclaimableBytes is the unused space in files that are mostly empty, and should be compacted.
	ReclaimableBytes uint64 `json:"reclaimableBytes,omitzero"`

	// Publication says whether another node has this node's records. It is nil for a node without a domain.
	Publication *Publication `json:"publication,omitzero"`

	// Observers are the nodes that have a vote, and Quorum is how many of them must agree.
	Observers []Observer `json:"observers,omitempty"`
	Quorum    int        `json:"quorum,omitzero"`

	// Budgets is what domains have stored today. It is nil for a node that has no storage budgets.
	Budgets *StorageBudgets `json:"budgets,omitzero"`

	// ForeignLogs names the logs of another domain or network that an earlier release has mixed into the data.
	ForeignLogs []string `json:"foreignLogs,omitempty"`
	// Accounts is set if people can log in at this node.
	Accounts bool `json:"accounts,omitzero"`
	// StartAlone is the setting origin.start_alone, which must not stay set.
	StartAlone bool `json:"startAlone,omitzero"`
	// ProxyWarning is set if the node's environment names a proxy, which the node does not use.
	ProxyWarning string `json:"proxyWarning,omitzero"`
	// UntrustedProxy is a private address outside trusted_proxies that has sent forwarding headers, and has run
	// into a limit within the last hour. It is "" if there is none.
	UntrustedProxy string `json:"untrustedProxy,omitzero"`

	// NoMail means that people can log in at the node, but that it has no way to send them email.
	NoMail bool `json:"noMail,omitzero"`

	// RevocationsError is why the file of revocations cannot be read or written, or "".
	RevocationsError string `json:"revocationsError,omitzero"`
	// Restore is set from a restore until the operator acknowledges it.
	Restore *Restore `json:"restore,omitzero"`

	// Witnesses are the independent witnesses that the node asks to cosign its log.
	Witnesses []WitnessStatus `json:"witnesses,omitempty"`

	// Lost lists the revocations and denials that a restore has lost and no peer has returned. It is set
	// only together with Restore.
	Lost []LostRecord `json:"lost,omitempty"`
}

// Follower is a process of a node on PostgreSQL that does not lead.
type Follower struct {
	Process string `json:"process"` // its host and its data folder
	// Differs names the settings in which it differs from the leader, among those that matter after a takeover.
	Differs    []string `json:"differs,omitempty"`
	StartAlone bool     `json:"startAlone,omitzero"` // it has the setting origin.start_alone
}

// OwnAddress is what a node has learned by sending challenges to its own public address.
type OwnAddress struct {
	URL     string `json:"url"`
	Process string `json:"process"` // the random ID with which this process answers GET /node/challenge
	// Reached is set if the address has ever led to the node, even before a restart. Otherwise Error may only mean
	// that the server cannot reach its own address.
	Reached bool   `json:"reached"`
	Error   string `json:"error,omitzero"` // why the last challenge failed
	// Limited is set if the last challenge got the status 429, which proves nothing.
	Limited bool `json:"limited,omitzero"`
}

// LostRecord is a record that a node had accepted before it was restored, and that only its issuer can
// sign again.
type LostRecord struct {
	// Revocation is true for the revocation of the assertion, and false if the assertion itself, a
	// denial, is lost.
	Revocation   bool   `json:"revocation"`
	AssertionID  string `json:"assertionId"`
	IssuerID     string `json:"issuerId"`
	ArtifactHash string `json:"artifactHash"`
}

// WitnessStatus is the result of a node's requests to an independent witness.
type WitnessStatus struct {
	Name         string    `json:"name"` // of its key
	URL          string    `json:"url"`
	CosignedSize uint64    `json:"cosignedSize"`        // 0 until it first cosigns
	CosignedAt   time.Time `json:"cosignedAt,omitzero"` // by the witness's clock
	Error        string    `json:"error,omitzero"`      // why the last request failed
	// Alarm is set from when the witness contradicts the node's log until it cosigns again.
	Alarm string `json:"alarm,omitzero"`
}

// Restore describes a restore that the operator has yet to review.
type Restore struct {
	// Noticed is when the node noticed the restore.
	Noticed time.Time `json:"noticed"`
	// Since is a time shortly before the restored copy was made. It is zero if that is not known.
	Since time.Time `json:"since,omitzero"`
	// Incomplete means that the node may not know of everything that was revoked since then.
	Incomplete bool `json:"incomplete,omitzero"`
	// Until is the time up to which the node knows of every revocation. It is zero if the node cannot
	// show that for any time after the copy was made.
	Until time.Time `json:"until,omitzero"`
}

// Acknowledgement is the answer of POST /admin/restore/acknowledge.
type Acknowledgement struct {
	// Acknowledged is false if no restore was waiting for a review.
	Acknowledged bool `json:"acknowledged" answer:"required"`
}

// KeyLookupStatus counts look-ups of domains' keys since the node's start.
type KeyLookupStatus struct {
	Lookups         int64 `json:"lookups"`
	Hits            int64 `json:"hits"`
	NegativeHits    int64 `json:"negativeHits"`
	Refetches       int64 `json:"refetches"`
	BudgetRefusals  int64 `json:"budgetRefusals"`
	BusyRefusals    int64 `json:"busyRefusals"`
	InFlight        int64 `json:"inFlight"`
	CachedDomains   int64 `json:"cachedDomains"`
	CachedNegatives int64 `json:"cachedNegatives"`
}

// StoreStatus describes a node's store.
type StoreStatus struct {
	LastSequence     uint64  `json:"lastSeq"`
	LogBytes         int64   `json:"logBytes"`
	IndexBytes       int64   `json:"indexBytes"`
	ClaimsToIndex    int64   `json:"claimsToIndex"`
	Commits          uint64  `json:"commits"`
	CommittedClaims  uint64  `json:"committedClaims"`
	QueueLength      int     `json:"queueLength"`
	LastFlushSeconds float64 `json:"lastMergeSeconds"`
	SlowedSeconds    float64 `json:"slowedSeconds"`
}

// HeldLog is how far a node has got with a log.
type HeldLog struct {
	Origin         string `json:"origin"`
	Own            bool   `json:"own"`
	Size           uint64 `json:"size"`
	CheckpointSize uint64 `json:"checkpointSize"`
	CosignedSize   uint64 `json:"cosignedSize"`
	Processed      uint64 `json:"settled"` // entries whose records have been verified, refused or given up
	Quarantined    uint64 `json:"quarantined"`
	Missing        uint64 `json:"missing"`
	Refused        uint64 `json:"refused"`
	GivenUp        uint64 `json:"givenUp"`
	Frozen         string `json:"frozen,omitzero"` // why; "" while it is not
}

// Status returns the node's state.
func (o *Operator) Status(ctx context.Context) (*Status, error) {
	return get[Status](ctx, o.client, "/admin/status", nil)
}

// RetryPeer has the node forget a peer's failures and ask it at once.
func (o *Operator) RetryPeer(ctx context.Context, domain string) error {
	_, err := post[PeerOrder](ctx, o.client, path("admin", "peers", domain, "retry"), nil)
	return err
}

// HostedIssuer is an issuer whose home the node is.
type HostedIssuer struct {
	ID             string                `json:"id"`
	Name           string                `json:"name"`
	Status         protocol.IssuerStatus `json:"status"`
	Home           string                `json:"home"`
	VerifiedBy     string                `json:"verifiedBy"`
	VerifiedAt     time.Time             `json:"verifiedAt"`
	Domain         string                `json:"domain"`
	Created        time.Time             `json:"created"`
	CreatedBy      string                `json:"createdBy"`    // the ID of an account; "": the operator
	Organisation   string                `json:"organisation"` // of people that it belongs to, or ""
	Plan           string                `json:"plan"`
	PlanUntil      time.Time             `json:"planUntil"`     // when it ends; zero: never
	Reason         string                `json:"reason"`        // of its status
	DomainChecked  time.Time             `json:"domainChecked"` // when its DNS record was last found
	NextCheck      time.Time             `json:"nextCheck"`
	SilentSince    time.Time             `json:"silentSince"` // since when its domain does not answer
	Disputed       time.Time             `json:"disputed"`
	Keys           []IssuerKey           `json:"keys"`
	PendingDomains []DomainTask          `json:"pendingDomains"`
	APIKeys        []APIKey              `json:"apiKeys"`
}

// HostedIssuerPage is one page of issuers, by their IDs.
type HostedIssuerPage struct {
	Issuers   []HostedIssuer `json:"issuers" answer:"required"`
	NextAfter string         `json:"nextAfter"` // "": there are no more
}

// HostedAnswer is the answer about one issuer.
type HostedAnswer struct {
	Issuer HostedIssuer `json:"issuer" answer:"required"`
	APIKey string       `json:"apiKey"` // of a new issuer, shown this once
	// Usage is what it may use and has used; nil for a new one.
	Usage   *Usage `json:"usage"`
	Warning string `json:"warning"` // of a plan that is no tier; "" for none
}

// CreateIssuer makes an issuer, and an API key that can do everything for it. The key is shown this
// once.
func (o *Operator) CreateIssuer(ctx context.Context, name string) (issuer *HostedIssuer, apiKey string, err error) {
	answer, err := post[HostedAnswer](ctx, o.client, "/admin/issuers", map[string]string{"name": name})
	if err != nil {
		return nil, "", err
	}
	return &answer.Issuer, answer.APIKey, nil
}

// SuspendedIssuers is the answer of [Operator.SuspendAccount].
type SuspendedIssuers struct {
	Account string   `json:"account"` // its ID
	Issuers []string `json:"suspended" answer:"required"`
}

// SuspendAccount suspends every issuer that an account created. The account is named by its e-mail
// address or its ID, and only by its ID if it was deleted. The reason is shown to the issuers.
func (o *Operator) SuspendAccount(ctx context.Context, account, reason string) (*SuspendedIssuers, error) {
	return post[SuspendedIssuers](ctx, o.client, path("admin", "accounts", account, "suspend"),
		map[string]string{"reason": reason})
}

// Scrub is the result of the last read of all of a node's data. Each backup is one.
type Scrub struct {
	Time   time.Time `json:"time"`
	Damage []string  `json:"damage,omitempty"` // in words for the operator; it may have been repaired since
}

// Bug says what a node cannot read because of a bug in its program. Either Log or Node is set.
type Bug struct {
	Log   string `json:"log,omitzero"`  // the origin of a log in which it cannot read a record
	Node  string `json:"node,omitzero"` // the domain or address of a node whose descriptor it cannot read
	Error string `json:"error"`
}
