package feed

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/protocol"
	"mirnode/store"
)

// This file reports what is done in an issuer's own name: new and revoked keys, and revoked
// assertions. A dishonest home would not report what it did itself. So every node keeps these events
// for all issuers, in a second feed that anybody may read. They only repeat public records.

// ownKinds are the kinds of records that cause these events.
var ownKinds = []protocol.Kind{
	protocol.KindIssuer, protocol.KindRevocation, protocol.KindEndorsement, protocol.KindPredecessor,
	protocol.KindDomainChange, protocol.KindDirectRevocation,
}

// publicFeed returns the name under which an issuer's public events are kept. It has the length of
// an issuer's ID, as eventKey requires.
func publicFeed(issuer string) string { return "public_" + strings.TrimPrefix(issuer, "issuer_") }

// PublicPage returns the events about an issuer's keys and revocations that follow a cursor, whatever
// the issuer's home is. The cursor 0 leads to all that are kept.
func (f *Feed) PublicPage(ctx context.Context, issuer string, cursor uint64) (client.FeedPage, error) {
	// Nobody waits for this topic, so the feed need not remember it.
	r := &Reader{Cursor: cursor, f: f, issuer: publicFeed(issuer), topic: new(topic)}
	return r.Page(ctx)
}

// announce adds an alert to an issuer's public feed, and to its own if this node is its home.
func (c *change) announce(issuer string, a Alert) {
	a.Data.Issuer = issuer
	c.add(publicFeed(issuer), a.Type, true, a.Data)
	c.alert(issuer, a)
}

const (
	keyPowers = "It can now sign and withdraw statements in your name.\n"
	keyAdvice = `
If you or a colleague did this, there is nothing to do.

If not, somebody else can act in your name. Revoke the signing keys that
you do not recognise, and replace your API keys.
`
	lostKeyAdvice = `
Readers are warned about everything that the key has signed since that time,
but those statements stay active until you withdraw them. Check them now, and
withdraw any that your team did not make.

If nobody in your team reported the loss, somebody else can act in your
name. Check your signing keys, and replace your API keys.
`
	revocationAdvice = `
If you or a colleague did this, there is nothing to do.

If not, revoke that key under "Signing keys", and say since when it has been
misused. The portal then shows how to restore your statement.
`
)

// mailTime is the layout of a time in these mails.
const mailTime = "2 January 2006 at 15:04 UTC"

// whereKeysAre ends a mail about a signing key.
func (f *Feed) whereKeysAre(issuer string) string {
	return f.checkAt("/keys", issuer, "", "mir issuer key list")
}

// keyChanges reports how the keys in an issuer's record differ from those in the one before it.
func (c *change) keyChanges(record *protocol.Issuer, held *store.Record) error {
	if len(record.Keys) == 0 || len(held.Positions) == 0 {
		return nil
	}
	before, err := c.f.o.Store.IssuerBefore(c.f.ctx, record.ID, held.Positions[0])
	if errors.Is(err, store.ErrNotFound) || store.RecordDamaged(err) {
		before, err = new(protocol.Issuer), nil
	}
	if err != nil {
		return err
	}
	for i := range record.Keys {
		key := &record.Keys[i]
		earlier, listed := before.Key(key.Fingerprint)
		if !listed {
			c.keyAdded(record.ID, key.Fingerprint, held.IngestedAt)
		}
		if !listed && len(before.Keys) > 0 { // the first key is part of setting the issuer up
			c.raise(record.ID, keyItem(client.AttentionNewKey, key.Fingerprint))
		}
		if !key.RevokedAt.IsZero() && (!listed || earlier.RevokedAt.IsZero()) {
			c.keyRevoked(record.ID, key, held.IngestedAt)
		}
	}
	return nil
}

func keyItem(kind, fingerprint string) client.AttentionItem {
	return client.AttentionItem{Kind: kind, ID: kind + "-" + fingerprint, Fingerprint: fingerprint}
}

