package discovery

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net"
	"net/http"
	"net/url"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"mirnode/discovery/internal/cachecontrol"
	"mirnode/discovery/internal/dnsclient"
	"mirnode/discovery/internal/guard"
	"mirnode/internal/base/amount"
	"mirnode/internal/base/ownaddress"
	"mirnode/protocol"
)

// noSuchDomain is the detail of both channels for a domain that does not exist.
const noSuchDomain = "the domain does not exist in DNS"

// wellKnownPath is the path of a domain's key document (docs/spec/protocol.md, Keys).
const wellKnownPath = "/.well-known/mir.json"

// wellKnownURL returns the document's URL, without the port if it is 443.
func (d *Discoverer) wellKnownURL(domain string) string {
	if d.cfg.WellKnownPort != 443 {
		domain = net.JoinHostPort(domain, strconv.Itoa(d.cfg.WellKnownPort))
	}
	return (&url.URL{Scheme: "https", Host: domain, Path: wellKnownPath}).String()
}

// readWellKnown fetches and parses the domain's key document.
func (d *Discoverer) readWellKnown(ctx context.Context, domain string) ChannelReport {
	c := ChannelReport{Where: d.wellKnownURL(domain), FetchedAt: d.cfg.Now()}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, c.Where, nil)
	if err != nil {
		return d.finish(c, StatusInvalid, err.Error())
	}
	setDocumentHeader(request)
	answer, err := d.http.Do(request)
	c.redirectedTo = redirectTarget(request, answer, err)
	if err != nil {
		status, detail, chain := fetchFault(err, domain)
		c.Notes, c.cause = chain, serverFault(err)
		c.noName = errors.Is(err, errNoName) && detail == noSuchDomain
		c.noAddress = errors.Is(err, errNoAddress)
		c.bare = errors.Is(err, errBare)
		c.insideResolver = errors.Is(err, errInsideResolver)
		c.filtered = errors.Is(err, errSinkhole)
		if errors.Is(err, errRedirects) {
			c.slip = &slip{isLoop: true}
		}
		if slices.Contains(d.cfg.OwnDomains, domain) && mayBeOwnNetwork(err, status) {
			status = StatusUnreachable
			c.cause = ownNetworkFault(c.cause)
		}
		return d.finish(c, status, detail)
	}
	defer func() { _ = answer.Body.Close() }() // read to its end or given up
	if status, detail := headerFault(answer); status != "" {
		c.cause = detail
		if answer.StatusCode != http.StatusOK || status != StatusInvalid {
			return d.finish(c, status, detail)
		}
		switch start, finished := beginning(answer.Body); {
		case len(start) == 0 && finished:
			status, detail = StatusUnreachable, emptyDocument
		case isPage(answer) && bytes.HasPrefix(start, []byte("<")):
			c.page, status, detail = true, StatusAbsent, "the server shows a web page instead"
		default:
			rest, err := io.ReadAll(answer.Body)
			if err != nil && !errors.Is(err, errTooLarge) {
				status = StatusUnreachable // the key may be in the part that is missing
			}
			c.slip = slipIn(append(start, rest...))
		}
		c.cause = detail
		return d.finish(c, status, detail)
	}
	body, err := io.ReadAll(answer.Body)
	if err == nil {
		err = ctx.Err() // the server may have ended the response early because the request was cancelled
	}
	if err != nil {
		status, detail, _ := fetchFault(err, domain)
		c.cause = serverFault(err)
		return d.finish(c, status, detail)
	}
	document, err := protocol.ParseKeyDocument(body)
	if err != nil {
		if missing := truncated(body); missing != "" {
			c.cause = missing
			return d.finish(c, StatusUnreachable, missing)
		}
		c.slip = slipIn(body)
		return d.finish(c, StatusInvalid, message(err))
	}
	c.Keys, c.Problems = document.Keys, document.Problems
	if len(c.Problems) > 0 {
		c.slip = slipInEntries(body)
	}
	var given bool
	c.TTL, given = cachecontrol.Lifetime(answer.Header, c.FetchedAt)
	c.unlimited = !given
	c.ExpiresAt = c.FetchedAt.Add(d.cfg.lifetime(c.TTL, given, len(c.Keys) > 0))
	c = bounded(c)
	return d.finish(c, StatusOK, amount.Count(len(c.Keys), "key"))
}

// redirectTarget returns the URL at which a request has ended with an answer or an error, or "" if that is its own.
func redirectTarget(request *http.Request, answer *http.Response, err error) string {
	last := request.URL
	if err == nil {
		last = answer.Request.URL
	} else if failed, ok := errors.AsType[*url.Error](err); ok {
		last, _ = request.URL.Parse(failed.URL) // nil for a malformed Location
	}
	if last == nil || last.String() == request.URL.String() {
		return ""
	}
	return clip(last.Redacted())
}

