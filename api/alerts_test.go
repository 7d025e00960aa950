package api_test

import (
	"bytes"
	"crypto/ed25519"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/base/patience"
	"mirnode/iscc"
	"mirnode/store"
)

// awaitKeyAlert waits for the alert about the issuer's first key, so that it comes before all that a
// test does next.
func (p *publisher) awaitKeyAlert(t *testing.T) {
	t.Helper()
	until(t, func() bool {
		return strings.Contains(p.f.get(t, "/issuers/"+p.id+"/alerts").Body.String(), client.FeedKeyAdded)
	})
}

// TestKeysAndRevocationsAreAlerts checks the feed, a webhook, the mails and the public alerts.
func TestKeysAndRevocationsAreAlerts(t *testing.T) {
	t.Parallel()
	f := newFixture(t, audited)
	mails := make(chan string, 10)
	must(t, f.api.Feed.Close())
	f.feed.Mail = func(_, subject, text string) error {
		mails <- subject + "\n" + text
		return nil
	}
	f.reopenFeed(t)
	mailed := func(want string) {
		t.Helper()
		select {
		case mail := <-mails:
			if !strings.Contains(mail, want) {
				t.Errorf("the mail lacks %q:\n%s", want, mail)
			}
		case <-time.After(patience.Scale(time.Minute)):
			t.Fatalf("no mail has %q", want)
		}
	}

	news := f.publisher(t, "News")
	next := news.watches(t, client.FeedQuery{Cursor: "0", Alerts: true})
	key := next(client.FeedKeyAdded, true).Data.Fingerprint
	mailed(key[:8])
	answered(t, "a webhook", news.post(t, "/webhooks", `{"url":"`+f.receiver.URL+`","types":["assertion.revoked"]}`), 201)

	id := news.asserts(t, "NOT_ISSUED_BY", file("fake"))
	answered(t, "revoked", news.post(t, "/assertions/"+id+"/revoke", encoded(news.revocation(id, "REVOKE"))), 200)
	if got := next(client.FeedAssertionRevoked, true).Data; got.AssertionID != id || got.Fingerprint != key {
		t.Errorf("the event has %+v", got)
	}
	mailed(id)
	until(t, func() bool { return len(f.receiver.got) > 0 })
	if delivered := <-f.receiver.got; !strings.Contains(delivered.body, id) {
		t.Errorf("the webhook got %s", delivered.body)
	}

	answered(t, "the key ends", news.post(t, "/issuers/"+news.id+"/keys/"+key+"/revoke", "{}"), 200)
	next(client.FeedKeyRevoked, true)
	mailed("was revoked")

	// Anybody may read these three events, and nothing else of the issuer's feed.
	news.post(t, "/feed/test", "")
	alerts := "/issuers/" + news.id + "/alerts"
	if page := decoded[client.FeedPage](t, f.get(t, alerts)); len(page.Events) != 3 || page.More {
		t.Errorf("the public alerts are %+v", page)
	}
	answered(t, "from now on", f.get(t, alerts+"?cursor=now"), 200, `"events":[]`)
	answered(t, "a wrong cursor", f.get(t, alerts+"?cursor=soon"), 400)
}

// The mail about a key that a colleague has lost must not say that there is nothing to do.
func TestMailAboutALostKeySaysWhatToDo(t *testing.T) {
	t.Parallel()
	f := newFixture(t, audited)
	mails := make(chan string, 10)
	must(t, f.api.Feed.Close())
	f.feed.PortalURL = "https://node.example/portal"
	f.feed.Mail = func(_, subject, text string) error {
		mails <- subject + "\n" + text
		return nil
	}
	f.reopenFeed(t)
	mailed := func(wanted ...string) string {
		t.Helper()
		until(t, func() bool { return len(mails) > 0 })
		mail := <-mails
		for _, want := range wanted {
			if !strings.Contains(mail, want) {
				t.Errorf("the mail lacks %q:\n%s", want, mail)
			}
		}
		return mail
	}

	news := f.publisher(t, "News")
	mailed("was added", "https://node.example/portal/keys?issuer="+news.id)
	f.clock.advance(time.Hour)
	since := f.clock.Now().Add(-time.Minute).UTC()
	answered(t, "the key is lost", news.post(t, "/issuers/"+news.id+"/keys/"+news.fingerprint+"/revoke",
		`{"compromisedAt":"`+since.Format(time.RFC3339)+`"}`), 200)
	mail := mailed("lost or stolen", since.Format("2 January 2006 at 15:04"), "stay active until you withdraw them",
		"https://node.example/portal/lost?issuer="+news.id)
	if strings.Contains(mail, "nothing to do") {
		t.Errorf("the mail plays the loss down:\n%s", mail)
	}

	colleague := strings.Repeat("ab", 32)
	must(t, f.api.Feed.KeysUnanchored(news.id, "news.example", []string{colleague}))
	mailed("no longer counts for news.example", colleague[:8], "Approve each key again")
}

// TestUnanchoredKeyHidesNoCopy has a second key revoke a denial and replace its content code, at a
// node that finds only the first key anchored.
func TestUnanchoredKeyHidesNoCopy(t *testing.T) {
	t.Parallel()
	f := newFixture(t, func(s *setup) {
		s.store.MayEnd = func(a *store.AssertionState, e store.Ending) bool {
			return bytes.Equal(a.KeyFingerprint, e.KeyFingerprint)
		}
	})
	news := f.publisher(t, "News")
	news.verifies(t, "news.example")
	home := *news
	home.key = ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	answered(t, "the home's key", home.post(t, "/issuers/"+news.id+"/keys", home.newKey(t, home.key)), 201)
	id := news.asserts(t, "NOT_ISSUED_BY", file("fake"))
	signCode := func(p *publisher, code string) {
		f.clock.advance(time.Second)
		payload := p.payload("", file("fake"), "algorithm", iscc.Algorithm, "value", code)
		delete(payload, "type")
		answered(t, "a code", p.post(t, "/assertions/"+id+"/content-code", encoded(p.signed(payload))), 200)
	}
	unrelated := iscc.Code{Medium: iscc.Image, Bits: iscc.MaxBits}
	for i := range unrelated.Body {
		unrelated.Body[i] = 0x5555_aaaa_3333_cccc
	}
	signCode(news, imageCode)
	signCode(&home, unrelated.String())
	for range 2 { // the second one changes nothing
		f.clock.advance(time.Second)
		answered(t, "revoked", home.post(t, "/assertions/"+id+"/revoke", encoded(home.revocation(id, "REVOKE"))), 200,
			`"revoked":false`)
	}
	answered(t, "a copy", f.get(t, "/assertions?similar="+imageCode), 200, id, `"reportedRevocation"`)

	signCode(news, unrelated.String())
	answered(t, "the issuer's own new code", f.get(t, "/assertions?similar="+imageCode), 200, `"similar":[]`)
}
