package issuer

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"net/url"
	"slices"
	"strconv"

	"mirnode/client"
	"mirnode/internal/command/cli"
	"mirnode/internal/format/vindex"
	"mirnode/protocol"
)

// routineKinds are the frequent kinds of entries that a move never affects. pages/portal/js/move.js has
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
	tail, err := m.home.Do(m.cmd.Context(), client.Request{
		Path:  fmt.Sprintf("/mirror/%x/entries", sha256.Sum256([]byte(origin))),
		Query: url.Values{"start": {strconv.FormatUint(head.Size, 10)}, "end": {strconv.FormatUint(size, 10)}},
	})
	if err != nil {
		return size
	}
	var routine uint64
	for line := range bytes.Lines(tail.Body) {
		entry, err := protocol.ParseEntry(bytes.TrimSpace(line))
		if err == nil && slices.Contains(routineKinds, entry.Kind) {
			routine++
		}
	}
	if head.Size+routine != size {
		return size
	}
	return head.Size
}