// mayBeOwnNetwork reports whether a failed request looks like split DNS, or like a router that does not lead
// its public address back inside. Such a router drops the connection, or answers with its own certificate.
func mayBeOwnNetwork(err error, status Status) bool {
	_, ofResolver := errors.AsType[*dnsclient.Error](err)
	return status == StatusRefused || (status == StatusUnreachable && !ofResolver)
}

// ownNetworkFault returns the cause that is published when a node cannot reach a domain that it serves. The
// fault of the server that has answered may be "".
func ownNetworkFault(fault string) string {
	return cmp.Or(fault, "this node serves that domain, but cannot reach it at a public address") + "; " +
		"tell the node's operator. " + strings.TrimSuffix(strings.ReplaceAll(ownaddress.Advice, "\n", " "), ".")
}

// finish sets a channel's status. If ExpiresAt is not set, it uses the lifetime of a failure or a
// negative answer.
func (d *Discoverer) finish(c ChannelReport, status Status, detail string) ChannelReport {
	c.Status, c.Detail = status, c.Locate(detail)
	switch {
	case !c.ExpiresAt.IsZero():
	case status == StatusUnreachable:
		c.ExpiresAt = c.FetchedAt.Add(d.cfg.FailureTTL)
	default:
		c.ExpiresAt = c.FetchedAt.Add(d.cfg.NegativeTTL)
	}
	return c
}

// setDocumentHeader sets the headers of a request for a document. Without Accept-Encoding a server
// may use any encoding (RFC 9110 section 12.5.3).
func setDocumentHeader(request *http.Request) {
	request.Header.Set("Accept", "application/json")
	request.Header.Set("Accept-Encoding", "identity")
	request.Header.Set("User-Agent", "mirnode")
}

// publicAccess is the advice for a server that denies access to the document.
const publicAccess = "; it must let everybody read this URL, or answer 404 if there is no document"

// headerFault checks a response before its body is read, and returns "" if there is no fault. Only
// 404, 410 and a successful status say anything about the document. Other responses come from a
// log-in, a check for robots, a rate limit or a failure, and count as no answer
// (docs/spec/protocol.md, How keys are read).
func headerFault(answer *http.Response) (Status, string) {
	code := answer.StatusCode
	detail := fmt.Sprintf("the server answered %d %s", code, http.StatusText(code))
	switch {
	case code >= 400:
		return errorStatus(code), detail + advice(code)
	case code == http.StatusAccepted, code >= 300 && code < 400: // "not yet", and redirects that cannot be followed
		return StatusUnreachable, detail
	case code != http.StatusOK:
		return StatusInvalid, detail + " instead of 200"
	}
	contentType := answer.Header.Get("Content-Type")
	if media, _, err := mime.ParseMediaType(contentType); err != nil || media != "application/json" {
		if redirectedToPage(answer) {
			return StatusUnreachable, "the server shows another web page, such as a login page" + publicAccess
		}
		return StatusInvalid, fmt.Sprintf("its Content-Type is %q instead of application/json", clip(contentType))
	}
	if encoding := answer.Header.Get("Content-Encoding"); encoding != "" {
		return StatusUnreachable,
			fmt.Sprintf("it is compressed (Content-Encoding %q), which was not requested and is not supported",
				clip(encoding))
	}
	return "", ""
}

// errorStatus distinguishes a missing document from one without access.
func errorStatus(code int) Status {
	if code == http.StatusNotFound || code == http.StatusGone {
		return StatusAbsent
	}
	return StatusUnreachable
}

// advice returns what the server's operator has to do, unless the status makes it clear.
func advice(code int) string {
	switch {
	case errorStatus(code) == StatusAbsent, code >= 500,
		code == http.StatusRequestTimeout, code == http.StatusTooManyRequests:
		return ""
	}
	return publicAccess
}

const (
	brokenOff     = "the server's answer is cut off"
	isItWhole     = "; is the whole file there?"
	emptyDocument = "the document is empty" + isItWhole
)

// truncated returns the fault of a document that ends before its JSON does, or "". The cause may be
// an interrupted response without a length, or a file that is being written.
func truncated(body []byte) string {
	var value json.RawMessage
	text := bytes.TrimPrefix(body, []byte(byteOrderMark))
	switch err := json.NewDecoder(bytes.NewReader(text)).Decode(&value); {
	case errors.Is(err, io.EOF):
		return emptyDocument
	case errors.Is(err, io.ErrUnexpectedEOF):
		return "the document is cut off after " + amount.Count(len(body), "byte") + isItWhole
	}
	return ""
}

const byteOrderMark = "\ufeff"

// beginning returns the start of a body without leading white space, and whether that is the whole
// body.
func beginning(body io.Reader) (start []byte, finished bool) {
	start = make([]byte, 512)
	n, err := io.ReadFull(body, start) // an interrupted response counts as a short one
	return bytes.TrimLeft(start[:n], byteOrderMark+" \t\r\n"), err != nil
}

