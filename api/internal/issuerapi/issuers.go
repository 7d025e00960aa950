package issuerapi

import (
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/moderation/withholding"
	"mirnode/internal/serving/services/issuers"
	"mirnode/protocol"
	"mirnode/store"
)

// getIssuer is GET /issuers/{issuerId}.
func (a *API) getIssuer(c *gin.Context) error {
	id, err := wire.IssuerParameter(c)
	if err != nil {
		return err
	}
	if _, err := wire.Parameters(c); err != nil {
		return err
	}
	ctx := c.Request.Context()
	state, err := a.IssuerState(ctx, id)
	if err != nil {
		return err
	}
	if state.Withheld.Whole() {
		return &withholding.Error{Notice: state.Withheld}
	}
	receipt, err := a.Proofs.LogReceipt(ctx, state.Record.RecordHash())
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return err
	}
	answer := issuerAnswer{
		Issuer: state.JSON, DomainSeenAt: state.SeenAt, Keys: DescribeKeys(state.Record.Keys),
		Sequence: state.Record.Sequence, IssuedAt: state.Record.Issued, Record: string(state.Record.Raw()),
		FormerNames: state.FormerNames(),
	}
	if a.Withheld.Record(protocol.KindIssuer, state.Record.Raw()) != nil {
		answer.Record = ""
	}
	if state.Detail != "" {
		detail := wire.AppendDocument([]byte(`,"detail":`), state.Detail)
		answer.Issuer = slices.Concat(state.JSON[:len(state.JSON)-1], detail, []byte{'}'})
	}
	for i := range answer.Keys {
		key := &answer.Keys[i]
		anchor := state.KeyAnchor(key.Fingerprint)
		key.Anchor, key.EndorsedBy = anchor.By, anchor.EndorsedBy
		state.Keyring(cmp.Or(state.Dropped.Domain, state.Domain), key.Fingerprint).Describe(key)
	}
	if err == nil {
		answer.Origin, answer.Index, answer.Receipt = wire.OriginOf(&receipt), &receipt.Index, string(receipt.Marshal())
	}
	return wire.WriteValue(c, http.StatusOK, answer)
}

// issuerAnswer is a [client.IssuerRecord] that leaves out what is not known.
type issuerAnswer struct {
	Issuer       json.RawMessage    `json:"issuer"`
	DomainSeenAt time.Time          `json:"domainSeenAt,omitzero"`
	Keys         []client.IssuerKey `json:"keys"`
	Sequence     uint64             `json:"sequence"`
	IssuedAt     time.Time          `json:"issuedAt"`
	Record       string             `json:"record"`
	Origin       string             `json:"origin,omitzero"`
	Index        *uint64            `json:"index,omitzero"`
	Receipt      string             `json:"receipt,omitzero"`

	FormerNames []client.FormerName `json:"formerNames,omitempty"`
}

// IssuerState returns what this node knows of an issuer.
func (a *API) IssuerState(ctx context.Context, id string) (*issuers.State, error) {
	if a.Issuers == nil {
		return nil, refusal.UnknownIssuer(id)
	}
	state, err := a.Issuers.Issuer(ctx, id)
	if errors.Is(err, store.ErrNotFound) {
		return nil, refusal.UnknownIssuer(id)
	}
	return state, err
}

// fingerprintParameter parses the fingerprint in the path, in upper or lower case.
func fingerprintParameter(c *gin.Context) (string, error) {
	sum, ok := wire.ParseArtifact(c.Param("fingerprint"))
	if !ok {
		return "", wire.BadRequest("a fingerprint is 64 hex digits, the SHA-256 of the key's raw bytes",
			"this is not a fingerprint")
	}
	return hex.EncodeToString(sum[:]), nil
}
