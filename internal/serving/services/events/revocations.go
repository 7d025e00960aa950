package events

import (
	"bytes"
	"context"
	"maps"
	"slices"

	"mirnode/internal/serving/moderation/restore"
)

func (k storedKey) name() restore.Key { return restore.EventKey.Key(string(k.Public)) }

// retiredState is the state in the journal of a key that another one replaced.
const retiredState = "retired"

// recordRemovedKeys records the signing keys that a change is about to remove. before may be nil.
func (s *Service) recordRemovedKeys(ctx context.Context, before, after *stored) error {
	if before == nil {
		return nil
	}
	removed, state := restore.States{}, restore.Ended
	if len(after.Keys) > 0 {
		state = retiredState
	}
	for _, k := range before.Keys {
		stays := slices.ContainsFunc(after.Keys, func(other storedKey) bool { return bytes.Equal(other.Public, k.Public) })
		if !stays && !s.removed(k) {
			removed[k.name()] = state
		}
	}
	return s.options.Revocations.Record(ctx, removed)
}

func (s *Service) removed(k storedKey) bool { return s.options.Revocations.State(k.name()) != "" }

// ReapplyRevocations brings back the secrets and the erased users that Options.Revocations has, and
// removes the signing keys that it says were withdrawn or replaced. It returns the number of changes. The
// errors are those of the store.
func (s *Service) ReapplyRevocations(ctx context.Context) (changed int, _ error) {
	secrets, err := s.recoverSecrets(ctx)
	if err != nil {
		return secrets, err
	}
	users, err := s.recoverErasedUsers(ctx)
	changed = secrets + users
	if err != nil {
		return changed, err
	}
	s.mu.RLock()
	documents := maps.Clone(s.documents)
	s.mu.RUnlock()
	for issuer, d := range documents {
		for domain, kept := range d.Domains {
			if !slices.ContainsFunc(kept.Keys, s.removed) {
				continue
			}
			if err := s.change(ctx, place{issuer, domain}, s.removeKeys); err != nil {
				return changed, err
			}
			changed++
		}
	}
	return changed, nil
}

func (s *Service) removeKeys(kept *stored) error {
	for _, k := range kept.Keys {
		switch s.options.Revocations.State(k.name()) {
		case retiredState:
			kept.Retired = append(kept.Retired, k.Sealed)
		case restore.Ended: // as in Withdraw
			kept.Retired = nil
		}
	}
	kept.Keys = slices.DeleteFunc(kept.Keys, s.removed)
	kept.Retired = kept.Retired[max(0, len(kept.Retired)-maxRetired):]
	return nil
}
