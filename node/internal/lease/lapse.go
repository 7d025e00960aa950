package lease

import (
	"errors"
	"fmt"
	"time"
)

// readOnlyState is the SQLSTATE with which a read-only database refuses a write.
const readOnlyState = "25006"

var errLapsed = errors.New("the database takes no writes")

// sqlError is an error that the database has sent.
type sqlError interface {
	error
	SQLState() string
}

// Lapsed returns an error once no process has renewed the lease for 30 seconds, which is longer than any takeover
// needs. Anybody may read the error.
func (k *Keeper) Lapsed() error {
	k.mu.Lock()
	renewed, fault := k.renewed, k.fault
	k.mu.Unlock()
	refusal, isRefusal := errors.AsType[sqlError](fault)
	switch unsafe := k.db.Unsafe(); {
	case time.Since(renewed) < takeoverWithin:
		return nil
	case k.db.Silent():
		return fmt.Errorf("%w, because it does not answer", errLapsed)
	case isRefusal && refusal.SQLState() == readOnlyState:
		return fmt.Errorf("%w, because it is read-only", errLapsed)
	case unsafe != nil:
		return fmt.Errorf("%w, because %w", errLapsed, unsafe)
	}
	return errLapsed
}
