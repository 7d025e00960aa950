package issuers

import (
	"context"
	"slices"
	"time"

	"mirnode/internal/serving/trust/anchors"
	"mirnode/protocol"
)

// lookBack schedules one look for the token at a domain that an issuer has replaced and that this
// node never confirmed. A node that joins late can thus confirm the issuer's past, as long as the
// old domain keeps the token. The caller holds mu.
func (d *Directory) lookBack(record *protocol.Issuer, p period, now time.Time) {
	check := &domainCheck{
		id: record.ID, home: record.Home, domain: p.domain, nonce: p.nonce, verifiedAt: p.verifiedAt,
		former: true, due: now,
	}
	if d.follows() || record.Home == d.own || p.domain == record.Domain || d.byIssuer[check.key()] != nil ||
		len(d.sightings(record.ID, p.domain)) > 0 {
		return
	}
	d.add(check)
	d.wake.Send()
}

// lookBackAll calls lookBack for the latest domains that an issuer has replaced. The caller holds mu.
func (d *Directory) lookBackAll(record *protocol.Issuer, periods []period, now time.Time) {
	left := maxLookBacks
	for i := len(periods) - 2; i >= 0 && left > 0; i-- {
		if periods[i].domain != "" && periods[i+1].domain != "" {
			d.lookBack(record, periods[i], now)
			left--
		}
	}
}

// lookOnceMore schedules a last look for a check's token if a record replaces the domain during a gap. The
// token may have returned since this node last looked, and the gap would otherwise stay open for ever. A home
// has seen the return itself. The caller holds mu.
func (d *Directory) lookOnceMore(check *domainCheck, record *protocol.Issuer, now time.Time) {
	replaced := record.Domain != "" && record.Domain != check.domain
	inGap := !check.isConfirmed() && d.awaits(check)
	if !replaced || !inGap || d.follows() || check.home == d.own {
		return
	}
	d.add(&domainCheck{
		id: check.id, home: check.home, domain: check.domain, nonce: check.nonce, verifiedAt: check.verifiedAt,
		former: true, leftInGap: true, due: now,
	})
	d.wake.Send()
}

// closeLastGap finishes a last look that has found the token. It extends the earlier sighting until now, but
// only within MaxGap, and only if the issuer's keys have returned too.
func (d *Directory) closeLastGap(ctx context.Context, check *domainCheck) {
	var answer anchors.Answer
	record, _, err := d.options.Store.Issuer(ctx, check.id)
	if err != nil {
		d.options.Logger.Warn("cannot read the issuer's record", "issuer", check.id, "error", err)
	} else {
		d.options.Keys.Refresh(ctx, check.domain)
		answer = anchors.Ask(ctx, d.options.Keys, check.domain, record, d.options.Now())
	}
	d.finishCheck(check, func(now time.Time) {
		check.due = now.Add(never)
		before, ended := d.lastEnded(check.id, check.domain)
		if !ended || now.Sub(before.End) > MaxGap {
			return
		}
		sameKeys := len(before.Anchors) == 0 || d.options.Anchors.Of(check.id).Descends(answer.Published, before.Anchors)
		switch {
		case err == nil && sameKeys:
			d.options.Anchors.Answered(check.id, check.home, check.domain, answer)
			found := *check
			g := d.past.byIssuer[check.id].Gaps[check.domain]
			found.name, found.renamed, found.usedNames = g.Name, g.Renamed, g.UsedNames
			found.anchors = answer.Published
			found.resume(before)
			found.tokenFound(now)
			d.endSighting(&found, now)
		case err != nil || len(answer.Undecided) > 0:
			check.due = now.Add(d.backoff(check.failures))
			check.failures++
		}
	})
}

// askFormerKeys asks a former domain for the issuer's keys, without which a signed change does not count.
// Package anchors asks too, as soon as it knows the issuer, but after a failure only on the next day.
func (d *Directory) askFormerKeys(ctx context.Context, check *domainCheck) {
	known := d.options.Anchors.Of(check.id)
	if known == nil || slices.Contains(known.Domains(), check.domain) {
		return
	}
	record, _, err := d.options.Store.Issuer(ctx, check.id)
	if err != nil {
		d.options.Logger.Warn("cannot read the issuer's record", "issuer", check.id, "error", err)
		return
	}
	answer := anchors.Ask(ctx, d.options.Keys, check.domain, record, d.options.Now())
	d.options.Anchors.Answered(check.id, check.home, check.domain, answer)
}

// lookBackUnprompted does at a mirror's regular check what a look-up causes at any other node.
func (d *Directory) lookBackUnprompted(ctx context.Context, id string) {
	if !d.options.Unprompted {
		return
	}
	record, periods, err := d.read(ctx, id, nil)
	if err != nil {
		d.options.Logger.Debug("cannot read an issuer's earlier domains", "issuer", id, "error", err)
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.lookBackAll(record, d.closeGaps(id, periods), d.options.Now())
}
