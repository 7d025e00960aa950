package logindex

import (
	"cmp"
	"context"
	"encoding/hex"
	"math"
	"net/url"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/format/vindex"
	"mirnode/protocol"
	"mirnode/store"
)

// This file signs the selections (see [vindex.Selection]) of the node's own logs, and fetches those of
// other logs from their nodes.

const (
	// maxSelections bounds the selections that are remembered, and maxAsked those that one proof asks for.
	maxSelections = 1024
	maxAsked      = 4
	// selectionPause is the least time between two requests for the same selection.
	selectionPause = time.Second
)

// question names a selection.
type question struct{ origin, artifact, issuer string }

// asked is the latest selection that is known for a question, and when it was last asked for.
type asked struct {
	selection *vindex.Selection // nil if there is none
	at        time.Time
}

var errNoSelection = refusal.New(refusal.NotFound, "ask the node that writes the log, once it has caught up",
	"this node cannot say which of that log's assertions belong to the issuer")

// Selection signs which assertions in one of the node's own logs an issuer has made about a file. The
// error is a refusal if the node might lack one of them, or else that of the store.
func (s *Service) Selection(ctx context.Context, origin string, artifact [32]byte, issuer string) (string, error) {
	logs, _ := s.choose(ctx, []string{origin})
	if len(logs) == 0 || !logs[0].own {
		return "", errNoSelection
	}
	// The size comes first, so that the store has every entry before it.
	status, _ := s.o.Store.LogStatus(origin)
	if status.Quarantined+status.Missing+status.Refused+status.GivenUp > 0 {
		return "", errNoSelection
	}
	items, whole, err := s.assertionsOf(ctx, origin, artifact, issuer)
	if err != nil {
		return "", err
	}
	// This comes last, because a purge may have begun meanwhile.
	if s.o.Blocks != nil {
		blocks, err := s.o.Blocks(ctx, issuer)
		if err != nil {
			return "", err
		}
		whole = whole && len(blocks) == 0
	}
	if !whole {
		return "", errNoSelection
	}
	selection, err := vindex.SignSelection(s.o.Signer, vindex.Selection{
		Origin: origin, Size: status.Processed, Artifact: hex.EncodeToString(artifact[:]), Issuer: issuer,
		Items: slices.DeleteFunc(items, func(item vindex.Item) bool { return item.Index >= status.Processed }),
	})
	return string(selection.Note), err
}

// assertionsOf returns the entries of a log that are an issuer's assertions about a file, in log order,
// and reports whether they all fit into a selection.
func (s *Service) assertionsOf(
	ctx context.Context, origin string, artifact [32]byte, issuer string,
) (items []vindex.Item, whole bool, err error) {
	var hashes []vindex.Hash
	query := store.ArtifactQuery{
		Issuer: issuer, Home: s.o.Origin.Domain, Limit: vindex.MaxItems, PerHome: vindex.MaxItems, Scan: math.MaxInt,
	}
	truncated, err := s.o.Store.VisitArtifact(ctx, artifact, query, func(a *store.AssertionState) {
		hashes = append(hashes, a.RecordHash)
	})
	if err != nil || truncated {
		return nil, false, err
	}
	for _, hash := range hashes {
		held, err := s.o.Store.Record(ctx, hash)
		if err != nil {
			return nil, false, err
		}
		if at, logged := positionIn(held.Positions, origin); logged {
			items = append(items, vindex.Item{Index: at.Index, Kind: protocol.KindAssertion, Record: hash})
		}
	}
	slices.SortFunc(items, func(a, b vindex.Item) int { return cmp.Compare(a.Index, b.Index) })
	return items, true, nil
}

func positionIn(positions []store.LogPosition, origin string) (store.LogPosition, bool) {
	at := slices.IndexFunc(positions, func(p store.LogPosition) bool { return p.Origin == origin })
	if at < 0 {
		return store.LogPosition{}, false
	}
	return positions[at], true
}

// renew gets newer selections, and reports whether there was one. A failure only leaves a proof as
// it was, so it is not reported. The caller must not hold the lock of a log.
func (s *Service) renew(ctx context.Context, questions []question) (renewed bool) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	for _, q := range questions[:min(len(questions), maxAsked)] {
		known, _ := s.selections.Get(q)
		if time.Since(known.at) < selectionPause {
			continue
		}
		s.selections.Add(q, asked{known.selection, time.Now()})
		if selection := s.askSelection(ctx, q); selection != nil {
			s.selections.Add(q, asked{selection, time.Now()})
			renewed = true
		}
	}
	return renewed
}

// askSelection returns a selection from the log's own node, or nil. Readers verify the signature.
func (s *Service) askSelection(ctx context.Context, q question) *vindex.Selection {
	l := find(s.all(), q.origin)
	var answer client.IndexSelection
	if l.own {
		artifact, _ := hex.DecodeString(q.artifact) // Query.Artifact is a hash
		answer.Selection, _ = s.Selection(ctx, q.origin, [32]byte(artifact), q.issuer)
	} else if s.o.Registry != nil && s.o.Signer != nil { // a mirror must not reveal the file
		query := url.Values{"log": {q.origin}, "hash": {q.artifact}, "issuer": {q.issuer}}
		for _, p := range s.o.Registry.Admitted() {
			if p.Domain == l.origin.Domain {
				_ = s.get(ctx, p, "/log/index/selection?"+query.Encode(), &answer) // it then stays empty
			}
		}
	}
	selection, _, err := vindex.ReadSelection([]byte(answer.Selection))
	if err != nil || (question{selection.Origin, selection.Artifact, selection.Issuer}) != q {
		return nil
	}
	return &selection
}
