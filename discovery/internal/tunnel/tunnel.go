// Package tunnel opens a TCP connection through a proxy: by CONNECT (RFC 9110 section 9.3.6) for http:// and
// https://, and by SOCKS 5 for socks5:// and socks5h://. It does not check addresses.
package tunnel

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"

	"golang.org/x/net/proxy"

	"mirnode/internal/base/seam"
)

// maxAnswerBytes bounds a proxy's answer to CONNECT.
const maxAnswerBytes = 16 << 10

// Open returns a connection to an address, on which the caller must speak first. roots returns the
// authorities for a proxy that is reached by HTTPS. The context only bounds the opening.
func Open(ctx context.Context, via *url.URL, address string, roots func() *x509.CertPool) (net.Conn, error) {
	port := "80"
	switch via.Scheme {
	case "http":
	case "https":
		port = "443"
	default:
		return openSOCKS(ctx, via, address)
	}
	conn, err := seam.Dial(ctx, new(net.Dialer), "tcp", net.JoinHostPort(via.Hostname(), cmp.Or(via.Port(), port)))
	if err != nil {
		return nil, err
	}
	if via.Scheme == "https" {
		conn = tls.Client(conn, &tls.Config{ServerName: via.Hostname(), RootCAs: roots(), MinVersion: tls.VersionTLS12})
	}
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	err = connect(conn, via.User, address)
	if !stop() {
		return nil, ctx.Err()
	}
	if err != nil {
		_ = conn.Close() // it carries nothing
		return nil, err
	}
	return conn, nil
}

// connect asks the proxy for a tunnel. The user may be nil.
func connect(conn net.Conn, user *url.Userinfo, address string) error {
	request := &http.Request{
		Method: http.MethodConnect, URL: &url.URL{Opaque: address}, Host: address, Header: http.Header{},
	}
	if user != nil {
		password, _ := user.Password()
		credentials := base64.StdEncoding.EncodeToString([]byte(user.Username() + ":" + password))
		request.Header.Set("Proxy-Authorization", "Basic "+credentials)
	}
	if err := request.Write(conn); err != nil {
		return err
	}
	//nolint:bodyclose // closing the body would read from the tunnel
	answer, err := http.ReadResponse(bufio.NewReader(io.LimitReader(conn, maxAnswerBytes)), request)
	if err != nil {
		return err
	}
	if answer.StatusCode != http.StatusOK {
		return fmt.Errorf("it answered %d %s", answer.StatusCode, http.StatusText(answer.StatusCode))
	}
	return nil
}

func openSOCKS(ctx context.Context, via *url.URL, address string) (net.Conn, error) {
	dialer, err := proxy.FromURL(via, proxy.Direct)
	if err != nil {
		return nil, err
	}
	return dialer.(proxy.ContextDialer).DialContext(ctx, "tcp", address)
}
