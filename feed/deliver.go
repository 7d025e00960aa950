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
)

const (
	maxDeliveries  = 256              // requests under way, of all webhooks
	deliveryTime   = 15 * time.Second // for one
	maxAnswerBytes = 4 << 10          // that are read of an answer
)

// pauses are those after the first failures of a webhook. The last one is repeated.
var pauses = []time.Duration{5 * time.Second, 30 * time.Second, 5 * time.Minute, 30 * time.Minute, 2 * time.Hour}

// deliver sends a webhook's events in order, each until it is taken or no longer kept.
func (f *Feed) deliver(ctx context.Context, h *hook, retry <-chan struct{}) {
	filter := Filter{Types: h.Types, Alerts: h.Alerts}
	for reader := f.Reader(h.Issuer, h.Cursor, filter); ; {
		select {
		case <-ctx.Done():
			return
		case <-reader.Ready():
		}
		select {
		case <-retry: // this is the try that was asked for
		default:
		}
		before := h.Cursor
		err := f.deliverPage(ctx, h, reader)
		var pause time.Duration
		if err != nil && ctx.Err() == nil {
			pause = pauses[min(h.Failures, len(pauses)-1)]
			h.Failures, h.LastError, h.NextTry = h.Failures+1, err.Error(), f.o.Now().Add(pause)
		}
		if h.Cursor != before || pause > 0 {
			f.warn("the progress of a webhook is not saved", f.saveHook(h))
		}
		if err != nil {
			reader = f.Reader(h.Issuer, h.Cursor, filter)
			select {
			case <-ctx.Done():
			case <-retry:
			case <-time.After(pause):
			}
		}
	}
}

// deliverPage returns an error that the issuer may read.
func (f *Feed) deliverPage(ctx context.Context, h *hook, reader *Reader) error {
	events, err := reader.Read(ctx)
	if err != nil {
		return errors.New("the node could not read the events")
	}
	to, _, err := f.unseal(h)
	if err != nil {
		return err
	}
	for _, e := range events {
		if _, err := f.post(ctx, to, "evt_"+e.ID, e.JSON); err != nil {
			return err
		}
		h.Cursor, h.Failures, h.LastError, h.NextTry = e.Cursor, 0, "", time.Time{}
	}
	h.Cursor = reader.Cursor
	return nil
}

// challenge checks that a receiver wants the events. It must answer with the challenge alone, which a
// server that merely echoes requests does not.
func (f *Feed) challenge(ctx context.Context, to receiver) error {
	const hint = `answer the event of the type webhook.challenge with status 200 and the text of its data.challenge`
	challenge := rand.Text()
	answer, err := f.post(ctx, to, "evt_"+challenge, fmt.Appendf(nil,
		`{"type":"webhook.challenge","timestamp":%q,"data":{"challenge":%q}}`, f.o.Now().UTC().Format(time.RFC3339),
		challenge))
	if err != nil {
		return refuse("it has to be public, and to "+hint, "the address did not take the challenge: %v", err)
	}
	if !hmac.Equal(bytes.Trim(answer, " \t\r\n\""), []byte(challenge)) {
		return refuse(hint, "the address answered with something else than the challenge")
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
	switch status := response.StatusCode; status / 100 {
	case 2:
		return answer, nil
	case 3:
		return nil, fmt.Errorf("it answered %d, and redirects are not followed", status)
	default:
		return nil, fmt.Errorf("it answered %d %s", status, http.StatusText(status))
	}
}
