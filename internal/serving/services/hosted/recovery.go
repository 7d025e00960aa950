package hosted

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/protocol"
	"mirnode/store"
)

// The log is authoritative for the issuers of this home. It may come back from peers without the
// documents, or begin again with another epoch. Both are repaired while the node runs: issuers
// without a document are found in the home's logs, and each issuer's record is appended to the
// current log.

// Logs reads the logs that have the records of this home's issuers; see *store.Store.
type Logs interface {
	// LogStatuses returns all logs that are held, a page at a time.
	LogStatuses(since uint64, limit int) (logs []store.LogStatus, next uint64)
	Entries(ctx context.Context, origin string, start, end uint64) ([]protocol.Entry, error)
	Record(ctx context.Context, hash [32]byte) (store.Record, error)
}

const (
	// searchedSpace is the space of the store's state that has how far each log was searched. The
	// name is stored, so it stays.
	searchedSpace = "accounts-found"
	// logsPage and entriesPage are how many logs and entries are read at a time.
	logsPage, entriesPage = 256, 1_000
	// maxLearned bounds the issuers that wait to be restored. If there are more, the logs are
	// searched again.
	maxLearned = 1_024
	// retryAfter is the wait after a failure, for example while an entry's log is not confirmed
	// yet.
	retryAfter = 10 * time.Second
)

// Learned is called with records that the store newly holds. It never blocks.
func (h *Issuers) Learned(r protocol.Record) {
	record, ok := r.(*protocol.Issuer)
	if !ok || record.Home != h.options.Home {
		return
	}
	h.mu.RLock()
	issuer := h.byID[record.ID]
	h.mu.RUnlock()
	if issuer != nil {
		if known := issuer.summary.Load(); known.sequence < record.Sequence { // the start may have missed it
			issuer.setSummary(record)
			h.partners.outdate()
			if known.domain != "" && issuer.mayHaveForgottenGap() {
				h.RecheckSoon(issuer.id)
			}
		}
		return
	}
	select {
	case h.learned <- record.ID:
	default:
		h.missed.Store(true)
	}
}

func (h *Issuers) knows(id string) bool {
	h.mu.RLock()
	defer h.mu.RUnlock()
	return h.byID[id] != nil
}

// syncWithLogs searches the logs, restores issuers that Learned reports, and appends each issuer's
// record to the current log.
func (h *Issuers) syncWithLogs(ctx context.Context) {
	searched, logged := false, false
	for {
		if !searched || h.missed.Swap(false) {
			searched = h.attempt(ctx, "cannot search the logs for issuers", h.search)
		}
		if !logged {
			logged = h.attempt(ctx, "cannot append issuers' records to the current log yet", h.logAll)
		}
		var retry <-chan time.Time
		if !searched || !logged {
			retry = time.After(retryAfter)
		}
		select {
		case <-ctx.Done():
			return
		case <-retry:
		case id := <-h.learned:
			logged = false
			searched = h.attempt(ctx, "cannot restore an issuer",
				func(ctx context.Context) error { return h.restore(ctx, id) }) && searched
		}
	}
}

func (h *Issuers) attempt(ctx context.Context, problem string, work func(context.Context) error) bool {
	err := work(ctx)
	if err != nil && ctx.Err() == nil && !errors.Is(err, store.ErrNotConfirmed) {
		h.options.Logger.Warn(problem, "error", err)
	}
	return err == nil
}

// search restores issuers of this home that its logs have and the documents lack. It continues
// where the last search ended, also after a restart.
func (h *Issuers) search(ctx context.Context) error {
	for since := uint64(0); ; {
		logs, next := h.options.Store.LogStatuses(since, logsPage)
		for i := range logs {
			origin, err := protocol.ParseOrigin(logs[i].Origin)
			if err != nil || origin.Domain != h.options.Home {
				continue
			}
			if err := h.searchLog(ctx, logs[i].Origin, logs[i].Processed); err != nil {
				return fmt.Errorf("%s: %w", logs[i].Origin, err)
			}
		}
		if len(logs) < logsPage {
			return nil
		}
		since = next
	}
}

