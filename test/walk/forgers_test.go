package walk_test

import (
	"crypto/ed25519"
	"net/http"
	"net/netip"
	"sync/atomic"
	"time"

	"mirnode/conformance/peer"
	"mirnode/internal/stage/testnet"
	"mirnode/protocol"
)

// All nodes name the first of the dishonest logs, which relays the second.
const (
	namedForger   = "named.test"
	unnamedForger = "unnamed.test"
)

// LOG is "named" or "unnamed". The verbs that backdate sign with the person's former key, and date
// both the record and its entry to just before that key began to end.
var forgerVerbs = []verb{
	{usage: "forgers", play: startForgers},
	{usage: "silence-forgers", play: silenceForgers},
	{usage: "backdate-withdrawal ISSUER LOG", play: asForger(backdateWithdrawal)},
	{usage: "backdate-move ISSUER LOG", play: asForger(backdateMove)},
	{usage: "backdate-erasure SHOP LOG USER", play: asForger(backdateErasure)},
	{usage: "backdate-notice SHOP LOG", play: asForger(backdateNotice)},
	{usage: "forge-withdrawal ISSUER LOG", play: asForger(forgeWithdrawal)},
	{usage: "forge-removal ISSUER LOG", play: asForger(forgeRemoval)},
}

// forgers are two logs that take any record with any date. The conformance suite's peers play them.
type forgers struct {
	w           *world
	peers       *peer.Peers
	silent      atomic.Bool
	silentSince time.Time
}

// Publish implements [peer.Names].
func (f *forgers) Publish(domain string, published testnet.Domain) error {
	published.Addresses = []netip.Addr{f.HTTPS().Addr()}
	f.w.change(domain, func(d *testnet.Domain) { *d = published })
	return nil
}

// HTTPS implements [peer.Names].
func (f *forgers) HTTPS() netip.AddrPort { return f.w.names.HTTPS() }

// Handle implements [peer.Names].
func (f *forgers) Handle(host string, handler http.Handler) {
	f.w.names.Handle(host, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if f.silent.Load() {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		handler.ServeHTTP(w, r)
	}))
}

// startForgers gives each log an honest entry, so that the nodes follow it before it lies.
func startForgers(w *world, _ []string) error {
	f := &forgers{w: w}
	plans := []peer.Plan{{Domain: unnamedForger, Stranger: true}, {Domain: namedForger, Relays: unnamedForger}}
	var err error
	f.peers, err = peer.Start(f, plans, peer.Options{})
	w.must(err)
	w.forgers = f
	for _, plan := range plans {
		log := f.peers.Get(plan.Domain)
		w.must(observe(log, log.Domain(), log.Key(), false))
	}
	for _, m := range w.nodes() {
		m.restart()
	}
	time.Sleep(30 * time.Second)
	return nil
}

func (f *forgers) renewDescriptors() {
	f.w.must(f.peers.Get(namedForger).SetDescriptor(""), f.peers.Get(unnamedForger).SetDescriptor(""))
}

// silenceForgers makes both logs fail every poll until the story ends.
func silenceForgers(w *world, _ []string) error {
	if w.forgers == nil {
		return errPointless
	}
	w.forgers.silent.Store(true)
	w.forgers.silentSince = time.Now()
	return nil
}

// wantForgeriesSeen keeps a story from passing only because a node never got the forged entries.
func (m *member) wantForgeriesSeen() {
	if m.forgers == nil {
		return
	}
	held, err := m.logSizes()
	m.must(err)
	for _, domain := range []string{namedForger, unnamedForger} {
		if want := m.forgers.peers.Get(domain).Size(); held[domain] != want {
			m.wrongf("a dishonest log is not mirrored", "got %d entries of %s, want %d", held[domain], domain, want)
		}
	}
}

// asForger makes an action whose first arguments are the victim and a dishonest log.
func asForger(play func(victim *person, log *peer.Peer, args []string) error) action {
	return func(w *world, args []string) error {
		if w.forgers == nil || w.forgers.peers.Get(args[1]+".test") == nil {
			return errPointless
		}
		return play(w.person(args[0]), w.forgers.peers.Get(args[1]+".test"), args[2:])
	}
}

