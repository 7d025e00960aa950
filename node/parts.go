package node

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/accounts"
	"mirnode/api"
	"mirnode/audit"
	"mirnode/discovery"
	"mirnode/events"
	"mirnode/feed"
	"mirnode/gossip"
	"mirnode/gossip/mirror"
	"mirnode/gossip/peers"
	"mirnode/internal/logs/logindex"
	"mirnode/internal/moderation/block"
	"mirnode/internal/moderation/budget"
	"mirnode/internal/moderation/decision"
	"mirnode/internal/moderation/erasure"
	"mirnode/internal/trust/declaration"
	"mirnode/internal/trust/keyfacts"
	"mirnode/internal/trust/keyhistory"
	"mirnode/internal/trust/keystatus"
	"mirnode/internal/trust/logtime"
	"mirnode/node/internal/bulletin"
	"mirnode/node/internal/settings"
	"mirnode/observer"
	"mirnode/store"
	"mirnode/verifier"
)

// parts are the store and the services above it, connected to each other and to the API.
//
// A node on files opens its parts once. A process on a database opens them again for each role: all
// of them as the leader, and as a follower only those that accept claims and answer readers.
type parts struct {
	environment
	sharing sharing
	leader  leaderNews // only a follower hears any

	store      *store.Store
	discoverer *discovery.Discoverer
	verifier   *verifier.Verifier
	clocks     *peers.Clocks
	revoking   revoking
	api        *api.API

	budgets atomic.Pointer[budget.Ledger] // the store's hooks may run before it is set

	declarations *declaration.Service
	decisions    *decision.Book
	blocks       *block.List
	observers    observerList
	keyFacts     keyfacts.Parts // holds the next three
	keyStatus    *keystatus.Index
	logTimes     *logtime.Times
	keyHistory   *keyhistory.History
	erasures     *erasure.Requests
	selecting    selecting

	issuing issuing

	// On a database, the leader writes a bulletin, and a follower has a board and an inbox.
	bulletin *bulletin.Writer
	board    *bulletin.Board
	inbox    inbox

	// A follower has none of the following parts, except for the key and the index.
	audit    *audit.Log
	accounts *accounts.Accounts // nil if people cannot log in here
	// accountsSealed is why the accounts cannot be read. It is nil if they can, or if there are none.
	accountsSealed error

	// A node without a domain also lacks these, since it has no log and no peers.
	key        ed25519.PrivateKey
	federation *gossip.Federation
	peerClient *peers.Client
	index      *logindex.Service
	observer   *observer.Observer
	witnesses  witnesses
	events     *events.Service
	feed       *feed.Feed
	monitor    *discovery.Discoverer // see publishedKeys

	backupFault atomic.Pointer[error] // of the last scheduled backup
	keyMissing  atomic.Bool           // the domain did not publish the node's key when it was last asked
}

// openParts opens the parts without starting their work. After an error, nothing is left open.
func openParts(ctx context.Context, e environment, s sharing) (*parts, error) {
	p := &parts{environment: e, sharing: s}
	if err := p.open(ctx); err != nil {
		return nil, errors.Join(err, p.close())
	}
	return p, nil
}

func (p *parts) open(ctx context.Context) (err error) {
	p.revoking.untouched = p.dataFolder().Untouched()
	if err := p.openStore(); err != nil {
		return err
	}
	if err := p.openBudgets(); err != nil {
		return err
	}
	if err := p.keyFacts.Load(ctx, p.store); err != nil {
		return err
	}
	if err := p.openErasures(ctx); err != nil {
		return err
	}
	if err := p.openSelection(ctx); err != nil {
		return err
	}
	if err := p.recallSigned(ctx); err != nil {
		return err
	}
	if err := p.openRevocations(ctx); err != nil {
		return err
	}
	if err := p.openDecisions(ctx); err != nil {
		return err
	}
	openServices := p.openServices
	if p.sharing.follows() {
		openServices = p.openReading
	}
	if err := openServices(ctx); err != nil {
		return err
	}
	p.syncBudgets(ctx)
	p.api, err = p.newAPI()
	return err
}

