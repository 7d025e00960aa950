package peers

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/discovery"
	"mirnode/internal/base/closure"
	"mirnode/internal/base/contain"
	"mirnode/internal/base/untrusted"
	"mirnode/protocol"
)

const (
	// DefaultRefreshEvery is how often a peer's descriptor is read again.
	DefaultRefreshEvery = 10 * time.Minute
	// missingMax bounds the wait between two tries to find a named peer.
	missingMax = 30 * time.Second
	// missingFirst is the wait after the first try.
	missingFirst = 250 * time.Millisecond
	// wokenEvery is the minimum time between tries that Wake causes while they fail. After an
	// outage one of them ends the wait.
	wokenEvery = 3 * time.Second
	// readTimeout bounds reading one peer's descriptor, over all its URLs.
	readTimeout = 30 * time.Second
	// readAtOnce bounds the descriptors that are read in parallel.
	readAtOnce = 8
	// refreshPatience is how long Refresh waits for the reads that it starts.
	refreshPatience = 2 * time.Second
	// forgetAfter is how long after its expiry the descriptor of a peer that the operator did not
	// name is deleted.
	forgetAfter = 30 * 24 * time.Hour
	// exchangeWith is the number of peers that one Exchange asks.
	exchangeWith = 3
)

// source is where a peer's descriptor is read: by domain, or at an address.
type source struct {
	name      string // the domain, or the address
	domain    string // "" for an address whose domain is not known yet
	url       string // "" for a domain
	seed      bool
	failures  int
	next      time.Time
	asked     time.Time // when the last read ended
	woken     time.Time // when Wake last made it due
	lastError string
	bug       error // of the last read, if that has set one off
	running   bool
}

// Woken receives when a descriptor is due before the time that Refresh returned.
func (r *Registry) Woken() <-chan struct{} { return r.wake }

func (r *Registry) signal() {
	select {
	case r.wake <- struct{}{}:
	default: // it is signalled already
	}
}

// Wake makes the domain's descriptor due soon, if the registry reads it: memberlist named another
// descriptor, or the peer sent a hint before it was found. It never blocks. Calls cannot cause
// reads more often than every missingFirst after a success, nor every wokenEvery while reads fail.
func (r *Registry) Wake(domain string) {
	r.mu.Lock()
	now := r.o.Now()
	for _, s := range r.sources {
		if s.domain != domain || s.running || !s.next.After(now.Add(missingFirst)) {
			continue
		}
		if s.failures < 2 || now.Sub(s.woken) >= wokenEvery {
			s.woken = now
			s.next = now.Add(missingFirst)
			defer r.signal()
		}
	}
	r.mu.Unlock()
}

// makeDue makes the domain's sources due at once. The caller holds mu.
func (r *Registry) makeDue(domain string, now time.Time) {
	for _, s := range r.sources {
		if s.domain == domain || s.name == domain {
			s.failures, s.next = 0, now
		}
	}
}

// addSource makes sure that a peer's descriptor is read again. The caller holds mu.
func (r *Registry) addSource(e *entry) {
	for _, s := range r.sources {
		if s.domain == e.domain {
			return
		}
	}
	r.sources[e.domain] = &source{name: e.domain, domain: e.domain, next: r.o.Now().Add(r.spread())}
}

// spread returns the time until the next regular read: RefreshEvery, up to a fifth more or less.
// The caller holds mu.
func (r *Registry) spread() time.Duration {
	every := r.o.RefreshEvery
	return every - every/5 + time.Duration(r.o.Random.Int64N(int64(2*every/5)+1))
}

// Refresh reads the descriptors that are due, and returns when to call it again. Reads that take
// longer than refreshPatience continue in the background and signal Woken when done. It must be
// called by one goroutine at a time; Wait waits for the background reads.
func (r *Registry) Refresh(ctx context.Context) (next time.Time) {
	var round sync.WaitGroup
	var left atomic.Bool
	for _, s := range r.due() {
		round.Add(1)
		r.reading.Go(func() {
			defer round.Done()
			r.slots <- struct{}{}
			r.refresh(ctx, s)
			<-r.slots
			if left.Load() {
				r.signal()
			}
		})
	}
	done := make(chan struct{})
	r.reading.Go(func() {
		round.Wait()
		close(done)
	})
	patience := time.NewTimer(refreshPatience)
	defer patience.Stop()
	select {
	case <-done:
	case <-patience.C:
		left.Store(true)
	}
	return r.next()
}

