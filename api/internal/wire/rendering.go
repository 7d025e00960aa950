package wire

import (
	"bytes"
	"compress/gzip"
	"errors"
	"net/http"

	"github.com/gin-gonic/gin"
	"github.com/klauspost/compress/gzhttp/writer/gzkp"

	"mirnode/api/internal/limit"
	"mirnode/api/internal/rendered"
	"mirnode/internal/format/language"
)

// Format is a kind of answer that is costly to render.
type Format struct {
	contentType []string
	compressed  bool // gzip would gain nothing
	picture     bool // it waits for its turn to be drawn
}

// The formats of [Server.WriteRendered].
var (
	HTML = Format{contentType: PageType}
	SVG  = Format{contentType: []string{"image/svg+xml"}, picture: true}
	PNG  = Format{contentType: []string{"image/png"}, compressed: true, picture: true}
)

// Rendering is an answer that has been found, but not yet rendered.
type Rendering struct {
	// From has all the values that Append reads, in a form that [rendered.KeyOf] takes.
	From   any
	Append func(b []byte) ([]byte, error)
	// Private means that the answer says something about its reader, so the node does not keep it.
	Private bool
}

// WriteRendered answers with what find returns, which is rendered only if the node has not kept its bytes.
// Memory is reserved as in [Server.WritePage], and the language is settled as in [InLanguage].
func (srv *Server) WriteRendered(
	c *gin.Context, format Format, reserve int64, in language.Choice, find func(language.Choice) (Rendering, error),
) error {
	share, err := srv.Limit.Pages.Acquire(c.Request.Context(), srv.ClientKey(c), reserve)
	if err != nil {
		return err
	}
	defer share.Release()
	body, err := InLanguage(c, in, func(in language.Choice) (*rendered.Body, error) {
		found, err := find(in)
		if err != nil {
			return nil, err
		}
		// Only rendering shows whether a translation lacks one of the answer's texts.
		mayKeep := !found.Private && !in.Shown().HasGaps()
		return srv.bodyOf(c, format, found, mayKeep, share)
	})
	if err != nil {
		return err
	}
	share.Shrink(int64(body.Size()))
	format.write(c, body)
	return nil
}

// waitingReserve is the memory, in bytes, that a picture holds besides its values while it waits and
// while it is sent.
const waitingReserve = 8 << 10

func (srv *Server) bodyOf(
	c *gin.Context, format Format, found Rendering, mayKeep bool, share *limit.Share,
) (*rendered.Body, error) {
	key, size := rendered.KeyOf([]any{format, found.From})
	if body := srv.rendered.Find(key); body != nil {
		return body, nil
	}
	if format.picture {
		share.Shrink(int64(waitingReserve + size)) // or a dozen waiting pictures would hold up every page
		turn, err := srv.Limit.Drawings.Acquire(c.Request.Context(), srv.ClientKey(c), 1)
		if err != nil {
			return nil, err
		}
		defer turn.Release()
	}
	if !mayKeep {
		return render(found, false)
	}
	return srv.rendered.Render(key, func() (*rendered.Body, error) { return render(found, !format.compressed) })
}

func render(found Rendering, withGzip bool) (_ *rendered.Body, err error) {
	buffer := TakeBuffer()
	defer KeepBuffer(buffer)
	if *buffer, err = found.Append((*buffer)[:0]); err != nil {
		return nil, err
	}
	body := &rendered.Body{Plain: bytes.Clone(*buffer), Tag: tagOf(*buffer)}
	if withGzip {
		body.Gzipped, err = gzipped(body.Plain)
	}
	return body, err
}

// gzipped compresses like the other answers of a request, which is several times quicker than [Compressed].
func gzipped(body []byte) ([]byte, error) {
	var out bytes.Buffer
	w := gzkp.NewWriter(&out, gzip.DefaultCompression)
	_, err := w.Write(body)
	err = errors.Join(err, w.Close())
	return bytes.Clone(out.Bytes()), err
}

func (f Format) write(c *gin.Context, body *rendered.Body) {
	h := c.Writer.Header()
	if mayCache(h) && NotModified(c, body.Tag, BriefCaching(c)) {
		return
	}
	if body.Gzipped == nil || !acceptsGzip(c.Request.Header) {
		WriteBody(c, http.StatusOK, f.contentType, body.Plain)
		return
	}
	h["Content-Encoding"] = []string{"gzip"}
	WriteBody(c, http.StatusOK, f.contentType, body.Gzipped)
}
