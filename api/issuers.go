package api

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/client"
	"mirnode/hosted"
	"mirnode/issuers"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// Issuers returns what this node knows of an issuer, or store.ErrNotFound. It never waits for the
// network, and is safe for concurrent use.
type Issuers interface {
	Issuer(ctx context.Context, id string) (*issuers.State, error)
}

// Proofs prove that records are in the logs of their home nodes. Its method is safe for concurrent
// use.
type Proofs interface {
	// LogReceipt returns the receipt of the log that has the record, the local one or a mirror. It
	// returns store.ErrNotFound if no log that is held completely has it.
	LogReceipt(ctx context.Context, recordHash [32]byte) (translog.Receipt, error)
}

// listReserve is the memory that each assertion of a page may need, in bytes: a record of 16 KiB,
// its metadata, and the members around them.
const listReserve = 32 << 10

// noSignUp is POST /issuers of nobody who is logged in.
func (a *API) noSignUp(c *gin.Context) error {
	c.Writer.Header()["Www-Authenticate"] = authenticate
	if a.Accounts != nil {
		return badKey("log in at /login, and open /portal; or ask the operator, who makes one with `mir admin issuer new`",
			"issuers are made by people who are logged in")
	}
	return badKey("ask the operator, who makes one with `mir admin issuer new`, and gives you its API key",
		"issuers are made by the node's operator")
}

// getIssuer is GET /issuers/{issuerId}.
func (a *API) getIssuer(c *gin.Context) error {
	id, err := issuerParameter(c)
	if err != nil {
		return err
	}
	if _, err := parameters(c); err != nil {
		return err
	}
	ctx := c.Request.Context()
	state, err := a.issuerState(ctx, id)
	if err != nil {
		return err
	}
	receipt, err := a.Store.LogReceipt(ctx, state.Record.RecordHash())
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return err
	}
	answer := issuerAnswer{
		Issuer: state.JSON, DomainSeenAt: state.SeenAt, Keys: describeKeys(state.Record.Keys),
		Sequence: state.Record.Sequence, IssuedAt: state.Record.Issued, Record: string(state.Record.Raw()),
	}
	if state.Detail != "" {
		detail := appendDocument([]byte(`,"detail":`), state.Detail)
		answer.Issuer = slices.Concat(state.JSON[:len(state.JSON)-1], detail, []byte{'}'})
	}
	for i := range answer.Keys {
		answer.Keys[i].Anchor = "home"
		if state.Anchored(answer.Keys[i].Fingerprint) {
			answer.Keys[i].Anchor = "domain"
		}
	}
	if err == nil {
		answer.Origin, answer.Index, answer.Receipt = originOf(&receipt), &receipt.Index, string(receipt.Marshal())
	}
	return writeValue(c, http.StatusOK, answer)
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
}

// issuerState returns what this node knows of an issuer.
func (a *API) issuerState(ctx context.Context, id string) (*issuers.State, error) {
	if a.Issuers == nil {
		return nil, unknownIssuer(id)
	}
	state, err := a.Issuers.Issuer(ctx, id)
	if errors.Is(err, store.ErrNotFound) {
		return nil, unknownIssuer(id)
	}
	return state, err
}

func unknownIssuer(id string) error {
	return refuse(http.StatusNotFound, "check the ID; a new issuer reaches other nodes within about a second",
		"no issuer %s is known here", id)
}

// listAssertions is GET /issuers/{issuerId}/assertions.
func (a *API) listAssertions(c *gin.Context) error {
	if a.Assertions == nil {
		return errNoAssertions
	}
	id, err := issuerParameter(c)
	if err != nil {
		return err
	}
	values, err := parameters(c, "limit", "cursor")
	if err != nil {
		return err
	}
	limit, err := pageSize(values)
	if err != nil {
		return err
	}
	caller, err := a.noteReader(c)
	if err != nil {
		return err
	}
	return a.writePage(c, jsonType, int64(limit)*listReserve, func(ctx context.Context, b []byte) ([]byte, error) {
		return a.Assertions.AppendList(ctx, b, id, limit, values.Get("cursor"), caller)
	})
}

