// Package payers tells the storage budgets who is behind a request: which account pays for an issuer,
// whether the operator has invited the sender, and whom to tell when a budget is used up.
//
// The operator has invited an issuer that they created, and a team with such an issuer, with an exempt
// domain or with an invited owner. That extends to the team's other issuers, and to its people.
package payers

import (
	"errors"
	"fmt"
	"slices"

	"mirnode/internal/serving/moderation/budget"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/hosted"
	"mirnode/internal/serving/services/issuers"
)

// Senders implements [budget.Senders]. The ledger opens before the other parts, so the node fills in the
// fields later, before it serves requests. It is safe for concurrent use from then on.
type Senders struct {
	Ledger    *budget.Ledger
	Hosted    *hosted.Issuers    // nil in a process that hosts no issuers
	Directory *issuers.Directory // needed if Hosted is set
	Accounts  *accounts.Accounts // nil in a process without accounts
}

// Creator returns the ID of the account that created an issuer, or "".
func (s *Senders) Creator(issuer string) string {
	if s.Hosted == nil {
		return ""
	}
	account, _ := s.Hosted.CreatorOf(issuer)
	return account
}

// Invited reports whether the operator has invited a sender. It is false if the accounts cannot be read.
func (s *Senders) Invited(from budget.Sender) bool {
	if from.Issuer != "" || from.Domain != "" {
		return slices.ContainsFunc(s.issuersOf(from), func(issuer string) bool {
			return s.isChosen(issuer) || s.isInvitedTeam(s.Hosted.OrganisationOf(issuer))
		})
	}
	if s.Accounts == nil {
		return false
	}
	invited, teams, err := s.Accounts.Admission(from.Account)
	return err == nil && (invited || slices.ContainsFunc(teams, s.isInvitedTeam))
}

func (s *Senders) isInvitedTeam(team string) bool {
	if team == "" || s.Accounts == nil {
		return false
	}
	if s.Hosted != nil && slices.ContainsFunc(s.Hosted.OfOrganisation(team), s.isChosen) {
		return true
	}
	invited, err := s.Accounts.HasInvitedOwner(team)
	return err == nil && invited
}

// isChosen reports whether the operator has created one of the node's issuers, or exempted its domain.
func (s *Senders) isChosen(issuer string) bool {
	creator, isHosted := s.Hosted.CreatorOf(issuer)
	domain, confirmed := s.Directory.DomainOf(issuer)
	return isHosted && (creator == "" || (confirmed && s.Ledger.IsExempt(domain)))
}

// issuersOf returns the issuer that a sender names, or else those that have verified its domain.
func (s *Senders) issuersOf(from budget.Sender) []string {
	switch {
	case s.Hosted == nil:
		return nil
	case from.Issuer != "":
		return []string{from.Issuer}
	}
	return slices.DeleteFunc(s.Directory.Holders(from.Domain), func(issuer string) bool {
		domain, confirmed := s.Directory.DomainOf(issuer)
		return !confirmed || domain != from.Domain
	})
}

const usedUpText = `The server has refused a request for one of your signers.

Signer: %s
Reason: %s

The budgets reset at midnight UTC. Until then, you can still revoke and
delete. If you need more room, ask the server's operator. The portal shows
your budgets:

%s/portal/usage?issuer=%[1]s
`

// Tell emails the owners and admins of the sender's team that a budget is used up.
func (s *Senders) Tell(from budget.Sender, reason string) (err error) {
	if s.Accounts == nil {
		return nil
	}
	for _, issuer := range s.issuersOf(from) {
		if team := s.Hosted.OrganisationOf(issuer); team != "" {
			text := fmt.Sprintf(usedUpText, issuer, reason, s.Accounts.URL())
			err = errors.Join(err, s.Accounts.MailNews(team, "A storage budget is used up for today", text))
		}
	}
	return err
}
