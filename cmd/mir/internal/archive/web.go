package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/discovery"
	"mirnode/internal/base/textfile"
	"mirnode/internal/format/website"
)

const (
	// robotName is how a robots.txt addresses this program.
	robotName = "mir"
	userAgent = robotName + " (signs this site's pictures for its owner)"

	maxRedirects   = 5
	maxRobotsBytes = 512 << 10
	// busyTries is how often a request is sent to a site that answers 429 or 503.
	busyTries = 3
	// slowPage is how long a site may take to begin an answer.
	slowPage = time.Minute
)

var (
	errDisallowed = errors.New("is closed to robots by the site's robots.txt")
	errGone       = errors.New("is missing from the site")
	// errSiteDown is wrapped by the errors after which a site may be unable to answer anything.
	errSiteDown = errors.New("the site does not answer")
)

// otherHostError is the error for an address on a host that the run must not ask.
type otherHostError struct{ host string }

func (e *otherHostError) Error() string { return "is on the host " + e.host }

// disallowedError is errDisallowed with its cause.
type disallowedError struct{ host, rule string }

func (e *disallowedError) Error() string { return errDisallowed.Error() }
func (e *disallowedError) Unwrap() error { return errDisallowed }

// browser fetches from the issuer's own websites: one request at a time, with a pause between requests, and
// only what robots.txt allows. It uses the guarded client, which connects only to public addresses. It is
// safe for concurrent use.
type browser struct {
	client *discovery.PeerClient
	domain string // the issuer's; it and its subdomains may be asked
	hosts  []string
	port   int // in place of 443, in a closed network; or 0
	delay  time.Duration

	mu     sync.Mutex // held for a whole fetch, and guards the rest
	robots map[string]*website.Robots
	down   map[string]bool // the hosts that have stopped answering
	next   time.Time       // when the next request may be sent
}

// fetch is a request to a website.
type fetch struct {
	address string
	header  http.Header
	limit   int64 // of the body, in bytes
	named   bool  // the user has named the address, so robots.txt does not apply
	// read gets an answer with the status 200 or 304, and the address that the redirects have led to.
	read func(answer *http.Response, at *url.URL) error
}

// permit returns the address to ask, or an *otherHostError. Old articles often have http:// addresses
// that the site now serves with TLS, and only that way does the content come from the site's owner.
func (b *browser) permit(address string) (*url.URL, error) {
	u, err := url.Parse(address)
	if err != nil {
		return nil, err
	}
	host := strings.TrimSuffix(strings.ToLower(u.Hostname()), ".")
	if !strings.HasSuffix("."+host, "."+b.domain) && !slices.Contains(b.hosts, host) {
		return nil, &otherHostError{host}
	}
	u.Scheme, u.User = "https", nil
	return u, nil
}

// get carries a fetch out.
func (b *browser) get(ctx context.Context, f fetch) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.follow(ctx, f)
}

// hasStopped reports whether a host fails to answer at an address that it should know. It is then
// not asked again.
func (b *browser) hasStopped(ctx context.Context, host, address string) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	ignore := func(*http.Response, *url.URL) error { return nil }
	err := b.follow(ctx, fetch{address: address, limit: website.MaxListBytes, named: true, read: ignore})
	b.down[host] = errors.Is(err, errSiteDown)
	return b.down[host]
}

// follow applies the rules for hosts and robots to the address and to each redirect.
func (b *browser) follow(ctx context.Context, f fetch) error {
	for range maxRedirects + 1 {
		u, err := b.permit(f.address)
		if err != nil {
			return err
		}
		if b.down[u.Host] {
			return errSiteDown
		}
		if !f.named {
			if err := b.checkRobots(ctx, u); err != nil {
				return err
			}
		}
		if f.address, err = b.ask(ctx, u, &f); err != nil || f.address == "" {
			return err
		}
	}
	return fmt.Errorf("it redirects more than %d times", maxRedirects)
}

