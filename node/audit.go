package node

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"time"

	"mirnode/api"
	"mirnode/discovery"
	"mirnode/internal/serving/rules/organisation"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/audit"
	"mirnode/internal/serving/services/backup"
	"mirnode/internal/serving/services/events"
	"mirnode/internal/serving/services/feed"
	"mirnode/internal/serving/view"
	"mirnode/node/internal/settings"
	"mirnode/protocol"
)

// days returns a duration; more than a hundred years would overflow it.
func days(n int) time.Duration { return time.Duration(min(n, 36_500)) * 24 * time.Hour }

// openAudit opens the access log.
func (p *parts) openAudit(context.Context) (_ view.Part, err error) {
	c := p.config
	options := audit.Options{
		DB:   p.sharing.open("audit"),
		Path: filepath.Join(c.DataDir, "audit.db"), Node: c.Domain, Keep: days(c.Audit.KeepDays),
		RootEvery: c.Audit.RootEvery, Now: p.now, Clock: p.clockInDoubt, Logger: p.logger.With("package", "audit"),
	}
	if p.key != nil {
		options.Public = p.store
	}
	err = p.openSalvaging(backup.AuditFile, func() (err error) {
		p.audit, err = audit.Open(options)
		return err
	})
	return view.Part{Close: p.audit.Close}, err
}

// openMonitor makes the discoverer of [parts.publishedKeys].
func (p *parts) openMonitor(context.Context) (_ view.Part, err error) {
	p.monitor, err = p.config.NewDiscoverer(p.logger, settings.DiscoveryHooks{})
	return view.Part{Close: p.monitor.Close}, err
}

// openFeed opens the feed of the hosted issuers.
func (p *parts) openFeed(context.Context) (view.Part, error) {
	c := p.config
	lookups, err := c.DiscoveryConfig(p.logger)
	if err != nil {
		return view.Part{}, err
	}
	options := feed.Options{
		Path: filepath.Join(c.DataDir, "feed.db"), Store: p.store, Node: c.Domain, Keys: p.publishedKeys,
		Holds: p.holds, Reported: p.isReported, DB: p.sharing.open("feed"),
		Mail: p.mailTeam((*accounts.Accounts).MailManagers), MailNews: p.mailTeam((*accounts.Accounts).MailNews),
		People: p.keyPeople, MayCreate: func() bool { return !c.HasAccountsFile() && !p.events.HasSealed() },
		Keep: days(c.Feed.KeepDays), WatchEvery: c.Feed.WatchEvery, Now: p.now, Clock: p.clockInDoubt,
		Logger: p.logger.With("package", "feed"), Revocations: p.revoking.journal,
		Describe: p.issuing.directory.Describe, IssuerIDs: p.issuing.hosted.IDs(),
	}
	if c.Accounts.URL != "" {
		options.PortalURL = c.Accounts.URL + "/portal"
	}
	var faults [2]error
	options.HTTP, faults[0] = discovery.NewPeerClient(lookups, discovery.PeerOptions{HeaderTimeout: 15 * time.Second})
	options.KeyFile, faults[1] = c.MasterKeyFile()
	if err = errors.Join(faults[:]...); err == nil {
		err = p.openSalvaging(backup.FeedFile, func() (err error) {
			p.feed, err = feed.Open(options)
			return err
		})
	}
	return view.Part{Close: p.feed.Close}, err
}

// publishedKeys looks a domain up for the monitor. That has a discoverer of its own: its "no key" about a
// domain that was just verified must not be in the cache when the first claim comes.
func (p *parts) publishedKeys(ctx context.Context, domain string) ([]protocol.DomainKey, error) {
	defer p.monitor.Forget(domain)
	report, err := p.monitor.Keys(ctx, domain)
	if err != nil {
		return nil, err
	}
	return report.Keys, nil
}

func (p *parts) holds(issuer, domain, fingerprint string) bool {
	return domain == p.config.Domain && fingerprint == p.fingerprint ||
		slices.ContainsFunc(p.events.Keys(issuer, domain), func(k events.Key) bool { return k.Fingerprint == fingerprint })
}

// isReported says whether an older key has disowned a key. A linked notice is not enough, because the
// intruder could sign one. If the store fails, the alert stays.
func (p *parts) isReported(ctx context.Context, domain, fingerprint string) bool {
	key, err := p.keyFacts.History.Timeline(ctx, domain, fingerprint, time.Time{})
	return err == nil && key.Disowned()
}

// mailTeam returns a function that sends a mail to an issuer's team, if it has one.
func (p *parts) mailTeam(
	send func(a *accounts.Accounts, organisation, subject, text string) error,
) func(issuer, subject, text string) error {
	return func(issuer, subject, text string) error {
		if team := p.issuing.hosted.OrganisationOf(issuer); p.accounts != nil && team != "" {
			return send(p.accounts, team, subject, text)
		}
		return nil
	}
}

func (p *parts) keyPeople(issuer, fingerprint string) feed.KeyPeople {
	return organisation.PeopleOf(p.accounts, p.issuing.hosted.OrganisationOf(issuer), issuer, fingerprint)
}

// addAudit adds the access log and the feed to the API's options.
func (p *parts) addAudit(o *api.Options) {
	c := p.config
	o.Audit, o.Feed = p.audit, p.feed
	o.Work.Streams, o.Work.PayerStreams = max(1, c.Limits.Connections/2), c.Feed.Streams
	o.Checks = append(o.Checks, api.Check{Name: "audit", Ready: func(context.Context) error { return nil },
		Doubt: func() string {
			if p.audit.Fault() == nil {
				return ""
			}
			return "the access log cannot be written, so /history is refused; the node's log has the cause"
		}})
	p.addSalvageCheck(o)
	if exchange := p.histories.exchange; exchange != nil {
		o.Sharing, o.Queries = exchange, exchange.Queries
	}
}
