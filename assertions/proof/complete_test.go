package proof_test

import (
	"crypto/ed25519"
	"crypto/sha256"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mirnode/assertions/proof"
	"mirnode/client"
	"mirnode/internal/format/vindex"
	"mirnode/protocol"
	"mirnode/translog"
)

// The nodes of a scene. The liar answers, and can write anything into its own log.
const oldHome, newHome, liar, herald = "old.test", "new.test", "liar.test", "herald.test"

var (
	video = sha256.Sum256([]byte("a video"))
	noon  = time.Date(2026, 12, 1, 12, 0, 0, 0, time.UTC)
)

var keysByName sync.Map

func keyOf(name string) ed25519.PrivateKey {
	key, known := keysByName.Load(name)
	if !known {
		seed := sha256.Sum256([]byte(name))
		key, _ = keysByName.LoadOrStore(name, ed25519.NewKeyFromSeed(seed[:]))
	}
	return key.(ed25519.PrivateKey)
}

func publicOf(name string) ed25519.PublicKey { return keyOf(name).Public().(ed25519.PublicKey) }

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// signed returns the arguments of a record's constructor for a payload that a key signs.
func signed(key string, payload []byte) ([]byte, string, []byte) {
	return payload, protocol.Fingerprint(publicOf(key)), ed25519.Sign(keyOf(key), payload)
}

func issuerAt(home string, keys ...string) *protocol.Issuer {
	draft := protocol.IssuerDraft{
		Home: home, Nonce: strings.Repeat("1", 32), Network: protocol.Development, Name: "Herald", Sequence: 1,
		Status: protocol.IssuerVerified, VerifiedBy: protocol.ByDomain, VerifiedAt: noon, Issued: noon,
		Domain: herald, DomainNonce: strings.Repeat("2", 32),
	}
	for _, name := range keys {
		key := must(protocol.NewIssuerKey(protocol.Ed25519, publicOf(name)))
		key.Created = noon
		draft.Keys = append(draft.Keys, key)
	}
	return must(draft.Sign(keyOf(home)))
}

// scene is a federation in which herald.test has denied a video, with the answer of one node.
type scene struct {
	logs   map[string][]protocol.Record // by origin
	issuer *protocol.Issuer
	denial *protocol.Assertion
	question

	published []string          // the keys of herald.test
	tokens    []string          // its TXT records; nil if the reader cannot ask for them
	evidence  []protocol.Record // that the node adds
	gone      string            // a node whose domain no longer publishes its key
	checker   string            // the node that has checked the heads
	dated     bool              // the proof has the times of the entries, which are a second apart from noon on
}

func newScene() *scene {
	s := &scene{logs: map[string][]protocol.Record{liar + "/mir-dev": nil}, issuer: issuerAt(oldHome, "desk", "spare")}
	payload := protocol.AssertionPayload{
		Artifact: video, Type: protocol.NotIssuedBy, IssuerID: s.issuer.ID, Timestamp: "2026-12-01T12:00:00.000Z",
	}
	text, fingerprint, signature := signed("desk", payload.Encode())
	s.denial = must(protocol.NewAssertion(text, fingerprint, signature, nil))
	s.log(oldHome, s.issuer, s.denial)
	s.answer.ArtifactHash = fmt.Sprintf("%x", video)
	s.answer.Assertions = []client.Assertion{{ID: s.denial.ID(), Type: payload.Type, Issuer: client.Issuer{
		ID: s.issuer.ID, Home: oldHome, Verification: &client.Verification{By: protocol.ByDomain, Domain: herald},
	}}}
	s.domains = []string{oldHome, newHome, liar, herald, courier}
	s.published, s.checker = []string{"desk"}, liar
	s.options = proof.LookupOptions{Network: protocol.Development, Now: noon.Add(time.Minute),
		Keys: proof.DomainKeys(s.keysOf).Public}
	return s
}

func (s *scene) keysOf(domain string) (keys []protocol.DomainKey, _ error) {
	names := []string{domain}
	switch domain {
	case herald:
		names = s.published
	case courier:
		names = []string{"desk", "spare"}
	case "forged.test": // its checks are signed with another key
		names = []string{liar}
	case s.gone:
		names = nil
	}
	for _, name := range names {
		keys = append(keys, protocol.DomainKey{Public: publicOf(name), Fingerprint: protocol.Fingerprint(publicOf(name))})
	}
	return keys, nil
}