func issuerParameter(c *gin.Context) (string, error) { return issuerID(c.Param("issuerId")) }

// issuerID parses an issuer's ID from a request.
func issuerID(id string) (string, error) {
	if !protocol.IsIssuerID(id) {
		return "", badRequest("an issuer ID is issuer_ and 32 hex digits", "this is not an issuer ID")
	}
	return id, nil
}

// own makes the handler of a request about an issuer that the request's API key belongs to. The
// path must name an issuer whose home is this node, the API key must be that issuer's and have the
// scope "manage", and the issuer's status must allow the action. The request counts against a budget
// once the API key is found good. do returns the answer, which has the status if there is no error.
func (a *API) own(
	status int, action hosted.Action, spend charge, do func(c *gin.Context, id string) (any, error),
) handlerFunc {
	return func(c *gin.Context) error {
		id, err := a.ownIssuer(c, spend)
		if err != nil {
			return err
		}
		if err := a.Hosted.May(id, action); err != nil {
			return err
		}
		answer, err := do(c, id)
		if err != nil {
			return err
		}
		return writeValue(c, status, answer)
	}
}

var errOnlyMember = refuse(http.StatusForbidden, "ask an admin or an owner",
	"members sign and look up for the issuer, and do not manage it")

func (a *API) ownIssuer(c *gin.Context, spend charge) (id string, err error) {
	if id, err = issuerParameter(c); err != nil {
		return "", err
	}
	if _, err := parameters(c); err != nil {
		return "", err
	}
	if err := a.requireHome(c.Request.Context(), id); err != nil {
		return "", err
	}
	// DNS can take longer than a confirmation lasts, and the domain was chosen with one.
	sensitive := !reads(c.Request.Method) && c.FullPath() != "/issuers/:issuerId/domain/check"
	caller, member, err := a.memberCaller(c, id, sensitive)
	if member && err == nil && !caller.Has(hosted.ScopeManage) {
		err = errOnlyMember
	} else if !member {
		caller, err = a.callerFor(c, hosted.ScopeManage)
	}
	if err != nil {
		return "", err
	}
	if caller.Issuer != id {
		hint := "use a key of " + id + ", or name your own issuer in the path: " + caller.Issuer
		return "", refuse(http.StatusForbidden, hint, "the API key belongs to another issuer")
	}
	c.Request = c.Request.WithContext(hosted.WithCaller(c.Request.Context(), caller))
	return id, spend(c, &caller)
}

// requireHome refuses an issuer whose home is another node, and names that node.
func (a *API) requireHome(ctx context.Context, id string) error {
	if a.Issuers != nil {
		state, err := a.Issuers.Issuer(ctx, id)
		switch {
		case errors.Is(err, store.ErrNotFound):
		case err != nil:
			return err
		case state.Record.Home != a.Domain:
			return a.otherHome(state.Record.Home)
		}
	}
	if a.Hosted == nil {
		return errNoHome
	}
	return nil
}

// otherHome is the error that names an issuer's home node.
func (a *API) otherHome(home string) error {
	where := home
	for _, peer := range a.peerList.now() {
		if peer.Domain == home && peer.URL != "" {
			where = peer.URL
		}
	}
	return refuse(http.StatusForbidden, "send the same request there: "+where,
		"the issuer's home is another node, %s", home)
}

// fingerprintParameter parses the fingerprint in the path, in upper or lower case.
func fingerprintParameter(c *gin.Context) (string, error) {
	sum, ok := parseArtifact(c.Param("fingerprint"))
	if !ok {
		return "", badRequest("a fingerprint is 64 hex digits, the SHA-256 of the key's raw bytes",
			"this is not a fingerprint")
	}
	return hex.EncodeToString(sum[:]), nil
}
