package logindex

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/mod/sumdb/note"

	"mirnode/client"
	"mirnode/internal/base/contain"
	"mirnode/internal/format/vindex"
	"mirnode/internal/serving/peers"
	"mirnode/protocol"
)

// Registry knows the peers and the keys of logs. [*peers.Registry] implements it.
type Registry interface {
	Admitted() []peers.Peer
	KnownNodeOf(domain string) (peers.Peer, bool)
	Away(domain string) bool
	OriginKey(origin string) (note.Verifier, bool)
	Retired(origin string) (peers.RetiredLog, bool)
	Complain(domain string, err error)
}

// Client sends requests to peers. [*peers.Client] implements it.
type Client interface {
	Get(ctx context.Context, p peers.Peer, path string, limit int64) ([]byte, error)
	Post(ctx context.Context, p peers.Peer, path, contentType string, body []byte, limit int64) ([]byte, error)
}

const (
	// MaxEntries is the number of entries whose keys one request can ask for.
	MaxEntries = 256

	otherSources   = 2           // the peers that are asked besides a log's own node
	askPause       = time.Second // between requests for the head of a log that keeps changing
	requestTimeout = 5 * time.Second
	maxAnswerBytes = 9 << 20 // what POST /records/fetch sends at most, and a line more
)

// sources returns the peers to ask about a log: its own node if that is a peer, and a few others.
func (s *Service) sources(l *log) (list []peers.Peer) {
	if s.o.Registry == nil {
		return nil
	}
	all := s.o.Registry.Admitted()
	// The node of a relayed log is known while this node goes round a dead relay.
	if home, known := s.o.Registry.KnownNodeOf(l.origin.Domain); known {
		list = append(list, home)
	}
	for i, most := 0, len(list)+otherSources; i < len(all) && len(list) < most; i++ {
		// The node signs the keys of its own logs, so only the peers that its operator named may supply them.
		if p := all[(l.source+i)%len(all)]; p.Domain != l.origin.Domain && (p.Configured || !l.own) {
			list = append(list, p)
		}
	}
	return list
}

func (s *Service) get(ctx context.Context, p peers.Peer, path string, into any) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	data, err := s.o.Client.Get(ctx, p, path, maxAnswerBytes)
	if err != nil {
		return err
	}
	return json.Unmarshal(data, into)
}

// keysFromPeers sets the keys of rows whose bodies the store lacks, for example because it has refused
// or purged them. The bodies are read and not kept. Only if no peer has one are its keys borrowed.
func (s *Service) keysFromPeers(ctx context.Context, l *log, lacking []*row) error {
	sources := s.sources(l)
	for part := range slices.Chunk(lacking, MaxEntries) {
		var failed error
		for _, p := range sources {
			if len(part) > 0 {
				var err error
				part, err = s.fetchBodies(ctx, p, part)
				failed = cmp.Or(failed, err)
			}
		}
		for _, p := range sources {
			if len(part) > 0 {
				var err error
				part, err = s.borrowKeys(ctx, l, p, part)
				failed = cmp.Or(failed, err)
			}
		}
		if len(part) > 0 {
			l.source += otherSources
			return errors.Join(fmt.Errorf("entry %d: %w", part[0].Index, errNoKeys), failed)
		}
	}
	return nil
}

// fetchBodies derives the keys of the rows whose bodies a peer has, and returns the other rows.
func (s *Service) fetchBodies(ctx context.Context, p peers.Peer, rows []*row) (lacking []*row, err error) {
	hashes := make([]string, len(rows))
	for i, r := range rows {
		hashes[i] = hex.EncodeToString(r.Record[:])
	}
	request, err := json.Marshal(map[string][]string{"records": hashes})
	if err != nil {
		return rows, err
	}
	answer, err := s.o.Client.Post(ctx, p, "/records/fetch", "application/json", request, maxAnswerBytes)
	if err != nil {
		return rows, err
	}
	for _, r := range rows {
		var line []byte
		var record client.Record
		line, answer, _ = bytes.Cut(answer, []byte{'\n'})
		taken := false
		if json.Unmarshal(line, &record) == nil && record.Body != "" {
			taken, _ = contain.Value(s.o.Logger, func() (bool, error) { return r.takeBody([]byte(record.Body)), nil })
		}
		if !taken {
			lacking = append(lacking, r)
		}
	}
	return lacking, nil
}

