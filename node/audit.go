package node

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"mirnode/api"
	"mirnode/audit"
	"mirnode/discovery"
	"mirnode/events"
	"mirnode/feed"
	"mirnode/gossip/peers"
	"mirnode/history"
	"mirnode/hosted"
	"mirnode/protocol"
	"mirnode/store"
)

const day = 24 * time.Hour

// Audit has the settings of the access log.
type Audit struct {
	KeepDays  int
	RootEvery time.Duration
}

// Feed has the settings of issuers' feeds.
type Feed struct {
	KeepDays, Streams int
	WatchEvery        time.Duration
}

func (c *Config) auditSettings() []Setting {
	return []Setting{
		number("audit.keep_days", "how many days the rows of the access log are kept", &c.Audit.KeepDays),
		duration("audit.root_every", "how long a row waits until a root with it is in the node's log",
			&c.Audit.RootEvery),
		number("feed.keep_days", "how many days the events of feeds are kept, and webhooks are tried",
			&c.Feed.KeepDays),
		number("feed.streams", "open feeds and exports of one organisation; all of them take at most half of "+
			"limits.connections", &c.Feed.Streams),
		duration("feed.watch_every", "how often the keys of this node's issuers' domains are looked up",
			&c.Feed.WatchEvery),
	}
}

// days returns a duration; more than a hundred years would overflow it.
func days(n int) time.Duration { return time.Duration(min(n, 36_500)) * day }

// openAudit opens the access log and, at a node with issuers, their feed.
func (n *Node) openAudit(ctx context.Context) (err error) {
	c := &n.config
	options := audit.Options{
		DB:   n.role.open("audit"),
		Path: filepath.Join(c.DataDir, "audit.db"), Node: c.Domain, Keep: days(c.Audit.KeepDays),
		RootEvery: c.Audit.RootEvery, Now: n.now, Logger: n.logger.With("package", "audit"),
	}
	if n.key != nil {
		options.Public = n.store
	}
	if n.audit, err = audit.Open(options); err == nil && n.key != nil {
		err = n.openFeed(ctx)
	}
	if _, damaged := errors.AsType[*store.CorruptError](err); damaged {
		err = fmt.Errorf("%w; restore it from a backup, or move it away to begin a new one", err)
	}
	return err
}

func (n *Node) openFeed(ctx context.Context) error {
	c := &n.config
	settings, err := c.discovery(n.logger)
	if err != nil {
		return err
	}
	options := feed.Options{
		Path: filepath.Join(c.DataDir, "feed.db"), Store: n.store, Node: c.Domain, Keys: n.publishedKeys,
		Holds: n.holds, DB: n.role.open("feed"),
		Mail: n.mailManagers, MayCreate: func() bool { return !c.hasAccountsFile() && !n.events.HasSealed() },
		Keep: days(c.Feed.KeepDays), WatchEvery: c.Feed.WatchEvery, Now: n.now,
		Logger: n.logger.With("package", "feed"), Revocations: n.revoking.journal,
	}
	var faults [4]error
	options.HTTP, faults[0] = discovery.NewPeerClient(settings, discovery.PeerOptions{HeaderTimeout: 15 * time.Second})
	options.KeyFile, faults[1] = c.accountKeyFile()
	options.Issuers, faults[2] = n.hostedRecords(ctx)
	n.monitor, faults[3] = c.newDiscoverer(n.logger, nil)
	if err = errors.Join(faults[:]...); err == nil {
		n.feed, err = feed.Open(options)
	}
	return err
}

func (n *Node) hostedRecords(ctx context.Context) (records []*protocol.Issuer, _ error) {
	for after := ""; ; after = records[len(records)-1].ID {
		page, err := n.issuing.hosted.List(ctx, after, hosted.MaxPage)
		if err != nil || len(page) == 0 {
			return records, err
		}
		for _, issuer := range page {
			records = append(records, issuer.Record)
		}
	}
}

// publishedKeys looks a domain up for the monitor. That has a discoverer of its own: its "no key" about a
// domain that was just verified must not be in the cache when the first claim comes.
func (n *Node) publishedKeys(ctx context.Context, domain string) ([]protocol.DomainKey, error) {
	defer n.monitor.Forget(domain)
	report, err := n.monitor.Keys(ctx, domain)
	if err != nil {
		return nil, err
	}
	return report.Keys, nil
}

func (n *Node) holds(issuer, domain, fingerprint string) bool {
	return domain == n.config.Domain && fingerprint == protocol.Fingerprint(n.key.Public().(ed25519.PublicKey)) ||
		slices.ContainsFunc(n.events.Keys(issuer, domain), func(k events.Key) bool { return k.Fingerprint == fingerprint })
}

func (n *Node) mailManagers(issuer, subject, text string) error {
	if organisation := n.issuing.hosted.OrganisationOf(issuer); n.accounts != nil && organisation != "" {
		return n.accounts.MailManagers(organisation, subject, text)
	}
	return nil
}

// addAudit adds the access log and the feed to the API's options.
func (n *Node) addAudit(o *api.Options) {
	c := &n.config
	o.Audit, o.Feed = n.audit, n.feed
	o.Work.Streams, o.Work.PayerStreams = max(1, c.Limits.Connections/2), c.Feed.Streams
	o.Checks = append(o.Checks, api.Check{Name: "audit", Ready: func(context.Context) error { return nil },
		Doubt: func() string {
			if n.audit.Fault() == nil {
				return ""
			}
			return "the access log cannot be written, so /history is refused; the node's log has the cause"
		}})
	if n.key != nil {
		o.Queries = &history.Queries{
			Node: c.Domain, Network: c.origin().Network, Key: n.key, Counter: n.store, Log: n.audit,
			Verifier: n.verifier,
			Now:      n.now, Peers: struct {
				*peers.Registry
				*peers.Client
			}{n.federation.Registry(), n.peerClient},
		}
	}
}

func (n *Node) closeAudit() (err error) {
	if n.feed != nil {
		err = n.feed.Close()
	}
	if n.monitor != nil {
		err = errors.Join(err, n.monitor.Close())
	}
	if n.audit != nil {
		err = errors.Join(err, n.audit.Close())
	}
	return err
}
