package feed

import (
	"context"
	"errors"
	"fmt"
	"strings"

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
	a.Text = fmt.Sprintf("%s\nIssuer: %s\n", a.Text, issuer)
	c.add(publicFeed(issuer), a.Type, true, a.Data)
	c.alert(issuer, a)
}

const (
	keyAdvice = `
If you or a colleague did this, there is nothing to do.

If not, somebody else can act for your issuer. Revoke the signing keys that
you do not recognise, and replace your API keys.
`
	lostKeyAdvice = `
Readers are warned about everything that the key has signed since that time,
but those statements stay active until you withdraw them. Check them now, and
withdraw any that your team did not make.

If nobody in your team reported the loss, somebody else can act for your
issuer. Check its signing keys, and replace your API keys.
`
	revocationAdvice = `
If you or a colleague did this, there is nothing to do.

If not, revoke the key with "mir issuer key revoke" and replace your API keys.
Then check with "mir assertion get" whether the assertion is still active.
`
)

// mailTime is the layout of a time in these mails.
const mailTime = "2 January 2006 at 15:04 UTC"

// whereKeysAre ends a mail about a signing key.
func (f *Feed) whereKeysAre(issuer string) string {
	if f.o.PortalURL == "" {
		return "\nRun \"mir issuer key list\" to see your signing keys.\n"
	}
	return "\nSee your signing keys in the portal, or with \"mir issuer key list\":\n\n" +
		f.o.PortalURL + "/keys?issuer=" + issuer + "\n"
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
			c.announce(record.ID, Alert{
				Type: client.FeedKeyAdded, Data: client.FeedData{Fingerprint: key.Fingerprint},
				Subject: "A signing key was added to your issuer", Advice: keyAdvice + c.f.whereKeysAre(record.ID),
				Text: "This key can now sign assertions in your name:\n" + key.Fingerprint,
			})
		}
		if !listed && len(before.Keys) > 0 { // the first key is part of setting the issuer up
			c.raise(record.ID, keyItem(client.AttentionNewKey, key.Fingerprint))
		}
		if !key.RevokedAt.IsZero() && (!listed || earlier.RevokedAt.IsZero()) {
			c.keyRevoked(record.ID, key)
		}
	}
	return nil
}

func keyItem(kind, fingerprint string) client.AttentionItem {
	return client.AttentionItem{Kind: kind, ID: kind + "-" + fingerprint, Fingerprint: fingerprint}
}

func (c *change) keyRevoked(issuer string, key *protocol.IssuerKey) {
	fingerprint := key.Fingerprint
	c.withdraw(issuer, keyItem(client.AttentionNewKey, fingerprint).ID)
	alert := Alert{
		Type: client.FeedKeyRevoked, Data: client.FeedData{Fingerprint: fingerprint},
		Subject: "A signing key of your issuer was revoked", Advice: keyAdvice + c.f.whereKeysAre(issuer),
		Text: "This key can no longer sign assertions:\n" + fingerprint,
	}
	if !key.CompromisedAt.IsZero() {
		c.raise(issuer, keyItem(client.AttentionLostKey, fingerprint))
		alert.Subject = "A signing key of your issuer was revoked as lost or stolen"
		alert.Text += "\nSomebody else may have had it since " + key.CompromisedAt.UTC().Format(mailTime) + "."
		alert.Advice = lostKeyAdvice + c.f.whereToLook(issuer)
	}
	c.announce(issuer, alert)
}

func (c *change) endorsement(e *protocol.Endorsement) {
	c.announce(e.IssuerID, Alert{
		Type: client.FeedKeyEndorsed, Data: client.FeedData{Fingerprint: e.Endorsed, EndorsedBy: e.KeyFingerprint},
		Subject: "A signing key of your issuer was endorsed", Advice: keyAdvice + c.f.whereKeysAre(e.IssuerID),
		Text: fmt.Sprintf("The key\n%s\nhas endorsed the key\n%s", e.KeyFingerprint, e.Endorsed),
	})
}

func (c *change) predecessor(p *protocol.Predecessor) {
	c.announce(p.IssuerID, Alert{
		Type: client.FeedKeyVouched, Data: client.FeedData{Fingerprint: p.Previous, EndorsedBy: p.KeyFingerprint},
		Subject: "A signing key of your issuer vouched for an earlier key",
		Text: fmt.Sprintf("The key\n%s\nhas vouched for everything that the key\n%s\nsigned before %s.",
			p.KeyFingerprint, p.Previous, p.Until.UTC().Format(mailTime)),
		Advice: keyAdvice + c.f.whereKeysAre(p.IssuerID),
	})
}

// signedChange reports a change of domain, whether or not both domains vouch for its key.
func (c *change) signedChange(d *protocol.DomainChange) {
	c.announce(d.IssuerID, Alert{
		Type:    client.FeedDomainChanged,
		Data:    client.FeedData{Domain: d.To, FormerDomain: d.From, Fingerprint: d.KeyFingerprint},
		Subject: "A change of your issuer's domain was signed",
		Text: fmt.Sprintf("The key\n%s\nhas signed a change from %s to %s.\nIf both domains vouch for this key, "+
			"the new domain's keys can withdraw your\nearlier statements.", d.KeyFingerprint, d.From, d.To),
		Advice: keyAdvice + c.f.whereKeysAre(d.IssuerID),
	})
}
