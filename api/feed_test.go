package api_test

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"iter"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirnode/api"
	"mirnode/client"
	"mirnode/internal/base/patience"
	"mirnode/internal/serving/services/feed"
	"mirnode/internal/testkit/testtier"
	"mirnode/internal/testkit/traces"
	"mirnode/translog"
)

// overHTTP returns a client of the issuer with real connections, which streams need.
func (p *publisher) overHTTP(t *testing.T) *client.Client {
	server := httptest.NewServer(p.f.api.Handler())
	t.Cleanup(server.Close)
	node, err := client.New(server.URL, client.Options{APIKey: p.apiKey, Patience: client.NoRetries})
	must(t, err)
	return node
}

// watches returns a function that wants the next event of the issuer to be of a type.
func (p *publisher) watches(t *testing.T, q client.FeedQuery) func(typ string, alert bool) client.FeedEvent {
	ctx, cancel := context.WithTimeout(t.Context(), patience.Scale(time.Minute))
	next, stop := iter.Pull2(p.overHTTP(t).Watch(ctx, q))
	t.Cleanup(func() { cancel(); stop() })
	return func(typ string, alert bool) client.FeedEvent {
		t.Helper()
		e, err, _ := next()
		if e == nil || e.Type != typ || e.Alert != alert {
			t.Fatalf("%+v %v, want %s, alert %v", e, err, typ, alert)
		}
		return *e
	}
}

// publish has a domain publish a further key.
func (f *fixture) publish(domain, name string) *signer {
	s := newSigner(name)
	s.domain = domain
	f.domains.mu.Lock()
	defer f.domains.mu.Unlock()
	f.domains.keys[domain] = append(f.domains.keys[domain], s.published())
	return s
}

func TestClaimsAndKeysInTheFeed(t *testing.T) {
	t.Parallel()
	f := newFixture(t, audited)
	shop := f.seller(t, "shop.example")
	next := shop.watches(t, client.FeedQuery{Cursor: "0"})
	submit := func(s *signer) { answered(t, "a claim", f.post(t, "/claims", string(s.claim(t).Raw())), 201) }
	next(client.FeedKeyAdded, true)
	first := next(client.FeedKey, false)
	submit(f.publish("myshop.example", "neighbour"))
	submit(f.shop)
	own := next(client.FeedClaim, false).Data

	thief := f.publish("shop.example", "thief")
	strange := next(client.FeedKey, true).Data.Fingerprint
	submit(thief)
	next(client.FeedClaim, true)
	answered(t, "keys", shop.send(t, "GET", "/feed/keys", ""), 200, `"known":false,"signed":true`)
	answered(t, "acknowledged", shop.post(t, "/feed/acknowledge", `{"fingerprint":"`+strings.ToUpper(strange)+`"}`), 200)
	submit(thief)
	next(client.FeedClaim, false)
	shop.post(t, "/feed/acknowledge", `{"fingerprint":"`+newSigner("planned").published().Fingerprint+`"}`)
	f.publish("shop.example", "planned")
	next(client.FeedKey, false)

	submit(f.publish("eu.shop.example", "branch"))
	next(client.FeedKey, true)
	if below := next(client.FeedClaim, true).Data; below.Subject != "" || own.Subject == "" {
		t.Errorf("subjects: %+v, %+v", own, below)
	}
	f.operated(t, "POST", "/admin/claims/"+own.ClaimID+"/erase", `{"reason":"asked for"}`, 200)
	for query, want := range map[string]int{"": 9, "alerts=true": 5, "types=key.published": 4, "subject=" + own.Subject: 2, "cursor=" + first.ID: 7} {
		if page := decoded[client.FeedPage](t, shop.send(t, "GET", "/feed/events?"+query, "")); len(page.Events) != want || page.More {
			t.Errorf("%s: the page is %+v, want %d events and no more", query, page, want)
		}
	}
	if stored, _ := os.ReadFile(f.feed.Path); traces.In(stored, own.Subject) {
		t.Error("the feed's file has a subject, which no erasure reaches")
	}
	for _, wrong := range []string{"types=claim", "cursor=now", "cursor=9" + first.ID, "x-api-key=" + shop.apiKey} {
		answered(t, wrong, shop.send(t, "GET", "/feed?"+wrong, ""), 400)
	}

	f.clock.advance(feed.DefaultKeep + time.Hour)
	until(t, func() bool {
		return strings.Contains(shop.send(t, "GET", "/feed/events", "").Body.String(), `"events":[]`)
	})
	shop.watches(t, client.FeedQuery{Cursor: first.ID, Alerts: true})(client.FeedGap, false)
}

