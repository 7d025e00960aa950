package sharing

import (
	"cmp"
	"context"
	"crypto/hmac"
	"strconv"
	"strings"

	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/issuers"
)

// A shop can move without its old home, so the person's node takes each link to the new one. It proves
// that it holds the link with a ticket, which the old home has computed from the shop's subject secret.
// The new home can check the ticket as soon as the shop has imported that secret.

const (
	// maxTicket bounds a ticket, in bytes.
	maxTicket = 128
	// arrivalTime is how long after a move a customer without a link may still turn out to have one.
	arrivalTime = day
)

// ticket returns the ticket for a link of one of this node's shops, or "" if the node lacks the
// secret. It includes the number of the subject's events, so that the next home notices missing ones.
func (e *Exchange) ticket(s *accounts.Subject, events uint64) string {
	return e.ticketFrom(s.Issuer, s, max(events, s.Expected))
}

// ticketFrom returns the ticket that a shop's home gave out while the shop had an issuer ID.
func (e *Exchange) ticketFrom(issuer string, s *accounts.Subject, events uint64) string {
	signer := e.signer(s.Issuer, s.Domain)
	if signer == nil {
		return ""
	}
	count := strconv.FormatUint(events, 10)
	text := strings.Join([]string{issuer, s.ID, s.Domain, s.Subject, cmp.Or(s.Node, e.Queries.Node), count}, "\n")
	return count + "." + signer.Ticket(text)
}

// keepTicket stores the latest ticket of a link at the person's node.
func (e *Exchange) keepTicket(s *accounts.Subject, ticket string) {
	if ticket != "" && ticket != s.Ticket && len(ticket) <= maxTicket {
		// After an error the earlier ticket stays valid, and the next answer brings this one again.
		_ = e.Accounts.AmendSubject(s, func(held *accounts.Subject) { held.Ticket = ticket })
	}
}

// movedTo returns the present state of an issuer that has moved to another home, and otherwise nil.
func (e *Exchange) movedTo(ctx context.Context, issuer string) *issuers.State {
	shop, err := e.Issuers.Issuer(ctx, issuer)
	if err != nil || shop.Left() == nil {
		return nil
	}
	return shop.Present()
}

// justMoved reports whether one of this node's shops has come from another home within arrivalTime.
func (e *Exchange) justMoved(ctx context.Context, issuer string) bool {
	if e.Accounts == nil || e.Queries == nil {
		return false
	}
	shop, err := e.Issuers.Issuer(ctx, issuer)
	if err != nil || shop.Left() != nil {
		return false
	}
	moves := shop.Moves()
	return len(moves) > 0 && e.Queries.Now().Sub(moves[len(moves)-1].Time) < arrivalTime
}

// follow takes a link of an account at this node to its shop's present home, if the shop has moved.
// The error is CauseMoved if the link has to wait, and errEnded if that home has ended or replaced it.
func (e *Exchange) follow(ctx context.Context, s *accounts.Subject) error {
	shop := e.movedTo(ctx, s.Issuer)
	if shop == nil {
		return nil
	}
	r := request{Action: actionFollow, Issuer: s.Issuer, ID: s.ID, Domain: s.Domain, Subject: s.Subject, Ticket: s.Ticket}
	if s.Home == "" {
		c, err := e.count(ctx, s)
		if err != nil {
			return err
		}
		r.Ticket = e.ticket(s, c.total())
	}
	if r.Ticket == "" {
		return CauseMoved
	}
	e.linkedShops.Store(shop.Record.ID, true)
	err := e.takeTo(ctx, shop, s, &r)
	if isUnknown(err) {
		return cmp.Or(e.Accounts.EndSubjectFor(s.Home, s.Issuer, s.ID, false), errEnded)
	}
	if err != nil || s.Issuer != shop.Record.ID {
		return CauseMoved
	}
	return nil
}

func (e *Exchange) takeTo(ctx context.Context, shop *issuers.State, s *accounts.Subject, r *request) error {
	if shop.Record.Home == e.Queries.Node {
		_, err := e.carry(ctx, r, s)
		return err
	}
	a, err := e.call(ctx, shop.Record.Home, *r)
	switch {
	case err != nil:
		return err
	case a.State == stateUnknown:
		return errNoLink
	case a.State != stateOK || a.Issuer != shop.Record.ID || len(a.Ticket) > maxTicket:
		return CauseMoved
	}
	return e.Accounts.AmendSubject(s, func(held *accounts.Subject) {
		held.Issuer, held.Home = shop.Record.ID, shop.Record.Home
		held.Ticket = a.Ticket
	})
}

// carry runs at the new home. It checks a ticket, and stores its link. former is the link in the
// person's account if that is here too, and the request then has no sender.
func (e *Exchange) carry(ctx context.Context, r *request, former *accounts.Subject) (answer, error) {
	shop := e.movedTo(ctx, r.Issuer)
	if shop == nil || shop.Record.Home != e.Queries.Node || shop.Domain != r.Domain {
		return answer{}, CauseMoved
	}
	s := accounts.Subject{
		ID: r.ID, Domain: r.Domain, Subject: r.Subject, Issuer: shop.Record.ID, Name: shop.Describe().Name, Node: r.From,
	}
	count, _, _ := strings.Cut(r.Ticket, ".")
	s.Expected, _ = strconv.ParseUint(count, 10, 64) // a wrong count gives a wrong ticket
	want := e.ticketFrom(r.Issuer, &s, s.Expected)
	if want == "" || !linkID.MatchString(r.ID) || !hmac.Equal([]byte(r.Ticket), []byte(want)) {
		return answer{}, CauseMoved
	}
	link := e.signLink(ctx, shop, s.Subject)
	if link == nil {
		return answer{}, CauseMoved
	}
	s.Signed, s.Expires = string(link.Raw()), link.Expires
	return answer{State: stateOK, Issuer: s.Issuer, Ticket: e.ticket(&s, 0)}, e.Accounts.CarrySubject(s, former)
}
