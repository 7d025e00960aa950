package feed

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"time"

	"mirnode/discovery"
	"mirnode/internal/base/wait"
)

const (
	maxDeliveries  = 256              // requests under way, of all webhooks
	deliveryTime   = 15 * time.Second // for one
	maxAnswerBytes = 4 << 10          // that are read of an answer
)

// deliver sends a webhook's events in order, each until it is taken, passed over or no longer kept. It
// returns when the webhook is removed or disabled.
func (f *Feed) deliver(ctx context.Context, h *hook, retry <-chan struct{}) {
	if h.Asked {
		f.awaitRetry(ctx, h, retry)
	}
	filter := h.filter()
	for reader := f.Reader(h.Issuer, h.Cursor, filter); h.Disabled.IsZero(); {
		select {
		case <-ctx.Done():
			return
		case <-reader.Ready():
		}
		select {
		case <-retry: // this is the try that was asked for
		default:
		}
		cursor, failures := h.Cursor, h.Failures
		err := f.deliverPage(ctx, h, reader)
		if err != nil && ctx.Err() == nil {
			f.failed(ctx, h, err)
		} else if h.Cursor != cursor || h.Failures != failures {
			f.warn("the progress of a webhook could not be saved", f.db.Update(h.save))
		}
		if err != nil {
			h.acceptedEarly = 0
			reader = f.Reader(h.Issuer, h.Cursor, filter)
			f.awaitRetry(ctx, h, retry)
		}
	}
}

// failed records a failed delivery, and tells the issuer if that is due.
func (f *Feed) failed(ctx context.Context, h *hook, cause error) {
	event := h.fail(cause, f.o.Now(), f.o.Keep)
	if event == "" {
		f.warn("the failure of a webhook could not be saved", f.db.Update(h.save))
		return
	}
	// The alert is due only once, and a disabled webhook can be enabled only when the file says so.
	for {
		err := f.report(h, event)
		if f.warn("the failure of a webhook could not be reported yet", err); err == nil || !wait.For(ctx, retryPause) {
			return
		}
	}
}

// awaitRetry waits for a hook's next try, or until the issuer asks for one.
func (f *Feed) awaitRetry(ctx context.Context, h *hook, retry <-chan struct{}) {
	select {
	case <-ctx.Done():
	case <-retry:
	case <-time.After(min(h.NextTry.Sub(f.o.Now()), MaxRetryAfter)): // the clock may have been set back
	}
}

// deliverPage returns an error that the issuer may read.
func (f *Feed) deliverPage(ctx context.Context, h *hook, reader *Reader) error {
	events, err := reader.Read(ctx)
	if err != nil {
		return errUnread
	}
	to, _, err := f.unseal(h)
	if err != nil {
		return err
	}
	for _, e := range events {
		if err := f.deliverEvent(ctx, h, to, e); err != nil {
			return err
		}
		h.Cursor, h.health = e.Cursor, health{}
	}
	h.Cursor, h.health = reader.Cursor, health{}
	return nil
}

// challenge checks that a receiver wants the events. It must answer with the challenge alone, which a
// server that merely echoes requests does not.
func (f *Feed) challenge(ctx context.Context, to receiver) error {
	const hint = "answer the event of the type webhook.challenge with status 200 and the text of its data.challenge. " +
		"A chat cannot do that, so pass the output of `mir watch --alerts` on to it instead: " +
		"see /manual/guides/watch-a-domain#alerts-in-a-chat"
	challenge := rand.Text()
	answer, err := f.post(ctx, to, "evt_"+challenge, fmt.Appendf(nil,
		`{"type":"webhook.challenge","timestamp":%q,"data":{"challenge":%q}}`, f.o.Now().UTC().Format(time.RFC3339),
		challenge))
	if err != nil {
		return refuse("the URL must be public, and must "+hint, "the address did not accept the challenge: %v", err)
	}
	if !hmac.Equal(bytes.Trim(answer, " \t\r\n\""), []byte(challenge)) {
		return refuse(hint, "the address answered with something other than the challenge")
	}
	return nil
}

// post sends a body with the headers of Standard Webhooks, and returns the beginning of the answer.
func (f *Feed) post(ctx context.Context, to receiver, id string, body []byte) ([]byte, error) {
	select {
	case f.hooks.slots <- struct{}{}:
		defer func() { <-f.hooks.slots }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	ctx, cancel := context.WithTimeout(ctx, deliveryTime)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, to.url, bytes.NewReader(body))
	if err != nil {
		return nil, errors.New("the address is not valid")
	}
	sent, mac := strconv.FormatInt(f.o.Now().Unix(), 10), hmac.New(sha256.New, to.secret)
	fmt.Fprintf(mac, "%s.%s.%s", id, sent, body)
	request.Header = http.Header{
		"Content-Type": {"application/json"}, "User-Agent": {"mirnode (" + f.o.Node + ")"},
		"Webhook-Id": {id}, "Webhook-Timestamp": {sent},
		"Webhook-Signature": {"v1," + base64.StdEncoding.EncodeToString(mac.Sum(nil))},
	}
	response, err := f.o.HTTP.Do(request, discovery.MaxPeerBody)
	if err != nil {
		return nil, errors.New(discovery.Explain(err))
	}
	defer response.Body.Close()                                            //nolint:errcheck // it is only read
	answer, _ := io.ReadAll(io.LimitReader(response.Body, maxAnswerBytes)) // the status decides
	if response.StatusCode/100 != 2 {
		return nil, &statusError{response.StatusCode, retryAfter(response.Header.Get("Retry-After"), f.o.Now())}
	}
	return answer, nil
}
