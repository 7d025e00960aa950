package store

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"mirnode/internal/format/damage"
	"mirnode/store/internal/logdb"
	"mirnode/store/internal/scrub"
	"mirnode/store/kv"
)

// DB returns log.db, for backups. It must only be read.
func (s *Store) DB() kv.DB { return s.db.DB }

// Check reads everything: each record must have the hash that its log entry names, and the entries of each log must
// make the root of its checkpoint. It verifies no signatures. Unlike Scrub, it also fails for a damaged record.
func (s *Store) Check(ctx context.Context) error {
	report, err := s.Scrub(ctx)
	if err == nil && report.Lacks() {
		return errors.New(strings.Join(report.Lines(), "; "))
	}
	return err
}

// Scrub reads everything, mends what needs no peer, and reports the damage that it has found. Records
// that stay damaged are known from then on, so that mirrors fetch them. An error other than the
// context's means that a restore would refuse the data, and a *CorruptError also ends all writes.
func (s *Store) Scrub(ctx context.Context) (damage.Report, error) {
	var found scrub.Findings
	err := s.view(ctx, func(tx kv.Tx) (err error) {
		found, err = scrub.Run(ctx, s.db.Path, tx)
		return err
	})
	for _, seq := range found.Damaged {
		_, _ = s.db.Record(seq) // which notes the damage, unless the record has been mended meanwhile
	}
	for _, span := range found.Lost {
		s.logs.rebuilt.SetLost(span, true)
	}
	for i := range found.Logs {
		if log := s.logs.numbered(found.Logs[i].Number); log != nil {
			s.writeMended(log, found.Logs[i].Mended)
		}
	}
	if err := s.placeAgain(ctx, found.Unplaced); err != nil {
		s.logger.Warn("damaged log positions could not be repaired", "error", err)
	}
	if found.Terms {
		s.db.Damage.NoteDamagedTerms()
	}
	if found.Terms || found.Codes {
		s.deriveAtNextStart()
	}
	s.mendFound()
	if left := len(slices.DeleteFunc(found.Damaged, s.readable)); left < found.Records {
		found.Harmless = append(found.Harmless, fmt.Sprintf("damaged records were repaired: %d", found.Records-left))
		found.Records = left
	}
	return found.Report, err
}

// Inspect is [Store.Scrub] for a view of a log.db of any release, whose store need not be open. It
// changes nothing. It also returns the logs, with only their origins, sizes, checkpoints and OfPeer.
func Inspect(ctx context.Context, view kv.Tx) (_ damage.Report, logs []LogStatus, _ error) {
	found, err := scrub.Run(ctx, logdb.Name, view)
	for i := range found.Logs {
		log := &found.Logs[i]
		logs = append(logs, LogStatus{Origin: log.Name, Size: log.Size, Checkpoint: log.Checkpoint})
	}
	markLogsOfPeers(view, logs)
	return found.Report, logs, err
}
