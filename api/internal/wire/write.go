package wire

import (
	"bytes"
	"context"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/limit"
	"mirnode/internal/base/strictjson"
	"mirnode/translog"
)

// maxPooled is the largest buffer that is kept for the next answer, in bytes.
const maxPooled = 1 << 20

var buffers = sync.Pool{New: func() any { b := make([]byte, 0, 4096); return &b }}

// Values of headers. The slices are shared and must not be changed.
var (
	JSONType   = []string{"application/json"}
	NoStore    = []string{"private, no-store, max-age=0"} // Fastly ignores no-store
	PlainText  = []string{"text/plain; charset=utf-8"}
	NDJSONType = []string{"application/x-ndjson"}
	StrictCSP  = []string{"default-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"}
	NoSniff    = []string{"nosniff"}
)

// TakeBuffer returns a buffer for an answer. It may still hold an earlier one.
func TakeBuffer() *[]byte { return buffers.Get().(*[]byte) }

// KeepBuffer keeps a buffer for the next answer, unless it has grown large.
func KeepBuffer(buffer *[]byte) {
	if cap(*buffer) <= maxPooled {
		buffers.Put(buffer)
	}
}

// WriteJSON answers with a body that is JSON.
func WriteJSON(c *gin.Context, status int, body []byte) { WriteBody(c, status, JSONType, body) }

// bufferedBody is the size, in bytes, below which net/http buffers a whole body and then states its
// length. That costs less than an entry in the map of headers, which is copied and sorted.
const bufferedBody = 2048

// WriteBody answers with a whole body.
func WriteBody(c *gin.Context, status int, contentType []string, body []byte) {
	h := c.Writer.Header()
	if status == http.StatusOK && mayCache(h) && NotModified(c, tagOf(body), BriefCaching(c)) {
		return
	}
	h["Content-Type"] = contentType
	if len(body) >= bufferedBody {
		h["Content-Length"] = []string{strconv.Itoa(len(body))}
	}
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
	_ = WritePiece(c, body)
}

// WritePiece writes a part of an answer with a deadline for each chunk. An error means that the
// client is gone, or too slow.
func WritePiece(c *gin.Context, piece []byte) error {
	for len(piece) > 0 {
		if err := SetWriteDeadline(c, time.Now().Add(chunkTime)); err != nil {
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

// WriteBuilt answers with what build appends to a pooled buffer. After an error of build nothing is
// written.
func WriteBuilt(c *gin.Context, status int, build func(b []byte) ([]byte, error)) error {
	return WriteBuiltAs(c, status, JSONType, build)
}

// WriteBuiltAs is [WriteBuilt] for any content type.
func WriteBuiltAs(c *gin.Context, status int, contentType []string, build func(b []byte) ([]byte, error)) (err error) {
	buffer := TakeBuffer()
	if *buffer, err = build((*buffer)[:0]); err == nil {
		WriteBody(c, status, contentType, *buffer)
	}
	KeepBuffer(buffer)
	return err
}

// WritePage answers with what build appends, which may need reserve bytes: they count against the
// client's share of the memory for pages.
func (srv *Server) WritePage(
	c *gin.Context, contentType []string, reserve int64, build func(ctx context.Context, b []byte) ([]byte, error),
) error {
	ctx := c.Request.Context()
	share, err := srv.Limit.Pages.Acquire(ctx, srv.ClientKey(c), reserve)
	if err != nil {
		return err
	}
	defer share.Release()
	return WriteBuiltAs(c, http.StatusOK, contentType, func(b []byte) ([]byte, error) {
		b, err := build(ctx, b)
		share.Shrink(int64(cap(b)))
		return b, err
	})
}

// WriteValue answers with a value as JSON.
func WriteValue(c *gin.Context, status int, v any) error {
	body, err := strictjson.MarshalAnswer(v)
	if err != nil {
		return err
	}
	WriteJSON(c, status, body)
	return nil
}

// AppendStrings appends the elements of a JSON array, without its brackets.
func AppendStrings[S ~string](b []byte, list []S) []byte {
	for i, s := range list {
		if i > 0 {
			b = append(b, ',')
		}
		b = strictjson.AppendString(b, string(s))
	}
	return b
}

// NotModified sets the entity tag and the caching of an answer. If the client has that answer, it
// answers 304 and returns true.
func NotModified(c *gin.Context, etag string, cacheControl []string) bool {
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

// FoundReserve and ManyReserve are the memory, in bytes, that the answer about one file and about
// many needs while it is built: the parts and the whole exist at one time, and buffers grow in
// steps.
const (
	FoundReserve = 2 << 20
	ManyReserve  = 5 << 20
)

// WriteFound answers with what build appends to a pooled buffer. A request for a large answer
// acquires its share of the page memory first; WriteFound reduces the share to the answer's size
// and releases it in the end. Answers about one file are small as a rule and come without a share.
// If one turns out large, WriteFound acquires a share for it, or drops the answer and builds it
// again once there is room. So a client that does not read its answers never holds more than its
// part.
func (srv *Server) WriteFound(
	c *gin.Context, share *limit.Share, build func(ctx context.Context, b []byte) ([]byte, error),
) (err error) {
	ctx := c.Request.Context()
	buffer := TakeBuffer()
	defer func() {
		if share != nil {
			share.Release()
		}
		KeepBuffer(buffer)
	}()
	if *buffer, err = build(ctx, (*buffer)[:0]); err != nil {
		return err
	}
	if share == nil && len(*buffer) > answerChunk {
		client := srv.ClientKey(c)
		if share = srv.Limit.Pages.TryAcquire(client, int64(cap(*buffer))); share == nil {
			*buffer = nil
			if share, err = srv.Limit.Pages.Acquire(ctx, client, FoundReserve); err != nil {
				return err
			}
			if *buffer, err = build(ctx, nil); err != nil {
				return err
			}
		}
	}
	if share != nil {
		share.Shrink(int64(cap(*buffer)))
	}
	WriteJSON(c, http.StatusOK, *buffer)
	return nil
}

// OriginOf returns the log of a receipt: the first line of its checkpoint.
func OriginOf(r *translog.Receipt) string {
	line, _, _ := bytes.Cut(r.Checkpoint, []byte{'\n'})
	return string(line)
}

// needsEscape marks the bytes that a JSON string cannot have as they are.
var needsEscape = func() (marks [256]bool) {
	for c := range marks {
		marks[c] = c < ' ' || c == '"' || c == '\\'
	}
	return marks
}()

// AppendDocument appends a JSON document as a JSON string. The document is valid UTF-8, since it
// was parsed before it was stored.
func AppendDocument[T string | []byte](b []byte, document T) []byte {
	const digits = "0123456789abcdef"
	b = append(b, '"')
	from := 0
	for i := 0; i < len(document); i++ {
		c := document[i]
		if !needsEscape[c] {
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

// Texts converts a list for the types of package client, which have plain strings.
func Texts[S ~string](list []S) (texts []string) {
	for _, s := range list {
		texts = append(texts, string(s))
	}
	return texts
}

// AppendIgnored appends a further member to an open object: the names of what the request had and
// the node ignored. It appends nothing if there are none.
func AppendIgnored(b []byte, names []string) []byte {
	if len(names) == 0 {
		return b
	}
	b = append(b, `,"ignored":[`...)
	for _, name := range names {
		b = append(strictjson.AppendString(b, name), ',')
	}
	return append(b[:len(b)-1], ']')
}
