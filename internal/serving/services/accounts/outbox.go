package accounts

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"mirnode/internal/base/untrusted"
	"mirnode/store/kv"
)

// The outbox holds security alerts until the mail server has accepted them. An alert is stored in
// the transaction that causes it, and removed only after it was sent. A crash between sending and
// removing therefore repeats a mail, and never loses one.

const (
	maxAlerts       = 50                 // that wait in one queue
	maxAlertSubject = 200                // bytes
	maxAlertText    = 16 << 10           // bytes
	alertLifetime   = 5 * 24 * time.Hour // as RFC 5321 section 4.5.4.1 recommends
	maxHold         = 5 * time.Second    // see [Accounts.HoldAlerts]
	maxAlertPause   = 10 * time.Minute   // between two attempts for one queue
)

// lane keeps news of routine work apart from alerts about access and keys, so that it can neither
// delay them nor push them out.
type lane string

const (
	urgent  lane = ""
	routine lane = "routine"
)

// queue names the alerts that are mailed together.
type queue struct {
	account string // the bytes of its ID
	lane    lane
}

// storedAlert is an alert in the outbox, under its account's ID and a sequence number.
type storedAlert struct {
	Time    time.Time `json:"time"`
	Subject string    `json:"subject"`
	Text    string    `json:"text"`
	Omitted int       `json:"omitted"` // alerts that were dropped to make room for this one
	// Email is the recipient, if that must not depend on what becomes of the account.
	Email string `json:"email,omitempty"`
	Lane  lane   `json:"lane,omitempty"`

	key []byte
}

// alert stores a security alert for an account in a write transaction, and has it mailed after that
// transaction is committed. The alert survives restarts and outages of the mail server. Alerts that
// follow each other closely are sent together as one digest.
func (a *Accounts) alert(tx kv.Tx, account []byte, subject, text string) error {
	return a.storeAlert(tx, account, Mail{Subject: subject, Text: text})
}

// storeAlert puts a mail into an account's outbox. Without a recipient, it goes to the address that the
// account has when it is sent.
func (a *Accounts) storeAlert(tx kv.Tx, account []byte, m Mail) error {
	return a.enqueue(tx, queue{string(account), urgent}, m)
}

// enqueue adds a mail to a queue, and drops an earlier one if the queue is full.
func (a *Accounts) enqueue(tx kv.Tx, q queue, m Mail) error {
	if !a.SendsMail() {
		return nil
	}
	added := &storedAlert{
		Time:    a.o.Now().UTC(),
		Subject: untrusted.Printable(m.Subject, maxAlertSubject),
		Text:    strings.ToValidUTF8(untrusted.Cut(m.Text, maxAlertText), "?"),
		Email:   m.To,
		Lane:    q.lane,
	}
	waiting, err := a.alertsOf(tx, q)
	if err != nil {
		return err
	}
	if len(waiting) >= maxAlerts {
		dropped := mostRepeated(waiting)
		added.Omitted = dropped.Omitted + 1
		if err := outboxTable.remove(tx, dropped.key); err != nil {
			return err
		}
	}
	bucket := tx.Bucket([]byte(outboxTable))
	number := bucket.Sequence() + 1
	if err := bucket.SetSequence(number); err != nil {
		return err
	}
	a.outbox.note(q)
	return outboxTable.put(a.keys, tx, eventKey([]byte(q.account), number), added)
}

// mostRepeated returns the oldest alert with the most frequent subject, so that a flood of one kind
// of alert cannot push out another kind.
func mostRepeated(alerts []*storedAlert) *storedAlert {
	counts := map[string]int{}
	for _, alert := range alerts {
		counts[alert.Subject]++
	}
	return slices.MaxFunc(alerts, func(x, y *storedAlert) int { return counts[x.Subject] - counts[y.Subject] })
}

