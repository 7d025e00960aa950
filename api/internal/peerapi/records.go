package peerapi

import (
	"context"
	"encoding/hex"
	"net/http"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/limit"
	"mirnode/api/internal/wire"
	"mirnode/internal/base/strictjson"
	"mirnode/store"
)

const (
	// MaxFetch is the number of records in one request.
	MaxFetch = 1000
	// maxFetchBody bounds such a request, in bytes: a hash in quotes and a comma for each record,
	// and some white space.
	maxFetchBody = MaxFetch*(wire.HashDigits+4) + 4<<10
	// maxFetched ends an answer early, in bytes, after the line that exceeds it.
	maxFetched = 8 << 20
	// fetchPiece and fetchPieceBytes bound what is read from the store at one time. The store does
	// not wait while a client reads.
	fetchPiece      = 128
	fetchPieceBytes = 256 << 10
	// fetchesPerToken is how many records a token of the budget "peer" pays for.
	fetchesPerToken = 50
	// fetchTime bounds a request with its answer. A slower client gets a part of the answer.
	fetchTime = time.Minute
)

type fetchBody struct {
	Records []string `json:"records"`
}

// fetchRecords is POST /records/fetch.
func (a *API) fetchRecords(c *gin.Context) error {
	hashes, err := a.readFetch(c)
	if err != nil {
		return err
	}
	if err := a.Wire.Charge(c, a.Limit.Peer, len(hashes)/fetchesPerToken); err != nil {
		return err
	}
	ctx := c.Request.Context()
	share, err := a.Limit.Pages.Acquire(ctx, a.Wire.ClientKey(c), limit.PageReserve)
	if err != nil {
		return err
	}
	defer share.Release()
	buffer := wire.TakeBuffer()
	defer wire.KeepBuffer(buffer)
	for sent := 0; len(hashes) > 0 && sent < maxFetched; sent += len(*buffer) {
		var shown int
		enter := a.Limit.PeerReads.Acquire
		// Once the answer has begun, wait as long as it takes: if it ended early, the client would
		// have to send another request.
		if sent > 0 {
			enter = a.Limit.PeerReads.Wait
		}
		piece := fetchPieceOf{
			hashes: hashes[:min(len(hashes), fetchPiece)], bytes: min(fetchPieceBytes, maxFetched-sent),
		}
		*buffer, shown, err = a.appendBodies(ctx, (*buffer)[:0], piece, enter)
		if shown == 0 {
			if sent == 0 {
				return err
			}
			a.readFailed(c, err)
			return nil
		}
		hashes = hashes[shown:]
		if sent == 0 {
			c.Writer.Header()["Content-Type"] = wire.NDJSONType
			c.Writer.WriteHeader(http.StatusOK)
		}
		a.Metrics.Served.Add(float64(len(*buffer)))
		if wire.WritePiece(c, *buffer) != nil {
			return nil // the client is gone
		}
	}
	return nil
}

// readFailed logs why an answer ended early. The client asks for the rest, and gets the error then.
func (a *API) readFailed(c *gin.Context, err error) {
	_ = a.Wire.ProblemOf(c.Request.Context(), wire.RequestID(c), err)
}

// readFetch parses the hashes of a request.
func (a *API) readFetch(c *gin.Context) ([][32]byte, error) {
	if _, err := wire.Parameters(c); err != nil {
		return nil, err
	}
	document, err := a.Wire.ReadBody(c)
	if err != nil {
		return nil, err
	}
	const hint = `send {"records":["<64 hex digits>",…]}`
	var body fetchBody
	if err := strictjson.Unmarshal(document, &body); err != nil {
		return nil, wire.BadRequest(hint, "%v", err)
	}
	if len(body.Records) == 0 || len(body.Records) > MaxFetch {
		return nil, wire.BadRequest(hint, "the request names %d records, but must name 1 to %d",
			len(body.Records), MaxFetch)
	}
	hashes := make([][32]byte, len(body.Records))
	for i, record := range body.Records {
		var ok bool
		if hashes[i], ok = wire.ParseHash(record); !ok {
			return nil, wire.BadRequest(hint, "record %d is not a hash in lower-case hex", i)
		}
	}
	return hashes, nil
}

// fetchPieceOf is the next part of an answer: these records, until their lines have so many bytes.
type fetchPieceOf struct {
	hashes [][32]byte
	bytes  int
}

// appendBodies appends a line for each of the first records and returns their number: at least one,
// unless there is an error.
func (a *API) appendBodies(
	ctx context.Context, b []byte, piece fetchPieceOf, enter func(context.Context) error,
) (lines []byte, shown int, err error) {
	if err := enter(ctx); err != nil {
		return b, 0, err
	}
	defer a.Limit.PeerReads.Release()
	err = a.Contents.Bodies(ctx, piece.hashes, func(i int, body store.Body) bool {
		b = append(a.appendBody(b, piece.hashes[i], &body), '\n')
		shown = i + 1
		return len(b) < piece.bytes
	})
	return b, shown, err
}

// appendBody appends the answer about one record. A withheld record is also called missing, which
// makes mirrors of every version ask another node without blaming this one.
func (a *API) appendBody(b []byte, record [32]byte, body *store.Body) []byte {
	b = append(b, `{"record":"`...)
	b = hex.AppendEncode(b, record[:])
	switch withheld := a.Withheld.Record(body.Kind, body.Raw); {
	case withheld != nil:
		b = wire.AppendWithheld(append(b, `","missing":true`...), withheld)
	case body.Erased != nil:
		b = strictjson.AppendString(append(b, `","erased":{"reason":`...), body.Erased.Reason)
		b = strictjson.AppendTime(append(b, `,"at":`...), body.Erased.At)
		b = append(b, '}')
	case body.Missing:
		b = append(b, `","missing":true`...)
	default:
		b = append(b, `","kind":`...)
		b = strictjson.AppendString(b, string(body.Kind))
		b = append(b, `,"body":`...)
		b = wire.AppendDocument(b, body.Raw)
	}
	return append(b, '}')
}
