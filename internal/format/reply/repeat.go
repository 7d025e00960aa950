package reply

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"mirnode/internal/base/retry"
)

// ErrAnswer marks an answer that has arrived, but is not a node's answer to the request.
var ErrAnswer = errors.New("the node's answer is not valid")

// MayRepeat reports whether to send a request again after an attempt without an answer. It says no if the
// request could take effect twice, if waiting cannot help, or if the attempt has timed out and the timeout is
// as long as the whole patience.
func MayRepeat(o retry.Outcome, timeout, patience time.Duration) bool {
	switch {
	case errors.Is(o.Err, context.Canceled) || isLasting(o.Err):
		return false
	case neverSent(o.Err):
		return true
	case errors.Is(o.Err, context.DeadlineExceeded) && timeout >= patience:
		return false
	}
	return RouteOf(o.Method, o.Path).Effect != Once
}

// IsLost reports whether an attempt may have reached the node without getting an answer.
func IsLost(o retry.Outcome) bool { return o.Unanswered() && !neverSent(o.Err) && !isLasting(o.Err) }

// neverSent reports whether a request has failed before there was a connection.
func neverSent(err error) bool {
	failed, ok := errors.AsType[*net.OpError](err)
	return ok && failed.Op == "dial"
}

// isLasting reports whether waiting cannot cure the error of a request. err may be nil.
func isLasting(err error) bool {
	if err == nil {
		return false
	}
	if failed, ok := errors.AsType[*url.Error](err); ok && failed.Op == "parse" {
		return true
	}
	wrongScheme := errors.Is(err, http.ErrSchemeMismatch) || WantsTLS(err)
	return wrongScheme || isBadCertificate(err) || errors.Is(err, ErrAnswer)
}

func isBadCertificate(err error) bool {
	return errors.As(err, new(*tls.CertificateVerificationError)) || errors.As(err, new(x509.UnknownAuthorityError)) ||
		errors.As(err, new(x509.HostnameError)) || errors.As(err, new(x509.CertificateInvalidError))
}

// WantsTLS reports whether a server has answered plain HTTP with a TLS alert (RFC 8446, section 5.1). Package
// http has no type for that error.
func WantsTLS(err error) bool {
	return strings.Contains(err.Error(), `malformed HTTP response "\x15\x03`)
}
