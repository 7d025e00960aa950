package client

import (
	"context"
	"net/http"
	"time"
)

// FormerName is a name that an issuer no longer uses. The times are those of its home's records.
type FormerName struct {
	Name  string    `json:"name"`
	Since time.Time `json:"since"`
	Until time.Time `json:"until"`
}

// FormerNames are earlier names, newest first. An [Issuer] points to them, so that it stays comparable.
type FormerNames []FormerName

// List returns the names. A nil pointer has none.
func (n *FormerNames) List() []FormerName {
	if n == nil {
		return nil
	}
	return *n
}

// RenamedIssuer is the answer to [Client.RenameIssuer].
type RenamedIssuer struct {
	ID   string `json:"id" answer:"required"`
	Name string `json:"name"`
}

// RenameIssuer gives an issuer a new name. Its earlier names stay public. The request needs the
// scope "manage", and changes nothing if the issuer already has the name.
func (c *Client) RenameIssuer(ctx context.Context, issuer, name string) (*RenamedIssuer, error) {
	return sendJSON[RenamedIssuer](ctx, c, http.MethodPatch, path("issuers", issuer), map[string]string{"name": name})
}
