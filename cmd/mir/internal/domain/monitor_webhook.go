package domain

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/discovery"
	"mirnode/internal/base/amount"
	"mirnode/internal/base/strictjson"
)

const (
	// maxWebhookKeys and maxWebhookFindings bound one POST to some 100 KB. The remaining keys
	// follow in the next one.
	maxWebhookKeys, maxWebhookFindings = 20, 10
	// webhookTries is how often one POST is tried. The pause between tries starts at webhookPause
	// and doubles.
	webhookTries = 3
	webhookPause = time.Second
)

// webhook receives reports of unexpected keys.
type webhook struct {
	url  *url.URL // may be a secret, so messages name only its host
	http *http.Client
	sent map[string]bool // fingerprints, and the IDs of erasure requests
	wait time.Duration   // before the second try
}

// webhookBody is the posted document. Chats display its text, and would obey markup in it. So the text
// has only the user's own domain and fingerprints, and nothing that a node or a signer has worded.
type webhookBody struct {
	Event   string           `json:"event"` // strange_key
	Text    string           `json:"text"`
	Domain  string           `json:"domain"`
	At      time.Time        `json:"at"`
	Strange []*unexpectedKey `json:"strange"`
}

func (b *webhookBody) sentence() string {
	var fingerprints []string
	for _, k := range b.Strange {
		fingerprints = append(fingerprints, k.Fingerprint)
	}
	verb := "has published"
	if slices.ContainsFunc(b.Strange, func(k *unexpectedKey) bool { return !k.established() }) {
		verb = "may have published"
	}
	return fmt.Sprintf("%s %s %s that you did not expect: %s.",
		b.Domain, verb, amount.Count(len(b.Strange), "key"), strings.Join(fingerprints, ", "))
}

// erasureBody is the posted document about an erasure request.
type erasureBody struct {
	Event   string          `json:"event"` // erasure_request
	Text    string          `json:"text"`  // see webhookBody
	Domain  string          `json:"domain"`
	At      time.Time       `json:"at"`
	Erasure *erasureFinding `json:"erasure"`
}

// newWebhook checks the URL. The user has named it, so it may have any host and port.
func newWebhook(cmd *cobra.Command, text string) (*webhook, error) {
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "https" || u.Hostname() == "" || u.User != nil {
		return nil, errors.New("--webhook: give an https:// URL without a user name or password")
	}
	if port, err := strconv.ParseUint(cmp.Or(u.Port(), "443"), 10, 16); err != nil || port == 0 {
		return nil, fmt.Errorf("--webhook at %s: give a port from 1 to 65535", u.Host)
	}
	client, err := cli.NewHTTPClient(cmd)
	if err != nil {
		return nil, err
	}
	client.CheckRedirect = stayAtServer
	return &webhook{url: u, http: client, sent: make(map[string]bool), wait: webhookPause}, nil
}

// stayAtServer follows a redirect only if it takes the report to the server that the user has named.
func stayAtServer(next *http.Request, via []*http.Request) error {
	isSameServer := next.URL.Scheme == "https" && next.URL.Host == via[0].URL.Host
	if !isSameServer || next.Method != http.MethodPost || len(via) > discovery.MaxRedirects {
		return http.ErrUseLastResponse
	}
	return nil
}

// send posts the unexpected keys and the erasure requests that were not delivered yet.
func (h *webhook) send(ctx context.Context, r *monitorResult) error {
	defer h.http.CloseIdleConnections()
	if err := h.sendKeys(ctx, r); err != nil {
		return err
	}
	for _, e := range r.Erasures {
		if h.sent[e.ID] || len(h.sent) >= maxReported {
			continue
		}
		data, err := strictjson.Marshal(erasureBody{
			Event: "erasure_request", Domain: r.Domain, At: r.At, Erasure: e,
			Text: fmt.Sprintf("The key %s has asked to erase claims of %s.", e.Fingerprint, r.Domain),
		})
		if err != nil {
			return err
		}
		if err := h.post(ctx, data); err != nil {
			return err
		}
		h.sent[e.ID] = true
	}
	return nil
}

func (h *webhook) sendKeys(ctx context.Context, r *monitorResult) error {
	for {
		body := webhookBody{Event: "strange_key", Domain: r.Domain, At: r.At}
		for _, k := range r.Strange {
			if len(body.Strange) == maxWebhookKeys {
				break
			}
			if !h.sent[k.Fingerprint] && len(h.sent)+len(body.Strange) < maxReported {
				short := *k
				short.Findings = k.Findings[:min(len(k.Findings), maxWebhookFindings)]
				body.Strange = append(body.Strange, &short)
			}
		}
		if len(body.Strange) == 0 {
			return nil
		}
		body.Text = body.sentence()
		data, err := strictjson.Marshal(body)
		if err != nil {
			return err
		}
		if err = h.post(ctx, data); err != nil {
			return err
		}
		for _, k := range body.Strange {
			h.sent[k.Fingerprint] = true
		}
	}
}

// post tries to deliver, a few times.
func (h *webhook) post(ctx context.Context, body []byte) error {
	wait := h.wait
	for try := 1; ; try++ {
		again, err := h.try(ctx, body)
		if err == nil || !again || try == webhookTries {
			return err
		}
		if !cli.Sleep(ctx, wait) {
			return err
		}
		wait *= 2
	}
}

// try posts once, and reports whether another try makes sense.
func (h *webhook) try(ctx context.Context, body []byte) (again bool, err error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, h.url.String(), bytes.NewReader(body))
	if err != nil {
		return false, err
	}
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("User-Agent", "mir")
	answer, err := h.http.Do(request)
	if failed, ok := errors.AsType[*url.Error](err); ok {
		err = failed.Err // without the URL
	}
	if err != nil {
		return true, err
	}
	_ = answer.Body.Close() // its content does not matter
	switch {
	case answer.StatusCode < 300:
		return false, nil
	case answer.StatusCode >= 500 || answer.StatusCode == http.StatusTooManyRequests:
		return true, fmt.Errorf("it answered %d", answer.StatusCode)
	}
	return false, fmt.Errorf("it answered %d", answer.StatusCode)
}
