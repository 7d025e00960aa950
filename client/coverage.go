package client

import (
	"context"
	"time"
)

// The values of [Coverage.State].
const (
	CoverageCurrent = "current" // all logs that count are held and up to date
	CoverageStale   = "stale"   // a log that counts has not been known to be up to date for a while
	CoveragePartial = "partial" // the node lacks a log that counts, or a part of one
)

// The reasons for which a log is [CoverageMissing], and answers are [CoveragePartial].
const (
	ReasonMissingLog = "missing-log" // the node has never held all of the log
	ReasonFork       = "fork"        // the log has signed two histories, and the fork is not resolved
	ReasonBehind     = "behind"      // the node has fewer entries than the log has signed for
	ReasonHeldBack   = "held-back"   // a record of an issuer is missing, in quarantine or postponed
)

// ReasonDamaged means that an answer is [CoveragePartial] because a record that it may depend on is
// damaged on the node's disk. No log counts as missing for this reason.
const ReasonDamaged = "damaged"

// ReasonCatchingUp means that an answer is [CoveragePartial] because it comes from a mirror that has not
// finished its first catch-up, which includes checking the issuers' domains.
const ReasonCatchingUp = "catching-up"

// Coverage says which part of the federation an answer draws on. It is the node's own unsigned
// statement. In answers about claims, a node without a domain or peers sends it only for
// [ReasonDamaged].
//
// A log counts if it is the node's own, or if a chain of operators who name each other as peers
// leads to it. The logs of other nodes are searched too, but their silence does not change State.
type Coverage struct {
	State string `json:"state"` // [CoverageCurrent], [CoverageStale] or [CoveragePartial]
	Logs  int    `json:"logs"`  // how many logs the answer draws on
	// CurrentAsOf is the time up to which the node has all entries of the logs that count, apart from
	// the missing ones. It is zero if there are no such logs.
	CurrentAsOf time.Time `json:"currentAsOf,omitzero"`
	Stale       int       `json:"stale,omitzero"`    // how many logs that count are stale
	Missing     int       `json:"missing,omitzero"`  // how many logs that count are missing
	SetAside    int       `json:"setAside,omitzero"` // how many other logs are stale or missing
	// Lacking is how many of the logs that are set aside have entries which a named peer holds and this
	// node does not. Unless it is zero, an empty answer does not mean that nobody has said anything.
	Lacking int `json:"lacking,omitzero"`
	// Reasons say why State is [CoveragePartial], with constants such as [ReasonFork], in alphabetical
	// order.
	Reasons []string `json:"reasons,omitempty"`
	// StaleHomes are the home nodes of issuers in this answer whose logs are silent, ended or set aside. The
	// node may not know of these issuers' latest revocations.
	StaleHomes []string `json:"staleHomes,omitempty"`
	// Silent describes the nodes of which this node has no recent news. It is nil if there are none.
	Silent *Silence `json:"silent,omitempty"`
	// CutOff means that more than half of the other nodes are silent, so the fault is probably here. It is
	// also set if all peers have closed.
	CutOff bool `json:"cutOff,omitzero"`
	// MirrorOf is set by a mirror, which has no domain and only reads other nodes' logs. It is the URL of a
	// public node, to which links that people share should lead.
	MirrorOf string `json:"mirrorOf,omitzero"`
	// Alone means that the node follows no other, so it has searched only its own records.
	Alone bool `json:"alone,omitzero"`
	// UnverifiedClaims means that this list or history may lack claims which the logs have, because the node
	// cannot confirm their keys. It does not change State, since any node can log such a claim.
	UnverifiedClaims bool `json:"unverifiedClaims,omitzero"`
}

// Silence describes the nodes whose logs have gone unconfirmed, by default for two minutes. It covers
// the nodes to which a chain of named peers leads.
type Silence struct {
	Nodes   int       `json:"nodes"`   // how many nodes are silent
	Of      int       `json:"of"`      // how many nodes there are, including the one that answers unless it is a mirror
	Since   time.Time `json:"since"`   // when the longest silence began
	Domains []string  `json:"domains"` // of the first eight silent nodes, in alphabetical order
}

// Incomplete reports whether the node says that it may have missed records. It is false for nil.
func (c *Coverage) Incomplete() bool { return c != nil && c.State != CoverageCurrent }

