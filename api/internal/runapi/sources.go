package runapi

import (
	"net/http"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/serving/services/hosted"
)

const (
	// maxSources bounds the sources of one request, and maxSourcesBody its bytes.
	maxSources     = 100
	maxSourcesBody = 1 << 20

	sourcesHint = `send {"sources":[{"source":"/srv/photos","type":"ISSUED_BY","rules":{…}},…]}, with at most 100`
)

var sourcesLimits = strictjson.Limits{Depth: 12, Values: 64 << 10}

// listSources is GET /issuers/{issuerId}/sources. Every run of a command asks, and learns only what its own
// maker has sent, so an answer gets no row in the access log.
func (a *API) listSources(c *gin.Context) error {
	caller, err := a.maker(c)
	if err != nil {
		return err
	}
	saved, err := a.Runs.Sources(c.Request.Context(), caller)
	if err != nil {
		return err
	}
	auth.NeedsNoRow(c)
	return wire.WriteValue(c, http.StatusOK, saved)
}

// saveSources is PUT /issuers/{issuerId}/sources.
func (a *API) saveSources(c *gin.Context) error {
	caller, err := a.maker(c)
	if err != nil {
		return err
	}
	ctx := c.Request.Context()
	turn, err := a.Limit.Batches.Acquire(ctx, a.Wire.ClientKey(c), 1)
	if err != nil {
		return err
	}
	defer turn.Release()
	document, err := a.Wire.ReadBody(c)
	if err != nil {
		return err
	}
	sources, err := decodeSources(document)
	if err != nil {
		return err
	}
	changed, err := a.Runs.SaveSources(ctx, caller, sources)
	if err != nil {
		return err
	}
	if !changed {
		auth.NeedsNoRow(c)
	}
	answer := client.SavedSources{IssuerID: caller.Issuer, Sources: []client.SavedRules{}}
	return wire.WriteValue(c, http.StatusOK, answer)
}

// maker returns whose rules a request is about.
func (a *API) maker(c *gin.Context) (*hosted.Caller, error) {
	if _, err := wire.Parameters(c); err != nil {
		return nil, err
	}
	actor, err := a.Auth.ActorWith(c, hosted.ScopeWrite)
	if err != nil {
		return nil, err
	}
	return &actor.Caller, nil
}

func decodeSources(document []byte) (sources []client.SavedRules, err error) {
	takeSource := func(v strictjson.Value, where string) error {
		var source client.SavedRules
		err := wire.Shape{
			{Name: "source", Required: true, Take: wire.TakeText(&source.Source)},
			{Name: "type", Required: true, Take: wire.TakeText((*string)(&source.Type))},
			{Name: "rules", Take: wire.TakeObject(&source.Rules)},
		}.Read(v, where, sourcesHint)
		sources = append(sources, source)
		return err
	}
	err = wire.ReadShape(document, sourcesLimits, sourcesHint,
		wire.Shape{{Name: "sources", Required: true, Take: wire.TakeEach(maxSources, sourcesHint, takeSource)}})
	return sources, err
}
