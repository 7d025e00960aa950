package roll_test

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"golang.org/x/mod/sumdb/note"

	"mirnode/internal/format/loglist"
	"mirnode/internal/serving/trust/quorum"
	"mirnode/internal/serving/trust/roll"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// The nodes have one letter each, and "ab" stands for a.test and b.test.
func domains(letters string) (names []string) {
	for letter := range strings.SplitSeq(letters, "") {
		names = append(names, letter+".test")
	}
	return names
}

func originOf(domain string, epoch int) protocol.Origin {
	return protocol.Origin{Domain: domain, Network: protocol.Development, Epoch: epoch}
}

func keyOf(name string) ed25519.PrivateKey {
	seed := sha256.Sum256([]byte(name))
	return ed25519.NewKeyFromSeed(seed[:])
}

// world has the logs, which every node holds in full.
type world struct {
	t      *testing.T
	logs   map[protocol.Origin]loglist.Log
	forked string
}

func newWorld(t *testing.T) *world {
	w := &world{t: t, logs: map[protocol.Origin]loglist.Log{}}
	w.grow(10)
	return w
}

func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *world) grow(size uint64) {
	for _, domain := range domains("abcdefghx") {
		w.sign(originOf(domain, 1), keyOf(domain), size)
	}
}

func (w *world) sign(origin protocol.Origin, key ed25519.PrivateKey, size uint64) {
	signer, err := translog.NewSigner(origin.String(), key)
	w.must(err)
	root := base64.StdEncoding.EncodeToString(make([]byte, sha256.Size))
	signed, err := note.Sign(&note.Note{Text: fmt.Sprintf("%s\n%d\n%s\n", origin, size, root)}, signer)
	w.must(err)
	w.logs[origin], err = loglist.NewLog(key.Public().(ed25519.PublicKey), signed)
	w.must(err)
}

func (w *world) LogStatuses(uint64, int) (statuses []store.LogStatus, next uint64) {
	for origin, l := range w.logs {
		statuses = append(statuses, store.LogStatus{
			Origin: origin.String(), Size: l.Checkpoint.Size, Checkpoint: l.Checkpoint, Frozen: origin.String() == w.forked,
		})
	}
	return statuses, 0
}

type node struct {
	*world
	*roll.Roll
	domain, blocked string
	named           map[string]bool
	state           map[string][]byte
}

func (n *node) NamedDomains() map[string]bool           { return maps.Clone(n.named) }
func (n *node) Blocked(domain string) bool              { return domain == n.blocked }
func (n *node) State(string) (map[string][]byte, error) { return n.state, nil }

func (n *node) PutStates(_ context.Context, values []store.StateValue) error {
	for _, v := range values {
		n.state[v.Key] = v.Value
	}
	return nil
}

func (w *world) node(letter, peers string) *node {
	return (&node{world: w, domain: letter + ".test", state: map[string][]byte{}}).names(peers)
}

// names restarts the node with other peers in its settings.
func (n *node) names(peers string) *node {
	if n.Roll != nil {
		n.must(n.Save(n.t.Context()))
	}
	n.named = map[string]bool{}
	for _, peer := range domains(peers) {
		n.named[peer] = true
	}
	var err error
	n.Roll, err = roll.Open(roll.Options{Node: n.domain, Store: n, Peers: n})
	n.must(err)
	n.Electorate()
	return n
}

// hears passes on the signed lists of some nodes.
func (n *node) hears(peers ...*node) *node {
	lists := map[string]loglist.List{}
	for _, p := range peers {
		logs := slices.Collect(maps.Values(n.logs))
		groups := p.Mark(logs)
		origin, key := originOf(p.domain, 1), keyOf(p.domain)
		signed, err := loglist.Sign(origin, key, logs, groups...)
		n.must(err)
		lists[p.domain], err = loglist.OpenList(signed, origin, key.Public().(ed25519.PublicKey))
		n.must(err)
	}
	n.Hear(lists)
	return n
}

func (n *node) wantQuorum(want bool, sets ...string) {
	n.t.Helper()
	for _, letters := range sets {
		if got := n.Electorate().Reached(domains(letters)); got != want {
			n.t.Errorf("at %s, Reached(%s) = %v, want %v", n.domain, letters, got, want)
		}
	}
}

