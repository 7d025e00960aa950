package api_test

import (
	"fmt"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/issuers"
	"mirnode/protocol"
	"mirnode/store"
)

// mailbox collects the mails of a feed about conflicts.
type mailbox struct {
	mu    sync.Mutex
	mails []string
}

func (m *mailbox) all() []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.mails)
}

// mailAbout has the feed know issuers' domains, and collects its mails to one issuer about conflicts.
func (f *fixture) mailAbout(t *testing.T, to *publisher) *mailbox {
	t.Helper()
	box := new(mailbox)
	must(t, f.api.Feed.Close())
	f.feed.Describe = f.api.Issuers.(*issuers.Directory).Describe
	f.feed.Mail = func(issuer, subject, text string) error {
		box.mu.Lock()
		defer box.mu.Unlock()
		if issuer == to.id && strings.Contains(subject, "contested") {
			box.mails = append(box.mails, subject+"\n"+text)
		}
		return nil
	}
	f.reopenFeed(t)
	return box
}

// attention returns what needs attention once the feed has followed all records.
func (p *publisher) attention(t *testing.T) (answer client.Attention) {
	t.Helper()
	until(t, func() bool {
		answer = decoded[client.Attention](t, p.send(t, "GET", "/issuers/"+p.id+"/attention", ""))
		return answer.AsOf == fmt.Sprint(p.f.store.Stats().LastSeq)
	})
	return answer
}

func (p *publisher) dismiss(t *testing.T, id, asOf string) {
	t.Helper()
	expect(t, p.post(t, "/issuers/"+p.id+"/attention/dismiss", encoded(map[string]any{"id": id, "asOf": asOf})), 200, "items")
}

// needs checks the items, each written as its kind, its domain and its number of files.
func (p *publisher) needs(t *testing.T, want ...string) client.Attention {
	t.Helper()
	answer, got := p.attention(t), []string{}
	for _, item := range answer.Items {
		got = append(got, strings.Join(strings.Fields(fmt.Sprint(item.Kind, " ", item.Domain, " ", item.Files)), " "))
	}
	if !slices.Equal(got, want) {
		t.Fatalf("what needs attention is %q, want %q", got, want)
	}
	return answer
}

func TestConflictsNeedAttention(t *testing.T) {
	t.Parallel()
	f := newFixture(t, audited, unlimited)
	news, rival := f.publisher(t, "News"), f.publisher(t, "Rival")
	box := f.mailAbout(t, news)
	rival.verifies(t, "rival.example")
	for _, name := range []string{"disputed", "denied", "claimed", "licensed", "later"} {
		news.asserts(t, "ISSUED_BY", file(name))
	}
	fake := news.asserts(t, "NOT_ISSUED_BY", file("fake"))
	news.asserts(t, "NOT_ISSUED_BY", file("denied by both"))
	rival.asserts(t, "NOT_ISSUED_BY", file("denied by both"))
	expect(t, rival.post(t, "/assertions", encoded(rival.signed(rival.payload("LICENSED_TO", file("licensed"), "scope", "x")))), 201, "")
	news.needs(t)

	dispute := rival.asserts(t, "DISPUTE", file("disputed"))
	rival.asserts(t, "NOT_ISSUED_BY", file("denied"))
	rival.asserts(t, "ISSUED_BY", file("claimed"))
	rival.asserts(t, "ISSUED_BY", file("fake"))
	news.needs(t, "conflict rival.example 4")
	until(t, func() bool { return len(box.all()) > 0 })
	if mails := box.all(); len(mails) != 1 || !strings.Contains(mails[0], "rival.example ") || strings.Contains(mails[0], "Rival") {
		t.Errorf("want one mail that has the other issuer's domain, but not its name: %q", mails)
	}

	// A conflict ends when either side revokes.
	expect(t, rival.post(t, "/assertions/"+dispute+"/revoke", encoded(rival.revocation(dispute, "REVOKE"))), 200, "")
	expect(t, news.post(t, "/assertions/"+fake+"/revoke", encoded(news.revocation(fake, "REVOKE"))), 200, "")
	seen := news.needs(t, "conflict rival.example 2")

	// Dismissing does not hide what has arrived since the list was read.
	rival.asserts(t, "DISPUTE", file("later"))
	news.needs(t, "conflict rival.example 3")
	news.dismiss(t, seen.Items[0].ID, seen.AsOf)
	news.needs(t, "conflict rival.example 1")
	path := "/issuers/" + news.id + "/conflicts"
	first := decoded[client.ConflictPage](t, news.send(t, "GET", path+"?limit=2", ""))
	rest := decoded[client.ConflictPage](t, news.send(t, "GET", path+"?cursor="+first.NextCursor, ""))
	if len(first.Conflicts) != 2 || len(rest.Conflicts) != 1 || rest.NextCursor != "" {
		t.Errorf("the pages of all conflicts are %+v and %+v", first, rest)
	}
	expect(t, news.send(t, "GET", path+"?item="+seen.Items[0].ID, ""), 200, file("later"))
	expect(t, news.send(t, "GET", path+"?cursor=zz", ""), 400, "cursor")

	// What was not mailed is mailed once, a day later.
	f.clock.advance(25 * time.Hour)
	until(t, func() bool { return len(box.all()) == 2 })

	// A new file of the feed finds the conflicts again, without mails.
	must(t, f.api.Feed.Close())
	must(t, os.Remove(f.feed.Path))
	record, _, err := f.store.Issuer(t.Context(), news.id)
	must(t, err)
	f.feed.Issuers = append(f.feed.Issuers, record)
	f.reopenFeed(t)
	until(t, func() bool { return len(news.attention(t).Items) > 0 })
	news.needs(t, "conflict rival.example 3")
	if mails := box.all(); len(mails) != 2 {
		t.Errorf("there are %d mails, want 2", len(mails))
	}
}

