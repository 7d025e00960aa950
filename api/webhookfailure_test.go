package api_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/feed"
)

// hooked is an issuer with one webhook.
type hooked struct {
	*publisher
	t     *testing.T
	hook  client.Webhook
	mails chan string
}

func newHooked(t *testing.T, f *fixture) *hooked {
	h := &hooked{publisher: f.publisher(t, "News"), t: t, mails: make(chan string, 10)}
	h.awaitKeyAlert(t)
	f.feed.Mail = func(_, subject, text string) error {
		h.mails <- subject + "\n" + text
		return nil
	}
	h.restart()
	h.hook = decoded[client.Webhook](t, h.post(t, "/webhooks", `{"url":"`+f.receiver.URL+`/their-token"}`))
	return h
}

func (h *hooked) restart() {
	must(h.t, h.f.api.Feed.Close())
	h.f.reopenFeed(h.t)
}

// test adds an event, which also has a failing webhook tried at once, and returns the event's ID.
func (h *hooked) test() string {
	return decoded[client.FeedEvent](h.t, h.post(h.t, "/feed/test", "")).ID
}

func (h *hooked) state() client.Webhook {
	return decoded[client.Webhooks](h.t, h.send(h.t, "GET", "/webhooks", "")).Webhooks[0]
}

// fails has the receiver refuse one more delivery, and returns the webhook afterwards.
func (h *hooked) fails(status int, retryAfter string) client.Webhook {
	h.f.receiver.refusal.Store(&refusal{status, retryAfter})
	before := h.state().Failures
	h.test()
	until(h.t, func() bool { return h.state().Failures > before })
	return h.state()
}

func (h *hooked) recovers() {
	h.f.receiver.refusal.Store(nil)
	last := h.test()
	until(h.t, func() bool { return h.state().Cursor == last })
}

// alerts returns the types of the alerts in the feed.
func (h *hooked) alerts() (types string) {
	for _, e := range decoded[client.FeedPage](h.t, h.send(h.t, "GET", "/feed/events", "")).Events {
		if e.Alert && e.Data.Webhook == h.hook.ID && e.Data.Error != "" {
			types += e.Type + " "
		}
	}
	return strings.TrimSpace(types)
}

func (h *hooked) isMailed(parts ...string) {
	h.t.Helper()
	until(h.t, func() bool { return len(h.mails) > 0 })
	mail := <-h.mails
	for _, part := range append(parts, h.hook.ID, h.f.receiver.Listener.Addr().String()) {
		if !strings.Contains(mail, part) || strings.Contains(mail, "their-token") {
			h.t.Errorf("want a mail with %q and without the URL's path:\n%s", part, mail)
		}
	}
}

func TestWebhooksWaitAsTheReceiverAsks(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		status     int
		retryAfter string
		pause      time.Duration
	}{
		{500, "", 5 * time.Second}, {429, "", time.Minute}, {502, "", time.Minute}, {504, "soon", time.Minute},
		{429, "20", 20 * time.Second}, {503, "1", 5 * time.Second}, {503, "-60", 5 * time.Second},
		{503, start.Add(time.Hour).UTC().Format(http.TimeFormat), time.Hour},
		{503, start.Add(-time.Hour).UTC().Format(http.TimeFormat), 5 * time.Second},
		{503, start.AddDate(900, 0, 0).UTC().Format(http.TimeFormat), feed.MaxRetryAfter},
		{429, strings.Repeat("9", 30), feed.MaxRetryAfter},
	} {
		t.Run(fmt.Sprint(c.status, " ", c.retryAfter), func(t *testing.T) {
			t.Parallel()
			got := newHooked(t, newFixture(t, audited, unlimited)).fails(c.status, c.retryAfter)
			// On a very slow machine the node has tried again by itself, and then pauses for longer.
			if pause := got.NextTry.Sub(start); pause != c.pause && (got.Failures == 1 || pause < c.pause) {
				t.Errorf("the pause is %v, want %v", pause, c.pause)
			}
		})
	}
}

