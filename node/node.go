// Package node assembles a node: settings, the store, discovery, the verifier, the API and its
// listeners.
//
// Settings come from defaults, a YAML file, MIR_* variables and flags, in this order;
// [Config.Settings] describes all of them. [New] opens everything, and [Node.Run] serves until its
// context ends. It then stops in order: it accepts no new connections, waits for running requests
// until a deadline, and closes the store last.
package node

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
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
	"mirnode/internal/pemfile"
	"mirnode/observer"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/verifier"
)

// storeName is the name of the store's folder in the data folder.
const storeName = "store"

// Node is a running node. New opens it; Run serves and closes it.
type Node struct {
	config     Config
	logger     *slog.Logger
	store      *store.Store
	discoverer *discovery.Discoverer
	public     *server
	operator   *server // nil without operator_listen
	metrics    *server // nil without metrics.listen
	tls        *certificates
	verifier   *verifier.Verifier
	audit      *audit.Log

	// With store.url, the Node with the listeners has a process, and each of its roles a Node with the other parts.
	process  *process
	role     *role
	internal *server // for the other processes

	backupFault atomic.Pointer[error] // of the last scheduled backup
	keyMissing  atomic.Bool           // the domain did not publish the node's key when it was last asked

	// Only a node with a domain has these. Others have no log and no peers.
	key        ed25519.PrivateKey
	federation *gossip.Federation
	peerClient *peers.Client
	feed       *feed.Feed
	monitor    *discovery.Discoverer // see publishedKeys
	clocks     *peers.Clocks
	observer   *observer.Observer // a nil observer observes nothing

	revoking revoking
	issuing  issuing
	accounts *accounts.Accounts // nil: people cannot log in here
	// accountsSealed is why the accounts cannot be read; nil: they can, or there are none.
	accountsSealed error
	events         *events.Service // nil without a domain
}

// New opens the store, binds the listeners and assembles the node. The configuration must have been
// checked. After an error nothing is left open. ctx is only used until New returns.
func New(ctx context.Context, c Config, logger *slog.Logger) (*Node, error) {
	n := &Node{config: c, logger: logger}
	if err := n.open(ctx); err != nil {
		return nil, errors.Join(err, n.Close())
	}
	return n, nil
}

func (n *Node) open(ctx context.Context) (err error) {
	if warning := n.config.unexpandedWarning(); warning != "" {
		n.logger.Warn(warning)
	}
	if n.config.TLS.Cert != "" {
		if n.tls, err = loadCertificates(n.config.TLS.Cert, n.config.TLS.Key, n.logger); err != nil {
			return err
		}
	}
	if err := os.MkdirAll(n.config.DataDir, 0o700); err != nil {
		return fmt.Errorf("data_dir: %w", err)
	}
	if err := n.config.checkRestored(); err != nil {
		return fmt.Errorf("data_dir: %w", err)
	}
	if n.config.Store.URL != "" {
		return n.openProcess(ctx)
	}
	handlers, err := n.openParts(ctx)
	if err != nil {
		return err
	}
	return n.listen(ctx, handlers)
}

// openParts opens all but the listeners.
func (n *Node) openParts(ctx context.Context) (*api.API, error) {
	err := n.openStore()
	if err == nil {
		err = n.role.recall(ctx)
	}
	if err == nil {
		err = n.openRevocations(ctx)
	}
	if n.role.follows() {
		n.key = nil // it has none of the parts that come with a key
	} else if err == nil {
		err = n.openServices(ctx)
	}
	if err != nil {
		return nil, err
	}
	return n.newAPI()
}

func (n *Node) openStore() (err error) {
	// The observer is set before the first request, when these functions are first called.
	seen := func(r *discovery.Report) { n.observer.Observe(r) }
	if n.discoverer, err = n.config.newDiscoverer(n.logger, seen); err != nil {
		return err
	}
	n.clocks = peers.NewClocks(n.config.Domain, mirror.DefaultAhead, n.now, nil)
	n.verifier = verifier.New(n.discoverer, verifier.Options{
		Now: n.now, Clock: n.clockWrong, Accepted: func(found *protocol.FoundKey) { n.observer.Accepted(found) },
	})
	if n.config.Domain != "" {
		if n.key, err = n.config.openNodeKey(n.logger); err != nil {
			return err
		}
	}
	log, err := n.logOptions()
	if err != nil {
		return err
	}
	setting, options := "data_dir", store.Options{
		Log: log, Logger: n.logger.With("package", "store"), Now: n.now, FlushClaims: n.config.Store.MergeClaims,
		QueueRequests: n.config.Store.QueueRequests,
		Learned:       n.issuing.learned, Erased: n.recordErasure, Relearning: n.rolledBack,
	}
	if n.role != nil {
		setting = "store.url"
		n.role.share(&options)
	}
	if n.store, err = store.Open(filepath.Join(n.config.DataDir, storeName), options); err != nil {
		return fmt.Errorf("%s: %w", setting, err)
	}
	return nil
}

