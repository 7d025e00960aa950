// Package proxied keeps a reverse proxy from cutting off the answer to a request that has a body.
//
// After the last byte of a body, Go's transport reads once more, to check that nothing follows. On a busy
// machine, the answer can arrive before that read. The HTTP/1 server closes the body as soon as it begins to
// send the answer, so the read fails, and the transport drops the connection with the rest of the answer.
package proxied

import (
	"io"
	"net/http"
)

// Serve passes a request to a reverse proxy, and stops it from reading beyond the body's stated length.
// Such a read fails once the server has closed the body, which would cut off the answer.
func Serve(proxy http.Handler, w http.ResponseWriter, r *http.Request) {
	if r.ContentLength > 0 {
		r = r.WithContext(r.Context()) // a copy, because the server still needs the original body
		r.Body = boundedBody{Reader: io.LimitReader(r.Body, r.ContentLength), Closer: r.Body}
	}
	proxy.ServeHTTP(w, r)
}

type boundedBody struct {
	io.Reader
	io.Closer
}