func (c *change) keyAdded(issuer, fingerprint string, arrived time.Time) {
	alert := Alert{Type: client.FeedKeyAdded, Data: client.FeedData{Fingerprint: fingerprint}}
	if people := c.f.o.People(issuer, fingerprint); !people.SetUp {
		verb, key := "added", fmt.Sprintf("signing key %.8s", fingerprint)
		if people.Approved {
			verb, key = "approved", keyOf(fingerprint)
		}
		alert.Subject = "A signing key was " + verb
		alert.Text = fmt.Sprintf("%s %s the %s.\n%s", adderOf(fingerprint), verb, key, keyPowers)
		alert.Advice = keyAdvice + c.f.whereKeysAre(issuer)
		c.noteAction(issuer, fingerprint, keyAction{Arrived: arrived})
	}
	c.announce(issuer, alert)
}

func (c *change) keyRevoked(issuer string, key *protocol.IssuerKey, arrived time.Time) {
	fingerprint := key.Fingerprint
	c.withdraw(issuer, keyItem(client.AttentionNewKey, fingerprint).ID)
	alert := Alert{
		Type: client.FeedKeyRevoked, Data: client.FeedData{Fingerprint: fingerprint},
		Subject: "A signing key was revoked", Advice: keyAdvice + c.f.whereKeysAre(issuer),
		Text: fmt.Sprintf("%s revoked the %s.\nIt can no longer sign statements.\n",
			revokerOf(fingerprint), keyOf(fingerprint)),
	}
	action := keyAction{Arrived: arrived, End: key.RevokedAt}
	if !key.CompromisedAt.IsZero() {
		action.End, action.Stolen = key.CompromisedAt, true
		c.raise(issuer, keyItem(client.AttentionLostKey, fingerprint))
		alert.Subject += " as lost or stolen"
		alert.Text += "Somebody else may have had it since " + key.CompromisedAt.UTC().Format(mailTime) + ".\n"
		alert.Advice = lostKeyAdvice + c.f.checkAt("/lost", issuer, "&review=1", "mir watch attention")
	}
	c.noteAction(issuer, fingerprint, action)
	c.announce(issuer, alert)
}

func (c *change) endorsement(e *protocol.Endorsement, arrived time.Time) {
	alert := Alert{
		Type: client.FeedKeyEndorsed, Data: client.FeedData{Fingerprint: e.Endorsed, EndorsedBy: e.KeyFingerprint},
	}
	if !c.completesAddition(e, arrived) {
		alert.Subject = "A signing key was approved"
		alert.Text = fmt.Sprintf("The %s approved the %s.\n%s", keyOf(e.KeyFingerprint), keyOf(e.Endorsed), keyPowers)
		alert.Advice = keyAdvice + c.f.whereKeysAre(e.IssuerID)
	}
	c.announce(e.IssuerID, alert)
}

func (c *change) predecessor(p *protocol.Predecessor, arrived time.Time) {
	alert := Alert{
		Type: client.FeedKeyVouched, Data: client.FeedData{Fingerprint: p.Previous, EndorsedBy: p.KeyFingerprint},
	}
	if !c.continuesAction(p.IssuerID, p.Previous, keyAction{Arrived: arrived, End: p.Until}) {
		alert.Subject = "The statements of an earlier key were confirmed as yours"
		alert.Text = fmt.Sprintf("The %s confirmed everything that\nthe earlier %s signed before %s.\n",
			keyOf(p.KeyFingerprint), keyOf(p.Previous), p.Until.UTC().Format(mailTime))
		alert.Advice = keyAdvice + c.f.whereKeysAre(p.IssuerID)
	}
	c.announce(p.IssuerID, alert)
}

// signedChange reports a change of domain, whether or not both domains vouch for its key.
func (c *change) signedChange(d *protocol.DomainChange) {
	c.announce(d.IssuerID, Alert{
		Type:    client.FeedDomainChanged,
		Data:    client.FeedData{Domain: d.To, FormerDomain: d.From, Fingerprint: d.KeyFingerprint},
		Subject: "A change of your domain was signed",
		Text: fmt.Sprintf("The %s signed a change from %s to %s.\nIf both domains vouch for this key, "+
			"the new domain's keys can withdraw your\nearlier statements.\n", keyOf(d.KeyFingerprint), d.From, d.To),
		Advice: keyAdvice + c.f.whereKeysAre(d.IssuerID),
	})
}
