package wire_test

import (
	"errors"
	"fmt"
	"log/slog"
	"testing"
	"time"

	"mirnode/api/internal/wire"
	"mirnode/internal/base/refusal"
)

func answerTo(t *testing.T, err error) *wire.Problem {
	srv := &wire.Server{Options: wire.Options{Logger: slog.New(slog.DiscardHandler), Now: time.Now}}
	return srv.ProblemOf(t.Context(), "id", fmt.Errorf("not for the client: %w", err))
}

func TestEveryKindOfRefusalHasItsStatus(t *testing.T) {
	for kind, want := range map[refusal.Kind]int{
		refusal.Invalid: 400, refusal.Unauthenticated: 401, refusal.PaymentRequired: 402, refusal.Forbidden: 403,
		refusal.Unconfirmed: 403, refusal.NotFound: 404, refusal.NotHeld: 421, refusal.Unprocessable: 422,
		refusal.TooMany: 429, refusal.Unavailable: 503, refusal.Waiting: 503,
	} {
		if got := answerTo(t, refusal.New(kind, "", "no")).Status; got != want {
			t.Errorf("the kind %d got the status %d, want %d", kind, got, want)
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
		{refusal.New(refusal.Invalid, "h", "no"), `"hint":"h"`, 0},
		{refusal.New(refusal.Invalid, "", "no"), correct, 0},
		{refusal.New(refusal.Unconfirmed, "", "no"), correct + `,"confirm":true`, 0},
		{refusal.Wait(time.Hour, "no"), `"hint":"try again in 1h0m0s"`, time.Hour},
		{refusal.Wait(time.Millisecond, "no"), `"hint":"try again in 1s"`, time.Millisecond},
		{
			&refusal.Error{Kind: refusal.Invalid, Code: "KEY_EXPIRED", Message: "no", Hint: "h"},
			`"hint":"h","code":"KEY_EXPIRED"`, 0,
		},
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
