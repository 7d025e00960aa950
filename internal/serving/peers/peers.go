// Package peers finds a node's peers, decides which are admitted, and sends them requests.
//
// A node describes itself in a signed descriptor ([protocol.Descriptor]): its URL, and the name and
// key of its log. Descriptors are found at the hosts that SRV `_mir-node._tcp.{domain}` names, at
// https://{domain}/.well-known/mir-node.json, at addresses that the operator gives, and at other
// peers (GET /peers/descriptors). The source proves nothing; the signature does, under a key that
// the domain publishes.
//
// # Admission
//
// A descriptor is checked in this order. Only the last step costs look-ups, so that nobody can make
// a node look up many domains:
//
//	valid, of this network, not expired, and newer than the known one
//	allowed by the operator's policy (allowlist or open, and blocks)
//	within the bounds on all peers and on names below one registrable domain
//	signed with a key that its domain publishes
//
// Nothing in memberlist's messages admits or removes a peer.
//
// # Health
//
// A peer's health comes from this node's own requests to it: the [Client] calls [Registry.Report]
// for each. The store keeps it with the descriptors, and [Registry.Status] shows it.
//
// # Types
//
// [Registry] lists the peers, [Client] sends them requests, [Self] makes this node's own
// descriptor, and [Clocks] compares clocks.
package peers

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"time"

	"golang.org/x/mod/sumdb/note"

	"mirnode/protocol"
	"mirnode/verifier"
)

// Bounds of what is kept for peers.
const (
	// DefaultMaxPeers bounds the peers that are admitted.
	DefaultMaxPeers = 256
	// DefaultPerRegistrableDomain bounds the admitted peers below one registrable domain. Peers
	// that the operator named do not count.
	DefaultPerRegistrableDomain = 4
	// MaxEpochs bounds the newest logs of one peer that are followed by its descriptors. A peer may
	// have any number of older ones, which are taken as retired logs.
	MaxEpochs = 8
	// MaxEarlier bounds those of them that are older than the first known descriptor.
	MaxEarlier = 3
	// MaxRaises bounds the logs that a peer may begin within RaiseWindow, since each needs a
	// mirror.
	MaxRaises   = 3
	RaiseWindow = 24 * time.Hour
	// MaxDescriptors bounds the descriptors that are read from one answer to GET
	// /peers/descriptors.
	MaxDescriptors = 512
	// MaxDescriptorsBytes bounds such an answer.
	MaxDescriptorsBytes = 4 << 20
	// maxVerifications bounds the unknown descriptors of one such answer that are verified, since
	// each may cost look-ups.
	maxVerifications = 16
)

// Peer is an admitted node. It is a snapshot and does not change.
type Peer struct {
	Domain     string            // in lower case
	Origin     protocol.Origin   // its current log
	URL        string            // https://host or https://host:port
	LogKey     ed25519.PublicKey // of its current log
	Verifier   note.Verifier     // checks the checkpoints of its current log
	Descriptor *protocol.Descriptor
	Configured bool // the operator named its domain or address, and it has not closed
}

// Admission is the policy that decides whose logs are mirrored.
type Admission string

// The policies.
const (
	Allowlist Admission = "allowlist" // only the domains and addresses that the operator named
	Open      Admission = "open"      // every node with a valid descriptor of this network, within the bounds
	// Transitive admits the same peers as Allowlist, and also follows the logs that they mirror; see [RelayedLog].
	Transitive Admission = "transitive"
)

// ParseAdmission parses a policy.
func ParseAdmission(s string) (Admission, error) {
	switch a := Admission(s); a {
	case Allowlist, Open, Transitive:
		return a, nil
	}
	return "", fmt.Errorf("%q is not an admission policy: use %q, %q or %q", s, Allowlist, Transitive, Open)
}

// Finder finds and fetches descriptors. [*discovery.PeerClient] implements it. It is safe for
// concurrent use.
type Finder interface {
	// NodeURLs returns the URLs where a domain's descriptor may be, best first. It may return URLs
	// together with an error.
	NodeURLs(ctx context.Context, domain string) ([]string, error)
	// Document fetches a small document. body is set only with status 200.
	Document(ctx context.Context, url string) (body []byte, status int, err error)
	// HomeNodes returns the hosts that a domain's SRV records name.
	HomeNodes(ctx context.Context, domain string) ([]string, error)
}

// StatementVerifier verifies that a statement is signed with its domain's key. [*verifier.Verifier]
// implements it. It is safe for concurrent use.
type StatementVerifier interface {
	VerifyStatement(ctx context.Context, s protocol.Statement) (verifier.Verdict, error)
}

// State stores small values durably. [*store.Store] implements it. PutState with an empty value
// deletes the key. It is safe for concurrent use.
type State interface {
	PutState(ctx context.Context, space, key string, value []byte) error
	State(space string) (map[string][]byte, error)
}

// stateSpace is the state that holds the registry's entries, by domain.
const stateSpace = "peers"

// Refusal says why a descriptor is not admitted, as text for the operator.
type Refusal struct{ Reason string }

// Error returns the reason.
func (r *Refusal) Error() string { return r.Reason }

func refuse(format string, args ...any) error { return &Refusal{fmt.Sprintf(format, args...)} }

// ErrUnknown is returned for a domain that is not in the registry.
var ErrUnknown = errors.New("no such peer")
