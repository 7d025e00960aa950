package partner

import (
	"context"
	"errors"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/rules/intake"
	"mirnode/internal/serving/rules/runs"
	"mirnode/internal/serving/services/events"
	"mirnode/protocol"
)

// refuseMissingKey returns the refusal for the events of a domain that does not publish their key. If the
// key has vanished, the issuer is alerted, and the refusal is temporary so that no outbox gives its events
// up. If it was never published, the shop is still being set up, and the refusal is final.
func (e *Events) refuseMissingKey(issuer, domain string) error {
	refused := e.notPublished(issuer, domain)
	key, hasVanished := e.Service.VanishedKey(issuer, domain)
	if !hasVanished {
		return refused
	}
	if e.KeyVanished != nil {
		e.KeyVanished(issuer, domain, key)
	}
	refused.Kind, refused.RetryAfter = refusal.Waiting, personWait
	refused.Hint = "the record has disappeared, so " + publishRecord(&key) + " again, and then repeat the same request"
	return refused
}

// explainChoice turns an error of [events.Service.Choose] into the refusal for the sender.
func (e *Events) explainChoice(err error, issuer, domain string) error {
	if errors.Is(err, events.ErrNotPublished) {
		return e.refuseMissingKey(issuer, domain)
	}
	return e.awaitSecret(e.explainSilence(err, issuer, domain), issuer, domain)
}

// explain rewords the rejections of claims for a partner, who has sent events and has never seen the claims.
func (s *Sender) explain(ctx context.Context, items []intake.Item) {
	var missingKey error
	for i := range items {
		item := &items[i]
		switch rejection, rejected := errors.AsType[*protocol.Error](item.Err); {
		case rejected && rejection.Code == protocol.KeyNotFound:
			if missingKey == nil {
				missingKey = s.noteMissingKey(ctx)
			}
			item.Err = missingKey
		case rejected && rejection.Code == protocol.ClaimExpired:
			item.Err = errFutureEvent
		default:
			item.Err = runs.Explain(item.Err)
		}
	}
}

var errFutureEvent = &protocol.Error{
	Code: protocol.ClaimExpired, Message: "occurredAt is in the future",
	Hint: "Z stands for UTC: write a local time with its own offset, as in 2026-12-18T16:30:00+01:00. " +
		"If the offset is right, check the clock of your server",
}

// noteMissingKey records that the signing key was not found, and returns the error for its events.
func (s *Sender) noteMissingKey(ctx context.Context) error {
	missing := map[string]bool{s.signer.Keys[s.key].Fingerprint: false}
	if err := s.events.Service.Noted(ctx, s.issuer, s.signer.Domain, missing); err != nil {
		return err
	}
	return s.events.refuseMissingKey(s.issuer, s.signer.Domain)
}
