package proof

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/internal/format/vindex"
	"mirnode/protocol"
	"mirnode/translog"
)

// This file decides which logs a verdict rests on, and verifies their heads and paths.

const (
	// maxLogs and maxChecks bound how many domains a node can make a reader ask for keys.
	maxLogs   = 256
	maxChecks = 4 // for each log
	// maxClockSkew is how far a head's time may be ahead of the reader's clock.
	maxClockSkew = 5 * time.Minute
)

// indexedLog is a log with what its index is proved to have.
type indexedLog struct {
	LogVerdict
	domain   string
	optional bool           // it is set aside if it cannot be proved
	excused  []Finding      // the reasons for which it is set aside
	left     *protocol.Move // with which the last of the selected issuers has left this home, or nil
	// inherited means that no key of the log's own node confirms its head, but the issuers' present homes do.
	inherited bool

	// The rest is empty unless the head and all paths are valid.
	keys       map[vindex.Key]client.IndexKey
	selections []string             // not yet verified
	times      map[string]time.Time // by record hash: when the log took it
}

// readRecords accepts the bodies that match their hashes.
func (c *comparison) readRecords() {
	c.records = make(map[string]client.Record, len(c.index.Records))
	var bodies []client.Record
	for _, record := range c.index.Records {
		if record.Body != "" {
			if sum := sha256.Sum256([]byte(record.Body)); hex.EncodeToString(sum[:]) != record.Hash {
				c.find(Finding{Verdict: Invalid}, "A record in the proof does not match its hash.")
				continue
			}
			bodies = append(bodies, record)
		}
		c.records[record.Hash] = record
	}
	c.readParties(bodies)
}

// chooseLogs finds the logs that the verdict rests on, and verifies them.
func (c *comparison) chooseLogs() {
	o := &c.options
	epochs := map[string]int{} // the latest known log of each node that counts
	for _, domain := range slices.Concat(o.Nodes, c.selectIssuers()) {
		epochs[strings.ToLower(domain)] = 1
	}
	everyLog := len(o.Nodes) == 0 && o.Filter == client.Filter{}
	listed := map[string]client.IndexedLog{}
	for _, log := range c.index.Logs {
		listed[log.Origin] = log
		// The signer's name reveals a later log, even if the node leaves that log out.
		for _, name := range []string{log.Origin, vindex.HeadSigner([]byte(log.Head))} {
			origin, err := protocol.ParseOrigin(name)
			if err == nil && origin.Network == o.Network && (everyLog || epochs[origin.Domain] > 0) {
				epochs[origin.Domain] = max(epochs[origin.Domain], origin.Epoch)
			}
		}
	}
	for _, domain := range slices.Sorted(maps.Keys(epochs)) {
		last, left := epochs[domain], c.leftHome(domain)
		if o.Filter == (client.Filter{}) {
			left = nil // anybody else could still speak at that home
		}
		if left != nil {
			last = left.Log.Epoch
		}
		for epoch := 1; epoch <= last; epoch++ {
			if len(c.logs) == maxLogs {
				c.find(Finding{Verdict: Unproved}, "Only the first %d logs were checked.", maxLogs)
				return
			}
			origin := protocol.Origin{Domain: domain, Network: o.Network, Epoch: epoch}.String()
			log := &indexedLog{LogVerdict: LogVerdict{Origin: origin, Verdict: Complete}, domain: domain}
			log.optional, log.left = everyLog && listed[origin].Optional, left
			c.logs = append(c.logs, log)
			c.verifyLog(log, listed[origin])
			if log.SetAside {
				c.retryAsFormerHome(log, listed[origin])
			}
		}
	}
	for _, id := range c.result.Issuers {
		c.checkIssuer(id)
	}
}

// excuses has the reasons that a node can give for having no proof of a log.
var excuses = map[string]string{
	client.UnprovedNoHead:     "the log has signed no index, so its node may run an older version",
	client.UnprovedCatchingUp: "it is still catching up with the log",
	client.UnprovedFault:      "the log has signed a wrong index or two histories",
	client.UnprovedNotHeld:    "it does not hold the log",
	client.UnprovedTooLarge:   "the answer has no room for it",
}

