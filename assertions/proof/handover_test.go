package proof_test

import (
	"fmt"
	"testing"

	"mirnode/assertions/proof"
	"mirnode/client"
	"mirnode/protocol"
)

// courier is the domain to which the newsroom moves.
const courier = "courier.test"

// logUnfiled logs a declaration at the home. prove then gives its time.
func (s *scene) logUnfiled(record protocol.Record) {
	s.log(oldHome, record)
	s.dated = true
}

// replaceDesk has the domain publish only the spare key, and a key vouch for the desk's until an entry.
func (s *scene) replaceDesk(by string, until int) {
	draft := protocol.Predecessor{IssuerID: s.issuer.ID, Previous: s.denial.KeyFingerprint, Until: timeOfEntry(until)}
	_, fingerprint, signature := signed(by, draft.Text())
	s.logUnfiled(must(draft.WithSignature(fingerprint, signature)))
	s.published = []string{"spare"}
}

// changeDomain has the home give the issuer a new domain, which publishes both keys. A key signs the
// change, and the reader asks about the new domain.
func (s *scene) changeDomain(by string) {
	record := must(protocol.IssuerDraft{
		Home: oldHome, Nonce: s.issuer.Nonce, Network: protocol.Development, Name: "Herald", Sequence: 2,
		Status: protocol.IssuerVerified, VerifiedBy: protocol.ByDomain, VerifiedAt: timeOfEntry(2),
		Issued: timeOfEntry(2), Domain: courier, DomainNonce: s.issuer.DomainNonce, Keys: s.issuer.Keys,
	}.Sign(keyOf(oldHome)))
	s.log(oldHome, record)
	draft := protocol.DomainChange{IssuerID: s.issuer.ID, From: herald, To: courier, Issued: timeOfEntry(3)}
	_, fingerprint, signature := signed(by, draft.Text())
	s.logUnfiled(must(draft.WithSignature(fingerprint, signature)))
	s.shown().Issuer.Verification.Domain = courier
	s.shown().DomainWhenLogged = &client.LoggedDomain{Domain: herald, Change: client.DomainReplaced, MovedTo: courier}
	s.options.Filter.Domain = courier
	s.options.Tokens = []string{protocol.DomainToken(record.ID, courier, record.DomainNonce)}
}

// denyAfterChange logs the denial only after the change. The reader asks about the old domain, and the
// node finds nothing there.
func (s *scene) denyAfterChange(by string) {
	s.logs[oldHome+"/mir-dev"] = []protocol.Record{s.issuer}
	s.changeDomain(by)
	s.log(oldHome, s.denial)
	s.askDomain(s.issuer)
	s.showNothing()
}

// denyBeforeAnyDomain logs the denial before the issuer's first domain, which the issuer then changes.
func (s *scene) denyBeforeAnyDomain() {
	first := s.issuer.Draft()
	first.VerifiedAt = timeOfEntry(2)
	unverified := protocol.IssuerDraft{
		Home: oldHome, Nonce: first.Nonce, Network: protocol.Development, Name: "Herald", Sequence: 1,
		Status: protocol.IssuerUnverified, Issued: first.Issued, Keys: first.Keys,
	}
	s.logs[oldHome+"/mir-dev"] = nil
	s.log(oldHome, must(unverified.Sign(keyOf(oldHome))), s.denial, must(first.Sign(keyOf(oldHome))))
	s.changeDomain("desk")
	s.shown().DomainWhenLogged = &client.LoggedDomain{Change: client.DomainAdded}
}

// leaveClosedHome moves the issuer away from a home whose key is gone. The reader gives no filter.
func (s *scene) leaveClosedHome() {
	s.move()
	s.options.Filter = client.Filter{}
	s.options.Tokens = nil
	s.gone = oldHome
	s.checker = newHome
	s.proofOf(oldHome).Optional = true
}