// redirectedToPage reports whether the request was redirected to a web page at another path.
func redirectedToPage(answer *http.Response) bool {
	return isPage(answer) && path.Base(answer.Request.URL.Path) != path.Base(wellKnownPath)
}

// isPage reports whether the response is a web page, by its Content-Type.
func isPage(answer *http.Response) bool {
	media, _, err := mime.ParseMediaType(answer.Header.Get("Content-Type"))
	return err == nil && (media == "text/html" || media == "application/xhtml+xml")
}

// fetchFault returns the status and detail for a request that failed.
func fetchFault(err error, domain string) (status Status, detail string, notes []string) {
	var (
		host        *hostError
		rule        *ruleError
		resolve     *dnsclient.Error
		certificate *tls.CertificateVerificationError
		at          string
	)
	if errors.As(err, &host) && !strings.EqualFold(host.host, domain) {
		at = "redirected to " + clip(host.host) + ": "
	}
	if errors.As(err, &resolve) {
		notes = resolve.Notes
	}
	switch {
	case errors.Is(err, errNoName) && at == "":
		return StatusAbsent, noSuchDomain, nil
	case errors.Is(err, errNoAddress) && at == "":
		return StatusAbsent, "the domain has no address", nil
	case errors.Is(err, errNoAddress):
		return StatusInvalid, at + "that host has no address", nil
	case errors.Is(err, guard.ErrForbidden):
		return StatusRefused, at + forbidden(err), nil
	case errors.As(err, &rule):
		return StatusInvalid, rule.message, nil
	case errors.Is(err, errTooLarge):
		return StatusInvalid, errTooLarge.Error(), nil
	case errors.As(err, &certificate):
		return StatusUnreachable, at + certificateFault(certificate), nil
	case resolve != nil:
		return StatusUnreachable, at + clip(resolve.Error()), notes
	case errors.Is(err, io.ErrUnexpectedEOF):
		return StatusUnreachable, at + brokenOff, nil
	case isTimeout(err):
		return StatusUnreachable, at + "no complete answer in time", nil
	}
	return StatusUnreachable, at + clip(cause(err)), nil
}

// serverFault returns the fault of a failed request that may be published, or "" if the fault may
// be in the network or this node.
func serverFault(err error) string {
	if certificate, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return certificateFault(certificate)
	}
	if errors.Is(err, io.ErrUnexpectedEOF) {
		return brokenOff
	}
	return ""
}

// cause returns the innermost text of an error: without the URL and the host, which the report has
// elsewhere, and without the local port.
func cause(err error) string {
	var (
		request *url.Error
		host    *hostError
		socket  *net.OpError
		call    *os.SyscallError
	)
	if errors.As(err, &request) {
		err = request.Err
	}
	if errors.As(err, &host) {
		err = host.err
	}
	if !errors.As(err, &socket) || socket.Addr == nil {
		return err.Error()
	}
	text := socket.Err.Error()
	if errors.As(err, &call) {
		text = call.Err.Error()
	}
	return fmt.Sprintf("%s: %s", socket.Addr, text)
}

// forbidden returns the guard's error without its wrappers.
func forbidden(err error) string {
	var host *hostError
	if errors.As(err, &host) {
		err = host.err
	}
	return clip(err.Error())
}

func isTimeout(err error) bool {
	var timeout interface{ Timeout() bool }
	return errors.Is(err, context.DeadlineExceeded) || errors.As(err, &timeout) && timeout.Timeout()
}

// certificateFault describes the usual faults of certificates for the domain's owner.
func certificateFault(err *tls.CertificateVerificationError) string {
	var (
		invalid x509.CertificateInvalidError
		name    x509.HostnameError
		unknown x509.UnknownAuthorityError
	)
	switch {
	case errors.As(err, &invalid) && invalid.Reason == x509.Expired:
		return "the server's certificate has expired or is not yet valid"
	case errors.As(err, &name):
		return "the server's certificate is for another name"
	case errors.As(err, &unknown) && lacksIntermediate(err.UnverifiedCertificates):
		return "the server's certificate is signed by an unknown authority, or its chain is incomplete: the server " +
			"sends no intermediate certificate (serve the full chain, such as fullchain.pem)"
	case errors.As(err, &unknown):
		return "the server's certificate is signed by an unknown authority"
	}
	return "the server's certificate is not valid: " + clip(err.Err.Error())
}

// lacksIntermediate reports whether a server has sent only its own certificate, which somebody else has signed.
func lacksIntermediate(sent []*x509.Certificate) bool {
	return len(sent) == 1 && !bytes.Equal(sent[0].RawIssuer, sent[0].RawSubject)
}

// message returns an error's text for a report, without the code of protocol errors.
func message(err error) string {
	var e *protocol.Error
	if errors.As(err, &e) {
		return clip(e.Message)
	}
	return clip(err.Error())
}

// age formats a duration in whole seconds.
func age(d time.Duration) string { return d.Round(time.Second).String() }
