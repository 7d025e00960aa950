package lease

import (
	"errors"
	"fmt"
	"time"

	"mirnode/internal/serving/rules/problems"
	"mirnode/store/kv/postgres"
)

// ErrNoWrites begins the errors of Lapsed. A holder whose commits have stalled announces its text, which other
// processes compare.
var ErrNoWrites = errors.New("the database takes no writes")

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
		return fmt.Errorf("%w, because it is read-only", ErrNoWrites)
	case postgres.IsLogInRefused(fault):
		return errors.New(problems.SaysLogInFailed)
	case k.db.Silent():
		return fmt.Errorf("%w, because it does not answer", ErrNoWrites)
	case unsafe != nil:
		return fmt.Errorf("%w, because %w", ErrNoWrites, unsafe)
	}
	return ErrNoWrites
}

// Fault returns the error of the last step, or nil. It is only for the operator.
func (k *Keeper) Fault() error {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.fault
}
