package hosted

import (
	"cmp"
	"context"
	"crypto/subtle"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/base/secret"
	"mirnode/internal/base/untrusted"
	"mirnode/protocol"
)

const (
	maxLabel = 100 // characters
	// shortestLife is the shortest time until a new key expires, so that a clock that is slightly
	// wrong makes no expired keys.
	shortestLife = time.Minute
	day          = 24 * time.Hour
	// MaxOverlap is the longest time that an API key and the one that replaces it are both good.
	MaxOverlap = 7 * day
)

// Caller is the issuer and the API key of a request.
type Caller struct {
	Issuer       string
	Name, Domain string // the issuer's; Domain is "" unless it is verified
	Organisation string // that the issuer belongs to, or ""
	Payer        string // the organisation, or else the issuer: whom budgets, plans and quotas count for
	Tier         string // whose limits apply: of the payer's plan, or DefaultTier; "" for none
	KeyID        string
	Scopes       []Scope // read-only
	// Account is the ID of the person behind the request: who is logged in, or who created the API
	// key. It is "" if that person is not known.
	Account string
	// IssuerOnly is set for an API key from before the issuer joined its organisation. Such a key
	// shares the organisation's plan, but must not read or act for the organisation's other
	// issuers.
	IssuerOnly bool

	moves    int    // see storedKey.Moves
	firstKey string // see storedKey.First
}

// IsKeyID reports whether an ID is that of an API key, and not that of a session or an account.
func IsKeyID(id string) bool { return strings.HasPrefix(id, keyIDPrefix) }

// Maker returns who has made what the caller stores: the ID of a person's account, or that of an API key.
// A key that has replaced another is the same maker as that one.
func (c Caller) Maker() string {
	if IsKeyID(c.KeyID) {
		return cmp.Or(c.firstKey, c.KeyID)
	}
	return c.Account
}

// APIKey describes an API key. The key itself is returned only when it is made.
type APIKey struct {
	ID       string    `json:"id"` // key_ and 12 letters and digits
	Label    string    `json:"label"`
	Scopes   []Scope   `json:"scopes"`
	Created  time.Time `json:"createdAt"`
	Expires  time.Time `json:"expiresAt,omitzero"`  // zero: never
	LastUsed time.Time `json:"lastUsedAt,omitzero"` // zero for never; after a restart exact to the hour
	// ReplacedBy is the ID of the key that replaced this one, which is good until Expires.
	ReplacedBy string `json:"replacedBy,omitzero"`
	// CreatedBy is the ID of the account that created the key, directly or with another key. It is
	// "" for keys of the operator, and for those that an earlier version stored.
	CreatedBy  string `json:"createdBy,omitzero"`
	IssuerOnly bool   `json:"issuerOnly,omitzero"` // see [Caller]
	Maker      string `json:"-"`                   // see [Caller.Maker]
}

// activeKey is an API key in memory. Only lastUse and lastReport change.
type activeKey struct {
	issuer *hostedIssuer
	storedKey
	lastUse    atomic.Int64 // Unix seconds, or 0
	lastReport atomic.Int64 // likewise; see [Issuers.ReportEndedKey]
}

// activate makes a key usable. The caller holds mu.
func (h *Issuers) activate(issuer *hostedIssuer, k *storedKey) {
	active := &activeKey{issuer: issuer, storedKey: *k}
	if !k.LastUsed.IsZero() {
		active.lastUse.Store(k.LastUsed.Unix())
	}
	h.keys[k.Hash] = active
}

func (h *Issuers) activeKey(hash hexHash) *activeKey {
	h.mu.RLock()
	defer h.mu.RUnlock()
	return h.keys[hash]
}

