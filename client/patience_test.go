package client_test

import (
	"context"
	"crypto/x509"
	"errors"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/client"
)

// attempt plays the network and the node for one request.
type attempt func(*http.Request) (*http.Response, error)

func (a attempt) RoundTrip(r *http.Request) (*http.Response, error) { return a(r) }

func failing(err error) attempt {
	return func(*http.Request) (*http.Response, error) { return nil, err }
}

func answering(status int, retryAfter, body string) attempt {
	return func(*http.Request) (*http.Response, error) {
		header := http.Header{"Retry-After": {retryAfter}}
		return &http.Response{StatusCode: status, Header: header, Body: io.NopCloser(strings.NewReader(body))}, nil
	}
}

var (
	nodeIsDown   = failing(&net.OpError{Op: "dial", Err: syscall.ECONNREFUSED})
	answerIsLost = failing(io.ErrUnexpectedEOF)
	// One object serves as the answer of every route.
	succeeding = answering(http.StatusOK, "", `{"status":"ok","claimId":"claim_1","subject":"ab","tier":0,"ended":"link_1",`+
		`"erasureId":"e","state":"applied","issuerId":"issuer_1","results":[{"status":201,"claimId":"claim_1"}]}`)
)

func TestWhatIsRepeated(t *testing.T) {
	const (
		always = 1000
		noKey  = `"error":"the key is not in DNS","hint":"put it back","code":"KEY_NOT_FOUND"`
	)
	type call func(context.Context, *client.Client) error
	only := func(_ any, err error) error { return err }
	ann := client.Person{User: "ann"}
	event := func(ctx context.Context, c *client.Client) error { return only(c.SendEvent(ctx, eventAt("ann", 1))) }
	history := func(ctx context.Context, c *client.Client) error { return only(c.History(ctx, ann)) }
	health := func(ctx context.Context, c *client.Client) error { return c.Health(ctx) }
	deletion := func(ctx context.Context, c *client.Client) error { return c.EndLink(ctx, "link_1") }
	erasure := func(ctx context.Context, c *client.Client) error {
		return only(c.EraseEvents(ctx, "issuer_1", client.ErasureOrder{User: "ann"}))
	}
	list := func(ctx context.Context, c *client.Client) (last error) {
		for result, err := range c.SendEvents(ctx, slices.Values(spread(1)), client.SubmitOptions{}) {
			if last = err; err == nil {
				last = result.Err()
			}
		}
		return last
	}
	busy := answering(http.StatusServiceUnavailable, "7", "")
	hanging := func(r *http.Request) (*http.Response, error) {
		<-r.Context().Done()
		return nil, r.Context().Err()
	}
	for _, test := range []struct {
		name     string
		call     call
		patience time.Duration
		fault    attempt
		faults   int // how many attempts meet the fault
		succeeds bool
		seconds  int // that the call takes
	}{
		{"an event during a restart", event, 0, nodeIsDown, 5, true, 15},
		{"an event at a node that stays down", event, 0, nodeIsDown, always, false, 60},
		{"an event whose answer is lost", event, 0, answerIsLost, 1, true, 1},
		{"an event behind a proxy without its node", event, 0, answering(http.StatusBadGateway, "", ""), 1, true, 1},
		{"an event at a busy node", event, 0, busy, 2, true, 14},
		{"an event with little patience", event, 10 * time.Second, busy, always, false, 7},
		{"an event after the daily quota", event, 0, answering(http.StatusTooManyRequests, "24120", ""), 1, false, 0},
		{"an event that takes the whole timeout", event, 0, hanging, 1, false, 120},
		{"an event with a bad certificate", event, 0, failing(x509.UnknownAuthorityError{}), 1, false, 0},
		{"an event that a proxy answers", event, 0, answering(http.StatusOK, "", "{}"), 1, false, 0},
		{"an event without retries", event, client.NoRetries, nodeIsDown, 1, false, 0},
		{"an event without its key", event, time.Hour, answering(503, "300", "{"+noKey+"}"), 1, false, 0},
		{"a list without its key", list, time.Hour, answering(200, "300", `{"results":[{"status":503,`+noKey+"}]}"), 1, false, 0},
		{"a list whose answer is lost", list, 0, answerIsLost, 1, true, 1},
		{"a list with a busy row", list, 0, answering(200, "3", `{"results":[{"status":429}]}`), 1, true, 3},
		{"an erasure whose answer is lost", erasure, 0, answerIsLost, 1, true, 1},
		{"a deletion during a restart", deletion, 0, nodeIsDown, 1, true, 1},
		{"a deletion whose answer is lost", deletion, 0, answerIsLost, 1, false, 0},
		{"a history during a restart", history, 0, nodeIsDown, 1, false, 0},
		{"a history at a busy node", history, 0, busy, 1, false, 0},
		{"a history with patience", history, time.Minute, busy, 1, true, 7},
		{"a health check", health, 0, nodeIsDown, 1, false, 0},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				attempts := 0
				network := attempt(func(r *http.Request) (*http.Response, error) {
					if attempts++; attempts <= test.faults {
						return test.fault(r)
					}
					return succeeding(r)
				})
				sender := &http.Client{Transport: network, Timeout: client.DefaultTimeout}
				began := time.Now()
				err := test.call(t.Context(), connect(t, "http://127.0.0.1", client.Options{HTTP: sender, Patience: test.patience}))
				if took := time.Since(began); (err == nil) != test.succeeds || took != time.Duration(test.seconds)*time.Second {
					t.Errorf("the call gives %v after %v, want success to be %t after %d s", err, took, test.succeeds, test.seconds)
				}
			})
		})
	}
}

