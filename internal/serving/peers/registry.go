package peers

import (
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/net/publicsuffix"

	"mirnode/internal/base/closure"
	"mirnode/protocol"
	"mirnode/translog"
)

// Options configure a Registry. Domain, Network, Finder, Verifier and State are required; other
// zero fields take their defaults.
type Options struct {
	Domain  string // this node's own, in lower case; never a peer
	Network protocol.Network

	Domains              []string  // peers that the operator names by domain; on the allowlist
	Addresses            []string  // peers that the operator names by URL; their domains are on the allowlist too
	Admission            Admission // "": Allowlist
	Block                []string  // domains that are never peers, nor any names below them
	Max                  int       // bound on all peers; 0: DefaultMaxPeers
	PerRegistrableDomain int       // bound below one registrable domain; 0: DefaultPerRegistrableDomain

	RefreshEvery time.Duration // how often a peer's descriptor is read again; 0: DefaultRefreshEvery

	Finder   Finder
	Verifier StatementVerifier
	State    State
	// Revoked reports whether a domain's key is revoked. It is called under the registry's lock, and must
	// not block. Nil: none is.
	Revoked func(domain, fingerprint string) bool
	// Lineage returns the fingerprints of the earlier keys to which a domain's key is linked. It may be nil.
	Lineage func(domain, fingerprint string) []string
	// AcceptKeys are the fingerprints of further keys with which a closed peer may return.
	AcceptKeys []string
	// Changed is called when the admitted peers change, under the registry's lock. It must not
	// block, nor call the registry. May be nil.
	Changed func()
	Now     func() time.Time // nil: time.Now
	Logger  *slog.Logger     // nil: silent
	Random  *rand.Rand       // for jitter; used by the registry alone; nil: randomly seeded
}

// Registry holds the known peers and decides which are admitted. It is safe for concurrent use.
type Registry struct {
	o    Options
	wake chan struct{} // capacity 1: a source is due before the time that Refresh returned

	silences *closure.Book

	slots   chan struct{}  // tokens for descriptors that are being read
	reading sync.WaitGroup // counts the same

	mu       sync.Mutex
	entries  map[string]*entry  // owned by mu; by domain
	sources  map[string]*source // owned by mu; by name
	admitted []Peer             // owned by mu; replaced, never changed
	origins  map[string]known   // owned by mu; all logs of admitted peers, by origin; replaced, never changed
	byHash   map[[32]byte]protocol.Origin
	retired  map[string]retired // owned by mu; by origin
	relayed  map[string]relayed // owned by mu; by domain
	checking map[string]bool    // owned by mu; domains whose descriptor is being verified
}

// known is a log that may be mirrored.
type known struct {
	origin   protocol.Origin
	verifier note.Verifier
}

// entry is what the registry holds of one domain.
type entry struct {
	domain     string
	seed       bool                 // the operator named it
	addresses  []string             // the named addresses at which it was found
	blocked    bool                 // by the API, not by configuration
	descriptor *protocol.Descriptor // nil: not found yet
	previous   [32]byte             // hash of the previous descriptor
	logs       []logKey             // the current log and earlier ones, newest first, at most MaxEpochs
	raises     []time.Time          // when it began its newest logs, at most MaxRaises
	refusal    string               // why its newest descriptor was refused
	health     health
	dirty      bool // differs from State
}

// NewRegistry reads the stored peers. It sends nothing. The error names an invalid setting, or is
// that of State.
func NewRegistry(o Options) (*Registry, error) {
	o, err := o.withDefaults()
	if err != nil {
		return nil, err
	}
	r := &Registry{
		o: o, wake: make(chan struct{}, 1), slots: make(chan struct{}, readAtOnce),
		entries: make(map[string]*entry), sources: make(map[string]*source), checking: make(map[string]bool),
	}
	if r.silences, err = closure.Open(o.State); err != nil {
		return nil, err
	}
	if err := r.load(); err != nil {
		return nil, err
	}
	if err := r.loadRetired(); err != nil {
		return nil, err
	}
	if err := r.loadRelayed(); err != nil {
		return nil, err
	}
	for _, domain := range o.Domains {
		r.entry(domain).seed = true
		r.sources[domain] = &source{name: domain, domain: domain, seed: true}
	}
	for _, address := range o.Addresses {
		r.addAddress(address)
	}
	r.dropSilences()
	r.updateAdmitted()
	return r, nil
}