// OutOfDate reports whether the node itself is cut off or lacks records, so that another node may have
// a better answer. It is false for nil, and if only a few other nodes are silent. A stale node that
// does not say who is silent counts as out of date.
func (c *Coverage) OutOfDate() bool {
	if c == nil {
		return false
	}
	explained := c.State == CoverageStale && c.Silent != nil
	return c.CutOff || c.Incomplete() && !explained
}

// The values of [CoveredLog.Source].
const (
	SourceOwn     = "own"     // the node writes the log
	SourceNamed   = "named"   // the operator named the log's node as a peer
	SourceOpen    = "open"    // the open policy admitted the log's node as a peer
	SourceRelayed = "relayed" // the node fetches the log from its peers' mirrors
	SourceNone    = "none"    // the node does not follow the log
)

// The values of [CoveredLog.State], besides [CoverageCurrent] and [CoverageStale].
const (
	CoverageMissing = "missing" // the node lacks some or all of the log; see [CoveredLog.Reason]
	CoverageEnded   = "ended"   // the node holds the log, and does not expect it to grow
)

// The values of [CoveredLog.Health].
const (
	HealthInSync     = "in-sync"     // the node has all the entries that it knows of
	HealthCatchingUp = "catching-up" // the node is fetching entries
	HealthNoContact  = "no-contact"  // the log's node does not answer, or there is no news of the log
	HealthIncomplete = "incomplete"  // the node lacks records that following the log does not bring
	HealthEnded      = "ended"       // the node does not expect the log to grow
)

// The values of [CoveredLog.Cause], besides the reasons such as [ReasonFork].
const (
	CauseUnreachable = "unreachable" // the last request to the log's node has failed
	CauseNoNews      = "no-news"     // nobody has confirmed the log lately
	CauseRelayDown   = "relay-down"  // the log comes from its own node, because its relay does not answer
)

// CoveredLog is one log that a node holds or knows of.
type CoveredLog struct {
	Origin string `json:"origin,omitzero"` // "" for a named peer that was never found
	Domain string `json:"domain"`          // of the log's node, or the address at which it is sought
	Source string `json:"source"`
	State  string `json:"state"`
	Reason string `json:"reason,omitzero"` // why State is [CoverageMissing], such as [ReasonFork]
	Counts bool   `json:"counts"`          // whether its state decides [Coverage.State]
	Size   uint64 `json:"size"`            // the entries that the node has processed
	// CurrentAsOf is the latest time at which the log is known to have had no more than Size entries.
	CurrentAsOf time.Time `json:"currentAsOf,omitzero"`
	// NamedAt is the latest time at which a chain of named peers is known to have led to the log.
	NamedAt time.Time `json:"namedAt,omitzero"`
	// Waiting is how many of the processed records are not served, because they are quarantined or
	// their bodies are missing.
	Waiting uint64 `json:"waiting,omitzero"`
	// Health is the log's condition as the operator sees it, such as [HealthInSync]. It changes at once,
	// whereas State allows for delays. It is "" if the node does not say.
	Health string `json:"health,omitzero"`
	Cause  string `json:"cause,omitzero"` // of Health, such as [CauseUnreachable]
	Error  string `json:"error,omitzero"` // for CauseUnreachable, what went wrong, as readable text
	// KnownSize is a size above Size that the log had reached by KnownAt. Both are zero unless the node
	// has been waiting for those entries.
	KnownSize uint64    `json:"knownSize,omitzero"`
	KnownAt   time.Time `json:"knownAt,omitzero"`
	// Closed and OtherKey are as in [Peer], for the node of a named or relayed log.
	Closed   bool   `json:"closed,omitzero"`
	OtherKey string `json:"otherKey,omitzero"`
}

// CoverageDetails lists the logs behind a [Coverage].
type CoverageDetails struct {
	Time time.Time `json:"time"` // by the node's clock
	// StaleAfterSeconds is the age of CurrentAsOf at which a log becomes stale.
	StaleAfterSeconds float64      `json:"staleAfterSeconds"`
	Coverage          Coverage     `json:"coverage" answer:"required"`
	Logs              []CoveredLog `json:"logs"` // sorted by domain and origin
}

// Coverage returns the logs that the node holds or knows of, and how current each of them is.
func (c *Client) Coverage(ctx context.Context) (*CoverageDetails, error) {
	return get[CoverageDetails](ctx, c, "/coverage", nil)
}
