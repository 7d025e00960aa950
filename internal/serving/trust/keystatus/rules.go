package keystatus

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/format/lookalike"
	"mirnode/internal/serving/trust/declaration"
	"mirnode/internal/serving/trust/logtime"
	"mirnode/protocol"
	"mirnode/store"
)

// Anybody can create keys and have them sign declarations about any domain, so all of the following
// limits are needed. None of them can keep the first revocation of an observed key out.
const (
	// maxSigned bounds the notices, and the links, that one key signs in the logs of one node.
	maxSigned = 16
	// The other limits apply to declarations by keys that no observer has seen. maxPerDay bounds the
	// submissions about one owner's domains in a UTC day, and maxBrought what one owner's nodes bring
	// by their logs. From maxHeld declarations on, at about 500 bytes each, mirrors bring no more.
	// An owner is a registrable domain, with all names below it.
	maxPerDay  = 64
	maxBrought = 10_000
	maxHeld    = 200_000

	day = 24 * time.Hour
)

// Kinds returns the kinds of declarations about a domain's keys.
func Kinds() []protocol.Kind {
	return []protocol.Kind{protocol.KindKeyRevocation, protocol.KindKeyCompromise, protocol.KindKeySuccession}
}

// Rule returns the rule for all of [Kinds]. The parsers have verified the signatures of revocations
// and successions, and package declaration those of notices.
func (x *Index) Rule() declaration.Rule {
	return declaration.Rule{Public: true, Check: x.check, Learned: x.learned}
}

func (x *Index) check(ctx context.Context, c declaration.Candidate) error {
	if err := x.Settle(ctx); err != nil {
		return err
	}
	domain, signer, d := describe(c.Record)
	if d.other != "" {
		signer = d.other
	}
	if err := x.checkSigned(domain, signer, d.kind, c.Node); err != nil {
		return err
	}
	if c.Submitted && d.kind == protocol.KindKeySuccession && x.Revoked(domain, signer) {
		return &protocol.Error{
			Code: protocol.KeyNotFound, Message: "the earlier key has been revoked, so it can no longer sign a link",
			Hint: "use a spare key that you linked earlier, or else the new key without a link",
		}
	}
	seen, err := x.firstSeen(ctx, domain, signer)
	switch {
	case err != nil || !seen.IsZero():
		return err
	case c.Submitted:
		return x.checkUnobserved(ctx, domain, signer)
	}
	x.mu.RLock()
	defer x.mu.RUnlock()
	if len(x.byHash) >= maxHeld || x.brought[lookalike.Registrable(c.Node)] >= maxBrought {
		return &declaration.Wait{Reason: "no observer has seen this key, and there is no room for more such keys"}
	}
	return nil
}

// checkSigned bounds what one key signs. It counts for each node apart, so that what a thief has
// logged at one node cannot displace an earlier record in another log.
func (x *Index) checkSigned(domain, signer string, kind protocol.Kind, node string) error {
	x.mu.RLock()
	defer x.mu.RUnlock()
	count := 0
	for fingerprint, list := range x.domains[domain] {
		for _, d := range list {
			inLog := slices.ContainsFunc(d.positions, func(p store.LogPosition) bool { return logtime.NodeOf(p) == node })
			if d.kind == kind && cmp.Or(d.other, fingerprint) == signer && (inLog || node == "") {
				count++
			}
		}
	}
	switch {
	case kind == protocol.KindKeyRevocation && count > 0:
		return &protocol.Error{
			Code: protocol.InvalidSchema, Message: "this key has already been revoked, with another signature",
			Hint: "nothing more needs to be done",
		}
	case count >= maxSigned:
		return &protocol.Error{
			Code: protocol.InvalidSchema, Message: fmt.Sprintf("this key has already signed %d such records", count),
			Hint: "sign with another key, or submit the record to another node",
		}
	}
	return nil
}

// dailyCounts has the submissions of one day, by owner.
type dailyCounts struct {
	day    time.Time
	counts map[string]int
}

// checkUnobserved checks a submission that is signed by a key which no observer has seen.
func (x *Index) checkUnobserved(ctx context.Context, domain, signer string) error {
	_, err := x.options.Keys.FindKey(ctx, domain, signer)
	if _, absent := errors.AsType[*protocol.Error](err); absent {
		return &protocol.Error{
			Code:    protocol.KeyNotFound,
			Message: domain + " does not publish the key " + signer + ", and this node has never seen it there",
			Hint:    "check the domain and the key, or try a node that has accepted claims with the key",
		}
	}
	if err != nil {
		return err
	}
	now, owner := x.options.Now(), lookalike.Registrable(domain)
	x.mu.Lock()
	defer x.mu.Unlock()
	if today := now.Truncate(day); !today.Equal(x.today.day) {
		x.today = dailyCounts{day: today, counts: make(map[string]int)}
	}
	if x.today.counts[owner] >= maxPerDay {
		return &refusal.Error{
			Kind: refusal.Unavailable, RetryAfter: x.today.day.Add(day).Sub(now), Hint: "submit it to another node",
			Message: "this node accepts no more records about unused keys of " + owner + " today",
		}
	}
	x.today.counts[owner]++
	return nil
}