// Authenticate returns the caller that the API key identifies. It reads memory only. The error is a
// refusal of kind Unauthenticated, and never contains the key.
func (h *Issuers) Authenticate(key string) (Caller, error) {
	network, ok := networkOf(key)
	switch {
	case key == "":
		return Caller{}, refusal.New(refusal.Unauthenticated,
			"send it in the header x-api-key; the operator of the issuer's home creates the first key",
			"an API key is missing")
	case !ok:
		return Caller{}, refusal.New(refusal.Unauthenticated,
			fmt.Sprintf("an API key is %s followed by %d letters and digits; "+
				"check that you copied all of it", prefixOf(h.options.Network), secretChars+checksumChars),
			"this is not an API key")
	case network != h.options.Network:
		return Caller{}, refusal.New(refusal.Unauthenticated, "this node is in the network "+string(h.options.Network)+
			", whose keys begin with "+prefixOf(h.options.Network),
			"the API key is for the network %s", network)
	case misspelt(key):
		return Caller{}, refusal.New(refusal.Unauthenticated,
			"copy the key again, exactly as it was shown when it was created",
			"this is not a valid API key: a character is wrong or missing")
	}
	hash := hexHash(hashed(key))
	active := h.activeKey(hash)
	if active == nil || subtle.ConstantTimeCompare(active.Hash[:], hash[:]) != 1 {
		return Caller{}, refusal.New(refusal.Unauthenticated,
			"it may have been revoked or replaced, or belong to another node; a key works only at the issuer's home",
			"this API key is not known")
	}
	now := h.options.Now()
	if active.hasExpired(now) {
		return Caller{}, refusal.New(refusal.Unauthenticated,
			"create a new key: POST /issuers/"+active.issuer.id+"/api-keys",
			"the API key %s expired at %s", active.ID, active.Expires.UTC().Format(time.RFC3339))
	}
	active.lastUse.Store(now.Unix())
	caller := h.callerOf(active.issuer)
	caller.KeyID, caller.Scopes, caller.Account = active.ID, active.Scopes, active.CreatedBy
	caller.IssuerOnly = active.predates(caller.Organisation, caller.moves)
	caller.moves = active.Moves
	caller.firstKey = active.First
	return caller, nil
}

// CallerFor is the caller of a request that something else than an API key allows, such as the session
// of an organisation's member. by names it for budgets, in the place of the API key's ID. Errors are a
// refusal (NotFound, Forbidden) and those of reading.
func (h *Issuers) CallerFor(ctx context.Context, id, by string, scopes []Scope) (Caller, error) {
	issuer, err := h.issuer(ctx, id)
	if err != nil {
		return Caller{}, err
	}
	caller := h.callerOf(issuer)
	caller.KeyID, caller.Scopes = by, scopes
	return caller, nil
}

func (h *Issuers) callerOf(issuer *hostedIssuer) Caller {
	d, s := issuer.document.Load(), issuer.summary.Load()
	return Caller{
		Name: h.shownName(issuer.id, s.name), Domain: s.domain, moves: d.Moves,
		Issuer: issuer.id, Organisation: d.Organisation, Payer: cmp.Or(d.Organisation, issuer.id), Tier: h.tierOf(d),
	}
}

func prefixOf(network protocol.Network) string {
	for _, p := range prefixes {
		if p.network == network {
			return p.prefix
		}
	}
	return ""
}

func (h *Issuers) newKey(label string, scopes []Scope, expires, now time.Time) (secret string, key storedKey) {
	secret = newSecret(h.options.Network)
	return secret, storedKey{
		ID: keyIDPrefix + randomText(keyIDChars), Label: label, Hash: hashed(secret), Scopes: slices.Clone(scopes),
		Created: now, Expires: expires,
	}
}

// APIKeys returns an issuer's API keys, oldest first.
func (h *Issuers) APIKeys(ctx context.Context, id string) ([]APIKey, error) {
	issuer, err := h.issuer(ctx, id)
	if err != nil {
		return nil, err
	}
	return h.describeKeys(issuer.document.Load()), nil
}

