package issuer

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"net/url"
	"slices"
	"strconv"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/format/vindex"
	"mirnode/protocol"
)

// routineKinds are the frequent kinds of entries that a move never affects. api/pages/portal/js/move.js has
// the same list.
var routineKinds = []protocol.Kind{
	protocol.KindClaim, protocol.KindPrivateClaim, protocol.KindObservation, protocol.KindDomainSighting,
	protocol.KindConfirmation, protocol.KindDescriptor, protocol.KindAuditRoot, protocol.KindIndexRoot,
}

// provableSize returns how many of the size entries of the old home's log a move should recognise.
//
// A proof needs a signed index of all those entries, and a home that has closed never signs one for its
// last few. So the move ends where the index does, if only routine entries follow. In any other case,
// and after any failure, it keeps all entries, because losing a statement is worse than losing a proof.
func (m *migration) provableSize(size uint64) uint64 {
	origin := m.move.Log.String()
	index, _, err := cli.Get[client.IndexHeads](m.home, "/log/index?logs="+url.QueryEscape(origin))
	if err != nil || len(index.Heads) == 0 {
		return size
	}
	head, _, err := vindex.ReadHead([]byte(index.Heads[0].Head))
	if err != nil || head.Size >= size {
		return size
	}
	tail := m.entryKinds(m.home, logEnd{m.move.Log, size}, head.Size)
	if tail == nil || slices.ContainsFunc(tail, affectedByMove) {
		return size
	}
	return head.Size
}

func affectedByMove(kind protocol.Kind) bool { return !slices.Contains(routineKinds, kind) }

// entryKinds returns the kinds of a log's entries from start to end, or nil unless the node sends them
// all in one answer.
func (m *migration) entryKinds(node *cli.Client, end logEnd, start uint64) (kinds []protocol.Kind) {
	tail, err := node.Do(m.cmd.Context(), client.Request{
		Path:  fmt.Sprintf("/mirror/%x/entries", sha256.Sum256([]byte(end.log.String()))),
		Query: url.Values{"start": {strconv.FormatUint(start, 10)}, "end": {strconv.FormatUint(end.size, 10)}},
	})
	if err != nil {
		return nil
	}
	for line := range bytes.Lines(tail.Body) {
		if entry, err := protocol.ParseEntry(bytes.TrimSpace(line)); err == nil {
			kinds = append(kinds, entry.Kind)
		}
	}
	if start+uint64(len(kinds)) != end.size {
		return nil
	}
	return kinds
}
