package hosted

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"mirnode/internal/base/dnswait"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/issuers"
	"mirnode/protocol"
)

const (
	// maxNameBytes is the greatest length of a DNS name without its final dot (RFC 1035 section
	// 2.3.4).
	maxNameBytes = 253
	// checkTimeout bounds a live check, including the search for misplaced records.
	checkTimeout = 15 * time.Second
	// retryUnreachable is the time between checks of a verified domain that does not answer, and
	// maxUnreachable how long it may not answer.
	retryUnreachable, maxUnreachable = 24 * time.Hour, 7 * 24 * time.Hour
	// recordTTL is the TTL of the proposed record, in seconds.
	recordTTL = 300
)

// DomainTask is the DNS record that an issuer has to set.
type DomainTask struct {
	Domain    string    `json:"domain"`
	Name      string    `json:"name"`   // of the record: _mir-verify.{domain}
	Value     string    `json:"value"`  // mir-verify= and 32 hex digits, unique to the issuer
	Record    string    `json:"record"` // in the form of a zone file
	ExpiresAt time.Time `json:"expiresAt"`
}

// DomainCheck is the result of a live check.
type DomainCheck struct {
	Verified bool      `json:"verified"` // the token was found, and the issuer's record has the domain
	Answered bool      `json:"answered"` // the domain's servers answered; if not, nothing was changed
	Domain   string    `json:"domain"`
	Name     string    `json:"name"`  // the name that was queried
	Value    string    `json:"value"` // the token that was looked for
	At       time.Time `json:"checkedAt"`
	Detail   string    `json:"detail"`        // what was found, for people
	Hint     string    `json:"hint,omitzero"` // what to do about it, or ""
	Found    []string  `json:"found"`

	cachedFor time.Duration // how long the resolver will repeat its answer; zero if that is not known
}

func taskOf(id string, p pending) DomainTask {
	t := DomainTask{
		Domain: p.Domain, Name: protocol.VerifyLabel + p.Domain, Value: protocol.DomainToken(id, p.Domain, p.Nonce),
		ExpiresAt: p.Expires,
	}
	t.Record = fmt.Sprintf("%s. %d IN TXT \"%s\"", t.Name, recordTTL, t.Value)
	return t
}

// StartDomain returns the record that proves that the issuer controls the domain. An issuer always
// gets the same record for a domain, and CheckDomain looks for it during the policy's TokenLife. The
// node stops waiting for any domain that was named before, so naming the verified one cancels a change.
// Errors are a refusal (Invalid if it is not a domain; those of [Issuers.May] for
// ActionVerifyDomain) and those of the store.
func (h *Issuers) StartDomain(ctx context.Context, id, domain string) (DomainTask, error) {
	if err := h.May(id, ActionVerifyDomain); err != nil {
		return DomainTask{}, err
	}
	domain, err := protocol.ParseDomain(domain)
	if err != nil {
		return DomainTask{}, asRefusal(err)
	}
	if limit := maxNameBytes - len(protocol.VerifyLabel); len(domain) > limit {
		return DomainTask{}, refusal.New(refusal.Invalid, "",
			"the domain has %d characters, but to leave room for %s it can have at most %d",
			len(domain), protocol.VerifyLabel, limit)
	}
	issuer, err := h.lockIssuer(ctx, id)
	if err != nil {
		return DomainTask{}, err
	}
	defer issuer.release()
	now := h.options.Now().UTC().Truncate(time.Millisecond)
	record, err := h.record(ctx, id)
	if err != nil {
		return DomainTask{}, err
	}
	last, err := h.lastVerification(ctx, issuer, record, domain)
	if err != nil {
		return DomainTask{}, err
	}
	// A token is bound to its issuer and domain, so the issuer's own nonce serves for every domain, and
	// survives any restore. Earlier versions chose random nonces, which stay in use.
	fresh := pending{Domain: domain, Nonce: cmp.Or(last.Nonce, record.Nonce), Expires: now.Add(h.options.Policy.TokenLife)}
	if record.Domain == domain {
		return taskOf(id, fresh), h.abandonOthers(ctx, issuer, domain)
	}
	for _, p := range issuer.openTokens() {
		if p.Domain != domain {
			continue
		}
		if now.Before(p.Expires) {
			return taskOf(id, p), h.abandonOthers(ctx, issuer, domain)
		}
		fresh.Nonce = cmp.Or(last.Nonce, p.Nonce)
	}
	if err := h.rewrite(ctx, issuer, func(d *document) { d.Pending = []pending{fresh} }); err != nil {
		return DomainTask{}, err
	}
	return taskOf(id, fresh), nil
}