func (n *Node) openServices(ctx context.Context) error {
	if n.key != nil {
		if err := n.openFederation(); err != nil {
			return err
		}
	}
	if err := n.openIssuing(ctx); err != nil {
		return err
	}
	if err := n.openAccounts(); err != nil {
		return err
	}
	if err := n.openEvents(); err != nil {
		return err
	}
	if err := n.openAudit(ctx); err != nil {
		return err
	}
	return n.reapplyRevocations(ctx)
}

func (n *Node) newAPI() (*api.API, error) {
	c := &n.config
	published, err := c.Publish.documents()
	if err != nil {
		return nil, err
	}
	for domain, document := range published {
		if len(document.Keys) == 0 {
			n.logger.Warn("a domain in publish has no keys: make one with `mir key new`", "domain", domain)
		}
	}
	proxies, err := prefixes(c.TrustedProxies)
	if err != nil {
		return nil, fmt.Errorf("trusted_proxies: %w", err)
	}
	options := api.Options{
		Store:    n.store,
		Keys:     n.discoverer,
		Verifier: n.verifier,
		Logger:   n.logger.With("package", "api"),
		Now:      n.now,
		Checks: []api.Check{
			{Name: "resolver", Ready: n.resolverAnswers},
			{Name: "signed_file", Ready: func(context.Context) error { return nil }, Doubt: n.signedUnkept},
			{Name: "clock", Ready: func(context.Context) error { return n.clocks.Ready() }, Doubt: n.clocks.Doubt},
			{Name: "accounts", Ready: func(context.Context) error { return nil }, Doubt: n.masterKeyDoubt},
			{Name: "key", Ready: n.recheckKey, Doubt: n.keyDoubt},
		},
		Machine: n.machine, Backup: n.writeBackup, AcknowledgeRestore: n.revoking.journal.Acknowledge,
		Domain: c.Domain, Network: c.Network, Version: api.BuildVersion(),
		Published: c.Publish.readers(n.logger), PublishedMaxAge: c.PublishMaxAge,
		Limits: c.Limits.budgets(), TrustedProxies: proxies,
		Requests: api.RequestLog(c.Log.Requests), LogClients: c.Log.Clients,
	}
	if n.role.follows() {
		options.Origin = c.origin()
		return api.New(options)
	}
	if n.key != nil {
		if err := n.addFederation(&options); err != nil {
			return nil, err
		}
	}
	n.addIssuing(&options)
	n.addAudit(&options)
	options.Accounts, options.AccountsSealed, options.Events = n.accounts, n.accountsSealed != nil, n.events
	return api.New(options)
}

// probeDomain is looked up if the node has no domain. RFC 6761 requires every resolver to answer
// that it does not exist.
const probeDomain = "mir-node.invalid"

// resolverAnswers is a check of /readyz. It asks past discovery's cache.
func (n *Node) resolverAnswers(ctx context.Context) error {
	domain := cmp.Or(n.config.Domain, probeDomain)
	if _, err := n.discoverer.TXT(ctx, domain); err != nil {
		return fmt.Errorf("the DNS resolver does not answer for %s", domain)
	}
	return nil
}

// discovery returns discovery's settings.
func (c *Config) discovery(logger *slog.Logger) (discovery.Config, error) {
	d := &c.Discovery
	ranges, err := prefixes(d.AllowRanges)
	if err != nil {
		return discovery.Config{}, fmt.Errorf("discovery.allow_ranges: %w", err)
	}
	authorities, err := pemfile.ReadCertificates(d.ExtraCAFile)
	if err != nil {
		return discovery.Config{}, fmt.Errorf("discovery.extra_ca_file: %w", err)
	}
	return discovery.Config{
		Resolvers: d.Resolvers, AllowRanges: ranges, ExtraCAs: authorities, WellKnownPort: d.WellKnownPort,
		MinTTL: d.MinTTL, MaxTTL: d.MaxTTL, DefaultTTL: d.DefaultTTL, NegativeTTL: d.NegativeTTL,
		FailureTTL: d.FailureTTL, Timeout: d.Timeout,
		RefetchAge: d.RefetchAge, RefetchEvery: d.RefetchEvery, RefetchBurst: d.RefetchBurst,
		CacheDomains: d.CacheDomains, MaxLookups: d.MaxLookups, MaxWaiting: d.MaxWaiting,
		Now: c.now, Logger: logger.With("package", "discovery"),
	}, nil
}

// signedUnkept returns a warning if the node might not notice an older copy of its data, or "".
func (n *Node) signedUnkept() string {
	if !n.store.SignedUnkept() {
		return ""
	}
	return "the last signed checkpoint is not kept outside of the node's data, so it may not notice an older copy " +
		"of that: set origin.signed_file"
}

