package api

import (
	"cmp"
	"context"
	"encoding/hex"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/gossip/mirror"
	"mirnode/internal/strictjson"
	"mirnode/store"
)

// Answers with claims are encoded by hand, since a claim must leave as it came, byte for byte. JSON
// encoders compact and escape what they are given.

// formText is the signed form of a record whose provenance has none.
const formText = "text"

// maxPooled is the largest buffer that is kept for the next answer, in bytes.
const maxPooled = 1 << 20

var (
	buffers  = sync.Pool{New: func() any { b := make([]byte, 0, 4096); return &b }}
	jsonType = []string{"application/json"}
	noStore  = []string{"no-store"}
)

func writeJSON(c *gin.Context, status int, body []byte) { writeBody(c, status, jsonType, body) }

func writeBody(c *gin.Context, status int, contentType []string, body []byte) {
	h := c.Writer.Header()
	h["Content-Type"] = contentType
	h["Content-Length"] = []string{strconv.Itoa(len(body))}
	c.Writer.WriteHeader(status)
	writeAll(c, body)
}

const (
	// answerChunk and chunkTime are the slowest rate at which a client may read a large answer. A
	// small one has the server's time for the whole request.
	answerChunk = 64 << 10
	chunkTime   = 10 * time.Second
)

// writeAll writes a body. A large one takes memory until it is sent, so each chunk has a deadline.
func writeAll(c *gin.Context, body []byte) {
	if len(body) <= answerChunk {
		_, _ = c.Writer.Write(body) // an error means that the client is gone
		return
	}
	_ = writePiece(c, body)
}

// writePiece writes a part of an answer with a deadline for each chunk. An error means that the
// client is gone, or too slow.
func writePiece(c *gin.Context, piece []byte) error {
	for len(piece) > 0 {
		if err := setWriteDeadline(c, time.Now().Add(chunkTime)); err != nil {
			return err
		}
		n, err := c.Writer.Write(piece[:min(len(piece), answerChunk)])
		if err != nil {
			return err
		}
		piece = piece[n:]
	}
	return nil
}

// writeBuilt answers with what build appends to a pooled buffer. After an error of build nothing is
// written.
func writeBuilt(c *gin.Context, status int, build func(b []byte) ([]byte, error)) error {
	return writeBuiltAs(c, status, jsonType, build)
}

func writeBuiltAs(c *gin.Context, status int, contentType []string, build func(b []byte) ([]byte, error)) (err error) {
	buffer := buffers.Get().(*[]byte)
	if *buffer, err = build((*buffer)[:0]); err == nil {
		writeBody(c, status, contentType, *buffer)
	}
	if cap(*buffer) <= maxPooled {
		buffers.Put(buffer)
	}
	return err
}

// writePage answers with what build appends, which may need reserve bytes: they count against the
// client's share of the memory for pages.
func (a *API) writePage(
	c *gin.Context, contentType []string, reserve int64, build func(ctx context.Context, b []byte) ([]byte, error),
) error {
	ctx := c.Request.Context()
	share, err := a.pages.acquire(ctx, a.clientKey(c), reserve)
	if err != nil {
		return err
	}
	defer share.release()
	return writeBuiltAs(c, http.StatusOK, contentType, func(b []byte) ([]byte, error) {
		b, err := build(ctx, b)
		share.shrink(int64(cap(b)))
		return b, err
	})
}

// writeValue answers with a value as JSON.
func writeValue(c *gin.Context, status int, v any) error {
	body, err := strictjson.MarshalAnswer(v)
	if err != nil {
		return err
	}
	writeJSON(c, status, body)
	return nil
}

// appendStored appends a record with its claim.
func appendStored(b []byte, r *store.Record, fresh *mirror.Fresh) []byte {
	b = append(b, '{')
	b = appendIdentity(b, r)
	b = append(b, `,"ageAtIngestSeconds":`...)
	b = strconv.AppendInt(b, secondsBetween(r.ClaimedAt, r.IngestedAt), 10)
	b = append(b, ',')
	b = appendVerified(b, &r.Provenance)
	b = appendPositions(b, r.Positions)
	b = appendFresh(b, fresh)
	b = append(b, `,"claim":`...)
	b = append(b, r.Raw...)
	return append(b, '}')
}

