package peers_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/internal/serving/peers"
	"mirnode/protocol"
	"mirnode/verifier"
)

const nodePath = "/.well-known/mir-node.json"

// TestRefresh: named peers are found by domain, by SRV and by address, and their descriptors are
// read again when due.
func TestRefresh(t *testing.T) {
	w := newWorld()
	w.publish("node2.test", "node3.test", "node4.test", "node5.test")
	w.serve("node2.test", w.descriptor(t, "node2.test", 1))
	w.srv["node3.test"] = []string{"https://dead.example" + nodePath, "https://host.example:9" + nodePath}
	w.documents["https://host.example:9"+nodePath] = w.descriptor(t, "node3.test", 1)
	w.documents["https://other.example:7"+nodePath] = w.descriptor(t, "node4.test", 1)
	b := w.registry(t, func(o *peers.Options) {
		o.Domains, o.Addresses = []string{"node2.test", "node3.test", "node5.test"}, []string{"https://other.example:7"}
	})
	next := b.Refresh(t.Context())
	if got := admitted(b); !slices.Equal(got, []string{"node2.test", "node3.test", "node4.test"}) {
		t.Fatalf("admitted: %v", got)
	}
	if wait := next.Sub(w.Now()); wait <= 0 || wait > time.Second {
		t.Errorf("the missing peer is looked for after %v", wait)
	}
	if s := status(t, b, "node5.test"); s.Admitted || s.State != "not found yet" || !strings.Contains(s.LastError, "404") || s.NextTry.IsZero() {
		t.Errorf("status %+v", s)
	}

	// The missing one is published, and the others have new descriptors.
	w.serve("node5.test", w.descriptor(t, "node5.test", 1))
	w.documents["https://node2.test:8443"+nodePath] = w.descriptor(t, "node2.test", 2)
	for range 60 {
		w.advance(30 * time.Second)
		b.Refresh(t.Context())
	}
	if p, ok := b.Peer("node5.test"); !ok || p.Descriptor.Sequence != 1 {
		t.Error("a peer that was published later was not found")
	}
	if p, _ := b.Peer("node2.test"); p.Descriptor.Sequence != 2 {
		t.Error("new descriptors were not read")
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if n := w.reads["https://node2.test:8443"+nodePath]; n < 2 || n > 3 {
		t.Errorf("read %d times in 30 minutes, want every 10 or so", n)
	}
}

// hanging never answers for one URL.
type hanging struct {
	*world
	url string
}

func (h hanging) Document(ctx context.Context, url string) ([]byte, int, error) {
	if url == h.url {
		<-ctx.Done()
		return nil, 0, ctx.Err()
	}
	return h.world.Document(ctx, url)
}

// TestRefreshHangs: a named peer that hangs delays no other, and is not asked twice at once.
func TestRefreshHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		w.publish("node2.test", "node3.test")
		address := "https://node3.test" + nodePath
		w.serve("node3.test", w.descriptor(t, "node3.test", 1))
		b := w.registry(t, func(o *peers.Options) {
			o.Domains, o.Finder = []string{"node2.test", "node3.test"}, hanging{w, "https://node2.test" + nodePath}
		})
		began := time.Now()
		b.Refresh(t.Context())
		if took := time.Since(began); took > 10*time.Second || !slices.Equal(admitted(b), []string{"node3.test"}) {
			t.Errorf("after %v admitted: %v", took, admitted(b))
		}
		w.advance(time.Hour)
		b.Refresh(t.Context())
		w.mu.Lock()
		again := w.reads[address]
		w.mu.Unlock()
		if again != 2 {
			t.Errorf("the other peer was read %d times, want 2", again)
		}
		<-b.Woken() // the read that hung timed out
		b.Wait()
		if s := status(t, b, "node2.test"); s.Failures != 1 || !strings.Contains(s.LastError, "in time") {
			t.Errorf("status %+v", s)
		}
	})
}

