package claimapi

import (
	"context"
	"encoding/base64"
	"encoding/hex"
	"net/http"
	"strconv"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/limit"
	"mirnode/api/internal/wire"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/serving/rules/intake"
	"mirnode/internal/serving/services/hosted"
	"mirnode/internal/serving/trust/keyhistory"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// showEvent is GET /events/{claimId}: one of the issuer's private events, with its receipt.
func (a *API) showEvent(c *gin.Context) error {
	if _, err := wire.Parameters(c); err != nil {
		return err
	}
	caller, err := a.Auth.CallerFor(c, hosted.ScopeEvents, hosted.ScopeHistory)
	if err != nil {
		return err
	}
	sigHash, err := protocol.ParseClaimID(c.Param("claimId"))
	if err != nil {
		return wire.BadRequest("a claim ID is claim_ and 64 hex digits", "this is not a claim ID")
	}
	event, err := a.Events.ShowPrivate(c.Request.Context(), caller.Issuer, sigHash)
	if err != nil {
		return err
	}
	c.Writer.Header()["Cache-Control"] = wire.NoStore
	return wire.WriteValue(c, http.StatusOK, event)
}

// writeOwnPage answers GET /events for an issuer that has private events.
func (a *API) writeOwnPage(c *gin.Context, issuer string, query store.Query) error {
	c.Writer.Header()["Cache-Control"] = wire.NoStore
	return a.Wire.WritePage(c, wire.JSONType, limit.PageReserve, func(ctx context.Context, b []byte) ([]byte, error) {
		return a.appendOwnPage(ctx, b, issuer, query)
	})
}

func (a *API) appendOwnPage(ctx context.Context, b []byte, issuer string, query store.Query) ([]byte, error) {
	claims, cursor, err := a.Events.Private.List(ctx, issuer, query)
	if err != nil {
		return b, cursorProblem(err)
	}
	b = append(b, pageStart...)
	first := len(b)
	err = a.KeyHistory.Read(ctx, func(keys *keyhistory.Reader) error {
		b = b[:first]
		for i := range claims {
			if i > 0 {
				b = append(b, ',')
			}
			facts := keys.Claim(&claims[i].Record)
			b = appendStored(b, &claims[i].Record, &facts, nil, nil)
			if claims[i].Salt != nil {
				b = append(b[:len(b)-1], `,"private":true}`...)
			}
		}
		return nil
	})
	if b = append(b, `],"nextCursor":`...); cursor == "" {
		return append(b, "null}"...), err
	}
	return append(strictjson.AppendString(b, cursor), '}'), err
}

// appendPrivate appends the members that the answer to a private event has besides the usual ones. A
// receipt comes with the claim, the salt and any path, since it proves nothing without them.
func appendPrivate(b []byte, item *intake.Item, withReceipt bool) []byte {
	if item.Salt == nil {
		return b
	}
	if b = append(b, `,"private":true`...); !withReceipt {
		return b
	}
	b = hex.AppendEncode(append(b, `,"salt":"`...), item.Salt)
	b = appendListProof(append(b, '"'), item.List)
	return append(append(b, `,"claim":`...), item.Record.Raw...)
}

// appendListProof appends the member list, unless the proof is nil.
func appendListProof(b []byte, proof *translog.ListProof) []byte {
	if proof == nil {
		return b
	}
	b = strconv.AppendUint(append(b, `,"list":{"index":`...), proof.Index, 10)
	b = strconv.AppendUint(append(b, `,"size":`...), proof.Size, 10)
	b = append(b, `,"hashes":[`...)
	for i, hash := range proof.Hashes {
		if i > 0 {
			b = append(b, ',')
		}
		b = append(base64.StdEncoding.AppendEncode(append(b, '"'), hash), '"')
	}
	return append(b, "]}"...)
}
