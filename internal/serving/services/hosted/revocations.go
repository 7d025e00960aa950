package hosted

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"mirnode/internal/serving/moderation/restore"
	"mirnode/protocol"
)

// Issuers.rewrite and Issuers.change record in the journal what a new document or record takes away.
// After a restore, documents are mended before the first request. Records usually come back from
// peers. Where they do not, the journal overrules the record until the log takes a corrected one.

// The states in the journal that carry a time begin with these words.
const (
	replacedState = "replaced" // then the API key's expiry, and the ID of its successor
	revokedState  = "revoked"  // then when the signing key was compromised, if it was
)

func apiKeyName(k *storedKey) restore.Key { return restore.APIKey.Key(string(k.Hash[:])) }

// access returns the access that an issuer's document gives.
func (d *document) access(id string) restore.States {
	access := restore.States{}
	for i := range d.APIKeys {
		k, state := &d.APIKeys[i], restore.Active
		if k.ReplacedBy != "" {
			state = replacedState + " " + k.Expires.UTC().Format(time.RFC3339Nano) + " " + k.ReplacedBy
		}
		access[apiKeyName(k)] = state
	}
	if d.Organisation != "" {
		access[restore.Ownership.Key(id, d.Organisation)] = restore.Active
	}
	return access
}

// recordAccess returns the access that an issuer's record gives.
func recordAccess(id string, d *protocol.IssuerDraft) restore.States {
	access := restore.States{restore.Status.Key(id): restore.Active}
	if restriction(d.Status) > 0 {
		access[restore.Status.Key(id)] = string(d.Status)
	}
	if d.VerifiedBy != "" {
		access[verificationName(id, d)] = restore.Active
	}
	for i := range d.Keys {
		k, state := &d.Keys[i], restore.Active
		if !k.RevokedAt.IsZero() {
			state = revokedState + " " + k.CompromisedAt.UTC().Format(time.RFC3339Nano)
		}
		access[restore.SigningKey.Key(id, k.Fingerprint)] = state
	}
	return access
}

func verificationName(id string, d *protocol.IssuerDraft) restore.Key {
	return restore.Verification.Key(id, d.VerifiedBy, strings.ToLower(d.Domain))
}

// replacedVerification returns the earlier verification if a draft has another one in its place. It may
// end in the journal only once the log has the new record. Otherwise a crash in between would leave the
// issuer with neither.
func replacedVerification(id string, before restore.States, d *protocol.IssuerDraft) restore.States {
	if d.VerifiedBy == "" {
		return nil
	}
	for name, state := range before {
		if name.Kind == restore.Verification && name != verificationName(id, d) {
			return restore.States{name: state}
		}
	}
	return nil
}

// restriction is 0 for a status that allows everything, and higher the less a status allows.
func restriction(status protocol.IssuerStatus) int {
	return 1 + slices.Index([]protocol.IssuerStatus{protocol.IssuerRestricted, protocol.IssuerSuspended}, status)
}

// strictestStatus returns the status in the journal if that allows less than the record's.
func (h *Issuers) strictestStatus(id string, status protocol.IssuerStatus) protocol.IssuerStatus {
	if !h.options.Revocations.Has(restore.Status) {
		return status
	}
	recorded := protocol.IssuerStatus(h.options.Revocations.State(restore.Status.Key(id)))
	if restriction(recorded) > restriction(status) {
		return recorded
	}
	return status
}

// reapplyToDraft takes from a draft what the journal says was taken, and reports whether there was
// anything. A key counts as revoked from now, since a record cannot date that before its predecessor.
func (h *Issuers) reapplyToDraft(id string, d *protocol.IssuerDraft, now time.Time) (changed bool) {
	journal := h.options.Revocations
	if status := h.strictestStatus(id, d.Status); status != d.Status {
		d.Status, changed = status, true
	}
	if d.VerifiedBy != "" && journal.Ended(verificationName(id, d)) {
		unverify(d)
		changed = true
	}
	for i := range d.Keys {
		k := &d.Keys[i]
		at, revoked := strings.CutPrefix(journal.State(restore.SigningKey.Key(id, k.Fingerprint)), revokedState+" ")
		if revoked && k.RevokedAt.IsZero() {
			compromised, _ := time.Parse(time.RFC3339Nano, at)
			if compromised.After(now) { // the clock was set back
				compromised = now
			}
			k.RevokedAt, k.CompromisedAt, changed = now, compromised, true
		}
	}
	return changed
}