// askDNS lets the reader look up the tokens of herald.test.
func (s *scene) askDNS(tokens ...string) {
	s.tokens = append([]string{"v=spf1"}, tokens...)
	s.options.Domains = func(domain string) (proof.Published, error) {
		return proof.Published{Tokens: s.tokens, Keys: must(s.keysOf(domain))}, nil
	}
}

// endorseSpare has the published key endorse the other one.
func (s *scene) endorseSpare() {
	spare := protocol.Fingerprint(publicOf("spare"))
	_, desk, signature := signed("desk", protocol.EndorsementText(s.issuer.ID, spare))
	s.evidence = append(s.evidence, must(protocol.NewEndorsement(s.issuer.ID, spare, desk, signature)))
}

// revokeKey revokes a key at noon, as stolen.
func (s *scene) revokeKey(key, by string) protocol.Record {
	payload := protocol.IssuerKeyRevocationPayload{
		IssuerID: s.issuer.ID, Fingerprint: protocol.Fingerprint(publicOf(key)), Time: noon, CompromisedAt: noon,
	}
	return must(protocol.NewIssuerKeyRevocation(signed(by, payload.Encode())))
}

func timeOfEntry(i int) time.Time { return noon.Add(time.Duration(i) * time.Second) }

// replaceStolenKey has the domain publish only a new key, which declares that the desk's key has been
// stolen since an entry of the home's log. The denial is entry 1.
func (s *scene) replaceStolenKey(with string, since int) {
	notice := protocol.KeyCompromiseDraft{
		Domain: herald, Network: protocol.Development, Compromised: s.denial.KeyFingerprint,
		Since: timeOfEntry(since), Issued: timeOfEntry(since),
	}
	s.published, s.dated = []string{with}, true
	s.evidence = append(s.evidence, must(notice.Sign(keyOf(with))), signer{key: with, at: noon}.link(herald, "desk"))
	s.revokeDesk()
}

// revokeDesk has the domain revoke the key that signed the denial.
func (s *scene) revokeDesk() {
	s.evidence = append(s.evidence, must(protocol.NewKeyRevocation(herald, protocol.Development, keyOf("desk"))))
}

// claimFirst has another domain, which the node says was verified a year later, claim the video a second
// before herald.test denies it.
func (s *scene) claimFirst() {
	draft := protocol.IssuerDraft{
		Home: liar, Nonce: s.issuer.Nonce, Network: protocol.Development, Name: "Herald", Sequence: 1,
		Status: protocol.IssuerVerified, VerifiedBy: protocol.ByDomain, VerifiedAt: noon, Issued: noon,
		Domain: liar, DomainNonce: s.issuer.DomainNonce, Keys: issuerAt(liar, liar).Keys,
	}
	forger := must(draft.Sign(keyOf(liar)))
	payload := protocol.AssertionPayload{
		Artifact: video, Type: protocol.IssuedBy, IssuerID: forger.ID, Timestamp: "2026-12-01T11:59:59.000Z",
	}
	text, fingerprint, signature := signed(liar, payload.Encode())
	claim := must(protocol.NewAssertion(text, fingerprint, signature, nil))
	s.log(liar, forger, claim)
	s.shown().Issuer.Verification.Since = noon.AddDate(-1, 0, 0)
	s.answer.Assertions = append(s.answer.Assertions, client.Assertion{ID: claim.ID(), Type: payload.Type, Issuer: client.Issuer{
		ID: forger.ID, Home: liar, Verification: &client.Verification{By: protocol.ByDomain, Domain: liar, Since: noon},
	}})
}

// withdrawAsThief logs a revocation as entry 2, which the node does not count.
func (s *scene) withdrawAsThief() {
	s.log(oldHome, s.revocation("desk"))
	s.shown().ReportedRevocation = new(client.ReportedRevocation)
}

// endorseDesk has the spare key endorse the one that signed the denial.
func (s *scene) endorseDesk() {
	_, spare, signature := signed("spare", protocol.EndorsementText(s.issuer.ID, s.denial.KeyFingerprint))
	s.evidence = append(s.evidence, must(protocol.NewEndorsement(s.issuer.ID, s.denial.KeyFingerprint, spare, signature)))
}