func TestStrangeKeyAtTwoDomains(t *testing.T) {
	t.Parallel()
	f := newFixture(t, audited)
	shop := f.seller(t, "shop.example")
	next := shop.watches(t, client.FeedQuery{Cursor: "0", Types: []string{client.FeedKey}})
	next(client.FeedKey, false)
	for _, domain := range []string{"shop.example", "eu.shop.example"} {
		answered(t, "a claim", f.post(t, "/claims", string(f.publish(domain, "thief").claim(t).Raw())), 201)
		if seen := next(client.FeedKey, true).Data.Domain; seen != domain {
			t.Errorf("seen at %s, want %s", seen, domain)
		}
	}
	answered(t, "keys", shop.send(t, "GET", "/feed/keys", ""), 200, `"alsoAt":["eu.shop.example"]`)
}

// until waits for what the node does in the background.
func until(t *testing.T, done func() bool) {
	t.Helper()
	for tick, late := time.Tick(20*time.Millisecond), time.After(patience.Scale(time.Minute)); !done(); {
		select {
		case <-tick:
		case <-late:
			t.Fatal("it did not happen")
		}
	}
}

func TestAssertionsAndForksInTheFeed(t *testing.T) {
	t.Parallel()
	f := newFixture(t, audited)
	news, rival := f.publisher(t, "News"), f.publisher(t, "Rival")
	next := news.watches(t, client.FeedQuery{Cursor: "0"})
	next(client.FeedKeyAdded, true)
	own := news.asserts(t, "ISSUED_BY", file("photo"))
	rival.asserts(t, "ISSUED_BY", file("another"))
	theirs := rival.asserts(t, "ISSUED_BY", file("photo"))
	if got := next(client.FeedAssertion, false).Data; got.AssertionID != theirs || got.Yours != own || got.Issuer != rival.id {
		t.Errorf("the event is %+v, want the rival's assertion beside our own", got)
	}
	answered(t, "a dispute", rival.post(t, "/assertions", encoded(rival.signed(rival.payload("DISPUTE", file("photo"), "disputes", own)))), 201)
	next(client.FeedDispute, true)

	liar, _ := translog.NewSigner("liar.example/mir", nodeKey)
	for root := range byte(2) {
		a, _ := translog.SignCheckpoint(liar, 1, translog.Hash{9})
		b, _ := translog.SignCheckpoint(liar, 1, translog.Hash{root})
		fork, err := translog.NewFork(a, b, translog.Hash{}, nil)
		must(t, err)
		must(t, f.store.SaveFork(t.Context(), fork, "node.example"))
	}
	next(client.FeedFork, true)
	rival.watches(t, client.FeedQuery{Cursor: "0", Types: []string{client.FeedFork}})(client.FeedFork, true)
	news.post(t, "/feed/test", "")
	next(client.FeedTest, false)
}

func TestStreamsEnd(t *testing.T) {
	t.Parallel()
	f := newFixture(t, audited, with(func(o *api.Options) { o.Work.Streams, o.Work.PayerStreams = 2, 1 }))
	news, other := f.publisher(t, "News"), f.publisher(t, "Other")
	leaked, id := news.newAPIKey(t, "audit")
	news.awaitKeyAlert(t)
	open := func(apiKey string) io.Reader {
		body, err := news.overHTTP(t).WithAPIKey(apiKey).Stream(t.Context(), client.Request{Path: "/feed"})
		must(t, err)
		return body
	}
	stolen, second := open(leaked), open(other.apiKey)
	answered(t, "one more of the issuer", news.send(t, "GET", "/feed", ""), 429)
	answered(t, "one more of the node", f.publisher(t, "Third").send(t, "GET", "/feed", ""), 503)
	news.send(t, "DELETE", "/issuers/"+news.id+"/api-keys/"+id, "")
	news.post(t, "/feed/test", "")
	if got, err := io.ReadAll(stolen); err != nil || strings.Contains(string(got), "data:") {
		t.Errorf("with a revoked key: %s %v", got, err)
	}
	f.api.EndStreams()
	_, err := io.ReadAll(second)
	must(t, err)
	answered(t, "the header counts", f.get(t, "/feed?cursor=5", "x-api-key", news.apiKey, "Last-Event-ID", "7"), 200, "id: 7\n")
}

// receiver is a server for webhooks.
type receiver struct {
	*httptest.Server
	down    atomic.Bool
	closed  atomic.Bool             // it refuses challenges too
	refusal atomic.Pointer[refusal] // its answer to events; nil: it takes them
	got     chan delivery
	// choose, if set, returns the status for the event with an ID.
	choose atomic.Pointer[func(id string) int]
}

type refusal struct {
	status     int
	retryAfter string
}

type delivery struct {
	header http.Header
	body   string
}

