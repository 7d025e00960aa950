package feed

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"mirnode/client"
)

const (
	// MaxRetryAfter is the longest pause that a receiver can ask for with Retry-After.
	MaxRetryAfter = 6 * time.Hour
	// WarnAfter is how long a webhook fails, at the least, before its issuer is told.
	WarnAfter = time.Hour

	// throttlePause is the shortest pause for a receiver that is overloaded and names no time.
	throttlePause = time.Minute
)

// pauses are those after the first failures of a webhook. The last one is repeated.
var pauses = []time.Duration{5 * time.Second, 30 * time.Second, 5 * time.Minute, 30 * time.Minute, 2 * time.Hour}

// errUnread is a failure of a delivery that, like ErrSealed, is not the receiver's fault.
var errUnread = errors.New("the node could not read the events")

// statusError is a receiver's answer other than 2xx.
type statusError struct {
	status     int
	retryAfter time.Duration // 0 if the receiver named no time
}

// Error describes the answer to the issuer.
func (e *statusError) Error() string {
	if e.status/100 == 3 {
		return fmt.Sprintf("it answered %d, and redirects are not followed", e.status)
	}
	return fmt.Sprintf("it answered %d %s", e.status, http.StatusText(e.status))
}

// retryAfter reads the header Retry-After, which has seconds or a date. The result is at most
// MaxRetryAfter, and 0 for a header that is missing, invalid or in the past.
func retryAfter(header string, now time.Time) time.Duration {
	if seconds, err := strconv.ParseUint(header, 10, 32); err == nil || errors.Is(err, strconv.ErrRange) {
		return min(time.Duration(seconds)*time.Second, MaxRetryAfter)
	}
	if at, err := http.ParseTime(header); err == nil {
		return min(max(at.Sub(now), 0), MaxRetryAfter)
	}
	return 0
}

// health is how the deliveries to a webhook have gone since the last one that succeeded.
type health struct {
	Failures     int       `json:"failures"`
	FailingSince time.Time `json:"failingSince,omitzero"`
	LastError    string    `json:"lastError"`
	NextTry      time.Time `json:"nextTry"`
	// Refusals counts the failures in which the receiver refused the next event itself; see refused.go.
	Refusals int `json:"refusals,omitempty"`
	// Asked is set if the receiver sent Retry-After. NextTry then holds across a restart.
	Asked bool `json:"asked,omitempty"`
	// Warned is set once the issuer has been told that the webhook keeps failing.
	Warned   bool      `json:"warned,omitempty"`
	Disabled time.Time `json:"disabled,omitzero"`
}

// fail records a failed delivery as the Standard Webhooks specification recommends. It returns the
// type of the event that the issuer has to get, or "". A webhook that fails for giveUp is disabled.
func (h *health) fail(err error, now time.Time, giveUp time.Duration) (event string) {
	answer, answered := errors.AsType[*statusError](err)
	if !answered {
		answer = &statusError{}
	}
	pause := max(pauses[min(h.Failures, len(pauses)-1)], answer.retryAfter)
	overloaded := []int{http.StatusTooManyRequests, http.StatusBadGateway, http.StatusGatewayTimeout}
	if answer.retryAfter == 0 && slices.Contains(overloaded, answer.status) {
		pause = max(pause, throttlePause)
	}
	if h.FailingSince.IsZero() {
		h.FailingSince = now
	}
	h.Failures, h.LastError, h.NextTry, h.Asked = h.Failures+1, err.Error(), now.Add(pause), answer.retryAfter > 0

	// The time alone would not do: the node itself may have been down for most of it.
	failing, repeated := now.Sub(h.FailingSince), h.Failures >= len(pauses)
	ours := errors.Is(err, errUnread) || errors.Is(err, ErrSealed)
	switch {
	case answer.status == http.StatusGone, h.Warned && failing >= giveUp && !ours:
		h.Disabled, h.NextTry, h.Asked = now, time.Time{}, false
		return client.FeedWebhookDisabled
	case !h.Warned && repeated && failing >= WarnAfter:
		h.Warned = true
		return client.FeedWebhookFailing
	}
	return ""
}

