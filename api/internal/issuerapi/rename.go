package issuerapi

import (
	"context"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/base/refusal"
)

// Names changes the names of the node's own issuers.
type Names interface {
	Rename(ctx context.Context, id, name string) error
}

func decodeName(document []byte) (name string, err error) {
	err = wire.ReadShape(document, wire.IssuerLimits, `send {"name":"The Daily Herald"}`,
		wire.Shape{{Name: "name", Required: true, Take: wire.TakeText(&name)}})
	return name, err
}

// rename is PATCH /issuers/{issuerId}.
func (a *API) rename(c *gin.Context, id string) (any, error) {
	if a.Names == nil {
		return nil, refusal.ErrNoHome
	}
	name, err := wire.DecodeBody(a.Wire, c, decodeName)
	if err != nil {
		return nil, err
	}
	return client.RenamedIssuer{ID: id, Name: name}, a.Names.Rename(c.Request.Context(), id, name)
}
