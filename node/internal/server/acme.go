package server

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/crypto/acme"

	"mirnode/internal/base/atomicfile"
)

const (
	// orderTimeout bounds one attempt to get a certificate.
	orderTimeout = 5 * time.Minute
	// The pause after a failed attempt grows by retryGrowth from firstRetry to lastRetry. Let's Encrypt
	// allows five failed validations in an hour, and asks for one attempt a day in the long run.
	firstRetry, lastRetry = time.Minute, 24 * time.Hour
	retryGrowth           = 4
	// maxRetryAfter bounds the pause that an authority can ask for.
	maxRetryAfter = 7 * 24 * time.Hour
	// renewalCheck is the pause while the certificate is good.
	renewalCheck = time.Hour
)

// Authority says where a node gets its certificate by ACME (RFC 8555).
//
// The node orders it in the background. Package autocert would order it during a stranger's handshake,
// and would not tell the operator why a validation has failed.
type Authority struct {
	Directory string // the URL of the authority's directory
	Host      string // the name to certify
	Folder    string // keeps the account's key, the certificate and the pending order
	HTTP      *http.Client
	Now       func() time.Time
}

// ordering is the state of a Certificates that has an Authority.
type ordering struct {
	Authority
	challenge atomic.Pointer[tls.Certificate] // answers a validation that is under way (RFC 8737)
	retry     chan struct{}                   // capacity 1: the operator wants another attempt now
	pending   pendingOrder                    // only keepOrdering uses it

	handshakes    atomic.Uint64 // counts those that ask for Host
	mu            sync.Mutex    // guards noRetryBefore
	noRetryBefore time.Time
}

// OrderCertificates returns Certificates that Watch gets from an authority, and renews. It sends nothing,
// and has no certificate at first unless the folder has one.
func OrderCertificates(a Authority, logger *slog.Logger) *Certificates {
	file := filepath.Join(a.Folder, a.Host+".pem") // with its key, so that one rename replaces both
	c := &Certificates{certFile: file, keyFile: file, logger: logger}
	c.ordering = &ordering{Authority: a, retry: make(chan struct{}, 1)}
	if loaded, err := c.load(); err == nil { // any other file is replaced
		c.current.Store(loaded)
	}
	return c
}

// Requested reports whether a client has begun a handshake for the name that an authority is to certify.
func (c *Certificates) Requested() bool { return c.ordering != nil && c.ordering.handshakes.Load() > 0 }

// keepOrdering gets a certificate whenever one is due, until ctx ends.
func (c *Certificates) keepOrdering(ctx context.Context) {
	o := c.ordering
	defer o.HTTP.CloseIdleConnections()
	o.loadPending()
	for retry := firstRetry; ; {
		pause := renewalCheck
		switch err := c.renewIfDue(ctx); {
		case ctx.Err() != nil:
			return
		case err != nil:
			demanded := retryAfter(err, o.Now())
			o.holdRetries(demanded)
			pause = max(retry, demanded)
			retry = min(retryGrowth*retry, c.longestRetry())
			next := o.Now().Add(pause).UTC().Format(time.DateTime)
			c.fault.Store(new(fmt.Errorf("%w (the next attempt is at %s UTC)", err, next)))
			c.logger.Error("cannot get a certificate", "host", o.Host, "error", err, "retry", pause)
		default:
			retry = firstRetry
			c.fault.Store(nil)
		}
		select {
		case <-ctx.Done():
			return
		case <-o.retry:
		case <-time.After(pause):
		}
	}
}

// longestRetry returns the limit of the pause between attempts. It leaves a short-lived certificate
// about ten attempts in the last third of its lifetime.
func (c *Certificates) longestRetry() time.Duration {
	current := c.current.Load()
	if current == nil {
		return lastRetry
	}
	lifetime := current.pair.Leaf.NotAfter.Sub(current.pair.Leaf.NotBefore)
	return min(max(lifetime/30, firstRetry), lastRetry)
}

// retryAfter returns how long the authority has asked the node to wait, or 0 if it has not.
func retryAfter(err error, now time.Time) time.Duration {
	refusal, ok := errors.AsType[*acme.Error](err)
	if !ok {
		return 0
	}
	header := refusal.Header.Get("Retry-After")
	if date, err := http.ParseTime(header); err == nil {
		return min(date.Sub(now), maxRetryAfter)
	}
	seconds, _ := strconv.ParseInt(header, 10, 32) // anything but a number gives 0
	return min(time.Duration(seconds)*time.Second, maxRetryAfter)
}

// renewIfDue orders a certificate if there is none, or if two thirds of its lifetime have passed.
func (c *Certificates) renewIfDue(ctx context.Context) error {
	if current := c.current.Load(); current != nil {
		leaf := current.pair.Leaf
		if leaf.NotAfter.Sub(c.ordering.Now()) > leaf.NotAfter.Sub(leaf.NotBefore)/3 {
			return nil
		}
	}
	ctx, cancel := context.WithTimeout(ctx, orderTimeout)
	defer cancel()
	text, err := c.ordering.order(ctx)
	if err != nil {
		return err
	}
	c.ordering.pending = pendingOrder{}
	pair, err := tls.X509KeyPair(text, text)
	if err != nil {
		return err
	}
	c.current.Store(&loadedCertificate{pair: pair}) // first, so that a full disk cannot let it expire
	c.logger.Info("got a certificate", "host", c.ordering.Host, "until", pair.Leaf.NotAfter)
	if err := atomicfile.WriteFile(c.certFile, text, 0o600); err != nil {
		return err // the order's file stays, so a restart fetches the same certificate again
	}
	_ = os.Remove(c.ordering.orderFile()) // a file that stays is ignored after orderLifetime
	return nil
}
