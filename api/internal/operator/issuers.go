package operator

import (
	"fmt"
	"net/http"
	"slices"
	"time"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/issuerapi"
	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
)

// issuerOrder handles a request and returns the answer. id is the issuer in the path, or "".
type issuerOrder func(r *http.Request, id string) (any, error)

// withIssuers refuses the request on a node without issuers of its own, or if it names no issuer's
// ID.
func (a *API) withIssuers(order issuerOrder) orderHandler {
	return func(r *http.Request) (any, error) {
		if a.Issuers == nil {
			return nil, wire.Refuse(http.StatusNotFound, "give the node a domain in its settings",
				"this node has no issuers of its own")
		}
		id := r.PathValue("issuerId")
		if id != "" {
			if _, err := wire.IssuerID(id); err != nil {
				return nil, err
			}
		}
		return order(r, id)
	}
}

// adminList is GET /admin/issuers?after=&limit=.
func (a *API) adminList(r *http.Request, _ string) (any, error) {
	query, err := wire.ParametersOf(r.URL.RawQuery, "after", "limit")
	if err != nil {
		return nil, err
	}
	limit, err := wire.PageSize(query)
	if err != nil {
		return nil, err
	}
	list, err := a.Issuers.List(r.Context(), query.Get("after"), limit)
	if err != nil {
		return nil, err
	}
	issuers := make([]hostedIssuer, len(list))
	for i := range list {
		issuers[i] = describeIssuer(list[i])
	}
	var next *string
	if len(list) == limit {
		next = &issuers[limit-1].ID
	}
	return issuerPage{Issuers: issuers, NextAfter: next}, nil
}

// adminCreate is POST /admin/issuers. The answer shows the issuer's first API key, this once.
func (a *API) adminCreate(r *http.Request, _ string) (any, error) {
	var name string
	if err := readOrder(r, `send {"name":"Harbour News"}`,
		wire.Shape{{Name: "name", Required: true, Take: wire.TakeText(&name)}}); err != nil {
		return nil, err
	}
	issuer, secret, err := a.Issuers.Create(r.Context(), name)
	if err != nil {
		return nil, err
	}
	r.SetPathValue("issuerId", issuer.Record.ID) // for the access log
	return issuerAnswer{Issuer: describeIssuer(issuer), APIKey: secret}, nil
}

// adminGet is GET /admin/issuers/{issuerId}.
func (a *API) adminGet(r *http.Request, id string) (any, error) {
	issuer, err := a.Issuers.Issuer(r.Context(), id)
	if err != nil {
		return nil, err
	}
	usage, err := a.Standing.Usage(r.Context(), id)
	return issuerAnswer{Issuer: describeIssuer(issuer), Usage: &usage, Warning: a.Policy.WarnOfPlan(usage.Plan)}, err
}

// badges are the statuses that an operator can set.
var badges = []protocol.IssuerStatus{protocol.IssuerVerified, protocol.IssuerUnverified, protocol.IssuerRestricted,
	protocol.IssuerSuspended}

// adminStatus is POST /admin/issuers/{issuerId}/status.
func (a *API) adminStatus(r *http.Request, id string) (any, error) {
	var status, reason string
	err := readOrder(r, `send {"status":"SUSPENDED","reason":"…"}`, wire.Shape{
		{Name: "status", Required: true, Take: wire.TakeText(&status)}, {Name: "reason", Take: wire.TakeText(&reason)},
	})
	if err != nil {
		return nil, err
	}
	badge := protocol.IssuerStatus(status)
	if !slices.Contains(badges, badge) {
		return nil, wire.BadRequest(fmt.Sprintf("the status must be one of %q",
			badges), "%.60q is not a status", status)
	}
	if _, err := a.Standing.SetStatus(r.Context(), id, badge, reason); err != nil {
		return nil, err
	}
	return a.adminGet(r, id)
}

// adminPlan is POST /admin/issuers/{issuerId}/plan.
func (a *API) adminPlan(r *http.Request, id string) (any, error) {
	var plan string
	var until time.Time
	err := readOrder(r,
		`send {"plan":"newsroom"}, or "" for no plan; add "until":"2027-01-01T00:00:00Z" to make the plan expire`,
		wire.Shape{
			{Name: "plan", Required: true, Take: wire.TakeText(&plan)}, {Name: "until", Take: wire.TakeTime(&until)},
		})
	if err != nil {
		return nil, err
	}
	if err := a.Standing.SetPlan(r.Context(), id, plan, until); err != nil {
		return nil, err
	}
	return a.adminGet(r, id)
}

// adminAPIKey is POST /admin/issuers/{issuerId}/api-keys. The issuer's limits do not bind the
// operator.
func (a *API) adminAPIKey(r *http.Request, id string) (any, error) {
	body, err := operatorBody(r)
	if err != nil {
		return nil, err
	}
	k, err := issuerapi.DecodeNewAPIKey(body, hosted.OwnerScopes())
	if err != nil {
		return nil, err
	}
	secret, key, err := a.APIKeys.GiveAPIKey(r.Context(), id, k.Label, k.Scopes, k.Expires)
	if err == nil {
		a.Auth.AlertOwners(auth.NewAPIKey, id, "the node's operator")
	}
	return issuerapi.FreshKeyAnswer(secret, key, err)
}

// adminRevokeAPIKey is DELETE /admin/issuers/{issuerId}/api-keys/{keyId}.
func (a *API) adminRevokeAPIKey(r *http.Request, id string) (any, error) {
	key := r.PathValue("keyId")
	return client.Revoked{ID: key}, a.APIKeys.RevokeAPIKey(r.Context(), id, key)
}

// adminRecheck is POST /admin/issuers/{issuerId}/domain/recheck.
func (a *API) adminRecheck(r *http.Request, id string) (any, error) {
	return a.Standing.RecheckDomain(r.Context(), id)
}

// hostedIssuer is what the operator sees of an issuer.
type hostedIssuer struct {
	ID         string                `json:"id"`
	Name       string                `json:"name"`
	Status     protocol.IssuerStatus `json:"status"`
	Home       string                `json:"home"`
	VerifiedBy string                `json:"verifiedBy,omitzero"`
	VerifiedAt time.Time             `json:"verifiedAt,omitzero"`
	Domain     string                `json:"domain,omitzero"`
	Keys       []client.IssuerKey    `json:"keys"`
	hosted.Issuer
}

func describeIssuer(i hosted.Issuer) hostedIssuer {
	r := i.Record
	return hostedIssuer{
		ID: r.ID, Name: r.Name, Status: r.Status, Home: r.Home, VerifiedBy: r.VerifiedBy, VerifiedAt: r.VerifiedAt,
		Domain: r.Domain, Keys: issuerapi.DescribeKeys(r.Keys), Issuer: i,
	}
}

// issuerPage is a [client.HostedIssuerPage] that leaves out what is not known.
type issuerPage struct {
	Issuers   []hostedIssuer `json:"issuers"`
	NextAfter *string        `json:"nextAfter"`
}

// issuerAnswer is a [client.HostedAnswer] that leaves out what is not known. The issuer comes
// first, because docs/reference/api.md reads the answer with sed.
type issuerAnswer struct {
	Issuer  hostedIssuer  `json:"issuer"`
	APIKey  string        `json:"apiKey,omitzero"`
	Usage   *hosted.Usage `json:"usage,omitzero"`
	Warning string        `json:"warning,omitzero"`
}