// reapplyToRecord appends a corrected record if the issuer's latest one gives access that the journal
// says was taken away. The caller holds none of the issuer's locks.
func (h *Issuers) reapplyToRecord(ctx context.Context, issuer *hostedIssuer) (changed bool, _ error) {
	if !h.options.Revocations.Has(restore.Status, restore.Verification, restore.SigningKey) {
		return false, nil
	}
	record, err := h.record(ctx, issuer.id)
	if err != nil {
		return false, err
	}
	if draft := record.Draft(); !h.reapplyToDraft(issuer.id, &draft, record.Issued) {
		return false, nil
	}
	if err := issuer.acquire(ctx); err != nil {
		return false, err
	}
	defer issuer.release()
	_, err = h.change(ctx, issuer, func(*protocol.IssuerDraft, time.Time) error { return errUnchanged })
	return err == nil, err
}

// reapplyToDocument removes the API keys and the organisation that the journal says have ended.
func (h *Issuers) reapplyToDocument(ctx context.Context, issuer *hostedIssuer) (changed bool, _ error) {
	if err := issuer.acquire(ctx); err != nil {
		return false, err
	}
	defer issuer.release()
	journal, before := h.options.Revocations, issuer.document.Load()
	next := before.clone()
	next.APIKeys = slices.DeleteFunc(next.APIKeys, func(k storedKey) bool { return journal.Ended(apiKeyName(&k)) })
	for i := range next.APIKeys {
		k := &next.APIKeys[i]
		if state := strings.Fields(journal.State(apiKeyName(k))); len(state) == 3 && state[0] == replacedState {
			expires, err := time.Parse(time.RFC3339Nano, state[1])
			if err != nil {
				return false, err
			}
			k.Expires, k.ReplacedBy = expires, state[2]
		}
	}
	if journal.Ended(restore.Ownership.Key(issuer.id, next.Organisation)) {
		next.Organisation, next.Moves = "", next.Moves+1
	}
	if maps.Equal(before.access(issuer.id), next.access(issuer.id)) {
		return false, nil
	}
	if err := h.rewrite(ctx, issuer, func(d *document) { *d = *next }); err != nil {
		return false, err
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	for i := range before.APIKeys {
		delete(h.keys, before.APIKeys[i].Hash)
	}
	for i := range next.APIKeys {
		h.activate(issuer, &next.APIKeys[i])
	}
	h.leave(before.Organisation, issuer.id)
	h.join(next.Organisation, issuer.id)
	return true, nil
}

// ReapplyRevocations removes the API keys that Options.Revocations says were revoked or rotated, and
// releases issuers from organisations that they have left. It returns how many issuers it changed.
// The errors are those of the store.
func (h *Issuers) ReapplyRevocations(ctx context.Context) (changed int, _ error) {
	if !h.options.Revocations.Has(restore.APIKey, restore.Ownership) {
		return 0, nil
	}
	return h.forEachIssuer(ctx, h.reapplyToDocument)
}

// ReapplyToRecords appends a record for each issuer whose latest one lacks a restriction, the end of a
// verification or the revocation of a signing key that Options.Revocations has. Call it once the local
// log takes entries. It returns how many records it appended. The errors are those of the store.
func (h *Issuers) ReapplyToRecords(ctx context.Context) (changed int, _ error) {
	return h.forEachIssuer(ctx, h.reapplyToRecord)
}

func (h *Issuers) forEachIssuer(
	ctx context.Context, mend func(context.Context, *hostedIssuer) (bool, error),
) (changed int, first error) {
	h.mu.RLock()
	all := slices.Collect(maps.Values(h.byID))
	h.mu.RUnlock()
	for _, issuer := range all {
		mended, err := mend(ctx, issuer)
		if first = cmp.Or(first, err); mended {
			changed++
		}
	}
	return changed, first
}
