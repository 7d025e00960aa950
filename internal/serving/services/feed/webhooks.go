package feed

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/client"
	"mirnode/internal/base/masterkey"
	"mirnode/internal/base/untrusted"
	"mirnode/store/kv"
)

const (
	// MaxWebhooks is how many an issuer may have.
	MaxWebhooks = 5

	maxURLBytes = 2_000
	secretBytes = 32
	// sealing is the purpose of the key that seals. It is a stored format.
	sealing = "webhooks: seal"
)

// ErrSealed is wrapped by errors that a missing or wrong master key causes.
var ErrSealed = errors.New("the node cannot open the webhooks' secrets, because its master key is missing or wrong")

// ErrNoWebhook means that an issuer has no webhook with an ID.
var ErrNoWebhook = errors.New("the issuer has no such webhook")

// hook is a webhook in the file.
type hook struct {
	Issuer  string    `json:"issuer"`
	ID      string    `json:"id"`
	Sealed  []byte    `json:"sealed"` // the secret, then the URL, which may have a secret of the receiver
	Types   []string  `json:"types"`
	Alerts  bool      `json:"alerts"`
	Created time.Time `json:"created"`
	// CreatedBy is the ID of an account, or "" if the creator is not known.
	CreatedBy string `json:"createdBy,omitempty"`

	Cursor uint64 `json:"cursor"`
	health
	PassedOver []client.RefusedEvent `json:"passedOver,omitempty"`

	// acceptedEarly is the cursor of an event that was accepted out of turn. Any failure resets it to 0,
	// because it then no longer shows that the receiver works.
	acceptedEarly uint64
}

func (h *hook) key() []byte { return []byte(h.Issuer + h.ID) }

func (h *hook) filter() Filter { return Filter{Types: h.Types, Alerts: h.Alerts} }

// receiver is what is sealed of a hook.
type receiver struct {
	secret []byte
	url    string
}

// hooks has a goroutine for each webhook.
type hooks struct {
	mu      sync.Mutex
	running map[string]*runningHook // by key
	count   atomic.Int64            // of running
	slots   chan struct{}           // one for each request under way
}

type runningHook struct {
	stop  context.CancelFunc
	retry chan struct{}
}

// HasSealed reports whether anything is sealed under the master key. It takes no lock.
func (f *Feed) HasSealed() bool { return f.hooks.count.Load() > 0 }

func (f *Feed) seal(h *hook, to receiver) error {
	master, err := masterkey.Read(f.o.KeyFile, !f.HasSealed() && f.o.MayCreate())
	if err != nil {
		f.warn("webhooks need the master key", err)
		return ErrSealed
	}
	h.Sealed = master.Sealer(sealing).Seal(slices.Concat(to.secret, []byte(to.url)), h.key())
	return nil
}

// unseal reads the master key each time, so that a file that was put back counts at once. former reports
// that a key opened it which has been replaced.
func (f *Feed) unseal(h *hook) (to receiver, former bool, err error) {
	for master, _ := masterkey.Read(f.o.KeyFile, false); master != nil; master, former = master.Former(), true {
		if text, err := master.Sealer(sealing).Open(h.Sealed, h.key()); err == nil {
			return receiver{text[:secretBytes], string(text[secretBytes:])}, former, nil
		}
	}
	return to, false, ErrSealed
}

// readHooks returns those of an issuer, or all for "".
func readHooks(tx kv.Tx, issuer string) (all []hook, err error) {
	c := tx.Bucket(hooksBucket).Cursor()
	for k, v := c.Seek([]byte(issuer)); err == nil && k != nil && bytes.HasPrefix(k, []byte(issuer)); k, v = c.Next() {
		all = append(all, hook{})
		err = json.Unmarshal(v, &all[len(all)-1])
	}
	return all, err
}

func (f *Feed) hooksOf(issuer string) (all []hook, err error) {
	err = f.db.View(func(tx kv.Tx) error {
		all, err = readHooks(tx, issuer)
		return f.undecodable(err)
	})
	return all, err
}

// hookOf returns one hook, or ErrNoWebhook.
func (f *Feed) hookOf(issuer, id string) (h hook, err error) {
	err = f.db.View(func(tx kv.Tx) error {
		value := tx.Bucket(hooksBucket).Get([]byte(issuer + id))
		if value == nil {
			return ErrNoWebhook
		}
		return json.Unmarshal(value, &h)
	})
	return h, err
}

// loadHooks starts all webhooks, and seals them under the present master key.
func (f *Feed) loadHooks() error {
	all, err := f.hooksOf("")
	for _, h := range all {
		to, former, sealed := f.unseal(&h)
		if f.warn("events could not be delivered to a webhook", sealed); former {
			err = errors.Join(err, f.seal(&h, to), f.db.Update(h.save))
		}
		f.startHook(h)
	}
	return err
}

func (f *Feed) startHook(h hook) {
	f.hooks.mu.Lock()
	defer f.hooks.mu.Unlock()
	f.launch(h)
}

