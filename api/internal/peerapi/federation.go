package peerapi

import (
	"bytes"
	"encoding/hex"
	"errors"
	"net/http"
	"strconv"
	"strings"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/gossip/planner"
	"mirnode/internal/base/refusal"
	"mirnode/internal/base/strictjson"
	"mirnode/protocol"
	"mirnode/translog"
)

const (
	// maxHints is the number of hints in one request.
	maxHints = 64
	// maxHintBody bounds such a request, in bytes.
	maxHintBody = 16 << 10
)

// hint is POST /hint. Anybody can send hints: all they do is to make the node look at a log.
func (a *API) hint(c *gin.Context) error {
	if _, err := wire.Parameters(c); err != nil {
		return err
	}
	document, err := a.Wire.ReadBody(c)
	if err != nil {
		return err
	}
	from, hints, err := parseHints(document)
	if err != nil {
		return err
	}
	a.Metrics.Hints.Add(float64(len(hints)))
	if a.Federation != nil && len(hints) > 0 {
		a.Federation.Hint(from, hints)
	}
	wire.WriteJSON(c, http.StatusAccepted, []byte("{}"))
	return nil
}

func parseHints(document []byte) (from string, hints []planner.Hint, err error) {
	const hint = `send {"from":"node.example","hints":[{"origin":"<64 hex digits>","size":12,"root":"<8 hex digits>"}]}`
	var body planner.HintsBody
	if err := strictjson.Unmarshal(document, &body); err != nil {
		return "", nil, wire.BadRequest(hint, "%v", err)
	}
	if body.From != "" {
		if from, err = wire.DomainOf(body.From); err != nil {
			return "", nil, err
		}
	}
	if len(body.Hints) > maxHints {
		return "", nil, wire.BadRequest(hint, "there are %d hints, but at most %d are allowed",
			len(body.Hints), maxHints)
	}
	hints = make([]planner.Hint, len(body.Hints))
	for i, h := range body.Hints {
		origin, ok := wire.ParseHash(h.Origin)
		root, err := hex.DecodeString(h.Root)
		if !ok || err != nil || len(root) != len(hints[i].Root) {
			return "", nil, wire.BadRequest(hint, "hint %d has a missing or invalid origin or root", i)
		}
		hints[i] = planner.Hint{Origin: planner.OriginID(origin), Size: h.Size, Root: [4]byte(root)}
	}
	return from, hints, nil
}

// descriptors is GET /peers/descriptors: the node's own and those of its peers.
func (a *API) descriptors(c *gin.Context) error {
	if _, err := wire.Parameters(c); err != nil {
		return err
	}
	var list []string
	if a.Federation != nil {
		for _, document := range a.Federation.Descriptors() {
			list = append(list, string(document))
		}
	}
	return wire.WriteValue(c, http.StatusOK, client.Descriptors{Descriptors: list})
}

// nodeDescriptor is GET /.well-known/mir-node.json.
func (a *API) nodeDescriptor(c *gin.Context) error {
	var own *protocol.Descriptor
	if a.Federation != nil {
		own = a.Federation.Descriptor()
	}
	if own == nil {
		return wire.Refuse(http.StatusNotFound, "the node has no domain or no peers; GET /node describes it",
			"this node has no descriptor")
	}
	document := wire.NewAsset(own.Raw(), wire.JSONType[0])
	document.Serve(c, wire.DocumentCaching)
	return nil
}

// maxWitnessBody bounds a request for a cosignature, in bytes: a checkpoint, and 63 hashes in
// base64.
const maxWitnessBody = translog.MaxAddCheckpointBytes

// sizeType is the content type of the size that was cosigned last (C2SP tlog-witness).
var sizeType = []string{"text/x.tlog.size"}

// addCheckpoint is POST /witness/add-checkpoint. Its answers are text, those of errors too (C2SP
// tlog-witness).
func (a *API) addCheckpoint(c *gin.Context) error {
	if a.Federation == nil {
		return a.witnessAnswer(c, http.StatusNotFound, []byte("this node is not a witness\n"))
	}
	body, err := a.Wire.ReadBody(c)
	if err != nil {
		return err
	}
	ctx := c.Request.Context()
	if err := a.Limit.Verifications.Acquire(ctx); err != nil {
		return err
	}
	defer a.Limit.Verifications.Release()
	answer, status, err := a.Federation.AddCheckpoint(ctx, body)
	switch {
	case status == 0 || status == http.StatusOK && err != nil:
		return errors.Join(err, errors.New("the witness did not answer"))
	case status == http.StatusBadRequest && bytes.HasPrefix(body, []byte("old ")) && !bytes.Contains(body, []byte("\n")):
		answer = []byte("the request has no line breaks; " + refusal.LostLineEnds + "\n")
	case len(answer) == 0 && err != nil:
		answer = append([]byte(err.Error()), '\n') // for the client
	}
	return a.witnessAnswer(c, status, answer)
}

func (a *API) witnessAnswer(c *gin.Context, status int, body []byte) error {
	contentType := wire.PlainText
	switch status {
	case http.StatusOK:
		a.Metrics.Cosigned.Inc()
	case http.StatusConflict:
		if size, err := strconv.ParseUint(strings.TrimSuffix(string(body), "\n"), 10, 64); err == nil {
			contentType, body = sizeType, append(strconv.AppendUint(nil, size, 10), '\n')
		}
	case http.StatusServiceUnavailable:
		c.Writer.Header()["Retry-After"] = []string{"5"}
	}
	wire.WriteBody(c, status, contentType, body)
	return nil
}
