// Package declarationapi has the routes at which anybody can submit and list declarations, such as
// the revocation of a key. Package declaration has the rules.
package declarationapi

import (
	"encoding/hex"
	"net/http"
	"strconv"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/limit"
	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/base/textfile"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/internal/serving/moderation/withholding"
	"mirnode/internal/serving/rules/intake"
	"mirnode/internal/serving/trust/declaration"
	"mirnode/protocol"
	"mirnode/store"
)

// pageSize is the most declarations in one answer.
const pageSize = 100

// API has the handlers for declarations. It is safe for concurrent use.
type API struct {
	Wire         *wire.Server
	Limit        *limit.Set
	Declarations *declaration.Service // nil: the node keeps none
	Intake       *intake.Intake
	Withheld     *withholding.List // nil: nothing is withheld
}

// Routes returns the routes for declarations. A submission may make the node look up a domain's
// keys, so it is charged as a look-up.
func (a *API) Routes() []wire.Route {
	return []wire.Route{
		{Pattern: "POST /declarations/:kind", Pays: budget.ByRecord, Handle: a.submit, Budget: a.Limit.Lookup,
			Deadline: a.Limit.Work.Deadline, Body: wire.MaxClaimBody},
		{Pattern: "GET /declarations/:kind", Pays: budget.RowOnly, Handle: a.list, Budget: a.Limit.Read,
			Compress: wire.Always, Follower: wire.Public, Cache: wire.Briefly},
	}
}

func (a *API) kind(c *gin.Context) (protocol.Kind, error) {
	kind := protocol.Kind(c.Param("kind"))
	if !kind.Declared() || a.Declarations == nil {
		return "", wire.Refuse(http.StatusNotFound, "check the kind, or try a node with a newer version",
			"this node does not know this kind of declaration")
	}
	return kind, nil
}

// submit is POST /declarations/{kind}.
func (a *API) submit(c *gin.Context) error {
	kind, err := a.kind(c)
	if err != nil {
		return err
	}
	body, err := a.Wire.ReadBody(c)
	if err != nil {
		return err
	}
	appended, err := a.Declarations.Receive(c.Request.Context(), kind, textfile.Decode(body), a.Intake.AdmitDeclaration)
	if err != nil {
		return err
	}
	r := &appended.Record
	answer, status := a.typed(kind, r.RecordHash, r.Raw, r.Positions), http.StatusCreated
	if answer.Duplicate = appended.Duplicate; answer.Duplicate {
		status = http.StatusOK
	}
	return wire.WriteValue(c, status, answer)
}

// list is GET /declarations/{kind}.
func (a *API) list(c *gin.Context) error {
	kind, err := a.kind(c)
	if err != nil {
		return err
	}
	values, err := wire.Parameters(c, "term", "cursor")
	if err != nil {
		return err
	}
	var after uint64
	if cursor := values.Get("cursor"); cursor != "" {
		if after, err = strconv.ParseUint(cursor, 10, 63); err != nil {
			return wire.BadRequest("send the value of next from the previous page", "the cursor is not valid")
		}
	}
	found, err := a.Declarations.Store.Declarations(c.Request.Context(), kind, values.Get("term"), after, pageSize+1)
	if err != nil {
		return err
	}
	page := client.DeclarationPage{Declarations: []client.Declaration{}}
	if len(found) > pageSize {
		found = found[:pageSize]
		page.Next = strconv.FormatUint(found[pageSize-1].Seq, 10)
	}
	for _, d := range found {
		page.Declarations = append(page.Declarations, a.typed(kind, d.RecordHash(), d.Raw(), d.Positions))
	}
	return wire.WriteValue(c, http.StatusOK, page)
}

func (a *API) typed(kind protocol.Kind, hash [32]byte, raw []byte, positions []store.LogPosition) client.Declaration {
	d := client.Declaration{
		Kind: kind, RecordHash: hex.EncodeToString(hash[:]), Body: string(raw), Logs: []client.LogPosition{},
	}
	if d.Withheld = a.Withheld.Record(kind, raw); d.Withheld != nil {
		d.Body = ""
	}
	for _, p := range positions {
		d.Logs = append(d.Logs, client.LogPosition{Log: p.Origin, Index: p.Index, IngestedAt: p.IngestedAt})
	}
	return d
}