// wantPart requires an observer's role, and the sizes of its logs from the first on.
func (n *node) wantPart(domain string, role quorum.Role, sizes ...uint64) {
	n.t.Helper()
	want := map[string]uint64{}
	for i, size := range sizes {
		want[originOf(domain, i+1).String()] = size
	}
	var got quorum.Member
	for _, m := range n.Electorate().Describe().Members {
		if m.Domain == domain {
			got = m
		}
	}
	if got.Role != role || !maps.Equal(got.Sizes, want) {
		n.t.Errorf("at %s, %s is %q with %v, want %q with %v", n.domain, domain, got.Role, got.Sizes, role, want)
	}
}

func TestARemovedPeerKeepsOnlyItsPastVote(t *testing.T) {
	w := newWorld(t)
	d := w.node("d", "ab").names("bc")
	w.grow(20)
	w.sign(originOf("a.test", 2), keyOf("buyer"), 5)
	w.forked = originOf("a.test", 2).String()
	d.names("bc").wantPart("a.test", quorum.Past, 10)
	d.wantQuorum(true, "ab", "ad", "bc")
	d.wantQuorum(false, "ac", "bx")

	d.named["b.test"] = false // it has closed
	d.wantPart("b.test", quorum.Past, 20)
	d.named["b.test"] = true
	d.wantPart("b.test", quorum.Named)
}

func TestGenerationsInheritTheirObservers(t *testing.T) {
	w := newWorld(t)
	c, d := w.node("c", "abd"), w.node("d", "abc")
	e, f := w.node("e", "cdf").hears(c, d), w.node("f", "cde").hears(c, d)
	g := w.node("g", "ef").hears(e, f).names("ef")
	g.wantPart("a.test", quorum.Inherited, 10)
	g.wantQuorum(true, "ab", "ac", "ce")
	g.wantQuorum(false, "ae", "ag", "cg")

	w.grow(20)
	w.sign(originOf("a.test", 2), keyOf("a.test"), 5)
	e.hears(c.names("d"), d).wantPart("a.test", quorum.Inherited, 10)
	w.grow(30)
	d.names("c")
	w.grow(40)
	g.hears(e.hears(c, d), f.hears(c, d)).wantPart("a.test", quorum.Inherited, 20, 5)
}

func TestInheritanceCreatesNoNewQuorum(t *testing.T) {
	w := newWorld(t)
	d, e := w.node("d", "abcx"), w.node("e", "ab").names("bc")
	f := w.node("f", "de").hears(d, e, w.node("h", "abcx"))
	f.wantPart("x.test", "")
	f.wantQuorum(true, "ab", "bc")
	f.wantQuorum(false, "ac", "ad", "af")
	w.node("g", "d").hears(d, e).wantPart("a.test", "")
}

func TestBlocksAndForksSuspendVotes(t *testing.T) {
	w := newWorld(t)
	f := w.node("f", "cde").hears(w.node("c", "abx"), w.node("d", "abx"), w.node("e", "ab")).names("h")
	f.wantQuorum(true, "ax")
	f.blocked = "c.test"
	f.wantPart("c.test", "")
	f.wantPart("x.test", "")
	f.wantQuorum(true, "ab")
	f.blocked = "a.test"
	f.wantQuorum(false, "ab")
	f.wantQuorum(true, "bx")
	w.forked = originOf("x.test", 1).String()
	f.wantQuorum(false, "bx")
}

func TestALogUnderAnotherKeyInheritsNothing(t *testing.T) {
	w := newWorld(t)
	f := w.node("f", "de").hears(w.node("d", "ab"), w.node("e", "ab"))
	w.sign(originOf("a.test", 1), keyOf("buyer"), 10)
	f.names("de").wantPart("a.test", "")
}

func TestTheNextOwnerOfAPeerThatWasNeverFoundHasNoVote(t *testing.T) {
	w := newWorld(t)
	d := w.node("d", "az")
	d.named["z.test"] = false // it has closed
	w.sign(originOf("z.test", 1), keyOf("buyer"), 5)
	d.wantPart("z.test", quorum.Past)
	d.wantQuorum(false, "az")
}
