package api

import (
	"context"
	"encoding/hex"
	"net/http"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/internal/strictjson"
	"mirnode/store"
)

const (
	// maxFetch is the number of records in one request.
	maxFetch = 1000
	// maxFetchBody bounds such a request, in bytes: a hash in quotes and a comma for each record,
	// and some white space.
	maxFetchBody = maxFetch*(hashDigits+4) + 4<<10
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
	if err := a.peerBudget.charge(c, a.clientKey(c), len(hashes)/fetchesPerToken); err != nil {
		return err
	}
	ctx := c.Request.Context()
	share, err := a.pages.acquire(ctx, a.clientKey(c), pageReserve)
	if err != nil {
		return err
	}
	defer share.release()
	buffer := buffers.Get().(*[]byte)
	defer func() {
		if cap(*buffer) <= maxPooled {
			buffers.Put(buffer)
		}
	}()
	for sent := 0; len(hashes) > 0 && sent < maxFetched; sent += len(*buffer) {
		var shown int
		enter := a.peerReads.acquire
		// Once the answer has begun, wait as long as it takes: if it ended early, the client would
		// have to send another request.
		if sent > 0 {
			enter = a.peerReads.wait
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
			c.Writer.Header()["Content-Type"] = ndjsonType
			c.Writer.WriteHeader(http.StatusOK)
		}
		a.metrics.served.Add(float64(len(*buffer)))
		if writePiece(c, *buffer) != nil {
			return nil // the client is gone
		}
	}
	return nil
}

// readFailed logs why an answer ended early. The client asks for the rest, and gets the error then.
func (a *API) readFailed(c *gin.Context, err error) {
	_ = a.problemOf(c.Request.Context(), requestID(c), err)
}

// readFetch parses the hashes of a request.
func (a *API) readFetch(c *gin.Context) ([][32]byte, error) {
	if _, err := parameters(c); err != nil {
		return nil, err
	}
	document, err := a.readBody(c, maxFetchBody)
	if err != nil {
		return nil, err
	}
	const hint = `send {"records":["<64 hex digits>",…]}`
	var body fetchBody
	if err := strictjson.Unmarshal(document, &body); err != nil {
		return nil, badRequest(hint, "%v", err)
	}
	if len(body.Records) == 0 || len(body.Records) > maxFetch {
		return nil, badRequest(hint, "%d records, must be 1 to %d", len(body.Records), maxFetch)
	}
	hashes := make([][32]byte, len(body.Records))
	for i, record := range body.Records {
		var ok bool
		if hashes[i], ok = parseHash(record); !ok {
			return nil, badRequest(hint, "record %d is not a hash in lower-case hex", i)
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
	defer a.peerReads.release()
	err = a.Store.Bodies(ctx, piece.hashes, func(i int, body store.Body) bool {
		b = append(appendBody(b, piece.hashes[i], &body), '\n')
		shown = i + 1
		return len(b) < piece.bytes
	})
	return b, shown, err
}

func appendBody(b []byte, record [32]byte, body *store.Body) []byte {
	b = append(b, `{"record":"`...)
	b = hex.AppendEncode(b, record[:])
	switch {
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
		b = appendDocument(b, body.Raw)
	}
	return append(b, '}')
}

// appendDocument appends a JSON document as a JSON string. The document is valid UTF-8, since it
// was parsed before it was stored.
func appendDocument[T string | []byte](b []byte, document T) []byte {
	const digits = "0123456789abcdef"
	b = append(b, '"')
	from := 0
	for i := 0; i < len(document); i++ {
		c := document[i]
		if c >= ' ' && c != '"' && c != '\\' {
			continue
		}
		b = append(b, document[from:i]...)
		from = i + 1
		switch c {
		case '\n':
			b = append(b, `\n`...)
		case '"', '\\':
			b = append(b, '\\', c)
		default:
			b = append(b, '\\', 'u', '0', '0', digits[c>>4], digits[c&15])
		}
	}
	return append(append(b, document[from:]...), '"')
}
