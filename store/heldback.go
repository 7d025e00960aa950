package store

import (
	"context"
	"slices"

	"mirnode/store/kv"
)

// HeldBack returns the origins of the logs with records of issuers (see [HomeLogOnly]) that are
// missing or in quarantine, sorted. It does not count postponed records, or those that were given up.
// It takes time in proportion to the number of waiting bodies. The errors are those of reading.
func (s *Store) HeldBack(ctx context.Context) (origins []string, err error) {
	var missing []*originLog
	quarantined := false
	s.logs.RLock()
	for _, log := range s.logs.all {
		if log.state.Missing > log.state.Postponed {
			missing = append(missing, log)
		}
		quarantined = quarantined || log.state.Quarantined > 0
	}
	s.logs.RUnlock()
	if len(missing) == 0 && !quarantined {
		return nil, nil
	}
	err = s.view(ctx, func(tx kv.Tx) error {
		// A revocation or a content code is in quarantine only while it waits for one of these.
		numbers, err := s.db.Backlog(tx).OfferingLogs()
		if err != nil {
			return err
		}
		for _, number := range numbers {
			if log := s.logs.numbered(number); log != nil {
				origins = append(origins, log.name)
			}
		}
		for _, log := range missing {
			for index := range s.db.Backlog(tx).MissingIn(log.number, false) {
				entry, err := s.missedEntry(log.entries(tx), log, index)
				if err != nil {
					return err
				}
				if HomeLogOnly(entry.Kind) {
					origins = append(origins, log.name)
					break
				}
			}
		}
		return nil
	})
	slices.Sort(origins)
	return slices.Compact(origins), err
}