func (p *parts) openStore() (err error) {
	if p.discoverer, err = p.config.NewDiscoverer(p.logger, p.keysSeen); err != nil {
		return err
	}
	p.clocks = peers.NewClocks(p.config.Domain, mirror.DefaultAhead, p.now, nil)
	if p.config.Domain != "" {
		if p.key, err = p.config.OpenNodeKey(p.logger); err != nil {
			return err
		}
	}
	p.makeKeyFacts()
	p.verifier = verifier.New(p.discoverer, verifier.Options{
		Now: p.now, Clock: p.clockWrong, Accepted: p.keyUsed, Revoked: p.keyStatus.Revoked,
	})
	p.declarations = p.newDeclarations()
	p.keyFacts.Register(p.declarations)
	log, err := p.logOptions()
	if err != nil {
		return err
	}
	setting, options := "data_dir", store.Options{
		Log: log, Logger: p.logger.With("package", "store"), Now: p.now, FlushClaims: p.config.Store.MergeClaims,
		QueueRequests: p.config.Store.QueueRequests,
		Learned:       p.learned, Erased: p.recordErasure, Relearning: p.rolledBack,
		MayEnd: p.issuing.mayEnd, Left: p.issuing.left, LoggedAt: p.logTimes.LoggedAt,
	}
	if p.sharing.onDatabase() {
		setting = "store.url"
		p.shareStore(&options)
	}
	if p.store, err = store.Open(filepath.Join(p.config.DataDir, settings.StoreFolder), options); err != nil {
		return fmt.Errorf("%s: %w", setting, err)
	}
	p.store.PreloadCodes()
	p.declarations.Store = p.store
	return nil
}

func (p *parts) openServices(ctx context.Context) error {
	if p.key != nil {
		if err := p.openFederation(); err != nil {
			return err
		}
	}
	if err := p.openWitnesses(); err != nil {
		return err
	}
	if err := p.openIssuing(ctx); err != nil {
		return err
	}
	if err := p.openIndex(); err != nil {
		return err
	}
	if err := p.openAccounts(); err != nil {
		return err
	}
	if err := p.openEvents(); err != nil {
		return err
	}
	if err := p.openAudit(ctx); err != nil {
		return err
	}
	if err := p.openBulletin(); err != nil {
		return err
	}
	return p.reapplyRevocations(ctx)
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
			{Name: "resolver", Ready: p.resolverAnswers},
			{Name: "signed_file", Ready: p.revoking.journal.Ready, Doubt: p.signedUnkept},
			{Name: "clock", Ready: func(context.Context) error { return p.clocks.Ready() }, Doubt: p.clocks.Doubt},
			{Name: "accounts", Ready: func(context.Context) error { return nil }, Doubt: p.masterKeyDoubt},
			{Name: "key", Ready: p.recheckKey, Doubt: p.keyDoubt},
		},
		Declarations: p.declarations, KeyStatus: p.keyStatus, KeyHistory: p.keyHistory,
		Coverage: p.coverageView(),
		Erasures: p.erasureReporter(),

		Partial: p.selecting.claims,

		Machine: p.machine, Backup: p.writeBackup, AcknowledgeRestore: p.revoking.journal.Acknowledge,
		Domain: c.Domain, Network: c.Network, Version: api.BuildVersion(),
		Published: c.PublishedReaders(p.logger), PublishedMaxAge: c.PublishMaxAge,
		Limits: c.Budgets(), Storage: p.budgets.Load(), TrustedProxies: proxies,
		Requests: api.RequestLog(c.Log.Requests), LogClients: c.Log.Clients,
		PartnersOnly: c.PartnersOnly(), // a follower needs it too, in order to forward claims
	}
	if p.key != nil {
		if err := p.addFederation(&options); err != nil {
			return nil, err
		}
	}
	p.addIssuing(&options)
	if p.sharing.follows() {
		options.AccountsAtLeader = c.Accounts.URL != ""
		options.Checks = append(options.Checks,
			api.Check{Name: "readers", Ready: func(context.Context) error { return nil }, Doubt: p.readerDoubt})
		return api.New(options)
	}
	p.witnesses.addCheck(&options)
	p.addAudit(&options)
	options.Accounts, options.AccountsSealed, options.Events = p.accounts, p.accountsSealed != nil, p.events
	options.Private = p.privateEvents()
	return api.New(options)
}

