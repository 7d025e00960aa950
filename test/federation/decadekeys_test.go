package federation_test

import (
	"fmt"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/protocol"
)

// keyActs send the records that the commands and the portal sign, at the nodes' time.
var keyActs = []act{
	{"the newsroom replaces its key", func(d *decade) { d.replaceKey(time.Time{}) }},
	{"the newsroom loses the device with its key", func(d *decade) { d.loseDevice(func() {}) }},
	{"the newsroom changes its domain", (*decade).changeDomain},
	{"the newsroom gives up its first domain", func(d *decade) {
		d.changeDomain()
		d.pass(2 * day)
		d.expire(firstDomain)
		d.keptDomains = []string{d.herald.domain}
		d.pass(2 * day)
	}},
	{"the first home closes", theFirstHomeCloses},
}

// replaceKey creates a key, publishes it, revokes the old one and removes it. lost may be zero.
func (d *decade) replaceKey(lost time.Time) {
	h, old := d.herald, d.herald.key
	h.key = newIssuerKey(fmt.Sprint("herald ", len(d.denials)))
	for _, domain := range d.keptDomains {
		d.Publish(domain, h.key.public())
	}
	d.desk.addKeys(h.newsroom, h.key)
	nextMillisecond() // a key vouches only for what its predecessor signed before the revocation
	revoked, err := h.home.RevokeKey(d.t.Context(), h.id, old.fingerprint(), lost)
	d.Must(err)
	draft := protocol.Predecessor{IssuerID: h.id, Previous: old.fingerprint(), Until: lost}
	if lost.IsZero() {
		draft.Until = revoked.RevokedAt
	}
	record, err := draft.WithSignature(h.key.fingerprint(), h.key.sign(draft.Text()))
	d.declare(d.home, record, err)
	for _, domain := range d.keptDomains {
		d.withdraw(signer{domain, old.PrivateKey})
	}
	d.pass(2 * day)
	d.desk.awaitIssuer(h.id, "the new key is anchored", func(r *client.IssuerRecord) bool {
		return keyOf(r, h.key).Anchor == client.AnchorDomain
	})
}

// loseDevice follows the portal's checklist, after something has happened while the device was missing.
func (d *decade) loseDevice(meanwhile func()) {
	notice := protocol.KeyCompromiseDraft{
		Network: protocol.Development, Compromised: d.herald.key.fingerprint(), Since: d.now().Add(time.Hour),
	}
	d.pass(day)
	meanwhile()
	d.replaceKey(notice.Since)
	notice.Issued = d.now()
	for _, notice.Domain = range d.keptDomains {
		record, err := notice.Sign(d.herald.key.PrivateKey)
		d.declare(d.home, record, err)
	}
}

// changeDomain changes only the suffix, so the impostor resembles the new domain too. It does nothing
// if the newsroom has already left its first domain.
func (d *decade) changeDomain() {
	h := d.herald
	if h.domain != firstDomain {
		return
	}
	draft := protocol.DomainChange{IssuerID: h.id, From: h.domain, To: "herald.example", Issued: d.now()}
	h.domain = draft.To
	d.keptDomains = append(d.keptDomains, h.domain)
	d.impostorSeenFirst = d.Node(loneNode).Status != cluster.Idle
	d.Publish(h.domain, h.key.public())
	d.desk.verify(h.newsroom, h.domain, h.key)
	record, err := draft.WithSignature(h.key.fingerprint(), h.key.sign(draft.Text()))
	d.declare(d.home, record, err)
}

var keyVillainActs = []act{
	{"a thief of the key withdraws a denial", func(d *decade) {
		d.loseDevice(func() {
			target := d.denials[len(d.denials)-1]
			payload := protocol.RevocationPayload{
				Action: protocol.ActionRevoke, AssertionID: target.id, IssuerID: d.herald.id,
				Timestamp: d.now().Format("2006-01-02T15:04:05.000Z"),
			}
			_, err := d.herald.home.RevokeAssertion(d.t.Context(), target.id, d.herald.key.signed(payload.Encode()))
			d.Must(err)
			d.misused = append(d.misused, target.file)
		})
	}},
	{"the home swaps the domain for its own", func(d *decade) {
		swapped := *d.herald.newsroom
		d.Publish("evil.test", d.herald.key.public())
		d.desk.verify(&swapped, "evil.test", d.herald.key)
		d.pass(2 * day)
		d.verifyAgain()
	}},
}
