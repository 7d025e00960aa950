package assertionapi

import (
	"context"
	"net/http"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/rules/runs"
	"mirnode/internal/serving/services/assertions"
	"mirnode/internal/serving/services/audit"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
	"mirnode/store"
)

// The outcomes of writes, for the metrics.
const (
	writeCreated    = "created"
	writeSuperseded = "superseded"
	writeRevoked    = "revoked"
	writeEdited     = "edited"
	writeCoded      = "coded"
	writeDuplicate  = "duplicate" // of any of the above
)

// assertionWrite is a decoded request to write assertions.
type assertionWrite struct {
	outcome string // if it is no duplicate
	spend   auth.Charge
	free    bool                        // it counts against no quota
	check   func(context.Context) error // refuses what belongs to another node
	do      func(context.Context, hosted.Caller, *store.RunRequest) (*assertions.Written, error)
	run     *store.RunRequest // of its request, or nil; only a new assertion joins it
}

func (w *assertionWrite) makesAssertion() bool {
	return w.outcome == writeCreated || w.outcome == writeSuperseded
}

// decodeWrite parses the body of a write. id is the assertion that the request names, if it names one.
type decodeWrite func(id [32]byte, document []byte) (assertionWrite, error)

// createAssertion is POST /assertions.
func (a *API) createAssertion(_ [32]byte, document []byte) (assertionWrite, error) {
	submission, err := DecodeSubmission(document)
	return assertionWrite{
		outcome: writeCreated, spend: a.Auth.ChargeWrite, check: a.checkPayload(submission.Payload),
		do: func(ctx context.Context, caller hosted.Caller, run *store.RunRequest) (*assertions.Written, error) {
			submission.Run = run
			written, err := a.Writer.Create(ctx, caller, submission)
			return written, runs.Explain(err)
		},
	}, err
}

// revokeAssertion is POST /assertions/{assertionId}/revoke. It needs no quota, because a revocation
// must be possible at any time.
func (a *API) revokeAssertion(id [32]byte, document []byte) (assertionWrite, error) {
	revocation, err := decodeRevocation(document)
	return assertionWrite{
		outcome: writeRevoked, free: true, spend: a.Auth.ChargeRevocation, check: a.checkPayload(revocation.Payload),
		do: func(ctx context.Context, caller hosted.Caller, _ *store.RunRequest) (*assertions.Written, error) {
			return a.Writer.Revoke(ctx, caller, id, revocation)
		},
	}, err
}

// supersedeAssertion is POST /assertions/{assertionId}/supersede.
func (a *API) supersedeAssertion(id [32]byte, document []byte) (assertionWrite, error) {
	revocation, successor, err := decodeSupersession(document)
	return assertionWrite{
		outcome: writeSuperseded, spend: a.Auth.ChargeWrite, check: a.checkPayload(successor.Payload),
		do: func(ctx context.Context, caller hosted.Caller, run *store.RunRequest) (*assertions.Written, error) {
			successor.Run = run
			written, err := a.Writer.Supersede(ctx, caller, id, revocation, successor)
			return written, runs.Explain(err)
		},
	}, err
}

// editAssertion is PATCH /assertions/{assertionId}.
func (a *API) editAssertion(id [32]byte, document []byte) (assertionWrite, error) {
	patch, err := assertions.ParsePatch(document)
	return assertionWrite{
		outcome: writeEdited, spend: a.Auth.ChargeWrite,
		check: func(ctx context.Context) error { return a.Homes.CheckAssertion(ctx, id) },
		do: func(ctx context.Context, caller hosted.Caller, _ *store.RunRequest) (*assertions.Written, error) {
			return a.Editor.Edit(ctx, caller, id, patch)
		},
	}, err
}

func (a *API) checkPayload(payload []byte) func(context.Context) error {
	return func(ctx context.Context) error { return a.Homes.CheckPayload(ctx, payload) }
}

// writing makes the handler of a request to write assertions. The API key is checked after the body
// is decoded, so that mistakes in the body, and requests to the wrong node, get the more helpful error.
func (a *API) writing(decode decodeWrite) wire.Handler {
	return func(c *gin.Context) (err error) {
		if a.Lookups == nil {
			return refusal.ErrNoAssertions
		}
		var id [32]byte
		if c.Param("assertionId") != "" {
			if id, err = assertionParameter(c); err != nil {
				return err
			}
		}
		if _, err := wire.Parameters(c); err != nil {
			return err
		}
		document, err := a.Wire.ReadBody(c)
		if err != nil {
			return err
		}
		write, err := decode(id, document)
		if err != nil {
			return err
		}
		if err := write.check(c.Request.Context()); err != nil {
			return err
		}
		if !a.IsHome {
			return refusal.ErrNoHome
		}
		caller, err := a.Auth.CallerFor(c, hosted.ScopeWrite)
		if err != nil {
			return err
		}
		if err := write.spend(c, &caller); err != nil {
			return err
		}
		if write.makesAssertion() {
			if write.run, err = a.Auth.JoinRun(c, &caller, store.AssertionsRun, ""); err != nil {
				return err
			}
		}
		return a.carryOut(c, &write, caller)
	}
}

// chargedWrite writes within the payer's quotas, and shows them in the header. A duplicate does not
// count against them.
func (a *API) chargedWrite(
	ctx context.Context, header http.Header, write *assertionWrite, caller hosted.Caller,
) (written *assertions.Written, err error) {
	if write.free {
		return write.do(ctx, caller, write.run)
	}
	err = a.Limit.NewPlan(header, &caller, hosted.UseWrites).WithinQuota(func() (_ bool, err error) {
		written, err = write.do(ctx, caller, write.run)
		return err == nil && !written.Duplicate, err
	})
	return written, err
}

// carryOut writes and answers with the result. A semaphore bounds the signatures that are verified
// at one time.
func (a *API) carryOut(c *gin.Context, write *assertionWrite, caller hosted.Caller) error {
	ctx := c.Request.Context()
	if err := a.Limit.Writes.Acquire(ctx); err != nil {
		return err
	}
	written, err := a.chargedWrite(ctx, c.Writer.Header(), write, caller)
	a.Limit.Writes.Release()
	if err != nil {
		return err
	}
	if write.outcome == writeRevoked {
		if err := a.Auth.AdmitEnding(c, !written.Duplicate); err != nil {
			return err
		}
	}
	if write.outcome == writeCreated { // the other writes name their assertion in the path
		auth.RowOf(c).Target = protocol.AssertionID(written.State.IDHash)
	}
	if write.outcome == writeRevoked && written.State.Revocation == nil {
		auth.RowOf(c).Answer = audit.AnswerNoEffect
	}
	status, outcome := http.StatusOK, write.outcome
	if outcome == writeCreated || outcome == writeSuperseded {
		c.Writer.Header()["Location"] = []string{"/assertions/" + protocol.AssertionID(written.State.IDHash)}
		if !written.Duplicate {
			status = http.StatusCreated
		}
	}
	if written.Duplicate {
		outcome = writeDuplicate
		auth.AddsNoData(c)
	}
	a.Metrics.Written.WithLabelValues(outcome).Inc()
	return wire.WriteBuilt(c, status, func(b []byte) ([]byte, error) { return a.Reader.AppendWritten(ctx, b, written) })
}
