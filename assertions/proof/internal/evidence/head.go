package evidence

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/format/vindex"
	"mirnode/internal/reading/keyend"
	"mirnode/protocol"
	"mirnode/translog"
)

// maxChecks bounds the mirrors of one log whose keys a node can make a reader look up.
const maxChecks = 4

// head is the head of a log, with everything that leads to its roots. Only [Store.Logs] decides whether
// its signatures are good enough.
type head struct {
	vindex.Head
	signer    string   // the log under whose name it is signed
	faults    Gaps     // why the head or a path is unusable
	unsigned  Gaps     // why no key of the log's own node confirms it
	checkedBy []string // the other nodes that have signed a check
	lists     map[vindex.Key]client.IndexKey
	times     map[string]time.Time // by record hash
}

// excuses has the reasons that a node can give for having no proof of a log.
var excuses = map[string]string{
	client.UnprovedNoHead:     "the log has signed no index, so its node may run an older version",
	client.UnprovedCatchingUp: "it is still catching up with the log",
	client.UnprovedFault:      "the log has signed a wrong index or two histories",
	client.UnprovedNotHeld:    "it does not hold the log",
	client.UnprovedTooLarge:   "the answer has no room for it",
}

// examine checks the signatures and the paths in the proof of a log.
func (s *Store) examine(origin, node string) *head {
	h, given := &head{lists: map[vindex.Key]client.IndexKey{}}, s.given[origin]
	unproved, invalid := Gap{Origin: origin}, Gap{Verdict: Invalid, Origin: origin}
	if given.Head == "" {
		if excuse := excuses[given.Unproved]; excuse != "" {
			h.faults.Add(unproved, "The node has no proof for %s. It says that %s.", origin, excuse)
		} else {
			h.faults.Add(unproved, "The node gave no proof for %s.", origin)
		}
		return h
	}
	var err error
	if h.Head, h.signer, err = vindex.ReadHead([]byte(given.Head)); err != nil || h.Origin != origin {
		h.faults.Add(invalid, "The head of %s is malformed, or belongs to another log.", origin)
		return h
	}
	for _, list := range given.Keys {
		if list.Verify(h.Root) != nil {
			h.faults.Add(invalid, "The proof does not match the index that %s has signed.", origin)
			return h
		}
		h.lists[vindex.KeyOf(vindex.Space(list.Space), list.Name)] = list
	}
	var valid bool
	if h.times, valid = provedTimes(h.Head, given); !valid {
		h.faults.Add(invalid, "The time of an entry does not match the log that %s has signed.", origin)
		return h
	}
	switch keys, ended, err := s.keysOf(node); {
	case err != nil:
		h.unsigned.Add(unproved, "The keys of %s could not be looked up.", node)
	case signedNote(h.Note, h.signer, keys):
	case signedNote(h.Note, h.signer, ended):
		h.unsigned.Add(unproved, "The head of %s is signed by a key that %s no longer uses.", origin, node)
	default:
		// The node may have changed its key since, so this is no evidence of a forgery.
		h.unsigned.Add(unproved, "The head of %s is not signed by a known key of %s.", origin, node)
	}
	h.checkedBy = s.checkedBy(node, h.Head, given.Checks)
	return h
}

// keysOf returns the keys with which a node can sign now, and the others that its domain publishes. Whoever
// has a key chooses the date of what it signs, so only the present counts.
func (s *Store) keysOf(node string) (current, ended []ed25519.PublicKey, _ error) {
	keys, err := s.reader.Keys(node)
	for _, key := range keys {
		if keyend.Published(key).At(s.reader.Now) == "" {
			current = append(current, key.Public)
		} else {
			ended = append(ended, key.Public)
		}
	}
	return current, ended, err
}

// signedNote reports whether one of the keys has signed a note under a log's name.
func signedNote(note []byte, signer string, keys []ed25519.PublicKey) bool {
	return slices.ContainsFunc(keys, func(key ed25519.PublicKey) bool {
		verifier, err := translog.NewVerifier(signer, key)
		return err == nil && vindex.Signed(note, verifier)
	})
}

// provedTimes returns the times that a log's items come with, and reports whether they are all in the log.
func provedTimes(head vindex.Head, given client.IndexedLog) (map[string]time.Time, bool) {
	items := slices.Clone(given.Unfiled)
	for _, key := range given.Keys {
		items = append(items, key.Items...)
	}
	times := map[string]time.Time{}
	for _, item := range items {
		if item.Logged == nil {
			continue
		}
		record, err := hex.DecodeString(item.Record)
		if err != nil || len(record) != sha256.Size || len(item.Logged.Path)%sha256.Size != 0 {
			return nil, false
		}
		var path []translog.Hash
		for hash := range slices.Chunk(item.Logged.Path, sha256.Size) {
			path = append(path, translog.Hash(hash))
		}
		at := item.Logged.At.UTC().Truncate(time.Millisecond)
		entry := protocol.Entry{IngestedAt: at, Kind: item.Kind, Record: [32]byte(record)}
		leaf := translog.LeafHash(entry.Canonical())
		if translog.CheckInclusion(leaf, item.Index, head.Size, head.LogRoot, path) != nil {
			return nil, false
		}
		times[item.Record] = at
	}
	return times, true
}

// checkedBy returns the other nodes whose checks of a head are valid. It passes over the rest,
// because a check can only add to a proof.
func (s *Store) checkedBy(node string, head vindex.Head, checks []string) (domains []string) {
	for _, line := range checks[:min(len(checks), maxChecks)] {
		signer := vindex.CheckSigner(line)
		origin, err := protocol.ParseOrigin(signer)
		if err != nil || origin.Domain == node || slices.Contains(domains, origin.Domain) {
			continue
		}
		keys, _, _ := s.keysOf(origin.Domain)
		if slices.ContainsFunc(keys, func(key ed25519.PublicKey) bool {
			verifier, err := translog.NewVerifier(signer, key)
			return err == nil && head.VerifyCheck(line, verifier) == nil
		}) {
			domains = append(domains, origin.Domain)
		}
	}
	return domains
}
