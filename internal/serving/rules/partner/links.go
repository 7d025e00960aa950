package partner

import (
	"context"
	"encoding/hex"
	"errors"
	"net/netip"
	"time"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/rules/sharing"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/events"
	"mirnode/internal/serving/services/history"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
)

// Links lets partners invite people to link a subject to their account. It is safe for concurrent
// use, and needs a node with accounts.
type Links struct {
	Node     string // this node's domain
	Network  protocol.Network
	Accounts *accounts.Accounts
	Queries  *history.Queries // nil at a node without an access log, which invites nobody
	Events   *Events
	Sharing  *sharing.Exchange
	Now      func() time.Time
}

// Invite offers a subject of the caller's domain, and returns the code that the person enters. If
// the subject is linked already, the link is renewed, and accepting the code replaces it.
func (l *Links) Invite(
	ctx context.Context, asker netip.Addr, caller *hosted.Caller, p client.Person,
) (client.LinkStatus, error) {
	link, err := l.signedLink(ctx, asker, caller, p)
	if err != nil {
		return client.LinkStatus{}, err
	}
	if err := sharing.CheckReturnURL(p.ReturnURL, link.Domain, l.Network); err != nil {
		return client.LinkStatus{}, err
	}
	if err := l.Queries.CheckLink(ctx, link, l.Node); err != nil {
		return client.LinkStatus{}, err
	}
	code, err := l.Accounts.OfferSubject(accounts.Subject{
		Domain: link.Domain, Subject: link.Subject, Issuer: caller.Issuer, Name: caller.Name,
		Signed: string(link.Raw()), Expires: link.Expires, ReturnURL: p.ReturnURL, Replaces: true,
	})
	if err != nil {
		return client.LinkStatus{}, err
	}
	status, err := l.status(ctx, caller, []events.Subject{{Domain: link.Domain, Hash: link.Subject}})
	status.Code = code
	status.URL = l.Accounts.URL() + "/link?code=" + code
	status.Expires = l.Now().Add(accounts.OfferLifetime)
	reference := sharing.Reference(l.Accounts.LinkID(code))
	if status.Linked {
		status.NextReference = reference
	} else {
		status.Reference = reference
		status.Warning = l.warning()
	}
	return status, err
}

// warning says why a new customer could not use a code at this node, or returns "".
func (l *Links) warning() string {
	switch {
	case l.Accounts.Signup() == accounts.SignupClosed, !l.Accounts.SendsMail():
		return "This node does not accept new accounts, so the code works only for people who have an account " +
			"here or at another node of the federation."
	case !l.Accounts.MailStatus().FailingSince.IsZero():
		return "This node cannot send email at the moment, so people may not be able to log in and use the code."
	}
	return ""
}

// signedLink returns the link that the partner signed itself, or else one that the node signs for
// it.
func (l *Links) signedLink(
	ctx context.Context, asker netip.Addr, caller *hosted.Caller, p client.Person,
) (*protocol.Link, error) {
	switch {
	case l.Queries == nil:
		return nil, refusal.ErrNoAccessLog
	case caller.Domain == "":
		return nil, refusal.New(refusal.Forbidden, "prove that it is yours: POST /issuers/"+caller.Issuer+"/domain",
			"the issuer has no verified domain, so it has no subjects to link")
	case p.Link == "":
		return l.sign(ctx, asker, caller, p)
	case p.Subject != "" || p.User != "":
		return nil, refusal.New(refusal.Invalid, "send only the link", "the link already names the subject")
	}
	link, err := protocol.ParseLink([]byte(p.Link))
	if err == nil && link.Domain != caller.Domain {
		return nil, refusal.New(refusal.Invalid, "sign it for "+caller.Domain,
			"the link is for %s, which the issuer has not verified", link.Domain)
	}
	return link, err
}

// sign signs a link with the key that signs the partner's events.
func (l *Links) sign(
	ctx context.Context, asker netip.Addr, caller *hosted.Caller, p client.Person,
) (*protocol.Link, error) {
	if !l.Events.signsFor(caller) {
		return nil, refusal.New(refusal.Invalid,
			"sign the link with your own key: mir link invite --key FILE --domain DOMAIN --subject SUBJECT",
			"this node has no key of %s to sign the link with", caller.Domain)
	}
	// Choosing the key makes the subject secret final, so it comes before the subject is derived.
	signer, key, err := l.Events.publishedKey(ctx, asker, caller.Issuer, caller.Domain)
	if err != nil {
		return nil, err
	}
	subject, err := l.Events.subjectOf(ctx, caller, p)
	if err != nil {
		return nil, err
	}
	now := l.Now()
	return signer.SignLink(protocol.LinkDraft{
		Domain: caller.Domain, Subject: subject, Node: l.Node, Network: l.Network, Issued: now,
		Expires: now.Add(protocol.MaxLinkLife),
	}, key)
}

// Status tells a partner whether a person has accepted its invitation, and warns it if the link has
// to be renewed.
func (l *Links) Status(ctx context.Context, caller *hosted.Caller, p client.Person) (client.LinkStatus, error) {
	subjects, err := l.Events.subjectsOf(ctx, caller, p)
	if err != nil {
		return client.LinkStatus{}, err
	}
	return l.status(ctx, caller, subjects)
}

// keyWait is how long a link's status waits for the look-up of the partner's key.
const keyWait = 2 * time.Second

func (l *Links) status(
	ctx context.Context, caller *hosted.Caller, subjects []events.Subject,
) (client.LinkStatus, error) {
	links, err := l.Sharing.LinksOf(ctx, caller, subjects)
	if err != nil || len(links) == 0 {
		return client.LinkStatus{Subject: subjects[0].Hash}, err
	}
	ctx, cancel := context.WithTimeout(ctx, keyWait)
	defer cancel()
	// A key that cannot be looked up gets no warning, because renewing the link would not help.
	invalid := l.Sharing.Activate(ctx, &links[0])
	status := l.describe(caller, &links[0])
	switch {
	case errors.Is(invalid, sharing.CauseBlocked):
		status.Warning = "Nothing is shared through this link while this node's operator blocks your platform."
	case errors.Is(invalid, sharing.CauseLapsed):
		status.Warning = "Nothing is shared through this link, because your signature has expired or its key " +
			"is no longer valid. Invite the person again to renew it; they need not accept a second time."
	}
	return status, nil
}

func (l *Links) describe(caller *hosted.Caller, s *accounts.Subject) client.LinkStatus {
	return client.LinkStatus{
		Subject: s.Subject, Linked: true, ID: s.ID, Reference: sharing.Reference(s.ID),
		RenewBy: s.Expires, RenewedByHome: l.Events.signsFor(caller),
	}
}

// List returns a page of up to limit of the caller's links. It checks no signatures. cursor is "" or
// that of the previous page; any other gets [history.ErrCursor].
func (l *Links) List(caller *hosted.Caller, cursor string, limit int) (client.PartnerLinks, error) {
	var page client.PartnerLinks
	from, err := hex.DecodeString(cursor)
	if err != nil {
		return page, history.ErrCursor
	}
	ofCaller := func(s *accounts.Subject) bool { return s.Issuer == caller.Issuer }
	links, next, err := l.Accounts.SubjectsPage(from, limit, ofCaller)
	for i := range links {
		page.Links = append(page.Links, l.describe(caller, &links[i]))
	}
	if next != nil {
		page.NextCursor = new(hex.EncodeToString(next))
	}
	return page, err
}
