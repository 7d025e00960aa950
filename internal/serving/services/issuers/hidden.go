package issuers

import (
	"context"
	"errors"
	"slices"
	"time"

	"mirnode/internal/base/dnswait"
	"mirnode/internal/serving/trust/quorum"
	"mirnode/internal/serving/view"
	"mirnode/protocol"
)

// A mirror runs on any network, whose resolver may hide a newsroom's whole domain. The mirror then takes the
// issuer's token on the word of its named nodes. Without a quorum, the domain counts as not answering.

// filtering is implemented by the [DNS] of a mirror.
type filtering interface {
	// Hidden reports whether the resolver may hide a whole domain. If so, it returns the fingerprints of the
	// keys that a quorum of the named nodes sees there now.
	Hidden(ctx context.Context, domain string) (isHidden bool, keys []string, _ error)
	// InSync returns the named nodes whose latest entries the mirror has.
	InSync() []string
}

// awaitWitnessesEvery is how often the mirror looks whether more named nodes can speak about a hidden domain.
const awaitWitnessesEvery = 2 * time.Second

var errHidden = errors.New("the resolver may be hiding the domain")

// askOrHear returns the domain's tokens, or else the issuer's token if the named nodes vouch for it.
func (d *Directory) askOrHear(ctx context.Context, check *domainCheck) (values []string, isHearsay bool, err error) {
	values, err = d.askForToken(ctx, check)
	resolver, isMirror := d.options.DNS.(filtering)
	if !isMirror || len(values) > 0 || errors.Is(err, ErrResolverDown) {
		return values, false, err
	}
	d.mu.Lock()
	dropped, keys, missedAt := check.dropped, check.keys, d.missedAt(check)
	d.mu.Unlock()
	inSync := resolver.InSync()
	seeing, hasEnded, failed := d.options.Attestations.stillSeeing(ctx, inSync, check, missedAt)
	if failed != nil {
		return nil, false, failed
	}
	if dropped || hasEnded {
		if errors.Is(err, dnswait.ErrBare) { // others have missed the token too
			err = nil
		}
		return nil, false, err
	}
	isHidden, published, failed := resolver.Hidden(ctx, check.domain)
	if !isHidden {
		return nil, false, errors.Join(err, failed)
	}
	// Nodes log a sighting only once while it lasts, so something else must show that it does so today.
	isCurrent := slices.Contains(inSync, check.home) ||
		slices.ContainsFunc(keys, func(key string) bool { return slices.Contains(published, key) })
	if isCurrent && quorum.New(d.options.Attestations.Quorum, quorum.ByZone, inSync...).Reached(seeing) {
		return []string{check.token()}, true, nil
	}
	if len(inSync) < len(d.options.Attestations.Observers()) {
		d.mu.Lock()
		defer d.mu.Unlock()
		d.unwitnessed[check] = len(inSync)
		d.wakeWitnesses.Send()
	}
	return nil, false, errHidden
}

// missedAt returns when this node itself found that a token is missing, or zero. The caller holds mu.
func (d *Directory) missedAt(check *domainCheck) time.Time {
	if check.misses > 0 {
		return check.lastAsked
	}
	if check.isConfirmed() {
		return time.Time{}
	}
	ended, _ := d.lastEnded(check.id, check.domain)
	return later(check.missingSince, ended.End)
}

// stillSeeing returns the observers whose sightings of a check's token last, and were logged after a
// time. If there are none, it reports whether any has logged an end. A record does not say which it is,
// but an observer logs the two kinds in turn, and a lasting sighting only after half a day.
func (a *Attestations) stillSeeing(
	ctx context.Context, observers []string, check *domainCheck, after time.Time,
) (seeing []string, hasEnded bool, _ error) {
	for _, observer := range observers {
		logged, err := a.readSightings(ctx, observer, check.id)
		if err != nil {
			return nil, false, err
		}
		logged = slices.DeleteFunc(logged, func(s receivedSighting) bool { return s.Domain != check.domain })
		slices.SortFunc(logged, func(a, b receivedSighting) int { return a.Until.Compare(b.Until) })
		logged = slices.CompactFunc(logged, func(a, b receivedSighting) bool { return a.Until.Equal(b.Until) })
		lasts := false
		for _, s := range logged {
			lasts = !lasts && s.Until.Sub(s.Since) >= sinceTolerance/2
		}
		hasEnded = hasEnded || (len(logged) > 0 && !lasts)
		if lasts && logged[len(logged)-1].Until.After(after) {
			seeing = append(seeing, observer)
		}
	}
	return seeing, hasEnded && len(seeing) == 0, nil
}

// awaitWitnesses checks hidden domains again once the mirror has caught up with more of its named nodes.
func (d *Directory) awaitWitnesses(context.Context) (time.Duration, error) {
	resolver, isMirror := d.options.DNS.(filtering)
	if !isMirror {
		return view.Idle, nil
	}
	witnesses := len(resolver.InSync())
	d.mu.Lock()
	defer d.mu.Unlock()
	for check, before := range d.unwitnessed {
		switch {
		case d.byIssuer[check.id] != check:
			delete(d.unwitnessed, check)
		case witnesses > before && check.index >= 0: // a running check would overwrite the time
			delete(d.unwitnessed, check)
			d.recheck(check)
		}
	}
	if len(d.unwitnessed) == 0 {
		return view.Idle, nil
	}
	return awaitWitnessesEvery, nil
}

// sightingLogged checks a hidden domain again, because a named node has news about it.
func (d *Directory) sightingLogged(observer string, s protocol.DomainSightingDraft) {
	if _, isMirror := d.options.DNS.(filtering); !isMirror {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if check := d.byIssuer[s.IssuerID]; check != nil && check.hidden && d.isNamed(observer) {
		d.recheck(check)
	}
}

// recheck has a check look for its token at once. The caller holds mu.
func (d *Directory) recheck(check *domainCheck) {
	check.doubted = true
	check.due = d.options.Now()
	d.reorder(check)
	d.wake.Send()
}
