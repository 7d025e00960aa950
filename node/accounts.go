package node

import (
	"context"
	"errors"
	"time"

	"mirnode/internal/serving/rules/partner"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/events"
	"mirnode/internal/serving/view"
)

// openAccounts opens the accounts of people who log in. Without their master key the node does
// all else.
func (p *parts) openAccounts(context.Context) (view.Part, error) {
	c := p.config
	mailer, err := c.Mailer()
	if err != nil {
		return view.Part{}, err
	}
	key, err := c.MasterKeyFile()
	if err != nil {
		return view.Part{}, err
	}
	p.accounts, err = accounts.Open(accounts.Options{
		DB: p.sharing.open("accounts"), Path: c.AccountsFile(), KeyFile: key,
		Signup: accounts.Signup(c.Accounts.Signup), URL: c.Accounts.URL, Mailer: mailer,
		Now: p.now, Logger: p.logger.With("package", "accounts"), Revocations: p.revoking.journal,
		Node: c.Domain, LinksChanged: p.histories.linksChanged.Send, PayForAccount: p.budgets.SignUp,
		SoldDomains: p.soldDomains, SeenBeforeSale: p.seenBeforeSale, MaySend: c.MayContact,
	})
	if sealed, ok := errors.AsType[*accounts.KeyError](err); ok {
		p.logger.Error("nobody can log in", "why", sealed)
		p.accountsSealed = sealed
		return view.Part{}, nil
	}
	return view.Part{Close: p.accounts.Close, Jobs: []view.Job{{
		Failure: "cannot remove the passkeys that were reported as lost",
		Step:    view.Every(time.Hour, func(context.Context) error { return p.accounts.RemoveReportedPasskeys() }),
	}}}, err
}

// soldDomains returns the domains of an organisation's issuers that show a sign of a new owner.
func (p *parts) soldDomains(organisation string) map[string]time.Time {
	if p.issuing.hosted == nil {
		return nil
	}
	return p.issuing.directory.SoldDomains(p.issuing.hosted.OfOrganisation(organisation))
}

// seenBeforeSale is only asked about a domain that soldDomains has returned.
func (p *parts) seenBeforeSale(organisation, domain string) time.Time {
	return p.issuing.directory.SeenBeforeSale(p.issuing.hosted.OfOrganisation(organisation), domain)
}

// openBarAlerts tells teams that their domain's mailboxes are barred. A bar can begin by the mere passing
// of time, so no event announces it.
func (p *parts) openBarAlerts(context.Context) (view.Part, error) {
	if p.accounts == nil {
		return view.Part{}, nil
	}
	return view.Part{Jobs: []view.Job{{
		Failure: "cannot tell teams that their domain may have a new owner",
		Step:    view.Every(time.Minute, func(context.Context) error { return p.accounts.AnnounceBars() }),
	}}}, nil
}

// openTeamMoves sends the mails about issuers that joined or left a team just as the node stopped. It
// comes after the journal's revocations have been repeated, since those can complete such a move.
func (p *parts) openTeamMoves(context.Context) (view.Part, error) {
	if p.accounts == nil {
		return view.Part{}, nil
	}
	return view.Part{Load: func(context.Context) error {
		return p.accounts.SettleMoves(p.issuing.hosted.OrganisationOf)
	}}, nil
}

// openEvents opens what signs events for hosted issuers. Its master key is that of the accounts, which
// are opened first: they make a missing one.
func (p *parts) openEvents(context.Context) (view.Part, error) {
	key, err := p.config.MasterKeyFile()
	if err != nil {
		return view.Part{}, err
	}
	p.events, err = events.Open(events.Options{
		Store: p.store, KeyFile: key, Now: p.now, Logger: p.logger.With("package", "events"),
		Revocations: p.revoking.journal, Erased: p.store,
		PastOf: func(ctx context.Context, issuer, domain string) (events.Past, error) {
			return partner.PastOf(ctx, p.issuing.directory, p.store, issuer, domain)
		},
		MayCreate: func() bool { return !p.config.HasAccountsFile() && (p.feed == nil || !p.feed.HasSealed()) },
	})
	return view.Part{}, err
}

// masterKeyDoubt returns what does not work for want of the master key, or "".
func (p *parts) masterKeyDoubt() string {
	const why = ": the master key is missing or wrong; the node's log names its file"
	switch {
	case p.accountsSealed != nil:
		return "nobody can log in" + why
	case p.events != nil && p.events.TryKey() != nil:
		return "no events can be signed" + why
	}
	return ""
}