// flood has a stranger add n assertions about the video to the home's log.
func (s *scene) flood(n int) protocol.Record {
	payload := s.denial.Payload
	payload.IssuerID = protocol.IssuerID(oldHome, strings.Repeat("3", 32))
	text, fingerprint, signature := signed("stranger", payload.Encode())
	spam := must(protocol.NewAssertion(text, fingerprint, signature, nil))
	s.log(oldHome, slices.Repeat([]protocol.Record{spam}, n)...)
	return spam
}

// addSelection adds a note in which a key says that the denial is the issuer's only assertion among size entries.
func (s *scene) addSelection(key string, size int) {
	log := s.proofOf(oldHome)
	selection := must(vindex.SignSelection(must(translog.NewSigner(log.Origin, keyOf(key))), vindex.Selection{
		Origin: log.Origin, Size: uint64(size), Artifact: s.answer.ArtifactHash, Issuer: s.issuer.ID,
		Items: []vindex.Item{{Index: 1, Record: s.denial.RecordHash()}},
	}))
	log.Selections = append(log.Selections, string(selection.Note))
}

// later lets a day pass, during which only the new home signs heads.
func (s *scene) later() { s.options.Now = noon.Add(24 * time.Hour) }

func (s *scene) log(node string, records ...protocol.Record) {
	s.logs[node+"/mir-dev"] = append(s.logs[node+"/mir-dev"], records...)
}

func (s *scene) shown() *client.Assertion { return &s.answer.Assertions[0] }
func (s *scene) showNothing()             { s.answer.Assertions = []client.Assertion{} }

func (s *scene) revocation(key string) *protocol.Revocation {
	payload := protocol.RevocationPayload{
		Action: protocol.ActionRevoke, AssertionID: s.denial.ID(), IssuerID: s.issuer.ID, Timestamp: "2026-12-01T12:00:01.000Z",
	}
	return must(protocol.NewRevocation(signed(key, payload.Encode())))
}

func (s *scene) direct(key string) protocol.Record {
	return must(protocol.NewDirectRevocation(s.revocation(key), s.issuer.ID))
}

func (s *scene) moveTo(to *protocol.Issuer, key string) protocol.Record {
	payload := protocol.MovePayload{IssuerID: s.issuer.ID, To: to.ID, Domain: herald, LogSize: 2, Time: noon,
		Log: protocol.Origin{Domain: oldHome, Network: protocol.Development, Epoch: 1}}
	return must(protocol.NewMove(signed(key, payload.Encode())))
}

// move moves the issuer, and asks about its domain, which now names only the new ID.
func (s *scene) move() {
	to := issuerAt(newHome, "desk")
	s.log(newHome, to, s.moveTo(to, "desk"))
	s.askDomain(to)
}

func (s *scene) askDomain(holder *protocol.Issuer) {
	s.options.Filter.Domain = herald
	s.options.Tokens = []string{"v=spf1", protocol.DomainToken(holder.ID, herald, holder.DomainNonce)}
}

// prove gives the answer the proof of every name in every log, as the logs are now.
func (s *scene) prove() *client.IndexProof {
	index := new(client.IndexProof)
	names := []vindex.Name{{Space: vindex.Artifact, Text: s.answer.ArtifactHash}, {Space: vindex.Assertion, Text: s.denial.ID()}}
	for _, record := range s.logs[liar+"/mir-dev"] {
		if claim, ok := record.(*protocol.Assertion); ok {
			names = append(names, vindex.Name{Space: vindex.Assertion, Text: claim.ID()})
		}
	}
	for _, home := range []string{oldHome, newHome, liar} {
		names = append(names, vindex.Name{Space: vindex.Issuer, Text: protocol.IssuerID(home, s.issuer.Nonce)})
	}
	for _, record := range s.evidence {
		index.Records = append(index.Records, bodyOf(record))
	}
	for _, origin := range slices.Sorted(maps.Keys(s.logs)) {
		var entries []entry
		for i, record := range s.logs[origin] {
			entries = append(entries, entry{record, timeOfEntry(i)})
			index.Records = append(index.Records, bodyOf(record))
		}
		domain, _, _ := strings.Cut(origin, "/")
		head := headSigners{key: domain, at: noon, checkers: []string{s.checker, "forged.test"}}
		if domain == newHome {
			head.at = s.options.Now.Add(-time.Minute)
		}
		log := proveLog(origin, entries, names, head)
		stripTimes(&log, func() bool { return !s.dated })
		index.Logs = append(index.Logs, log)
	}
	s.answer.Index = index
	return index
}

