// Package events signs events for domains whose issuers have no signing key of their own.
//
// # What it keeps
//
// An issuer that verified a domain may let its home node keep one signing key and one subject secret
// for that domain. The domain publishes the key in DNS like any other of its keys, so that others
// verify such claims without trusting this node, and the domain ends the node's right to sign by
// removing the record. Keys and secrets belong to the issuer and the domain together: another issuer
// that verifies the same domain later gets new ones.
//
// One JSON document for each issuer is in the store's state, which no other node sees. In it the
// private keys and the secrets are sealed under the node's master key, which is in a file outside the
// data folder. The folder alone signs nothing.
//
// # Keys and the secret
//
// A key can be replaced: the old one signs until the domain publishes the new one. The secret is
// never replaced once an event was signed, since every user of the domain would get another subject.
// A user has one subject at each of an issuer's domains (subjects.go). A domain that may have had a
// secret elsewhere has to choose its secret first (secret.go). The journal of revocations brings a secret
// back after a restore (journalledsecrets.go), and erased users move along with it (erasedusers.go).
//
// # API
//
// [Open] returns a [Service]. [Service.Choose] returns what makes claims of events, and the key to
// sign them with. A refusal is a decision on a call; other errors are faults of the store. A
// missing or wrong master key is a refusal of kind Unavailable, and keeps nothing else from working.
package events

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"sync"
	"time"

	"mirnode/internal/base/masterkey"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/moderation/restore"
)

// Store is the part of a *store.Store that a Service uses.
type Store interface {
	PutState(ctx context.Context, space, key string, value []byte) error
	State(space string) (map[string][]byte, error)
}

// Options are the settings of a Service. Store and KeyFile must be set.
type Options struct {
	Store   Store
	KeyFile string // of the master key
	// MayCreate reports whether nothing else is sealed under the master key, so that a missing one can
	// be made; nil: nothing is.
	MayCreate func() bool
	Logger    *slog.Logger     // nil: silent
	Now       func() time.Time // nil: time.Now
	// Revocations records removed keys, secrets and erased users, so that they outlast a restore; may be nil.
	Revocations *restore.Journal
	// PastOf says what an issuer's domain has done before; nil: no domain has a past.
	PastOf func(ctx context.Context, issuer, domain string) (Past, error)
	// Erased keeps the erased users; nil: none are kept.
	Erased ErasedUsers
}

// warnEvery is the shortest time between two log lines about the master key.
const warnEvery = time.Minute

// Service keeps the signing keys and secrets. It is safe for concurrent use.
type Service struct {
	options Options

	changing sync.Mutex // held while a document is changed

	mu        sync.RWMutex
	documents map[string]*document // by issuer; one in use is never changed, only replaced
	signers   map[place]*Signer    // that were opened
	sealer    *masterkey.Sealer    // nil until the master key is read
	former    []*masterkey.Sealer  // of the master keys that it replaces
	warned    time.Time            // when the log last had a line about the master key
}

// place is where a key or a secret belongs.
type place struct{ issuer, domain string }

// Open reads the documents. If something is sealed and the master key does not open it, the log says
// so, and the service works for all else.
func Open(o Options) (*Service, error) {
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.MayCreate == nil {
		o.MayCreate = func() bool { return true }
	}
	s := &Service{options: o, documents: make(map[string]*document), signers: make(map[place]*Signer)}
	values, err := o.Store.State(stateSpace)
	if err != nil {
		return nil, fmt.Errorf("events: %w", err)
	}
	for issuer, value := range values {
		if s.documents[issuer], err = parseDocument(value); err != nil {
			return nil, fmt.Errorf("events: the document of %s: %w", issuer, err)
		}
	}
	// This comes before any other change, which would write an outdated secret into the journal.
	if _, err := s.recoverSecrets(context.Background()); err != nil {
		return nil, fmt.Errorf("events: %w", err)
	}
	_ = s.TryKey() // the log has it
	if err := s.reseal(); err != nil {
		return nil, fmt.Errorf("events: %w", err)
	}
	if err := s.storeDefaults(context.Background()); err != nil { // the next start tries again
		o.Logger.Warn("cannot store that events are private, so an earlier version would publish them", "error", err)
	}
	return s, nil
}

// HasSealed reports whether anything is sealed under the master key.
func (s *Service) HasSealed() bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return len(s.documents) > 0
}

func (s *Service) formerSealers() []*masterkey.Sealer {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.former
}

// reseal seals everything under the present master key, if the key file has former ones too.
func (s *Service) reseal() error {
	if len(s.formerSealers()) == 0 {
		return nil
	}
	for issuer, d := range maps.Clone(s.documents) {
		for domain := range d.Domains {
			at := place{issuer, domain}
			err := s.change(context.Background(), at, func(kept *stored) error { return s.resealOne(at, kept) })
			if errors.Is(err, errSealed) {
				return nil // the log has it
			}
			if err != nil {
				return err
			}
		}
	}
	s.options.Revocations.Compact()
	s.options.Logger.Info("the keys for events are now sealed under the new master key, so they need only the first "+
		"line of the key file",
		"file", s.options.KeyFile)
	return nil
}