// probeDomain is looked up if the node has no domain. RFC 6761 requires every resolver to answer
// that it does not exist.
const probeDomain = "mir-node.invalid"

// resolverAnswers is a check of /readyz. It asks past discovery's cache.
func (p *parts) resolverAnswers(ctx context.Context) error {
	domain := cmp.Or(p.config.Domain, probeDomain)
	if _, err := p.discoverer.TXT(ctx, domain); err != nil {
		return fmt.Errorf("the DNS resolver does not answer for %s", domain)
	}
	return nil
}

// signedUnkept returns a warning if the node might not notice an older copy of its data, or "".
func (p *parts) signedUnkept() string {
	if !p.store.SignedUnkept() {
		return ""
	}
	return "the last signed checkpoint is not kept outside the node's data, so the node may not notice an older copy " +
		"of the data: set origin.signed_file"
}

// clockWrong returns why the node's clock is wrong, if it is known: its peers or its leader have
// another time, or its local log has later entries.
func (p *parts) clockWrong() error {
	if err := p.clocks.Ready(); err != nil {
		return err
	}
	if err := p.leader.clockDiffers(); err != nil {
		return err
	}
	return p.store.ClockWrong()
}

// now returns the node's time: the machine's, shifted by clock_offset.
func (p *parts) now() time.Time { return p.config.Now() }

// work starts what the node does by itself.
func (p *parts) work(ctx context.Context) (stop func()) {
	federating, leave := context.WithCancel(ctx)
	left, unwatched := p.runFederation(federating), p.watchIssuers(federating)
	var keeping sync.WaitGroup
	keeping.Go(func() { p.keyStatus.Run(federating) })
	keeping.Go(func() { p.observers.follow(federating) })
	keeping.Go(func() { p.keyHistory.Run(federating) })
	keeping.Go(func() { p.keepSelection(federating) })
	keeping.Go(func() { p.decisions.Run(federating) })
	keeping.Go(func() { p.applyErasures(federating) })
	keeping.Go(func() { p.budgets.Load().Run(federating) })
	keeping.Go(func() { p.askWitnesses(federating) })
	keeping.Go(func() { p.blocks.Run(federating) })
	keeping.Go(func() { p.keepIndex(federating) })
	keeping.Go(func() { p.keepBulletin(federating) })
	keeping.Go(func() { p.keepFollowing(federating) })
	keeping.Go(func() { p.keepBackups(federating) })
	p.revoking.stop = p.runRevocations(federating)
	return func() {
		leave()
		left()
		unwatched()
		p.revoking.stop()
		keeping.Wait()
	}
}

// retire makes a follower's parts let go of the files of the process, so that a leader's parts can
// open them. The parts go on answering readers.
func (p *parts) retire() {
	p.revoking.stop()
	p.stopJournal()
	p.store.Retire()
}

// close closes whatever was opened, and the store last.
func (p *parts) close() error {
	faults := []error{p.closeAudit()}
	if p.federation != nil {
		faults = append(faults, p.federation.Close())
	}
	if p.discoverer != nil {
		faults = append(faults, p.discoverer.Close())
	}
	if p.accounts != nil {
		faults = append(faults, p.accounts.Close())
	}
	if p.issuing.hosted != nil { // after the last request
		if err := p.issuing.hosted.SaveUsage(context.Background()); err != nil {
			p.logger.Warn("cannot save what issuers used in the last minute", "error", err)
		}
	}
	if p.api != nil && !p.sharing.follows() {
		p.syncBudgets(context.Background())
	}
	if p.store != nil {
		faults = append(faults, p.closeStore())
	}
	return errors.Join(faults...)
}
