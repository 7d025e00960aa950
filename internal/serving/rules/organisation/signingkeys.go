package organisation

import (
	"cmp"
	"context"
	"encoding/base64"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
)

// This file lets each person have signing keys of their own. The issuer's public record says which
// keys exist, and the organisation's private notes say whose they are. A member's key enters the record
// only when an admin or an owner approves it.

// SigningKeys changes the keys in an issuer's record: a *hosted.Issuers.
type SigningKeys interface {
	May(id string, action hosted.Action) error
	AdmitKey(ctx context.Context, id string, key protocol.IssuerKey) (protocol.IssuerKey, error)
	RevokeKey(ctx context.Context, id, fingerprint string, compromisedAt time.Time) (protocol.IssuerKey, error)
}

// Actor is somebody who acts for an issuer: a member of its organisation, or one of its API keys.
type Actor struct {
	hosted.Caller
	Session *accounts.Session // nil for an API key
}

func (a *Actor) manages() bool { return a.Has(hosted.ScopeManage) }

func (a *Actor) owns(key *client.TeamKey) bool {
	return a.Session != nil && a.Session.Account == key.Owner
}

// added reports whether the actor's present session added a key, which may be nil.
func (a *Actor) added(key *client.TeamKey) bool {
	return key != nil && a.Session != nil && a.Session.ID == key.Session
}

// seesNotes is false for an API key from before the issuer joined its organisation, which people
// outside that organisation may hold.
func (r *Rules) seesNotes(a *Actor) bool {
	return r.Accounts != nil && a.Organisation != "" && !a.IssuerOnly
}

var (
	errNoNotes = refusal.New(refusal.Forbidden, "bring the issuer into an organisation, and create an API key there",
		"only an organisation keeps labels and owners of keys, and this request does not act for one")
	errNoKeyRequest = refusal.New(refusal.NotFound, "it may have been decided or have expired; look at the list again",
		"no key with this fingerprint is waiting for approval")
)

// SigningKeys returns an issuer's keys as the actor may see them, followed by those that are waiting.
func (r *Rules) SigningKeys(ctx context.Context, a *Actor) ([]client.TeamKey, error) {
	state, err := r.Directory.Issuer(ctx, a.Issuer)
	if err != nil {
		return nil, err
	}
	var uses map[string]time.Time
	if r.Feed != nil {
		uses = r.Feed.LastUses(a.Issuer)
	}
	keyring := state.Keyring(state.Domain)
	keys := make([]client.TeamKey, len(state.Record.Keys))
	for i, k := range state.Record.Keys {
		keys[i] = client.TeamKey{
			Issuer: a.Issuer, Fingerprint: k.Fingerprint, Algorithm: k.Algorithm, State: client.TeamKeyActive,
			Public: base64.RawURLEncoding.EncodeToString(k.Public), Created: k.Created, LastUsed: uses[k.Fingerprint],
			RevokedAt: k.RevokedAt, CompromisedAt: k.CompromisedAt, Anchor: state.KeyAnchor(k.Fingerprint).By,
		}
		if !k.RevokedAt.IsZero() { // the domain's notice overrules whoever revoked the key
			keys[i].CompromisedAt = cmp.Or(keyring.StolenSince(k.Fingerprint), k.CompromisedAt)
		}
		if !k.RevokedAt.IsZero() {
			keys[i].State = client.TeamKeyRevoked
		} else if keys[i].Anchor == client.AnchorHome && k.Algorithm == protocol.Ed25519 && state.Domain != "" {
			keys[i].Record = &client.TXTRecord{Name: "_mir-key." + state.Domain, Value: protocol.KeyRecord(k.Public)}
		}
	}
	if !r.seesNotes(a) {
		return keys, nil
	}
	notes, err := r.Accounts.KeyNotes(a.Organisation, a.Issuer)
	slices.SortFunc(notes, func(x, y accounts.KeyNote) int { return requestTime(&x).Compare(requestTime(&y)) })
	for i := range notes {
		keys = a.addNote(keys, &notes[i])
		key := findKey(keys, notes[i].Fingerprint)
		if key != nil && key.State == client.TeamKeyRevoked && keyring.StolenSince(key.Fingerprint).IsZero() {
			key.ReportedSince = notes[i].History.ReportedSince
		}
	}
	return keys, err
}

