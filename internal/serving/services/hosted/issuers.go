package hosted

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"slices"
	"time"
	"unicode/utf8"

	"mirnode/internal/base/refusal"
	"mirnode/internal/base/untrusted"
	"mirnode/protocol"
	"mirnode/store"
)

const (
	maxReason = 500 // characters
	maxPlan   = 64  // characters
)

// Issuer is a copy of an issuer's record and its private data.
type Issuer struct {
	Record  *protocol.Issuer `json:"-"`
	Created time.Time        `json:"created,omitzero"` // zero if the document was lost
	// CreatedBy is the ID of the account that created the issuer. It is "" if the operator did.
	CreatedBy string `json:"createdBy,omitzero"`
	// Organisation is the ID of the organisation of people that the issuer belongs to, or "".
	Organisation string       `json:"organisation,omitzero"`
	Plan         string       `json:"plan,omitzero"`      // the organisation's, or else its own
	PlanUntil    time.Time    `json:"planUntil,omitzero"` // when it ends; zero: never
	Reason       string       `json:"reason,omitzero"`    // the operator's reason for the status
	APIKeys      []APIKey     `json:"apiKeys"`            // oldest first
	EndedKeys    []EndedKey   `json:"-"`                  // the latest first
	Pending      []DomainTask `json:"pendingDomains"`

	// The times of a verified domain; zero if there is no such time.
	DomainChecked time.Time `json:"domainChecked,omitzero"` // when its token was last found
	NextCheck     time.Time `json:"nextCheck,omitzero"`
	SilentSince   time.Time `json:"silentSince,omitzero"` // when the domain stopped answering

	// Disputed is when a dispute against one of the issuer's assertions was last found, or zero. It
	// does not change the status.
	Disputed time.Time `json:"disputed,omitzero"`
}

// Create makes an issuer, UNVERIFIED and without signing keys, and returns a first API key with the
// owner's scopes. Errors are a refusal (Invalid for the name, Forbidden if there are too many issuers) and
// those of the store.
func (h *Issuers) Create(ctx context.Context, name string) (Issuer, string, error) {
	return h.create(ctx, "", name, true)
}

func (h *Issuers) create(ctx context.Context, organisation, name string, withAPIKey bool) (Issuer, string, error) {
	if err := checkName(name); err != nil {
		return Issuer{}, "", err
	}
	select {
	case h.creating <- struct{}{}:
		defer func() { <-h.creating }()
	case <-ctx.Done():
		return Issuer{}, "", ctx.Err()
	}
	if err := h.checkRoom(organisation); err != nil {
		return Issuer{}, "", err
	}
	if err := h.checkCreator(creatorOf(ctx)); err != nil {
		return Issuer{}, "", err
	}
	now := h.options.Now().UTC().Truncate(time.Millisecond)
	record, err := h.options.Sign(protocol.IssuerDraft{
		Home: h.options.Home, Nonce: randomHex(16), Network: h.options.Network, Name: name,
		Status: protocol.IssuerUnverified, Sequence: 1, Issued: now,
	})
	if err != nil {
		return Issuer{}, "", asRefusal(err)
	}
	first, secret := &document{Created: now, CreatedBy: creatorOf(ctx), Organisation: organisation}, ""
	if withAPIKey {
		var key storedKey
		secret, key = h.newKey("first", OwnerScopes(), time.Time{}, now)
		key.CreatedBy = first.CreatedBy
		first.APIKeys = []storedKey{key}
	}
	issuer := newHostedIssuer(record.ID, first)
	issuer.setSummary(record)
	if err := h.write(context.WithoutCancel(ctx), issuer, record); err != nil {
		return Issuer{}, "", err
	}
	h.insert(issuer)
	h.options.Directory.Learned(record)
	h.options.Logger.Info("created an issuer", "issuer", record.ID)
	return h.describe(issuer, record), secret, nil
}

// write stores a new issuer's document and then its record.
func (h *Issuers) write(ctx context.Context, issuer *hostedIssuer, record *protocol.Issuer) error {
	if err := h.rewrite(ctx, issuer, func(*document) {}); err != nil {
		return err
	}
	if _, err := h.options.Store.AppendStatement(ctx, record); err != nil {
		if undo := h.options.Store.PutState(ctx, stateSpace, issuer.id, nil); undo != nil {
			h.options.Logger.Warn("cannot remove the document of an issuer that was not created; it will be removed "+
				"at the next start", "issuer", issuer.id, "error", undo)
		}
		return fmt.Errorf("appending the issuer's record: %w", err)
	}
	return nil
}

// Issuer returns an issuer whose home is this node. Errors are a refusal (NotFound, or Forbidden
// for an issuer of another home) and those of reading.
func (h *Issuers) Issuer(ctx context.Context, id string) (Issuer, error) {
	issuer, err := h.issuer(ctx, id)
	if err != nil {
		return Issuer{}, err
	}
	record, err := h.record(ctx, id)
	if err != nil {
		return Issuer{}, err
	}
	return h.describe(issuer, record), nil
}