// proofOf returns the part of the proof that concerns a node's log.
func (s *scene) proofOf(node string) *client.IndexedLog {
	if s.answer.Index == nil {
		s.prove()
	}
	logs := s.answer.Index.Logs
	return &logs[slices.IndexFunc(logs, func(log client.IndexedLog) bool { return log.Origin == node+"/mir-dev" })]
}

// recordOf returns the element of the proof that has a record.
func (s *scene) recordOf(record protocol.Record) *client.Record {
	s.proofOf(liar)
	records := s.answer.Index.Records
	return &records[slices.IndexFunc(records, func(r client.Record) bool { return r.Body == string(record.Raw()) })]
}

// answerCase is a scene with its verdict.
type answerCase struct {
	name string
	play func(s *scene)
	want proof.Verdict
	text string
}

// answers has honest and dishonest answers. The text is a part of the first finding.
var answers = []answerCase{
	{"a denial", func(*scene) {}, proof.Complete, ""},
	{"nothing on record", func(s *scene) { s.showNothing(); s.answer.ArtifactHash = strings.Repeat("0", 64) }, proof.Complete, ""},
	{"a revoked denial", func(s *scene) { s.log(oldHome, s.revocation("desk")); s.shown().Revoked = true }, proof.Complete, ""},
	{"an assertion that is invented, or newer than the heads", func(s *scene) {
		s.answer.Assertions = append(s.answer.Assertions, client.Assertion{ID: protocol.AssertionID(video)})
	}, proof.Unproved, "not in the proof"},
	{"nothing in part of the records", func(s *scene) {
		s.showNothing()
		s.answer.ArtifactHash, s.answer.Coverage = strings.Repeat("0", 64), &client.Coverage{State: client.CoveragePartial}
	}, proof.Unproved, "lacks some records"},

	{"a denial without its domain", func(s *scene) { s.shown().Issuer.Verification = nil }, proof.Unproved, "disagree about the domain"},
	{"a denial by a domain that names the issuer", func(s *scene) {
		s.published = nil
		s.askDNS(protocol.DomainToken(s.issuer.ID, herald, s.issuer.DomainNonce))
	}, proof.Complete, ""},
	{"a denial by a domain that does not", func(s *scene) { s.askDNS() }, proof.Unproved, "disagree about the domain"},
	{"a denial by the home's key", func(s *scene) { s.published = []string{"spare"} }, proof.Unproved, "no sign that herald.test vouches"},
	{"a denial by a key that the domain has revoked", (*scene).revokeDesk, proof.Unproved, "no sign that herald.test vouches"},
	{"a withdrawal by a key that the domain has revoked without a notice", func(s *scene) {
		s.askDomain(s.issuer)
		s.published, s.dated = nil, true
		s.revokeDesk()
		s.log(oldHome, s.revocation("desk"))
		s.shown().Revoked = true
	}, proof.Unproved, "does not show that this came later"},
	{"the home's withdrawal, after the domain has revoked the key", func(s *scene) {
		s.askDomain(s.issuer)
		s.published = nil
		s.revokeDesk()
		s.log(oldHome, s.revocation("spare"))
		s.shown().Revoked = true
	}, proof.Unproved, "key which signed a revocation"},
	{"a denial from before a theft, once the issuer has the new key", func(s *scene) {
		s.askDomain(s.issuer)
		s.replaceStolenKey("spare", 2)
	}, proof.Complete, ""},
	{"a denial from before a theft, for a reader without tokens", func(s *scene) { s.replaceStolenKey("spare", 2) },
		proof.Unproved, "no sign that herald.test vouches"},
	{"a newer domain that spoke first", (*scene).claimFirst, proof.Complete, ""},
	{"a denial by a stolen key, without its time", func(s *scene) {
		notice := protocol.KeyCompromiseDraft{
			Domain: herald, Network: protocol.Development, Compromised: s.denial.KeyFingerprint, Since: noon, Issued: noon,
		}
		s.published = append(s.published, "new")
		s.evidence = append(s.evidence, must(notice.Sign(keyOf("new"))), signer{key: "new", at: noon}.link(herald, "desk"))
	}, proof.Unproved, "does not show when"},
	{"a notice by a key that has no link to the stolen one", func(s *scene) {
		s.replaceStolenKey("spare", 1)
		s.endorseDesk()
		s.evidence = slices.DeleteFunc(s.evidence, func(r protocol.Record) bool { return r.Kind() == protocol.KindKeySuccession })
		s.shown().KeyStolen = true
	}, proof.Unproved, "which report counts"},
	{"a theft that the node does not count", func(s *scene) {
		s.replaceStolenKey("spare", 1)
		s.endorseDesk()
	}, proof.Unproved, "does not count the report"},
	{"a thief's withdrawal, after the key has left the domain", func(s *scene) {
		s.askDomain(s.issuer)
		s.withdrawAsThief()
		s.replaceStolenKey("new", 2)
	}, proof.Complete, ""},
	{"a thief's withdrawal, for a reader without tokens", func(s *scene) {
		s.withdrawAsThief()
		s.replaceStolenKey("new", 2)
	}, proof.Complete, ""},
	{"a thief's withdrawal, after the new key has endorsed the old one", func(s *scene) {
		s.withdrawAsThief()
		s.replaceStolenKey("spare", 2)
		s.endorseDesk()
	}, proof.Complete, ""},
	{"a thief's statement, after the new key has endorsed the old one", func(s *scene) {
		s.replaceStolenKey("spare", 1)
		s.endorseDesk()
		s.shown().KeyStolen = true
	}, proof.Complete, ""},
	{"a theft that only the node knows of", func(s *scene) { s.shown().KeyStolen = true }, proof.Unproved, "revoked by then"},
	{"a denial with a forged time", func(s *scene) {
		s.proofOf(oldHome).Keys[0].Items[0].Logged = &client.ItemTime{At: noon}
	}, proof.Invalid, "The time of an entry"},
	{"the home's revocation, shown as the domain's", func(s *scene) {
		s.log(oldHome, s.revocation("spare"))
		s.shown().Revoked = true
	}, proof.Unproved, "key which signed a revocation"},
	{"an endorsed key's revocation", func(s *scene) {
		s.endorseSpare()
		s.log(oldHome, s.revocation("spare"))
		s.shown().Revoked = true
	}, proof.Complete, ""},
	{"a thief's revocation in the node's own log", func(s *scene) {
		s.endorseSpare()
		s.log(oldHome, s.revokeKey("spare", "desk"))
		s.log(liar, s.direct("spare"))
		s.shown().Revoked = true
	}, proof.Unproved, "does not show that this came later"},

	{"a hidden denial", (*scene).showNothing, proof.Incomplete, "leaves out entry 1 of old.test/mir-dev"},
	{"a denial on a later page", func(s *scene) { s.showNothing(); s.answer.Truncated = true }, proof.Incomplete, "further pages"},
	{"a denial with another type", func(s *scene) { s.shown().Type = protocol.IssuedBy }, proof.Incomplete, "It is a NOT_ISSUED_BY"},
	{"a denial with another issuer", func(s *scene) { s.shown().Issuer.ID = "issuer_x" }, proof.Incomplete, "as it was signed"},
	{"a withheld denial", func(s *scene) {
		s.showNothing()
		record := s.recordOf(s.denial)
		record.Body, record.Missing, record.Withheld = "", true, new(client.Withheld)
	}, proof.Incomplete, "which the node withholds"},
	{"a denial without its record", func(s *scene) { s.showNothing(); *s.recordOf(s.denial) = client.Record{} },
		proof.Incomplete, "which the node leaves out"},
	{"a denial with another record", func(s *scene) { s.showNothing(); s.recordOf(s.denial).Body = "{}" }, proof.Invalid, "its hash"},
	{"a denial without its item", func(s *scene) { s.showNothing(); s.proofOf(oldHome).Keys[0].Items = nil }, proof.Invalid, "does not match"},
	{"a denial without its path", func(s *scene) {
		s.showNothing()
		s.proofOf(oldHome).Keys = s.proofOf(oldHome).Keys[1:]
	}, proof.Unproved, "does not cover"},
	{"a denial behind a flood", func(s *scene) {
		s.log(oldHome, slices.Repeat([]protocol.Record{s.denial}, vindex.MaxItems)...)
	}, proof.Unproved, "more records"},

	{"a hidden revocation", func(s *scene) { s.log(oldHome, s.revocation("desk")) }, proof.Incomplete, "has revoked it"},
	{"a hidden revocation in another log", func(s *scene) { s.endorseSpare(); s.log(newHome, s.direct("spare")) }, proof.Incomplete, "has revoked it"},
	{"a hidden revocation without its record", func(s *scene) {
		s.log(oldHome, s.revocation("desk"))
		s.recordOf(s.revocation("desk")).Body = ""
	}, proof.Incomplete, "is a revocation of"},
	{"a revocation that is only reported", func(s *scene) {
		s.log(oldHome, s.revocation("spare"))
		s.shown().ReportedRevocation = new(client.ReportedRevocation)
	}, proof.Unproved, "leaves out its endorsement"},
	{"the signing key's revocation, only reported", func(s *scene) {
		s.log(oldHome, s.revocation("desk"))
		s.shown().ReportedRevocation = new(client.ReportedRevocation)
	}, proof.Unproved, "does not show why"},
	{"a hidden revocation of the key", func(s *scene) {
		s.log(newHome, s.revokeKey("desk", "spare"))
	}, proof.Incomplete, "revoked or stolen"},
	{"a stranger's revocation", func(s *scene) { s.log(liar, s.direct(liar), s.revocation("desk")) }, proof.Complete, ""},
	{"an invented revocation", func(s *scene) { s.shown().Revoked = true }, proof.Unproved, "no valid revocation"},
	{"a forged revocation, move and issuer", func(s *scene) {
		puppet := issuerAt(liar, liar)
		s.log(liar, puppet, issuerAt(oldHome, liar), s.moveTo(puppet, liar), s.direct(liar))
		s.shown().Revoked = true
	}, proof.Unproved, "no valid revocation"},

	{"an old head", func(s *scene) { s.options.Now = noon.Add(11 * time.Minute) }, proof.Stale, "dates from 2026-12-01T12:00:00Z"},
	{"a head from the future", func(s *scene) { s.options.Now = noon.Add(-time.Hour) }, proof.Unproved, "in the future"},
	{"another log's head", func(s *scene) { s.proofOf(oldHome).Head = s.proofOf(liar).Head }, proof.Invalid, "another log"},
	{"a head with another time", func(s *scene) {
		s.proofOf(liar).Head = strings.Replace(s.proofOf(liar).Head, "000\n\n", "001\n\n", 1)
	}, proof.Unproved, "not signed by a known key"},
	{"the log of an older node", func(s *scene) {
		*s.proofOf(liar) = client.IndexedLog{Origin: liar + "/mir-dev", Unproved: client.UnprovedNoHead}
	}, proof.Unproved, "older version"},
	{"a log that is set aside", func(s *scene) {
		*s.proofOf(liar) = client.IndexedLog{Origin: liar + "/mir-dev", Unproved: client.UnprovedNoHead, Optional: true}
	}, proof.Complete, ""},
	{"a named log that is set aside", func(s *scene) {
		s.options.Nodes = []string{liar}
		*s.proofOf(liar) = client.IndexedLog{Origin: liar + "/mir-dev", Unproved: client.UnprovedNoHead, Optional: true}
	}, proof.Unproved, "older version"},
	{"a hidden denial in an optional log", func(s *scene) { s.showNothing(); s.proofOf(oldHome).Optional = true },
		proof.Incomplete, "leaves out entry 1"},
	{"the logs of a test network", func(s *scene) { s.options.Network = protocol.Production }, proof.Unproved, "no log of the production"},
	{"a later log without the earlier one", func(s *scene) { s.showNothing(); s.logs = map[string][]protocol.Record{oldHome + "/mir-dev/2": nil} },
		proof.Unproved, "no proof for old.test/mir-dev."},
	// This is the limit that the following cases close.
	{"a log that is left out", func(s *scene) { s.showNothing(); delete(s.logs, oldHome+"/mir-dev") }, proof.Complete, ""},
	{"a named log that is left out", func(s *scene) {
		s.showNothing()
		delete(s.logs, oldHome+"/mir-dev")
		s.options.Nodes = []string{oldHome}
	}, proof.Unproved, "no proof for old.test/mir-dev"},

	{"a domain's denial, beside a log without proof", func(s *scene) { s.askDomain(s.issuer); s.proofOf(liar).Head = "" }, proof.Complete, ""},
	{"a domain's hidden denial", func(s *scene) { s.askDomain(s.issuer); s.showNothing() }, proof.Incomplete, "leaves out entry 1"},
	{"a domain with another home", func(s *scene) {
		s.askDomain(s.issuer)
		s.showNothing()
		delete(s.logs, oldHome+"/mir-dev")
		s.log(liar, issuerAt(liar, liar))
	}, proof.Unproved, "no issuer with that token"},
	{"a domain without issuers", func(s *scene) { s.options.Filter.Domain = herald }, proof.Unproved, "names no issuer"},
	{"a domain's revocation in a named log", func(s *scene) {
		s.askDomain(s.issuer)
		s.options.Nodes = []string{newHome}
		s.endorseSpare()
		s.log(newHome, s.direct("spare"))
	}, proof.Incomplete, "has revoked it"},
	{"a published key's revocation in any log", func(s *scene) {
		s.askDomain(s.issuer)
		s.log(liar, s.direct("desk"))
		s.shown().Revoked = true
	}, proof.Complete, ""},
	{"an endorsed key's revocation in a log that only the node has chosen", func(s *scene) {
		s.askDomain(s.issuer)
		s.endorseSpare()
		s.log(liar, s.direct("spare"))
		s.shown().Revoked = true
	}, proof.Unproved, "no valid revocation"},
	{"a thief's withdrawal without the notice of the theft", func(s *scene) {
		s.askDomain(s.issuer)
		s.published = []string{"new"}
		s.log(oldHome, s.revocation("desk"))
		s.shown().Revoked = true
	}, proof.Unproved, "no sign that herald.test vouches"},
	{"an issuer's hidden denial", func(s *scene) { s.options.Filter.Issuer = s.issuer.ID; s.showNothing() }, proof.Incomplete, "leaves out"},
	{"a domain's denial behind a flood", func(s *scene) {
		s.askDomain(s.issuer)
		s.flood(vindex.MaxItems)
		s.addSelection(oldHome, 2+vindex.MaxItems)
	}, proof.Complete, ""},
	{"a domain's hidden denial behind a flood", func(s *scene) {
		s.askDomain(s.issuer)
		s.showNothing()
		s.flood(vindex.MaxItems)
		s.addSelection(oldHome, 2+vindex.MaxItems)
	}, proof.Incomplete, "leaves out entry 1"},
	{"a forged selection", func(s *scene) {
		s.askDomain(s.issuer)
		s.flood(vindex.MaxItems)
		s.addSelection(liar, 2+vindex.MaxItems)
	}, proof.Unproved, "more records"},
	{"a selection from before the flood", func(s *scene) {
		s.askDomain(s.issuer)
		s.flood(vindex.MaxItems + 1)
		s.addSelection(oldHome, 2)
	}, proof.Unproved, "more records"},
	{"a domain's denial beside a purged record", func(s *scene) {
		s.askDomain(s.issuer)
		s.recordOf(s.flood(1)).Body = ""
		s.addSelection(oldHome, 3)
	}, proof.Complete, ""},
	{"a selection from before a missing record", func(s *scene) {
		s.askDomain(s.issuer)
		s.recordOf(s.flood(1)).Body = ""
		s.addSelection(oldHome, 2)
	}, proof.Incomplete, "Entry 2 of old.test"},
	{"a former home that has stopped", func(s *scene) { s.move(); s.later() }, proof.Complete, ""},
	{"a former home whose head ends before the move", func(s *scene) {
		s.move()
		s.later()
		s.showNothing()
		s.logs[oldHome+"/mir-dev"] = []protocol.Record{s.issuer}
	}, proof.Stale, "old.test/mir-dev dates from"},
	{"a former home whose key is gone", func(s *scene) { s.move(); s.gone, s.checker = oldHome, newHome }, proof.Complete, ""},
	{"a former home that only a stranger vouches for", func(s *scene) { s.move(); s.gone = oldHome }, proof.Unproved, "not signed by a known key"},
	{"the home's move to a puppet", func(s *scene) {
		puppet := issuerAt(newHome, "spare")
		s.log(newHome, puppet, s.moveTo(puppet, "spare"))
		s.log(oldHome, s.moveTo(puppet, "spare"))
		s.askDomain(s.issuer)
	}, proof.Unproved, "may have moved"},
	{"a move by a key that the domain does not vouch for", func(s *scene) {
		s.move()
		s.published = []string{"spare"}
	}, proof.Unproved, "vouches for the move"},
	{"a move from the only ID that the domain names", func(s *scene) {
		s.move()
		s.later()
		s.askDomain(s.issuer)
	}, proof.Complete, ""},
	{"a denial before a move", (*scene).move, proof.Complete, ""},
	{"the old home's revocation after a move", func(s *scene) { s.move(); s.log(oldHome, s.revocation("spare")) }, proof.Complete, ""},
	{"a hidden denial before a move", func(s *scene) { s.move(); s.showNothing() }, proof.Incomplete, "leaves out entry 1 of old.test"},
	{"a hidden old home", func(s *scene) { s.move(); s.showNothing(); delete(s.logs, oldHome+"/mir-dev") }, proof.Unproved, "no proof for old.test"},
	{"a forged record of the old home", func(s *scene) {
		s.move()
		s.showNothing()
		s.logs[oldHome+"/mir-dev"] = []protocol.Record{issuerAt(oldHome, liar)}
		s.proofOf(oldHome).Head = ""
	}, proof.Unproved, "no proof for old.test"},
	{"a hidden move", func(s *scene) {
		s.move()
		s.showNothing()
		s.recordOf(s.logs[newHome+"/mir-dev"][1]).Body = ""
	}, proof.Incomplete, "is a move of"},
}

