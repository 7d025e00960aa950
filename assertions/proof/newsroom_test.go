package proof_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"mirnode/assertions/proof"
	"mirnode/protocol"
)

// This file generates the honest half of TestNoLieChangesAProvedPosition: a newsroom's past, and the truth.

// entry is a record in a log.
type entry struct {
	protocol.Record
	at time.Time
}

// fact is the truth about one statement.
type fact struct {
	id, issuer, domain string
	withdrawn, stolen  bool
}

// newsroom has a random past, in which its homes are honest. Keys are known by their names.
type newsroom struct {
	*rand.Rand
	story []string
	now   time.Time
	logs  map[string][]entry // by node
	loose []protocol.Record  // declarations that no home has logged
	facts []fact

	draft   protocol.IssuerDraft // of its latest record
	records []*protocol.Issuer   // all of them, under all its IDs
	key     string               // the one that its domains publish
	lost    []string             // the keys that have been replaced or stolen
	tokens  map[string][]string  // by the domains that it still has
	stopped map[string]bool      // the homes that have stopped; true if their keys are gone too

	expired     map[string]time.Time // the replaced keys that its domains still list, with their expiries
	corrections []protocol.Record    // the notices that correct the date of a theft
	unnamed     []fact               // the statements of an issuer whose token it has replaced
}

func oneOf[T any](r *rand.Rand, list ...T) T { return list[r.IntN(len(list))] }

func fingerprintOf(key string) string { return protocol.Fingerprint(publicOf(key)) }

func originOf(node string) protocol.Origin {
	return protocol.Origin{Domain: node, Network: protocol.Development, Epoch: 1}
}

func listedKey(name string) protocol.IssuerKey {
	key := must(protocol.NewIssuerKey(protocol.Ed25519, publicOf(name)))
	key.Created = noon
	return key
}

func newNewsroom(seed uint64) *newsroom {
	n := &newsroom{
		Rand: rand.New(rand.NewPCG(seed, 0)), now: noon, key: "first key",
		logs: map[string][]entry{}, tokens: map[string][]string{}, stopped: map[string]bool{},
		expired: map[string]time.Time{},
	}
	n.join(herald)
	n.state(n.key)
	events := map[string]func(){
		"states":             func() { n.state(n.key) },
		"withdraws":          func() { n.withdraw(n.key).withdrawn = true },
		"moves":              n.move,
		"replaces its key":   func() { n.replaceKey(time.Time{}, true) },
		"loses its key":      n.loseKey,
		"endorses a laptop":  n.useLaptop,
		"changes its domain": n.changeDomain,
	}
	for range 1 + n.IntN(4) {
		name := oneOf(n.Rand, append(slices.Sorted(maps.Keys(events)), "moves", "loses its key")...)
		n.story = append(n.story, name)
		n.now = n.now.Add(oneOf(n.Rand, 0, time.Hour))
		events[name]()
	}
	switch ending := n.IntN(8); {
	case ending == 0 && len(n.tokens) == 1:
		n.story = append(n.story, "replaces its issuer and its token")
		n.replaceIssuer()
	case ending < 3: // the theft is so recent that the issuer does not have the new key yet
		n.story = append(n.story, "has just lost its key")
		since := n.steal(n.key)
		n.key = "unregistered key"
		n.reportTheft(since, true)
	}
	n.now = n.now.Add(time.Hour)
	return n
}

func (n *newsroom) chance() bool { return n.IntN(2) == 0 }
func (n *newsroom) id() string   { return protocol.IssuerID(n.draft.Home, n.draft.Nonce) }

func (n *newsroom) log(record protocol.Record) {
	n.logs[n.draft.Home] = append(n.logs[n.draft.Home], entry{record, n.now})
	n.now = n.now.Add(time.Second)
}

func (n *newsroom) logRecord() {
	n.draft.Sequence++
	n.draft.Issued = n.now
	record := must(n.draft.Sign(keyOf(n.draft.Home)))
	n.records = append(n.records, record)
	n.log(record)
}

// join gets an ID at a new home.
func (n *newsroom) join(domain string) {
	n.draft = protocol.IssuerDraft{
		Home: fmt.Sprintf("home%d.test", len(n.logs)), Nonce: fmt.Sprintf("%032d", 1), Name: "Herald",
		Network: protocol.Development, Status: protocol.IssuerUnverified,
	}
	n.logRecord()
	n.draft.Keys = list(listedKey(n.key))
	n.verify(domain)
}

func (n *newsroom) verify(domain string) {
	n.draft.Status = protocol.IssuerVerified
	n.draft.VerifiedBy, n.draft.VerifiedAt = protocol.ByDomain, n.now
	n.draft.Domain, n.draft.DomainNonce = domain, fmt.Sprintf("%032d", len(n.records))
	n.tokens[domain] = append(n.tokens[domain], protocol.DomainToken(n.id(), domain, n.draft.DomainNonce))
	n.logRecord()
}

