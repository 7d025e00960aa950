package federation_test

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"net/netip"
	"path/filepath"
	"reflect"
	"runtime"
	"sync/atomic"
	"testing"
	"time"

	"github.com/miekg/dns"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/pemfile"
	"mirnode/internal/stage/testnet"
	"mirnode/internal/testkit/bubble"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

var (
	namedIssuers   = flag.Int("named-issuers", 200, "the issuers at the named home in TestManyIssuers")
	relayedIssuers = flag.Int("relayed-issuers", 1_200, "the issuers at the relayed home in TestManyIssuers")
)

// denials is how many of the relayed home's issuers deny their file. All others say that it is theirs.
const denials = 20

const namedHome, relayedHome, newPeer = 0, 1, 2

// signedFile is a file about which one issuer has made a statement.
type signedFile struct {
	hash, domain string
	home         int
	denied       bool
}

// TestManyIssuers lets a peer and a mirror join two large homes, of which they name only the first. Each issuer has
// its own registrable domain. Both must end with the homes' answers, without exceeding the pace of checks.
func TestManyIssuers(t *testing.T) { bubble.Test(t, testManyIssuers) }

func testManyIssuers(t *testing.T) {
	names, err := testnet.Start(testnet.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = names.Close() })
	var queries atomic.Int64
	names.Distort(func(*dns.Msg) { queries.Add(1) })
	w := startWorld(t, cluster.Options{
		Nodes: 3, Idle: []int{namedHome, relayedHome, newPeer}, Network: names,
		Flags: func(i int) []string {
			peers := map[int]string{namedHome: "node2.test", relayedHome: "", newPeer: "node1.test"}
			return []string{"--peers-domains=" + peers[i], "--peers-admission=transitive", "--peers-poll-every=10s"}
		},
	})
	w.Must(w.Cut(relayedHome, newPeer, cluster.Reset))
	files := append(w.fillHome(namedHome, *namedIssuers, names), w.fillHome(relayedHome, *relayedIssuers, names)...)
	w.Must(w.Start(t.Context(), namedHome), w.Start(t.Context(), relayedHome))
	time.Sleep(time.Minute)
	w.awaitFirstChecks(namedHome)
	t.Logf("the homes sent %d DNS queries before the others joined", queries.Swap(0))

	heapBefore, began := liveHeap(), time.Now()
	w.Must(w.Start(t.Context(), newPeer))
	mirror := w.newMirror(namedHome).start("network=development")
	time.Sleep(time.Minute)
	for _, file := range files {
		if file.denied {
			w.wantAsAtHome(file, map[string]*client.Client{"after a minute, the mirror": mirror.Client})
		}
	}
	status, err := w.Operator(newPeer).Status(t.Context())
	w.Must(err)
	if got, least := status.Machine.WaitingDomains, *relayedIssuers-100; got < least {
		t.Errorf("after a minute, %d domains wait at the peer, want at least %d", got, least)
	}
	w.awaitFirstChecks(newPeer)
	took := time.Since(began)
	if least := time.Duration(*relayedIssuers-30) * time.Second; took < least {
		t.Errorf("the peer checked all domains in %v, want at least %v", took, least)
	}
	time.Sleep(time.Minute)
	t.Logf("the peer and the mirror took %v, in which all four sent %d DNS queries, and their live heap grew by %d MB",
		took.Round(time.Second), queries.Load(), (liveHeap()-heapBefore)/1e6)

	for _, file := range files {
		w.wantAsAtHome(file, map[string]*client.Client{"the peer": w.Client(newPeer), "the mirror": mirror.Client})
	}
	status, err = w.Operator(newPeer).Status(t.Context())
	w.Must(err)
	if full := status.Machine.FullBounds; len(full) > 0 {
		t.Errorf("the peer has reached the bounds %+v, want none", full)
	}
}

func liveHeap() int64 {
	runtime.GC()
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}

// awaitFirstChecks waits until no domain awaits its first check at a node.
func (w *world) awaitFirstChecks(i int) {
	w.t.Helper()
	deadline := time.Now().Add(time.Duration(*namedIssuers+*relayedIssuers)*time.Second + time.Hour)
	for minute := 0; ; minute++ {
		status, err := w.Operator(i).Status(w.t.Context())
		w.Must(err)
		waiting := status.Machine.WaitingDomains
		if waiting == 0 {
			return
		}
		if time.Now().After(deadline) {
			w.t.Fatalf("%d domains still wait at %s, want none", waiting, w.Node(i).Name)
		}
		if minute%10 == 0 {
			w.t.Logf("%d domains wait at %s", waiting, w.Node(i).Name)
		}
		time.Sleep(time.Minute)
	}
}

// statementAt returns the only statement that a node has about a file.
func (w *world) statementAt(node *client.Client, file signedFile) client.Assertion {
	w.t.Helper()
	found, err := node.LookUp(w.t.Context(), file.hash, "")
	if err != nil || len(found.Assertions) != 1 {
		w.t.Fatalf("the look-up of the file of %s gives %+v, %v, want one statement", file.domain, found, err)
	}
	return found.Assertions[0]
}

