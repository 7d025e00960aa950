package events

import (
	"context"
	"maps"
	"slices"

	"mirnode/internal/revocation"
)

func (k storedKey) name() revocation.Key { return revocation.EventKey.Key(string(k.Public)) }

// access returns the signing keys as the journal knows them. s may be nil.
func (s *stored) access() revocation.States {
	access := revocation.States{}
	if s != nil {
		for _, k := range s.Keys {
			access[k.name()] = revocation.Active
		}
	}
	return access
}

// ReapplyRevocations removes the signing keys that Options.Revocations says were withdrawn or
// replaced, and returns for how many domains it did that. The errors are those of the store.
func (s *Service) ReapplyRevocations(ctx context.Context) (changed int, _ error) {
	s.mu.RLock()
	documents := maps.Clone(s.documents)
	s.mu.RUnlock()
	ended := func(k storedKey) bool { return s.options.Revocations.Ended(k.name()) }
	for issuer, d := range documents {
		for domain, kept := range d.Domains {
			if !slices.ContainsFunc(kept.Keys, ended) {
				continue
			}
			err := s.change(ctx, place{issuer, domain}, func(kept *stored) error {
				kept.Keys = slices.DeleteFunc(kept.Keys, ended)
				return nil
			})
			if err != nil {
				return changed, err
			}
			changed++
		}
	}
	return changed, nil
}
