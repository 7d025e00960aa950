package verifyapi

import (
	"encoding/json"
	"errors"
	"net"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/strictjson"
	"mirnode/protocol"
	"mirnode/store"
)

// domainKeys is GET /domains/{domain}/keys. It counts as a look-up unless the report is in the
// cache.
func (a *API) domainKeys(c *gin.Context) error {
	values, err := wire.Parameters(c, "history", "key")
	if err != nil {
		return err
	}
	domain, err := wire.DomainOf(c.Param("domain"))
	if err != nil {
		return err
	}
	history, next, err := a.Store.Observations(c.Request.Context(), domain, maxHistory, values.Get("history"))
	if errors.Is(err, store.ErrInvalid) {
		return wire.BadRequest("send the historyNext of the previous response for the same domain",
			"history is not a cursor of this domain")
	}
	if err != nil {
		return err
	}
	report, err := a.Keys.Report(c.Request.Context(), a.Wire.ClientKey(c), domain)
	if err != nil {
		return err
	}
	facts, err := a.KeyStatus.Facts(c.Request.Context(), domain, report.Keys)
	if err != nil {
		return err
	}
	use, err := a.keyUse(c, domain, values.Get("key"))
	if err != nil {
		return err
	}
	body, err := json.Marshal(report) // as `mir domain check --json` prints it
	if err != nil {
		return err
	}
	c.Writer.Header()["Age"] = []string{strconv.FormatInt(max(0, int64(a.Now().Sub(report.FetchedAt)/time.Second)), 10)}
	body = appendHistory(body[:len(body)-1], history, next) // as members of the report's object
	if len(facts) > 0 {
		list, err := json.Marshal(facts)
		if err != nil {
			return err
		}
		body = append(append(body, `,"keyFacts":`...), list...)
	}
	if use != nil {
		body = append(append(body, `,"use":`...), use...)
	}
	wire.WriteJSON(c, http.StatusOK, append(body, '}'))
	return nil
}

var isFingerprint = lazyregexp.New(`^[0-9a-f]{64}$`)

// keyUse returns what a key has signed as JSON, or nil if the fingerprint is "".
func (a *API) keyUse(c *gin.Context, domain, fingerprint string) ([]byte, error) {
	if fingerprint == "" {
		return nil, nil
	}
	if !isFingerprint.MatchString(fingerprint) {
		return nil, wire.BadRequest("send 64 hex digits in lower case", "key is not a fingerprint")
	}
	// The search reads many records, so it costs the client as much as a look-up of a domain.
	if err := a.Searches.Spend(a.Wire.ClientKey(c), 1); err != nil {
		return nil, err
	}
	use, err := a.Directory.KeyUse(c.Request.Context(), domain, fingerprint)
	if err != nil {
		return nil, err
	}
	return json.Marshal(use)
}

// publishedKeys is GET /.well-known/mir.json. The Host header says which domain's key document is
// meant.
func (a *API) publishedKeys(c *gin.Context) error {
	host := c.Request.Host
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	read, ok := a.Published[strings.ToLower(host)]
	if !ok {
		return wire.Refuse(http.StatusNotFound, "ask the domain itself; GET /node lists what is published here",
			"this node publishes no keys for the host of this request")
	}
	document, err := read()
	if err != nil {
		return &wire.Problem{Status: http.StatusServiceUnavailable, RetryAfter: 5 * time.Second, Cause: err,
			Message: "the domain's key document cannot be read now",
			Hint:    "send the same request again later; the node's log tells its operator what is wrong"}
	}
	caching := "public, max-age=" + strconv.FormatInt(int64(a.PublishedMaxAge/time.Second), 10)
	wire.NewAsset(document.JSON(), "application/json").Serve(c, []string{caching})
	return nil
}

// maxHistory is the number of observations in one answer.
const maxHistory = 50

// appendHistory appends the members "history" and "historyNext" with a comma before them.
func appendHistory(b []byte, list []store.LoggedObservation, next string) []byte {
	b = append(b, `,"history":[`...)
	for i := range list {
		if i > 0 {
			b = append(b, ',')
		}
		b = appendObservation(b, list[i].Observation, &list[i].Position)
	}
	b = append(b, ']')
	if next != "" {
		b = strictjson.AppendString(append(b, `,"historyNext":`...), next)
	}
	return b
}

func appendObservation(b []byte, o *protocol.Observation, position *store.LogPosition) []byte {
	b = strictjson.AppendString(append(b, `{"observer":`...), o.Observer)
	b = strictjson.AppendString(append(b, `,"fingerprint":`...), o.Key.Fingerprint)
	b = strictjson.AppendString(append(b, `,"pub":`...), protocol.EncodePublicKey(o.Key.Public))
	b = append(wire.AppendStrings(append(b, `,"channels":[`...), o.Key.Channels), ']')
	b = strconv.AppendBool(append(b, `,"dnssec":`...), o.DNSSEC)
	b = strictjson.AppendTime(append(b, `,"firstSeen":`...), o.FirstSeen)
	b = strictjson.AppendTime(append(b, `,"lastSeen":`...), o.LastSeen)
	b = strconv.AppendBool(append(b, `,"gone":`...), o.Gone)
	if !o.Key.Created.IsZero() {
		b = strictjson.AppendTime(append(b, `,"created":`...), o.Key.Created)
	}
	if !o.Key.Expires.IsZero() {
		b = strictjson.AppendTime(append(b, `,"expires":`...), o.Key.Expires)
	}
	b = strictjson.AppendString(append(b, `,"log":`...), position.Origin)
	b = strconv.AppendUint(append(b, `,"index":`...), position.Index, 10)
	b = wire.AppendDocument(append(b, `,"observation":`...), o.Raw())
	return append(b, '}')
}
