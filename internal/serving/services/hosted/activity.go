package hosted

import (
	"context"
	"errors"
	"fmt"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/protocol"
	"mirnode/store"
)

const (
	// activityEvery is the time between Run's checks of an issuer's activity.
	activityEvery = 24 * time.Hour
	// minCounted is how many of an issuer's newest active assertions are counted and checked for
	// disputes, if the policy does not require more. maxScanned bounds the assertions that are read
	// for that, including revoked ones.
	minCounted, maxScanned = 1_000, 20_000
	// pageOfIssuer is how many assertions are read at a time.
	pageOfIssuer = 500
	// maxDisputes bounds the disputes about one file that are read. If there are more, the file
	// counts as disputed.
	maxDisputes = 50
)

// ActivityCheck is the result of counting an issuer's assertions.
type ActivityCheck struct {
	Counted  int       // active ones among the newest
	First    time.Time // when the earliest known assertion was logged, or zero
	Disputed string    // the ID of an assertion that another issuer disputes, or ""
	Verified bool      // the issuer is VERIFIED, by its activity or otherwise
	Detail   string
}

// CheckActivity counts the issuer's assertions. It makes an UNVERIFIED issuer VERIFIED by activity
// if its first assertion is ActivityDays old, at least ActivityAssertions are active, and no other
// issuer has an active DISPUTE against one of them or against its file. It counts the newest 1,000,
// or as many as the policy requires. Run calls it once a day.
//
// A later dispute does not end the verification: anybody can dispute, and must not be able to
// remove an issuer's status that way. It is logged and shown to the operator (Issuer.Disputed), who
// can restrict the issuer. Errors are a refusal (NotFound, Forbidden, or Invalid where the policy
// is off) and those of the store.
func (h *Issuers) CheckActivity(ctx context.Context, id string) (ActivityCheck, error) {
	if !h.activityOn() {
		return ActivityCheck{}, refusal.New(refusal.Invalid, "", "this node does not verify issuers by activity")
	}
	issuer, err := h.issuer(ctx, id)
	if err != nil {
		return ActivityCheck{}, err
	}
	check, err := h.count(ctx, issuer)
	if err != nil {
		return ActivityCheck{}, fmt.Errorf("counting the issuer's assertions: %w", err)
	}
	if err := issuer.acquire(ctx); err != nil {
		return ActivityCheck{}, err
	}
	defer issuer.release()
	record, err := h.change(ctx, issuer, func(d *protocol.IssuerDraft, now time.Time) error {
		check.Detail = h.missingActivity(&check, now)
		if check.Detail != "" || d.Status != protocol.IssuerUnverified {
			return errUnchanged
		}
		d.Status, d.VerifiedBy, d.VerifiedAt = protocol.IssuerVerified, protocol.ByActivity, now
		h.options.Logger.Info("verified an issuer by its activity", "issuer", id, "assertions", check.Counted)
		return nil
	})
	if err != nil {
		return ActivityCheck{}, err
	}
	check.Verified = record.Status == protocol.IssuerVerified
	return check, h.saveActivity(ctx, issuer, &check, record)
}

func (h *Issuers) activityOn() bool {
	return h.options.Policy.ActivityDays > 0 && h.options.Policy.ActivityAssertions > 0
}

// missingActivity describes what is missing for a verification by activity, or returns "".
func (h *Issuers) missingActivity(c *ActivityCheck, now time.Time) string {
	p := &h.options.Policy
	since := time.Duration(p.ActivityDays) * 24 * time.Hour
	switch {
	case c.Counted < p.ActivityAssertions:
		return fmt.Sprintf("the issuer has %d active assertions, and needs %d", c.Counted, p.ActivityAssertions)
	case now.Sub(c.First) < since:
		return fmt.Sprintf("the issuer's first assertion dates from %s, but must be %d days old",
			c.First.Format(time.DateOnly), p.ActivityDays)
	case c.Disputed != "":
		return c.Disputed + " is disputed by another issuer"
	}
	return ""
}

