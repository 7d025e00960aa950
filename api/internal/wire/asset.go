package wire

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"io"
	"mime"
	"net/http"
	"strconv"
	"strings"

	"github.com/gin-gonic/gin"
)

// Asset is an answer that does not change while the node runs. It has a body, a compressed body, or
// both.
type Asset struct {
	Body        []byte
	Gzipped     []byte
	contentType []string
	etag        string
}

// NewAsset returns an asset whose entity tag is made from its body.
func NewAsset(body []byte, contentType string) Asset {
	sum := sha256.Sum256(body)
	return Asset{Body: body, contentType: []string{contentType}, etag: `"` + hex.EncodeToString(sum[:12]) + `"`}
}

// Serve answers with the asset, compressed if the client accepts that.
func (s Asset) Serve(c *gin.Context, cacheControl []string) {
	h := c.Writer.Header()
	h["Content-Type"] = s.contentType
	if s.Gzipped == nil {
		s.write(c, s.Body, s.etag, cacheControl)
		return
	}
	h["Vary"] = acceptEncoding
	if acceptsGzip(c.Request.Header) {
		h["Content-Encoding"] = []string{"gzip"}
		s.write(c, s.Gzipped, strings.TrimSuffix(s.etag, `"`)+`-gz"`, cacheControl)
		return
	}
	if s.Body != nil {
		s.write(c, s.Body, s.etag, cacheControl)
		return
	}
	if NotModified(c, s.etag, cacheControl) {
		return
	}
	// An embedded file, which a test reads: it has no errors.
	if reader, err := gzip.NewReader(bytes.NewReader(s.Gzipped)); err == nil {
		_, _ = io.Copy(c.Writer, reader) //nolint:gosec // an embedded file; an error means that the client is gone
	}
}

func (s Asset) write(c *gin.Context, body []byte, etag string, cacheControl []string) {
	if NotModified(c, etag, cacheControl) {
		return
	}
	c.Writer.Header()["Content-Length"] = []string{strconv.Itoa(len(body))}
	c.Writer.WriteHeader(http.StatusOK)
	_, _ = c.Writer.Write(body) // an error means that the client is gone
}

// acceptsGzip reports whether a request names gzip, with a weight above 0 (RFC 9110 section 12.5.3).
func acceptsGzip(h http.Header) bool {
	for item := range strings.SplitSeq(strings.Join(h["Accept-Encoding"], ","), ",") {
		if coding, parameters, _ := mime.ParseMediaType(item); coding == "gzip" {
			weight, err := strconv.ParseFloat(parameters["q"], 64)
			return err != nil || weight > 0
		}
	}
	return false
}

// matches reports whether an If-None-Match header has the entity tag (RFC 9110 section 13.1.2: weak
// comparison, a list, or *).
func matches(header, etag string) bool {
	if header == "*" {
		return true
	}
	for candidate := range strings.SplitSeq(header, ",") {
		if strings.TrimPrefix(strings.TrimSpace(candidate), "W/") == strings.TrimPrefix(etag, "W/") {
			return true
		}
	}
	return false
}

// DocumentCaching has clients revalidate with the entity tag, so that they notice a new version
// at once.
var DocumentCaching = []string{"public, no-cache, max-age=0"}

// ContentTypes has the content types of embedded files, by their extensions.
var ContentTypes = map[string]string{".js": "text/javascript; charset=utf-8", ".css": "text/css; charset=utf-8",
	".png": "image/png", ".svg": "image/svg+xml", ".json": "application/json"}

// Compressed returns a body in gzip.
func Compressed(body []byte) ([]byte, error) {
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	if _, err := w.Write(body); err != nil {
		return nil, err
	}
	err := w.Close()
	return out.Bytes(), err
}

var acceptEncoding = []string{"Accept-Encoding"}
