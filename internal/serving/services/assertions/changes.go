package assertions

import (
	"context"
	"encoding/hex"
	"fmt"
	"slices"

	"mirnode/internal/base/strictjson"
	"mirnode/internal/serving/view"
	"mirnode/store"
)

// This file writes the pages of the list of changes. Package changelist keeps the order of the files,
// and changesfile.go says what the list shows of each.

// ChangesPart declares the background work that keeps the list of changes current, in a process with
// the given role. Call it before the first request. Without it, only requests advance the list.
func (s *Service) ChangesPart(role view.Role) view.Part {
	part := s.changes.Part(role)
	part.Learned = s.countNews
	return part
}

// ChangedFiles returns how many files the list of changes holds in memory.
func (s *Service) ChangedFiles() int { return s.changes.Files() }

// AppendChanges appends a page of the list that client.Changes describes. The page ends with the file
// that brings it to limit statements or files (1 to MaxListed). An invalid limit or cursor is a refusal.
func (s *Service) AppendChanges(ctx context.Context, b []byte, limit int, cursor string) ([]byte, error) {
	if limit < 1 || limit > MaxListed {
		return b, invalid("ask for fewer at a time", "limit is %d, but must be 1 to %d", limit, MaxListed)
	}
	behind, err := s.changes.Update(ctx)
	if err != nil {
		return b, err
	}
	revision, err := s.openChangesCursor(ctx, cursor)
	if err != nil {
		return b, err
	}
	waiting := s.changes.After(revision, limit+1)
	files := []string{}
	var statements []listedStatement
	for _, entry := range waiting {
		if max(len(files), len(statements)) >= limit {
			break
		}
		file, err := s.readListedFile(ctx, entry.File)
		if err != nil && !store.RecordDamaged(err) {
			return b, err
		}
		statements = append(statements, file.warnings()...)
		files = append(files, hex.EncodeToString(entry.File[:]))
		revision = entry.Revision
	}
	if b, err = s.appendListed(ctx, append(b, `{"changes":[`...), statements); err != nil {
		return b, err
	}
	next, err := s.sealChangesCursor(ctx, revision)
	if err != nil {
		return b, err
	}
	hashes, _ := strictjson.Marshal(files) // texts cannot fail
	b = fmt.Appendf(b, `],"files":%s,"cursor":"%s","more":%t`, hashes, next, behind || len(files) < len(waiting))
	blocks, err := s.blocks.About(ctx, store.AnyContentCode())
	return append(appendBlocks(b, blocks), '}'), err
}

// appendListed writes statements as changes, separated by commas.
func (s *Service) appendListed(ctx context.Context, b []byte, statements []listedStatement) ([]byte, error) {
	start := len(b)
	for _, statement := range statements {
		state, err := s.held(ctx, statement.id)
		if err != nil && !store.RecordDamaged(err) {
			return b, err
		}
		if state == nil { // it has just been purged, so its file will be listed again
			continue
		}
		if len(b) > start {
			b = append(b, ',')
		}
		b = strictjson.AppendString(append(b, `{"domain":`...), statement.Said.Domain)
		if b, err = s.appendOne(ctx, append(b, `,"assertion":`...), state); err != nil {
			return b, err
		}
		codes, _ := strictjson.Marshal(slices.Compact(slices.Sorted(slices.Values(statement.Codes)))) // texts cannot fail
		b = fmt.Appendf(b, `,"codes":%s,"inForce":%t}`, codes, statement.InForce)
	}
	return b, nil
}