// verifyLog verifies a log's head and paths.
func (c *comparison) verifyLog(log *indexedLog, given client.IndexedLog) {
	unproved, invalid := Finding{Verdict: Unproved, Origin: log.Origin}, Finding{Verdict: Invalid, Origin: log.Origin}
	if given.Head == "" {
		if excuse := excuses[given.Unproved]; excuse != "" {
			c.find(unproved, "The node has no proof for %s. It says that %s.", log.Origin, excuse)
		} else {
			c.find(unproved, "The node gave no proof for %s.", log.Origin)
		}
		return
	}
	head, signer, err := vindex.ReadHead([]byte(given.Head))
	if err != nil || head.Origin != log.Origin {
		c.find(invalid, "The head of %s is malformed, or belongs to another log.", log.Origin)
		return
	}
	closed, checkedBy := log.closes(head, signer), c.checkedBy(log, head, given.Checks)
	// A former home's key may be gone with it. The present home has then checked the size and the roots.
	vouched := closed && log.left.Log.String() == log.Origin && c.vouchedByPresentHomes(log.domain, checkedBy)
	keys, err := c.options.Keys(log.domain)
	switch {
	case err == nil && signedNote(head.Note, signer, keys):
	case vouched:
		log.inherited = true
		if id := strings.ToLower(c.options.Filter.Issuer); c.left(id) {
			c.find(unproved, "No key of %s confirms that %s has moved. Ask about its domain or its present ID.",
				log.domain, id)
		}
	case err != nil:
		c.find(unproved, "The keys of %s could not be looked up.", log.domain)
		return
	default:
		// The node may have changed its key since, so this is no evidence of a forgery.
		c.find(unproved, "The head of %s is not signed by a known key of %s.", log.Origin, log.domain)
		return
	}
	proved := make(map[vindex.Key]client.IndexKey, len(given.Keys))
	for _, key := range given.Keys {
		if key.Verify(head.Root) != nil {
			c.find(invalid, "The proof does not match the index that %s has signed.", log.Origin)
			return
		}
		proved[vindex.KeyOf(vindex.Space(key.Space), key.Name)] = key
	}
	times, valid := provedTimes(head, given)
	if !valid {
		c.find(invalid, "The time of an entry does not match the log that %s has signed.", log.Origin)
		return
	}
	log.keys, log.selections, log.times = proved, given.Selections, times
	log.AsOf, log.Size, log.CheckedBy, log.Closed = head.Time, head.Size, checkedBy, closed
	switch at, age := head.Time.Format(time.RFC3339), c.options.Now.Sub(head.Time); {
	case closed:
	case age > c.options.MaxAge:
		c.find(Finding{Verdict: Stale, Origin: log.Origin},
			"The proof for %s dates from %s, so it says nothing about newer records.", log.Origin, at)
	case age < -maxClockSkew:
		c.find(unproved, "The proof for %s is dated %s, which is in the future. Check your clock.", log.Origin, at)
	}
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
func (c *comparison) checkedBy(log *indexedLog, head vindex.Head, checks []string) (domains []string) {
	for _, line := range checks[:min(len(checks), maxChecks)] {
		signer := vindex.CheckSigner(line)
		origin, err := protocol.ParseOrigin(signer)
		if err != nil || origin.Domain == log.domain || slices.Contains(domains, origin.Domain) {
			continue
		}
		keys, _ := c.options.Keys(origin.Domain)
		if slices.ContainsFunc(keys, func(key ed25519.PublicKey) bool {
			verifier, err := translog.NewVerifier(signer, key)
			return err == nil && head.VerifyCheck(line, verifier) == nil
		}) {
			domains = append(domains, origin.Domain)
		}
	}
	return domains
}

// items returns the entries that a log has under a name. If the proof does not list them all, that
// is a finding. The name must be well-formed, because it appears in the text.
func (c *comparison) items(log *indexedLog, space vindex.Space, name string) []client.IndexItem {
	if log.keys == nil {
		return nil // verifyLog has said why
	}
	key, proved := log.keys[vindex.KeyOf(space, name)]
	switch unproved := (Finding{Verdict: Unproved, Origin: log.Origin}); {
	case !proved:
		c.find(unproved, "The proof for %s does not cover %s.", log.Origin, name)
	case key.Earlier != nil:
		c.find(unproved, "%s has more records about %s than a proof can list.", log.Origin, name)
	}
	return key.Items
}

// body returns the record of an entry. If the node does not show it, that is a finding.
func (c *comparison) body(log *indexedLog, item client.IndexItem, what string) []byte {
	record, listed := c.records[item.Record]
	if record.Body != "" {
		return []byte(record.Body)
	}
	fate := "leaves out"
	if record.Withheld != nil {
		fate = "withholds"
	} else if listed {
		fate = "lacks or has refused"
	}
	c.find(Finding{Verdict: Incomplete, Origin: log.Origin, Record: item.Record, Admitted: listed},
		"Entry %d of %s is %s, which the node %s.", item.Index, log.Origin, what, fate)
	return nil
}
