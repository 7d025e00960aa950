// Package evidence keeps a node's proof out of its checker's reach. The node may have written any of
// it, so a [Store] cannot be iterated over, and hands out a record in only two ways:
//
//   - as an [Entry] of a list that leads to the verified head of a [Log], or
//   - as a declaration that verifies with a key which the caller supplies.
//
// It also resolves IDs and tokens, which are hashes and need no further proof, and it suggests IDs to
// examine. docs/spec/proofs.md has the steps that use it.
package evidence

import (
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/format/vindex"
	"mirnode/protocol"
)

// Reader has what the reader knows without the node. All its fields are required.
type Reader struct {
	Keys    func(domain string) ([]protocol.DomainKey, error)
	Network protocol.Network
	Now     time.Time
	MaxAge  time.Duration // of the head of a log that is still open
}

// Store has the bytes of one proof. It is not safe for concurrent use.
type Store struct {
	reader  Reader
	given   map[string]client.IndexedLog // by origin
	epochs  map[string]int               // the latest that the proof mentions, by node
	heads   map[string]*head             // those that have been examined, by origin
	records map[string]client.Record     // by hash
	parsed  map[string]protocol.Record   // by hash

	homes    map[string]string    // by ID
	holders  map[[2]string]string // IDs by domain and token
	movedTo  map[string][]string  // IDs by ID
	departed map[string][]string  // IDs by node

	unverified map[string][]protocol.Record // by the fingerprint of their alleged signer
	declared   map[string]Declarations      // by fingerprint
}

// NewStore files a proof. It adds a gap for a body that does not match its hash.
func NewStore(index *client.IndexProof, reader Reader, gaps *Gaps) *Store {
	s := &Store{
		reader: reader, given: map[string]client.IndexedLog{}, epochs: map[string]int{}, heads: map[string]*head{},
		records: map[string]client.Record{}, parsed: map[string]protocol.Record{},
		homes: map[string]string{}, holders: map[[2]string]string{},
		movedTo: map[string][]string{}, departed: map[string][]string{},
		unverified: map[string][]protocol.Record{}, declared: map[string]Declarations{},
	}
	for _, record := range index.Records {
		if record.Body != "" && s.Add([]byte(record.Body)) != record.Hash {
			gaps.Add(Gap{Verdict: Invalid}, "A record in the proof does not match its hash.")
			continue
		}
		s.records[record.Hash] = record
	}
	for _, log := range index.Logs {
		s.given[log.Origin] = log
		// The signer's name reveals a later log, even if the node leaves that log out.
		for _, name := range []string{log.Origin, vindex.HeadSigner([]byte(log.Head))} {
			if origin, err := protocol.ParseOrigin(name); err == nil && origin.Network == reader.Network {
				s.epochs[origin.Domain] = max(s.epochs[origin.Domain], origin.Epoch)
			}
		}
	}
	return s
}

var kinds = []protocol.Kind{
	protocol.KindAssertion, protocol.KindIssuer, protocol.KindRevocation, protocol.KindDirectRevocation,
	protocol.KindMove, protocol.KindIssuerKeyRevocation, protocol.KindEndorsement, protocol.KindPredecessor,
	protocol.KindDomainChange, protocol.KindKeyRevocation, protocol.KindKeyCompromise, protocol.KindKeySuccession,
}

// Add files a further record, and returns its hash in hex. Call it before any other method.
func (s *Store) Add(body []byte) string {
	hash := hexOf(sha256.Sum256(body))
	if s.parsed[hash] != nil {
		return hash
	}
	for _, kind := range kinds { // a record parses as one kind only
		if record, err := protocol.ParseRecord(kind, body); err == nil {
			s.parsed[hash] = record
			s.file(record)
			break
		}
	}
	return hash
}

func hexOf(hash [sha256.Size]byte) string { return hex.EncodeToString(hash[:]) }

func (s *Store) file(record protocol.Record) {
	switch r := record.(type) {
	case *protocol.Issuer:
		s.homes[r.ID] = r.Home
		s.holders[[2]string{r.Domain, protocol.DomainToken(r.ID, r.Domain, r.DomainNonce)}] = r.ID
	case *protocol.Move:
		s.movedTo[r.IssuerID] = append(s.movedTo[r.IssuerID], r.To)
		s.departed[r.Log.Domain] = append(s.departed[r.Log.Domain], r.IssuerID)
	default:
		signer := signerOf(record)
		s.unverified[signer] = append(s.unverified[signer], record)
	}
}

// Holder returns the ID from which a domain's token was derived, or "" if the proof does not show it.
func (s *Store) Holder(domain, token string) string { return s.holders[[2]string{domain, token}] }

// Home returns the node from which an ID was derived, or "" if the proof does not show it.
func (s *Store) Home(id string) string { return s.homes[id] }

// maxSuggestions bounds the IDs that a node can make a reader examine for one ID or home.
const maxSuggestions = 32

// SuggestedNodes returns the nodes whose logs the proof mentions, sorted by name.
func (s *Store) SuggestedNodes() []string { return slices.Sorted(maps.Keys(s.epochs)) }

// SuggestedSuccessors returns the IDs to which an issuer may have moved, the nearest first. Nothing
// about them is verified.
func (s *Store) SuggestedSuccessors(id string) []string {
	ids := []string{id}
	for i := 0; i < len(ids); i++ {
		for _, to := range s.movedTo[ids[i]] {
			if len(ids) <= maxSuggestions && s.homes[to] != "" && !slices.Contains(ids, to) {
				ids = append(ids, to)
			}
		}
	}
	return ids[1:]
}

// SuggestedLeavers returns the IDs that may have moved away from a node. Nothing about them is verified.
func (s *Store) SuggestedLeavers(node string) []string {
	ids := slices.DeleteFunc(slices.Clone(s.departed[node]), func(id string) bool { return s.homes[id] != node })
	return ids[:min(len(ids), maxSuggestions)]
}
