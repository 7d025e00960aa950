package mirror

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"sync"
	"time"

	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// witnessSpace is the state that holds, for each origin, the checkpoint that this node last
// cosigned on request.
const witnessSpace = "witness"

// witnessCatchUp is how long a request for a cosignature may wait for the mirror.
const witnessCatchUp = 2 * time.Second

// witnessState remembers what this node cosigned on request. [Mirror.cosignedLast] also considers
// the cosignatures of pulls. The zero value is ready.
type witnessState struct {
	// by origin; the holder compares with the last cosigned checkpoint, stores the next and signs
	// it
	logLocks originLocks

	mu       sync.Mutex
	cosigned map[string]signedSize // owned by mu; by origin; nil: not read yet
}

// signedSize is a checkpoint that this node cosigned.
type signedSize struct {
	Size uint64        `json:"size"`
	Root translog.Hash `json:"root"`
}

// AddCheckpoint implements add-checkpoint of c2sp.org/tlog-witness. It takes the request's body,
// and returns the answer's body and HTTP status. With 200 the body is signature lines. With 409 it
// is the size that this node cosigned last, of content type text/x.tlog.size. Otherwise the body
// is empty, and err is an explanation for the sender.
//
// A node is a witness only for the logs that it mirrors, and answers 404 for any other log.
//
// This node cosigns a checkpoint only when its mirror durably holds all entries under it, with the
// same root. A mirror that is behind is pulled first, for up to two seconds; then the answer is
// 503.
func (m *Mirror) AddCheckpoint(ctx context.Context, body []byte) (answer []byte, status int, err error) {
	request, err := translog.ParseAddCheckpoint(body)
	if err != nil {
		return nil, http.StatusBadRequest, err
	}
	name, err := translog.NoteOrigin(request.Note)
	if err != nil {
		return nil, http.StatusBadRequest, err
	}
	key, ok := m.registry.OriginKey(name)
	origin, parseErr := protocol.ParseOrigin(name)
	if !ok || parseErr != nil {
		return nil, http.StatusNotFound, fmt.Errorf("%w here", ErrNotAdmitted)
	}
	known, err := m.cosignedLast(name)
	if err != nil {
		return nil, http.StatusServiceUnavailable, errUnread
	}
	c, err := request.Verify(key, known.Size, known.Root)
	if err != nil {
		return m.refuseCheckpoint(ctx, origin, c, err)
	}
	if status, err := m.holds(ctx, origin, c); err != nil {
		return nil, status, err
	}
	return m.cosign(ctx, c)
}

// refuseCheckpoint answers a request that fails the protocol's checks.
func (m *Mirror) refuseCheckpoint(
	ctx context.Context, origin protocol.Origin, c translog.Checkpoint, err error,
) ([]byte, int, error) {
	conflict, isConflict := errors.AsType[*translog.ConflictError](err)
	switch {
	case errors.Is(err, translog.ErrSignature):
		return nil, http.StatusForbidden, err
	case isConflict && conflict.Roots:
		m.proveFork(ctx, origin, c) // two signed checkpoints of one size prove a fork
		return nil, http.StatusUnprocessableEntity, err
	case isConflict:
		return strconv.AppendUint(nil, conflict.Size, 10), http.StatusConflict, err
	case errors.Is(err, translog.ErrProof):
		return nil, http.StatusUnprocessableEntity, err
	}
	return nil, http.StatusBadRequest, err
}

// holds makes sure that the mirror holds the checkpoint's entries with its root, and pulls them if
// necessary. It pulls no further than this checkpoint: pulls cosign what they reach, and an older
// checkpoint is not cosigned after a newer one.
func (m *Mirror) holds(ctx context.Context, origin protocol.Origin, c translog.Checkpoint) (status int, err error) {
	logStatus, ok := m.store.LogStatus(c.Origin)
	if !ok || logStatus.Size < c.Size {
		if p, ok := m.registry.Peer(origin.Domain); ok {
			bounded, cancel := context.WithTimeout(ctx, witnessCatchUp)
			defer cancel()
			// The log's status shows the result. Requests for one checkpoint share a pull, since
			// anybody can send a signed checkpoint.
			_ = m.fresh.join(bounded, fmt.Sprintf("witness %s %d", c.Origin, c.Size), func() error {
				call, cancel := context.WithTimeout(context.WithoutCancel(ctx), witnessCatchUp)
				defer cancel()
				_, err := m.pullTo(call, p, origin, upTo(c))
				return err
			})
		}
		logStatus, ok = m.store.LogStatus(c.Origin)
	}
	switch {
	case ok && logStatus.Frozen:
		return http.StatusForbidden, errors.New("this origin signed two histories and is frozen here")
	case !ok || logStatus.Size < c.Size:
		return http.StatusServiceUnavailable, errors.New("this node does not hold these entries yet; ask again later")
	}
	root, err := m.heldRoot(ctx, logStatus, c.Size)
	if err != nil {
		return http.StatusServiceUnavailable, errors.New("this node cannot read its mirror")
	}
	if root == c.Root {
		return http.StatusOK, nil
	}
	m.proveFork(ctx, origin, c)
	return http.StatusUnprocessableEntity, errors.New("the checkpoint contradicts the history that this node holds")
}