// alertsOf returns the alerts that wait in a queue, the oldest first.
func (a *Accounts) alertsOf(tx kv.Tx, q queue) (all []*storedAlert, _ error) {
	err := outboxTable.each(a.keys, tx, []byte(q.account), func(key []byte, alert *storedAlert) error {
		if alert.Lane == q.lane {
			alert.key = bytes.Clone(key)
			all = append(all, alert)
		}
		return nil
	})
	return all, err
}

// mailAlerts sends everything that waits in a queue in one mail for each address. After an
// error the alerts are still in the outbox.
func (a *Accounts) mailAlerts(ctx context.Context, q queue) error {
	var owner *account
	var alerts []*storedAlert
	// Unlike View, Update waits for the transaction that has just stored an alert.
	err := a.db.Update(func(tx kv.Tx) (err error) {
		if owner, err = accountsTable.get(a.keys, tx, []byte(q.account)); err == nil {
			alerts, err = a.alertsOf(tx, q)
		}
		return err
	})
	if err != nil || len(alerts) == 0 {
		return err
	}
	byAddress := map[string][]*storedAlert{}
	for _, alert := range alerts {
		to := alert.Email
		if to == "" && owner != nil {
			to = owner.Email
		}
		byAddress[to] = append(byAddress[to], alert)
	}
	for to, waiting := range byAddress {
		err = errors.Join(err, a.mailDigest(ctx, to, waiting))
	}
	return err
}

// mailDigest sends alerts in one mail, unless to is "", and removes those that need no further attempt.
func (a *Accounts) mailDigest(ctx context.Context, to string, alerts []*storedAlert) (err error) {
	if to != "" {
		err = a.courier.send(ctx, a.alertMail(to, alerts))
	}
	if err != nil && !isUndeliverable(err) {
		// Only expired alerts are given up, and only after an attempt: the node may have been off.
		alerts = slices.DeleteFunc(alerts, func(s *storedAlert) bool { return a.o.Now().Sub(s.Time) < alertLifetime })
		if len(alerts) == 0 {
			return err
		}
	}
	if err != nil {
		a.courier.giveUp(err)
	}
	return errors.Join(err, a.db.Update(func(tx kv.Tx) error {
		for _, alert := range alerts {
			if err := outboxTable.remove(tx, alert.key); err != nil {
				return err
			}
		}
		return nil
	}))
}

// alertMail returns a single alert as it is, and several as a digest.
func (a *Accounts) alertMail(to string, alerts []*storedAlert) *Mail {
	const layout = "2 January 2006 at 15:04:05 UTC"
	if only := alerts[0]; len(alerts) == 1 && only.Omitted == 0 {
		m := &Mail{To: to, Subject: only.Subject, Text: only.Text}
		if a.o.Now().Sub(only.Time) >= time.Minute {
			m.Text = fmt.Sprintf("This alert was raised on %s.\n\n%s", only.Time.Format(layout), only.Text)
		}
		return m
	}
	var list strings.Builder
	omitted := 0
	for i, alert := range alerts {
		omitted += alert.Omitted
		fmt.Fprintf(&list, "\n%d. %s\n%s\n\n%s\n", i+1, alert.Subject, alert.Time.Format(layout),
			strings.TrimSpace(alert.Text))
	}
	kind := "security alerts"
	if alerts[0].Lane == routine {
		kind = "updates"
	}
	subject := fmt.Sprintf("%d %s from %s", len(alerts)+omitted, kind, a.host())
	opening := "You have " + subject + ". The oldest is listed first.\n"
	if omitted > 0 {
		opening += fmt.Sprintf("There were too many to keep, so this list leaves out %d of them.\n", omitted)
	}
	return &Mail{To: to, Subject: subject, Text: opening + list.String()}
}

// outbox decides when each queue's alerts are mailed. The pause after an attempt grows whether it
// failed or not, which gives both the backoff for retries and the digests. The schedule is in memory
// only: after a restart everything that waits is due at once.
type outbox struct {
	wake chan struct{}

	mu    sync.Mutex
	turns map[queue]*alertTurn
	holds int // see [Accounts.HoldAlerts]
}