func (h *Issuers) describeKeys(d *document) []APIKey {
	views := make([]APIKey, 0, len(d.APIKeys))
	for i := range d.APIKeys {
		views = append(views, h.describeKey(d, &d.APIKeys[i]))
	}
	return views
}

func (h *Issuers) describeKey(d *document, k *storedKey) APIKey {
	return APIKey{
		ID: k.ID, Label: untrusted.Name(k.Label), Scopes: slices.Clone(k.Scopes), Created: k.Created,
		Expires: k.Expires, LastUsed: h.lastUsed(k), ReplacedBy: k.ReplacedBy, CreatedBy: k.CreatedBy,
		IssuerOnly: k.predates(d.Organisation, d.Moves), Maker: k.maker(),
	}
}

// lastUsed returns when a key was last used, from memory if possible.
func (h *Issuers) lastUsed(k *storedKey) time.Time {
	if active := h.activeKey(k.Hash); active != nil && active.lastUse.Load() > 0 {
		return time.Unix(active.lastUse.Load(), 0).UTC()
	}
	return k.LastUsed
}

// updateLastUses writes into a document when its keys were last used.
func (h *Issuers) updateLastUses(d *document) {
	for i := range d.APIKeys {
		d.APIKeys[i].LastUsed = h.lastUsed(&d.APIKeys[i])
	}
}

// NewAPIKey makes an API key with at least one scope at the issuer's request, at most MaxKeysADay.
// A zero expires means never. Unless predecessor is "", the key is the same maker of runs as the key
// with that ID. The caller has to ask May first (ActionNewAPIKey). Errors are a refusal (Invalid,
// NotFound, TooMany, and see [WithCaller]) and those of the store.
func (h *Issuers) NewAPIKey(
	ctx context.Context, id, predecessor, label string, scopes []Scope, expires time.Time,
) (secret string, key APIKey, err error) {
	return h.makeAPIKey(ctx, id, predecessor, label, scopes, expires, func(d *document, now time.Time) error {
		d.Made = slices.DeleteFunc(d.Made, func(at time.Time) bool { return now.Sub(at) >= day })
		if len(d.Made) >= MaxKeysADay {
			wait := max(d.Made[0].Add(day).Sub(now), time.Second)
			return &refusal.Error{
				Kind: refusal.TooMany, RetryAfter: wait,
				Message: fmt.Sprintf("the issuer has created %d API keys within a day, which is the limit",
					len(d.Made)),
				Hint: "rotate an existing one: POST /issuers/" + id + "/api-keys/{keyId}/rotate; or try again in " +
					wait.Round(time.Second).String(),
			}
		}
		d.Made = append(d.Made, now)
		return nil
	})
}

// GiveAPIKey is NewAPIKey at the operator's request, which has no daily limit.
func (h *Issuers) GiveAPIKey(
	ctx context.Context, id, label string, scopes []Scope, expires time.Time,
) (secret string, key APIKey, err error) {
	return h.makeAPIKey(ctx, id, "", label, scopes, expires, func(*document, time.Time) error { return nil })
}

// makeAPIKey makes an API key. check may refuse it, and records in its copy of the document that
// the key was made.
func (h *Issuers) makeAPIKey(
	ctx context.Context, id, predecessor, label string, scopes []Scope, expires time.Time,
	check func(d *document, now time.Time) error,
) (secret string, key APIKey, err error) {
	now := h.options.Now().UTC().Truncate(time.Millisecond)
	if scopes, err = checkKey(label, scopes, expires, now); err != nil {
		return "", APIKey{}, err
	}
	issuer, err := h.lockIssuer(ctx, id)
	if err != nil {
		return "", APIKey{}, err
	}
	defer issuer.release()
	made := issuer.document.Load().clone()
	if err := h.makeRoom(id, made, now); err != nil {
		return "", APIKey{}, err
	}
	if err := check(made, now); err != nil {
		return "", APIKey{}, err
	}
	secret, fresh := h.newKey(label, scopes, expires.UTC(), now)
	if err := attribute(ctx, &fresh, made); err != nil {
		return "", APIKey{}, err
	}
	if predecessor != "" {
		_, old, err := issuer.apiKey(predecessor)
		if err != nil {
			return "", APIKey{}, err
		}
		fresh.First = old.maker()
	}
	made.APIKeys = append(made.APIKeys, fresh)
	err = h.rewrite(ctx, issuer, func(d *document) { d.APIKeys, d.Made = made.APIKeys, made.Made })
	if err != nil {
		return "", APIKey{}, err
	}
	h.mu.Lock()
	h.activate(issuer, &fresh)
	h.mu.Unlock()
	h.options.Logger.Info("created an API key", "issuer", id, "key", fresh.ID, "scopes", scopes)
	return secret, h.describeKey(issuer.document.Load(), &fresh), nil
}

