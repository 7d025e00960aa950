package node

import (
	"context"
	"crypto/ed25519"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/api"
	"mirnode/client"
	"mirnode/discovery"
	"mirnode/gossip"
	"mirnode/internal/base/initiative"
	"mirnode/internal/base/lastknown"
	"mirnode/internal/base/masterkey"
	"mirnode/internal/serving/logs/logindex"
	"mirnode/internal/serving/logs/publication"
	"mirnode/internal/serving/logs/sole"
	"mirnode/internal/serving/moderation/block"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/internal/serving/moderation/decision"
	"mirnode/internal/serving/moderation/erasure"
	"mirnode/internal/serving/peers"
	"mirnode/internal/serving/rules/payers"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/audit"
	"mirnode/internal/serving/services/events"
	"mirnode/internal/serving/services/feed"
	"mirnode/internal/serving/services/observer"
	"mirnode/internal/serving/trust/confirmation"
	"mirnode/internal/serving/trust/declaration"
	"mirnode/internal/serving/trust/keyfacts"
	"mirnode/internal/serving/trust/misses"
	"mirnode/internal/serving/trust/seniority"
	"mirnode/internal/serving/view"
	"mirnode/node/internal/bulletin"
	"mirnode/node/internal/peerlist"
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
	runtime *view.Runtime
	guard   *sole.Guard

	foreignLogs []string // those of another domain or network, in mixed data

	store      *store.Store
	discoverer *discovery.Discoverer
	verifier   *verifier.Verifier
	clocks     *peers.Clocks
	revoking   revoking
	api        *api.API

	budgets      *budget.Ledger
	senders      payers.Senders
	declarations *declaration.Service
	decisions    *decision.Book
	blocks       *block.List
	peerList     *peerlist.List
	observers    observerList
	resolver     resolverState
	misses       *misses.Counter
	slipped      atomic.Pointer[view.Pending[string]] // domains whose issuers are to be alerted
	keyFacts     keyfacts.Parts
	seniority    *seniority.Judge
	erasures     *erasure.Requests
	erasuresOpen atomic.Pointer[erasure.Requests] // the same for the store, which is opened earlier
	selecting    selecting

	issuing   issuing
	mirroring mirroring

	board *bulletin.Board // only at a follower

	// A follower has none of the following parts, except for the key and the index.
	audit    *audit.Log
	accounts *accounts.Accounts // nil if people cannot log in here
	// accountsSealed is why the accounts cannot be read. It is nil if they can, or if there are none.
	accountsSealed error
	// accountsKey is the master key of the open accounts. It is nil without scheduled backups.
	accountsKey *masterkey.Key

	// A node without a domain also lacks these, although a mirror has a federation and an index.
	key         ed25519.PrivateKey
	fingerprint string // the fingerprint of key, which every write checks for a revocation
	federation  *gossip.Federation
	peerClient  *peers.Client
	publication *publication.Watcher
	index       *logindex.Service
	observer    *observer.Observer
	confirmed   *confirmation.Log
	witnesses   witnesses
	events      *events.Service
	feed        *feed.Feed
	histories   sharedHistories
	monitor     *discovery.Discoverer // see publishedKeys

	paths    pathCheck
	surveyed lastknown.Value[client.Machine]
	overdue  atomic.Int32 // the number of reads of the database for which a status has stopped waiting

	backupFault atomic.Pointer[error]        // of the last scheduled backup
	scrubbed    atomic.Pointer[client.Scrub] // nil before the first scrub
	keyMissing  atomic.Bool                  // the domain did not publish the node's key when it was last asked

	leftoversDue atomic.Pointer[time.Time] // see client.Machine.OldFilesUntil; nil before the first look
}

