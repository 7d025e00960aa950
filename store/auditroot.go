package store

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"

	"mirnode/internal/base/initiative"
	"mirnode/protocol"
	"mirnode/translog"
)

// Where the state has the last AuditRoot.
const auditRootSpace, auditRootKey = "audit", "root"

// AuditRoot is a root of the node's access log, and its entry in the local log.
type AuditRoot struct {
	Root translog.Hash
	LogPosition
}

// AppendAuditRoot appends an entry of protocol.KindAuditRoot to the local log, and returns when it is
// safe on disk. The entry has the root in place of a record's hash, and no body. After an error of
// the context nothing is written. Errors: ErrInvalid without a local log, and those of AppendClaim.
func (s *Store) AppendAuditRoot(ctx context.Context, root translog.Hash) (logged AuditRoot, err error) {
	if s.logs.local.Load() == nil {
		return logged, fmt.Errorf("%w: the node has no log", ErrInvalid)
	}
	err = s.submit(ctx, &request{weight: 1, waitForResult: true, work: func(t *transaction) (refused, failed error) {
		if err := cmp.Or(s.localReady(), initiative.Held(ctx)); err != nil {
			return err, nil
		}
		p, err := t.appendEntry(protocol.KindAuditRoot, root)
		if err != nil {
			return nil, err
		}
		logged = AuditRoot{root, s.logs.exportedPosition(p)}
		value, err := json.Marshal(logged)
		if err != nil {
			return nil, err
		}
		return t.putState(auditRootSpace, auditRootKey, value)
	}}).err
	return logged, err
}

// LastAuditRoot returns what AppendAuditRoot wrote last, or the zero value. With it a caller that
// crashed finds out whether its root was logged.
func (s *Store) LastAuditRoot() (last AuditRoot, err error) {
	values, err := s.State(auditRootSpace)
	if value := values[auditRootKey]; err == nil && value != nil {
		err = json.Unmarshal(value, &last)
	}
	return last, err
}
