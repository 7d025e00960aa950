package lease

import (
	"errors"
	"fmt"
	"time"

	"mirnode/store/kv/postgres"
)

var errLapsed = errors.New("the database takes no writes")

// Lapsed returns an error once no process has renewed the lease for 30 seconds, which is longer than any takeover
// needs. Anybody may read the error.
func (k *Keeper) Lapsed() error {
	k.mu.Lock()
	renewed, fault := k.renewed, k.fault
	k.mu.Unlock()
	switch unsafe := k.db.Unsafe(); {
	case time.Since(renewed) < takeoverWithin:
		return nil
	case postgres.IsReadOnly(fault):
		return fmt.Errorf("%w, because it is read-only", errLapsed)
	case k.db.Silent():
		return fmt.Errorf("%w, because it does not answer", errLapsed)
	case unsafe != nil:
		return fmt.Errorf("%w, because %w", errLapsed, unsafe)
	}
	return errLapsed
}
