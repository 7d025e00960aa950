package claimapi

import (
	"strings"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/serving/rules/partner"
)

// maxSecretImportBytes bounds the import of a subject secret. It leaves room for white space.
const maxSecretImportBytes = 1 << 20

var secretImportLimits = strictjson.Limits{Depth: 3, Values: 8 * client.MaxErasedUsers}

// importSubjectSecret is POST /issuers/{issuerId}/events/subject-secret/import.
func (a *API) importSubjectSecret(c *gin.Context, id string) (any, error) {
	sent, err := wire.DecodeBody(a.Wire, c, decodeSecretImport)
	if err != nil {
		return nil, err
	}
	return a.Events.ImportSecret(c.Request.Context(), id, sent)
}

func decodeSecretImport(document []byte) (sent partner.SecretImport, _ error) {
	const hint = `send {"secret":"…"}, optionally with the "erasedUsers" of its export`
	takeSecret := func(v strictjson.Value, where string) error {
		sent.Secret = new(string)
		return wire.TakeText(sent.Secret)(v, where)
	}
	takeUser := func(v strictjson.Value, where string) error {
		var user client.ErasedUser
		err := wire.Shape{
			{Name: "digest", Required: true, Take: wire.TakeText(&user.Digest)},
			{Name: "erasedAt", Required: true, Take: wire.TakeTime(&user.ErasedAt)},
		}.Read(v, where, hint)
		sent.ErasedUsers = append(sent.ErasedUsers, user)
		return err
	}
	err := wire.ReadShape(document, secretImportLimits, hint, wire.Shape{
		{Name: "secret", Take: takeSecret},
		{Name: "erasedUsers", Take: wire.TakeEach(client.MaxErasedUsers,
			"send a longer list in several requests, with the secret in the last", takeUser)},
	})
	if err == nil && sent.Secret == nil && sent.ErasedUsers == nil {
		err = wire.BadRequest(hint, "the request has no secret")
	}
	return sent, err
}

// exportSubjectSecret is POST /issuers/{issuerId}/events/subject-secret/export.
func (a *API) exportSubjectSecret(c *gin.Context, id string) (any, error) {
	order, err := wire.DecodeBody(a.Wire, c, decodeSecretExport)
	if err != nil {
		return nil, err
	}
	c.Writer.Header()["Cache-Control"] = wire.NoStore
	return a.Events.ExportSecret(c.Request.Context(), id, strings.ToLower(order.domain), order.cursor)
}

// secretExport is a request for a subject secret. Both members are optional.
type secretExport struct{ domain, cursor string }

func decodeSecretExport(document []byte) (order secretExport, err error) {
	const hint = `send an empty body, or {"domain":"…"} for a former domain, ` +
		`or {"cursor":"…"} for further erased users`
	if len(document) > 0 {
		err = wire.ReadShape(document, wire.IssuerLimits, hint, wire.Shape{
			{Name: "domain", Take: wire.TakeText(&order.domain)},
			{Name: "cursor", Take: wire.TakeText(&order.cursor)},
		})
	}
	return order, err
}