// alertTurn is the schedule of a queue that has alerts, or had some lately.
type alertTurn struct {
	waiting  bool      // the outbox may have alerts in the queue
	noted    time.Time // since when it has been waiting
	attempts int       // since the queue last had a quiet period
	next     time.Time // the earliest time for another attempt
}

// openOutbox schedules the alerts that were waiting when the node stopped.
func openOutbox(db kv.DB, k *keys) (*outbox, error) {
	o := &outbox{wake: make(chan struct{}, 1), turns: map[queue]*alertTurn{}}
	return o, db.View(func(tx kv.Tx) error {
		for _, key := range keysOf(tx.Bucket([]byte(outboxTable)), nil) {
			q := queue{account: string(key[:accountBytes])}
			if alert, err := outboxTable.get(k, tx, key); err == nil { // a damaged alert must not prevent a start
				q.lane = alert.Lane
			}
			o.note(q)
		}
		return nil
	})
}

// note records that a queue has a new alert.
func (o *outbox) note(q queue) {
	o.mu.Lock()
	defer o.mu.Unlock()
	turn := o.turns[q]
	if turn == nil || turn.isOver() {
		turn = &alertTurn{}
		o.turns[q] = turn
	}
	if !turn.waiting {
		turn.noted = time.Now()
	}
	turn.waiting = true
	o.wakeUp()
}

func (o *outbox) wakeUp() {
	select {
	case o.wake <- struct{}{}:
	default:
	}
}

// HoldAlerts keeps alerts in the outbox until release is called, but each for a few seconds at most. An action
// with several steps uses it, so that each person gets one email about all of them.
func (a *Accounts) HoldAlerts() (release func()) {
	a.outbox.addHolds(1)
	return func() { a.outbox.addHolds(-1) }
}

func (o *outbox) addHolds(n int) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.holds += n
	o.wakeUp()
}

func (t *alertTurn) isOver() bool { return !t.waiting && time.Since(t.next) >= maxAlertPause }

// takeDue returns the queues whose turn has come, and how long it is until the next turn.
func (o *outbox) takeDue() (due []queue, pause time.Duration) {
	o.mu.Lock()
	defer o.mu.Unlock()
	pause = maxAlertPause
	for q, turn := range o.turns {
		switch left := time.Until(turn.next); {
		case turn.isOver():
			delete(o.turns, q)
		case turn.waiting && o.holds > 0 && time.Since(turn.noted) < maxHold:
			pause = min(pause, maxHold)
		case turn.waiting && left <= 0:
			turn.waiting, turn.next = false, time.Now()
			due = append(due, q)
		case turn.waiting:
			pause = min(pause, left)
		}
	}
	return due, pause
}

// attempted schedules a queue's next turn.
func (o *outbox) attempted(q queue, failed bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	turn := o.turns[q]
	turn.attempts++
	turn.waiting = turn.waiting || failed
	turn.next = time.Now().Add(pauseAfter(turn.attempts, maxAlertPause))
}

// runOutbox mails alerts until the courier closes and nothing more is due, or until ctx ends.
func (a *Accounts) runOutbox(ctx context.Context) {
	for closing := false; ctx.Err() == nil; {
		due, pause := a.outbox.takeDue()
		for i := 0; i < len(due) && ctx.Err() == nil; i++ {
			err := a.mailAlerts(ctx, due[i])
			if err != nil && !isUndeliverable(err) {
				a.o.Logger.Warn("an alert could not be sent and will be retried", "error", withoutAddresses(err))
			}
			a.outbox.attempted(due[i], err != nil)
		}
		if closing {
			return
		}
		if len(due) > 0 {
			continue
		}
		select {
		case <-a.outbox.wake:
		case <-time.After(pause):
		case <-a.courier.closing.Done():
			closing = true
		}
	}
}
