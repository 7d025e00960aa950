package claimapi

import (
	"bytes"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/internal/base/refusal"
	"mirnode/internal/base/strictjson"
)

// hostedEvents is where the clients of the hosted MIR service send their events.
const hostedEvents = "/v1/events"

// fromHostedClient turns an event as the hosted service's clients send it into an ordinary one: it
// gets the time of its arrival if it has none, and loses its weight. Any other body is returned
// unchanged, for readEvents to judge. That includes lists, because one time for all their events
// would merge those of the same user and type.
func fromHostedClient(body []byte, arrived time.Time) (event []byte, ignored []string) {
	if len(body) > maxEventBytes {
		return body, nil
	}
	document := bytes.TrimPrefix(body, []byte("\xef\xbb\xbf"))
	v, err := strictjson.Parse(document, strictjson.Limits{Depth: 2, Values: 16})
	if err != nil || v.Kind() != strictjson.Object {
		return body, nil
	}
	occurredAt := `"` + arrived.Format(time.RFC3339Nano) + `"`
	event = []byte{'{'}
	for i := range v.Len() {
		switch m := v.Member(i); {
		case m.Name.Text == "weight":
			ignored = append(ignored, m.Name.Text)
		case m.Name.Text != "occurredAt":
			event = append(strictjson.AppendString(event, m.Name.Text), ":"+m.Value.Literal()+","...)
		case m.Value.Kind() != strictjson.Null:
			occurredAt = m.Value.Literal()
		}
	}
	return append(event, `"occurredAt":`+occurredAt+"}"...), ignored
}

// explainRegistration is POST /v1/partners/register. The hosted service's clients show an error
// without its hint, so the error itself says what to do.
func explainRegistration(*gin.Context) error {
	return refusal.New(refusal.Forbidden, "the steps are in /manual/guides/switch-a-hosted-client",
		"this node does not register partners through this route. Log in at /portal or ask the node's operator, "+
			"create an issuer, verify your domain, turn on events, and give your client an API key with the scopes "+
			"send and history. The steps are in /manual/guides/switch-a-hosted-client on this node")
}

// explainPromotion is POST /v1/partners/promote.
func explainPromotion(*gin.Context) error {
	return refusal.New(refusal.Forbidden, "the steps are in /manual/guides/switch-a-hosted-client",
		"this node has no sandbox, so there is nothing to promote. Your API key works as soon as you have "+
			"verified your domain and published the key for its events, both of which you can do at /portal. "+
			"The steps are in /manual/guides/switch-a-hosted-client on this node")
}
