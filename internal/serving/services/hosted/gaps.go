package hosted

import (
	"context"
	"fmt"
	"time"

	"mirnode/internal/serving/services/issuers"
	"mirnode/protocol"
)

// This file lets a verification outlast a time in which its DNS record is missing. The issuer's record
// has no domain during that gap. When the token returns, the next record repeats the earlier nonce and
// time of verification, which tells nodes that join later that the gap has closed.

// maxRecordsSearched bounds the records of an issuer that are searched for an earlier verification.
const maxRecordsSearched = 256

// verification is one that an issuer has or had. The document stores it while its token is awaited.
type verification struct {
	Domain string    `json:"domain"`
	Nonce  string    `json:"nonce"`
	Since  time.Time `json:"since"`
	Ended  time.Time `json:"ended"` // zero while the issuer's record has it
}

func verificationIn(r *protocol.Issuer, ended time.Time) verification {
	return verification{Domain: r.Domain, Nonce: r.DomainNonce, Since: r.VerifiedAt, Ended: ended}
}

// pending returns the token that has to return, and by when.
func (v verification) pending() pending {
	return pending{Domain: v.Domain, Nonce: v.Nonce, Expires: v.Ended.Add(issuers.MaxGap)}
}

// awaited returns the verification whose token the node is looking for, if there is one.
func (issuer *hostedIssuer) awaited() (_ verification, ok bool) {
	paused := issuer.document.Load().Domain.Paused
	return paused, paused.Domain != "" && issuer.summary.Load().domain == ""
}

// lastVerification returns an issuer's latest verification of a domain, or the zero value. It reads
// the log, so it also works after the document was lost.
func (h *Issuers) lastVerification(
	ctx context.Context, issuer *hostedIssuer, record *protocol.Issuer, domain string,
) (verification, error) {
	if record.Domain == domain {
		return verificationIn(record, time.Time{}), nil
	}
	if paused, ok := issuer.awaited(); ok && paused.Domain == domain {
		return paused, nil
	}
	return h.endedVerification(ctx, issuer.id, func(named string) bool { return named == domain })
}

// endedVerification searches an issuer's records for the latest verification of a domain that matches.
// It returns the zero value if there is none.
func (h *Issuers) endedVerification(
	ctx context.Context, id string, matches func(domain string) bool,
) (last verification, _ error) {
	var next time.Time // when the record after the visited one was issued
	_, err := h.options.Store.VisitIssuerRecords(ctx, id, maxRecordsSearched, func(r *protocol.Issuer, _ uint64) {
		if last.Domain == "" && matches(r.Domain) {
			last = verificationIn(r, next)
		}
		next = r.Issued
	})
	if err != nil {
		return last, fmt.Errorf("reading the issuer's earlier records: %w", err)
	}
	return last, nil
}

// mayHaveForgottenGap reports whether an issuer lacks a domain for a reason that its document does not
// give, and recoverGap has yet to look into that.
func (issuer *hostedIssuer) mayHaveForgottenGap() bool {
	latest := issuer.summary.Load()
	state := issuer.document.Load().Domain
	explained := latest.domain != "" || state.Dropped || state.Paused.Domain != ""
	return !explained && latest.sequence > max(1, issuer.searched.Load())
}

// recoverGap starts the wait for a token if only the log knows of the gap. That happens if an earlier
// version has ended the verification, or if the document comes from a backup.
//
// The log does not say whether the operator has ended a verification, and the node must not undo such a
// decision. So it needs a sign that the token went missing: the token is still missing, or the document
// has no results of checks, which earlier versions cleared only for that reason.
func (h *Issuers) recoverGap(ctx context.Context, issuer *hostedIssuer, record *protocol.Issuer) error {
	if record.Domain != "" || !issuer.mayHaveForgottenGap() {
		return nil
	}
	last, err := h.endedVerification(ctx, issuer.id, func(domain string) bool { return domain != "" })
	if err != nil {
		return err
	}
	saved := issuer.document.Load()
	inGap := h.options.Now().Before(last.pending().Expires)
	// A backup from before the verification has no results either, but it also lacks the later records.
	cleared := saved.Domain.Asked.IsZero() && !saved.Created.IsZero() && issuer.loaded == record.Sequence
	if inGap && !cleared {
		looking, cancel := context.WithTimeout(ctx, checkTimeout)
		defer cancel()
		_, result := h.lookUp(looking, taskOf(issuer.id, last.pending()))
		if result == resolverDown {
			return nil // the next tick tries again
		}
		inGap = result != tokenFound
	}
	if !inGap {
		issuer.searched.Store(record.Sequence)
		return nil
	}
	if err := issuer.acquire(ctx); err != nil {
		return err
	}
	defer issuer.release()
	if !issuer.mayHaveForgottenGap() { // the operator or the issuer has acted in the meantime
		return nil
	}
	return h.rewrite(ctx, issuer, func(d *document) { d.Domain = domainState{Paused: last} })
}

// keptSince returns the time of verification that an issuer keeps now that a domain has its token. It
// returns the zero time if the verification starts afresh.
func (h *Issuers) keptSince(ctx context.Context, issuer *hostedIssuer, domain string) (time.Time, error) {
	record, err := h.record(ctx, issuer.id)
	if err != nil {
		return time.Time{}, err
	}
	last, err := h.lastVerification(ctx, issuer, record, domain)
	if err != nil || last.Ended.IsZero() {
		return last.Since, err
	}
	// Only a failed look ends the wait, so the node's own downtime does not count.
	paused, waiting := issuer.awaited()
	inTime := waiting && paused.Domain == domain || h.options.Now().Sub(last.Ended) <= issuers.MaxGap
	if !inTime || h.options.Directory.ChangedHands(ctx, record, domain) {
		return time.Time{}, nil
	}
	return last.Since, nil
}

// lookAgain looks for an awaited token. It restores the verification if the token is there, and ends
// the wait if the token has been missing for too long.
func (h *Issuers) lookAgain(ctx context.Context, issuer *hostedIssuer, paused verification) (DomainCheck, error) {
	looking, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	token := paused.pending()
	check, result := h.lookUp(looking, taskOf(issuer.id, token))
	if result == tokenFound {
		return h.saveVerified(ctx, issuer, token, check)
	}
	issuer.looked.Store(check.At.Unix())
	if result == tokenMissing {
		check.Detail = check.Name + " still lacks the record"
	}
	if result == resolverDown || ctx.Err() != nil || check.At.Before(token.Expires) {
		return check, ctx.Err()
	}
	if err := issuer.acquire(ctx); err != nil {
		return DomainCheck{}, err
	}
	defer issuer.release()
	return check, h.rewrite(ctx, issuer, func(d *document) { d.Domain.Paused = verification{} })
}

// lookIsDue reports whether Run should look for an awaited token. It does so at every tick on the
// first day, and then every hour.
func (issuer *hostedIssuer) lookIsDue(now time.Time) bool {
	paused, ok := issuer.awaited()
	return ok && (now.Sub(paused.Ended) < 24*time.Hour || now.Sub(time.Unix(issuer.looked.Load(), 0)) >= time.Hour)
}

// openTokens returns the tokens that an issuer may publish, oldest first, including expired ones.
func (issuer *hostedIssuer) openTokens() (tokens []pending) {
	if paused, ok := issuer.awaited(); ok {
		tokens = append(tokens, paused.pending())
	}
	return append(tokens, issuer.document.Load().Pending...)
}
