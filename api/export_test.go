package api

import (
	"net/http"
	"sync"

	"mirnode/api/internal/wire"
)

// Routes lists the public routes as "METHOD /path/:parameter", HEAD left out.
func (a *API) Routes() []string {
	var routes []string
	for _, r := range a.engine.Routes() {
		if r.Method != http.MethodHead {
			routes = append(routes, r.Method+" "+r.Path)
		}
	}
	return routes
}

// OpenAPIJSON is the document with closed answers, so that an undocumented member fails a test.
func (a *API) OpenAPIJSON() []byte { return closedDocument() }

var closedDocument = sync.OnceValue(func() []byte {
	document, err := openAPIJSON(openAPISource, func(map[string]any) {})
	if err != nil {
		panic(err)
	}
	return document
})

// Route returns the properties of a request's route.
func (a *API) Route(r *http.Request) *wire.Route { return a.wire.Find(r) }