func newReceiver(t testing.TB) *receiver {
	r := &receiver{got: make(chan delivery, 100)}
	r.Server = httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		var event struct{ Data struct{ Challenge string } }
		body, _ := io.ReadAll(request.Body)
		refused := r.refusal.Load()
		switch _ = json.Unmarshal(body, &event); {
		case request.URL.Path == "/echo":
			w.Write(body)
		case request.URL.Path == "/moved":
			http.Redirect(w, request, "/", http.StatusTemporaryRedirect)
		case r.closed.Load():
			w.WriteHeader(http.StatusGone)
		case event.Data.Challenge != "":
			fmt.Fprintln(w, event.Data.Challenge)
		case r.choose.Load() != nil:
			w.WriteHeader((*r.choose.Load())(strings.TrimPrefix(request.Header.Get("Webhook-Id"), "evt_")))
		case refused != nil:
			w.Header().Set("Retry-After", refused.retryAfter)
			w.WriteHeader(refused.status)
		case r.down.Load():
			w.WriteHeader(http.StatusBadGateway)
		default:
			r.got <- delivery{request.Header, string(body)}
		}
	}))
	t.Cleanup(r.Close)
	return r
}

func TestWebhooks(t *testing.T) {
	testtier.WholeLoopback(t)
	t.Parallel()
	f := newFixture(t, audited)
	news, to := f.publisher(t, "News"), f.receiver
	news.awaitKeyAlert(t)
	inside, err := net.Listen("tcp", "127.0.0.2:0") // not in the fixture's allowed range
	must(t, err)
	defer inside.Close()
	for address, want := range map[string]string{
		to.URL + "/echo": "something other", to.URL + "/moved": "redirects", "https://" + inside.Addr().String(): "not public",
		strings.Replace(to.URL, "https", "http", 1): "must begin with https://",
	} {
		answered(t, address, news.post(t, "/webhooks", `{"url":"`+address+`"}`), 400, want)
	}
	test := func() string { return decoded[client.FeedEvent](t, news.post(t, "/feed/test", "")).ID }
	test() // before there is a webhook
	hook := decoded[client.Webhook](t, news.post(t, "/webhooks", `{"url":"`+to.URL+`/their-token"}`))
	secret, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(hook.Secret, "whsec_"))
	must(t, err)
	listed := func(text string) {
		t.Helper()
		until(t, func() bool { return strings.Contains(news.send(t, "GET", "/webhooks", "").Body.String(), text) })
	}
	arrive := func(ids ...string) {
		t.Helper()
		listed(`"cursor":"` + ids[len(ids)-1] + `","failures":0`)
		for _, id := range ids {
			d, mac := <-to.got, hmac.New(sha256.New, secret)
			fmt.Fprintf(mac, "evt_%s.%d.%s", id, start.Unix(), d.body)
			if d.header.Get("webhook-signature") != "v1,"+base64.StdEncoding.EncodeToString(mac.Sum(nil)) ||
				d.header.Get("webhook-id") != "evt_"+id || d.header.Get("webhook-timestamp") != fmt.Sprint(start.Unix()) {
				t.Errorf("want %s: %+v", id, d)
			}
		}
	}
	arrive(test())

	to.down.Store(true)
	missed := test()
	listed("it answered 502")
	to.down.Store(false)
	arrive(missed, test())

	// It outlasts restarts, and a change of the master key.
	to.down.Store(true)
	missed = test()
	former, _ := os.ReadFile(f.feed.KeyFile)
	for i, keys := range []string{file("new") + "\n" + string(former), file("new")} {
		must(t, f.api.Feed.Close())
		must(t, os.WriteFile(f.feed.KeyFile, []byte(keys), 0o600))
		to.down.Store(i == 0)
		f.reopenFeed(t)
	}
	arrive(missed)
	stored, _ := os.ReadFile(f.feed.Path)
	for _, text := range []string{string(secret), hook.Secret[6:40], "their-token"} {
		if strings.Contains(string(stored), text) {
			t.Errorf("the file has %q", text)
		}
	}

	for i := 1; i < feed.MaxWebhooks; i++ {
		answered(t, "another", news.post(t, "/webhooks", `{"url":"`+to.URL+`"}`), 201)
	}
	answered(t, "one too many", news.post(t, "/webhooks", `{"url":"`+to.URL+`"}`), 400, "which is the limit")
	answered(t, "removed", news.send(t, "DELETE", "/webhooks/"+hook.ID, ""), 200)
	must(t, os.Remove(f.feed.KeyFile))
	answered(t, "a lost master key is not replaced", news.post(t, "/webhooks", `{"url":"`+to.URL+`"}`), 503)
}

// reopenFeed opens the feed again after it was closed.
func (f *fixture) reopenFeed(t *testing.T) {
	t.Helper()
	reopened, err := feed.Open(f.feed)
	must(t, err)
	f.rebuild(t, func(o *api.Options) { o.Feed = reopened })
}
