package cli

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"

	"mirnode/internal/format/reply"
)

// Unreachable returns the error for a node that gave no answer: it is not there, or TLS failed. If the
// command was interrupted, the error says so instead of blaming the node.
func (c *Client) Unreachable(err error) error {
	if errors.Is(err, context.Canceled) {
		return Unreachable(noAnswerError{WithHint(ErrInterrupted.Error(), ""), err})
	}
	if failed, ok := errors.AsType[*url.Error](err); ok {
		err = failed.Err // it repeats the URL
	}
	problem, hint := tlsProblem(err)
	wrongTLS := problem != ""
	if !wrongTLS {
		problem, hint = "does not answer: "+err.Error(), "Is it running? `mir node` starts a node, and `mir cluster` "+
			"starts a whole federation for testing. Use --node to name another node."
		if c.isReader {
			hint = "Use --node to name a node of the federation that you want to ask, or run `mir cluster` to " +
				"start one for testing. If this node is your own, check that it is running."
		}
		hint = cmp.Or(c.settingsHint(), hint)
		if c.isOwnMirror {
			hint = "Is your mirror running? `mir mirror` starts it. Nobody else was asked."
		}
		if failed, ok := errors.AsType[*net.DNSError](err); ok {
			hint = "The name " + failed.Name + " is not in the system's DNS. " + envResolvers +
				" names other resolvers, as `mir cluster env` does."
		}
	}
	if about := c.homeHint(); about != "" && !wrongTLS {
		hint = about
	}
	what, where := "the node", c.Base.Redacted()
	if c.what != "" {
		what, hint = c.what, c.hint
	}
	if c.shown != "" {
		where = c.shown
	}
	if proxy := c.proxyHost(); proxy != "" && !wrongTLS {
		problem = fmt.Sprintf("cannot be reached through the proxy %s: %v", proxy, err)
		hint = "The variable " + strings.ToUpper(c.Base.Scheme) + "_PROXY names this proxy. Check that it is running " +
			"and allows " + c.Base.Hostname() + ", or add that name to NO_PROXY."
	}
	return Unreachable(noAnswerError{WithHint(fmt.Sprintf("%s %s %s", what, where, problem), hint), err})
}

// homeHint returns the hint about a silent node that depends on the identity's home, or "" if there
// is none.
func (c *Client) homeHint() string {
	if c.context == nil || c.context.File.Node == "" {
		return ""
	}
	home, path := c.context.File.Node, c.context.File.path
	switch {
	case c.context.kind == LooksUp && c.context.NodeFrom == FromDefault && !c.context.AsksHome():
		return fmt.Sprintf("To ask your issuer's home, which then learns what you are checking, add --%s %s. For "+
			"private look-ups, start `mir mirror`.", FlagNode, ShellQuote(home))
	case c.context.kind == LooksUp || !c.context.AsksHome():
		return ""
	}
	hint := fmt.Sprintf("It is the issuer's home, as %s says. If its URL has changed, run `mir issuer move --%s "+
		"URL`. ", path, FlagNode)
	if c.context.kind == AsksAnyNode {
		return hint + "This command also works at any other node, which you can name with --" + FlagNode + "."
	}
	return hint + "If it has closed, `mir issuer migrate` takes the issuer to another home."
}

// proxyHost returns the host and port of the proxy through which the client reaches its node, without a
// password. It returns "" if there is no proxy.
func (c *Client) proxyHost() string {
	if c.HTTP == nil {
		return ""
	}
	transport, ok := c.HTTP.Transport.(*http.Transport)
	if !ok || transport.Proxy == nil {
		return ""
	}
	proxy, err := transport.Proxy(&http.Request{URL: c.Base})
	if err != nil || proxy == nil {
		return ""
	}
	return proxy.Host
}

// settingsHint names the node in this machine's settings if the command has asked the default address. It returns ""
// if there is no such node. The command never turns to that node by itself, because it might write there.
func (c *Client) settingsHint() string {
	if c.cmd == nil || c.Base.String() != DefaultNode {
		return ""
	}
	switch own := nodeInSettings(c.cmd); own {
	case "":
		return ""
	case DefaultNode:
		return "That is the address of the node in this machine's settings. To check that it runs, use: mir status"
	default:
		return fmt.Sprintf("The node in this machine's settings is at %s. To use it, run: export %s=%[1]s", own, EnvNode)
	}
}

// noAnswerError keeps the cause of a failed request beside its explanation.
type noAnswerError struct {
	error
	cause error
}

// IsNoAnswer reports whether a request has failed without any answer from the node, not even a wrong one.
func IsNoAnswer(err error) bool {
	_, silent := errors.AsType[noAnswerError](err)
	return silent
}

// Unwrap returns the explanation.
func (e noAnswerError) Unwrap() error { return e.error }

// tlsProblem explains a TLS error; "" if TLS is not the cause.
func tlsProblem(err error) (problem, hint string) {
	const trust = "If that authority is your own, trust it with --" + FlagCAFile + " FILE (env " + envCAFile + ")."
	if errors.Is(err, http.ErrSchemeMismatch) {
		return "speaks HTTP, not HTTPS", "Write its URL with http://."
	}
	if reply.WantsTLS(err) {
		return "speaks HTTPS, not HTTP", "Write its URL with https://; --" + FlagCAFile +
			" FILE trusts an authority of your own."
	}
	if unknown, ok := errors.AsType[x509.UnknownAuthorityError](err); ok {
		return "has a certificate from an authority that is not trusted here: " + unknown.Error(), trust
	}
	if other, ok := errors.AsType[x509.HostnameError](err); ok {
		return "has a certificate for another name: " +
			other.Error(), "Use a URL with a name that the certificate covers."
	}
	if invalid, ok := errors.AsType[x509.CertificateInvalidError](err); ok {
		return "has a certificate that is not valid: " +
				invalid.Error(),
			"Check this machine's clock. If it is right, the node's operator has to renew the certificate."
	}
	if wrong, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return "has a certificate that cannot be verified: " + wrong.Err.Error(), trust
	}
	return "", ""
}
