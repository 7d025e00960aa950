package mirror

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/mod/sumdb/note"

	"mirnode/internal/serving/peers"
	"mirnode/protocol"
	"mirnode/translog"
)

// remoteLog is a log as one peer serves it: the peer's own, or its mirror of another node's.
type remoteLog struct {
	m      *Mirror
	peer   peers.Peer
	origin protocol.Origin
	prefix string // of its paths: "/log" or "/mirror/{hex}"
	key    note.Verifier
	tail   tail // set before a pull runs

	interrupted error // why the last answer of entries broke off; owned by the caller of entries
}

func (m *Mirror) remote(p peers.Peer, origin protocol.Origin, key note.Verifier) *remoteLog {
	prefix := "/log"
	if p.Origin != origin {
		prefix = hashPath(origin)
	}
	return &remoteLog{m: m, peer: p, origin: origin, prefix: prefix, key: key}
}

// invalid makes an InvalidDataError about the peer.
func (r *remoteLog) invalid(format string, args ...any) error {
	return invalidData(r.peer.Domain, format, args...)
}

// get sends a GET request, within CallTimeout.
func (m *Mirror) get(ctx context.Context, p peers.Peer, path string, limit int64) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, m.limits.CallTimeout)
	defer cancel()
	data, err := m.client.Get(ctx, p, path, limit)
	return data, m.checkSize(p, path, err)
}

func (m *Mirror) post(
	ctx context.Context, p peers.Peer, path, contentType string, body []byte, limit int64,
) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, m.limits.CallTimeout)
	defer cancel()
	data, err := m.client.Post(ctx, p, path, contentType, body, limit)
	return data, m.checkSize(p, path, err)
}

// checkSize turns the error of an answer that is larger than any honest one into an
// InvalidDataError. It returns other errors unchanged.
func (m *Mirror) checkSize(p peers.Peer, path string, err error) error {
	if large, ok := errors.AsType[*peers.TooLargeError](err); ok {
		return m.invalid(p.Domain, "its answer to %s has more than %d bytes", path, large.Limit)
	}
	return err
}

// checkpoint reads the log's newest checkpoint and checks the origin's signature. The error is
// ErrBehind if the peer does not mirror the log.
func (r *remoteLog) checkpoint(ctx context.Context) (translog.Checkpoint, error) {
	data, err := r.m.get(ctx, r.peer, r.prefix+"/checkpoint", translog.MaxNoteBytes)
	if status, ok := errors.AsType[*peers.StatusError](err); ok && status.Code == 404 {
		return translog.Checkpoint{}, ErrBehind
	}
	if err != nil {
		return translog.Checkpoint{}, fmt.Errorf("reading the checkpoint of %s at %s: %w", r.origin, r.peer.Domain, err)
	}
	return r.parseCheckpoint(data)
}

func (r *remoteLog) parseCheckpoint(data []byte) (translog.Checkpoint, error) {
	c, err := translog.ParseCheckpoint(data, r.key)
	if err != nil {
		if name, _ := translog.NoteOrigin(data); r.m.noteNextLog(r.peer, name) ||
			r.origin != r.m.own.Origin && underOtherKey(r.peer, data, r.key) {
			return translog.Checkpoint{}, ErrBehind
		}
		return translog.Checkpoint{}, fmt.Errorf("%w%.0w", r.invalid("its checkpoint of %s: %v", r.origin, err), err)
	}
	return c, nil
}

// entries reads entries from start up to end. It returns at least one, or ErrBehind. The peer may
// return fewer than were asked for. If its answer breaks off, the whole entries are returned, and the
// next call returns the error.
func (r *remoteLog) entries(ctx context.Context, start, end uint64) ([]protocol.Entry, error) {
	if n := uint64(len(r.tail.entries)); n > 0 && start == r.tail.start {
		return r.tail.entries[:min(n, end-start)], nil
	}
	if r.interrupted != nil {
		return nil, r.interrupted
	}
	portion := min(end-start, uint64(r.m.entryPortions.of(r.peer.Domain)))
	if start+portion < end {
		end = start + portion
		if portion >= translog.TileWidth {
			end -= end % translog.TileWidth // proving such a size takes no further tile of leaves
		}
	}
	began := time.Now()
	data, err := r.m.get(ctx, r.peer, fmt.Sprintf("%s/entries?start=%d&end=%d", r.prefix, start, end), maxRangeBytes)
	if ctx.Err() == nil {
		r.m.entryPortions.measure(r.peer.Domain, int(portion), int(portion), time.Since(began), err)
	}
	data = usableLines(data, err)
	if err != nil {
		err = fmt.Errorf("reading entries of %s at %s: %w", r.origin, r.peer.Domain, err)
	}
	if len(data) == 0 {
		return nil, cmp.Or(err, ErrBehind)
	}
	r.interrupted = err
	entries := make([]protocol.Entry, 0, min(end-start, uint64(len(data)/100)+1))
	for len(data) > 0 {
		line, rest, whole := bytes.Cut(data, []byte{'\n'})
		data = rest
		if uint64(len(entries)) == end-start {
			return nil, r.invalid("it returned more entries of %s than the %d asked for", r.origin, end-start)
		}
		entry, err := protocol.ParseEntry(line)
		if err != nil || !whole {
			return nil, r.invalid("entry %d of %s is malformed: %v", start+uint64(len(entries)), r.origin, err)
		}
		entries = append(entries, entry)
	}
	return entries, nil
}

// ReadTile implements translog.TileReader. The caller must authenticate the tile.
func (r *remoteLog) ReadTile(ctx context.Context, t translog.Tile) ([]byte, error) {
	want := t.Width * translog.HashSize
	data, err := r.m.get(ctx, r.peer, r.prefix+"/"+t.Path(), translog.TileWidth*translog.HashSize)
	if status, ok := errors.AsType[*peers.StatusError](err); ok && status.Code == 404 && t.Width < translog.TileWidth {
		t.Width = translog.TileWidth // a log may delete a partial tile when it is full (c2sp.org/tlog-tiles)
		data, err = r.ReadTile(ctx, t)
	}
	if err != nil {
		return nil, err
	}
	if len(data) < want {
		return nil, r.invalid("%s of %s has %d bytes", t.Path(), r.origin, len(data))
	}
	return data[:want], nil
}