// report saves a hook together with an alert of this type in its issuer's feed, and then mails the
// issuer's managers. Neither has the URL, which may contain a secret; the mail names its host.
func (f *Feed) report(h *hook, event string) error {
	return f.change(func(c *change) error {
		c.add(h.Issuer, event, true, client.FeedData{Webhook: h.ID, Error: h.LastError})
		c.hook = h
		subject, text := f.mailAbout(h)
		c.mailNews(h.Issuer, subject, text, c.f.checkAt("/webhooks", h.Issuer, "", "mir watch attention"))
		return nil
	})
}

const failingMail = `The server %[1]s has been unable to deliver events to one of your
webhooks since %[2]s.

%[3]s
The server keeps trying, and will deliver the waiting events in order once
the receiver works again. If the failures continue until %[4]s,
it will disable the webhook.

When you have fixed the receiver, run "mir watch test", or choose "Send a
test" under Webhooks in the portal, to retry at once.
`

const disabledMail = `The server %[1]s has disabled one of your webhooks, and no longer sends
events to it. This happens when the receiver answers "410 Gone", or when it
keeps failing for as long as the server keeps events.

%[2]s
If you still want the events, fix the receiver and run the following command,
or choose "Enable" under Webhooks in the portal. The server then delivers the
events that it still has.

  mir webhook enable %[3]s

If you no longer need the webhook, you can remove it.
`

func (f *Feed) mailAbout(h *hook) (subject, text string) {
	const layout = "2 January 2006, 15:04 UTC"
	facts := fmt.Sprintf("  Signer:      %s\n  Webhook:     %s\n", h.Issuer, h.ID)
	if to, _, err := f.unseal(h); err == nil {
		if address, err := url.Parse(to.url); err == nil {
			facts += fmt.Sprintf("  Receiver:    %s\n", address.Host)
		}
	}
	facts += fmt.Sprintf("  Last error:  %s\n", h.LastError)
	if !h.Disabled.IsZero() {
		return "One of your webhooks has been disabled", fmt.Sprintf(disabledMail, f.o.Node, facts, h.ID)
	}
	since := h.FailingSince.UTC()
	return "One of your webhooks keeps failing",
		fmt.Sprintf(failingMail, f.o.Node, since.Format(layout), facts, since.Add(f.o.Keep).Format(layout))
}

// EnableWebhook resumes a disabled webhook, once its address has answered a challenge again. Delivery
// continues with the first event that the receiver has not taken and that is still kept, and the
// secret stays the same. A webhook that is not disabled is returned as it is. Errors: ErrNoWebhook,
// refusal, ErrSealed, and those of the file.
func (f *Feed) EnableWebhook(ctx context.Context, issuer, id string) (*client.Webhook, error) {
	h, err := f.hookOf(issuer, id)
	if err != nil {
		return nil, err
	}
	to, _, err := f.unseal(&h)
	if err != nil {
		return nil, err
	}
	if !h.Disabled.IsZero() {
		if err := f.challenge(ctx, to); err != nil {
			return nil, err
		}
		if h, err = f.resume(issuer, id); err != nil {
			return nil, err
		}
	}
	return new(h.describe(to.url)), nil
}

// resume starts a hook again, unless another call has resumed or removed it during the challenge.
func (f *Feed) resume(issuer, id string) (hook, error) {
	f.hooks.mu.Lock()
	defer f.hooks.mu.Unlock()
	h, err := f.hookOf(issuer, id)
	if err != nil || h.Disabled.IsZero() {
		return h, err
	}
	h.health = health{}
	if err := f.db.Update(h.save); err != nil {
		return h, err
	}
	f.launch(h)
	return h, nil
}