// takeBody sets the row's keys, and reports false if its entry does not commit to the body.
func (r *row) takeBody(body []byte) bool {
	if sha256.Sum256(body) == r.Record {
		r.keys = vindex.KeysOf(r.Kind, body)
		return true
	}
	// A claim is hashed in its canonical form. It has none of the members that the index reads.
	claim, err := protocol.ParseClaim(body)
	return err == nil && claim.RecordHash() == r.Record
}

// borrowKeys takes a peer's word for the keys of rows, and returns the rows that it knows nothing of.
// The signed root later shows whether it told the truth.
func (s *Service) borrowKeys(ctx context.Context, l *log, p peers.Peer, rows []*row) (lacking []*row, err error) {
	indexes := make([]string, len(rows))
	for i, r := range rows {
		indexes[i] = strconv.FormatUint(r.Index, 10)
	}
	var answer client.IndexedEntries
	path := "/log/index/keys?log=" + url.QueryEscape(l.name) + "&entries=" + strings.Join(indexes, ",")
	if err := s.get(ctx, p, path, &answer); err != nil {
		return rows, err
	}
	entries := answer.Entries[:min(len(answer.Entries), len(rows))]
	for _, r := range rows {
		at := slices.IndexFunc(entries, func(e client.IndexedEntry) bool { return e.Index == r.Index })
		if at >= 0 {
			r.keys, r.borrowed = decodeKeys(entries[at].Keys)
		}
		if !r.borrowed {
			lacking = append(lacking, r)
		}
	}
	return lacking, nil
}

func decodeKeys(texts []string) (keys []vindex.Key, ok bool) {
	for _, text := range texts {
		key, err := hex.DecodeString(text)
		if err != nil || len(key) != hashBytes || len(keys) == vindex.MaxKeys {
			return nil, false
		}
		keys = append(keys, vindex.Key(key))
	}
	return keys, true
}

// Keys returns the keys of up to [MaxEntries] entries of a log, in log order. It leaves out the entries
// that the index does not cover or has not reached. A nil Service knows none.
func (s *Service) Keys(ctx context.Context, origin string, indexes []uint64) (client.IndexedEntries, error) {
	answer := client.IndexedEntries{Entries: []client.IndexedEntry{}}
	logs, _ := s.choose(ctx, []string{origin})
	if len(logs) == 0 {
		return answer, nil
	}
	l := logs[0]
	l.mu.RLock()
	unsaved, stored := l.unsaved, l.stored
	l.mu.RUnlock()
	var rows []row
	var end uint64
	for _, index := range slices.Compact(slices.Sorted(slices.Values(indexes))) {
		if index >= stored {
			rows = unsaved
		} else if index >= end {
			segments, err := s.o.Store.IndexRows(ctx, origin, index, 1)
			if err != nil || len(segments) == 0 {
				return answer, err
			}
			_, end, rows, _ = decodeRows(segments[0]) // a damaged segment has no rows
		}
		at, found := slices.BinarySearchFunc(rows, index, func(r row, n uint64) int { return cmp.Compare(r.Index, n) })
		if !found || rows[at].Kind == protocol.KindIndexRoot {
			continue
		}
		entry := client.IndexedEntry{Index: index, Keys: []string{}}
		for _, key := range rows[at].keys {
			entry.Keys = append(entry.Keys, hex.EncodeToString(key[:]))
		}
		answer.Entries = append(answer.Entries, entry)
	}
	return answer, nil
}
