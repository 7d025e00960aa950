package witnessing_test

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"log/slog"
	"net/netip"
	"regexp"
	"strings"
	"testing"
	"time"

	"mirnode/discovery"
	"mirnode/internal/serving/logs/witnessing"
	"mirnode/internal/testkit/witnesstest"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

const (
	origin = "node.test/mir"
	every  = 5 * time.Minute
)

// fixture is a node's store and collector, with two witnesses that must both cosign.
type fixture struct {
	*testing.T
	key           ed25519.PrivateKey
	first, second *witnesstest.Witness
	policy        *translog.Policy
	allowed       []netip.Prefix
	now           time.Time
	dir           string
	store         *store.Store
	collector     *witnessing.Collector
}

func newFixture(t *testing.T) *fixture {
	f := &fixture{
		T: t, key: ed25519.NewKeyFromSeed(make([]byte, 32)), now: time.Now(), dir: t.TempDir(),
		first: witnesstest.Start(t, "first.test"), second: witnesstest.Start(t, "second.test"),
		allowed: []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")},
	}
	var err error
	f.policy, err = translog.ParsePolicy([]byte(f.first.Line() + f.second.Line() +
		"group both all first.test second.test\nquorum both\n"))
	f.must(err)
	f.first.Register(origin, f.public())
	f.second.Register(origin, f.public())
	f.restart()
	t.Cleanup(func() { f.must(f.store.Close()) })
	return f
}

func (f *fixture) public() ed25519.PublicKey { return f.key.Public().(ed25519.PublicKey) }

