package witnessing

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"golang.org/x/mod/sumdb/note"

	"mirnode/discovery"
	"mirnode/internal/base/contain"
	"mirnode/translog"
)

const (
	// requestTimeout bounds one request.
	requestTimeout = 20 * time.Second
	// maxRequests bounds the requests to one witness in a round. The first may only learn its size.
	maxRequests = 2
	// maxErrorBytes bounds an error in a witness's status, so that all of them fit into the state.
	maxErrorBytes = 400
)

// contradiction is a witness's statement that the local log is not the one that it has cosigned.
type contradiction struct{ what string }

func (e *contradiction) Error() string { return e.what }

// ask asks a witness to cosign the checkpoint, and records the result in s. It returns the
// cosignature's line, or nil. An alarm stays until the witness cosigns again.
func (c *Collector) ask(ctx context.Context, w translog.Witness, s *standing, checkpoint translog.Checkpoint) []byte {
	var line []byte
	var cosignature translog.Cosignature
	err := contain.Call(c.o.Logger, func() (err error) {
		line, cosignature, err = c.exchange(ctx, w, s, checkpoint)
		return err
	})
	if err == nil {
		if s.Error != "" {
			c.o.Logger.Info("a witness cosigns the local log again", "witness", s.Name)
		}
		s.CosignedSize, s.CosignedAt, s.Error, s.Alarm = checkpoint.Size, cosignature.Time, "", ""
		return line
	}
	text := strings.ToValidUTF8(err.Error()[:min(len(err.Error()), maxErrorBytes)], "")
	if _, alarming := errors.AsType[*contradiction](err); alarming {
		s.Alarm = fmt.Sprintf("the witness %s reports that %s, so an older copy of the node's data may have been "+
			"restored, or somebody else may have the node's key", s.Name, text)
		c.o.Logger.Error("a witness contradicts the local log", "witness", s.Name, "why", text)
	} else if s.Error == "" && ctx.Err() == nil {
		c.o.Logger.Warn("a witness did not cosign the local log", "witness", s.Name, "error", text)
	}
	s.Error = text
	return nil
}

// exchange sends the checkpoint with a proof from the size that the witness is known to have.
func (c *Collector) exchange(
	ctx context.Context, w translog.Witness, s *standing, checkpoint translog.Checkpoint,
) (line []byte, none translog.Cosignature, err error) {
	// Some witnesses refuse a note with more than 16 signatures, and they need only the log's.
	if checkpoint, err = translog.KeepSignatures(checkpoint, []note.Verifier{c.o.Log}); err != nil {
		return nil, none, err
	}
	for range maxRequests {
		old := s.Known
		if old > checkpoint.Size {
			old = 0 // a larger size would be refused with 400, whereas this asks for the witness's size
		}
		status, answer, err := c.post(ctx, w.URL, old, checkpoint)
		switch {
		case err != nil:
			return nil, none, err
		case status == http.StatusOK:
			s.Known = checkpoint.Size
			return translog.VerifyCosignature(checkpoint, answer, w.Verifier)
		case status != http.StatusConflict:
			return nil, none, refusal(status, old)
		case len(answer) == 0 && old == checkpoint.Size: // omniwitness has another root for this size
			return nil, none, otherHistory(old)
		}
		if s.Known, err = strconv.ParseUint(strings.TrimSpace(string(answer)), 10, 64); err != nil {
			s.Known = 0
			return nil, none, errors.New("it answered with status 409, but without a size")
		}
		if err := c.conflict(s.Known, old, checkpoint); err != nil {
			return nil, none, err
		}
	}
	return nil, none, errors.New("it reported a different size each time")
}

// conflict interprets the size in an answer with status 409. It returns nil if a proof from that
// size is all that the witness needs.
func (c *Collector) conflict(known, sent uint64, checkpoint translog.Checkpoint) error {
	log, _ := c.o.Store.LogStatus(checkpoint.Origin)
	switch {
	case known > log.Size:
		return &contradiction{fmt.Sprintf("it has cosigned this log at size %d, whereas the log has size %d",
			known, log.Size)}
	case known > checkpoint.Size: // anybody may send a witness the log's newest checkpoint
		return errors.New("it has already cosigned a later checkpoint")
	case known == sent && sent == checkpoint.Size:
		return otherHistory(known)
	}
	return nil
}

func otherHistory(size uint64) error {
	return &contradiction{fmt.Sprintf("it has cosigned another history of this log, at size %d", size)}
}

// refusal explains a status other than 200 and 409.
func refusal(status int, old uint64) error {
	switch {
	case status == http.StatusUnprocessableEntity && old > 0:
		return otherHistory(old)
	case status == http.StatusNotFound:
		return errors.New("it does not know this log (status 404): check its URL, and register the log with it")
	case status == http.StatusForbidden:
		return errors.New("it does not accept this log's key (status 403): register the log and its key with it")
	}
	return fmt.Errorf("it answered with status %d", status)
}

// post sends one add-checkpoint request.
func (c *Collector) post(
	ctx context.Context, prefix string, old uint64, checkpoint translog.Checkpoint,
) (status int, answer []byte, err error) {
	proof, err := translog.ConsistencyProof(ctx, c.o.Store.Tiles(checkpoint.Origin), old, checkpoint.Size)
	if err != nil {
		return 0, nil, fmt.Errorf("this node cannot read its log: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	body := translog.AddCheckpoint{OldSize: old, Proof: proof, Note: checkpoint.Note}.Marshal()
	address := strings.TrimSuffix(prefix, "/") + "/add-checkpoint"
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, address, bytes.NewReader(body))
	if err != nil {
		return 0, nil, err
	}
	response, err := c.o.HTTP.Do(request, translog.MaxNoteBytes)
	if err == nil {
		defer func() { _ = response.Body.Close() }() // it was only read
		answer, err = io.ReadAll(response.Body)
	}
	if err != nil {
		return 0, nil, errors.New(discovery.Explain(err))
	}
	return response.StatusCode, answer, nil
}