// abandonOthers ends the verification that is under way, unless it is that of the domain. The caller
// holds the issuer's lock.
func (h *Issuers) abandonOthers(ctx context.Context, issuer *hostedIssuer, domain string) error {
	isOther := func(p pending) bool { return p.Domain != domain }
	if !slices.ContainsFunc(issuer.document.Load().Pending, isOther) {
		return nil
	}
	return h.rewrite(ctx, issuer, func(d *document) { d.Pending = nil })
}

// CheckDomain looks for the token of the domain that is being verified, and then for that of a
// verification which has lapsed. It updates the issuer's record when it finds one. If it awaits
// neither, it checks the verified domain and changes nothing. A missing token is a result, not an
// error. Errors are a refusal (those of [Issuers.May]; Invalid if there is nothing to check; TooMany)
// and those of the store.
func (h *Issuers) CheckDomain(ctx context.Context, id string) (DomainCheck, error) {
	if err := h.May(id, ActionVerifyDomain); err != nil {
		return DomainCheck{}, err
	}
	issuer, err := h.issuer(ctx, id)
	if err != nil {
		return DomainCheck{}, err
	}
	now := h.options.Now()
	if err := take(issuer.checks, now, "domain checks"); err != nil {
		return DomainCheck{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	awaited := issuer.openTokens()
	slices.Reverse(awaited)
	var first *DomainCheck
	var expired *pending
	for i, p := range awaited {
		if !now.Before(p.Expires) {
			expired = &awaited[i]
			continue
		}
		check, result := h.lookUp(ctx, taskOf(id, p))
		if result == tokenFound {
			// A client that waits for the log must not use up the day's verifications meanwhile.
			if err := h.options.Store.Ready(); err != nil {
				return DomainCheck{}, err
			}
			if err := take(issuer.verifying, now, "verified domains"); err != nil {
				return DomainCheck{}, err
			}
			return h.saveVerified(ctx, issuer, p, check)
		}
		// An earlier version may have handed out a second token for the verified domain. Nobody needs it.
		if first == nil && p.Domain != issuer.summary.Load().domain {
			first = &check
		}
	}
	if first == nil {
		return h.checkVerified(ctx, issuer, expired)
	}
	if first.Answered {
		h.explain(ctx, first)
	}
	return *first, nil
}

// lookResult is the result of one look for a token.
type lookResult int

const (
	tokenFound   lookResult = iota
	tokenMissing            // the domain answered without the token
	domainSilent
	resolverDown // which says nothing about the domain
)

// lookUp asks the domain for the token. The check has the other records that were found.
func (h *Issuers) lookUp(ctx context.Context, t DomainTask) (DomainCheck, lookResult) {
	check := DomainCheck{Domain: t.Domain, Name: t.Name, Value: t.Value, At: h.options.Now().UTC()}
	values, ttl, err := h.options.DNS.TXTWithTTL(ctx, t.Name)
	check.cachedFor = ttl
	if errors.Is(err, issuers.ErrResolverDown) {
		check.Detail = "this node's own DNS resolver did not answer; nothing was decided"
		check.Hint = "try again later; if the problem persists, tell the node's operator"
		return check, resolverDown
	}
	if errors.Is(err, dnswait.ErrBlocked) {
		check.Detail = fmt.Sprintf("this node's DNS resolver blocks %s; nothing was decided", t.Domain)
		check.Hint = "ask the node's operator to unblock the domain, or to use a resolver that does not filter"
		return check, domainSilent
	}
	if err != nil {
		check.Detail = fmt.Sprintf("the DNS servers of %s did not answer; nothing was decided", t.Domain)
		check.Hint = "try again in a few minutes; if the problem persists, check the domain's name servers, " +
			"and ask the node's operator whether its resolver blocks the domain"
		return check, domainSilent
	}
	check.Answered = true
	check.Found = printable(values)
	if !issuers.Published(values, t.Value) {
		return check, tokenMissing
	}
	return check, tokenFound
}

// saveVerified updates the issuer's record with the domain that it verified.
func (h *Issuers) saveVerified(
	ctx context.Context, issuer *hostedIssuer, p pending, check DomainCheck,
) (DomainCheck, error) {
	asking, cancel := context.WithTimeout(ctx, checkTimeout/2)
	defer cancel()
	since, err := h.keptSince(asking, issuer, p.Domain)
	if err != nil {
		return DomainCheck{}, err
	}
	if err := issuer.acquire(ctx); err != nil {
		return DomainCheck{}, err
	}
	defer issuer.release()
	record, err := h.change(ctx, issuer, func(d *protocol.IssuerDraft, now time.Time) error {
		if err := h.may(issuer, d.Status, ActionVerifyDomain); err != nil {
			return err // the status changed in the meantime
		}
		if d.VerifiedBy == protocol.ByDomain && d.Domain == p.Domain && d.DomainNonce == p.Nonce {
			return errUnchanged
		}
		d.VerifiedBy, d.VerifiedAt, d.Domain, d.DomainNonce = protocol.ByDomain, cmp.Or(since, now), p.Domain, p.Nonce
		if d.Status == protocol.IssuerUnverified {
			d.Status = protocol.IssuerVerified
		}
		return nil
	})
	if err != nil {
		return DomainCheck{}, err
	}
	issuer.tokenMissed.Store(false)
	h.options.Directory.Confirmed(issuer.id, p.Domain, p.Nonce, check.At)
	err = h.rewrite(ctx, issuer, func(d *document) {
		d.Pending = slices.DeleteFunc(d.Pending, func(other pending) bool { return other.Domain == p.Domain })
		d.Domain = domainState{Checked: check.At, Asked: check.At}
	})
	h.options.Logger.Info("verified an issuer's domain", "issuer", issuer.id, "domain", p.Domain)
	check.Verified = true
	check.Detail = fmt.Sprintf("%s has the record, and the issuer is %s. Keep the record, because it is checked "+
		"again every %s",
		p.Domain, record.Status, formatDays(h.options.Policy.Recheck))
	return check, err
}

// checkVerified checks the domain that is already verified, so that the issuer can see the result.
func (h *Issuers) checkVerified(ctx context.Context, issuer *hostedIssuer, expired *pending) (DomainCheck, error) {
	record, err := h.record(ctx, issuer.id)
	if err != nil {
		return DomainCheck{}, err
	}
	startHint := "start a verification: POST /issuers/" + issuer.id + "/domain"
	if record.VerifiedBy != protocol.ByDomain {
		if expired != nil {
			return DomainCheck{}, refusal.New(refusal.Invalid, startHint, "the token for %s expired at %s",
				expired.Domain, expired.Expires.Format(time.RFC3339))
		}
		return DomainCheck{}, refusal.New(refusal.Invalid, startHint, "no domain is being verified")
	}
	check, result := h.lookUp(ctx, verifiedTask(record))
	if result == tokenFound {
		h.options.Directory.Confirmed(issuer.id, record.Domain, record.DomainNonce, check.At)
		check.Verified = true
		check.Detail = check.Domain + " has the record"
	} else if check.Answered {
		h.explain(ctx, &check)
		check.Detail += fmt.Sprintf("; without it the issuer becomes %s at the next check, at %s",
			protocol.IssuerUnverified, h.nextCheck(issuer.document.Load(), record.VerifiedAt).Format(time.RFC3339))
	}
	return check, nil
}

// verifiedTask returns the record that an issuer's verified domain has to keep.
func verifiedTask(r *protocol.Issuer) DomainTask {
	return taskOf(r.ID, pending{Domain: r.Domain, Nonce: r.DomainNonce})
}

// RecheckDomain checks the verified domain, as Run does when the check is due. If the domain
// answers without the token, or has not answered for seven days, the issuer becomes UNVERIFIED. For
// [issuers.MaxGap] after that, a check restores the verification if the token has returned.
// Errors are a refusal (NotFound, Forbidden, or Invalid if no domain is verified) and those of the
// store.
func (h *Issuers) RecheckDomain(ctx context.Context, id string) (DomainCheck, error) {
	return h.recheck(ctx, id, false)
}

// recheck is RecheckDomain. If it is lenient, the first answer without the token changes nothing,
// and the check stays due: one server that is out of date must not cost an issuer its domain.
func (h *Issuers) recheck(ctx context.Context, id string, lenient bool) (DomainCheck, error) {
	issuer, err := h.issuer(ctx, id)
	if err != nil {
		return DomainCheck{}, err
	}
	record, err := h.record(ctx, id)
	if err != nil {
		return DomainCheck{}, err
	}
	if err := h.recoverGap(ctx, issuer, record); err != nil {
		return DomainCheck{}, err
	}
	if paused, ok := issuer.awaited(); ok {
		return h.lookAgain(ctx, issuer, paused)
	}
	if record.VerifiedBy != protocol.ByDomain {
		return DomainCheck{}, refusal.New(refusal.Invalid, "", "the issuer has no verified domain")
	}
	looking, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	check, result := h.lookUp(looking, verifiedTask(record))
	if ctx.Err() != nil {
		return DomainCheck{}, ctx.Err() // the node is stopping, and the domain may well answer
	}
	if result == resolverDown {
		return check, nil // the check stays due
	}
	missing := result == tokenMissing
	if again := issuer.tokenMissed.Swap(missing); missing && lenient && !again {
		return check, nil
	}
	if missing {
		h.explain(looking, &check)
	}
	if err := issuer.acquire(ctx); err != nil {
		return DomainCheck{}, err
	}
	defer issuer.release()
	return h.applyRecheck(ctx, issuer, record, check, result == tokenFound)
}

// applyRecheck applies the result of a recheck of the record's domain. The caller holds the
// issuer's lock.
func (h *Issuers) applyRecheck(
	ctx context.Context, issuer *hostedIssuer, record *protocol.Issuer, check DomainCheck, found bool,
) (DomainCheck, error) {
	state := issuer.document.Load().Domain
	state.Asked = check.At
	switch {
	case found:
		state = domainState{Checked: check.At, Asked: check.At}
		check.Verified, check.Detail = true, check.Domain+" has the record"
	case !check.Answered && state.SilentSince.IsZero():
		state.SilentSince = check.At
		if tell := h.options.Silent; tell != nil {
			if err := tell(issuer.id, check.Domain); err != nil {
				h.warn("cannot tell an issuer that its domain is silent", issuer, err)
			}
		}
	}
	lost := !found && (check.Answered || check.At.Sub(state.SilentSince) >= maxUnreachable)
	if lost {
		// The document comes first here, so that the node keeps looking even if it crashes in between.
		state = domainState{Paused: verificationIn(record, check.At)}
		if err := h.rewrite(ctx, issuer, func(d *document) { d.Domain = state }); err != nil {
			return DomainCheck{}, err
		}
		_, err := h.change(ctx, issuer, func(d *protocol.IssuerDraft, _ time.Time) error {
			if d.VerifiedBy != protocol.ByDomain || d.Domain != record.Domain || d.DomainNonce != record.DomainNonce {
				return errUnchanged // another domain was verified in the meantime
			}
			unverify(d)
			return nil
		})
		if err != nil {
			return DomainCheck{}, err
		}
		check.Detail += "; the issuer is no longer verified by this domain until the record returns"
		h.options.Logger.Warn("an issuer is no longer verified by its domain", "issuer", issuer.id,
			"domain", check.Domain, "answered", check.Answered)
		return check, nil
	}
	if found {
		h.options.Directory.Confirmed(issuer.id, record.Domain, record.DomainNonce, check.At)
	}
	return check, h.rewrite(ctx, issuer, func(d *document) { d.Domain = state })
}

// nextCheck returns when the verified domain is due for a check. If the document has no time of a
// check, that of the verification counts.
func (h *Issuers) nextCheck(d *document, verifiedAt time.Time) time.Time {
	s := d.Domain
	if !s.SilentSince.IsZero() {
		return s.Asked.Add(retryUnreachable)
	}
	if s.Checked.After(verifiedAt) {
		verifiedAt = s.Checked
	}
	return verifiedAt.Add(h.options.Policy.Recheck)
}
