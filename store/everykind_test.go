package store_test

import (
	"slices"
	"testing"
	"time"

	"mirnode/iscc"
	"mirnode/protocol"
)

// everyKind returns records of every kind that the home can have in its log. The assertion about
// artifact 0 is revoked, that about artifact 1 is an edited denial, and that about artifact 2 is revoked
// directly.
func everyKind(t *testing.T) (all []protocol.Record) {
	t.Helper()
	add := func(r protocol.Record, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, r)
	}
	const shop, network = "shop.example", protocol.Development
	node, issuer := home.Domain, issuerOf(home.Domain, 0)
	key, signer, sig := nodeKey(node), subject(1), make([]byte, 64)
	withdrawn, direct := assertionKey{}.assertion(t), assertionKey{artifact: 2}.assertion(t)
	denial := assertionKey{artifact: 1, kind: protocol.NotIssuedBy}.assertion(t)
	all = []protocol.Record{
		made{id: 5_000}.claim(t), described(t, node, 1), observed(t, node, shop, noon), issuerRecord(t, node, 0, 1),
		withdrawn, denial, direct, contentCode(t, 1, 1, 0, 0), keyRevocation(t, shop, 1),
		furtherCodes(t, protocol.FurtherCodes{Crops: []iscc.Code{looks}}), issuerRecord(t, node, 0, 2),
		revoking(t, withdrawn.ID(), issuer, protocol.ActionRevoke, noon),
		editing(t, denial, node, issuer, 1, protocol.AssertionMetadata{DisplayName: "edited"}),
	}
	add(protocol.NewDirectRevocation(revoking(t, direct.ID(), issuer, protocol.ActionRevoke, noon), issuer))
	add((&protocol.Predecessor{IssuerID: issuer, Previous: subject(2), Until: noon}).WithSignature(signer, sig))
	add((&protocol.DomainChange{IssuerID: issuer, From: shop, To: "new.example", Issued: noon}).WithSignature(signer, sig))
	add(protocol.NewEndorsement(issuer, subject(2), signer, sig))
	add(protocol.NewDetailCode((&protocol.DetailCodePayload{
		AssertionID: denial.ID(), IssuerID: issuer, Time: noon, Code: []byte{1},
	}).Encode(), signer, sig))
	add(protocol.NewAttachment((&protocol.AttachmentPayload{
		AssertionID: denial.ID(), AssertionType: protocol.NotIssuedBy, IssuerID: issuer, Time: noon,
		Name: "keypoints", Data: []byte{1},
	}).Encode(), signer, sig))
	add(protocol.NewIssuerKeyRevocation((&protocol.IssuerKeyRevocationPayload{
		IssuerID: issuer, Fingerprint: subject(2), Time: noon,
	}).Encode(), signer, sig))
	add(protocol.NewMove((&protocol.MovePayload{
		IssuerID: issuer, To: issuerOf("other.example", 0), Domain: shop, Log: home, LogSize: 7, Time: noon,
	}).Encode(), signer, sig))
	add(protocol.ErasureDraft{
		Node: node, Network: network, Record: [32]byte{9}, ClaimDomain: shop, Reason: "asked for", ErasedAt: noon,
	}.Sign(key))
	add(protocol.ErasureRequestDraft{Domain: shop, Network: network, Subject: subject(9), Issued: noon}.Sign(key))
	add(protocol.KeyCompromiseDraft{Domain: shop, Network: network, Compromised: signer, Since: noon, Issued: noon}.Sign(key))
	add(protocol.KeySuccessionDraft{Domain: shop, Network: network, Issued: noon}.Sign(key, nodeKey(shop)))
	add(protocol.LateEntriesDraft{Observer: node, Log: originOf("other.example", 1), From: 1, NotBefore: noon}.Sign(key))
	add(protocol.ConfirmationDraft{Log: home, Roster: noon, SeenAt: noon.Add(time.Hour), Seen: []bool{true}}.Sign(key))
	add(protocol.DecisionDraft{
		Node: node, Network: network, Topic: "block", Action: "block", Target: "spam.example", Reason: "Spam",
		DecidedAt: noon, Issued: noon,
	}.Sign(key))
	add(protocol.DomainSightingDraft{
		Observer: node, Network: network, IssuerID: issuer, Domain: shop, Since: noon, Until: noon, Issued: noon,
	}.Sign(key))
	for _, kind := range protocol.DeclaredKinds() {
		if !slices.ContainsFunc(all, func(r protocol.Record) bool { return r.Kind() == kind }) {
			t.Fatalf("everyKind lacks a record of the kind %s: add one", kind)
		}
	}
	return all
}
