package auth

import (
	"cmp"
	"net/url"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/serving/services/hosted"
	"mirnode/store"
)

// maxRunBytes bounds the name of a run.
const maxRunBytes = 128

// JoinRun returns the run that a request's headers name, if the caller may add to it, and notes its ID in the
// answer and in the access log. A request without the header belongs to the run with the name fallback,
// or to none if that is "". The run is nil then.
func (a *Authenticator) JoinRun(
	c *gin.Context, caller *hosted.Caller, kind store.RunKind, fallback string,
) (*store.RunRequest, error) {
	name := cmp.Or(c.GetHeader(client.RunHeader), fallback)
	if name == "" {
		return nil, nil
	}
	if len(name) > maxRunBytes {
		return nil, wire.BadRequest("send run_ and 32 random hex digits",
			"the header %s is longer than %d bytes", client.RunHeader, maxRunBytes)
	}
	source := c.GetHeader(client.RunSourceHeader)
	if decoded, err := url.PathUnescape(source); err == nil { // otherwise somebody has typed a name such as 100%
		source = decoded
	}
	run, err := a.Runs.Join(c.Request.Context(), caller, kind, name, source)
	if err != nil {
		return nil, err
	}
	RowOf(c).Run = run.ID.String()
	c.Header(client.RunHeader, run.ID.String())
	return run, nil
}
