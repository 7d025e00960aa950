package api

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"mirnode/hosted"
	"mirnode/internal/nearest"
	"mirnode/protocol"
)

// operatorIssuers adds the routes about the issuers whose home this node is.
func (a *API) operatorIssuers(mux *http.ServeMux) {
	for pattern, order := range map[string]issuerOrder{
		"GET /admin/issuers":                                a.adminList,
		"POST /admin/issuers":                               a.adminCreate,
		"GET /admin/issuers/{issuerId}":                     a.adminGet,
		"POST /admin/issuers/{issuerId}/status":             a.adminStatus,
		"POST /admin/issuers/{issuerId}/plan":               a.adminPlan,
		"POST /admin/issuers/{issuerId}/api-keys":           a.adminAPIKey,
		"DELETE /admin/issuers/{issuerId}/api-keys/{keyId}": a.adminRevokeAPIKey,
		"POST /admin/issuers/{issuerId}/domain/recheck":     a.adminRecheck,
	} {
		mux.HandleFunc(pattern, a.operatorHandle(func(r *http.Request) (any, error) { return a.orderIssuer(r, order) }))
	}
}

// issuerOrder handles a request and returns the answer. id is the issuer in the path, or "".
type issuerOrder func(r *http.Request, id string) (any, error)

func (a *API) orderIssuer(r *http.Request, order issuerOrder) (any, error) {
	if a.Hosted == nil {
		return nil, refuse(http.StatusNotFound, "give it a domain in its settings",
			"this node has no issuers of its own")
	}
	id := r.PathValue("issuerId")
	if id != "" {
		if _, err := issuerID(id); err != nil {
			return nil, err
		}
	}
	return order(r, id)
}

// readOrder parses the body of an operator's request.
func readOrder(r *http.Request, hint string, s shape) error {
	body, err := operatorBody(r)
	if err != nil {
		return err
	}
	return readShape(body, issuerLimits, hint, s)
}

// adminList is GET /admin/issuers?after=&limit=.
func (a *API) adminList(r *http.Request, _ string) (any, error) {
	query, err := parametersOf(r.URL.RawQuery, "after", "limit")
	if err != nil {
		return nil, err
	}
	limit, err := pageSize(query)
	if err != nil {
		return nil, err
	}
	list, err := a.Hosted.List(r.Context(), query.Get("after"), limit)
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
	return map[string]any{"issuers": issuers, "nextAfter": next}, nil
}

// adminCreate is POST /admin/issuers. The answer shows the issuer's first API key, this once.
func (a *API) adminCreate(r *http.Request, _ string) (any, error) {
	var name string
	if err := readOrder(r, `send {"name":"Harbour News"}`,
		shape{{name: "name", required: true, take: takeText(&name)}}); err != nil {
		return nil, err
	}
	issuer, secret, err := a.Hosted.Create(r.Context(), name)
	if err != nil {
		return nil, err
	}
	r.SetPathValue("issuerId", issuer.Record.ID) // for the access log
	return struct {                              // the issuer comes first: docs/api.md reads the answer with sed
		Issuer hostedIssuer `json:"issuer"`
		APIKey string       `json:"apiKey"`
	}{describeIssuer(issuer), secret}, nil
}

// adminGet is GET /admin/issuers/{issuerId}.
func (a *API) adminGet(r *http.Request, id string) (any, error) {
	issuer, err := a.Hosted.Issuer(r.Context(), id)
	if err != nil {
		return nil, err
	}
	usage, err := a.Hosted.Usage(r.Context(), id)
	return struct {
		Issuer  hostedIssuer `json:"issuer"`
		Usage   hosted.Usage `json:"usage"`
		Warning string       `json:"warning,omitzero"`
	}{describeIssuer(issuer), usage, a.warnOfPlan(usage.Plan)}, err
}

// warnOfPlan says that a plan has no limits of its own, which may be due to a typo; "" if it has, or if
// the node has no tiers.
func (a *API) warnOfPlan(plan string) string {
	if _, known := a.Policy.Tiers[plan]; known || plan == "" || len(a.Policy.Tiers) == 0 {
		return ""
	}
	tiers := slices.Sorted(maps.Keys(a.Policy.Tiers))
	text := fmt.Sprintf("the plan %q is no tier, and so has no limits of its own; the tiers are %s", plan,
		strings.Join(tiers, ", "))
	if near := nearest.Name(plan, tiers); near != "" {
		text += fmt.Sprintf(": did you mean %s?", near)
	}
	return text
}

// badges are the statuses that an operator can set.
var badges = []protocol.IssuerStatus{protocol.IssuerVerified, protocol.IssuerUnverified, protocol.IssuerRestricted,
	protocol.IssuerSuspended}

// adminStatus is POST /admin/issuers/{issuerId}/status.
func (a *API) adminStatus(r *http.Request, id string) (any, error) {
	var status, reason string
	err := readOrder(r, `send {"status":"SUSPENDED","reason":"…"}`, shape{
		{name: "status", required: true, take: takeText(&status)}, {name: "reason", take: takeText(&reason)},
	})
	if err != nil {
		return nil, err
	}
	badge := protocol.IssuerStatus(status)
	if !slices.Contains(badges, badge) {
		return nil, badRequest(fmt.Sprintf("a status is one of %q", badges), "%.60q is no status", status)
	}
	if _, err := a.Hosted.SetStatus(r.Context(), id, badge, reason); err != nil {
		return nil, err
	}
	return a.adminGet(r, id)
}

// adminPlan is POST /admin/issuers/{issuerId}/plan.
func (a *API) adminPlan(r *http.Request, id string) (any, error) {
	var plan string
	var until time.Time
	err := readOrder(r, `send {"plan":"newsroom"}, or "" for none; with "until":"2027-01-01T00:00:00Z" it ends`, shape{
		{name: "plan", required: true, take: takeText(&plan)}, {name: "until", take: takeTime(&until)},
	})
	if err != nil {
		return nil, err
	}
	if err := a.Hosted.SetPlan(r.Context(), id, plan, until); err != nil {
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
	k, err := decodeNewAPIKey(body)
	if err != nil {
		return nil, err
	}
	return freshKeyAnswer(a.Hosted.GiveAPIKey(r.Context(), id, k.label, k.scopes, k.expires))
}

// adminRevokeAPIKey is DELETE /admin/issuers/{issuerId}/api-keys/{keyId}.
func (a *API) adminRevokeAPIKey(r *http.Request, id string) (any, error) {
	key := r.PathValue("keyId")
	return map[string]string{"revoked": key}, a.Hosted.RevokeAPIKey(r.Context(), id, key)
}

// adminRecheck is POST /admin/issuers/{issuerId}/domain/recheck.
func (a *API) adminRecheck(r *http.Request, id string) (any, error) {
	return a.Hosted.RecheckDomain(r.Context(), id)
}