func TestSpamNeitherFloodsMailNorHidesAConflict(t *testing.T) {
	t.Parallel()
	f := newFixture(t, audited, unlimited)
	news, honest := f.publisher(t, "News"), f.publisher(t, "Honest")
	box := f.mailAbout(t, news)
	const files = 12
	for i := range files {
		news.asserts(t, "ISSUED_BY", file(fmt.Sprint(i)))
	}
	// The spammer comes first, with issuers that have no domain, and with the subdomains of one domain.
	for i := range 30 {
		spammer := f.publisher(t, fmt.Sprint("Call 555 ", i))
		if i >= 10 {
			spammer.verifies(t, fmt.Sprintf("call-555-%d.spam.example", i))
		}
		spammer.asserts(t, "DISPUTE", file("0"))
		spammer.asserts(t, "DISPUTE", file(fmt.Sprint(1+i%(files-1))))
	}
	news.attention(t)
	f.clock.advance(time.Hour)
	honest.verifies(t, "honest.example")
	honest.asserts(t, "DISPUTE", file("0"))

	answer := news.needs(t, "conflict spam.example 12", "conflict honest.example 1", "conflict 2", "conflict 2", "conflict 2")
	if !answer.More || !answer.Items[0].Subdomains {
		t.Errorf("the answer is %+v", answer)
	}
	until(t, func() bool { return len(box.all()) >= 3 })
	// One mail is about those without a domain, one about spam.example, and one about honest.example.
	if mails := box.all(); len(mails) != 3 || strings.Contains(strings.Join(mails, ""), "555-") {
		t.Errorf("the mails are %q", mails)
	}
}