func TestGoneDisablesAWebhook(t *testing.T) {
	t.Parallel()
	w := newTeam(t, audited, unlimited)
	h, owner := newHooked(t, w.fixture), w.members[accounts.RoleOwner]
	expect(t, owner.send("POST", "/orgs/"+w.id+"/issuers", "", "x-api-key", h.apiKey), 200, h.id)
	if got := h.fails(http.StatusGone, ""); got.Disabled.IsZero() || !got.NextTry.IsZero() {
		t.Fatalf("after a 410, the webhook is %+v, want it disabled without another try", got)
	}
	h.isMailed("has been disabled", "it answered 410 Gone", "mir webhook enable "+h.hook.ID)
	expect(t, w.operate(t, "GET", "/metrics", ""), 200, `mir_webhooks{state="disabled"} 1`)

	// Neither a restart nor a test sends anything, which a second webhook shows by getting the test.
	w.receiver.refusal.Store(nil)
	h.restart()
	other := decoded[client.Webhook](t, h.post(t, "/webhooks", `{"url":"`+w.receiver.URL+`"}`))
	last := h.test()
	until(t, func() bool {
		return strings.Contains(h.send(t, "GET", "/webhooks", "").Body.String(), `"cursor":"`+last)
	})
	answered(t, "removing the other", h.send(t, "DELETE", "/webhooks/"+other.ID, ""), 200)
	if <-w.receiver.got; len(w.receiver.got) > 0 || h.state().Disabled.IsZero() || h.alerts() != client.FeedWebhookDisabled {
		t.Fatalf("%+v, with the alerts %q", h.state(), h.alerts())
	}
	enable := "/webhooks/" + h.hook.ID + "/enable"
	expect(t, owner.send("GET", "/portal/webhooks?issuer="+h.id, ""), 200, "POST "+enable)

	answered(t, "another issuer", w.publisher(t, "Other").post(t, enable, ""), 404)
	w.receiver.closed.Store(true)
	answered(t, "while the address is still gone", h.post(t, enable, ""), 400, "challenge")
	w.receiver.closed.Store(false)
	for range 2 {
		if got := decoded[client.Webhook](t, h.post(t, enable, "")); !got.Disabled.IsZero() || got.Failures > 0 || got.Secret != "" {
			t.Errorf("enabled: %+v", got)
		}
	}
	until(t, func() bool { return h.state().Cursor == last })
	if missed := len(w.receiver.got); missed != 3 { // two tests, and the alert between them
		t.Errorf("%d events were delivered afterwards", missed)
	}
}

func TestLastingFailureIsReported(t *testing.T) {
	t.Parallel()
	f := newFixture(t, audited, unlimited)
	h := newHooked(t, f)
	failsFor := func(d time.Duration) client.Webhook {
		f.clock.advance(d)
		return h.fails(http.StatusServiceUnavailable, "3600")
	}
	for range 5 {
		failsFor(time.Minute)
	}
	if alerts := h.alerts(); alerts != "" {
		t.Fatalf("after a few minutes: %s", alerts)
	}
	expect(t, f.operate(t, "GET", "/metrics", ""), 200, `mir_webhooks{state="failing"} 1`)
	failsFor(feed.WarnAfter)
	h.isMailed("keeps failing", "it answered 503")
	failures := h.state().Failures
	h.restart() // it neither forgets the warning, nor cuts short the pause that the receiver asked for
	if got := failsFor(time.Hour); got.Failures != failures+1 || got.FailingSince.IsZero() || h.alerts() != client.FeedWebhookFailing {
		t.Fatalf("%+v, with the alerts %q", got, h.alerts())
	}

	h.recovers()
	if got := failsFor(feed.DefaultKeep); !got.Disabled.IsZero() || got.Failures != 1 {
		t.Fatalf("an earlier outage counts: %+v", got)
	}
	for range 4 {
		failsFor(feed.WarnAfter)
	}
	h.isMailed("keeps failing")
	if got := failsFor(feed.DefaultKeep); got.Disabled.IsZero() {
		t.Fatalf("it is tried for ever: %+v", got)
	}
	h.isMailed("has been disabled")
}