func played(play func(*scene)) *scene {
	s := newScene()
	if play(s); s.answer.Index == nil {
		s.prove()
	}
	return s
}

func TestVerifyLookupCatchesWhatANodeLeavesOut(t *testing.T) {
	for _, c := range answers {
		got := played(c.play).verify()
		if got.Verdict != c.want || (c.text == "") != (got.Findings == nil) ||
			c.text != "" && !strings.Contains(got.Findings[0].Text, c.text) {
			t.Errorf("%s: got %s, want %s and %q: %+v", c.name, got.Verdict, c.want, c.text, got.Findings)
		}
	}
}

func TestVerifyLookupSaysWhatTheVerdictRestsOn(t *testing.T) {
	s := played(func(s *scene) {
		s.askDomain(s.issuer)
		s.answer.Assertions = append(s.answer.Assertions, client.Assertion{ID: "invented", Issuer: client.Issuer{ID: s.issuer.ID}})
		s.shown().Revoked = true
	})
	want := &proof.Completeness{
		Positions: []client.Position{{Domain: herald, Assertion: s.denial.ID(), Type: protocol.NotIssuedBy, Leading: true}},
		Verdict:   proof.Unproved, AsOf: noon, Issuers: []string{s.issuer.ID}, Uncovered: []string{"invented"},
		Logs: []proof.LogVerdict{{Origin: "old.test/mir-dev", Verdict: proof.Unproved, AsOf: noon, Size: 2, CheckedBy: []string{liar}}},
	}
	got := s.verify()
	if len(got.Assertions) != 1 || got.Assertions[0].Revoked || got.Assertions[0].Anchor != client.AnchorDomain {
		t.Errorf("the proved assertions are %+v, want the active denial", got.Assertions)
	}
	if got.Findings, got.Assertions = nil, nil; !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if got := proof.VerifyLookup(&s.answer, strings.Repeat("0", 64), s.options); got.Verdict != proof.Invalid {
		t.Errorf("the answer about another file is %s", got.Verdict)
	}
	if s.answer.Index = nil; s.verify().Verdict != proof.Unproved {
		t.Error("an answer without a proof is not unproved")
	}
}