func TestKeysDomainsAndNamesakesNeedAttention(t *testing.T) {
	t.Parallel()
	w := newTeam(t, audited)
	news := w.publisher(t, "News")
	w.adopt(news)
	news.verifies(t, "news.example")
	news.needs(t)

	second := decoded[client.KeyAnswer](t, news.post(t, "/issuers/"+news.id+"/keys", news.newKey(t, keyOf("second")))).Key
	namesake := client.Namesake{IssuerID: w.publisher(t, "Other").id, Domain: "nevvs.example", SimilarDomain: true}
	must(t, w.api.Feed.Namesake(news.id, namesake))
	answer := news.needs(t, "new-key 0", "namesake nevvs.example 0")
	page := func(role accounts.Role) string { return w.members[role].send("GET", "/portal", "").Body.String() }
	if !strings.Contains(page(accounts.RoleAdmin), "A new key can sign") || strings.Contains(page(accounts.RoleMember), "A new key") {
		t.Error("only admins should be shown the new key")
	}

	news.dismiss(t, answer.Items[1].ID, answer.AsOf)
	must(t, w.api.Feed.Namesake(news.id, namesake)) // as after each daily check
	expect(t, news.post(t, "/issuers/"+news.id+"/keys/"+second.Fingerprint+"/revoke", ""), 200, "")
	news.needs(t)

	stranger := w.publish("news.example", "stranger").published().Fingerprint
	until(t, func() bool { return len(news.attention(t).Items) > 0 })
	news.needs(t, "unknown-key news.example 0")
	expect(t, w.members[accounts.RoleAdmin].send("GET", "/portal", ""), 200, stranger)
	expect(t, news.post(t, "/feed/acknowledge", `{"fingerprint":"`+stranger+`"}`), 200, "")

	hook := decoded[client.Webhook](t, news.post(t, "/webhooks", `{"url":"`+w.receiver.URL+`","types":["log.forked"]}`))
	w.receiver.down.Store(true)
	until(t, func() bool {
		news.post(t, "/feed/test", "") // each test is another try
		return len(news.attention(t).Items) > 0
	})
	news.needs(t, "webhook 0")
	expect(t, w.members[accounts.RoleAdmin].send("GET", "/portal", ""), 200, "One of your webhooks is failing")
	news.send(t, "DELETE", "/webhooks/"+hook.ID, "")

	recheckWithoutRecord := func(fault error) {
		w.dns.mu.Lock()
		w.dns.records, w.dns.fault = map[string][]string{}, fault
		w.dns.mu.Unlock()
		_, err := w.api.Hosted.RecheckDomain(t.Context(), news.id)
		must(t, err)
	}
	recheckWithoutRecord(os.ErrDeadlineExceeded)
	news.needs(t, "domain-failing news.example 0")
	expect(t, w.members[accounts.RoleAdmin].send("GET", "/portal", ""), 200, "name servers are not answering")
	recheckWithoutRecord(nil)
	news.needs(t, "domain-lost news.example 0")
	expect(t, w.members[accounts.RoleAdmin].send("GET", "/portal", ""), 200, "You are no longer verified by")
	expect(t, news.send(t, "GET", "/feed/events?types=domain.lost", ""), 200, `"domain":"news.example"`)
	news.verifies(t, "news.example")
	news.needs(t)
}

// fillContested stores n assertions of an issuer, and a dispute of every tenth. The store does not
// verify signatures, so they are not valid.
func fillContested(t testing.TB, news, rival *publisher, n int) {
	t.Helper()
	var batch []store.RecordToAppend
	add := func(p *publisher, kind string, i int) {
		payload := encoded(p.payload(kind, file(fmt.Sprint(i))))
		a, err := protocol.NewAssertion([]byte(payload), p.fingerprint, make([]byte, protocol.SignatureBytes), nil)
		must(t, err)
		batch = append(batch, store.RecordToAppend{Record: a})
	}
	for i := range n {
		if add(news, "ISSUED_BY", i); i%10 == 0 {
			add(rival, "DISPUTE", i)
		}
		if len(batch) >= store.MaxAppendRecords-2 || i == n-1 {
			_, err := news.f.store.AppendRecords(t.Context(), batch)
			must(t, err)
			batch = nil
		}
	}
	for followed := false; !followed; time.Sleep(10 * time.Millisecond) {
		answer, err := news.f.api.Feed.Attention(news.id)
		must(t, err)
		followed = answer.AsOf == fmt.Sprint(news.f.store.Stats().LastSeq)
	}
}

func BenchmarkAttention(b *testing.B) {
	for _, n := range []int{1_000, 100_000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			f := newFixture(b, audited, unlimited)
			news := f.publisher(b, "News")
			fillContested(b, news, f.publisher(b, "Rival"), n)
			for b.Loop() {
				answer := httptest.NewRecorder()
				f.api.Handler().ServeHTTP(answer, request("GET", "/issuers/"+news.id+"/attention", "", "x-api-key", news.apiKey))
				if !strings.Contains(answer.Body.String(), `"files":100`) {
					b.Fatal(answer.Body)
				}
			}
		})
	}
}
