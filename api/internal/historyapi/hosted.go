package historyapi

import (
	"net/http"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/audit"
	"mirnode/internal/serving/services/hosted"
)

var errNoEvents = refusal.New(refusal.NotFound, "GET /history answers with an empty history instead",
	"this user has no events")

// resolveUser is GET /v1/resolve, as the clients of the hosted MIR service call it. It differs from
// GET /history in that it ignores two more parameters, and answers 404 for a user without events.
func (a *API) resolveUser(c *gin.Context) error {
	caller, err := a.Auth.CallerFor(c, hosted.ScopeHistory)
	if err != nil {
		return err
	}
	values, err := wire.Parameters(c, "subject", "userExternalId", "purpose", "signals")
	if err != nil {
		if c.Request.URL.Query().Has("email") {
			return errByEmail
		}
		return err
	}
	var ignored []string
	for _, v := range values {
		if v.Name == "purpose" || v.Name == "signals" {
			ignored = append(ignored, v.Name)
		}
	}
	person := client.Person{Subject: values.Get("subject"), User: values.Get("userExternalId")}
	return a.tellHistory(c, &caller, person, &resolution{access: access{a.Auth, c}, ignored: ignored})
}

// resolution is the row of the access log, and the form of the answer, for GET /v1/resolve.
type resolution struct {
	access
	ignored []string
	unknown bool // the user has no events
}

// NoteSubject records the subject and the answer, and remembers whether the user has any events.
func (r *resolution) NoteSubject(subject, answer string) {
	r.unknown = answer == audit.AnswerNothing
	auth.NoteSubject(r.c, subject, answer)
}

// Answered finishes the row with status 404 for a user without events, and with 200 otherwise.
func (r *resolution) Answered() audit.Row {
	if r.unknown {
		return r.auth.FinishRow(r.c, http.StatusNotFound)
	}
	return r.access.Answered()
}

func (r *resolution) finish(answer []byte) ([]byte, error) {
	if r.unknown {
		return nil, errNoEvents
	}
	return append(wire.AppendIgnored(answer[:len(answer)-1], r.ignored), '}'), nil
}
