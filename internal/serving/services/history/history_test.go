package history_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mirnode/internal/serving/peers"
	"mirnode/internal/serving/services/audit"
	"mirnode/internal/serving/services/history"
	"mirnode/internal/serving/trust/peercall"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/verifier"
)

const day = 24 * time.Hour

type counter map[string][]store.Count

func (c counter) Counts(_ context.Context, subject string) (counts store.Counts, _ error) {
	if counts.Counts = append(counts.Counts, c[subject]...); len(counts.Counts) > 0 {
		counts.Owner = counts.Counts[0].Domain
	}
	return counts, nil
}

func TestTiers(t *testing.T) {
	first := time.Date(2026, 1, 1, 12, 30, 0, 0, time.UTC)
	for _, c := range []struct {
		events []uint64 // of each linked domain
		span   time.Duration
		tier   int
	}{
		{[]uint64{0}, 0, 0}, {[]uint64{9}, 400 * day, 0}, {[]uint64{999}, 14*day - time.Second, 0}, {[]uint64{10}, 14 * day, 1},
		{[]uint64{49}, 30 * day, 1}, {[]uint64{50}, 29 * day, 1}, {[]uint64{50}, 30 * day, 2}, {[]uint64{50, 0}, 30 * day, 2},
		{[]uint64{49, 1}, 30 * day, 2}, {[]uint64{999}, 400 * day, 2}, {[]uint64{199, 1, 0}, 90 * day, 2},
		{[]uint64{197, 1, 1}, 90 * day, 2}, {[]uint64{198, 1, 1}, 89 * day, 2}, {[]uint64{198, 1, 1}, 90 * day, 3},
	} {
		for _, typ := range []string{"mir.transaction.completed", "mir.transaction.chargeback"} {
			held, links := counter{}, []history.Link(nil)
			for i, n := range c.events {
				name := fmt.Sprint(i)
				if links = append(links, history.Link{Domain: name, Subject: name}); n > 0 {
					held[name] = []store.Count{{Domain: name, Type: typ, Claims: n, First: first, Last: first.Add(c.span)}}
				}
			}
			if h, err := history.Summarise(t.Context(), held, "0", links); err != nil || h.Tier != c.tier {
				t.Errorf("%v over %v: %+v %v, want tier %d", c.events, c.span, h, err, c.tier)
			}
		}
	}
}

func TestNoHistoryIsLentOrDoubled(t *testing.T) {
	held := counter{"mine": {{Domain: "shop", Claims: 2}}, "theirs": {{Domain: "bank", Claims: 500}}}
	links := []history.Link{{Domain: "shop", Subject: "mine"}, {Domain: "shop", Subject: "mine"}, {Domain: "friend", Subject: "theirs"}}
	if h, err := history.Summarise(t.Context(), held, "mine", links); err != nil || h.Events != 2 {
		t.Errorf("Summarise() = %+v %v, want two events", h, err)
	}
}

// wire is a node's view of its one peer.
type wire struct {
	to      *history.Queries
	unnamed bool
	change  func(answer []byte) []byte
}

func (w *wire) Named() []string { return []string{w.to.Node} }

func (w *wire) Peer(domain string) (peers.Peer, bool) {
	return peers.Peer{Domain: domain, LogKey: keyOf(domain).Public().(ed25519.PublicKey), Configured: !w.unnamed}, domain == w.to.Node
}

func (w *wire) Post(ctx context.Context, _ peers.Peer, _, _ string, body []byte, _ int64) ([]byte, error) {
	_, answer, err := w.to.Answer(ctx, body)
	if errors.Is(err, history.ErrNotNamed) {
		return nil, &peers.StatusError{Code: 403}
	} else if err != nil {
		return nil, &peers.StatusError{Code: 400, Message: err.Error()}
	}
	text, err := json.Marshal(answer)
	return w.change(text), err
}

func keyOf(name string) ed25519.PrivateKey {
	return ed25519.NewKeyFromSeed(fmt.Appendf(nil, "%32s", name))
}

// pair is a person's home and its peer, each with three queries about the person, and the link.
type pair struct {
	home, peer *history.Queries
	link       protocol.LinkDraft
	signer     string
}

func newPair(t testing.TB) *pair {
	subject, public := protocol.Subject("shop.example", "4711"), keyOf("shop").Public().(ed25519.PublicKey)
	node := func(name string) *history.Queries {
		log, err := audit.Open(audit.Options{Path: filepath.Join(t.TempDir(), "audit.db"), Node: name})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { log.Close() })
		for _, asker := range []string{"shop.example", "bank.example", "bank.example"} {
			log.Add(audit.Row{Issuer: "i", Domain: asker, Subject: subject})
			log.Add(audit.Row{Issuer: "i", Domain: asker, Subject: "somebody else"})
		}
		keys := verifier.StaticKeys(protocol.DomainKey{Public: public, Fingerprint: protocol.Fingerprint(public)})
		return &history.Queries{
			Node: name, Network: protocol.Production, Key: keyOf(name), Log: log, Now: time.Now,
			Counter: counter{subject: {{Domain: "shop.example"}}}, Verifier: verifier.New(keys, verifier.Options{}),
		}
	}
	p := &pair{node("home.example"), node("peer.example"), protocol.LinkDraft{
		Domain: "shop.example", Subject: subject, Node: "home.example", Network: protocol.Production,
		Issued: time.Now().Add(-day), Expires: time.Now().Add(day),
	}, "shop"}
	p.home.Peers, p.peer.Peers = &wire{to: p.peer, change: bytes.Clone}, &wire{to: p.home}
	return p
}