func TestADeadlineEndsTheRepetitions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := connect(t, "http://127.0.0.1", client.Options{HTTP: &http.Client{Transport: nodeIsDown}})
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		began := time.Now()
		_, err := c.SendEvent(ctx, eventAt("ann", 1))
		hasBothCauses := errors.Is(err, context.DeadlineExceeded) && errors.Is(err, syscall.ECONNREFUSED)
		if took := time.Since(began); !hasBothCauses || took != 5*time.Second {
			t.Errorf("SendEvent gives %v after %v, want the deadline and the refused connection after 5s", err, took)
		}
	})
}

func TestARefusalThatOutlastsTheDeadlineIsReturnedAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		busy := answering(http.StatusServiceUnavailable, "30", "")
		c := connect(t, "http://127.0.0.1", client.Options{HTTP: &http.Client{Transport: busy}})
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		began := time.Now()
		_, err := c.SendEvent(ctx, eventAt("ann", 1))
		refusal, refused := errors.AsType[*client.Error](err)
		if took := time.Since(began); !refused || refusal.RetryAfter != 30*time.Second || took != 0 {
			t.Errorf("SendEvent gives %v after %v, want the node's refusal at once", err, took)
		}
	})
}

func TestALinkCountsAsEndedIfOnlyTheAnswerWasLost(t *testing.T) {
	linked := answering(http.StatusOK, "", `{"subject":"ab","linked":true,"id":"link_1"}`)
	unlinked := answering(http.StatusOK, "", `{"subject":"ab","linked":false}`)
	noNode := answering(http.StatusBadGateway, "", "")
	for name, attempts := range map[string][]attempt{
		"the deletion has arrived":     {linked, answerIsLost, nodeIsDown, unlinked},
		"the deletion has not arrived": {linked, noNode, linked, succeeding},
	} {
		synctest.Test(t, func(t *testing.T) {
			network := attempt(func(r *http.Request) (*http.Response, error) {
				next := attempts[0]
				attempts = attempts[1:]
				return next(r)
			})
			c := connect(t, "http://127.0.0.1", client.Options{HTTP: &http.Client{Transport: network}})
			if ended, err := c.Unlink(t.Context(), client.Person{User: "ann"}); !ended || err != nil || len(attempts) > 0 {
				t.Errorf("%s: Unlink = %t, %v with %d answers left, want true after all of them", name, ended, err, len(attempts))
			}
		})
	}
}

func TestAHistorySaysHowLongItWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var got string
		network := attempt(func(r *http.Request) (*http.Response, error) {
			got = r.Header.Get(client.WaitHeader)
			return succeeding(r)
		})
		c := connect(t, "http://127.0.0.1", client.Options{HTTP: &http.Client{Transport: network}})
		for timeout, want := range map[time.Duration]string{0: "", 200 * time.Millisecond: "150", 2 * time.Second: "1750"} {
			ctx := t.Context()
			if timeout > 0 {
				var cancel context.CancelFunc
				ctx, cancel = context.WithTimeout(ctx, timeout)
				t.Cleanup(cancel)
			}
			if _, err := c.History(ctx, client.Person{User: "ann"}); err != nil || got != want {
				t.Errorf("History with the timeout %v sends %q and gives %v, want %q", timeout, got, err, want)
			}
		}
	})
}

func TestAnErasureThatLeavesClaimsIsAnError(t *testing.T) {
	node := answering(http.StatusOK, "", `{"issuerId":"issuer_1","erasureId":"e","state":"applied","kept":2}`)
	c := connect(t, "http://127.0.0.1", client.Options{HTTP: &http.Client{Transport: node}})
	if status, err := c.Erase(t.Context(), client.Person{User: "ann"}); !errors.Is(err, client.ErrKept) || status.Kept != 2 {
		t.Errorf("Erase = %+v, %v, want the status and ErrKept", status, err)
	}
}
