package claimapi

import (
	"net/url"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/internal/serving/logs/partial"
	"mirnode/store"
)

// AskedClaims returns the query of a browser's GET /claims, and who pays if a peer has to be asked.
// It ignores unknown parameters, because social networks add their own to links.
func (a *API) AskedClaims(c *gin.Context) (store.Query, partial.Reader, error) {
	names := []string{"subject", "domain", "type", "after", "before", "cursor"}
	all, known := c.Request.URL.Query(), url.Values{}
	for _, name := range names {
		if all.Has(name) {
			known[name] = all[name]
		}
	}
	values, err := wire.ParametersOf(known.Encode(), names...)
	if err != nil {
		return store.Query{}, partial.Reader{}, err
	}
	query, err := findQuery(values)
	return query, a.reader(c, false), err
}