// ask sends a request, and returns the address that the answer redirects to, or "".
func (b *browser) ask(ctx context.Context, u *url.URL, f *fetch) (redirect string, _ error) {
	answer, err := b.send(ctx, u, f)
	if err != nil {
		return "", err
	}
	defer answer.Body.Close() //nolint:errcheck // it is only read
	switch status, location := answer.StatusCode, answer.Header.Get("Location"); {
	case status == http.StatusOK, status == http.StatusNotModified:
		return "", f.read(answer, u)
	case status == http.StatusNotFound, status == http.StatusGone:
		return "", errGone
	case status/100 == 3 && location != "":
		target, err := u.Parse(location)
		if err != nil {
			return "", err
		}
		return target.String(), nil
	case status == http.StatusTooManyRequests, status >= http.StatusInternalServerError:
		return "", fmt.Errorf("%w properly (%s)", errSiteDown, cli.StatusText(status))
	}
	return "", fmt.Errorf("the site answers %s", cli.StatusText(answer.StatusCode))
}

// send sends a request when its turn has come, and again while the site says that it is busy.
func (b *browser) send(ctx context.Context, u *url.URL, f *fetch) (*http.Response, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, u.String(), nil)
	if err != nil {
		return nil, err
	}
	if b.port != 0 && u.Port() == "" {
		request.URL.Host = net.JoinHostPort(u.Hostname(), strconv.Itoa(b.port))
	}
	if f.header != nil {
		request.Header = f.header.Clone()
	}
	request.Header.Set("User-Agent", userAgent)
	for try := 1; ; try++ {
		if !cli.Sleep(ctx, time.Until(b.next)) {
			return nil, ctx.Err()
		}
		answer, err := b.client.Download(request, f.limit)
		b.next = time.Now().Add(b.delayFor(u))
		if failed, ok := errors.AsType[*url.Error](err); ok && ctx.Err() == nil {
			err = fmt.Errorf("%w: %w", errSiteDown, failed.Err)
		}
		if err != nil {
			return nil, err
		}
		busy := answer.StatusCode == http.StatusTooManyRequests || answer.StatusCode == http.StatusServiceUnavailable
		if !busy {
			return answer, nil
		}
		b.next = b.next.Add(retryAfter(answer.Header))
		if try == busyTries {
			return answer, nil
		}
		_ = answer.Body.Close() // it is not needed
	}
}

func (b *browser) delayFor(u *url.URL) time.Duration {
	if rules := b.robots[u.Host]; rules != nil {
		return max(b.delay, rules.Delay)
	}
	return b.delay
}

// retryAfter returns how long a busy site wants to be left alone, up to ten minutes.
func retryAfter(h http.Header) time.Duration {
	asked := 10 * time.Second
	if seconds, err := strconv.ParseUint(h.Get("Retry-After"), 10, 31); err == nil {
		asked = time.Duration(seconds) * time.Second
	} else if at, err := http.ParseTime(h.Get("Retry-After")); err == nil {
		asked = time.Until(at)
	}
	return min(asked, 10*time.Minute)
}

// checkRobots returns errDisallowed for an address that robots must leave alone. As RFC 9309 says, a site
// that has no robots.txt allows everything, and one that cannot answer allows nothing.
func (b *browser) checkRobots(ctx context.Context, u *url.URL) error {
	if b.robots[u.Host] == nil {
		var rules website.Robots
		err := b.follow(ctx, fetch{
			address: "https://" + u.Host + "/robots.txt", limit: website.MaxListBytes, named: true,
			read: func(answer *http.Response, _ *url.URL) error {
				document, err := io.ReadAll(io.LimitReader(answer.Body, maxRobotsBytes))
				var unreadable error
				rules, unreadable = website.ParseRobots(document, robotName)
				return cmp.Or(err, unreadable)
			},
		})
		if errors.Is(err, errSiteDown) || ctx.Err() != nil {
			return err
		}
		if errors.Is(err, textfile.ErrNotText) {
			return cli.Rejected(fmt.Errorf("https://%s/robots.txt: %w", u.Host, err))
		}
		b.robots[u.Host] = &rules
	}
	if rule := b.robots[u.Host].Forbidding(u); rule != "" {
		return &disallowedError{u.Host, rule}
	}
	return nil
}