func requestTime(n *accounts.KeyNote) time.Time {
	if n.Request == nil {
		return time.Time{}
	}
	return n.Request.Time
}

// addNote adds a note to its key. A key waits only while the record lacks it, so a crash between the
// two writes of an approval leaves it approved.
func (a *Actor) addNote(keys []client.TeamKey, n *accounts.KeyNote) []client.TeamKey {
	key := findKey(keys, n.Fingerprint)
	if key == nil {
		if n.Request == nil {
			return keys
		}
		keys = append(keys, client.TeamKey{
			Issuer: n.Issuer, Fingerprint: n.Fingerprint, Algorithm: protocol.Algorithm(n.Request.Algorithm),
			Public: base64.RawURLEncoding.EncodeToString(n.Request.Public), State: client.TeamKeyWaiting,
			Created: n.Request.Time,
		})
		key = &keys[len(keys)-1]
	}
	key.Label, key.Owner = n.Label, n.Owner
	if a.Session != nil {
		key.OwnerEmail, key.Device = n.OwnerEmail, n.Device
	}
	if a.owns(key) {
		key.Session = n.Session
	}
	return keys
}

func findKey(keys []client.TeamKey, fingerprint string) *client.TeamKey {
	if at := slices.IndexFunc(keys, func(k client.TeamKey) bool { return k.Fingerprint == fingerprint }); at >= 0 {
		return &keys[at]
	}
	return nil
}

// signingKey returns one of [Rules.SigningKeys], or refuses with missing.
func (r *Rules) signingKey(ctx context.Context, a *Actor, fingerprint string, missing error) (*client.TeamKey, error) {
	if !r.seesNotes(a) {
		return nil, errNoNotes
	}
	keys, err := r.SigningKeys(ctx, a)
	if err != nil {
		return nil, err
	}
	if key := findKey(keys, fingerprint); key != nil {
		return key, nil
	}
	return nil, missing
}

// NoteKey changes a key's label or owner, and returns the key. Members can change only the labels of
// their own keys. An owner can revoke the key, so a person needs a confirmed session to name one.
func (r *Rules) NoteKey(
	ctx context.Context, a *Actor, fingerprint string, change accounts.KeyChange,
) (*client.TeamKey, error) {
	missing := refusal.New(refusal.NotFound, "GET /issuers/{issuerId}/signing-keys lists them",
		"the issuer has no key with this fingerprint")
	key, err := r.signingKey(ctx, a, fingerprint, missing)
	if err != nil {
		return nil, err
	}
	reassigns := change.Owner != nil && *change.Owner != key.Owner
	switch {
	case !a.manages() && (reassigns || !a.owns(key)):
		return nil, refusal.New(refusal.Forbidden, "ask an admin or an owner",
			"members can only change the labels of their own keys")
	case reassigns && key.State == client.TeamKeyWaiting:
		return nil, refusal.New(refusal.Invalid, "approve or decline the key first",
			"a key that is waiting for approval belongs to the person who asked for it")
	case reassigns && a.Session != nil:
		if err := r.Accounts.Confirmed(a.Session); err != nil {
			return nil, err
		}
	}
	if err := r.Accounts.NoteKey(a.Session, a.Organisation, a.Issuer, fingerprint, change); err != nil {
		return nil, err
	}
	return r.signingKey(ctx, a, fingerprint, missing)
}

// KeyRequest is a member's request to register a key. The forms of its first three fields are those
// of [hosted.Issuers.AddKey]. The signature is over [protocol.PossessionText] with the ID of the
// member's account as the challenge, so nobody else can present it.
type KeyRequest struct{ Algorithm, PublicKey, Signature, Label string }

