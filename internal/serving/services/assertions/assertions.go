// Package assertions accepts what issuers assert about files, and answers who asserts what.
//
// An assertion is a payload that its issuer signed (docs/spec/protocol.md, Assertions): a statement
// about one artifact, which its SHA-256 identifies. Only the issuer's home node accepts it and
// appends it to its log, which other nodes copy. It is never changed and never deleted. Its issuer
// can revoke it, supersede it by another, or have the home edit its unsigned metadata. Each of
// these is a record of its own.
//
// A home checks a submission in this order and answers with the first failure: the body is
// well-formed; the issuer's home is this node; the API key belongs to the issuer; the issuer is
// known; its status and plan allow the action; the timestamp is within five minutes of the node's
// clock; the signature verifies with a key of the issuer that is valid now. The rest is done for
// one write about an artifact at a time: a payload that is already held gets the first answer
// again; the assertions that the payload refers to are held and about the same artifact; the issuer
// has no other active assertion of the type; the limits for one artifact hold.
//
// Answers are the same on every node, since they come from records that the node verified itself. The
// exception is what a node's operator withholds, and the answer then says so.
// The package writes them as JSON, or returns them as the types of package client for pages. HTTP,
// rate limits and API keys are left to its caller.
package assertions

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/internal/serving/logs/changelist"
	"mirnode/internal/serving/moderation/block"
	"mirnode/internal/serving/moderation/restore"
	"mirnode/internal/serving/moderation/withholding"
	"mirnode/internal/serving/services/hosted"
	"mirnode/internal/serving/services/issuers"
	"mirnode/protocol"
	"mirnode/store"
)

// Issuers returns the state of the issuers whose assertions are shown. Issuer answers without the
// network, and with store.ErrNotFound if no record of the issuer is held. It is called from several
// goroutines.
type Issuers interface {
	Issuer(ctx context.Context, id string) (*issuers.State, error)
	// CheckFirst puts an issuer's domain at the front of those that wait for their check.
	CheckFirst(id string)
	// Changes counts the changes to what is known of issuers.
	Changes() uint64
}

// HostedIssuers has the issuers whose home is this node. A *hosted.Issuers is one. It is called
// from several goroutines.
type HostedIssuers interface {
	// May reports whether the issuer may do this: nil, or an error for the caller, usually a
	// *hosted.refusal.
	May(id string, action hosted.Action) error
	// LockRecord keeps the issuer's record unchanged until release is called.
	LockRecord(ctx context.Context, id string) (release func(), err error)
}

// Options are the settings of a Service.
type Options struct {
	Store   *store.Store // not nil
	Issuers Issuers      // not nil
	// Hosted and Sign are needed for writing. A node without a domain has neither, since no
	// issuer's home is there.
	Hosted HostedIssuers
	// Sign signs an edit with the node's key.
	Sign func(protocol.MetadataEditDraft) (*protocol.MetadataEdit, error)
	// Home is the node's domain in lower case, or empty.
	Home string
	// Network is the node's network, for the edits that it signs.
	Network protocol.Network
	// NodeURL returns the URL of a node's API, as in https://node2.test, or "" if it is not known.
	// Default: never known.
	NodeURL func(home string) string
	// Blocks has the issuers whose records the node may lack. Default: none.
	Blocks *block.List
	// LookupURL is the base of the public look-up links, without a final slash. If it is empty,
	// links begin with a slash.
	LookupURL string
	Logger    *slog.Logger     // default: nothing is logged
	Now       func() time.Time // default: time.Now
	// Clock returns why the clock is known to be wrong, or nil. What would be refused for its time
	// gets this error then. Default: always nil.
	Clock func() error
	// Withheld has what the operator withholds. Default: nothing.
	Withheld *withholding.List
	// Revocations is the journal that lets the node notice if a restore loses a revocation or a denial.
	// Default: none.
	Revocations *restore.Journal
}

// Service accepts assertions and answers look-ups. It is safe for concurrent use.
type Service struct {
	store     *store.Store
	issuers   Issuers
	blocks    *block.List
	hosted    HostedIssuers
	sign      func(protocol.MetadataEditDraft) (*protocol.MetadataEdit, error)
	home      string
	network   protocol.Network
	nodeURL   func(home string) string
	lookupURL string
	logger    *slog.Logger
	now       func() time.Time
	clock     func() error
	journal   *restore.Journal

	withheld     *withholding.List
	withheldSeqs sync.Map // ID → Seq in the store, of the assertions that have been withheld as a whole

	withheldAuthors sync.Map // ID → issuer's ID, of the same assertions

	changes *changelist.List
	news    atomic.Uint64 // see countNews

	locks *locks
	pages sync.Pool // of *page
}

// New returns a Service. The error names the missing option.
func New(o Options) (*Service, error) {
	if o.Store == nil || o.Issuers == nil {
		return nil, errors.New("assertions: a store and the issuers are needed")
	}
	if (o.Hosted == nil) != (o.Sign == nil) || o.Home == "" && o.Hosted != nil {
		return nil, errors.New("assertions: accepting assertions needs a domain, hosted issuers and a signing key")
	}
	if o.NodeURL == nil {
		o.NodeURL = func(string) string { return "" }
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.Clock == nil {
		o.Clock = func() error { return nil }
	}
	s := &Service{
		store: o.Store, issuers: o.Issuers, blocks: o.Blocks,
		hosted: o.Hosted, sign: o.Sign, home: o.Home, network: o.Network,
		nodeURL: o.NodeURL, lookupURL: o.LookupURL, logger: o.Logger, now: o.Now, clock: o.Clock,
		withheld: o.Withheld, journal: o.Revocations, locks: newLocks(),
	}
	s.changes = changelist.New(o.Store, listSource{s}, o.Now)
	s.pages.New = func() any { return newPage(o.Withheld, o.Blocks) }
	return s, nil
}
