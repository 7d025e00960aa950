package anchors

import (
	"context"
	"time"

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

// readRevocations notes each revoked key with the time at which the first record that says so was logged.
func (r *Registry) readRevocations(ctx context.Context, issuer string) error {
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
			logged = r.o.LoggedAt(kept.Positions[0])
		}
		key, _ := record.Key(fingerprint)
		r.revoked(issuer, key, logged)
	}
	return nil
}
