package events

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/moderation/restore"
)

// Visibility is an issuer's choice for its future events. Its values are a stored format.
type Visibility string

// The choices. Events are private unless an issuer has chosen public ones.
const (
	Unchosen Visibility = ""        // only for [Service.Begin]
	Public   Visibility = "public"  // the claims go to every node
	Private  Visibility = "private" // the claims stay at this node, whose log has only commitments
)

func (p place) visibilityKey() restore.Key {
	return restore.EventVisibility.Key(p.issuer, p.domain)
}

// Visibility returns Public if an issuer has chosen that for a domain, and otherwise Private. The journal
// of revocations comes first, because a restored backup from before a later choice would publish private
// events. For the same reason, a choice does not count if the journal may have lost a later one.
func (s *Service) Visibility(issuer, domain string) Visibility {
	at, journal := place{issuer, domain}, s.options.Revocations
	chosen := cmp.Or(Visibility(journal.State(at.visibilityKey())), cmp.Or(s.stored(at), &stored{}).Visibility)
	if chosen == Public && !journal.Doubts(at.visibilityKey()) {
		return Public
	}
	return Private
}

// storeDefaults writes the visibility into the documents that have none, because earlier programs take
// that for public. It also saves the moment of the upgrade (see document.TraitsSince).
func (s *Service) storeDefaults(ctx context.Context) error {
	for issuer, d := range maps.Clone(s.documents) {
		for domain, kept := range d.Domains {
			if kept.Visibility != Unchosen && !d.TraitsSince.IsZero() {
				continue
			}
			if err := s.change(ctx, place{issuer, domain}, func(*stored) error { return nil }); err != nil {
				return err
			}
		}
	}
	return nil
}

// Domains returns the present and earlier domains for which the node keeps an issuer's keys or secret, in no order.
func (s *Service) Domains(issuer string) []string {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if d := s.documents[issuer]; d != nil {
		return slices.Collect(maps.Keys(d.Domains))
	}
	return nil
}

// Begin makes a signing key for a domain of an issuer, and a subject secret, unless there are such.
// The choice applies to the events that are sent from then on, and Unchosen keeps the earlier one. It
// also outlasts [Service.Withdraw].
func (s *Service) Begin(ctx context.Context, issuer, domain string, chosen Visibility) error {
	if chosen != Unchosen && chosen != Public && chosen != Private {
		return refusal.New(refusal.Invalid, `send {"visibility":"private"} or {"visibility":"public"}`,
			"visibility must be private or public")
	}
	at := place{issuer, domain}
	if chosen == Unchosen && len(s.Keys(issuer, domain)) > 0 {
		return nil
	}
	// One change makes the key and the choice, so no event can be signed in between.
	return s.change(ctx, at, func(kept *stored) error {
		if err := s.begin(kept, at); err != nil || chosen == Unchosen {
			return err
		}
		kept.Visibility = chosen
		return s.recordChoice(ctx, at, chosen)
	})
}

// recordChoice writes a choice into the journal of revocations.
func (s *Service) recordChoice(ctx context.Context, at place, chosen Visibility) error {
	journal, key := s.options.Revocations, at.visibilityKey()
	if journal.Doubts(key) { // the journal dates only changes
		if err := journal.Record(ctx, restore.States{key: string(Private)}); err != nil {
			return err
		}
	}
	states := restore.States{key: string(chosen)}
	if chosen == Private { // a return to an earlier domain must not publish events
		for _, earlier := range s.Domains(at.issuer) {
			states[place{at.issuer, earlier}.visibilityKey()] = string(Private)
		}
	}
	return journal.Record(ctx, states)
}

// KeepsPrivate reports whether the node signs an issuer's events for a domain, or has done so, and keeps
// new ones private.
func (s *Service) KeepsPrivate(issuer, domain string) bool {
	return s.stored(place{issuer, domain}) != nil && s.Visibility(issuer, domain) == Private
}

// AnyKeepsPrivate is [Service.KeepsPrivate] for any issuer. An issuer can have a key for a domain that is
// not its own, so the key must have been used or published.
func (s *Service) AnyKeepsPrivate(domain string) bool {
	s.mu.RLock()
	issuers := slices.Collect(maps.Keys(s.documents))
	s.mu.RUnlock()
	isPublished := func(k storedKey) bool { return !k.Seen.IsZero() }
	return slices.ContainsFunc(issuers, func(issuer string) bool {
		kept := s.stored(place{issuer, domain})
		return kept != nil && (kept.Used || slices.ContainsFunc(kept.Keys, isPublished)) &&
			s.Visibility(issuer, domain) == Private
	})
}
