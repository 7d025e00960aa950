package api_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"path/filepath"
	"runtime/debug"
	"sync/atomic"
	"testing"
	"time"

	"mirnode/api"
	"mirnode/client"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/internal/serving/peers"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/audit"
	"mirnode/internal/serving/services/hosted"
	"mirnode/internal/serving/trust/declaration"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/store/kv"
	"mirnode/store/kv/postgres"
)

const (
	strangerDomain = "boots.example"
	exemptDomain   = "news.example"
	peerDomain     = "peer.example"
)

// openHouse is a node that hosts a stranger's shop. The test decides whether its disk is at the reserve,
// and sees what each request writes.
type openHouse struct {
	*team
	stranger *seller
	full     bool
	updates  atomic.Int64 // that requests have made to the accounts and the feed
	nextRow  uint64

	customers int      // that newCustomer has signed up
	visitor   *browser // the latest of them
}

// newOpenHouse keeps its data in the database, or in files if that is nil.
func newOpenHouse(t *testing.T, database *postgres.Server) *openHouse {
	t.Helper()
	h := new(openHouse)
	h.team = newTeam(t, audited, policy(func(p *hosted.Policy) { p.MaxAPIKeys = 1000 }), func(s *setup) {
		var err error
		s.blocks = true
		s.api.Storage, err = budget.Open(budget.Options{
			Limits: budget.Limits{Reserve: 1e9, Exempt: []string{exemptDomain}}, Own: "node.example",
			Store: forgetful{}, Disk: h.disk, Now: s.api.Now, Logger: s.api.Logger,
		})
		must(t, err)
		s.database = func(name string) kv.DB { return h.open(t, database, name) }
		if database != nil {
			s.store.Shared = &store.SharedOptions{DB: func(name string) kv.Shared { return database.DB(name, 0) }}
		}
	})
	h.rebuild(t, func(o *api.Options) {
		o.Queries.Peers, o.Queries.Key = onePeer{}, nodeKey
		h.acceptDeclarations(o)
	})
	h.stranger = &seller{h.publisher(t, "Boots"), strangerDomain}
	h.adopt(h.stranger.publisher)
	made := h.members[accounts.RoleOwner].send("POST", "/issuers/"+h.stranger.id+"/api-keys",
		encoded(object{"label": "all", "scopes": hosted.Scopes()}))
	h.stranger.apiKey = members(t, made)["apiKey"].(string)
	h.stranger.verifies(t, strangerDomain)
	h.stranger.publishes(t, h.stranger.eventKeys(t, "POST", "")...)
	h.stranger.eventKeys(t, "GET", "") // the node notes once that it has seen the key
	return h
}

// acceptDeclarations lets the node log the records that it signs with a key for events.
func (w *team) acceptDeclarations(o *api.Options) {
	o.Declarations = &declaration.Service{Store: w.store, Verifier: o.Verifier, Network: protocol.Development, Now: o.Now}
	o.Declarations.Register(protocol.KindKeySuccession, declaration.Rule{Public: true})
	o.Declarations.Register(protocol.KindKeyCompromise, declaration.Rule{Public: true})
}

func (h *openHouse) open(t *testing.T, database *postgres.Server, name string) kv.DB {
	t.Helper()
	if database != nil {
		return watched{database.DB(name, 0), &h.updates}
	}
	db, err := kv.OpenBolt(filepath.Join(t.TempDir(), name+".db"), time.Second)
	must(t, err)
	return watched{db, &h.updates}
}

func (h *openHouse) disk() budget.Disk {
	if h.full {
		return budget.Disk{Capacity: 100e9, Free: 0.5e9}
	}
	return budget.Disk{Capacity: 100e9, Free: 50e9}
}

// atReserve calls do while only the reserve is free.
func (h *openHouse) atReserve(do func()) {
	h.t.Helper()
	h.full = true
	must(h.t, h.api.Storage.Sync(h.t.Context()))
	do()
	h.full = false
	must(h.t, h.api.Storage.Sync(h.t.Context()))
}

// whileBlocked calls do while a domain or an issuer is blocked.
func (h *openHouse) whileBlocked(target string, do func()) {
	h.t.Helper()
	_, err := h.api.Blocks.Block(h.t.Context(), target, client.BlockOrder{Reason: "Spam"}, 0)
	must(h.t, err)
	do()
	_, err = h.api.Blocks.Unblock(h.t.Context(), target, "")
	must(h.t, err)
}

// leftovers are what a request has left behind.
type leftovers struct {
	stored  bool  // something other than the access log was written
	rows    int   // of the access log, apart from those that count omitted ones
	charged int64 // to all payers, in bytes
}

func (h *openHouse) leftBy(send func()) leftovers {
	h.t.Helper()
	written := func() int64 { return h.updates.Load() + h.store.DB().Written() }
	h.newRows()
	writtenBefore, chargedBefore := written(), h.charged()
	send()
	return leftovers{stored: written() != writtenBefore, charged: h.charged() - chargedBefore, rows: h.newRows()}
}

func (h *openHouse) charged() (bytes int64) {
	for _, user := range h.api.Storage.Status().Largest {
		bytes += user.Bytes
	}
	return bytes
}

func (h *openHouse) newRows() int {
	h.t.Helper()
	must(h.t, h.api.Audit.Sync(h.t.Context()))
	page, err := h.api.Audit.Read(h.t.Context(), audit.Query{
		All: true, From: h.nextRow, Limit: 10_000,
		Match: func(row []byte) bool { return !bytes.Contains(row, []byte(`"omitted"`)) },
	})
	must(h.t, err)
	h.nextRow = page.Next
	return len(page.Rows)
}

// watched counts the transactions of requests. It leaves out those of background jobs, such as the feed's
// reading of records that were paid for earlier.
type watched struct {
	kv.DB
	updates *atomic.Int64
}

func (w watched) Update(write func(kv.Tx) error) error {
	err := w.DB.Update(write)
	stack := debug.Stack()
	// An account's outbox is bounded, and no budget or block may silence the alert about an export.
	isAlert := bytes.Contains(stack, []byte("AlertOwners"))
	if err == nil && bytes.Contains(stack, []byte("ServeHTTP")) && !isAlert {
		w.updates.Add(1)
	}
	return err
}

// forgetful is a store for a ledger that keeps nothing, so that the ledger's own writes are not seen.
type forgetful struct{}

func (forgetful) State(string) (map[string][]byte, error)             { return map[string][]byte{}, nil }
func (forgetful) PutStates(context.Context, []store.StateValue) error { return nil }

var peerKey = newSigner(peerDomain).key

// onePeer is a named peer that never answers.
type onePeer struct{}

func (onePeer) Peer(domain string) (peers.Peer, bool) {
	key, _ := peerKey.Public().(ed25519.PublicKey)
	return peers.Peer{Domain: peerDomain, LogKey: key, Configured: true}, domain == peerDomain
}

func (onePeer) Named() []string { return nil }

func (onePeer) Post(context.Context, peers.Peer, string, string, []byte, int64) ([]byte, error) {
	return nil, context.DeadlineExceeded
}

// fromPeer returns the body of a request that the peer has signed.
func (h *openHouse) fromPeer(prefix string, request object) string {
	request["from"], request["to"], request["time"] = peerDomain, "node.example", h.clock.Now()
	text := encoded(request)
	return encoded(object{"request": text, "signature": ed25519.Sign(peerKey, []byte(prefix+text))})
}
