package accounts

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"sync"
	"time"

	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/untrusted"
	"mirnode/store/kv"
)

const (
	mailDeadline  = 30 * time.Second // to hand one mail over
	closeDeadline = 5 * time.Second  // for the mails that wait when the node stops
	firstPause    = 5 * time.Second  // after the first attempt; each further pause is three times as long
	maxMailError  = 400              // bytes of a mail server's answer that are logged and shown
	// maxUndeliverable is how many recipients in a row the server may reject before mail counts as
	// failing. One is a typing mistake, but many suggest that the server refuses to relay.
	maxUndeliverable = 5
)

// mailError is a failure of which SMTP knows more than that it happened. Any other error of a Mailer
// counts as a temporary failure of the server.
type mailError struct {
	error
	permanent bool // repeating the same attempt will not help
	recipient bool // the fault is with the recipient's address, not with the server or the settings
}

func (e *mailError) Unwrap() error { return e.error }

// isTemporary reports whether an attempt failed in a way that may pass without anybody's help.
func isTemporary(err error) bool {
	known, ok := errors.AsType[*mailError](err)
	return err != nil && (!ok || !known.permanent)
}

// isUndeliverable reports whether a mail can never arrive, whatever the operator repairs.
func isUndeliverable(err error) bool {
	known, ok := errors.AsType[*mailError](err)
	return ok && known.permanent && known.recipient
}

// pauseAfter returns how long to wait after a number of attempts.
func pauseAfter(attempts int, longest time.Duration) time.Duration {
	pause := firstPause
	for ; attempts > 1 && pause < longest; attempts-- {
		pause *= 3
	}
	return min(pause, longest)
}

// anAddress matches an address that a mail server repeats in its answer.
var anAddress = lazyregexp.New(`[^\s<>"(),:;]+@[^\s<>"(),:;]+`)

func withoutAddresses(err error) string {
	text, _, _ := strings.Cut(err.Error(), ", affected ") // the library lists recipients and IDs after that
	return untrusted.Printable(anAddress.ReplaceAllLiteralString(text, "(an address)"), maxMailError)
}

// MailStatus describes how sending mail has gone since the accounts were opened.
type MailStatus struct {
	Sent    int64 // mails that the server accepted
	Failed  int64 // attempts that failed, including those that were retried
	Dropped int64 // mails that were given up
	Waiting int   // alerts in the outbox, and other mails that wait for a retry

	LastSent time.Time // zero: nothing has been sent
	// FailingSince is when the current run of failures began, and Error is the latest of them, without
	// addresses. Both are zero while mail works. They outlast a restart, and the next mail that is
	// accepted resets them.
	FailingSince time.Time
	Error        string
}

// MailStatus reports whether mail is being sent.
func (a *Accounts) MailStatus() MailStatus {
	a.courier.mu.Lock()
	status := a.courier.status
	a.courier.mu.Unlock()
	status.Waiting = len(a.queue.retrying)
	// The rest of the status is still useful if the database is away, and the store reports that.
	_ = a.db.View(func(tx kv.Tx) error {
		status.Waiting += len(keysOf(tx.Bucket([]byte(outboxTable)), nil))
		return nil
	})
	return status
}

// courier hands mails to the Mailer for both the queue and the outbox, keeps the status, and owns
// their goroutines. It is safe for concurrent use.
type courier struct {
	mailer  Mailer
	maySend func(context.Context) error // may be nil
	log     *slog.Logger
	now     func() time.Time
	db      kv.DB
	keys    *keys

	closing    context.Context // ends when close is called
	sending    context.Context // ends closeDeadline later
	beginClose context.CancelFunc
	abort      context.CancelFunc
	running    sync.WaitGroup

	mu            sync.Mutex
	status        MailStatus
	undeliverable int // mails in a row

	saving sync.Mutex  // keeps writes in order without making MailStatus wait for them; taken before mu
	saved  mailFailure // what the database holds
}

func openCourier(o *Options, db kv.DB, k *keys) (*courier, error) {
	c := &courier{mailer: o.Mailer, maySend: o.MaySend, log: o.Logger, now: o.Now, db: db, keys: k}
	if err := c.loadFailure(); err != nil {
		return nil, err
	}
	if server, ok := o.Mailer.(*SMTP); ok {
		if err := server.CheckSecret(); err != nil { // the operator should not have to wait for the first mail
			c.log.Error("no email can be sent", "error", err)
			c.count(err)
		}
	}
	c.closing, c.beginClose = context.WithCancel(context.Background())
	c.sending, c.abort = context.WithCancel(context.Background())
	return c, nil
}

// start runs work in a goroutine for which close waits.
func (c *courier) start(work func(ctx context.Context)) { c.running.Go(func() { work(c.sending) }) }

// close gives the mails that are due closeDeadline to be sent.
func (c *courier) close() {
	c.beginClose()
	late := time.AfterFunc(closeDeadline, c.abort)
	c.running.Wait()
	late.Stop()
	c.abort()
}

// send makes one attempt to send a mail.
func (c *courier) send(ctx context.Context, m *Mail) error {
	if c.maySend != nil {
		if err := c.maySend(ctx); err != nil {
			return err
		}
	}
	attempt, cancel := context.WithTimeout(ctx, mailDeadline)
	defer cancel()
	err := c.mailer.Send(attempt, m)
	if err != nil && c.sending.Err() != nil {
		return err // the node is stopping and broke the attempt off, which says nothing about the server
	}
	c.count(err)
	c.saveFailure()
	return err
}

// count adds the outcome of an attempt to the status.
func (c *courier) count(err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	s := &c.status
	if err == nil {
		s.Sent++
		s.LastSent, s.FailingSince, s.Error, c.undeliverable = c.now().UTC(), time.Time{}, "", 0
		return
	}
	s.Failed++
	if isUndeliverable(err) {
		c.undeliverable++
	}
	if known, ok := errors.AsType[*mailError](err); ok && known.recipient && c.undeliverable < maxUndeliverable {
		return
	}
	if s.Error = withoutAddresses(err); s.FailingSince.IsZero() {
		s.FailingSince = c.now().UTC()
	}
}

// giveUp records that a mail will not be tried again.
func (c *courier) giveUp(err error) {
	c.log.Error("an email could not be sent and was dropped", "error", withoutAddresses(err))
	c.mu.Lock()
	defer c.mu.Unlock()
	c.status.Dropped++
}
