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

// The choices. Events are public until an issuer chooses.
const (
	Unchosen Visibility = ""
	Public   Visibility = "public"  // the claims go to every node
	Private  Visibility = "private" // the claims stay at this node, whose log has only commitments
)

func (p place) visibilityKey() restore.Key {
	return restore.EventVisibility.Key(p.issuer, p.domain)
}

// Visibility returns what an issuer has chosen for a domain. Until it chooses there, its events are private
// if they were private at an earlier domain.
func (s *Service) Visibility(issuer, domain string) Visibility {
	if chosen := s.choice(place{issuer, domain}); chosen != Unchosen {
		return chosen
	}
	if slices.ContainsFunc(s.Domains(issuer), func(other string) bool { return s.choice(place{issuer, other}) == Private }) {
		return Private
	}
	return Unchosen
}

// choice returns the choice for one domain. The journal of revocations comes first, because a restored
// backup from before the choice would otherwise publish private events.
func (s *Service) choice(at place) Visibility {
	recorded := Visibility(s.options.Revocations.State(at.visibilityKey()))
	return cmp.Or(recorded, cmp.Or(s.stored(at), &stored{}).Visibility)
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
// also outlasts [Service.Withdraw] and a change of domain.
func (s *Service) Begin(ctx context.Context, issuer, domain string, chosen Visibility) error {
	if chosen != Unchosen && chosen != Public && chosen != Private {
		return refusal.New(refusal.Invalid, `send {"visibility":"private"} or {"visibility":"public"}`,
			"visibility must be private or public")
	}
	at := place{issuer, domain}
	if kept := s.stored(at); kept != nil && len(kept.Keys) > 0 &&
		(chosen == Unchosen || chosen == s.choice(at)) {
		return nil
	}
	// One change makes the key and the choice, so no event can be signed in between.
	return s.change(ctx, at, func(kept *stored) error {
		if err := s.begin(kept, at); err != nil || chosen == Unchosen {
			return err
		}
		kept.Visibility = chosen
		// The earlier domains get the choice too, so that only the latest one is carried to the next domain.
		states := restore.States{at.visibilityKey(): string(chosen)}
		for _, earlier := range s.Domains(issuer) {
			states[place{issuer, earlier}.visibilityKey()] = string(chosen)
		}
		return s.options.Revocations.Record(ctx, states)
	})
}

// ChosePrivate reports whether any issuer has chosen private events for a domain.
func (s *Service) ChosePrivate(domain string) bool {
	var issuers []string
	s.mu.RLock()
	for issuer, d := range s.documents {
		if d.Domains[domain] != nil {
			issuers = append(issuers, issuer)
		}
	}
	s.mu.RUnlock()
	return slices.ContainsFunc(issuers, func(issuer string) bool { return s.Visibility(issuer, domain) == Private })
}