func (f *fixture) must(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

// restart opens the store in f.dir, and a new collector.
func (f *fixture) restart() {
	f.Helper()
	if f.store != nil {
		f.must(f.store.Close())
	}
	name, err := protocol.ParseOrigin(origin)
	f.must(err)
	signer, err := translog.NewSigner(origin, f.key)
	f.must(err)
	log, err := translog.NewVerifier(origin, f.public())
	f.must(err)
	f.store, err = store.Open(f.dir, store.Options{Log: &store.LogOptions{Origin: name, Signer: signer}})
	f.must(err)
	config := discovery.Config{Resolvers: []string{"udp://127.0.0.1:9"}, AllowRanges: f.allowed}
	for _, w := range []*witnesstest.Witness{f.first, f.second} {
		block, _ := pem.Decode(w.CA)
		ca, err := x509.ParseCertificate(block.Bytes)
		f.must(err)
		config.ExtraCAs = append(config.ExtraCAs, ca)
	}
	client, err := discovery.NewPeerClient(config, discovery.PeerOptions{})
	f.must(err)
	f.Cleanup(client.CloseIdleConnections)
	f.collector, err = witnessing.New(witnessing.Options{
		Store: f.store, Log: log, Policy: f.policy, Every: every, HTTP: client, Now: func() time.Time { return f.now },
		Logger: slog.New(slog.DiscardHandler),
	})
	f.must(err)
}

// grow appends an entry for each letter.
func (f *fixture) grow(letters string) {
	f.Helper()
	for _, letter := range []byte(letters) {
		_, err := f.store.AppendAuditRoot(f.Context(), translog.Hash{letter})
		f.must(err)
	}
}

// after advances the clock, and lets the collector take a step.
func (f *fixture) after(d time.Duration) {
	f.Helper()
	f.now = f.now.Add(d)
	f.must(f.collector.Step(f.Context()))
}

func (f *fixture) log() store.LogStatus {
	log, _ := f.store.LogStatus(origin)
	return log
}

// want checks the size of the witnessed checkpoint, its quorum, and the first witness's requests.
func (f *fixture) want(size uint64, requests int) {
	f.Helper()
	witnessed := f.log().Witnessed
	if _, err := f.policy.Check(witnessed); err != nil || witnessed.Size != size || f.first.Requests() != requests {
		f.Fatalf("size %d is witnessed (%v) after %d requests, want size %d after %d; status: %+v",
			witnessed.Size, err, f.first.Requests(), size, requests, f.collector.Status())
	}
}

func TestWitnessesAreAskedAtTheirOwnPace(t *testing.T) {
	f := newFixture(t)
	f.grow("abc")
	f.after(0)
	f.want(3, 1)
	f.grow("de")
	f.after(every - time.Second)
	f.want(3, 1)
	f.restart()
	f.after(0)
	f.want(3, 1)
	f.after(time.Second)
	f.want(5, 2) // the witness's size survived the restart, so one request was enough

	f.after(59 * time.Minute)
	f.want(5, 2)
	f.after(time.Minute)
	f.want(5, 3) // an idle log is cosigned again every hour

	f.first.Register(origin, f.public()) // it has lost its state
	f.grow("f")
	f.after(every)
	f.want(6, 5)
}

func TestAQuorumIsNotReplacedByLess(t *testing.T) {
	f := newFixture(t)
	f.grow("a")
	f.after(0)
	f.second.Forget(origin)
	f.grow("b")
	f.after(every)
	f.want(1, 2)
	if status := f.collector.Status()[1]; !strings.Contains(status.Error, "register the log") || status.Alarm != "" {
		t.Errorf("the status of a witness that does not know the log is %+v", status)
	}
	f.second.Register(origin, f.public())
	f.after(every)
	f.want(2, 3)
}

func TestPeersCosignaturesShareTheCheckpoint(t *testing.T) {
	f := newFixture(t)
	peer, err := translog.NewCosigner("peer.test/mir", ed25519.NewKeyFromSeed([]byte(strings.Repeat("p", 32))), time.Now)
	f.must(err)
	cosign := func() {
		c := f.log().Checkpoint
		line, err := peer.Cosign(c)
		f.must(err)
		c, err = translog.AddSignatures(c, line)
		f.must(err)
		f.must(f.store.SetCosignatures(t.Context(), origin, c.Size, c.Note))
	}
	order := regexp.MustCompile(`\n\n— node.test/mir .*\n(— peer.test.*\n)?— first.test .*\n— second.test .*\n$`)
	wantPeer := func(want bool) {
		t.Helper()
		if note := f.log().Witnessed.Note; strings.Contains(string(note), "peer.test") != want {
			t.Fatalf("want the peer's cosignature: %t, in\n%s", want, note)
		}
		// Readers expect the log's signature first, and browsers look only at the first cosignatures.
		if note := f.log().Witnessed.Note; !order.Match(note) {
			t.Fatalf("the signatures are out of order in\n%s", note)
		}
	}
	f.grow("a")
	f.after(0)
	cosign() // after the witnesses
	f.want(1, 1)
	wantPeer(true)

	f.grow("b")
	f.after(every) // the round waits for the peer
	f.want(1, 1)
	cosign()
	f.grow("c")
	f.after(time.Second)
	f.want(2, 2)
	wantPeer(true)

	f.after(every) // the peer is gone
	f.after(15 * time.Second)
	f.want(3, 3)
	wantPeer(false)
}

func TestARollbackRaisesAnAlarm(t *testing.T) {
	f := newFixture(t)
	f.grow("abc")
	f.after(0)
	complete := f.dir
	wantAlarm := func(text string) {
		t.Helper()
		if alarm := f.collector.Alarm(); !strings.Contains(alarm, text) || f.store.Ready() != nil {
			t.Fatalf("the alarm is %q, want %q; the store says %v", alarm, text, f.store.Ready())
		}
	}
	f.dir = t.TempDir()
	f.restart()
	f.grow("x")
	f.after(0)
	wantAlarm("first.test reports that it has cosigned this log at size 3, whereas the log has size 1")
	f.restart()
	wantAlarm("at size 3")
	for _, letters := range []string{"yz", "w"} { // to the same size, and beyond
		f.grow(letters)
		f.after(every)
		wantAlarm("another history of this log, at size 3")
	}
	f.first.Forget(origin)
	f.after(every)
	wantAlarm("first.test reports that it has cosigned another history") // an outage does not end it

	f.first.Register(origin, f.public())
	f.second.Register(origin, f.public())
	f.after(every)
	if alarm := f.collector.Alarm(); alarm != "" || f.log().Witnessed.Size != 4 {
		t.Errorf("after the witnesses have cosigned again, the alarm is %q", alarm)
	}
	f.dir = complete // the copy with which the witnesses now disagree
	f.restart()
	f.after(time.Hour)
	wantAlarm("at size 4, whereas the log has size 3")
}

func TestOnlyPublicAddressesAreAsked(t *testing.T) {
	f := newFixture(t)
	f.allowed = nil
	f.restart()
	f.grow("a")
	f.after(0)
	if status := f.collector.Status()[0]; f.first.Requests() != 0 || status.Error == "" {
		t.Errorf("a witness on loopback got %d requests, and has the status %+v", f.first.Requests(), status)
	}
}

func TestAWrongCosignatureIsNotKept(t *testing.T) {
	f := newFixture(t)
	f.policy.Witnesses[0].URL, f.policy.Witnesses[1].URL = f.second.URL, f.first.URL
	f.restart()
	f.grow("a")
	f.after(0)
	if status := f.collector.Status()[0]; f.log().Witnessed.Note != nil || status.Error == "" {
		t.Errorf("the answer of another witness was accepted: %+v", status)
	}
}

func TestAForkAtOmniwitnessRaisesAnAlarm(t *testing.T) {
	f := newFixture(t)
	f.first.AsOmniwitness.Store(true)
	f.second.AsOmniwitness.Store(true)
	f.grow("abc")
	f.after(0)
	f.dir = t.TempDir()
	f.restart()
	f.grow("xyz")
	f.after(0)
	if alarm := f.collector.Alarm(); !strings.Contains(alarm, "another history of this log, at size 3") {
		t.Errorf("the alarm is %q, and the status %+v", alarm, f.collector.Status())
	}
}