// proveFork looks for a proof that an origin signed another history than the one that is held.
func (m *Mirror) proveFork(ctx context.Context, origin protocol.Origin, c translog.Checkpoint) {
	p, admitted := m.registry.Peer(origin.Domain)
	key, known := m.registry.OriginKey(c.Origin)
	if held, ok := m.store.LogStatus(c.Origin); ok && !held.Frozen && admitted && known {
		_ = m.fork(ctx, m.remote(p, origin, key), c) // fork logs it
	}
}

// heldRoot returns the root of the first size entries of a log that is held.
func (m *Mirror) heldRoot(ctx context.Context, held store.LogStatus, size uint64) (translog.Hash, error) {
	if size == held.Size {
		return held.Root, nil
	}
	ours := translog.Checkpoint{Origin: held.Origin, Size: held.Size, Root: held.Root}
	return translog.AuthenticatedRoot(ctx, m.store.Tiles(held.Origin), ours, size)
}

// cosign signs a checkpoint that the mirror holds, unless a larger one was cosigned meanwhile. It
// stores the size before it returns the signature.
func (m *Mirror) cosign(ctx context.Context, c translog.Checkpoint) ([]byte, int, error) {
	release, err := m.witness.logLocks.lock(ctx, c.Origin)
	if err != nil {
		return nil, http.StatusServiceUnavailable, errors.New("this node is busy; ask again later")
	}
	defer release()
	last, err := m.cosignedLast(c.Origin)
	if err != nil {
		return nil, http.StatusServiceUnavailable, errUnread
	}
	if last.Size > c.Size {
		return strconv.AppendUint(nil, last.Size, 10), http.StatusConflict, &translog.ConflictError{Size: last.Size}
	}
	if last.Size < c.Size {
		if err := m.keepCosigned(ctx, c); err != nil {
			return nil, http.StatusServiceUnavailable, errors.New("this node cannot store the checkpoint that it " +
				"would cosign")
		}
	}
	line, err := m.cosigner.Cosign(c)
	if err != nil {
		return nil, http.StatusServiceUnavailable, errors.New("this node cannot sign now")
	}
	return line, http.StatusOK, nil
}

var errUnread = errors.New("this node cannot read what it cosigned")

// cosignedLast returns the largest checkpoint of an origin that this node's key cosigned, on
// request or in a pull. Size 0 means none.
func (m *Mirror) cosignedLast(origin string) (signedSize, error) {
	w := &m.witness
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.cosigned == nil {
		kept, err := m.store.State(witnessSpace)
		if err != nil {
			return signedSize{}, err
		}
		cosigned := make(map[string]signedSize, len(kept))
		for name, value := range kept {
			var last signedSize
			if err := json.Unmarshal(value, &last); err != nil {
				return signedSize{}, fmt.Errorf("what was cosigned of %s: %w", name, err)
			}
			cosigned[name] = last
		}
		w.cosigned = cosigned
	}
	last := w.cosigned[origin]
	if held, ok := m.store.LogStatus(origin); ok && held.Checkpoint.Size > last.Size {
		last = signedSize{Size: held.Checkpoint.Size, Root: held.Checkpoint.Root}
	}
	return last, nil
}

// keepCosigned stores the checkpoint that is cosigned next. The caller holds the log's lock and has
// called cosignedLast.
func (m *Mirror) keepCosigned(ctx context.Context, c translog.Checkpoint) error {
	last := signedSize{Size: c.Size, Root: c.Root}
	value, err := json.Marshal(last)
	if err == nil {
		err = m.store.PutState(ctx, witnessSpace, c.Origin, value)
	}
	if err != nil {
		return err
	}
	m.witness.mu.Lock()
	defer m.witness.mu.Unlock()
	m.witness.cosigned[c.Origin] = last
	return nil
}
