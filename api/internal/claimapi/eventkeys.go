package claimapi

import (
	"strings"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/events"
)

// ownEvents returns the verified domain of an issuer, for a request without a body.
func (a *API) ownEvents(c *gin.Context, id string) (string, error) {
	if err := a.Wire.NoBody(c); err != nil {
		return "", err
	}
	return a.Auth.VerifiedDomain(c.Request.Context(), id)
}

// showEventKeys is GET /issuers/{issuerId}/events/key.
func (a *API) showEventKeys(c *gin.Context, id string) (any, error) {
	domain, err := a.Auth.VerifiedDomain(c.Request.Context(), id)
	if err != nil {
		return nil, err
	}
	return a.DescribeEventKeys(c, id, domain)
}

// beginEvents is POST /issuers/{issuerId}/events/key.
func (a *API) beginEvents(c *gin.Context, id string) (any, error) {
	domain, err := a.ownEvents(c, id)
	if err != nil {
		return nil, err
	}
	if err := a.Events.Begin(c.Request.Context(), id, domain); err != nil {
		return nil, err
	}
	return a.DescribeEventKeys(c, id, domain)
}

// rotateEventKey is POST /issuers/{issuerId}/events/key/rotate.
func (a *API) rotateEventKey(c *gin.Context, id string) (any, error) {
	domain, err := a.ownEvents(c, id)
	if err != nil {
		return nil, err
	}
	if _, err := a.DescribeEventKeys(c, id, domain); err != nil { // it takes down what is published
		return nil, err
	}
	if err := a.Events.Rotate(c.Request.Context(), id, domain); err != nil {
		return nil, err
	}
	return a.DescribeEventKeys(c, id, domain)
}

// withdrawEventKeys is DELETE /issuers/{issuerId}/events/key.
func (a *API) withdrawEventKeys(c *gin.Context, id string) (any, error) {
	if a.Events == nil {
		return nil, wire.ErrNoHome
	}
	return client.WithdrawnEvents{IssuerID: id, Withdrawn: true}, a.Events.Withdraw(c.Request.Context(), id)
}

// exportEventKeys is POST /issuers/{issuerId}/events/key/export.
func (a *API) exportEventKeys(c *gin.Context, id string) (any, error) {
	domain, err := a.ownEvents(c, id)
	if err != nil {
		return nil, err
	}
	keys, err := a.Events.Export(id, domain)
	c.Writer.Header()["Cache-Control"] = wire.NoStore
	return client.ExportedEventKeys{Domain: domain, PrivateKeys: keys}, err
}

// importSubjectSecret is POST /issuers/{issuerId}/events/subject-secret/import.
func (a *API) importSubjectSecret(c *gin.Context, id string) (any, error) {
	secret, err := wire.DecodeBody(a.Wire, c, decodeSubjectSecret)
	if err != nil {
		return nil, err
	}
	domain, err := a.Auth.VerifiedDomain(c.Request.Context(), id)
	if err != nil {
		return nil, err
	}
	return client.ImportedSecret{Domain: domain, Imported: true},
		a.Events.ImportSecret(c.Request.Context(), id, domain, secret)
}

func decodeSubjectSecret(document []byte) (secret string, err error) {
	err = wire.ReadShape(document, wire.IssuerLimits, `send {"secret":"…"}`,
		wire.Shape{{Name: "secret", Required: true, Take: wire.TakeText(&secret)}})
	return secret, err
}

// exportSubjectSecret is POST /issuers/{issuerId}/events/subject-secret/export. An issuer that moved to
// another domain can still get the secret of the former one, which is its own.
func (a *API) exportSubjectSecret(c *gin.Context, id string) (any, error) {
	domain, err := wire.DecodeBody(a.Wire, c, decodeFormerDomain)
	if err != nil {
		return nil, err
	}
	if a.Events == nil {
		return nil, wire.ErrNoHome
	}
	if domain == "" {
		if domain, err = a.Auth.VerifiedDomain(c.Request.Context(), id); err != nil {
			return nil, err
		}
	}
	secret, err := a.Events.ExportSecret(id, domain)
	c.Writer.Header()["Cache-Control"] = wire.NoStore
	return client.SubjectSecret{Domain: domain, Secret: secret}, err
}

func decodeFormerDomain(document []byte) (domain string, err error) {
	if len(document) > 0 {
		err = wire.ReadShape(document, wire.IssuerLimits, `send an empty body, or {"domain":"…"} for a former domain`,
			wire.Shape{{Name: "domain", Take: wire.TakeText(&domain)}})
	}
	return strings.ToLower(domain), err
}

// DescribeEventKeys asks the domain which of its event keys it publishes, and says what to do next.
func (a *API) DescribeEventKeys(c *gin.Context, id, domain string) (*client.EventKeys, error) {
	published, silent := map[string]bool{}, false
	for _, key := range a.Events.Keys(id, domain) {
		found, err := a.publishes(c, domain, key.Fingerprint)
		if silent = silent || err != nil; err == nil {
			published[key.Fingerprint] = found
		}
	}
	if err := a.Events.Noted(c.Request.Context(), id, domain, published); err != nil {
		return nil, err
	}
	keys := a.Events.Keys(id, domain)
	answer := &client.EventKeys{IssuerID: id, Domain: domain, Keys: make([]client.EventKey, len(keys))}
	for i := range keys {
		answer.Keys[i] = describeEventKey(&keys[i], published)
	}
	answer.Next = nextForEvents(id, domain, keys, silent)
	if _, err := a.Events.Signer(id, domain); err != nil && len(keys) > 0 {
		answer.Next = a.Wire.ProblemOf(c.Request.Context(), wire.RequestID(c), err).Message // the master key
	}
	return answer, nil
}

func describeEventKey(k *events.Key, published map[string]bool) client.EventKey {
	described := client.EventKey{
		Fingerprint: k.Fingerprint, State: "unknown", CreatedAt: k.Created, Name: k.Name, Value: k.Value,
		Record: k.Record,
	}
	if on, known := published[k.Fingerprint]; known && on {
		described.State, described.PublishedSince = "published", k.Seen
	} else if known {
		described.State = "missing"
	}
	return described
}

// nextForEvents says what an issuer does next for its events.
func nextForEvents(id, domain string, keys []events.Key, silent bool) string {
	if len(keys) == 0 {
		return "begin with POST /issuers/" + id + "/events/key, which returns the TXT record to publish"
	}
	newest := &keys[len(keys)-1]
	switch {
	case silent:
		return "the name servers of " + domain + " do not answer now: ask again in some minutes"
	case newest.Seen.IsZero() && len(keys) > 1:
		return "publish the TXT record " + newest.Name + " of the new key beside the old one, which signs until then"
	case newest.Seen.IsZero():
		return "publish the TXT record " + newest.Name + " with the value " + newest.Value
	case len(keys) > 1:
		return "the new key signs. The record with the value " + keys[0].Value +
			" is the old key's: keep it, or nobody can verify the claims that it signed"
	}
	return "send events with POST /events, and keep the record"
}