// makeRoom refuses one API key too many. It removes replaced ones that have ended if there is no
// other room.
func (h *Issuers) makeRoom(id string, d *document, now time.Time) error {
	if len(d.APIKeys) < h.options.Policy.MaxAPIKeys {
		return nil
	}
	d.APIKeys = slices.DeleteFunc(d.APIKeys, func(k storedKey) bool {
		return k.ReplacedBy != "" && !now.Before(k.Expires)
	})
	if n := len(d.APIKeys); n >= h.options.Policy.MaxAPIKeys {
		return refusal.New(refusal.Invalid,
			"revoke a key that you no longer use: DELETE /issuers/"+id+"/api-keys/{keyId}",
			"the issuer has %d API keys, which is the limit", n)
	}
	return nil
}

// checkKey checks the properties of a new key, and returns its scopes in order and without
// duplicates.
func checkKey(label string, scopes []Scope, expires, now time.Time) ([]Scope, error) {
	if err := checkPublic(label); err != nil {
		return nil, err
	}
	switch {
	case !plain(label, maxLabel) || !untrusted.IsName(label):
		return nil, refusal.New(refusal.Invalid, "",
			"a label can have at most %d characters, and no control, invisible or bidirectional characters", maxLabel)
	case !expires.IsZero() && expires.Before(now.Add(shortestLife)):
		return nil, refusal.New(refusal.Invalid, "leave it out for a key that does not expire",
			"expires %s is not in the future",
			expires.UTC().Format(time.RFC3339))
	case len(scopes) == 0:
		return nil, refusal.New(refusal.Invalid, "choose one or more of "+scopeNames(),
			"an API key needs at least one scope")
	}
	for _, s := range scopes {
		if !slices.Contains(Scopes(), s) {
			return nil, refusal.New(refusal.Invalid, "a scope is one of "+scopeNames(), "%s is not a scope",
				untrusted.Quote(string(s)))
		}
	}
	return slices.DeleteFunc(Scopes(), func(s Scope) bool { return !slices.Contains(scopes, s) }), nil
}