// inventFormerHome replaces the home's log with one that no key of the home confirms. That log lacks the
// denial, and lists the key with which the answering node moves the issuer to itself.
func (s *scene) inventFormerHome() {
	invented := issuerAt(oldHome, liar)
	s.logs[oldHome+"/mir-dev"] = []protocol.Record{invented, invented}
	puppet := issuerAt(liar, liar)
	s.log(liar, puppet, s.moveTo(puppet, liar))
	s.gone = oldHome
	s.showNothing()
}

// handovers are answers about a denial whose key, domain or home has gone. The text has the leading
// position's domain, and whether that position is unconfirmed and withdrawn.
var handovers = []answerCase{
	{"a replaced key", func(s *scene) { s.replaceDesk("spare", 2) }, proof.Complete, "herald.test false false"},
	{"a key that was replaced earlier", func(s *scene) { s.replaceDesk("spare", 1) }, proof.Unproved, "herald.test true false"},
	{"a stranger vouches for the key", func(s *scene) { s.replaceDesk(liar, 2) }, proof.Unproved, "herald.test true false"},
	{"a replaced key without the log's times", func(s *scene) {
		s.replaceDesk("spare", 1)
		s.dated = false
	}, proof.Unproved, "herald.test false false"},
	{"a revoked key's earlier withdrawal", func(s *scene) {
		s.log(oldHome, s.revocation("desk"))
		s.replaceDesk("spare", 3)
		s.revokeDesk()
		s.shown().Revoked = true
	}, proof.Complete, "herald.test false true"},
	{"a replaced key's later withdrawal", func(s *scene) {
		s.replaceDesk("spare", 60)
		s.withdrawAsThief()
	}, proof.Unproved, "herald.test false false"},

	{"a gap that the node has not closed", func(s *scene) {
		s.shown().DomainWhenLogged = &client.LoggedDomain{Change: client.DomainAdded}
	}, proof.Unproved, "herald.test false false"},
	{"the node has seen the domain remove its only key", func(s *scene) {
		s.askDomain(s.issuer)
		s.published = nil
		s.shown().Issuer.HasAnchoredKey, s.shown().Anchor = true, client.AnchorHome
	}, proof.Unproved, "herald.test true false"},
	{"www", func(s *scene) {
		s.askDomain(s.issuer)
		s.options.Filter.Domain = "www." + herald
	}, proof.Complete, "herald.test false false"},
	{"a signed change", func(s *scene) { s.changeDomain("desk") }, proof.Complete, "herald.test false false"},
	{"a signed change from a domain that is gone", func(s *scene) {
		s.changeDomain("desk")
		s.published = nil
	}, proof.Complete, "courier.test false false, formerly herald.test"},
	{"a forger who is younger than the domain that is gone", func(s *scene) {
		s.changeDomain("desk")
		s.claimFirst()
		s.published = nil
		s.options.Filter.Domain = ""
	}, proof.Complete, "courier.test false false, formerly herald.test"},
	{"a former domain that the node has invented", func(s *scene) {
		s.changeDomain("desk")
		s.published = nil
		s.shown().DomainWhenLogged.Domain = "famous.test"
	}, proof.Unproved, "courier.test false false, formerly herald.test"},
	{"the old domain after a signed change", func(s *scene) { s.denyAfterChange("desk") }, proof.Complete, "0 unproved"},
	{"the old domain after the home's change", func(s *scene) { s.denyAfterChange("spare") }, proof.Unproved, "herald.test false false"},
	{"the old domain, with a hidden return to it", func(s *scene) {
		s.denyAfterChange("desk")
		s.logs[oldHome+"/mir-dev"] = s.logs[oldHome+"/mir-dev"][:3]
		back := s.issuer.Draft()
		back.Sequence = 3
		away := back
		away.Sequence = 4
		away.Domain = courier
		hidden := must(back.Sign(keyOf(oldHome)))
		s.log(oldHome, hidden, s.denial, must(away.Sign(keyOf(oldHome))))
		s.recordOf(hidden).Body = ""
	}, proof.Unproved, "herald.test false false"},
	{"a denial from before both domains", (*scene).denyBeforeAnyDomain, proof.Complete, "herald.test false false"},
	{"a denial from before both domains, which nodes do not list under the old one", func(s *scene) {
		s.denyBeforeAnyDomain()
		s.askDomain(s.issuer)
		s.showNothing()
	}, proof.Unproved, "herald.test false false"},
	{"a signed change that the node does not know", func(s *scene) {
		s.changeDomain("desk")
		s.showNothing()
	}, proof.Unproved, "herald.test false false"},
	{"a withdrawal by the new domain's key", func(s *scene) {
		s.changeDomain("desk")
		s.log(oldHome, s.revocation("spare"))
		s.shown().Revoked = true
	}, proof.Complete, "herald.test false true"},
	{"the home's change", func(s *scene) { s.changeDomain("spare") }, proof.Unproved, "herald.test false false"},
	{"a withdrawal after the home's change", func(s *scene) {
		s.changeDomain("spare")
		s.options.Filter.Domain = ""
		s.log(oldHome, s.revocation("spare"))
		s.shown().Revoked = true
	}, proof.Unproved, "herald.test false false"},

	{"a silent home that is set aside", func(s *scene) {
		s.log(newHome)
		s.later()
		s.proofOf(oldHome).Optional = true
		s.proofOf(liar).Optional = true
	}, proof.Stale, "herald.test false false"},
	{"a closed home that is set aside", func(s *scene) {
		s.gone = oldHome
		s.proofOf(oldHome).Optional = true
	}, proof.Unproved, "1 unproved"},
	{"a closed home that the issuer has left", (*scene).leaveClosedHome, proof.Complete, "herald.test false false"},
	{"a silent home that the issuer has left", func(s *scene) {
		s.later()
		s.leaveClosedHome()
		s.gone = ""
		s.proofOf(liar).Optional = true
	}, proof.Complete, "herald.test false false"},
	{"a hidden denial at a closed home", func(s *scene) {
		s.leaveClosedHome()
		s.showNothing()
	}, proof.Incomplete, "herald.test false false"},
	{"a closed home that the new one has not checked", func(s *scene) {
		s.leaveClosedHome()
		s.proofOf(oldHome).Checks = nil
	}, proof.Unproved, "1 unproved"},
	{"a key that was revoked between two moves", func(s *scene) {
		draft := issuerAt(newHome, "desk", "spare").Draft()
		draft.Issued = timeOfEntry(2)
		draft.Keys[0].RevokedAt = draft.Issued
		between := must(draft.Sign(keyOf(newHome)))
		s.log(newHome, between, s.moveTo(between, "desk"))
		present := issuerAt(liar, "spare")
		onward := protocol.MovePayload{
			IssuerID: between.ID, To: present.ID, Domain: herald, LogSize: 2, Time: noon,
			Log: protocol.Origin{Domain: newHome, Network: protocol.Development, Epoch: 1},
		}
		s.log(liar, present, must(protocol.NewMove(signed("spare", onward.Encode()))))
		s.askDomain(present)
		s.published = []string{"desk", "spare"}
		s.dated = true
	}, proof.Complete, "herald.test false false"},
	{"an invented former home of a domain", func(s *scene) {
		s.inventFormerHome()
		s.askDomain(s.issuer)
	}, proof.Unproved, "0 unproved"},
	{"an invented former home of an ID", func(s *scene) {
		s.inventFormerHome()
		s.options.Filter.Issuer = s.issuer.ID
	}, proof.Unproved, "0 unproved"},
}

func TestADenialOutlastsItsKeyItsDomainAndItsHome(t *testing.T) {
	for _, c := range handovers {
		got := played(c.play).verify()
		lead := fmt.Sprint(len(got.Unproved), " unproved")
		if len(got.Positions) > 0 {
			p := got.Positions[0]
			lead = fmt.Sprint(p.Domain, " ", p.Unconfirmed, p.Withdrawn)
		}
		for _, former := range got.FormerDomains {
			lead += ", formerly " + former
		}
		if got.Verdict != c.want || lead != c.text {
			t.Errorf("%s: got %s and %q, want %s and %q: %+v", c.name, got.Verdict, lead, c.want, c.text, got.Findings)
		}
	}
}
