package anchors

import (
	"cmp"
	"context"
	"time"

	"mirnode/internal/reading/keyend"
	"mirnode/protocol"
)

// This file notes the revocations of an issuer's keys, which can end their endorsements. A home can
// write an earlier time into a record, and would thereby take away the anchors of what was signed
// since. So its revocation takes effect only when the record is logged.

// maxRecordsRead bounds the records of one issuer that are searched for the first with a revocation.
const maxRecordsRead = 256

// Revocations takes note of the revoked keys in an issuer's record, from now on. The registry then
// reads when they were logged. A revocation is never undone.
func (r *Registry) Revocations(record *protocol.Issuer) {
	if r.o.Unprompted && record.Sequence > 1 { // the issuer may have left a domain
		r.mu.Lock()
		r.unread.Add(record.ID)
		r.mu.Unlock()
	}
	for i := range record.Keys {
		key := &record.Keys[i]
		if !key.RevokedAt.IsZero() && r.revoked(record.ID, key, r.o.Now()) {
			r.mu.Lock()
			r.unread.Add(record.ID)
			r.mu.Unlock()
		}
	}
}

// Revoked takes note of a revocation that the issuer has signed itself, whose time therefore counts.
func (r *Registry) Revoked(issuer string, signed *protocol.IssuerKeyRevocation) {
	key := protocol.IssuerKey{Fingerprint: signed.Fingerprint, RevokedAt: signed.Time, CompromisedAt: signed.CompromisedAt}
	r.revoked(issuer, &key, signed.Time)
}

// revoked notes a revocation that takes effect no earlier than a time, and reports whether the key
// was not known to be revoked.
func (r *Registry) revoked(issuer string, key *protocol.IssuerKey, notBefore time.Time) (isNew bool) {
	if r.Of(issuer) == nil {
		return false
	}
	revoked := revocation{At: max(key.RevokedAt.UnixMilli(), notBefore.UnixMilli())}
	if !key.CompromisedAt.IsZero() {
		revoked.Compromised = key.CompromisedAt.UnixMilli()
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.change(issuer, func(f *facts) {
		known, ok := f.Revoked[key.Fingerprint]
		if isNew = !ok; ok {
			revoked.At = min(revoked.At, known.At)
			revoked.Signed = known.Signed
		}
		if known.Compromised != 0 && (revoked.Compromised == 0 || known.Compromised < revoked.Compromised) {
			revoked.Compromised = known.Compromised
		}
		if f.Revoked == nil {
			f.Revoked = map[string]revocation{}
		}
		f.Revoked[key.Fingerprint] = revoked
	})
	return isNew
}

// RevokedBefore reports whether the issuer or its home had revoked a key of its record when a signature
// was logged. That includes the same millisecond, which a log could give to any later entry.
func (s *Set) RevokedBefore(key *protocol.IssuerKey, logged time.Time) bool {
	if key.RevokedAt.IsZero() {
		return false
	}
	at := key.RevokedAt.UnixMilli()
	if s != nil {
		at = cmp.Or(s.facts.Revoked[key.Fingerprint].At, at)
	}
	return logged.UnixMilli() >= at || s.Renounced(Signature{Key: key.Fingerprint, Logged: logged})
}

// Renounced reports whether the issuer itself had signed the revocation of a key when a signature was logged.
func (s *Set) Renounced(signature Signature) bool {
	if s == nil {
		return false
	}
	signed := s.facts.Revoked[signature.Key].Signed
	return signed != 0 && signature.Logged.UnixMilli() >= signed
}

// ReadRevocations notes each revoked key of an issuer with the time at which the first record that says so
// was logged. A job does that shortly after each revocation. The error is the store's.
func (r *Registry) ReadRevocations(ctx context.Context, issuer string) error {
	if r.Of(issuer) == nil {
		return nil
	}
	first := map[string]*protocol.Issuer{}
	_, err := r.o.Store.VisitIssuerRecords(ctx, issuer, maxRecordsRead, func(record *protocol.Issuer, _ uint64) {
		for i := range record.Keys { // the latest record comes first
			if !record.Keys[i].RevokedAt.IsZero() {
				first[record.Keys[i].Fingerprint] = record
			}
		}
	})
	if err != nil {
		return err
	}
	for fingerprint, record := range first {
		kept, err := r.o.Store.Record(ctx, record.RecordHash())
		if err != nil {
			return err
		}
		logged := kept.IngestedAt
		if len(kept.Positions) > 0 {
			logged = r.o.Times.LoggedAt(kept.Positions[0])
		}
		key, _ := record.Key(fingerprint)
		r.revoked(issuer, key, logged)
	}
	return r.readSignedRevocations(ctx, issuer)
}

// DateRevocation has the registry read when a signed revocation of a key was logged. Call it for each one that
// the store holds, and again when a further log names it. It does not wait.
func (r *Registry) DateRevocation(signed *protocol.IssuerKeyRevocation) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.renouncing[signed.IssuerID] = true
	r.unread.Add(signed.IssuerID)
}

// readSignedRevocations notes when the revocations were logged that an issuer has signed itself.
func (r *Registry) readSignedRevocations(ctx context.Context, issuer string) error {
	r.mu.RLock()
	hasAny := r.renouncing[issuer]
	r.mu.RUnlock()
	if !hasAny {
		return nil
	}
	held, err := r.o.Store.Declarations(ctx, protocol.KindIssuerKeyRevocation, issuer, 0, maxRecordsRead)
	if err != nil {
		return err
	}
	first := map[string]time.Time{}
	for _, d := range held {
		if signed, ok := d.Declaration.(*protocol.IssuerKeyRevocation); ok {
			r.Revoked(issuer, signed)
			logged := r.Dates(issuer, d.Positions, d.IngestedAt).Believed
			first[signed.Fingerprint] = keyend.Earliest(first[signed.Fingerprint], logged)
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.change(issuer, func(f *facts) {
		for key, logged := range first {
			revoked := f.Revoked[key]
			revoked.Signed = logged.UnixMilli()
			f.Revoked[key] = revoked
		}
	})
	return nil
}