// Seeking reports whether a named peer is unknown and its first read has not ended yet.
func (r *Registry) Seeking() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, s := range r.sources {
		if e := r.entries[s.domain]; s.seed && s.next.IsZero() && (e == nil || e.descriptor == nil) &&
			!r.blocked(s.domain) {
			return true
		}
	}
	return false
}

// Wait waits for the background reads of Refresh, which end with its context.
func (r *Registry) Wait() { r.reading.Wait() }

// due marks the sources that are due as running, and returns them.
func (r *Registry) due() (due []*source) {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := r.o.Now()
	r.expire()
	for name, s := range r.sources {
		switch e := r.entries[s.domain]; {
		case !s.seed && (e == nil || e.descriptor == nil || now.After(e.descriptor.ExpiresAt.Add(forgetAfter))):
			delete(r.sources, name)
			r.forget(e)
		case s.domain != "" && r.blocked(s.domain):
			s.next = now.Add(r.o.RefreshEvery)
		case !s.running && r.isDue(s, now):
			s.running = true
			due = append(due, s)
		}
	}
	return due
}

// forget deletes the descriptor of a peer that is long gone. The caller holds mu.
func (r *Registry) forget(e *entry) {
	if e == nil || e.seed || e.descriptor == nil {
		return
	}
	e.descriptor, e.logs, e.raises, e.dirty = nil, nil, nil, true
	r.updateAdmitted()
}

func (r *Registry) next() time.Time {
	r.mu.Lock()
	defer r.mu.Unlock()
	next := r.o.Now().Add(r.o.RefreshEvery)
	for _, s := range r.sources {
		if !s.running && s.next.Before(next) {
			next = s.next
		}
	}
	return next
}

func (r *Registry) refresh(ctx context.Context, s *source) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	domain, err := contain.Value(r.o.Logger, func() (string, error) { return r.read(ctx, s) })
	r.mu.Lock()
	defer r.mu.Unlock()
	now := r.o.Now()
	s.running = false
	s.asked = now
	s.bug = nil
	if contain.IsBug(err) {
		s.bug = err
	}
	if err == nil {
		if s.url != "" {
			r.foundAt(s, domain)
		}
		s.domain, s.failures, s.lastError, s.next = domain, 0, "", now.Add(r.spread())
		return
	}
	s.failures++
	s.lastError = untrusted.Printable(err.Error(), 2*maxTextBytes) // it can name the domain twice
	most := r.o.RefreshEvery
	if e := r.entries[s.domain]; e == nil || e.descriptor == nil || !r.inForce(e.descriptor, now) {
		most = min(most, missingMax)
	}
	s.next = now.Add(r.backoff(s.failures, missingFirst, most))
	if r.Closed(cmp.Or(s.domain, s.name)) {
		s.next = now.Add(closure.AskEvery)
	}
	r.o.Logger.Debug("no descriptor", "peer", s.name, "error", s.lastError, "failures", s.failures)
}

// Bugs returns the bugs that keep the registry from reading descriptors, by the domain or address of each node.
func (r *Registry) Bugs() map[string]error {
	r.mu.Lock()
	defer r.mu.Unlock()
	bugs := make(map[string]error)
	for _, s := range r.sources {
		if s.bug != nil && !r.blocked(s.domain) {
			bugs[cmp.Or(s.domain, s.name)] = s.bug
		}
	}
	return bugs
}

// read tries the URLs where a source's descriptor may be, and returns its domain. The error is
// readable text, from the best URL: that the node which SRV names does not answer says more than
// that its domain has no descriptor.
func (r *Registry) read(ctx context.Context, s *source) (domain string, err error) {
	addresses := r.addresses(ctx, s)
	for _, address := range addresses {
		domain, failed := r.readAt(ctx, s, address)
		if failed == nil {
			return domain, nil
		}
		if err == nil {
			err = failed
		}
	}
	if err == nil {
		err = errors.New("there is no URL to read its descriptor from")
	}
	if len(addresses) == 1 && r.lacksService(ctx, s) {
		err = fmt.Errorf("%s%s has no SRV record, so the node was sought at %w", discovery.NodeService, s.domain, err)
	}
	return "", err
}

// lacksService reports whether a domain whose node has never been found is known to have no SRV record for it.
func (r *Registry) lacksService(ctx context.Context, s *source) bool {
	r.mu.Lock()
	e := r.entries[s.domain]
	isUnknown := s.url == "" && (e == nil || (e.descriptor == nil && e.refusal == ""))
	r.mu.Unlock()
	if !isUnknown {
		return false
	}
	hosts, err := r.o.Finder.HomeNodes(ctx, s.domain)
	return err == nil && len(hosts) == 0
}