// wantAsAtHome ends the test unless some nodes show a file's statement exactly as its home does, with its domain and
// an anchored key.
func (w *world) wantAsAtHome(file signedFile, nodes map[string]*client.Client) {
	w.t.Helper()
	want := w.statementAt(w.Client(file.home), file)
	if v := want.Issuer.Verification; v == nil || v.Domain != file.domain || want.Anchor != client.AnchorDomain {
		w.t.Fatalf("the home shows %+v, want the domain %s and an anchored key", want, file.domain)
	}
	for name, node := range nodes {
		if got := w.statementAt(node, file); !reflect.DeepEqual(got, want) {
			gotText, _ := json.Marshal(got)
			wantText, _ := json.Marshal(want)
			w.t.Fatalf("%s shows\n%s\nwant\n%s", name, gotText, wantText)
		}
	}
}

// openStoreOf opens the store of a node that is not running, and has its first log.
func (w *world) openStoreOf(i int) *store.Store {
	w.t.Helper()
	node := w.Node(i)
	key, err := pemfile.ReadPrivateKey(node.KeyFile)
	w.Must(err)
	origin := protocol.Origin{Domain: node.Domain, Network: protocol.Development, Epoch: 1}
	signer, err := translog.NewSigner(origin.String(), key)
	w.Must(err)
	s, err := store.Open(filepath.Join(node.DataDir, "store"), store.Options{
		Log: &store.LogOptions{Origin: origin, Signer: signer},
	})
	w.Must(err)
	return s
}

// fillHome writes issuers into the store of a node that has never run, as if it had just verified their domains. Each
// domain publishes its issuer's token and key, and each issuer signs one file.
func (w *world) fillHome(home, count int, names *testnet.Network) (files []signedFile) {
	w.t.Helper()
	ctx, node := w.t.Context(), w.Node(home)
	nodeKey, err := pemfile.ReadPrivateKey(node.KeyFile)
	w.Must(err)
	s := w.openStoreOf(home)
	now := time.Now().UTC().Truncate(time.Second)
	var states []store.StateValue
	for i := range count {
		seed := sha256.Sum256(fmt.Appendf(nil, "issuer %d at %s", i, node.Domain))
		private := ed25519.NewKeyFromSeed(seed[:])
		public := private.Public().(ed25519.PublicKey)
		key, err := protocol.NewIssuerKey(protocol.Ed25519, public)
		w.Must(err)
		key.Created = now
		file := signedFile{
			hash: hex.EncodeToString(seed[:]), domain: fmt.Sprintf("%x.test", seed[:8]), home: home,
			denied: home == relayedHome && i%max(1, count/denials) == 0,
		}
		files = append(files, file)
		issuer, err := protocol.IssuerDraft{
			Home: node.Domain, Network: protocol.Development, Nonce: file.hash[:32], Name: fmt.Sprintf("Desk %x", seed[8:16]),
			Status: protocol.IssuerVerified, VerifiedBy: protocol.ByDomain, VerifiedAt: now,
			Domain: file.domain, DomainNonce: file.hash[32:], Keys: []protocol.IssuerKey{key}, Sequence: 1, Issued: now,
		}.Sign(nodeKey)
		w.Must(err)
		payload := protocol.AssertionPayload{
			Artifact: seed, Type: protocol.IssuedBy, IssuerID: issuer.ID, Timestamp: now.Format(time.RFC3339),
		}
		if file.denied {
			payload.Type = protocol.NotIssuedBy
		}
		signed := payload.Encode()
		assertion, err := protocol.NewAssertion(signed, key.Fingerprint, ed25519.Sign(private, signed), nil)
		w.Must(err)
		answers, err := s.AppendRecords(ctx, []store.RecordToAppend{{Record: issuer}, {Record: assertion}})
		w.Must(err)
		w.Must(errors.Join(answers[0].Err, answers[1].Err))
		states = append(states, w.verifiedStates(issuer)...)
		w.Must(names.Publish(file.domain, testnet.Domain{
			TTL: 3600, Addresses: []netip.Addr{}, // a website would add a TLS handshake to each check
			Keys: []testnet.Key{{Public: protocol.EncodePublicKey(public), Channels: []string{testnet.DNS}}},
			Texts: map[string][]string{
				protocol.VerifyLabel + file.domain: {protocol.DomainToken(issuer.ID, file.domain, issuer.DomainNonce)},
			},
		}))
	}
	w.Must(s.PutStates(ctx, states), s.Close())
	return files
}

// verifiedStates returns what a home saves about an issuer whose domain it has just checked.
func (w *world) verifiedStates(issuer *protocol.Issuer) []store.StateValue {
	now, keys := issuer.VerifiedAt, []string{issuer.Keys[0].Fingerprint}
	document, err := json.Marshal(map[string]any{
		"version": 1, "created": now, "domain": map[string]any{"checked": now, "asked": now},
	})
	w.Must(err)
	check, err := json.Marshal(map[string]any{
		"home": issuer.Home, "name": issuer.Name, "domain": issuer.Domain, "nonce": issuer.DomainNonce,
		"verifiedAt": now, "since": now, "seen": now, "asked": now, "sequence": 1, "latest": 1, "keys": keys, "anchors": keys,
	})
	w.Must(err)
	return []store.StateValue{
		{Space: "accounts", Key: issuer.ID, Value: document}, {Space: "issuers", Key: issuer.ID, Value: check},
	}
}
