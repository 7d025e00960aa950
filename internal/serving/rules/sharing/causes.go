package sharing

import (
	"errors"
	"net/http"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/peers"
)

// Cause is the reason why a shared part is missing from a history, or may be too small. Nodes send
// each other only these words, so no node can put its own text into another node's answer.
type Cause string

// The causes. Each is explained by its sentence below.
const (
	CauseSilent     Cause = "silent"
	CauseRefused    Cause = "refused"
	CauseVersion    Cause = "version"
	CauseInvalid    Cause = "invalid"
	CauseKeys       Cause = "keys"
	CauseLapsed     Cause = "lapsed"
	CauseUnknown    Cause = "unknown"
	CauseBlocked    Cause = "blocked"
	CauseNoDomain   Cause = "no-domain"
	CauseNewDomain  Cause = "new-domain"
	CauseMoved      Cause = "moved"
	CauseArriving   Cause = "arriving"
	CauseLeftBehind Cause = "left-behind"
	CauseRestored   Cause = "restored"
)

// sentences follow the name of a node.
var sentences = map[Cause]string{
	CauseSilent:     "it did not reply",
	CauseRefused:    "it does not accept requests from the node that asked it",
	CauseVersion:    "it needs an upgrade for this kind of sharing, or has no accounts",
	CauseInvalid:    "its answer is not valid",
	CauseKeys:       "a key that is needed to check its answer cannot be looked up",
	CauseLapsed:     "the platform's signature of the link has expired, or its key is no longer valid",
	CauseUnknown:    "it no longer has the link, so the person needs a new invitation",
	CauseBlocked:    "its operator has blocked one of the platforms, or a node that may hold their events",
	CauseNoDomain:   "the platform has given up its domain, or the domain could not be confirmed",
	CauseNewDomain:  "the platform has changed its domain, and its events there need a new invitation",
	CauseMoved:      "the platform has moved to another home, which does not have the link yet",
	CauseArriving:   "the platform has just moved there, and its links may still be on their way",
	CauseLeftBehind: "the platform has moved there, and has not sent all its earlier events again",
	CauseRestored:   "it was restored from a backup, which may lack some of the platform's private events",
}

// errEnded means that a link was ended on purpose, so that nothing is missing.
var errEnded = errors.New("the link has ended")

// Error explains the cause, in words that follow the name of a node.
func (c Cause) Error() string { return sentences[c] }

// known replaces a cause that another node has sent, and that this version does not know.
func (c Cause) known() Cause {
	if sentences[c] == "" {
		return CauseInvalid
	}
	return c
}

// causeOf returns the cause of a failed request or check.
func causeOf(err error) Cause {
	if cause, ok := errors.AsType[Cause](err); ok {
		return cause
	}
	if status, answered := errors.AsType[*peers.StatusError](err); answered {
		switch status.Code {
		case http.StatusBadRequest, http.StatusNotFound, http.StatusMethodNotAllowed:
			return CauseVersion
		case http.StatusForbidden, http.StatusTooManyRequests:
			return CauseRefused
		case http.StatusServiceUnavailable:
			if status.RetryAfter > time.Minute { // it is not merely starting or busy
				return CauseRefused
			}
		}
	}
	if errors.Is(err, client.ErrAnswer) {
		return CauseInvalid
	}
	return CauseSilent
}

// gap is a part that a history lacks.
type gap struct {
	Node  string `json:"node"`
	About string `json:"about,omitempty"` // the shop's domain, or "" if that is not known
	Cause Cause  `json:"cause"`
}
