// Package coalesce sends an HTTP/1 answer of a few kilobytes with one system call.
//
// net/http has a fixed buffer of 4 KB. It sends a longer answer in two writes, so the client is woken
// twice. The first of these writes happens because the buffer has overflowed, so a second one always
// follows, and the first can safely wait for it.
//
// Connections with TLS are left alone, since most of them use HTTP/2.
package coalesce

import (
	"context"
	"io"
	"net"
	"net/http"
	"sync"
)

// maxBody is the largest body that is worth copying, in bytes.
const maxBody = 32 << 10

var buffers = sync.Pool{New: func() any { return new([]byte) }}

// Serve is server.Serve(l), with connections on which [Write] has its effect. It sets server.ConnContext.
func Serve(server *http.Server, l net.Listener) error {
	server.ConnContext = func(ctx context.Context, c net.Conn) context.Context {
		return context.WithValue(ctx, connKey{}, c)
	}
	return server.Serve(listener{l})
}

// Write writes the whole body of an answer to w, to which nothing else may have been written. ctx must
// be the request's. Outside [Serve], it is an ordinary write. The error is that of w.
func Write(ctx context.Context, w io.Writer, body []byte) error {
	if c, ok := ctx.Value(connKey{}).(*conn); ok && len(body) <= maxBody {
		c.holdNext = true
		defer func() { c.holdNext = false }()
	}
	_, err := w.Write(body)
	return err
}

type connKey struct{}

type listener struct{ net.Listener }

func (l listener) Accept() (net.Conn, error) {
	accepted, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &conn{Conn: accepted}, nil
}

// conn needs no lock, because only the goroutine that serves an HTTP/1 connection writes to it.
type conn struct {
	net.Conn
	holdNext bool
	held     *[]byte // nil unless a write is waiting for the next one
}

func (c *conn) Write(p []byte) (int, error) {
	switch {
	case c.held != nil:
		return c.writeAfterHeld(p)
	case c.holdNext:
		c.holdNext = false
		c.held = buffers.Get().(*[]byte)
		*c.held = append((*c.held)[:0], p...)
		return len(p), nil
	default:
		return c.Conn.Write(p)
	}
}

func (c *conn) writeAfterHeld(p []byte) (int, error) {
	buffer := c.held
	c.held = nil
	defer buffers.Put(buffer)
	earlier := len(*buffer)
	*buffer = append(*buffer, p...)
	written, err := c.Conn.Write(*buffer)
	return max(written-earlier, 0), err
}
