package wire

import (
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"strconv"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/limit"
	"mirnode/client"
	"mirnode/internal/base/secret"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/serving/moderation/withholding"
	"mirnode/protocol"
)

// Problem is an error as it is answered. Clients see its texts; the cause is for the log.
type Problem struct {
	Status     int
	Message    string
	Hint       string
	Code       protocol.Code // "" where the protocol has none
	RetryAfter time.Duration // 0: no Retry-After
	reason     string        // of an erasure
	erasedAt   time.Time
	withheld   *client.Withheld
	confirm    bool  // the request succeeds once the person has confirmed the session
	Cause      error // for the handlers; not answered
	// Foreign marks a 503 whose cause lies with the sender or with a domain, and not with this node.
	Foreign bool
}

func (p *Problem) Error() string { return p.Message }

func (p *Problem) Unwrap() error { return p.Cause }

// Refuse returns an error with a status and a hint.
func Refuse(status int, hint, format string, args ...any) *Problem {
	return &Problem{Status: status, Message: fmt.Sprintf(format, args...), Hint: hint}
}

// Unavailable returns an error with status 503: the same request may succeed after a while.
func Unavailable(after time.Duration, hint, format string, args ...any) *Problem {
	return &Problem{
		Status: http.StatusServiceUnavailable, Message: fmt.Sprintf(format, args...), Hint: hint, RetryAfter: after,
	}
}

// BadRequest returns an error with status 400.
func BadRequest(hint, format string, args ...any) error {
	return Refuse(http.StatusBadRequest, hint, format, args...)
}

// ServerFault returns the answer to a fault of the node, which tells the client nothing of the
// cause.
func ServerFault(requestID string) *Problem {
	return Refuse(http.StatusInternalServerError,
		"try again; if the problem persists, give the operator the request ID "+
			requestID, "the node ran into an internal error")
}

// SetRetryAfter sets the header Retry-After, if waiting helps.
func (p *Problem) SetRetryAfter(h http.Header) {
	if p.RetryAfter > 0 {
		h["Retry-After"] = []string{strconv.FormatInt(seconds(p.RetryAfter), 10)}
	}
}

type confirmKey struct{}

// AskedToConfirm reports whether a request was answered by asking the person to confirm the session.
func AskedToConfirm(c *gin.Context) bool { return c.GetBool(confirmKey{}) }

type foreignKey struct{}

// HasFailed reports whether a request has got a 5xx for which this node is responsible. It is not if the
// cause is [Problem.Foreign], or if the client has left first. A probe only reports a state.
func HasFailed(c *gin.Context) bool {
	if c.Writer.Status() < http.StatusInternalServerError || c.FullPath() == "/readyz" {
		return false
	}
	return !c.GetBool(foreignKey{}) && c.Request.Context().Err() == nil
}

// noteCause lets [HasFailed] know the cause of a request's answer.
func (p *Problem) noteCause(c *gin.Context) {
	if p.Foreign {
		c.Set(foreignKey{}, true)
	}
}

// Fail answers with an error and ends the chain of handlers.
func (srv *Server) Fail(c *gin.Context, err error) {
	p := srv.ProblemOf(c.Request.Context(), RequestID(c), err)
	c.Abort()
	if c.Writer.Written() {
		return // the answer has begun
	}
	p.noteCause(c)
	if p.confirm {
		c.Set(confirmKey{}, true)
	}
	if p.Status == http.StatusTooManyRequests {
		srv.Limit.Pacer.Refused(srv.ClientKey(c), limit.RefusalCost)
		srv.NoteLimited(c.Request)
	}
	h := c.Writer.Header()
	h.Del("Etag")
	h["Cache-Control"] = NoStore
	p.SetRetryAfter(h)
	if p.Status == http.StatusUnauthorized && h["Www-Authenticate"] == nil { // RFC 9110 section 15.5.2
		h["Www-Authenticate"] = []string{"Bearer"}
	}
	WriteJSON(c, p.Status, p.AppendTo(nil))
}

// AppendTo appends the error as a JSON object.
func (p *Problem) AppendTo(b []byte) []byte {
	return append(p.AppendMembers(append(b, '{')), '}')
}

// AppendMembers appends the members of that object. Texts from the request may contain a key that
// was put in the wrong place, and clients log errors: keys are blanked.
func (p *Problem) AppendMembers(b []byte) []byte {
	b = strictjson.AppendString(append(b, `"error":`...), secret.Blank(p.Message))
	b = strictjson.AppendString(append(b, `,"hint":`...), secret.Blank(p.Hint))
	if p.Code != "" {
		b = strictjson.AppendString(append(b, `,"code":`...), string(p.Code))
	}
	if p.confirm {
		b = append(b, `,"confirm":true`...)
	}
	if !p.erasedAt.IsZero() {
		b = strictjson.AppendString(append(b, `,"reason":`...), p.reason)
		b = strictjson.AppendTime(append(b, `,"erasedAt":`...), p.erasedAt)
	}
	return AppendWithheld(b, p.withheld)
}

// AppendWithheld appends a notice as a further member of an object, and nothing for nil.
func AppendWithheld(b []byte, notice *client.Withheld) []byte {
	if notice == nil {
		return b
	}
	text, _ := json.Marshal(notice) // strings and a time
	return append(append(b, `,"withheld":`...), text...)
}

// withheldProblem returns the answer to a request for a record that the operator withholds.
func withheldProblem(e *withholding.Error) *Problem {
	p := Refuse(http.StatusGone, "this decision concerns only this node; other nodes decide for themselves", "%v", e)
	if p.withheld = e.Notice; e.Notice.Legal {
		p.Status = http.StatusUnavailableForLegalReasons
	}
	return p
}

// seconds returns a duration in seconds, rounded up.
func seconds(d time.Duration) int64 { return int64(math.Ceil(d.Seconds())) }