func (s *Service) resealOne(at place, kept *stored) error {
	move := func(sealed *[]byte, what string) error {
		if len(*sealed) == 0 {
			return nil
		}
		text, err := s.unseal(*sealed, at, what)
		if err != nil {
			return err
		}
		sealer, err := s.master()
		if err == nil {
			*sealed = sealer.Seal(text, at.bound(what))
		}
		return err
	}
	err := move(&kept.Secret, "secret")
	for i := range kept.Keys {
		if err == nil {
			err = move(&kept.Keys[i].Sealed, "key")
		}
	}
	for i := range kept.Retired {
		if err == nil {
			err = move(&kept.Retired[i], "key")
		}
	}
	return err
}

// TryKey opens one of the sealed keys, so that a wrong master key is known before an event needs it. It returns nil if
// there are none.
func (s *Service) TryKey() error {
	at, found := s.anySealed()
	if !found {
		return nil
	}
	_, err := s.open(at)
	return err
}

func (s *Service) anySealed() (at place, found bool) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	for issuer, d := range s.documents {
		for domain, kept := range d.Domains {
			if len(kept.Keys) > 0 {
				return place{issuer, domain}, true
			}
		}
	}
	return at, false
}

// sealing is the purpose of the key that seals. It is a stored format.
const sealing = "events: seal"

// master returns what seals. It reads the master key until that succeeds once, so that a file that
// was put back counts at once.
func (s *Service) master() (*masterkey.Sealer, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.sealer != nil {
		return s.sealer, nil
	}
	key, err := masterkey.Read(s.options.KeyFile, len(s.documents) == 0 && s.options.MayCreate())
	if err != nil {
		s.warn("the master key cannot be read or created", err)
		return nil, errSealed
	}
	s.sealer, s.former = key.Sealer(sealing), nil
	for former := key.Former(); former != nil; former = former.Former() {
		s.former = append(s.former, former.Sealer(sealing))
	}
	return s.sealer, nil
}

var errSealed = &refusal.Error{
	Kind: refusal.Unavailable, RetryAfter: time.Minute,
	Message: "the node cannot open its signing keys, because its master key is missing or wrong",
	Hint: "ask the node's operator, who will find the cause in the node's log. Nothing is lost " +
		"if there is a copy of the key",
}

// warn logs a fault of the master key, at most once a minute. The caller holds mu.
func (s *Service) warn(what string, err error) {
	now := s.options.Now()
	if !s.warned.IsZero() && now.Sub(s.warned) < warnEvery {
		return
	}
	s.warned = now
	s.options.Logger.Error("events are not signed: "+what+"; docs/guides/send-events.md says what to do",
		"file", s.options.KeyFile, "error", err)
}

// unseal opens what was sealed for a place.
func (s *Service) unseal(sealed []byte, at place, what string) ([]byte, error) {
	sealer, err := s.master()
	if err != nil {
		return nil, err
	}
	text, err := sealer.Open(sealed, at.bound(what))
	for _, former := range s.formerSealers() {
		if err == nil {
			break
		}
		text, err = former.Open(sealed, at.bound(what))
	}
	if err != nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.sealer = nil // the file may be exchanged for the right one
		s.warn("the keys are sealed under a different master key", err)
		return nil, errSealed
	}
	return text, nil
}

// bound is what a sealed text is bound to. It is a stored format.
func (p place) bound(what string) []byte { return []byte(p.issuer + " " + p.domain + " " + what) }

// stored returns what is kept for a place, or nil.
func (s *Service) stored(at place) *stored {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if d := s.documents[at.issuer]; d != nil {
		return d.Domains[at.domain]
	}
	return nil
}

// change replaces what is kept for a place by what edit makes of a copy. An empty result is removed.
func (s *Service) change(ctx context.Context, at place, edit func(*stored) error) error {
	s.changing.Lock()
	defer s.changing.Unlock()
	s.mu.RLock()
	fresh := &document{Version: documentVersion, Domains: map[string]*stored{}}
	if d := s.documents[at.issuer]; d != nil {
		fresh.Domains, fresh.TraitsSince = maps.Clone(d.Domains), d.TraitsSince
	}
	s.mu.RUnlock()
	if fresh.TraitsSince.IsZero() {
		fresh.TraitsSince = s.options.Now().UTC().Truncate(time.Millisecond) // as the log's times are
	}
	kept := cmp.Or(fresh.Domains[at.domain], &stored{}).clone()
	if err := edit(kept); err != nil {
		return err
	}
	kept.Visibility = cmp.Or(kept.Visibility, s.Visibility(at.issuer, at.domain))
	if fresh.Domains[at.domain] = kept; kept.empty() {
		delete(fresh.Domains, at.domain)
	}
	if len(fresh.Domains) > maxDomains {
		return refusal.New(refusal.Forbidden, "create another issuer for further domains",
			"the node keeps keys for at most %d domains per issuer", maxDomains)
	}
	value, err := fresh.encode()
	if err != nil {
		return err
	}
	if err := s.recordRemovedKeys(ctx, s.stored(at), kept); err != nil {
		return err
	}
	if err := s.recordSecret(ctx, at, s.stored(at), kept); err != nil {
		return err
	}
	if err := s.options.Store.PutState(ctx, stateSpace, at.issuer, value); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.signers, at)
	if s.documents[at.issuer] = fresh; len(fresh.Domains) == 0 {
		delete(s.documents, at.issuer)
	}
	return nil
}
