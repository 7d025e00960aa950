package accounts

import (
	"context"
	"sync"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/base/wait"
)

const (
	maxQueued    = 1_000       // requests that wait for their mail, and as many mails that wait for a retry
	mailWorkers  = 4           // so that a slow mail server for one address delays few others
	maxLinkPause = time.Minute // between two attempts to send a queued mail
	// linkPatience is how long a queued mail is retried. It leaves a minute to use the link.
	linkPatience = LinkLifetime - time.Minute
)

// mailQueue makes and sends links and invitations after the request has been answered, so that the
// time of the answer does not reveal whether there was a mail to send. It is in memory, because the
// token of a link must never be stored. Alerts go through the outbox instead.
type mailQueue struct {
	courier  *courier
	retrying chan struct{} // has an element for each mail that waits for a retry
	turns    chan struct{} // has an element for each retry that is connected to the server

	mu      sync.Mutex
	closed  bool
	waiting chan func() (*Mail, error)
}

func newMailQueue(c *courier) *mailQueue {
	q := &mailQueue{
		courier: c, waiting: make(chan func() (*Mail, error), maxQueued),
		retrying: make(chan struct{}, maxQueued), turns: make(chan struct{}, mailWorkers),
	}
	for range mailWorkers {
		c.start(q.run)
	}
	return q
}

// add has a mail made and sent later. If work returns no mail, there is nothing to send.
func (q *mailQueue) add(work func() (*Mail, error)) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	if !q.closed {
		select {
		case q.waiting <- work:
			return nil
		default:
		}
	}
	return refusal.Wait(time.Minute, "too many emails are waiting to be sent")
}

// close lets the workers end once they have taken every request.
func (q *mailQueue) close() {
	q.mu.Lock()
	defer q.mu.Unlock()
	if !q.closed {
		q.closed = true
		close(q.waiting)
	}
}

func (q *mailQueue) run(ctx context.Context) {
	for work := range q.waiting {
		m, err := work()
		end := time.Now().Add(linkPatience)
		if err == nil && m != nil {
			err = q.courier.send(ctx, m)
		}
		if err != nil && (m == nil || !isTemporary(err) || !q.retryLater(m, end, err)) {
			q.courier.giveUp(err)
		}
	}
}

// retryLater retries a mail until end without holding up a worker. It returns false if too many
// mails are being retried already.
func (q *mailQueue) retryLater(m *Mail, end time.Time, err error) bool {
	select {
	case q.retrying <- struct{}{}:
	default:
		return false
	}
	q.courier.log.Warn("an email could not be sent and will be retried", "error", withoutAddresses(err))
	q.courier.start(func(ctx context.Context) {
		defer func() { <-q.retrying }()
		for attempts := 1; isTemporary(err) && time.Now().Before(end); attempts++ {
			if !wait.For(q.courier.closing, pauseAfter(attempts, maxLinkPause)) {
				break
			}
			q.turns <- struct{}{}
			if time.Now().Before(end) {
				err = q.courier.send(ctx, m)
			}
			<-q.turns
		}
		if err != nil {
			q.courier.giveUp(err)
		}
	})
	return true
}
