package claimapi

import (
	"context"
	"encoding/hex"
	"errors"
	"net/http"
	"net/netip"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/limit"
	"mirnode/api/internal/wire"
	"mirnode/hosted"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
	"mirnode/verifier"
)

// keptClaim is a stored claim, for the answer to its submission.
type keptClaim struct {
	record         store.Record
	duplicate      bool
	receipt        *translog.Receipt // nil for a node without a log
	withoutReceipt bool              // leave the receipt out of the answer
}

func keptAs(a *store.Appended) keptClaim {
	return keptClaim{record: a.Record, duplicate: a.Duplicate, receipt: a.Receipt}
}

// submitClaim is POST /claims.
func (a *API) submitClaim(c *gin.Context) error {
	receipts, err := wantsReceipts(c)
	if err != nil {
		return err
	}
	partner, err := a.partner(c)
	if err != nil {
		return err
	}
	document, err := a.Wire.ReadBody(c)
	if err != nil {
		return err
	}
	claim, err := a.ParseClaim(c.Request.Context(), document)
	if err != nil {
		return err
	}
	var p *limit.Plan
	if partner != nil {
		if err := a.Partners.HasDomain(*partner, claim.Host()); err != nil {
			return err
		}
		p = a.Limit.NewPlan(c.Writer.Header(), partner, hosted.UseClaims)
	}
	k, err := a.verifyAndStoreClaim(c.Request.Context(), claim, a.Wire.ClientKey(c), p)
	if err != nil {
		return err
	}
	return a.answerSubmitted(c, &k, receipts)
}

// answerSubmitted answers a request that submitted one claim.
func (a *API) answerSubmitted(c *gin.Context, k *keptClaim, receipts bool) error {
	k.withoutReceipt = !receipts
	status := http.StatusCreated
	if k.duplicate {
		status = http.StatusOK
	}
	a.Metrics.Submitted(status)
	c.Writer.Header()["Location"] = []string{"/claims/claim_" + hex.EncodeToString(k.record.IDHash[:])}
	return wire.WriteBuilt(c, status, func(b []byte) ([]byte, error) {
		return append(appendSubmitted(append(b, '{'), k, "index"), '}'), nil
	})
}

// wantsReceipts returns whether the answer to a submission has receipts.
func wantsReceipts(c *gin.Context) (bool, error) {
	values, err := wire.Parameters(c, "receipts")
	if err != nil {
		return false, err
	}
	return wire.BoolParameter(values, "receipts", true)
}

// verifyAndStoreClaim verifies and stores a claim, unless the local log has it. Only one that is new
// counts against the plan.
func (a *API) verifyAndStoreClaim(
	ctx context.Context, claim *protocol.Claim, client netip.Addr, p *limit.Plan,
) (keptClaim, error) {
	known, err := a.known(ctx, claim)
	if err != nil || known.duplicate {
		_, _ = p.Charge(0) // it shows what is left
		return known, err
	}
	if p != nil { // an erased event is erased even when the quota is used up
		if err := a.checkErased(ctx, claim); err != nil {
			return keptClaim{}, err
		}
	}
	verdict, err := a.VerifyClaim(ctx, claim, verifier.Policy{}, client)
	if err != nil {
		return keptClaim{}, err
	}
	if !verdict.Accepted() {
		return keptClaim{}, rejection(verdict)
	}
	if err := a.Limit.Domain.Spend(claim.Host(), 1); err != nil {
		return keptClaim{}, err
	}
	if _, err := p.Charge(1); err != nil {
		return keptClaim{}, err
	}
	appended, err := a.Writer.AppendClaim(ctx, claim, provenance(verdict))
	if err == nil {
		err = appended.Err
	}
	if err != nil || appended.Duplicate {
		p.Settle(0)
	}
	return keptAs(&appended), err
}

// ParseClaim parses a claim. The semaphore for verifications bounds it, since some documents take
// as long to parse as a signature to verify.
func (a *API) ParseClaim(ctx context.Context, document []byte) (*protocol.Claim, error) {
	if err := a.Limit.Verifications.Acquire(ctx); err != nil {
		return nil, err
	}
	defer a.Limit.Verifications.Release()
	return protocol.ParseClaim(document)
}

// known returns the stored claim and its receipt, marked as a duplicate, if this very claim was
// submitted before. Then nothing is verified twice. Another claim with the same signature is not
// known, and will fail verification. A claim that came from other nodes only is not known either:
// it is verified, and gets an entry in the local log. An erased claim is an error.
func (a *API) known(ctx context.Context, claim *protocol.Claim) (keptClaim, error) {
	record, err := a.Reader.Claim(ctx, claim.SigHash())
	if _, erased := errors.AsType[*store.ErasedError](err); erased {
		_ = a.checkErased(ctx, claim) // the store may know this erasure only by the claim's hashes so far
	}
	switch {
	case errors.Is(err, store.ErrNotFound), store.RecordDamaged(err): // this claim repairs a damaged record
		return keptClaim{}, nil
	case err != nil:
		return keptClaim{}, err
	case record.RecordHash != claim.RecordHash():
		return keptClaim{}, nil
	case a.LogOrigin == "":
		return keptClaim{record: record, duplicate: true}, nil
	}
	if !record.Own {
		return keptClaim{}, nil
	}
	receipt, err := a.Reader.Receipt(ctx, record.RecordHash)
	return keptClaim{record: record, duplicate: true, receipt: &receipt}, err
}

// VerifyClaim verifies a claim. If the key is not in the cache, that counts as a look-up and has a
// semaphore of its own, so that slow domains do not hold up other claims.
func (a *API) VerifyClaim(
	ctx context.Context, claim *protocol.Claim, policy verifier.Policy, client netip.Addr,
) (verifier.Verdict, error) {
	slots, err := a.SemaphoreFor(claim.Host(), claim.KeyFingerprint, client)
	if err != nil {
		return verifier.Verdict{}, err
	}
	if err := slots.Acquire(ctx); err != nil {
		return verifier.Verdict{}, err
	}
	defer slots.Release()
	verdict, err := a.Verifier.VerifyClaim(ctx, claim, policy)
	a.Metrics.CountVerdict(verdict, err)
	return verdict, err
}

// SemaphoreFor returns the semaphore for a verification with this key, and counts the look-up that
// a key outside the cache needs.
func (a *API) SemaphoreFor(domain, fingerprint string, client netip.Addr) (*limit.Semaphore, error) {
	if a.Keys.Known(domain, fingerprint) {
		return a.Limit.Verifications, nil
	}
	return a.Limit.Lookups, a.Limit.Lookup.Spend(client, 1)
}

// rejection returns a rejecting verdict as an error.
func rejection(v verifier.Verdict) error {
	return &protocol.Error{Code: v.Code, Message: v.Reason, Hint: v.Hint}
}

// provenance returns how a claim was verified, for the store.
func provenance(v verifier.Verdict) store.Provenance {
	p := store.Provenance{Form: string(v.Form), Flags: v.Flags}
	if v.Key != nil {
		p.Channels, p.DNSSEC = v.Key.Key.Channels, v.Key.DNSSEC
	}
	return p
}

// partner returns whose API key a submission of claims has. It is nil at a node that takes claims of
// anybody, where no key is needed.
func (a *API) partner(c *gin.Context) (*hosted.Caller, error) {
	if !a.PartnersOnly {
		return nil, nil
	}
	caller, err := a.Auth.CallerFor(c, hosted.ScopeClaims)
	if err == nil {
		err = a.Partners.May(caller.Issuer, hosted.ActionSubmitClaims)
	}
	return &caller, err
}