// RequestKey stores a person's request for the approval of a key, and returns the key.
func (r *Rules) RequestKey(ctx context.Context, a *Actor, request KeyRequest) (*client.TeamKey, error) {
	if a.Session == nil {
		return nil, refusal.New(refusal.Forbidden, "an API key registers keys with POST /issuers/{issuerId}/keys",
			"only people who are logged in can ask for the approval of a key")
	}
	if err := r.Keys.May(a.Issuer, hosted.ActionAddKey); err != nil {
		return nil, err
	}
	key, err := protocol.ParseIssuerKey(request.Algorithm, request.PublicKey)
	if err != nil {
		return nil, err
	}
	signature, err := protocol.ParseSignature(key.Algorithm, request.Signature)
	if err != nil {
		return nil, err
	}
	if text := protocol.PossessionText(a.Issuer, a.Session.Account); !key.Verify(text, signature) {
		return nil, refusal.New(refusal.Invalid, "sign exactly these bytes with the private key: "+string(text),
			"the signature does not prove that you hold this key")
	}
	keys, err := r.SigningKeys(ctx, a)
	if err != nil {
		return nil, err
	}
	if known := findKey(keys, key.Fingerprint); known != nil && known.State != client.TeamKeyWaiting {
		return nil, refusal.New(refusal.Invalid, "create another key", "this key is already %s", known.State)
	}
	err = r.Accounts.RequestKey(a.Session, a.Organisation, a.Issuer, key.Fingerprint, request.Label,
		accounts.KeyRequest{Algorithm: string(key.Algorithm), Public: key.Public})
	if err != nil {
		return nil, err
	}
	return r.signingKey(ctx, a, key.Fingerprint, errNoKeyRequest)
}

// ApproveKey adds a key that is waiting to the issuer's record, and returns it. A person needs a
// confirmed session. Approving a key again changes nothing.
func (r *Rules) ApproveKey(ctx context.Context, a *Actor, fingerprint string) (*client.TeamKey, error) {
	if !a.manages() {
		return nil, ErrOnlyMember
	}
	if a.Session != nil {
		if err := r.Accounts.Confirmed(a.Session); err != nil {
			return nil, err
		}
	}
	r.deciding.Lock()
	defer r.deciding.Unlock()
	key, err := r.signingKey(ctx, a, fingerprint, errNoKeyRequest)
	if err != nil {
		return nil, err
	}
	switch key.State {
	case client.TeamKeyRevoked:
		return nil, errNoKeyRequest
	case client.TeamKeyWaiting:
		public, err := protocol.ParseIssuerKey(string(key.Algorithm), key.Public)
		if err != nil {
			return nil, err
		}
		admit := func() (protocol.IssuerKey, error) { return r.Keys.AdmitKey(ctx, a.Issuer, public) }
		_, err = r.withHistory(a.Issuer, fingerprint, admit, func(h *accounts.KeyHistory) {
			h.Approved = true
			if a.Session != nil {
				h.AddedBy = a.Session.Account
			}
		})
		if err != nil {
			return nil, err
		}
	}
	if err := r.Accounts.CloseKeyRequest(a.Session, a.Organisation, a.Issuer, fingerprint, true); err != nil {
		return nil, err
	}
	return r.signingKey(ctx, a, fingerprint, errNoKeyRequest)
}

// DeclineKey ends a request without registering its key. Members can withdraw their own requests.
func (r *Rules) DeclineKey(ctx context.Context, a *Actor, fingerprint string) error {
	r.deciding.Lock()
	defer r.deciding.Unlock()
	key, err := r.signingKey(ctx, a, fingerprint, errNoKeyRequest)
	switch {
	case err != nil:
		return err
	case key.State != client.TeamKeyWaiting:
		return errNoKeyRequest
	case !a.manages() && !a.owns(key):
		return ErrOnlyMember
	}
	return r.Accounts.CloseKeyRequest(a.Session, a.Organisation, a.Issuer, fingerprint, false)
}