// List returns issuers in the order of their IDs, starting after the given ID, or at the first for
// "". It returns at most limit, and at most MaxPage. An issuer whose document was lost is missing
// until Run has found it, or a call names it.
func (h *Issuers) List(ctx context.Context, after string, limit int) ([]Issuer, error) {
	h.mu.RLock()
	at, there := slices.BinarySearch(h.order, after)
	if there {
		at++
	}
	limit = max(0, min(limit, MaxPage, len(h.order)-at))
	ids := slices.Clone(h.order[at : at+limit])
	h.mu.RUnlock()
	page := make([]Issuer, 0, len(ids))
	for _, id := range ids {
		one, err := h.Issuer(ctx, id)
		if store.RecordDamaged(err) {
			continue // until a peer returns the record
		}
		if err != nil {
			return nil, err
		}
		page = append(page, one)
	}
	return page, nil
}

// IDs returns the IDs of all issuers, sorted.
func (h *Issuers) IDs() []string {
	h.mu.RLock()
	defer h.mu.RUnlock()
	return slices.Clone(h.order)
}

func (h *Issuers) describe(issuer *hostedIssuer, record *protocol.Issuer) Issuer {
	d := issuer.document.Load()
	p := h.planOf(d)
	view := Issuer{
		Record: record, Created: d.Created, Organisation: d.Organisation, Plan: p.Name, PlanUntil: p.Until,
		CreatedBy: d.CreatedBy,
		Reason:    d.Reason,
		APIKeys:   h.describeKeys(d),
		EndedKeys: d.describeEndedKeys(),
		Disputed:  d.Active.Disputed,
	}
	now := h.options.Now()
	for _, p := range issuer.openTokens() {
		if now.Before(p.Expires) {
			view.Pending = append(view.Pending, taskOf(issuer.id, p))
		}
	}
	if record.VerifiedBy == protocol.ByDomain {
		view.DomainChecked, view.SilentSince = d.Domain.Checked, d.Domain.SilentSince
		view.NextCheck = h.nextCheck(d, record.VerifiedAt)
	}
	return view
}

// SetStatus sets the issuer's status at the operator's request. RESTRICTED and SUSPENDED keep the
// verification, and VERIFIED ends them; it cannot be set for an issuer that was never verified.
// UNVERIFIED ends them too, and removes the verification. The reason, of at most 500 characters, is
// kept in the document and shown to the issuer when it is refused something. It is never published.
func (h *Issuers) SetStatus(
	ctx context.Context, id string, status protocol.IssuerStatus, reason string,
) (*protocol.Issuer, error) {
	if !plain(reason, maxReason) {
		return nil, refusal.New(refusal.Invalid, "",
			"a reason can have at most %d characters, and no control characters", maxReason)
	}
	if err := checkPublic(reason); err != nil {
		return nil, err
	}
	issuer, err := h.lockIssuer(ctx, id)
	if err != nil {
		return nil, err
	}
	defer issuer.release()
	record, err := h.change(ctx, issuer, func(d *protocol.IssuerDraft, _ time.Time) error {
		if d.Status == status {
			return errUnchanged
		}
		if status == protocol.IssuerVerified && d.VerifiedBy == "" {
			return refusal.New(refusal.Invalid,
				"an issuer is verified by its domain (POST /issuers/{id}/domain) or by its activity, "+
					"not by the operator",
				"the issuer %s was not verified", id)
		}
		if status == protocol.IssuerUnverified {
			unverify(d)
		}
		d.Status = status
		return nil
	})
	if err != nil {
		return nil, err
	}
	h.options.Logger.Info("the operator set an issuer's status", "issuer", id, "status", status)
	return record, h.rewrite(ctx, issuer, func(d *document) {
		d.Reason = reason
		if status == protocol.IssuerUnverified {
			d.Domain = domainState{Dropped: true} // the node must not undo the operator's decision
		}
	})
}

// unverify removes the verification.
func unverify(d *protocol.IssuerDraft) {
	d.VerifiedBy, d.VerifiedAt, d.Domain, d.DomainNonce = "", time.Time{}, "", ""
	if d.Status == protocol.IssuerVerified {
		d.Status = protocol.IssuerUnverified
	}
}

// plain reports whether outside text is UTF-8 without control or bidirectional characters, and at
// most this long in characters.
func plain(s string, limit int) bool {
	return untrusted.IsPlain(s) && utf8.RuneCountInString(s) <= limit
}

func randomHex(bytes int) string {
	b := make([]byte, bytes)
	_, _ = rand.Read(b) // never fails: it crashes the program instead
	return hex.EncodeToString(b)
}
