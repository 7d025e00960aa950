package partner

import (
	"context"
	"errors"
	"net/netip"
	"time"

	"mirnode/accounts"
	"mirnode/client"
	"mirnode/history"
	"mirnode/hosted"
	"mirnode/internal/base/refusal"
	"mirnode/internal/rules/sharing"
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
	Now      func() time.Time
}

// Invite offers a subject of the caller's domain, and returns the code that the person enters. If
// the subject is linked already, the link is renewed and the status has no code.
func (l *Links) Invite(
	ctx context.Context, asker netip.Addr, caller *hosted.Caller, p client.Person,
) (client.LinkStatus, error) {
	link, err := l.signedLink(ctx, asker, caller, p)
	if err != nil {
		return client.LinkStatus{}, err
	}
	if err := sharing.CheckReturnURL(p.ReturnURL, link.Domain); err != nil {
		return client.LinkStatus{}, err
	}
	if err := l.Queries.CheckLink(ctx, link, l.Node); err != nil {
		return client.LinkStatus{}, err
	}
	code, err := l.Accounts.OfferSubject(accounts.Subject{
		Domain: link.Domain, Subject: link.Subject, Issuer: caller.Issuer, Name: caller.Name,
		Signed: string(link.Raw()), Expires: link.Expires, ReturnURL: p.ReturnURL,
	})
	if err != nil {
		return client.LinkStatus{}, err
	}
	if code == "" {
		return l.status(ctx, caller, link.Subject)
	}
	return client.LinkStatus{
		Subject: link.Subject, Code: code, URL: l.Accounts.URL() + "/link?code=" + code,
		Expires: l.Now().Add(accounts.OfferLifetime), Reference: sharing.Reference(l.Accounts.LinkID(code)),
		Warning: l.warning(),
	}, nil
}

// warning says why a new customer could not use a code at this node, or returns "".
func (l *Links) warning() string {
	switch {
	case l.Accounts.Signup() == accounts.SignupClosed, !l.Accounts.SendsMail():
		return "This node does not accept new accounts, so the code works only for people who have an account " +
			"here or at one of its named peers."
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
	signer, key, err := l.Events.Service.Choose(ctx, caller.Issuer, caller.Domain, l.Events.lookUpFor(asker))
	if err != nil {
		return nil, err
	}
	subject, err := l.Events.subjectOf(caller, p)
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
	subject, err := l.Events.subjectOf(caller, p)
	if err != nil {
		return client.LinkStatus{}, err
	}
	return l.status(ctx, caller, subject)
}

func (l *Links) status(ctx context.Context, caller *hosted.Caller, subject string) (client.LinkStatus, error) {
	linked, err := l.Accounts.LinkedSubjects(caller.Issuer, subject)
	status := client.LinkStatus{Subject: subject, Linked: len(linked) > 0}
	if status.Linked {
		status.ID, status.RenewBy = linked[0].ID, linked[0].Expires
		status.Reference = sharing.Reference(status.ID)
		if l.hasLapsed(ctx, linked[0].Signed) {
			status.Warning = "Nothing is shared through this link, because your signature has expired or its key " +
				"is no longer valid. Invite the person again to renew it; they need not accept a second time."
		}
	}
	return status, err
}

// keyWait is how long a link's status waits for the look-up of the partner's key.
const keyWait = 2 * time.Second

// hasLapsed reports whether a partner's signature of a link is known to be invalid now. A key that
// cannot be looked up does not count, because renewing the link would not help.
func (l *Links) hasLapsed(ctx context.Context, signed string) bool {
	if l.Queries == nil {
		return false
	}
	link, err := protocol.ParseLink([]byte(signed))
	if err != nil {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, keyWait)
	defer cancel()
	_, refused := errors.AsType[history.Refusal](l.Queries.VerifyLink(ctx, link, l.Node))
	return refused
}