func TestANoticeCountsAfterTheStolenKeyHasLeftTheDomain(t *testing.T) {
	for _, stage := range []struct {
		name, newKey string
		endorsed     bool
	}{
		{"the issuer lacks the new key", "new", false},
		{"the issuer has the new key", "spare", false},
		{"the new key has endorsed the old one", "spare", true},
	} {
		after := func(since int) client.Assertion {
			return played(func(s *scene) {
				s.askDomain(s.issuer)
				s.withdrawAsThief()
				s.replaceStolenKey(stage.newKey, since)
				if stage.endorsed {
					s.endorseDesk()
				}
			}).verify().Assertions[0]
		}
		if a := after(2); a.Revoked || a.KeyStolen || !a.RevocationKeyStolen {
			t.Errorf("%s: a denial from before the theft must stand, with a caution about its withdrawal: %+v", stage.name, a)
		}
		if a := after(1); !a.KeyStolen {
			t.Errorf("%s: the thief's statement has no caution: %+v", stage.name, a)
		}
	}
}

func TestSpeakingFirstDoesNotGiveANewerDomainTheLead(t *testing.T) {
	got := played((*scene).claimFirst).verify().Positions
	if len(got) != 2 || got[0].Domain != herald || !got[1].OrderUnknown {
		t.Errorf("got %+v, want herald.test first, and a sign that the order is not proved", got)
	}
}