// secondsBetween returns the time from a to b in whole seconds, rounded toward zero. A
// time.Duration is too short for it: claims may be more than 292 years old.
func secondsBetween(a, b time.Time) int64 {
	seconds, rest := b.Unix()-a.Unix(), b.Nanosecond()-a.Nanosecond()
	switch {
	case seconds > 0 && rest < 0:
		seconds--
	case seconds < 0 && rest > 0:
		seconds++
	}
	return seconds
}

// appendPositions appends the logs that have a record, and its positions there.
func appendPositions(b []byte, positions []store.LogPosition) []byte {
	b = append(b, `,"places":[`...)
	for i := range positions {
		if i > 0 {
			b = append(b, ',')
		}
		b = strictjson.AppendString(append(b, `{"log":`...), positions[i].Origin)
		b = strconv.AppendUint(append(b, `,"index":`...), positions[i].Index, 10)
		b = strictjson.AppendTime(append(b, `,"ingestedAt":`...), positions[i].IngestedAt)
		b = append(b, '}')
	}
	return append(b, ']')
}

// appendSubmitted appends the members of an answer to a submission. index is the name of the member
// for the position in the log.
func appendSubmitted(b []byte, k *keptClaim, index string) []byte {
	b = appendIdentity(b, &k.record)
	b = append(b, `,"duplicate":`...)
	b = strconv.AppendBool(b, k.duplicate)
	b = append(b, ',')
	b = appendVerified(b, &k.record.Provenance)
	if k.receipt == nil {
		return b
	}
	b = strictjson.AppendString(append(b, `,"origin":`...), originOf(k.receipt))
	b = append(append(append(b, `,"`...), index...), `":`...)
	b = strconv.AppendUint(b, k.receipt.Index, 10)
	if !k.withoutReceipt {
		b = appendDocument(append(b, `,"receipt":`...), k.receipt.Marshal())
	}
	return b
}

func appendIdentity(b []byte, r *store.Record) []byte {
	b = append(b, `"claimId":"claim_`...)
	hash := len(b)
	b = hex.AppendEncode(b, r.IDHash[:])
	b = append(b, `","sigHash":"`...)
	b = append(b, b[hash:hash+2*len(r.IDHash)]...)
	b = append(b, `","ingestedAt":`...)
	return strictjson.AppendTime(b, r.IngestedAt)
}

func appendVerified(b []byte, p *store.Provenance) []byte {
	if len(p.Quorum) == 0 {
		b = append(b, `"verified":{"by":"discovery","channels":[`...)
	} else {
		b = append(b, `"verified":{"by":"quorum","observers":[`...)
		b = appendStrings(b, p.Quorum)
		b = append(b, `],"channels":[`...)
	}
	b = appendStrings(b, p.Channels)
	b = append(b, `],"dnssec":`...)
	b = strconv.AppendBool(b, p.DNSSEC)
	b = append(b, `,"form":`...)
	b = strictjson.AppendString(b, cmp.Or(p.Form, formText))
	b = append(b, `,"flags":[`...)
	b = appendStrings(b, p.Flags)
	return append(b, "]}"...)
}

func appendStrings[S ~string](b []byte, list []S) []byte {
	for i, s := range list {
		if i > 0 {
			b = append(b, ',')
		}
		b = strictjson.AppendString(b, string(s))
	}
	return b
}

// notModified sets the entity tag and the caching of an answer. If the client has that answer, it
// answers 304 and returns true.
func notModified(c *gin.Context, etag string, cacheControl []string) bool {
	h := c.Writer.Header()
	h["Etag"] = []string{etag}
	h["Cache-Control"] = cacheControl
	if match := strings.Join(c.Request.Header["If-None-Match"], ","); match == "" || !matches(match, etag) {
		return false
	}
	c.Status(http.StatusNotModified)
	c.Writer.WriteHeaderNow()
	return true
}