func TestWhomPeersAnswer(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(*pair)
		rows   int
		why    string
	}{
		{"all is right", func(*pair) {}, 6, ""},
		{"not named", func(p *pair) { p.peer.Peers.(*wire).unnamed = true }, 3, "only its named peers"},
		{"another node's key", func(p *pair) { p.home.Key = keyOf("x") }, 3, "only its named peers"},
		{"replayed", func(p *pair) { p.peer.Now = func() time.Time { return time.Now().Add(time.Hour) } }, 3, "only its named peers"},
		{"a link for another node", func(p *pair) { p.link.Node = "other.example" }, 3, "is for other.example"},
		{"of another network", func(p *pair) { p.link.Network = protocol.Staging }, 3, "staging"},
		{"expired", func(p *pair) { p.link.Expires = time.Now().Add(-time.Second) }, 3, "expired"},
		{"by a key that is not published", func(p *pair) { p.signer = "x" }, 3, "not valid"},
		{"for another domain's subject", func(p *pair) { p.link.Domain = "nosy.example" }, 0, "first claim"},
		{"no claim shows whose it is", func(p *pair) { p.peer.Counter = counter{} }, 4, ""},
		{"rows of another node", func(p *pair) {
			p.home.Peers.(*wire).change = func(b []byte) []byte { return bytes.ReplaceAll(b, []byte("peer."), []byte("home.")) }
		}, 3, "answer is not valid"},
	} {
		p := newPair(t)
		c.change(p)
		signed, err := p.link.Sign(keyOf(p.signer))
		if err != nil {
			t.Fatal(err)
		}
		links := []history.Link{{Domain: p.link.Domain, Subject: p.link.Subject, Signed: string(signed.Raw())}}
		for _, limit := range []int{1, 2, 50} {
			seen, rows := map[string]bool{}, 0
			for cursor := new(""); cursor != nil; {
				page, err := p.home.About(t.Context(), links, *cursor, limit)
				if err != nil || (len(page.Unanswered) > 0) != (c.why != "") || !strings.Contains(fmt.Sprint(page.Unanswered), c.why) {
					t.Fatalf("%s: About() = %+v %v, want an unanswered peer only for the reason %q", c.name, page, err, c.why)
				}
				for _, q := range page.Queries {
					seen[q.Row] = true
				}
				cursor, rows = page.NextCursor, rows+len(page.Queries)
			}
			if rows != c.rows || len(seen) != c.rows {
				t.Errorf("%s, %d a page: %d rows, %d different ones, want %d", c.name, limit, rows, len(seen), c.rows)
			}
		}
	}
}

func TestSubdomainsCountAsOneDomain(t *testing.T) {
	first := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	for domains, want := range map[string]int{"a.shop.com b.shop.com c.shop.com": 2, "a.co.uk b.co.uk c.co.uk": 3} {
		held := counter{}
		for domain := range strings.FieldsSeq(domains) {
			held["s"] = append(held["s"], store.Count{Domain: domain, Claims: 70, First: first, Last: first.Add(90 * day)})
		}
		if h, err := history.Summarise(t.Context(), held, "s", nil); err != nil || h.Tier != want {
			t.Errorf("Summarise(%s) = %+v, %v, want tier %d", domains, h, err, want)
		}
	}
}

func TestAGrantPassesALinkOn(t *testing.T) {
	const shopsHome = "shops-home.example"
	for name, c := range map[string]struct {
		home, key, to, user string
		rows                int
	}{
		"from the shop's home":    {shopsHome, "shop", "home.example", "4711", 6},
		"from another node":       {"home.example", "shop", "home.example", "4711", 3},
		"with an unpublished key": {shopsHome, "x", "home.example", "4711", 3},
		"to another node":         {shopsHome, "shop", "other.example", "4711", 3},
		"for another subject":     {shopsHome, "shop", "home.example", "4712", 3},
	} {
		p := newPair(t) // in which every domain publishes the key "shop"
		p.link.Node = shopsHome
		signed, err := p.link.Sign(keyOf(p.signer))
		if err != nil {
			t.Fatal(err)
		}
		signer := peercall.Channel{Node: c.home, Network: protocol.Production, Key: keyOf(c.key), Now: time.Now}
		grant, err := signer.Sign(peercall.GrantPrefix,
			&peercall.Grant{Node: c.to, Domain: p.link.Domain, Subject: protocol.Subject(p.link.Domain, c.user)})
		if err != nil {
			t.Fatal(err)
		}
		link := history.Link{Domain: p.link.Domain, Subject: p.link.Subject, Signed: string(signed.Raw()), Grant: &grant}
		if page, err := p.home.About(t.Context(), []history.Link{link}, "", 50); err != nil || len(page.Queries) != c.rows {
			t.Errorf("About with a grant %s = %+v, %v, want %d rows", name, page, err, c.rows)
		}
	}
}