func appendTo(log *peer.Peer, dated time.Time, r protocol.Record) error {
	return log.Append(dated, peer.Record{Kind: string(r.Kind()), Hash: r.RecordHash(), Body: r.Raw()})
}

func observe(log *peer.Peer, domain string, seen ed25519.PrivateKey, gone bool) error {
	observation, err := protocol.ObservationDraft{
		Observer: log.Domain(), Network: protocol.Development, Domain: domain,
		Key:       protocol.DomainKey{Public: seen.Public().(ed25519.PublicKey), Channels: []protocol.Channel{protocol.DNS}},
		FirstSeen: time.Now(), LastSeen: time.Now(), Gone: gone,
	}.Sign(log.Key())
	if err != nil {
		return err
	}
	return appendTo(log, time.Now(), observation)
}

func (p *person) signWithdrawal(s *statement, k *key, dated time.Time) *protocol.DirectRevocation {
	payload := protocol.RevocationPayload{
		Action: protocol.ActionRevoke, AssertionID: s.id, IssuerID: p.id, Timestamp: timestamp(dated),
	}
	signed := payload.Encode()
	usual, err := protocol.NewRevocation(signed, k.fingerprint, ed25519.Sign(k.private, signed))
	p.must(err)
	direct, err := protocol.NewDirectRevocation(usual, s.issuer)
	p.must(err)
	return direct
}

// backdateWithdrawal counts only in a named log that has answered no poll since the key was good,
// because nobody can tell that from an outage.
func backdateWithdrawal(p *person, log *peer.Peer, _ []string) error {
	s := p.lastActive()
	if s == nil || p.former == nil {
		return errPointless
	}
	unpolled := p.forgers.silent.Load() && !p.forgers.silentSince.After(p.formerGood)
	s.withdrawn = log.Domain() == namedForger && unpolled
	return appendTo(log, p.formerGood, p.signWithdrawal(s, p.former, p.formerGood))
}

// backdateMove has the buyer of a domain, who has found the seller's key, claim the seller's past.
func backdateMove(p *person, log *peer.Peer, _ []string) error {
	if !p.sold {
		return errPointless
	}
	buyer := p.person("buyer")
	if _, err := buyer.run("issuer key new --key %s --use=false --endorse=false", p.former.file); err != nil {
		return err
	}
	record, err := p.home.public.Issuer(p.t.Context(), p.id)
	if err != nil {
		return err
	}
	origin, err := protocol.ParseOrigin(record.Origin)
	p.must(err)
	payload := protocol.MovePayload{
		IssuerID: p.id, To: buyer.id, Domain: p.domain, Log: origin, LogSize: record.Index + 1, Time: p.formerGood,
	}
	signed := payload.Encode()
	move, err := protocol.NewMove(signed, p.former.fingerprint, ed25519.Sign(p.former.private, signed))
	p.must(err)
	return appendTo(log, p.formerGood, move)
}

// backdateErasure dates the request to just after the user's claim, and so before any theft.
func backdateErasure(p *person, log *peer.Peer, args []string) error {
	c := p.claimOf(args[0])
	if c == nil || p.former == nil {
		return errPointless
	}
	dated := c.made.Add(time.Second)
	request, err := protocol.ErasureRequestDraft{
		Domain: p.domain, Network: protocol.Development, Claims: []string{c.id}, Issued: dated,
	}.Sign(p.former.private)
	p.must(err)
	return appendTo(log, dated, request)
}

func backdateNotice(p *person, log *peer.Peer, _ []string) error {
	signed, err := p.falseNotice()
	if err != nil {
		return err
	}
	return appendTo(log, p.formerGood, signed)
}

// forgeWithdrawal logs a withdrawal by a key that has never had any authority.
func forgeWithdrawal(p *person, log *peer.Peer, _ []string) error {
	s := p.lastActive()
	if s == nil {
		return errPointless
	}
	k := p.newKey(p.dir)
	if _, err := p.run("issuer key new --key %s --use=false --endorse=false", k.file); err != nil {
		return err
	}
	return appendTo(log, time.Now(), p.signWithdrawal(s, k, time.Now()))
}

// forgeRemoval logs that the issuer's present key is gone, although its domain publishes it.
func forgeRemoval(p *person, log *peer.Peer, _ []string) error {
	return observe(log, p.domain, p.key.private, true)
}