// TestRefreshRefusals: the status says why the document at a named peer's URL is refused.
func TestRefreshRefusals(t *testing.T) {
	w := newWorld()
	w.publish("node2.test", "node3.test", "node4.test")
	staging := w.draft("node2.test", 1)
	staging.Origin.Network = protocol.Staging
	w.serve("node2.test", sign(t, staging, w.key("node2.test")))
	w.serve("node3.test", w.descriptor(t, "node4.test", 1))
	w.serve("node5.test", w.descriptor(t, "node5.test", 1))
	w.serve("node6.test", []byte("<html>"))
	w.silent["node7.test"] = true
	w.serve("node7.test", w.descriptor(t, "node7.test", 1))
	// the domain itself has none, which is not reported
	w.srv["node8.test"] = []string{"https://host.example" + nodePath}
	w.documents["https://host.example"+nodePath] = []byte("<html>")
	b := w.registry(t, func(o *peers.Options) {
		o.Domains = []string{"node2.test", "node3.test", "node5.test", "node6.test", "node7.test", "node8.test"}
	})
	b.Refresh(t.Context())
	for domain, want := range map[string]string{
		"node2.test": "refused: it is a node of the network staging",
		"node3.test": "another domain, node4.test",
		"node5.test": "refused: its descriptor is not signed by its domain",
		"node6.test": "INVALID_SCHEMA",
		"node7.test": "keys cannot be looked up now",
		"node8.test": "host.example" + nodePath + ": INVALID_SCHEMA",
	} {
		if s := status(t, b, domain); s.Admitted || !strings.Contains(s.State+" "+s.LastError, want) {
			t.Errorf("%s: %q, %q; want %q", domain, s.State, s.LastError, want)
		}
	}
	if len(b.Admitted()) != 0 {
		t.Errorf("admitted: %v", admitted(b))
	}
}

