package client

import (
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"mirnode/protocol"
)

// Error is a node's refusal, or a fault that it reports: an answer with a status other than 2xx.
// The texts are the node's; treat them as untrusted input.
type Error struct {
	Status  int    `json:"-"` // 400, 429 … (docs/spec/http.md has the table)
	Message string `json:"error"`
	Hint    string `json:"hint"` // what to do about it
	// why a document was rejected; "" where the protocol has no code for it
	Code protocol.Code `json:"code,omitempty"`

	Reason   string    `json:"reason,omitempty"` // why a claim was erased (410)
	ErasedAt time.Time `json:"erasedAt,omitzero"`

	Withheld *Withheld `json:"withheld,omitzero"` // what the node withholds (410 or 451)

	RetryAfter time.Duration `json:"-"` // when to send the same request again; 0: the node does not say
	RequestID  string        `json:"-"` // names the request in the node's log
}

// Error is the message, the code and the hint in one line.
func (e *Error) Error() string {
	text := e.Message
	if e.Code != "" {
		text += " (" + string(e.Code) + ")"
	}
	if e.Hint != "" {
		text += ": " + e.Hint
	}
	return text
}

// Temporary reports whether the same request may succeed later: the node is busy, a budget is used
// up, a domain does not answer, or the node failed. It is false for what the node refuses.
func (e *Error) Temporary() bool {
	return e.Status == http.StatusTooManyRequests || e.Status >= http.StatusInternalServerError
}

// ForeignError is a refusal or a redirect that is not a node's own JSON. It comes from a gateway, a filter for
// robots or another server, so it says nothing about the request. It wraps [ErrAnswer].
type ForeignError struct {
	Status   int
	Location string // where it redirects to, or ""
}

// Error names the status.
func (e *ForeignError) Error() string {
	text := fmt.Sprintf("something other than a node answered %d %s", e.Status, http.StatusText(e.Status))
	if e.Location != "" {
		text += ": it points to " + e.Location
	}
	return text
}

// Unwrap returns [ErrAnswer].
func (e *ForeignError) Unwrap() error { return ErrAnswer }

// Err is nil for an answer of success, an *[Error] for a node's refusal, and a *[ForeignError] for anybody
// else's. A temporary failure is always an *Error, because a node's proxy reports those too.
func (a *Answer) Err() error {
	if a.Status >= 200 && a.Status < 300 {
		return nil
	}
	e := new(Error)
	if json.Unmarshal(a.Body, e) != nil || e.Message == "" {
		*e = Error{Message: fmt.Sprintf("the node answered %d %s", a.Status, http.StatusText(a.Status))}
	}
	e.Status, e.RetryAfter, e.RequestID = a.Status, a.RetryAfter(), a.Header.Get("X-Request-Id")
	if !e.Temporary() && !a.isNodeRefusal() {
		return &ForeignError{Status: a.Status, Location: a.Header.Get("Location")}
	}
	return e
}

// isNodeRefusal reports whether the body has both members that all of a node's refusals have. Many gateways
// send JSON with the first one.
func (a *Answer) isNodeRefusal() bool {
	var members struct {
		Error string  `json:"error"`
		Hint  *string `json:"hint"`
	}
	return json.Unmarshal(a.Body, &members) == nil && members.Error != "" && members.Hint != nil
}