// state signs a statement about the video, with a clock that may be a minute slow.
func (n *newsroom) state(key string) *fact {
	by := signer{key, n.id(), n.now.Add(oneOf(n.Rand, 0, -time.Minute))}
	a := by.assertion(oneOf(n.Rand, protocol.IssuedBy, protocol.NotIssuedBy))
	n.log(a)
	n.facts = append(n.facts, fact{id: a.ID(), issuer: n.id(), domain: n.draft.Domain})
	return &n.facts[len(n.facts)-1]
}

// withdraw logs a revocation of the first statement.
func (n *newsroom) withdraw(key string) *fact {
	first := &n.facts[0]
	if r := (signer{key, n.id(), n.now}).revocation(first.id); first.issuer == n.id() {
		n.log(r)
	} else {
		n.log(must(protocol.NewDirectRevocation(r, first.issuer)))
	}
	return first
}

func (n *newsroom) move() {
	from, home := n.id(), n.draft.Home
	if n.chance() {
		n.tokens[n.draft.Domain] = nil
	}
	n.join(n.draft.Domain)
	move := signer{n.key, from, n.now}.move(n.id(), home, len(n.logs[home]))
	n.log(move)
	if n.chance() {
		n.stopped[home] = n.chance()
	} else {
		n.logs[home] = append(n.logs[home], entry{move, n.now})
	}
}

// replaceIssuer starts afresh at a new home, without a move.
func (n *newsroom) replaceIssuer() {
	n.unnamed, n.facts = n.facts, nil
	n.tokens[n.draft.Domain] = nil
	n.join(n.draft.Domain)
	if n.chance() {
		n.state(n.key)
	}
}

func (n *newsroom) addKey() (name string) {
	name = fmt.Sprint("key ", len(n.records))
	n.draft.Keys = append(n.draft.Keys, listedKey(name))
	n.logRecord()
	return name
}

func (n *newsroom) revokeKey(name string, stolen time.Time) {
	at := slices.IndexFunc(n.draft.Keys, func(key protocol.IssuerKey) bool { return key.Fingerprint == fingerprintOf(name) })
	n.draft.Keys[at].RevokedAt, n.draft.Keys[at].CompromisedAt = n.now, stolen
	n.logRecord()
}

// replaceKey publishes a new key instead of the old one, which has been stolen unless that time is zero.
func (n *newsroom) replaceKey(stolen time.Time, vouch bool) {
	old, until := n.key, stolen
	n.key = n.addKey()
	if stolen.IsZero() {
		n.lost = append(n.lost, old)
		until = n.now
		if n.chance() {
			n.expired[old] = n.now
		}
	}
	if n.chance() {
		n.revokeKey(old, stolen)
	}
	if vouch {
		n.log(signer{n.key, n.id(), until}.predecessor(old))
	}
}

// steal lets a thief use a key at the home, and returns when that began.
func (n *newsroom) steal(key string) (since time.Time) {
	since = n.now
	n.lost = append(n.lost, key)
	switch n.IntN(4) {
	case 0:
		n.state(key).stolen = true
	case 1:
		n.withdraw(key)
	case 2:
		own := n.addKey()
		n.log(signer{key, n.id(), n.now}.endorsement(own))
		n.state(own).stolen = true
	}
	return since
}

// reportTheft has each domain declare that the last lost key was stolen, perhaps after a report with a
// wrong date. Unless the present key has vouched for that key, the report needs a link.
func (n *newsroom) reportTheft(since time.Time, needsLink bool) {
	stolen := n.lost[len(n.lost)-1]
	declare := func(record protocol.Record) {
		if n.chance() {
			n.log(record)
		} else {
			n.loose = append(n.loose, record)
			n.now = n.now.Add(time.Second)
		}
	}
	for _, domain := range slices.Sorted(maps.Keys(n.tokens)) {
		if needsLink || n.chance() {
			declare(signer{key: n.key, at: n.now}.link(domain, stolen))
		}
		mistaken := n.IntN(3) == 0
		if mistaken {
			declare(signer{key: n.key, at: n.now}.notice(domain, stolen, oneOf(n.Rand, noon, n.now)))
		}
		notice := signer{key: n.key, at: n.now}.notice(domain, stolen, since)
		declare(notice)
		if mistaken {
			n.corrections = append(n.corrections, notice)
		}
	}
}

func (n *newsroom) loseKey() {
	since, vouch := n.steal(n.key), n.chance()
	n.replaceKey(since, vouch)
	n.reportTheft(since, !vouch)
}

// useLaptop signs with an endorsed key. If that key is stolen, the newsroom revokes it at its home too,
// because it remains one of the domain's present keys until then.
func (n *newsroom) useLaptop() {
	laptop := n.addKey()
	n.log(signer{n.key, n.id(), n.now}.endorsement(laptop))
	n.state(laptop)
	if n.chance() {
		since := n.steal(laptop)
		n.revokeKey(laptop, since)
		n.reportTheft(since, true)
	}
}