// launch starts the goroutine of a hook, which ends at once if the hook is disabled. The caller holds
// hooks.mu.
func (f *Feed) launch(h hook) {
	if f.ctx.Err() != nil {
		return
	}
	ctx, stop := context.WithCancel(f.ctx)
	running := &runningHook{stop, make(chan struct{}, 1)}
	f.hooks.running[string(h.key())] = running
	f.hooks.count.Store(int64(len(f.hooks.running)))
	f.running.Go(func() {
		defer stop()
		f.deliver(ctx, &h, running.retry)
	})
}

// save writes a hook, unless it was removed.
func (h *hook) save(tx kv.Tx) error {
	if tx.Bucket(hooksBucket).Get(h.key()) == nil {
		return nil
	}
	return putJSON(tx.Bucket(hooksBucket), h.key(), h)
}

func (f *Feed) retryHooks(issuer string) {
	f.hooks.mu.Lock()
	defer f.hooks.mu.Unlock()
	for key, running := range f.hooks.running {
		if strings.HasPrefix(key, issuer) {
			notify(running.retry)
		}
	}
}

// AddWebhook sends an issuer's future events to an address, once that address has answered a
// challenge. It records the ID of the account that creates the webhook, which may be empty. Only
// this result contains the secret. Errors: refusal, ErrSealed, and those of the file.
func (f *Feed) AddWebhook(
	ctx context.Context, issuer, account, address string, filter Filter,
) (*client.Webhook, error) {
	if u, err := url.Parse(address); err != nil || u.Scheme != "https" || u.Host == "" || u.User != nil ||
		len(address) > maxURLBytes {
		return nil, refuse("write it like https://shop.example/hooks/mir",
			"url must begin with https://, contain no password, and be at most %d bytes long", maxURLBytes)
	}
	if !untrusted.IsPlain(address) {
		return nil, refuse("percent-encode them", "url contains control or bidirectional characters")
	}
	if err := filter.Check(); err != nil {
		return nil, err
	}
	h := hook{
		Issuer: issuer, ID: "hook_" + rand.Text(), Types: filter.Types, Alerts: filter.Alerts, Created: f.o.Now(),
		CreatedBy: account, Cursor: f.End(),
	}
	to := receiver{make([]byte, secretBytes), address}
	_, _ = rand.Read(to.secret) // never fails
	if err := f.challenge(ctx, to); err != nil {
		return nil, err
	}
	if err := f.seal(&h, to); err != nil {
		return nil, err
	}
	err := f.db.Update(func(tx kv.Tx) error {
		if others, _ := readHooks(tx, issuer); len(others) >= MaxWebhooks {
			return refuse("remove one", "the issuer has %d webhooks, which is the limit", MaxWebhooks)
		}
		return putJSON(tx.Bucket(hooksBucket), h.key(), &h)
	})
	if err != nil {
		return nil, fmt.Errorf("adding a webhook: %w", err)
	}
	f.startHook(h)
	shown := h.describe(address)
	shown.Secret = "whsec_" + base64.StdEncoding.EncodeToString(to.secret)
	return &shown, nil
}

func (h *hook) describe(address string) client.Webhook {
	return client.Webhook{
		ID: h.ID, URL: untrusted.Name(address), Types: h.Types, Alerts: h.Alerts, Created: h.Created,
		CreatedBy: h.CreatedBy, FailingSince: h.FailingSince, Disabled: h.Disabled, PassedOver: h.PassedOver,
		Cursor: strconv.FormatUint(h.Cursor, 10), Failures: h.Failures, LastError: h.LastError, NextTry: h.NextTry,
	}
}

// Webhooks returns those of an issuer, oldest first. Without the master key their URLs are "".
func (f *Feed) Webhooks(issuer string) (shown []client.Webhook, err error) {
	all, err := f.hooksOf(issuer)
	for _, h := range all {
		to, _, _ := f.unseal(&h)
		shown = append(shown, h.describe(to.url))
	}
	slices.SortFunc(shown, func(a, b client.Webhook) int { return a.Created.Compare(b.Created) })
	return shown, err
}

// RemoveWebhook ends a webhook. Errors: ErrNoWebhook, and those of the file.
func (f *Feed) RemoveWebhook(issuer, id string) error {
	h, unread := f.hookOf(issuer, id)
	to, _, sealed := f.unseal(&h)
	if err := f.removeHook(issuer, id); err != nil {
		return err
	}
	if unread == nil && sealed == nil { // a damaged webhook can be removed too
		f.warn("the address of a removed webhook could not be kept", f.rememberAddress(issuer, id, to.url))
	}
	return nil
}

func (f *Feed) removeHook(issuer, id string) error {
	f.hooks.mu.Lock()
	defer f.hooks.mu.Unlock()
	running := f.hooks.running[issuer+id]
	if running == nil {
		return ErrNoWebhook
	}
	if err := f.recordRemoval(issuer, id); err != nil {
		return err
	}
	if err := f.db.Update(func(tx kv.Tx) error { return tx.Bucket(hooksBucket).Delete([]byte(issuer + id)) }); err != nil {
		return err
	}
	running.stop()
	delete(f.hooks.running, issuer+id)
	f.hooks.count.Add(-1)
	return nil
}
