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

// Coverage says which part of the federation an answer draws on. It is the node's own unsigned
// statement. Older nodes send none, and a node without a domain sends it only for [ReasonDamaged].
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
	// order. Older nodes give none.
	Reasons []string `json:"reasons,omitempty"`
	// StaleHomes are the home nodes of issuers in this answer whose logs are set aside. The node may
	// not know of these issuers' latest revocations.
	StaleHomes []string `json:"staleHomes,omitempty"`
}

// Incomplete reports whether the node says that it may have missed records. It is false for nil.
func (c *Coverage) Incomplete() bool { return c != nil && c.State != CoverageCurrent }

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