// rows lists the parts in the order in which they are opened. They close in the reverse order.
func (p *parts) rows() []view.Row {
	noDomain := p.config.Domain == "" // such a node has no log, and hosts no issuers
	isMirror := p.config.IsMirror()
	alone := noDomain && !isMirror // it has no peers either, and so knows no issuers
	return []view.Row{
		{Name: "discovery", Open: p.openDiscovery},
		{Name: "verifier", Open: p.openVerifier},
		{Name: "store", Open: p.openStore},
		{Name: "discovery", Open: p.openForgetting, Skip: !p.sharing.onDatabase()},
		{Name: "misses", Open: p.openMisses},
		{Name: "sole", Open: p.openGuard},
		{Name: "bulletin", Open: p.openBoard, Role: view.Follower},
		{Name: "keymemory", Open: p.openKeyMemory, Skip: !isMirror},
		{Name: "catchup", Open: p.openCatchUp, Skip: !isMirror},
		{Name: "budget", Open: p.openBudgets},
		{Name: "keyfacts", Open: p.openKeyFacts},
		{Name: "erasure", Open: p.openErasures},
		{Name: "partial", Open: p.openSelection},
		{Name: "restore", Open: p.openRevocations},
		{Name: "peerlist", Open: p.openPeerList},
		{Name: "decision", Open: p.openDecisions},
		{Name: "block", Open: p.openBlocks},
		{Name: "withholding", Open: p.openWithholding, Skip: alone},
		{Name: "gossip", Open: p.openFederation, Role: view.Leader, Skip: alone},
		{Name: "logtime", Open: p.openLogTimes, Role: view.Leader, Skip: alone},
		{Name: "publication", Open: p.openPublication, Role: view.Leader, Skip: noDomain},
		{Name: "observer", Open: p.openObserver, Role: view.Leader, Skip: noDomain},
		{Name: "partial", Open: p.openRefilling, Role: view.Leader, Skip: alone},
		{Name: "witnessing", Open: p.openWitnesses, Role: view.Leader},
		{Name: "anchors", Open: p.openAnchors, Skip: alone},
		{Name: "issuers", Open: p.openIssuers, Skip: alone},
		{Name: "hosted", Open: p.openHosted, Role: view.Leader, Skip: noDomain},
		{Name: "moves", Open: p.openMoves, Skip: alone},
		{Name: "seniority", Open: p.openSeniority},
		{Name: "resume", Open: p.openResuming, Role: view.Leader, Skip: alone},
		{Name: "assertions", Open: p.openAssertions},
		{Name: "lost", Open: p.openLost, Skip: noDomain},
		{Name: "logindex", Open: p.openIndex, Skip: alone},
		{Name: "accounts", Open: p.openAccounts, Role: view.Leader, Skip: p.config.Accounts.URL == ""},
		{Name: "budget", Open: p.openPayers, Role: view.Leader},
		{Name: "events", Open: p.openEvents, Role: view.Leader, Skip: noDomain},
		{Name: "audit", Open: p.openAudit, Role: view.Leader},
		{Name: "feed", Open: p.openMonitor, Role: view.Leader, Skip: noDomain},
		{Name: "feed", Open: p.openFeed, Role: view.Leader, Skip: noDomain},
		{Name: "feed", Open: p.openSlipAlerts, Role: view.Leader, Skip: noDomain},
		{Name: "discovery", Open: p.openResolverWatch, Skip: !isMirror},
		{Name: "sharing", Open: p.openHistories, Role: view.Leader, Skip: noDomain},
		{Name: "bulletin", Open: p.openBulletin, Role: view.Leader, Skip: !p.sharing.onDatabase()},
		{Name: "backup", Open: p.openBackups, Skip: p.config.Backup.Dir == ""},
		{Name: "backup", Open: p.openLeftovers, Skip: !p.sharing.onDatabase() || p.config.Inspect},
		{Name: "backup", Open: p.openSignedNote, Skip: p.sharing.onDatabase() || noDomain || p.config.Inspect},
		{Name: "store", Open: p.openScrub, Skip: p.sharing.onDatabase()},
		{Name: "store", Open: p.openLeaderScrub, Skip: p.sharing.followers == nil},
		{Name: "restore", Open: p.openReapplying, Role: view.Leader},
		{Name: "accounts", Open: p.openTeamMoves, Role: view.Leader, Skip: noDomain},
		{Name: "accounts", Open: p.openBarAlerts, Role: view.Leader, Skip: noDomain},
		{Name: "api", Open: p.openAPI},
	}
}

// openParts opens the parts without starting their work. After an error, nothing is left open.
func openParts(ctx context.Context, e environment, s sharing) (*parts, error) {
	p := &parts{environment: e, sharing: s, runtime: view.New(s.role(), e.logger), guard: sole.New()}
	p.peerList = peerlist.New(p.config.Peers.Domains, s.onDatabase())
	p.config.MayContact = p.guard.MayContact
	if err := p.runtime.Open(ctx, p.rows()); err != nil {
		return nil, errors.Join(err, p.close())
	}
	return p, nil
}

// work starts what the node does by itself. Apart from watching for problems, all of it waits until the node is
// known not to be a copy.
func (p *parts) work(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() { p.guard.Run(ctx) })
	running.Go(func() { p.watchProblems(ctx) })
	stopJobs := p.runtime.Start(initiative.Own(ctx, p.clockInDoubt), p.guard.Active())
	return func() {
		cancel()
		running.Wait()
		p.guard.Close()
		stopJobs()
	}
}

func (p *parts) close() error {
	p.guard.Close()
	return p.runtime.Close()
}

// now returns the node's time: the machine's, shifted by clock_offset.
func (p *parts) now() time.Time { return p.config.Now() }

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