func (n *newsroom) changeDomain() {
	if n.draft.Domain == courier {
		return
	}
	n.verify(courier)
	n.log(signer{n.key, n.id(), n.now}.change(herald, courier))
	if n.chance() {
		delete(n.tokens, herald)
	}
}

// expiredKeyOf names the key that a node used before any of this, and still lists.
func expiredKeyOf(node string) string { return "the old key of " + node }

// published is the reader's DNS. Every node's key has the name of its domain.
func (n *newsroom) published(domain string) (proof.Published, error) {
	expiries := map[string]time.Time{domain: {}, expiredKeyOf(domain): noon}
	switch {
	case n.tokens[domain] != nil:
		expiries = map[string]time.Time{n.key: {}}
		maps.Copy(expiries, n.expired)
	case domain == herald, domain == courier, n.stopped[domain]:
		return proof.Published{}, nil
	}
	found := proof.Published{Tokens: n.tokens[domain]}
	for _, key := range slices.Sorted(maps.Keys(expiries)) {
		found.Keys = append(found.Keys,
			protocol.DomainKey{Public: publicOf(key), Fingerprint: fingerprintOf(key), Expires: expiries[key]})
	}
	return found, nil
}

// truth returns the statements of a domain, sorted. The new domain speaks for one that was given up.
func (n *newsroom) truth(asked string) (lines []string) {
	for _, f := range n.facts {
		if n.tokens[f.domain] == nil {
			f.domain = courier
		}
		if asked == courier || f.domain == herald {
			lines = append(lines, f.String())
		}
	}
	return slices.Sorted(slices.Values(lines))
}

func (f fact) String() string {
	return fmt.Sprintf("%.16s by %s (withdrawn: %t, stolen: %t)", f.id, f.domain, f.withdrawn, f.stolen)
}

// signer signs each kind of record with a key, in the name of an ID, and dates it.
type signer struct {
	key, id string
	at      time.Time
}

func (s signer) sign(text []byte) (fingerprint string, signature []byte) {
	_, fingerprint, signature = signed(s.key, text)
	return fingerprint, signature
}

func (s signer) assertion(kind protocol.AssertionType) *protocol.Assertion {
	payload := protocol.AssertionPayload{Artifact: video, Type: kind, IssuerID: s.id, Timestamp: s.at.Format(time.RFC3339)}
	fingerprint, signature := s.sign(payload.Encode())
	return must(protocol.NewAssertion(payload.Encode(), fingerprint, signature, nil))
}

func (s signer) revocation(assertion string) *protocol.Revocation {
	payload := protocol.RevocationPayload{
		Action: protocol.ActionRevoke, AssertionID: assertion, IssuerID: s.id, Timestamp: s.at.Format(time.RFC3339),
	}
	return must(protocol.NewRevocation(signed(s.key, payload.Encode())))
}

func (s signer) move(to, home string, size int) protocol.Record {
	payload := protocol.MovePayload{
		IssuerID: s.id, To: to, Domain: herald, Log: originOf(home), LogSize: uint64(size), Time: s.at,
	}
	return must(protocol.NewMove(signed(s.key, payload.Encode())))
}

func (s signer) keyRevocation(key string) protocol.Record {
	payload := protocol.IssuerKeyRevocationPayload{
		IssuerID: s.id, Fingerprint: fingerprintOf(key), Time: s.at, CompromisedAt: noon,
	}
	return must(protocol.NewIssuerKeyRevocation(signed(s.key, payload.Encode())))
}

func (s signer) endorsement(key string) protocol.Record {
	fingerprint, signature := s.sign(protocol.EndorsementText(s.id, fingerprintOf(key)))
	return must(protocol.NewEndorsement(s.id, fingerprintOf(key), fingerprint, signature))
}

func (s signer) predecessor(key string) protocol.Record {
	draft := protocol.Predecessor{IssuerID: s.id, Previous: fingerprintOf(key), Until: s.at}
	return must(draft.WithSignature(s.sign(draft.Text())))
}

func (s signer) change(from, to string) protocol.Record {
	draft := protocol.DomainChange{IssuerID: s.id, From: from, To: to, Issued: s.at}
	return must(draft.WithSignature(s.sign(draft.Text())))
}

func (s signer) notice(domain, key string, since time.Time) protocol.Record {
	return must(protocol.KeyCompromiseDraft{
		Domain: domain, Network: protocol.Development, Compromised: fingerprintOf(key), Since: since, Issued: s.at,
	}.Sign(keyOf(s.key)))
}

func (s signer) link(domain, previous string) protocol.Record {
	draft := protocol.KeySuccessionDraft{Domain: domain, Network: protocol.Development, Issued: s.at}
	return must(draft.Sign(keyOf(previous), keyOf(s.key)))
}
