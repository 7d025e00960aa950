package claimapi

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/gossip/mirror"
	"mirnode/internal/strictjson"
	"mirnode/protocol"
)

// freshTime bounds the wait for a domain's home node.
const freshTime = 5 * time.Second

// freshen asks the domain's home node for what is new if the query has fresh=true, and else returns
// nil. It counts as a look-up, since another machine is asked. A home node that cannot be reached
// is part of the answer, not an error.
func (a *API) freshen(c *gin.Context, values wire.ParameterValues) (*mirror.Fresh, error) {
	wanted, err := wire.BoolParameter(values, "fresh", false)
	if err != nil || !wanted {
		return nil, err
	}
	if !values.Has("domain") {
		return nil, wire.BadRequest("name the domain whose node is to be asked: &domain=shop.example",
			"fresh without a domain")
	}
	domain, err := wire.DomainOf(values.Get("domain"))
	if err != nil {
		return nil, err
	}
	if a.Homes == nil {
		return &mirror.Fresh{Detail: "this node has no peers: it answers from what it holds"}, nil
	}
	if err := a.Limit.Lookup.Spend(a.Wire.ClientKey(c), 1); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(c.Request.Context(), freshTime)
	defer cancel()
	if err := a.Limit.Lookups.Acquire(ctx); err != nil {
		return nil, err
	}
	defer a.Limit.Lookups.Release()
	fresh, err := a.Homes.Fresh(ctx, domain)
	if err != nil {
		if c.Request.Context().Err() != nil {
			return nil, err
		}
		fresh.Reached = false
		fresh.Detail = cmp.Or(fresh.Detail, freshFault(err))
	}
	return &fresh, nil
}

// freshFault describes an error without internal details.
func freshFault(err error) string {
	if errors.Is(err, context.DeadlineExceeded) {
		return "the home node did not answer in time"
	}
	if _, ok := errors.AsType[*protocol.UnreachableError](err); ok {
		return "the domain's home node cannot be found now"
	}
	return "the home node could not be asked"
}

// appendFresh appends the member "fresh" with a comma before it, or nothing for nil.
func appendFresh(b []byte, f *mirror.Fresh) []byte {
	if f == nil {
		return b
	}
	b = strictjson.AppendString(append(b, `,"fresh":{"node":`...), f.Node)
	b = strconv.AppendBool(append(b, `,"reached":`...), f.Reached)
	b = strictjson.AppendString(append(b, `,"detail":`...), cmp.Or(f.Detail, "no more is known"))
	return append(b, '}')
}