// saveActivity saves what the next count needs. The caller holds the issuer's lock.
func (h *Issuers) saveActivity(
	ctx context.Context, issuer *hostedIssuer, c *ActivityCheck, record *protocol.Issuer,
) error {
	before := issuer.document.Load().Active
	now := activity{First: c.First}
	if c.Disputed != "" {
		now.Disputed = h.options.Now().UTC().Truncate(time.Second)
		if record.VerifiedBy == protocol.ByActivity {
			h.options.Logger.Warn("an issuer that is verified by activity is disputed",
				"issuer", issuer.id, "assertion", c.Disputed)
		}
	}
	if now.First.Equal(before.First) && now.Disputed.Equal(before.Disputed) {
		return nil
	}
	return h.rewrite(ctx, issuer, func(d *document) { d.Active = now })
}

// countedAssertion is an assertion that is checked for disputes.
type countedAssertion struct{ id, artifact [32]byte }

// count reads the issuer's newest assertions. The earliest time is kept in the document too, since
// newer assertions may have pushed the first one out of what is read.
func (h *Issuers) count(ctx context.Context, issuer *hostedIssuer) (ActivityCheck, error) {
	check := ActivityCheck{First: issuer.document.Load().Active.First}
	limit := max(minCounted, h.options.Policy.ActivityAssertions)
	var list []countedAssertion
	seen, cursor := 0, ""
	for {
		var err error
		cursor, err = h.options.Store.VisitIssuer(ctx, issuer.id, pageOfIssuer, cursor, func(s *store.AssertionState) {
			seen++
			if s.Revocation != nil || len(list) == limit {
				return
			}
			if check.First.IsZero() || s.HomeIngestedAt.Before(check.First) {
				check.First = s.HomeIngestedAt
			}
			list = append(list, countedAssertion{s.IDHash, s.Artifact})
		})
		if err != nil {
			return check, err
		}
		if cursor == "" || seen >= maxScanned || len(list) == limit {
			break
		}
	}
	check.Counted = len(list)
	if check.Counted < h.options.Policy.ActivityAssertions {
		return check, nil
	}
	var err error
	check.Disputed, err = h.disputed(ctx, issuer.id, list)
	return check, err
}

// disputed returns the ID of the first assertion that another issuer disputes, or "".
func (h *Issuers) disputed(ctx context.Context, issuerID string, list []countedAssertion) (string, error) {
	for i := range list {
		against := false
		id := protocol.AssertionID(list[i].id)
		query := store.ArtifactQuery{Type: protocol.Dispute, Limit: maxDisputes, PerHome: maxDisputes}
		query.Damaged = func(uint64) { against = true } // an unreadable record may be a dispute
		truncated, err := h.options.Store.VisitArtifact(ctx, list[i].artifact, query, func(s *store.AssertionState) {
			if s.Revocation != nil || string(s.Issuer) == issuerID || string(s.Type) != string(protocol.Dispute) {
				return
			}
			dispute, err := protocol.ParseAssertion(s.Raw)
			against = against || err != nil || dispute.Payload.Disputes == "" || dispute.Payload.Disputes == id
		})
		if err != nil {
			return "", err
		}
		if against || truncated {
			return id, nil
		}
	}
	return "", nil
}

// checkActivities checks the activity of issuers that were not checked for a day: of those that are
// UNVERIFIED, and of those verified by activity.
func (h *Issuers) checkActivities(ctx context.Context) {
	if !h.activityOn() {
		return
	}
	now := h.options.Now()
	list := h.due(func(issuer *hostedIssuer, b *summary) bool {
		concerned := b.status == protocol.IssuerUnverified || b.verifiedBy == protocol.ByActivity
		return concerned && now.Sub(time.Unix(issuer.counted.Load(), 0)) >= activityEvery
	})
	for _, issuer := range list {
		issuer.counted.Store(now.Unix())
		if err := h.checkActivityOnceConfirmed(ctx, issuer.id); err != nil {
			if ctx.Err() != nil {
				return
			}
			h.warn("cannot check an issuer's activity", issuer, err)
		}
	}
}

// checkActivityOnceConfirmed waits until the local log takes entries. The first check runs while the
// node still asks its peers about its log, and the next one would be a day later.
func (h *Issuers) checkActivityOnceConfirmed(ctx context.Context, id string) error {
	for {
		if _, err := h.CheckActivity(ctx, id); !errors.Is(err, store.ErrNotConfirmed) {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(retryAfter):
		}
	}
}
