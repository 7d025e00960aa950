package api

import (
	"context"

	"mirnode/api/internal/assertionapi"
	"mirnode/api/internal/issuerapi"
	"mirnode/api/internal/operator"
	"mirnode/api/internal/peerapi"
	"mirnode/api/internal/web"
	"mirnode/api/internal/webportal"
	"mirnode/gossip"
	"mirnode/internal/serving/rules/directory"
	"mirnode/internal/serving/rules/imports"
	"mirnode/internal/serving/rules/organisation"
	"mirnode/internal/serving/rules/savedproof"
	"mirnode/internal/serving/rules/solddomain"
	"mirnode/internal/serving/rules/verdict"
	"mirnode/internal/serving/services/assertions"
	"mirnode/internal/serving/services/events"
	"mirnode/internal/serving/services/hosted"
	"mirnode/internal/serving/services/issuers"
	"mirnode/protocol"
	"mirnode/store"
)

// optional has the methods that the released interfaces of Options do not ask for. Other programs
// may implement those interfaces, so they can never gain a method. A new method gets an interface
// in the package that calls it, a field here, and a line in each of the two lists below.
//
// A field is nil if the implementation lacks its methods, unless its comment names a substitute.
type optional struct {
	// These come from Options.Store.
	eventClaims events.Claims // or withoutErasures
	prefixes    web.Prefixes
	codes       imports.Codes

	// These come from Options.Assertions.
	typed      typedAssertions // or decoding, if the node keeps assertions
	filtered   assertionapi.FilteredLookups
	alike      assertionapi.AlikeLookups
	changes    assertionapi.ChangeLister
	statements directory.Assertions

	importLookups imports.Lookups
	portalLists   webportal.Lists

	// These come from Options.Issuers.
	profiles directory.Issuers
	anchors  issuerapi.Anchors
	sales    solddomain.Directory

	// These come from Options.Hosted.
	names       issuerapi.Names
	signingKeys organisation.SigningKeys
	suspender   operator.AccountSuspender

	// These come from Options.Federation.
	logList     peerapi.LogLister
	missingLogs operator.MissingLogs
	logKeys     savedproof.HeldLogs
	checkpoints verdict.HeldLogs
}

// The node's own implementations have all of these methods. Without this check, a changed signature
// would silently turn a feature off.
var _ = optional{
	eventClaims: (*store.Store)(nil),
	prefixes:    (*store.Store)(nil),
	typed:       (*assertions.Service)(nil),
	filtered:    (*assertions.Service)(nil),
	alike:       (*assertions.Service)(nil),
	changes:     (*assertions.Service)(nil),
	statements:  (*assertions.Service)(nil),
	profiles:    (*issuers.Directory)(nil),
	anchors:     (*issuers.Directory)(nil),
	sales:       (*issuers.Directory)(nil),
	names:       (*hosted.Issuers)(nil),
	signingKeys: (*hosted.Issuers)(nil),
	suspender:   (*hosted.Issuers)(nil),
	logList:     (*gossip.Federation)(nil),
	missingLogs: (*gossip.Federation)(nil),
	logKeys:     (*gossip.Federation)(nil),
	checkpoints: (*gossip.Federation)(nil),

	codes:         (*store.Store)(nil),
	portalLists:   (*assertions.Service)(nil),
	importLookups: (*assertions.Service)(nil),
}

// findOptional finds out which of the optional methods the given implementations have.
func findOptional(o *Options) (found optional) {
	found.eventClaims, _ = o.Store.(events.Claims)
	found.prefixes, _ = o.Store.(web.Prefixes)
	found.typed, _ = o.Assertions.(typedAssertions)
	found.filtered, _ = o.Assertions.(assertionapi.FilteredLookups)
	found.alike, _ = o.Assertions.(assertionapi.AlikeLookups)
	found.changes, _ = o.Assertions.(assertionapi.ChangeLister)
	found.statements, _ = o.Assertions.(directory.Assertions)
	found.codes, _ = o.Store.(imports.Codes)
	found.importLookups, _ = o.Assertions.(imports.Lookups)
	found.portalLists, _ = o.Assertions.(webportal.Lists)
	found.profiles, _ = o.Issuers.(directory.Issuers)
	found.anchors, _ = o.Issuers.(issuerapi.Anchors)
	found.sales, _ = o.Issuers.(solddomain.Directory)
	found.names, _ = o.Hosted.(issuerapi.Names)
	found.signingKeys, _ = o.Hosted.(organisation.SigningKeys)
	found.suspender, _ = o.Hosted.(operator.AccountSuspender)
	found.logList, _ = o.Federation.(peerapi.LogLister)
	found.missingLogs, _ = o.Federation.(operator.MissingLogs)
	found.logKeys, _ = o.Federation.(savedproof.HeldLogs)
	found.checkpoints, _ = o.Federation.(verdict.HeldLogs)

	if found.eventClaims == nil {
		found.eventClaims = withoutErasures{o.Store}
	}
	if found.typed == nil && o.Assertions != nil {
		found.typed = decoding{o.Assertions, found.filtered}
	}
	return found
}

// withoutErasures adapts a Store that lacks the method Erasures, which the interface does not ask
// for. Such a store refuses an erased claim when the claim is appended.
type withoutErasures struct{ ClaimReader }

// Erasures finds none.
func (withoutErasures) Erasures(_ context.Context, claims ...*protocol.Claim) ([]*store.ErasedError, error) {
	return make([]*store.ErasedError, len(claims)), nil
}
