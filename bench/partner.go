package bench

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"mirnode/api"
	"mirnode/audit"
	"mirnode/events"
	"mirnode/feed"
	"mirnode/hosted"
	"mirnode/issuers"
	"mirnode/protocol"
	"mirnode/store"
)

// eventDomain is the domain for which a partnerNode signs events.
const eventDomain = "events.example.com"

// oneRecord takes the place of DNS: each name has the same TXT record.
type oneRecord struct{ value string }

func (r *oneRecord) TXT(context.Context, string) ([]string, error) { return []string{r.value}, nil }

// partnerNode is the API of a node with one partner, its access log and its feed, without limits.
type partnerNode struct {
	address, apiKey string
	store           *store.Store
	audit           *audit.Log
	closers         []func() error
}

func (n *partnerNode) close() (err error) {
	for _, closer := range slices.Backward(n.closers) {
		err = errors.Join(err, closer())
	}
	return err
}

// openPartnerNode serves the store in dir.
func (w *suite) openPartnerNode(ctx context.Context, dir string) (_ *partnerNode, err error) {
	n, home := new(partnerNode), benchOrigin().Domain
	defer func() {
		if err != nil {
			err = errors.Join(err, n.close())
		}
	}()
	if n.store, err = openStore(dir); err != nil {
		return nil, err
	}
	n.closers = append(n.closers, n.store.Close)
	if n.audit, err = audit.Open(audit.Options{Path: dir + ".audit", Node: home, Public: n.store}); err != nil {
		return nil, err
	}
	n.closers = append(n.closers, n.audit.Close)
	o := api.Options{Store: n.store, Audit: n.audit}
	o.Feed, err = feed.Open(feed.Options{
		Path: dir + ".feed", Store: n.store, Node: home, Holds: func(_, _, _ string) bool { return true },
		Keys: func(context.Context, string) ([]protocol.DomainKey, error) { return nil, nil },
	})
	if err != nil {
		return nil, err
	}
	n.closers = append(n.closers, o.Feed.Close)
	id, err := n.addPartner(ctx, &o)
	if err != nil {
		return nil, err
	}
	if o.Events, err = events.Open(events.Options{Store: n.store, KeyFile: dir + ".key"}); err != nil {
		return nil, err
	}
	if err := o.Events.Begin(ctx, id, eventDomain); err != nil {
		return nil, err
	}
	key := o.Events.Keys(id, eventDomain)[0]
	public, _, err := protocol.ParseKeyRecord(key.Value)
	if err != nil {
		return nil, err
	}
	address, stop, err := w.serveStore(ctx, o,
		protocol.DomainKey{Public: public, Fingerprint: key.Fingerprint, Channels: []protocol.Channel{protocol.DNS}})
	if err == nil {
		n.address, n.closers = address, append(n.closers, stop)
	}
	return n, err
}

// addPartner makes an issuer that verified eventDomain.
func (n *partnerNode) addPartner(ctx context.Context, o *api.Options) (id string, err error) {
	home, dns := benchOrigin(), new(oneRecord)
	directory, err := issuers.New(issuers.Options{Store: n.store, DNS: dns, Keys: noAnswer{}, Home: home.Domain})
	if err != nil {
		return "", err
	}
	own, err := hosted.New(ctx, hosted.Options{
		Store: n.store, Directory: directory, DNS: dns, Home: home.Domain, Network: home.Network,
		Sign: func(draft protocol.IssuerDraft) (*protocol.Issuer, error) { return draft.Sign(nodeKey()) },
	})
	if err != nil {
		return "", err
	}
	shop, _, err := own.Create(ctx, "Shop")
	if err != nil {
		return "", err
	}
	id, o.Issuers, o.Hosted = shop.Record.ID, directory, own
	if n.apiKey, _, err = own.NewAPIKey(ctx, id, "all", hosted.Scopes(), time.Time{}); err != nil {
		return "", err
	}
	task, err := own.StartDomain(ctx, id, eventDomain)
	if err != nil {
		return "", err
	}
	dns.value = task.Value
	if check, err := own.CheckDomain(ctx, id); err != nil || !check.Verified {
		return "", fmt.Errorf("the domain is not verified: %s: %w", check.Detail, err)
	}
	return id, nil
}
