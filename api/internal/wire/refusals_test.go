package wire_test

import (
	"errors"
	"fmt"
	"log/slog"
	"testing"
	"time"

	"mirnode/api/internal/wire"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/assertions"
	"mirnode/internal/serving/services/events"
	"mirnode/internal/serving/services/feed"
	"mirnode/internal/serving/services/history"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
)

func answerTo(t *testing.T, err error) *wire.Problem {
	srv := &wire.Server{Options: wire.Options{Logger: slog.New(slog.DiscardHandler), Now: time.Now}}
	return srv.ProblemOf(t.Context(), "id", fmt.Errorf("not for the client: %w", err))
}

func TestEveryKindOfRefusalHasItsStatus(t *testing.T) {
	// The statuses are in the order of each package's kinds, which begin at 1.
	for _, c := range []struct {
		refuse   func(kind int) error
		statuses []int
	}{
		{func(k int) error { return &refusal.Error{Kind: refusal.Kind(k)} }, []int{400, 403, 404, 503, 422, 429, 421}},
		{func(k int) error { return &assertions.Refusal{Kind: assertions.Kind(k)} }, []int{400, 403, 404}},
		{func(k int) error { return &hosted.Refusal{Kind: hosted.Kind(k)} }, []int{400, 401, 402, 403, 404, 429}},
		{func(k int) error { return &accounts.Refusal{Kind: accounts.Kind(k)} }, []int{400, 401, 403, 403, 404, 429}},
		{func(k int) error { return &events.Refusal{Kind: events.Kind(k)} }, []int{400, 403, 404, 503}},
		{func(int) error { return &feed.Refusal{} }, []int{400}},
		{func(int) error { return history.Refusal("") }, []int{400}},
	} {
		for i, want := range c.statuses {
			if err := c.refuse(i + 1); answerTo(t, err).Status != want {
				t.Errorf("%#v got the status %d, want %d", err, answerTo(t, err).Status, want)
			}
		}
	}
}

func TestARefusalKeepsItsDetails(t *testing.T) {
	const correct = `"hint":"correct the request, and send it again"`
	for _, c := range []struct {
		err     error
		members string
		wait    time.Duration
	}{
		{&refusal.Error{Message: "no", Hint: "h", RetryAfter: time.Hour}, `"hint":"h"`, time.Hour},
		{&assertions.Refusal{Message: "no", Code: protocol.KeyExpired}, correct + `,"code":"KEY_EXPIRED"`, 0},
		{&hosted.Refusal{Kind: hosted.TooMany, Message: "no", RetryAfter: time.Hour}, correct, time.Hour},
		{&accounts.Refusal{Kind: accounts.Unconfirmed, Message: "no"}, correct + `,"confirm":true`, 0},
		{
			&accounts.Refusal{Kind: accounts.TooMany, Message: "no", RetryAfter: time.Second},
			`"hint":"try again in 1s"`, time.Second,
		},
		{&events.Refusal{Kind: events.Sealed, Message: "no", Hint: "h"}, `"hint":"h"`, time.Minute},
		{&feed.Refusal{Message: "no", Hint: "h"}, `"hint":"h"`, 0},
	} {
		p, want := answerTo(t, c.err), `{"error":"no",`+c.members+`}`
		if got := string(p.AppendTo(nil)); got != want || p.RetryAfter != c.wait {
			t.Errorf("%#v got %s and a wait of %v, want %s and %v", c.err, got, p.RetryAfter, want, c.wait)
		}
	}
}

func TestOtherErrorsAreNotRefusals(t *testing.T) {
	for _, err := range []error{nil, errors.New("a fault"), wire.BadRequest("a hint", "a malformed request")} {
		if p := wire.RefusalOf(err); p != nil {
			t.Errorf("RefusalOf(%v) returned %+v, want nil", err, p)
		}
	}
}