func (o Options) withDefaults() (Options, error) {
	if o.Admission == "" {
		o.Admission = Allowlist
	}
	if _, err := ParseAdmission(string(o.Admission)); err != nil {
		return o, err
	}
	if o.Max <= 0 {
		o.Max = DefaultMaxPeers
	}
	if o.PerRegistrableDomain <= 0 {
		o.PerRegistrableDomain = DefaultPerRegistrableDomain
	}
	if o.RefreshEvery <= 0 {
		o.RefreshEvery = DefaultRefreshEvery
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.Random == nil {
		o.Random = rand.New(rand.NewPCG(rand.Uint64(), rand.Uint64())) //nolint:gosec // jitter is no secret
	}
	if o.Finder == nil || o.Verifier == nil || o.State == nil {
		return o, errors.New("peers: a registry needs a finder, a verifier and a state")
	}
	var err error
	if o.Domain, err = protocol.ParseDomain(o.Domain); err != nil {
		return o, fmt.Errorf("peers: this node's domain: %w", err)
	}
	if o.Domains, err = parseDomains(o.Domains, o.Domain); err != nil {
		return o, fmt.Errorf("peers: a peer's domain: %w", err)
	}
	if o.Block, err = parseDomains(o.Block, ""); err != nil {
		return o, fmt.Errorf("peers: a blocked domain: %w", err)
	}
	o.Addresses = slices.Clone(o.Addresses)
	for i, address := range o.Addresses {
		if o.Addresses[i], err = parseAddress(address); err != nil {
			return o, err
		}
	}
	if n := len(o.Domains) + len(o.Addresses); n > o.Max {
		return o, fmt.Errorf("peers: %d peers are named, and at most %d are allowed", n, o.Max)
	}
	return o, nil
}

// parseDomains parses names, and leaves out duplicates and own.
func parseDomains(names []string, own string) ([]string, error) {
	var out []string
	for _, name := range names {
		domain, err := protocol.ParseDomain(name)
		if err != nil {
			return nil, err
		}
		if domain != own && !slices.Contains(out, domain) {
			out = append(out, domain)
		}
	}
	return out, nil
}

// entry returns a domain's entry, and adds one if there is none. The caller holds mu, or is
// NewRegistry.
func (r *Registry) entry(domain string) *entry {
	e := r.entries[domain]
	if e == nil {
		e = &entry{domain: domain}
		r.entries[domain] = e
	}
	return e
}

// Admitted returns the admitted peers, sorted by domain. The caller must not change the slice.
func (r *Registry) Admitted() []Peer {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.expire()
	return r.admitted
}

// Peer returns the admitted peer of a domain.
func (r *Registry) Peer(domain string) (Peer, bool) {
	list := r.Admitted()
	i, found := slices.BinarySearchFunc(list, domain,
		func(p Peer, d string) int { return strings.Compare(p.Domain, d) })
	if !found {
		return Peer{}, false
	}
	return list[i], true
}

// OriginKey returns the verifier for the checkpoints of a peer's log, the current or an earlier
// one. It also finds the logs of peers whose descriptor has expired, and retired and relayed logs.
func (r *Registry) OriginKey(origin string) (note.Verifier, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if l, ok := r.retiredLog(origin); ok {
		return l.verifier, true
	}
	if l, ok := r.relayedOrigin(origin); ok {
		return l.verifier, true
	}
	k, ok := r.origins[origin]
	return k.verifier, ok
}

// OriginByHash returns a peer's log or a relayed one by the SHA-256 of its name, as hints have it.
func (r *Registry) OriginByHash(h [32]byte) (protocol.Origin, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if o, ok := r.byHash[h]; ok {
		return o, true
	}
	for domain, l := range r.relayed {
		if l.hash == h {
			_, ok := r.relayedLog(domain)
			return l.Origin, ok
		}
	}
	return protocol.Origin{}, false
}

// Origins returns the logs of an admitted peer, the current one first. It leaves out retired logs.
func (r *Registry) Origins(domain string) []protocol.Origin {
	r.mu.Lock()
	defer r.mu.Unlock()
	e := r.entries[domain]
	if e == nil || e.descriptor == nil {
		return nil
	}
	var list []protocol.Origin
	for _, l := range e.allLogs() {
		_, retired := r.retiredLog(l.origin.String())
		if k, ok := r.origins[l.origin.String()]; ok && !retired {
			list = append(list, k.origin)
		}
	}
	return list
}

// Descriptors returns the signed descriptors of the admitted peers.
func (r *Registry) Descriptors() [][]byte {
	list := r.Admitted()
	out := make([][]byte, len(list))
	for i, p := range list {
		out[i] = p.Descriptor.Raw()
	}
	return out
}

// updateAdmitted computes the admitted peers and their logs after a change. The caller holds mu, or
// is NewRegistry.
func (r *Registry) updateAdmitted() {
	now := r.o.Now()
	var admitted []Peer
	origins, byHash := make(map[string]known), make(map[[32]byte]protocol.Origin)
	for domain, e := range r.entries {
		if e.descriptor == nil || r.policy(domain) != nil {
			continue
		}
		for _, l := range e.allLogs() {
			if v, err := translog.NewVerifier(l.origin.String(), l.key); err == nil {
				origins[l.origin.String()] = known{l.origin, v}
				byHash[l.origin.Hash()] = l.origin
			}
		}
		k, ok := origins[e.descriptor.Origin.String()]
		if !ok || !r.inForce(e.descriptor, now) {
			continue
		}
		admitted = append(admitted, Peer{
			Domain: domain, Origin: e.descriptor.Origin, URL: e.descriptor.URL, LogKey: e.descriptor.LogKey,
			Verifier: k.verifier, Descriptor: e.descriptor, Configured: r.isChosen(domain),
		})
	}
	slices.SortFunc(admitted, func(a, b Peer) int { return strings.Compare(a.Domain, b.Domain) })
	changed := !slices.EqualFunc(admitted, r.admitted, func(a, b Peer) bool { return a.Descriptor == b.Descriptor })
	r.admitted, r.origins, r.byHash = admitted, origins, byHash
	if changed && r.o.Changed != nil {
		r.o.Changed()
	}
}

// inForce reports whether a descriptor has neither expired nor lost its key to a revocation.
func (r *Registry) inForce(d *protocol.Descriptor, now time.Time) bool {
	return d.Valid(now) && (r.o.Revoked == nil || !r.o.Revoked(d.Signer()))
}

// expire updates the admitted peers if a descriptor is no longer in force. The caller holds mu.
func (r *Registry) expire() {
	now := r.o.Now()
	for _, p := range r.admitted {
		if !r.inForce(p.Descriptor, now) {
			r.updateAdmitted()
			return
		}
	}
}

// RegistrableDomain returns the domain, by the public suffix list, that was registered for a name:
// its owner has all names below it.
func RegistrableDomain(domain string) string {
	if name, err := publicsuffix.EffectiveTLDPlusOne(domain); err == nil {
		return name
	}
	return domain // it is a public suffix
}