// readAt reads a descriptor at one URL.
func (r *Registry) readAt(ctx context.Context, s *source, address string) (domain string, err error) {
	d, err := r.fetch(ctx, address)
	if err != nil {
		return "", err
	}
	if s.domain != "" && d.Domain != s.domain && s.url == "" {
		return "", fmt.Errorf("%s holds the descriptor of another domain, %s", address, clip(d.Domain))
	}
	var named *source // only an address, because a domain may have been removed since the read began
	if s.url != "" {
		named = s
	}
	_, err = r.observe(ctx, d, address, named)
	if err == nil || errors.Is(err, ErrStale) {
		return d.Domain, nil // an old copy is no fault of the node
	}
	var unreachable *protocol.UnreachableError
	if errors.As(err, &unreachable) {
		return "", errors.New("its domain's keys cannot be looked up now")
	}
	return "", err
}

// addresses returns the URLs of a source: the known one of the node, the operator's, and those that
// its domain names.
func (r *Registry) addresses(ctx context.Context, s *source) (list []string) {
	if s.url != "" {
		return []string{s.url + discovery.NodePath}
	}
	r.mu.Lock()
	if e := r.entries[s.domain]; e != nil && e.descriptor != nil {
		list = append(list, e.descriptor.URL+discovery.NodePath)
	}
	r.mu.Unlock()
	found, err := r.o.Finder.NodeURLs(ctx, s.domain)
	if err != nil {
		r.o.Logger.Debug("no SRV records", "peer", s.domain, "error", err)
	}
	for _, u := range found {
		if !slices.Contains(list, u) {
			list = append(list, u)
		}
	}
	return list
}

// fetch fetches and parses one descriptor.
func (r *Registry) fetch(ctx context.Context, address string) (*protocol.Descriptor, error) {
	body, status, err := r.o.Finder.Document(ctx, address)
	switch {
	case err != nil:
		return nil, fmt.Errorf("%s: %s", address, discovery.Explain(err))
	case status != http.StatusOK:
		return nil, fmt.Errorf("%s: it answered %d %s", address, status, http.StatusText(status))
	}
	d, err := r.parse(body)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", address, err)
	}
	return d, nil
}

// Exchange asks a few peers for the descriptors that they hold, and observes them.
func (r *Registry) Exchange(ctx context.Context, c *Client) {
	list := slices.Clone(r.Admitted())
	r.mu.Lock()
	r.o.Random.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
	r.mu.Unlock()
	for _, p := range list[:min(len(list), exchangeWith)] {
		if err := contain.Call(r.o.Logger, func() error { return r.exchange(ctx, c, p) }); err != nil {
			r.o.Logger.Debug("no descriptors", "peer", p.Domain, "error", err)
		}
	}
}

func (r *Registry) exchange(ctx context.Context, c *Client, p Peer) error {
	body, err := c.Get(ctx, p, "/peers/descriptors", MaxDescriptorsBytes)
	if err != nil {
		return err
	}
	var answer struct {
		Descriptors []string `json:"descriptors"`
	}
	if err := json.Unmarshal(body, &answer); err != nil {
		err = fmt.Errorf("its list of descriptors cannot be read: %w", err)
		r.Report(p.Domain, err, 0)
		return err
	}
	budget := maxVerifications
	for _, document := range answer.Descriptors[:min(len(answer.Descriptors), MaxDescriptors)] {
		d, err := r.parse([]byte(document))
		if err != nil {
			continue // other documents may be valid
		}
		asked, err := r.observe(ctx, d, p.Domain, nil)
		if asked {
			budget--
		}
		if ctx.Err() != nil || budget == 0 {
			return ctx.Err()
		}
		if err != nil {
			r.o.Logger.Debug("a descriptor is not admitted", "domain", d.Domain, "from", p.Domain, "error", err)
		}
	}
	return nil
}

// parseAddress parses a node's URL: https://host or https://host:port.
func parseAddress(address string) (string, error) {
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "https" || u.Host == "" || u.User != nil || u.Path != "" && u.Path != "/" ||
		u.RawQuery != "" || u.Fragment != "" {
		return "", fmt.Errorf("peers: %q is not a node's address: write https://host or https://host:port", address)
	}
	return "https://" + u.Host, nil
}