// RotateAPIKey replaces an API key by another with the same label, scopes and expiry. The old one
// is refused from then on, or is good for the overlap, of at most MaxOverlap, and is listed with its
// end. Errors are a refusal (NotFound; Invalid for the overlap, for a key that was replaced before,
// and for one key too many; see also [WithCaller]) and those of the store.
func (h *Issuers) RotateAPIKey(
	ctx context.Context, id, keyID string, overlap time.Duration,
) (secret string, key APIKey, err error) {
	if overlap < 0 || overlap > MaxOverlap {
		return "", APIKey{}, refusal.New(refusal.Invalid,
			fmt.Sprintf("give at most %d seconds, or leave the overlap out to end the old key "+
				"immediately", MaxOverlap/time.Second),
			"the old API key cannot stay valid for %s", overlap)
	}
	issuer, err := h.lockIssuer(ctx, id)
	if err != nil {
		return "", APIKey{}, err
	}
	defer issuer.release()
	at, old, err := issuer.apiKey(keyID)
	if err != nil {
		return "", APIKey{}, err
	}
	if old.ReplacedBy != "" {
		return "", APIKey{}, refusal.New(refusal.Invalid,
			"rotate the new key instead, or revoke this one if it must expire sooner",
			"the API key %s has already been replaced by %s, and expires at %s",
			keyID, old.ReplacedBy, old.Expires.Format(time.RFC3339))
	}
	now := h.options.Now().UTC().Truncate(time.Millisecond)
	secret, fresh := h.newKey(old.Label, old.Scopes, old.Expires, now)
	if err := attribute(ctx, &fresh, issuer.document.Load()); err != nil {
		return "", APIKey{}, err
	}
	fresh.Moves = min(fresh.Moves, old.Moves) // whoever held the old key will be given the new one
	fresh.First = old.maker()
	ending := old
	ending.ReplacedBy, ending.LastUsed = fresh.ID, h.lastUsed(&old)
	if end := now.Add(overlap); old.Expires.IsZero() || end.Before(old.Expires) {
		ending.Expires = end
	}
	next := issuer.document.Load().clone()
	if overlap == 0 {
		next.APIKeys = slices.Delete(next.APIKeys, at, at+1)
	} else {
		next.APIKeys[at] = ending
		if err := h.makeRoom(id, next, now); err != nil {
			return "", APIKey{}, err
		}
	}
	next.APIKeys = append(next.APIKeys, fresh)
	err = h.rewrite(ctx, issuer, func(d *document) { d.APIKeys = next.APIKeys })
	if err != nil {
		return "", APIKey{}, err
	}
	h.mu.Lock()
	delete(h.keys, old.Hash)
	if overlap > 0 {
		h.activate(issuer, &ending)
	}
	h.activate(issuer, &fresh)
	h.mu.Unlock()
	h.options.Logger.Info("replaced an API key", "issuer", id, "key", keyID, "by", fresh.ID, "overlap", overlap)
	return secret, h.describeKey(issuer.document.Load(), &fresh), nil
}

// RevokeAPIKey revokes an API key at once. If the disk cannot store that, the key stays revoked
// until the next start, and the call has to be repeated. Errors are a refusal (NotFound) and those
// of the store.
func (h *Issuers) RevokeAPIKey(ctx context.Context, id, keyID string) error {
	issuer, err := h.lockIssuer(ctx, id)
	if err != nil {
		return err
	}
	defer issuer.release()
	at, old, err := issuer.apiKey(keyID)
	if err != nil {
		return err
	}
	h.mu.Lock()
	delete(h.keys, old.Hash)
	h.mu.Unlock()
	if err := h.rewrite(ctx, issuer, func(d *document) { d.APIKeys = slices.Delete(d.APIKeys, at, at+1) }); err != nil {
		h.options.Logger.Error("the revocation of an API key could not be stored, and lasts only until the next "+
			"start or change of leader; revoke the key again", "issuer", id, "key", keyID, "error", err)
		return err
	}
	h.options.Logger.Info("revoked an API key", "issuer", id, "key", keyID)
	return nil
}

// apiKey finds one of the issuer's keys. The caller holds the issuer's lock.
func (issuer *hostedIssuer) apiKey(keyID string) (at int, key storedKey, err error) {
	keys := issuer.document.Load().APIKeys
	at = slices.IndexFunc(keys, func(k storedKey) bool { return k.ID == keyID })
	if secret.HasAPIKey(keyID) {
		hint := "its ID begins with key_, and GET /issuers/" + issuer.id + "/api-keys lists it. URLs can be logged " +
			"along the way, so revoke this key"
		return 0, storedKey{}, refusal.New(refusal.Invalid, hint, "this is an API key, not the key's ID")
	}
	if at < 0 {
		return 0, storedKey{}, refusal.New(refusal.NotFound, "GET /issuers/"+issuer.id+"/api-keys lists them",
			"the issuer has no API key %s", untrusted.Quote(keyID))
	}
	return at, keys[at], nil
}