// searchLog searches one log up to the entry end. If a body is not held yet, the next start
// searches again from there; until then Learned reports it.
func (h *Issuers) searchLog(ctx context.Context, origin string, end uint64) error {
	all, err := h.options.Store.State(searchedSpace)
	if err != nil {
		return err
	}
	from, _ := strconv.ParseUint(string(all[origin]), 10, 64) // 0 if there is none
	whole, searched := from, true
	for start := from; start < end; {
		entries, err := h.options.Store.Entries(ctx, origin, start, min(start+entriesPage, end))
		if err != nil {
			return err
		}
		if len(entries) == 0 {
			break
		}
		for i := range entries {
			if entries[i].Kind != protocol.KindIssuer {
				continue
			}
			held, err := h.searchRecord(ctx, entries[i].Record)
			if err != nil {
				return err
			}
			searched = searched && held
		}
		if start += uint64(len(entries)); searched {
			whole = start
		}
	}
	if whole == from {
		return nil
	}
	return h.options.Store.PutState(ctx, searchedSpace, origin, strconv.AppendUint(nil, whole, 10))
}

// searchRecord restores the issuer of a record, if the record is held.
func (h *Issuers) searchRecord(ctx context.Context, hash [32]byte) (held bool, err error) {
	record, err := h.options.Store.Record(ctx, hash)
	if _, erased := errors.AsType[*store.ErasedError](err); erased {
		return true, nil
	}
	if errors.Is(err, store.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	latest, err := protocol.ParseIssuer(record.Raw)
	if err != nil {
		return false, err
	}
	return true, h.restore(ctx, latest.ID)
}

// restore stores a document for an issuer of this home that has none, so that it is listed.
func (h *Issuers) restore(ctx context.Context, id string) error {
	select {
	case h.creating <- struct{}{}: // Create may be making this very issuer
		defer func() { <-h.creating }()
	case <-ctx.Done():
		return ctx.Err()
	}
	if h.knows(id) {
		return nil
	}
	record, _, err := h.options.Store.Issuer(ctx, id)
	if err != nil || record.Home != h.options.Home {
		return err
	}
	issuer, err := h.adopt(record)
	if _, full := errors.AsType[*refusal.Error](err); full {
		h.options.Logger.Warn("cannot restore an issuer of this home", "issuer", id, "error", err)
		return nil
	}
	if err != nil {
		return err
	}
	if err := issuer.acquire(ctx); err != nil {
		return err
	}
	defer issuer.release()
	return h.rewrite(ctx, issuer, func(*document) {})
}

// logAll appends the record of each issuer to the current log if it is not there: after a change of
// the log's epoch, some nodes never see the old log. What a crash interrupts is done at the next
// start.
func (h *Issuers) logAll(ctx context.Context) error {
	h.mu.RLock()
	list := make([]*hostedIssuer, 0, len(h.byID))
	for _, issuer := range h.byID {
		if !issuer.logged.Load() {
			list = append(list, issuer)
		}
	}
	h.mu.RUnlock()
	for _, issuer := range list {
		if err := h.logRecord(ctx, issuer); err != nil {
			return err
		}
	}
	return nil
}

func (h *Issuers) logRecord(ctx context.Context, issuer *hostedIssuer) error {
	if err := issuer.acquire(ctx); err != nil {
		return err
	}
	defer issuer.release()
	latest, record, err := h.options.Store.Issuer(ctx, issuer.id)
	if err != nil {
		return err
	}
	if !record.Own {
		if _, err := h.options.Store.AppendStatement(context.WithoutCancel(ctx), latest); err != nil {
			return err
		}
		h.options.Logger.Info("appended an issuer's record to the current log", "issuer", issuer.id)
	}
	issuer.logged.Store(true)
	return nil
}