// clockWrong returns why the node's clock is wrong, if it is known: its peers have another time, or
// its local log has later entries.
func (n *Node) clockWrong() error {
	return cmp.Or(n.clocks.Ready(), n.role.clockDiffers(), n.store.ClockWrong())
}

// now returns the node's time: the machine's, shifted by clock_offset.
func (n *Node) now() time.Time { return n.config.now() }

func (c *Config) now() time.Time { return time.Now().Add(c.ClockOffset) }

// URL returns the URL of the public API on this machine.
func (n *Node) URL() string {
	scheme := "http"
	if n.tls != nil {
		scheme = "https"
	}
	return scheme + "://" + reachable(n.public.listener.Addr())
}

// Operator returns the address of the operator's routes: http://ADDR:PORT, unix:PATH, or "" if
// there is none.
func (n *Node) Operator() string {
	if n.operator == nil {
		return ""
	}
	address := n.operator.listener.Addr()
	if address.Network() == "unix" {
		return "unix:" + address.String()
	}
	return "http://" + reachable(address)
}

// Reload reads the certificate files again. It may be called from any goroutine.
func (n *Node) Reload() {
	if n.tls != nil {
		n.tls.reload()
	}
}

// Run serves until ctx ends or a listener fails. Then it stops: it accepts no new connections,
// waits for running requests until the deadline, and closes the store last. It returns nil after a
// stop without errors. It must be called once.
func (n *Node) Run(ctx context.Context) error {
	servers := n.servers()
	failed := make(chan error, len(servers))
	for _, s := range servers {
		go func() {
			if err := s.serve(); !errors.Is(err, http.ErrServerClosed) {
				failed <- err
			}
		}()
	}
	if n.tls != nil {
		watching, stop := context.WithCancel(ctx)
		defer stop()
		go n.tls.watch(watching)
	}
	stopWork := n.work(ctx)
	var fault error
	select {
	case <-ctx.Done():
		n.logger.Info("stopping", "deadline", n.config.ShutdownTimeout)
	case fault = <-failed:
		n.logger.Error("a listener failed", "error", fault)
	}
	stopWork()
	return errors.Join(fault, n.stop(context.WithoutCancel(ctx), servers))
}

// work starts what the node does by itself.
func (n *Node) work(ctx context.Context) (stop func()) {
	federating, leave := context.WithCancel(ctx)
	left, unwatched := n.runFederation(federating), n.watchIssuers(federating)
	var keeping sync.WaitGroup
	keeping.Go(func() { n.keepBackups(federating) })
	keeping.Go(func() { n.keepRevocations(federating) })
	return func() {
		leave()
		left()
		unwatched()
		keeping.Wait()
	}
}

func (n *Node) servers() []*server {
	return slices.DeleteFunc([]*server{n.public, n.operator, n.metrics, n.internal}, func(s *server) bool { return s == nil })
}

// stop shuts the servers down at the same time, then closes the rest.
func (n *Node) stop(ctx context.Context, servers []*server) error {
	ctx, cancel := context.WithTimeout(ctx, n.config.ShutdownTimeout)
	defer cancel()
	done := make(chan error, len(servers))
	for _, s := range servers {
		go func() { done <- s.shutdown(ctx) }()
	}
	for range servers {
		if err := <-done; err != nil {
			n.logger.Warn("aborted requests at the deadline", "error", err)
		}
	}
	err := n.Close()
	if err == nil {
		n.logger.Info("stopped")
	}
	return err
}

// Close closes a node whose Run was not called. Run does it itself.
func (n *Node) Close() error {
	var faults []error
	for _, s := range n.servers() {
		_ = s.listener.Close() // already closed after a normal stop
	}
	if n.process != nil {
		return n.process.close()
	}
	faults = append(faults, n.closeAudit())
	if n.federation != nil {
		faults = append(faults, n.federation.Close())
	}
	if n.discoverer != nil {
		faults = append(faults, n.discoverer.Close())
	}
	if n.accounts != nil {
		faults = append(faults, n.accounts.Close())
	}
	if n.issuing.hosted != nil { // after the last request
		if err := n.issuing.hosted.SaveUsage(context.Background()); err != nil {
			n.logger.Warn("cannot save what issuers used in the last minute", "error", err)
		}
	}
	if n.store != nil {
		faults = append(faults, n.store.Close())
	}
	return errors.Join(faults...)
}

// reachable returns an address that clients on this machine can use.
func reachable(a net.Addr) string {
	tcp, ok := a.(*net.TCPAddr)
	if !ok || !tcp.IP.IsUnspecified() {
		return a.String()
	}
	loopback := net.IPv4(127, 0, 0, 1)
	return (&net.TCPAddr{IP: loopback, Port: tcp.Port}).String()
}