// TestWake: memberlist can only make a peer's descriptor be read sooner, and not many times.
func TestWake(t *testing.T) {
	w := newWorld()
	w.publish("node2.test")
	w.serve("node2.test", w.descriptor(t, "node2.test", 1))
	b := w.registry(t, func(o *peers.Options) { o.Domains = []string{"node2.test"} })
	b.Refresh(t.Context())
	w.documents["https://node2.test:8443"+nodePath] = w.descriptor(t, "node2.test", 2)
	b.Wake("unknown.test")
	select {
	case <-b.Woken():
		t.Error("an unknown domain woke the registry")
	default:
	}
	for range 100 {
		b.Wake("node2.test")
	}
	<-b.Woken()
	b.Refresh(t.Context()) // too soon
	w.advance(time.Second)
	b.Refresh(t.Context())
	if p, _ := b.Peer("node2.test"); p.Descriptor.Sequence != 2 {
		t.Error("it was not read again")
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if n := w.reads["https://node2.test:8443"+nodePath]; n != 1 {
		t.Errorf("read %d times, want once", n)
	}
}

// TestHealth: the backoff grows with failures, an answer or the operator ends it, and it survives a
// restart.
func TestHealth(t *testing.T) {
	w := newWorld()
	w.publish("node2.test")
	b := w.registry(t, open)
	if err := b.Observe(t.Context(), w.descriptor(t, "node2.test", 1), "test"); err != nil {
		t.Fatal(err)
	}
	if s := status(t, b, "node2.test"); s.State != "known, not asked yet" {
		t.Errorf("status %+v", s)
	}
	b.Report("node2.test", nil, 100)
	b.Sent("node2.test", 7)
	b.Report("unknown.test", nil, 100)
	contact := w.Now()
	var last time.Duration
	for i := range 30 {
		w.advance(time.Second)
		b.Report("node2.test", fmt.Errorf("fault %d\n\x1b[31m", i), 0)
		wait := status(t, b, "node2.test").NextTry.Sub(w.Now())
		if wait <= 0 || wait > 10*time.Minute || i < 8 && wait <= last/2 {
			t.Errorf("after %d failures it waits %v, before it was %v", i+1, wait, last)
		}
		last = wait
	}
	if last < 5*time.Minute {
		t.Errorf("after 30 failures it waits %v", last)
	}
	if err := b.Flush(t.Context()); err != nil {
		t.Fatal(err)
	}
	for name, b := range map[string]*peers.Registry{"live": b, "restarted": w.registry(t, open)} {
		s := status(t, b, "node2.test")
		if s.Failures != 30 || s.LastError != "fault 29??[31m" || !s.LastContact.Equal(contact) || s.BytesIn != 100 || s.BytesOut != 7 ||
			!strings.Contains(s.State, "has not answered since") || s.NextTry.IsZero() {
			t.Errorf("%s: status %+v", name, s)
		}
	}
	if err := b.Reset("Node2.test"); err != nil {
		t.Fatal(err)
	}
	if s := status(t, b, "node2.test"); s.Failures != 0 || !s.NextTry.IsZero() {
		t.Errorf("after the reset: %+v", s)
	}
	if err := b.Reset("unknown.test"); !errors.Is(err, peers.ErrUnknown) {
		t.Errorf("an unknown domain: %v", err)
	}
	b.Report("node2.test", nil, 0)
	if s := status(t, b, "node2.test"); s.State != "in contact" {
		t.Errorf("after an answer: %+v", s)
	}
}

// TestComplaint: a complaint is shown although the peer answers, also after a restart, until the
// operator resets the peer.
func TestComplaint(t *testing.T) {
	w := newWorld()
	w.publish("node2.test")
	b := w.registry(t, open)
	if err := b.Observe(t.Context(), w.descriptor(t, "node2.test", 1), "test"); err != nil {
		t.Fatal(err)
	}
	b.Complain("node2.test", errors.New("it sent nonsense\x1b"))
	b.Complain("unknown.test", errors.New("it sent nonsense"))
	when := w.Now()
	w.advance(time.Second)
	b.Report("node2.test", nil, 100)
	if err := b.Flush(t.Context()); err != nil {
		t.Fatal(err)
	}
	for name, b := range map[string]*peers.Registry{"live": b, "restarted": w.registry(t, open)} {
		if s := status(t, b, "node2.test"); s.Complaint != "it sent nonsense?" || !s.ComplainedAt.Equal(when) || s.State != "in contact" || s.Failures != 0 {
			t.Errorf("%s: status %+v", name, s)
		}
	}
	if err := b.Reset("node2.test"); err != nil {
		t.Fatal(err)
	}
	if s := status(t, b, "node2.test"); s.Complaint != "" || !s.ComplainedAt.IsZero() {
		t.Errorf("after the reset: %+v", s)
	}
}

// TestHeldUp: the reason is shown until it ends, unless there is a complaint.
func TestHeldUp(t *testing.T) {
	w := newWorld()
	w.publish("node2.test")
	b := w.registry(t, open)
	if err := b.Observe(t.Context(), w.descriptor(t, "node2.test", 1), "test"); err != nil {
		t.Fatal(err)
	}
	b.HeldUp("node2.test", errors.New("a clock is wrong"))
	b.HeldUp("unknown.test", errors.New("a clock is wrong"))
	if s := status(t, b, "node2.test"); s.Complaint != "a clock is wrong" || !s.ComplainedAt.Equal(w.Now()) {
		t.Errorf("status %+v", s)
	}
	b.Complain("node2.test", errors.New("it sent nonsense"))
	if s := status(t, b, "node2.test"); s.Complaint != "it sent nonsense" {
		t.Errorf("with a complaint: %+v", s)
	}
	if err := b.Reset("node2.test"); err != nil {
		t.Fatal(err)
	}
	b.HeldUp("node2.test", errors.New("a clock is wrong"))
	b.HeldUp("node2.test", nil)
	if s := status(t, b, "node2.test"); s.Complaint != "" || !s.ComplainedAt.IsZero() {
		t.Errorf("it has passed: %+v", s)
	}
}

// scripted answers requests with a handler, without a network.
type scripted http.HandlerFunc

func (s scripted) Do(r *http.Request, limit int64) (*http.Response, error) {
	rec := newRecorder()
	s(rec, r)
	if int64(rec.body.Len()) > limit {
		return nil, errors.New("too large for the test")
	}
	return rec.response(), nil
}

// TestExchange: admitted descriptors in peers' lists are taken, and a hostile list costs a bounded
// number of look-ups.
func TestExchange(t *testing.T) {
	w := newWorld()
	w.publish("node2.test", "node3.test")
	b := w.registry(t, func(o *peers.Options) { o.Admission, o.Max = peers.Open, 1000 })
	if err := b.Observe(t.Context(), w.descriptor(t, "node2.test", 1), "test"); err != nil {
		t.Fatal(err)
	}
	answer := ""
	client := peers.NewClient(scripted(func(rw http.ResponseWriter, _ *http.Request) { _, _ = rw.Write([]byte(answer)) }), b, "node1.test")
	list := func(documents ...string) string {
		quoted := make([]string, len(documents))
		for i, d := range documents {
			quoted[i] = fmt.Sprintf("%q", d)
		}
		return `{"descriptors":[` + strings.Join(quoted, ",") + `]}`
	}
	answer = list("nonsense", string(w.descriptor(t, "node1.test", 9)), string(w.descriptor(t, "node3.test", 1)))
	b.Exchange(t.Context(), client)
	if got := admitted(b); !slices.Equal(got, []string{"node2.test", "node3.test"}) {
		t.Errorf("admitted: %v", got)
	}
	var flood []string
	for i := range 400 {
		flood = append(flood, string(w.descriptor(t, fmt.Sprintf("made-up%d.test", i), 1)))
	}
	w.mu.Lock()
	w.lookups = 0
	w.mu.Unlock()
	answer = list(flood...)
	b.Exchange(t.Context(), client) // both peers are asked
	if w.lookups == 0 || w.lookups > 32 {
		t.Errorf("%d look-ups for 400 made-up domains of two peers", w.lookups)
	}
	answer = `{"descriptors":1}`
	b.Exchange(t.Context(), client)
	if s := status(t, b, "node2.test"); !strings.Contains(s.LastError, "cannot be read") {
		t.Errorf("status %+v", s)
	}
}

// buggyVerifier panics for the descriptors of one domain, until that is changed.
type buggyVerifier struct {
	peers.StatementVerifier
	domain string
}

func (b *buggyVerifier) VerifyStatement(ctx context.Context, s protocol.Statement) (verifier.Verdict, error) {
	if domain, _ := s.Signer(); domain == b.domain {
		panic("a bug")
	}
	return b.StatementVerifier.VerifyStatement(ctx, s)
}

func TestABugCostsOneDescriptor(t *testing.T) {
	w := newWorld()
	w.publish("node2.test", "node3.test")
	w.serve("node2.test", w.descriptor(t, "node2.test", 1))
	w.serve("node3.test", w.descriptor(t, "node3.test", 1))
	buggy := &buggyVerifier{domain: "node2.test"}
	b := w.registry(t, func(o *peers.Options) {
		buggy.StatementVerifier = o.Verifier
		o.Domains, o.Verifier = []string{"node2.test", "node3.test"}, buggy
	})
	b.Refresh(t.Context())
	b.Wait()
	if got, bugs := admitted(b), b.Bugs(); !slices.Equal(got, []string{"node3.test"}) || bugs["node2.test"] == nil {
		t.Errorf("%v are admitted, with the bugs %v; want only node3.test, and a bug for node2.test", got, bugs)
	}

	buggy.domain = ""
	w.advance(time.Minute)
	b.Refresh(t.Context())
	b.Wait()
	if got, bugs := admitted(b), b.Bugs(); len(got) != 2 || len(bugs) > 0 {
		t.Errorf("without the bug, %v are admitted, with the bugs %v; want both and none", got, bugs)
	}
}
