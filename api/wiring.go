package api

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"mirnode/api/internal/accountapi"
	"mirnode/api/internal/assertionapi"
	"mirnode/api/internal/auditapi"
	"mirnode/api/internal/auth"
	"mirnode/api/internal/claimapi"
	"mirnode/api/internal/feedapi"
	"mirnode/api/internal/historyapi"
	"mirnode/api/internal/issuerapi"
	"mirnode/api/internal/limit"
	"mirnode/api/internal/metrics"
	"mirnode/api/internal/operator"
	"mirnode/api/internal/peerapi"
	"mirnode/api/internal/statusapi"
	"mirnode/api/internal/verifyapi"
	"mirnode/api/internal/web"
	"mirnode/api/internal/webportal"
	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/protocol"
)

// build makes the foundations and the parts, and gives each part what it needs of the options and
// of the other parts. It returns the public routes.
func (a *API) build() []wire.Route {
	o := &a.Options
	peers := &peerapi.PeerList{Federation: o.Federation, Now: o.Now}
	a.buildFoundations(peers)

	started, logOrigin := o.Now(), ""
	if o.Origin != (protocol.Origin{}) {
		logOrigin = o.Origin.String()
	}
	software := strings.TrimSpace(fmt.Sprintf("mirnode/%s %.7s", o.Version.Version, o.Version.Revision))

	// The parts that need no other part.
	claims := &claimapi.API{
		Wire: a.wire, Auth: a.auth, Limit: a.limit, Metrics: a.metrics,
		Reader: o.Store, Writer: o.Store, Verifier: o.Verifier, Keys: o.Keys, Partners: o.Hosted, Homes: o.Federation,
		Events: o.Events, EventClaims: a.eventClaims(), Repeats: claimapi.NewRepeats(o.Now),
		LogOrigin: logOrigin, PartnersOnly: o.PartnersOnly,
	}
	issuers := &issuerapi.API{
		Wire: a.wire, Auth: a.auth, Limit: a.limit, Issuers: o.Issuers, Proofs: o.Store,
		SigningKeys: o.Hosted, Domains: o.Hosted, APIKeys: o.Hosted, Plans: o.Hosted,
	}
	assertions := &assertionapi.API{
		Wire: a.wire, Auth: a.auth, Limit: a.limit, Metrics: a.metrics, IsHome: o.Hosted != nil,
		Lookups: o.Assertions, Reader: o.Assertions, Homes: o.Assertions, Writer: o.Assertions, Editor: o.Assertions,
	}
	feeds := &feedapi.API{Wire: a.wire, Auth: a.auth, Limit: a.limit, Now: o.Now, Feed: o.Feed}
	rows := &auditapi.API{Wire: a.wire, Auth: a.auth, Limit: a.limit, Logger: o.Logger, Audit: o.Audit}
	logs := &peerapi.API{
		Wire: a.wire, Limit: a.limit, Metrics: a.metrics,
		Logs: o.Store, Contents: o.Store, Records: o.Store, Federation: o.Federation,
		LogOrigin: logOrigin, Software: []string{software},
	}

	// The parts that build on those.
	status := &statusapi.API{
		Wire: a.wire, Limit: a.limit, Now: o.Now, Store: o.Store, Peers: peers, Checks: o.Checks,
		Software: client.Software{Name: "mirnode", Version: o.Version.Version, Revision: o.Version.Revision,
			Go: o.Version.Go},
		Started: started, Domain: o.Domain, Network: o.Network, LogOrigin: logOrigin, LogKey: o.LogKey,
		Witness: o.Witness,
		Policy:  o.Policy, Publishes: slices.Sorted(maps.Keys(o.Published)),
		Federated: o.Federation != nil, PartnersOnly: o.PartnersOnly,
	}
	verify := &verifyapi.API{
		Wire: a.wire, Limit: a.limit, Metrics: a.metrics, Logger: o.Logger, Now: o.Now,
		Claims: claims, Statements: o.Verifier, Assertions: o.Assertions, Issuers: issuers,
		Keys: o.Keys, Store: o.Store, Nodes: o.Federation,
		Origin: o.Origin, LogOrigin: logOrigin, LogKey: o.LogKey,
		Published: o.Published, PublishedMaxAge: o.PublishedMaxAge,
	}
	histories := &historyapi.API{
		Wire: a.wire, Auth: a.auth, Limit: a.limit, Now: o.Now, Store: o.Store, Partners: o.Hosted, Signers: claims,
		Accounts: o.Accounts, Audit: o.Audit, Events: o.Events, Queries: o.Queries,
		AccountsSealed: o.AccountsSealed, Domain: o.Domain, Origin: o.Origin,
	}
	people := &accountapi.API{
		Wire: a.wire, Auth: a.auth, Limit: a.limit, Logger: o.Logger, Now: o.Now,
		Issuers: o.Hosted, APIKeys: o.Hosted, Queries: histories, Store: o.Store,
		Accounts: o.Accounts, Audit: o.Audit, Feed: o.Feed,
	}

	// The pages and the operator's listener show what the other parts know.
	pages := &web.API{
		Wire: a.wire, Limit: a.limit, Now: o.Now, Store: o.Store, Logs: o.Store, Assertions: typed(o.Assertions),
		Codes: assertions, Keys: verify, Nodes: o.Federation, LocalLog: status, Peers: peers,
		LogOrigin: logOrigin, LogKey: o.LogKey, Contact: o.Contact, Software: software, Started: started,
	}
	assertions.SharePage = pages.SharePage
	portal := &webportal.API{
		Wire: a.wire, Auth: a.auth, Limit: a.limit, Now: o.Now,
		People: people, Hosted: o.Hosted, Issuers: issuers, Assertions: typed(o.Assertions), Claims: o.Store,
		Accounts: o.Accounts, Audit: o.Audit, Feed: o.Feed,
	}
	if o.Events != nil {
		portal.EventKeys = claims
	}
	a.operator = &operator.API{
		Wire: a.wire, Auth: a.auth, Metrics: a.metrics, Logger: o.Logger, Now: o.Now,
		Claims: o.Store, Store: o.Store, Keys: o.Keys, Federation: o.Federation, Peers: peers,
		Status: status, Rows: rows, People: people, Issuers: o.Hosted, Standing: o.Hosted, APIKeys: o.Hosted,
		Accounts: o.Accounts, AccountsSealed: o.AccountsSealed, Audit: o.Audit,
		Machine: o.Machine, Backup: o.Backup, AcknowledgeRestore: o.AcknowledgeRestore, SignErasure: o.SignErasure,
		Domain: o.Domain, Origin: o.Origin, Policy: o.Policy, Started: started,
	}

	return slices.Concat(claims.Routes(), issuers.Routes(), assertions.Routes(), feeds.Routes(), rows.Routes(),
		logs.Routes(), status.Routes(), verify.Routes(), histories.Routes(), people.Routes(), pages.Routes(),
		portal.Routes(), a.documentRoutes())
}

func (a *API) buildFoundations(peers auth.Peers) {
	o := &a.Options
	a.metrics = metrics.New()
	a.limit = limit.NewSet(limit.Options{
		Limits: o.Limits, Work: o.Work, Policy: o.Policy, Quotas: o.Hosted, Refused: a.metrics.Refused, Now: o.Now,
	})
	a.wire = wire.NewServer(wire.Options{
		Limit: a.limit, Logger: o.Logger, Now: o.Now, TrustedProxies: o.TrustedProxies, LogClients: o.LogClients,
		Domain: o.Domain, Network: o.Network, LookupURL: o.LookupURL, Contact: o.Contact,
		HasAccounts: o.Accounts != nil,
	})
	a.auth = &auth.Authenticator{
		Wire: a.wire, Limit: a.limit, Callers: o.Hosted, Owners: o.Hosted, Issuers: o.Issuers, Peers: peers,
		Accounts: o.Accounts, AccountsSealed: o.AccountsSealed, Audit: o.Audit,
		SignsEvents: o.Events != nil, Domain: o.Domain,
	}
}
