package node

import (
	"context"

	"mirnode/api"
	"mirnode/internal/serving/view"
)

// openAPI puts the API in front of all other parts.
func (p *parts) openAPI(ctx context.Context) (_ view.Part, err error) {
	p.syncBudgets(ctx)
	p.api, err = p.newAPI()
	return view.Part{}, err
}

func (p *parts) newAPI() (*api.API, error) {
	c := p.config
	published, err := c.PublishedDocuments()
	if err != nil {
		return nil, err
	}
	for domain, document := range published {
		if len(document.Keys) == 0 {
			p.logger.Warn("a domain in publish has no keys: create one with `mir key new`", "domain", domain)
		}
	}
	proxies, err := c.Proxies()
	if err != nil {
		return nil, err
	}
	options := api.Options{
		Store:    p.store,
		State:    p.store,
		Keys:     p.discoverer,
		Verifier: p.verifier,
		Blocks:   p.blocks,
		Logger:   p.logger.With("package", "api"),
		Now:      p.now,
		Checks: []api.Check{
			{Name: "resolver", Ready: p.checkResolver},
			{Name: "signed_file", Ready: p.revoking.journal.Ready, Doubt: p.signedUnkept},
			{Name: "clock", Ready: func(context.Context) error { return p.clocks.Ready() }, Doubt: p.clocks.Doubt},
			{Name: "accounts", Ready: func(context.Context) error { return nil }, Doubt: p.masterKeyDoubt},
			{Name: "key", Ready: p.recheckKey, Doubt: p.keyDoubt},
		},
		TrafficChecks: p.trafficChecks(),
		Declarations:  p.declarations, KeyStatus: p.keyFacts.Status, KeyHistory: p.keyFacts.History,
		Coverage: p.coverageView(),
		Erasures: p.erasureReporter(),

		Partial: p.selecting.claims,

		Machine: p.machine, Backup: p.writeBackup,
		BackupSecrets: p.sealSecrets, AcknowledgeRestore: p.revoking.journal.Acknowledge,
		Domain: c.Domain, Network: c.Network, Version: api.BuildVersion(),
		Published: c.PublishedReaders(p.logger), PublishedMaxAge: c.PublishMaxAge,
		Limits: c.Budgets(), Storage: p.budgets, TrustedProxies: proxies,
		Requests: api.RequestLog(c.Log.Requests), LogClients: c.Log.Clients,
		PartnersOnly: c.PartnersOnly(), // a follower needs it too, in order to forward claims
	}
	if c.TLS.ACME != "" {
		options.Checks = append(options.Checks,
			api.Check{Name: "certificate", Ready: func(context.Context) error { return nil }, Doubt: p.certificates.Doubt})
		options.RetryCertificate = func(ctx context.Context) error {
			return p.certificates.Retry(func() { _, _ = c.ReachOwn(ctx) })
		}
	}
	if p.sharing.onDatabase() {
		options.Checks = append(options.Checks, p.databaseCheck())
		options.ForgetAtFollowers = p.forgetAtFollowers
	}
	if p.key != nil {
		if err := p.addFederation(&options); err != nil {
			return nil, err
		}
	}
	if c.IsMirror() {
		p.addMirror(&options)
	}
	p.addIssuing(&options)
	if p.sharing.follows() {
		options.AccountsAtLeader = c.Accounts.URL != ""
		options.Checks = append(options.Checks, p.sharing.contact.check(),
			api.Check{Name: "readers", Ready: func(context.Context) error { return nil }, Doubt: p.readerDoubt})
		return api.New(options)
	}
	p.witnesses.addCheck(&options)
	p.addAudit(&options)
	options.Accounts, options.AccountsSealed, options.Events = p.accounts, p.accountsSealed != nil, p.events
	options.Private = p.privateEvents()
	return api.New(options)
}

// signedUnkept returns a warning if the node might not notice an older copy of its data, or "".
func (p *parts) signedUnkept() string {
	if !p.store.SignedUnkept() {
		return ""
	}
	return "the last signed checkpoint is not kept outside the node's data, so the node may not notice an older copy " +
		"of the data: set origin.signed_file"
}
