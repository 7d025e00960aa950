// Package feed tells the issuers of this node what concerns them: claims in their domains' names, keys
// under their domains, assertions about their files, and forks.
//
// # From a record to a reader
//
// One goroutine follows the store in order of arrival (follow.go). It writes the events that records
// cause, and how far it has read, in one transaction of feed.db. So a crash neither loses nor doubles an
// event. Readers are woken after the commit, and each reads from its own cursor (read.go): a slow one
// takes no memory, and holds nobody up. A webhook is such a reader (deliver.go); failure.go
// decides when one that fails is tried again, reported and disabled.
//
// An event's ID is its time in microseconds, or the last ID plus one. It goes on growing after an older
// copy of the file is restored, so that no reader's cursor hides new events.
//
// monitor.go decides which keys are strange, own.go reports what is done in an issuer's own name, and
// alert.go sends the mails. Events pass, whereas what needs attention stays until somebody deals with
// it: conflicts.go finds contested files, and attention.go lists them with everything else. A [Feed] is
// safe for concurrent use.
package feed

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/moderation/restore"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/store/kv"
)

// Defaults of Options.
const (
	DefaultKeep       = 14 * 24 * time.Hour
	DefaultWatchEvery = 10 * time.Minute
)

// HTTP sends requests to public addresses alone, and follows no redirect: a *discovery.PeerClient.
type HTTP interface {
	Do(request *http.Request, limit int64) (*http.Response, error)
}

// Options are the settings of a Feed. Those without a default are required.
type Options struct {
	Path    string // of feed.db, which is created if it is missing
	DB      kv.DB  // used in place of that file; may be nil
	Store   *store.Store
	Node    string             // this node's domain
	Issuers []*protocol.Issuer // the newest records of this node's issuers; later ones come from Store
	// IssuerIDs names further issuers of this node. Open reads only the records that it needs from Store.
	IssuerIDs []string

	// Keys returns what a domain publishes now.
	Keys func(ctx context.Context, domain string) ([]protocol.DomainKey, error)
	// Holds reports whether this node itself signs with a key, for the issuer or as a node.
	Holds func(issuer, domain, fingerprint string) bool
	// Reported says whether an older key of a domain has disowned a key. It may be nil.
	Reported func(ctx context.Context, domain, fingerprint string) bool
	// Mail sends a mail to those who manage an issuer, if there are any. It does not wait for the delivery.
	Mail func(issuer, subject, text string) error
	// MailNews takes the place of Mail for news of routine work. The default is Mail.
	MailNews func(issuer, subject, text string) error
	// People returns the people behind one of an issuer's keys. By default none are known.
	People func(issuer, fingerprint string) KeyPeople
	// Describe returns any issuer as this node sees it, or store.ErrNotFound. By default no issuer is
	// known, so all that contest a file count as having no domain.
	Describe func(ctx context.Context, issuer string) (client.Issuer, error)
	// PortalURL is the address of the portal, to which mails lead; "" if the node has none.
	PortalURL string

	HTTP    HTTP   // for webhooks
	KeyFile string // of the master key, under which their addresses and secrets are sealed
	// MayCreate reports whether nothing is sealed under the master key, so that a missing one can be made.
	MayCreate func() bool

	Keep       time.Duration    // how long events are kept; default DefaultKeep
	WatchEvery time.Duration    // between look-ups of a domain's keys; default DefaultWatchEvery
	Logger     *slog.Logger     // default: none
	Now        func() time.Time // default time.Now
	// Clock returns an error while Now may be wrong. No event expires then. It may be nil.
	Clock func() error

	// Revocations records removed webhooks, so that a restore cannot bring them back; may be nil.
	Revocations *restore.Journal
}

func refuse(hint, format string, args ...any) error {
	return refusal.New(refusal.Invalid, hint, format, args...)
}

// Feed has the events of all issuers of a node.
type Feed struct {
	o       Options
	db      kv.DB
	ctx     context.Context // ends with Close
	stop    context.CancelFunc
	running sync.WaitGroup
	look    chan struct{} // there is a domain that was never looked up

	// writing is held during a change, and guards the fields below.
	writing sync.Mutex
	watches map[string]*watch   // by issuer; one in here is never changed, only replaced
	domains map[string][]string // the issuers that verified each
	forks   map[string]bool     // logs whose fork was reported
	read    uint64              // the last record that was followed
	mailed  bool                // the mails from before this start have been passed on

	assessed     uint64 // the last record that the index of conflicts covers; behind read while it catches up
	history      uint64 // the last record from before this start that needs no mail
	reassessFrom []byte // the key of the contested file that is next in turn

	// showing is also held while watches or read is changed. Pages read them under it, so that they do
	// not wait for a long change.
	showing sync.RWMutex

	lastID atomic.Uint64
	topics sync.Map // issuer → *topic

	hooks hooks
}

// Open opens or creates a feed, and starts its work. A new one begins with the records to come. Errors:
// kv.ErrLocked, *kv.CorruptError, kv.ErrFormat, and those of the file.
func Open(o Options) (*Feed, error) {
	o.Keep, o.WatchEvery = cmp.Or(o.Keep, DefaultKeep), cmp.Or(o.WatchEvery, DefaultWatchEvery)
	o.Logger = cmp.Or(o.Logger, slog.New(slog.DiscardHandler))
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.MailNews == nil {
		o.MailNews = o.Mail
	}
	if o.People == nil {
		o.People = func(_, _ string) KeyPeople { return KeyPeople{} }
	}
	if o.Describe == nil {
		o.Describe = func(context.Context, string) (client.Issuer, error) { return client.Issuer{}, store.ErrNotFound }
	}
	db, err := kv.OpenFormat(o.DB, o.Path, format, eventsBucket, expiredBucket, watchesBucket, forksBucket, hooksBucket)
	if err != nil {
		return nil, err
	}
	f := &Feed{
		o: o, db: db, look: make(chan struct{}, 1),
		watches: map[string]*watch{}, domains: map[string][]string{}, forks: map[string]bool{},
		hooks: hooks{running: map[string]*runningHook{}, slots: make(chan struct{}, maxDeliveries)},
	}
	f.ctx, f.stop = context.WithCancel(context.Background())
	if err = f.load(); err == nil {
		f.history = f.read
		f.o.Issuers, f.o.IssuerIDs = nil, nil // only load needs them
		_, err = f.ReapplyRevocations()
	}
	if err == nil {
		f.resealRemoved()
		err = f.loadHooks()
	}
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	f.running.Go(f.follow)
	f.running.Go(f.monitor)
	return f, nil
}

// Close stops the work and closes the file. Deliveries that it breaks off are repeated at the next start.
func (f *Feed) Close() error {
	f.hooks.mu.Lock()
	f.stop()
	f.hooks.mu.Unlock()
	f.running.Wait()
	return f.db.Close()
}

func (f *Feed) warn(what string, err error) {
	if err != nil && f.ctx.Err() == nil && !errors.Is(err, kv.ErrUnavailable) { // the node logs an outage once
		f.o.Logger.Warn(what, "error", err)
	}
}

// notify wakes the reader of a channel of capacity one.
func notify(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// DB returns the file, for backups. It must only be read.
func (f *Feed) DB() kv.DB { return f.db }
