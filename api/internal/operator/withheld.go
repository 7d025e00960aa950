package operator

import (
	"net/http"

	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/serving/moderation/withholding"
)

// withholdingRoutes returns the routes that withhold assertions and issuers, if the node can.
func (a *API) withholdingRoutes() []route {
	if a.Withheld == nil {
		return nil
	}
	return []route{
		{pattern: "GET /admin/withheld", handle: a.operatorHandle(a.listWithheld)},
		{pattern: "POST /admin/withheld/{id}", handle: a.operatorHandle(a.withhold)},
		{pattern: "POST /admin/withheld/{id}/lift", handle: a.operatorHandle(a.liftWithholding)},
	}
}

// listWithheld is GET /admin/withheld.
func (a *API) listWithheld(*http.Request) (any, error) {
	return client.WithheldList{Withheld: append([]client.Withheld{}, a.Withheld.All()...)}, nil
}

// withhold is POST /admin/withheld/{id}.
func (a *API) withhold(r *http.Request) (any, error) {
	body, err := operatorBody(r)
	if err != nil {
		return nil, err
	}
	var order withholding.Order
	if err := strictjson.Unmarshal(body, &order); err != nil {
		return nil, wire.BadRequest(`send {"what":"text","reason":"…","legal":false}`, "%v", err)
	}
	return a.Withheld.Withhold(r.Context(), r.PathValue("id"), order)
}

// liftWithholding is POST /admin/withheld/{id}/lift.
func (a *API) liftWithholding(r *http.Request) (any, error) {
	body, err := operatorBody(r)
	if err != nil {
		return nil, err
	}
	var order struct {
		Reason string `json:"reason"`
	}
	if err := strictjson.Unmarshal(body, &order); err != nil {
		return nil, wire.BadRequest(`send {"reason":"…"}`, "%v", err)
	}
	id := r.PathValue("id")
	return client.Lifted{ID: id}, a.Withheld.Lift(r.Context(), id, order.Reason)
}
